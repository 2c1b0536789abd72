// SPDX-License-Identifier: BSD-2-Clause
/* Takes a node out of service, unless clients would lose a VIP, and puts it back. */
#include <signal.h>
#include <stdio.h>
#include <sys/param.h>
#include <time.h>
#include <unistd.h>

#include "lbctl/changes/guard_evidence.h"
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
/* How long `reset --allow-outage` waits for connections. */
#define RESET_LEAVE_S 10

#define NODE_TARGET(node) HF_FORMAT(HF_HOLD_NODE "%s", node)
/* The command's --hold option, or "", to repeat in a command that a message suggests. */
#define HOLD_OPTION(c) ((c)->hold ? HF_FORMAT(" --hold %s", (c)->hold) : "")

/* Sends the request to the node's lbnode. On failure, prints the error and returns false. */
static bool send_to_lbnode(const struct hf_context *c, struct hf_daemon_query *q)
{
	const char *error = hf_change_request(c, q);

	if (error)
		hf_change_report(c, false, q->node->name, "lbnode: %s", error);
	return !error;
}

static enum hf_decision decide_drain(const struct hf_context *c, const struct hf_cluster *cluster,
				     const char *name, struct hf_override_command command)
{
	command.action = "drain";
	return hf_decide_override(c, cluster, NODE_TARGET(name), &command);
}

/* Prints how the drain has ended, or why it is useless to wait any longer. Returns whether the node
 * can be stopped. */
static bool report_drain_result(const struct hf_context *c, const char *name,
				const Holdfast__NodeState *state)
{
	if (!state) {
		hf_change_report(c, false, name,
				 "unexpected answer from lbnode; does it have another version?");
	} else if (!state->draining) {
		hf_change_report(c, false, name, "someone has put it back into service");
	} else if (hf_drain_pending_step(state)) {
		hf_change_report(c, false, name,
				 "not done after %u s: %s; it stays drained until `lbctl undrain "
				 "node %s%s`",
				 c->timeout_s, hf_drain_pending_step(state), name, HOLD_OPTION(c));
	} else if (hf_drain_risk(state)) {
		hf_change_report(c, false, name, "drained, but %s", hf_drain_risk(state));
	} else {
		hf_change_report(
			c, true, name,
			"drained: you can stop lbnode and syncd there, and then run `lbnode "
			"--detach`");
		return true;
	}
	return false;
}

/* Polls the node until its drain is done or --timeout expires, and prints the progress. Returns
 * whether the node can be stopped. `q` has the answer to the drain request, and is reused for the
 * polls. */
static bool wait_until_drained(const struct hf_context *c, const char *name,
			       struct hf_daemon_query *q)
{
	const time_t deadline = time(NULL) + c->timeout_s;

	for (const char *last = NULL;; usleep(POLL_MS * 1000)) {
		const Holdfast__NodeState *state = hf_answer_body(q, "state");
		const char *pending =
			state && state->draining ? hf_drain_pending_step(state) : NULL;

		if (!pending || time(NULL) >= deadline)
			return report_drain_result(c, name, state);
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
		"it; see `lbctl status`, or add --allow-outage",
		vip);
}

static bool can_other_node_hold(const struct hf_cluster *cluster, const struct hf_node *node,
				const char *vip)
{
	HF_EACH_NODE (n, cluster) {
		const Holdfast__NextHop *hop = hf_hop_on_node(n, vip);

		if (n != node && hf_node_serves(n) && hop && hop->mac[0])
			return true;
	}
	return false;
}

/* Returns a VIP that the node announces by BGP or ARP, and that no other one can take; or NULL. */
static const char *find_uncovered_vip(const struct hf_cluster *cluster, const struct hf_node *node)
{
	const Holdfast__VipState *last = hf_find_vip_without_backup(cluster, node, NULL, NULL);

	HF_EACH (vip, node->lbnode, arp_vips)
		if (vip->held && !can_other_node_hold(cluster, node, vip->address))
			return vip->address;
	return last ? last->address : NULL;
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
static bool undo_drain(const struct hf_context *c, const struct hf_cluster *cluster,
		       const char *name)
{
	if (!decide_drain(c, cluster, name,
			  (struct hf_override_command){ .is_end = true, .is_quiet = true }))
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
				const struct hf_node *node)
{
	/* A signal must not kill lbctl before it can undo the drain. */
	const sigset_t old_mask = hf_change_block_signals();
	const char *lost;
	bool is_undone;

	hf_notice("the other nodes get no packets; the drain is undone unless they take over");
	lost = watch_takeover(c, before, node);
	is_undone = lost && undo_drain(c, before, node->name);
	sigprocmask(SIG_SETMASK, &old_mask, NULL);
	if (is_undone)
		report_last_node(c, node, lost);
	return !lost;
}

static bool drain_node(const struct hf_context *c, const struct hf_cluster *cluster,
		       const struct hf_node *node, struct hf_daemon_query *q)
{
	const bool is_guarded = !c->allows_outage && !node->lbnode->draining;
	const char *uncovered = is_guarded ? find_uncovered_vip(cluster, node) : NULL;
	const bool needs_test = is_guarded && node->lbbgp && needs_test_withdrawal(cluster, node);
	bool is_drained;

	if (uncovered) {
		report_last_node(c, node, uncovered);
		return false;
	}
	hf_query_set_drain_state_request(q);
	if (!decide_drain(c, cluster, node->name,
			  (struct hf_override_command){ .is_quiet = true }) ||
	    !send_to_lbnode(c, q) || (needs_test && !run_test_withdrawal(c, cluster, node)))
		return false;
	if (!c->timeout_s) {
		hf_change_report(c, true, node->name,
				 "draining; `lbctl drain node %s%s` waits until it is done",
				 node->name, HOLD_OPTION(c));
		return true;
	}
	is_drained = wait_until_drained(c, node->name, q);
	if (node->lbbgp)
		hf_warn_of_other_route(c, node->name);
	return is_drained;
}

/* Without --hold, this also ends the drain of `lbctl leave`. */
static bool undrain_node(const struct hf_context *c, const struct hf_cluster *cluster,
			 const char *name, struct hf_daemon_query *q)
{
	const struct hf_override_command end = { .is_end = true, .is_quiet = q->node };
	const enum hf_decision decision = decide_drain(c, cluster, name, end);
	Holdfast__Undrain body = HOLDFAST__UNDRAIN__INIT;
	const Holdfast__NodeState *state;

	body.author = (char *)c->by;
	body.reason = (char *)c->reason;
	if (c->hold)
		hf_query_set_drain_state_request(q);
	else
		hf_query_set_lbnode_request(q, "undrain", &body.base);
	if (!decision || (q->node && !send_to_lbnode(c, q)))
		return false;
	state = hf_answer_body(q, "state");
	if (state)
		hf_change_report(c, true, name,
				 state->draining ? "it stays drained" : "back in service");
	return hf_report_what_stays(c, hf_find_decider(cluster), NODE_TARGET(name), "drain",
				    decision);
}

/* Whether the cluster remembers a node of this name: as a former member that syncd no longer lists,
 * or as the target of a drain. */
static bool is_remembered(const struct hf_cluster *cluster, const char *name)
{
	HF_EACH_NODE (n, cluster) {
		HF_EACH (o, n->overrides, overrides)
			if (strcmp(o->target, NODE_TARGET(name)) == 0)
				return true;
		HF_EACH (peer, hf_node_changes(n), missed)
			if (strcmp(peer->name, name) == 0)
				return true;
	}
	return false;
}

/* A node that is off can be drained, too. One that runs without answering can't, since it may be
 * the last that forwards. */
static bool change_node(const struct hf_context *c, const struct hf_cluster *cluster,
			const char *name, bool drain)
{
	const struct hf_node *node = hf_cluster_node(cluster, name);
	struct hf_daemon_query q = { .node = NULL };
	bool is_done = false;

	if (node && node->lbnode)
		hf_query_set_node(node, &q);
	if (!drain)
		is_done = undrain_node(c, cluster, name, &q);
	else if (node && node->lbnode)
		is_done = drain_node(c, cluster, node, &q);
	else if (node && hf_node_can_query(node))
		hf_change_report(c, false, name, "lbnode: %s",
				 node->error[HOLDFAST__PROGRAM__PROGRAM_LBNODE]);
	else
		is_done = decide_drain(c, cluster, name,
				       (struct hf_override_command){ .action = NULL });
	hf_query_free_answers(&q, 1);
	return is_done;
}

int hf_drain_node(const struct hf_context *context, const char *name, bool drain)
{
	const unsigned int parts =
		(drain ? HF_PROBLEMS_PARTS : 0) | HF_PART_FACTS | HF_PART_OVERRIDES;
	HF_SCOPED_CLUSTER *cluster = hf_gather(context->instance, parts, NULL);
	struct hf_context c = *context;

	c.allows_outage |= c.force;
	if (hf_cluster_node(cluster, name) || is_remembered(cluster, name))
		return change_node(&c, cluster, name, drain) ? HF_EXIT_OK : HF_EXIT_FAILED;
	hf_change_report(&c, false, name, "there is no such node%s%s; `lbctl nodes` lists them",
			 cluster->members_error[0] ? ", as far as is known: syncd: " : "",
			 cluster->members_error);
	return HF_EXIT_FAILED;
}

static bool has_other_serving(const struct hf_cluster *cluster)
{
	HF_EACH_NODE (n, cluster)
		if (!n->local && hf_node_serves(n))
			return true;
	return false;
}

/* The drain has a name, so that it can end without touching an operator's. */
bool hf_drain_before_reset(const struct hf_context *context)
{
	HF_SCOPED_CLUSTER *cluster = hf_gather(context->instance, HF_PROBLEMS_PARTS, NULL);
	const struct hf_node *node = hf_cluster_local(cluster);
	struct hf_context c = *context;

	c.hold = c.reason = "reset";
	c.by = "lbctl";
	if (!node || !node->lbnode || !node->lbnode->ready)
		return true;
	if (!has_other_serving(cluster))
		return decide_drain(&c, cluster, node->name,
				    (struct hf_override_command){ .is_dry_run = true });
	if (!c.allows_outage && !change_node(&c, cluster, node->name, true))
		return false;
	c.timeout_s = RESET_LEAVE_S;
	hf_command_leave(&c);
	decide_drain(&c, cluster, node->name,
		     (struct hf_override_command){ .is_end = true, .is_quiet = true });
	return true;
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
	is_done = send_to_lbnode(c, &q) && wait_until_drained(c, node->name, &q);
	hf_query_free_answers(&q, 1);
	return is_done ? HF_EXIT_OK : HF_EXIT_FAILED;
}
