// SPDX-License-Identifier: BSD-2-Clause
/*
 * Executes the requests that change this node's configuration: reload, confirm and rollback. They
 * are queued, and process_queue() runs one at a time. The decisions are made by a state machine,
 * the rollout (core/rollout.h); this file does its I/O.
 *
 * A node can miss a change, or run one that is undone later. So the nodes gossip a history of
 * changes (revisions), and each node keeps a journal of the texts that it has loaded. From both,
 * the rollout computes the goal: the revision that this node should run. If the node runs another
 * one, hf_changes_tick() restores the goal from a stored text, or catches up: it has lbctl fetch
 * the text from another node.
 *
 * `lbctl apply` changes all nodes in two steps. First it stages the new cluster-wide sections on
 * each node, in a file next to the configuration file. Then it requests a reload, which swaps the
 * two files.
 */
#include "lbnode/config/changes.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "lbnode/announce/readiness.h"
#include "lbnode/bpf/maps/counters.h"
#include "lbnode/config/catch_up.h"
#include "lbnode/config/file_watch.h"
#include "lbnode/config/journal_file.h"
#include "lbnode/config/reload.h"
#include "lbnode/config/reload_daemons.h"
#include "lbnode/config/restore.h"
#include "lbnode/config/rollback_file.h"
#include "lbnode/dataplane/dataplane.h"
#include "lbnode/lbnode.h"
#include "lbnode/persist/kv_file.h"
#include "lbnode/persist/saved_config.h"
#include "lbnode/persist/state_file.h"
#include "lbnode/sync/sync_client.h"
#include "lib/base/log.h"

#define REQUESTS_MAX 16 /* further requests are refused */
#define POLL_MS	     1000
/* This long after it has forwarded its last packet, the node counts as having no clients. */
#define CLIENTS_IDLE_MS 10000

struct request {
	enum { RELOAD, CONFIRM, ROLLBACK, RESTORE_GOAL /* queued by lbnode itself */ } kind;
	struct hf_requester requester; /* if `reply` is NULL, nobody waits for the result */
	/* For RELOAD. The other kinds use only its `revision`, `author` and `reaches_others` (the
	 * command goes to other nodes, too). */
	struct hf_reload_request reload;
	/* The reload swaps in the sections that `lbctl apply` has staged. */
	bool is_staged;
	/* The request loads the rollout's goal. Otherwise what it loads becomes a new revision. */
	bool restores_goal;
	/* The remaining fields are for ROLLBACK. Its modes are:
	 * - OWN: undo the last change of this node, and of no other.
	 * - TO: return the cluster to the revision `target`; reload.revision is the rollback's id.
	 * - ABORT: the lbctl command that created reload.revision withdraws it. */
	Holdfast__RollbackWay rollback_mode;
	/* TO undoes the revisions after `target`, up to `parent`, the latest one that lbctl has
	 * found on any node. */
	uint64_t target, parent;
	char reason[HF_OVERRIDE_TEXT_MAX + 1];
};

struct hf_changes {
	struct hf_changes_deps deps;
	struct hf_rollout rollout;
	/* The journal as it was last saved to disk. */
	struct hf_journal saved_journal;
	struct request queue[REQUESTS_MAX];
	uint32_t queue_length;
	bool is_busy; /* queue[0] is being executed */
	/* queue[0] is undone unless it is confirmed in time, so it first copies the active text to
	 * a rollback file. */
	bool needs_rollback_file;
	/* Side effects of queue[0] on the file, which need a warning. */
	struct hf_restore_effects file_effects;
	/* The last request has replaced a file with edits that were never loaded. It has saved the
	 * copy of this number, but had no requester to warn. 0: no warning is due. */
	uint32_t unreported_copy;
	/* Set while lbnode has rewritten the configuration file, and the journal on disk does not
	 * show that yet. After a crash, the marker distinguishes such a file from one edited by
	 * hand. */
	enum hf_file_marker file_marker;
	struct hf_staging staging;
	struct hf_rollback_file_job rollback_file;
	uv_work_t work;
	struct hf_file_watch watch;
	struct hf_catch_up catch_up;
	/* Makes syncd and lbbgp, which read the same file, reload it after a restore. */
	struct hf_daemon_reloads daemon_reloads;
	/* For `lbctl status`: the last change by an operator that was dropped in favour of a
	 * conflicting one, as after a partition. */
	struct hf_lost_decision lost_decision;
	struct hf_ms activity_polled_at, last_traffic_at;
	uint64_t forwarded_packets;
	bool is_node_missing;
};

static void publish_entry(void *changes, struct hf_kv_entry entry)
{
	const struct hf_changes *c = changes;

	hf_shared_publish(c->deps.shared, entry, hf_now());
}

/* Saves the KV store first, since the journal on disk must not refer to revisions that the saved
 * store lacks. */
static void save_journal(void *changes, const struct hf_journal *journal)
{
	struct hf_changes *c = changes;
	const struct hf_changes_deps *deps = &c->deps;

	hf_kv_file_save(deps->lbnode->instance, hf_shared_store(deps->shared));
	hf_journal_file_save(deps->lbnode->instance, journal, &c->saved_journal);
	c->saved_journal = *journal;
}

static void drop_rollback_file(void *changes)
{
	const struct hf_changes_deps *deps = &((struct hf_changes *)changes)->deps;

	hf_rollback_file_drop(deps->lbnode->instance, deps->lbnode->config_path);
}

static void log_event(void *changes, enum hf_rollout_event event)
{
	struct hf_changes *c = changes;

	hf_messages_log_event(event, &c->rollout, &c->lost_decision);
}

/* Removes queue[0], and sends its result to the requester. `error` is "" on success. `remark` says
 * what was done in place of the usual action, or is "". */
static void finish_request(struct hf_changes *c, const char *error, const char *remark)
{
	const struct request done = c->queue[0];
	char warning[HF_WARNING_SIZE];

	if (error[0] && c->needs_rollback_file)
		drop_rollback_file(c);
	if (done.is_staged)
		c->file_effects.unloaded_copy = hf_staging_end(&c->staging, error[0]);
	/* A rollback can arrive by gossip before lbctl's request for it does. lbnode has then
	 * replaced the file on its own, with nobody to warn about the unloaded edits. So give that
	 * warning in the reply to the rollback request that follows. */
	if (!c->file_effects.unloaded_copy && done.kind == ROLLBACK && !remark[0])
		c->file_effects.unloaded_copy = c->unreported_copy;
	c->unreported_copy = done.requester.reply ? 0 : c->file_effects.unloaded_copy;
	hf_messages_warn_of_file_effects(c->deps.lbnode->config_path, &c->file_effects, warning);
	c->file_effects = (struct hf_restore_effects){ .unloaded_copy = 0 };
	c->is_busy = c->needs_rollback_file = false;
	memmove(c->queue, c->queue + 1, --c->queue_length * sizeof(c->queue[0]));
	if (done.requester.reply)
		done.requester.reply(&done.requester,
				     &(struct hf_outcome){ error, remark, warning });
}

/* Sets or clears the marker on disk that says that lbnode itself has rewritten the file. */
static void set_file_marker(struct hf_changes *c, enum hf_file_marker marker)
{
	if (marker != c->file_marker)
		hf_journal_file_save_marker(c->deps.lbnode->instance, marker);
	c->file_marker = marker;
}

/* Saves copies of the active text: for the next start of lbnode, and for later rollbacks.
 * `replaces_unconfirmed`: the text before it was never confirmed, and is not worth keeping. */
static void save_config_text(const struct hf_changes *c, bool replaces_unconfirmed)
{
	const struct hf_lbnode *lbnode = c->deps.lbnode;

	hf_saved_config_update(lbnode->instance, lbnode->config, replaces_unconfirmed);
	if (!hf_journal_find_bytes(&c->saved_journal, c->deps.reload->active_digest.bytes))
		hf_journal_text_save(lbnode->instance, lbnode->config->text,
				     lbnode->config->text_length);
}

/* Records a successful reload in the saved texts, the file watch and the rollout. */
static void record_reload(struct hf_changes *c, const struct request *request)
{
	const struct hf_reload *reload = c->deps.reload;

	save_config_text(c,
			 request->kind == RELOAD && hf_journal_is_unconfirmed(&c->rollout.journal));
	/* The configuration file was read-only, so a stored copy was loaded in its place. The file
	 * still has the change that was rolled back, and a restart must not load that. */
	if (c->file_effects.copy_path[0])
		hf_file_watch_reject(&c->watch, &reload->active_digest);
	else
		hf_file_watch_on_loaded(&c->watch, &reload->active_digest);
	if (request->restores_goal)
		hf_rollout_on_restored(&c->rollout, &reload->active_digest);
	else
		hf_rollout_on_reloaded(&c->rollout, &request->reload, &reload->active_digest,
				       reload->summary, hf_now());
	if (!request->restores_goal)
		hf_messages_log_reload(&request->reload, reload->summary);
	/* An operator has made a new change, so stop reporting the one that was dropped. */
	if (request->requester.reply && !request->reload.is_catch_up)
		c->lost_decision.report_until.ms = 0;
}

/* If the reload has refused the goal, that failure is not transient, so it is not retried on a
 * timer. */
static void on_reloaded(void *changes, const char *error)
{
	struct hf_changes *c = changes;

	if (!error[0])
		record_reload(c, &c->queue[0]);
	else if (c->queue[0].restores_goal)
		hf_rollout_on_restore_failed(&c->rollout, false, hf_now());
	finish_request(c, error, "");
}

/* Swaps in the staged sections, if the request has any, and reloads the file. */
static void commit_and_reload(struct hf_changes *c)
{
	const char *error;

	/* The sections come from an apply or a catch-up, so lbnode is about to rewrite the file. */
	if (c->queue[0].reload.is_from_apply)
		set_file_marker(c, HF_MARKER_WRITE);
	error = c->queue[0].is_staged ? hf_staging_commit(&c->staging) : "";
	if (error[0])
		finish_request(c, error, "");
	else
		hf_reload_schedule(c->deps.reload, c->deps.lbnode->config_path, on_reloaded, c);
}

/* Runs in a worker thread. */
static void write_rollback_file(uv_work_t *work)
{
	hf_rollback_file_write(&((struct hf_changes *)work->data)->rollback_file);
}

static void on_rollback_file_written(uv_work_t *work, int status)
{
	struct hf_changes *c = work->data;

	(void)status;
	hf_rollback_file_free(&c->rollback_file);
	if (!c->deps.lbnode->is_running)
		drop_rollback_file(c);
	else if (c->rollback_file.error[0])
		finish_request(c, c->rollback_file.error, "");
	else
		commit_and_reload(c);
}

static void start_reload(struct hf_changes *c, struct request *request)
{
	const struct hf_lbnode *lbnode = c->deps.lbnode;

	/* Sets the request's `is_from_apply` and `is_catch_up`, and returns true if the reload must
	 * be confirmed and there is no rollback file yet. */
	c->needs_rollback_file = hf_rollout_prepare_reload(
		&c->rollout, &request->reload, request->is_staged ? &c->staging.digest : NULL);
	/* A catch-up has fetched these sections, but they are no longer the goal. */
	if (request->reload.is_fetched && !request->reload.is_catch_up) {
		finish_request(c, "this node no longer needs that configuration", "");
		return;
	}
	if (!c->needs_rollback_file) {
		commit_and_reload(c);
		return;
	}
	hf_rollback_file_prepare(&c->rollback_file, lbnode->instance, lbnode->config_path,
				 lbnode->config, request->reload.confirm_s);
	uv_queue_work(lbnode->loop, &c->work, write_rollback_file, on_rollback_file_written);
}

/* Rewrites the configuration file, and reloads it. If `restores_goal`, the file gets the rollout's
 * goal; otherwise it gets the text that was active before the current one. */
static void restore_and_reload(struct hf_changes *c, struct request *request, bool restores_goal)
{
	const struct hf_lbnode *lbnode = c->deps.lbnode;
	const uint64_t log_mark = hf_log_last_number();
	int err;

	request->restores_goal = restores_goal;
	if (restores_goal)
		set_file_marker(c,
				request->kind == ROLLBACK ? HF_MARKER_ROLLBACK : HF_MARKER_WRITE);
	err = restores_goal ? hf_restore_goal(lbnode, &c->rollout, &c->file_effects)
			    : hf_restore_previous(lbnode, &c->file_effects);
	if (err) {
		/* A full disk is a transient failure, which the rollout retries. */
		if (restores_goal)
			hf_rollout_on_restore_failed(&c->rollout, err == -ENOSPC || err == -EDQUOT,
						     hf_now());
		finish_request(c, hf_log_error_since(log_mark), "");
		return;
	}
	hf_messages_log_restore(restores_goal ? &c->rollout : NULL, request->reload.author,
				request->reason);
	hf_daemon_reloads_start(&c->daemon_reloads, lbnode->loop, lbnode->instance);
	/* If the file is read-only, `copy_path` names a stored copy to load instead. */
	hf_reload_schedule(c->deps.reload,
			   c->file_effects.copy_path[0] ? c->file_effects.copy_path
							: lbnode->config_path,
			   on_reloaded, c);
}

/* Returns when the staged sections passed their validation, or 0 if none wait for their reload. */
static struct hf_ms staged_at(const struct hf_changes *c)
{
	return c->staging.state == HF_STAGING_PASSED ? c->staging.passed_at : HF_MS(0);
}

/* Runs a tick of the rollout, and starts or stops a catch-up. Returns whether this node must
 * restore its goal from a stored text. While an apply is staged (`staged_since` is not 0), the
 * rollout delays a catch-up, since that apply may bring the goal. */
static bool tick_rollout(struct hf_changes *c, struct hf_ms staged_since)
{
	struct hf_rollout *r = &c->rollout;
	const enum hf_rollout_step step = hf_rollout_tick(r, staged_since, hf_now());

	/* Stop fetching a configuration that is no longer the goal. If this node loaded it, that
	 * would be recorded as a new revision. */
	if (!hf_shared_digest_equal(c->catch_up.digest, r->goal.digest))
		hf_catch_up_stop(&c->catch_up);
	if (step == HF_ROLLOUT_FETCH)
		hf_catch_up_run(&c->catch_up, c->deps.lbnode->loop, c->deps.lbnode->instance,
				r->goal.digest, !hf_rollout_is_catching_up(r));
	return step == HF_ROLLOUT_RESTORE;
}

/* Passes a rollback request to the rollout, which updates the history but not the file. Returns
 * whether the rollback affects this node. The result only selects the text of the reply. */
static bool submit_rollback(struct hf_changes *c, const struct request *request)
{
	struct hf_rollout *r = &c->rollout;
	const struct hf_rollback_request rollback = {
		request->reload.revision, request->parent, request->target,
		request->reload.author,	  request->reason, request->reload.reaches_others
	};

	if (request->rollback_mode == HOLDFAST__ROLLBACK_WAY__ROLLBACK_OWN) {
		hf_rollout_drop_unconfirmed(r);
		return true;
	}
	if (request->rollback_mode == HOLDFAST__ROLLBACK_WAY__ROLLBACK_ABORT) {
		hf_rollout_abort(r, request->reload.revision);
		return hf_journal_find(&r->journal, request->reload.revision);
	}
	hf_rollout_roll_back(r, &rollback);
	/* True if this rollback came by gossip first, and has already made this node restore. */
	return r->restored_at_head == rollback.revision;
}

/* Undoes a final change on this node alone. The cluster keeps that revision, and the node loads its
 * previous text as a new one. */
static void return_to_previous(struct hf_changes *c, struct request *request)
{
	request->reload.is_undo = true;
	if (c->rollout.journal.list[0].is_after_undo)
		finish_request(
			c, "",
			"nothing was changed, because its last change is rolled back already; "
			"see `lbctl history`");
	else
		restore_and_reload(c, request, false);
}

static void start_rollback(struct hf_changes *c, struct request *request)
{
	bool is_affected;

	if (request->rollback_mode == HOLDFAST__ROLLBACK_WAY__ROLLBACK_OWN &&
	    !hf_journal_is_unconfirmed(&c->rollout.journal)) {
		return_to_previous(c, request);
		return;
	}
	is_affected = submit_rollback(c, request);
	/* The history has changed. Restore the new goal at once if its text is stored here. */
	if (tick_rollout(c, HF_MS(0)))
		restore_and_reload(c, request, true);
	else if (c->rollout.is_behind)
		finish_request(c, "", "fetches the previous configuration from another node");
	else
		finish_request(c, "",
			       is_affected ? ""
					   : "left as it is: the last change did not change it");
}

/* Confirms a revision. If this node has already rolled it back after the timeout, the node loads it
 * again. */
static void start_confirm(struct hf_changes *c, struct request *request)
{
	if (!hf_rollout_confirm(&c->rollout, request->reload.revision)) {
		finish_request(c,
			       "there is nothing to confirm here; `lbctl history` shows whether "
			       "the change was rolled back",
			       "");
		return;
	}
	hf_log_change(HF_LOG_NOTICE, "configuration confirmed", request->reload.author, "");
	if (tick_rollout(c, HF_MS(0)))
		restore_and_reload(c, request, true);
	else
		finish_request(c, "", "");
}

static void process_queue(struct hf_changes *c)
{
	while (c->queue_length && !c->is_busy) {
		struct request *request = &c->queue[0];

		c->is_busy = true;
		if (request->kind == RELOAD)
			start_reload(c, request);
		else if (request->kind == CONFIRM)
			start_confirm(c, request);
		else if (request->kind == ROLLBACK)
			start_rollback(c, request);
		else
			restore_and_reload(c, request, true);
	}
}

/* `staged` is the hash of the staged sections that the request reserves, or NULL. */
static void enqueue_request(struct hf_changes *c, const struct request *request,
			    const ProtobufCBinaryData *staged)
{
	const char *error = c->queue_length == REQUESTS_MAX ? "too many reloads are waiting" : "";

	if (!error[0] && staged)
		error = hf_staging_claim(&c->staging, *staged);
	if (!error[0]) {
		c->queue[c->queue_length++] = *request;
		process_queue(c);
	} else if (request->requester.reply) {
		request->requester.reply(&request->requester,
					 &(struct hf_outcome){ error, "", "" });
	}
}

/* Queues a reload. One without a requester, as from SIGHUP, is dropped if the queue already ends
 * with a reload that has not started yet. */
void hf_changes_reload(struct hf_changes *c, const struct hf_reload_request *request,
		       const ProtobufCBinaryData *staged, const struct hf_requester *requester)
{
	struct request queued = { .kind = RELOAD, .reload = *request, .is_staged = staged };

	if (requester)
		queued.requester = *requester;
	else if (c->queue_length > 1 && c->queue[c->queue_length - 1].kind == RELOAD)
		return;
	enqueue_request(c, &queued, staged);
}

void hf_changes_confirm(struct hf_changes *c, const Holdfast__Confirm *request,
			const struct hf_requester *requester)
{
	struct request queued = { CONFIRM, *requester, .reload.revision = request->change };

	snprintf(queued.reload.author, sizeof(queued.reload.author), "%s", request->author);
	enqueue_request(c, &queued, NULL);
}

void hf_changes_roll_back(struct hf_changes *c, const Holdfast__Rollback *request,
			  const struct hf_requester *requester)
{
	struct request queued = { ROLLBACK,
				  *requester,
				  .reload.revision = request->change,
				  .reload.reaches_others = request->reaches_others,
				  .rollback_mode = request->way,
				  .target = request->target,
				  .parent = request->parent };

	snprintf(queued.reload.author, sizeof(queued.reload.author), "%s", request->author);
	snprintf(queued.reason, sizeof(queued.reason), "%s", request->reason);
	enqueue_request(c, &queued, NULL);
}

/* Polls the configuration file for edits that are not loaded, since a restart of lbnode would load
 * them. Marks them as rejected if the history shows that they were tried on one node (a canary),
 * and have not passed. Clears that mark once the history shows them as final. */
static void watch_file(struct hf_changes *c, struct hf_ms now)
{
	const struct hf_text_digest *running = &c->deps.reload->active_digest;
	enum hf_edit_verdict verdict;

	hf_file_watch_tick(&c->watch, now);
	verdict = hf_merge_classify_edit(&c->rollout.history, running, &c->watch.file);
	if (verdict == HF_EDIT_REJECTED)
		hf_file_watch_reject(&c->watch, running);
	else if (verdict == HF_EDIT_ACCEPTED)
		hf_file_watch_accept(&c->watch);
}

static void poll_activity(struct hf_changes *c, struct hf_ms now)
{
	const uint64_t forwarded = hf_dataplane_read_counter(c->deps.dataplane, HF_COUNT_FORWARDED);

	c->activity_polled_at = now;
	if (forwarded != c->forwarded_packets)
		c->last_traffic_at = now;
	c->forwarded_packets = forwarded;
	c->is_node_missing = hf_node_membership_is_incomplete(&c->rollout.peers);
}

/* Passes to the rollout which nodes are reachable, and whether this node is in service: it has
 * clients, or reaches other nodes or backends. That matters for a change that this node makes while
 * it is alone. The others later accept it more readily from a node in service, which may have been
 * the last survivor. */
static void update_peers(struct hf_changes *c, struct hf_ms now)
{
	const struct hf_changes_deps *deps = &c->deps;
	const struct hf_sync_status *sync = deps->sync;
	const bool has_clients =
		c->last_traffic_at.ms && now.ms - c->last_traffic_at.ms < CLIENTS_IDLE_MS;

	hf_node_membership_update(&c->rollout.peers, hf_shared_self_id(deps->shared),
				  sync->live_peers, sync->live_peer_count, now);
	hf_node_membership_tick(&c->rollout.peers, deps->lbnode->config->node.name,
				has_clients || !hf_health_has_lost_cluster(deps->health),
				hf_shared_stamp(deps->shared, now), now);
}

void hf_changes_tick(struct hf_changes *c)
{
	const struct hf_ms now = hf_now();

	if (now.ms - c->activity_polled_at.ms >= POLL_MS)
		poll_activity(c, now);
	update_peers(c, now);
	hf_messages_report_lost_override(&hf_health_summary(c->deps.health)->conflict,
					 &c->lost_decision);
	/* Clear the marker once all state files, including the journal, are on disk. */
	if (c->file_marker && !c->is_busy && hf_state_write_status(hf_state_last_seq()) == 0)
		set_file_marker(c, HF_MARKER_NONE);
	process_queue(c);
	if (!c->is_busy)
		watch_file(c, now);
	if (!c->is_busy && tick_rollout(c, staged_at(c)))
		enqueue_request(
			c, &(struct request){ .kind = RESTORE_GOAL, .reload.author = "lbnode" },
			NULL);
	hf_readiness_set_config_outdated(c->deps.readiness, hf_rollout_is_catching_up(&c->rollout));
}

struct hf_changes *hf_changes_new(const struct hf_changes_deps *deps)
{
	struct hf_changes *c = calloc(1, sizeof(*c));

	if (!c)
		return NULL;
	c->deps = *deps;
	c->work.data = c;
	return c;
}

/* Summarizes how the active configuration differs from that of lbnode's last run. */
static void summarize_start(const struct hf_lbnode *lbnode, char summary[HF_SUMMARY_SIZE])
{
	const struct hf_config *config = lbnode->config;
	size_t length;
	char *last_text = (char *)hf_saved_config_text(lbnode->instance, &length);

	summary[0] = '\0';
	if (last_text &&
	    (length != config->text_length || memcmp(last_text, config->text, length) != 0))
		hf_config_summarize(last_text, length, config->text, config->text_length, summary);
	free(last_text);
}

void hf_changes_start(struct hf_changes *c)
{
	const struct hf_changes_deps *deps = &c->deps;
	const struct hf_rollout_calls calls = { save_journal, drop_rollback_file, log_event, c };
	const struct hf_publisher publisher = { hf_shared_store(deps->shared), publish_entry, c };
	const char *instance = deps->lbnode->instance;
	char summary[HF_SUMMARY_SIZE];

	c->saved_journal = hf_journal_file_load(instance);
	c->file_marker = hf_journal_file_load_marker(instance);
	hf_rollout_init(&c->rollout, &calls, publisher, &c->saved_journal,
			hf_shared_stamp(deps->shared, hf_now()), hf_now());
	summarize_start(deps->lbnode, summary);
	save_config_text(c, false);
	hf_rollout_start(&c->rollout, &deps->reload->active_digest, summary, c->file_marker);
	hf_file_watch_init(&c->watch, deps->lbnode, &deps->reload->active_digest);
}

void hf_changes_stop(struct hf_changes *c)
{
	hf_catch_up_stop(&c->catch_up);
	hf_daemon_reloads_stop(&c->daemon_reloads);
}

void hf_changes_delete(struct hf_changes *c)
{
	if (c)
		free(c->staging.text);
	free(c);
}

/* Publishes that an operator has removed the node from the cluster for good. */
const struct hf_kv_entry *hf_changes_forget_node(struct hf_changes *c, uint64_t node)
{
	return hf_node_membership_forget(&c->rollout.peers, node);
}

bool hf_changes_is_peer_unreachable(const struct hf_changes *c)
{
	const struct hf_sync_status *sync = c->deps.sync;

	return c->is_node_missing || sync->has_lost_node || !sync->connected;
}

struct hf_staging *hf_changes_staging(struct hf_changes *c)
{
	return &c->staging;
}

const struct hf_rollout *hf_changes_rollout(const struct hf_changes *c)
{
	return &c->rollout;
}

const char *hf_changes_describe_file(const struct hf_changes *c)
{
	return c->is_busy ? "" : hf_file_watch_describe(&c->watch, &c->deps.reload->active_digest);
}

/* Returns the digest of the file's unloaded edits if they are marked as rejected, or else 0. */
uint64_t hf_changes_rejected_edit(const struct hf_changes *c)
{
	const uint64_t edit = hf_text_edit_digest(&c->deps.reload->active_digest, &c->watch.file);

	return edit == c->watch.rejected_edit ? edit : 0;
}

const struct hf_lost_decision *hf_changes_lost_decision(const struct hf_changes *c)
{
	return hf_now().ms < c->lost_decision.report_until.ms ? &c->lost_decision : NULL;
}
