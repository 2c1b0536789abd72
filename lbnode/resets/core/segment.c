// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/resets/core/segment.h"

#include <string.h>

#include "lib/packet/tunnel.h"

uint16_t hf_segment_write(uint32_t packet[HF_SEGMENT_WORDS], const struct hf_segment *segment)
{
	const struct hf_conn_tuple *conn = segment->conn;
	const bool is_from_client = segment->backend;
	const size_t ip_length = conn->family == 4 ? sizeof(struct iphdr) : sizeof(struct ipv6hdr);
	const struct tcphdr tcp = {
		.source = is_from_client ? conn->client_port : conn->port,
		.dest = is_from_client ? conn->port : conn->client_port,
		.seq = segment->seq,
		.ack_seq = segment->ack,
		.doff = sizeof(tcp) / 4,
		.ack = !!(segment->flags & HF_TCP_ACK),
		.rst = !!(segment->flags & HF_TCP_RST),
	};
	struct hf_outer_header ip = { .protocol = IPPROTO_TCP };
	uint32_t *const words = packet + ip_length / 4;
	uint64_t sum = htons(IPPROTO_TCP + sizeof(tcp));

	for (int i = 0; i < 4; i++) {
		sum += ip.source[i] = is_from_client ? conn->client[i] : conn->vip[i];
		sum += ip.destination[i] = is_from_client ? conn->vip[i] : conn->client[i];
	}
	memcpy(words, &tcp, sizeof(tcp));
	for (size_t i = 0; i < sizeof(tcp) / 4; i++)
		sum += words[i];
	/* The checksum is the first half of a little-endian word. */
	words[offsetof(struct tcphdr, check) / 4] = hf_checksum_fold(sum);
	if (conn->family == 4)
		hf_write_ipv4((void *)packet, &ip, ip_length + sizeof(tcp));
	else
		hf_write_ipv6((void *)packet, &ip, sizeof(tcp));
	return ip_length + sizeof(tcp);
}
