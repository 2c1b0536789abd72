/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * Makes UDP replies come from the VIP. A UDP service that is not bound to a VIP replies from
 * another address, which its client does not know. So the map `askers` stores the destination of
 * each client's last datagram to a VIP. The sendmsg programs holdfast_answer4 and holdfast_answer6
 * make that VIP the source of the reply.
 */
#ifndef HF_LBHOST_BPF_UDP_REPLY_H
#define HF_LBHOST_BPF_UDP_REPLY_H

#include "lbhost/bpf/maps.h"
#include "lib/packet/growing.h"

const volatile __u64 own_netns_cookie; /* the kernel's cookie (ID) of lbhost's network namespace */

/* The VIP to which a UDP client has sent its last datagram, and from which replies must therefore
 * come. */
struct hf_udp_destination {
	struct hf_host_address vip;
	__be16 port; /* the VIP's port, if several ports lead to the same service; else 0 */
	__u16 is_bound_elsewhere; /* the service listens only on an address other than the VIP */
};

HF_GROWING_MAP(askers, LRU_HASH, 0, struct hf_host_client_key, struct hf_udp_destination, 4096);

/* Stores the VIP to which a client has sent the datagram `p` in the map `askers`, so that replies
 * can come from that VIP. `listener` is where the datagram is steered (sk_lookup.h), or NULL. The
 * map is written only on a change, since that takes a lock. */
HF_INLINE void hf_remember_udp_client(const struct hf_packet *p, bool is_for_vip,
				      const struct hf_host_listener *listener)
{
	const struct hf_host_client_key key = { hf_host_address(p->source, p->family),
						p->source_port,
						listener ? listener->port : p->destination_port };
	const struct hf_udp_destination *stored = hf_growing_lookup(askers, &key);
	const struct hf_udp_destination current = {
		hf_host_address(p->destination, p->family),
		key.service_port == p->destination_port ? 0 : p->destination_port,
		listener ? listener->is_bound_elsewhere : 0,
	};

	/* The client now sends to a non-VIP address, so forget its VIP. */
	if (!is_for_vip && stored)
		hf_growing_delete(askers, &key);
	else if (is_for_vip && (!stored || stored->port != current.port ||
				!hf_address_words_equal(stored->vip.word, current.vip.word)))
		hf_growing_update(askers, &key, &current);
}

/* Returns the VIP that a UDP reply must come from, or NULL to leave the source alone. The caller
 * fills in the client's address in `key`. `has_source` is true if the service has chosen a source
 * address itself. */
HF_INLINE const struct hf_host_address *
hf_lookup_reply_source(struct bpf_sock_addr *ctx, struct hf_host_client_key *key, bool has_source)
{
	struct bpf_sock *sk = ctx->sk;
	const struct hf_udp_destination *destination;

	if (!sk || bpf_get_netns_cookie(ctx) != own_netns_cookie)
		return NULL;
	key->client_port = ctx->user_port;
	key->service_port = bpf_htons(sk->src_port);
	destination = hf_growing_lookup(askers, key);
	return destination && (destination->is_bound_elsewhere || !has_source) ? &destination->vip
									       : NULL;
}

#endif
