// SPDX-License-Identifier: BSD-2-Clause
/* Parses the first bytes of an outgoing frame that the data plane has sampled, for `lbctl clients`.
 * Finds the client, the service, and the backend if the packet is in a tunnel. */
#include "lbnode/control/core/sampled_packet.h"

#include <string.h>

#include "lbnode/bpf/maps/service_table.h"
#include "lib/packet/summary_parse.h"

/* Copies bytes of the sample, or returns false if it is too short. The parser that is shared with
 * the BPF programs (hf_summary_*) reads its input through this function. */
HF_INLINE bool hf_summary_load(const void *frame, __u32 at, void *to, __u32 length)
{
	const struct hf_sample *sample = frame;

	if (at + length > sample->length || at + length > sizeof(sample->head))
		return false;
	memcpy(to, sample->head + at, length);
	return true;
}

static struct hf_address address_of(const __u32 words[4], __u8 family)
{
	struct hf_address address = { .family = family };

	memcpy(address.word, words, hf_address_length(family));
	return address;
}

/* Parses the IP header at the parser's position. Returns the packet's length, or 0 if there is no
 * IP header. Sets *has_l4 to whether the transport header follows; only a datagram's first fragment
 * has one. */
static uint32_t read_ip(const struct hf_sample *sample, struct hf_summary_parser *parser,
			bool is_ipv6, bool *has_l4)
{
	const uint32_t start = parser->at;

	parser->packet.family = 0;
	*has_l4 = hf_summary_parse_ip(sample, parser, is_ipv6);
	/* `parser->at` is now the end of the IP header. `parser->rest` is the number of bytes that
	 * follow it in the whole packet, of which the sample may have only a part. */
	return parser->packet.family ? parser->at - start + parser->rest : 0;
}

/* Fills *packet with the sampled packet's client, service, length and tunnel destination, and with
 * whether it begins a connection. Returns true if the packet goes to a backend. Returns false if it
 * goes to another node, or can't be parsed. */
bool hf_sample_parse(const struct hf_sample *sample, const struct hf_service_table *services,
		     struct hf_sampled_packet *packet)
{
	/* `is_tunnel` only makes hf_summary_unwrap() read UDP as a GUE tunnel on any port. It can
	 * be set in advance, since that function is called only for a tunnel's packet. */
	struct hf_summary_parser parser = { .is_tunnel = true };
	const struct hf_packet *headers = &parser.packet;
	const __be16 ethertype = hf_summary_ethertype(sample, &parser.at);
	bool has_l4;

	/* A packet that is passed to another node without a tunnel header has a private EtherType
	 * (HF_BARE_ETHERTYPE). */
	if (ethertype != bpf_htons(ETH_P_IP) && ethertype != bpf_htons(ETH_P_IPV6))
		return false;
	*packet = (struct hf_sampled_packet){ .is_new_connection = sample->is_new_flow };
	packet->bytes = read_ip(sample, &parser, ethertype == bpf_htons(ETH_P_IPV6), &has_l4);
	/* If the destination is not a VIP, this is a tunnel's outer header, and the client's packet
	 * is inside. */
	if (packet->bytes && !hf_is_vip(services, headers->destination, headers->family)) {
		const uint8_t inner_protocol = hf_summary_unwrap(sample, &parser);

		/* `parser.summary` has what the parser found besides addresses and ports, such as
		 * the kind of tunnel. A "second chance" tunnel passes a packet of an unknown flow
		 * to another node, which may know the flow. That node samples the packet again. */
		if (!inner_protocol || parser.summary.tunnel == HF_SUMMARY_SECOND_CHANCE)
			return false;
		packet->tunnel_end = address_of(headers->destination, headers->family);
		packet->bytes = read_ip(sample, &parser, inner_protocol == IPPROTO_IPV6, &has_l4);
	}
	if (!packet->bytes)
		return false;
	/* The argument `false` is `is_quoted`: the packet is not quoted in an ICMP error, so the
	 * parser reads the TCP flags, too. */
	if (has_l4)
		hf_summary_parse_l4(sample, &parser, false);
	if (headers->protocol == IPPROTO_TCP)
		packet->is_new_connection =
			(parser.summary.tcp_flags & (HF_TCP_SYN | HF_TCP_ACK)) == HF_TCP_SYN;
	packet->client = address_of(headers->source, headers->family);
	packet->service = hf_service_find(services, headers);
	return true;
}
