// SPDX-License-Identifier: BSD-2-Clause
#include "lib/bpf/features.h"

#include <bpf/btf.h>
#include <unistd.h>

#include "lib/base/log.h"
#include "lib/bpf/bpf_log.h"
#include "lib/daemon/preflight.h"
#include "features.skel.h"

static const struct required_feature {
	const char *probe;
	bool needed_by_node, needed_by_host;
	const char *message;
} required[] = {
	{ "programs", true, true, "BPF programs; allow bpf(2) in the seccomp profile" },
	{ "multi_buffer", true, false, "multi-buffer XDP; use Linux 6.1 or newer" },
	{ "pointers", true, true, "pointer arguments in BPF; use Linux 5.15 or newer" },
	{ "exchange", true, true, "atomic exchange in BPF; use Linux 5.15 (arm64: 6.1) or newer" },
	{ "check_mtu", false, true, "bpf_check_mtu(); use Linux 5.15 or newer" },
	{ "socket_lookup", false, true, "sk_lookup programs; use Linux 5.15 or newer" },
	{ "cgroups", false, true, "BPF for cgroups; use one with CONFIG_CGROUP_BPF" },
	{ .probe = NULL },
};

bool hf_kernel_has_feature(const char *feature)
{
	struct features_bpf *probes = features_bpf__open();
	struct bpf_program *p;
	bool loads;

	if (!probes)
		return false;
	bpf_object__for_each_program (p, probes->obj)
		bpf_program__set_autoload(p, strcmp(bpf_program__name(p), feature) == 0);
	loads = features_bpf__load(probes) == 0;
	features_bpf__destroy(probes);
	return loads;
}

/* Searches the kernel's BTF for the name of the flag. Loading a test program would prove nothing,
 * because the verifier does not check a helper's flags. */
bool hf_kernel_can_clear_tunnel_flags(void)
{
	struct btf *types = btf__parse_raw(HF_KERNEL_BTF);
	const int id =
		types ? btf__find_by_name_kind(types, "bpf_adj_room_flags", BTF_KIND_ENUM) : -1;
	const struct btf_type *flags = id > 0 ? btf__type_by_id(types, id) : NULL;
	bool found = false;

	for (uint32_t i = 0; flags && i < btf_vlen(flags); i++)
		found |= strcmp(btf__name_by_offset(types, btf_enum(flags)[i].name_off),
				"BPF_F_ADJ_ROOM_DECAP_IPXIP4") == 0;
	btf__free(types);
	return found;
}

int hf_kernel_check_requirements(bool is_node)
{
	hf_bpf_log_open();
	if (hf_preflight_check_capabilities())
		return -EPERM;
	if (access(HF_KERNEL_BTF, F_OK) < 0) {
		hf_error("the kernel has no BTF at " HF_KERNEL_BTF
			 "; use one with CONFIG_DEBUG_INFO_BTF, and in a container mount /sys");
		return -ENOTSUP;
	}
	for (const struct required_feature *r = required; r->probe; r++)
		if ((is_node ? r->needed_by_node : r->needed_by_host) &&
		    !hf_kernel_has_feature(r->probe)) {
			hf_error("the kernel does not offer %s", r->message);
			return -ENOTSUP;
		}
	return 0;
}
