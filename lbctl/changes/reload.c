// SPDX-License-Identifier: BSD-2-Clause
/*
 * Reloads the configuration on all nodes. First, each daemon checks whether it could load its file,
 * and nothing changes unless all can. Then the nodes reload. With --canary, one node reloads first,
 * and the others only if this causes no new problem. `lbctl apply` takes the same steps, with
 * sections that it sends to the nodes. At last the change is verified (verification.h).
 */
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "lbctl/changes/canary.h"
#include "lbctl/changes/change.h"
#include "lbctl/changes/propagation.h"
#include "lbctl/changes/reload_guard.h"
#include "lbctl/changes/rollback.h"
#include "lbctl/changes/verification.h"
#include "lbctl/memory.h"
#include "lbctl/views/status.h"
#include "lib/base/format.h"
#include "lib/base/log.h"
#include "lib/base/replace_file.h"
#include "lib/base/time.h"
#include "lib/socket/program.h"

#define DRY_RUN_TIMEOUT_MS 10000 /* the largest file takes a second to read */
#define DAEMONS_PER_NODE   3

enum reload_step { DRY_RUN, CANARY_RELOAD, RELOAD, ANNOUNCED_RELOAD };

/* Prepares a query for each daemon that reads the configuration, and returns their number. lbnode
 * comes first: if it refuses the file, the node's other daemons do not reload. */
static uint32_t prepare_reload_queries(const struct hf_context *c, const struct hf_node *n,
				       enum reload_step step, struct hf_daemon_query *queries)
{
	const char *name = step == DRY_RUN ? "trial" : "reload";
	const bool is_canary = c->canary && hf_node_matches(n, c->canary);
	Holdfast__Reload body = HOLDFAST__RELOAD__INIT;
	uint32_t count = 0;

	body.confirm_s = step == CANARY_RELOAD || (step == DRY_RUN && is_canary)
				 ? HF_CANARY_CONFIRM_S
				 : c->confirm_s;
	/* Whether this node announces the change, so that nodes that lack it fetch it. With
	 * --confirm, every node gets the flag, and the first that is confirmed announces. */
	body.announces =
		step == ANNOUNCED_RELOAD || (step == RELOAD && c->confirm_s && c->change_id);
	body.change = c->change_id;
	body.author = (char *)c->by;
	body.reaches_others = c->is_multi_node;
	body.is_canary = step == CANARY_RELOAD;
	body.is_fetched = c->applied && c->applied->is_fetched;
	if (c->applied)
		body.staged = (ProtobufCBinaryData){ sizeof(c->applied->hash),
						     (uint8_t *)c->applied->hash };
	hf_query_set_lbnode_request(&queries[count++], name, &body.base);
	if (!n->error[HOLDFAST__PROGRAM__PROGRAM_SYNCD][0])
		hf_query_set_request(&queries[count++], HOLDFAST__PROGRAM__PROGRAM_SYNCD, name,
				     &body.base);
	if (n->lbnode && n->lbnode->bgp)
		hf_query_set_request(&queries[count++], HOLDFAST__PROGRAM__PROGRAM_LBBGP, name,
				     &body.base);
	for (uint32_t i = 0; i < count; i++)
		hf_query_set_node(n, &queries[i]);
	return count;
}

/* Prints the daemon's error, or else `success_text` unless that is NULL. Returns true on
 * success. */
static bool report_daemon_result(const struct hf_context *c, struct hf_daemon_query *q,
				 const char *success_text)
{
	const char *error = hf_change_error(q);

	if (error || success_text)
		hf_change_report(
			c, !error,
			HF_FORMAT("%s: %s", q->node->name, hf_program_find(q->program)->name), "%s",
			error ? error : success_text);
	hf_change_print_warnings(q->node, hf_answer_body(q, "done"));
	return !error;
}

/* Whether the node is unreachable, and --force skips it. */
static bool catches_up_later(const struct hf_context *c, const struct hf_node *n)
{
	return c->force && !c->node && !hf_node_can_query(n);
}

enum dry_run_result { ALL_CAN_LOAD, SOME_CAN_NOT, REFUSED };

/* Asks whether all daemons of these nodes can load their files. Prints only errors. */
static enum dry_run_result dry_run_on_nodes(const struct hf_context *c,
					    const struct hf_cluster *cluster)
{
	HF_SCOPED struct hf_daemon_query *queries =
		hf_allocate((size_t)cluster->count * DAEMONS_PER_NODE, sizeof(*queries));
	uint32_t count = 0;
	bool all_can = true, is_allowed;

	HF_EACH_NODE (n, cluster)
		if (catches_up_later(c, n))
			hf_change_report_skipped(
				c, n->name,
				c->applied ? "it is away, and catches up when it returns, unless "
					     "its file was edited"
					   : "it is away, and loads its file at its next start");
		else if (hf_change_require_node(c, n) && (!c->applied || hf_apply_send(c, n)))
			count += prepare_reload_queries(c, n, DRY_RUN, queries + count);
		else
			all_can = false;
	hf_query_run(c->instance, queries, count, DRY_RUN_TIMEOUT_MS);
	for (uint32_t i = 0; i < count; i++)
		all_can &= report_daemon_result(c, &queries[i], NULL);
	is_allowed = c->applied || c->node || hf_reload_guard_check_files(c, queries, count);
	hf_query_free_answers(queries, count);
	return !is_allowed ? REFUSED : all_can ? ALL_CAN_LOAD : SOME_CAN_NOT;
}

/* Units, pods and Ansible reload one node after the other, and have no use for a refusal. */
static bool is_only_here(const struct hf_context *c)
{
	return c->node && !c->node[0];
}

static bool is_summarized(const struct hf_context *c)
{
	return c->applied && c->applied->is_summarized;
}

static bool reload_node(const struct hf_context *c, const struct hf_node *n, enum reload_step step)
{
	struct hf_daemon_query queries[DAEMONS_PER_NODE];
	const uint32_t count = prepare_reload_queries(c, n, step, queries);
	bool ok = hf_change_require_node(c, n);

	for (uint32_t i = 0; i < count && ok; i++) {
		hf_change_request(c, &queries[i]);
		ok = report_daemon_result(c, &queries[i], is_summarized(c) ? NULL : "reloaded");
		hf_query_free_answers(&queries[i], 1);
	}
	return ok;
}

/* Undoes this command's change on one node. With --node, change_id is 0, and the node undoes its
 * own last change. */
static bool roll_back_node(const struct hf_context *c, const struct hf_node *n, const char *reason)
{
	Holdfast__Rollback request = HOLDFAST__ROLLBACK__INIT;

	request.change = c->change_id;
	request.aborts = c->change_id;
	if (c->change_id)
		request.way = HOLDFAST__ROLLBACK_WAY__ROLLBACK_ABORT;
	return hf_rollback_send(c, n, request, reason);
}

/* Stops the node's rollback timer by confirming its change. With --confirm, sends another reload
 * instead, which restarts the timer with the operator's timeout. */
static bool approve_node(const struct hf_context *c, const struct hf_node *n)
{
	static struct hf_daemon_query q;
	Holdfast__Confirm confirm = HOLDFAST__CONFIRM__INIT;
	Holdfast__Reload reload = HOLDFAST__RELOAD__INIT;
	bool ok;

	confirm.author = reload.author = (char *)c->by;
	confirm.change = reload.change = c->change_id;
	reload.confirm_s = c->confirm_s;
	hf_query_set_node(n, &q);
	if (c->confirm_s)
		hf_query_set_lbnode_request(&q, "reload", &reload.base);
	else
		hf_query_set_lbnode_request(&q, "confirm", &confirm.base);
	hf_change_request(c, &q);
	ok = report_daemon_result(c, &q, NULL);
	hf_query_free_answers(&q, 1);
	return ok;
}

/* Whether a later configuration change has replaced the one that the canary was testing for this
 * command. */
static bool is_superseded(const struct hf_context *c, const struct hf_node *canary)
{
	HF_SCOPED_CLUSTER *now = hf_gather_for_change(c->instance, HF_PART_FACTS, canary->name);
	const Holdfast__ChangeState *s = now->count ? hf_node_changes(now->nodes) : NULL;

	return s && c->change_id && s->trial != c->change_id && s->latest > c->change_id;
}

/* Reloads only the canary `n`, and rolls it back if the cluster has a new fault. Returns true if
 * the other nodes may reload. */
static bool run_canary(const struct hf_context *c, const struct hf_node *n)
{
	struct hf_context all = *c;
	struct hf_status before;
	HF_SCOPED char *fault = NULL;
	int64_t deadline;
	bool ok;

	all.node = NULL;
	hf_status_collect(&before, &all);
	deadline = hf_now().ms + HF_CANARY_CONFIRM_S * 1000 - HF_CHANGE_TIMEOUT_MS;
	ok = reload_node(c, n, CANARY_RELOAD);
	if (ok)
		fault = hf_canary_watch(&all, n, &before, &deadline);
	hf_status_free(&before);
	if (ok && hf_now().ms < deadline && is_superseded(c, n)) {
		hf_change_report(
			c, false, n->name,
			"another command has replaced or undone the canary's change, so no "
			"other node gets it; see `lbctl history`");
		return false;
	}
	if (fault)
		hf_change_report(c, false, n->name, "%s", fault);
	/* Confirm or roll back only before the deadline. After it, the canary may have rolled
	 * itself back, and a second rollback would restore the change. */
	if (ok && hf_now().ms < deadline) {
		if (!fault && approve_node(c, n))
			return true;
		if (fault && roll_back_node(c, n, "canary failed"))
			return false;
	}
	hf_error("no other node was changed; if %s has reloaded, it rolls itself back within %d s",
		 n->name, HF_CANARY_CONFIRM_S);
	return false;
}

/* Rolls back the nodes that have already reloaded, after node `failed` has refused the file despite
 * its dry run. A file is applied on all nodes or on none. */
static void undo_applied(const struct hf_context *c, const struct hf_cluster *all,
			 const struct hf_node *canary, const struct hf_node *failed)
{
	HF_EACH_NODE (n, all)
		if ((n < failed || n == canary) && hf_apply_differs(c->applied, n))
			roll_back_node(c, n, "another node has refused it");
}

/* Returns the node that announces an applied file to the cluster, or NULL. Nodes that see the
 * announcement fetch the file by themselves. The announcer is the first node that the file changes,
 * so that the others catch up if this command is interrupted. */
static const struct hf_node *find_announcer(const struct hf_context *c,
					    const struct hf_cluster *all,
					    const struct hf_node *canary)
{
	const struct hf_node *first = NULL, *last = NULL;

	HF_EACH_NODE (n, all) {
		if (!c->applied || c->node || !n->lbnode || n == canary)
			continue;
		last = n;
		if (!first && hf_apply_differs(c->applied, n))
			first = n;
	}
	return first ?: last;
}

/* The rollback restores the files, too. So this keeps the operator's edit of the local one. */
static void keep_edited_file(const struct hf_cluster *all, const char *text)
{
	const char *path = hf_cluster_local(all)->lbnode->config_path;
	const struct hf_new_file file = { text, strlen(text), .mode = 0600 };
	char copy[PATH_MAX];

	snprintf(copy, sizeof(copy), "%s.rejected", path);
	for (int i = 2; access(copy, F_OK) == 0; i++)
		snprintf(copy, sizeof(copy), "%s.rejected.%d", path, i);
	if (hf_replace_file(copy, &file) == 0)
		hf_notice("your edit is kept in %s", copy);
}

static void undo_failed(const struct hf_context *c, const struct hf_cluster *all, const char *fault)
{
	HF_EACH_NODE (n, all)
		if (n->lbnode)
			roll_back_node(c, n, "a service has stopped working");
	hf_change_report(c, false, c->node ?: "all nodes",
			 "the change was undone, because %s; correct the file, or add "
			 "--allow-outage",
			 fault);
}

/* One confirmation is enough, since the other nodes learn of it. */
static bool approve_nodes(const struct hf_context *c, const struct hf_cluster *all)
{
	bool is_approved = false;

	HF_EACH_NODE (n, all)
		if (n->lbnode)
			is_approved |= approve_node(c, n);
	return is_approved;
}

/* Undoes the change if a service has stopped working, and returns false then. */
static bool verify_or_undo(const struct hf_context *c, const struct hf_cluster *all,
			   const struct hf_change_verification *verification, bool needs_approval)
{
	const sigset_t old_mask = hf_change_block_signals();
	HF_SCOPED char *fault = hf_change_verification_finish(verification, c);
	const bool ok = !fault && (!needs_approval || approve_nodes(c, all));

	if (fault && verification->edited_text)
		keep_edited_file(all, verification->edited_text);
	if (fault)
		undo_failed(c, all, fault);
	sigprocmask(SIG_SETMASK, &old_mask, NULL);
	return ok;
}

/* An uncertain apply waits for a confirmation, as with --confirm, until it is verified. So nodes
 * undo it if lbctl dies, and no other change builds on it. */
static bool reload_nodes(const struct hf_context *c, const struct hf_cluster *all,
			 const struct hf_change_verification *verification)
{
	const struct hf_node *canary = c->canary ? hf_cluster_node(all, c->canary) : NULL;
	const struct hf_node *announcer = find_announcer(c, all, canary);
	struct hf_context timed = *c;
	bool ok = true;

	if (c->applied && !c->confirm_s)
		timed.confirm_s = hf_change_verification_seconds(verification);
	if (canary && !run_canary(&timed, canary))
		return false;
	HF_EACH_NODE (n, all) {
		/* Skip the canary, which has reloaded, and unreachable nodes, which the dry run has
		 * reported. */
		if (n != canary && hf_node_can_query(n))
			ok &= reload_node(&timed, n, n == announcer ? ANNOUNCED_RELOAD : RELOAD);
		if (!ok && c->applied && !c->force) {
			undo_applied(c, all, canary, n);
			return false;
		}
	}
	return verify_or_undo(c, all, verification, timed.confirm_s != c->confirm_s) && ok;
}

static bool check_and_reload(const struct hf_context *c, const struct hf_cluster *all)
{
	const enum dry_run_result dry_run = dry_run_on_nodes(c, all);
	const bool is_verified = !c->allows_outage && !is_only_here(c);
	struct hf_change_verification verification = { .before = NULL };
	bool ok;

	if (dry_run == SOME_CAN_NOT && !c->force)
		hf_error("nothing was changed; with --force, nodes that can reload do so");
	if (dry_run == REFUSED || (dry_run == SOME_CAN_NOT && !c->force))
		return false;
	ok = (!is_verified || hf_change_verification_begin(&verification, c, all)) &&
	     reload_nodes(c, all, &verification);
	hf_change_verification_free(&verification);
	return ok && dry_run == ALL_CAN_LOAD;
}

/* Warns of former members that the local syncd does not list, and that the reload will therefore
 * miss. Returns false if the change must not go ahead: a file is applied without --force on a node
 * that has contact with no other. */
static bool may_leave_out_unlisted(const struct hf_context *c, const struct hf_cluster *all)
{
	HF_SCOPED char *unlisted = c->node ? NULL : hf_name_unlisted_nodes(all);

	if (unlisted && c->applied && !c->force && all->count == 1) {
		hf_change_report(
			c, false, all->nodes[0].name,
			"nothing was changed, because this node hears no other, and misses %s; "
			"--force applies the file here, and `lbctl forget node NAME` removes a "
			"node that is gone for good",
			unlisted);
		return false;
	}
	if (unlisted)
		hf_warning("not reached: %s", unlisted);
	return true;
}

static bool make_change(const struct hf_context *context, const struct hf_cluster *all)
{
	HF_SCOPED char *missed = context->applied ? hf_name_unreached_nodes(all) : NULL;
	struct hf_context c = *context;
	bool ok;

	if (c.canary && !hf_cluster_node(all, c.canary)) {
		hf_change_report(&c, false, c.canary, HF_NO_SUCH_NODE);
		return false;
	}
	c.is_multi_node = hf_has_several_lbnodes(all);
	c.change_id = hf_change_make_id(context, all);
	ok = (is_only_here(&c) || hf_reload_guard_check_unconfirmed(&c, all)) &&
	     may_leave_out_unlisted(&c, all) && check_and_reload(&c, all);
	if (ok && c.confirm_s && !is_summarized(&c))
		hf_notice("run `lbctl confirm` within %u s, or all nodes are rolled back",
			  c.confirm_s);
	if (ok && missed && !c.node)
		hf_warn_if_alone(all);
	return ok;
}

int hf_command_reload(const struct hf_context *c)
{
	return hf_change_run(c, c->applied ? HF_PART_CONFIG_TEXT : 0, make_change);
}
