// SPDX-License-Identifier: BSD-2-Clause
/* VIPs and node.addresses that are not local on their node, and node.addresses that several nodes
 * share. */
#include <stdio.h>

#include "lbctl/problems/find.h"

const char *hf_describe_missing_address(const char *address, bool is_vip, char command[80])
{
	struct hf_prefix prefix;
	bool is_host = hf_prefix_parse(address, &prefix) == 0 && hf_prefix_is_host(&prefix);

	snprintf(command, 80,
		 is_vip && is_host ? "ip address add %.50s dev lo"
				   : "ip route add local %.50s dev lo",
		 address);
	return is_vip ? "is served, but is not local on this machine: pings that are larger than "
			"the MTU get no answer"
		      : "is in node.addresses, but is not local on this machine: routers' ICMP "
			"errors about tunnels don't reach it";
}

static bool is_shared(const char *a, const char *b)
{
	struct hf_prefix first, second;

	return hf_prefix_parse(a, &first) == 0 && hf_prefix_parse(b, &second) == 0 &&
	       (hf_prefix_contains(&first, &second.address) ||
		hf_prefix_contains(&second, &first.address));
}

const struct hf_node *hf_find_node_sharing_address(const struct hf_cluster *c,
						   const struct hf_node *self, const char *address)
{
	HF_EACH_NODE (n, c)
		for (size_t k = 0; n != self && n->lbnode && k < n->lbnode->n_tunnel_sources; k++)
			if (is_shared(n->lbnode->tunnel_sources[k], address))
				return n;
	return NULL;
}

static void find_missing_addresses(struct hf_problems *problems, const struct hf_cluster *c,
				   const struct hf_node *n)
{
	HF_EACH (missing, n->lbnode, lacks) {
		char command[80];
		const char *consequence =
			hf_describe_missing_address(missing->address, missing->is_vip, command);

		/* Don't advise adding an address that another node has, too: making it local would
		 * cut that node off from this one. */
		if (!missing->is_vip && hf_find_node_sharing_address(c, n, missing->address))
			continue;
		hf_problem_add(problems, HOLDFAST__PROBLEM__NODE_ADDRESS_MISSING, HF_DOUBT, n,
			       HF_ON_NODE(n, "%s", command), "%s %s", missing->address,
			       consequence);
	}
}

static void compare_sources(struct hf_problems *problems, const struct hf_node *a,
			    const struct hf_node *b)
{
	HF_EACH (source, a->lbnode, tunnel_sources)
		HF_EACH (other, b->lbnode, tunnel_sources)
			if (is_shared(source, other))
				hf_problem_add(
					problems, HOLDFAST__PROBLEM__TUNNEL_SOURCE_SHARED, HF_FAULT,
					NULL, "Give each node its own node.addresses, and reload.",
					"%s and %s both send tunnels from %s: ICMP errors and "
					"claims reach only one of them",
					a->name, b->name, source);
}

void hf_find_address_problems(struct hf_problems *problems, const struct hf_cluster *c)
{
	HF_EACH_NODE (n, c)
		find_missing_addresses(problems, c, n);
	for (uint32_t i = 0; i < c->count; i++)
		for (uint32_t k = i + 1; k < c->count; k++)
			if (c->nodes[i].lbnode && c->nodes[k].lbnode)
				compare_sources(problems, &c->nodes[i], &c->nodes[k]);
}
