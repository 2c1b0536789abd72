// SPDX-License-Identifier: BSD-2-Clause
/*
 * Turns a plan (the pools' backends with their current states and weights) into the data plane's
 * Maglev tables and service table. hf_pools_apply() first stages all tables (builds them in new BPF
 * maps that no packet uses yet), and then installs them. So a failure to build one leaves the old
 * tables in use.
 *
 * A table's "choices" are the backends of its slots (Maglev buckets). TCP connections without a
 * flow table entry stay on their slot's old backend, its home, after a change. `p->homes` manages
 * that, and so must learn of each change.
 */
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "lbnode/bpf/maps/service_table.h"
#include "lbnode/dataplane/kernel_table.h"
#include "lbnode/forwarding/pools.h"
#include "lbnode/forwarding/pools_clients.h"
#include "lbnode/forwarding/pools_deferral.h"
#include "lbnode/forwarding/pools_internal.h"
#include "lbnode/forwarding/spare_tables.h"
#include "lbnode/homes/core/summary.h"
#include "lib/base/log.h"

/* A pool's table that is built, but not installed yet. */
struct staged_pool {
	int table_fd;	       /* -1: the installed table stays */
	struct hf_slot *slots; /* the memory-mapped new table; NULL: none */
	const struct hf_config_pool *config;
	/* `inputs_hash` covers the inputs of the choices. `digest` is the hash by which nodes
	 * compare the pool. */
	uint64_t inputs_hash, digest;
};

/* All tables of a plan. They are all built before the first one is installed. */
struct staged_plan {
	/* This array and the next are in the order of the configuration's pools. */
	uint16_t pool_ids[HF_CONFIG_POOLS_MAX];
	struct staged_pool pool[HF_CONFIG_POOLS_MAX];
	bool is_in_plan[HF_MAX_POOLS]; /* indexed by pool id */
	uint16_t service_ids[HF_MAX_SERVICES];
	int services_fd;
	uint64_t services_digest, closed_vips_digest;
	struct hf_service_table *service_table; /* the contents of the map `services_fd` */
	uint32_t pool_count;			/* number of pools staged so far */
};

static void free_staged(struct staged_plan *staged)
{
	for (uint32_t i = 0; i < staged->pool_count; i++) {
		if (staged->pool[i].table_fd >= 0)
			close(staged->pool[i].table_fd);
		hf_kernel_table_unmap(staged->pool[i].slots,
				      staged->pool[i].config->table_size * sizeof(struct hf_slot));
	}
	if (staged->services_fd >= 0)
		close(staged->services_fd);
	free(staged->service_table);
}

/* Returns whether the installed table has these choices already. Then no new table is created,
 * since each replacement costs an RCU grace period in the kernel, some 10 ms. */
static bool has_same_choices(const struct installed_pool *installed, const uint16_t *choices)
{
	uint32_t same = 0;

	if (!installed->slots || !installed->is_own_table)
		return false;
	while (same < installed->size && installed->slots[same].backend == choices[same])
		same++;
	return same == installed->size;
}

/* Sets whether the data plane looks for a server ID in the QUIC connection IDs of unknown flows. */
static void set_quic_lb_flags(struct hf_slot *slots, uint32_t size, bool has_quic_lb)
{
	for (uint32_t i = 0; i < size; i++)
		slots[i].flags = (slots[i].flags & ~HF_SLOT_USES_SERVER_IDS) |
				 (has_quic_lb ? HF_SLOT_USES_SERVER_IDS : 0);
}

/* Returns whether the installed choices were computed from the same inputs. Then they need not be
 * computed again. */
static bool has_same_inputs(const struct installed_pool *installed, uint64_t inputs_hash)
{
	return installed->slots && installed->is_own_table && installed->inputs_hash == inputs_hash;
}

/* Computes the pool's choices, and creates a new table if they have changed. `staged->inputs_hash`
 * is set already. Returns 0 or a negative errno. */
static int stage_table(const struct hf_pools *p, const struct installed_pool *installed,
		       const struct hf_plan_pool *pool, struct staged_pool *staged)
{
	const uint32_t size = pool->config->table_size;
	uint16_t *choices = calloc(size, sizeof(*choices));
	int err = choices ? hf_pool_table_build(choices, pool, p->backends,
						hf_choice_cache_find(p->precomputed_choices,
								     staged->inputs_hash))
			  : -ENOMEM;

	if (err)
		hf_error("can't build the table of pool %s: %s", pool->config->name,
			 strerror(-err));
	else if (!has_same_choices(installed, choices))
		err = staged->table_fd =
			hf_spare_tables_pop_or_create(p->spare_tables, size, &staged->slots);
	if (staged->slots) {
		hf_slots_fill(staged->slots, choices, installed->slots, size);
		set_quic_lb_flags(staged->slots, size, pool->config->quic_count);
	}
	free(choices);
	return err < 0 ? err : 0;
}

static int stage_pool(struct hf_pools *p, const struct hf_plan_pool *pool,
		      struct staged_plan *staged)
{
	uint16_t id = hf_pools_find_id(p, pool->config);
	struct installed_pool *installed = &p->pool[id];
	struct staged_pool *staged_pool = &staged->pool[staged->pool_count];
	int err = 0;

	*staged_pool =
		(struct staged_pool){ -1, NULL, pool->config, hf_choices_key(pool), pool->digest };
	if (!has_same_inputs(installed, staged_pool->inputs_hash))
		err = stage_table(p, installed, pool, staged_pool);
	if (err)
		return err;
	/* An empty name means that the id was free. */
	if (!installed->name[0])
		hf_pools_init_pool(p, id, pool->config);
	staged->pool_ids[staged->pool_count++] = id;
	staged->is_in_plan[id] = true;
	return 0;
}

/* Sets is_outdated[i] for each of the plan's pools that needs new choices. Returns how many do. */
uint32_t hf_pools_find_outdated(const struct hf_pools *p, const struct hf_plan *plan,
				bool *is_outdated)
{
	uint32_t count = 0;

	for (uint32_t i = 0; i < plan->config->pool_count; i++) {
		const struct hf_plan_pool *pool = &plan->pools[i];

		is_outdated[i] = !has_same_inputs(&p->pool[hf_pools_find_id(p, pool->config)],
						  hf_choices_key(pool));
		count += is_outdated[i];
	}
	return count;
}

/* Returns the descriptor of a new BPF map with the table, or a negative errno. In shadow mode the
 * map is empty, so that the node forwards nothing. */
static int create_service_map(const struct hf_pools *p, const struct hf_service_table *table)
{
	struct hf_service_table *empty = p->is_shadow_mode ? calloc(1, sizeof(*empty)) : NULL;
	int fd = -ENOMEM;

	if (empty || !p->is_shadow_mode)
		fd = hf_kernel_table_create_single("service_table", empty ? empty : table,
						   sizeof(*table));
	free(empty);
	return fd;
}

static int stage_services(struct hf_pools *p, const struct hf_config *config,
			  struct staged_plan *staged, struct hf_ms now)
{
	uint16_t *const ids = staged->service_ids;
	bool is_new[HF_MAX_SERVICES];
	uint32_t new_service_bits = 0;
	struct hf_service_table *table = staged->service_table = calloc(1, sizeof(*table));
	int err;

	hf_service_ids_assign(&p->service_ids, config, ids, is_new);
	err = table ? hf_service_table_build(table, config, ids, staged->pool_ids) : -ENOMEM;
	if (!err) /* no drain in Kubernetes: a deleted Service's address may be reused at once */
		err = hf_service_drains_update(
			&p->service_drains, p->services, table, now,
			HF_MS(config->is_for_kubernetes ? 0 : config->timeouts.drain_ms));
	if (err) {
		hf_error("can't build the service table: %s", strerror(-err));
		return err;
	}
	hf_service_drains_keep_lists(table, config, ids);
	staged->closed_vips_digest =
		hf_closed_vips_mark(table, p->services ?: p->adopted_services, config, &p->host);
	staged->services_fd = create_service_map(p, table);
	err = staged->services_fd < 0 ? staged->services_fd : 0;
	/* Ids are reused, so reset the counters of a new service's id, and (below) what is known
	 * about its sockets on the backends. */
	for (uint32_t i = 0; i < config->service_count && !err; i++)
		if (is_new[i]) {
			err = hf_dataplane_clear_service(p->dataplane, ids[i]);
			new_service_bits |= hf_service_bit(ids[i]);
		}
	if (new_service_bits)
		hf_agents_forget_services(&p->homes->agents, new_service_bits);
	return err;
}

/* Sets the pool's digest (0: it has left the plan). The pool counts as different from the other
 * nodes' until it has been compared again. */
static void mark_pool_changed(struct hf_pools *p, uint16_t id, uint64_t digest, struct hf_ms now)
{
	hf_pools_set_digest(p, id, digest, now);
	hf_all_homes_on_pool_change(p->homes, id, HF_TABLES_DIFFER, now);
}

/* Updates the bookkeeping of the plan's i-th pool. If it has a new table, takes over that mapping
 * from `staged`. */
static void on_pool_installed(struct hf_pools *p, struct staged_plan *staged, uint32_t i,
			      struct hf_ms now)
{
	struct installed_pool *installed = &p->pool[staged->pool_ids[i]];
	struct hf_pool_homes *homes = &p->homes->pool[staged->pool_ids[i]];
	struct staged_pool *pool = &staged->pool[i];
	const bool has_quic_lb = pool->config->quic_count;

	installed->inputs_hash = pool->inputs_hash;
	installed->service_file = pool->config->file;
	if (pool->table_fd < 0 && installed->has_quic_lb != has_quic_lb)
		set_quic_lb_flags(installed->slots, installed->size, has_quic_lb);
	installed->has_quic_lb = has_quic_lb;
	homes->has_client_affinity = pool->config->client_ipv4_bits;
	hf_pools_configure_clients(p, staged->pool_ids[i], pool->config);
	if (pool->table_fd >= 0 || pool->digest != installed->digest)
		mark_pool_changed(p, staged->pool_ids[i], pool->digest, now);
	if (pool->table_fd < 0)
		return;
	installed->changed_at = installed->slots ? now : HF_MS(0);
	hf_kernel_table_unmap(installed->slots, installed->size * sizeof(struct hf_slot));
	installed->slots = pool->slots;
	installed->is_own_table = true;
	homes->slots = installed->slots;
	homes->size = installed->size;
	hf_summary_set_members(homes->summary, homes->slots, homes->size);
	pool->slots = NULL;
}

static int install_pools(struct hf_pools *p, struct staged_plan *staged, struct hf_ms now)
{
	struct hf_outer_entry entries[HF_CONFIG_POOLS_MAX];
	uint32_t count = 0;
	int err;

	for (uint32_t i = 0; i < staged->pool_count; i++) {
		if (staged->pool[i].table_fd < 0)
			continue;
		if (p->pool[staged->pool_ids[i]].can_defer_pins)
			hf_pools_suspend_deferral(p);
		/* The summary, the fast path's compact copy, describes the old table. So empty it
		 * before that is replaced. */
		hf_summary_clear(p->homes->pool[staged->pool_ids[i]].summary,
				 p->pool[staged->pool_ids[i]].size);
		entries[count++] = (struct hf_outer_entry){ .key = staged->pool_ids[i],
							    .table = staged->pool[i].table_fd };
	}
	err = hf_dataplane_set_pools(p->dataplane, entries, count);
	for (uint32_t i = 0; i < staged->pool_count && !err; i++)
		on_pool_installed(p, staged, i, now);
	return err;
}

/* Frees a pool's id and tables. The BPF map of its summary is only emptied. It stays in the kernel
 * until another of the same size replaces it. */
static void free_pool(struct hf_pools *p, uint16_t id)
{
	hf_summary_clear(p->homes->pool[id].summary, p->pool[id].size);
	hf_kernel_table_unmap(p->homes->pool[id].summary, hf_summary_bytes(p->pool[id].size));
	hf_kernel_table_unmap(p->pool[id].slots, p->pool[id].size * sizeof(struct hf_slot));
	hf_pools_configure_clients(p, id, NULL);
	p->pool[id] = (struct installed_pool){ .slots = NULL };
	p->homes->pool[id] = (struct hf_pool_homes){ .summary = NULL };
}

/* Marks the pools that have changed although their tables have not: they have left the plan, or
 * some of their flows now belong to a service of another pool. */
static void mark_indirect_changes(struct hf_pools *p, const struct staged_plan *staged,
				  struct hf_ms now)
{
	for (uint32_t id = 0; id < p->homes->pool_end; id++) {
		if (!staged->is_in_plan[id] && p->pool[id].digest)
			mark_pool_changed(p, id, 0, now);
		else if (p->homes->pool[id].has_remapped_flows &&
			 staged->services_digest != p->services_digest)
			mark_pool_changed(p, id, p->pool[id].digest, now);
	}
	p->services_digest = staged->services_digest;
}

/* Removes the pools that neither the plan nor a draining service uses. The previous service table
 * may stay installed for existing connections; its pools then stay, too. */
static void remove_unused_pools(struct hf_pools *p, const struct staged_plan *staged)
{
	struct hf_outer_entry entries[HF_MAX_POOLS];
	uint32_t count = 0;

	for (uint16_t id = 0; id < HF_MAX_POOLS; id++) {
		if (!p->pool[id].name[0] || staged->is_in_plan[id] ||
		    hf_service_drains_has_pool(&p->service_drains, id))
			continue;
		/* Each configuration file with services has a quota of tables. Stop counting this
		 * pool against it. Only one previous service table is retained, so its pools can't
		 * pile up. */
		p->pool[id].service_file = 0;
		if (p->homes->pool[id].is_in_old_services)
			continue;
		free_pool(p, id);
		entries[count++] = (struct hf_outer_entry){ .key = id, .table = -1 };
	}
	hf_dataplane_set_pools(p->dataplane, entries, count);
}

/* Installs the pools first, and then the services that use them. Finally removes the pools that no
 * service uses. */
static int install_staged(struct hf_pools *p, struct staged_plan *staged, struct hf_ms now)
{
	int err = install_pools(p, staged, now);

	if (!err) {
		hf_pools_configure_deferral(p, staged->service_table);
		hf_pools_configure_udp(p, staged->service_table, now);
	}
	if (!err)
		err = hf_pools_retain_old_services(p, staged->service_table);
	if (!err)
		err = hf_dataplane_set_services(p->dataplane, HF_SERVICES_ACTIVE,
						staged->services_fd);
	if (!err) {
		free(p->services);
		free(p->adopted_services);
		p->adopted_services = NULL;
		p->services = staged->service_table;
		staged->service_table = NULL;
		p->closed_vips_digest = staged->closed_vips_digest;
		mark_indirect_changes(p, staged, now);
		remove_unused_pools(p, staged);
		hf_pools_collect_services(p);
	}
	return err;
}

static int compare_successors(const void *a, const void *b)
{
	return memcmp(a, b, sizeof(struct hf_pool_successor));
}

/* Finds the successors of each pool: itself, and the pools that its services use from now on. A
 * pool's backends go on draining in its successors. Fills `successors` sorted and without
 * duplicates, and returns their number. */
static uint32_t find_successors(const struct hf_pools *p, const struct staged_plan *staged,
				struct hf_pool_successor *successors)
{
	uint32_t found = 0, count = 0, i;

	for (i = 0; i < staged->pool_count; i++)
		successors[found++] =
			(struct hf_pool_successor){ staged->pool_ids[i], staged->pool_ids[i] };
	for (i = 0; p->services && i < HF_SERVICE_CELLS; i++) {
		const struct hf_service *s = &p->services->cell[i], *successor = NULL;

		if (s->protocol)
			successor = hf_service_find_by_destination(
				staged->service_table, s->address, s->family, s->port, s->protocol);
		if (successor)
			successors[found++] =
				(struct hf_pool_successor){ s->pool, successor->pool };
	}
	qsort(successors, found, sizeof(*successors), compare_successors);
	for (i = 0; i < found; i++)
		if (i == 0 || compare_successors(&successors[i], &successors[i - 1]) != 0)
			successors[count++] = successors[i];
	return count;
}

/* Tells the data plane which pools have failed over: a backend is down and has its connections
 * reset, and at most one other may have connections. */
static void mark_failovers(struct hf_pools *p, const struct hf_plan *plan,
			   const struct staged_plan *staged)
{
	for (uint32_t i = 0; i < plan->config->pool_count; i++)
		p->dataplane->has_failed_over[staged->pool_ids[i]] = hf_pool_has_failed_over(
			plan->pools[i].backends, plan->pools[i].backend_count);
}

int hf_pools_apply(struct hf_pools *p, const struct hf_plan *plan, struct hf_ms now)
{
	struct hf_pool_successor successors[HF_CONFIG_POOLS_MAX + HF_SERVICE_CELLS];
	struct staged_plan staged = { .services_fd = -1, .services_digest = plan->services_digest };
	uint32_t count = 0;
	int err = 0;

	for (uint32_t i = 0; i < plan->config->pool_count && !err; i++)
		err = stage_pool(p, &plan->pools[i], &staged);
	if (!err)
		err = stage_services(p, plan->config, &staged, now);
	if (!err)
		err = hf_pools_apply_filters(p, plan->config, staged.service_ids);
	if (!p->first_applied_at.ms)
		p->first_applied_at = now;
	if (!err) {
		hf_pools_announce_plan(p, plan, staged.pool_ids, staged.service_table, now);
		count = find_successors(p, &staged, successors);
		err = install_staged(p, &staged, now);
	}
	if (!err) {
		hf_pools_configure_homes(p, plan->config, staged.pool_ids);
		mark_failovers(p, plan, &staged);
	}
	if (!err)
		err = hf_server_id_maps_apply(p, plan, staged.pool_ids);
	if (!err)
		err = hf_memberships_apply(&p->memberships, plan, staged.pool_ids, p->backends,
					   successors, count, now);
	p->homes->backend_end = p->backends->id_end;
	hf_all_homes_update_stability(p->homes, now);
	free_staged(&staged);
	return err;
}
