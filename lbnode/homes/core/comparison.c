// SPDX-License-Identifier: BSD-2-Clause
/* Finds the pools whose digests (hashes of their state) differ between nodes. Each node reports the
 * sum of all its digests and the few that changed recently. The known differences to a node count
 * as complete when they account for its sum. No I/O. */
#include "lbnode/homes/core/comparison.h"

#include <stddef.h>
#include <string.h>

#include "lib/base/mix.h"

/* How long a change is reported; far longer than gossip needs to repair a loss. */
#define RECENT_MS 3000

#define REPORT_HEADER_SIZE offsetof(struct hf_digest_report, digest)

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

static struct hf_pool_digest find_own(const struct hf_comparison *c, uint64_t name_hash)
{
	const uint32_t index = find_own_index(c, name_hash);

	if (index < c->own_count && c->own[index].name_hash == name_hash)
		return c->own[index];
	return (struct hf_pool_digest){ name_hash, 0 };
}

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

/* Returns false if `d` is full. */
static bool add_if_missing(struct hf_differences *d, struct hf_pool_digest digest)
{
	if (find_pool(d->digest, d->count, digest.name_hash) < d->count)
		return true;
	if (d->count == HF_DIFFERENCES_MAX)
		return false;
	d->digest[d->count++] = digest;
	return true;
}

static void record_change(struct hf_comparison *c, uint64_t name_hash, struct hf_ms now)
{
	uint32_t last = 0;

	while (last < HF_REPORTED_MAX - 1 && c->changed[last].name_hash != name_hash)
		last++;
	memmove(c->changed + 1, c->changed, last * sizeof(*c->changed));
	c->changed[0] = (struct hf_changed_pool){ name_hash, now };
}

void hf_comparison_set(struct hf_comparison *c, struct hf_pool_digest digest, struct hf_ms now)
{
	const struct hf_pool_digest old = find_own(c, digest.name_hash);

	if (old.value == digest.value || (!old.value && c->own_count == HF_MAX_POOLS))
		return;
	/* A node that agreed until now still has the old digest, so it now differs. */
	for (uint32_t i = 0; i < c->other_count; i++)
		add_if_missing(&c->other[i].differences, old);
	replace_own(c, old, digest);
	record_change(c, digest.name_hash, now);
}

static void add_to_report(const struct hf_comparison *c, struct hf_digest_report *r,
			  uint64_t name_hash)
{
	if (r->count < HF_REPORTED_MAX && find_pool(r->digest, r->count, name_hash) == r->count)
		r->digest[r->count++] = find_own(c, name_hash);
}

/* The report has the recent changes, and then the pools that still differ. The latter inform nodes
 * that started after the change. */
void hf_comparison_report(const struct hf_comparison *c, struct hf_digest_report *r,
			  struct hf_ms now)
{
	*r = (struct hf_digest_report){ .sum = c->sum };
	for (const struct hf_changed_pool *p = c->changed; p < c->changed + HF_REPORTED_MAX; p++)
		if (p->at.ms && now.ms - p->at.ms < RECENT_MS)
			add_to_report(c, r, p->name_hash);
	for (uint32_t i = 0; i < c->differing.count; i++)
		add_to_report(c, r, c->differing.digest[i].name_hash);
}

/* Merges a report's digests into `d`, and drops those that equal this node's. */
static void apply_report(const struct hf_comparison *c, struct hf_differences *d,
			 const struct hf_digest_report *r)
{
	uint32_t kept = 0;

	for (uint32_t i = 0; i < d->count; i++)
		if (find_pool(r->digest, r->count, d->digest[i].name_hash) == r->count &&
		    find_own(c, d->digest[i].name_hash).value != d->digest[i].value)
			d->digest[kept++] = d->digest[i];
	d->count = kept;
	for (uint32_t i = 0; i < r->count; i++)
		if (find_own(c, r->digest[i].name_hash).value != r->digest[i].value)
			add_if_missing(d, r->digest[i]);
}

/* Returns whether the differences `d` account for the gap between another node's `sum` and this
 * node's. */
static bool explains_sum(const struct hf_comparison *c, const struct hf_differences *d,
			 uint64_t sum)
{
	for (uint32_t i = 0; i < d->count; i++)
		sum += sum_term(find_own(c, d->digest[i].name_hash)) - sum_term(d->digest[i]);
	return sum == c->sum;
}

/* Updates `d` from a node's report. Returns whether `d` now has all differences to that node. */
static bool update_differences(const struct hf_comparison *c, struct hf_differences *d,
			       const struct hf_digest_report *r)
{
	struct hf_differences reported;

	apply_report(c, d, r);
	if (explains_sum(c, d, r->sum))
		return true;
	reported.count = 0;
	apply_report(c, &reported, r);
	if (!explains_sum(c, &reported, r->sum))
		return false;
	d->count = 0;
	apply_report(c, d, r);
	return true;
}

void hf_comparison_begin(struct hf_comparison *c)
{
	c->other_count = c->differing.count = 0;
	c->is_conclusive = true;
}

void hf_comparison_add_node(struct hf_comparison *c, uint64_t node,
			    const struct hf_digest_report *r)
{
	struct hf_compared_node *other = &c->other[c->other_count++];
	struct hf_differences *d = &other->differences;

	if (other->id != node)
		d->count = 0;
	other->id = node;
	if (!r || !update_differences(c, d, r)) {
		c->is_conclusive = false;
		return;
	}
	for (uint32_t i = 0; i < d->count; i++)
		c->is_conclusive &= add_if_missing(&c->differing, d->digest[i]);
}

bool hf_comparison_agrees(const struct hf_comparison *c, uint64_t name_hash)
{
	return c->is_conclusive &&
	       find_pool(c->differing.digest, c->differing.count, name_hash) == c->differing.count;
}

size_t hf_digest_report_size(const struct hf_digest_report *r)
{
	return REPORT_HEADER_SIZE + r->count * sizeof(*r->digest);
}

size_t hf_digest_report_read(struct hf_digest_report *r, const uint8_t *bytes, size_t length)
{
	if (length < REPORT_HEADER_SIZE)
		return 0;
	memcpy(r, bytes, REPORT_HEADER_SIZE);
	if (r->count > HF_REPORTED_MAX || length < hf_digest_report_size(r))
		return 0;
	memcpy(r, bytes, hf_digest_report_size(r));
	return hf_digest_report_size(r);
}
