// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/announce/neighbours.h"

#include <arpa/inet.h>

#include "lbnode/forwarding/forwarding.h"
#include "lbnode/health/runner.h"
#include "lbnode/lbnode.h"
#include "lbnode/network/interfaces.h"
#include "lbnode/network/kernel/netlink.h"
#include "lib/base/cleanup.h"
#include "lib/kernel/subnet.h"

/* Finds this host's address in the neighbour's subnet on that interface. */
static bool find_source(uint32_t ifindex, const struct hf_address *neighbour,
			struct hf_address *own)
{
	HF_FREED_IFADDRS struct ifaddrs *all = NULL;
	struct hf_prefix subnet;

	if (getifaddrs(&all) < 0)
		return false;
	for (const struct ifaddrs *a = all; a; a = a->ifa_next)
		if (hf_subnet_read(a, own, &subnet) && hf_prefix_contains(&subnet, neighbour) &&
		    if_nametoindex(a->ifa_name) == ifindex)
			return true;
	return false;
}

static void send_request(void *context, uint32_t ifindex, const struct hf_address *neighbour)
{
	struct hf_l2_announcer *s = context;
	const struct hf_link *link = hf_network_link(&s->needs.forwarding->network, ifindex);
	uint8_t frame[HF_NEIGHBOUR_FRAME_MAX];
	struct hf_address own;
	size_t length;

	if (!link)
		return;
	if (find_source(ifindex, neighbour, &own))
		length = hf_neighbour_write_request(frame, neighbour, &own, link->mac, NULL);
	else
		length = hf_neighbour_write(frame, HF_NEIGHBOUR_QUESTION, neighbour, link->mac);
	hf_segment_listen(&s->segment, s->needs.lbnode->loop);
	hf_segment_send(&s->segment, ifindex, frame, length);
}

static void ping_all_hosts(void *context, uint32_t ifindex)
{
	struct hf_l2_announcer *s = context;
	const struct hf_link *link = hf_network_link(&s->needs.forwarding->network, ifindex);
	const struct hf_address link_local = { { htonl(0xfe800000) }, 6 };
	uint8_t frame[HF_NEIGHBOUR_FRAME_MAX];
	struct hf_address own;

	if (link && find_source(ifindex, &link_local, &own))
		hf_segment_send(&s->segment, ifindex, frame,
				hf_neighbour_write_ping(frame, &own, link->mac));
}

/* A management network says nothing about the switch that carries the service. */
static bool may_carry_clients(const struct hf_l2_election *steady, uint32_t ifindex)
{
	for (uint32_t i = 0; i < steady->count; i++)
		if (steady->addrs[i].ifindex == ifindex)
			return true;
	return !steady->count;
}

static void receive_frame(void *context, uint32_t ifindex)
{
	struct hf_l2_announcer *s = context;
	struct hf_check_runner *checking = s->needs.checking;

	if (!hf_hearing_take_frame(&s->election.rx_check, ifindex, hf_now()) ||
	    !hf_health_needs_neighbour_probes(checking->health) ||
	    !may_carry_clients(&s->election, ifindex))
		return;
	hf_health_on_neighbour_reply(checking->health, hf_now());
	hf_check_runner_reschedule(checking);
}

void hf_neighbours_start(struct hf_l2_announcer *s)
{
	s->segment.receive = receive_frame;
	s->election.rx_check.ask = send_request;
	s->election.rx_check.call_all = ping_all_hosts;
	s->election.rx_check.context = s;
	s->election.rx_check.misses_node = true; /* until the first turn knows better */
}

static bool is_first_on_segment(const struct hf_route *routers, uint32_t index)
{
	for (uint32_t i = 0; i < index; i++)
		if (routers[i].ifindex == routers[index].ifindex)
			return false;
	return true;
}

void hf_neighbours_find_routers(struct hf_l2_announcer *s)
{
	const struct hf_forwarding *f = s->needs.forwarding;
	const struct hf_interfaces *own = s->needs.interfaces;
	struct hf_route routers[2 * HF_ROUTERS_MAX];
	uint32_t count = 0;

	if (s->are_routers_current)
		return;
	s->are_routers_current = true;
	for (uint32_t family = 4; family <= 6; family += 2)
		count += hf_routers_find(f->netlink, &f->network, own->names, own->own_count,
					 family, routers + count);
	for (uint32_t i = 0; i < count; i++)
		if (is_first_on_segment(routers, i))
			hf_hearing_watch(&s->election.rx_check, routers[i].ifindex,
					 &routers[i].via);
}

void hf_neighbours_turn(struct hf_l2_announcer *s, bool misses_node)
{
	const bool are_needed = hf_health_needs_neighbour_probes(s->needs.checking->health);
	struct hf_hearing *hearing = &s->election.rx_check;

	hearing->misses_node = misses_node;
	if (are_needed || s->election.count)
		hf_neighbours_find_routers(s);
	for (uint32_t i = 0; are_needed && i < hearing->count; i++)
		if (may_carry_clients(&s->election, hearing->segment[i].ifindex))
			hf_hearing_test(hearing, hearing->segment[i].ifindex, hf_now());
}
