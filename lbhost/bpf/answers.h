/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * A UDP service that is not bound to a VIP answers from another address, which its client does not
 * know. So each client's last datagram to a VIP is noted, and holdfast_answer4 and holdfast_answer6
 * make that VIP the answer's source.
 */
#ifndef HF_LBHOST_BPF_ANSWERS_H
#define HF_LBHOST_BPF_ANSWERS_H

#include "lbhost/bpf/maps.h"
#include "lib/packet/growing.h"

const volatile __u64 own_netns; /* the cookie of lbhost's network namespace */

struct hf_asked {
	struct hf_host_address vip;
	__be16 port;	/* the VIP's, if the service has several; else 0 */
	__u16 is_bound; /* the service listens on another address only */
};

HF_GROWING_MAP(askers, LRU_HASH, 0, struct hf_host_asker, struct hf_asked, 4096);

/* `place`: where the service listens, or NULL. Most datagrams change nothing, and take no lock. */
HF_INLINE void hf_note_asker(const struct hf_packet *p, bool is_for_vip,
			     const struct hf_host_listener *place)
{
	const struct hf_host_asker asker = { hf_host_address(p->source, p->family), p->source_port,
					     place ? place->port : p->destination_port };
	const struct hf_asked *last = hf_growing_lookup(askers, &asker);
	const struct hf_asked now = {
		hf_host_address(p->destination, p->family),
		asker.service == p->destination_port ? 0 : p->destination_port,
		place ? place->is_bound_elsewhere : 0,
	};

	if (!is_for_vip && last) /* now it asks the host's own address */
		hf_growing_delete(askers, &asker);
	else if (is_for_vip && (!last || last->port != now.port ||
				!hf_is_same_address(last->vip.word, now.vip.word)))
		hf_growing_update(askers, &asker, &now);
}

/* Returns the VIP that an answer must come from, or NULL. `asker` has the client's address.
 * `has_source`: the service has chosen one. */
HF_INLINE const struct hf_host_address *hf_find_asked(struct bpf_sock_addr *ctx,
						      struct hf_host_asker *asker, bool has_source)
{
	struct bpf_sock *sk = ctx->sk;
	const struct hf_asked *asked;

	if (!sk || bpf_get_netns_cookie(ctx) != own_netns)
		return NULL;
	asker->port = ctx->user_port;
	asker->service = bpf_htons(sk->src_port);
	asked = hf_growing_lookup(askers, asker);
	return asked && (asked->is_bound || !has_source) ? &asked->vip : NULL;
}

#endif
