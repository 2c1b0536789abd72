// SPDX-License-Identifier: BSD-2-Clause
/* Finds nodes that do not receive each other's UDP packets. They know from others that they are
 * alive, but share nothing with each other. */
#include "lbctl/problems/find.h"

/* Returns what the node `at` knows about a member, or NULL if it does not know it or has not
 * answered. */
static const Holdfast__NodeMember *know_member(const struct hf_node *at, uint64_t id)
{
	for (size_t i = 0; at && at->syncd && i < at->syncd->n_members; i++)
		if (at->syncd->members[i]->id == id)
			return at->syncd->members[i];
	return NULL;
}

void hf_problems_of_hearing(struct hf_problems *problems, const struct hf_cluster *c,
			    const struct hf_node *n)
{
	char remedy[160];

	for (size_t i = 0; i < n->syncd->n_members; i++) {
		const Holdfast__NodeMember *m = n->syncd->members[i];
		const struct hf_node *other = hf_cluster_node(c, m->name);
		const Holdfast__NodeMember *back = know_member(other, n->id);

		if (m->gone || hf_member_is_heard(n->syncd, m))
			continue;
		hf_problem_on_node(n, "lbctl doctor", remedy);
		if (back && hf_member_is_heard(other->syncd, back))
			hf_problem_add(problems, HOLDFAST__PROBLEM__MEMBER_NOT_HEARD, HF_FAULT, n,
				       remedy,
				       "it has not heard %s by UDP for a while, although that node "
				       "hears it: packets from there get lost",
				       m->name);
		else
			hf_problem_add(problems, HOLDFAST__PROBLEM__MEMBER_NOT_HEARD, HF_FAULT, n,
				       remedy,
				       "it has not heard %s by UDP for a while: is port %u open in "
				       "both directions?",
				       m->name, n->port);
	}
}
