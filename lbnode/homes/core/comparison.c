// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/homes/core/comparison.h"

#include <stddef.h>
#include <string.h>

#include "lib/base/mix.h"

#define LATELY_MS 3000 /* far longer than the repair of a lost notice takes */

#define REPORT_HEAD offsetof(struct hf_digest_report, digest)

static uint64_t share_of_sum(struct hf_pool_digest digest)
{
	return digest.value ? hf_mix(hf_mix(digest.label) + digest.value) : 0;
}

/* Returns the place in `own` where the label is, or belongs. */
static uint32_t find_own_place(const struct hf_comparison *c, uint64_t label)
{
	uint32_t low = 0, high = c->own_count;

	while (low < high) {
		const uint32_t middle = (low + high) / 2;

		if (c->own[middle].label < label)
			low = middle + 1;
		else
			high = middle;
	}
	return low;
}

static struct hf_pool_digest find_own(const struct hf_comparison *c, uint64_t label)
{
	const uint32_t place = find_own_place(c, label);

	if (place < c->own_count && c->own[place].label == label)
		return c->own[place];
	return (struct hf_pool_digest){ label, 0 };
}

static void replace_own(struct hf_comparison *c, struct hf_pool_digest before,
			struct hf_pool_digest next)
{
	struct hf_pool_digest *at = &c->own[find_own_place(c, next.label)];
	const size_t rest = c->own + c->own_count - at;

	if (!before.value) {
		memmove(at + 1, at, rest * sizeof(*at));
		c->own_count++;
	}
	*at = next;
	if (!next.value) {
		memmove(at, at + 1, (rest - 1) * sizeof(*at));
		c->own_count--;
	}
	c->sum += share_of_sum(next) - share_of_sum(before);
}

/* Returns `count` if the label is not there. */
static uint32_t find_label(const struct hf_pool_digest *digests, uint32_t count, uint64_t label)
{
	uint32_t i = 0;

	while (i < count && digests[i].label != label)
		i++;
	return i;
}

/* False: there is no room. */
static bool add_if_missing(struct hf_differences *d, struct hf_pool_digest digest)
{
	if (find_label(d->digest, d->count, digest.label) < d->count)
		return true;
	if (d->count == HF_DIFFERENCES_MAX)
		return false;
	d->digest[d->count++] = digest;
	return true;
}

static void note_changed(struct hf_comparison *c, uint64_t label, struct hf_ms now)
{
	uint32_t last = 0;

	while (last < HF_REPORTED_MAX - 1 && c->changed[last].label != label)
		last++;
	memmove(c->changed + 1, c->changed, last * sizeof(*c->changed));
	c->changed[0] = (struct hf_changed_pool){ label, now };
}

void hf_comparison_set(struct hf_comparison *c, struct hf_pool_digest digest, struct hf_ms now)
{
	const struct hf_pool_digest before = find_own(c, digest.label);

	if (before.value == digest.value || (!before.value && c->own_count == HF_MAX_POOLS))
		return;
	/* A node that did not differ keeps the former digest. */
	for (uint32_t i = 0; i < c->other_count; i++)
		add_if_missing(&c->other[i].differences, before);
	replace_own(c, before, digest);
	note_changed(c, digest.label, now);
}

static void add_to_report(const struct hf_comparison *c, struct hf_digest_report *r, uint64_t label)
{
	if (r->count < HF_REPORTED_MAX && find_label(r->digest, r->count, label) == r->count)
		r->digest[r->count++] = find_own(c, label);
}

/* Pools that keep differing are for nodes that have started since they changed. */
void hf_comparison_report(const struct hf_comparison *c, struct hf_digest_report *r,
			  struct hf_ms now)
{
	*r = (struct hf_digest_report){ .sum = c->sum };
	for (const struct hf_changed_pool *p = c->changed; p < c->changed + HF_REPORTED_MAX; p++)
		if (p->at.ms && now.ms - p->at.ms < LATELY_MS)
			add_to_report(c, r, p->label);
	for (uint32_t i = 0; i < c->found.count; i++)
		add_to_report(c, r, c->found.digest[i].label);
}

/* Takes the digests of a report, and drops those that this node has, too. */
static void apply_report(const struct hf_comparison *c, struct hf_differences *d,
			 const struct hf_digest_report *r)
{
	uint32_t kept = 0;

	for (uint32_t i = 0; i < d->count; i++)
		if (find_label(r->digest, r->count, d->digest[i].label) == r->count &&
		    find_own(c, d->digest[i].label).value != d->digest[i].value)
			d->digest[kept++] = d->digest[i];
	d->count = kept;
	for (uint32_t i = 0; i < r->count; i++)
		if (find_own(c, r->digest[i].label).value != r->digest[i].value)
			add_if_missing(d, r->digest[i]);
}

static bool explain_sum(const struct hf_comparison *c, const struct hf_differences *d, uint64_t sum)
{
	for (uint32_t i = 0; i < d->count; i++)
		sum += share_of_sum(find_own(c, d->digest[i].label)) - share_of_sum(d->digest[i]);
	return sum == c->sum;
}

/* Returns whether `d` has all differences now. */
static bool update_differences(const struct hf_comparison *c, struct hf_differences *d,
			       const struct hf_digest_report *r)
{
	struct hf_differences reported;

	apply_report(c, d, r);
	if (explain_sum(c, d, r->sum))
		return true;
	reported.count = 0;
	apply_report(c, &reported, r);
	if (!explain_sum(c, &reported, r->sum))
		return false;
	d->count = 0;
	apply_report(c, d, r);
	return true;
}

void hf_comparison_begin(struct hf_comparison *c)
{
	c->other_count = c->found.count = 0;
	c->is_known = true;
}

void hf_comparison_take(struct hf_comparison *c, uint64_t node, const struct hf_digest_report *r)
{
	struct hf_compared_node *other = &c->other[c->other_count++];
	struct hf_differences *d = &other->differences;

	if (other->id != node)
		d->count = 0;
	other->id = node;
	if (!r || !update_differences(c, d, r)) {
		c->is_known = false;
		return;
	}
	for (uint32_t i = 0; i < d->count; i++)
		c->is_known &= add_if_missing(&c->found, d->digest[i]);
}

bool hf_comparison_agrees(const struct hf_comparison *c, uint64_t label)
{
	return c->is_known && find_label(c->found.digest, c->found.count, label) == c->found.count;
}

size_t hf_digest_report_size(const struct hf_digest_report *r)
{
	return REPORT_HEAD + r->count * sizeof(*r->digest);
}

size_t hf_digest_report_read(struct hf_digest_report *r, const uint8_t *bytes, size_t length)
{
	if (length < REPORT_HEAD)
		return 0;
	memcpy(r, bytes, REPORT_HEAD);
	if (r->count > HF_REPORTED_MAX || length < hf_digest_report_size(r))
		return 0;
	memcpy(r, bytes, hf_digest_report_size(r));
	return hf_digest_report_size(r);
}
