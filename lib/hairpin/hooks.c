// SPDX-License-Identifier: BSD-2-Clause
#include "lib/hairpin/hooks.h"

#include <bpf/bpf.h>
#include <bpf/libbpf.h>
#include <net/if.h>
#include <string.h>

#include "lib/base/cleanup.h"
#include "lib/base/format.h"
#include "lib/base/log.h"
#include "lib/base/time.h"
#include "lib/bpf/bpffs.h"
#include "lib/bpf/cgroup.h"
#include "lib/hairpin/containers.h"
#include "lib/kernel/ipv4_setting.h"
#include "lib/kernel/netlink.h"
#include "lib/packet/own_backend.h"

#define ATTACH_BUDGET_MS 100

/* Replies reach the host's sockets through the loopback device. Their source is a VIP, which may be
 * local or not. */
static const struct {
	const char *name;
	int bad_value, good_value;
} sysctls[HF_HAIRPIN_SYSCTLS] = { { "accept_local", 0, 1 }, { "rp_filter", 1, 2 } };

static const char *const socket_programs[] = { "holdfast_bind4", "holdfast_bind6" };

struct hook_update {
	struct hf_hairpin_hooks *hooks;
	struct hf_ms deadline;
	bool is_complete;
};

static struct hf_tc_filter filter_of(enum hf_tc_handle handle, enum hf_hairpin_hook_kind kind)
{
	static const char *const programs[HF_HOOK_KINDS] = {
		[HF_HOOK_LOOPBACK] = "holdfast_local",
		[HF_HOOK_REPLIES] = "holdfast_reply",
		[HF_HOOK_FROM_CONTAINER] = "holdfast_local",
		[HF_HOOK_TO_CONTAINER] = "holdfast_nat",
	};

	return (struct hf_tc_filter){ programs[kind],
				      "the program for this host's own connections to VIPs", handle,
				      kind == HF_HOOK_LOOPBACK || kind == HF_HOOK_TO_CONTAINER };
}

static struct bpf_program *find_program(const struct hf_hairpin_hooks *h, const char *name)
{
	return bpf_object__find_program_by_name(h->object, name);
}

static int set_loopback_sysctl(uint32_t index, int value)
{
	return hf_sysctl_set(HF_FORMAT("net/ipv4/conf/lo/%s", sysctls[index].name), value);
}

/* Returns false if a setting can't be changed. */
static bool set_up_loopback(struct hf_hairpin_hooks *h)
{
	const int undo = bpf_object__find_map_fd_by_name(h->object, HF_HAIRPIN_UNDO_MAP);

	for (uint32_t i = 0; i < HF_HAIRPIN_SYSCTLS; i++) {
		int old_value;

		if (hf_ipv4_sysctl_read("lo", sysctls[i].name) != sysctls[i].bad_value)
			continue;
		old_value = set_loopback_sysctl(i, sysctls[i].good_value);
		if (old_value >= 0) {
			bpf_map_update_elem(undo, &i, &(struct hf_hairpin_undo){ true, old_value },
					    BPF_ANY);
			continue;
		}
		if (!h->has_warned)
			hf_warning("this host's own connections to VIPs stay here (%s); run "
				   "`sysctl -w net.ipv4.conf.lo.%s=%d` on the host",
				   strerror(-old_value), sysctls[i].name, sysctls[i].good_value);
		h->has_warned = true;
		return false;
	}
	return true;
}

/* Without cgroups, such flows are translated instead, so a failure is no fault. */
static void attach_socket_programs(const struct hf_hairpin_hooks *h)
{
	for (int i = 0; i < 2; i++)
		hf_link_attach(h->instance, socket_programs[i], find_program(h, socket_programs[i]),
			       hf_cgroup_open_root());
}

static void want_hook(struct hook_update *u, uint32_t ifindex, enum hf_hairpin_hook_kind kind)
{
	struct hf_hairpin_hooks *h = u->hooks;
	const struct hf_tc_filter filter = filter_of(h->handle, kind);
	char name[IF_NAMESIZE];

	for (uint32_t i = 0; i < h->count; i++)
		if (h->hook[i].ifindex == ifindex && h->hook[i].kind == kind) {
			h->hook[i].is_wanted = true;
			return;
		}
	if (kind >= HF_HOOK_FROM_CONTAINER && hf_now().ms > u->deadline.ms) {
		u->is_complete = false;
	} else if (h->count < HF_HAIRPIN_HOOKS_MAX && if_indextoname(ifindex, name)) {
		hf_tc_filter_attach(&filter, h->instance, name,
				    bpf_program__fd(find_program(h, filter.program)));
		h->hook[h->count++] = (struct hf_hairpin_hook){ ifindex, kind, true };
	}
}

static void want_container_hook(void *update, uint32_t ifindex, bool is_port)
{
	want_hook(update, ifindex, HF_HOOK_FROM_CONTAINER);
	if (!is_port)
		want_hook(update, ifindex, HF_HOOK_TO_CONTAINER);
}

static void detach_unwanted(struct hf_hairpin_hooks *h)
{
	for (uint32_t i = h->count; i-- > 0;) {
		const struct hf_tc_filter filter = filter_of(h->handle, h->hook[i].kind);
		char name[IF_NAMESIZE];

		if (h->hook[i].is_wanted)
			continue;
		if (if_indextoname(h->hook[i].ifindex, name))
			hf_tc_filter_detach(&filter, h->instance, name);
		else
			hf_tc_filter_forget(&filter, h->instance, h->hook[i].ifindex);
		h->hook[i] = h->hook[--h->count];
	}
}

bool hf_hairpin_hooks_update(struct hf_hairpin_hooks *h, struct hf_nic_names nics)
{
	struct hook_update u = { h, HF_MS(hf_now().ms + ATTACH_BUDGET_MS), true };

	if (!set_up_loopback(h))
		return true;
	if (!h->count)
		attach_socket_programs(h);
	for (uint32_t i = 0; i < h->count; i++)
		h->hook[i].is_wanted = false;
	/* lbhost's own program on these links takes the replies, after it has removed tunnels. */
	if (h->handle == HF_TC_HANDLE_NODE_HAIRPIN) {
		for (uint32_t i = 0; i < nics.count; i++)
			want_hook(&u, hf_netlink_get_ifindex(nics.name[i]), HF_HOOK_REPLIES);
		want_hook(&u, hf_netlink_get_ifindex(HF_HOST_LINK), HF_HOOK_REPLIES);
	}
	want_hook(&u, HF_LOOPBACK_IFINDEX, HF_HOOK_LOOPBACK);
	hf_container_links_visit(nics, want_container_hook, &u);
	detach_unwanted(h);
	return u.is_complete;
}

void hf_hairpin_hooks_restore(struct hf_hairpin_hooks *h)
{
	char name[IF_NAMESIZE];

	set_up_loopback(h);
	if (!hf_link_is_attached(h->instance, socket_programs[0]))
		attach_socket_programs(h);
	for (const struct hf_hairpin_hook *hook = h->hook; hook < h->hook + h->count; hook++) {
		const struct hf_tc_filter filter = filter_of(h->handle, hook->kind);

		if (if_indextoname(hook->ifindex, name))
			hf_tc_filter_restore(&filter, h->instance, name,
					     bpf_program__fd(find_program(h, filter.program)));
	}
}

void hf_hairpin_remove(const char *instance, enum hf_tc_handle handle)
{
	HF_AUTO_CLOSE int undo =
		hf_bpffs_open_map(instance, HF_HAIRPIN_UNDO_MAP, sizeof(struct hf_hairpin_undo));
	struct if_nameindex *all = undo < 0 ? NULL : if_nameindex();
	struct hf_hairpin_undo change;

	if (!all)
		return;
	for (const struct if_nameindex *i = all; i->if_index; i++)
		for (int kind = 0; kind < HF_HOOK_KINDS; kind++) {
			const struct hf_tc_filter filter = filter_of(handle, kind);

			hf_tc_filter_detach(&filter, instance, i->if_name);
		}
	if_freenameindex(all);
	for (uint32_t i = 0; i < HF_HAIRPIN_SYSCTLS; i++)
		if (!bpf_map_lookup_elem(undo, &i, &change) && change.is_changed)
			set_loopback_sysctl(i, change.old_value);
}
