// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/homes/core/settled.h"

#include <string.h>
#include <sys/param.h>

#include "lbnode/bpf/maps/service_key.h"
#include "lib/packet/digest.h"

#define SLOTS_A_TURN 1000000 /* some 3 ms */

bool hf_keeps_tcp(const struct hf_service *s)
{
	return s && s->protocol == IPPROTO_TCP && !s->is_stateless;
}

static bool moves_flows(const struct hf_settled *p, const struct hf_service *before,
			const struct hf_service *after)
{
	return hf_keeps_tcp(before) && hf_keeps_tcp(after) && p->pool[before->pool].exist &&
	       (before->pool != after->pool || before->client_bits != after->client_bits);
}

static bool may_overlap(const struct hf_service *a, const struct hf_service *b)
{
	const struct hf_prefix x = hf_service_vips(a), y = hf_service_vips(b);

	return (hf_service_has_port(a, b->port) || hf_service_has_port(b, a->port)) &&
	       (hf_prefix_contains(&x, &y.address) || hf_prefix_contains(&y, &x.address));
}

/* Marks the pools whose flows may get other slots because of the service `s`, which is in the new
 * table if `is_new`, and else in the old one. Returns whether there are any. */
static bool mark_moved(struct hf_settled *p, const struct hf_service *s, bool is_new,
		       const struct hf_service_table *other)
{
	const struct hf_prefix vips = hf_service_vips(s);
	const bool is_single = s->port == s->last_port && hf_prefix_is_host(&vips);
	/* Several addresses or ports may belong to several services of the other table. */
	const struct hf_service *same =
		is_single
			? hf_service_lookup_slow(other, s->address, s->family, s->port, s->protocol)
			: hf_service_same(other, s);
	const struct hf_service *end = same ? same + 1 : other->cell + HF_SERVICE_CELLS;
	bool any = false;

	if (is_single && !same)
		return false;
	for (const struct hf_service *o = same ? same : other->cell; o < end; o++)
		if (o->protocol && moves_flows(p, is_new ? o : s, is_new ? s : o) &&
		    may_overlap(s, o))
			any = p->pool[(is_new ? o : s)->pool].has_moved = true;
	return any;
}

bool hf_settled_needs_former(struct hf_settled *p, const struct hf_service_table *before,
			     const struct hf_service_table *next)
{
	bool any = false;

	for (uint32_t i = 0; p->have_homes && i < HF_SERVICE_CELLS; i++) {
		if (hf_keeps_tcp(&before->cell[i]))
			any |= mark_moved(p, &before->cell[i], false, next);
		if (hf_keeps_tcp(&next->cell[i]))
			any |= mark_moved(p, &next->cell[i], true, before);
	}
	for (uint32_t i = 0; any && i < HF_SERVICE_CELLS; i++)
		p->pool[before->cell[i].pool].is_in_former |= hf_keeps_tcp(&before->cell[i]);
	if (any)
		memset(p->modes, HF_POOL_HAS_HOMES, p->pool_end);
	return any;
}

/* Pools that only the former table has used are removed with the next plan. */
bool hf_settled_ends_former(struct hf_settled *p)
{
	bool awaits = !p->former || p->progress == p->hosts.progress;

	if (awaits)
		return false;
	for (struct hf_homes *pool = p->pool; pool < p->pool + p->pool_end; pool++)
		for (uint32_t i = 0; pool->has_moved && i < pool->size; i++) {
			struct hf_backend_host *h = &p->hosts.host[pool->slots[i].home];

			if (pool->slots[i].home &&
			    !hf_homes_is_cleared(pool, &p->hosts, pool->slots[i].home))
				awaits = h->is_awaited = true;
		}
	for (uint32_t id = 0; !awaits && id < p->pool_end; id++)
		p->pool[id].has_moved = p->pool[id].is_in_former = false;
	return !awaits;
}

void hf_settled_write_modes(struct hf_settled *p)
{
	p->have_homes = false;
	for (uint32_t id = 0; id < p->pool_end; id++) {
		const enum hf_pool_mode mode =
			p->former ? HF_POOL_HAS_HOMES : hf_homes_mode(&p->pool[id]);

		if (p->modes[id] != mode)
			p->modes[id] = mode;
		p->have_homes |= p->pool[id].exist;
	}
}

void hf_settled_configure(struct hf_settled *p, const struct hf_service_table *services,
			  const bool *may_settle)
{
	uint32_t of_pool[HF_MAX_POOLS] = { 0 };
	bool has_names[HF_MAX_POOLS] = { false };

	p->services = services;
	hf_removed_configure(&p->removed, services);
	memset(p->pool_of, 0, sizeof(p->pool_of));
	for (const struct hf_service *s = services->cell; s < services->cell + HF_SERVICE_CELLS;
	     s++)
		if (hf_keeps_tcp(s)) {
			if (!s->is_leaving)
				p->pool_of[s->id] = s->pool + 1;
			of_pool[s->pool] |= 1U << hf_listed_service(s);
			has_names[s->pool] |= s->has_names;
		}
	for (uint32_t id = 0; id < p->pool_end; id++) {
		struct hf_homes *pool = &p->pool[id];
		const bool are_wanted = may_settle[id] && of_pool[id] && !has_names[id];

		if (pool->are_wanted != are_wanted)
			pool->is_looked = false;
		pool->are_wanted = are_wanted;
		pool->has_tcp = of_pool[id];
		pool->services = of_pool[id];
	}
	hf_settled_write_modes(p);
}

void hf_settled_change(struct hf_settled *p, uint16_t id, enum hf_accord accord, struct hf_ms now)
{
	struct hf_homes *pool = &p->pool[id];

	pool->accord = accord;
	pool->calm_at = HF_MS(now.ms + HF_CALM_MS);
	pool->period = ++p->period;
	pool->is_calm = pool->is_looked = false;
	p->hosts.progress++;
}

static void add_to_calm(struct hf_calm *calm, const struct hf_homes *pool)
{
	calm->period = MAX(calm->period, pool->period);
	calm->is_complete &= pool->is_calm;
	if (pool->is_calm)
		calm->latest.ms = MAX(calm->latest.ms, pool->calm_at.ms);
}

/* A backend without any pool was draining when this lbnode took over, so it may be in all. */
static void note_calm_of_backends(struct hf_settled *p)
{
	struct hf_calm of_all = { .is_complete = true };

	for (uint32_t id = 0; id < p->pool_end; id++)
		add_to_calm(&of_all, &p->pool[id]);
	for (uint32_t id = 1; id < p->backend_end; id++) {
		const struct hf_membership *of = hf_memberships_first(p->memberships, id);
		struct hf_calm calm = of ? (struct hf_calm){ .is_complete = true } : of_all;

		for (; of; of = hf_memberships_next(p->memberships, of))
			add_to_calm(&calm, &p->pool[of->pool]);
		p->hosts.host[id].calm = calm;
	}
}

void hf_settled_note_calm(struct hf_settled *p, struct hf_ms now)
{
	bool has_changed = p->calm_progress != p->hosts.progress;

	for (struct hf_homes *pool = p->pool; pool < p->pool + p->pool_end; pool++)
		if (!pool->is_calm && pool->accord != HF_TABLES_DIFFER &&
		    now.ms >= pool->calm_at.ms)
			has_changed = pool->is_calm = true;
	p->calm_progress = p->hosts.progress;
	if (has_changed)
		note_calm_of_backends(p);
}

bool hf_settled_is_member(const struct hf_settled *p, uint16_t pool, uint16_t backend)
{
	const struct hf_membership *of = hf_memberships_find(p->memberships, pool, backend);

	/* One without any pool was draining when this lbnode took over. */
	return of ? of->member_state != HF_HAS_LEFT
		  : !hf_memberships_first(p->memberships, backend);
}

/* Adds the backend to those that are tried in its pools. One that `lists` takes only spare room. */
static void add_unlisted(struct hf_settled *p, struct hf_unlisted *all, uint16_t id, bool lists)
{
	for (const struct hf_membership *of = hf_memberships_first(p->memberships, id); of;
	     of = hf_memberships_next(p->memberships, of)) {
		struct hf_homes *pool = &p->pool[of->pool];

		if (of->member_state == HF_HAS_LEFT || !(pool->are_wanted || pool->exist) ||
		    (lists && hf_homes_is_cleared(pool, &p->hosts, id)))
			continue;
		if (pool->unlisted < HF_UNLISTED_MAX)
			all[of->pool].backend[pool->unlisted] = id;
		pool->unlisted += !lists || pool->unlisted < HF_UNLISTED_MAX;
	}
}

/* Until it is cleared, any backend may have connections without a pin in slots that no longer name
 * it: it may have been their choice for a moment, and got a SYN that passed an old pin. */
static void write_unlisted(struct hf_settled *p)
{
	struct hf_unlisted all[HF_MAX_POOLS];

	memset(all, 0, p->pool_end * sizeof(*all));
	for (uint32_t id = 0; id < p->pool_end; id++)
		p->pool[id].unlisted = 0;
	for (int lists = 0; lists <= 1; lists++)
		for (uint32_t id = 1; id < p->backend_end; id++)
			if (p->hosts.host[id].returns && p->hosts.host[id].lists == lists)
				add_unlisted(p, all, id, lists);
	memcpy(p->unlisted, all, p->pool_end * sizeof(*all));
}

uint64_t hf_settled_move(struct hf_settled *p, struct hf_ms now)
{
	uint64_t waiting = p->former != NULL;
	uint32_t slots = 0;

	hf_settled_note_calm(p, now);
	for (uint32_t i = 0; i < p->pool_end && slots < SLOTS_A_TURN; i++) {
		struct hf_homes *pool = &p->pool[p->next_to_move++ % p->pool_end];

		slots += hf_homes_move(pool, &p->hosts) ? pool->size : 0;
	}
	if (slots || p->progress != p->hosts.progress) {
		write_unlisted(p);
		hf_askable_write(p->askable, p->pool_end, p->memberships, &p->hosts);
	}
	p->progress = p->hosts.progress;
	for (uint32_t id = 0; id < p->pool_end; id++)
		waiting += hf_homes_digest(&p->pool[id]);
	return waiting;
}

const struct hf_slot *hf_settled_slot(const struct hf_settled *p, const struct hf_service *s,
				      const struct hf_packet *flow, uint64_t digest)
{
	const struct hf_homes *pool = hf_keeps_tcp(s) ? &p->pool[s->pool] : NULL;

	if (!pool || !pool->slots)
		return NULL;
	if (s->client_bits)
		digest = hf_client_digest(flow->source, s->client_bits, p->key);
	return &pool->slots[hf_slot(hf_chooser(digest), pool->size)];
}

bool hf_settled_is_at_risk(const struct hf_settled *p, uint16_t backend)
{
	const struct hf_backend_host *h = &p->hosts.host[backend];
	bool is_tried = h->returns && !h->has_hidden_at_home;

	for (const struct hf_membership *of = hf_memberships_first(p->memberships, backend); of;
	     of = hf_memberships_next(p->memberships, of))
		is_tried &= p->pool[of->pool].unlisted <= HF_UNLISTED_MAX;
	return h->is_awaited && !h->is_lost && hf_hosts_is_stuck(&p->hosts, backend) && !is_tried;
}
