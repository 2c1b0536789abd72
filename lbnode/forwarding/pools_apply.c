// SPDX-License-Identifier: BSD-2-Clause
/* Turns a plan into tables in force. */
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "lbnode/bpf/maps/service_table.h"
#include "lbnode/dataplane/kernel_table.h"
#include "lbnode/forwarding/pools.h"
#include "lbnode/homes/core/summary.h"
#include "lib/base/log.h"

/* The tables of a plan: all are made before the first is put in force. */
struct made_pool {
	int table;	       /* -1: the one in force stays */
	struct hf_slot *slots; /* mapped, and not yet in force; NULL: none */
	const struct hf_config_pool *config;
	uint64_t key, digest;
};

struct made {
	uint16_t pool_ids[HF_CONFIG_POOLS_MAX];
	struct made_pool pool[HF_CONFIG_POOLS_MAX];
	bool has[HF_MAX_POOLS]; /* by id */
	uint16_t service_ids[HF_MAX_SERVICES];
	int services;
	uint64_t services_digest;
	struct hf_service_table *service_table; /* what is in it */
	uint32_t pools;				/* how many are made */
};

static void unmake(struct made *made)
{
	for (uint32_t i = 0; i < made->pools; i++) {
		if (made->pool[i].table >= 0)
			close(made->pool[i].table);
		hf_kernel_table_unmap(made->pool[i].slots,
				      made->pool[i].config->table_size * sizeof(struct hf_slot));
	}
	if (made->services >= 0)
		close(made->services);
	free(made->service_table);
}

/* Whether the table in force has these choices already. Then no new one is made, since each
 * replacement costs a grace period of the kernel, some 10 ms. */
static bool has_choices(const struct pool_slot *slot, const uint16_t *choices)
{
	uint32_t same = 0;

	if (!slot->slots || !slot->is_ours)
		return false;
	while (same < slot->size && slot->slots[same].backend == choices[same])
		same++;
	return same == slot->size;
}

/* Sets whether the data plane reads connection IDs of flows that it does not know. */
static void mark_named(struct hf_slot *slots, uint32_t size, bool is_named)
{
	for (uint32_t i = 0; i < size; i++)
		slots[i].flags = (slots[i].flags & ~HF_SLOT_USES_SERVER_IDS) |
				 (is_named ? HF_SLOT_USES_SERVER_IDS : 0);
}

/* Whether the choices would be the same again. Their key tells this before they are made. */
static bool is_as_before(const struct pool_slot *slot, uint64_t key)
{
	return slot->slots && slot->is_ours && slot->key == key;
}

/* Makes the pool's choices, and its table if they are new. `to->key` is set already. */
static int make_choices(const struct hf_pools *p, const struct pool_slot *slot,
			const struct hf_plan_pool *pool, struct made_pool *to)
{
	const uint32_t size = pool->config->table_size;
	uint16_t *choices = calloc(size, sizeof(*choices));
	int err = choices ? hf_pool_table_build(choices, pool, p->backends,
						hf_choices_find(p->ahead, to->key))
			  : -ENOMEM;

	if (err)
		hf_error("can't build the table of pool %s: %s", pool->config->name,
			 strerror(-err));
	else if (!has_choices(slot, choices))
		err = to->table = hf_kernel_table_create_slots(size, &to->slots);
	if (to->slots) {
		hf_slots_fill(to->slots, choices, slot->slots, size);
		mark_named(to->slots, size, pool->config->quic_count);
	}
	free(choices);
	return err < 0 ? err : 0;
}

static int make_pool(struct hf_pools *p, const struct hf_plan_pool *pool, struct made *made)
{
	uint16_t id = hf_pools_find(p, pool->config);
	struct pool_slot *slot = &p->pool[id];
	struct made_pool *to = &made->pool[made->pools];
	int err = 0;

	*to = (struct made_pool){ -1, NULL, pool->config, hf_choices_key(pool), pool->digest };
	if (!is_as_before(slot, to->key))
		err = make_choices(p, slot, pool, to);
	if (err)
		return err;
	if (to->slots && slot->slots && p->memberships.all)
		hf_pools_mark_new_backends(p, id, to->slots);
	if (!slot->name[0])
		hf_pools_name(p, id, pool->config);
	made->pool_ids[made->pools++] = id;
	made->has[id] = true;
	return 0;
}

uint32_t hf_pools_missing(const struct hf_pools *p, const struct hf_plan *plan, bool *missing)
{
	uint32_t count = 0;

	for (uint32_t i = 0; i < plan->config->pool_count; i++) {
		const struct hf_plan_pool *pool = &plan->pools[i];

		missing[i] = !is_as_before(&p->pool[hf_pools_find(p, pool->config)],
					   hf_choices_key(pool));
		count += missing[i];
	}
	return count;
}

static int make_kernel_services(const struct hf_pools *p, const struct hf_service_table *table)
{
	struct hf_service_table *empty = p->stands_aside ? calloc(1, sizeof(*empty)) : NULL;
	int fd = -ENOMEM;

	if (empty || !p->stands_aside)
		fd = hf_kernel_table_create_single("service_table", empty ? empty : table,
						   sizeof(*table));
	free(empty);
	return fd;
}

static int make_services(struct hf_pools *p, const struct hf_config *config, struct made *made,
			 struct hf_ms now)
{
	uint16_t *const ids = made->service_ids;
	bool is_new[HF_MAX_SERVICES];
	uint32_t new_bits = 0;
	struct hf_service_table *table = made->service_table = calloc(1, sizeof(*table));
	int err;

	hf_service_ids_assign(&p->service_ids, config, ids, is_new);
	err = table ? hf_service_table_build(table, config, ids, made->pool_ids) : -ENOMEM;
	if (!err) /* the address of a deleted Service may be another's at once */
		err = hf_service_drains_update(
			&p->leaving, p->services, table, now,
			HF_MS(config->is_for_kubernetes ? 0 : config->timeouts.drain_ms));
	if (err) {
		hf_error("can't build the service table: %s", strerror(-err));
		return err;
	}
	made->services = make_kernel_services(p, table);
	err = made->services < 0 ? made->services : 0;
	for (uint32_t i = 0; i < config->service_count && !err; i++)
		if (is_new[i]) {
			err = hf_dataplane_clear_service(p->dataplane, ids[i]);
			new_bits |= hf_service_bit(ids[i]);
		}
	if (new_bits)
		hf_hosts_forget_services(&p->settled.hosts, new_bits);
	return err;
}

static void change_pool(struct hf_pools *p, uint16_t id, uint64_t digest, struct hf_ms now)
{
	hf_pools_set_digest(p, id, digest, now);
	hf_all_homes_on_pool_change(&p->settled, id, HF_TABLES_DIFFER, now);
}

static void pool_is_in_force(struct hf_pools *p, struct made *made, uint32_t i, struct hf_ms now)
{
	struct pool_slot *slot = &p->pool[made->pool_ids[i]];
	struct hf_homes *homes = &p->settled.pool[made->pool_ids[i]];
	struct made_pool *pool = &made->pool[i];
	const bool is_named = pool->config->quic_count;

	slot->key = pool->key;
	slot->file = pool->config->file;
	if (pool->table < 0 && slot->is_named != is_named)
		mark_named(slot->slots, slot->size, is_named);
	slot->is_named = is_named;
	homes->is_by_client = pool->config->client_ipv4_bits;
	if (pool->table >= 0 || pool->digest != slot->digest)
		change_pool(p, made->pool_ids[i], pool->digest, now);
	if (pool->table < 0)
		return;
	slot->changed = slot->slots ? now : HF_MS(0);
	hf_kernel_table_unmap(slot->slots, slot->size * sizeof(struct hf_slot));
	slot->slots = pool->slots;
	slot->is_ours = true;
	homes->slots = slot->slots;
	homes->size = slot->size;
	hf_summary_set_members(homes->summary, homes->slots, homes->size);
	pool->slots = NULL;
}

static int put_pools_in_force(struct hf_pools *p, struct made *made, struct hf_ms now)
{
	struct hf_outer_entry entries[HF_CONFIG_POOLS_MAX];
	uint32_t count = 0;
	int err;

	for (uint32_t i = 0; i < made->pools; i++) {
		if (made->pool[i].table < 0)
			continue;
		hf_summary_clear(p->settled.pool[made->pool_ids[i]].summary,
				 p->pool[made->pool_ids[i]].size);
		entries[count++] = (struct hf_outer_entry){ .key = made->pool_ids[i],
							    .table = made->pool[i].table };
	}
	err = hf_dataplane_set_pools(p->dataplane, entries, count);
	for (uint32_t i = 0; i < made->pools && !err; i++)
		pool_is_in_force(p, made, i, now);
	return err;
}

/* Its empty summary stays in the kernel, until one of the same size replaces it. */
static void forget_pool(struct hf_pools *p, uint16_t id)
{
	hf_summary_clear(p->settled.pool[id].summary, p->pool[id].size);
	hf_kernel_table_unmap(p->settled.pool[id].summary, hf_summary_bytes(p->pool[id].size));
	hf_kernel_table_unmap(p->pool[id].slots, p->pool[id].size * sizeof(struct hf_slot));
	p->pool[id] = (struct pool_slot){ .slots = NULL };
	p->settled.pool[id] = (struct hf_homes){ .summary = NULL };
}

/* Pools may also change by leaving the plan, or by losing flows to another pool's service. */
static void change_other_pools(struct hf_pools *p, const struct made *made, struct hf_ms now)
{
	for (uint32_t id = 0; id < p->settled.pool_end; id++) {
		if (!made->has[id] && p->pool[id].digest)
			change_pool(p, id, 0, now);
		else if (p->settled.pool[id].has_remapped_flows &&
			 made->services_digest != p->services_digest)
			change_pool(p, id, p->pool[id].digest, now);
	}
	p->services_digest = made->services_digest;
}

static void remove_unused_pools(struct hf_pools *p, const struct made *made)
{
	struct hf_outer_entry entries[HF_MAX_POOLS];
	uint32_t count = 0;

	for (uint16_t id = 0; id < HF_MAX_POOLS; id++) {
		if (!p->pool[id].name[0] || made->has[id] ||
		    hf_service_drains_has_pool(&p->leaving, id))
			continue;
		/* There is only one former service table, so its pools need no budget. */
		p->pool[id].file = 0;
		if (p->settled.pool[id].is_in_old_services)
			continue;
		forget_pool(p, id);
		entries[count++] = (struct hf_outer_entry){ .key = id, .table = -1 };
	}
	hf_dataplane_set_pools(p->dataplane, entries, count);
}

/* Pools come first, then the services that use them. Finally, pools that no service uses are
 * removed. */
static int put_in_force(struct hf_pools *p, struct made *made, struct hf_ms now)
{
	int err = put_pools_in_force(p, made, now);

	if (!err)
		hf_pools_configure_udp(p, made->service_table, now);
	if (!err)
		err = hf_pools_keep_former(p, made->service_table);
	if (!err)
		err = hf_dataplane_set_services(p->dataplane, HF_SERVICES_ACTIVE, made->services);
	if (!err) {
		free(p->services);
		free(p->adopted);
		p->adopted = NULL;
		p->services = made->service_table;
		made->service_table = NULL;
		change_other_pools(p, made, now);
		remove_unused_pools(p, made);
		hf_pools_note_served(p);
	}
	return err;
}

static int compare_heirs(const void *a, const void *b)
{
	return memcmp(a, b, sizeof(struct hf_pool_successor));
}

/* Finds which pools have taken the place of which others, sorted and without duplicates. Returns
 * their number. */
static uint32_t find_heirs(const struct hf_pools *p, const struct made *made,
			   struct hf_pool_successor *heirs)
{
	uint32_t found = 0, count = 0, i;

	for (i = 0; i < made->pools; i++)
		heirs[found++] = (struct hf_pool_successor){ made->pool_ids[i], made->pool_ids[i] };
	for (i = 0; p->services && i < HF_SERVICE_CELLS; i++) {
		const struct hf_service *s = &p->services->cell[i], *now = NULL;

		if (s->protocol)
			now = hf_service_lookup_slow(made->service_table, s->address, s->family,
						     s->port, s->protocol);
		if (now)
			heirs[found++] = (struct hf_pool_successor){ s->pool, now->pool };
	}
	qsort(heirs, found, sizeof(*heirs), compare_heirs);
	for (i = 0; i < found; i++)
		if (i == 0 || compare_heirs(&heirs[i], &heirs[i - 1]) != 0)
			heirs[count++] = heirs[i];
	return count;
}

static void mark_failovers(struct hf_pools *p, const struct hf_plan *plan, const struct made *made)
{
	for (uint32_t i = 0; i < plan->config->pool_count; i++)
		p->dataplane->has_failed_over[made->pool_ids[i]] = hf_usable_has_failed_over(
			plan->pools[i].backends, plan->pools[i].backend_count);
}

int hf_pools_apply(struct hf_pools *p, const struct hf_plan *plan, struct hf_ms now)
{
	struct hf_pool_successor heirs[HF_CONFIG_POOLS_MAX + HF_SERVICE_CELLS];
	struct made made = { .services = -1, .services_digest = plan->services_digest };
	uint32_t count = 0;
	int err = 0;

	for (uint32_t i = 0; i < plan->config->pool_count && !err; i++)
		err = make_pool(p, &plan->pools[i], &made);
	if (!err)
		err = make_services(p, plan->config, &made, now);
	if (!err)
		err = hf_pools_apply_filters(p, plan->config, made.service_ids);
	if (!p->began.ms)
		p->began = now;
	if (!err) {
		count = find_heirs(p, &made, heirs);
		err = put_in_force(p, &made, now);
	}
	if (!err) {
		hf_pools_configure_homes(p, plan->config, made.pool_ids);
		mark_failovers(p, plan, &made);
	}
	if (!err)
		err = hf_naming_apply(p, plan, made.pool_ids);
	if (!err)
		err = hf_memberships_apply(&p->memberships, plan, made.pool_ids, p->backends, heirs,
					   count, now);
	p->settled.backend_end = p->backends->end;
	hf_all_homes_update_stability(&p->settled, now);
	unmake(&made);
	return err;
}
