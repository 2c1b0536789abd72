// SPDX-License-Identifier: BSD-2-Clause
/*
 * Maintains the data plane's map of next hops (device, neighbour MAC address and MTU), which
 * backends share. Id 0 means "no next hop".
 *
 * The map is updated in rounds, as in mark and sweep. Users claim (mark) their entries, the claimed
 * ones are written, and the rest are released. An entry's `written` is a copy of what the map has;
 * an ifindex of 0 there means that the neighbour is unresolved. A route is local if the backend is
 * this machine.
 */
#include "lbnode/forwarding/nexthops.h"

#include <errno.h>
#include <net/if.h>
#include <string.h>

#include "lbnode/network/kernel/netlink.h"
#include "lib/base/log.h"
#include "lib/kernel/netlink.h"
#include "lib/packet/own_backend.h"

/* The largest MTU whose frames fit into one page, beside XDP's headroom and the kernel's own
 * data. */
#define SINGLE_PAGE_MTU 3498

/* Marks the entry for the route's next hop as needed in this round, and creates it if there is
 * none. Returns its id, or 0 if the map is full. */
uint32_t hf_nexthops_claim(struct hf_nexthops *hops, const struct hf_route *route)
{
	uint32_t free_id = 0;

	for (uint32_t i = 1; i <= hops->max_id; i++) {
		struct hf_hop_entry *hop = &hops->entry[i];

		if (hop->route.ifindex == route->ifindex && hop->route.mtu == route->mtu &&
		    hop->route.is_local == route->is_local &&
		    hf_address_equal(&hop->route.via, &route->via)) {
			hop->is_claimed = true;
			return i;
		}
		if (!hop->is_in_use && !hop->is_claimed && !free_id)
			free_id = i;
	}
	if (!free_id) {
		if (hops->max_id == HF_MAX_BACKENDS - 1)
			return 0;
		free_id = ++hops->max_id;
	}
	hops->entry[free_id] = (struct hf_hop_entry){
		.route = *route,
		.is_claimed = true,
		.written = hops->entry[free_id].written,
	};
	return free_id;
}

static void log_hop(const struct hf_hop_entry *hop, bool is_resolved)
{
	char text[HF_ADDRESS_TEXT];

	hf_address_format(&hop->route.via, text);
	if (is_resolved)
		hf_notice("next hop %s is resolved", text);
	else
		hf_warning("next hop %s does not answer, or its link is down: packets to it are "
			   "dropped",
			   text);
}

/* Returns whether XDP can redirect frames to the device. The result is cached. */
static bool device_can_redirect(struct hf_nexthops *hops, uint32_t ifindex, bool is_jumbo)
{
	struct hf_hop_device *device = hops->device;

	if (hops->kernel_sends_all)
		return true;
	for (uint32_t i = 0; i < hops->device_count; i++, device++)
		if (device->ifindex == ifindex && device->is_jumbo == is_jumbo)
			return device->can_redirect;
	if (hops->device_count == HF_HOP_DEVICES)
		return hf_xdp_can_transmit(ifindex, is_jumbo);
	hops->device_count++;
	*device = (struct hf_hop_device){ ifindex, is_jumbo, hf_xdp_can_transmit(ifindex, is_jumbo),
					  false };
	return device->can_redirect;
}

/* Refreshes the cache of device_can_redirect(), since the answer may change with the XDP programs
 * that are attached to a device. Returns whether any answer has changed. */
bool hf_nexthops_check_devices(struct hf_nexthops *hops)
{
	char name[IF_NAMESIZE] = "?";
	bool changed = false;

	for (uint32_t i = 0; i < hops->device_count; i++) {
		struct hf_hop_device *device = &hops->device[i];
		bool can_redirect = hf_xdp_can_transmit(device->ifindex, device->is_jumbo);

		changed |= can_redirect != device->can_redirect;
		device->can_redirect = can_redirect;
		/* Log only a new fallback to the kernel, or the end of a logged one. */
		if (can_redirect != device->has_logged_fallback)
			continue;
		device->has_logged_fallback = !can_redirect;
		if_indextoname(device->ifindex, name);
		if (can_redirect)
			hf_notice("packets leave interface %s by XDP again", name);
		else
			hf_notice("interface %s can't send packets that XDP redirects to it: the "
				  "kernel sends them, which is slower",
				  name);
	}
	return changed;
}

/* Builds the map entry of a next hop. If XDP can't redirect to the route's device, the entry makes
 * the kernel send the frames. */
static struct hf_nexthop build_nexthop(struct hf_nexthops *hops, struct hf_hop_entry *hop,
				       uint32_t id)
{
	struct hf_nexthop nexthop = hf_network_nexthop(hops->network, &hop->route);

	/* For a backend on this machine, the ifindex is a flag plus the veth that leads to it. */
	if (nexthop.ifindex && hop->route.is_local)
		nexthop.ifindex = HF_OWN_BACKEND | hf_netlink_get_ifindex(HF_HOST_LINK);
	if (!nexthop.ifindex || hop->route.is_local)
		return nexthop;
	hop->is_sent_by_kernel =
		!device_can_redirect(hops, nexthop.ifindex, nexthop.mtu > SINGLE_PAGE_MTU);
	if (hop->is_sent_by_kernel)
		hf_dataplane_send_by_kernel(hops->dataplane, id, hop->route.ifindex, &nexthop);
	return nexthop;
}

/* Makes the kernel keep a neighbour resolved by ARP or ND. `is_known`: this node's copy of the
 * neighbour table has it. */
static void keep_neighbour_resolved(struct hf_nexthops *hops, const struct hf_hop_entry *hop,
				    bool is_known)
{
	int err = hf_netlink_manage_neighbour(hops->netlink, hop->route.ifindex, &hop->route.via,
					      is_known);

	if (err != -ENOBUFS || hops->is_neighbour_table_full)
		return;
	hops->is_neighbour_table_full = true;
	hf_error("the kernel's table of neighbours is full, so packets to some next hops are "
		 "dropped; `sysctl -w net.ipv%u.neigh.default.gc_thresh3=16384`",
		 hop->route.via.family);
}

static int write_hop(struct hf_nexthops *hops, uint32_t id)
{
	struct hf_hop_entry *hop = &hops->entry[id];
	const struct hf_neighbour *neighbour =
		hf_network_neighbour(hops->network, hop->route.ifindex, &hop->route.via);
	struct hf_nexthop nexthop = build_nexthop(hops, hop, id);
	int err = 0;

	if (!hop->route.is_local && (!neighbour || (!neighbour->managed && !neighbour->permanent)))
		keep_neighbour_resolved(hops, hop, neighbour != NULL);
	/* Log when the next hop becomes resolved after it was not, or stops being resolved. */
	if (nexthop.ifindex ? hop->was_unresolved : hop->written.ifindex != 0)
		log_hop(hop, nexthop.ifindex != 0);
	hop->was_unresolved = !nexthop.ifindex;
	if (memcmp(&nexthop, &hop->written, sizeof(nexthop)) == 0)
		return 0;
	if (nexthop.ifindex && !hop->is_sent_by_kernel && !hop->route.is_local)
		err = hf_dataplane_add_device(hops->dataplane, nexthop.ifindex);
	if (!err)
		err = hf_dataplane_set_nexthop(hops->dataplane, id, &nexthop);
	if (!err)
		hop->written = nexthop;
	return err;
}

int hf_nexthops_write(struct hf_nexthops *hops, bool kernel_sends_all)
{
	int err = 0;

	hops->kernel_sends_all = kernel_sends_all;
	for (uint32_t id = 1; id <= hops->max_id && !err; id++)
		if (hops->entry[id].is_claimed)
			err = write_hop(hops, id);
	return err;
}

int hf_nexthops_release_unclaimed(struct hf_nexthops *hops)
{
	const struct hf_nexthop none = { 0 };
	int err = 0;

	for (uint32_t id = 1; id <= hops->max_id; id++) {
		struct hf_hop_entry *hop = &hops->entry[id];

		if (hop->is_in_use && !hop->is_claimed && !err) {
			err = hf_dataplane_set_nexthop(hops->dataplane, id, &none);
			*hop = (struct hf_hop_entry){ 0 };
		}
		hop->is_in_use = hop->is_claimed;
		hop->is_claimed = false;
	}
	return err;
}

uint32_t hf_nexthops_count_unresolved(const struct hf_nexthops *hops)
{
	uint32_t count = 0;

	for (uint32_t id = 1; id <= hops->max_id; id++)
		count += hops->entry[id].is_in_use && !hops->entry[id].written.ifindex;
	return count;
}
