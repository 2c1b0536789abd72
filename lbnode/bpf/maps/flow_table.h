/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * Look-up and insertion in the flow table, for BPF and C alike. pin.h says what a pin is and where
 * it belongs.
 */
#ifndef HF_LBNODE_BPF_FLOW_TABLE_H
#define HF_LBNODE_BPF_FLOW_TABLE_H

#include "lbnode/bpf/maps/pin.h"
#include "lib/packet/parse.h"
#ifdef __bpf__
#include <linux/bpf.h>
#include <bpf/bpf_helpers.h>
#endif

struct hf_flow_table {
	void *buckets; /* an array of struct hf_bucket; in BPF, the map that holds them */
	__u32 count;   /* of buckets */
};

/* The bucket at `index`, which must be below `count`. It is never NULL, but the verifier requires
 * the check. */
HF_INLINE struct hf_bucket *hf_flow_bucket(struct hf_flow_table table, __u32 index)
{
#ifdef __bpf__
	return bpf_map_lookup_elem(table.buckets, &index);
#else
	return (struct hf_bucket *)table.buckets + index;
#endif
}

/* The cell at `place`, modulo the size of a bucket. The mask is also for the verifier, so the
 * compiler must not optimise it away. */
HF_INLINE __u64 *hf_cell_at(struct hf_bucket *bucket, __u64 position)
{
	HF_OPAQUE(position);
	return &bucket->pin[position & (HF_BUCKET_PINS - 1)];
}

HF_INLINE bool hf_pin_has_tag(__u64 pin, __u64 tag)
{
	return hf_pin_tag(pin) == tag && hf_pin_state(pin) != HF_PIN_NONE;
}

/* The first place in the bucket that has the tag; any place if none has. Without branches: a
 * processor could not predict where a loop ends, and the verifier would follow each end. */
HF_INLINE __u32 hf_bucket_search(const struct hf_bucket *bucket, __u64 tag)
{
	__u64 found = 0;

	HF_UNROLL
	for (int i = HF_BUCKET_PINS - 1; i >= 0; i--) {
		__u64 below = (hf_pin_tag(hf_pin_read(&bucket->pin[i])) ^ tag) - 1;

		HF_OPAQUE(below); /* otherwise the compiler would turn this into branches */
		found += found + (below >> 63);
	}
	/* The number of the lowest bit, by the de Bruijn sequence 00011101. */
	return 0x34572610 >> ((found & -found) * 0x1d >> 3 & 0x1c) & 7;
}

/* Starts to fetch the bucket from memory. */
HF_INLINE void hf_bucket_prefetch(struct hf_flow_table table, __u32 index)
{
	const struct hf_bucket *bucket = hf_flow_bucket(table, index);

	if (bucket)
		hf_pin_read(bucket->pin);
}

/* Looks first at the cell that the tag prefers (hf_bucket_cheapest()), where most pins are. */
HF_INLINE __u64 *hf_bucket_find(struct hf_flow_table table, __u32 index, __u64 tag, __u64 *pin,
				__u32 *position)
{
	struct hf_bucket *bucket = hf_flow_bucket(table, index);
	__u64 *cell;

	if (!bucket)
		return NULL;
	*position = tag & (HF_BUCKET_PINS - 1);
	cell = hf_cell_at(bucket, *position);
	*pin = hf_pin_read(cell);
	if (HF_LIKELY(hf_pin_has_tag(*pin, tag)))
		return cell;
	/* The flow is probably unknown, so both of its buckets are needed. */
	if (!*pin)
		hf_bucket_prefetch(table, hf_alternate_bucket(index, tag));
	*position = hf_bucket_search(bucket, tag);
	cell = hf_cell_at(bucket, *position);
	*pin = hf_pin_read(cell);
	return hf_pin_has_tag(*pin, tag) ? cell : NULL;
}

/* Finds the digest's cell. Stores the pin in *pin as it was read, and where it is in *bucket and
 * *place. NULL: the flow is unknown. */
HF_INLINE __u64 *hf_flow_locate(struct hf_flow_table table, __u64 flow_hash, __u64 *pin,
				__u32 *bucket, __u32 *position)
{
	__u64 tag = hf_pin_tag(hf_pin(flow_hash, 0, HF_PIN_NONE)), *cell;

	*bucket = hf_primary_bucket(flow_hash, table.count);
	cell = hf_bucket_find(table, *bucket, tag, pin, position);
	if (HF_LIKELY(cell))
		return cell;
	*bucket = hf_alternate_bucket(*bucket, tag);
	return hf_bucket_find(table, *bucket, tag, pin, position);
}

HF_INLINE __u64 *hf_flow_find(struct hf_flow_table table, __u64 flow_hash, __u64 *pin)
{
	__u32 bucket, position;

	return hf_flow_locate(table, flow_hash, pin, &bucket, &position);
}

/* The price of replacing a pin. Free cells cost nothing. Then come pins in states that are never
 * firm, weak established ones, and firm ones. Within each kind, the longest idle is the cheapest.
 * The values are where the kinds begin. */
enum hf_eviction_cost {
	HF_COST_ESTABLISHED = 17,
	HF_COST_ASSURED = 41,
	HF_COST_ACTIVE = 45, /* firm, and seen in the last step: never replaced */
};

/* Without branches: a processor could not predict them, and the verifier would follow each. */
HF_INLINE __u64 hf_pin_eviction_cost(__u64 pin)
{
	__u64 is_used = (pin | -pin) >> 63,
	      can_be_assured = HF_ASSURED_STATES >> hf_pin_state(pin) & 1;

	return is_used *
	       (16 * (1 + can_be_assured + hf_pin_is_assured(pin)) - (pin & HF_PIN_IDLE_MASK));
}

/* Returns the index of the bucket's cheapest cell, and stores its price in *price. The tag chooses
 * among equally cheap cells. Otherwise all new flows of a flood would take the same cell, and each
 * would replace the one before it. */
HF_INLINE __u32 hf_bucket_cheapest(const struct hf_bucket *bucket, __u64 tag, __u32 *cost)
{
	__s64 best = (__s64)64 << 8; /* above any price */

	HF_UNROLL
	for (int i = 0; i < HF_BUCKET_PINS; i++) {
		__u64 rank = i ^ (tag & (HF_BUCKET_PINS - 1));
		__s64 difference =
			(__s64)(hf_pin_eviction_cost(hf_pin_read(&bucket->pin[i])) << 8 | rank) -
			best;

		HF_OPAQUE(difference); /* otherwise the compiler would turn this into branches */
		best += difference & difference >> 63; /* the smaller one */
	}
	*cost = best >> 8;
	return (best ^ tag) & (HF_BUCKET_PINS - 1);
}

enum hf_insert_result {
	HF_INSERTED,
	HF_INSERTED_EVICTING, /* replaced another pin */
	HF_INSERT_FAILED,     /* all pins in reach are too dear, or another CPU was faster */
};

/* Replaces the pin in the cell, unless its price has risen above `price` since the cell was
 * chosen. */
HF_INLINE enum hf_insert_result hf_cell_replace(__u64 *cell, __u32 cost, __u64 pin)
{
	__u64 old = hf_pin_read(cell);

	if (hf_pin_eviction_cost(old) > cost || !hf_pin_swap(cell, old, pin))
		return HF_INSERT_FAILED;
	return old ? HF_INSERTED_EVICTING : HF_INSERTED;
}

/* Inserts `pin`, made by hf_pin(), into the digest's home or away bucket. */
HF_INLINE enum hf_insert_result hf_flow_insert(struct hf_flow_table table, __u64 flow_hash,
					       __u64 pin)
{
	__u32 primary = hf_primary_bucket(flow_hash, table.count), cost, alt_cost, position,
	      alt_position;
	struct hf_bucket *bucket = hf_flow_bucket(table, primary), *alternate;
	__u64 *preferred;

	if (!bucket)
		return HF_INSERT_FAILED;
	/* If the cell that the tag prefers is free, no other one is cheaper. */
	preferred = hf_cell_at(bucket, hf_pin_tag(pin));
	if (!hf_pin_read(preferred) && hf_pin_swap(preferred, 0, pin))
		return HF_INSERTED;
	position = hf_bucket_cheapest(bucket, hf_pin_tag(pin), &cost);
	if (cost > 0) {
		alternate = hf_flow_bucket(table, hf_alternate_bucket(primary, hf_pin_tag(pin)));
		if (!alternate)
			return HF_INSERT_FAILED;
		alt_position = hf_bucket_cheapest(alternate, hf_pin_tag(pin), &alt_cost);
		if (alt_cost < cost) {
			bucket = alternate;
			position = alt_position;
			cost = alt_cost;
			pin |= HF_PIN_IN_ALTERNATE;
		}
	}
	return cost < HF_COST_ESTABLISHED ? hf_cell_replace(&bucket->pin[position], cost, pin)
					  : HF_INSERT_FAILED;
}

/* Moves the established pin in `cell`, of the bucket at `index`, to its away bucket, and puts `pin`
 * in its place. Only pins in their home bucket move: a look-up that misses one there because it has
 * just moved finds it in the away bucket. */
HF_INLINE enum hf_insert_result hf_flow_relocate(struct hf_flow_table table, __u32 index,
						 __u64 *cell, __u64 pin)
{
	__u64 resident = hf_pin_read(cell), moved = resident | HF_PIN_IN_ALTERNATE, old;
	struct hf_bucket *alternate;
	__u32 position, cost;

	alternate = hf_flow_bucket(table, hf_alternate_bucket(index, hf_pin_tag(resident)));
	if (!alternate || resident == moved)
		return HF_INSERT_FAILED;
	position = hf_bucket_cheapest(alternate, hf_pin_tag(resident), &cost);
	old = hf_pin_read(&alternate->pin[position]);
	if (cost >= HF_COST_ESTABLISHED || hf_pin_eviction_cost(old) > cost ||
	    !hf_pin_swap(&alternate->pin[position], old, moved))
		return HF_INSERT_FAILED;
	if (hf_pin_swap(cell, resident, pin))
		return old ? HF_INSERTED_EVICTING : HF_INSERTED;
	hf_pin_swap(&alternate->pin[position], moved, 0); /* a packet has changed the pin at home */
	return HF_INSERT_FAILED;
}

#define HF_RELOCATE_ATTEMPTS 2 /* one of two nearly always has room */

/* Inserts a pin for which hf_flow_insert() has found no place: moves an established pin away or, if
 * that fails, replaces the cheapest pin below `limit`. A flood gets only one such place per bucket,
 * because its next packet replaces its own last pin. */
HF_INLINE enum hf_insert_result hf_flow_force_insert(struct hf_flow_table table, __u64 flow_hash,
						     __u64 pin, enum hf_eviction_cost limit)
{
	__u32 primary = hf_primary_bucket(flow_hash, table.count), cost, position;
	struct hf_bucket *bucket = hf_flow_bucket(table, primary);
	enum hf_insert_result inserted = HF_INSERT_FAILED;

	if (!bucket)
		return HF_INSERT_FAILED;
	position = hf_bucket_cheapest(bucket, hf_pin_tag(pin), &cost);
	if (cost < HF_COST_ESTABLISHED)
		return HF_INSERT_FAILED;
	for (__u32 i = 0; i < HF_RELOCATE_ATTEMPTS && inserted == HF_INSERT_FAILED; i++)
		inserted = hf_flow_relocate(table, primary, hf_cell_at(bucket, position ^ i), pin);
	if (inserted == HF_INSERT_FAILED && cost < limit)
		inserted = hf_cell_replace(hf_cell_at(bucket, position), cost, pin);
	return inserted;
}

/* Inserts `pin`, and moves established pins if necessary. BPF programs call a function for the
 * second step instead, since it is rare. */
HF_INLINE enum hf_insert_result hf_flow_put(struct hf_flow_table table, __u64 flow_hash, __u64 pin)
{
	enum hf_insert_result inserted = hf_flow_insert(table, flow_hash, pin);

	return inserted == HF_INSERT_FAILED
		       ? hf_flow_force_insert(table, flow_hash, pin, HF_COST_ASSURED)
		       : inserted;
}

#endif
