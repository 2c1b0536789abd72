// SPDX-License-Identifier: BSD-2-Clause
/* Takes a node out of service, unless clients would lose a VIP, and puts it back. */
#include <signal.h>
#include <stdio.h>
#include <sys/param.h>
#include <time.h>
#include <unistd.h>

#include "lbctl/changes/change.h"
#include "lbctl/changes/override_effects.h"
#include "lbctl/client/drain_state.h"
#include "lbctl/client/exported_vips.h"
#include "lbctl/client/takeover.h"
#include "lbctl/client/vip_nodes.h"
#include "lbctl/memory.h"
#include "lbctl/message.h"
#include "lbctl/problems/find.h"
#include "lib/base/format.h"
#include "lib/base/log.h"
#include "proto/hold.h"

#define POLL_MS 200

/* When a drain is tested to see whether other nodes take over, lbctl waits at least this long for
 * the VIPs to be withdrawn, whatever --timeout says. */
#define MIN_WITHDRAWAL_WAIT_S 60
/* Time after a node has withdrawn its VIPs for routers to converge, and for a round of probes. */
#define TAKEOVER_MS 2000

#define HOLD_TARGET(node) HF_FORMAT(HF_HOLD_NODE "%s", node)
/* The command's --hold option, or "", to repeat in a command that a message suggests. */
#define HOLD_OPTION(c) ((c)->hold ? HF_FORMAT(" --hold %s", (c)->hold) : "")

#define ENDS_AT_RESTART "; a restart of its lbnode ends this drain, unlike one with --hold"

static void set_drain_request(const struct hf_context *c, struct hf_daemon_query *q, bool drain)
{
	Holdfast__Drain drained = HOLDFAST__DRAIN__INIT;
	Holdfast__Undrain undrained = HOLDFAST__UNDRAIN__INIT;

	drained.author = undrained.author = (char *)c->by;
	drained.reason = undrained.reason = (char *)c->reason;
	drained.is_forced = c->force;
	if (drain)
		hf_query_set_lbnode_request(q, "drain", &drained.base);
	else
		hf_query_set_lbnode_request(q, "undrain", &undrained.base);
}

/* Sends the request to the node's lbnode. On failure, prints the error and returns false. */
static bool send_to_lbnode(const struct hf_context *c, struct hf_daemon_query *q)
{
	const char *error = hf_change_request(c, q);

	if (error)
		hf_change_report(c, false, q->node->name, "lbnode: %s", error);
	return !error;
}

/* Starts or ends the drain, and leaves the node's state in `q`. On failure, prints the error and
 * returns false. */
static bool set_drain(const struct hf_context *c, struct hf_daemon_query *q, bool drain)
{
	const char *target = HOLD_TARGET(q->node->name);

	if (!c->hold)
		set_drain_request(c, q, drain);
	else if ((drain ? hf_hold_set(c, target) : hf_override_end_target(c, target)) == HF_EXIT_OK)
		hf_query_set_drain_state_request(q);
	else
		return false;
	return send_to_lbnode(c, q);
}

/* Prints how the drain has ended, or why it is useless to wait any longer. Returns whether the node
 * can be stopped. `suffix` is appended to the messages for success and for a timeout. */
static bool report_drain_result(const struct hf_context *c, const char *name,
				const Holdfast__NodeState *state, const char *suffix)
{
	if (!state) {
		hf_change_report(c, false, name,
				 "unexpected answer from lbnode; does it have another version?");
	} else if (!state->draining) {
		hf_change_report(c, false, name, "someone has put it back into service");
	} else if (hf_drain_pending_step(state)) {
		hf_change_report(c, false, name,
				 "not done after %u s: %s; it stays drained until `lbctl undrain "
				 "node %s%s`%s",
				 c->timeout_s, hf_drain_pending_step(state), name, HOLD_OPTION(c),
				 suffix);
	} else if (hf_drain_risk(state)) {
		hf_change_report(c, false, name, "drained, but %s", hf_drain_risk(state));
	} else {
		hf_change_report(
			c, true, name,
			"drained: you can stop lbnode and syncd there, and then run `lbnode "
			"--detach`%s",
			suffix);
		return true;
	}
	return false;
}

/* Polls the node until its drain is done or --timeout expires, and prints the progress. Returns
 * whether the node can be stopped. `q` has the answer to the drain request, and is reused for the
 * polls. */
static bool wait_until_drained(const struct hf_context *c, const char *name,
			       struct hf_daemon_query *q, const char *suffix)
{
	const time_t deadline = time(NULL) + c->timeout_s;

	for (const char *last = NULL;; usleep(POLL_MS * 1000)) {
		const Holdfast__NodeState *state = hf_answer_body(q, "state");
		const char *pending =
			state && state->draining ? hf_drain_pending_step(state) : NULL;

		if (!pending || time(NULL) >= deadline)
			return report_drain_result(c, name, state, suffix);
		if (pending != last && !c->json)
			printf("%s: %s\n", name, pending);
		fflush(stdout);
		last = pending;
		hf_query_free_answers(q, 1);
		hf_query_set_drain_state_request(q);
		if (!send_to_lbnode(c, q))
			return false;
	}
}

/* Whether the drain must be tested: some VIP would be left only to nodes that announce it, but
 * currently get no packets from the routers (takeover.h). */
static bool needs_test_withdrawal(const struct hf_cluster *cluster, const struct hf_node *node)
{
	HF_SCOPED bool *is_ignored = hf_allocate(cluster->count, sizeof(*is_ignored));
	struct hf_problems problems;

	hf_problems_find(&problems, cluster);
	HF_EACH_IN (p, problems.list, problems.count)
		for (uint32_t i = 0; i < p->node_count; i++)
			is_ignored[p->nodes[i] - cluster->nodes] |=
				p->code == HOLDFAST__PROBLEM__VIP_SKIPS_NODE;
	hf_problems_free(&problems);
	return hf_find_vip_without_backup(cluster, node, NULL, is_ignored);
}

static void report_last_node(const struct hf_context *c, const struct hf_node *node,
			     const char *vip)
{
	hf_change_report(
		c, false, node->name,
		"not drained: routers reach %s by no other node, so its clients would lose "
		"it; `lbctl status` says why, and --force drains the node anyway",
		vip);
}

/* Returns false, and prints why, if the drain would take a VIP off all nodes. */
static bool may_drain(const struct hf_context *c, const struct hf_cluster *cluster,
		      const struct hf_node *node)
{
	const Holdfast__VipState *last = hf_find_vip_without_backup(cluster, node, NULL, NULL);

	if (!last)
		return true;
	if (cluster->members_error[0]) {
		hf_warning("can't tell whether another node announces the VIPs: syncd: %s",
			   cluster->members_error);
		return true;
	}
	report_last_node(c, node, last->address);
	return false;
}

/* Returns the previous signal mask. */
static sigset_t block_signals(void)
{
	sigset_t blocked, old_mask;

	sigemptyset(&blocked);
	sigaddset(&blocked, SIGHUP);
	sigaddset(&blocked, SIGINT);
	sigaddset(&blocked, SIGTERM);
	sigprocmask(SIG_BLOCK, &blocked, &old_mask);
	return old_mask;
}

static bool is_interrupted(void)
{
	sigset_t pending;

	sigpending(&pending);
	return sigismember(&pending, SIGINT) || sigismember(&pending, SIGTERM);
}

static bool is_announcing(const struct hf_cluster *cluster, const char *name)
{
	const struct hf_node *node = hf_cluster_node(cluster, name);

	return node && node->lbbgp && hf_vips_count_exported(node->lbbgp);
}

/* Watches a drain that has just begun. Returns a VIP that no other node has taken over after its
 * withdrawal, or by the time of an interruption; or NULL. */
static const char *watch_takeover(const struct hf_context *c, const struct hf_cluster *before,
				  const struct hf_node *node)
{
	const struct hf_ms start = hf_now();
	struct hf_ms announced = { 0 };

	for (; announced.ms < 1000LL * MAX(c->timeout_s, MIN_WITHDRAWAL_WAIT_S);
	     usleep(POLL_MS * 1000)) {
		const struct hf_ms elapsed = HF_MS(hf_now().ms - start.ms);
		HF_SCOPED_CLUSTER *now =
			hf_gather(c->instance, HF_PART_SERVICES | HF_PART_BGP, NULL);
		const struct hf_takeover takeover =
			hf_takeover_evaluate(before, now, node, announced);

		if (!takeover.unmoved || is_interrupted())
			return takeover.unmoved;
		if (is_announcing(now, node->name))
			announced = elapsed;
		else if (elapsed.ms - announced.ms >= TAKEOVER_MS)
			return takeover.moved ? takeover.unmoved_busy : takeover.unmoved;
	}
	return NULL;
}

/* Ends the node's drain, and waits until it announces VIPs again. Without the wait, an immediate
 * second drain would see no VIP to lose, and would skip its safety checks. */
static bool undo_drain(const struct hf_context *c, const char *name, struct hf_daemon_query *q)
{
	hf_query_free_answers(q, 1);
	if (!set_drain(c, q, false))
		return false;
	for (int waited = 0; waited < HF_CHANGE_TIMEOUT_MS; waited += POLL_MS) {
		HF_SCOPED_CLUSTER *now = hf_gather(c->instance, HF_PART_BGP, name);

		if (is_announcing(now, name))
			break;
		usleep(POLL_MS * 1000);
	}
	return true;
}

/* Watches whether other nodes take over the VIPs of a node whose drain has just begun. If a VIP is
 * lost, undoes the drain, prints an error and returns false. */
static bool run_test_withdrawal(const struct hf_context *c, const struct hf_cluster *before,
				const struct hf_node *node, struct hf_daemon_query *q)
{
	/* A signal must not kill lbctl before it can undo the drain. */
	const sigset_t old_mask = block_signals();
	const char *lost;
	bool is_undone;

	hf_notice("the other nodes get no packets; the drain is undone unless they take over");
	lost = watch_takeover(c, before, node);
	is_undone = lost && undo_drain(c, node->name, q);
	sigprocmask(SIG_SETMASK, &old_mask, NULL);
	if (is_undone)
		report_last_node(c, node, lost);
	return !lost;
}

static bool drain_node(const struct hf_context *c, const struct hf_cluster *cluster,
		       const struct hf_node *node, struct hf_daemon_query *q)
{
	const bool is_guarded = !c->force && node->lbbgp && !node->lbbgp->draining;
	const bool needs_test =
		is_guarded && !cluster->members_error[0] && needs_test_withdrawal(cluster, node);
	const char *suffix = c->hold ? "" : ENDS_AT_RESTART;
	bool is_drained;

	if (is_guarded && !may_drain(c, cluster, node))
		return false;
	if (!set_drain(c, q, true) || (needs_test && !run_test_withdrawal(c, cluster, node, q)))
		return false;
	if (!c->timeout_s) {
		hf_change_report(c, true, node->name,
				 "draining; `lbctl drain node %s%s` waits until it is done%s",
				 node->name, HOLD_OPTION(c), suffix);
		return true;
	}
	is_drained = wait_until_drained(c, node->name, q, suffix);
	if (node->lbbgp)
		hf_warn_of_other_route(c, node->name);
	return is_drained;
}

/* Prints the holds (named drains) that keep the node drained. Returns their number. */
static uint32_t print_holds(const struct hf_context *c, const struct hf_node *node)
{
	HF_SCOPED_CLUSTER *cluster = hf_gather(c->instance, HF_PART_OVERRIDES, node->name);

	return cluster->count ? hf_print_remaining_overrides(c, cluster->nodes[0].overrides,
							     HOLD_TARGET(node->name))
			      : 0;
}

static bool undrain_node(const struct hf_context *c, const struct hf_node *node,
			 struct hf_daemon_query *q)
{
	const Holdfast__NodeState *state;

	if (!set_drain(c, q, false))
		return false;
	state = hf_answer_body(q, "state");
	if (c->hold && state && state->draining)
		hf_change_report(c, true, node->name,
				 "it stays drained; `lbctl status` says by whom");
	else if (c->hold || !print_holds(c, node))
		hf_change_report(c, true, node->name, "back in service");
	return true;
}

/* Sets or ends a hold (a named drain) on a node that can't be queried. That works because all nodes
 * store the hold, not only the drained one. */
static int hold_absent_node(const struct hf_context *c, const char *name, bool drain)
{
	return drain ? hf_hold_set(c, HOLD_TARGET(name))
		     : hf_override_end_target(c, HOLD_TARGET(name));
}

/* Whether the cluster remembers a node of this name: as a former member that syncd no longer lists,
 * or as the target of a hold (a named drain). */
static bool is_remembered(const struct hf_cluster *cluster, const char *name)
{
	HF_EACH_NODE (n, cluster) {
		HF_EACH (o, n->overrides, overrides)
			if (strcmp(o->target, HOLD_TARGET(name)) == 0)
				return true;
		HF_EACH (peer, hf_node_changes(n), missed)
			if (strcmp(peer->name, name) == 0)
				return true;
	}
	return false;
}

int hf_drain_node(const struct hf_context *c, const char *name, bool drain)
{
	static struct hf_daemon_query q;
	const unsigned int parts =
		(drain ? HF_PROBLEMS_PARTS : 0) | (c->hold ? HF_PART_FACTS | HF_PART_OVERRIDES : 0);
	HF_SCOPED_CLUSTER *cluster = hf_gather(c->instance, parts, NULL);
	const struct hf_node *node = hf_cluster_node(cluster, name);
	bool is_done;

	if (c->hold && (node ? !hf_node_can_query(node) || (!drain && !node->lbnode)
			     : is_remembered(cluster, name)))
		return hold_absent_node(c, name, drain);
	if (!node) {
		hf_change_report(c, false, name,
				 "there is no such node%s%s; `lbctl nodes` lists them",
				 cluster->members_error[0] ? ", as far as is known: syncd: " : "",
				 cluster->members_error);
		return HF_EXIT_FAILED;
	}
	hf_query_set_node(node, &q);
	is_done = drain ? drain_node(c, cluster, node, &q) : undrain_node(c, node, &q);
	hf_query_free_answers(&q, 1);
	return is_done ? HF_EXIT_OK : HF_EXIT_FAILED;
}

/* Whether another node can take over from this one. Without one, a drain before shutdown would only
 * turn clients away sooner. */
static bool has_successor(const Holdfast__NodeState *state)
{
	return state && state->sharing && state->others;
}

int hf_command_leave(const struct hf_context *c)
{
	static struct hf_daemon_query q;
	HF_SCOPED_CLUSTER *cluster = hf_gather(c->instance, 0, HF_HERE);
	const struct hf_node *node = hf_cluster_local(cluster);
	Holdfast__Drain body = HOLDFAST__DRAIN__INIT;
	bool has_answered, is_needed, is_done;

	hf_query_set_node(node, &q);
	hf_query_set_drain_state_request(&q);
	has_answered = send_to_lbnode(c, &q);
	is_needed = has_answered && has_successor(hf_answer_body(&q, "state"));
	hf_query_free_answers(&q, 1);
	if (!has_answered)
		return HF_EXIT_FAILED;
	if (!is_needed) {
		hf_change_report(c, true, node->name,
				 "not drained: it knows no other node that serves");
		return HF_EXIT_OK;
	}
	body.author = (char *)c->by;
	body.reason = (char *)c->reason;
	body.is_leaving = true;
	hf_query_set_lbnode_request(&q, "drain", &body.base);
	is_done = send_to_lbnode(c, &q) && wait_until_drained(c, node->name, &q, "");
	hf_query_free_answers(&q, 1);
	return is_done ? HF_EXIT_OK : HF_EXIT_FAILED;
}
