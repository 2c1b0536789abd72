// SPDX-License-Identifier: BSD-2-Clause
/* Finds a node whose own link loses large packets. The sign is that all of its paths to backends
 * have a low MTU, while those of other nodes do not. Clients' large packets are then lost before
 * they reach the node, so it can't send them an ICMP error. */
#include <sys/param.h>

#include "lbctl/problems/find.h"

#define CLIENT_MTU   1500 /* the largest packets that clients send */
#define MIN_BACKENDS 2	  /* with a single backend, a low MTU may be that backend's fault */

/* Returns the largest MTU of the node's paths to backends. 0: a path has no limit below CLIENT_MTU,
 * or there are too few backends. */
static uint32_t find_mtu_limit(const struct hf_node *n)
{
	uint32_t limit = 0;

	HF_EACH (b, n->backends, backends) {
		if (!b->learnt_mtu || b->learnt_mtu >= CLIENT_MTU)
			return 0;
		limit = MAX(limit, b->learnt_mtu);
	}
	return n->backends->n_backends < MIN_BACKENDS ? 0 : limit;
}

void hf_find_link_mtu_problems(struct hf_problems *problems, const struct hf_cluster *c)
{
	const struct hf_node *limited_node = NULL;
	uint32_t answered = 0, limit = 0;

	HF_EACH_NODE (n, c) {
		uint32_t own = n->backends ? find_mtu_limit(n) : 0;

		answered += n->backends != NULL;
		if (!own)
			continue;
		if (limited_node)
			return;
		limited_node = n;
		limit = own;
	}
	if (limited_node && answered > 1)
		hf_problem_add(problems, HOLDFAST__PROBLEM__NODE_PATH_MTU, HF_OUTAGE, limited_node,
			       "Look at the MTU and the error counters of the links and switch "
			       "ports that lead to it.",
			       "packets of more than %u bytes get lost on the path to this node, "
			       "clients' packets included: its MTU is too small, or it has heavy "
			       "packet loss",
			       limit);
}
