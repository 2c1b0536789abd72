// SPDX-License-Identifier: BSD-2-Clause
/*
 * Tracks **memberships**: each backend's state in each pool that it is or was in. No I/O.
 *
 * The flows of a backend that has left a pool should continue. So hf_memberships_apply() builds the
 * memberships from the **plan**, the snapshot of the pools' current backends, and then carries over
 * the old ones that the plan lacks. These drain (HF_IN_POOL_DRAINING), and are remembered for a
 * while after that (HF_IN_POOL_REMOVED).
 *
 * The data plane finds a flow's pool through its service. So memberships are carried over into the
 * pool's **successors**: the pools that now have its services, which normally is just the pool
 * itself.
 */
#include "lbnode/plan/core/memberships.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "lbnode/plan/core/plan.h"
#include "lib/base/array.h"
#include "lib/base/mix.h"

/* How long a pool remembers a backend after its drain. If it did so for ever, pods that move would
 * in time make every Kubernetes worker a past member of every pool. */
#define RETENTION_MS 3600000

/* Each backend's memberships are a linked list in all[]. Index 0 is unused, and ends a list. */
const struct hf_membership *hf_memberships_first(const struct hf_memberships *m, uint16_t backend)
{
	return m->first[backend] ? &m->all[m->first[backend]] : NULL;
}

const struct hf_membership *hf_memberships_next(const struct hf_memberships *m,
						const struct hf_membership *membership)
{
	return membership->next ? &m->all[membership->next] : NULL;
}

static unsigned long hash_membership(const void *key, unsigned long seed)
{
	const struct hf_membership *membership = key;

	return hf_hash_mix64(seed ^ ((uint32_t)membership->pool << 16 | membership->backend));
}

static bool is_same_membership(const void *stored, const void *wanted)
{
	const struct hf_membership *a = stored, *b = wanted;

	return a->pool == b->pool && a->backend == b->backend;
}

static const struct hf_key_type membership_keys = { hash_membership, is_same_membership };

const struct hf_membership *hf_memberships_find(const struct hf_memberships *m, uint16_t pool,
						uint16_t backend)
{
	const struct hf_membership wanted = { .pool = pool, .backend = backend };

	return m->first[backend] ? hf_hash_find(&m->index, &wanted) : NULL;
}

/* The array may move, so it gets a new index. */
static int grow_memberships(struct hf_memberships *m)
{
	const uint32_t capacity = m->capacity ? m->capacity * 2 : 64;
	struct hf_hash_table index = { .seed = 0 };

	if (!hf_hash_reserve(&index, &membership_keys, capacity) ||
	    !HF_ARRAY_RESERVE(m->all, capacity)) {
		hf_hash_clear(&index);
		return -ENOMEM;
	}
	hf_hash_clear(&m->index);
	m->index = index;
	m->capacity = capacity;
	for (uint32_t i = 1; i <= m->count; i++)
		if (m->all[i].backend != HF_NO_BACKEND)
			hf_hash_add(&m->index, &membership_keys, &m->all[i]);
	return 0;
}

int hf_memberships_add(struct hf_memberships *m, const struct hf_membership *membership)
{
	const uint32_t i = m->count + 1;

	if (hf_memberships_find(m, membership->pool, membership->backend))
		return 0;
	if (i >= m->capacity && grow_memberships(m) < 0)
		return -ENOMEM;
	m->all[i] = *membership;
	m->all[i].next = m->first[membership->backend];
	if (!hf_hash_add(&m->index, &membership_keys, &m->all[i]))
		return -ENOMEM;
	m->first[membership->backend] = m->count = i;
	return 0;
}

void hf_memberships_free(struct hf_memberships *m)
{
	hf_hash_clear(&m->index);
	free(m->all);
}

/* Starts or extends the drain of a backend that another node still uses, but that this node's plan
 * lacks. Returns whether anything besides the drain's end has changed. */
bool hf_memberships_extend_drain(struct hf_memberships *m, const struct hf_membership *drain)
{
	struct hf_membership *membership =
		(struct hf_membership *)hf_memberships_find(m, drain->pool, drain->backend);
	const bool is_new = !membership || membership->state != HF_IN_POOL_DRAINING;
	bool has_changed;

	m->has_used_elsewhere |= drain->is_used_elsewhere;
	if (!membership)
		return !hf_memberships_add(m, drain);
	/* Each round of the other nodes' reports extends drains to one common time. So this drain
	 * was already extended in this round, and the first report wins. Otherwise two reports that
	 * disagree would count as a change in every round. */
	if (!is_new && membership->drain_end.ms == drain->drain_end.ms)
		return false;
	has_changed = is_new || membership->is_overdue ||
		      membership->is_used_elsewhere != drain->is_used_elsewhere ||
		      membership->is_down_elsewhere != drain->is_down_elsewhere;
	membership->state = HF_IN_POOL_DRAINING;
	membership->is_overdue = false;
	membership->drain_end = drain->drain_end;
	membership->is_used_elsewhere = drain->is_used_elsewhere;
	membership->is_down_elsewhere = drain->is_down_elsewhere;
	return has_changed;
}

/* Clears what other nodes have said about the backends that no node reports any more, whose drains
 * were therefore not extended to `until`. Returns how many it has cleared. */
uint32_t hf_memberships_expire_down_elsewhere(struct hf_memberships *m, struct hf_ms until)
{
	uint32_t count = 0;

	if (!m->has_used_elsewhere)
		return 0;
	m->has_used_elsewhere = false;
	for (uint32_t i = 1; i <= m->count; i++) {
		struct hf_membership *membership = &m->all[i];

		if (membership->is_used_elsewhere && membership->drain_end.ms != until.ms) {
			membership->is_used_elsewhere = membership->is_down_elsewhere = false;
			count++;
		}
		m->has_used_elsewhere |= membership->is_used_elsewhere;
	}
	return count;
}

/* Derives a membership's state from the backend's state in the plan. `resets_connections` means
 * that the backend's connections are being reset, so it gets no drain. */
static struct hf_membership membership_of(const struct hf_backend_status *usable, struct hf_ms now)
{
	struct hf_membership m = { .state = HF_IN_POOL_ACTIVE, .is_in_plan = true };

	if (usable->resets_connections) {
		m.state = HF_IN_POOL_REMOVED;
		m.drain_end = now;
	} else if (hf_backend_is_out_of_service(usable)) {
		m.state = usable->drain_left.ms > 0 ? HF_IN_POOL_DRAINING : HF_IN_POOL_REMOVED;
		m.drain_end.ms = now.ms + usable->drain_left.ms;
		m.has_no_udp_server = usable->has_stopped;
	} else if (hf_backend_is_unused(usable)) {
		m.state = HF_IN_POOL_DOWN;
	} else if (usable->fails_only_locally) {
		m.state = HF_IN_POOL_CUT_OFF;
	}
	return m;
}

/* Lets an operator's drain go on while the backend lists connections. A drain that is new to this
 * node may be overdue already, so it waits for a list. `old` is NULL if the node had no such
 * membership. */
static void keep_listed_drain(struct hf_membership *drain, const struct hf_membership *old,
			      struct hf_ms now)
{
	if (!old || hf_membership_is_in_use(old))
		drain->listed_until.ms = now.ms + HF_LISTED_DRAIN_MS;
	else if (old->state == HF_IN_POOL_DRAINING)
		drain->listed_until = old->listed_until;
	if (drain->state == HF_IN_POOL_REMOVED && now.ms < drain->listed_until.ms) {
		drain->state = HF_IN_POOL_DRAINING;
		drain->is_overdue = true;
	}
}

/* Whether a drained backend may keep its sticky clients for a while. Not if it fails its check or
 * goes away: a drain that expires by itself is that of a shutdown, and a Kubernetes worker is
 * listed as drained when its pods terminate. */
static bool is_orderly_drain(const struct hf_backend_status *u, const struct hf_config *config)
{
	if (!hf_verdict_is_up(&u->verdict) && !hf_verdict_awaits_first_result(&u->verdict))
		return false;
	if (u->member.is_drained && config->is_for_kubernetes)
		return false;
	return !u->override.is_automatic || !u->override.expires.tenths;
}

/* Decides whether the backend keeps its sticky clients. A drain keeps them for `timeout_ms` from
 * its start. A drain by the pool's list has no start, so it counts from when this node first saw
 * it. */
static void decide_on_clients(struct hf_membership *m, const struct hf_membership *old,
			      const struct hf_backend_status *u, const struct hf_config *config,
			      uint32_t timeout_ms, struct hf_ms now)
{
	if (u->state != HF_USABLE_DRAINED) {
		/* Not a backup or a standby that is no longer needed. */
		m->keeps_clients = !hf_backend_is_out_of_service(u) &&
				   !(hf_backend_is_spare(u) && u->full_weight);
		return;
	}
	if (old && old->clients_end.ms)
		m->clients_end = old->clients_end;
	else if (u->reason == HF_REASON_OVERRIDE)
		m->clients_end.ms = m->drain_end.ms - config->timeouts.drain_ms + timeout_ms;
	else
		m->clients_end.ms = now.ms + timeout_ms;
	m->keeps_clients = timeout_ms && now.ms < m->clients_end.ms && is_orderly_drain(u, config);
}

static int add_pool(struct hf_memberships *m, const struct hf_memberships *old_set,
		    const struct hf_config *config, const struct hf_plan_pool *pool,
		    uint16_t pool_id, const struct hf_backends *backends, struct hf_ms now)
{
	int err = 0;

	for (uint32_t i = 0; i < pool->backend_count && !err; i++) {
		const struct hf_backend_status *u = &pool->backends[i];
		struct hf_membership membership = membership_of(u, now);
		const struct hf_membership *old;

		membership.pool = pool_id;
		membership.backend = hf_backends_id(backends, u->member.identity);
		/* Skip a backend that has no id any more, because it has finished draining. */
		if (membership.backend == HF_NO_BACKEND)
			continue;
		old = hf_memberships_find(old_set, pool_id, membership.backend);
		if (!config->timeouts.drain_limit_ms && u->state == HF_USABLE_DRAINED &&
		    !u->resets_connections)
			keep_listed_drain(&membership, old, now);
		decide_on_clients(&membership, old, u, config,
				  hf_config_client_timeout_ms(pool->config), now);
		err = hf_memberships_add(m, &membership);
	}
	return err;
}

/* Adds an old membership to the pool `successor` as draining, unless the backend is already in that
 * pool. A drain in progress continues, but not beyond `until`. */
static int carry_over_membership(struct hf_memberships *m, const struct hf_membership *old,
				 uint16_t successor, struct hf_ms until, bool is_kubernetes_worker)
{
	struct hf_membership copy = *old;

	copy.pool = successor;
	copy.is_in_plan = copy.keeps_clients = false;
	copy.clients_end.ms = 0;
	/* A Kubernetes worker that has left the pool no longer answers UDP for its services. */
	copy.has_no_udp_server |= is_kubernetes_worker;
	if (hf_membership_is_in_use(&copy)) {
		copy.state = HF_IN_POOL_DRAINING;
		copy.drain_end = until;
	} else if (copy.drain_end.ms > until.ms) {
		copy.drain_end = until;
	}
	return hf_memberships_add(m, &copy);
}

static bool should_carry_over(const struct hf_membership *membership,
			      const struct hf_backends *backends, struct hf_ms now)
{
	return hf_backend_exists(hf_backends_get(backends, membership->backend)) &&
	       (membership->state != HF_IN_POOL_REMOVED ||
		now.ms < membership->drain_end.ms + RETENTION_MS);
}

/* A machine in a pool. A backend id stands for an address and a kind of tunnel. So after a pool has
 * changed its tunnel, one machine has two ids there: the current one, and an old one that
 * drains. */
struct pool_machine {
	uint32_t pool;
	struct hf_address address;
};

static int compare_machines(const void *a, const void *b)
{
	return memcmp(a, b, sizeof(struct pool_machine));
}

/* Lists the machines whose flows must end at once, because they are reset or disabled. Sorts the
 * list, and returns its length. */
static uint32_t list_terminated_machines(struct pool_machine *machines, const struct hf_plan *plan,
					 const uint16_t *pool_ids)
{
	uint32_t count = 0;

	for (uint32_t p = 0; p < plan->config->pool_count; p++)
		for (uint32_t i = 0; i < hf_plan_total_backends(&plan->pools[p]); i++) {
			const struct hf_backend_status *u = &plan->pools[p].backends[i];

			if (u->resets_connections || u->state == HF_USABLE_DISABLED)
				machines[count++] =
					(struct pool_machine){ pool_ids[p], u->member.address };
		}
	qsort(machines, count, sizeof(*machines), compare_machines);
	return count;
}

/* Ends the drains of the old backend ids of machines that are reset or disabled. When the data
 * plane looks for the backend that has an unknown connection, it also tries draining backends. So
 * it would otherwise still reach such a machine through its old tunnel. */
static int end_old_tunnels(struct hf_memberships *m, const struct hf_plan *plan,
			   const uint16_t *pool_ids, const struct hf_backends *backends,
			   struct hf_ms now)
{
	struct pool_machine *terminated;
	uint32_t count = 0;

	for (uint32_t p = 0; p < plan->config->pool_count; p++)
		count += hf_plan_total_backends(&plan->pools[p]);
	terminated = calloc(count + 1, sizeof(*terminated));
	if (!terminated)
		return -ENOMEM;
	count = list_terminated_machines(terminated, plan, pool_ids);
	for (uint32_t i = 1; i <= m->count; i++) {
		struct hf_membership *membership = &m->all[i];
		const struct pool_machine machine = {
			membership->pool, hf_backends_get(backends, membership->backend)->address
		};

		if (membership->state != HF_IN_POOL_DRAINING || membership->is_in_plan ||
		    !bsearch(&machine, terminated, count, sizeof(*terminated), compare_machines))
			continue;
		membership->state = HF_IN_POOL_REMOVED;
		membership->drain_end = now;
	}
	free(terminated);
	return 0;
}

/* Marks the pool's removed backends whose server process has stopped, so that their UDP flows move
 * away. Removed backends follow the first `backend_count` in the plan. */
static void mark_stopped(struct hf_memberships *m, const struct hf_plan_pool *pool,
			 uint16_t pool_id, const struct hf_backends *backends)
{
	for (uint32_t i = pool->backend_count; i < hf_plan_total_backends(pool); i++) {
		const struct hf_backend_status *u = &pool->backends[i];
		const struct hf_membership *membership = hf_memberships_find(
			m, pool_id, hf_backends_id(backends, u->member.identity));

		if (membership && !membership->is_in_plan)
			m->all[membership - m->all].has_no_udp_server = u->has_stopped;
	}
}

/* Sets `new_since` for the memberships that `old_set` lacks, and retains what was written and
 * counted for the others. Nothing counts as new in a node's first plan. */
static void compare_with_old_set(struct hf_memberships *m, const struct hf_memberships *old_set,
				 struct hf_ms now)
{
	for (uint32_t i = 1; old_set->all && i <= m->count; i++) {
		struct hf_membership *membership = &m->all[i];
		const struct hf_membership *old =
			hf_memberships_find(old_set, membership->pool, membership->backend);

		membership->written_state_plus_1 = old ? old->written_state_plus_1 : 0;
		if (old) {
			membership->clients = old->clients;
			membership->running_clients = old->running_clients;
		}
		if (old && !hf_membership_has_left(old))
			membership->new_since = old->new_since;
		else if (membership->is_in_plan)
			membership->new_since = now;
		m->has_new |= membership->new_since.ms != 0;
		if (m->is_cut_off && membership->new_since.ms &&
		    membership->state == HF_IN_POOL_ACTIVE)
			membership->state = HF_IN_POOL_CUT_OFF;
	}
}

/* Rebuilds the memberships from a plan, whose pools have the ids pool_ids[]. successors[] is sorted
 * by pool. Returns 0, or -ENOMEM with nothing changed. */
int hf_memberships_apply(struct hf_memberships *m, const struct hf_plan *plan,
			 const uint16_t *pool_ids, const struct hf_backends *backends,
			 const struct hf_pool_successor *successors, uint32_t successor_count,
			 struct hf_ms now)
{
	struct hf_memberships rebuilt = { .has_used_elsewhere = m->has_used_elsewhere,
					  .is_cut_off = m->is_cut_off };
	int64_t until = now.ms + plan->config->timeouts.drain_ms;
	uint32_t first_successor[HF_MAX_POOLS]; /* by pool id: its first index in `successors` */
	int err = 0;

	for (uint32_t i = 0; i < plan->config->pool_count && !err; i++)
		err = add_pool(&rebuilt, m, plan->config, &plan->pools[i], pool_ids[i], backends,
			       now);
	for (uint32_t i = 0; i < HF_MAX_POOLS; i++)
		first_successor[i] = successor_count;
	/* Go backwards, so that each pool ends up with its lowest index. */
	for (uint32_t j = successor_count; j-- > 0;)
		first_successor[successors[j].pool] = j;
	/* Carry each old membership over into all successors of its pool. */
	for (uint32_t i = 1; i <= m->count && !err; i++)
		if (should_carry_over(&m->all[i], backends, now))
			for (uint32_t j = first_successor[m->all[i].pool];
			     j < successor_count && successors[j].pool == m->all[i].pool && !err;
			     j++)
				err = carry_over_membership(&rebuilt, &m->all[i],
							    successors[j].successor, HF_MS(until),
							    plan->config->is_for_kubernetes);
	if (!err)
		err = end_old_tunnels(&rebuilt, plan, pool_ids, backends, now);
	for (uint32_t i = 0; i < plan->config->pool_count && !err; i++)
		mark_stopped(&rebuilt, &plan->pools[i], pool_ids[i], backends);
	compare_with_old_set(&rebuilt, m, now);
	hf_memberships_free(err ? &rebuilt : m);
	if (!err)
		*m = rebuilt;
	return err;
}

bool hf_memberships_end_drains(struct hf_memberships *m, struct hf_ms now)
{
	bool has_changed = false;

	for (uint32_t i = 1; i <= m->count; i++) {
		struct hf_membership *drain = &m->all[i];

		if (drain->state != HF_IN_POOL_DRAINING)
			continue;
		if (drain->keeps_clients && now.ms >= drain->clients_end.ms) {
			drain->keeps_clients = false;
			has_changed = true;
		}
		if (now.ms < drain->drain_end.ms)
			continue;
		has_changed |= !drain->is_overdue;
		drain->is_overdue = true;
		if (now.ms < drain->listed_until.ms)
			continue;
		drain->state = HF_IN_POOL_REMOVED;
		drain->drain_end = now;
		has_changed = true;
	}
	return has_changed;
}

void hf_memberships_remove_backend(struct hf_memberships *m, uint16_t backend)
{
	for (uint32_t i = m->first[backend]; i; i = m->all[i].next) {
		hf_hash_remove(&m->index, &m->all[i]);
		m->all[i].backend = HF_NO_BACKEND;
	}
	m->first[backend] = 0;
}

/* Returns whether the backend's state in any of its pools differs from `best`, the best of these
 * states. */
bool hf_memberships_has_state_other_than(const struct hf_memberships *m, uint16_t backend,
					 enum hf_pool_member_state best)
{
	const struct hf_membership *membership = hf_memberships_first(m, backend);

	while (membership && hf_membership_dataplane_state(membership) == best)
		membership = hf_memberships_next(m, membership);
	return membership;
}
