// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/forwarding/pools.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lbnode/bpf/maps/service_key.h"
#include "lbnode/dataplane/kernel_table.h"
#include "lib/base/mix.h"
#include "lib/config/budget.h"
#include "lib/packet/digest.h"

/* How long after a slot's change UDP flows may be unknown, until pools_udp.c has marked it. */
#define FRESH_MS 30000
/* How long after a slot's change no flow is taken to belong to the new choice, since a record of it
 * may still arrive. */
#define UNSURE_MS 3000
/* How long after its start a node leaves guesses to the others, which have seen changes of slots
 * that it has not. */
#define HISTORY_MS 300000

/* How many slots are searched at a time for backends that are gone. This takes some 2 ms. */
#define FORGET_SLOTS 1000000

struct hf_pools *hf_pools_new(struct hf_dataplane *dataplane, const struct hf_backends *backends)
{
	struct hf_pools *p = calloc(1, sizeof(*p));

	if (!p)
		return NULL;
	p->dataplane = dataplane;
	p->backends = backends;
	p->settled.memberships = &p->memberships;
	p->settled.modes = dataplane->pool_modes;
	p->settled.unlisted = dataplane->unlisted_backends;
	p->settled.returning_backends = dataplane->returning_backends;
	p->settled.pin_ranges = dataplane->pin_ranges;
	return p;
}

void hf_pools_delete(struct hf_pools *p)
{
	if (!p)
		return;
	for (uint32_t i = 0; i < HF_MAX_POOLS; i++) {
		hf_kernel_table_unmap(p->pool[i].slots, p->pool[i].size * sizeof(struct hf_slot));
		hf_kernel_table_unmap(p->settled.pool[i].summary,
				      hf_summary_bytes(p->pool[i].size));
	}
	free(p->memberships.all);
	free(p->services);
	for (uint32_t id = 1; id < p->settled.backend_end; id++)
		hf_hosts_free_lists(&p->settled.hosts.host[id]);
	free(p->settled.old_services);
	free(p->adopted);
	hf_service_drains_free(&p->leaving);
	free(p->naming.in_force.entry);
	free(p);
}

void hf_pools_set_choices(struct hf_pools *pools, const struct hf_choices *choices)
{
	pools->ahead = choices;
}

void hf_pools_set_keys(struct hf_pools *pools, const struct hf_config *config,
		       const struct hf_pool_keys *keys)
{
	pools->naming.config = config;
	pools->naming.keys = keys;
}

void hf_pools_set_aside(struct hf_pools *pools, bool stands_aside)
{
	pools->stands_aside = stands_aside;
}

void hf_pools_set_peers(struct hf_pools *pools, bool has_peers)
{
	pools->has_peers = has_peers;
}

uint16_t hf_pools_find(const struct hf_pools *p, const struct hf_config_pool *pool)
{
	uint16_t vacant = p->settled.pool_end;

	for (uint16_t i = p->settled.pool_end; i-- > 0;) {
		if (strcmp(p->pool[i].name, pool->name) == 0 && p->pool[i].size == pool->table_size)
			return i;
		if (!p->pool[i].name[0])
			vacant = i;
	}
	return vacant;
}

void hf_pools_name(struct hf_pools *p, uint16_t id, const struct hf_config_pool *pool)
{
	struct pool_slot *slot = &p->pool[id];

	p->settled.pool_end += id == p->settled.pool_end && id < HF_MAX_POOLS - 1;
	snprintf(slot->name, sizeof(slot->name), "%s", pool->name);
	slot->size = pool->table_size;
	slot->disagreement =
		(struct hf_disagreement){ .have_tables_ever_agreed = p->has_any_pool_agreed };
	slot->label = pool->name[0] == '?' ? 0 : slot->size;
	for (const char *c = slot->name; slot->label && *c; c++)
		slot->label = hf_mix(slot->label ^ (uint8_t)*c);
}

_Static_assert(HF_HELD_TABLES_MAX == HF_MAX_POOLS, "service files can't use up the ids");

uint64_t hf_pools_tables_digest(const struct hf_pools *p)
{
	uint64_t digest = 0;

	for (uint32_t id = 0; id < p->settled.pool_end; id++)
		if (p->pool[id].slots)
			digest += hf_mix(p->pool[id].label + p->pool[id].file + 1);
	return digest;
}

struct hf_held_tables *hf_pools_list_tables(const struct hf_pools *p)
{
	struct hf_held_tables *held =
		calloc(1, sizeof(*held) + p->settled.pool_end * sizeof(held->table[0]));

	for (uint32_t id = 0; held && id < p->settled.pool_end; id++) {
		const struct pool_slot *pool = &p->pool[id];
		struct hf_held_table *to = &held->table[held->count];

		if (!pool->slots)
			continue;
		*to = (struct hf_held_table){ .slots = pool->size, .file = pool->file };
		memcpy(to->name, pool->name, sizeof(to->name));
		held->count++;
	}
	return held;
}

int hf_pools_find_label(const struct hf_pools *p, uint64_t label)
{
	for (int id = 0; label && id < (int)p->settled.pool_end; id++)
		if (p->pool[id].label == label && p->pool[id].slots)
			return id;
	return -1;
}

/* The table stays in force meanwhile, since all readers and writers access a slot as one word. */
void hf_pools_end_freshness(struct hf_pools *p, struct hf_ms now)
{
	for (struct pool_slot *pool = p->pool; pool < p->pool + p->settled.pool_end; pool++) {
		if (!pool->changed.ms || now.ms - pool->changed.ms <= FRESH_MS)
			continue;
		pool->changed.ms = 0;
		for (uint32_t i = 0; i < pool->size; i++)
			pool->slots[i].flags &= ~(HF_SLOT_RECENTLY_CHANGED | HF_SLOT_NEW_BACKEND);
	}
}

void hf_pools_forget_backend(struct hf_pools *p, uint16_t id)
{
	hf_memberships_remove_backend(&p->memberships, id);
	p->settled.hosts.progress++;
	p->forgotten[id] = true;
	p->to_forget = HF_MAX_POOLS;
}

bool hf_pools_forget_some(struct hf_pools *p)
{
	uint32_t done = 0;

	while (p->to_forget && done < FORGET_SLOTS) {
		struct pool_slot *pool = &p->pool[--p->to_forget];

		if (!pool->slots)
			continue;
		for (struct hf_slot *slot = pool->slots; slot < pool->slots + pool->size; slot++) {
			if (p->forgotten[slot->previous])
				slot->previous = HF_NO_BACKEND;
			if (p->forgotten[slot->home]) {
				slot->home = HF_NO_BACKEND;
				p->settled.pool[p->to_forget].is_up_to_date = false;
				p->settled.hosts.progress++;
			}
		}
		done += pool->size;
	}
	if (!p->to_forget)
		memset(p->forgotten, 0, sizeof(p->forgotten));
	return p->to_forget;
}

const struct hf_slot *hf_pools_slot(const struct hf_pools *p, uint16_t pool, uint32_t chooser)
{
	if (pool >= HF_MAX_POOLS || !p->pool[pool].slots)
		return NULL;
	return &p->pool[pool].slots[hf_slot(chooser, p->pool[pool].size)];
}

/* The slot of a pin's flow in the first pool where the backend is its choice, or NULL. Pools in
 * which the client's address selects the slot don't count, since a pin does not have that. */
static const struct hf_slot *slot_of_pin(const struct hf_pools *p, uint64_t digest,
					 uint16_t backend)
{
	const struct hf_membership *of = hf_memberships_first(&p->memberships, backend);

	for (; of; of = hf_memberships_next(&p->memberships, of)) {
		const struct hf_slot *slot = hf_pools_slot(p, of->pool, hf_chooser(digest));

		if (slot && !p->settled.pool[of->pool].is_by_client && slot->backend == backend)
			return slot;
	}
	return NULL;
}

bool hf_pools_is_exception(const struct hf_pools *p, uint64_t digest, uint16_t backend)
{
	return !slot_of_pin(p, digest, backend);
}

bool hf_pools_is_doubtful(const struct hf_pools *p, uint64_t digest, uint16_t backend)
{
	const struct hf_slot *slot = slot_of_pin(p, digest, backend);

	return !slot || slot->previous != HF_NO_BACKEND;
}

uint16_t hf_pools_choice(const struct hf_pools *p, uint16_t pool, uint32_t chooser)
{
	const struct hf_slot *slot = hf_pools_slot(p, pool, chooser);

	return slot ? slot->backend : HF_NO_BACKEND;
}

uint16_t hf_pools_guess(const struct hf_pools *p, const struct hf_flow_query *q)
{
	const struct hf_slot *slot = hf_pools_slot(p, q->pool, q->chooser);

	if (slot && q->state == HF_PIN_TENTATIVE) {
		const struct hf_backend_host *h =
			&p->settled.hosts.host[slot->home ? slot->home : slot->backend];
		/* A backend that can tell has returned the packet, or has got a guess by now. */
		const bool can_tell = h->return_level && !(h->hidden & hf_service_bit(q->service));

		if (p->settled.old_services ||
		    (slot->home ? can_tell : h->visible & hf_service_bit(q->service)))
			return HF_NO_BACKEND;
		if (slot->home)
			return hf_backends_get(p->backends, slot->home)->is_down ? HF_NO_BACKEND
										 : slot->home;
	}
	return slot ? slot->backend : HF_NO_BACKEND;
}

bool hf_pools_is_steady(const struct hf_pools *p, const struct hf_flow_query *q, struct hf_ms now)
{
	const struct hf_slot *slot = hf_pools_slot(p, q->pool, q->chooser);

	if (!slot || (slot->home && q->state == HF_PIN_TENTATIVE))
		return slot;
	if (!p->has_history && now.ms - p->began.ms < HISTORY_MS)
		return false;
	return !(slot->flags & HF_SLOT_RECENTLY_CHANGED) ||
	       now.ms - p->pool[q->pool].changed.ms >= UNSURE_MS;
}

bool hf_pools_differ(const struct hf_pools *p, uint16_t pool)
{
	return pool >= HF_MAX_POOLS || p->settled.pool[pool].agreement == HF_TABLES_DIFFER;
}

static bool is_pool(const struct pool_slot *slot, const struct hf_config_pool *pool)
{
	return slot->size == pool->table_size && strcmp(slot->name, pool->name) == 0;
}

/* Pools mostly have their ids in the order of the configuration, so each search goes on from the
 * last one's end. */
void hf_pools_find_differing(const struct hf_pools *p, const struct hf_config *config, uint32_t ms,
			     struct hf_ms now, bool *differs)
{
	uint32_t at = 0;

	for (uint32_t id = 0; p->has_peers && id < p->settled.pool_end; id++) {
		const struct pool_slot *slot = &p->pool[id];

		if (!slot->disagreement.since.ms || now.ms - slot->disagreement.since.ms < ms ||
		    !slot->digest)
			continue;
		for (uint32_t i = 0; i < config->pool_count && !is_pool(slot, &config->pools[at]);
		     i++)
			at = (at + 1) % config->pool_count;
		differs[at] |= config->pool_count && is_pool(slot, &config->pools[at]);
	}
}

bool hf_pools_drains(const struct hf_pools *p, const struct hf_config_pool *pool, uint16_t backend)
{
	for (const struct hf_membership *of = hf_memberships_first(&p->memberships, backend); of;
	     of = hf_memberships_next(&p->memberships, of))
		if (is_pool(&p->pool[of->pool], pool))
			return of->member_state == HF_IN_POOL_DRAINING;
	return false;
}

const char *hf_pools_name_of(const struct hf_pools *p, uint16_t pool)
{
	return pool < HF_MAX_POOLS ? p->pool[pool].name : "";
}

const struct hf_service *hf_pools_service_of(const struct hf_pools *p,
					     const struct hf_config_service *service)
{
	const struct hf_service key = hf_service_key(service);

	return p->services ? hf_service_find_key(p->services, &key) : NULL;
}
