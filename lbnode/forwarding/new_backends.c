// SPDX-License-Identifier: BSD-2-Clause
/*
 * Handles backends that only some nodes have: while a change spreads through the cluster, and
 * during a canary (a change that only some nodes get). Any node may receive the packets of any
 * flow, but can send them only to backends that it knows.
 *
 * So a node publishes such a backend in the key-value (KV) store that nodes share by gossip. The
 * other nodes add it as draining: it keeps its flows, but gets no new ones from them. The KV entry
 * is therefore a struct hf_drain, with `still_serves` set.
 *
 * A membership (one backend in one pool) is new while its `new_since` is not 0. New TCP connections
 * avoid a new backend, until all nodes have the same Maglev table, or the KV entry has had time to
 * reach them.
 *
 * The change may also have given a service another pool. So an entry lists its pool's services, and
 * each other node also adds the backend to the pools that it uses for these services.
 */
#include "lbnode/bpf/maps/backend_entry.h"
#include "lbnode/bpf/maps/service_table.h"
#include "lbnode/forwarding/pool_kv.h"
#include "lbnode/forwarding/pools_internal.h"

/* A KV entry is renewed when half of its lifetime is left. */
#define ENTRY_LIFETIME_MS 120000

/* A backend is published only while the KV store has fewer entries than this. Real drains may use
 * the full limit, so they have priority. New backends come next, and then those that were there
 * before. */
#define STORE_LIMIT_FOR_NEW	    (HF_POOL_KV_ENTRIES_MAX / 2)
#define STORE_LIMIT_FOR_ESTABLISHED (HF_POOL_KV_ENTRIES_MAX / 4)

enum novelty { NOVELTY_UNKNOWN, NOVELTY_OLD, NOVELTY_NEW };

static enum novelty find_novelty(const struct hf_pools *p, uint16_t pool, uint16_t backend)
{
	const struct hf_membership *member = hf_memberships_find(&p->memberships, pool, backend);

	if (!p->has_peers || backend == HF_NO_BACKEND)
		return NOVELTY_OLD;
	return member && !hf_membership_has_left(member) && !member->new_since.ms ? NOVELTY_OLD
										  : NOVELTY_NEW;
}

/* Sets HF_SLOT_NEW_BACKEND in the slots (Maglev buckets) whose backend other nodes may not know
 * yet, and clears it in the rest. */
void hf_pools_mark_new_backends(const struct hf_pools *p, uint16_t pool, struct hf_slot *slots)
{
	uint8_t novelty[HF_MAX_BACKENDS] = { NOVELTY_UNKNOWN };
	struct hf_slot *const end = slots + p->pool[pool].size;

	for (struct hf_slot *slot = slots; slot < end; slot++) {
		if (novelty[slot->backend] == NOVELTY_UNKNOWN)
			novelty[slot->backend] = find_novelty(p, pool, slot->backend);
		if (novelty[slot->backend] == NOVELTY_NEW)
			slot->flags |= HF_SLOT_NEW_BACKEND;
		else if (slot->flags & HF_SLOT_NEW_BACKEND)
			slot->flags &= ~HF_SLOT_NEW_BACKEND;
	}
}

/* Stores each pool's first few stateful services, for its KV entries. A cell with protocol 0 is
 * empty. */
void hf_pools_collect_services(struct hf_pools *p)
{
	const struct hf_service *cells = p->services->cell;

	for (uint32_t id = 0; id < p->homes->pool_end; id++)
		p->pool[id].services.count = 0;
	for (const struct hf_service *s = cells; s < cells + HF_SERVICE_CELLS; s++) {
		struct hf_pool_services *services = &p->pool[s->pool].services;

		if (s->protocol && !s->is_stateless && services->count < HF_DRAIN_SERVICES_MAX)
			services->all[services->count++] = *s;
	}
}

static void publish_backend(const struct hf_pools *p, const struct hf_membership *member,
			    uint32_t store_limit, const struct hf_kv_access *kv,
			    uint32_t *published_count)
{
	struct hf_drain drain;

	if (!hf_membership_is_in_use(member) || !p->pool[member->pool].services.count ||
	    *published_count >= HF_PUBLISH_BATCH_MAX || hf_kv_count(kv->store) >= store_limit)
		return;
	drain = hf_pools_describe_member(p, member);
	drain.still_serves = true;
	drain.is_down = member->state == HF_IN_POOL_DOWN;
	drain.services = p->pool[member->pool].services;
	*published_count += hf_publish_drain(&drain, HF_MS(kv->now.ms + ENTRY_LIFETIME_MS), kv);
}

/* Publishes the new backends, and ends their new state once the other nodes should know them.
 * `is_cut_off`: KV entries can't leave this node now, so that wait starts again. */
void hf_pools_publish_new_backends(struct hf_pools *p, bool is_cut_off,
				   const struct hf_kv_access *kv)
{
	bool has_changed[HF_MAX_POOLS] = { false };
	uint32_t published_count = 0;

	if (!p->memberships.has_new)
		return;
	p->memberships.has_new = false;
	for (uint32_t i = 1; i <= p->memberships.count; i++) {
		struct hf_membership *member = &p->memberships.all[i];
		const bool do_all_know = !p->has_peers || !hf_pools_differ(p, member->pool);

		if (!member->new_since.ms)
			continue;
		if (is_cut_off)
			member->new_since = kv->now;
		if (!do_all_know)
			publish_backend(p, member, STORE_LIMIT_FOR_NEW, kv, &published_count);
		/* The backend stops being new when all nodes have it, or its entry has had time to
		 * reach them. */
		if (do_all_know || kv->now.ms - member->new_since.ms >= HF_CHANGE_PROPAGATION_MS) {
			member->new_since.ms = 0;
			has_changed[member->pool] = true;
		} else {
			p->memberships.has_new = true;
		}
	}
	for (uint32_t id = 0; id < p->homes->pool_end; id++)
		if (has_changed[id] && p->pool[id].slots)
			hf_pools_mark_new_backends(p, id, p->pool[id].slots);
}

static bool does_any_pool_differ(const struct hf_pools *p)
{
	uint32_t id = 0;

	while (id < p->homes->pool_end && !hf_pools_differ(p, id))
		id++;
	return id < p->homes->pool_end;
}

/* Publishes all backends of pools whose tables have differed between nodes for a while, since no
 * node knows which backends the others lack. */
void hf_pools_publish_all_backends(const struct hf_pools *p, const struct hf_kv_access *kv)
{
	uint32_t published_count = 0;

	if (!does_any_pool_differ(p))
		return;
	for (uint32_t i = 1; i <= p->memberships.count; i++) {
		const struct hf_membership *member = &p->memberships.all[i];

		if (hf_disagreement_is_lasting(&p->pool[member->pool].disagreement, kv->now))
			publish_backend(p, member, STORE_LIMIT_FOR_ESTABLISHED, kv,
					&published_count);
	}
}

/* Returns whether this node's own plan has the backend in the pool, even if with another
 * encapsulation. */
static bool is_in_plan(const struct hf_pools *p, uint16_t pool, const struct hf_backend *entry)
{
	const struct hf_address address = hf_backend_entry_address(entry);
	const uint16_t id =
		hf_backends_id(p->backends, entry->identity)
			?: hf_backends_find_by_address(p->backends, &address,
						       hf_backend_entry_encapsulation(entry),
						       ntohs(entry->gue_port));
	const struct hf_membership *member = hf_memberships_find(&p->memberships, pool, id);

	return member && member->is_in_plan;
}

/* Adds another node's backend to the pool as draining, or prolongs its drain. Returns whether the
 * data plane must be updated. */
static bool learn_for_pool(struct hf_pools *p, struct hf_backends *backends, uint16_t pool,
			   const struct hf_drain *drain, struct hf_ms now, struct hf_ms until)
{
	struct hf_membership member = { pool, .state = HF_IN_POOL_DRAINING, .drain_end = until,
					.is_down_elsewhere = drain->is_down, .new_since = now };

	if (!p->pool[pool].services.count || !hf_pools_differ(p, pool) ||
	    is_in_plan(p, pool, &drain->backend))
		return false;
	member.backend = hf_backends_add_draining(backends, &drain->backend, now, until);
	if (!member.backend)
		return false;
	backends->info[member.backend].drain_until = until;
	return hf_memberships_extend_drain(&p->memberships, &member);
}

/* Adds another node's backend to the pool that its KV entry names, and to this node's pools for the
 * entry's services. Returns whether the data plane must be updated. */
static bool learn_backend(struct hf_pools *p, struct hf_backends *backends,
			  const struct hf_drain *drain, struct hf_ms now, struct hf_ms until)
{
	const int named_pool = hf_pools_find_by_hash(p, drain->pool_hash);
	bool has_changed =
		named_pool >= 0 && learn_for_pool(p, backends, named_pool, drain, now, until);

	for (uint32_t i = 0; i < drain->services.count; i++) {
		const struct hf_service *s = &drain->services.all[i];
		const struct hf_service *own_service = hf_service_find_by_destination(
			p->services, s->address, s->family, s->port, s->protocol);

		if (own_service && own_service->pool != named_pool)
			has_changed |=
				learn_for_pool(p, backends, own_service->pool, drain, now, until);
	}
	return has_changed;
}

/* Adds the backends that only other nodes use as draining, or prolongs their drains by `drain_ms`.
 * Returns the number of changes that the data plane needs. */
uint32_t hf_pools_learn_remote_backends(struct hf_pools *p, struct hf_backends *backends,
					uint32_t drain_ms, const struct hf_kv_access *kv)
{
	const bool do_tables_differ = p->services && does_any_pool_differ(p);
	const struct hf_ms until = HF_MS(kv->now.ms + drain_ms);
	const struct hf_kv_entry *entry;
	struct hf_drain drain;
	uint64_t cursor = 0;
	uint32_t count = 0;

	while (do_tables_differ && (entry = hf_next_drain_entry(kv, &cursor, &drain)))
		if (drain.still_serves && entry->author != kv->self_id)
			count += learn_backend(p, backends, &drain, kv->now, until);
	count += hf_memberships_expire_down_elsewhere(&p->memberships, until);
	/* Make homes/core/ recompute which backends may have each pool's connections. */
	p->homes->agents.change_count += count > 0;
	return count;
}
