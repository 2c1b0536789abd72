// SPDX-License-Identifier: BSD-2-Clause
/*
 * Tracks which **removed** members (backends that have left their pool's list) are still needed.
 * One is needed while it has flows, or while it is a **fallback candidate**: it was removed so
 * recently that it would serve again if the list had no usable member left (fallback.h).
 *
 * A node that needs a member announces it in the cluster's KV store (removed_kv.h). Other nodes
 * then continue its health checks, and nodes that have started since learn of it. A member that no
 * node needs is neither checked nor shown. The entry point is hf_health_update_removed().
 *
 * A pool with `role: primary` has one more rule, since a removed primary may still pass its check
 * after a listed member has become the primary. The old one is then marked as **replaced**, which
 * ends its time as a candidate and lets its connections be reset.
 */
#include <string.h>
#include <sys/param.h>

#include "lbnode/discovery/core/removed.h"
#include "lbnode/health/core/internal.h"
#include "lbnode/health/core/removed_kv.h"

/* For this long after its removal, a member is assumed to keep its flows, since the newest ones may
 * not be counted yet. */
#define FLOW_COUNT_LAG_MS 10000
/* How long a member stays after it was last needed, or last served as a fallback. */
#define LINGER_MS 60000
/* In tenths of a second. If this node's time limit for a fallback exceeds the published one by more
 * than this, the KV entry is published again at once. */
#define REPUBLISH_THRESHOLD (20 * HF_STAMPS_PER_SECOND)

/* `t` is the member's health check state, or NULL if it has no check. */
static bool is_needed_here(const struct hf_health_target *t, const struct hf_pool_member *m,
			   struct hf_ms now)
{
	return m->removal.has_flows || m->removal.may_stand_in ||
	       (t && hf_removed_is_fallback_candidate(t, now));
}

bool hf_removed_is_fallback_candidate(const struct hf_health_target *t, struct hf_ms now)
{
	return t->member->removal.is_fallback_allowed && !t->is_replaced_primary &&
	       now.ms < t->fallback_until.ms;
}

/* Whether the pool uses only a primary (`role: primary`), and a listed member serves as that. */
static bool has_listed_primary(const struct hf_backend_status *statuses,
			       const struct hf_pool_members *pool)
{
	if (pool->config->role != HF_CONFIG_ROLE_PRIMARY)
		return false;
	for (uint32_t i = 0; i < hf_members_total(pool); i++)
		if (!statuses[i].member.is_removed && statuses[i].weight &&
		    hf_backend_is_up(&statuses[i]))
			return true;
	return false;
}

/* Records which removed members the new weights use as fallbacks, and times how long a new primary
 * has served. */
void hf_removed_on_weights_computed(struct hf_health *h, const struct hf_pool_members *pool,
				    const struct hf_backend_status *statuses, struct hf_ms now)
{
	const bool has_new_primary = pool->removed_count && has_listed_primary(statuses, pool);

	for (const struct hf_backend_status *s = statuses; s < statuses + hf_members_total(pool);
	     s++) {
		struct hf_health_target *t =
			s->member.is_removed ? hf_health_lookup_target(h, s->key) : NULL;

		if (!t)
			continue;
		t->was_fallback_candidate = s->is_fallback_candidate;
		t->is_fallback = s->is_fallback;
		/* The timer runs only while a new primary serves, and only for a member that
		 * discovery has dropped, rather than a configuration edit. It also stops for a
		 * member that is down or drained, which can't be a fallback anyway. */
		if (!has_new_primary || !s->member.removal.is_dropped_by_source ||
		    !hf_verdict_is_up(&s->verdict) ||
		    hf_backend_is_drained_or_disabled(&s->member, &s->override))
			t->new_primary_since.ms = 0;
		else if (!t->new_primary_since.ms)
			t->new_primary_since = now;
	}
}

/* Marks a removed primary as replaced for good. The new primary counts as up at first, and may yet
 * fail its checks. So this waits as long as checks would need to find it down. */
static void update_replaced_primary(struct hf_health *h, struct hf_health_target *t,
				    struct hf_ms now)
{
	const int64_t checks_ms = (t->rules.fall + 1LL) * hf_rise_fall_max_period(&t->rules);

	if (t->is_replaced_primary || !t->new_primary_since.ms ||
	    now.ms - t->new_primary_since.ms < checks_ms + t->pool->failover_delay_ms)
		return;
	t->is_replaced_primary = true;
	h->callbacks.on_change(h->context);
}

/* Whether this node needs the removed member, or any node has requested checks of it. */
bool hf_health_needs_removed(const struct hf_health *h, const char *pool,
			     const struct hf_pool_member *m, struct hf_ms now)
{
	const uint64_t key = hf_health_key(pool, m->identity);

	return is_needed_here(hf_health_lookup_target(h, key), m, now) ||
	       hf_checkers_are_requested(h, key);
}

/* Converts the published time limit for a fallback from the cluster's clock to local time. Returns
 * 0 if it has passed. */
static struct hf_ms read_fallback_until(const struct hf_health *h,
					const struct hf_removed_kv_body *body, struct hf_ms now)
{
	/* hf_stamp_age(a, b) is b - a in tenths of a second, but at least 0. */
	const int64_t remaining =
		hf_stamp_age(hf_shared_stamp(h->shared, now), body->fallback_until_stamp).tenths;

	return HF_MS(remaining ? now.ms + MIN(remaining * HF_STAMP_MS, HF_FALLBACK_MS) : 0);
}

/* Extends the time for which the member is a fallback candidate. */
static void update_fallback_until(struct hf_health *h, struct hf_health_target *t,
				  const struct hf_removed_kv_body *published, struct hf_ms now)
{
	/* A fallback that is in use does not expire. */
	if (t->is_fallback)
		t->fallback_until.ms = MAX(t->fallback_until.ms, now.ms + LINGER_MS);
	/* Nodes may have seen the removal at different times, or not at all, so the later limit
	 * applies. */
	t->fallback_until.ms = MAX(t->fallback_until.ms, read_fallback_until(h, published, now).ms);
	/* If the member has become a candidate or ceased to be one, the weights must be computed
	 * again. */
	if (t->was_fallback_candidate != hf_removed_is_fallback_candidate(t, now))
		h->callbacks.on_change(h->context);
}

/* Updates a removed member, and publishes its KV entry if this node needs it. `quota` is how many
 * new entries may still be published. */
static void update_removed_member(struct hf_health *h, const char *pool, struct hf_pool_member *m,
				  uint32_t *quota, struct hf_ms now)
{
	const struct hf_member_kv_key key = { HF_KV_REMOVED_BACKEND,
					      hf_health_key(pool, m->identity), 0 };
	const struct hf_kv_entry *entry = hf_member_kv_find(h->store, key.kind, key.member, 0);
	struct hf_health_target *t = hf_health_lookup_target(h, key.member);
	const struct hf_stamp stamp = hf_shared_stamp(h->shared, now);
	struct hf_removed_kv_body published, body;
	struct hf_stamp until_stamp = HF_STAMP(0);

	if (!entry || !hf_removed_kv_decode(entry, &published))
		published.fallback_until_stamp = HF_STAMP(0);
	if (t) {
		update_replaced_primary(h, t, now);
		update_fallback_until(h, t, &published, now);
	}
	if (entry || is_needed_here(t, m, now))
		m->removal.retain_until.ms = MAX(m->removal.retain_until.ms, now.ms + LINGER_MS);
	if (!is_needed_here(t, m, now) || (!entry && !*quota))
		return;
	if (t && hf_removed_is_fallback_candidate(t, now))
		until_stamp.tenths = stamp.tenths + (t->fallback_until.ms - now.ms) / HF_STAMP_MS;
	/* The published entry is good enough if it does not expire soon, and its time limit is
	 * about right. */
	if (hf_health_is_entry_fresh(entry, stamp) &&
	    until_stamp.tenths <= published.fallback_until_stamp.tenths + REPUBLISH_THRESHOLD)
		return;
	*quota -= !entry;
	hf_removed_kv_encode(&body, pool, m, until_stamp);
	body.is_fallback = t && t->is_fallback;
	hf_health_publish_member_entry(h, key, &body, sizeof(body), MEMBER_ENTRY_TTL, now);
}

static struct hf_pool_members *find_pool(const struct hf_all_members *members, const char *name)
{
	for (uint32_t i = 0; i < members->config->pool_count; i++)
		if (strcmp(members->pools[i].config->name, name) == 0)
			return &members->pools[i];
	return NULL;
}

/* If the entry describes a removed member that this node does not have yet, sets *m and returns the
 * pool to add it to. Otherwise returns NULL. */
static struct hf_pool_members *read_unknown_member(const struct hf_health *h,
						   const struct hf_all_members *members,
						   const struct hf_kv_entry *entry,
						   struct hf_pool_member *m, struct hf_ms now)
{
	struct hf_pool_members *pool;
	struct hf_removed_kv_body body;

	/* In Kubernetes no removed members are retained: a backend is a worker machine, whose check
	 * says nothing about a Service that has left it. */
	if (members->config->is_for_kubernetes || !hf_removed_kv_decode(entry, &body))
		return NULL;
	pool = find_pool(members, body.pool);
	if (!pool)
		return NULL;
	*m = hf_removed_kv_to_member(&body, pool->config);
	m->removal.removed_at = now;
	m->removal.retain_until.ms = now.ms + LINGER_MS;
	m->removal.initial_fallback_until = read_fallback_until(h, &body, now);
	if (hf_pool_find_member(pool, &m->address) ||
	    !hf_node_has_tunnel_source(&members->config->node, m->address.family))
		return NULL;
	return pool;
}

/* Adds the removed members that are known only from the KV store. Returns 0 or -ENOMEM. */
int hf_health_add_removed(const struct hf_health *h, struct hf_all_members *members,
			  struct hf_ms now)
{
	bool has_grown[HF_CONFIG_POOLS_MAX] = { false };
	const struct hf_kv_entry *entry;
	struct hf_pool_member m;
	int err = 0;

	hf_stand_ins_mark(h, members);
	for (uint64_t cursor = 0; !err && (entry = hf_kv_next(h->store, &cursor));) {
		struct hf_pool_members *pool = read_unknown_member(h, members, entry, &m, now);

		if (!pool)
			continue;
		has_grown[pool - members->pools] = true;
		err = hf_removed_append(pool, &m);
	}
	for (uint32_t i = 0; !err && i < members->config->pool_count; i++)
		if (has_grown[i])
			err = hf_removed_deduplicate(&members->pools[i]);
	return err;
}

/* Whether hf_health_add_removed() would add a member. */
bool hf_health_has_unknown_removed(const struct hf_health *h, const struct hf_all_members *members,
				   struct hf_ms now)
{
	const struct hf_kv_entry *entry;
	struct hf_pool_member m;
	struct hf_member_kv_key key;

	for (uint64_t cursor = 0; (entry = hf_kv_next(h->store, &cursor));)
		if (hf_member_kv_key_parse(entry, HF_KV_REMOVED_BACKEND, &key) &&
		    !hf_health_lookup_target(h, key.member) &&
		    read_unknown_member(h, members, entry, &m, now))
			return true;
	return false;
}

/* Runs every second. Finds out which removed members have flows, and announces those that this node
 * needs. */
void hf_health_update_removed(struct hf_health *h, struct hf_all_members *members,
			      hf_has_flows_fn has_flows, void *context, struct hf_ms now)
{
	uint32_t quota = MEMBER_ENTRIES_MAX -
			 MIN(hf_kv_count_kind(h->store, HF_KV_REMOVED_BACKEND), MEMBER_ENTRIES_MAX);

	for (uint32_t p = 0; p < members->config->pool_count; p++) {
		struct hf_pool_members *pool = &members->pools[p];

		hf_stand_ins_update(h, pool);
		for (uint32_t i = pool->count; i < hf_members_total(pool); i++) {
			struct hf_pool_member *m = &pool->member[i];

			m->removal.has_flows =
				(m->removal.has_flows &&
				 now.ms - m->removal.removed_at.ms < FLOW_COUNT_LAG_MS) ||
				has_flows(context, pool->config, m);
			update_removed_member(h, pool->config->name, m, &quota, now);
		}
	}
}
