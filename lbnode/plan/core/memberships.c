// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/plan/core/memberships.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "lbnode/plan/core/plan.h"

/* In ms: how long a pool remembers a backend after its drain. If it did so for ever, pods that move
 * would in time make every worker a former member of every pool. */
#define LEFT_KEPT 3600000

const struct hf_membership *hf_memberships_first(const struct hf_memberships *m, uint16_t backend)
{
	return m->first[backend] ? &m->all[m->first[backend]] : NULL;
}

const struct hf_membership *hf_memberships_next(const struct hf_memberships *m,
						const struct hf_membership *of)
{
	return of->next ? &m->all[of->next] : NULL;
}

const struct hf_membership *hf_memberships_find(const struct hf_memberships *m, uint16_t pool,
						uint16_t backend)
{
	const struct hf_membership *of = hf_memberships_first(m, backend);

	while (of && of->pool != pool)
		of = hf_memberships_next(m, of);
	return of;
}

int hf_memberships_adopt(struct hf_memberships *m, const struct hf_membership *fresh)
{
	if (hf_memberships_find(m, fresh->pool, fresh->backend))
		return 0;
	if (m->count + 1 >= m->room) {
		uint32_t room = m->room ? m->room * 2 : 64;
		struct hf_membership *all = realloc(m->all, room * sizeof(*all));

		if (!all)
			return -ENOMEM;
		memset(all + m->room, 0, (room - m->room) * sizeof(*all));
		m->all = all;
		m->room = room;
	}
	m->all[++m->count] = *fresh;
	m->all[m->count].next = m->first[fresh->backend];
	m->first[fresh->backend] = m->count;
	return 0;
}

bool hf_memberships_prolong(struct hf_memberships *m, const struct hf_membership *drain)
{
	struct hf_membership *of =
		(struct hf_membership *)hf_memberships_find(m, drain->pool, drain->backend);
	const bool is_new = !of || of->member_state != HF_IN_POOL_DRAINING;
	bool has_changed;

	m->has_new |= is_new;
	m->has_down_elsewhere |= drain->is_down_elsewhere;
	if (!of)
		return !hf_memberships_adopt(m, drain);
	/* Of two notices that disagree, the first one counts. Else each look would be a change. */
	if (!is_new && of->until.ms == drain->until.ms)
		return false;
	has_changed = is_new || of->is_down_elsewhere != drain->is_down_elsewhere;
	of->member_state = HF_IN_POOL_DRAINING;
	of->until = drain->until;
	of->is_down_elsewhere = drain->is_down_elsewhere;
	if (is_new)
		of->new_since = drain->new_since;
	return has_changed;
}

uint32_t hf_memberships_forget_checks(struct hf_memberships *m, struct hf_ms until)
{
	uint32_t count = 0;

	if (!m->has_down_elsewhere)
		return 0;
	m->has_down_elsewhere = false;
	for (uint32_t i = 1; i <= m->count; i++) {
		struct hf_membership *of = &m->all[i];

		if (of->is_down_elsewhere && of->until.ms != until.ms) {
			of->is_down_elsewhere = false;
			count++;
		}
		m->has_down_elsewhere |= of->is_down_elsewhere;
	}
	return count;
}

static struct hf_membership membership_of(const struct hf_usable *usable, struct hf_ms now)
{
	struct hf_membership m = { .member_state = HF_IN_POOL_ACTIVE, .is_in_plan = true };

	if (usable->is_reset) {
		m.member_state = HF_IN_POOL_REMOVED;
		m.until = now;
	} else if (hf_usable_is_out_of_service(usable)) {
		m.member_state =
			usable->drain_left.ms > 0 ? HF_IN_POOL_DRAINING : HF_IN_POOL_REMOVED;
		m.until.ms = now.ms + usable->drain_left.ms;
		m.lacks_server = usable->has_stopped;
	} else if (hf_usable_is_unused(usable)) {
		m.member_state = HF_IN_POOL_DOWN;
	} else if (usable->fails_only_locally) {
		m.member_state = HF_IN_POOL_CUT_OFF;
	}
	return m;
}

static int add_pool(struct hf_memberships *m, const struct hf_plan_pool *pool, uint16_t id,
		    const struct hf_backends *backends, struct hf_ms now)
{
	int err = 0;

	for (uint32_t i = 0; i < pool->backend_count && !err; i++) {
		const struct hf_usable *u = &pool->backends[i];
		struct hf_membership fresh = membership_of(u, now);

		fresh.pool = id;
		fresh.backend = hf_backends_id(backends, u->member.identity);
		if (fresh.backend != HF_NO_BACKEND) /* else its drain has ended */
			err = hf_memberships_adopt(m, &fresh);
	}
	return err;
}

/* Makes a backend that is not in the pool's successor `heir` leave that pool, or go on leaving
 * it. */
static int add_former_membership(struct hf_memberships *m, const struct hf_membership *former,
				 uint16_t heir, struct hf_ms until, bool is_worker)
{
	struct hf_membership fresh = *former;

	fresh.pool = heir;
	fresh.is_in_plan = false;
	fresh.lacks_server |= is_worker;
	if (hf_membership_is_in_use(&fresh)) {
		fresh.member_state = HF_IN_POOL_DRAINING;
		fresh.until = until;
	} else if (fresh.until.ms > until.ms) {
		fresh.until = until;
	}
	return hf_memberships_adopt(m, &fresh);
}

static bool is_remembered(const struct hf_membership *of, const struct hf_backends *backends,
			  struct hf_ms now)
{
	return hf_backend_exists(hf_backends_get(backends, of->backend)) &&
	       (of->member_state != HF_IN_POOL_REMOVED || now.ms < of->until.ms + LEFT_KEPT);
}

/* A pool has each address once, but may still drain it under a former tunnel. */
struct server {
	uint32_t pool;
	struct hf_address address;
};

static int compare_servers(const void *a, const void *b)
{
	return memcmp(a, b, sizeof(struct server));
}

/* Lists the servers whose flows must end at once, in order. Returns their number. */
static uint32_t list_ended_servers(struct server *servers, const struct hf_plan *plan,
				   const uint16_t *pool_ids)
{
	uint32_t count = 0;

	for (uint32_t p = 0; p < plan->config->pool_count; p++)
		for (uint32_t i = 0; i < hf_plan_total(&plan->pools[p]); i++) {
			const struct hf_usable *u = &plan->pools[p].backends[i];

			if (u->is_reset || u->state == HF_USABLE_DISABLED)
				servers[count++] =
					(struct server){ pool_ids[p], u->member.address };
		}
	qsort(servers, count, sizeof(*servers), compare_servers);
	return count;
}

/* A search tries the backends that drain, too. So it would still find the connections of a server
 * that is reset or disabled, by any tunnel that has led there lately. */
static int end_former_tunnels(struct hf_memberships *m, const struct hf_plan *plan,
			      const uint16_t *pool_ids, const struct hf_backends *backends,
			      struct hf_ms now)
{
	struct server *ended;
	uint32_t count = 0;

	for (uint32_t p = 0; p < plan->config->pool_count; p++)
		count += hf_plan_total(&plan->pools[p]);
	ended = calloc(count + 1, sizeof(*ended));
	if (!ended)
		return -ENOMEM;
	count = list_ended_servers(ended, plan, pool_ids);
	for (uint32_t i = 1; i <= m->count; i++) {
		struct hf_membership *of = &m->all[i];
		const struct server server = { of->pool,
					       hf_backends_get(backends, of->backend)->address };

		if (of->member_state != HF_IN_POOL_DRAINING || of->is_in_plan ||
		    !bsearch(&server, ended, count, sizeof(*ended), compare_servers))
			continue;
		of->member_state = HF_IN_POOL_REMOVED;
		of->until = now;
	}
	free(ended);
	return 0;
}

/* Lets UDP flows leave the pool's removed backends whose servers have stopped. */
static void mark_stopped(struct hf_memberships *m, const struct hf_plan_pool *pool, uint16_t id,
			 const struct hf_backends *backends)
{
	for (uint32_t i = pool->backend_count; i < hf_plan_total(pool); i++) {
		const struct hf_usable *u = &pool->backends[i];
		const struct hf_membership *of =
			hf_memberships_find(m, id, hf_backends_id(backends, u->member.identity));

		if (of && !of->is_in_plan)
			m->all[of - m->all].lacks_server = u->has_stopped;
	}
}

/* Nothing counts as new in a node's first plan. */
static void find_new(struct hf_memberships *m, const struct hf_memberships *before,
		     struct hf_ms now)
{
	for (uint32_t i = 1; before->all && i <= m->count; i++) {
		struct hf_membership *of = &m->all[i];
		const struct hf_membership *former =
			hf_memberships_find(before, of->pool, of->backend);

		if (former && !hf_membership_is_forgotten(former))
			of->new_since = former->new_since;
		else if (of->is_in_plan)
			of->new_since = now;
		m->has_new |= of->new_since.ms != 0;
	}
}

int hf_memberships_apply(struct hf_memberships *m, const struct hf_plan *plan,
			 const uint16_t *pool_ids, const struct hf_backends *backends,
			 const struct hf_heir *heirs, uint32_t heir_count, struct hf_ms now)
{
	struct hf_memberships fresh = { .has_down_elsewhere = m->has_down_elsewhere };
	int64_t until = now.ms + plan->config->timeouts.drain_ms;
	uint32_t of[HF_MAX_POOLS]; /* where each pool's heirs begin */
	int err = 0;

	for (uint32_t i = 0; i < plan->config->pool_count && !err; i++)
		err = add_pool(&fresh, &plan->pools[i], pool_ids[i], backends, now);
	for (uint32_t i = 0; i < HF_MAX_POOLS; i++)
		of[i] = heir_count;
	for (uint32_t h = heir_count; h-- > 0;)
		of[heirs[h].pool] = h;
	for (uint32_t i = 1; i <= m->count && !err; i++)
		if (is_remembered(&m->all[i], backends, now))
			for (uint32_t h = of[m->all[i].pool];
			     h < heir_count && heirs[h].pool == m->all[i].pool && !err; h++)
				err = add_former_membership(&fresh, &m->all[i], heirs[h].heir,
							    HF_MS(until),
							    plan->config->is_for_kubernetes);
	if (!err)
		err = end_former_tunnels(&fresh, plan, pool_ids, backends, now);
	for (uint32_t i = 0; i < plan->config->pool_count && !err; i++)
		mark_stopped(&fresh, &plan->pools[i], pool_ids[i], backends);
	find_new(&fresh, m, now);
	free(err ? fresh.all : m->all);
	if (!err)
		*m = fresh;
	return err;
}

bool hf_memberships_end_drains(struct hf_memberships *m, struct hf_ms now)
{
	bool ended = false;

	for (uint32_t i = 1; i <= m->count; i++) {
		if (m->all[i].member_state != HF_IN_POOL_DRAINING || now.ms < m->all[i].until.ms)
			continue;
		m->all[i].member_state = HF_IN_POOL_REMOVED;
		ended = true;
	}
	return ended;
}

void hf_memberships_forget(struct hf_memberships *m, uint16_t backend)
{
	for (uint32_t i = m->first[backend]; i; i = m->all[i].next)
		m->all[i].backend = HF_NO_BACKEND;
	m->first[backend] = 0;
}

bool hf_memberships_differ(const struct hf_memberships *m, uint16_t backend,
			   enum hf_pool_member_state best)
{
	const struct hf_membership *of = hf_memberships_first(m, backend);

	while (of && hf_membership_member_state(of) == best)
		of = hf_memberships_next(m, of);
	return of;
}
