// SPDX-License-Identifier: BSD-2-Clause
#include "feed/core/allocate.h"

#include <string.h>

#include "lib/base/mix.h"

#define SWAPS_MAX 64 /* Services in one circle */

static const struct hf_address no_address;

static uint32_t bucket_of(const struct hf_address *a)
{
	return hf_hash_mix64((uint64_t)a->word[0] << 32 | a->word[3]) % HF_HOLDING_BUCKETS;
}

static void index_pair(struct hf_view *v, struct hf_holding pair[2], const struct hf_balanced *s)
{
	for (struct hf_holding *c = pair; c < pair + 2; c++) {
		if (!c->address.family)
			continue;
		c->service = s;
		c->next = v->holdings[bucket_of(&c->address)];
		v->holdings[bucket_of(&c->address)] = c;
	}
}

void hf_holdings_index(struct hf_view *v)
{
	memset(v->holdings, 0, sizeof(v->holdings));
	for (uint32_t i = 0; i < HF_API_SERVERS_MAX; i += 2)
		index_pair(v, &v->table[HF_PLACEMENTS].api_servers[i], NULL);
	for (uint32_t i = 0; i < v->table[HF_WORKERS].count; i++) {
		struct hf_worker *w = v->table[HF_WORKERS].record[i];

		for (uint32_t k = 0; k < HF_WORKER_ADDRESSES; k += 2)
			index_pair(v, &w->holds[k], NULL);
	}
	for (uint32_t i = 0; i < v->table[HF_SERVICES].count; i++) {
		struct hf_balanced *s = v->table[HF_SERVICES].record[i];

		index_pair(v, s->has, s);
		if (s->has_promise)
			index_pair(v, s->promised, s);
	}
}

const struct hf_holding *hf_holdings_next(const struct hf_view *v, const struct hf_address *address,
					  const struct hf_holding *holding)
{
	holding = holding ? holding->next : v->holdings[bucket_of(address)];
	while (holding && !hf_address_equal(&holding->address, address))
		holding = holding->next;
	return holding;
}

static bool have_common_port(const struct hf_balanced *s, const struct hf_balanced *other)
{
	for (uint32_t i = 0, k = 0; i < s->port_count && k < other->port_count;) {
		if (s->sorted[i] == other->sorted[k])
			return true;
		if (s->sorted[i] < other->sorted[k])
			i++;
		else
			k++;
	}
	return false;
}

/* Returns why two Services can't have one address, or NULL. Unlike with MetalLB, their pods may
 * differ, because each port has its own pool. */
static const char *refuse_sharing(const struct hf_balanced *s, const struct hf_balanced *other)
{
	if (!s->sharing || s->sharing != other->sharing || !other->is_ours)
		return "to share it, both need the same annotation holdfast/allow-shared-ip";
	if (have_common_port(s, other))
		return "they can't share it, because they have a port in common";
	return NULL;
}

/* Whether no other has the address, or all share it. If not, writes why. */
static bool is_free_for(const struct hf_view *v, const struct hf_balanced *s,
			const struct hf_address *address, char why[HF_FORMAT_SIZE])
{
	for (const struct hf_holding *c = NULL; (c = hf_holdings_next(v, address, c));) {
		const struct hf_balanced *other = c->service;

		if (!other)
			return !hf_format(why, "%s is a worker's address, or an API server's",
					  HF_ADDRESS_STR(address));
		if (other != s && refuse_sharing(s, other))
			return !hf_format(why, "%s is in use by %s/%s; %s", HF_ADDRESS_STR(address),
					  other->name_space, other->name, refuse_sharing(s, other));
	}
	return true;
}

/* Returns an address that others with the same sharing key have, or NULL. */
static const struct hf_address *find_shared(const struct hf_view *v, const struct hf_balanced *s,
					    int f)
{
	char why[HF_FORMAT_SIZE];

	for (uint32_t i = 0; s->sharing && i < v->table[HF_SERVICES].count; i++) {
		const struct hf_balanced *other = v->table[HF_SERVICES].record[i];
		const struct hf_holding *c =
			other->has_promise ? &other->promised[f] : &other->has[f];

		if (other->sharing == s->sharing && !refuse_sharing(s, other) &&
		    hf_ranges_offer(&v->settings->ranges, s->pool, s->name_space, &c->address) &&
		    is_free_for(v, s, &c->address, why))
			return &c->address;
	}
	return NULL;
}

/* Whether a Service waits for the address, which it may get as soon as it is its turn. */
static bool is_requested(const struct hf_view *v, const struct hf_address *address)
{
	for (uint32_t i = 0; i < v->table[HF_SERVICES].count; i++) {
		const struct hf_balanced *s = v->table[HF_SERVICES].record[i];

		if (s->is_ours && !s->mistake &&
		    hf_address_equal(&s->asked[address->family == 6], address) &&
		    hf_ranges_offer(&v->settings->ranges, s->pool, s->name_space, address))
			return true;
	}
	return false;
}

/* Moves `next` to the range's next free address. Returns false if there is none. */
static bool find_in_range(const struct hf_view *v, const struct hf_range *r,
			  struct hf_address *next)
{
	while (next->family && (hf_range_skips(r, next) || hf_holdings_next(v, next, NULL) ||
				is_requested(v, next)))
		hf_address_range_step(&r->addresses, next);
	return next->family;
}

static bool is_range_for(const struct hf_range *r, const struct hf_balanced *s, int f)
{
	return (r->addresses.first.family == 6) == f && hf_range_admits(r, s->name_space) &&
	       (s->pool[0] ? strcmp(s->pool, r->pool) == 0 : !r->is_reserved);
}

/* Pools that name the Service's namespace come first. */
static const struct hf_address *find_unused(struct hf_allocation *a, const struct hf_balanced *s,
					    int f)
{
	const struct hf_ranges *ranges = &a->view->settings->ranges;
	bool has_range = false;

	for (int is_for_all = 0; is_for_all < 2; is_for_all++)
		for (uint32_t i = 0; i < ranges->count; i++) {
			const struct hf_range *r = &ranges->range[i];

			if ((r->name_spaces == NULL) != is_for_all || !is_range_for(r, s, f))
				continue;
			has_range = true;
			if (find_in_range(a->view, r, &a->next[i]))
				return &a->next[i];
		}
	hf_format(
		a->why,
		"%s%s%s has %s IPv%d address for this namespace; add some to Holdfast's addresses",
		s->pool[0] ? "no address pool named \"" : "no address pool", s->pool,
		s->pool[0] ? "\"" : "", has_range ? "a free" : "an", f ? 6 : 4);
	return NULL;
}

/* Whether another Service with its address has one of its ports, and had it first. If no edit was
 * seen, that is the older one. */
static bool must_give_way(const struct hf_view *v, const struct hf_balanced *s, int f)
{
	for (const struct hf_holding *c = NULL; (c = hf_holdings_next(v, &s->has[f].address, c));) {
		const struct hf_balanced *other = c->service;

		if (!other || other == s || !other->is_ours || other->has_promise ||
		    !have_common_port(s, other))
			continue;
		if (s->ports_changed == other->ports_changed
			    ? strcmp(other->object.key, s->object.key) < 0
			    : other->ports_changed < s->ports_changed)
			return true;
	}
	return false;
}

/* Writes the addresses that the Service keeps. Returns whether it loses one. */
static bool give_way(const struct hf_view *v, const struct hf_balanced *s,
		     struct hf_holding pair[2])
{
	const bool loses[2] = { must_give_way(v, s, 0), must_give_way(v, s, 1) };

	for (int f = 0; f < 2; f++)
		pair[f].address = loses[f] ? no_address : s->has[f].address;
	return loses[0] || loses[1];
}

/* Whether Services wait for each other's addresses in a circle, which `s` is part of. */
static bool is_swapping(const struct hf_view *v, const struct hf_balanced *s, int f)
{
	const struct hf_balanced *next = s;

	for (int i = 0; i < SWAPS_MAX; i++) {
		const struct hf_holding *c = hf_holdings_next(v, &next->asked[f], NULL);

		if (!c || !c->service || !c->service->is_ours || next->mistake ||
		    next->has_promise ||
		    !hf_ranges_offer(&v->settings->ranges, next->pool, next->name_space,
				     &next->asked[f]))
			return false;
		next = c->service;
		if (next == s)
			return true;
	}
	return false;
}

static const struct hf_address *choose_requested(struct hf_allocation *a,
						 const struct hf_balanced *s, int f)
{
	const struct hf_ranges *ranges = &a->view->settings->ranges;
	const struct hf_address *asked = &s->asked[f];

	if (!hf_ranges_have(ranges, s->pool, asked))
		hf_format(a->why, "the requested address %s is not in %s%s", HF_ADDRESS_STR(asked),
			  s->pool[0] ? "the address pool " : "any address pool", s->pool);
	else if (!hf_ranges_offer(ranges, s->pool, s->name_space, asked))
		hf_format(
			a->why,
			"the pool of the requested address %s skips it, or is for other namespaces",
			HF_ADDRESS_STR(asked));
	else if (is_swapping(a->view, s, f))
		return &no_address;
	else if (is_free_for(a->view, s, asked, a->why))
		return asked;
	return NULL;
}

/* Returns the address of a family that the Service is to have, or NULL if it stays as it is. */
static const struct hf_address *choose_address(struct hf_allocation *a, const struct hf_balanced *s,
					       int f)
{
	const struct hf_ranges *ranges = &a->view->settings->ranges;
	const struct hf_address *has = &s->has[f].address, *asked = &s->asked[f], *shared;

	if (!s->wants[f])
		return &no_address;
	if (asked->family ? hf_address_equal(asked, has)
			  : has->family && (!s->pool[0] || hf_ranges_have(ranges, s->pool, has))) {
		is_free_for(a->view, s, has, a->why); /* edits may have made a conflict */
		return NULL;
	}
	if (asked->family)
		return choose_requested(a, s, f);
	shared = find_shared(a->view, s, f);
	return shared ? shared : find_unused(a, s, f);
}

void hf_allocation_begin(struct hf_allocation *a, struct hf_view *v)
{
	a->view = v;
	for (uint32_t i = 0; i < v->settings->ranges.count; i++)
		a->next[i] = v->settings->ranges.range[i].addresses.first;
	hf_holdings_index(v);
}

/* Sets `why`, and returns whether the Service's status is to change. */
static bool choose_pair(struct hf_allocation *a, const struct hf_balanced *s,
			struct hf_holding pair[2])
{
	bool differs = s->is_proxied;

	hf_format(a->why, "%s", s->mistake ? s->mistake : "");
	if (s->is_deleted || s->has_promise)
		return false;
	if (give_way(a->view, s, pair))
		return true;
	if (s->mistake)
		return false;
	for (int f = 0; f < 2; f++) {
		const struct hf_address *chosen = choose_address(a, s, f);

		pair[f].address = chosen ? *chosen : s->has[f].address;
		differs |= !hf_address_equal(&pair[f].address, &s->has[f].address);
	}
	return differs && !(s->needs_both && a->why[0]);
}

void hf_allocate(struct hf_allocation *a, struct hf_balanced *s)
{
	if (!choose_pair(a, s, s->promised))
		return;
	s->has_promise = true;
	index_pair(a->view, s->promised, s);
}

const char *hf_allocation_explain(struct hf_allocation *a, const struct hf_balanced *s)
{
	struct hf_holding pair[2];

	return choose_pair(a, s, pair) || !a->why[0] ? "it waits for an address" : a->why;
}
