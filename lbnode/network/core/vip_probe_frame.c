// SPDX-License-Identifier: BSD-2-Clause
/* Builds the Ethernet frame of a VIP probe: a TCP reset or a UDP datagram, addressed to a VIP, that
 * tests whether a router delivers the VIP's packets. Nodes recognise it by a keyed tag in its
 * payload. */
#include "lbnode/network/core/vip_probe_frame.h"

#include <string.h>

#include "lbnode/bpf/hot/outer.h"
#include "lbnode/bpf/maps/backend_entry.h"
#include "lib/packet/flow_hash.h"

/* The maximum size of the TCP or UDP header plus the payload, in 32-bit words. */
#define SEGMENT_WORDS ((sizeof(struct tcphdr) + sizeof(struct hf_vip_probe)) / 4)

/* Writes the TCP or UDP header and the payload, as 32-bit words. Returns their length in bytes. */
static uint16_t write_segment(uint32_t out[SEGMENT_WORDS], const struct hf_packet *flow,
			      const struct hf_vip_probe *payload)
{
	const bool is_tcp = flow->protocol == IPPROTO_TCP;
	const uint16_t header_length = is_tcp ? sizeof(struct tcphdr) : sizeof(struct udphdr);
	const uint16_t length = header_length + sizeof(*payload);
	/* The checksum starts with the pseudo-header's protocol and length. Its addresses are added
	 * below. */
	uint64_t sum = htons(flow->protocol + length);
	uint16_t checksum;

	memset(out, 0, header_length);
	/* Word 0 has both ports. TCP's word 3 has the data offset and the flags, and UDP's word 1
	 * starts with the length. */
	out[0] = flow->ports;
	if (is_tcp)
		out[3] = htonl(header_length / 4 << 28 | HF_TCP_RST << 16);
	else
		out[1] = htonl(length << 16);
	memcpy(out + header_length / 4, payload, sizeof(*payload));
	for (int i = 0; i < 4; i++)
		sum += (uint64_t)flow->source[i] + flow->destination[i];
	for (int i = 0; i < length / 4; i++)
		sum += out[i];
	/* The checksum goes into the first half of TCP's word 4, or the second half of UDP's word
	 * 1. This assumes a little-endian host. */
	checksum = hf_checksum_fold(sum);
	if (is_tcp)
		out[4] = checksum;
	else /* a UDP checksum of 0 would mean "no checksum" (RFC 768) */
		out[1] |= (uint32_t)(checksum ? checksum : 0xffff) << 16;
	return length;
}

size_t hf_vip_probe_write_frame(uint8_t frame[HF_VIP_PROBE_FRAME_MAX],
				const struct hf_nexthop *router,
				const struct hf_vip_probe_packet *p, struct hf_sip_key key)
{
	const bool is_ipv4 = p->source.family == 4;
	const size_t header_length = is_ipv4 ? sizeof(struct iphdr) : sizeof(struct ipv6hdr);
	uint32_t ethernet[HF_L2_LENGTH_MAX / 4 + 1], packet[HF_VIP_PROBE_FRAME_MAX / 4];
	const size_t l2_length =
		hf_write_ethernet(ethernet, router, htons(is_ipv4 ? ETH_P_IP : ETH_P_IPV6)) -
		(void *)ethernet;
	struct hf_packet flow = {
		.source_port = htons(HF_VIP_PROBE_PORT + p->entropy % HF_VIP_PROBE_PORTS),
		.destination_port = htons(p->destination.port),
		.family = p->source.family,
		.protocol = p->destination.protocol,
	};
	struct hf_outer_header ip = { .flow_label = p->entropy & HF_FLOW_LABEL_MASK,
				      .protocol = flow.protocol };
	struct hf_vip_probe payload = p->payload;
	uint16_t length;

	for (int i = 0; i < 4; i++) {
		ip.source[i] = flow.source[i] = p->source.word[i];
		ip.destination[i] = flow.destination[i] = p->destination.address.word[i];
	}
	/* Only nodes have the key, so others can't compute this tag. */
	payload.tag = (uint32_t)hf_flow_hash(&flow, key);
	payload.is_udp = flow.protocol == IPPROTO_UDP;
	length = write_segment(packet + header_length / 4, &flow, &payload);
	if (is_ipv4)
		hf_write_ipv4((void *)packet, &ip, header_length + length);
	else
		hf_write_ipv6((void *)packet, &ip, length);
	memcpy(frame, ethernet, l2_length);
	memcpy(frame + l2_length, packet, header_length + length);
	return l2_length + header_length + length;
}

size_t hf_hint_write_frame(uint8_t frame[HF_VIP_PROBE_FRAME_MAX], const struct hf_nexthop *hop,
			   const struct hf_backend *peer, uint32_t services, struct hf_sip_key key)
{
	struct hf_vip_probe_packet hint = {
		.source = hf_backend_entry_address(peer),
		.destination = { hf_backend_entry_address(peer), HF_GUE_PORT, IPPROTO_UDP },
		.payload = { .session = services,
			     .router = HF_ROUTERS_MAX,
			     .kind = HF_VIP_PROBE_HINT },
	};

	memcpy(hint.source.word, peer->source, sizeof(hint.source.word));
	return hf_vip_probe_write_frame(frame, hop, &hint, key);
}
