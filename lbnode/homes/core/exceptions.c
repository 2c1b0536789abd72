// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/homes/core/exceptions.h"

#include "lbnode/homes/core/settled.h"
#include "lib/packet/digest.h"

/* So many marks of other pools cost a pool about 1 % of its rate. */
#define CROWDED_MARKS 1024

/* What a TCP pin is good for, in any of its backend's pools. */
enum pin_use {
	PIN_IS_USUAL,	  /* none has homes */
	PIN_IS_EXCEPTION, /* or may be one */
	PIN_IS_SPARE,	  /* its flow is at home, and the next list should say so */
};

static enum pin_use use_of_pin(const struct hf_settled *p, uint64_t digest, uint16_t backend)
{
	const struct hf_backend_host *h = &p->hosts.host[backend];
	const bool is_in_pools = hf_memberships_first(p->memberships, backend);
	bool has_homes = !is_in_pools, is_spare = is_in_pools && h->lists && !h->hidden;

	for (const struct hf_membership *of = hf_memberships_first(p->memberships, backend); of;
	     of = hf_memberships_next(p->memberships, of)) {
		const struct hf_homes *pool = &p->pool[of->pool];
		const struct hf_slot *slot;

		if (!pool->has_tcp)
			continue;
		slot = &pool->slots[hf_slot(hf_chooser(digest), pool->size)];
		has_homes |= pool->exist;
		is_spare &= p->modes[of->pool] == HF_POOL_SETTLES && !pool->is_by_client &&
			    slot->backend == backend && slot->home == backend;
	}
	return !has_homes ? PIN_IS_USUAL : is_spare ? PIN_IS_SPARE : PIN_IS_EXCEPTION;
}

static bool has_only_homes(const struct hf_settled *p, uint16_t backend)
{
	const struct hf_membership *of = hf_memberships_first(p->memberships, backend);

	while (of && (!p->pool[of->pool].has_tcp || p->pool[of->pool].exist))
		of = hf_memberships_next(p->memberships, of);
	return !of;
}

static void mark_pool(struct hf_settled *p, uint64_t digest, uint16_t pool)
{
	struct hf_range_use *use = &p->range_use[pool];

	if (!p->pool[pool].exist && !p->pool[pool].are_wanted)
		return;
	use->marks++;
	hf_expect_pin(p->pin_ranges, digest, hf_pool_bit(p->pin_ranges, pool) | use->next_bit);
}

/* Marks the backend's pools that have one of these services. Returns whether there are any. While a
 * service changes, its flows may be on backends of any pool. */
static bool mark_services(struct hf_settled *p, uint64_t digest, uint16_t backend,
			  uint32_t services)
{
	const struct hf_membership *of = hf_memberships_first(p->memberships, backend);
	bool has_any = !of || p->former;

	if (has_any)
		hf_expect_pin(p->pin_ranges, digest, HF_ALL_POOLS);
	for (; of; of = hf_memberships_next(p->memberships, of))
		if (p->pool[of->pool].services & services) {
			mark_pool(p, digest, of->pool);
			has_any = true;
		}
	return has_any;
}

/* The service may have got another id since the list was taken. */
void hf_exceptions_note_listed(struct hf_settled *p, const struct hf_listed *entry,
			       uint16_t backend)
{
	const uint64_t digest = (uint64_t)entry->digest << 8;

	if (!mark_services(p, digest, backend, 1U << entry->service))
		mark_services(p, digest, backend, UINT32_MAX);
}

/* Whether the flow would have gone to the backend lately, if it belonged to the pool. */
static bool may_have_chosen(const struct hf_homes *pool, uint64_t digest, uint16_t backend)
{
	const struct hf_slot *slot;

	if (!pool->has_tcp || pool->is_by_client)
		return pool->has_tcp;
	slot = &pool->slots[hf_slot(hf_chooser(digest), pool->size)];
	return slot->backend == backend || slot->previous == backend || slot->home == backend;
}

/* Whether a pool that pins all its new connections may have made the pin. */
static bool is_explained(const struct hf_settled *p, uint64_t digest, uint16_t backend)
{
	const struct hf_membership *of = hf_memberships_first(p->memberships, backend);

	while (of && (p->modes[of->pool] == HF_POOL_SETTLES ||
		      !may_have_chosen(&p->pool[of->pool], digest, backend)))
		of = hf_memberships_next(p->memberships, of);
	return of;
}

/* The connection is too young for a list, or has ended. The data plane marks the pins that it makes
 * for their own pool. So in a pool that settles, a pin that another one explains only keeps the
 * mark that it may need as a sample. */
static void mark_unlisted(struct hf_settled *p, uint64_t digest, uint64_t pin)
{
	const uint16_t backend = hf_pin_backend(pin);
	const bool is_open = !hf_pin_is_over(pin);

	if (is_open && !is_explained(p, digest, backend)) {
		mark_services(p, digest, backend, UINT32_MAX);
		return;
	}
	for (const struct hf_membership *of = hf_memberships_first(p->memberships, backend); of;
	     of = hf_memberships_next(p->memberships, of))
		if (p->modes[of->pool] != HF_POOL_SETTLES ||
		    (is_open && hf_may_have_pin(p->pin_ranges, digest, of->pool) &&
		     may_have_chosen(&p->pool[of->pool], digest, backend)))
			mark_pool(p, digest, of->pool);
}

static void mark_pin(struct hf_settled *p, uint64_t digest, uint64_t pin)
{
	const uint16_t backend = hf_pin_backend(pin);
	const struct hf_backend_host *h = &p->hosts.host[backend];
	const struct hf_listed *entry;

	if (!h->lists || h->hidden || p->former ||
	    !hf_memberships_are_several(p->memberships, backend)) {
		mark_services(p, digest, backend, UINT32_MAX);
		return;
	}
	entry = hf_list_find(&h->list, digest >> 8) ?: hf_list_find(&h->homeless, digest >> 8);
	if (entry)
		hf_exceptions_note_listed(p, entry, backend);
	else
		mark_unlisted(p, digest, pin);
}

static bool may_concern_homes(const struct hf_settled *p, uint64_t pin)
{
	return p->have_homes && pin && hf_pin_state(pin) != HF_PIN_UDP &&
	       hf_pin_state(pin) != HF_PIN_UDP_NEW;
}

void hf_exceptions_note_pin(struct hf_settled *p, uint64_t digest, uint64_t pin)
{
	if (may_concern_homes(p, pin) &&
	    use_of_pin(p, digest, hf_pin_backend(pin)) == PIN_IS_EXCEPTION)
		mark_pin(p, digest, pin);
}

void hf_exceptions_visit(struct hf_settled *p, struct hf_sharing *sharing, uint32_t bucket,
			 uint32_t place, struct hf_ms now)
{
	const uint64_t pin = hf_pin_read(&sharing->buckets[bucket].pin[place]);
	const struct hf_backend_host *h = &p->hosts.host[hf_pin_backend(pin)];
	bool is_listed = false; /* if it lives */

	if (may_concern_homes(p, pin)) {
		const uint64_t digest = hf_pin_digest(pin, bucket, sharing->count);
		const enum pin_use use = use_of_pin(p, digest, hf_pin_backend(pin));

		if (use == PIN_IS_EXCEPTION || (use == PIN_IS_SPARE && !hf_pin_is_over(pin)))
			mark_pin(p, digest, pin);
		if (use == PIN_IS_SPARE && hf_sharing_postpone_export(sharing, bucket, place))
			return;
		is_listed = h->lists && !h->hidden && has_only_homes(p, hf_pin_backend(pin));
	}
	if (!is_listed)
		hf_sharing_take_over(sharing, bucket, place);
	if (h->is_on_records)
		hf_sharing_export_listed(sharing, bucket, place);
	hf_sharing_visit(sharing, bucket, place, now);
}

static uint32_t find_least_marked(const uint32_t marks[HF_POOL_BITS])
{
	uint32_t least = 0;

	for (uint32_t i = 1; i < HF_POOL_BITS; i++)
		if (marks[i] < marks[least])
			least = i;
	return least;
}

/* `marks` has those of all pools, by the number of their bit. */
static void leave_crowded_bit(struct hf_settled *p, uint16_t pool, uint32_t marks[HF_POOL_BITS])
{
	struct hf_range_use *use = &p->range_use[pool];
	const uint32_t own = hf_pool_bit_number(p->pin_ranges, pool);
	const uint32_t of_others = marks[own] - use->marks;
	const uint32_t least = find_least_marked(marks);

	if (of_others < CROWDED_MARKS || marks[least] >= of_others / 2)
		return;
	use->next_bit = 1U << least;
	marks[own] -= use->marks;
	marks[least] += use->marks;
}

void hf_exceptions_end_pass(struct hf_settled *p)
{
	uint32_t marks[HF_POOL_BITS] = { 0 };

	hf_age_pin_ranges(p->pin_ranges);
	for (uint32_t id = 0; id < p->pool_end; id++) {
		struct hf_range_use *use = &p->range_use[id];

		if (use->next_bit)
			hf_set_pool_bit(p->pin_ranges, id, use->next_bit);
		use->next_bit = 0;
		marks[hf_pool_bit_number(p->pin_ranges, id)] += use->marks;
	}
	for (uint32_t id = 0; id < p->pool_end; id++) {
		if (p->pool[id].exist)
			leave_crowded_bit(p, id, marks);
		p->range_use[id].marks = 0;
	}
}
