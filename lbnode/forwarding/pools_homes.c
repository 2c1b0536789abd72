// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/forwarding/pools_homes.h"

#include <errno.h>
#include <stdlib.h>
#include <unistd.h>

#include "lbnode/bpf/service_key.h"
#include "lbnode/dataplane/kernel_table.h"
#include "lbnode/forwarding/pools_state.h"
#include "lib/packet/digest.h"

#define SLOTS_A_TURN 1000000 /* some 3 ms */

static bool keeps_flows(const struct hf_service *s)
{
	return s && s->protocol == IPPROTO_TCP && !s->is_stateless;
}

static bool moves_flows(const struct hf_pools *p, const struct hf_service *before,
			const struct hf_service *after)
{
	return keeps_flows(before) && keeps_flows(after) && p->pool[before->pool].homes.exist &&
	       (before->pool != after->pool || before->client_bits != after->client_bits);
}

static bool may_overlap(const struct hf_service *a, const struct hf_service *b)
{
	const struct hf_prefix x = hf_service_vips(a), y = hf_service_vips(b);

	return (hf_service_has_port(a, b->port) || hf_service_has_port(b, a->port)) &&
	       (hf_prefix_contains(&x, &y.address) || hf_prefix_contains(&y, &x.address));
}

/* The one service of the other table that matters for `s`. NULL: there is none, or `s` has several
 * addresses or ports, which may belong to several services there. */
static const struct hf_service *find_counterpart(const struct hf_service *s, bool is_single,
						 const struct hf_service_table *other)
{
	return is_single ? hf_service_anyhow(other, s->address, s->family, s->port, s->protocol)
			 : hf_service_same(other, s);
}

/* Marks the pools whose flows may get other slots because of the service `s`, which is in the new
 * table if `is_new`, and else in the old one. Returns whether there are any. */
static bool mark_moved(struct hf_pools *p, const struct hf_service *s, bool is_new,
		       const struct hf_service_table *other)
{
	const struct hf_prefix vips = hf_service_vips(s);
	const bool is_single = s->port == s->last_port && hf_prefix_is_host(&vips);
	const struct hf_service *same = find_counterpart(s, is_single, other);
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

static void set_mode(struct hf_pools *p, uint16_t id, enum hf_pool_mode mode)
{
	uint8_t *now = &hf_dataplane_modes(p->dataplane)[id];

	mode = p->former ? HF_POOL_HAS_HOMES : mode;
	if (*now != mode)
		*now = mode;
}

static int set_former(struct hf_pools *p, const struct hf_service_table *before)
{
	int table = hf_kernel_table_of_one("service_table", before, sizeof(*before)), err;

	if (table < 0)
		return table;
	p->former = malloc(sizeof(*before));
	err = p->former ? hf_dataplane_set_former_services(p->dataplane, table) : -ENOMEM;
	close(table);
	if (!p->former)
		return err;
	*p->former = *before;
	for (uint32_t i = 0; i < HF_SERVICE_CELLS; i++)
		p->pool[before->cell[i].pool].is_in_former |= keeps_flows(&before->cell[i]);
	return err;
}

int hf_pools_keep_former(struct hf_pools *p, const struct hf_service_table *next)
{
	const struct hf_service_table *before = p->former ?: p->adopted ?: p->services;
	bool any = false;
	int err;

	for (uint32_t i = 0; p->have_homes && before && i < HF_SERVICE_CELLS; i++) {
		if (keeps_flows(&before->cell[i]))
			any |= mark_moved(p, &before->cell[i], false, next);
		if (keeps_flows(&next->cell[i]))
			any |= mark_moved(p, &next->cell[i], true, before);
	}
	err = any && !p->former ? set_former(p, before) : 0;
	for (uint32_t id = 0; p->former && id < p->end; id++)
		set_mode(p, id, HF_POOL_HAS_HOMES);
	return err;
}

void hf_pools_configure_homes(struct hf_pools *p, const struct hf_config *config,
			      const uint16_t *ids)
{
	bool wanted[HF_MAX_POOLS] = { false };

	for (uint32_t i = 0; i < config->pool_count; i++)
		wanted[ids[i]] = config->pools[i].settles && !config->pools[i].cookie_bits;
	for (uint32_t id = 0; id < p->end; id++)
		p->pool[id].vip.family = 0;
	for (uint32_t i = 0; i < HF_SERVICE_CELLS; i++) {
		const struct hf_service *s = &p->services->cell[i];

		if (!keeps_flows(s))
			continue;
		p->pool[s->pool].vip = hf_service_vips(s).address;
		wanted[s->pool] &= !s->has_names;
	}
	for (uint32_t id = 0; id < p->end; id++) {
		struct hf_homes *homes = &p->pool[id].homes;

		wanted[id] &= p->pool[id].vip.family != 0;
		if (homes->are_wanted != wanted[id])
			hf_homes_changed(homes, wanted[id]);
		set_mode(p, id, homes->exist ? HF_POOL_HAS_HOMES : HF_POOL_PINS);
	}
}

static bool awaits_homes(const struct pool_slot *pool, struct hf_hosts *hosts)
{
	bool awaits = false;

	for (uint32_t i = 0; i < pool->size; i++) {
		const uint16_t home = pool->slots[i].home;

		if (home && !hf_hosts_is_cleared(hosts, home))
			awaits = hosts->host[home].is_awaited = true;
	}
	return awaits;
}

/* Pools that only the former table has used are removed with the next plan. */
static void try_to_end_former(struct hf_pools *p, struct hf_hosts *hosts)
{
	bool awaits = false;

	p->former_news = hosts->news;
	for (uint32_t id = 0; id < p->end; id++)
		if (p->pool[id].has_moved)
			awaits |= awaits_homes(&p->pool[id], hosts);
	if (awaits || hf_dataplane_set_former_services(p->dataplane, -1))
		return;
	free(p->former);
	p->former = NULL;
	for (uint32_t id = 0; id < p->end; id++)
		p->pool[id].has_moved = p->pool[id].is_in_former = false;
}

static bool is_member(const struct hf_pools *p, uint16_t pool, uint16_t backend)
{
	const struct hf_membership *of = hf_memberships_first(p->memberships, backend);

	if (!of)
		return true; /* it was draining when this agent took over */
	while (of && of->pool != pool)
		of = hf_memberships_next(p->memberships, of);
	return of && of->standing != HF_HAS_LEFT;
}

/* Returns how many slots it has looked at. */
static uint32_t move_homes_of(struct hf_pools *p, uint16_t id, struct hf_hosts *hosts)
{
	struct pool_slot *pool = &p->pool[id];
	const bool existed = pool->homes.exist;

	if (!pool->slots || !hf_homes_move(&pool->homes, pool->slots, pool->size, hosts))
		return 0;
	/* Only from now on do lists tell where the pool's connections are. */
	for (uint32_t b = 1; !existed && pool->homes.exist && b < hf_backends_end(p->backends); b++)
		if (is_member(p, id, b))
			hf_hosts_hurry(hosts, b);
	return pool->size;
}

uint64_t hf_pools_move_homes(struct hf_pools *p, struct hf_hosts *hosts, uint64_t common)
{
	uint64_t waiting = 0;
	uint32_t slots = 0;

	for (uint32_t i = 0; i < p->end && slots < SLOTS_A_TURN; i++)
		slots += move_homes_of(p, p->next_to_move++ % p->end, hosts);
	if (p->former && (slots || p->former_news != hosts->news))
		try_to_end_former(p, hosts);
	for (uint32_t id = 0; id < p->end; id++)
		if (p->pool[id].homes.are_wanted)
			waiting += p->pool[id].homes.waiting;
	waiting += p->former != NULL;
	hosts->homes_agree = waiting == common;
	p->have_homes = false;
	for (uint32_t id = 0; id < p->end; id++) {
		set_mode(p, id, hf_homes_mode(&p->pool[id].homes, hosts));
		p->have_homes |= p->pool[id].homes.exist;
	}
	return waiting;
}

bool hf_pools_have_homes(const struct hf_pools *p)
{
	return p->have_homes;
}

const struct hf_address *hf_pools_vip_to_probe(const struct hf_pools *p, uint16_t backend)
{
	const struct hf_membership *of = hf_memberships_first(p->memberships, backend);

	for (; of; of = hf_memberships_next(p->memberships, of)) {
		const struct pool_slot *pool = &p->pool[of->pool];

		if (pool->vip.family && (pool->homes.are_wanted || pool->homes.exist))
			return &pool->vip;
	}
	return NULL;
}

static const struct hf_slot *slot_of_flow(const struct hf_pools *p, const struct hf_service *s,
					  const struct hf_packet *flow, uint64_t digest,
					  struct hf_key key)
{
	if (!keeps_flows(s))
		return NULL;
	if (s->client_bits)
		digest = hf_client_digest(flow->source, s->client_bits, key);
	return hf_pools_slot(p, s, hf_chooser(digest));
}

uint16_t hf_pools_home_of(const struct hf_pools *p, const struct hf_packet *flow, struct hf_key key)
{
	const struct hf_slot *slot = slot_of_flow(p, hf_service_find(p->services, flow), flow,
						  hf_digest(flow, key), key);

	return slot ? slot->home : HF_NO_BACKEND;
}

bool hf_pools_judge_listed(const struct hf_pools *p, const struct hf_hosts *hosts, uint16_t backend,
			   const struct hf_packet *flow, struct hf_key key,
			   struct hf_listed_flow *to)
{
	const struct hf_service *s = hf_service_find(p->services, flow);
	const struct hf_slot *slot, *before = NULL;
	uint16_t former;

	to->digest = hf_digest(flow, key);
	slot = slot_of_flow(p, s, flow, to->digest, key);
	if (!slot)
		return false;
	if (p->former)
		before = slot_of_flow(p, hf_service_find(p->former, flow), flow, to->digest, key);
	former = before ? before->home : HF_NO_BACKEND;
	to->is_own = backend == slot->home || backend == former || is_member(p, s->pool, backend);
	to->means = hf_homes_judge(&p->pool[s->pool].homes, hosts, slot, former, backend);
	if (!to->is_own || (to->means == HF_LISTED_AT_HOME && p->former))
		to->means = HF_LISTED_LIVES;
	return true;
}

const char *hf_pools_why_pins(const struct hf_pools *p, const struct hf_hosts *hosts,
			      const struct hf_config_pool *pool, uint16_t backend)
{
	const char *why = hf_homes_why_pins(&p->pool[hf_pools_find(p, pool)].homes, hosts, backend);

	return why[0] || !p->former ? why : "a service has changed, and waits for a list";
}

bool hf_pools_rely_on_lists(const struct hf_pools *p, uint16_t backend)
{
	const struct hf_membership *of = hf_memberships_first(p->memberships, backend);
	bool any = false;

	for (; of; of = hf_memberships_next(p->memberships, of)) {
		const struct pool_slot *pool = &p->pool[of->pool];

		if (pool->vip.family && !(pool->homes.exist && pool->homes.are_wanted))
			return false;
		any |= pool->vip.family != 0;
	}
	return any;
}

enum hf_pin_use hf_pools_use_of_pin(const struct hf_pools *p, uint64_t digest, uint16_t backend)
{
	const struct hf_membership *of = hf_memberships_first(p->memberships, backend);
	const uint8_t *modes = hf_dataplane_modes(p->dataplane);
	bool has_homes = !of, is_spare = of;

	for (; of; of = hf_memberships_next(p->memberships, of)) {
		const struct pool_slot *pool = &p->pool[of->pool];
		const struct hf_slot *slot;

		if (!pool->vip.family)
			continue;
		slot = &pool->slots[hf_slot(hf_chooser(digest), pool->size)];
		has_homes |= pool->homes.exist;
		is_spare &= modes[of->pool] == HF_POOL_SETTLES && !pool->is_by_client &&
			    slot->backend == backend && slot->home == backend;
	}
	return !has_homes ? HF_PIN_IS_USUAL : is_spare ? HF_PIN_IS_SPARE : HF_PIN_IS_EXCEPTION;
}
