/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/* Returns packets to the node. By the outer TTL, a node asks this backend to send a packet back if
 * it lacks the packet's connection. Nodes also send probes, whose replies say what this backend
 * supports (lib/packet/returns.h). */
#ifndef HF_LBHOST_BPF_RETURNS_H
#define HF_LBHOST_BPF_RETURNS_H

#include "lbhost/bpf/conntrack.h"
#include "lbhost/bpf/decapsulate.h"
#include "lbhost/bpf/port_mapping.h"
#include "lib/packet/returns.h"
#include "lib/packet/tunnel.h"

/* lbhost's daemon writes these for the replies to nodes' probes. `agent_alive_until` is the time
 * until which the daemon counts as running, in ns of CLOCK_MONOTONIC. `ticket` is a random secret
 * that a node must present to fetch the list of this host's connections. `list_port` is the TCP
 * port that serves that list. */
__u64 agent_alive_until;
__u32 ticket;
__be16 list_port;
__u8 report_bits; /* enum hf_report_bits: the host's health, sent in replies to probes */

/* For each VIP and port: whether a BPF socket lookup can find the service's connections (visible)
 * or not (hidden), as bits of enum hf_socket_visibility. This is learnt from outgoing SYN-ACKs. */
HF_KEYED_MAP(HASH, struct hf_host_port, __u32, HF_HOST_SERVICES_MAX) services SEC(".maps");

__u32 overall_visibility; /* the visibility bits of all entries in `services`, ORed together */
__u8 service_changes;
/* Report all services as invisible to socket lookups: set with --netns, or if a hidden one does not
 * fit into `services`. */
bool all_sockets_hidden;

/* Returns an enum hf_socket_visibility: whether a socket lookup for later packets will find the
 * connection that `syn_ack` opens. It won't (hidden) if the socket is bound to a device, or if the
 * SYN-ACK was forwarded from elsewhere without NAT. A SYN cookie has no socket yet, so its result
 * is unknown. Not static, so that it has a stack frame of its own. */
__attribute__((noinline)) int hf_classify_visibility(struct __sk_buff *skb,
						     const struct hf_packet *syn_ack)
{
	const struct bpf_sock *sk = skb->sk;
	struct hf_packet p;
	struct nf_conn *ct;
	__u32 differs;

	if (!syn_ack)
		return HF_SOCKETS_UNKNOWN;
	p = *syn_ack;
	hf_reverse_tuple(&p);
	hf_use_service_port(&p);
	if ((ct = hf_lookup_nat_entry(skb, true, &p))) {
		bpf_ct_release(ct);
		if (!has_nat_connections)
			has_nat_connections = true;
		return HF_SOCKETS_VISIBLE;
	}
	if (skb->ingress_ifindex)
		return HF_SOCKETS_HIDDEN;
	if (!sk || sk->state != BPF_TCP_NEW_SYN_RECV)
		return HF_SOCKETS_UNKNOWN;
	differs = p.family == 4 ? sk->src_ip4 ^ p.destination[0] : 0;
	HF_OPAQUE(differs); /* the verifier needs each field to be read by itself */
	differs |= p.family == 6 ? sk->src_ip6[3] ^ p.destination[3] : 0;
	return differs || sk->bound_dev_if || sk->src_port != bpf_ntohs(p.destination_port)
		       ? HF_SOCKETS_HIDDEN
		       : HF_SOCKETS_VISIBLE;
}

/* Records in the map `services` whether a socket lookup can find the connection that the outgoing
 * SYN-ACK `p` opens. */
HF_INLINE void hf_update_visibility(struct __sk_buff *skb, const struct hf_packet *p)
{
	const struct hf_host_port key = { .vip = hf_host_address(p->source, p->family),
					  .port = p->source_port };
	const __u32 *known = bpf_map_lookup_elem(&services, &key);
	const __u32 old_bits = known ? *known : 0,
		    new_bits = old_bits | hf_classify_visibility(skb, p);

	if (new_bits == old_bits)
		return;
	if (bpf_map_update_elem(&services, &key, &new_bits, BPF_ANY)) {
		if (all_sockets_hidden || !(new_bits & HF_SOCKETS_HIDDEN))
			return;
		all_sockets_hidden = true;
	}
	overall_visibility |= new_bits;
	service_changes++;
}

/* If the inner packet is a node's probe, which asks what this backend supports, overwrites it with
 * the reply and returns true. */
HF_INLINE bool hf_fill_probe_reply(hf_context *ctx, const struct hf_tunnel_offsets *at)
{
	struct hf_return_probe *probe =
		hf_find_return_probe(hf_bounded_offset((void *)(long)ctx->data, at->inner),
				     at->inner_protocol, (void *)(long)ctx->data_end);
	const __u32 header =
		at->inner_protocol == IPPROTO_IPIP ? sizeof(struct iphdr) : sizeof(struct ipv6hdr);

	if (!probe || at->end != at->inner + header + sizeof(*probe))
		return false;
	/* Offer the port of the connection list only while lbhost's daemon runs. */
	probe->list_port = bpf_ktime_get_ns() < agent_alive_until ? list_port : 0;
	probe->sockets = all_sockets_hidden || overall_visibility & HF_SOCKETS_HIDDEN
				 ? HF_SOCKETS_HIDDEN
				 : overall_visibility;
	probe->offset |= report_bits;
	probe->changes = service_changes;
	probe->host_version = HF_LBHOST_VERSION;
	probe->ticket = ticket;
	hf_renew_lease();
	return true;
}

enum hf_return_mode { HF_RETURN_NEVER, HF_RETURN_IF_UNKNOWN, HF_RETURN_PROBE };

/* Returns an enum hf_return_mode: whether the node, by a special outer TTL, asks for the packet
 * back if its connection is unknown here. If the packet is a probe, also writes the reply into it.
 * Not static, so that the verifier checks it separately. */
__attribute__((noinline)) int hf_read_return_mode(hf_context *ctx,
						  const struct hf_tunnel_offsets *at, __u32 family)
{
	if (!at || !hf_has_return_ttl(hf_bounded_offset((void *)(long)ctx->data, at->outer), family,
				      (void *)(long)ctx->data_end))
		return HF_RETURN_NEVER;
	return hf_fill_probe_reply(ctx, at) ? HF_RETURN_PROBE : HF_RETURN_IF_UNKNOWN;
}

HF_INLINE void hf_reverse_ipv4(struct iphdr *ip, const struct hf_packet *outer)
{
	const __be16 before = *(__be16 *)&ip->ttl;

	ip->ttl = HF_RETURNED_TTL;
	ip->check = hf_checksum_replace(ip->check, before, *(__be16 *)&ip->ttl);
	ip->saddr = outer->destination[0];
	ip->daddr = outer->source[0];
}

HF_INLINE void hf_reverse_ipv6(struct ipv6hdr *ip, const struct hf_packet *outer)
{
	ip->hop_limit = HF_RETURNED_TTL;
	for (int i = 0; i < 4; i++) {
		ip->saddr.s6_addr32[i] = outer->destination[i];
		ip->daddr.s6_addr32[i] = outer->source[i];
	}
}

/* Sends a tunnel packet back to its sender, and returns XDP's verdict. Not static, so that the
 * verifier checks it separately. */
__attribute__((noinline)) int hf_return_to_node(hf_context *ctx, const struct hf_packet *outer)
{
	void *data = (void *)(long)ctx->data, *end = (void *)(long)ctx->data_end, *ip;
	struct udphdr *udp;

	if (!outer || !(ip = hf_bytes_at(hf_l3_header(outer, data), sizeof(struct ipv6hdr), end)))
		return hf_drop(HF_HOST_DROP_INTERNAL);
	if (outer->family == 4)
		hf_reverse_ipv4(ip, outer);
	else
		hf_reverse_ipv6(ip, outer);
	udp = hf_bytes_at(hf_l4_header(outer, data), sizeof(*udp), end);
	if (udp && outer->protocol == IPPROTO_UDP)
		udp->dest = bpf_htons(HF_GUE_PORT);
	return hf_swap_macs(ctx) ? XDP_TX : hf_drop(HF_HOST_DROP_INTERNAL);
}

/*
 * Sends the reply to a node's probe. Its last field is `ticket`, the secret for fetching this
 * host's connection list. Any local user of a node can send a GUE probe from an unprivileged port,
 * as lbnode does with spare probes. For such a port, the UDP length is shortened to exclude the
 * ticket: a node's data plane still reads it, but a UDP socket never gets it.
 */
HF_INLINE int hf_return_probe_reply(hf_context *ctx, const struct hf_packet *outer)
{
	struct udphdr *udp = hf_bytes_at(hf_l4_header(outer, (void *)(long)ctx->data), sizeof(*udp),
					 (void *)(long)ctx->data_end);

	if (udp && outer->protocol == IPPROTO_UDP && bpf_ntohs(udp->source) >= HF_PRIVILEGED_PORTS)
		udp->len = bpf_htons(outer->length - outer->l4_offset - sizeof(ticket));
	return hf_return_to_node(ctx, outer);
}

#endif
