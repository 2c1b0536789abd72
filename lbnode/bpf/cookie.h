/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * The node's part of cookies (lib/packet/cookie.h): a packet of an unknown flow goes to the backend
 * that its TCP timestamps name, without asking another node.
 *
 * The echoed timestamp can be too old to be read, or the connection may have begun without a
 * cookie. Then it names an arbitrary backend, or none. So a backend that does not know the packet
 * sends it back, and the node handles it as it would without cookies. A backend that knows it
 * claims the flow (claim.h), so the next packets have a pin. If neither happens, the flow's cookie
 * is ignored for a while.
 *
 * A node that is alone has nobody to ask if a packet comes back. It pins the flow as a guess, and
 * names its slot's choice as the last chance.
 */
#ifndef HF_LBNODE_BPF_COOKIE_H
#define HF_LBNODE_BPF_COOKIE_H

#include "lbnode/bpf/claim.h"
#include "lbnode/bpf/unknown.h"
#include "lib/packet/cookie.h"
#include "lib/packet/load_options.h"

/* A flow's cookie is used for HF_COOKIE_TRIED_MS. If no backend has claimed the flow by then, its
 * cookie is ignored until HF_COOKIE_REST_MS have passed, because the backend may be dead. Claims
 * are rate-limited: if many silent connections resume at once, each may need several packets until
 * its claim gets through. */
#define HF_COOKIE_TRIED_MS 2000
#define HF_COOKIE_REST_MS  10000

HF_INLINE __u32 hf_clock_ms(void)
{
	return bpf_ktime_get_ns() / 1000000;
}

/* The backend's ID in the packet's timestamps; 2^HF_COOKIE_BITS_MAX if there are no timestamps. Not
 * static: the verifier looks at it once. */
__attribute__((noinline)) __u32 hf_read_cookie(struct xdp_md *ctx)
{
	struct hf_tcp_options options = {};
	struct hf_seen *s = hf_recall();
	const struct hf_cookie_format *format;
	const struct hf_service *service;
	__u32 pool, echo = 0;

	if (!s)
		return 1U << HF_COOKIE_BITS_MAX;
	service = hf_service_of(s);
	if (!service)
		return 1U << HF_COOKIE_BITS_MAX;
	pool = service->pool;
	format = bpf_map_lookup_elem(&cookie_formats, &pool);
	if (!format || !hf_load_options(ctx, &s->packet, &options) ||
	    !hf_read_timestamp(&options, HF_TSECR_AT, &echo))
		return 1U << HF_COOKIE_BITS_MAX;
	return hf_cookie_id(echo - hf_cookie_hash(&s->packet, format->key) -
				    (hf_clock_ms() + time_of_day),
			    format->bits);
}

/* The backend that the packet's timestamps name; HF_NO_BACKEND: none. */
HF_INLINE __u16 hf_cookie_backend(struct xdp_md *ctx, const struct hf_service *service)
{
	const struct hf_server_id key = { .pool = service->pool, .id = { hf_read_cookie(ctx) } };
	const __u32 *named = bpf_map_lookup_elem(&server_ids, &key);

	return named && hf_find_backend_for(service, *named) ? *named : HF_NO_BACKEND;
}

HF_INLINE __u64 *hf_find_tried(const struct hf_seen *s)
{
	__u32 cell = hf_tried_cell(s->digest);

	return bpf_map_lookup_elem(&tried, &cell);
}

/* Whether the flow's cookie may be used: for the first time, or shortly after that. */
HF_INLINE bool hf_may_try(const struct hf_seen *s)
{
	__u64 *cell = hf_find_tried(s), last = cell ? *(volatile __u64 *)cell : 0;
	__u32 now = hf_clock_ms(), age = now - (__u32)last;

	if (!cell)
		return false;
	if (last >> 32 == s->digest >> 32 && age < HF_COOKIE_REST_MS)
		return age <= HF_COOKIE_TRIED_MS;
	*(volatile __u64 *)cell = (s->digest >> 32 << 32) | now;
	return true;
}

/* The packet has come back, so the cookie is ignored for the flow's next ones. */
HF_INLINE void hf_try_no_more(const struct hf_seen *s)
{
	__u64 *cell = hf_find_tried(s);

	if (cell)
		*(volatile __u64 *)cell =
			(s->digest >> 32 << 32) | (__u32)(hf_clock_ms() - HF_COOKIE_TRIED_MS - 1);
}

/* Sends the packet to the backend that it names, and asks that backend to answer. */
HF_INLINE struct hf_outcome hf_send_by_cookie(struct xdp_md *ctx, const struct hf_cluster *c,
					      const struct hf_seen *s,
					      const struct hf_backend *backend, __u8 encapsulation)
{
	struct hf_inner inner = hf_inner_of(&s->packet, s->digest);
	__u64 token = hf_token(c->self, hf_token_window(), s->digest,
			       (struct hf_key){ c->hop_key[0].k0, c->hop_key[0].k1 });
	struct hf_option option = {
		.word = { bpf_htonl(HF_ENVELOPE_VERSION << 24 | HF_ENVELOPE_COOKIE << 16), token,
			  token >> 32 },
	};

	inner.option_words = HF_ASKING_WORDS;
	return hf_transmit(ctx, &inner, backend, encapsulation, &option);
}

/* On a node that is alone: pins the flow to the backend that its cookie names, as a guess. */
HF_INLINE struct hf_outcome hf_guess_by_cookie(struct hf_seen *s, __u16 id)
{
	__u64 pin = hf_pin(s->digest, id, HF_PIN_ADOPTED);

	if (hf_insert_pin(s->digest, pin) == HF_INSERTED_NOT)
		hf_squeeze_in(s->digest, pin);
	s->may_have_pin = true;
	return hf_hand_over(HF_IS_UNKNOWN);
}

/* Handles a packet of an unknown flow, of a pool whose backends have cookies. */
HF_INLINE struct hf_outcome hf_take_cookie(struct xdp_md *ctx)
{
	const struct hf_cluster *c = hf_members();
	struct hf_seen *s = hf_recall();
	const struct hf_service *service = s ? hf_service_of(s) : NULL;
	const struct hf_backend *backend;
	__u8 encapsulation;
	__u16 id;

	if (!service)
		return hf_drop(HF_COUNT_DROP_INTERNAL);
	id = hf_cookie_backend(ctx, service);
	backend = hf_find_backend(id);
	if (!backend || !hf_goes_on(hf_check_unknown(s)))
		return hf_hand_over(HF_IS_UNKNOWN);
	encapsulation = hf_is_over_ipv4(backend->encapsulation) ? HF_ENCAP_GUE_OVER_IPV4
								: HF_ENCAP_GUE_OVER_IPV6;
	if (c && (hf_room_for_option(backend, encapsulation, s->packet.length) < HF_ASKING_WORDS ||
		  !hf_may_try(s) || hf_limit_node()))
		return hf_hand_over(HF_IS_UNKNOWN);
	hf_count(HF_COUNT_COOKIES);
	if (!c)
		return hf_guess_by_cookie(s, id);
	hf_account_unknown(s, service, id);
	return hf_send_by_cookie(ctx, c, s, backend, encapsulation);
}

/* Removes the headers around a packet that a backend has sent back. Returns HF_GOES_ON or a
 * drop. */
HF_INLINE struct hf_outcome hf_unwrap_returned(struct xdp_md *ctx, const struct hf_packet *p,
					       struct hf_token *token)
{
	const __u32 bytes = HF_GUE_BYTES + sizeof(struct hf_asking_option);
	const void *udp =
		hf_bytes_at(hf_l4(p, (void *)(long)ctx->data), bytes, (void *)(long)ctx->data_end);
	const struct hf_gue_header *gue = udp + sizeof(struct udphdr);
	__be16 holds;

	if (!udp)
		return hf_drop(HF_COUNT_DROP_ENVELOPE);
	*token = ((const struct hf_asking_option *)(udp + HF_GUE_BYTES))->token;
	if (gue->version_length_protocol == bpf_htons(HF_ASKING_WORDS << 8 | IPPROTO_IPIP))
		holds = bpf_htons(ETH_P_IP);
	else if (gue->version_length_protocol == bpf_htons(HF_ASKING_WORDS << 8 | IPPROTO_IPV6))
		holds = bpf_htons(ETH_P_IPV6);
	else
		return hf_drop(HF_COUNT_DROP_ENVELOPE);
	return hf_move_l2(ctx, p->l2_length, p->l4_offset + bytes, holds)
		       ? hf_go_on()
		       : hf_drop(HF_COUNT_DROP_INTERNAL);
}

/* Handles a packet that a backend has sent back because it does not know the flow. The token proves
 * that this node sent the packet to a backend. */
HF_INLINE struct hf_outcome hf_take_returned(struct xdp_md *ctx, struct hf_seen *s,
					     const struct hf_cluster *c)
{
	struct hf_token token = {};
	struct hf_outcome o;

	if (!c)
		return hf_drop(HF_COUNT_DROP_TUNNEL);
	o = hf_unwrap_returned(ctx, &s->packet, &token);
	if (!hf_goes_on(o))
		return o;
	if (hf_read_frame(ctx) != HF_PARSED_FLOW || !hf_find_flow(&s->packet, HF_MET_FLOW))
		return hf_drop(HF_COUNT_DROP_ENVELOPE);
	if (!hf_token_is_good(c, &token, s->digest))
		return hf_drop(HF_COUNT_DROP_ENVELOPE_TAG);
	hf_count(HF_COUNT_COOKIES_RETURNED);
	hf_try_no_more(s);
	return hf_hand_over(HF_IS_UNKNOWN);
}

#endif
