/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/* The backend's part of returns and their probes (lib/packet/returns.h). */
#ifndef HF_LBHOST_BPF_SEND_BACK_H
#define HF_LBHOST_BPF_SEND_BACK_H

#include "lbhost/bpf/decapsulate.h"
#include "lbhost/bpf/ports.h"
#include "lib/packet/returns.h"
#include "lib/packet/tunnel.h"

/* Written by the agent: where it lists connections, and until when it counts as running, in ns of
 * CLOCK_MONOTONIC. */
__u64 agent_runs_until;
__be16 list_port;

/* What the SYN-ACKs have shown. */
bool has_visible_sockets, has_hidden_sockets;

/* Notes whether the connection that the SYN-ACK `p` opens can be found by its packets. It can't if
 * it is in another namespace, behind NAT, or bound to a device. A SYN cookie has no socket yet. */
HF_INLINE void hf_note_socket(struct __sk_buff *skb, const struct hf_packet *p)
{
	const __be16 *mapped =
		ports_are_mapped ? hf_find_port(p->source, p->family, p->source_port, false) : NULL;
	const __be16 port = mapped ? *mapped : p->source_port;
	const struct bpf_sock *sk = skb->sk;
	__u32 differs;

	if (skb->ingress_ifindex)
		has_hidden_sockets = true;
	if (!sk || sk->state != BPF_TCP_NEW_SYN_RECV)
		return;
	differs = p->family == 4 ? sk->src_ip4 ^ p->source[0] : 0;
	HF_OPAQUE(differs); /* the verifier needs each field to be read by itself */
	differs |= p->family == 6 ? sk->src_ip6[3] ^ p->source[3] : 0;
	if (differs || sk->bound_dev_if || sk->src_port != bpf_ntohs(port))
		has_hidden_sockets = true;
	else if (!has_visible_sockets)
		has_visible_sockets = true;
}

/* Fills in the answer if the inner packet is a probe, and returns whether it is. */
HF_INLINE bool hf_answer_probe(struct xdp_md *ctx, const struct hf_tunnel_at *at)
{
	const __u32 l4 = at->inner + (at->protocol == IPPROTO_IPIP ? sizeof(struct iphdr)
								   : sizeof(struct ipv6hdr));
	struct hf_return_probe *probe = hf_bytes_at(hf_behind((void *)(long)ctx->data, l4),
						    sizeof(*probe), (void *)(long)ctx->data_end);

	if (!probe || probe->zero || probe->flags != HF_TCP_RST || at->end != l4 + sizeof(*probe))
		return false;
	probe->list_port = bpf_ktime_get_ns() < agent_runs_until ? list_port : 0;
	probe->sockets = has_hidden_sockets    ? HF_SOCKETS_HIDDEN
			 : has_visible_sockets ? HF_SOCKETS_VISIBLE
					       : HF_SOCKETS_UNKNOWN;
	return true;
}

enum hf_return_when { HF_KEEP_IT, HF_RETURN_IF_UNKNOWN, HF_RETURN_PROBE };

/* Returns what the node wants, as an enum hf_return_when. Not static, so that the verifier checks
 * it separately. */
__attribute__((noinline)) int hf_read_ttl(struct xdp_md *ctx, const struct hf_tunnel_at *at,
					  __u32 family)
{
	const __u8 *ip = at ? hf_bytes_at(hf_behind((void *)(long)ctx->data, at->outer),
					  sizeof(struct iphdr), (void *)(long)ctx->data_end)
			    : NULL;

	if (!ip ||
	    ip[family == 4 ? offsetof(struct iphdr, ttl) : offsetof(struct ipv6hdr, hop_limit)] <
		    HF_RETURN_TTL_LEAST)
		return HF_KEEP_IT;
	return hf_answer_probe(ctx, at) ? HF_RETURN_PROBE : HF_RETURN_IF_UNKNOWN;
}

HF_INLINE void hf_turn_ipv4(struct iphdr *ip, const struct hf_packet *outer)
{
	const __be16 before = *(__be16 *)&ip->ttl;

	ip->ttl = HF_TUNNEL_TTL;
	ip->check = hf_checksum_replace(ip->check, before, *(__be16 *)&ip->ttl);
	ip->saddr = outer->destination[0];
	ip->daddr = outer->source[0];
}

HF_INLINE void hf_turn_ipv6(struct ipv6hdr *ip, const struct hf_packet *outer)
{
	ip->hop_limit = HF_TUNNEL_TTL;
	for (int i = 0; i < 4; i++) {
		ip->saddr.s6_addr32[i] = outer->destination[i];
		ip->daddr.s6_addr32[i] = outer->source[i];
	}
}

/* Not static, as above. */
__attribute__((noinline)) int hf_send_back(struct xdp_md *ctx, const struct hf_packet *outer)
{
	void *data = (void *)(long)ctx->data, *end = (void *)(long)ctx->data_end, *ip;
	struct udphdr *udp;

	if (!outer || !(ip = hf_bytes_at(hf_l3(outer, data), sizeof(struct ipv6hdr), end)))
		return hf_drop(HF_HOST_DROP_INTERNAL);
	if (outer->family == 4)
		hf_turn_ipv4(ip, outer);
	else
		hf_turn_ipv6(ip, outer);
	udp = hf_bytes_at(hf_l4(outer, data), sizeof(*udp), end);
	if (udp && outer->protocol == IPPROTO_UDP)
		udp->dest = bpf_htons(HF_GUE_PORT);
	return hf_swap_macs(ctx) ? XDP_TX : hf_drop(HF_HOST_DROP_INTERNAL);
}

#endif
