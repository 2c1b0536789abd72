// SPDX-License-Identifier: BSD-2-Clause
/* Finds nodes that would not find the cluster again after a restart of their syncd, because none of
 * their seeds (configured peers) runs. */
#include "lbctl/problems/find.h"

#define RESTART_MS 10000 /* a node that has been gone for less may be restarting */

static bool is_present(const struct hf_node *n)
{
	return hf_node_can_query(n) || n->since_ms < RESTART_MS;
}

static bool has_seed(const struct hf_node *n, const struct hf_node *seed)
{
	HF_EACH (s, n->syncd->seeds, list)
		if (s->member == seed->id)
			return true;
	return false;
}

/* Whether the node would find the cluster after a restart. A starting syncd contacts its seeds, and
 * is contacted by the nodes that have it as a seed. A node whose seeds are unknown is assumed to do
 * so. */
static bool can_rejoin(const struct hf_cluster *c, const struct hf_node *n)
{
	bool is_alone = true;

	HF_EACH_NODE (other, c) {
		if (other == n || !is_present(other))
			continue;
		is_alone = false;
		if (has_seed(n, other) || !other->syncd || !other->syncd->seeds ||
		    has_seed(other, n))
			return true;
	}
	return is_alone;
}

void hf_find_seed_problems(struct hf_problems *problems, const struct hf_cluster *c)
{
	HF_EACH_NODE (n, c)
		if (n->syncd && n->syncd->seeds && !can_rejoin(c, n))
			hf_problem_add(
				problems, HOLDFAST__PROBLEM__SEEDS_GONE, HF_DOUBT, n,
				"Put the addresses of running nodes into cluster.seeds, then "
				"run `lbctl reload`.",
				"none of its seeds is another node that runs: if its syncd "
				"restarts, it will not find the cluster again");
}
