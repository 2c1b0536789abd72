/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * Services that listen on one address only, such as 127.0.0.1, and for which --port gives this
 * address. Clients are meant to reach them only by that port of the VIP, so lbhost never looks for
 * such services on its own.
 *
 * 1. holdfast_ports finds the service's socket, and keeps it in a map.
 * 2. When the kernel looks for a listening socket, it runs holdfast_socket first, which selects
 *    that socket.
 * 3. A UDP service answers from the address that it listens on. The client has not sent anything
 *    there, and packets from 127.0.0.1 can't even leave the host. So holdfast_answer4 and
 *    holdfast_answer6 replace this address with the VIP.
 *
 * Later kernels than Linux 6.18 don't let tc programs write such a map. There, holdfast_ports
 * assigns the socket to each packet instead, which Linux 6.1 refuses for sockets with SO_REUSEPORT.
 */
#ifndef HF_LBHOST_BPF_BOUND_H
#define HF_LBHOST_BPF_BOUND_H

#include "lbhost/bpf/maps.h"
#include "lbhost/bpf/segment.h"
#include "lbhost/bpf/socket.h"

#define HF_AF_INET 2

const volatile bool services_are_bound;
const volatile bool tc_keeps_sockets;
const volatile __u64 own_netns; /* the cookie of lbhost's network namespace */

/* Where the service listens. */
struct {
	__uint(type, BPF_MAP_TYPE_HASH);
	__uint(max_entries, 2 * HF_HOST_PORTS_MAX);
	__type(key, struct hf_host_bound);
	__type(value, struct hf_host_address);
} bound SEC(".maps");

/* Its socket, until it is closed. */
struct {
	__uint(type, BPF_MAP_TYPE_SOCKHASH);
	__uint(max_entries, 2 * HF_HOST_PORTS_MAX);
	__type(key, struct hf_host_bound);
	__type(value, __u64);
} sockets SEC(".maps");

/* The VIP to which a client has sent its last datagram. */
struct {
	__uint(type, BPF_MAP_TYPE_LRU_HASH);
	__uint(max_entries, HF_HOST_ASKERS_MAX);
	__type(key, struct hf_host_asker);
	__type(value, struct hf_host_address);
} askers SEC(".maps");

HF_INLINE struct bpf_sock *hf_find_listener(struct __sk_buff *skb, const struct hf_host_bound *key,
					    const struct hf_host_address *at)
{
	struct bpf_sock_tuple to = {};
	__u32 size = sizeof(to.ipv4);

	if (at->family == 4) {
		to.ipv4.daddr = at->word[0];
		to.ipv4.dport = key->port;
	} else {
		__builtin_memcpy(to.ipv6.daddr, at->word, sizeof(to.ipv6.daddr));
		to.ipv6.dport = key->port;
		size = sizeof(to.ipv6);
	}
	return key->protocol == IPPROTO_TCP
		       ? bpf_sk_lookup_tcp(skb, &to, size, BPF_F_CURRENT_NETNS, 0)
		       : bpf_sk_lookup_udp(skb, &to, size, BPF_F_CURRENT_NETNS, 0);
}

HF_INLINE void hf_keep_socket(struct __sk_buff *skb, const struct hf_host_bound *key,
			      const struct hf_host_address *at)
{
	struct bpf_sock *sk = bpf_map_lookup_elem(&sockets, key);

	if (!sk) {
		sk = hf_find_listener(skb, key, at);
		if (!sk)
			return;
		bpf_map_update_elem(&sockets, key, sk, BPF_ANY);
	}
	bpf_sk_release(sk);
}

HF_INLINE bool hf_has_connection(struct __sk_buff *skb, const struct hf_packet *p)
{
	struct bpf_sock *sk = hf_find_socket(skb, p, BPF_F_CURRENT_NETNS);
	bool has;

	if (!sk)
		return false;
	has = sk->state != BPF_TCP_LISTEN;
	bpf_sk_release(sk);
	return has;
}

HF_INLINE void hf_assign_socket(struct __sk_buff *skb, const struct hf_host_bound *key,
				const struct hf_host_address *at)
{
	struct bpf_sock *sk = hf_find_listener(skb, key, at);

	if (!sk)
		return;
	bpf_sk_assign(skb, sk, 0);
	bpf_sk_release(sk);
}

/* Replaces the VIP in `p` with the address that its TCP service listens on, if the listening socket
 * can't be found otherwise. Returns whether it did. */
HF_INLINE bool hf_enter_bound_address(struct hf_packet *p)
{
	const struct hf_host_bound key = { hf_host_address(p->destination, p->family),
					   p->destination_port, IPPROTO_TCP };
	const struct hf_host_address *at;

	if (!services_are_bound || tc_keeps_sockets || !(at = bpf_map_lookup_elem(&bound, &key)))
		return false;
	__builtin_memcpy(p->destination, at->word, sizeof(p->destination));
	return true;
}

/* Finds the socket for a packet that has the service's port already. Not static, so that the
 * verifier checks it separately. */
__attribute__((noinline)) int hf_prepare_socket(struct __sk_buff *skb)
{
	struct hf_host_asker asker = {};
	struct hf_host_bound key = {};
	const struct hf_host_address *at;
	struct hf_packet p = {};
	__be16 ports[2];

	if (!hf_read_segment(skb, &p) ||
	    bpf_skb_load_bytes(skb, p.l2_length + p.l4_offset, ports, sizeof(ports)))
		return 0;
	key.vip = hf_host_address(p.destination, p.family);
	key.port = ports[1];
	key.protocol = p.protocol;
	asker.client = hf_host_address(p.source, p.family);
	asker.port = p.source_port = ports[0];
	asker.service = p.destination_port = ports[1];
	at = bpf_map_lookup_elem(&bound, &key);
	if (at && tc_keeps_sockets)
		hf_keep_socket(skb, &key, at);
	else if (at && (p.protocol != IPPROTO_TCP || !hf_has_connection(skb, &p)))
		hf_assign_socket(skb, &key, at);
	if (at && p.protocol == IPPROTO_UDP)
		bpf_map_update_elem(&askers, &asker, &key.vip, BPF_ANY);
	else if (p.protocol == IPPROTO_UDP) /* perhaps to the service's own address */
		bpf_map_delete_elem(&askers, &asker);
	return 0;
}

HF_INLINE void hf_choose_socket(struct bpf_sk_lookup *ctx)
{
	struct hf_host_bound key = { .port = bpf_htons(ctx->local_port),
				     .protocol = ctx->protocol };
	struct bpf_sock *sk;

	if (ctx->family == HF_AF_INET) {
		key.vip.family = 4;
		key.vip.word[0] = ctx->local_ip4;
	} else {
		key.vip.family = 6;
		key.vip.word[0] = ctx->local_ip6[0];
		key.vip.word[1] = ctx->local_ip6[1];
		key.vip.word[2] = ctx->local_ip6[2];
		key.vip.word[3] = ctx->local_ip6[3];
	}
	sk = bpf_map_lookup_elem(&sockets, &key);
	if (!sk)
		return;
	bpf_sk_assign(ctx, sk, 0);
	bpf_sk_release(sk);
}

/* Returns the VIP to which the client has sent its request, or NULL. `asker` has the client's
 * address. */
HF_INLINE const struct hf_host_address *hf_find_asked(struct bpf_sock_addr *ctx,
						      struct hf_host_asker *asker)
{
	struct bpf_sock *sk = ctx->sk;

	if (!sk || bpf_get_netns_cookie(ctx) != own_netns)
		return NULL;
	asker->port = ctx->user_port;
	asker->service = bpf_htons(sk->src_port);
	return bpf_map_lookup_elem(&askers, asker);
}

#endif
