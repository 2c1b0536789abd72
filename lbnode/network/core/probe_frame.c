// SPDX-License-Identifier: BSD-2-Clause
/* Builds the probe that tests whether lbhost, the agent on a backend, sends packets of unknown
 * connections back to this node. The probe is a TCP reset for a VIP, inside the backend's tunnel. A
 * backend without lbhost ignores it. */
#include "lbnode/network/core/probe_frame.h"

#include <string.h>

#include "lib/packet/returns.h"

/* The probe's source address belongs to nobody: the dummy address 192.0.0.8 (RFC 7600), or 100:: of
 * the discard prefix (RFC 6666). */
#define PROBE_SOURCE_IPV4 0xc0000008
#define PROBE_SOURCE_IPV6 0x01000000

/* Writes the inner packet, and returns its length. It is a TCP reset; struct hf_return_probe lays
 * the probe's fields over the TCP header. */
static uint16_t write_reset_packet(uint32_t *out, const struct hf_return_probe_params *params)
{
	const bool is_ipv4 = params->vip.family == 4;
	const size_t ip_length = is_ipv4 ? sizeof(struct iphdr) : sizeof(struct ipv6hdr);
	struct hf_outer_header ip = { .source = { htonl(is_ipv4 ? PROBE_SOURCE_IPV4
								: PROBE_SOURCE_IPV6) },
				      .protocol = IPPROTO_TCP };
	/* The data offset is 5 words. `node_version` is the version of the probe protocol. */
	struct hf_return_probe tcp = { .backend = params->id,
				       .secret = params->secret,
				       .offset = 5 << 4,
				       .flags = HF_TCP_RST,
				       .node_version = HF_PROBE_NODE_VERSION };
	/* The TCP checksum covers the pseudo-header and the header's non-zero fields. The loop also
	 * fills in the destination address. */
	uint64_t sum = (uint64_t)ip.source[0] + htons(IPPROTO_TCP + sizeof(tcp)) + tcp.backend +
		       tcp.secret + htons(tcp.offset << 8 | tcp.flags) +
		       htons(tcp.node_version << 8);

	for (int i = 0; i < 4; i++)
		sum += ip.destination[i] = params->vip.word[i];
	tcp.checksum = hf_checksum_fold(sum);
	if (is_ipv4)
		hf_write_ipv4((void *)out, &ip, ip_length + sizeof(tcp));
	else
		hf_write_ipv6((void *)out, &ip, sizeof(tcp));
	memcpy((void *)out + ip_length, &tcp, sizeof(tcp));
	return ip_length + sizeof(tcp);
}

/* Sets a source port that only root can bind, which shows that no ordinary user has sent the
 * probe. */
static void use_privileged_port(uint8_t *udp, uint32_t entropy)
{
	const uint16_t port = htons(HF_PRIVILEGED_PORTS - 1 - entropy % HF_PROBE_PORTS);

	memcpy(udp, &port, sizeof(port));
}

size_t hf_tunnel_frame_write(uint8_t frame[HF_PROBE_FRAME_MAX], const struct hf_backend *backend,
			     const struct hf_nexthop *nexthop, const struct hf_inner_info *inner,
			     const void *packet)
{
	const uint32_t outer_length = hf_outer_length(backend->encapsulation);
	const uint16_t type = hf_ethertype_of(backend->encapsulation, inner);
	uint32_t ethernet[HF_L2_LENGTH_MAX / 4 + 1], outer[HF_PROBE_FRAME_MAX / 4];
	const size_t l2_length = hf_write_ethernet(ethernet, nexthop, type) - (void *)ethernet;

	hf_write_outer(outer, (void *)outer + sizeof(outer), backend, backend->encapsulation, inner,
		       outer_length);
	memcpy(frame, ethernet, l2_length);
	memcpy(frame + l2_length, outer, outer_length);
	memcpy(frame + l2_length + outer_length, packet, inner->length);
	return l2_length + outer_length + inner->length;
}

size_t hf_probe_frame_write(uint8_t frame[HF_PROBE_FRAME_MAX],
			    const struct hf_return_probe_params *params)
{
	const uint8_t encapsulation = params->backend->encapsulation;
	uint32_t packet[HF_PROBE_FRAME_MAX / 4];
	const struct hf_inner_info inner = { .entropy = params->entropy,
					     .length = write_reset_packet(packet, params),
					     .family = params->vip.family,
					     .ttl = HF_RETURN_TTL };
	const size_t length =
		hf_tunnel_frame_write(frame, params->backend, params->nexthop, &inner, packet);

	/* Only GUE tunnels have a UDP header. */
	if (encapsulation == hf_as_gue(encapsulation) && !params->is_unprivileged)
		use_privileged_port(frame + length - inner.length - HF_GUE_BYTES, params->entropy);
	return length;
}
