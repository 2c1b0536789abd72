// SPDX-License-Identifier: BSD-2-Clause
/*
 * Log messages about configuration changes (revisions) and about overrides (drains and weights that
 * an operator has set with lbctl).
 *
 * The rollout is the state machine of configuration changes. Its `history` has the cluster's
 * revisions, journal.list[0] is the text that this node has loaded, and `goal` is the revision that
 * the node should run.
 *
 * Nodes that can't reach each other may get conflicting changes or overrides. Only one survives,
 * and the other is a lost decision, which `lbctl status` shows for an hour.
 */
#include "lbnode/config/messages.h"

#include <stdlib.h>
#include <string.h>

#include "lbnode/config/rollback_file.h"
#include "lib/base/format.h"
#include "lib/base/log.h"

#define REPORT_DURATION_MS 3600000

static void report_lost_decision(struct hf_lost_decision *lost, const char *text,
				 const char *remedy)
{
	snprintf(lost->text, sizeof(lost->text), "%.500s", text);
	snprintf(lost->remedy, sizeof(lost->remedy), "%.250s", remedy);
	lost->report_until.ms = hf_now().ms + REPORT_DURATION_MS;
	hf_warning("%s; see `%s`", lost->text, lost->remedy);
}

void hf_messages_log_event(enum hf_rollout_event event, const struct hf_rollout *r,
			   struct hf_lost_decision *lost)
{
	switch (event) {
	case HF_CONFIG_EVENT_UNCONFIRMED:
		hf_notice("rolling back in %u s unless this configuration is confirmed",
			  (uint32_t)((hf_rollout_confirm_left_ms(r, hf_now()) + 999) / 1000));
		return;
	case HF_CONFIG_EVENT_CONFIRMED_ELSEWHERE:
		hf_info("configuration confirmed on another node");
		return;
	case HF_CONFIG_EVENT_BEHIND:
		hf_notice("this node has missed an `lbctl apply`, and catches up");
		return;
	case HF_CONFIG_EVENT_HAND_EDIT_STAYS:
		hf_warning("this node has missed an `lbctl apply`, but keeps its file, which was "
			   "edited by hand; see `lbctl diff`");
		return;
	case HF_CONFIG_EVENT_STILL_BEHIND:
		hf_warning(
			"this node can't catch up, and keeps its file for now; see `lbctl diff`");
		return;
	case HF_CONFIG_EVENT_APPLY_SUPERSEDED:
		report_lost_decision(
			lost,
			"the last `lbctl apply` here has lost against a later one, which was "
			"made on nodes that had not heard of it",
			"lbctl history");
		return;
	case HF_CONFIG_EVENT_OVERRULED_BY_PEER:
		report_lost_decision(
			lost,
			"the last change here was made while this node heard no other, "
			"and has lost against the configuration of those that kept running",
			"lbctl history");
		return;
	case HF_CONFIG_EVENT_OVERRULES_PEER:
		report_lost_decision(
			lost,
			"another node has changed its configuration while it heard no other; "
			"that change is dropped, and the running configuration stays",
			"lbctl history");
		return;
	}
}

void hf_messages_log_reload(const struct hf_reload_request *request, const char *summary)
{
	/* These are logged as a catch-up and as a rollback. */
	if (request->is_catch_up || request->is_undo)
		return;
	hf_log_change(HF_LOG_NOTICE,
		      HF_FORMAT("configuration %s%s", request->is_from_apply ? "applied" : "loaded",
				request->is_canary ? " as a canary" : ""),
		      request->author, summary);
}

/* Returns the operator's rollback that this node follows by gossip, or NULL. */
static const struct hf_revision *find_rollback(const struct hf_rollout *r)
{
	const struct hf_revision *head = r->history.list;
	const struct hf_revision *loaded =
		hf_revisions_find(&r->history, r->journal.list[0].revision);

	return loaded && loaded->is_undone && head->kind == HF_REVISION_ROLLBACK ? head : NULL;
}

/* Returns why this node replaces the configuration that it has loaded, when no operator has given a
 * reason. */
static const char *explain_restore(const struct hf_rollout *r)
{
	const struct hf_revision *loaded =
		hf_revisions_find(&r->history, r->journal.list[0].revision);

	if (loaded && loaded->is_undone)
		return "an operator has rolled the change back";
	if (loaded && loaded->state == HF_REVISION_OVERRULED)
		return loaded->isolation ? "other nodes have refused the change"
					 : "the change has failed";
	if (loaded && loaded->state != HF_REVISION_FINAL)
		return "the new one was not confirmed in time";
	return "an operator has kept the change";
}

/* Logs that the configuration file was rewritten with a stored text. `r` is NULL if that is simply
 * the previous text, and not the rollout's goal. */
void hf_messages_log_restore(const struct hf_rollout *r, const char *author, const char *reason)
{
	const bool is_rollback = !r || r->goal.revision < r->journal.list[0].revision;
	/* The author is "lbnode" if no request, but gossip or a timeout, has caused the restore. */
	const bool is_automatic = r && !reason[0] && strcmp(author, "lbnode") == 0;
	const struct hf_revision *rollback = is_automatic ? find_rollback(r) : NULL;

	if (rollback) {
		author = rollback->author;
		reason = rollback->summary;
	} else if (is_automatic) {
		reason = r->goal.is_missed && !is_rollback ? "it had missed that"
							   : explain_restore(r);
	}
	hf_log_change(HF_LOG_WARNING,
		      is_rollback ? "rolled back to the previous configuration"
				  : "took the last change again",
		      author, reason);
}

void hf_messages_warn_of_file_effects(const char *config_path,
				      const struct hf_restore_effects *effects,
				      char warning[HF_WARNING_SIZE])
{
	char path[PATH_MAX], copy[HF_UNLOADED_PATH_SIZE];

	warning[0] = '\0';
	if (effects->unloaded_copy)
		snprintf(warning, HF_WARNING_SIZE,
			 "its file had edits that were never loaded; they are kept in %.500s",
			 hf_unloaded_path(realpath(config_path, path) ?: config_path,
					  effects->unloaded_copy, copy));
	/* The file could not be replaced, so a stored copy was loaded instead. */
	if (effects->copy_path[0])
		snprintf(warning, HF_WARNING_SIZE,
			 "%.500s is read-only, and still has the change; lbnode runs its copy of "
			 "the former file until you restore that, and run `lbctl reload`",
			 config_path);
	if (warning[0])
		hf_warning("%s", warning);
}

static const char *describe_override(const struct hf_override *o)
{
	if (o->action || o->kv_kind == HF_KV_WEIGHT_OVERRIDE)
		return o->action ? hf_override_action_name(o->action) : "default weight";
	return o->kv_kind == HF_KV_DRAIN_OVERRIDE ? "undrain" : "enable";
}

/* Reports the latest conflict between two overrides, unless it was reported already. */
void hf_messages_report_lost_override(const struct hf_override_conflict *last,
				      struct hf_lost_decision *lost)
{
	if (last->count == lost->override_count)
		return;
	lost->override_count = last->count;
	report_lost_decision(
		lost,
		HF_FORMAT("the %s of %s by %s has lost against a later %s by %s, which was made "
			  "on a node that had not heard of it",
			  describe_override(&last->lost), last->lost.target, last->lost.author,
			  describe_override(&last->winner), last->winner.author),
		"lbctl overrides");
}
