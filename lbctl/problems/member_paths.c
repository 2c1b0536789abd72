// SPDX-License-Identifier: BSD-2-Clause
/* Finds paths between nodes that lose large packets, or many packets. */
#include "lbctl/memory.h"
#include "lbctl/message.h"
#include "lbctl/problems/find.h"
#include "lib/base/format.h"

/* Share of lost pings from which a path is called lossy; a few late ones are usual. */
#define LOSS_PERCENT 15
#define NAMES_MAX    3
#define IPV4_HEADERS 28 /* bytes of the IP header plus a UDP or ICMP header */
#define IPV6_HEADERS 48

void hf_find_member_mtu_problems(struct hf_problems *problems, const struct hf_node *n)
{
	const Holdfast__NodeMember *first = NULL;
	HF_SCOPED char *names = NULL;
	struct hf_address address;
	uint32_t count = 0;

	HF_EACH (m, n->syncd, members) {
		if (m->gone || !m->lost_size)
			continue;
		first = first ?: m;
		if (count++ < NAMES_MAX)
			hf_append_text(&names, "%s%s", names ? ", " : "", m->name);
	}
	if (!first)
		return;
	if (count > NAMES_MAX)
		hf_append_text(&names, " and %u more", count - NAMES_MAX);
	address = hf_address_of_bytes(&first->address);
	hf_problem_add(
		problems, HOLDFAST__PROBLEM__MEMBER_PATH_MTU, HF_DOUBT, n,
		HF_ON_NODE(n, "ping -c 3 -s %u %s", first->lost_size, HF_ADDRESS_STR(&address)),
		"large packets to %s get lost, though small ones arrive: the path's MTU is "
		"less than %u, so these nodes may fail to share flows and changes",
		names, first->lost_size + (address.family == 4 ? IPV4_HEADERS : IPV6_HEADERS));
}

const char *hf_describe_path_problem(const struct hf_cluster *c, const struct hf_node *n,
				     char text[HF_QUERY_ERROR_SIZE])
{
	const struct hf_node *local = hf_cluster_local(c);
	const Holdfast__NodeMember *forward = local ? hf_member_on_node(local, n->id) : NULL;
	const Holdfast__NodeMember *reverse = local ? hf_member_on_node(n, local->id) : NULL;

	if ((forward && forward->lost_size) || (reverse && reverse->lost_size))
		return "large packets between the nodes get lost";
	if (!forward || forward->loss_percent < LOSS_PERCENT)
		return NULL;
	snprintf(text, HF_QUERY_ERROR_SIZE, "%u %% of the pings to it get no answer in time",
		 forward->loss_percent);
	return text;
}
