// SPDX-License-Identifier: BSD-2-Clause
/* Carries a client's packet from host to host, until a backend keeps it. */
#include <string.h>

#include "lbnode/network/core/vip_probe_frame.h"
#include "lib/base/mix.h"
#include "tests/frame.h"
#include "tests/sim/flows/world.h"

#define HEADROOM  258 /* aligns the IP header */
#define HOPS_MOST 200

/* A node announces when it has had time to fetch the lists. Without gossip, it marks its routes as
 * a last resort. Routers ignore that for the connections that must survive anyway. */
static bool announces(const struct node *n, uint32_t tuple)
{
	const bool has_waited = w.turn - n->since >= SECONDS(3);
	const bool must_survive = w.way != BY_AFFINITY && is_kept_by_lbhost(tuple % CLIENTS);

	if (n->state != NODE_UP)
		return false;
	if (n->alone_until)
		return has_waited && must_survive;
	return has_waited || (n->was_alone && must_survive);
}

struct node *route_tuple(uint32_t tuple)
{
	uint32_t at = hf_hash_mix64(w.router_seed + tuple) % w.node_count;

	for (uint32_t i = 0; i < w.node_count && !announces(&w.nodes[at], tuple); i++)
		at = (at + 1) % w.node_count;
	return &w.nodes[at];
}

bool has_route(const struct node *n, uint32_t host)
{
	return !(n->lost_routes & (host < BACKENDS ? 1U << host : ROUTES_TO_NODES));
}

bool is_cut_off(const struct node *n)
{
	return n->lost_routes & ROUTES_TO_NODES;
}

bool reaches_backend(const struct node *n, uint16_t b)
{
	const struct node *other = w.backend[b].node;

	if (other && other != n && (other->state == NODE_OFF || is_cut_off(other) || is_cut_off(n)))
		return false;
	return has_route(n, b);
}

uint32_t find_lost_routes(void)
{
	uint32_t routes = 0;

	for (const struct node *n = w.nodes; n < w.nodes + w.node_count; n++)
		routes |= n->lost_routes;
	return routes;
}

void lose_routes(struct node *n, uint32_t routes, int64_t turns)
{
	n->lost_routes = routes;
	n->routes_return = w.turn + turns;
	for (uint16_t b = 1; b < w.backend_end; b++)
		if (routes >> b & 1)
			w.backend[b].last_without_route = n->routes_return;
	if (routes & ROUTES_TO_NODES)
		n->maps.nodes_changed = NOW;
}

static void set_checksum(struct iphdr *ip)
{
	ip->check = 0;
	ip->check = htons(frame_checksum(ip, sizeof(*ip), 0));
}

static void make_frame(struct xdp_frame *frame, const struct packet *packet)
{
	const struct hf_packet flow = flow_of(w.client[packet->client].tuple);
	struct ethhdr *ethernet = (void *)(frame->room + HEADROOM);
	struct iphdr *ip = (void *)(frame->room + HEADROOM + ETH_HLEN);
	struct tcphdr *tcp = (void *)(ip + 1);

	*ethernet = (struct ethhdr){ .h_dest = { 2 }, .h_proto = htons(ETH_P_IP) };
	*ip = (struct iphdr){ .version = 4, .ihl = 5, .ttl = 64, .protocol = flow.protocol };
	ip->tot_len = htons(sizeof(*ip) + sizeof(*tcp));
	ip->saddr = flow.source[0];
	ip->daddr = flow.destination[0];
	set_checksum(ip);
	*tcp = (struct tcphdr){ .th_sport = flow.source_port,
				.th_dport = flow.destination_port,
				.th_off = 5,
				.th_flags = packet->tcp_flags };
	if (flow.protocol == IPPROTO_UDP)
		tcp->th_seq = htonl(sizeof(*tcp) << 16); /* where UDP has its length */
	frame->data = (void *)ethernet;
	frame->data_end = (void *)(tcp + 1);
}

static uint16_t pass_node(struct node *n, struct xdp_frame *frame)
{
	if (n->state == NODE_OFF)
		return 0;
	n->maps.is_cut_off = is_cut_off(n);
	n->maps.services = n->pools->services;
	for (int pool = 0; pool < POOLS; pool++) {
		n->maps.slots[pool] = n->pools->pool[pool].slots;
		n->maps.summary[pool] = n->homes->pool[pool].summary;
	}
	return run_xdp(&n->maps, frame, NOW);
}

void carry_change_hint(void *sender, uint32_t peer, uint32_t services)
{
	const struct node *from = sender;
	const struct hf_backend *entry = &from->maps.cluster.peer[peer];
	struct xdp_frame frame = { .data = frame.room + HEADROOM };
	struct node *to = &w.nodes[peer - 1];

	if (!entry->encapsulation || is_cut_off(from) || is_cut_off(to))
		return;
	frame.data_end =
		frame.data + hf_hint_write_frame(frame.data, &(struct hf_nexthop){ .macs = { 2 } },
						 entry, services, from->homes->flow_key);
	must(!pass_node(to, &frame), "a change hint is not forwarded");
}

uint16_t carry_packet(struct node *n, const struct packet *packet)
{
	struct xdp_frame frame;

	make_frame(&frame, packet);
	for (int hops = 0;; hops++) {
		const uint16_t host = pass_node(n, &frame);
		struct iphdr *outer = (void *)(frame.data + ETH_HLEN);

		trace(w.client[packet->client].tuple,
		      "node %u sends flags %#x of connection %u to host %u", host_of_node(n),
		      packet->tcp_flags, w.client[packet->client].connection, host);
		must(hops < HOPS_MOST, "no packet goes round in circles");
		note_hop(n, packet);
		if (n->is_agent_stopped)
			w.client[packet->client].last_without_agent = w.turn;
		if (hops + 1 == packet->lost_after)
			return 0;
		if (host >= BACKENDS) {
			n = &w.nodes[host - BACKENDS];
			if (is_cut_off(n))
				return 0;
			continue;
		}
		if (!host || !reaches_backend(n, host))
			return 0;
		if (outer->ttl < HF_RETURN_TTL_MIN)
			return host;
		if (keeps_packet(host, packet))
			return ignores_packet(host, packet) ? 0 : host;
		if (w.backend[host].kind == RETURNS_FILTERED)
			return 0;
		outer->daddr = outer->saddr;
		outer->saddr = ADDRESS_OF(host);
		outer->ttl = HF_RETURNED_TTL;
		set_checksum(outer);
	}
}
