// SPDX-License-Identifier: BSD-2-Clause
/* Builds a synthetic client packet (TCP, UDP, QUIC or another protocol) for `lbctl explain`, and
 * reads the IP destination of a forwarded frame. */
#include "lbnode/control/explain_frame.h"

#include <arpa/inet.h>
#include <linux/if_ether.h>
#include <netinet/ip.h>
#include <netinet/ip6.h>
#include <netinet/tcp.h>
#include <netinet/udp.h>
#include <stdbool.h>
#include <string.h>

#include "lbnode/network/core/checksum.h"
#include "lib/packet/quic_lb.h"

#define TTL		    64
#define QUIC_SHORT_HEADER   0x40
#define OTHER_HEADER_LENGTH 8 /* for protocols other than TCP and UDP */
/* Length of the TCP timestamps option with its padding: RFC 7323, appendix A. */
#define TIMESTAMPS_LENGTH 12
/* flags, connection ID, and the minimum that follows: RFC 9001 section 5.4.2. */
#define QUIC_PAYLOAD_LENGTH (1 + HF_QUIC_ID_MAX + 20)

/* Writes an IPv4 or IPv6 header, and returns its length. */
static size_t put_ip(const Holdfast__ExplainAsk *request, uint8_t *at, size_t payload_length)
{
	struct iphdr ip = { .version = 4, .ihl = 5, .ttl = TTL, .protocol = request->protocol };
	struct ip6_hdr ip6 = { .ip6_hlim = TTL, .ip6_nxt = request->protocol };

	if (request->source.len == 4) {
		ip.tot_len = htons(sizeof(ip) + payload_length);
		ip.frag_off = htons(IP_DF);
		memcpy(&ip.saddr, request->source.data, 4);
		memcpy(&ip.daddr, request->destination.data, 4);
		ip.check = hf_checksum_of(&ip, sizeof(ip));
		memcpy(at, &ip, sizeof(ip));
		return sizeof(ip);
	}
	ip6.ip6_flow = htonl(6U << 28);
	ip6.ip6_plen = htons(payload_length);
	memcpy(&ip6.ip6_src, request->source.data, 16);
	memcpy(&ip6.ip6_dst, request->destination.data, 16);
	memcpy(at, &ip6, sizeof(ip6));
	return sizeof(ip6);
}

/* Writes a TCP timestamps option, whose echo reply field is `tsecr`. */
static void put_timestamps(uint8_t *at, uint32_t tsecr)
{
	const uint8_t head[] = { TCPOPT_NOP, TCPOPT_NOP, TCPOPT_TIMESTAMP, TCPOLEN_TIMESTAMP };

	tsecr = htonl(tsecr);
	memset(at, 0, TIMESTAMPS_LENGTH);
	memcpy(at, head, sizeof(head));
	memcpy(at + 8, &tsecr, sizeof(tsecr));
}

/* Builds the requested packet, and returns the frame's length, or 0 if the request is invalid. The
 * transport header may have a suffix: a QUIC short header if the request has a `connection_id`, or
 * the TCP timestamps option if it has an `echo`. */
size_t hf_explain_frame_make(const Holdfast__ExplainAsk *request, uint8_t *frame)
{
	struct ethhdr ethernet = { .h_proto = htons(request->source.len == 4 ? ETH_P_IP
									     : ETH_P_IPV6) };
	struct tcphdr tcp = { .source = htons(request->source_port),
			      .dest = htons(request->destination_port),
			      .doff = request->echo ? 5 + TIMESTAMPS_LENGTH / 4 : 5,
			      .syn = request->syn,
			      .ack = !request->syn,
			      .window = htons(1024) };
	struct udphdr udp = { .source = htons(request->source_port),
			      .dest = htons(request->destination_port) };
	static const uint8_t other_header[OTHER_HEADER_LENGTH];
	bool is_tcp = request->protocol == IPPROTO_TCP, is_udp = request->protocol == IPPROTO_UDP;
	size_t at = sizeof(ethernet),
	       suffix_length = request->connection_id.len ? QUIC_PAYLOAD_LENGTH
			       : request->echo		  ? TIMESTAMPS_LENGTH
							  : 0,
	       l4_length = is_tcp   ? sizeof(tcp)
			   : is_udp ? sizeof(udp)
				    : sizeof(other_header);

	if ((request->source.len != 4 && request->source.len != 16) ||
	    request->destination.len != request->source.len || request->protocol > UINT8_MAX ||
	    (request->connection_id.len &&
	     (!is_udp || request->connection_id.len > HF_QUIC_ID_MAX)) ||
	    (request->echo && !is_tcp))
		return 0;
	memcpy(frame, &ethernet, sizeof(ethernet));
	at += put_ip(request, frame + at, l4_length + suffix_length);
	udp.len = htons(l4_length + suffix_length);
	memcpy(frame + at,
	       is_tcp	? (const void *)&tcp
	       : is_udp ? (const void *)&udp
			: other_header,
	       l4_length);
	if (request->echo) {
		put_timestamps(frame + at + l4_length, request->echo);
	} else if (suffix_length) {
		memset(frame + at + l4_length, 0, suffix_length);
		frame[at + l4_length] = QUIC_SHORT_HEADER;
		memcpy(frame + at + l4_length + 1, request->connection_id.data,
		       request->connection_id.len);
	}
	return at + l4_length + suffix_length;
}

/* Copies the frame's outer IP destination, which may follow up to two VLAN tags. Returns its
 * length, 4 or 16, or 0 if the frame has none. */
size_t hf_explain_frame_destination(const uint8_t *frame, size_t length, uint8_t destination[16])
{
	size_t at = offsetof(struct ethhdr, h_proto);
	uint16_t protocol;

	for (int tags = 0; tags <= 2; tags++, at += 4) {
		if (at + 2 > length)
			return 0;
		protocol = frame[at] << 8 | frame[at + 1];
		if (protocol != ETH_P_8021Q && protocol != ETH_P_8021AD)
			break;
	}
	at += 2;
	if (protocol == ETH_P_IP && at + sizeof(struct iphdr) <= length) {
		memcpy(destination, frame + at + offsetof(struct iphdr, daddr), 4);
		return 4;
	}
	if (protocol == ETH_P_IPV6 && at + sizeof(struct ip6_hdr) <= length) {
		memcpy(destination, frame + at + offsetof(struct ip6_hdr, ip6_dst), 16);
		return 16;
	}
	return 0;
}
