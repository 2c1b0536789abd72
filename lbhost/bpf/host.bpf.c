// SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only
/*
 * This folder has what runs in a backend's kernel. Start here, and then read decapsulate.h and
 * fast_path.h.
 *
 * The backend's programs. holdfast_in (XDP) decapsulates the nodes' tunnel packets, holdfast_ports
 * (tc) steers them to their services, and holdfast_out (tc) handles outgoing packets. The other
 * programs run at sockets (sk_lookup.h, udp_reply.h), or on the loopback device (gro.h, hairpin.h).
 */
#include <linux/if_packet.h>
#include "lbhost/bpf/sk_lookup.h"
#include "lbhost/bpf/clamp.h"
#include "lbhost/bpf/fast_path.h"
#include "lbhost/bpf/gro.h"
#include "lbhost/bpf/hairpin.h"
#include "lbhost/bpf/receive.h"
#include "lib/packet/own_backend.h"

#ifndef HF_IN_TC
SEC("xdp.frags")
int holdfast_in(struct xdp_md *ctx)
{
	int verdict;

	hf_pull_headers(ctx);
	verdict = hf_run_fast_path(ctx);
	return verdict == HF_USE_SLOW_PATH ? hf_run_slow_path(ctx) : verdict;
}
#endif

HF_INLINE bool hf_needs_delivery_setup(__u8 protocol)
{
	return protocol != IPPROTO_TCP || has_seen_gue || has_steered_services;
}

/* Prepares a decapsulated packet for the host's stack. Makes the kernel verify the inner checksum,
 * steers the packet to its service's socket if needed, and for UDP stores the VIP that the reply
 * must come from. Not static, so that the verifier checks it separately. */
__attribute__((noinline)) int hf_prepare_delivery(struct __sk_buff *skb)
{
	const struct hf_host_listener *listener;
	struct hf_packet p = {};
	bool is_for_vip;

	if (!hf_parse_skb(skb, &p) || !hf_needs_delivery_setup(p.protocol))
		return 0;
	is_for_vip = hf_is_for_vip(&p, true);
	/* If the NIC has verified a checksum, it may have been that of GUE's outer UDP header. So
	 * the kernel must verify the inner one. */
	if (has_seen_gue && is_for_vip)
		bpf_csum_level(skb, BPF_CSUM_LEVEL_RESET);
	if (!hf_read_skb_ports(skb, &p))
		return 0;
	listener = hf_steer_packet(skb, &p);
	if (p.protocol == IPPROTO_UDP)
		hf_remember_udp_client(&p, is_for_vip || listener, listener);
	return 0;
}

/* The ifindex of HF_HOST_LINK, the veth to an lbnode on this same host; 0 if there is none. Only
 * the tc object file uses this variable, but the explicit initialiser gives it the same offset in
 * the XDP one (programs.c). */
__u32 host_link_ifindex = 0;

/* Enough bytes for an ICMP error with the headers that it quotes. */
#define HF_HEADERS_PULL_MAX 256

/* Pulls the headers into the skb's linear part, since some drivers leave them outside it. */
HF_INLINE void hf_pull_all_headers(struct __sk_buff *skb)
{
	if (!hf_bytes_at((void *)(long)skb->data, HF_HEADERS_PULL_MAX, (void *)(long)skb->data_end))
		bpf_skb_pull_data(skb,
				  skb->len < HF_HEADERS_PULL_MAX ? skb->len : HF_HEADERS_PULL_MAX);
}

#ifdef HF_IN_TC
/* Does the work of the XDP program holdfast_in from tc, and returns XDP's verdict. */
HF_INLINE int hf_receive_in_tc(struct __sk_buff *skb)
{
	int verdict;

	/* A frame from an lbnode on this same host is addressed to the MAC of the interface that
	 * has the backend's address, which need not be this one. Mark it as being for this host, or
	 * the stack would drop it. */
	if (host_link_ifindex &&
	    hf_has_node_link_mac((void *)(long)skb->data, ETH_ALEN, (void *)(long)skb->data_end))
		bpf_skb_change_type(skb, PACKET_HOST);
	if (hf_start_gro_split(skb))
		return XDP_REDIRECT;
	verdict = hf_run_fast_path(skb);
	if (verdict != HF_USE_SLOW_PATH)
		return verdict;
	hf_pull_all_headers(skb);
	return hf_run_slow_path(skb);
}

/* Emulates XDP_TX in tc: sends the frame out of the interface on which it arrived, or into the veth
 * if it is for an lbnode on this same host. */
HF_INLINE int hf_redirect_to_sender(struct __sk_buff *skb)
{
	__u32 ifindex = skb->ifindex;

	HF_OPAQUE(ifindex); /* else clang keeps the field's address, which the verifier refuses */
	if (!host_link_ifindex ||
	    !hf_has_node_link_mac((void *)(long)skb->data, 0, (void *)(long)skb->data_end))
		return bpf_redirect(ifindex, 0);
	if (skb->vlan_present)
		bpf_skb_vlan_pop(skb);
	return bpf_redirect(host_link_ifindex, 0);
}
#endif

SEC("tc")
int holdfast_ports(struct __sk_buff *skb)
{
#ifdef HF_IN_TC
	switch (hf_receive_in_tc(skb)) {
	case XDP_TX:
		return hf_redirect_to_sender(skb);
	case XDP_REDIRECT:
		return TC_ACT_REDIRECT;
	case XDP_DROP:
		return TC_ACT_SHOT;
	}
#else
	if (ports_are_mapped)
		hf_pull_all_headers(skb);
#endif
	if (ports_are_mapped)
		hf_map_port(skb, false);
	if (hf_needs_delivery_setup(
		    hf_peek_at_protocol((void *)(long)skb->data, (void *)(long)skb->data_end)))
		hf_prepare_delivery(skb);
	return hf_hairpin_receive(skb);
}

SEC("tc")
int holdfast_split(struct __sk_buff *skb)
{
	return hf_finish_gro_split(skb);
}

SEC("tc")
int holdfast_out(struct __sk_buff *skb)
{
	int tcp_flags;

	if (skb->mark == HF_HOST_SELFTEST_MARK) {
		skb->mark = 0;
		return bpf_redirect(skb->ifindex, BPF_F_INGRESS);
	}
	if (ports_are_mapped)
		hf_map_port(skb, true);
	tcp_flags = hf_sample_outgoing(skb);
	if (tcp_flags & (HF_TCP_SYN | HF_TCP_RST) && hf_handle_syn_reply(skb) == TC_ACT_SHOT)
		return TC_ACT_SHOT;
	if (tcp_flags & (HF_TCP_FIN | HF_TCP_RST) && has_nat_connections)
		hf_report_local_close(skb);
	if (cookie.bits)
		hf_add_cookie(skb);
	return TC_ACT_UNSPEC;
}

SEC("sk_lookup")
int holdfast_socket(struct bpf_sk_lookup *ctx)
{
	const struct hf_host_steering_key key = { HF_LOOKUP_ADDRESS(ctx, local),
						  bpf_htons(ctx->local_port), ctx->protocol };

	return hf_select_socket(ctx, bpf_map_lookup_elem(&sockets, &key));
}

/* The listening socket of lbhost's daemon, from which nodes fetch the list of this host's
 * connections. The program holdfast_list steers nodes that connect to `list_port` here. So the
 * socket need not bind that port, which stays free for the host's services. */
HF_MAP(SOCKMAP, __u64, 1) list_socket SEC(".maps");

SEC("sk_lookup")
int holdfast_list(struct bpf_sk_lookup *ctx)
{
	struct hf_host_address node, own;
	struct hf_packet p = {};
	__u32 zero = 0;

	if (ctx->protocol != IPPROTO_TCP || bpf_htons(ctx->local_port) != list_port)
		return SK_PASS;
	node = HF_LOOKUP_ADDRESS(ctx, remote);
	own = HF_LOOKUP_ADDRESS(ctx, local);
	p.family = own.family;
	__builtin_memcpy(p.destination, own.word, sizeof(own.word));
	/* Steer only connections from a node, and none to a VIP. Without --vip, VIPs are not
	 * excluded: any address on the loopback device would count as one, but the backend's own
	 * address may be there, too. */
	if (!hf_is_allowed(HF_HOST_NODE, node.word, node.family) ||
	    (has_vip_list && hf_is_for_vip(&p, true)))
		return SK_PASS;
	return hf_select_socket(ctx, bpf_map_lookup_elem(&list_socket, &zero));
}

SEC("cgroup/sendmsg4")
int holdfast_answer4(struct bpf_sock_addr *ctx)
{
	struct hf_host_client_key key = { .client = { 4, { ctx->user_ip4 } } };
	const struct hf_host_address *vip = hf_lookup_reply_source(ctx, &key, ctx->msg_src_ip4);

	if (vip)
		ctx->msg_src_ip4 = vip->word[0];
	return 1;
}

SEC("cgroup/sendmsg6")
int holdfast_answer6(struct bpf_sock_addr *ctx)
{
	struct hf_host_client_key key = { .client = { 6,
						      { ctx->user_ip6[0], ctx->user_ip6[1],
							ctx->user_ip6[2], ctx->user_ip6[3] } } };
	const struct hf_host_address *vip =
		hf_lookup_reply_source(ctx, &key, ctx->msg_src_ip6[0] || ctx->msg_src_ip6[3]);

	if (!vip)
		return 1;
	ctx->msg_src_ip6[0] = vip->word[0];
	ctx->msg_src_ip6[1] = vip->word[1];
	ctx->msg_src_ip6[2] = vip->word[2];
	ctx->msg_src_ip6[3] = vip->word[3];
	return 1;
}

char LICENSE[] SEC("license") = "Dual BSD/GPL";
