// SPDX-License-Identifier: BSD-2-Clause
/*
 * Turns the list of TCP connections that a backend's agent, lbhost, sends into pins (flow table
 * entries). No I/O.
 *
 * A packet without a pin goes to the home of its Maglev slot. So a connection needs a pin unless
 * its backend is that home and also the slot's choice (`slot->backend`, which gets new flows).
 *
 * hf_list_import_add() classifies and stores each connection as it is read. hf_list_import_finish()
 * then offers each to the flow table's arbiter, which adds, corrects or removes its pin. So an
 * incomplete list changes nothing. A quota limits how many pins one list can create, so that one
 * backend can't fill the table.
 *
 * Stored entries are packed: `flow_hash` is shifted right by 8, and `packed_offer` is the kind of
 * offer minus HF_OFFER_EXCEPTION.
 */
#include "lbnode/homes/core/list_import.h"

#include <errno.h>

#include "lbnode/bpf/maps/client_pin.h"
#include "lbnode/bpf/maps/service_table.h"
#include "lib/base/array.h"
#include "lib/packet/flow_hash.h"

/* The tuples that are kept of all backends together, and of one that is watched. */
#define TUPLES_MAX	   524288
#define WATCHED_TUPLES_MAX 262144

/* Returns whether the pool uses homes, or may have to: `old_services`, the previous service table,
 * is set while a service changes its pool. Lists also keep sticky clients active. */
static bool pool_needs_lists(const struct hf_all_homes *homes, uint16_t pool)
{
	return homes->old_services || homes->pool[pool].has_any_home ||
	       homes->pool[pool].can_have_homes || homes->pool[pool].client_tag;
}

/* Returns whether the backend is in pools, and none of them uses homes. */
static bool needs_no_connections(const struct hf_all_homes *homes, uint16_t backend)
{
	const struct hf_membership *member = hf_memberships_first(homes->memberships, backend);
	bool needs_none = member;

	for (; member; member = hf_memberships_next(homes->memberships, member))
		needs_none &= !pool_needs_lists(homes, member->pool);
	return needs_none;
}

/* Starts an import if the backend's list or a port check is due, and returns whether one is. */
bool hf_list_import_start(struct hf_list_import *import, uint16_t backend, struct hf_ms now)
{
	struct hf_all_homes *homes = import->homes;
	const struct hf_agent_state *agent = &homes->agents.by_backend[backend];
	const bool is_watched = now.ms < agent->watched_until.ms;
	struct hf_conn_list_request request;
	const bool is_list_due = hf_agents_start_fetch(&homes->agents, backend, &request, now);

	if (!is_list_due && !hf_agents_start_port_check(&homes->agents, backend, &request))
		return false;
	/* Without connections, the list only shows which services' sockets lbhost can see; those in
	 * a container are hidden from it. */
	request.only_services |= needs_no_connections(homes, backend) && !is_watched &&
				 now.ms >= agent->needs_lists_until.ms;
	*import = (struct hf_list_import){
		homes,
		import->sharing,
		import->sweeper,
		backend,
		request,
		.is_port_check = !is_list_due,
		.result.removed_vips.generation = homes->removed_vips.generation,
		.list = { .as_of = now, .ticket = request.ticket },
		.tuples_max = is_watched ? WATCHED_TUPLES_MAX
					 : TUPLES_MAX / (homes->memberships->count + 1),
		.pools_generation = agent->stability.generation,
		.quota = hf_sweeper_list_quota(import->sweeper, backend)
	};
	return true;
}

static void add_service_visibility(struct hf_list_import *import, const struct hf_service *s,
				   uint32_t sockets)
{
	if (sockets & HF_SOCKETS_VISIBLE && !s->is_draining)
		import->visible_service_ids[s->id / 64] |= 1ULL << s->id % 64;
	if (sockets & HF_SOCKETS_HIDDEN)
		import->result.hidden_services |= hf_service_bit(s->id);
	if (sockets == (HF_SOCKETS_VISIBLE | HF_SOCKETS_HIDDEN))
		import->result.partly_hidden_services |= hf_service_bit(s->id);
}

/* Returns which kind of pin the connection needs. `is_remapped`: its service has changed its pool,
 * and the backend is the home of its slot in the old pool. */
static enum hf_offer_kind classify_connection(const struct hf_list_import *import, uint16_t pool,
					      const struct hf_slot *slot, bool is_remapped)
{
	const struct hf_all_homes *homes = import->homes;

	/* Without homes, nodes rely on pins alone, so the pin must be replicated to them. */
	if (!homes->pool[pool].can_have_homes || (is_remapped && !slot->home))
		return HF_OFFER_TO_EXPORT;
	/* The slot leads to another backend. A remapped connection always gets a pin, since its old
	 * pool is about to go, and the new slot's home could change again. */
	if (import->backend != slot->backend || is_remapped)
		return HF_OFFER_EXCEPTION;
	/* AT_HOME removes the pin. AT_CHOICE leaves it, since the pool is still changing. */
	return import->backend == slot->home && homes->modes[pool] == HF_POOL_SKIPS_PINS
		       ? HF_OFFER_AT_HOME
		       : HF_OFFER_AT_CHOICE;
}

/* Adds the connection to the list that is being built. `home` is its slot's home. Returns false if
 * the quota or the memory is exhausted. */
static bool store_connection(struct hf_list_import *import, struct hf_listed_conn entry,
			     uint16_t home)
{
	const enum hf_offer_kind kind = HF_OFFER_EXCEPTION + entry.packed_offer;
	const bool needs_pin = kind == HF_OFFER_EXCEPTION || kind == HF_OFFER_TO_EXPORT;
	const uint32_t old_count = import->list.count;

	/* Skip a stale connection: its client has since opened one with the same ports at the
	 * slot's home. */
	if (home != import->backend && import->homes->agents.by_backend[home].return_support &&
	    hf_conn_list_compare(&import->list, &entry,
				 &import->homes->agents.by_backend[home].list) ==
		    HF_PINNED_LIST_NEWER)
		return ++import->quota_used <= import->quota;
	/* A connection that needs no pin uses no quota, but is stored since it may need one later.
	 * Beyond a quota's worth of these, only count it. */
	if (!needs_pin && import->list.count >= import->quota + import->quota_used) {
		import->result.unpinned++;
		return true;
	}
	if (!hf_conn_list_add(&import->list, entry))
		return false;
	/* A duplicate counts, too, so that a list can't be endless. */
	import->quota_used += needs_pin || import->list.count == old_count;
	return import->quota_used <= import->quota;
}

/* Stores a connection of a pool without homes, if it has a pin. A pin does not store its pool, so
 * pin_marks.c needs the entry to tell which one it belongs to. It also keeps the connection from
 * being counted twice. */
static void store_always_pinned(struct hf_list_import *import, struct hf_listed_conn entry)
{
	if (hf_sharing_lookup_pin(import->sharing, (uint64_t)entry.flow_hash << 8))
		hf_conn_list_add(&import->always_pinned_conns, entry);
}

/* An open connection keeps its sticky client active, even without packets. */
static void touch_client(const struct hf_list_import *import, const struct hf_service *s,
			 const struct hf_packet *flow)
{
	const uint32_t tag = import->homes->pool[s->pool].client_tag;

	if (tag)
		hf_sharing_touch_client(import->sharing,
					hf_client_key(hf_slot_hash(hf_client_affinity_hash(
							      flow->source, s->client_bits,
							      import->homes->flow_key)),
						      tag));
}

/* Classifies and stores one connection of the service `s`. Returns false if the quota or the memory
 * is exhausted. */
static bool add_connection(struct hf_list_import *import, const struct hf_service *s,
			   const struct hf_conn_list_entry *reported)
{
	const struct hf_all_homes *homes = import->homes;
	const uint64_t flow_hash = hf_flow_hash(&reported->flow, homes->flow_key);
	const struct hf_slot *slot = hf_all_homes_slot(homes, s, &reported->flow, flow_hash),
			     *old_slot = NULL;
	struct hf_listed_conn entry = { flow_hash >> 8, hf_service_bit_number(s),
					.idle_ms = reported->value };
	uint16_t old_home;

	if (homes->old_services)
		old_slot = hf_all_homes_slot(homes,
					     hf_service_find(homes->old_services, &reported->flow),
					     &reported->flow, flow_hash);
	old_home = old_slot ? old_slot->home : HF_NO_BACKEND;
	/* Ignore the connection if this node has no reason to send the service's flows to the
	 * backend. */
	if (!slot || (import->backend != slot->home && import->backend != old_home &&
		      !hf_all_homes_may_serve_pool(homes, s->pool, import->backend)))
		return true;
	import->result.connections++;
	touch_client(import, s, &reported->flow);
	hf_listed_drains_add(&import->result.drains, s,
			     hf_memberships_find(homes->memberships, s->pool, import->backend));
	if (import->backend != old_home && !homes->pool[s->pool].has_any_home &&
	    !homes->pool[s->pool].can_have_homes) {
		store_always_pinned(import, entry);
		return true;
	}
	entry.packed_offer = classify_connection(import, s->pool, slot,
						 import->backend == old_home && old_slot != slot) -
			     HF_OFFER_EXCEPTION;
	return store_connection(import, entry, slot->home);
}

static void store_tuple(struct hf_list_import *import, const struct hf_service *s,
			const struct hf_packet *flow)
{
	struct hf_conn_tuples *tuples = &import->tuples;

	if (tuples->count < import->tuples_max && HF_ARRAY_RESERVE(tuples->all, tuples->count + 1))
		tuples->all[tuples->count++] = hf_tuple_of(flow, s->pool);
}

/* Adds one entry: the list's age, its CPU cost, a service's visibility, or a connection.
 * `reported->value` depends on the kind. Returns false if the quota or the memory is exhausted. */
bool hf_list_import_add(struct hf_list_import *import, const struct hf_conn_list_entry *reported)
{
	const struct hf_service *s;

	/* lbhost may have answered from its cache. Backdate the list, but by no more than the
	 * request allowed. */
	if (import->result.entries++ == 0 && reported->kind == HF_CONN_ENTRY_AGE)
		import->list.as_of.ms -= reported->value < import->request.max_age.ms ? reported->value
			: import->request.max_age.ms;
	if (reported->kind == HF_CONN_ENTRY_COST)
		import->result.cost_ms = reported->value;
	if (reported->kind == HF_CONN_ENTRY_AGE || reported->kind == HF_CONN_ENTRY_COST)
		return true;
	hf_removed_vips_add_entry(&import->homes->removed_vips, reported,
				  &import->result.removed_vips);
	s = hf_service_find(import->homes->services, &reported->flow);
	if (!s || !hf_is_stateful_tcp(s))
		return true;
	if (reported->kind != HF_CONN_ENTRY_SERVICE) {
		store_tuple(import, s, &reported->flow);
		return add_connection(import, s, reported);
	}
	/* Visible sockets count even if the backend is not in the service's pool. The machine may
	 * be in that pool under another address, and a replicated pin may then lead here. lbhost
	 * can tell whether it has that connection, too. */
	if (reported->value == HF_SOCKETS_VISIBLE ||
	    hf_all_homes_may_serve_pool(import->homes, s->pool, import->backend))
		add_service_visibility(import, s, reported->value);
	return true;
}

/* Returns whether the lists refute a record (another node's pin) from the time `as_of`, which says
 * that a connection is on `other`. They do if `pinned` lists the connection, and a later list of
 * `other` lacks it, or has only an older one with the same ports. */
bool hf_lists_refute_record(const struct hf_agent_state *pinned, const struct hf_agent_state *other,
			    uint64_t flow_hash, struct hf_ms as_of)
{
	const struct hf_listed_conn *entry = hf_conn_list_find(&pinned->list, flow_hash >> 8);
	enum hf_pinned_list other_result;

	if (!entry || entry->packed_offer == HF_OFFER_MISSING_ONCE - HF_OFFER_EXCEPTION ||
	    (!other->sends_lists && !other->list_error) || other->has_hidden_sockets ||
	    other->list.as_of.ms <= as_of.ms)
		return false;
	other_result = hf_conn_list_compare(&pinned->list, entry, &other->list);
	return other_result == HF_PINNED_LIST_LACKS || other_result == HF_PINNED_LIST_OLDER;
}

/* Returns whether the latest connection with the entry's ports began after `list` was made. */
static bool has_started_after(const struct hf_list_import *import,
			      const struct hf_listed_conn *entry, const struct hf_conn_list *list)
{
	return hf_has_begun_since(&import->sharing->start_times, (uint64_t)entry->flow_hash << 8,
				  list->as_of);
}

/* Returns whether the backend sends lists, but its last one predates the last change of the entry's
 * pool. If the backend is not in that pool, the changes of all its pools count. */
static bool is_list_stale(const struct hf_all_homes *homes, uint16_t backend,
			  const struct hf_listed_conn *entry)
{
	const struct hf_membership *member = hf_memberships_first(homes->memberships, backend);
	bool is_member = false, is_up_to_date = true;

	for (; member; member = hf_memberships_next(homes->memberships, member)) {
		const struct hf_pool_homes *pool = &homes->pool[member->pool];

		if (!(pool->service_bits >> entry->service_bit_number & 1))
			continue;
		is_member = true;
		is_up_to_date &= pool->is_stable &&
				 hf_agents_has_list_since(&homes->agents, backend, pool->stable_at);
	}
	return hf_agents_is_list_stale(&homes->agents, backend) &&
	       (homes->old_services || !is_member || !is_up_to_date);
}

/* Returns what the last list of `pinned_backend`, to which the flow is pinned, says about an entry
 * of another backend's list. */
static enum hf_pinned_list compare_with_pinned_backend(const struct hf_list_import *import,
						       uint16_t pinned_backend,
						       const struct hf_conn_list *list,
						       const struct hf_listed_conn *entry)
{
	const struct hf_agent_state *pinned_agent =
		&import->homes->agents.by_backend[pinned_backend];
	const enum hf_pinned_list result = hf_conn_list_compare(list, entry, &pinned_agent->list);

	/* A list says nothing about a connection that is younger than it. */
	if (result != HF_PINNED_LIST_NEWER && has_started_after(import, entry, &pinned_agent->list))
		return HF_PINNED_LIST_UNKNOWN;
	/* A list that lacks the connection proves nothing if it may be incomplete. Nor does it if
	 * it predates the last change of the pool, since the connection may be younger. */
	if (result == HF_PINNED_LIST_LACKS &&
	    !(pinned_agent->sends_lists &&
	      pinned_agent->ever_visible_services >> entry->service_bit_number & 1 &&
	      !pinned_agent->has_unlistable_conns &&
	      !is_list_stale(import->homes, pinned_backend, entry)))
		return HF_PINNED_LIST_UNKNOWN;
	return result;
}

/* Offers the arbiter a pin for an entry of the backend's `list`. Returns the backend to which the
 * flow is pinned afterwards. */
static uint16_t offer_pin(const struct hf_list_import *import, uint16_t backend,
			  const struct hf_conn_list *list, const struct hf_listed_conn *entry,
			  enum hf_offer_kind kind)
{
	struct hf_offer offer = { kind, (uint64_t)entry->flow_hash << 8, backend,
				  HF_PIN_ESTABLISHED, HF_PINNED_LIST_UNKNOWN };
	const uint16_t pinned_backend =
		hf_pin_backend(hf_sharing_lookup_pin(import->sharing, offer.flow_hash));

	if (pinned_backend && pinned_backend != backend)
		offer.pinned_list =
			compare_with_pinned_backend(import, pinned_backend, list, entry);
	/* If the offer made no pin, it may still have removed one, so look again. */
	if (!hf_sharing_offer(import->sharing, &offer))
		return pinned_backend ? hf_pin_backend(hf_sharing_lookup_pin(import->sharing,
									     offer.flow_hash))
				      : pinned_backend;
	hf_pin_marks_add_for_conn(import->homes, entry, backend);
	import->sharing->counters[HF_SHARING_FLOWS_LISTED] += !pinned_backend;
	hf_sweeper_count_added(import->sweeper, !pinned_backend);
	return backend;
}

/* Offers each connection of the new list, and records in `result` whether all that need a pin have
 * got one. */
static void offer_all_listed(struct hf_list_import *import)
{
	for (const struct hf_listed_conn *e = import->list.cell;
	     e < import->list.cell + import->list.size; e++) {
		enum hf_offer_kind kind = HF_OFFER_EXCEPTION + e->packed_offer;
		uint16_t pinned_backend;

		if (!e->flow_hash)
			continue;
		/* A pool has changed since the connection was classified, so don't remove its
		 * pin. */
		if (kind == HF_OFFER_AT_HOME &&
		    import->pools_generation !=
			    import->homes->agents.by_backend[import->backend].stability.generation)
			kind = HF_OFFER_AT_CHOICE;
		pinned_backend = offer_pin(import, import->backend, &import->list, e, kind);
		import->result.unpinned += !pinned_backend;
		if (kind == HF_OFFER_EXCEPTION || kind == HF_OFFER_TO_EXPORT) {
			/* The connection lacks its pin if it has none, or if it is pinned to
			 * another backend whose list is too old to decide between them. */
			import->result.lacks_pin |=
				!pinned_backend ||
				(pinned_backend != import->backend &&
				 is_list_stale(import->homes, pinned_backend, e));
			import->result.has_conflict |= pinned_backend != import->backend;
		}
	}
}

/* Handles the connections that are pinned to this backend, and that `old_list` had but the new list
 * lacks. One list may miss a live connection. So it is carried over as HF_OFFER_MISSING_ONCE, and
 * counts as ended only if the next list lacks it, too. */
static void offer_missing(struct hf_list_import *import, const struct hf_conn_list *old_list)
{
	for (const struct hf_listed_conn *e = old_list->cell; e < old_list->cell + old_list->size;
	     e++) {
		struct hf_listed_conn missing = *e;

		if (!e->flow_hash || hf_conn_list_find(&import->list, e->flow_hash) ||
		    hf_pin_backend(hf_sharing_lookup_pin(
			    import->sharing, (uint64_t)e->flow_hash << 8)) != import->backend)
			continue;
		missing.packed_offer = HF_OFFER_MISSING_ONCE - HF_OFFER_EXCEPTION;
		/* Another ticket means that lbhost has restarted, and may just not see the
		 * connection. It then keeps its pin, as it does if no connections were
		 * requested. */
		if (old_list->ticket != import->list.ticket || import->request.only_services)
			offer_pin(import, import->backend, old_list, e, HF_OFFER_TO_EXPORT);
		else if (e->packed_offer == missing.packed_offer &&
			 !has_started_after(import, e, old_list))
			offer_pin(import, import->backend, old_list, e, HF_OFFER_MISSING_TWICE);
		else if (offer_pin(import, import->backend, old_list, e, HF_OFFER_MISSING_ONCE))
			hf_conn_list_add(&import->list, missing);
	}
}

/* Returns a bitmap of the visible services, by hf_service_bit(). Several services may share a bit,
 * which is set only if all of them that use this backend are visible. */
static uint32_t find_visible_bits(const struct hf_list_import *import)
{
	uint32_t any_visible = 0, any_not_visible = 0;

	for (uint32_t id = 0; id < HF_MAX_SERVICES; id++) {
		const uint16_t pool = import->homes->pool_plus_1_by_service[id];

		if (import->visible_service_ids[id / 64] >> id % 64 & 1)
			any_visible |= hf_service_bit(id);
		else if (pool &&
			 hf_all_homes_may_serve_pool(import->homes, pool - 1, import->backend))
			any_not_visible |= hf_service_bit(id);
	}
	return any_visible & ~any_not_visible;
}

/* Makes the backend's pools recompute their homes, since the backend can be a home from now on. */
static void invalidate_pools(struct hf_all_homes *homes, uint16_t backend)
{
	for (const struct hf_membership *member = hf_memberships_first(homes->memberships, backend);
	     member; member = hf_memberships_next(homes->memberships, member))
		homes->pool[member->pool].are_homes_current = false;
}

/* Ends the import. If the list is complete (`error` is 0), updates the pins, and keeps it as the
 * backend's last list. */
void hf_list_import_finish(struct hf_list_import *import, int error, struct hf_ms now)
{
	struct hf_agents *agents = &import->homes->agents;
	struct hf_agent_state *agent = &agents->by_backend[import->backend];
	const bool had_sent_list = agent->has_ever_sent_list;

	if (!error && !hf_agents_is_same_process(agents, import->backend, &import->request))
		error = -ESTALE;
	if (!error && import->quota_used > hf_sweeper_list_quota(import->sweeper, import->backend))
		error = -EDQUOT;
	if (!error && !import->is_port_check) {
		offer_all_listed(import);
		offer_missing(import, &agent->list);
		import->result.visible_services = find_visible_bits(import);
		hf_agent_free_lists(agent);
		agent->list = import->list;
		agent->always_pinned_conns = import->always_pinned_conns;
		agent->tuples = import->tuples;
		import->list.cell = import->always_pinned_conns.cell = NULL;
	} else {
		free(import->tuples.all);
	}
	import->tuples = (struct hf_conn_tuples){ .count = 0 };
	hf_conn_list_free(&import->list);
	hf_conn_list_free(&import->always_pinned_conns);
	import->result.error = error;
	if (!error && import->is_port_check)
		hf_agents_on_port_check_passed(agents, import->backend);
	else
		hf_agents_on_fetch_done(agents, import->backend, &import->request, &import->result,
					now);
	if (agent->has_ever_sent_list && !had_sent_list)
		invalidate_pools(import->homes, import->backend);
}

/* If the backend has just stopped sending lists, turns its last list into pins that are replicated
 * to other nodes, within the quota. */
void hf_list_import_replicate_last_list(const struct hf_list_import *import, uint16_t backend,
					struct hf_ms now)
{
	struct hf_agent_state *agent = &import->homes->agents.by_backend[backend];
	uint32_t quota;

	if (!hf_agents_start_replication(&import->homes->agents, backend, now))
		return;
	quota = hf_sweeper_list_quota(import->sweeper, backend);
	for (const struct hf_listed_conn *e = agent->list.cell;
	     e < agent->list.cell + agent->list.size; e++) {
		const bool has_pin =
			e->flow_hash &&
			hf_sharing_lookup_pin(import->sharing, (uint64_t)e->flow_hash << 8);

		if (!e->flow_hash ||
		    e->packed_offer == HF_OFFER_MISSING_ONCE - HF_OFFER_EXCEPTION ||
		    (!has_pin && !quota))
			continue;
		if (offer_pin(import, backend, &agent->list, e, HF_OFFER_TO_EXPORT) && !has_pin) {
			quota--;
			agent->unpinned -= agent->unpinned > 0;
		}
	}
}
