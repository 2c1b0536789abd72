// SPDX-License-Identifier: BSD-2-Clause
/*
 * Creates the set of installed pools, and answers queries about their Maglev tables. Most queries
 * help to place a flow that has no pin (flow table entry), or to judge whether a pin is needed.
 *
 * A slot (Maglev bucket) names up to three backends; 0 means none. `backend`, its choice, gets new
 * flows. `previous` is the choice before that. `home` has the TCP connections without a pin.
 *
 * Pool ids index both `p->pool` and `p->homes->pool`, and are below `p->homes->pool_end`.
 */
#include "lbnode/forwarding/pools.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lbnode/bpf/maps/service_key.h"
#include "lbnode/dataplane/kernel_table.h"
#include "lbnode/forwarding/pools_internal.h"
#include "lib/base/mix.h"
#include "lib/config/budget.h"
#include "lib/packet/flow_hash.h"

/* How long a slot keeps the flag HF_SLOT_RECENTLY_CHANGED. Meanwhile pools_udp.c finds out whether
 * the slot has UDP flows on its previous backend. */
#define RECENT_CHANGE_MS 30000
/* For this long after a slot has changed, an unknown flow is not assumed to belong to the new
 * choice. A copy of its pin (a record) may still arrive from another node. */
#define RECORD_WAIT_MS 3000
/* For this long after it started without tables, a node does not guess the backend of an unknown
 * flow at once. The other nodes have seen changes of slots that it has not. */
#define WARM_UP_MS 300000

/* How many slots one step of the purge of deleted backends visits. This takes some 2 ms. */
#define PURGE_BATCH_SLOTS 1000000

struct hf_pools *hf_pools_new(struct hf_dataplane *dataplane, const struct hf_backends *backends,
			      struct hf_all_homes *homes)
{
	struct hf_pools *p = calloc(1, sizeof(*p));

	if (!p)
		return NULL;
	p->dataplane = dataplane;
	p->backends = backends;
	p->homes = homes;
	homes->memberships = &p->memberships;
	homes->modes = dataplane->pool_modes;
	homes->unreconciled_backends = dataplane->unreconciled_backends;
	homes->returning_backends = dataplane->returning_backends;
	homes->pin_ranges = dataplane->pin_ranges;
	return p;
}

void hf_pools_delete(struct hf_pools *p)
{
	if (!p)
		return;
	for (uint32_t i = 0; i < HF_MAX_POOLS; i++) {
		hf_kernel_table_unmap(p->pool[i].slots, p->pool[i].size * sizeof(struct hf_slot));
		hf_kernel_table_unmap(p->homes->pool[i].summary, hf_summary_bytes(p->pool[i].size));
	}
	hf_memberships_free(&p->memberships);
	free(p->services);
	free(p->adopted_services);
	hf_service_drains_free(&p->service_drains);
	free(p->server_id_maps.installed.entry);
	free(p);
}

void hf_pools_set_choices(struct hf_pools *pools, const struct hf_choice_cache *choices,
			  struct hf_spare_tables *spare_tables)
{
	pools->precomputed_choices = choices;
	pools->spare_tables = spare_tables;
}

void hf_pools_set_keys(struct hf_pools *pools, const struct hf_config *config,
		       const struct hf_pool_keys *keys)
{
	pools->server_id_maps.config = config;
	pools->server_id_maps.keys = keys;
}

void hf_pools_set_shadow_mode(struct hf_pools *pools, bool is_shadow_mode)
{
	pools->is_shadow_mode = is_shadow_mode;
}

bool hf_pools_is_shadow_mode(const struct hf_pools *p)
{
	return p->is_shadow_mode;
}

void hf_pools_set_has_peers(struct hf_pools *pools, bool has_peers)
{
	pools->has_peers = has_peers;
}

bool hf_pools_has_peers(const struct hf_pools *p)
{
	return p->has_peers;
}

static bool is_same_pool(const struct installed_pool *installed, const struct hf_config_pool *pool)
{
	return installed->size == pool->table_size && strcmp(installed->name, pool->name) == 0;
}

/* A name that starts with '?' is a placeholder for a removed pool whose real name is unknown. Its
 * hash is 0. Other hashes cover the table size and the name. */
static uint64_t hash_pool_name(const struct hf_config_pool *pool)
{
	uint64_t hash = pool->name[0] == '?' ? 0 : pool->table_size;

	for (const char *c = pool->name; hash && *c; c++)
		hash = hf_hash_mix64(hash ^ (uint8_t)*c);
	return hash;
}

static uint32_t likely_id_index(const struct hf_pools *p, uint64_t name_hash)
{
	return name_hash % (sizeof(p->likely_id) / sizeof(p->likely_id[0]));
}

/* Returns the id of the pool with this name and table size, or else the lowest free id. */
uint16_t hf_pools_find_id(const struct hf_pools *p, const struct hf_config_pool *pool)
{
	const uint16_t likely_id = p->likely_id[likely_id_index(p, hash_pool_name(pool))];
	uint16_t free_id = p->homes->pool_end;

	if (is_same_pool(&p->pool[likely_id], pool))
		return likely_id;
	for (uint16_t i = p->homes->pool_end; i-- > 0;) {
		if (is_same_pool(&p->pool[i], pool))
			return i;
		if (!p->pool[i].name[0])
			free_id = i;
	}
	return free_id;
}

void hf_pools_init_pool(struct hf_pools *p, uint16_t id, const struct hf_config_pool *pool)
{
	struct installed_pool *installed = &p->pool[id];

	/* Extend the range of ids if this one is new. The last id always stays outside it. */
	p->homes->pool_end += id == p->homes->pool_end && id < HF_MAX_POOLS - 1;
	snprintf(installed->name, sizeof(installed->name), "%s", pool->name);
	installed->size = pool->table_size;
	installed->disagreement =
		(struct hf_disagreement){ .have_tables_ever_agreed = p->has_any_pool_agreed };
	installed->name_hash = hash_pool_name(pool);
	p->likely_id[likely_id_index(p, installed->name_hash)] = id;
}

_Static_assert(HF_HELD_TABLES_MAX == HF_MAX_POOLS, "service files can't use up the ids");

uint64_t hf_pools_tables_digest(const struct hf_pools *p)
{
	uint64_t digest = 0;

	for (uint32_t id = 0; id < p->homes->pool_end; id++)
		if (p->pool[id].slots)
			digest +=
				hf_hash_mix64(p->pool[id].name_hash + p->pool[id].service_file + 1);
	return digest;
}

struct hf_held_tables *hf_pools_list_tables(const struct hf_pools *p)
{
	struct hf_held_tables *held =
		calloc(1, sizeof(*held) + p->homes->pool_end * sizeof(held->table[0]));

	for (uint32_t id = 0; held && id < p->homes->pool_end; id++) {
		const struct installed_pool *pool = &p->pool[id];
		struct hf_held_table *to = &held->table[held->count];

		if (!pool->slots)
			continue;
		*to = (struct hf_held_table){ .slots = pool->size, .file = pool->service_file };
		memcpy(to->name, pool->name, sizeof(to->name));
		held->count++;
	}
	return held;
}

int hf_pools_find_by_hash(const struct hf_pools *p, uint64_t name_hash)
{
	const uint16_t likely_id = p->likely_id[likely_id_index(p, name_hash)];

	if (name_hash && p->pool[likely_id].name_hash == name_hash && p->pool[likely_id].slots)
		return likely_id;
	for (int id = 0; name_hash && id < (int)p->homes->pool_end; id++)
		if (p->pool[id].name_hash == name_hash && p->pool[id].slots)
			return id;
	return -1;
}

/* Clears the flags of slots that changed more than RECENT_CHANGE_MS ago. The table is changed while
 * packets use it. That is safe, since all readers and writers access a slot as one word. */
void hf_pools_expire_change_flags(struct hf_pools *p, struct hf_ms now)
{
	for (struct installed_pool *pool = p->pool; pool < p->pool + p->homes->pool_end; pool++) {
		if (!pool->changed_at.ms || now.ms - pool->changed_at.ms <= RECENT_CHANGE_MS)
			continue;
		pool->changed_at.ms = 0;
		for (uint32_t i = 0; i < pool->size; i++)
			pool->slots[i].flags &= ~HF_SLOT_RECENTLY_CHANGED;
	}
}

/* Starts to remove a deleted backend from the slots of all pools. hf_pools_purge_step() does the
 * work. */
void hf_pools_purge_backend(struct hf_pools *p, uint16_t id)
{
	hf_memberships_remove_backend(&p->memberships, id);
	/* Make homes/core/ recompute what depends on the backends. */
	p->homes->agents.change_count++;
	p->is_purging[id] = true;
	p->pools_to_purge = HF_MAX_POOLS;
}

/* Removes the deleted backends from the slots of the next few pools. Returns whether pools are
 * left. */
bool hf_pools_purge_step(struct hf_pools *p)
{
	uint32_t visited = 0;

	while (p->pools_to_purge && visited < PURGE_BATCH_SLOTS) {
		struct installed_pool *pool = &p->pool[--p->pools_to_purge];

		if (!pool->slots)
			continue;
		for (struct hf_slot *slot = pool->slots; slot < pool->slots + pool->size; slot++) {
			if (p->is_purging[slot->previous])
				slot->previous = HF_NO_BACKEND;
			if (p->is_purging[slot->home]) {
				slot->home = HF_NO_BACKEND;
				p->homes->pool[p->pools_to_purge].are_homes_current = false;
				p->homes->agents.change_count++;
			}
		}
		visited += pool->size;
	}
	if (!p->pools_to_purge)
		memset(p->is_purging, 0, sizeof(p->is_purging));
	return p->pools_to_purge;
}

const struct hf_slot *hf_pools_slot(const struct hf_pools *p, uint16_t pool, uint32_t slot_hash)
{
	if (pool >= HF_MAX_POOLS || !p->pool[pool].slots)
		return NULL;
	return &p->pool[pool].slots[hf_slot_index(slot_hash, p->pool[pool].size)];
}

/* Returns the slot of a pin's flow in the first pool where the backend is that slot's choice, or
 * NULL. Pools in which the client's address selects the slot are skipped, since a pin does not
 * store that address. */
static const struct hf_slot *find_slot_matching_pin(const struct hf_pools *p, uint64_t flow_hash,
						    uint16_t backend)
{
	const struct hf_membership *member = hf_memberships_first(&p->memberships, backend);

	for (; member; member = hf_memberships_next(&p->memberships, member)) {
		const struct hf_slot *slot =
			hf_pools_slot(p, member->pool, hf_slot_hash(flow_hash));

		if (slot && !p->homes->pool[member->pool].has_client_affinity &&
		    slot->backend == backend)
			return slot;
	}
	return NULL;
}

/* Returns whether a pin's backend is not known to be the choice of the flow's slot. */
bool hf_pools_is_exception(const struct hf_pools *p, uint64_t flow_hash, uint16_t backend)
{
	return !find_slot_matching_pin(p, flow_hash, backend);
}

/* Returns whether the flow may belong to another backend than its pin's: the pin is an exception,
 * or its slot once had another choice. */
bool hf_pools_is_pin_doubtful(const struct hf_pools *p, uint64_t flow_hash, uint16_t backend)
{
	const struct hf_slot *slot = find_slot_matching_pin(p, flow_hash, backend);

	return !slot || slot->previous != HF_NO_BACKEND;
}

uint16_t hf_pools_choice(const struct hf_pools *p, uint16_t pool, uint32_t slot_hash)
{
	const struct hf_slot *slot = hf_pools_slot(p, pool, slot_hash);

	return slot ? slot->backend : HF_NO_BACKEND;
}

/* Returns the backend to which to pin a flow that no node knows, or HF_NO_BACKEND for no pin. A
 * query in the state HF_PIN_TENTATIVE is for a packet from the middle of a TCP connection. */
uint16_t hf_pools_guess_backend(const struct hf_pools *p, const struct hf_flow_query *query)
{
	const struct hf_slot *slot = hf_pools_slot(p, query->pool, query->slot_hash);

	if (slot && query->state == HF_PIN_TENTATIVE) {
		const struct hf_agent_state *agent =
			&p->homes->agents.by_backend[slot->home ? slot->home : slot->backend];
		/* An agent returns (sends back) packets of connections that its backend lacks,
		 * unless the service's sockets are hidden from it. */
		const bool returns_unknown_packets =
			agent->return_support &&
			!(agent->hidden_services & hf_service_bit(query->service));

		/* Such a backend has already been tried: it has returned the packet, or got a pin.
		 * So make no guess. Nor is the slot a guide while a service changes its pool
		 * (`old_services`). */
		if (p->homes->old_services ||
		    (slot->home ? returns_unknown_packets
				: agent->visible_services & hf_service_bit(query->service)))
			return HF_NO_BACKEND;
		/* Otherwise an unpinned connection can only be at the home. */
		if (slot->home)
			return hf_backends_get(p->backends, slot->home)->is_down ? HF_NO_BACKEND
										 : slot->home;
	}
	return slot ? slot->backend : HF_NO_BACKEND;
}

/* Returns whether an unknown flow's backend can be guessed from its slot at once. For a TCP
 * connection whose slot has a home, it always can. */
bool hf_pools_is_slot_stable(const struct hf_pools *p, const struct hf_flow_query *query,
			     struct hf_ms now)
{
	const struct hf_slot *slot = hf_pools_slot(p, query->pool, query->slot_hash);

	/* Returns false if there is no slot, and true for a TCP connection with a home. */
	if (!slot || (slot->home && query->state == HF_PIN_TENTATIVE))
		return slot;
	if (!p->has_adopted_tables && now.ms - p->first_applied_at.ms < WARM_UP_MS)
		return false;
	return !(slot->flags & HF_SLOT_RECENTLY_CHANGED) ||
	       now.ms - p->pool[query->pool].changed_at.ms >= RECORD_WAIT_MS;
}

/* Returns whether other nodes may have another table or other services for the pool. */
bool hf_pools_differ(const struct hf_pools *p, uint16_t pool)
{
	return pool >= HF_MAX_POOLS || p->homes->pool[pool].agreement == HF_TABLES_DIFFER;
}

/* Sets differs[i] if the configuration's i-th pool has differed between nodes for `min_ms`. Ids
 * mostly follow the order of the configuration, so the look-up of each pool there starts where the
 * last one ended. */
void hf_pools_find_differing(const struct hf_pools *p, const struct hf_config *config,
			     uint32_t min_ms, struct hf_ms now, bool *differs)
{
	uint32_t cursor = 0;

	for (uint32_t id = 0; p->has_peers && id < p->homes->pool_end; id++) {
		const struct installed_pool *installed = &p->pool[id];

		if (!installed->disagreement.since.ms ||
		    now.ms - installed->disagreement.since.ms < min_ms || !installed->digest)
			continue;
		for (uint32_t i = 0;
		     i < config->pool_count && !is_same_pool(installed, &config->pools[cursor]);
		     i++)
			cursor = (cursor + 1) % config->pool_count;
		differs[cursor] |=
			config->pool_count && is_same_pool(installed, &config->pools[cursor]);
	}
}

bool hf_pools_is_draining(const struct hf_pools *p, const struct hf_config_pool *pool,
			  uint16_t backend)
{
	for (const struct hf_membership *member = hf_memberships_first(&p->memberships, backend);
	     member; member = hf_memberships_next(&p->memberships, member))
		if (is_same_pool(&p->pool[member->pool], pool))
			return member->state == HF_IN_POOL_DRAINING;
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

const struct hf_service_table *hf_pools_services(const struct hf_pools *p)
{
	return p->services;
}

bool hf_pools_is_service_draining(const struct hf_pools *p, const struct hf_config_service *removed)
{
	return p->services && hf_service_is_draining(p->services, removed);
}

uint64_t hf_pools_lists_hash(const struct hf_pools *p, uint32_t id)
{
	return p->service_ids.id[id].lists_hash;
}

bool hf_pools_has_service_id(const struct hf_pools *p, uint32_t id)
{
	return p->service_ids.id[id].used;
}

const struct hf_service_drains *hf_pools_service_drains(const struct hf_pools *p)
{
	return &p->service_drains;
}

void hf_pools_end_service_drains(struct hf_pools *p, const struct hf_prefix *vips, struct hf_ms now)
{
	hf_service_drains_end(&p->service_drains, vips, now);
}

bool hf_pools_may_be_from_service_file(const struct hf_pools *p, uint16_t pool)
{
	/* A pool that was taken over has the name "?". */
	return p->pool[pool].service_file || p->pool[pool].name[0] == '?';
}
