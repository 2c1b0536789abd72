// SPDX-License-Identifier: BSD-2-Clause
#include "feed/core/allocate.h"

#include <string.h>

#include "lib/base/mix.h"

#define SWAPS_MAX 64 /* longest cycle of Services that swap addresses */

static const struct hf_address no_address;

static uint32_t bucket_of(const struct hf_address *a)
{
	return hf_hash_mix64((uint64_t)a->word[0] << 32 | a->word[3]) % HF_ADDRESS_USE_BUCKETS;
}

static void index_pair(struct hf_view *v, struct hf_address_use pair[2],
		       const struct hf_k8s_service *s)
{
	for (struct hf_address_use *c = pair; c < pair + 2; c++) {
		if (!c->address.family)
			continue;
		c->service = s;
		c->next = v->address_uses[bucket_of(&c->address)];
		v->address_uses[bucket_of(&c->address)] = c;
	}
}

void hf_address_uses_index(struct hf_view *v)
{
	memset(v->address_uses, 0, sizeof(v->address_uses));
	for (uint32_t i = 0; i < HF_API_SERVERS_MAX; i += 2)
		index_pair(v, &v->table[HF_ENDPOINT_SLICES].api_servers[i], NULL);
	for (uint32_t i = 0; i < v->table[HF_WORKERS].count; i++) {
		struct hf_worker *w = v->table[HF_WORKERS].record[i];

		for (uint32_t k = 0; k < HF_WORKER_ADDRESSES; k += 2)
			index_pair(v, &w->all_addresses[k], NULL);
	}
	for (uint32_t i = 0; i < v->table[HF_SERVICES].count; i++) {
		struct hf_k8s_service *s = v->table[HF_SERVICES].record[i];

		index_pair(v, s->assigned, s);
		if (s->has_promise)
			index_pair(v, s->promised, s);
	}
}

const struct hf_address_use *hf_address_uses_next(const struct hf_view *v,
						  const struct hf_address *address,
						  const struct hf_address_use *use)
{
	use = use ? use->next : v->address_uses[bucket_of(address)];
	while (use && !hf_address_equal(&use->address, address))
		use = use->next;
	return use;
}

static bool have_common_port(const struct hf_k8s_service *s, const struct hf_k8s_service *other)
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
static const char *sharing_error(const struct hf_k8s_service *s, const struct hf_k8s_service *other)
{
	if (!s->sharing_key || s->sharing_key != other->sharing_key || !other->is_ours)
		return "to share it, both need the same annotation holdfast/allow-shared-ip";
	if (have_common_port(s, other))
		return "they can't share it, because they have a port in common";
	return NULL;
}

/* Returns true if no other Service has the address, or all of them share it. Otherwise writes the
 * reason. */
static bool is_free_for(const struct hf_view *v, const struct hf_k8s_service *s,
			const struct hf_address *address, char reason[HF_FORMAT_SIZE])
{
	for (const struct hf_address_use *c = NULL; (c = hf_address_uses_next(v, address, c));) {
		const struct hf_k8s_service *other = c->service;

		if (!other)
			return !hf_format(reason, "%s is a worker's address, or an API server's",
					  HF_ADDRESS_STR(address));
		if (other != s && sharing_error(s, other))
			return !hf_format(reason, "%s is in use by %s/%s; %s",
					  HF_ADDRESS_STR(address), other->name_space, other->name,
					  sharing_error(s, other));
	}
	return true;
}

/* Returns an address of family `f` that the Service can share with Services that have the same
 * sharing key, or NULL. */
static const struct hf_address *find_shared(const struct hf_view *v, const struct hf_k8s_service *s,
					    int f)
{
	char reason[HF_FORMAT_SIZE];

	for (uint32_t i = 0; s->sharing_key && i < v->table[HF_SERVICES].count; i++) {
		const struct hf_k8s_service *other = v->table[HF_SERVICES].record[i];
		const struct hf_address_use *c =
			other->has_promise ? &other->promised[f] : &other->assigned[f];

		if (other->sharing_key == s->sharing_key && !sharing_error(s, other) &&
		    hf_ranges_can_assign(&v->settings->ranges, s->pool, s->name_space,
					 &c->address) &&
		    is_free_for(v, s, &c->address, reason))
			return &c->address;
	}
	return NULL;
}

/* Returns whether a Service has requested the address, and may get it once it is processed. */
static bool is_requested(const struct hf_view *v, const struct hf_address *address)
{
	for (uint32_t i = 0; i < v->table[HF_SERVICES].count; i++) {
		const struct hf_k8s_service *s = v->table[HF_SERVICES].record[i];

		if (s->is_ours && !s->request_error &&
		    hf_address_equal(&s->requested[address->family == 6], address) &&
		    hf_ranges_can_assign(&v->settings->ranges, s->pool, s->name_space, address))
			return true;
	}
	return false;
}

/* Moves `next` to the range's next free address. Returns false if there is none. */
static bool find_in_range(const struct hf_view *v, const struct hf_range *r,
			  struct hf_address *next)
{
	while (next->family && (hf_range_skips(r, next) || hf_address_uses_next(v, next, NULL) ||
				is_requested(v, next)))
		hf_address_range_step(&r->addresses, next);
	return next->family;
}

static bool is_range_for(const struct hf_range *r, const struct hf_k8s_service *s, int f)
{
	return (r->addresses.first.family == 6) == f && hf_range_admits(r, s->name_space) &&
	       (s->pool[0] ? strcmp(s->pool, r->pool) == 0 : !r->is_reserved);
}

/* Returns a free address of family `f` for the Service, or NULL with `reason` set. Pools restricted
 * to the Service's namespace are tried before pools for all namespaces. */
static const struct hf_address *find_unused(struct hf_allocation *a, const struct hf_k8s_service *s,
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
		a->reason,
		"%s%s%s has %s IPv%d address for this namespace; add some to Holdfast's addresses",
		s->pool[0] ? "no address pool named \"" : "no address pool", s->pool,
		s->pool[0] ? "\"" : "", has_range ? "a free" : "an", f ? 6 : 4);
	return NULL;
}

/* Returns whether the Service must give up a shared address, because another Service on it had one
 * of the same ports first. If neither's ports were seen to change, the older Service wins. */
static bool loses_port_conflict(const struct hf_view *v, const struct hf_k8s_service *s, int f)
{
	for (const struct hf_address_use *c = NULL;
	     (c = hf_address_uses_next(v, &s->assigned[f].address, c));) {
		const struct hf_k8s_service *other = c->service;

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

/* Fills `pair` with the Service's addresses, except those that it loses in a port conflict. Returns
 * whether it loses any. */
static bool drop_conflicts(const struct hf_view *v, const struct hf_k8s_service *s,
			   struct hf_address_use pair[2])
{
	const bool loses[2] = { loses_port_conflict(v, s, 0), loses_port_conflict(v, s, 1) };

	for (int f = 0; f < 2; f++)
		pair[f].address = loses[f] ? no_address : s->assigned[f].address;
	return loses[0] || loses[1];
}

/* Returns whether `s` is in a cycle of Services, each of which requests the address that the next
 * one has. */
static bool is_swapping(const struct hf_view *v, const struct hf_k8s_service *s, int f)
{
	const struct hf_k8s_service *next = s;

	for (int i = 0; i < SWAPS_MAX; i++) {
		const struct hf_address_use *c = hf_address_uses_next(v, &next->requested[f], NULL);

		if (!c || !c->service || !c->service->is_ours || next->request_error ||
		    next->has_promise ||
		    !hf_ranges_can_assign(&v->settings->ranges, next->pool, next->name_space,
					  &next->requested[f]))
			return false;
		next = c->service;
		if (next == s)
			return true;
	}
	return false;
}

static const struct hf_address *choose_requested(struct hf_allocation *a,
						 const struct hf_k8s_service *s, int f)
{
	const struct hf_ranges *ranges = &a->view->settings->ranges;
	const struct hf_address *requested = &s->requested[f];

	if (!hf_ranges_contain(ranges, s->pool, requested))
		hf_format(a->reason, "the requested address %s is not in %s%s",
			  HF_ADDRESS_STR(requested),
			  s->pool[0] ? "the address pool " : "any address pool", s->pool);
	else if (!hf_ranges_can_assign(ranges, s->pool, s->name_space, requested))
		hf_format(
			a->reason,
			"the pool of the requested address %s skips it, or is for other namespaces",
			HF_ADDRESS_STR(requested));
	else if (is_swapping(a->view, s, f))
		return &no_address;
	else if (is_free_for(a->view, s, requested, a->reason))
		return requested;
	return NULL;
}

/* Returns the address of a family that the Service is to have, or NULL if it stays as it is. */
static const struct hf_address *choose_address(struct hf_allocation *a,
					       const struct hf_k8s_service *s, int f)
{
	const struct hf_ranges *ranges = &a->view->settings->ranges;
	const struct hf_address *has = &s->assigned[f].address, *requested = &s->requested[f],
				*shared;

	if (!s->wants[f])
		return &no_address;
	if (requested->family
		    ? hf_address_equal(requested, has)
		    : has->family && (!s->pool[0] || hf_ranges_contain(ranges, s->pool, has))) {
		/* Keeps the address, but sets `reason` if an edit has caused a conflict. */
		is_free_for(a->view, s, has, a->reason);
		return NULL;
	}
	if (requested->family)
		return choose_requested(a, s, f);
	shared = find_shared(a->view, s, f);
	return shared ? shared : find_unused(a, s, f);
}

void hf_allocation_init(struct hf_allocation *a, struct hf_view *v)
{
	a->view = v;
	for (uint32_t i = 0; i < v->settings->ranges.count; i++)
		a->next[i] = v->settings->ranges.range[i].addresses.first;
	hf_address_uses_index(v);
}

/* Sets `reason`, and returns whether the Service's status is to change. */
static bool choose_pair(struct hf_allocation *a, const struct hf_k8s_service *s,
			struct hf_address_use pair[2])
{
	bool differs = s->is_proxied;

	hf_format(a->reason, "%s", s->request_error ? s->request_error : "");
	if (s->is_deleted || s->has_promise)
		return false;
	if (drop_conflicts(a->view, s, pair))
		return true;
	if (s->request_error)
		return false;
	for (int f = 0; f < 2; f++) {
		const struct hf_address *chosen = choose_address(a, s, f);

		pair[f].address = chosen ? *chosen : s->assigned[f].address;
		differs |= !hf_address_equal(&pair[f].address, &s->assigned[f].address);
	}
	return differs && !(s->needs_both && a->reason[0]);
}

void hf_allocate(struct hf_allocation *a, struct hf_k8s_service *s)
{
	if (!choose_pair(a, s, s->promised))
		return;
	s->has_promise = true;
	index_pair(a->view, s->promised, s);
}

const char *hf_allocation_explain(struct hf_allocation *a, const struct hf_k8s_service *s)
{
	struct hf_address_use pair[2];

	return choose_pair(a, s, pair) || !a->reason[0] ? "it waits for an address" : a->reason;
}
