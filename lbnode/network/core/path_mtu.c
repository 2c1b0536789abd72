// SPDX-License-Identifier: BSD-2-Clause
/* Parses and validates ICMP "fragmentation needed" and ICMPv6 "packet too big" errors (reports)
 * that quote one of this node's tunnel packets or pings. A report about a tunnel packet has three
 * layers: the outer ICMP packet, the quoted tunnel packet (GUE or IPIP), and the client's packet
 * inside that. */
#include "lbnode/network/core/path_mtu.h"

#include <arpa/inet.h>
#include <string.h>

#include "lbnode/network/core/checksum.h"
#include "lib/packet/icmp.h"

#define MIN_IPV6_LINK_MTU 1280

/* Parses the message's outer packet, and returns whether it is valid. A raw socket delivers ICMP
 * with its IPv4 header and an unverified checksum. It delivers ICMPv6 without an IP header, and the
 * kernel has verified the checksum. */
static bool parse_icmp_packet(uint32_t family, void *start, void *end, struct hf_packet *outer)
{
	size_t length = (char *)end - (char *)start;

	if (family == 4)
		return hf_parse_ipv4(outer, start, end, length) == HF_PARSED_OTHER &&
		       outer->protocol == IPPROTO_ICMP &&
		       hf_checksum_of(hf_l4_header(outer, start),
				      outer->length - outer->l4_offset) == 0;
	outer->family = 6;
	outer->length = length;
	return true;
}

/* Returns the MTU in a "too big" error, raised to the minimum that tunnels need, and rounded down
 * to a multiple of 4. Returns 0 if the message is of another type or not credible: no IPv6 path is
 * below IPv6's minimum (RFC 8201 section 4). */
static uint32_t reported_mtu(uint32_t family, const struct hf_icmp *icmp)
{
	uint32_t mtu = ntohs(icmp->mtu), min = HF_PATH_MTU_MIN_IPV4;

	if (family == 6) {
		/* In ICMPv6 the MTU has 32 bits, and `rest` is their upper half. */
		if (icmp->type != HF_ICMP6_TOO_BIG || icmp->rest || mtu < MIN_IPV6_LINK_MTU)
			return 0;
		min = HF_PATH_MTU_MIN_IPV6;
	} else if (icmp->type != HF_ICMP4_UNREACHABLE || icmp->code != HF_ICMP4_TOO_BIG_CODE) {
		return 0;
	}
	return !mtu ? 0 : mtu < min ? min : mtu & ~3U;
}

/* Parses the message's outer packet into *outer. Returns the MTU that it reports, or 0 if it
 * reports none. */
static uint32_t parse_report_header(uint32_t family, void *start, void *end,
				    struct hf_packet *outer)
{
	const struct hf_icmp *icmp;

	if ((char *)end - (char *)start > UINT16_MAX ||
	    !parse_icmp_packet(family, start, end, outer))
		return 0;
	icmp = hf_l4_header(outer, start);
	return (void *)(icmp + 1) > end ? 0 : reported_mtu(family, icmp);
}

/* Whether the quoted packet can be one of a tunnel: UDP (for GUE), or IPv4 or IPv6 in IP. */
static bool is_tunnel(enum hf_parsed parsed, const struct hf_packet *quoted)
{
	if (parsed == HF_PARSED_FLOW)
		return quoted->protocol == IPPROTO_UDP;
	return parsed == HF_PARSED_OTHER &&
	       (quoted->protocol == IPPROTO_IPIP || quoted->protocol == IPPROTO_IPV6);
}

/* Returns a quoted packet's length according to its IP header, or 0 if that header is truncated. */
static uint32_t quoted_packet_length(const struct hf_packet *quoted, void *start, const void *end)
{
	const struct ipv6hdr *ip6 = hf_bytes_at(hf_l3_header(quoted, start), sizeof(*ip6), end);
	const struct iphdr *ip = hf_bytes_at(hf_l3_header(quoted, start), sizeof(*ip), end);

	if (quoted->family == 4)
		return ip ? ntohs(ip->tot_len) : 0;
	return ip6 ? ntohs(ip6->payload_len) + sizeof(*ip6) : 0;
}

/* Parses the client's packet, which is inside the quoted tunnel packet. */
static bool parse_inner_flow(const struct hf_packet *quoted, void *message, void *end,
			     struct hf_packet *flow)
{
	struct hf_packet wrapper = { .family = quoted->protocol == IPPROTO_IPV6 ? 6 : 4 };
	uint8_t *start = hf_l4_header(quoted, message);

	if (quoted->protocol == IPPROTO_UDP) {
		uint8_t *gue = hf_bytes_at(start + sizeof(struct udphdr), 4, end);

		if (!gue)
			return false;
		/* GUE's second byte is the inner protocol, and the low 5 bits of its first byte are
		 * the length of its options, in words. */
		wrapper.family = gue[1] == IPPROTO_IPV6 ? 6 : 4;
		start = gue + 4 + (gue[0] & 0x1f) * 4;
	}
	/* hf_parse_quoted() parses the packet after an ICMP header. To reuse it, pretend that such
	 * a header precedes the client's packet, in a message that extends to `end`. */
	start -= sizeof(struct hf_icmp);
	wrapper.length = (uint8_t *)end - start;
	return hf_parse_quoted(&wrapper, start, end, flow) == HF_PARSED_FLOW;
}

/* Parses a report about a tunnel packet. Returns false if it is not plausible, or if the client's
 * flow inside can't be read. */
bool hf_path_mtu_parse_report(uint32_t family, const void *message, size_t length,
			      const struct hf_address *receiver, struct hf_path_mtu_report *report)
{
	void *start = (void *)message, *end = (char *)start + length;
	struct hf_packet outer = { 0 }, quoted = { 0 }, flow = { 0 };
	uint32_t mtu = parse_report_header(family, start, end, &outer);

	/* The report must quote a tunnel packet whose source is the report's own destination: this
	 * node. */
	if (!mtu || !is_tunnel(hf_parse_quoted(&outer, start, end, &quoted), &quoted) ||
	    memcmp(quoted.source, family == 4 ? outer.destination : receiver->word,
		   sizeof(quoted.source)) != 0)
		return false;
	quoted.family = family;
	/* The quoted packet must really exceed the reported MTU. */
	if (quoted_packet_length(&quoted, start, end) <= mtu ||
	    !parse_inner_flow(&quoted, start, end, &flow))
		return false;
	*report = (struct hf_path_mtu_report){
		.source.family = family,
		.destination.family = family,
		.gue_port = quoted.protocol == IPPROTO_UDP ? ntohs(quoted.destination_port) : 0,
		.mtu = mtu,
		.flow = flow,
	};
	memcpy(report->source.word, quoted.source, sizeof(quoted.source));
	memcpy(report->destination.word, quoted.destination, sizeof(quoted.destination));
	return true;
}

/* Parses a report about a ping, and copies the first `ping_length` bytes of the quoted ping.
 * Returns the reported MTU, or 0 if the message is no such report. */
uint16_t hf_path_mtu_parse_ping_report(uint32_t family, const void *message, size_t length,
				       void *ping, size_t ping_length)
{
	void *start = (void *)message, *end = (char *)start + length;
	struct hf_packet outer = { 0 }, quoted = { 0 };
	uint32_t mtu = parse_report_header(family, start, end, &outer);
	const void *found;

	if (!mtu || hf_parse_quoted(&outer, start, end, &quoted) != HF_PARSED_OTHER ||
	    quoted.protocol != (family == 4 ? IPPROTO_ICMP : IPPROTO_ICMPV6))
		return 0;
	found = hf_bytes_at(hf_l4_header(&quoted, start), ping_length, end);
	if (!found)
		return 0;
	memcpy(ping, found, ping_length);
	return mtu;
}
