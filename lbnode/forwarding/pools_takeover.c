// SPDX-License-Identifier: BSD-2-Clause
/* Takes over a former agent's pools and services, so that the first plan remembers them. */
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "lbnode/bpf/service_key.h"
#include "lbnode/dataplane/kernel_table.h"
#include "lbnode/forwarding/pools.h"

struct adoption {
	struct hf_pools *pools;
	const char *instance;
	struct hf_ms until;
	uint16_t id;		      /* of the pool that is being adopted */
	uint16_t heirs[HF_MAX_POOLS]; /* by a former pool: its number here, plus 1; 0: none */
};

/* `slots` are mapped, and belong to the pools from now on. */
static void adopt_slots(struct adoption *a, const struct hf_config_pool *pool, uint16_t former,
			struct hf_slot *slots)
{
	struct hf_pools *p = a->pools;
	struct pool_slot *slot = &p->pool[a->id];
	struct hf_homes *homes = &p->settled.pool[a->id];

	a->heirs[former] = a->id + 1;
	hf_pools_name(p, a->id, pool);
	p->has_history = true;
	slot->slots = slots;
	slot->is_ours = false;
	*homes = (struct hf_homes){ .slots = slots, .size = slot->size };
	for (uint32_t i = 0; i < slot->size && !homes->exist; i++)
		homes->exist = slots[i].home != HF_NO_BACKEND;
	p->settled.have_homes |= homes->exist;
	/* A backend that has a slot serves the pool, or did. */
	for (uint32_t i = 0; i < slot->size; i++)
		if (slots[i].backend != HF_NO_BACKEND)
			hf_memberships_adopt(&p->memberships,
					     &(struct hf_membership){ a->id, slots[i].backend,
								      .standing = HF_SERVES });
}

static void adopt_standing(void *context, uint16_t backend, enum hf_standing standing)
{
	const struct adoption *a = context;
	const struct hf_membership membership = {
		.pool = a->id, .backend = backend, .standing = standing, .until = a->until
	};

	hf_memberships_adopt(&a->pools->memberships, &membership);
}

/* Adopts a pool of the configuration. False: the former agent had no table of the same size. */
static bool adopt_pool(struct adoption *a, const struct hf_config_pool *pool, uint16_t former)
{
	struct hf_slot *slots;
	uint32_t size;
	int table = hf_takeover_slots(a->instance, former, &slots, &size);

	if (table < 0)
		return false;
	close(table);
	if (size != pool->table_size) {
		hf_kernel_table_unmap(slots, size * sizeof(*slots));
		return false;
	}
	a->id = hf_pools_find(a->pools, pool);
	hf_takeover_standings(a->instance, former, adopt_standing, a);
	adopt_slots(a, pool, former, slots);
	return true;
}

/* Adopts the remaining pools of these services, by names that no configuration can have. */
static void adopt_other_pools(struct adoption *a, const struct hf_service_table *services)
{
	for (const struct hf_service *s = services->cell; s < services->cell + HF_SERVICE_CELLS;
	     s++) {
		char name[16];
		struct hf_config_pool pool = { .name = name };
		struct hf_slot *slots;
		int table;

		if (!s->protocol || s->pool >= HF_MAX_POOLS || a->heirs[s->pool])
			continue;
		table = hf_takeover_slots(a->instance, s->pool, &slots, &pool.table_size);
		if (table < 0)
			continue;
		snprintf(name, sizeof(name), "?%u", s->pool);
		a->id = hf_pools_find(a->pools, &pool);
		adopt_slots(a, &pool, s->pool, slots);
		hf_dataplane_set_pools(a->pools->dataplane, &(uint32_t){ a->id }, &table, 1);
		close(table);
	}
}

/* Gives a former agent's service its pool's number here. False: there is no such pool. */
static bool renumber_pool(const struct adoption *a, struct hf_service *service)
{
	if (service->pool >= HF_MAX_POOLS || !a->heirs[service->pool])
		return false;
	service->pool = a->heirs[service->pool] - 1;
	return true;
}

static bool has_service(const struct hf_config *config, const struct hf_service *service)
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

/* Adopts services that were removed before the restart and still drain, or that the restart
 * removes. Then `table` becomes the one by which flows without a pin have begun. */
static void adopt_services(struct adoption *a, const struct hf_config *config,
			   struct hf_service_table *table)
{
	adopt_other_pools(a, table);
	for (uint32_t i = 0; i < HF_SERVICE_CELLS; i++) {
		struct hf_service left = table->cell[i];

		if (left.protocol && !has_service(config, &left) && renumber_pool(a, &left))
			hf_leaving_add(&a->pools->leaving, &left, a->until);
	}
	if (hf_takeover_services(a->instance, HF_SERVICES_FORMER, table) == 0)
		adopt_other_pools(a, table);
	for (uint32_t i = 0; i < HF_SERVICE_CELLS; i++)
		if (table->cell[i].protocol && !renumber_pool(a, &table->cell[i]))
			table->cell[i].protocol = table->cell[i].pool = 0;
	a->pools->adopted = table;
}

/* A pool is recognised by the services that use it. */
void hf_pools_take_over(struct hf_pools *p, const char *instance, const struct hf_config *config,
			struct hf_ms now)
{
	struct adoption a = { p, instance, .until.ms = now.ms + config->timeouts.drain_ms };
	struct hf_service_table *table = malloc(sizeof(*table));
	bool done[HF_CONFIG_POOLS_MAX] = { false };

	if (!table || hf_takeover_services(instance, HF_SERVICES_NOW, table)) {
		free(table);
		return;
	}
	for (uint32_t i = 0; i < config->service_count; i++) {
		const struct hf_config_service *s = &config->services[i];
		const struct hf_service key = hf_service_key(s),
					*former = hf_service_same(table, &key);

		if (former && !done[s->pool])
			done[s->pool] = adopt_pool(&a, &config->pools[s->pool], former->pool);
	}
	adopt_services(&a, config, table);
}
