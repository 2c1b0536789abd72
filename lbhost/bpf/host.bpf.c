// SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only
/* The backend's programs. holdfast_in (XDP) handles incoming packets, holdfast_out (tc) outgoing
 * ones. holdfast_ports (tc) changes the ports of incoming packets if services listen on other ports
 * than the VIPs'. The last three are for services that listen on one address only (bound.h). */
#include "lbhost/bpf/bound.h"
#include "lbhost/bpf/clamp.h"
#include "lbhost/bpf/receive.h"

SEC("xdp.frags")
int holdfast_in(struct xdp_md *ctx)
{
	hf_pull_headers(ctx);
	return hf_decapsulate(ctx);
}

#define HF_QUOTING_MAX 256 /* bytes: enough for an ICMP error with the headers that it quotes */

SEC("tc")
int holdfast_ports(struct __sk_buff *skb)
{
	/* Some drivers leave headers outside the skb's linear part. */
	if (!hf_bytes_at((void *)(long)skb->data, HF_QUOTING_MAX, (void *)(long)skb->data_end))
		bpf_skb_pull_data(skb, skb->len < HF_QUOTING_MAX ? skb->len : HF_QUOTING_MAX);
	if (ports_are_mapped)
		hf_map_port(skb, false);
	if (services_are_bound)
		hf_prepare_socket(skb);
	return TC_ACT_UNSPEC;
}

SEC("tc")
int holdfast_out(struct __sk_buff *skb)
{
	if (ports_are_mapped)
		hf_map_port(skb, true);
	hf_clamp(skb);
	if (cookie.bits)
		hf_give_cookie(skb);
	return TC_ACT_UNSPEC; /* other filters run, too */
}

SEC("sk_lookup")
int holdfast_socket(struct bpf_sk_lookup *ctx)
{
	hf_choose_socket(ctx);
	return SK_PASS;
}

SEC("cgroup/sendmsg4")
int holdfast_answer4(struct bpf_sock_addr *ctx)
{
	struct hf_host_asker asker = { .client = { 4, { ctx->user_ip4 } } };
	const struct hf_host_address *vip = hf_find_asked(ctx, &asker);

	if (vip)
		ctx->msg_src_ip4 = vip->word[0];
	return 1;
}

SEC("cgroup/sendmsg6")
int holdfast_answer6(struct bpf_sock_addr *ctx)
{
	struct hf_host_asker asker = { .client = { 6,
						   { ctx->user_ip6[0], ctx->user_ip6[1],
						     ctx->user_ip6[2], ctx->user_ip6[3] } } };
	const struct hf_host_address *vip = hf_find_asked(ctx, &asker);

	if (!vip)
		return 1;
	ctx->msg_src_ip6[0] = vip->word[0];
	ctx->msg_src_ip6[1] = vip->word[1];
	ctx->msg_src_ip6[2] = vip->word[2];
	ctx->msg_src_ip6[3] = vip->word[3];
	return 1;
}

char LICENSE[] SEC("license") = "Dual BSD/GPL";
