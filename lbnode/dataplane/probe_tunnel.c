// SPDX-License-Identifier: BSD-2-Clause
/* Loads the tc programs that send health checks (probes) through the backends' tunnels
 * (bpf/probe.bpf.c), and keeps them attached as interfaces come and go. The egress program
 * encapsulates packets that have a probe's socket mark. It records each probe in the reply map, by
 * which the ingress program recognises the backend's reply. */
#include "lbnode/dataplane/probe_tunnel.h"

#include <bpf/libbpf.h>
#include <errno.h>
#include <net/if.h>
#include <stdlib.h>
#include <string.h>

#include "lbnode/bpf/probe_types.h"
#include "lbnode/dataplane/hooks.h"
#include "lib/base/cleanup.h"
#include "lib/base/log.h"
#include "lib/base/step.h"
#include "lib/bpf/tc_filter.h"
#include "lib/kernel/subnet.h"
#include "lib/packet/siphash.h"
#include "lb.skel.h"
#include "probe.skel.h"

/* Limits on the number of attached interfaces. Each costs time, and a host may have thousands for
 * its containers. Beyond the first limit, only interfaces with a subnet are attached to, since
 * probes are likely to use them. Beyond the second, only those of the data plane are. */
#define LIMIT_FOR_ANY	  256
#define LIMIT_WITH_SUBNET 512
#define INTERFACES_MAX	  (LIMIT_WITH_SUBNET + HF_MACS_MAX)

/* Attaching a program blocks in the kernel. One update spends this much time on it, and leaves the
 * remaining interfaces to hf_probe_tunnel_catch_up(). */
#define ATTACH_BUDGET_MS 100

/* The reply map evicts its oldest entries. At its initial size, each entry lasts for some minutes
 * up to this rate of probes. At a higher rate, the map is enlarged. */
#define MINUTE_MS		  60000
#define GROW_AT_PROBES_PER_MINUTE (HF_PROBES_INITIAL / 4)

struct hf_probe_tunnel {
	const char *instance;
	struct probe_bpf *bpf;
	struct hf_growing_map reply_map;
	struct hf_ms minute_began;
	uint32_t probes_this_minute;
	uint32_t attached[INTERFACES_MAX]; /* ifindexes */
	uint32_t attached_count;
	bool has_pending; /* some interfaces are left for hf_probe_tunnel_catch_up() */
};

/* The names are cut off at 15 characters, as the kernel does. The last field is `is_egress`. */
static const struct hf_tc_filter egress_filter = { "holdfast_probe_",
						   "the program of checks through tunnels",
						   HF_TC_HANDLE_CHECKS, true };
static const struct hf_tc_filter ingress_filter = { "holdfast_probe_",
						    "the program of checks through tunnels",
						    HF_TC_HANDLE_CHECKS, false };

static bool is_attached(const struct hf_probe_tunnel *t, uint32_t interface)
{
	for (uint32_t i = 0; i < t->attached_count; i++)
		if (t->attached[i] == interface)
			return true;
	return false;
}

/* Whether the limits allow attaching to this entry's interface. getifaddrs() gives one entry for
 * each link, and one for each IP address. */
static bool is_within_limit(const struct hf_probe_tunnel *t, const struct ifaddrs *entry)
{
	struct hf_address address;

	if (entry->ifa_flags & IFF_LOOPBACK)
		return false;
	if (hf_address_from_sockaddr(entry->ifa_addr, &address))
		return t->attached_count < LIMIT_WITH_SUBNET && hf_address_is_routable(&address) &&
		       !hf_ifaddr_has_no_subnet(entry);
	return t->attached_count < LIMIT_FOR_ANY ||
	       (t->attached_count < INTERFACES_MAX &&
		hf_node_hooks_is_attached(t->instance, entry->ifa_name));
}

static void attach_to_new_interfaces(struct hf_probe_tunnel *t, struct hf_ms deadline)
{
	HF_AUTO_FREEIFADDRS struct ifaddrs *all = NULL;

	t->has_pending = getifaddrs(&all) < 0;
	for (const struct ifaddrs *a = all; a && !t->has_pending; a = a->ifa_next) {
		const uint32_t ifindex = is_within_limit(t, a) ? if_nametoindex(a->ifa_name) : 0;

		if (!ifindex || is_attached(t, ifindex))
			continue;
		t->attached[t->attached_count++] = ifindex;
		if (hf_tc_filter_attach(&egress_filter, t->instance, a->ifa_name,
					bpf_program__fd(t->bpf->progs.holdfast_probe_out)) == 0)
			hf_tc_filter_attach(&ingress_filter, t->instance, a->ifa_name,
					    bpf_program__fd(t->bpf->progs.holdfast_probe_in));
		t->has_pending = hf_now().ms > deadline.ms;
	}
}

static void forget_removed_interfaces(struct hf_probe_tunnel *t)
{
	char name[IF_NAMESIZE];

	for (uint32_t i = t->attached_count; i-- > 0;) {
		if (if_indextoname(t->attached[i], name) || errno != ENXIO)
			continue;
		hf_tc_filter_forget(&egress_filter, t->instance, t->attached[i]);
		hf_tc_filter_forget(&ingress_filter, t->instance, t->attached[i]);
		t->attached[i] = t->attached[--t->attached_count];
	}
}

void hf_probe_tunnel_update(struct hf_probe_tunnel *t)
{
	forget_removed_interfaces(t);
	attach_to_new_interfaces(t, HF_MS(hf_now().ms + ATTACH_BUDGET_MS));
}

void hf_probe_tunnel_catch_up(struct hf_probe_tunnel *t)
{
	if (t->has_pending)
		hf_probe_tunnel_update(t);
}

void hf_probe_tunnel_restore(struct hf_probe_tunnel *t)
{
	char name[IF_NAMESIZE];

	for (uint32_t i = 0; i < t->attached_count; i++) {
		if (!if_indextoname(t->attached[i], name))
			continue;
		hf_tc_filter_restore(&egress_filter, t->instance, name,
				     bpf_program__fd(t->bpf->progs.holdfast_probe_out));
		hf_tc_filter_restore(&ingress_filter, t->instance, name,
				     bpf_program__fd(t->bpf->progs.holdfast_probe_in));
	}
}

void hf_probe_tunnel_detach_all(const char *instance)
{
	struct if_nameindex *all = if_nameindex();

	if (!all)
		return;
	for (const struct if_nameindex *i = all; i->if_index; i++) {
		hf_tc_filter_detach(&egress_filter, instance, i->if_name);
		hf_tc_filter_detach(&ingress_filter, instance, i->if_name);
	}
	if_freenameindex(all);
}

void hf_probe_tunnel_close(struct hf_probe_tunnel *t)
{
	if (!t)
		return;
	hf_probe_tunnel_detach_all(t->instance);
	hf_growing_map_close(&t->reply_map);
	probe_bpf__destroy(t->bpf);
	free(t);
}

static int load_probe_programs(struct hf_probe_tunnel *t, const struct lb_bpf *node)
{
	int err;

	t->bpf = probe_bpf__open();
	if (!t->bpf)
		return -ENOMEM;
	/* The reply map is named `answers` in the BPF program. */
	hf_growing_map_prepare_lru(t->bpf->maps.answers);
	t->reply_map = HF_GROWING_MAP_OF(t->bpf, answers, HF_PROBE_TARGETS);
	err = bpf_map__reuse_fd(t->bpf->maps.backends, bpf_map__fd(node->maps.backends));
	if (!err)
		err = bpf_map__reuse_fd(t->bpf->maps.nexthops, bpf_map__fd(node->maps.nexthops));
	return err ? err : probe_bpf__load(t->bpf);
}

int hf_probe_tunnel_open(struct hf_probe_tunnel **tunnel, const char *instance,
			 struct hf_dataplane *dataplane)
{
	HF_TIMED_STEP("loading the program for checks through tunnels");
	struct hf_probe_tunnel *t = calloc(1, sizeof(*t));
	int err = -ENOMEM;

	if (!t)
		return err;
	t->instance = instance;
	err = load_probe_programs(t, dataplane->bpf);
	if (err) {
		hf_error("the kernel refuses the programs of probes through tunnels: %s; --debug "
			 "shows the reasons",
			 strerror(-err));
		hf_probe_tunnel_close(t);
		return err;
	}
	attach_to_new_interfaces(t, HF_MS(HF_NEVER));
	*tunnel = t;
	return 0;
}

static void grow_reply_map_if_busy(struct hf_probe_tunnel *t, struct hf_ms now)
{
	if (now.ms - t->minute_began.ms >= MINUTE_MS) {
		t->minute_began = now;
		t->probes_this_minute = 0;
	}
	if (++t->probes_this_minute == GROW_AT_PROBES_PER_MINUTE)
		hf_growing_map_grow(&t->reply_map);
}

/* Stores the backend and the VIP in the map `targets`. Returns the socket mark for probes of that
 * target, whose lower half is the index, or 0 on failure. */
uint32_t hf_probe_tunnel_set_target(struct hf_probe_tunnel *t, uint32_t target_index,
				    uint16_t backend, const struct hf_address *vip)
{
	struct hf_tunnel_target target = { .backend = backend, .family = vip->family };

	if (backend == HF_NO_BACKEND || target_index >= HF_PROBE_TARGETS)
		return 0;
	memcpy(target.vip, vip->word, hf_address_length(vip->family));
	if (bpf_map__update_elem(t->bpf->maps.targets, &target_index, sizeof(target_index), &target,
				 sizeof(target), BPF_ANY) < 0)
		return 0;
	grow_reply_map_if_busy(t, hf_now());
	return HF_PROBE_MARK << 16 | target_index;
}
