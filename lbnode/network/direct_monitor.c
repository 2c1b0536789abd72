// SPDX-License-Identifier: BSD-2-Clause
/*
 * Sends ARP and neighbour discovery (ND) requests to direct backends (those reached by MAC address,
 * without a tunnel). In each round, a backend gets up to two requests:
 *
 * - One for its own address. The kernel learns from the reply, and so detects a changed MAC address
 *   sooner than it would by itself.
 * - One for a VIP of its pool, which it must not answer. A backend that does draws the VIP's
 *   traffic away from the nodes, and `lbctl backends` reports it.
 *
 * `monitor->backend` is indexed by backend id, and the id 0 means no backend.
 */
#include "lbnode/network/direct_monitor.h"

#include <string.h>

#include "lbnode/forwarding/forwarding.h"
#include "lbnode/network/l2_socket.h"
#include "lbnode/plan/core/plan.h"
#include "lib/kernel/subnet.h"

#define BACKENDS_PER_TICK 200 /* with more backends, a round takes several ticks */
/* For how many rounds a backend is reported after it has answered for a VIP. */
#define VIP_REPLY_ROUNDS 3

void hf_direct_monitor_init(struct hf_direct_monitor *monitor,
			    const struct hf_direct_monitor_deps *deps)
{
	monitor->deps = *deps;
}

/* Returns the backend's MAC address from the kernel's neighbour table, or NULL if it is not
 * resolved. */
static const uint8_t *find_mac(const struct hf_forwarding *forwarding, uint16_t id)
{
	const struct hf_route *route = hf_forwarding_route(forwarding, id);
	const struct hf_neighbour *neighbour = hf_network_neighbour(
		hf_forwarding_network(forwarding), route->ifindex, &route->via);

	return neighbour && neighbour->usable ? neighbour->mac : NULL;
}

/* Returns an IPv4 VIP of the pool that lies on one of this node's subnets, where hosts resolve it
 * by ARP. Returns 0 if there is none. Sets *own and *ifindex to this node's address and interface
 * on that subnet. */
static uint32_t find_on_link_vip(const struct hf_config *config, uint32_t pool,
				 const struct ifaddrs *ifaddrs, struct hf_address *own,
				 uint32_t *ifindex)
{
	char interface[IF_NAMESIZE];

	for (const struct hf_config_service *service = config->services;
	     service < config->services + config->service_count; service++)
		if (service->pool == pool && service->vips.address.family == 4 &&
		    hf_subnet_find_in(ifaddrs, &service->vips, interface, own) == 0) {
			*ifindex = if_nametoindex(interface);
			return service->vips.address.word[0];
		}
	return 0;
}

/* Sends the backend a request for its own address and, unless `vip` is 0, one for that VIP. `own`
 * is the sender's address in the second request. */
static void query_backend(struct hf_direct_monitor *monitor, uint16_t id, uint32_t vip,
			  const struct hf_address *own)
{
	const struct hf_forwarding *forwarding = monitor->deps.forwarding;
	struct hf_direct_backend *backend = &monitor->backend[id];
	const struct hf_route *route = hf_forwarding_route(forwarding, id);
	const struct hf_link *link =
		hf_network_link(hf_forwarding_network(forwarding), route->ifindex);
	const struct hf_address target = { .family = 4, .word = { vip } };
	const uint8_t *mac = find_mac(forwarding, id);
	uint8_t frame[HF_NEIGHBOUR_FRAME_MAX];

	if (!link || hf_forwarding_is_off_link(forwarding, id))
		return;
	/* Make sure that replies are received. The first request is a unicast, unless the last one
	 * got no reply: the MAC address may then have changed, so NULL makes it a broadcast. */
	hf_l2_socket_listen(monitor->deps.l2_socket, monitor->deps.loop);
	hf_l2_socket_send(monitor->deps.l2_socket, route->ifindex, frame,
			  hf_neighbour_write_request(frame, &route->via, &route->source, link->mac,
						     backend->is_reply_pending ? NULL : mac));
	backend->is_reply_pending = true;
	/* Count down, but not below 0. */
	backend->vip_reply_rounds_left -= backend->vip_reply_rounds_left > 0;
	backend->queried_vip = vip ?: backend->queried_vip;
	if (vip && mac)
		hf_l2_socket_send(monitor->deps.l2_socket, route->ifindex, frame,
				  hf_neighbour_write_request(frame, &target, own, link->mac, mac));
}

/* Called once a second. Queries the direct backends that are due. */
void hf_direct_monitor_tick(struct hf_direct_monitor *monitor, const struct hf_plan *plan)
{
	const struct hf_forwarding *forwarding = monitor->deps.forwarding;
	const uint32_t ticks_per_round = monitor->direct_count / BACKENDS_PER_TICK + 1;
	struct ifaddrs *ifaddrs = NULL;

	monitor->direct_count = 0;
	monitor->ticks++;
	for (uint32_t i = 0; i < plan->config->pool_count; i++) {
		uint32_t vip = 0, ifindex = 0, queried_in_pool = 0;
		struct hf_address own;

		for (uint32_t k = 0; k < plan->pools[i].backend_count; k++) {
			const struct hf_pool_member *member = &plan->pools[i].backends[k].member;
			bool is_on_segment;
			uint16_t id;

			/* Spread the backends over the ticks of a round: the n-th direct backend is
			 * due when n and the tick are equal modulo `ticks_per_round`. The same
			 * counter gives the total for the next tick. */
			if (member->encapsulation != HF_CONFIG_DIRECT ||
			    monitor->direct_count++ % ticks_per_round !=
				    monitor->ticks % ticks_per_round ||
			    !(id = hf_backends_id(monitor->deps.backends, member->identity)))
				continue;
			/* Look up the pool's VIP at its first due backend. The node's addresses are
			 * read at most once per tick. */
			if (!queried_in_pool++ && (ifaddrs || getifaddrs(&ifaddrs) == 0))
				vip = find_on_link_vip(plan->config, i, ifaddrs, &own, &ifindex);
			/* Query for the VIP only if the backend is on the VIP's segment. */
			is_on_segment = ifindex == hf_forwarding_route(forwarding, id)->ifindex;
			query_backend(monitor, id, is_on_segment ? vip : 0, &own);
		}
	}
	freeifaddrs(ifaddrs);
}

/* Handles a frame that says that `address` has the MAC address `mac`. It is a backend's reply for
 * its own address, or perhaps a backend's reply for a VIP. */
void hf_direct_monitor_on_frame(struct hf_direct_monitor *monitor, const struct hf_address *address,
				const uint8_t mac[6])
{
	const struct hf_forwarding *forwarding = monitor->deps.forwarding;
	const uint16_t address_owner = hf_backends_id(
		monitor->deps.backends, hf_backend_identity(address, HF_CONFIG_DIRECT, 0));

	/* If the address is no backend's, `address_owner` is 0, whose entry is unused. */
	monitor->backend[address_owner].is_reply_pending = false;
	/* Otherwise the address may be a VIP. Find the backend that was queried for it, and that
	 * has the sender's MAC address. */
	for (uint32_t id = 1;
	     monitor->direct_count && !address_owner && id < monitor->deps.backends->id_end; id++) {
		const bool was_queried = address->family == 4 &&
					 monitor->backend[id].queried_vip == address->word[0];
		const uint8_t *backend_mac = was_queried ? find_mac(forwarding, id) : NULL;

		if (backend_mac && memcmp(backend_mac, mac, 6) == 0)
			monitor->backend[id].vip_reply_rounds_left = VIP_REPLY_ROUNDS;
	}
}
