/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * Timestamp cookies put the backend's ID into TCP timestamps, which clients echo to the nodes
 * (lib/packet/cookie.h). This is the backend's half: it adds a constant to outgoing timestamps, and
 * subtracts it from their echoes. No state is needed, because the constant can be computed from the
 * connection's addresses and ports.
 *
 * Only connections whose timestamps are the kernel's plain clock, without an offset, have cookies.
 * With tcp_timestamps=2 these are all connections; otherwise the kernel adds a random offset to
 * each connection's timestamps. So nothing changes for connections that began before the sysctl was
 * set, nor in network namespaces with another value. A timestamp with an offset may look like the
 * plain clock by chance, so the socket's offset is checked as well.
 */
#ifndef HF_LBHOST_BPF_COOKIE_H
#define HF_LBHOST_BPF_COOKIE_H

#include "lbhost/bpf/decapsulate.h"
#include "lbhost/bpf/port_mapping.h"
#include "lbhost/bpf/socket.h"
#include "lib/packet/cookie.h"
#include "lib/packet/icmp.h"
#include "lib/packet/load_options.h"

/* The range around the current time in which a TCP timestamp counts as a value of the kernel's
 * clock. Pacing can put a timestamp up to HF_CLOCK_AHEAD_MS into the future. An echo older than
 * HF_CLOCK_PAST_MS needs no correction, since the kernel no longer compares it with anything. */
#define HF_CLOCK_AHEAD_MS (1U << 14)
#define HF_CLOCK_PAST_MS  (1U << 17)

/* Whether a TCP timestamp is a recent value of the kernel's clock, without a random per-connection
 * offset. Only such timestamps carry cookies. `p` is a client's packet of the connection, used to
 * look up the socket and its offset. */
HF_INLINE bool hf_is_plain_clock(void *ctx, const struct hf_packet *p, __u32 timestamp)
{
	__u32 now = bpf_ktime_get_ns() / 1000000;

	return now + HF_CLOCK_AHEAD_MS - timestamp <= HF_CLOCK_AHEAD_MS + HF_CLOCK_PAST_MS &&
	       hf_find_ts_offset_anywhere(ctx, p) <= 0;
}

/* Returns a connection's cookie: the value that is added to its TCP timestamps to encode this
 * backend's ID. `p` is a packet from the client. */
HF_INLINE __u32 hf_cookie_of(const struct hf_packet *p)
{
	return cookie.constant +
	       hf_cookie_hash(p, (struct hf_sip_key){ cookie.key[0], cookie.key[1] });
}

/* Returns zeroed per-CPU memory for the packet's TCP options. The result is never NULL, but the
 * verifier wants a check. */
HF_INLINE struct hf_tcp_options *hf_zeroed_options(void)
{
	__u32 zero = 0;
	struct hf_tcp_options *options = bpf_map_lookup_elem(&options_scratch, &zero);

	if (options)
		__builtin_memset(options, 0, sizeof(*options));
	return options;
}

/* Restores the echoed TCP timestamp (TSecr) of a client's packet, by subtracting the cookie that
 * hf_add_cookie() has added on the way out. `at` locates the packet in the frame. Not static, so
 * that the verifier checks it separately. */
__attribute__((noinline)) int hf_subtract_cookie(hf_context *ctx,
						 const struct hf_tunnel_offsets *at)
{
	struct hf_packet inner = { .l4_offset = 0 };
	struct hf_tcp_options *options = hf_zeroed_options();
	__u32 echo = 0, plain, ts_offset;
	struct tcphdr *tcp;

	if (!at || !options || at->inner > HF_INNER_OFFSET_MAX ||
	    hf_parse_inner_segment(ctx, at, &inner) != HF_PARSED_FLOW ||
	    inner.protocol != IPPROTO_TCP || !(inner.tcp_flags & HF_TCP_ACK) ||
	    !hf_is_for_vip(&inner, true) || !hf_load_tcp_options(ctx, &inner, options))
		return 0;
	ts_offset = hf_read_timestamp(options, HF_TSECR_OFFSET, &echo);
	plain = echo - hf_cookie_of(&inner);
	hf_use_service_port(&inner);
	if (!ts_offset || !hf_is_plain_clock(ctx, &inner, plain))
		return 0;
	/* The TCP header is located only here, because clang 19 would lose the bounds check of an
	 * earlier pointer. */
	tcp = hf_bytes_at(hf_l4_header(&inner, (void *)(long)ctx->data), sizeof(*tcp),
			  (void *)(long)ctx->data_end);
	if (!tcp)
		return 0;
	echo = bpf_htonl(echo);
	plain = bpf_htonl(plain);
	tcp->check = hf_checksum_replace_word(tcp->check, echo, plain, ts_offset & 1);
	hf_store_bytes(ctx, inner.l2_length + inner.l4_offset + sizeof(*tcp) + ts_offset, &plain,
		       sizeof(plain));
	return 1;
}

/* Copies the TCP options of an outgoing segment. Returns false if it has none. */
HF_INLINE bool hf_load_segment_options(struct __sk_buff *skb, const struct hf_packet *p,
				       const struct tcphdr *tcp, struct hf_tcp_options *options)
{
	__u64 length = tcp->doff * 4 - sizeof(*tcp);

	HF_OPAQUE(length);
	if (length > HF_TCP_OPTIONS_MAX)
		return false;
	HF_OPAQUE(length);
	return length >= 4 && bpf_skb_load_bytes(skb, p->l2_length + p->l4_offset + sizeof(*tcp),
						 options, length) == 0;
}

/* Writes a timestamp `ts_offset` bytes into the options of the TCP header at `l4`, and updates the
 * checksum. */
HF_INLINE void hf_set_timestamp(struct __sk_buff *skb, __u32 l4, __u32 ts_offset, __u32 old,
				__u32 new)
{
	old = bpf_htonl(old);
	new = bpf_htonl(new);
	if (bpf_skb_store_bytes(skb, l4 + sizeof(struct tcphdr) + ts_offset, &new, sizeof(new), 0))
		return;
	if (ts_offset & 1) {
		old = __builtin_bswap32(old);
		new = __builtin_bswap32(new);
	}
	/* bpf_l4_csum_replace() is safe with checksum offload: it changes nothing if the device has
	 * yet to compute the checksum. */
	bpf_l4_csum_replace(skb, l4 + offsetof(struct tcphdr, check), old, new, sizeof(new));
	hf_count(HF_HOST_COOKIES);
}

/* Adds the cookie, a value that encodes this backend's ID, to the TCP timestamp of an outgoing
 * segment from a VIP. Not static, so that the verifier checks it separately. */
__attribute__((noinline)) int hf_add_cookie(struct __sk_buff *skb)
{
	struct hf_tcp_options *options = hf_zeroed_options();
	struct hf_packet p = {};
	const struct tcphdr *tcp;
	__u32 timestamp = 0, ts_offset, addend;

	if (!options || !hf_parse_skb(skb, &p) || p.protocol != IPPROTO_TCP)
		return 0;
	tcp = hf_bytes_at(hf_l4_header(&p, (void *)(long)skb->data), sizeof(*tcp),
			  (void *)(long)skb->data_end);
	if (!tcp)
		return 0;
	p.source_port = tcp->source;
	p.destination_port = tcp->dest;
	hf_reverse_tuple(&p);
	if (!hf_is_for_vip(&p, true) || !hf_load_segment_options(skb, &p, tcp, options))
		return 0;
	ts_offset = hf_read_timestamp(options, HF_TSVAL_OFFSET, &timestamp);
	addend = hf_cookie_of(&p);
	hf_use_service_port(&p);
	if (ts_offset && hf_is_plain_clock(skb, &p, timestamp))
		hf_set_timestamp(skb, p.l2_length + p.l4_offset, ts_offset, timestamp,
				 timestamp + addend);
	return 0;
}

#endif
