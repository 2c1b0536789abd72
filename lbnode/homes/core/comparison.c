// SPDX-License-Identifier: BSD-2-Clause
/*
 * Finds the pools whose digests (hashes of their state) differ between nodes. No I/O.
 *
 * Each node reports the sum of all its digests, and the few digests that changed recently. For each
 * other node (peer), this node keeps its differences: the peer's digests that differ from its own.
 * They are known to be complete when they account for the gap between the two sums.
 *
 * A pool is identified by the hash of its name. A digest whose `value` is 0 means that the node has
 * no such pool.
 */
#include "lbnode/homes/core/comparison.h"

#include <stddef.h>
#include <string.h>

#include "lib/base/mix.h"

/* How long a changed digest stays in the reports; far longer than gossip needs to resend a lost
 * one. */
#define RECENT_MS 3000

#define REPORT_HEADER_SIZE offsetof(struct hf_digest_report, digest)

/* Returns what the digest adds to its node's sum. A pool that the node lacks adds nothing. */
static uint64_t sum_term(struct hf_pool_digest digest)
{
	return digest.value ? hf_hash_mix64(hf_hash_mix64(digest.name_hash) + digest.value) : 0;
}

/* Returns the index in `own` where the pool is, or would be inserted. */
static uint32_t find_own_index(const struct hf_comparison *c, uint64_t name_hash)
{
	uint32_t low = 0, high = c->own_count;

	while (low < high) {
		const uint32_t middle = (low + high) / 2;

		if (c->own[middle].name_hash < name_hash)
			low = middle + 1;
		else
			high = middle;
	}
	return low;
}

/* Returns this node's digest of the pool; its value is 0 if the node has no such pool. */
static struct hf_pool_digest find_own(const struct hf_comparison *c, uint64_t name_hash)
{
	const uint32_t index = find_own_index(c, name_hash);

	if (index < c->own_count && c->own[index].name_hash == name_hash)
		return c->own[index];
	return (struct hf_pool_digest){ name_hash, 0 };
}

/* Updates the sorted array `own`, and the sum. Inserts the pool if `old` has no value, and removes
 * it if `next` has none. */
static void replace_own(struct hf_comparison *c, struct hf_pool_digest old,
			struct hf_pool_digest next)
{
	struct hf_pool_digest *at = &c->own[find_own_index(c, next.name_hash)];
	const size_t rest = c->own + c->own_count - at;

	if (!old.value) {
		memmove(at + 1, at, rest * sizeof(*at));
		c->own_count++;
	}
	*at = next;
	if (!next.value) {
		memmove(at, at + 1, (rest - 1) * sizeof(*at));
		c->own_count--;
	}
	c->sum += sum_term(next) - sum_term(old);
}

/* Returns the pool's index in `digests`, or `count` if it is not there. */
static uint32_t find_pool(const struct hf_pool_digest *digests, uint32_t count, uint64_t name_hash)
{
	uint32_t i = 0;

	while (i < count && digests[i].name_hash != name_hash)
		i++;
	return i;
}

/* Adds the digest, unless `diffs` has one for that pool. Returns false if `diffs` is full. */
static bool add_if_missing(struct hf_digest_set *diffs, struct hf_pool_digest digest)
{
	if (find_pool(diffs->digest, diffs->count, digest.name_hash) < diffs->count)
		return true;
	if (diffs->count == HF_DIFFERENCES_MAX)
		return false;
	diffs->digest[diffs->count++] = digest;
	return true;
}

/* Moves the pool to the front of `recent_changes`. If it was not there, the oldest change is
 * dropped. */
static void record_change(struct hf_comparison *c, uint64_t name_hash, struct hf_ms now)
{
	uint32_t last = 0;

	while (last < HF_REPORTED_MAX - 1 && c->recent_changes[last].name_hash != name_hash)
		last++;
	memmove(c->recent_changes + 1, c->recent_changes, last * sizeof(*c->recent_changes));
	c->recent_changes[0] = (struct hf_changed_pool){ name_hash, now };
}

void hf_comparison_set(struct hf_comparison *c, struct hf_pool_digest digest, struct hf_ms now)
{
	const struct hf_pool_digest old = find_own(c, digest.name_hash);

	if (old.value == digest.value || (!old.value && c->own_count == HF_MAX_POOLS))
		return;
	/* A peer that agreed about the pool until now still has the old digest, which thus becomes
	 * a difference. */
	for (uint32_t i = 0; i < c->peer_count; i++)
		add_if_missing(&c->peer[i].differences, old);
	replace_own(c, old, digest);
	record_change(c, digest.name_hash, now);
}

static void add_to_report(const struct hf_comparison *c, struct hf_digest_report *report,
			  uint64_t name_hash)
{
	if (report->count < HF_REPORTED_MAX &&
	    find_pool(report->digest, report->count, name_hash) == report->count)
		report->digest[report->count++] = find_own(c, name_hash);
}

/* Fills this node's report: first the recent changes, and then the pools that still differ on any
 * peer. The latter are for peers that started too late to see the change. */
void hf_comparison_report(const struct hf_comparison *c, struct hf_digest_report *report,
			  struct hf_ms now)
{
	*report = (struct hf_digest_report){ .sum = c->sum };
	for (const struct hf_changed_pool *change = c->recent_changes;
	     change < c->recent_changes + HF_REPORTED_MAX; change++)
		if (change->at.ms && now.ms - change->at.ms < RECENT_MS)
			add_to_report(c, report, change->name_hash);
	for (uint32_t i = 0; i < c->all_differences.count; i++)
		add_to_report(c, report, c->all_differences.digest[i].name_hash);
}

/* Updates `diffs` with the digests in a peer's report. Afterwards it has only digests that differ
 * from this node's. */
static void merge_report(const struct hf_comparison *c, struct hf_digest_set *diffs,
			 const struct hf_digest_report *report)
{
	uint32_t kept = 0;

	for (uint32_t i = 0; i < diffs->count; i++)
		if (find_pool(report->digest, report->count, diffs->digest[i].name_hash) ==
			    report->count &&
		    find_own(c, diffs->digest[i].name_hash).value != diffs->digest[i].value)
			diffs->digest[kept++] = diffs->digest[i];
	diffs->count = kept;
	for (uint32_t i = 0; i < report->count; i++)
		if (find_own(c, report->digest[i].name_hash).value != report->digest[i].value)
			add_if_missing(diffs, report->digest[i]);
}

/* Returns whether `diffs` accounts for the gap between a peer's `sum` and this node's. */
static bool explains_sum(const struct hf_comparison *c, const struct hf_digest_set *diffs,
			 uint64_t sum)
{
	for (uint32_t i = 0; i < diffs->count; i++)
		sum += sum_term(find_own(c, diffs->digest[i].name_hash)) -
		       sum_term(diffs->digest[i]);
	return sum == c->sum;
}

/* Updates `diffs` from a peer's report. Returns whether `diffs` now has all differences to that
 * peer. */
static bool update_differences(const struct hf_comparison *c, struct hf_digest_set *diffs,
			       const struct hf_digest_report *report)
{
	struct hf_digest_set from_report_only;

	merge_report(c, diffs, report);
	if (explains_sum(c, diffs, report->sum))
		return true;
	/* The remembered differences may be stale, after a lost report. Try the report alone. */
	from_report_only.count = 0;
	merge_report(c, &from_report_only, report);
	if (!explains_sum(c, &from_report_only, report->sum))
		return false;
	/* The report alone explains the sum, so it replaces what was remembered. */
	diffs->count = 0;
	merge_report(c, diffs, report);
	return true;
}

/* Starts a comparison. The caller then adds each peer. */
void hf_comparison_begin(struct hf_comparison *c)
{
	c->peer_count = c->all_differences.count = 0;
	c->is_conclusive = true;
}

/* Compares with the next peer. If `report` is NULL, or does not explain the peer's sum, the whole
 * comparison is inconclusive. */
void hf_comparison_add_node(struct hf_comparison *c, uint64_t node,
			    const struct hf_digest_report *report)
{
	struct hf_compared_node *peer = &c->peer[c->peer_count++];
	struct hf_digest_set *diffs = &peer->differences;

	/* Differences are remembered by position. Forget them if another node had this position in
	 * the last comparison. */
	if (peer->id != node)
		diffs->count = 0;
	peer->id = node;
	if (!report || !update_differences(c, diffs, report)) {
		c->is_conclusive = false;
		return;
	}
	for (uint32_t i = 0; i < diffs->count; i++)
		c->is_conclusive &= add_if_missing(&c->all_differences, diffs->digest[i]);
}

bool hf_comparison_agrees(const struct hf_comparison *c, uint64_t name_hash)
{
	return c->is_conclusive && find_pool(c->all_differences.digest, c->all_differences.count,
					     name_hash) == c->all_differences.count;
}

size_t hf_digest_report_size(const struct hf_digest_report *report)
{
	return REPORT_HEADER_SIZE + report->count * sizeof(*report->digest);
}

/* Reads a report from the start of `bytes`, and returns its size; 0 if it is invalid. */
size_t hf_digest_report_read(struct hf_digest_report *report, const uint8_t *bytes, size_t length)
{
	if (length < REPORT_HEADER_SIZE)
		return 0;
	memcpy(report, bytes, REPORT_HEADER_SIZE);
	if (report->count > HF_REPORTED_MAX || length < hf_digest_report_size(report))
		return 0;
	memcpy(report, bytes, hf_digest_report_size(report));
	return hf_digest_report_size(report);
}
