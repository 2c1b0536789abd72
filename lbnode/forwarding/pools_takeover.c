// SPDX-License-Identifier: BSD-2-Clause
/*
 * After a restart, adopts the Maglev tables and services of the previous lbnode process from its
 * BPF maps. So the first tables that this process builds still know each slot's (bucket's) earlier
 * backends, and services that were removed keep draining. A slot's home, the backend that has its
 * TCP connections without a flow table entry, survives as well.
 *
 * The maps have no pool names, and pools get new ids. So "old" ids are the previous process's, and
 * must be translated.
 */
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "lbnode/bpf/maps/service_key.h"
#include "lbnode/dataplane/kernel_table.h"
#include "lbnode/forwarding/pools.h"
#include "lbnode/forwarding/pools_internal.h"

struct adoption {
	struct hf_pools *pools;
	const char *instance;
	struct hf_ms drain_until;
	uint16_t new_id;		     /* new id of the pool that is being adopted */
	struct hf_membership *member_states; /* backends' states in each pool, with old pool ids */
	uint32_t member_state_count;
	/* By old pool id: the new id plus 1; 0: not adopted. */
	uint16_t new_id_plus_1[HF_MAX_POOLS];
};

/* Memory-maps the table of the pool that had the id `old_id`. Returns its descriptor, or a negative
 * errno. */
static int open_old_slots(const struct adoption *a, uint16_t old_id, struct hf_slot **slots,
			  uint32_t *size)
{
	const uint32_t *ids = a->pools->dataplane->previous_tables.pools;

	return hf_takeover_map_slots(a->instance, old_id < HF_MAX_POOLS ? ids[old_id] : 0, slots,
				     size);
}

/* Makes `slots`, a memory-mapped table, the table of the pool a->new_id. The pools own the mapping
 * from now on. */
static void adopt_slots(struct adoption *a, const struct hf_config_pool *pool, uint16_t old_id,
			struct hf_slot *slots)
{
	struct hf_pools *p = a->pools;
	struct installed_pool *installed = &p->pool[a->new_id];
	struct hf_pool_homes *homes = &p->homes->pool[a->new_id];

	a->new_id_plus_1[old_id] = a->new_id + 1;
	hf_pools_init_pool(p, a->new_id, pool);
	p->has_adopted_tables = true;
	installed->slots = slots;
	installed->is_own_table = false;
	*homes = (struct hf_pool_homes){ .slots = slots, .size = installed->size };
	for (uint32_t i = 0; i < installed->size && !homes->has_any_home; i++)
		homes->has_any_home = slots[i].home != HF_NO_BACKEND;
	p->homes->any_pool_has_homes |= homes->has_any_home;
	/* Rebuild the pool's members from its slots. A backend that adopt_member_states() has added
	 * keeps that state. */
	for (uint32_t i = 0; i < installed->size; i++)
		if (slots[i].backend != HF_NO_BACKEND)
			hf_memberships_add(&p->memberships,
					   &(struct hf_membership){ a->new_id, slots[i].backend,
								    .state = HF_IN_POOL_ACTIVE });
}

static void collect_member_state(void *context, uint16_t pool, uint16_t backend,
				 enum hf_pool_member_state member_state)
{
	struct adoption *a = context;

	if (a->member_state_count < HF_MAX_MEMBER_STATES)
		a->member_states[a->member_state_count++] =
			(struct hf_membership){ .pool = pool,
						.backend = backend,
						.state = member_state,
						.drain_end = a->drain_until };
}

static void adopt_member_states(const struct adoption *a, uint16_t old_id)
{
	for (uint32_t i = 0; i < a->member_state_count; i++) {
		struct hf_membership membership = a->member_states[i];

		if (membership.pool != old_id)
			continue;
		membership.pool = a->new_id;
		hf_memberships_add(&a->pools->memberships, &membership);
	}
}

/* Adopts a pool of the configuration. Returns false if the previous lbnode had no table of the same
 * size. */
static bool adopt_pool(struct adoption *a, const struct hf_config_pool *pool, uint16_t old_id)
{
	struct hf_slot *slots;
	uint32_t size;
	int table_fd = open_old_slots(a, old_id, &slots, &size);

	if (table_fd < 0)
		return false;
	close(table_fd);
	if (size != pool->table_size) {
		hf_kernel_table_unmap(slots, size * sizeof(*slots));
		return false;
	}
	a->new_id = hf_pools_find_id(a->pools, pool);
	adopt_member_states(a, old_id);
	adopt_slots(a, pool, old_id, slots);
	return true;
}

/* Adopts those pools of `services` that were not matched to a configured pool, and installs their
 * tables. They get placeholder names, which no configuration can have. */
static void adopt_other_pools(struct adoption *a, const struct hf_service_table *services)
{
	struct hf_outer_entry entries[HF_MAX_POOLS];
	uint32_t count = 0;

	for (const struct hf_service *s = services->cell; s < services->cell + HF_SERVICE_CELLS;
	     s++) {
		char name[16];
		struct hf_config_pool pool = { .name = name };
		struct hf_slot *slots;
		int table_fd;

		if (!s->protocol || s->pool >= HF_MAX_POOLS || a->new_id_plus_1[s->pool])
			continue;
		table_fd = open_old_slots(a, s->pool, &slots, &pool.table_size);
		if (table_fd < 0)
			continue;
		snprintf(name, sizeof(name), "?%u", s->pool);
		a->new_id = hf_pools_find_id(a->pools, &pool);
		adopt_slots(a, &pool, s->pool, slots);
		entries[count++] = (struct hf_outer_entry){ .key = a->new_id, .table = table_fd };
	}
	hf_dataplane_set_pools(a->pools->dataplane, entries, count);
	while (count)
		close(entries[--count].table);
}

/* Replaces the service's old pool id by the new one. Returns false if the pool was not adopted. */
static bool renumber_pool(const struct adoption *a, struct hf_service *service)
{
	if (service->pool >= HF_MAX_POOLS || !a->new_id_plus_1[service->pool])
		return false;
	service->pool = a->new_id_plus_1[service->pool] - 1;
	return true;
}

static bool is_configured(const struct hf_config *config, const struct hf_service *service)
{
	for (uint32_t i = 0; i < config->service_count; i++) {
		const struct hf_config_service *s = &config->services[i];
		const struct hf_service key = hf_service_key(s);

		if (key.ports == service->ports && key.vip_bits == service->vip_bits &&
		    key.family == service->family &&
		    memcmp(key.address, service->address, sizeof(key.address)) == 0 &&
		    (s->protocol == service->protocol || s->protocol == HF_PROTOCOL_ALL))
			return true;
	}
	return false;
}

/* Adopts as draining the services of `table`, the previous lbnode's active table, that the
 * configuration lacks. Then retains the service table under which the connections without a flow
 * table entry began, since it leads to their slots. That is `table`, unless the previous lbnode
 * still had an older one installed. Takes ownership of `table`. */
static void adopt_services(struct adoption *a, const struct hf_config *config,
			   struct hf_service_table *table)
{
	adopt_other_pools(a, table);
	for (uint32_t i = 0; i < HF_SERVICE_CELLS; i++) {
		struct hf_service removed = table->cell[i];

		if (removed.protocol && !is_configured(config, &removed) &&
		    renumber_pool(a, &removed))
			hf_service_drains_add(&a->pools->service_drains, &removed, a->drain_until);
	}
	if (hf_takeover_read_services(a->instance, HF_SERVICES_PREVIOUS, table) == 0)
		adopt_other_pools(a, table);
	/* Drop the services whose pool could not be adopted: protocol 0 marks an empty cell. */
	for (uint32_t i = 0; i < HF_SERVICE_CELLS; i++)
		if (table->cell[i].protocol && !renumber_pool(a, &table->cell[i]))
			table->cell[i].protocol = table->cell[i].pool = 0;
	a->pools->adopted_services = table;
}

/* Adopts all tables. An old pool is matched to a configured one by the services that use it. */
void hf_pools_take_over(struct hf_pools *p, const char *instance, const struct hf_config *config,
			struct hf_ms now)
{
	struct adoption a = { p, instance, .drain_until.ms = now.ms + config->timeouts.drain_ms };
	struct hf_service_table *table = malloc(sizeof(*table));
	bool is_adopted[HF_CONFIG_POOLS_MAX] = { false };

	a.member_states = calloc(HF_MAX_MEMBER_STATES, sizeof(*a.member_states));
	if (!table || !a.member_states ||
	    hf_takeover_read_services(instance, HF_SERVICES_ACTIVE, table)) {
		free(a.member_states);
		free(table);
		return;
	}
	hf_takeover_read_member_states(instance, collect_member_state, &a);
	for (uint32_t i = 0; i < config->service_count; i++) {
		const struct hf_config_service *s = &config->services[i];
		const struct hf_service key = hf_service_key(s),
					*old_service = hf_service_find_key(table, &key);

		if (old_service && !is_adopted[s->pool])
			is_adopted[s->pool] =
				adopt_pool(&a, &config->pools[s->pool], old_service->pool);
	}
	adopt_services(&a, config, table);
	free(a.member_states);
}
