// SPDX-License-Identifier: BSD-2-Clause
/* Problems with the announcement of VIPs, as reported by lbbgp. */
#include <stdio.h>
#include <string.h>

#include "lbctl/client/drain_state.h"
#include "lbctl/client/exported_vips.h"
#include "lbctl/problems/find.h"
#include "lbctl/client/vip_nodes.h"
#include "lib/base/format.h"
#include "lib/base/time.h"

static bool lacks_backends(const struct hf_node *n)
{
	HF_EACH (b, n->backends, backends)
		if (b->dissents)
			return true;
	return false;
}

/* Whether the problem is a consequence of one that is already reported. */
static bool is_consequence(const struct hf_node *n, Holdfast__Problem code)
{
	return (!n->lbnode && code == HOLDFAST__PROBLEM__LEASE_MISSING) ||
	       (n->lbnode && n->lbnode->draining && code == HOLDFAST__PROBLEM__NODE_DRAINED) ||
	       (code == HOLDFAST__PROBLEM__VIP_WITHDRAWN && lacks_backends(n));
}

static void find_lbbgp_problems(struct hf_problems *problems, const struct hf_node *n)
{
	for (size_t i = 0; i < n->lbbgp->n_problems; i++) {
		const Holdfast__Problem code = hf_problem_of_lbbgp(n->lbbgp, i);
		const char *text = n->lbbgp->problems[i];
		char command[HF_COMMAND_SIZE] = "";
		const int length = hf_problem_split_command(text, command);

		if (code == HOLDFAST__PROBLEM__BIRD_UNREACHABLE)
			snprintf(command, sizeof(command), "systemctl restart bird");
		if (!is_consequence(n, code))
			hf_problem_add(problems, code, HF_FAULT, n,
				       command[0] ? HF_ON_NODE(n, "%s", command) : "lbctl bgp",
				       "%.*s", length, text);
	}
}

/* Reports flapping BGP sessions that are up right now. One that is down is already reported as
 * down. */
static void find_flapping_sessions(struct hf_problems *problems, const struct hf_node *n)
{
	HF_EACH (s, n->lbbgp, sessions)
		if (hf_session_flaps(s) && hf_session_is_established(s))
			hf_problem_add(
				problems, HOLDFAST__PROBLEM__SESSION_FLAPS, HF_FAULT, n,
				HF_ON_NODE(n, "journalctl -u bird -u lbbgp"),
				"session %s flaps: it has gone down %u times in the last minute",
				s->name, s->resets);
}

/* Reports sessions whose BFD has never come up. BFD that was up and has failed is a fault, which
 * lbbgp reports itself. */
static void find_routers_without_bfd(struct hf_problems *problems, const struct hf_node *n)
{
	HF_EACH (s, n->lbbgp, sessions)
		if (s->expected && s->bfd_never_up)
			hf_problem_add(problems, HOLDFAST__PROBLEM__BFD_DOWN, HF_DOUBT, n,
				       HF_ON_NODE(n, "lbctl doctor"),
				       "BFD with %s has not come up, though session %s has: the "
				       "router notices a dead node only after BGP's hold time",
				       s->neighbour, s->name);
}

static void find_last_resort(struct hf_problems *problems, const struct hf_node *n)
{
	HF_EACH (v, n->lbbgp, vips) {
		if (!v->last_resort)
			continue;
		hf_problem_add(problems, HOLDFAST__PROBLEM__VIP_LAST_RESORT, HF_FAULT, n,
			       "lbctl bgp",
			       "%s is announced as a last resort: %s, but no other node takes over",
			       v->address, v->why);
		return;
	}
}

/* Reports a VIP that lbbgp has withdrawn but another BIRD protocol still announces. This is a doubt
 * and not a fault, since that route may be meant as a last resort. */
static void find_other_route(struct hf_problems *problems, const struct hf_node *n)
{
	const Holdfast__VipState *v = hf_vips_find_other_route(n->lbbgp);

	if (v)
		hf_problem_add(problems, HOLDFAST__PROBLEM__VIP_BY_OTHER_ROUTE, HF_DOUBT, n,
			       "In bird.conf, let the export filter accept VIPs only from the "
			       "protocols `holdfast*`.",
			       "%s, although lbbgp has withdrawn it: routers may keep sending its "
			       "packets here",
			       HF_OTHER_ROUTE_TEXT(v));
}

/* `vip` is NULL for all VIPs of the node. */
static void report_drain(struct hf_problems *problems, const struct hf_node *n, const char *vip,
			 const Holdfast__NodeDrain *drain)
{
	const char *remedy = vip ? HF_FORMAT("lbctl undrain service %s", vip)
				 : HF_FORMAT("lbctl undrain service all --node %s", n->name);
	struct hf_problem *problem = hf_problem_add(
		problems, HOLDFAST__PROBLEM__VIP_DRAINED, HF_MAINTENANCE, n, remedy, "%s %s %s",
		vip ?: "all of its VIPs", vip ? "is" : "are", HF_VIP_DRAINED_BY(drain));
	const uint64_t now = hf_wall_clock();

	problem->vip = vip;
	if (drain && drain->set_at < now)
		problem->lasted_ms = now - drain->set_at;
}

static void find_drained_or_held_vip(struct hf_problems *problems, const struct hf_node *n,
				     const Holdfast__VipState *v)
{
	if (v->drained)
		report_drain(problems, n, v->address, v->drain);
	else if (hf_vip_is(v, HF_VIP_HELD))
		hf_problem_add(problems, HOLDFAST__PROBLEM__VIP_HELD, HF_FAULT, n, "lbctl events",
			       "%s is held for another %s: %s", v->address,
			       HF_DURATION_STR(v->left_ms / 1000), v->why);
}

/* Whether lbnode is attached to one of the session's interfaces. */
static bool is_attached(const Holdfast__NodeFacts *f, const Holdfast__SessionState *s)
{
	HF_EACH (interface, f, interfaces)
		HF_EACH (name, s, interfaces)
			if (strcmp(interface->name, name) == 0)
				return true;
	return false;
}

/* Reports sessions that announce VIPs on an interface where lbnode has no program: the router sends
 * packets for VIPs there. */
static void find_unattached_interfaces(struct hf_problems *problems, const struct hf_node *n)
{
	HF_EACH (s, n->lbbgp, sessions) {
		if (!s->expected || !s->n_interfaces || is_attached(n->lbnode, s))
			continue;
		hf_problem_add(problems, HOLDFAST__PROBLEM__SESSION_ON_FOREIGN_INTERFACE, HF_FAULT,
			       n, "Add it to the node's node.interfaces, then restart its lbnode.",
			       "packets for VIPs that arrive on %s are lost: BGP session %s "
			       "announces VIPs there, but lbnode has no program on it",
			       s->interfaces[0], s->name);
	}
}

/* Reports a node's BGP problems. That includes drained VIPs and VIPs in hold-down, which lbbgp
 * itself does not report as problems because they are intended. */
void hf_find_bgp_problems(struct hf_problems *problems, const struct hf_node *n)
{
	find_lbbgp_problems(problems, n);
	find_flapping_sessions(problems, n);
	find_routers_without_bfd(problems, n);
	find_last_resort(problems, n);
	find_other_route(problems, n);
	if (n->lbnode && n->lbnode->draining)
		return;
	if (n->lbnode)
		find_unattached_interfaces(problems, n);
	if (n->lbbgp->drained)
		report_drain(problems, n, NULL, n->lbbgp->drain);
	HF_EACH (v, n->lbbgp, vips)
		find_drained_or_held_vip(problems, n, v);
}

/* Nodes need a moment to adapt their announcements after one has joined or left. */
#define SETTLE_MS 5000

static void find_vips_on_few_nodes(struct hf_problems *problems, const struct hf_vip_nodes *vips,
				   uint32_t count)
{
	const struct hf_vip_nodes *first = NULL;
	uint32_t few = 0;

	HF_EACH_IN (v, vips, count)
		if (v->count && v->count < v->assignment->wanted &&
		    v->assignment->chosen_ms > SETTLE_MS)
			first = few++ ? first : v;
	if (first)
		hf_problem_add(problems, HOLDFAST__PROBLEM__VIP_ON_FEW_NODES, HF_FAULT, NULL,
			       "lbctl bgp", "%s is announced by only %u of %u nodes (vip_nodes)%s",
			       first->address, first->count, first->assignment->wanted,
			       few > 1 ? HF_FORMAT(", and %u other VIPs by too few", few - 1) : "");
}

/* Limit of VIPs whose outage gets a duration and a cause: each needs a scan of all nodes' VIPs. */
#define MAX_TIMED_VIPS 64

/* Returns the time since the last node withdrew the VIP; 0: unknown. */
static uint64_t withdrawn_ms(const struct hf_cluster *c, const char *address)
{
	int64_t min_ms = 0;

	HF_EACH_NODE (n, c)
		HF_EACH (v, n->lbbgp, vips) {
			if (strcmp(v->address, address) != 0)
				continue;
			/* Not withdrawn, only unexported: `since_ms` is not the outage's
			 * duration. */
			if (v->unsent)
				return 0;
			if (!min_ms || v->since_ms < min_ms)
				min_ms = v->since_ms;
		}
	return min_ms;
}

static bool is_drained_everywhere(const struct hf_cluster *c, const char *address)
{
	HF_EACH_NODE (n, c)
		HF_EACH (v, n->lbbgp, vips)
			if (strcmp(v->address, address) == 0 && !v->drained)
				return false;
	return true;
}

/* Reports VIPs that no node announces, or too few. Only nodes that answer are considered, so a
 * silent node may still announce such a VIP. */
void hf_find_unannounced_vips(struct hf_problems *problems, const struct hf_cluster *c)
{
	struct hf_vip_nodes *vips;
	uint32_t count;

	/* Nodes that were not queried may announce the VIPs. */
	if (c->only_node[0])
		return;
	vips = hf_vip_nodes_list(c, &count);
	for (uint32_t i = 0, timed = 0; i < count; i++) {
		const char *vip = vips[i].address;
		struct hf_problem *problem;
		bool is_drained;

		if (vips[i].count || vips[i].is_drain_ineffective)
			continue;
		is_drained = timed < MAX_TIMED_VIPS && is_drained_everywhere(c, vip);
		problem = hf_problem_add(
			problems, HOLDFAST__PROBLEM__VIP_NOT_ANNOUNCED, HF_OUTAGE, NULL,
			is_drained ? HF_FORMAT("lbctl undrain service %s", vip) : "lbctl bgp",
			"%s is announced by no node%s", vip,
			is_drained ? ", because it is drained" : " that answers");
		problem->vip = vip;
		if (timed++ < MAX_TIMED_VIPS)
			problem->lasted_ms = withdrawn_ms(c, vip);
	}
	if (hf_cluster_all_answered(c, HF_PART_BGP))
		find_vips_on_few_nodes(problems, vips, count);
	hf_vip_nodes_free(vips, count);
}
