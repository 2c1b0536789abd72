// SPDX-License-Identifier: BSD-2-Clause
#include "feed/core/allocate.h"

#include <string.h>

#include "lib/mix.h"

static uint32_t bucket_of(const struct hf_address *a)
{
	return hf_mix((uint64_t)a->word[0] << 32 | a->word[3]) % HF_HOLDING_BUCKETS;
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
	for (uint32_t i = 0; i < v->table[HF_WORKERS].count; i++)
		index_pair(v, ((struct hf_worker *)v->table[HF_WORKERS].record[i])->has, NULL);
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

/* Returns why two Services can't have one address, or NULL. Unlike with MetalLB, their pods may
 * differ, because each port has its own pool. */
static const char *refuse_sharing(const struct hf_balanced *s, const struct hf_balanced *other)
{
	if (!s->sharing || s->sharing != other->sharing || !other->is_ours)
		return "to share it, both need the same annotation holdfast/allow-shared-ip";
	for (uint32_t i = 0; i < s->port_count; i++)
		if (hf_balanced_has_port(other, s->port[i]))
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
			return !hf_format(why, "%s is a worker's address", HF_ADDRESS(address));
		if (other != s && refuse_sharing(s, other))
			return !hf_format(why, "%s is in use by %s/%s; %s", HF_ADDRESS(address),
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
		    hf_ranges_have(&v->settings->ranges, s->pool, &c->address) &&
		    is_free_for(v, s, &c->address, why))
			return &c->address;
	}
	return NULL;
}

static const struct hf_address *find_unused(struct hf_allocation *a, const struct hf_balanced *s,
					    int f)
{
	const struct hf_ranges *ranges = &a->view->settings->ranges;
	bool has_range = false;

	for (uint32_t i = 0; i < ranges->count; i++) {
		const struct hf_range *r = &ranges->range[i];

		if ((r->first.family == 6) != f ||
		    (s->pool[0] ? strcmp(s->pool, r->pool) != 0 : r->is_reserved))
			continue;
		has_range = true;
		for (; a->next[i].family; hf_range_step(r, &a->next[i]))
			if (!hf_holdings_next(a->view, &a->next[i], NULL))
				return &a->next[i];
	}
	hf_format(a->why, "%s%s%s has %s IPv%d address; add some to Holdfast's addresses",
		  s->pool[0] ? "no address pool named \"" : "no address pool", s->pool,
		  s->pool[0] ? "\"" : "", has_range ? "a free" : "an", f ? 6 : 4);
	return NULL;
}

/* Returns the address of a family that the Service is to have, or NULL if it stays as it is. */
static const struct hf_address *choose_address(struct hf_allocation *a, const struct hf_balanced *s,
					       int f)
{
	const struct hf_ranges *ranges = &a->view->settings->ranges;
	const struct hf_address *has = &s->has[f].address, *asked = &s->asked[f], *shared;

	if (asked->family ? hf_address_equal(asked, has)
			  : has->family && (!s->pool[0] || hf_ranges_have(ranges, s->pool, has))) {
		is_free_for(a->view, s, has, a->why); /* edits may have made a conflict */
		return NULL;
	}
	if (!asked->family) {
		shared = find_shared(a->view, s, f);
		return shared ? shared : find_unused(a, s, f);
	}
	if (hf_ranges_have(ranges, s->pool, asked))
		return is_free_for(a->view, s, asked, a->why) ? asked : NULL;
	hf_format(a->why, "the requested address %s is not in %s%s", HF_ADDRESS(asked),
		  s->pool[0] ? "the address pool " : "any address pool", s->pool);
	return NULL;
}

void hf_allocation_begin(struct hf_allocation *a, struct hf_view *v)
{
	a->view = v;
	for (uint32_t i = 0; i < v->settings->ranges.count; i++)
		a->next[i] = v->settings->ranges.range[i].first;
	hf_holdings_index(v);
}

void hf_allocate(struct hf_allocation *a, struct hf_balanced *s)
{
	bool differs = s->is_proxied;

	hf_format(a->why, "%s", s->mistake ? s->mistake : "");
	if (s->mistake || s->is_deleted || s->has_promise)
		return;
	for (int f = 0; f < 2; f++) {
		const struct hf_address *chosen =
			s->wants[f] ? choose_address(a, s, f) : &(struct hf_address){ 0 };

		s->promised[f].address = chosen ? *chosen : s->has[f].address;
		differs |= !hf_address_equal(&s->promised[f].address, &s->has[f].address);
	}
	s->has_promise = differs && !(s->needs_both && a->why[0]);
	if (s->has_promise)
		index_pair(a->view, s->promised, s);
}
