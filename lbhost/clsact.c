// SPDX-License-Identifier: BSD-2-Clause
#include "lbhost/clsact.h"

#include <bpf/libbpf.h>
#include <errno.h>
#include <net/if.h>

#include "lib/bpf/cls_bpf.h"

static int remove_unused(int interface)
{
	LIBBPF_OPTS(bpf_tc_hook, hook, .ifindex = interface,
		    .attach_point = BPF_TC_INGRESS | BPF_TC_EGRESS);

	return hf_cls_bpf_is_used(interface) ? -EBUSY : bpf_tc_hook_destroy(&hook);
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
