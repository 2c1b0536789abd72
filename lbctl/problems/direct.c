// SPDX-License-Identifier: BSD-2-Clause
/* Finds backends with `encapsulation: none` (direct routing) whose network setup is wrong for
 * it. */
#include "lbctl/problems/find.h"
#include "lib/base/format.h"

void hf_find_direct_routing_problems(struct hf_problems *problems, const struct hf_node *n,
				     const Holdfast__BackendState *b)
{
	if (b->off_link)
		hf_problem_set_backend(hf_problem_add(problems, HOLDFAST__PROBLEM__BACKEND_OFF_LINK,
						      HF_FAULT, n, HF_OFF_LINK_REMEDY,
						      "backend %s " HF_OFF_LINK, b->name),
				       b);
	if (b->answers_arp)
		hf_problem_set_backend(
			hf_problem_add(problems, HOLDFAST__PROBLEM__BACKEND_ANSWERS_ARP, HF_FAULT,
				       n,
				       HF_FORMAT("on %s: sysctl -w net.ipv4.conf.all.arp_ignore=1 "
						 "net.ipv4.conf.all.arp_announce=2",
						 b->name),
				       "backend %s answers ARP for a VIP, so clients may reach it "
				       "past the nodes; the VIP belongs on its loopback device",
				       b->name),
			b);
}
