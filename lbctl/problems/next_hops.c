// SPDX-License-Identifier: BSD-2-Clause
/* Checks the addresses that one node at a time holds by ARP: virtual next hops and VIPs
 * (docs/setup/static-routes.md). Finds those that no node holds, or several hosts, and routers that
 * still send packets to a previous holder. */
#include <string.h>

#include "lbctl/problems/find.h"
#include "lib/base/format.h"

/* For this long after a change, a next hop may still be moving between nodes. */
#define CHANGE_MS 5000
/* The previous holder's last ARP reply may arrive this long after a takeover. */
#define LATE_REPLY_MS 1000
#define RIVAL_MS      15000 /* a holder probes every 10 s for other hosts that have its address */
#define ROUTER_MS     15000 /* time for routers to apply a gratuitous ARP */
/* A packet within this time counts as recent; quiet_ms is only exact to 5 s. */
#define PACKETS_MS 10000

static bool is_a_node(const struct hf_cluster *c, const char *address, const char *mac)
{
	HF_EACH_NODE (n, c) {
		const Holdfast__NextHop *hop = hf_hop_on_node(n, address);

		if (n->lbnode && (strcmp(n->lbnode->segment_mac, mac) == 0 ||
				  (hop && strcmp(hop->mac, mac) == 0)))
			return true;
	}
	return false;
}

/* Whether the node has recently seen another host that has the next hop. If the node holds the next
 * hop itself, only what it saw after the takeover counts. */
static bool has_rival(const Holdfast__NextHop *hop)
{
	if (!hop->rival[0])
		return false;
	return hop->held ? hop->rival_ms < RIVAL_MS && hop->rival_ms + LATE_REPLY_MS < hop->since_ms
			 : hop->own && hop->rival_ms < CHANGE_MS;
}

struct holders {
	const struct hf_node *first, *second;
	/* MAC address of a host that answers for the address, but is not a node; NULL: none. */
	const char *rival;
	/* No node has gained or lost the address recently, so no handover is under way. */
	bool is_stable;
};

static struct holders find_holders(const struct hf_cluster *c, const char *address)
{
	struct holders h = { .is_stable = true };

	HF_EACH_NODE (n, c) {
		const Holdfast__NextHop *hop = hf_hop_on_node(n, address);

		if (!hop)
			continue;
		h.is_stable &= hop->since_ms >= CHANGE_MS;
		if (has_rival(hop) && !is_a_node(c, address, hop->rival))
			h.rival = hop->rival;
		if (hop->held && !h.first)
			h.first = n;
		else if (hop->held)
			h.second = n;
	}
	return h;
}

static void report_rival(struct hf_problems *problems, const struct hf_cluster *c,
			 const struct holders *h, const char *description)
{
	const char *remedy = HF_FORMAT("If that is a node, run `lbctl doctor` on it. Otherwise "
				       "remove %s from it, or use another address.",
				       description);

	if (hf_cluster_lacks_node(c) || !hf_cluster_all_answered(c, HF_PART_FACTS))
		hf_problem_add(
			problems, HOLDFAST__PROBLEM__NEXT_HOP_TAKEN, HF_FAULT, NULL, remedy,
			"the host with MAC address %s has %s, but is not a node that answers: it "
			"may be one that is out of touch, and still serves clients",
			h->rival, description);
	else
		hf_problem_add(problems, HOLDFAST__PROBLEM__NEXT_HOP_TAKEN,
			       h->first ? HF_FAULT : HF_OUTAGE, NULL, remedy,
			       "the host with MAC address %s has %s, but is not a node that "
			       "answers: it gets packets for VIPs",
			       h->rival, description);
}

static void evaluate_next_hop(struct hf_problems *problems, const struct hf_cluster *c,
			      const char *address, bool is_vip)
{
	const struct holders h = find_holders(c, address);
	const char *noun = is_vip ? "VIP" : "next hop";
	const uint32_t old_count = problems->count;

	/* Report nothing during a handover, or if a node that has not answered may be the
	 * holder. */
	if (!h.is_stable || (!h.first && !hf_cluster_all_answered(c, HF_PART_FACTS)))
		return;
	if (h.rival)
		report_rival(problems, c, &h, HF_FORMAT("%s %s", noun, address));
	else if (h.second)
		hf_problem_add(problems, HOLDFAST__PROBLEM__NEXT_HOP_SHARED, HF_FAULT, h.first,
			       "Check that the segment carries ARP between the two.",
			       "%s %s is held by %s, too: routers may change between the two", noun,
			       address, h.second->name);
	else if (!h.first)
		hf_problem_add(problems, HOLDFAST__PROBLEM__NEXT_HOP_FREE, HF_OUTAGE, NULL,
			       "lbctl vips",
			       "no node holds %s %s: flows that routers send there are lost", noun,
			       address);
	if (is_vip && problems->count > old_count)
		problems->list[old_count].vip = address;
}

static bool is_ipv6(const char *address)
{
	return strchr(address, ':') != NULL;
}

static bool has_next_hops_for(const Holdfast__NodeFacts *f, const char *vip)
{
	HF_EACH (hop, f, next_hops)
		if (is_ipv6(hop->address) == is_ipv6(vip))
			return true;
	return false;
}

/* Whether the node receives packets for VIPs that are routed to virtual next hops, not to its own
 * address. */
static bool gets_packets(const struct hf_node *n)
{
	HF_EACH (s, n->services, services)
		if (s->packets_before && s->quiet_ms < PACKETS_MS &&
		    has_next_hops_for(n->lbnode, s->address))
			return true;
	return false;
}

/* Finds routers that ignored the gratuitous ARP of new holders, and still send to this node. */
static void find_stale_routers(struct hf_problems *problems, const struct hf_node *n)
{
	const Holdfast__NodeFacts *f = n->lbnode;

	HF_EACH (hop, f, next_hops)
		if (hop->held || hop->since_ms < ROUTER_MS)
			return;
	if (f->n_next_hops && gets_packets(n))
		hf_problem_add(problems, HOLDFAST__PROBLEM__NEXT_HOP_OUTDATED, HF_FAULT, n,
			       "Have the router accept gratuitous ARP.",
			       "the node holds no next hops any more, but a router still sends it "
			       "packets for VIPs: the router ignores gratuitous ARP");
}

void hf_find_next_hop_problems(struct hf_problems *problems, const struct hf_cluster *c)
{
	const struct hf_node *first = hf_cluster_first_with(c, HF_PART_FACTS);

	HF_EACH_NODE (n, c)
		if (n->lbnode)
			find_stale_routers(problems, n);
	/* Nodes that were not queried may hold the addresses. */
	if (!first || c->only_node[0])
		return;
	HF_EACH (hop, first->lbnode, next_hops)
		evaluate_next_hop(problems, c, hop->address, false);
	HF_EACH (vip, first->lbnode, arp_vips)
		evaluate_next_hop(problems, c, vip->address, true);
}
