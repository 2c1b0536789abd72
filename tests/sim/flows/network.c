// SPDX-License-Identifier: BSD-2-Clause
/* Carries a client's packet from host to host, until a backend keeps it. */
#include <string.h>

#include "lib/mix.h"
#include "tests/frame.h"
#include "tests/sim/flows/world.h"

#define HEADROOM  258 /* aligns the IP header */
#define HOPS_MOST 100

/* A node announces when it has had time to fetch the lists. */
static bool announces(const struct node *n)
{
	return n->state == NODE_UP && w.turn - n->since >= SECONDS(3);
}

struct node *route_tuple(uint32_t tuple)
{
	uint32_t at = hf_mix(w.router_seed + tuple) % w.node_count;

	for (uint32_t i = 0; i < w.node_count && !announces(&w.nodes[at]); i++)
		at = (at + 1) % w.node_count;
	return &w.nodes[at];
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

static uint16_t pass_node(struct node *n, struct xdp_frame *frame, uint32_t tuple)
{
	if (n->state == NODE_OFF)
		return 0;
	n->maps.services = n->pools->services;
	n->maps.slots = n->pools->pool[0].slots;
	n->maps.summary = n->pools->settled.pool[0].summary;
	return run_xdp(&n->maps, frame, digest_of(tuple), NOW);
}

uint16_t carry_packet(struct node *n, const struct packet *packet)
{
	struct xdp_frame frame;

	make_frame(&frame, packet);
	for (int hops = 0;; hops++) {
		const uint16_t host = pass_node(n, &frame, w.client[packet->client].tuple);
		struct iphdr *outer = (void *)(frame.data + ETH_HLEN);

		must(hops < HOPS_MOST, "no packet goes round in circles");
		if (hops + 1 == packet->lost_after)
			return 0;
		if (host >= BACKENDS) {
			n = &w.nodes[host - BACKENDS];
			continue;
		}
		if (!host || outer->ttl < HF_RETURN_TTL_LEAST || keeps_packet(host, packet))
			return host;
		outer->daddr = outer->saddr;
		outer->saddr = ADDRESS_OF(host);
		outer->ttl = HF_RETURNED_TTL;
		set_checksum(outer);
	}
}
