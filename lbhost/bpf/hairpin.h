/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/* lbhost's part of the hairpin (lib/hairpin/hairpin.h): it knows where this host's servers listen,
 * and treats their local clients like those that come by a tunnel. */
#ifndef HF_LBHOST_BPF_HAIRPIN_H
#define HF_LBHOST_BPF_HAIRPIN_H

#include "lbhost/bpf/port_mapping.h"
#include "lbhost/bpf/sk_lookup.h"
#include "lib/hairpin/bpf/connect.h"
#include "lib/hairpin/bpf/receive.h"
#include "lib/hairpin/bpf/send.h"

HF_INLINE struct hf_own_server hf_find_own_server(struct __sk_buff *skb, const struct hf_tuple *t)
{
	const struct hf_host_port mapping = { .vip = hf_host_address(t->destination, t->family),
					      .port = t->destination_port,
					      .protocol = t->protocol };
	const __be16 *mapped = ports_are_mapped ? bpf_map_lookup_elem(&ports, &mapping) : NULL;
	const __be16 port = mapped ? *mapped : t->destination_port;
	const struct hf_host_steering_key steered = { mapping.vip, port, t->protocol };
	const struct hf_host_listener *listener =
		has_steered_services ? bpf_map_lookup_elem(&bound, &steered) : NULL;
	struct hf_tuple to = *t;

	to.destination_port = listener ? listener->port : port;
	if (listener)
		__builtin_memcpy(to.destination, listener->address.word, sizeof(to.destination));
	/* The host's NAT may yet lead a container's packet to a server that has no socket here. */
	return (struct hf_own_server){ to.destination_port,
				       !hf_is_from_container(skb) &&
					       hf_match_socket(skb, &to) == HF_NO_SOCKET };
}

/* Steers a local client's packet to its socket, and remembers from which address a UDP server must
 * answer it. */
__attribute__((noinline)) int hf_prepare_local_delivery(struct __sk_buff *skb)
{
	const struct hf_host_listener *listener;
	struct hf_packet p = {};

	if (!hf_parse_skb(skb, &p) || !hf_read_skb_ports(skb, &p))
		return 0;
	listener = hf_steer_packet(skb, &p);
	if (p.protocol == IPPROTO_UDP)
		hf_remember_udp_client(&p, listener || hf_find_vip(p.destination, p.family),
				       listener);
	return 0;
}

/* Whether a datagram has the port of a UDP service. If it is not for a VIP, a former client's entry
 * must not give the answer a VIP as its source. */
HF_INLINE bool hf_has_service_port(struct __sk_buff *skb)
{
	const __u32 l3 = skb->protocol == bpf_htons(ETH_P_IP) ? sizeof(struct iphdr)
							      : sizeof(struct ipv6hdr);
	const struct udphdr *udp = hf_bytes_at((void *)(long)skb->data + ETH_HLEN + l3,
					       sizeof(*udp), (void *)(long)skb->data_end);

	return udp && hf_filter_bits(udp->dest) & HF_FILTER_UDP_PORT;
}

SEC("tc")
int holdfast_local(struct __sk_buff *skb)
{
	const struct hf_filter_match match = hf_match_filter(skb);
	const bool is_udp = match.protocol == IPPROTO_UDP || match.protocol == IPPROTO_FRAGMENT;
	const int verdict = hf_hairpin_send(skb, match);

	if (verdict == TC_ACT_UNSPEC &&
	    (match.destination & HF_FILTER_VIP ? is_udp || has_steered_services
					       : is_udp && hf_has_service_port(skb)))
		hf_prepare_local_delivery(skb);
	return verdict;
}

#endif
