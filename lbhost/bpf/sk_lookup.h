/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * Steers packets to a listening socket that the kernel's own lookup would miss: that of a service
 * which listens on one address only, such as 127.0.0.1, or to which several ports of one VIP lead.
 * Clients are meant to reach such a service only as --port says, so lbhost never looks for these
 * services on its own.
 *
 * The tc program holdfast_ports finds the socket, and stores it in the map `sockets`. When the
 * kernel looks for a listening socket, it first runs the sk_lookup program holdfast_socket, which
 * selects the stored socket.
 *
 * Kernels after Linux 6.18 don't let tc programs write that map, so the agent (lbhost's daemon)
 * writes it (lbhost/dataplane/service_sockets.h). While the socket is not in the map,
 * holdfast_ports assigns it to each packet. Linux 6.1 refuses the assignment for sockets with
 * SO_REUSEPORT, and reassembly and NAT undo it.
 */
#ifndef HF_LBHOST_BPF_SK_LOOKUP_H
#define HF_LBHOST_BPF_SK_LOOKUP_H

#include "lbhost/bpf/skb_parse.h"
#include "lbhost/bpf/socket.h"
#include "lib/packet/tuple.h"

const volatile bool has_steered_services;
const volatile bool tc_can_store_sockets;

HF_KEYED_MAP(HASH, struct hf_host_steering_key, struct hf_host_listener, 2 * HF_HOST_PORTS_MAX)
bound SEC(".maps");

/* Caches the listening socket for each VIP and port whose packets are steered to a socket (the keys
 * of the map `bound`). The kernel removes an entry when its socket is closed. */
HF_KEYED_MAP(SOCKHASH, struct hf_host_steering_key, __u64, 2 * HF_HOST_PORTS_MAX)
sockets SEC(".maps");

HF_INLINE struct bpf_sock *hf_find_listener(struct __sk_buff *skb,
					    const struct hf_host_listener *listener, __u8 protocol)
{
	struct bpf_sock_tuple tuple = {};
	__u32 size = sizeof(tuple.ipv4);

	if (listener->address.family == 4) {
		tuple.ipv4.daddr = listener->address.word[0];
		tuple.ipv4.dport = listener->port;
	} else {
		__builtin_memcpy(tuple.ipv6.daddr, listener->address.word,
				 sizeof(tuple.ipv6.daddr));
		tuple.ipv6.dport = listener->port;
		size = sizeof(tuple.ipv6);
	}
	return protocol == IPPROTO_TCP
		       ? bpf_sk_lookup_tcp(skb, &tuple, size, BPF_F_CURRENT_NETNS, 0)
		       : bpf_sk_lookup_udp(skb, &tuple, size, BPF_F_CURRENT_NETNS, 0);
}

HF_INLINE bool hf_has_connection(struct __sk_buff *skb, const struct hf_packet *p)
{
	struct bpf_sock *sk = hf_find_socket(skb, p, BPF_F_CURRENT_NETNS);
	bool is_connected;

	if (!sk)
		return false;
	is_connected = sk->state != BPF_TCP_LISTEN;
	bpf_sk_release(sk);
	return is_connected;
}

/* Makes sure that the packet reaches the socket that listens at `listener`: stores the socket in
 * the map or, failing that, assigns it to the packet. */
HF_INLINE void hf_steer_to_listener(struct __sk_buff *skb, const struct hf_packet *p,
				    const struct hf_host_steering_key *key,
				    const struct hf_host_listener *listener)
{
	struct bpf_sock *sk = bpf_map_lookup_elem(&sockets, key);

	if (sk) {
		bpf_sk_release(sk);
		return;
	}
	if (p->protocol == IPPROTO_TCP && hf_has_connection(skb, p))
		return;
	sk = hf_find_listener(skb, listener, p->protocol);
	if (!sk)
		return;
	if (!tc_can_store_sockets || bpf_map_update_elem(&sockets, key, sk, BPF_ANY))
		bpf_sk_assign(skb, sk, 0);
	bpf_sk_release(sk);
}

/* Steers the packet to its service's socket, if the kernel's own lookup would miss that socket; the
 * map `bound` lists such services. The destination port of `p` must already be mapped to the
 * service's. Returns where the service listens, or NULL if the packet needs no steering. */
HF_INLINE const struct hf_host_listener *hf_steer_packet(struct __sk_buff *skb,
							 const struct hf_packet *p)
{
	const struct hf_host_steering_key key = { hf_host_address(p->destination, p->family),
						  p->destination_port, p->protocol };
	const struct hf_host_listener *listener =
		has_steered_services ? bpf_map_lookup_elem(&bound, &key) : NULL;

	if (listener)
		hf_steer_to_listener(skb, p, &key, listener);
	return listener;
}

/* Reads the `local` or `remote` address of a struct bpf_sk_lookup. The verifier needs each word to
 * be read by itself. */
#define HF_LOOKUP_ADDRESS(ctx, end)                                                    \
	((ctx)->family == HF_AF_INET                                                   \
		 ? (struct hf_host_address){ 4, { hf_opaque_word((ctx)->end##_ip4) } } \
		 : (struct hf_host_address){ 6,                                        \
					     { hf_opaque_word((ctx)->end##_ip6[0]),    \
					       hf_opaque_word((ctx)->end##_ip6[1]),    \
					       hf_opaque_word((ctx)->end##_ip6[2]),    \
					       hf_opaque_word((ctx)->end##_ip6[3]) } })

/* Makes `sk`, unless it is NULL, the result of the kernel's socket lookup, and releases the
 * reference to it. */
HF_INLINE int hf_select_socket(struct bpf_sk_lookup *ctx, struct bpf_sock *sk)
{
	if (sk) {
		bpf_sk_assign(ctx, sk, 0);
		bpf_sk_release(sk);
	}
	return SK_PASS;
}

#endif
