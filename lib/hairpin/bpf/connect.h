/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * Gives the host's own address to a socket that connects to a service elsewhere. Linux would choose
 * the VIP itself as the source, and the connection would end when a node hands that VIP over. Such
 * a connection also needs no translation.
 */
#ifndef HF_HAIRPIN_BPF_CONNECT_H
#define HF_HAIRPIN_BPF_CONNECT_H

#include "lib/hairpin/bpf/flows.h"

/* Returns the address to which the socket must be bound, or NULL. `t` has its destination. */
HF_INLINE const __u32 *hf_find_socket_source(struct bpf_sock_addr *ctx, struct hf_tuple *t)
{
	const __u32 last_word = t->family == 4 ? t->destination[0] : t->destination[3];
	struct hf_hairpin_service service = {};
	const struct hf_hairpin_vip *vip;
	const struct bpf_sock *sk;
	const __u64 *netns;

	if (!(hf_filter_bits(last_word >> 16) & HF_FILTER_VIP))
		return NULL;
	netns = bpf_map_lookup_elem(&hairpin_netns, &(__u32){ 0 });
	sk = ctx->sk;
	/* A device or a mark may select other routes, and with them another source. */
	if (!netns || *netns != bpf_get_netns_cookie(ctx) || !sk || sk->bound_dev_if || sk->mark)
		return NULL;
	t->protocol = ctx->protocol;
	t->destination_port = ctx->user_port;
	if (!hf_find_role(t, &service) || service.role == HF_ROLE_SERVING)
		return NULL;
	vip = hf_find_vip(t->destination, t->family);
	return vip ? vip->source : NULL;
}

/* In both programs, bpf_bind() fails if the socket has a port already. */
SEC("cgroup/connect4")
int holdfast_bind4(struct bpf_sock_addr *ctx)
{
	struct hf_tuple t = { .destination = { ctx->user_ip4 }, .family = 4 };
	const __u32 *source = hf_find_socket_source(ctx, &t);
	struct sockaddr_in own = { .sin_family = HF_AF_INET };

	if (!source || ctx->sk->src_ip4)
		return 1;
	own.sin_addr.s_addr = source[0];
	bpf_bind(ctx, (struct sockaddr *)&own, sizeof(own));
	return 1;
}

SEC("cgroup/connect6")
int holdfast_bind6(struct bpf_sock_addr *ctx)
{
	struct sockaddr_in6 own = { .sin6_family = HF_AF_INET6 };
	__u32 *word = own.sin6_addr.s6_addr32;
	struct hf_tuple t = { .family = 6 };
	const __u32 *source;

	word[0] = ctx->user_ip6[0];
	word[1] = ctx->user_ip6[1];
	word[2] = ctx->user_ip6[2];
	word[3] = ctx->user_ip6[3];
	if (!word[0] && !word[1] && word[2] == bpf_htonl(0xffff))
		t = (struct hf_tuple){ .destination = { word[3] }, .family = 4 };
	else
		__builtin_memcpy(t.destination, word, sizeof(t.destination));
	source = hf_find_socket_source(ctx, &t);
	if (!source || ctx->sk->src_ip6[0] || ctx->sk->src_ip6[3])
		return 1;
	if (t.family == 4)
		word[3] = source[0];
	else
		__builtin_memcpy(word, source, sizeof(own.sin6_addr));
	bpf_bind(ctx, (struct sockaddr *)&own, sizeof(own));
	return 1;
}

#endif
