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
 * A membership (one backend in one pool) is new while its `new_since` is not 0: until all nodes
 * have the same Maglev table, or the KV entry has had time to reach them.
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

/* A backend is published only while the KV store has fewer drains than this. Real drains may use
 * the full limit, so they have priority. New backends come next, and then those that were there
 * before. */
#define STORE_LIMIT_FOR_NEW	    (HF_POOL_KV_ENTRIES_MAX / 2)
#define STORE_LIMIT_FOR_ESTABLISHED (HF_POOL_KV_ENTRIES_MAX / 4)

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
	    *published_count >= HF_PUBLISH_BATCH_MAX ||
	    hf_kv_count_kind(kv->store, HF_KV_DRAIN) >= store_limit)
		return;
	drain = hf_pools_describe_member(p, member);
	drain.still_serves = true;
	drain.is_down = member->state == HF_IN_POOL_DOWN;
	drain.services = p->pool[member->pool].services;
	*published_count += hf_publish_drain(&drain, HF_MS(kv->now.ms + ENTRY_LIFETIME_MS), kv);
}

bool hf_pools_publish_new_backends(struct hf_pools *p, bool is_cut_off,
				   const struct hf_kv_access *kv)
{
	struct hf_memberships *m = &p->memberships;
	const bool was_cut_off = m->is_cut_off;
	uint32_t published_count = 0;

	m->is_cut_off = is_cut_off;
	if (!m->has_new)
		return false;
	m->has_new = false;
	for (struct hf_membership *member = m->all + 1; member <= m->all + m->count; member++) {
		if (!member->new_since.ms)
			continue;
		if (m->is_cut_off)
			member->new_since = kv->now;
		else if (!p->has_peers || !hf_pools_differ(p, member->pool) ||
			 kv->now.ms - member->new_since.ms >= HF_CHANGE_PROPAGATION_MS)
			member->new_since.ms = 0;
		if (!member->new_since.ms)
			continue;
		publish_backend(p, member, STORE_LIMIT_FOR_NEW, kv, &published_count);
		m->has_new = true;
	}
	return was_cut_off && !m->is_cut_off;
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
					.is_down_elsewhere = drain->is_down,
					.is_used_elsewhere = true };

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
