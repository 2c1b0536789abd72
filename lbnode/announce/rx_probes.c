// SPDX-License-Identifier: BSD-2-Clause
/*
 * Probes neighbours on the L2 segments with ARP or neighbour discovery requests, so that the node
 * knows whether it still receives frames. core/rx_check.h decides when and whom to probe; this file
 * finds the routers and sends the frames.
 *
 * Two modules use the result. The election, which assigns VIPs and virtual next hops (gateway
 * addresses) to nodes, takes no address from a silent node unless this node can receive. The health
 * module uses it to tell whether this node is isolated.
 */
#include "lbnode/announce/rx_probes.h"

#include <arpa/inet.h>

#include "lbnode/forwarding/forwarding.h"
#include "lbnode/health/runner.h"
#include "lbnode/lbnode.h"
#include "lbnode/network/interfaces.h"
#include "lbnode/network/kernel/netlink.h"
#include "lib/base/cleanup.h"
#include "lib/kernel/subnet.h"

/* Finds this host's address that is on the interface and in the neighbour's subnet. Returns false
 * if there is none. */
static bool find_source_address(uint32_t ifindex, const struct hf_address *neighbour,
				struct hf_address *source)
{
	HF_AUTO_FREEIFADDRS struct ifaddrs *addresses = NULL;
	struct hf_prefix subnet;

	if (getifaddrs(&addresses) < 0)
		return false;
	for (const struct ifaddrs *a = addresses; a; a = a->ifa_next)
		if (hf_subnet_read(a, source, &subnet) && hf_prefix_contains(&subnet, neighbour) &&
		    if_nametoindex(a->ifa_name) == ifindex)
			return true;
	return false;
}

static void send_probe(void *context, uint32_t ifindex, const struct hf_address *neighbour)
{
	struct hf_l2_announcer *announcer = context;
	const struct hf_link *link =
		hf_network_link(hf_forwarding_network(announcer->deps.forwarding), ifindex);
	uint8_t frame[HF_NEIGHBOUR_FRAME_MAX];
	struct hf_address source;
	size_t length;

	if (!link)
		return;
	/* Prefer an ordinary request. Without an address in the neighbour's subnet, send the kind
	 * that has no source address. */
	if (find_source_address(ifindex, neighbour, &source))
		length = hf_neighbour_write_request(frame, neighbour, &source, link->mac, NULL);
	else
		length = hf_neighbour_write(frame, HF_NEIGHBOUR_PROBE, neighbour, link->mac);
	hf_l2_socket_listen(&announcer->socket, announcer->deps.lbnode->loop);
	hf_l2_socket_send(&announcer->socket, ifindex, frame, length);
}

/* Pings the IPv6 all-nodes group from the interface's link-local address (fe80::). */
static void ping_all_hosts(void *context, uint32_t ifindex)
{
	struct hf_l2_announcer *announcer = context;
	const struct hf_link *link =
		hf_network_link(hf_forwarding_network(announcer->deps.forwarding), ifindex);
	const struct hf_address link_local = { { htonl(0xfe800000) }, 6 };
	uint8_t frame[HF_NEIGHBOUR_FRAME_MAX];
	struct hf_address source;

	if (link && find_source_address(ifindex, &link_local, &source))
		hf_l2_socket_send(&announcer->socket, ifindex, frame,
				  hf_neighbour_write_ping(frame, &source, link->mac));
}

/* Returns whether a VIP or virtual next hop is announced by ARP on this interface; true for all
 * interfaces if there are no such addresses. This leaves out a management network, whose frames
 * prove nothing about the switch that carries client traffic. */
static bool may_carry_client_traffic(const struct hf_l2_election *election, uint32_t ifindex)
{
	for (uint32_t i = 0; i < election->count; i++)
		if (election->addrs[i].ifindex == ifindex)
			return true;
	return !election->count;
}

/* Records a received frame in the receive check. If the health module is waiting for a sign of life
 * from the network, notifies it, too. */
static void on_frame_received(void *context, uint32_t ifindex)
{
	struct hf_l2_announcer *announcer = context;
	struct hf_check_runner *check_runner = announcer->deps.check_runner;

	if (!hf_rx_check_on_frame(&announcer->election.rx_check, ifindex, hf_now()) ||
	    !hf_health_needs_neighbour_probes(check_runner->health) ||
	    !may_carry_client_traffic(&announcer->election, ifindex))
		return;
	hf_health_on_neighbour_reply(check_runner->health, hf_now());
	hf_check_runner_reschedule(check_runner);
}

void hf_rx_probes_init(struct hf_l2_announcer *announcer)
{
	announcer->socket.on_any_frame = on_frame_received;
	announcer->election.rx_check.send_probe = send_probe;
	announcer->election.rx_check.ping_all_hosts = ping_all_hosts;
	announcer->election.rx_check.context = announcer;
	/* Assume that another node is unreachable, until hf_rx_probes_tick() sets the real
	 * value. */
	announcer->election.rx_check.is_peer_unreachable = true;
}

static bool is_first_router_on_segment(const struct hf_route *routers, uint32_t index)
{
	for (uint32_t i = 0; i < index; i++)
		if (routers[i].ifindex == routers[index].ifindex)
			return false;
	return true;
}

void hf_rx_probes_find_routers(struct hf_l2_announcer *announcer)
{
	const struct hf_forwarding *f = announcer->deps.forwarding;
	const struct hf_interfaces *interfaces = announcer->deps.interfaces;
	struct hf_route routers[2 * HF_ROUTERS_MAX];
	uint32_t count = 0;

	if (announcer->are_routers_current)
		return;
	announcer->are_routers_current = true;
	for (uint32_t family = 4; family <= 6; family += 2)
		count += hf_routers_find(announcer->deps.netlink, hf_forwarding_network(f),
					 interfaces->names, interfaces->nic_count, family,
					 routers + count);
	for (uint32_t i = 0; i < count; i++)
		if (is_first_router_on_segment(routers, i))
			hf_rx_check_add_segment(&announcer->election.rx_check, routers[i].ifindex,
						&routers[i].via);
}

void hf_rx_probes_tick(struct hf_l2_announcer *announcer, bool is_peer_unreachable)
{
	const bool health_needs_probes =
		hf_health_needs_neighbour_probes(announcer->deps.check_runner->health);
	struct hf_rx_check *rx_check = &announcer->election.rx_check;

	rx_check->is_peer_unreachable = is_peer_unreachable;
	if (health_needs_probes || announcer->election.count)
		hf_rx_probes_find_routers(announcer);
	for (uint32_t i = 0; health_needs_probes && i < rx_check->segment_count; i++)
		if (may_carry_client_traffic(&announcer->election, rx_check->segment[i].ifindex))
			hf_rx_check_probe(rx_check, rx_check->segment[i].ifindex, hf_now());
}
