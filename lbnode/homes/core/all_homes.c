// SPDX-License-Identifier: BSD-2-Clause
/*
 * Manages the homes of all pools, and writes what the data plane needs to know of them. No I/O.
 *
 * To save flow table look-ups, most TCP connections have no pin (flow table entry). Their packets
 * go to the home of their Maglev slot, normally the backend that also gets its new connections.
 * When a slot gets another backend, the home stays until it is reconciled: the agent on that
 * backend has listed its connections, and they have pins. The list must be made after the pool
 * became stable (unchanged for a moment, and equal on all nodes), or it could miss some.
 *
 * hf_all_homes_move() is the main entry point, and runs on each tick. The first part of this file
 * handles a remap: a service gets another pool or affinity, so its connections hash to other slots.
 * The old service table then stays installed until the homes of the old slots are reconciled.
 */
#include "lbnode/homes/core/all_homes.h"

#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "lbnode/bpf/maps/service_key.h"
#include "lib/packet/flow_hash.h"

#define SLOTS_PER_TICK 1000000 /* visiting this many takes some 3 ms */

/* Limit the work for skipped backends; see write_backends_for_searches(). */
#define MEMBERSHIPS_PER_TICK 3000
#define SKIP_WAIT_TICKS_MAX  20

struct hf_all_homes *hf_all_homes_new(void)
{
	return calloc(1, sizeof(struct hf_all_homes));
}

void hf_all_homes_delete(struct hf_all_homes *homes)
{
	if (!homes)
		return;
	for (uint32_t id = 1; id < homes->backend_end; id++)
		hf_agent_free_lists(&homes->agents.by_backend[id]);
	free(homes->old_services);
	free(homes);
}

bool hf_is_stateful_tcp(const struct hf_service *s)
{
	return s && s->protocol == IPPROTO_TCP && !s->is_stateless;
}

/* Returns whether unpinned connections of the service `old` get other slots if `next` receives
 * them. `client_bits` is the affinity: how many bits of the client's address select the slot. */
static bool remaps_flows(const struct hf_all_homes *homes, const struct hf_service *old,
			 const struct hf_service *next)
{
	return hf_is_stateful_tcp(old) && hf_is_stateful_tcp(next) &&
	       homes->pool[old->pool].has_any_home &&
	       (old->pool != next->pool || old->client_bits != next->client_bits);
}

static bool may_overlap(const struct hf_service *a, const struct hf_service *b)
{
	const struct hf_prefix x = hf_service_vips(a), y = hf_service_vips(b);

	return (hf_service_has_port(a, b->port) || hf_service_has_port(b, a->port)) &&
	       (hf_prefix_contains(&x, &y.address) || hf_prefix_contains(&y, &x.address));
}

/* Compares `s` with the services that overlap it in the other table, and sets `has_remapped_flows`
 * for each old pool whose flows get other slots. Returns whether there is any. */
static bool mark_remapped_pools(struct hf_all_homes *homes, const struct hf_service *s,
				bool is_in_new_table, const struct hf_service_table *other_table)
{
	const struct hf_prefix vips = hf_service_vips(s);
	const bool is_one_endpoint = s->port == s->last_port && hf_prefix_is_host(&vips);
	/* A service with one address and port has at most one counterpart in the other table. Any
	 * other service may overlap several there. So unless that table has the very same key, all
	 * its cells are scanned. */
	const struct hf_service *match =
		is_one_endpoint ? hf_service_find_by_destination(other_table, s->address, s->family,
								 s->port, s->protocol)
				: hf_service_find_key(other_table, s);
	const struct hf_service *end = match ? match + 1 : other_table->cell + HF_SERVICE_CELLS;
	bool is_remapped = false;

	if (is_one_endpoint && !match)
		return false;
	for (const struct hf_service *candidate = match ? match : other_table->cell;
	     candidate < end; candidate++)
		if (candidate->protocol &&
		    remaps_flows(homes, is_in_new_table ? candidate : s,
				 is_in_new_table ? s : candidate) &&
		    may_overlap(s, candidate))
			is_remapped = homes->pool[(is_in_new_table ? candidate : s)->pool]
					      .has_remapped_flows = true;
	return is_remapped;
}

/* Starts a remap if replacing the service table `old` by `next` gives unpinned connections other
 * slots. Returns whether it does. */
bool hf_all_homes_start_remap(struct hf_all_homes *homes, const struct hf_service_table *old,
			      const struct hf_service_table *next)
{
	bool is_remapped = false;

	for (uint32_t i = 0; homes->any_pool_has_homes && i < HF_SERVICE_CELLS; i++) {
		if (hf_is_stateful_tcp(&old->cell[i]))
			is_remapped |= mark_remapped_pools(homes, &old->cell[i], false, next);
		if (hf_is_stateful_tcp(&next->cell[i]))
			is_remapped |= mark_remapped_pools(homes, &next->cell[i], true, old);
	}
	for (uint32_t i = 0; is_remapped && i < HF_SERVICE_CELLS; i++)
		homes->pool[old->cell[i].pool].is_in_old_services |=
			hf_is_stateful_tcp(&old->cell[i]);
	/* Pin all new connections from now on, so that only the old table has unpinned ones. */
	if (is_remapped)
		memset(homes->modes, HF_POOL_PINS_NEW, homes->pool_end);
	return is_remapped;
}

/* Ends the remap, and returns true, once all homes of the old slots are reconciled. The caller then
 * drops the old service table. */
bool hf_all_homes_try_end_remap(struct hf_all_homes *homes)
{
	/* There is nothing to check without a remap. And if no backend or pool has changed since
	 * the last tick, the answer is still no. */
	bool must_retain =
		!homes->old_services || homes->processed_change_count == homes->agents.change_count;

	if (must_retain)
		return false;
	for (struct hf_pool_homes *pool = homes->pool; pool < homes->pool + homes->pool_end; pool++)
		for (uint32_t i = 0; pool->has_remapped_flows && i < pool->size; i++) {
			struct hf_agent_state *agent =
				&homes->agents.by_backend[pool->slots[i].home];

			/* Wait for this home, and have its list fetched soon. */
			if (pool->slots[i].home &&
			    !hf_homes_is_reconciled(pool, &homes->agents, pool->slots[i].home))
				must_retain = agent->blocks_home_move = true;
		}
	for (uint32_t id = 0; !must_retain && id < homes->pool_end; id++)
		homes->pool[id].has_remapped_flows = homes->pool[id].is_in_old_services = false;
	return !must_retain;
}

/* Tells the data plane which connections of each pool get pins. During a remap, all new ones do. */
void hf_all_homes_write_modes(struct hf_all_homes *homes)
{
	homes->any_pool_has_homes = false;
	for (uint32_t id = 0; id < homes->pool_end; id++) {
		const enum hf_pool_mode mode =
			homes->old_services ? HF_POOL_PINS_NEW : hf_homes_mode(&homes->pool[id]);

		if (homes->modes[id] != mode)
			homes->modes[id] = mode;
		homes->any_pool_has_homes |= homes->pool[id].has_any_home;
	}
}

/* Records the installed services, and decides which pools can have homes. */
void hf_all_homes_configure(struct hf_all_homes *homes, const struct hf_service_table *services,
			    const bool *config_allows_homes)
{
	uint32_t service_bits[HF_MAX_POOLS] = { 0 };
	bool has_server_ids[HF_MAX_POOLS] = { false };

	homes->services = services;
	hf_removed_vips_configure(&homes->removed_vips, services);
	memset(homes->pool_plus_1_by_service, 0, sizeof(homes->pool_plus_1_by_service));
	for (const struct hf_service *s = services->cell; s < services->cell + HF_SERVICE_CELLS;
	     s++)
		if (hf_is_stateful_tcp(s)) {
			if (!s->is_draining)
				homes->pool_plus_1_by_service[s->id] = s->pool + 1;
			service_bits[s->pool] |= 1U << hf_service_bit_number(s);
			has_server_ids[s->pool] |= s->has_server_ids;
		}
	for (uint32_t id = 0; id < homes->pool_end; id++) {
		struct hf_pool_homes *pool = &homes->pool[id];
		/* Homes need a stateful TCP service. They are not used where packets name their
		 * backend by a server ID. */
		const bool can_have_homes =
			config_allows_homes[id] && service_bits[id] && !has_server_ids[id];

		if (pool->can_have_homes != can_have_homes)
			pool->are_homes_current = false;
		pool->can_have_homes = can_have_homes;
		pool->has_tcp = service_bits[id];
		pool->service_bits = service_bits[id];
	}
	hf_all_homes_write_modes(homes);
}

/* Restarts the wait for the pool to become stable. */
void hf_all_homes_on_pool_change(struct hf_all_homes *homes, uint16_t id,
				 enum hf_table_agreement agreement, struct hf_ms now)
{
	struct hf_pool_homes *pool = &homes->pool[id];

	pool->agreement = agreement;
	pool->stable_at = HF_MS(now.ms + HF_POOL_STABLE_MS);
	pool->generation = ++homes->generation;
	pool->is_stable = pool->are_homes_current = false;
	homes->agents.change_count++;
}

static void merge_stability(struct hf_pool_stability *stability, const struct hf_pool_homes *pool)
{
	stability->generation = MAX(stability->generation, pool->generation);
	stability->are_all_stable &= pool->is_stable;
	if (pool->is_stable)
		stability->stable_at.ms = MAX(stability->stable_at.ms, pool->stable_at.ms);
}

/* Sets each backend's `stability` from all its pools. A backend without any pool was already
 * draining when lbnode restarted. It may have been in any pool, so all pools count. */
static void update_backend_stability(struct hf_all_homes *homes)
{
	struct hf_pool_stability all_pools = { .are_all_stable = true };

	for (uint32_t id = 0; id < homes->pool_end; id++)
		merge_stability(&all_pools, &homes->pool[id]);
	for (uint32_t id = 1; id < homes->backend_end; id++) {
		const struct hf_membership *member = hf_memberships_first(homes->memberships, id);
		struct hf_pool_stability stability =
			member ? (struct hf_pool_stability){ .are_all_stable = true } : all_pools;

		for (; member; member = hf_memberships_next(homes->memberships, member))
			merge_stability(&stability, &homes->pool[member->pool]);
		homes->agents.by_backend[id].stability = stability;
	}
}

void hf_all_homes_update_stability(struct hf_all_homes *homes, struct hf_ms now)
{
	bool has_changed = homes->stability_change_count != homes->agents.change_count;

	for (struct hf_pool_homes *pool = homes->pool; pool < homes->pool + homes->pool_end; pool++)
		if (!pool->is_stable && pool->agreement != HF_TABLES_DIFFER &&
		    now.ms >= pool->stable_at.ms)
			has_changed = pool->is_stable = true;
	homes->stability_change_count = homes->agents.change_count;
	if (has_changed)
		update_backend_stability(homes);
}

bool hf_all_homes_may_serve_pool(const struct hf_all_homes *homes, uint16_t pool, uint16_t backend)
{
	const struct hf_membership *member = hf_memberships_find(homes->memberships, pool, backend);

	/* A backend without any pool was already draining when lbnode restarted, so it may have
	 * been in this one. */
	return member ? member->state != HF_IN_POOL_REMOVED
		      : !hf_memberships_first(homes->memberships, backend);
}

/* Adds the backend to the unreconciled backends of each of its pools that uses homes. */
static void add_unreconciled(struct hf_all_homes *homes, struct hf_unreconciled_backends *by_pool,
			     uint16_t id, bool sends_lists)
{
	for (const struct hf_membership *member = hf_memberships_first(homes->memberships, id);
	     member; member = hf_memberships_next(homes->memberships, member)) {
		struct hf_pool_homes *pool = &homes->pool[member->pool];

		if (member->state == HF_IN_POOL_REMOVED ||
		    !(pool->can_have_homes || pool->has_any_home) ||
		    (sends_lists && hf_homes_is_reconciled(pool, &homes->agents, id)))
			continue;
		if (pool->unreconciled_count < HF_UNRECONCILED_MAX)
			by_pool[member->pool].backend[pool->unreconciled_count] = id;
		/* Count the backend if it fitted. One that sends no lists is counted even if not,
		 * because only a search can find its connections. So a count above the maximum
		 * means that a search may miss some. */
		pool->unreconciled_count +=
			!sends_lists || pool->unreconciled_count < HF_UNRECONCILED_MAX;
	}
}

/*
 * Writes each pool's unreconciled backends: those that may have unpinned connections which no list
 * has shown. The data plane searches for an unknown connection by sending its packet to each.
 *
 * Even a backend that no slot refers to can have such a connection. It may have had a slot for a
 * moment, and got a SYN that made no pin because an earlier connection's pin was still there.
 */
static void write_unreconciled(struct hf_all_homes *homes)
{
	struct hf_unreconciled_backends by_pool[HF_MAX_POOLS];

	memset(by_pool, 0, homes->pool_end * sizeof(*by_pool));
	for (uint32_t id = 0; id < homes->pool_end; id++)
		homes->pool[id].unreconciled_count = 0;
	/* Two passes, so that backends without lists get the limited space first. Only a backend
	 * whose agent returns (sends back) packets that are not its own can be tried. */
	for (int sends_lists = 0; sends_lists <= 1; sends_lists++)
		for (uint32_t id = 1; id < homes->backend_end; id++)
			if (homes->agents.by_backend[id].return_support &&
			    homes->agents.by_backend[id].sends_lists == sends_lists)
				add_unreconciled(homes, by_pool, id, sends_lists);
	memcpy(homes->unreconciled_backends, by_pool, homes->pool_end * sizeof(*by_pool));
}

/* `has_changed`: a pool or an agent's state has. If searches only skip further backends, that may
 * wait for a second in the largest set-up, where it happens on each tick for minutes. */
static void write_backends_for_searches(struct hf_all_homes *homes, bool has_changed)
{
	const bool may_write_skips =
		homes->ticks_since_written++ >=
		MIN(homes->memberships->count / MEMBERSHIPS_PER_TICK, SKIP_WAIT_TICKS_MAX);

	if (has_changed)
		write_unreconciled(homes);
	else if (homes->written_skip_count == homes->agents.skip_count || !may_write_skips)
		return;
	hf_returning_backends_write(homes->returning_backends, homes->pool_end, homes->memberships,
				    &homes->agents);
	homes->written_skip_count = homes->agents.skip_count;
	homes->ticks_since_written = 0;
}

/* Moves the homes that can move, in as many pools as fit into one tick. Returns a digest (hash) of
 * all that still waits, for comparison between nodes. */
uint64_t hf_all_homes_move(struct hf_all_homes *homes, struct hf_ms now)
{
	/* A remap counts as waiting, too. */
	uint64_t pending_digest = homes->old_services != NULL;
	uint32_t visited_slots = 0;

	hf_all_homes_update_stability(homes, now);
	for (uint32_t i = 0; i < homes->pool_end && visited_slots < SLOTS_PER_TICK; i++) {
		struct hf_pool_homes *pool = &homes->pool[homes->move_cursor++ % homes->pool_end];

		visited_slots += hf_homes_move(pool, &homes->agents) ? pool->size : 0;
	}
	write_backends_for_searches(homes, visited_slots || homes->processed_change_count !=
								    homes->agents.change_count);
	homes->processed_change_count = homes->agents.change_count;
	for (uint32_t id = 0; id < homes->pool_end; id++)
		pending_digest += hf_homes_pending_digest(&homes->pool[id]);
	return pending_digest;
}

const struct hf_slot *hf_all_homes_slot(const struct hf_all_homes *homes,
					const struct hf_service *s, const struct hf_packet *flow,
					uint64_t flow_hash)
{
	const struct hf_pool_homes *pool = hf_is_stateful_tcp(s) ? &homes->pool[s->pool] : NULL;

	if (!pool || !pool->slots)
		return NULL;
	if (s->client_bits)
		flow_hash = hf_client_affinity_hash(flow->source, s->client_bits, homes->flow_key);
	return &pool->slots[hf_slot_index(hf_slot_hash(flow_hash), pool->size)];
}

/* Returns whether only this node's homes lead to some of the backend's connections, so that a new
 * node would break them. */
bool hf_all_homes_is_at_risk(const struct hf_all_homes *homes, uint16_t backend)
{
	const struct hf_agent_state *agent = &homes->agents.by_backend[backend];
	/* A search finds them if the agent returns packets, can see all their sockets, and fits
	 * among the unreconciled backends of each pool. */
	bool is_found_by_search = agent->return_support && !agent->has_unlistable_conns;

	for (const struct hf_membership *member = hf_memberships_first(homes->memberships, backend);
	     member; member = hf_memberships_next(homes->memberships, member))
		is_found_by_search &=
			homes->pool[member->pool].unreconciled_count <= HF_UNRECONCILED_MAX;
	/* Otherwise they are at risk if the backend is an old home that still counts, and no list
	 * can provide their pins. */
	return agent->blocks_home_move && !agent->is_given_up &&
	       hf_agents_cannot_reconcile(&homes->agents, backend) && !is_found_by_search;
}
