/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * Routes by TCP cookies (lib/packet/cookie.h). A cookie is a backend's server ID, which the backend
 * encodes in its TCP timestamps, and which the client echoes. From it, a node can find the backend
 * of a flow for which it has no reliable pin (flow table entry). Start with hf_handle_cookie().
 *
 * A cookie can be wrong: the echoed timestamp may be too old to be decoded, or the connection may
 * have begun without a cookie. So its backend is only the first guess of the search
 * (HF_PROG_SEARCH). If that backend lacks the connection, it sends the packet back, and the search
 * goes on (tries.h). A backend that returns no packets can't be tried. Then the flow's owners are
 * asked first, and the last of them follows the cookie.
 */
#ifndef HF_LBNODE_BPF_COOKIE_H
#define HF_LBNODE_BPF_COOKIE_H

#include "lbnode/bpf/search/unknown.h"
#include "lib/packet/cookie.h"
#include "lib/packet/load_options.h"

/* Returns the server ID in the packet's timestamps. If there is none, returns 2^HF_COOKIE_BITS_MAX,
 * which no backend has as its ID. Not static, so that the verifier checks it only once. */
__attribute__((noinline)) __u32 hf_read_cookie(hf_context *ctx)
{
	struct hf_tcp_options options = {};
	struct hf_packet_meta *meta = hf_current_packet();
	const struct hf_cookie_format *format;
	const struct hf_service *service;
	__u32 pool, tsecr = 0;

	if (!meta)
		return 1U << HF_COOKIE_BITS_MAX;
	service = hf_service_of(meta);
	if (!service)
		return 1U << HF_COOKIE_BITS_MAX;
	pool = service->pool;
	format = bpf_map_lookup_elem(&cookie_formats, &pool);
	if (!format || !hf_load_tcp_options(ctx, &meta->packet, &options) ||
	    !hf_read_timestamp(&options, HF_TSECR_OFFSET, &tsecr))
		return 1U << HF_COOKIE_BITS_MAX;
	/* The backend's timestamp is the sum of its ID (in the top bits), a keyed hash of the flow,
	 * and the time of day. Subtract the last two. */
	return hf_cookie_id(tsecr - hf_cookie_hash(&meta->packet, format->key) -
				    (hf_clock_ms() + realtime_offset_ms),
			    format->bits);
}

/* Returns the backend that the packet's timestamps identify, or HF_NO_BACKEND. */
HF_INLINE __u16 hf_cookie_backend(hf_context *ctx, const struct hf_service *service)
{
	const struct hf_server_id key = { .pool = service->pool, .id = { hf_read_cookie(ctx) } };
	const __u32 *backend_id = hf_growing_lookup(server_ids, &key);

	return backend_id && hf_find_pool_backend(service, *backend_id) ? *backend_id
									: HF_NO_BACKEND;
}

/* Whether the flow has no pin here, and no further node can be asked. */
HF_INLINE bool hf_is_unknown_to_all_nodes(const struct hf_packet_meta *meta)
{
	const struct hf_cluster *c = hf_active_cluster();
	bool has_unreachable_peer = false;
	__u64 pin;

	if (c && meta->hops < HF_HOPS_MAX && hf_next_peer(c, meta, &has_unreachable_peer))
		return false;
	return !meta->may_have_pin || !hf_flow_find(hf_get_flow_table(), meta->flow_hash, &pin);
}

/* Gives a valid packet's flow a tentative pin for the cookie's backend. The search uses that pin,
 * and adds a last chance in case it is wrong. */
HF_INLINE void hf_pin_by_cookie(struct hf_packet_meta *meta, const struct hf_service *service)
{
	if (meta->is_filtered_out || !hf_should_continue(hf_validate_unknown(meta)))
		return;
	hf_count(HF_COUNT_COOKIES);
	hf_mark_pool_pin_range(&pin_ranges, meta->flow_hash, service->pool);
	hf_put_pin(meta->flow_hash,
		   hf_pin(meta->flow_hash, meta->cookie_backend, HF_PIN_TENTATIVE));
	meta->may_have_pin = true;
}

/* Hands a packet from another node to the search. Its cookie is read first, if the pool has
 * them. */
HF_INLINE struct hf_outcome hf_search_passed_packet(const struct hf_packet_meta *meta)
{
	const struct hf_service *service = meta->kind == HF_KIND_WHOLE ? hf_service_of(meta) : NULL;

	if (service && hf_program_for_unknown(service, &meta->packet, false) == HF_PROG_COOKIE)
		return hf_tail_call_or_drop(HF_PROG_COOKIE);
	return hf_tail_call_or_drop(HF_PROG_SEARCH);
}

/* Handles a packet of an unknown flow, in a pool whose backends use cookies. */
HF_INLINE struct hf_outcome hf_handle_cookie(hf_context *ctx)
{
	struct hf_packet_meta *meta = hf_current_packet();
	const struct hf_service *service = meta ? hf_service_of(meta) : NULL;
	const struct hf_backend *backend;

	if (!service)
		return hf_drop(HF_COUNT_DROP_INTERNAL);
	meta->cookie_backend = hf_cookie_backend(ctx, service);
	backend = hf_find_backend(meta->cookie_backend);
	if (!meta->hops)
		meta->origin = 0; /* so that hf_next_peer() skips no node */
	if (backend && !backend->return_support && hf_is_unknown_to_all_nodes(meta))
		hf_pin_by_cookie(meta, service);
	return hf_tail_call_or_drop(HF_PROG_SEARCH);
}

#endif
