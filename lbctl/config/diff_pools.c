// SPDX-License-Identifier: BSD-2-Clause
/* Reports pools and backends that a new configuration adds, removes or changes, and the share of
 * Maglev table slots that would get another backend. */
#include "lbctl/config/diff_pools.h"

#include <string.h>

#include "lbctl/config/running_pool.h"
#include "lbctl/memory.h"
#include "lib/base/format.h"
#include "lib/cluster/maglev.h"

static bool is_spare_backup(const Holdfast__BackendState *b)
{
	return b->backup && !b->weight && hf_backend_is(b, HF_USABLE_UP);
}

static bool is_undrained(const struct hf_running_pool *running, const struct hf_config_pool *pool,
			 const struct hf_config_backend *next, const Holdfast__BackendState *now)
{
	return hf_backend_is(now, HF_USABLE_DRAINED) &&
	       hf_running_pool_predict(running, pool, next) == HF_USABLE_UP;
}

/* Writes the pool's configured backends that would get traffic to `next`, as input for a Maglev
 * table: only the backups if `are_backups`, and otherwise only the rest. Returns their number. */
static uint32_t collect_listed_backends(const struct hf_running_pool *running,
					const struct hf_config_pool *pool, bool are_backups,
					struct hf_maglev_member *next)
{
	uint32_t count = 0;

	for (uint32_t b = 0; b < pool->backend_count; b++) {
		const struct hf_config_backend *backend = &pool->backends[b];
		uint32_t i, weight = backend->weight;

		if (backend->is_backup != are_backups || backend->is_drained)
			continue;
		i = hf_running_pool_find(running, pool, backend);
		/* If the edit leaves the configured weight alone, use the effective weight, which
		 * reflects health, overrides and the backend's own reports. */
		if (i < running->count && running->list[i]->configured_weight == weight &&
		    !is_spare_backup(running->list[i]) &&
		    !is_undrained(running, pool, backend, running->list[i]))
			weight = running->list[i]->weight;
		if (weight)
			next[count++] = (struct hf_maglev_member){
				backend->name, weight,
				(uint16_t)(i < running->count ? i + 1 : running->count + b + 1)
			};
	}
	return count;
}

/* Writes the backends that the pool's Maglev table would have after the reload to `next`. Returns
 * their number. */
static uint32_t collect_next_members(const struct hf_running_pool *running,
				     const struct hf_config_pool *pool,
				     struct hf_maglev_member *next)
{
	uint32_t count = collect_listed_backends(running, pool, false, next);

	/* Backends that were discovered from a file or DNS stay in the pool. */
	for (uint32_t i = 0; i < running->count; i++)
		if (running->list[i]->weight &&
		    hf_running_pool_rediscovers(running, pool, running->list[i]))
			next[count++] = (struct hf_maglev_member){ running->list[i]->name,
								   running->list[i]->weight,
								   (uint16_t)(i + 1) };
	if (count < pool->min_backends)
		count += collect_listed_backends(running, pool, true, next + count);
	return count;
}

static bool are_same_members(const struct hf_maglev_member *a, const struct hf_maglev_member *b,
			     uint32_t count)
{
	for (uint32_t i = 0; i < count; i++)
		if (a[i].value != b[i].value || a[i].weight != b[i].weight ||
		    strcmp(a[i].name, b[i].name) != 0)
			return false;
	return true;
}

/* Returns the percentage of slots that would get another backend. 0: none, or it is unknown. */
static double moved_slots_percent(const struct hf_running_pool *running,
				  const struct hf_config_pool *pool)
{
	struct hf_maglev_member *now = hf_allocate(running->count, sizeof(*now));
	struct hf_maglev_member *next =
		hf_allocate(pool->backend_count + running->count, sizeof(*next));
	uint16_t *slots = hf_allocate(2UL * pool->table_size, sizeof(*slots));
	uint32_t now_count = 0, next_count = collect_next_members(running, pool, next), moved = 0;

	for (uint32_t i = 0; i < running->count; i++)
		if (running->list[i]->weight)
			now[now_count++] = (struct hf_maglev_member){ running->list[i]->name,
								      running->list[i]->weight,
								      (uint16_t)(i + 1) };
	if (now_count && next_count &&
	    (now_count != next_count || !are_same_members(now, next, now_count)) &&
	    !hf_maglev_fill(now, now_count, slots, pool->table_size) &&
	    !hf_maglev_fill(next, next_count, slots + pool->table_size, pool->table_size))
		for (uint32_t k = 0; k < pool->table_size; k++)
			moved += slots[k] != slots[pool->table_size + k];
	free(slots);
	free(next);
	free(now);
	return 100.0 * moved / pool->table_size;
}

static const char *name_tunnel(const struct hf_comparison *c, const struct hf_config_pool *pool,
			       const struct hf_config_backend *backend)
{
	const bool is_node =
		hf_cluster_node_by_address(c->cluster, HF_ADDRESS_STR(&backend->address));
	const enum hf_config_encapsulation kind = hf_config_backend_encapsulation(pool, backend);

	return hf_config_encapsulation_name(
		kind == HF_CONFIG_DIRECT && is_node ? hf_config_pool_tunnel(pool) : kind);
}

static bool is_gue(const char *tunnel)
{
	return strcmp(tunnel, hf_config_encapsulation_name(HF_CONFIG_GUE)) == 0;
}

/* Whether the backend keeps its encapsulation, so that its flows need not drain. Only a change to
 * or from GUE, or of the GUE port, counts: direct routing and IPIP share their flows. */
static bool is_same_tunnel(const struct hf_comparison *c, const Holdfast__BackendState *now,
			   const struct hf_config_pool *pool, const char *tunnel)
{
	const struct hf_config_pool *old = hf_pool_by_name(c->old, now->pool);

	if (is_gue(tunnel) != is_gue(now->encapsulation))
		return false;
	return !is_gue(tunnel) || !old || old->gue_port == pool->gue_port;
}

static void diff_endpoint(const struct hf_comparison *c, const struct hf_config_pool *pool,
			  const struct hf_config_backend *next, const Holdfast__BackendState *now)
{
	const char *tunnel = name_tunnel(c, pool, next), *address = HF_ADDRESS_STR(&next->address);

	if (strcmp(now->address, address) != 0)
		hf_change_add(c->changes, "backend", hf_count_flows(c, now->pool, now->name),
			      "~ %s/%s at %s instead of %s, whose flows drain", pool->name,
			      next->name, address, now->address);
	else if (!is_same_tunnel(c, now, pool, tunnel))
		hf_change_add(c->changes, "backend", hf_count_flows(c, now->pool, now->name),
			      "~ %s/%s by %s instead of %s: the flows of the former tunnel drain",
			      pool->name, next->name,
			      strcmp(now->encapsulation, tunnel) ? tunnel : "another GUE port",
			      now->encapsulation);
	else if (strcmp(now->encapsulation, tunnel) != 0)
		hf_change_add(c->changes, "backend", 0, "~ %s/%s encapsulation %s instead of %s",
			      pool->name, next->name, tunnel, now->encapsulation);
	else if (strcmp(now->name, next->name) != 0)
		hf_change_add(c->changes, "backend", 0,
			      "~ %s/%s is renamed to %s/%s; its flows stay", now->pool, now->name,
			      pool->name, next->name);
}

static void diff_backend(const struct hf_comparison *c, const struct hf_running_pool *running,
			 const struct hf_config_pool *pool, const struct hf_config_backend *next)
{
	const uint32_t i = hf_running_pool_find(running, pool, next);

	if (i == running->count) {
		hf_change_add(c->changes, "backend", 0, "+ %s/%s at %s, weight %u", pool->name,
			      next->name, HF_ADDRESS_STR(&next->address), next->weight);
		return;
	}
	diff_endpoint(c, pool, next, running->list[i]);
	if (running->list[i]->configured_weight != next->weight)
		hf_change_add(c->changes, "backend", 0, "~ %s/%s weight %u instead of %u",
			      pool->name, next->name, next->weight,
			      running->list[i]->configured_weight);
}

static bool has_stateless_service(const struct hf_config *config, const struct hf_config_pool *pool)
{
	HF_EACH_IN (s, config->services, config->service_count)
		if (s->stateless && &config->pools[s->pool] == pool)
			return true;
	return false;
}

static const char *name_what_slots_place(const struct hf_config_pool *pool)
{
	if (!pool->client_ipv4_bits)
		return "new flows";
	return pool->affinity_timeout_ms ? "new clients" : "all clients";
}

static void diff_slots(const struct hf_comparison *c, const struct hf_running_pool *running,
		       const struct hf_config_pool *pool)
{
	const double moved = moved_slots_percent(running, pool);
	const uint64_t flows = moved > 0 ? hf_count_flows(c, running->name, NULL) : 0;
	const bool is_stateless =
		!hf_config_client_timeout_ms(pool) && has_stateless_service(c->next, pool);

	if (moved > 0)
		hf_change_add(c->changes, "pool", is_stateless ? HF_FLOWS_UNKNOWN : 0,
			      "~ %s: %.1f %% of its slots change, so that share of %s gets another "
			      "backend; its %sflows stay%s",
			      pool->name, moved, name_what_slots_place(pool),
			      flows == HF_FLOWS_UNKNOWN ? ""
							: HF_FORMAT("%lu ", (unsigned long)flows),
			      is_stateless ? ", except those of stateless services" : "");
}

/* Whether nodes still know the running pool's clients after the change. */
static bool remembers_clients(const struct hf_comparison *c, const struct hf_running_pool *running,
			      const struct hf_config_pool *pool)
{
	const struct hf_config_pool *old = hf_pool_by_name(c->old, running->name);

	return hf_config_client_timeout_ms(pool) && strcmp(running->name, pool->name) == 0 &&
	       (!old || (old->client_ipv4_bits == pool->client_ipv4_bits &&
			 old->client_ipv6_bits == pool->client_ipv6_bits));
}

/* Counts the sticky clients whose backend the change removes or replaces, and in *drained those
 * whose backend it drains. */
static uint64_t count_released_clients(const struct hf_comparison *c,
				       const struct hf_running_pool *running,
				       const struct hf_config_pool *pool, uint64_t *drained)
{
	uint64_t released = 0;

	for (uint32_t i = 0; i < running->count; i++) {
		const Holdfast__BackendState *b = running->list[i];
		const struct hf_config_backend *next = hf_running_pool_successor(running, pool, b);

		if (next ? strcmp(b->address, HF_ADDRESS_STR(&next->address)) != 0 ||
				    !is_same_tunnel(c, b, pool, name_tunnel(c, pool, next))
			 : !hf_running_pool_rediscovers(running, pool, b))
			released += hf_count_clients(c, b->pool, b->name);
		else if (next && next->is_drained && !b->is_listed_as_drained)
			*drained += hf_count_clients(c, b->pool, b->name);
	}
	return released;
}

/* Says how many sticky clients would move. `has_changed`: the pool has other changes. */
static void diff_clients(const struct hf_comparison *c, const struct hf_running_pool *running,
			 const struct hf_config_pool *pool, bool has_changed)
{
	const struct hf_config_pool *old = hf_pool_by_name(c->old, running->name);
	const uint64_t all = hf_count_clients(c, running->name, NULL);
	uint64_t released, drained = 0;

	if (!all)
		return;
	if (!remembers_clients(c, running, pool)) {
		hf_change_add(c->changes, "pool", 0,
			      "~ %s: nodes forget its %lu sticky clients, so any of them may move",
			      pool->name, (unsigned long)all);
		return;
	}
	released = count_released_clients(c, running, pool, &drained);
	if (has_changed || released || drained || (old && old->table_size != pool->table_size))
		hf_change_add(c->changes, "pool", 0, "~ %s: %lu of its %lu sticky clients move%s",
			      pool->name, (unsigned long)released, (unsigned long)all,
			      drained ? HF_FORMAT(", and %lu more after %u s if they stay active",
						  (unsigned long)drained,
						  pool->affinity_timeout_ms / 1000)
				      : "");
}

static void diff_pool(const struct hf_comparison *c, const struct hf_config_pool *pool)
{
	const struct hf_running_pool running = hf_running_pool_for_next(c, pool);
	const uint32_t earlier_changes = c->changes->count;

	if (strcmp(running.name, pool->name) != 0)
		hf_change_add(c->changes, "pool", 0, "~ %s is renamed to %s", running.name,
			      pool->name);
	HF_EACH_IN (backend, pool->backends, pool->backend_count)
		diff_backend(c, &running, pool, backend);
	if (!pool->has_one_active && !hf_running_pool_gets_source(&running, pool))
		diff_slots(c, &running, pool);
	diff_clients(c, &running, pool, c->changes->count > earlier_changes);
	free(running.list);
}

/* Returns a pool of the next configuration that has the member's server and tunnel, or NULL. */
static const struct hf_config_pool *find_other_pool(const struct hf_comparison *c,
						    const struct hf_running_pool *running,
						    const Holdfast__BackendState *b)
{
	HF_EACH_IN (pool, c->next->pools, c->next->pool_count) {
		const struct hf_config_backend *same = hf_running_pool_successor(running, pool, b);

		if (same && strcmp(HF_ADDRESS_STR(&same->address), b->address) == 0 &&
		    is_same_tunnel(c, b, pool, name_tunnel(c, pool, same)))
			return pool;
	}
	return NULL;
}

static void diff_removed_backend(const struct hf_comparison *c,
				 const struct hf_running_pool *running,
				 const struct hf_config_pool *next, const Holdfast__BackendState *b)
{
	const struct hf_config_pool *other = find_other_pool(c, running, b);
	const uint32_t limit_s = c->next->timeouts.drain_limit_ms / 1000;

	if (other)
		hf_change_add(c->changes, "backend", 0,
			      "- %s/%s: its flows stay, because pool %s has the same server",
			      b->pool, b->name, other->name);
	else
		hf_change_add(c->changes, "backend", hf_count_flows(c, b->pool, b->name),
			      "- %s/%s: its flows drain%s%s", b->pool, b->name,
			      limit_s ? HF_FORMAT(", for %u s at most", limit_s) : "",
			      next && hf_config_has_discovery(&next->discover)
				      ? ", unless the pool's source reports it"
				      : "");
}

static void diff_removed_backends(const struct hf_comparison *c, const char *pool)
{
	const struct hf_running_pool running = hf_running_pool_by_name(c, pool);
	const struct hf_config_pool *next = hf_next_pool(c, pool);

	for (uint32_t i = 0; i < running.count; i++)
		if (!next || (!hf_running_pool_successor(&running, next, running.list[i]) &&
			      !hf_running_pool_rediscovers(&running, next, running.list[i])))
			diff_removed_backend(c, &running, next, running.list[i]);
	free(running.list);
}

void hf_diff_pools(const struct hf_comparison *c)
{
	const char *previous = ""; /* a node sends the backends of each pool together */

	HF_EACH_IN (pool, c->next->pools, c->next->pool_count)
		diff_pool(c, pool);
	HF_EACH (b, c->node->backends, backends) {
		if (strcmp(b->pool, previous) == 0 || hf_backend_is(b, HF_USABLE_REMOVED))
			continue;
		diff_removed_backends(c, b->pool);
		previous = b->pool;
	}
}
