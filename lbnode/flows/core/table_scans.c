// SPDX-License-Identifier: BSD-2-Clause
/*
 * The scans of the flow table that events start, apart from the sweeper's passes. One marks the
 * pins (flow table entries) of some shards for another export. The other exports exceptions, pins
 * whose backend is not the Maglev table's, ahead of all others. Both go in steps, so that a large
 * table does not stall lbnode.
 */
#include "lbnode/flows/core/cells.h"

/* A step takes some 10 ms, and covers a table of the default size. A multiple of
 * HF_PAGE_BUCKETS. */
#define BUCKETS_PER_STEP (1U << 18)

static void advance_scan(const struct hf_sharing *s, struct hf_table_scan *scan, uint32_t buckets)
{
	scan->buckets_left -= buckets;
	scan->next_bucket += buckets;
	if (scan->next_bucket == s->bucket_count || !scan->buckets_left)
		scan->next_bucket = 0;
}

/* Returns the shard of the lowest flow hash that has this primary bucket. */
static uint32_t shard_of_bucket(const struct hf_sharing *s, uint32_t bucket)
{
	return hf_shard_of(hf_bucket_first_hash(bucket, s->bucket_count) << 32);
}

/* Whether the page that starts at `bucket` may have pins of `reexport_shards`. The table is sorted
 * by flow hash, as shards are, and a pin never leaves its page. */
static bool is_page_to_reexport(const struct hf_sharing *s, uint32_t bucket)
{
	const uint64_t next_hash = hf_bucket_first_hash(bucket + HF_PAGE_BUCKETS, s->bucket_count);
	const uint32_t last = hf_shard_of((next_hash - 1) << 32);

	for (uint32_t shard = shard_of_bucket(s, bucket); shard <= last; shard++)
		if (hf_shard_set_has(&s->reexport_shards, shard))
			return true;
	return false;
}

static void mark_due_again(struct hf_sharing *s, struct hf_cell cell)
{
	struct hf_export_info info;

	if (!cell.pin || hf_pin_is_closed(cell.pin))
		return;
	info = hf_cell_get_info(s, cell);
	if (!info.due)
		hf_cell_set_info(s, cell, info.origin, HF_DUE_AGAIN);
}

static void mark_page_due_again(struct hf_sharing *s, uint32_t first)
{
	for (uint32_t bucket = first; bucket < first + HF_PAGE_BUCKETS; bucket++)
		for (uint32_t position = 0; position < HF_BUCKET_PINS; position++)
			mark_due_again(s, hf_cell_read(s, bucket, position));
}

static void continue_reexport(struct hf_sharing *s)
{
	struct hf_table_scan *scan = &s->reexport_scan;

	for (uint32_t done = 0; scan->buckets_left && done < BUCKETS_PER_STEP;
	     done += HF_PAGE_BUCKETS) {
		if (is_page_to_reexport(s, scan->next_bucket))
			mark_page_due_again(s, scan->next_bucket);
		advance_scan(s, scan, HF_PAGE_BUCKETS);
	}
}

void hf_sharing_reexport(struct hf_sharing *s, const struct hf_shard_set *shards)
{
	if (!s->reexport_scan.buckets_left)
		s->reexport_shards = (struct hf_shard_set){ { 0 } };
	for (uint32_t i = 0; i < HF_SHARDS / 64; i++)
		s->reexport_shards.word[i] |= shards->word[i];
	s->reexport_scan.buckets_left = s->bucket_count;
	continue_reexport(s);
}

void hf_sharing_tables_changed(struct hf_sharing *s)
{
	s->exception_scan.buckets_left = s->bucket_count;
}

/* Returns false if syncd had no capacity. */
static bool export_exceptions_of_bucket(struct hf_sharing *s, uint32_t bucket)
{
	if (hf_bucket_is_empty(&s->buckets[bucket]) ||
	    !hf_bucket_has_export_due(&s->buckets[bucket], &s->export_states[bucket]))
		return true;
	for (uint32_t position = 0; position < HF_BUCKET_PINS; position++)
		if (!hf_cell_export_if_exception(s, hf_cell_read(s, bucket, position)))
			return false;
	return true;
}

bool hf_sharing_export_exceptions(struct hf_sharing *s, struct hf_ms now)
{
	struct hf_table_scan *scan = &s->exception_scan;

	s->now = now;
	/* The scan for exceptions waits, since it would miss the pins that are not marked yet. */
	if (s->reexport_scan.buckets_left) {
		continue_reexport(s);
		return false;
	}
	if (!s->can_export)
		return true;
	for (uint32_t done = 0; scan->buckets_left && done < BUCKETS_PER_STEP; done++) {
		if (!export_exceptions_of_bucket(s, scan->next_bucket))
			return false;
		advance_scan(s, scan, 1);
	}
	return !scan->buckets_left;
}
