// SPDX-License-Identifier: BSD-2-Clause
#include <stdlib.h>
#include <string.h>

#include "lbctl/changes/change.h"
#include "lbctl/changes/override_effects.h"
#include "lbctl/changes/propagation.h"
#include "lbctl/changes/targets.h"
#include "lbctl/memory.h"
#include "lbctl/each.h"
#include "lib/base/format.h"
#include "lib/base/log.h"

/* Sends an override that the local lbnode has accepted to the other nodes, and reports on which
 * nodes it is in force. Returns whether any node has stored it on disk. */
static bool propagate_and_report(const struct hf_context *c, const Holdfast__OverrideSet *set,
				 const char *description, const Holdfast__Result *decided)
{
	const bool is_listed = strcmp(set->action, "activate") != 0;
	HF_SCOPED char *displaced = hf_describe_displaced(set, decided);
	HF_SCOPED_CLUSTER *cluster = hf_gather(c->instance, HF_PART_FACTS, NULL);
	struct hf_propagation propagation = hf_propagate_decision(c, cluster, decided);
	HF_SCOPED char *where = NULL;

	if (cluster->members_error[0])
		hf_append_text(&where,
			       "on this node only, until its lbnode is connected to syncd again");
	else if (propagation.missed)
		hf_append_text(&where, "on %s; not reached: %s", propagation.reached,
			       propagation.missed);
	else
		hf_append_text(&where, "on all nodes%s", is_listed ? " (lbctl overrides)" : "");
	hf_change_report(c, propagation.is_on_disk, set->target, "%s, %s%s%s", description, where,
			 propagation.is_on_disk
				 ? ""
				 : "; but it is on no disk, so a restart would undo it: free "
				   "some space in /var/lib/holdfast",
			 displaced ?: "");
	if (propagation.missed && !cluster->members_error[0])
		hf_warning("nodes that were not reached take it when they return; if they are only "
			   "cut off, they go on without it until then");
	hf_propagation_free(&propagation);
	return propagation.is_on_disk;
}

/* Sets an override on the local lbnode, and propagates it to all nodes. `description` names the
 * override in the output. Returns the exit status. */
static int publish_override(const struct hf_context *c, const char *target, const char *action,
			    uint32_t weight, const char *description)
{
	static struct hf_daemon_query q;
	Holdfast__OverrideSet body = HOLDFAST__OVERRIDE_SET__INIT;
	const Holdfast__Result *decided;
	const char *error;
	bool is_done = false;

	body.target = (char *)target;
	body.action = (char *)action;
	body.weight = weight;
	body.author = (char *)c->by;
	body.reason = (char *)c->reason;
	body.seconds = c->for_s;
	body.hold = (char *)(c->hold ?: "");
	body.is_forced = c->force;
	q.local = true;
	hf_query_set_lbnode_request(&q, "override", &body.base);
	error = hf_change_request(c, &q);
	if (error && hf_answer_body(&q, "result") &&
	    hf_target_is_only_elsewhere(c->instance, target)) {
		body.is_known_elsewhere = true;
		hf_query_free_answers(&q, 1);
		hf_query_set_lbnode_request(&q, "override", &body.base);
		error = hf_change_request(c, &q);
	}
	decided = hf_answer_body(&q, "result");
	if (error || !decided)
		hf_change_report(c, false, target, "%s", error ?: "unexpected answer from lbnode");
	else
		is_done = propagate_and_report(c, &body, description, decided);
	hf_query_free_answers(&q, 1);
	return is_done ? HF_EXIT_OK : HF_EXIT_FAILED;
}

int hf_hold_set(const struct hf_context *c, const char *target)
{
	HF_SCOPED_CLUSTER *cluster = hf_gather(c->instance, HF_PART_FACTS, NULL);

	if (!hf_change_require_release(c, cluster, HF_PREVIOUS_RELEASE))
		return HF_EXIT_FAILED;
	return publish_override(c, target, "drain", 0, HF_FORMAT("hold %s", c->hold));
}

static int set_target_override(const struct hf_context *c, const char *target, const char *action)
{
	HF_SCOPED_CLUSTER *before =
		hf_gather(c->instance, HF_PART_BACKENDS | HF_PART_OVERRIDES, HF_HERE);
	const struct hf_node *local = hf_cluster_local(before);
	const int status =
		c->hold ? hf_hold_set(c, target) : publish_override(c, target, action, 0, action);

	if (status == HF_EXIT_OK && local)
		hf_warn_of_last_backend(local, target);
	return status;
}

int hf_override_set(const struct hf_context *c, const char *name, const char *action)
{
	HF_SCOPED_TARGETS targets = hf_targets_resolve(c->instance, name);
	int status = HF_EXIT_OK;

	for (uint32_t i = 0; i < targets.count; i++)
		status = set_target_override(c, targets.text[i], action) ?: status;
	return status;
}

static bool is_overridden(const Holdfast__Overrides *overrides, const char *target,
			  const char *hold)
{
	HF_EACH (o, overrides, overrides)
		if (strcmp(o->target, target) == 0 && strcmp(o->hold, hold) == 0)
			return true;
	return false;
}

/* Returns the override that was set under `target` before an edit renamed its backend, or NULL. */
static const Holdfast__OverrideState *find_moved(const Holdfast__Overrides *overrides,
						 const char *target)
{
	HF_EACH (o, overrides, moved)
		if (strcmp(o->target, target) == 0 && !o->hold[0])
			return o;
	return NULL;
}

static bool has_penalty(const struct hf_context *c, const char *target)
{
	HF_SCOPED_CLUSTER *cluster = hf_gather(c->instance, HF_PART_BACKENDS, NULL);

	HF_EACH_NODE (n, cluster)
		HF_EACH (b, n->backends, backends)
			if (hf_target_has_backend(target, b) && (b->penalties || b->penalty_undone))
				return true;
	return false;
}

/* Ends the hold (named drain) given by --hold, even if the local node does not know it, because
 * another node may have it. */
static int end_hold(const struct hf_context *c, const char *target,
		    const Holdfast__Overrides *known)
{
	HF_SCOPED_CLUSTER *here = hf_gather(c->instance, HF_PART_FACTS, HF_HERE);
	const bool is_in_force = is_overridden(known, target, c->hold);

	if (!hf_change_require_release(c, here, HF_PREVIOUS_RELEASE))
		return HF_EXIT_FAILED;
	return publish_override(
		c, target, "none", 0,
		HF_FORMAT("hold %s %s", c->hold, is_in_force ? "ended" : "was not in force"));
}

static int end_override(const struct hf_context *c, const char *target,
			const Holdfast__Overrides *known)
{
	if (c->hold)
		return end_hold(c, target, known);
	if (is_overridden(known, target, "") || find_moved(known, target))
		return publish_override(c, target, "none", 0, "override ended");
	if (has_penalty(c, target))
		return publish_override(c, target, "none", 0, "penalty ended");
	hf_change_report(c, false, target,
			 "it has no override to end; `lbctl overrides` lists them");
	return HF_EXIT_FAILED;
}

int hf_override_end_target(const struct hf_context *c, const char *target)
{
	HF_SCOPED_CLUSTER *cluster = hf_gather(c->instance, HF_PART_OVERRIDES, HF_HERE);
	const struct hf_node *local = hf_cluster_local(cluster);
	int status;

	if (!local || !local->overrides) {
		hf_change_report(c, false, target, "lbnode: %s",
				 local ? local->error[HOLDFAST__PROGRAM__PROGRAM_LBNODE] : "?");
		return HF_EXIT_FAILED;
	}
	status = end_override(c, target, local->overrides);
	hf_print_remaining_overrides(c, local->overrides, target);
	return status;
}

/* Removes the targets that have no override to end: a backend's address may resolve to several
 * names, of which only some were drained. If no target has an override, the first is kept, so that
 * the caller reports that. */
static void filter_overridden(const struct hf_context *c, const Holdfast__Overrides *known,
			      struct hf_targets *targets)
{
	uint32_t kept = 0;

	for (uint32_t i = 0; i < targets->count; i++)
		if (is_overridden(known, targets->text[i], c->hold ?: ""))
			memmove(targets->text[kept++], targets->text[i], sizeof(targets->text[i]));
	targets->count = kept ?: 1;
}

/* If the first target is a backend's former name, adds the targets to which its override has moved.
 * A script that drains a backend, applies an edit and undrains it, knows only the former name. An
 * override that was set under the new name is another decision, and stays. */
static void add_new_names(const Holdfast__Overrides *known, struct hf_targets *targets)
{
	const Holdfast__OverrideState *moved = find_moved(known, targets->text[0]);

	HF_EACH (o, known, overrides)
		if (moved && !o->hold[0] && o->set_at == moved->set_at &&
		    strcmp(o->author, moved->author) == 0 && strcmp(o->action, moved->action) == 0)
			hf_targets_add(targets, o->target);
}

int hf_override_end(const struct hf_context *c, const char *name)
{
	HF_SCOPED_TARGETS targets = hf_targets_resolve(c->instance, name);
	HF_SCOPED_CLUSTER *cluster = hf_gather(c->instance, HF_PART_OVERRIDES, HF_HERE);
	const struct hf_node *local = hf_cluster_local(cluster);
	const Holdfast__Overrides *known = local ? local->overrides : NULL;
	int status = HF_EXIT_OK;

	filter_overridden(c, known, &targets);
	if (!c->hold)
		add_new_names(known, &targets);
	for (uint32_t i = 0; i < targets.count; i++) {
		const int ended = hf_override_end_target(c, targets.text[i]);

		if (ended == HF_EXIT_OK)
			hf_wait_for_new_check(c, targets.text[i]);
		status = ended ?: status;
	}
	return status;
}

static int override_backend(const struct hf_context *c, const char *action, uint32_t weight,
			    const char *description)
{
	HF_SCOPED_TARGETS targets = hf_targets_resolve(c->instance, c->args[0]);
	int status = HF_EXIT_OK;

	for (uint32_t i = 0; i < targets.count; i++)
		status =
			publish_override(c, targets.text[i], action, weight, description) ?: status;
	return status;
}

int hf_command_disable(const struct hf_context *c)
{
	return hf_override_set(c, c->args[0], "disable");
}

int hf_command_activate(const struct hf_context *c)
{
	return override_backend(c, "activate", 0, "active");
}

int hf_command_weight(const struct hf_context *c)
{
	char *end;
	unsigned long weight = strtoul(c->args[1], &end, 10);

	if (strcmp(c->args[1], "default") == 0)
		return hf_override_end(c, c->args[0]);
	if (*end || weight < 1 || weight > 65535) {
		hf_error("a weight is a number from 1 to 65535, or \"default\", not \"%s\"; to "
			 "give it no new flows: lbctl drain backend %s",
			 c->args[1], c->args[0]);
		return HF_EXIT_USAGE;
	}
	return override_backend(c, "weight", (uint32_t)weight, HF_FORMAT("weight %lu", weight));
}
