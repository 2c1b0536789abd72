// SPDX-License-Identifier: BSD-2-Clause
/*
 * Maintains the filter that lets most TCP packets skip the flow table.
 *
 * Most connections have no pin (flow table entry), and go to the backend that their Maglev slot
 * names as its home. A packet looks for a pin only if the range of its flow hash is marked for its
 * pool. Marks expire, so the sweeper, which scans the flow table, calls
 * hf_pin_marks_renew_and_export() for each pin. That also decides whether to export (replicate) the
 * pin to other nodes.
 *
 * The difficulty is that a pin stores its backend, but not its pool. If the backend is in several
 * pools, the pool is taken from the list of connections that the backend's agent sends, or else
 * guessed. A needless mark only costs look-ups. A missing one sends a packet to the home, whose
 * agent sends it back, and the data plane then sets the mark.
 */
#include "lbnode/homes/core/pin_marks.h"

#include "lbnode/homes/core/all_homes.h"
#include "lib/packet/flow_hash.h"

/* Pools share the eight bits of a range. A pool looks for another bit if other pools have this many
 * marks on its own. They cost it about 1 % of its packet rate. */
#define MAX_FOREIGN_MARKS 1024

/* What a TCP pin is needed for, considering all pools of its backend. */
enum pin_kind {
	PIN_NEEDS_NO_MARK, /* none of the pools has homes, so all packets look for pins */
	PIN_IS_EXCEPTION,  /* the flow is, or may be, on another backend than its slot's */
	/* The flow is at its slot's home. The pin is removed once a connection list confirms
	 * that. */
	PIN_IS_REDUNDANT,
};

static enum pin_kind classify_pin(const struct hf_all_homes *homes, uint64_t flow_hash,
				  uint16_t backend)
{
	const struct hf_agent_state *agent = &homes->agents.by_backend[backend];
	/* A backend without known pools was already draining when lbnode restarted. It may have
	 * been in any pool, so its pins count as exceptions. */
	const bool has_known_pools = hf_memberships_first(homes->memberships, backend);
	/* A pin is redundant only if a list can confirm that: the agent sends lists, and no
	 * service's sockets are hidden from it. */
	bool has_homes = !has_known_pools,
	     is_redundant = has_known_pools && agent->sends_lists && !agent->hidden_services;

	for (const struct hf_membership *member = hf_memberships_first(homes->memberships, backend);
	     member; member = hf_memberships_next(homes->memberships, member)) {
		const struct hf_pool_homes *pool = &homes->pool[member->pool];
		const struct hf_slot *slot;

		if (!pool->has_tcp)
			continue;
		slot = &pool->slots[hf_slot_index(hf_slot_hash(flow_hash), pool->size)];
		has_homes |= pool->has_any_home;
		is_redundant &= homes->modes[member->pool] == HF_POOL_SKIPS_PINS &&
				!pool->has_client_affinity && slot->backend == backend &&
				slot->home == backend;
	}
	return !has_homes ? PIN_NEEDS_NO_MARK : is_redundant ? PIN_IS_REDUNDANT : PIN_IS_EXCEPTION;
}

/* Returns whether each of the backend's pools with a TCP service has homes. */
static bool all_pools_have_homes(const struct hf_all_homes *homes, uint16_t backend)
{
	const struct hf_membership *member = hf_memberships_first(homes->memberships, backend);

	while (member &&
	       (!homes->pool[member->pool].has_tcp || homes->pool[member->pool].has_any_home))
		member = hf_memberships_next(homes->memberships, member);
	return !member;
}

static void mark_for_pool(struct hf_all_homes *homes, uint64_t flow_hash, uint16_t pool)
{
	struct hf_pool_pin_marks *pool_marks = &homes->pin_marks[pool];

	if (!homes->pool[pool].has_any_home && !homes->pool[pool].can_have_homes)
		return;
	pool_marks->mark_count++;
	/* `next_bit` is not 0 while the pool changes to another bit, and both are set. */
	hf_mark_pin_range(homes->pin_ranges, flow_hash,
			  hf_pool_bit(homes->pin_ranges, pool) | pool_marks->next_bit);
}

/* Marks the range for those of the backend's pools that have a service in `service_bits`;
 * UINT32_MAX selects all services. Returns whether it marked any. */
static bool mark_for_pools_of_services(struct hf_all_homes *homes, uint64_t flow_hash,
				       uint16_t backend, uint32_t service_bits)
{
	const struct hf_membership *member = hf_memberships_first(homes->memberships, backend);
	bool has_marked = !member || homes->old_services;

	/* The flow may be of any pool if the backend's pools are unknown, or while a service
	 * changes its pool (`old_services` is set). */
	if (has_marked)
		hf_mark_pin_range(homes->pin_ranges, flow_hash, HF_ALL_POOLS);
	for (; member; member = hf_memberships_next(homes->memberships, member))
		if (homes->pool[member->pool].service_bits & service_bits) {
			mark_for_pool(homes, flow_hash, member->pool);
			has_marked = true;
		}
	return has_marked;
}

/* Marks the range of a listed connection for its service's pool. The service may have got another
 * id since the list was made. So if no pool matches, the range is marked for all of the backend's
 * pools. */
void hf_pin_marks_add_for_conn(struct hf_all_homes *homes, const struct hf_listed_conn *entry,
			       uint16_t backend)
{
	/* Lists store flow hashes without their lowest byte. */
	const uint64_t flow_hash = (uint64_t)entry->flow_hash << 8;

	if (!mark_for_pools_of_services(homes, flow_hash, backend, 1U << entry->service_bit_number))
		mark_for_pools_of_services(homes, flow_hash, backend, UINT32_MAX);
}

/* Returns whether the pool may recently have sent a flow with this hash to the backend. If clients'
 * addresses select its slots, the slot is unknown, so it may have. */
static bool may_have_chosen(const struct hf_pool_homes *pool, uint64_t flow_hash, uint16_t backend)
{
	const struct hf_slot *slot;

	if (!pool->has_tcp || pool->has_client_affinity)
		return pool->has_tcp;
	slot = &pool->slots[hf_slot_index(hf_slot_hash(flow_hash), pool->size)];
	return slot->backend == backend || slot->previous == backend || slot->home == backend;
}

/* Returns whether the pin may come from a pool that pins all its new connections. */
static bool may_be_from_pool_that_pins(const struct hf_all_homes *homes, uint64_t flow_hash,
				       uint16_t backend)
{
	const struct hf_membership *member = hf_memberships_first(homes->memberships, backend);

	while (member && (homes->modes[member->pool] == HF_POOL_SKIPS_PINS ||
			  !may_have_chosen(&homes->pool[member->pool], flow_hash, backend)))
		member = hf_memberships_next(homes->memberships, member);
	return member;
}

/*
 * Marks the range of a pin whose pool must be guessed. The backend's list lacks the connection,
 * because that is younger than the list, or has ended.
 */
static void mark_for_likely_pools(struct hf_all_homes *homes, uint64_t flow_hash, uint64_t pin)
{
	const uint16_t backend = hf_pin_backend(pin);
	const bool is_open = !hf_pin_is_closed(pin);

	/* No pool that pins all new connections explains this open pin. So it may be an exception
	 * in any of the backend's pools. */
	if (is_open && !may_be_from_pool_that_pins(homes, flow_hash, backend)) {
		mark_for_pools_of_services(homes, flow_hash, backend, UINT32_MAX);
		return;
	}
	/* Otherwise attribute it to the pools that pin all new connections. A pool that skips pins
	 * still pins a sample, for passive health checks, and the data plane marks those ranges
	 * itself. So for such a pool, only renew an existing mark. */
	for (const struct hf_membership *member = hf_memberships_first(homes->memberships, backend);
	     member; member = hf_memberships_next(homes->memberships, member))
		if (homes->modes[member->pool] != HF_POOL_SKIPS_PINS ||
		    (is_open && hf_may_have_pin(homes->pin_ranges, flow_hash, member->pool) &&
		     may_have_chosen(&homes->pool[member->pool], flow_hash, backend)))
			mark_for_pool(homes, flow_hash, member->pool);
}

/* Marks the pin's range for its pool, as far as that can be determined. */
static void mark_range_of_pin(struct hf_all_homes *homes, uint64_t flow_hash, uint64_t pin)
{
	const uint16_t backend = hf_pin_backend(pin);
	const struct hf_agent_state *agent = &homes->agents.by_backend[backend];
	const struct hf_listed_conn *entry;

	/* Mark for all of the backend's pools if there is no complete list, a service is changing
	 * its pool, or there is only one pool anyway. */
	if (!agent->sends_lists || agent->hidden_services || homes->old_services ||
	    !hf_memberships_has_several(homes->memberships, backend)) {
		mark_for_pools_of_services(homes, flow_hash, backend, UINT32_MAX);
		return;
	}
	entry = hf_conn_list_find(&agent->list, flow_hash >> 8)
			?: hf_conn_list_find(&agent->always_pinned_conns, flow_hash >> 8);
	if (entry)
		hf_pin_marks_add_for_conn(homes, entry, backend);
	else
		mark_for_likely_pools(homes, flow_hash, pin);
}

/* Returns whether `pin` is a TCP pin (0 is an empty cell), and any pool has homes. */
static bool may_need_mark(const struct hf_all_homes *homes, uint64_t pin)
{
	return homes->any_pool_has_homes && pin && hf_pin_state(pin) != HF_PIN_UDP &&
	       hf_pin_state(pin) != HF_PIN_UDP_NEW;
}

void hf_pin_marks_add_for_pin(struct hf_all_homes *homes, uint64_t flow_hash, uint64_t pin)
{
	if (may_need_mark(homes, pin) &&
	    classify_pin(homes, flow_hash, hf_pin_backend(pin)) == PIN_IS_EXCEPTION)
		mark_range_of_pin(homes, flow_hash, pin);
}

/* Handles one cell of the flow table for the sweeper: renews the pin's mark, and replicates
 * (exports) the pin to other nodes if that is due. */
void hf_pin_marks_renew_and_export(struct hf_all_homes *homes, struct hf_sharing *sharing,
				   uint32_t bucket, uint32_t index, struct hf_ms now)
{
	const uint64_t pin = hf_pin_read(&sharing->buckets[bucket].pin[index]);
	const struct hf_agent_state *agent = &homes->agents.by_backend[hf_pin_backend(pin)];
	bool can_list_restore_pin = false;

	if (may_need_mark(homes, pin)) {
		const uint64_t flow_hash = hf_pin_flow_hash(pin, bucket, sharing->bucket_count);
		const enum pin_kind kind = classify_pin(homes, flow_hash, hf_pin_backend(pin));

		/* A redundant pin is marked, too, while it is open, so that its packets keep it up
		 * to date. */
		if (kind == PIN_IS_EXCEPTION ||
		    (kind == PIN_IS_REDUNDANT && !hf_pin_is_closed(pin)))
			mark_range_of_pin(homes, flow_hash, pin);
		/* The next list will probably remove a redundant pin, so its export can wait. */
		if (kind == PIN_IS_REDUNDANT && hf_sharing_postpone_export(sharing, bucket, index))
			return;
		can_list_restore_pin = agent->sends_lists && !agent->hidden_services &&
				       all_pools_have_homes(homes, hf_pin_backend(pin));
	}
	/* If this pin is a replica from a node that has left, this node must refresh it from now
	 * on. That is needless if any node can get the pin from the backend's list. */
	if (!can_list_restore_pin)
		hf_sharing_take_over_refresh(sharing, bucket, index);
	/* The backend has stopped sending lists, so pins that came from them are replicated,
	 * too. */
	if (agent->needs_replication)
		hf_sharing_schedule_listed_export(sharing, bucket, index);
	hf_sharing_visit(sharing, bucket, index, now);
}

static uint32_t find_idlest_bit(const uint32_t marks_by_bit[HF_POOL_BITS])
{
	uint32_t best = 0;

	for (uint32_t i = 1; i < HF_POOL_BITS; i++)
		if (marks_by_bit[i] < marks_by_bit[best])
			best = i;
	return best;
}

/* Starts to move the pool to the least used bit, if other pools set its bit too often, and the move
 * would at least halve that. `marks_by_bit` counts the marks of all pools. */
static void rebalance_pool_bit(struct hf_all_homes *homes, uint16_t pool,
			       uint32_t marks_by_bit[HF_POOL_BITS])
{
	struct hf_pool_pin_marks *pool_marks = &homes->pin_marks[pool];
	const uint32_t own_bit = hf_pool_bit_number(homes->pin_ranges, pool);
	const uint32_t foreign_marks = marks_by_bit[own_bit] - pool_marks->mark_count;
	const uint32_t best = find_idlest_bit(marks_by_bit);

	if (foreign_marks < MAX_FOREIGN_MARKS || marks_by_bit[best] >= foreign_marks / 2)
		return;
	pool_marks->next_bit = 1U << best;
	marks_by_bit[own_bit] -= pool_marks->mark_count;
	marks_by_bit[best] += pool_marks->mark_count;
}

/* Ends a cycle of the sweeper: expires old marks, completes the moves of pools to other bits, and
 * starts new moves. */
void hf_pin_marks_end_cycle(struct hf_all_homes *homes)
{
	uint32_t marks_by_bit[HF_POOL_BITS] = { 0 };

	hf_age_pin_ranges(homes->pin_ranges);
	for (uint32_t id = 0; id < homes->pool_end; id++) {
		struct hf_pool_pin_marks *pool_marks = &homes->pin_marks[id];

		if (pool_marks->next_bit)
			hf_set_pool_bit(homes->pin_ranges, id, pool_marks->next_bit);
		pool_marks->next_bit = 0;
		marks_by_bit[hf_pool_bit_number(homes->pin_ranges, id)] += pool_marks->mark_count;
	}
	for (uint32_t id = 0; id < homes->pool_end; id++) {
		if (homes->pool[id].has_any_home)
			rebalance_pool_bit(homes, id, marks_by_bit);
		homes->pin_marks[id].mark_count = 0;
	}
}
