// SPDX-License-Identifier: BSD-2-Clause
/* Finds nodes that do not receive each other's UDP packets. They know from others that they are
 * alive, but share nothing with each other. */
#include "lbctl/problems/find.h"
#include "lib/base/format.h"

void hf_find_gossip_loss(struct hf_problems *problems, const struct hf_cluster *c,
			 const struct hf_node *n)
{
	HF_EACH (m, n->syncd, members) {
		const struct hf_node *other = hf_cluster_node(c, m->name);
		const Holdfast__NodeMember *reverse =
			other ? hf_member_on_node(other, n->id) : NULL;

		if (m->gone || hf_member_has_direct_contact(n->syncd, m))
			continue;
		hf_problem_add(
			problems, HOLDFAST__PROBLEM__MEMBER_NOT_HEARD, HF_FAULT, n,
			HF_ON_NODE(n, "lbctl doctor"), "it has not heard %s by UDP for a while%s",
			m->name,
			reverse && hf_member_has_direct_contact(other->syncd, reverse)
				? ", although that node hears it: packets from there get lost"
				: HF_FORMAT(": is port %u open in both directions?", n->port));
	}
}
