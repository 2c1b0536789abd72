/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * Look-up and insertion in the flow table, for both BPF and user space. It is a lock-free hash
 * table with two buckets per flow, a primary and an alternate one. A bucket has eight cells.
 *
 * A cell holds 0, or an entry, which is called a pin: one 64-bit word that is replaced by
 * compare-and-swap. A pin has a tag (a part of the flow hash), a backend, a state, and an idle
 * count from 0 to 15, which rises while the flow has no packets. As in conntrack, an established
 * pin is assured once its flow has proved to be alive. pin.h has the details.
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
	__u32 count;   /* number of buckets */
};

/* Returns the bucket at `index`, which must be below `count`. It is never NULL, but the verifier
 * requires the check. */
HF_INLINE struct hf_bucket *hf_flow_bucket(struct hf_flow_table table, __u32 index)
{
#ifdef __bpf__
	return bpf_map_lookup_elem(table.buckets, &index);
#else
	return (struct hf_bucket *)table.buckets + index;
#endif
}

/* Returns the cell at `position`, modulo the size of a bucket. The verifier needs the mask, so the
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

/* Returns the first position in the bucket that has the tag, or any position if none has.
 * Branch-free: a processor could not predict where the loop ends, and the verifier would follow
 * each exit. */
HF_INLINE __u32 hf_bucket_search(const struct hf_bucket *bucket, __u64 tag)
{
	__u64 matches = 0;

	HF_UNROLL
	for (int i = HF_BUCKET_PINS - 1; i >= 0; i--) {
		/* If the tags are equal, this wraps around and sets the top bit, which is shifted
		 * into `matches`. */
		__u64 difference = (hf_pin_tag(hf_pin_read(&bucket->pin[i])) ^ tag) - 1;

		HF_OPAQUE(difference); /* otherwise the compiler would turn this into branches */
		matches += matches + (difference >> 63);
	}
	/* Find the index of the lowest set bit, using the de Bruijn sequence 00011101. */
	return 0x34572610 >> ((matches & -matches) * 0x1d >> 3 & 0x1c) & 7;
}

/* Starts to fetch the bucket from memory. */
HF_INLINE void hf_bucket_prefetch(struct hf_flow_table table, __u32 index)
{
	const struct hf_bucket *bucket = hf_flow_bucket(table, index);

	if (bucket)
		hf_pin_read(bucket->pin);
}

/* Returns the cell with this tag in the bucket at `index`, or NULL. Stores the pin that it has read
 * in *pin, and the cell's position in *position. Most pins are in their preferred cell, which the
 * tag's lowest bits select, so that cell is checked first. */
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
	/* The preferred cell is empty, so the flow probably has no pin, and its other bucket will
	 * have to be searched, too. */
	if (!*pin)
		hf_bucket_prefetch(table, hf_alternate_bucket(index, tag));
	*position = hf_bucket_search(bucket, tag);
	cell = hf_cell_at(bucket, *position);
	*pin = hf_pin_read(cell);
	return hf_pin_has_tag(*pin, tag) ? cell : NULL;
}

/* Returns the flow's cell, or NULL if the flow is unknown. Stores the pin as it was read in *pin,
 * and its location in *bucket and *position. */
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

/* The cost of evicting a pin. There are four classes, from cheap to costly: free cells (0), pins in
 * states that can't become assured, such as half-open ones (1 to 16), unassured established pins
 * (17 to 32), and assured pins (41 to 48). Within a class, the pin that has been idle longest is
 * the cheapest. Each enumerator is the lowest cost of its class. */
enum hf_eviction_cost {
	HF_COST_ESTABLISHED = 17,
	HF_COST_ASSURED = 41,
	/* Assured, and its idle count has only just begun to rise. Such a pin is never evicted. */
	HF_COST_ACTIVE = 45,
};

/* Returns the cost of evicting the pin: 0 for a free cell, or else 16 per class, less the idle
 * count. Branch-free: a processor could not predict the branches, and the verifier would follow
 * each. */
HF_INLINE __u64 hf_pin_eviction_cost(__u64 pin)
{
	/* For any value but 0, the value or its negation has the top bit set. */
	__u64 is_used = (pin | -pin) >> 63,
	      can_be_assured = HF_ASSURED_STATES >> hf_pin_state(pin) & 1;

	return is_used *
	       (16 * (1 + can_be_assured + hf_pin_is_assured(pin)) - (pin & HF_PIN_IDLE_MASK));
}

/* Returns the index of the bucket's cheapest cell, and stores its cost in *cost. Among equally
 * cheap cells, the tag's preferred one wins. Without this, all new flows of a flood would take the
 * same cell, and each would evict the one before it. */
HF_INLINE __u32 hf_bucket_cheapest(const struct hf_bucket *bucket, __u64 tag, __u32 *cost)
{
	__s64 best = (__s64)64 << 8; /* above any cost */

	HF_UNROLL
	for (int i = 0; i < HF_BUCKET_PINS; i++) {
		/* Minimise cost << 8 | rank. The rank is 0 for the preferred cell, and another XOR
		 * with the tag turns it back into the index. */
		__u64 rank = i ^ (tag & (HF_BUCKET_PINS - 1));
		__s64 difference =
			(__s64)(hf_pin_eviction_cost(hf_pin_read(&bucket->pin[i])) << 8 | rank) -
			best;

		HF_OPAQUE(difference); /* otherwise the compiler would turn this into branches */
		best += difference & difference >> 63; /* branch-free minimum */
	}
	*cost = best >> 8;
	return (best ^ tag) & (HF_BUCKET_PINS - 1);
}

enum hf_insert_result {
	HF_INSERTED,
	HF_INSERTED_EVICTING, /* replaced another pin */
	HF_INSERT_FAILED,     /* all candidates cost too much to evict, or another CPU was faster */
};

/* Replaces the pin in the cell, unless its eviction cost has risen above `cost` since the cell was
 * chosen. */
HF_INLINE enum hf_insert_result hf_cell_replace(__u64 *cell, __u32 cost, __u64 pin)
{
	__u64 old = hf_pin_read(cell);

	if (hf_pin_eviction_cost(old) > cost || !hf_pin_swap(cell, old, pin))
		return HF_INSERT_FAILED;
	return old ? HF_INSERTED_EVICTING : HF_INSERTED;
}

/* Inserts `pin`, made by hf_pin(), into the flow's primary or alternate bucket. Evicts no
 * established pin. */
HF_INLINE enum hf_insert_result hf_flow_insert(struct hf_flow_table table, __u64 flow_hash,
					       __u64 pin)
{
	__u32 primary = hf_primary_bucket(flow_hash, table.count), cost, alt_cost, position,
	      alt_position;
	struct hf_bucket *bucket = hf_flow_bucket(table, primary), *alternate;
	__u64 *preferred;

	if (!bucket)
		return HF_INSERT_FAILED;
	/* If the tag's preferred cell is free, no other cell is cheaper. */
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

/* Makes space for `pin` in `cell`, which is in the bucket at `index`, by moving the established pin
 * there to its alternate bucket. Fails if that pin is already in its alternate bucket. Pins move
 * only in this direction, so a concurrent look-up, which reads the primary bucket first, can't miss
 * one. */
HF_INLINE enum hf_insert_result hf_flow_relocate(struct hf_flow_table table, __u32 index,
						 __u64 *cell, __u64 pin)
{
	__u64 resident = hf_pin_read(cell), moved = resident | HF_PIN_IN_ALTERNATE, old;
	struct hf_bucket *alternate;
	__u32 position, cost;

	alternate = hf_flow_bucket(table, hf_alternate_bucket(index, hf_pin_tag(resident)));
	/* resident == moved: the pin is in its alternate bucket already. */
	if (!alternate || resident == moved)
		return HF_INSERT_FAILED;
	position = hf_bucket_cheapest(alternate, hf_pin_tag(resident), &cost);
	old = hf_pin_read(&alternate->pin[position]);
	/* Copy the pin first, and only then overwrite the original, so that it is never missing. */
	if (cost >= HF_COST_ESTABLISHED || hf_pin_eviction_cost(old) > cost ||
	    !hf_pin_swap(&alternate->pin[position], old, moved))
		return HF_INSERT_FAILED;
	if (hf_pin_swap(cell, resident, pin))
		return old ? HF_INSERTED_EVICTING : HF_INSERTED;
	/* A packet has changed the original pin meanwhile, so remove its copy again. */
	hf_pin_swap(&alternate->pin[position], moved, 0);
	return HF_INSERT_FAILED;
}

#define HF_RELOCATE_ATTEMPTS 2 /* at least one of two pins can nearly always move */

/* Inserts a pin for which hf_flow_insert() has found only established pins. Moves one of them to
 * its alternate bucket or, if that fails, evicts the cheapest one if its cost is below `limit`. A
 * flood can evict only one established pin per bucket, because from then on the flood's own pin is
 * the cheapest there. */
HF_INLINE enum hf_insert_result hf_flow_force_insert(struct hf_flow_table table, __u64 flow_hash,
						     __u64 pin, enum hf_eviction_cost limit)
{
	__u32 primary = hf_primary_bucket(flow_hash, table.count), cost, position;
	struct hf_bucket *bucket = hf_flow_bucket(table, primary);
	enum hf_insert_result inserted = HF_INSERT_FAILED;

	if (!bucket)
		return HF_INSERT_FAILED;
	position = hf_bucket_cheapest(bucket, hf_pin_tag(pin), &cost);
	/* The bucket has a cheap cell, so hf_flow_insert() only lost a race with another CPU. That
	 * is no reason to disturb an established pin. */
	if (cost < HF_COST_ESTABLISHED)
		return HF_INSERT_FAILED;
	for (__u32 i = 0; i < HF_RELOCATE_ATTEMPTS && inserted == HF_INSERT_FAILED; i++)
		inserted = hf_flow_relocate(table, primary, hf_cell_at(bucket, position ^ i), pin);
	if (inserted == HF_INSERT_FAILED && cost < limit)
		inserted = hf_cell_replace(hf_cell_at(bucket, position), cost, pin);
	return inserted;
}

/* Inserts `pin`, and relocates established pins if necessary. BPF programs do the two steps in
 * separate functions instead, since the second is rare. */
HF_INLINE enum hf_insert_result hf_flow_put(struct hf_flow_table table, __u64 flow_hash, __u64 pin)
{
	enum hf_insert_result inserted = hf_flow_insert(table, flow_hash, pin);

	return inserted == HF_INSERT_FAILED
		       ? hf_flow_force_insert(table, flow_hash, pin, HF_COST_ASSURED)
		       : inserted;
}

#endif
