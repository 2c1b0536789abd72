/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * Routes by TCP cookie to backends with an old agent. A cookie is a backend's ID, encoded in its
 * TCP timestamps (search/cookie.h), and may be wrong. Normally the backend's agent, lbhost, sends
 * back any packet for which it has no connection. An old lbhost does so only if the GUE header has
 * a query with a token, which is a keyed hash that only this node can make.
 *
 * If the backend has the connection, it replies with a claim (claim.h), and the flow gets a pin
 * (flow table entry). Otherwise it sends the packet back with the token. That is a cookie return,
 * and the node then searches for the backend as it would without cookies (HF_PROG_SEARCH).
 *
 * hf_query_by_cookie() sends the query, and hf_handle_cookie_return() handles the return.
 */
#ifndef HF_LBNODE_BPF_COOKIE_RETURN_H
#define HF_LBNODE_BPF_COOKIE_RETURN_H

#include "lbnode/bpf/search/old_host/claim.h"
#include "lbnode/bpf/search/unknown.h"

/* A flow's cookie is used for HF_COOKIE_TRY_MS. If no backend has claimed the flow by then, its
 * cookie is ignored until HF_COOKIE_BACKOFF_MS have passed, because the backend may be dead. Claims
 * are rate-limited: if many silent connections resume at once, each may need several packets until
 * its claim gets through. */
#define HF_COOKIE_TRY_MS     2000
#define HF_COOKIE_BACKOFF_MS 10000

/* Returns the flow's cell in the map `tried`. Its upper half is that of the flow hash, and its
 * lower half is the time in ms at which the cookie was first used. */
HF_INLINE __u64 *hf_cookie_try_cell(const struct hf_packet_meta *meta)
{
	__u32 index = hf_tried_cell(meta->flow_hash);

	return bpf_map_lookup_elem(&tried, &index);
}

/* Whether the flow's cookie may be used: for the first time, or shortly after that. Records the
 * time of the first use. */
HF_INLINE bool hf_may_try_cookie(const struct hf_packet_meta *meta)
{
	__u64 *cell = hf_cookie_try_cell(meta), last = cell ? *(volatile __u64 *)cell : 0;
	__u32 now = hf_clock_ms(), elapsed_ms = now - (__u32)last;

	if (!cell)
		return false;
	if (last >> 32 == meta->flow_hash >> 32 && elapsed_ms < HF_COOKIE_BACKOFF_MS)
		return elapsed_ms <= HF_COOKIE_TRY_MS;
	*(volatile __u64 *)cell = (meta->flow_hash >> 32 << 32) | now;
	return true;
}

/* Makes the flow's next packets ignore the cookie, after the backend has sent one back. For that,
 * the time of first use is moved back beyond HF_COOKIE_TRY_MS. */
HF_INLINE void hf_stop_trying_cookie(const struct hf_packet_meta *meta)
{
	__u64 *cell = hf_cookie_try_cell(meta);

	if (cell)
		*(volatile __u64 *)cell = (meta->flow_hash >> 32 << 32) |
					  (__u32)(hf_clock_ms() - HF_COOKIE_TRY_MS - 1);
}

/* Sends the packet to the backend that its cookie identifies, with a token that requests a
 * reply. */
HF_INLINE struct hf_outcome hf_send_by_cookie(hf_context *ctx, const struct hf_cluster *c,
					      const struct hf_packet_meta *meta,
					      const struct hf_backend *backend)
{
	struct hf_inner_info inner = hf_inner_of(&meta->packet, meta->flow_hash);
	__u64 token = hf_token_make(c->self, hf_token_window(), meta->flow_hash,
				    (struct hf_sip_key){ c->hop_key[0].k0, c->hop_key[0].k1 });
	struct hf_gue_option option = {
		.word = { bpf_htonl(HF_ENVELOPE_VERSION << 24 | HF_ENVELOPE_COOKIE << 16), token,
			  token >> 32 },
	};

	inner.option_words = HF_QUERY_WORDS;
	return hf_transmit(ctx, &inner, backend, hf_as_gue(backend->encapsulation), &option);
}

/* Sends the packet to the cookie's backend with a query. Leaves it to the search if it is invalid,
 * if the query does not fit the MTU, or beyond the limits of time and rate. */
HF_INLINE struct hf_outcome hf_query_by_cookie(hf_context *ctx, struct hf_packet_meta *meta,
					       const struct hf_service *service,
					       const struct hf_backend *backend)
{
	const struct hf_cluster *cluster_table = hf_active_cluster();

	if (!hf_should_continue(hf_validate_unknown(meta)) ||
	    (cluster_table && (hf_max_option_words(backend, meta->packet.length) < HF_QUERY_WORDS ||
			       !hf_may_try_cookie(meta) || hf_exceeds_peer_rate())))
		return hf_tail_call_or_drop(HF_PROG_SEARCH);
	hf_count(HF_COUNT_COOKIES);
	if (cluster_table) {
		hf_account_unknown(meta, service, meta->cookie_backend);
		return hf_send_by_cookie(ctx, cluster_table, meta, backend);
	}
	/* A node without a cluster has no key for tokens. So create a tentative (guessed) pin
	 * instead. The search uses it, and names a second backend in the packet (last_chance.h). */
	hf_put_pin(meta->flow_hash,
		   hf_pin(meta->flow_hash, meta->cookie_backend, HF_PIN_TENTATIVE));
	meta->may_have_pin = true;
	return hf_tail_call_or_drop(HF_PROG_SEARCH);
}

HF_INLINE bool hf_is_cookie_return(hf_context *ctx, const struct hf_packet *p)
{
	const void *udp = hf_bytes_at(hf_l4_header(p, (void *)(long)ctx->data),
				      HF_GUE_BYTES + sizeof(struct hf_query_option),
				      (void *)(long)ctx->data_end);
	const struct hf_query_option *option = udp + HF_GUE_BYTES;

	return udp && option->version == HF_ENVELOPE_VERSION &&
	       option->kind == HF_ENVELOPE_RETURNED;
}

/* Removes the headers around a packet that a backend has sent back, and stores their token in
 * *token. Returns HF_CONTINUE or a drop. */
HF_INLINE struct hf_outcome hf_unwrap_cookie_return(hf_context *ctx, const struct hf_packet *p,
						    struct hf_token *token)
{
	const __u32 bytes = HF_GUE_BYTES + sizeof(struct hf_query_option);
	const void *udp = hf_bytes_at(hf_l4_header(p, (void *)(long)ctx->data), bytes,
				      (void *)(long)ctx->data_end);
	const struct hf_gue_header *gue = udp + sizeof(struct udphdr);
	__be16 ethertype;

	if (!udp)
		return hf_drop(HF_COUNT_DROP_ENVELOPE);
	*token = ((const struct hf_query_option *)(udp + HF_GUE_BYTES))->token;
	if (gue->version_length_protocol == bpf_htons(HF_QUERY_WORDS << 8 | IPPROTO_IPIP))
		ethertype = bpf_htons(ETH_P_IP);
	else if (gue->version_length_protocol == bpf_htons(HF_QUERY_WORDS << 8 | IPPROTO_IPV6))
		ethertype = bpf_htons(ETH_P_IPV6);
	else
		return hf_drop(HF_COUNT_DROP_ENVELOPE);
	return hf_remove_tunnel(ctx, p->l2_length, p->l4_offset + bytes, ethertype)
		       ? hf_continue()
		       : hf_drop(HF_COUNT_DROP_INTERNAL);
}

/* Handles a packet that a backend has sent back because it does not know the flow. The token proves
 * that this node sent the packet to a backend. */
HF_INLINE struct hf_outcome hf_handle_cookie_return(hf_context *ctx, struct hf_packet_meta *meta,
						    const struct hf_cluster *c)
{
	struct hf_token token = {};
	struct hf_outcome o;

	if (!c)
		return hf_drop(HF_COUNT_DROP_TUNNEL);
	o = hf_unwrap_cookie_return(ctx, &meta->packet, &token);
	if (!hf_should_continue(o))
		return o;
	if (hf_parse_current(ctx) != HF_PARSED_FLOW ||
	    !hf_classify_flow(&meta->packet, HF_KIND_WHOLE))
		return hf_drop(HF_COUNT_DROP_ENVELOPE);
	if (!hf_is_token_valid(c, &token, meta->flow_hash))
		return hf_drop(HF_COUNT_DROP_ENVELOPE_TAG);
	hf_count(HF_COUNT_COOKIES_RETURNED);
	hf_stop_trying_cookie(meta);
	return hf_tail_call_or_drop(HF_PROG_SEARCH);
}

#endif
