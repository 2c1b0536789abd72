/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * Sends a packet of a flow that this node does not know to the target that the search (search.h)
 * has chosen: a backend, or another node (a peer) that may know the flow. Start with
 * hf_send_to_target().
 *
 * A packet for a peer travels in an envelope, a GUE header with authenticated private data. That
 * counts the hops between nodes, and names the origin, the node that got the packet from the
 * router.
 */
#ifndef HF_LBNODE_BPF_TARGET_H
#define HF_LBNODE_BPF_TARGET_H

#include "lbnode/bpf/hot/balance.h"
#include "lbnode/bpf/other/fragment.h"
#include "lbnode/bpf/search/last_chance/option.h"
#include "lib/packet/envelope.h"

/* Where a packet goes. */
struct hf_target {
	__u16 peer;    /* the node's index in the cluster table; 0: the packet goes to a backend */
	__u16 backend; /* the backend's id */
	bool is_guess; /* no node knows whether this backend has the flow */
	bool is_pool_scan;   /* an unlikely backend, so the packet does not count as its traffic */
	bool is_last_resort; /* the search has found no backend that has the flow */
	bool origin_wants_back; /* the origin wants the packet back if no node knows the flow */
	/* Outer TTL; 0: the default. HF_RETURN_TTL requests a backend to return the packet if it
	 * lacks the connection. It shows a peer that backends have done so already. */
	__u8 ttl;
};

/* Returns the envelope flags that describe this kind of packet. */
HF_INLINE __u8 hf_envelope_flags(const struct hf_packet_meta *meta)
{
	switch (meta->kind) {
	case HF_KIND_ICMP_ERROR:
		return HF_ENVELOPE_ICMP;
	case HF_KIND_FIRST_FRAGMENT:
	case HF_KIND_LATER_FRAGMENT:
		return HF_ENVELOPE_FRAGMENT;
	default:
		return 0;
	}
}

/* Like hf_inner_of(), but gives all fragments of a datagram the same outer headers, so that they
 * stay in order. */
HF_INLINE struct hf_inner_info hf_inner_of_meta(const struct hf_packet_meta *meta)
{
	return hf_inner_of(&meta->packet, meta->kind == HF_KIND_FIRST_FRAGMENT ? meta->datagram_key
									       : meta->flow_hash);
}

/* Records where a first fragment goes, so that the datagram's other fragments follow it: to the
 * node `peer`, or to the backend `id`. If `ttl` is not 0, that backend may return the fragments, so
 * it is also recorded in the flow history, against which returns are checked. Not static, so that
 * the verifier checks it only once. */
__attribute__((noinline)) int hf_record_first_fragment(__u16 peer, __u16 id, __u8 ttl)
{
	const struct hf_packet_meta *meta = hf_current_packet();
	const struct hf_backend *tried;

	if (!meta)
		return 0;
	hf_store_datagram(meta,
			  (struct hf_datagram_entry){ .backend = id, .peer = peer, .ttl = ttl });
	if (ttl && (tried = hf_find_backend(id)))
		hf_history_add(meta->datagram_key, hf_address_hash(tried->address));
	return 0;
}

/*
 * Whether a packet that is too big for an envelope goes to a node on the same link without one.
 * Normally its sender would get an ICMP "too big" error instead. That is no solution in two cases:
 *
 * - Backends without a tunnel have no agent that makes clients send smaller packets.
 * - The error goes to the MAC address from which the frame came. If that is a backend or a node,
 *   the error never reaches the client.
 */
HF_INLINE bool hf_must_omit_envelope(const struct hf_backend *node,
				     const struct hf_packet_meta *meta)
{
	return (has_direct_backends ||
		(has_backends_on_link && (meta->was_returned || meta->hops))) &&
	       node->is_on_link &&
	       hf_max_option_words(node, meta->packet.length) < HF_ENVELOPE_WORDS;
}

/* Passes the packet to another node, in an envelope if possible. */
HF_INLINE struct hf_outcome hf_send_to_peer(hf_context *ctx, const struct hf_cluster *c,
					    const struct hf_packet_meta *meta,
					    const struct hf_target *to)
{
	const struct hf_backend *node = &c->peer[to->peer & (HF_MAX_PEERS - 1)];
	struct hf_inner_info inner = hf_inner_of_meta(meta);
	struct hf_gue_option option = {};
	struct hf_envelope envelope = {
		.version = HF_ENVELOPE_VERSION,
		.kind = HF_ENVELOPE_SECOND_CHANCE,
		.hops = meta->hops,
		.flags = hf_envelope_flags(meta),
		.origin = bpf_htonl(meta->origin),
		.epoch = bpf_htonl((c->epoch & ~HF_ENVELOPE_SEND_BACK) |
				   (to->origin_wants_back ? HF_ENVELOPE_SEND_BACK : 0)),
	};
	struct hf_sip_key key = { c->hop_key[0].k0, c->hop_key[0].k1 };
	__u64 tag = hf_envelope_tag(&envelope, meta->flow_hash, key);

	envelope.tag[0] = tag;
	envelope.tag[1] = tag >> 32;
	__builtin_memcpy(&option, &envelope, sizeof(envelope));
	inner.option_words = HF_ENVELOPE_WORDS;
	inner.ttl = to->ttl;
	if (meta->kind == HF_KIND_FIRST_FRAGMENT)
		hf_record_first_fragment(to->peer, HF_NO_BACKEND, 0);
	hf_count(meta->hops ? HF_COUNT_ENVELOPES_SENT_ON : HF_COUNT_SECOND_CHANCES);
	if (hf_must_omit_envelope(node, meta)) {
		/* The EtherType marks such a packet and carries its hop count. HF_ENCAP_DIRECT_IPV4
		 * means no outer header, whatever the packet's family. */
		inner.option_words = 0;
		inner.ethertype = bpf_htons(HF_BARE_ETHERTYPE + meta->hops);
		return hf_transmit(ctx, &inner, node, HF_ENCAP_DIRECT_IPV4, NULL);
	}
	return hf_transmit(ctx, &inner, node,
			   c->own_family == 4 ? HF_ENCAP_GUE_OVER_IPV4 : HF_ENCAP_GUE_OVER_IPV6,
			   &option);
}

/* Counts the packet as traffic of the backend, and of the service unless it was counted before a
 * backend returned it. */
HF_INLINE void hf_account_unknown(const struct hf_packet_meta *meta,
				  const struct hf_service *service, __u16 backend)
{
	const struct hf_flow f = { .packet = &meta->packet };

	if (!meta->was_returned)
		hf_account_to_service(service->id, &f);
	hf_account_to_backend(backend, &f);
	if (meta->kind == HF_KIND_ICMP_ERROR)
		hf_count(HF_COUNT_ICMP_ERRORS);
}

HF_INLINE struct hf_outcome hf_send_to_backend(hf_context *ctx, const struct hf_packet_meta *meta,
					       const struct hf_target *to)
{
	struct hf_inner_info inner = hf_inner_of_meta(meta);
	const struct hf_backend *backend = hf_find_backend(to->backend);
	const struct hf_service *service = hf_service_of(meta);
	struct hf_gue_option option = {};
	__u8 encapsulation;

	if (!backend)
		return meta->kind == HF_KIND_WHOLE && service ? hf_reject_or_drop(ctx, service)
							      : hf_drop(HF_COUNT_DROP_NO_BACKEND);
	if (service && !to->is_pool_scan)
		hf_account_unknown(meta, service, to->backend);
	if (service && to->is_last_resort && meta->kind == HF_KIND_WHOLE &&
	    hf_wants_reports(service, HF_REPORT_DENIED))
		hf_report_segment(ctx, service->pool, to->backend, false);
	if (meta->kind == HF_KIND_FIRST_FRAGMENT)
		hf_record_first_fragment(0, to->backend, to->ttl);
	encapsulation = backend->encapsulation;
	inner.ttl = to->ttl;
	/* Add a last chance: the address of a second backend, to which this one forwards the packet
	 * if it lacks the connection. That needs GUE. */
	if (to->is_guess)
		inner.option_words = hf_put_last_chance(&option, meta, backend, to->backend);
	if (inner.option_words)
		encapsulation = hf_as_gue(encapsulation);
	return hf_transmit(ctx, &inner, backend, encapsulation, &option);
}

/* Sends the packet to a node or backend. If this returns HF_PROG_TOO_BIG, the packet is
 * unchanged. */
HF_INLINE struct hf_outcome hf_send_to_target(hf_context *ctx, const struct hf_cluster *c,
					      const struct hf_packet_meta *meta,
					      const struct hf_target *to)
{
	return to->peer && c ? hf_send_to_peer(ctx, c, meta, to)
			     : hf_send_to_backend(ctx, meta, to);
}

#endif
