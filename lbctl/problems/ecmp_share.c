// SPDX-License-Identifier: BSD-2-Clause
/*
 * Finds nodes that get none of a VIP's packets, or too many. A router may reject a node's route,
 * for example by an import filter, or not distribute flows over all nodes. Nodes can't query
 * routers, so this compares the packets that each node receives.
 */
#include <search.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "lbctl/memory.h"
#include "lbctl/problems/find.h"
#include "lib/base/format.h"

#define QUIET_MS 60000
/* A node without packets for this long may be one that routers skip. */
#define GONE_MS		7000
#define COUNTER_POLL_MS 5000  /* nodes read their counters this often, at different times */
#define SETTLE_MS	15000 /* time for routers and clients to react to an announcement */
/* To rule out coincidence, a node counts as skipped by routers only after its share would have been
 * this many new flows. */
#define MIN_MISSED_FLOWS 30
/* Rounds of probes that a node must miss to count as skipped by routers. */
#define MIN_MISSED_ROUNDS 8
/* New flows per node in 10 s that are needed to compare the nodes' shares. */
#define MIN_SHARE_FLOWS 100

/* A VIP's packets at one node, for all of its services. */
struct arrival {
	uint32_t services; /* number of the node's services for the VIP; 0: it has reported none */
	/* How long the node has announced the VIP. 0: it does not, or the cluster uses virtual next
	 * hops and the node holds none. */
	uint64_t announced_ms;
	uint64_t quiet_ms;     /* since the last packet for any of its services */
	uint64_t recent_flows; /* new flows, in 10 s */
	/* How long packets had arrived without a pause; the maximum over the services. */
	uint64_t busy_ms;
	/* Services whose probes, sent through the routers, reach at least one node. */
	uint32_t probed;
	uint32_t skipped; /* probed services whose probes no longer reach this node */
};

/* A VIP, and its packets at each node. */
struct vip_arrivals {
	const char *address; /* the VIP; first member, because it is the key for tsearch(3) */
	struct arrival *per_node;
};

/* Returns NULL if the VIP is not in the tree. */
static struct arrival *arrival_at(void **tree, const char *address, uint32_t node)
{
	const struct vip_arrivals key = { .address = address };
	struct vip_arrivals **found = tfind(&key, tree, hf_compare_keys);

	return found ? &(*found)->per_node[node] : NULL;
}

/* Whether routers send packets to the node. With virtual next hops, it must hold one. */
static bool is_routed_to(const struct hf_node *n)
{
	const Holdfast__NodeFacts *f = n->lbnode;

	return !f || !f->n_next_hops || hf_count_held_hops(f->next_hops, f->n_next_hops);
}

static void add_announcements(void **tree, const struct hf_node *n, uint32_t node)
{
	HF_EACH (v, n->lbbgp, vips) {
		struct arrival *a = arrival_at(tree, v->address, node);

		if (a && hf_vip_is(v, HF_VIP_ANNOUNCED))
			a->announced_ms = is_routed_to(n) ? v->since_ms : 0;
	}
}

static void add_services(void **tree, const struct hf_node *n, uint32_t node)
{
	HF_EACH (s, n->services, services) {
		struct arrival *a = arrival_at(tree, s->address, node);

		if (!a)
			continue;
		a->services++;
		a->quiet_ms = MIN(a->quiet_ms, s->quiet_ms);
		a->busy_ms = MAX(a->busy_ms, s->busy_ms);
		if (strcmp(s->probes, "arrive") == 0) {
			a->probed++;
			a->skipped += s->passed_over >= MIN_MISSED_ROUNDS;
		}
		a->recent_flows += s->flows_lately;
	}
}

/* Returns how long the node has received no packets although it announced the VIP and other nodes
 * received some all the time. */
static uint64_t missing_ms(const struct hf_cluster *c, const struct arrival *list, uint32_t node)
{
	uint64_t busy_ms = 0;

	if (!list[node].services || list[node].announced_ms < SETTLE_MS)
		return 0;
	for (uint32_t i = 0; i < c->count; i++)
		/* Give up if this node lacks one of the VIP's services: it does not count packets
		 * for that one, so it may only seem idle. services.c reports the missing
		 * service. */
		if (list[i].services > list[node].services)
			return 0;
	for (uint32_t i = 0; i < c->count; i++)
		if (i != node && list[i].quiet_ms + COUNTER_POLL_MS < list[node].quiet_ms &&
		    list[i].busy_ms > busy_ms)
			busy_ms = list[i].busy_ms;
	return MIN(busy_ms, MIN(list[node].quiet_ms, list[node].announced_ms));
}

/* Whether routers have had time to send the node its share of the VIP: it has announced the VIP
 * long enough, or its traffic never paused, as after a drain that was undone at once. */
static bool is_in_use(const struct arrival *arrival)
{
	return arrival->announced_ms >= SETTLE_MS ||
	       (arrival->announced_ms && arrival->busy_ms > arrival->announced_ms);
}

/* Returns the other nodes' new flows in 10 s, on average. */
static uint64_t others_flows(const struct hf_cluster *c, const struct arrival *list, uint32_t node)
{
	uint64_t flows = 0, count = 0;

	for (uint32_t i = 0; i < c->count; i++)
		if (i != node && is_in_use(&list[i])) {
			flows += list[i].recent_flows;
			count++;
		}
	return count ? flows / count : 0;
}

/* Returns the node's weight, or 0 if its syncd has not answered. */
static uint32_t weight_of(const struct hf_node *n)
{
	const Holdfast__NodeMember *self = n->syncd ? hf_member_on_node(n, n->syncd->self) : NULL;

	return self ? self->weight : 0;
}

/* Whether routers have stopped delivering the VIP's probes to this node. Probes reveal that even if
 * there are few clients. Returns false for a node with a small weight, which gets few probes
 * anyway. */
static bool misses_probes(const struct hf_cluster *c, const struct arrival *arrival, uint32_t node)
{
	for (uint32_t i = 0; arrival->skipped && i < c->count; i++)
		if (weight_of(&c->nodes[i]) > 2 * weight_of(&c->nodes[node]))
			return false;
	return arrival->probed && arrival->skipped == arrival->probed &&
	       arrival->announced_ms >= SETTLE_MS && arrival->quiet_ms >= GONE_MS;
}

/* Whether routers send the node none of the VIP's packets, while the other nodes get enough new
 * flows to rule out coincidence. */
static bool is_skipped(const struct hf_cluster *c, const struct arrival *list, uint32_t node)
{
	uint64_t missing = missing_ms(c, list, node);

	return missing >= GONE_MS &&
	       others_flows(c, list, node) * missing >= MIN_MISSED_FLOWS * 10000;
}

/* Whether routers send the node no packets for any VIP that has traffic at other nodes. Adding up
 * the flows of all VIPs rules out coincidence sooner than is_skipped() can for one. */
static bool is_starved(const struct hf_cluster *c, const struct vip_arrivals *vips, size_t count,
		       uint32_t node)
{
	uint64_t flows = 0;

	for (size_t i = 0; i < count; i++) {
		uint64_t missing = missing_ms(c, vips[i].per_node, node);
		uint64_t others = others_flows(c, vips[i].per_node, node);

		if (others && missing < GONE_MS)
			return false;
		flows += others * missing;
	}
	return flows >= MIN_MISSED_FLOWS * 10000;
}

/* Whether all packets for a VIP arrive at one node, but not at the same node for all VIPs. This
 * happens with a single client if routers hash only addresses. */
static bool is_hashed_by_address(const struct hf_cluster *c, const struct vip_arrivals *vips,
				 size_t count)
{
	uint32_t first = c->count;
	bool differ = false;

	for (size_t i = 0; i < count; i++) {
		uint32_t receiver = c->count;

		for (uint32_t n = 0; n < c->count; n++) {
			if (!vips[i].per_node[n].services ||
			    vips[i].per_node[n].quiet_ms >= GONE_MS)
				continue;
			if (receiver != c->count)
				return false;
			receiver = n;
		}
		differ |= receiver != c->count && first != c->count && receiver != first;
		first = receiver != c->count ? receiver : first;
	}
	return differ;
}

static void find_skipped_node(struct hf_problems *problems, const struct hf_cluster *c,
			      const struct vip_arrivals *vips, size_t count, uint32_t node)
{
	const bool starves = is_starved(c, vips, count, node);
	const struct vip_arrivals *first = NULL;
	uint32_t affected = 0;

	for (size_t i = 0; i < count; i++)
		if (is_skipped(c, vips[i].per_node, node) ||
		    misses_probes(c, &vips[i].per_node[node], node) ||
		    (starves && missing_ms(c, vips[i].per_node, node) >= GONE_MS))
			first = affected++ ? first : &vips[i];
	if (!first)
		return;
	if (is_hashed_by_address(c, vips, count)) {
		hf_problem_add(problems, HOLDFAST__PROBLEM__VIP_SHARE_UNFAIR, HF_FAULT, NULL,
			       "Have the routers hash flows by addresses and ports.",
			       "all packets for a VIP arrive at one node, and those for other VIPs "
			       "at others: routers hash flows by addresses alone");
		return;
	}
	hf_problem_add(problems, HOLDFAST__PROBLEM__VIP_SKIPS_NODE, HF_FAULT, &c->nodes[node],
		       "Check that the routers accept this node's route, hash flows by addresses "
		       "and ports, and drop nothing on the way; until then, drain this node.",
		       "no packet for %s has reached this node for %s, although it announces it "
		       "and other nodes get some",
		       HF_VIP_NAMES(first->address, affected),
		       HF_DURATION_STR(first->per_node[node].quiet_ms / 1000));
}

/* Returns the node's share of the VIP's new flows, divided by its fair share. Returns 0 if some
 * node had none, or they are too few to compare. The fair share is the one by weight, or an equal
 * share if that is larger, since routers may ignore the weights. */
static double share_ratio(const struct hf_cluster *c, const struct arrival *list, uint32_t node)
{
	uint64_t flows = 0, weight = 0;
	double fair;

	for (uint32_t i = 0; i < c->count; i++) {
		if (!list[i].recent_flows || list[i].announced_ms < QUIET_MS ||
		    !weight_of(&c->nodes[i]))
			return 0;
		flows += list[i].recent_flows;
		weight += weight_of(&c->nodes[i]);
	}
	if (flows < (uint64_t)c->count * MIN_SHARE_FLOWS)
		return 0;
	fair = MAX((double)weight_of(&c->nodes[node]) / (double)weight, 1.0 / c->count);
	return (double)list[node].recent_flows / (double)flows / fair;
}

/* Reports a node that gets too many flows: routers hash only addresses, or use other weights. */
static void find_overloaded(struct hf_problems *problems, const struct hf_cluster *c,
			    const struct vip_arrivals *vips, size_t count, uint32_t node)
{
	const struct vip_arrivals *first = NULL;
	uint32_t affected = 0;

	for (size_t i = 0; i < count; i++)
		if (share_ratio(c, vips[i].per_node, node) >= 1.5)
			first = affected++ ? first : &vips[i];
	if (first)
		hf_problem_add(problems, HOLDFAST__PROBLEM__VIP_SHARE_UNFAIR, HF_DOUBT,
			       &c->nodes[node],
			       "Check that routers hash flows by addresses and ports, and which "
			       "weights they give the nodes.",
			       "this node gets %.1f times its share of the new flows to %s",
			       share_ratio(c, first->per_node, node),
			       HF_VIP_NAMES(first->address, affected));
}

/* Lists the VIPs that the first node reports, and their packets at each node. The caller frees the
 * list, and `per_node` of its first entry. */
static struct vip_arrivals *list_arrivals(const struct hf_cluster *c, const Holdfast__BgpState *b)
{
	struct vip_arrivals *vips = hf_allocate(b->n_vips, sizeof(*vips));
	struct arrival *all = hf_allocate(b->n_vips * c->count, sizeof(*all));
	void *tree = NULL;

	for (size_t i = 0; i < b->n_vips * c->count; i++)
		all[i].quiet_ms = UINT64_MAX;
	for (size_t i = 0; i < b->n_vips; i++) {
		vips[i] = (struct vip_arrivals){ b->vips[i]->address, &all[i * c->count] };
		tsearch(&vips[i], &tree, hf_compare_keys);
	}
	for (uint32_t i = 0; i < c->count; i++) {
		add_announcements(&tree, &c->nodes[i], i);
		add_services(&tree, &c->nodes[i], i);
	}
	tdestroy(tree, hf_free_nothing);
	return vips;
}

void hf_find_ecmp_problems(struct hf_problems *problems, const struct hf_cluster *c)
{
	const struct hf_node *first = hf_cluster_first_with(c, HF_PART_BGP);
	HF_SCOPED struct vip_arrivals *vips = NULL;
	size_t count;

	if (!first || !first->lbbgp->n_vips)
		return;
	vips = list_arrivals(c, first->lbbgp);
	count = first->lbbgp->n_vips;
	for (uint32_t n = 0; n < c->count; n++) {
		find_skipped_node(problems, c, vips, count, n);
		find_overloaded(problems, c, vips, count, n);
	}
	free(vips[0].per_node);
}
