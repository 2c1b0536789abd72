/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * A service's lists of clients. A client is served unless a `deny` list has it. If there are
 * `allow` lists, one of them must have it, too. The hot path leaves such services to the general
 * path, so others pay only for a look at has_filter[].
 */
#ifndef HF_LBNODE_BPF_FILTER_H
#define HF_LBNODE_BPF_FILTER_H

#include "lbnode/bpf/maps/maps.h"

/* A service that drains has no id, and takes no new clients anyway. */
HF_INLINE bool hf_has_filter(const struct hf_service *service)
{
	__u64 id = service->id;

	HF_OPAQUE(id); /* or the compiler compares a copy, and the verifier knows no bound */
	return id < HF_MAX_SERVICES && has_filter[id];
}

HF_INLINE const union hf_filter_cell *hf_filter_cell(void *table, __u32 index)
{
	return table ? bpf_map_lookup_elem(table, &index) : NULL;
}

/* The borrow of a - b - borrow. Branches would make the verifier follow each through the search. */
HF_INLINE __u64 hf_borrow(__u64 a, __u64 b, __u64 borrow)
{
	__u64 bits = (~a & b) | ((~a | b) & (a - b - borrow));

	HF_OPAQUE(bits);
	return bits >> 63;
}

/* Returns 1 or 0. */
HF_INLINE __u64 hf_key_is_less(struct hf_filter_key a, struct hf_filter_key b)
{
	return hf_borrow(a.high, b.high, hf_borrow(a.low, b.low, 0));
}

/* Finds the last range that does not begin above the client. Not static: the verifier looks at it
 * once. */
__attribute__((noinline)) int hf_ranges_contain(__u32 first, __u32 count, __u64 high, __u64 low)
{
	const struct hf_filter_key client = { high, low };
	const union hf_filter_cell *cell;
	__u32 zero = 0;
	void *table = count ? bpf_map_lookup_elem(&filters, &zero) : NULL;

	for (int step = 0; step < HF_FILTER_STEPS && count > 1; step++) {
		const __u32 half = count / 2;
		__u32 is_at_or_above;

		cell = hf_filter_cell(table, first + half);
		if (!cell)
			return false;
		is_at_or_above = hf_key_is_less(client, cell->first) ^ 1;
		HF_OPAQUE(is_at_or_above);
		first += half * is_at_or_above;
		count -= half;
	}
	cell = hf_filter_cell(table, first);
	return cell && !hf_key_is_less(client, cell->first) && !hf_key_is_less(cell->last, client);
}

/* The same. */
__attribute__((noinline)) int hf_filter_denies(__u32 service, __u64 high, __u64 low)
{
	__u32 zero = 0;
	const union hf_filter_cell *lists =
		hf_filter_cell(bpf_map_lookup_elem(&filters, &zero), service);

	if (!lists)
		return false;
	if (hf_ranges_contain(lists->deny[0].first, lists->deny[0].count, high, low) ||
	    hf_ranges_contain(lists->deny[1].first, lists->deny[1].count, high, low))
		return true;
	return (lists->allow[0].first || lists->allow[1].first) &&
	       !hf_ranges_contain(lists->allow[0].first, lists->allow[0].count, high, low) &&
	       !hf_ranges_contain(lists->allow[1].first, lists->allow[1].count, high, low);
}

/* `flow`: a packet from the client. */
HF_INLINE bool hf_is_filtered_out(const struct hf_service *service, const struct hf_packet *flow)
{
	struct hf_filter_key client;

	if (HF_LIKELY(!hf_has_filter(service)))
		return false;
	client = hf_filter_key_of(flow->source);
	return hf_filter_denies(service->id, client.high, client.low);
}

#endif
