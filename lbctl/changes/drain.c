// SPDX-License-Identifier: BSD-2-Clause
/* Takes nodes, backends and services out of service, and puts them back. */
#include <stdio.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "lbctl/changes/change.h"
#include "lbctl/asking/drain_state.h"
#include "lbctl/asking/vip_nodes.h"
#include "lbctl/memory.h"
#include "lbctl/message.h"
#include "lbctl/problems/find.h"
#include "lib/address.h"
#include "lib/log.h"

#define LOOK_MS 200

static void ask_drain(const struct hf_context *c, struct hf_question_to *q, bool drain)
{
	Holdfast__Drain drained = HOLDFAST__DRAIN__INIT;
	Holdfast__Undrain undrained = HOLDFAST__UNDRAIN__INIT;

	drained.author = undrained.author = (char *)c->by;
	drained.reason = undrained.reason = (char *)c->reason;
	drained.is_forced = c->force;
	if (drain)
		hf_ask_lbnode(q, "drain", &drained.base);
	else
		hf_ask_lbnode(q, "undrain", &undrained.base);
}

/* Prints why the node's lbnode has not done it, and returns false then. */
static bool ask_node_to(const struct hf_context *c, struct hf_question_to *q)
{
	const char *error = hf_change_ask(c, q);

	if (error)
		hf_change_tell(c, false, q->about->name, "lbnode: %s", error);
	return !error;
}

/* Prints how the drain has ended, or why it is useless to wait any longer. Returns whether the node
 * can be stopped. */
static bool tell_end(const struct hf_context *c, const char *name, const Holdfast__NodeState *state)
{
	if (!state) {
		hf_change_tell(c, false, name,
			       "unexpected answer from lbnode; does it have another version?");
	} else if (!state->draining) {
		hf_change_tell(c, false, name, "someone has put it back into service");
	} else if (hf_drain_left(state)) {
		hf_change_tell(
			c, false, name,
			"not done after %u s: %s; it stays drained until `lbctl undrain node %s`",
			c->timeout_s, hf_drain_left(state), name);
	} else if (hf_drain_risk(state)) {
		hf_change_tell(c, false, name, "drained, but %s", hf_drain_risk(state));
	} else {
		hf_change_tell(c, true, name,
			       "drained: you can stop lbnode and syncd there, and then run `lbnode "
			       "--detach`");
		return true;
	}
	return false;
}

/* `q` has the answer to the drain, and is used again to ask for the state. */
static bool wait_until_drained(const struct hf_context *c, const char *name,
			       struct hf_question_to *q)
{
	const time_t end = time(NULL) + c->timeout_s;

	for (const char *last = NULL;; usleep(LOOK_MS * 1000)) {
		const Holdfast__NodeState *state = hf_answer_body(q, "state");
		const char *left = state && state->draining ? hf_drain_left(state) : NULL;

		if (!left || time(NULL) >= end)
			return tell_end(c, name, state);
		if (left != last && !c->json)
			printf("%s: %s\n", name, left);
		fflush(stdout);
		last = left;
		hf_ask_free(q, 1);
		hf_ask_drain_state(q);
		if (!ask_node_to(c, q))
			return false;
	}
}

/* A router may reject routes that it is sent. Only the lack of packets shows that. */
static const Holdfast__VipState *find_last_vip(const struct hf_cluster *cluster,
					       const struct hf_node *node)
{
	HF_SCOPED bool *is_ignored = hf_allocate(cluster->count, sizeof(*is_ignored));
	struct hf_problems problems;

	hf_problems_find(&problems, cluster);
	HF_EACH_IN (p, problems.list, problems.count)
		for (uint32_t i = 0; i < p->node_count; i++)
			is_ignored[p->nodes[i] - cluster->nodes] |=
				p->code == HOLDFAST__PROBLEM__VIP_SKIPS_NODE;
	hf_problems_free(&problems);
	return hf_vip_nodes_find_last(cluster, node, NULL, is_ignored);
}

/* Prints why the drain would take a VIP off all nodes, and returns false then. */
static bool may_drain(const struct hf_context *c, const struct hf_cluster *cluster,
		      const struct hf_node *node)
{
	const Holdfast__VipState *last = find_last_vip(cluster, node);

	if (!last || c->force || node->lbbgp->draining)
		return true;
	if (cluster->blind[0]) {
		hf_warning("can't tell whether another node announces the VIPs: syncd: %s",
			   cluster->blind);
		return true;
	}
	hf_change_tell(c, false, node->name,
		       "not drained: routers reach %s by no other node, so its clients would lose "
		       "it; `lbctl status` says why, and --force drains the node anyway",
		       last->address);
	return false;
}

static int drain_node(const struct hf_context *c, const char *name, bool drain)
{
	static struct hf_question_to q;
	HF_SCOPED_CLUSTER *cluster = hf_gather(c->instance, drain ? HF_PROBLEMS_PARTS : 0, NULL);
	const struct hf_node *node = hf_cluster_node(cluster, name);
	bool is_done = false;

	if (node && drain && !may_drain(c, cluster, node))
		return HF_EXIT_FAILED;
	if (node) {
		hf_address_question(node, &q);
		ask_drain(c, &q, drain);
		is_done = ask_node_to(c, &q);
	} else {
		hf_change_tell(
			c, false, name, "there is no such node%s%s; `lbctl nodes` lists them",
			cluster->blind[0] ? ", as far as is known: syncd: " : "", cluster->blind);
	}
	if (is_done && !drain)
		hf_change_tell(c, true, name, "back in service");
	else if (is_done && !c->timeout_s)
		hf_change_tell(c, true, name,
			       "draining; `lbctl drain node %s` waits until it is done", name);
	else if (is_done)
		is_done = wait_until_drained(c, name, &q);
	hf_ask_free(&q, 1);
	return is_done ? HF_EXIT_FINE : HF_EXIT_FAILED;
}

/* `vips` of family 0 means all VIPs of the node. */
static bool drain_vip_at(const struct hf_context *c, const struct hf_node *node,
			 const struct hf_prefix *vips, bool drain)
{
	Holdfast__DrainVip body = HOLDFAST__DRAIN_VIP__INIT;

	if (node->lbnode && !node->lbnode->bgp) {
		hf_change_tell(c, false, node->name,
			       "single VIPs can be drained only with BGP; `lbctl drain node %s` "
			       "moves all of them",
			       node->name);
		return false;
	}
	body.address = hf_bytes_of_address(&vips->address);
	body.length = vips->length;
	body.drained = drain;
	body.author = (char *)c->by;
	body.reason = (char *)c->reason;
	return hf_change_at(
		c, node, HOLDFAST__PROGRAM__PROGRAM_LBBGP, "drain", &body.base,
		drain ? "drained: routers move to other paths, and then it is withdrawn (lbctl bgp)"
		      : "not drained any more (lbctl bgp)");
}

/* Parses "all", "203.0.113.10", "203.0.113.0/28", "203.0.113.10:80" or "[2001:db8::1]:80". The port
 * is ignored, because routes are for addresses. */
static bool read_vips(const char *text, struct hf_prefix *vips)
{
	char copy[HF_ADDRESS_TEXT];
	const char *colon = strchr(text, ':');

	*vips = (struct hf_prefix){ .length = 0 };
	if (strcmp(text, "all") == 0)
		return true;
	snprintf(copy, sizeof(copy), "%s", text[0] == '[' ? text + 1 : text);
	if (text[0] == '[')
		copy[strcspn(copy, "]")] = '\0';
	else if (colon && !strchr(colon + 1, ':'))
		copy[strcspn(copy, ":")] = '\0';
	return hf_prefix_parse(copy, vips) == 0;
}

/* Scripts drain a VIP on one node after the other, so this is no reason to refuse. */
static void warn_of_last_node(const struct hf_context *c, const char *name,
			      const struct hf_prefix *vips)
{
	HF_SCOPED_CLUSTER *all = hf_gather(c->instance, HF_PART_BGP, NULL);
	const struct hf_node *node = hf_cluster_node(all, name);
	const Holdfast__VipState *last;
	char text[HF_ADDRESS_TEXT];

	if (!node || all->blind[0])
		return;
	last = hf_vip_nodes_find_last(
		all, node, vips->address.family ? hf_vips_format(vips, text) : NULL, NULL);
	if (last)
		hf_warning("no other node announces %s to a router, so its clients lose it; `lbctl "
			   "bgp` says why",
			   last->address);
}

static int drain_vip(const struct hf_context *c, const char *name, bool drain)
{
	HF_SCOPED_CLUSTER *cluster = NULL;
	int code = HF_EXIT_FINE;
	struct hf_prefix vips;

	if (!read_vips(name, &vips)) {
		hf_error("\"%s\" is not the address of a service; `lbctl services` lists them",
			 name);
		return HF_EXIT_WRONG;
	}
	if (drain && !vips.address.family && !c->node) {
		hf_error("refused to drain all services on all nodes, because clients could not "
			 "reach them; add --node or --here");
		return HF_EXIT_WRONG;
	}
	cluster = hf_gather(c->instance, HF_PART_FACTS, c->node);
	if (!hf_change_sees_all(c, cluster))
		return HF_EXIT_FAILED;
	if (drain && c->node && cluster->count)
		warn_of_last_node(c, cluster->nodes[0].name, &vips);
	HF_EACH_NODE (n, cluster)
		if (!drain_vip_at(c, n, &vips, drain))
			code = HF_EXIT_FAILED;
	if (drain && !c->node && code == HF_EXIT_FINE)
		hf_warning(
			"all nodes withdraw this VIP, so its clients lose it on all ports unless "
			"another site announces it; `lbctl undrain service %s` brings it back",
			name);
	if (!cluster->count) {
		hf_change_tell(c, false, c->node, HF_NO_SUCH_NODE);
		code = HF_EXIT_FAILED;
	}
	return code;
}

static int set_drained(const struct hf_context *c, bool drain)
{
	const char *kind = c->words[0], *name = c->words[1];

	if (c->node && strcmp(kind, "service") != 0) {
		hf_error("--node and --here are for services; backends are always drained on all "
			 "nodes");
		return HF_EXIT_WRONG;
	}
	if (c->for_s && strcmp(kind, "backend") != 0) {
		hf_error("--for is for backends; nodes and services stay drained until `lbctl "
			 "undrain`");
		return HF_EXIT_WRONG;
	}
	if (strcmp(kind, "node") == 0)
		return drain_node(c, name, drain);
	if (strcmp(kind, "backend") == 0)
		return drain ? hf_override_set(c, name, "drain", 0) : hf_override_end(c, name);
	if (strcmp(kind, "service") == 0)
		return drain_vip(c, name, drain);
	hf_error("can't drain a \"%s\"; use node, backend or service", kind);
	return HF_EXIT_WRONG;
}

int hf_command_drain(const struct hf_context *c)
{
	return set_drained(c, true);
}

int hf_command_undrain(const struct hf_context *c)
{
	return set_drained(c, false);
}

/* Without another node, a drain would only turn clients away sooner. */
static bool has_successor(const Holdfast__NodeState *state)
{
	return state && state->sharing && state->others;
}

int hf_command_leave(const struct hf_context *c)
{
	static struct hf_question_to q;
	HF_SCOPED_CLUSTER *cluster = hf_gather(c->instance, 0, HF_HERE);
	const struct hf_node *node = hf_cluster_local(cluster);
	Holdfast__Drain body = HOLDFAST__DRAIN__INIT;
	bool has_answered, is_needed, is_done;

	hf_address_question(node, &q);
	hf_ask_drain_state(&q);
	has_answered = ask_node_to(c, &q);
	is_needed = has_answered && has_successor(hf_answer_body(&q, "state"));
	hf_ask_free(&q, 1);
	if (!has_answered)
		return HF_EXIT_FAILED;
	if (!is_needed) {
		hf_change_tell(c, true, node->name,
			       "not drained: it knows no other node that serves");
		return HF_EXIT_FINE;
	}
	body.author = (char *)c->by;
	body.reason = (char *)c->reason;
	body.is_leaving = true;
	hf_ask_lbnode(&q, "drain", &body.base);
	is_done = ask_node_to(c, &q) && wait_until_drained(c, node->name, &q);
	hf_ask_free(&q, 1);
	return is_done ? HF_EXIT_FINE : HF_EXIT_FAILED;
}
