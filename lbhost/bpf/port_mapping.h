/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * For services that listen on another port than the VIP's: replaces the port between the tunnel and
 * the host's network stack, and restores it on the way out. The address remains the VIP, so no
 * state is needed.
 *
 * Two tc programs do this: holdfast_ports after decapsulation, and holdfast_out before a packet
 * leaves. So code that reads packets sees the VIP's port, and code that looks for sockets calls
 * hf_use_service_port() first.
 */
#ifndef HF_LBHOST_BPF_PORT_MAPPING_H
#define HF_LBHOST_BPF_PORT_MAPPING_H

#include "lbhost/bpf/udp_reply.h"
#include "lbhost/bpf/skb_parse.h"
#include "lib/packet/icmp.h"

const volatile bool ports_are_mapped;

HF_KEYED_MAP(HASH, struct hf_host_port, __be16, 4 * HF_HOST_PORTS_MAX) ports SEC(".maps");

/* Returns the port that replaces `port` according to --port, or NULL if it is not mapped. Incoming
 * packets get the service's port; outgoing ones (`outward`) get the VIP's. */
HF_INLINE const __be16 *hf_lookup_mapped_port(const __u32 *vip, const struct hf_packet *p,
					      __be16 port, bool outward)
{
	const struct hf_host_port key = {
		.vip = hf_host_address(vip, p->family),
		.port = port,
		.outward = outward,
		.protocol = p->protocol,
	};

	return bpf_map_lookup_elem(&ports, &key);
}

/* Replaces the destination port in `p`, a client's parsed packet, with the port that the service
 * listens on, so that its socket can be found. The packet's bytes don't change. */
HF_INLINE void hf_use_service_port(struct hf_packet *p)
{
	const __be16 *port;

	if (!ports_are_mapped)
		return;
	port = hf_lookup_mapped_port(p->destination, p, p->destination_port, false);
	if (port)
		p->destination_port = *port;
}

/* The location of a port that is to be rewritten in a packet, and of the checksum that covers
 * it. */
struct hf_port_location {
	const __u32 *vip;
	__u32 port, checksum; /* offsets from the start of the frame */
	__u64 flags;	      /* flags for bpf_l4_csum_replace() */
};

/* Several ports of a VIP may lead to one UDP service. In that case, returns the port to which the
 * client has sent its last datagram, which the reply `p` must come from; else NULL. The map
 * `askers` has each UDP client's last destination. */
HF_INLINE const __be16 *hf_lookup_reply_port(const struct hf_packet *p)
{
	const struct hf_host_client_key key = { hf_host_address(p->destination, p->family),
						p->destination_port, p->source_port };
	const struct hf_udp_destination *destination = hf_growing_lookup(askers, &key);

	return destination && destination->port &&
			       hf_address_words_equal(destination->vip.word, p->source)
		       ? &destination->port
		       : NULL;
}

/* Rewrites the port at `at`, and updates the checksum. If `new_port` is NULL, the map `ports`
 * supplies it. */
HF_INLINE void hf_replace_port(struct __sk_buff *skb, const struct hf_port_location *at,
			       const struct hf_packet *p, bool outward, const __be16 *new_port)
{
	__be16 old, new;

	if (bpf_skb_load_bytes(skb, at->port, &old, sizeof(old)))
		return;
	if (!new_port)
		new_port = hf_lookup_mapped_port(at->vip, p, old, outward);
	if (!new_port)
		return;
	new = *new_port;
	if (bpf_skb_store_bytes(skb, at->port, &new, sizeof(new), 0) == 0)
		bpf_l4_csum_replace(skb, at->checksum, old, new, at->flags | sizeof(new));
}

/* Applies the port mapping to the packet that an ICMP error quotes. That packet went in the
 * opposite direction to the error. The checksum to update is the ICMP checksum. */
HF_INLINE void hf_replace_quoted_port(struct __sk_buff *skb, struct hf_packet *p, bool outward)
{
	void *data = (void *)(long)skb->data, *end = (void *)(long)skb->data_end;
	const __u32 l4 = p->l2_length + p->l4_offset;
	struct hf_packet quoted = {};
	const struct hf_icmp *icmp = hf_bytes_at(hf_l4_header(p, data), sizeof(*icmp), end);
	struct hf_port_location at = {
		.vip = outward ? quoted.destination : quoted.source,
		.checksum = l4 + offsetof(struct hf_icmp, checksum),
	};

	p->length = skb->len - p->l2_length;
	if (!icmp || hf_icmp_classify(p->family, icmp) != HF_ICMP_IS_ERROR ||
	    hf_parse_quoted(p, data, end, &quoted) != HF_PARSED_FLOW)
		return;
	at.port = quoted.l2_length + quoted.l4_offset + (outward ? sizeof(__be16) : 0);
	hf_replace_port(skb, &at, &quoted, outward, NULL);
}

/* Applies the port mapping to a TCP, UDP or ICMP packet. `outward` is true if the packet leaves
 * this host. Not static, so that the verifier checks it separately. */
__attribute__((noinline)) int hf_map_port(struct __sk_buff *skb, __u32 outward)
{
	struct hf_packet p = {};
	struct hf_port_location at;
	__u32 l4;

	if (!hf_parse_skb(skb, &p))
		return 0;
	if (hf_is_icmp(&p)) {
		hf_replace_quoted_port(skb, &p, outward);
		return 0;
	}
	if (p.protocol != IPPROTO_TCP && p.protocol != IPPROTO_UDP)
		return 0;
	l4 = p.l2_length + p.l4_offset;
	at.vip = outward ? p.source : p.destination;
	at.port = l4 + (outward ? 0 : sizeof(__be16));
	at.checksum = l4 + (p.protocol == IPPROTO_TCP ? offsetof(struct tcphdr, check)
						      : offsetof(struct udphdr, check));
	/* With this flag, a UDP checksum of 0 ("none") stays 0. */
	at.flags = p.protocol == IPPROTO_UDP ? BPF_F_MARK_MANGLED_0 : 0;
	hf_replace_port(skb, &at, &p, outward,
			outward && p.protocol == IPPROTO_UDP && hf_read_skb_ports(skb, &p)
				? hf_lookup_reply_port(&p)
				: NULL);
	return 0;
}

#endif
