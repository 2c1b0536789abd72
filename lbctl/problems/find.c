// SPDX-License-Identifier: BSD-2-Clause
#include "lbctl/problems/find.h"

#include <string.h>

#include "lib/base/format.h"
#include "lib/socket/program.h"

/* Whether some syncd has received packets from this node with an unknown cluster key. Such packets
 * are ignored, so the node seems dead although it runs. That syncd already reports the key. */
static bool has_other_key(const struct hf_cluster *c, const struct hf_node *n)
{
	if (!n->address.family)
		return false;
	for (uint32_t i = 0; i < c->count; i++)
		if (c->nodes[i].syncd && !c->nodes[i].syncd->is_stranger &&
		    strcmp(c->nodes[i].syncd->other_key, HF_ADDRESS_STR(&n->address)) == 0)
			return true;
	return false;
}

static void find_dead(struct hf_problems *problems, const struct hf_cluster *c,
		      const struct hf_node *n)
{
	const char *since = HF_DURATION_STR(n->since_ms / 1000);

	if (has_other_key(c, n))
		return;
	if (n->liveness == HF_NODE_DEAD)
		hf_problem_add(problems, HOLDFAST__PROBLEM__NODE_DEAD, HF_FAULT, n,
			       HF_ON_NODE(n, "lbctl doctor"),
			       "the node is dead, or can't be reached: no other node has heard it "
			       "on UDP port %u for %s",
			       n->port, since);
	else if (n->liveness == HF_NODE_LEFT)
		hf_problem_add(
			problems, HOLDFAST__PROBLEM__NODE_LEFT, HF_MAINTENANCE, n,
			HF_ON_NODE(n, "systemctl start syncd"),
			"its syncd was stopped %s ago, so nothing is known about the node, which "
			"may still forward packets; if it is gone for good: lbctl forget node %s",
			since, n->name);
	else if (n->liveness == HF_NODE_SUSPECT)
		hf_problem_add(problems, HOLDFAST__PROBLEM__NODE_SUSPECT, HF_FAULT, n,
			       "lbctl events", "the node has not answered for a moment");
}

/* Whether the node should run lbbgp. If its lbnode does not answer, assumes that it should if any
 * node's lbbgp has answered. */
static bool has_bgp(const struct hf_cluster *c, const struct hf_node *n)
{
	return n->lbnode ? n->lbnode->bgp : hf_cluster_first_with(c, HF_PART_BGP) != NULL;
}

/* Reports a remote node whose syncd, which relays all queries to that node, does not answer. If the
 * node is alive, its UDP gossip arrives, so the remedy is `lbctl doctor`, which checks TCP. */
static void report_silent_node(struct hf_problems *problems, const struct hf_cluster *c,
			       const struct hf_node *n)
{
	const char *path = hf_describe_path_problem(c, n, (char[HF_QUERY_ERROR_SIZE]){ "" });

	hf_problem_add(problems, HOLDFAST__PROBLEM__NODE_SILENT, HF_FAULT, n,
		       n->liveness == HF_NODE_ALIVE ? "lbctl doctor"
						    : HF_ON_NODE(n, "systemctl restart syncd"),
		       "its syncd can't be asked, so nothing is known about the node: %s",
		       path ?: n->error[HOLDFAST__PROGRAM__PROGRAM_SYNCD]);
}

/* Whether a program's answer may have been lost on the network. That is ruled out if the program is
 * local, or its node's syncd has reported that the program does not answer. */
static bool may_be_lost_on_path(const struct hf_node *n, Holdfast__Program program)
{
	return !n->local && strcmp(n->error[program], HF_PROGRAM_SILENT) != 0;
}

static void report_silent_program(struct hf_problems *problems, const struct hf_cluster *c,
				  const struct hf_node *n, Holdfast__Program program)
{
	const char *name = hf_program_find(program)->name;
	const char *path = hf_describe_path_problem(c, n, (char[HF_QUERY_ERROR_SIZE]){ "" });
	char command[64];

	if (program == HOLDFAST__PROGRAM__PROGRAM_LBNODE && hf_lbnode_is_starting(n))
		hf_problem_add(problems, HOLDFAST__PROBLEM__PROGRAM_SILENT, HF_FAULT, n,
			       HF_ON_NODE(n, "systemctl status lbnode"),
			       "lbnode does not answer: it is still starting, or it hangs");
	else if (!may_be_lost_on_path(n, program))
		hf_problem_add(
			problems, HOLDFAST__PROBLEM__PROGRAM_SILENT, HF_FAULT, n,
			HF_ON_NODE(n, "%s",
				   hf_remedy_for_query_failure(name, n->failure[program], command)),
			"%s does not answer: %s", name, n->error[program]);
	else if (path)
		hf_problem_add(problems, HOLDFAST__PROBLEM__PROGRAM_SILENT, HF_FAULT, n,
			       "lbctl doctor", "no answer of %s has arrived, because %s", name,
			       path);
	else
		hf_problem_add(problems, HOLDFAST__PROBLEM__PROGRAM_SILENT, HF_FAULT, n,
			       HF_ON_NODE(n, "lbctl status --here"),
			       "%s does not answer: %s; either it hangs, or packets between the "
			       "nodes get lost",
			       name, n->error[program]);
}

static void find_silent_daemons(struct hf_problems *problems, const struct hf_cluster *c,
				const struct hf_node *n)
{
	/* find_dead() has already reported this. */
	if (n->liveness == HF_NODE_SUSPECT && !n->local)
		return;
	if (n->error[HOLDFAST__PROGRAM__PROGRAM_SYNCD][0] && !n->local) {
		report_silent_node(problems, c, n);
		return;
	}
	for (int i = HOLDFAST__PROGRAM__PROGRAM_SYNCD; i < HF_PROGRAM_COUNT; i++) {
		if (!n->error[i][0] || (i == HOLDFAST__PROGRAM__PROGRAM_LBBGP && !has_bgp(c, n)))
			continue;
		/* Skip a silent local syncd and a lack of permission: the problem CLUSTER_UNKNOWN
		 * covers both. */
		if ((i == HOLDFAST__PROGRAM__PROGRAM_SYNCD && c->members_error[0]) ||
		    c->members_failure == HF_QUERY_DENIED)
			continue;
		report_silent_program(problems, c, n, (Holdfast__Program)i);
	}
}

void hf_problems_find(struct hf_problems *problems, const struct hf_cluster *c)
{
	char command[64];

	*problems = (struct hf_problems){ .count = 0 };
	if (c->members_error[0])
		hf_problem_add(problems, HOLDFAST__PROBLEM__CLUSTER_UNKNOWN, HF_OUTAGE, NULL,
			       hf_remedy_for_query_failure("syncd", c->members_failure, command),
			       "nothing is known about other nodes, because this node's syncd "
			       "can't be asked: %s",
			       c->members_error);
	for (uint32_t i = 0; i < c->count; i++) {
		find_dead(problems, c, &c->nodes[i]);
		find_silent_daemons(problems, c, &c->nodes[i]);
	}
	hf_find_unannounced_vips(problems, c);
	hf_find_pool_problems(problems, c);
	hf_find_conn_list_problems(problems, c);
	hf_find_missing_services(problems, c);
	hf_find_lockouts(problems, c);
	hf_find_silent_vips(problems, c);
	hf_find_ecmp_problems(problems, c);
	hf_find_link_mtu_problems(problems, c);
	hf_find_next_hop_problems(problems, c);
	for (uint32_t i = 0; i < c->count; i++) {
		hf_find_node_problems(problems, &c->nodes[i]);
		for (size_t k = 0; c->nodes[i].backends && k < c->nodes[i].backends->n_backends;
		     k++)
			hf_find_direct_routing_problems(problems, &c->nodes[i],
							c->nodes[i].backends->backends[k]);
		if (!c->nodes[i].syncd)
			continue;
		hf_find_gossip_loss(problems, c, &c->nodes[i]);
		hf_find_member_mtu_problems(problems, &c->nodes[i]);
	}
	hf_find_seed_problems(problems, c);
	hf_find_address_problems(problems, c);
	hf_find_inconsistencies(problems, c);
	hf_problems_sort(problems);
}
