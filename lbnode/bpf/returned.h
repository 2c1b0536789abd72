/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * Unwraps what backends send back (lib/packet/returns.h). Probes go to the agent, other packets to
 * the next backend to try (home.h). They are accepted only from a backend that is tried for their
 * flow. Whoever forges its address gains nothing over forging the client's.
 */
#ifndef HF_LBNODE_BPF_RETURNED_H
#define HF_LBNODE_BPF_RETURNED_H

#include "lbnode/bpf/limit.h"
#include "lbnode/bpf/meet.h"
#include "lbnode/bpf/tries.h"
#include "lib/packet/returns.h"

/* The protocol of the packet in a tunnel without private data; anything else if there is some. */
HF_INLINE __u16 hf_tunnel_holds(struct xdp_md *ctx, const struct hf_packet *p)
{
	const struct hf_gue_header *gue =
		hf_bytes_at(hf_l4(p, (void *)(long)ctx->data) + sizeof(struct udphdr), sizeof(*gue),
			    (void *)(long)ctx->data_end);

	return p->protocol == IPPROTO_UDP && gue ? bpf_ntohs(gue->version_length_protocol)
						 : p->protocol;
}

HF_INLINE bool hf_is_sent_back(struct xdp_md *ctx, const struct hf_service_table *table,
			       const struct hf_packet *p)
{
	const __u16 holds = hf_tunnel_holds(ctx, p);

	return (holds == IPPROTO_IPIP || holds == IPPROTO_IPV6) &&
	       hf_is_own(p->family == 4 ? &table->own4 : &table->own6, p);
}

/* Gives a probe to the agent, which checks its secret. */
HF_INLINE bool hf_tell_probe(struct xdp_md *ctx, const struct hf_seen *s, __u32 host)
{
	const struct hf_return_probe *at = hf_bytes_at(hf_l4(&s->packet, (void *)(long)ctx->data),
						       sizeof(*at), (void *)(long)ctx->data_end);
	const struct hf_backend *backend;
	struct hf_return_probe probe;

	if (!at)
		return false;
	probe = *at;
	backend = hf_find_backend(probe.backend);
	return backend && hf_host_print(backend->address) == host &&
	       !hf_limit(backend->address, 0, HF_LIMITED_CLAIMS) &&
	       bpf_ringbuf_output(&claims, &probe, sizeof(probe), 0) == 0;
}

/* Returns HF_GOES_ON for a probe: it is this node's own, so it is neither counted nor traced. */
HF_INLINE struct hf_outcome hf_take_sent_back(struct xdp_md *ctx)
{
	const struct hf_service_table *table = hf_services();
	struct hf_seen *s = hf_recall();
	const struct hf_packet *p;
	struct hf_flow f = { .table = table };
	__u32 host;

	if (!table || !s)
		return hf_drop(HF_COUNT_DROP_INTERNAL);
	p = &s->packet;
	host = hf_host_print(p->source);
	if (!hf_move_l2(
		    ctx, p->l2_length,
		    p->l4_offset + (p->protocol == IPPROTO_UDP ? HF_GUE_BYTES : 0),
		    bpf_htons(hf_tunnel_holds(ctx, p) == IPPROTO_IPIP ? ETH_P_IP : ETH_P_IPV6)) ||
	    hf_read_frame(ctx) != HF_PARSED_FLOW || p->protocol != IPPROTO_TCP ||
	    p->tcp_flags & HF_TCP_SYN)
		return hf_drop(HF_COUNT_DROP_TUNNEL);
	if (hf_is_return_probe(p))
		return hf_tell_probe(ctx, s, host) ? hf_go_on() : hf_drop(HF_COUNT_DROP_TUNNEL);
	f.service = hf_service_anyhow(table, p->destination, p->family, p->destination_port,
				      IPPROTO_TCP);
	if (!f.service || hf_mode_of(f.service) == HF_POOL_PINS)
		return hf_drop(HF_COUNT_DROP_TUNNEL);
	f.digest = hf_flow_digest(p);
	hf_note_flow(s, &f, p, HF_MET_FLOW);
	s->returned = host;
	return hf_hand_over(HF_IS_UNKNOWN);
}

#endif
