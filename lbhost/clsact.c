// SPDX-License-Identifier: BSD-2-Clause
#include "lbhost/clsact.h"

#include <bpf/libbpf.h>
#include <errno.h>
#include <libmnl/libmnl.h>
#include <linux/pkt_sched.h>
#include <linux/rtnetlink.h>
#include <net/if.h>
#include <sys/socket.h>

#include "lib/ask_kernel.h"

static int note_filter(const struct nlmsghdr *message, void *found)
{
	*(bool *)found |= message->nlmsg_type == RTM_NEWTFILTER;
	return MNL_CB_OK;
}

static bool has_filters(int interface, uint32_t side)
{
	char room[256] __attribute__((aligned(8)));
	struct nlmsghdr *question = mnl_nlmsg_put_header(room);
	struct tcmsg *tc = mnl_nlmsg_put_extra_header(question, sizeof(*tc));
	bool found = false;

	question->nlmsg_type = RTM_GETTFILTER;
	question->nlmsg_flags = NLM_F_REQUEST | NLM_F_DUMP;
	tc->tcm_family = AF_UNSPEC;
	tc->tcm_ifindex = interface;
	tc->tcm_parent = TC_H_MAKE(TC_H_CLSACT, side);
	return hf_ask_kernel(NETLINK_ROUTE, question, note_filter, &found) < 0 || found;
}

static int remove_unused(int interface)
{
	LIBBPF_OPTS(bpf_tc_hook, hook, .ifindex = interface,
		    .attach_point = BPF_TC_INGRESS | BPF_TC_EGRESS);

	if (has_filters(interface, TC_H_MIN_INGRESS) || has_filters(interface, TC_H_MIN_EGRESS))
		return -EBUSY;
	return bpf_tc_hook_destroy(&hook);
}

int hf_clsact_set(const char *interface, bool wanted)
{
	LIBBPF_OPTS(bpf_tc_hook, hook, .ifindex = if_nametoindex(interface),
		    .attach_point = BPF_TC_EGRESS);
	int err;

	if (!hook.ifindex)
		return -ENOENT;
	err = wanted ? bpf_tc_hook_create(&hook) : remove_unused(hook.ifindex);
	if (err == -EEXIST || err == -EINVAL || err == -ENOENT)
		return wanted;
	return err ? err : !wanted;
}
