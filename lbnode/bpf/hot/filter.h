/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * Applies a service's `allow` and `deny` lists of client addresses (hf_is_filtered_out()). A client
 * is served unless a `deny` list contains it. If there are `allow` lists, one of them must contain
 * it, too. The hot path hands packets of such services to the general path, so other services pay
 * only for one read of has_filter[].
 *
 * The map `filters` holds one array, whose elements are called cells (filter_types.h). The cell at
 * a service's id locates up to two `allow` and two `deny` lists. A list is a run of cells, each
 * with the first and last address of a range. Addresses are 128-bit numbers, in the halves `high`
 * and `low`.
 */
#ifndef HF_LBNODE_BPF_FILTER_H
#define HF_LBNODE_BPF_FILTER_H

#include "lbnode/bpf/maps/maps.h"

HF_INLINE bool hf_has_filter(const struct hf_service *service)
{
	__u64 id = service->id;

	/* Without this barrier, the compiler compares a copy of `id`, and the verifier knows no
	 * bound for the index. */
	HF_OPAQUE(id);
	return HF_LIKELY(id < HF_MAX_SERVICES) ? has_filter[id] : id >= HF_DRAINING_WITH_LISTS;
}

HF_INLINE const union hf_filter_cell *hf_filter_cell_at(void *table, __u32 index)
{
	return table ? bpf_map_lookup_elem(table, &index) : NULL;
}

/* Returns the borrow bit of a - b - borrow. Branch-free, since the verifier would follow each
 * branch through the binary search. */
HF_INLINE __u64 hf_borrow(__u64 a, __u64 b, __u64 borrow)
{
	__u64 bits = (~a & b) | ((~a | b) & (a - b - borrow));

	HF_OPAQUE(bits);
	return bits >> 63;
}

/* Returns 1 if a < b, or else 0. */
HF_INLINE __u64 hf_address_is_below(struct hf_filter_address a, struct hf_filter_address b)
{
	return hf_borrow(a.high, b.high, hf_borrow(a.low, b.low, 0));
}

/* Whether one of the `count` sorted ranges from index `first` contains the client's address. A
 * binary search finds the last range that does not begin above it. Not static, so that the verifier
 * checks it only once. */
__attribute__((noinline)) int hf_ranges_contain(__u32 first, __u32 count, __u64 high, __u64 low)
{
	const struct hf_filter_address client = { high, low };
	const union hf_filter_cell *range;
	__u32 zero = 0;
	void *table = count ? bpf_map_lookup_elem(&filters, &zero) : NULL;

	for (int step = 0; step < HF_FILTER_STEPS && count > 1; step++) {
		const __u32 half = count / 2;
		__u32 is_at_or_above;

		range = hf_filter_cell_at(table, first + half);
		if (!range)
			return false;
		is_at_or_above = hf_address_is_below(client, range->first) ^ 1;
		HF_OPAQUE(is_at_or_above);
		first += half * is_at_or_above;
		count -= half;
	}
	range = hf_filter_cell_at(table, first);
	return range && !hf_address_is_below(client, range->first) &&
	       !hf_address_is_below(range->last, client);
}

HF_INLINE bool hf_lists_deny(const union hf_filter_cell *lists, __u64 high, __u64 low)
{
	if (hf_ranges_contain(lists->deny[0].first, lists->deny[0].count, high, low) ||
	    hf_ranges_contain(lists->deny[1].first, lists->deny[1].count, high, low))
		return true;
	/* `first` is 0 if there is no such list. A list that exists but is empty allows nobody. */
	return (lists->allow[0].first || lists->allow[1].first) &&
	       !hf_ranges_contain(lists->allow[0].first, lists->allow[0].count, high, low) &&
	       !hf_ranges_contain(lists->allow[1].first, lists->allow[1].count, high, low);
}

/* Whether the service's lists reject the client's address, which is then counted. Not static, so
 * that the verifier checks it only once. */
__attribute__((noinline)) int hf_filter_denies(__u32 service, __u64 high, __u64 low)
{
	__u32 zero = 0;
	const union hf_filter_cell *lists =
		hf_filter_cell_at(bpf_map_lookup_elem(&filters, &zero), service % HF_MAX_SERVICES);
	__u64 *count;

	if (!lists || !hf_lists_deny(lists, high, low))
		return false;
	count = bpf_map_lookup_elem(&service_denials, &service);
	if (count)
		++*count;
	return true;
}

/* Whether the service rejects the sender of `flow`, which is a packet from the client. */
HF_INLINE bool hf_is_filtered_out(const struct hf_service *service, const struct hf_packet *flow)
{
	struct hf_filter_address client;

	if (HF_LIKELY(!hf_has_filter(service)))
		return false;
	client = hf_filter_address_of(flow->source);
	return hf_filter_denies(service->id, client.high, client.low);
}

#endif
