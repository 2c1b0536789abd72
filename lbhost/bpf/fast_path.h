/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * The fast path. It decapsulates packets with plain headers from the middle of this host's flows,
 * and passes packets that have no tunnel. It leaves all other packets, unchanged and not counted,
 * to the slow path in receive.h.
 *
 * The packets of a flow arrive in bursts, and all map lookups have the same result for them. So
 * each CPU caches the flows that it has decapsulated, until the next jiffy. If the node wants
 * packets of unknown connections returned, a TCP packet hits the cache only if it begins exactly
 * where the last one ended, since its client may have opened another connection from the same port.
 * If this host has just closed the connection, it is right that it replies with a reset.
 */
#ifndef HF_LBHOST_BPF_FAST_PATH_H
#define HF_LBHOST_BPF_FAST_PATH_H

#include "lbhost/bpf/last_chance.h"
#include "lib/packet/plain.h"
#include "lib/packet/returns.h"

#define HF_FLOW_CACHE_ENTRIES	512
#define HF_TUNNEL_CACHE_ENTRIES 64
/* Returned in place of an XDP verdict: the fast path can't handle the packet. */
#define HF_USE_SLOW_PATH XDP_ABORTED

/* An entry of the per-CPU flow cache: a flow whose packets passed all checks in this jiffy, so that
 * its next packets can skip the map lookups. */
struct hf_cached_flow {
	__u64 outer[4], inner[4]; /* source and destination address of each header */
	/* The flow's ports, protocol and address families, packed into one word with the flag
	 * `wants_return` (the node wants the packet back if this host lacks its connection). */
	__u64 other_fields;
	__u64 jiffy;	     /* when the flow was checked; 0: the checks failed */
	__u32 next_sequence; /* TCP sequence number at which the last packet ended */
};

HF_MAP(PERCPU_ARRAY, struct hf_cached_flow, HF_FLOW_CACHE_ENTRIES) flow_cache SEC(".maps");

/* An entry of the per-CPU tunnel cache. It records that the outer addresses lead from an allowed
 * node to this host, and that `vip` is a VIP. Many flows share this result. */
struct hf_cached_tunnel {
	__u64 outer[4], vip[2];
	__u64 families;
	__u64 jiffy; /* when the addresses were checked; 0: the checks failed */
};

HF_MAP(PERCPU_ARRAY, struct hf_cached_tunnel, HF_TUNNEL_CACHE_ENTRIES) tunnel_cache SEC(".maps");

/* Copies of the parsed headers, to pass by pointer to functions that are not inlined. Passing the
 * originals would force them out of registers. The copies live in a map because the BPF stack is
 * too small for them. */
struct hf_header_copies {
	struct hf_packet outer __attribute__((aligned(8))), inner __attribute__((aligned(8)));
};

HF_MAP(PERCPU_ARRAY, struct hf_header_copies, 1) copies SEC(".maps");

/* Parses the inner packet, and returns whether the fast path can handle it: its headers are plain,
 * its ECN field equals the outer one, and it is no SYN, FIN or reset. */
HF_INLINE bool hf_parse_plain_inner(hf_context *ctx, const struct hf_tunnel *t,
				    struct hf_packet *inner)
{
	void *end = (void *)(long)ctx->data_end, *l3;
	const __u32 nonlinear = hf_bytes_beyond_data_end(ctx);
	enum hf_parsed parsed;

	inner->l2_length = t->outer.l2_length + t->outer_length;
	l3 = hf_l3_header(inner, (void *)(long)ctx->data);
	parsed = t->inner_protocol == IPPROTO_IPIP ? hf_parse_plain_ipv4(inner, l3, end, nonlinear)
						   : hf_parse_plain_ipv6(inner, l3, end, nonlinear);
	return parsed == HF_PARSED_FLOW && t->outer_length + inner->length <= t->outer.length &&
	       !((t->outer.tos ^ inner->tos) & HF_ECN_MASK) &&
	       !(inner->tcp_flags & (HF_TCP_SYN | HF_TCP_FIN | HF_TCP_RST));
}

/* Stores `value` in *word, and returns the bits that have changed. */
HF_INLINE __u64 hf_store_and_diff(__u64 *word, __u64 value)
{
	const __u64 changed = *word ^ value;

	*word = value;
	return changed;
}

HF_INLINE __u64 hf_store_and_diff_addresses(__u64 word[4], const struct hf_packet *p)
{
	if (p->family == 4)
		return hf_store_and_diff(&word[0], (__u64)p->source[0] << 32 | p->destination[0]);
	return hf_store_and_diff(&word[0], hf_get_word_pair(p->source)) |
	       hf_store_and_diff(&word[1], hf_get_word_pair(p->source + 2)) |
	       hf_store_and_diff(&word[2], hf_get_word_pair(p->destination)) |
	       hf_store_and_diff(&word[3], hf_get_word_pair(p->destination + 2));
}

/* Overwrites the cache entry with the packet's flow. Returns true on a hit: the entry already had
 * this flow in this jiffy. If the node wants packets of unknown connections back (`wants_return`),
 * a hit also needs the segment to begin where the last one ended. */
HF_INLINE bool hf_update_flow_cache(hf_context *ctx, struct hf_cached_flow *cached,
				    const struct hf_packet *outer, const struct hf_packet *inner,
				    bool wants_return)
{
	const struct tcphdr *tcp = hf_bytes_at(hf_l4_header(inner, (void *)(long)ctx->data),
					       sizeof(*tcp), (void *)(long)ctx->data_end);
	__u64 changed = hf_store_and_diff_addresses(cached->outer, outer) |
			hf_store_and_diff_addresses(cached->inner, inner) |
			hf_store_and_diff(&cached->other_fields,
					  (__u64)inner->ports << 32 | wants_return << 24 |
						  inner->protocol << 16 | inner->family << 8 |
						  outer->family) |
			hf_store_and_diff(&cached->jiffy, bpf_jiffies64());

	if (wants_return && tcp) {
		changed |= cached->next_sequence ^ bpf_ntohl(tcp->seq);
		cached->next_sequence =
			bpf_ntohl(tcp->seq) + inner->length - inner->l4_offset - tcp->doff * 4;
	}
	return !changed;
}

/* Whether the tunnel leads from a node to this host, and carries a packet for a VIP. */
HF_INLINE bool hf_is_tunnel_allowed(const struct hf_packet *outer, const struct hf_packet *inner)
{
	const __u32 sum = outer->source[0] + outer->source[3] +
			  31 * (inner->destination[0] + inner->destination[3]);
	const __u32 index = (sum * 0x9e3779b1U >> 24) % HF_TUNNEL_CACHE_ENTRIES;
	struct hf_cached_tunnel *cached = bpf_map_lookup_elem(&tunnel_cache, &index);
	__u64 changed;

	if (!cached)
		return false;
	changed = hf_store_and_diff_addresses(cached->outer, outer) |
		  hf_store_and_diff(&cached->vip[0], hf_get_word_pair(inner->destination)) |
		  hf_store_and_diff(&cached->vip[1], hf_get_word_pair(inner->destination + 2)) |
		  hf_store_and_diff(&cached->families, inner->family << 8 | outer->family) |
		  hf_store_and_diff(&cached->jiffy, bpf_jiffies64());
	if (!changed || (hf_has_local_destination(outer) &&
			 hf_is_allowed(HF_HOST_NODE, outer->source, outer->family) &&
			 hf_carries_vip(outer, inner, false)))
		return true;
	cached->jiffy = 0;
	return false;
}

/* Whether this is a valid client packet for a VIP, in a tunnel from an allowed node. Not static, so
 * that the verifier checks it once. */
__attribute__((noinline)) int hf_is_client_traffic(const struct hf_packet *outer,
						   const struct hf_packet *inner)
{
	return outer && inner && hf_is_tunnel_allowed(outer, inner) &&
	       !hf_is_nested(inner, HF_PARSED_FLOW) && hf_has_valid_source(inner);
}

HF_INLINE bool hf_has_local_connection(hf_context *ctx, struct hf_packet *inner)
{
	const __be16 port = inner->destination_port;
	int presence;

	hf_use_service_port(inner);
	presence = hf_check_connection(ctx, inner);
	inner->destination_port = port;
	return presence != HF_CONN_ABSENT;
}

/* The work that a packet still needs after the flow cache was consulted. */
struct hf_pending_work {
	bool check_addresses, check_socket;
	/* The connection's hash in the table of sampled connections (conn_sampling.h), if its
	 * sample needs an update; else 0. */
	__u32 sample_tag;
};

/* Runs the checks and the sample update that `work` selects. Returns false if a check fails, so
 * that the packet must take the slow path. */
HF_INLINE bool hf_do_pending_work(hf_context *ctx, const struct hf_packet *outer,
				  struct hf_packet *inner, struct hf_pending_work work)
{
	if (work.check_addresses && (!hf_is_client_traffic(outer, inner) ||
				     (work.check_socket && !hf_has_local_connection(ctx, inner))))
		return false;
	if (work.sample_tag)
		hf_sample_client_packet(ctx, inner, work.sample_tag);
	return true;
}

HF_INLINE bool hf_do_pending_work_on_copies(hf_context *ctx, const struct hf_packet *outer,
					    const struct hf_packet *inner,
					    struct hf_pending_work work)
{
	struct hf_header_copies *c;

	if (!work.check_addresses && !work.sample_tag)
		return true;
	if (!(c = bpf_map_lookup_elem(&copies, &(__u32){ 0 })))
		return false;
	*c = (struct hf_header_copies){ *outer, *inner };
	return hf_do_pending_work(ctx, &c->outer, &c->inner, work);
}

/* Whether the tunnel packet has passed all checks and needs nothing but decapsulation. `is_ipv4` is
 * a compile-time constant: true if both headers are IPv4, so that their parsed fields can stay in
 * registers. */
HF_INLINE bool hf_accept_plain_inner(hf_context *ctx, const struct hf_tunnel *t, bool is_ipv4)
{
	struct hf_packet inner = { .l4_offset = 0 };
	struct hf_cached_flow *cached;
	struct hf_pending_work work;
	__u32 tag, index;
	bool wants_return, is_cache_hit;

	if (t->option_words || !hf_parse_plain_inner(ctx, t, &inner))
		return false;
	wants_return = hf_has_return_ttl(hf_l3_header(&t->outer, (void *)(long)ctx->data),
					 t->outer.family, (void *)(long)ctx->data_end);
	if (wants_return && inner.protocol != IPPROTO_TCP)
		return false;
	tag = hf_sample_tag(inner.source, inner.source_port, inner.destination_port);
	index = (tag >> 1) % HF_FLOW_CACHE_ENTRIES;
	if (!(cached = bpf_map_lookup_elem(&flow_cache, &index)))
		return false;
	is_cache_hit = hf_update_flow_cache(ctx, cached, &t->outer, &inner, wants_return);
	work = (struct hf_pending_work){ .check_addresses = !is_cache_hit,
					 .check_socket = wants_return };
	if (inner.protocol == IPPROTO_TCP && hf_sample_needs_update(tag, is_cache_hit))
		work.sample_tag = tag;
	if (is_ipv4 ? hf_do_pending_work_on_copies(ctx, &t->outer, &inner, work)
		    : hf_do_pending_work(ctx, &t->outer, &inner, work))
		return true;
	cached->jiffy = 0;
	return false;
}

/* The fast path for any kind of tunnel. Returns XDP's verdict, even in tc, or HF_USE_SLOW_PATH. Not
 * static, so that it has a stack frame of its own. */
__attribute__((noinline)) int hf_fast_path_generic(hf_context *ctx)
{
	void *data = (void *)(long)ctx->data, *end = (void *)(long)ctx->data_end;
	struct hf_tunnel t = { .is_gue = false };
	enum hf_parsed parsed;
	enum hf_tunnel_match match;

	parsed = hf_parse_plain(data, end, hf_bytes_beyond_data_end(ctx), &t.outer);
	if (parsed == HF_PARSED_MALFORMED)
		return HF_USE_SLOW_PATH;
	match = hf_match_tunnel(&t, parsed, data, end);
	if (match == HF_MATCH_NO_TUNNEL && parsed == HF_PARSED_FLOW)
		return XDP_PASS;
	if (match != HF_MATCH_TUNNEL || !hf_accept_plain_inner(ctx, &t, false))
		return HF_USE_SLOW_PATH;
	return hf_strip_tunnel(ctx, &t);
}

/* The fast path for IPv4 in IPv4 without a VLAN tag, the commonest tunnel. It is faster than
 * hf_fast_path_generic(), since all offsets are constants. */
__attribute__((noinline)) int hf_fast_path_ipip(hf_context *ctx)
{
	void *data = (void *)(long)ctx->data, *end = (void *)(long)ctx->data_end;
	struct hf_tunnel t = { .outer.l2_length = ETH_HLEN,
			       .outer_length = sizeof(struct iphdr),
			       .inner_protocol = IPPROTO_IPIP };

	if (hf_parse_plain_ipv4(&t.outer, data + ETH_HLEN, end, hf_bytes_beyond_data_end(ctx)) !=
		    HF_PARSED_OTHER ||
	    !hf_accept_plain_inner(ctx, &t, true))
		return HF_USE_SLOW_PATH;
	return hf_strip_tunnel(ctx, &t);
}

HF_INLINE int hf_run_fast_path(hf_context *ctx)
{
	if (cookie.bits)
		return HF_USE_SLOW_PATH;
	switch (hf_peek_at_protocol((void *)(long)ctx->data, (void *)(long)ctx->data_end)) {
	case IPPROTO_IPIP:
		return hf_fast_path_ipip(ctx);
	case IPPROTO_TCP:
		return XDP_PASS;
	default:
		return hf_fast_path_generic(ctx);
	}
}

#endif
