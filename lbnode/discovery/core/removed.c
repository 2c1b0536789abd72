// SPDX-License-Identifier: BSD-2-Clause
/*
 * Compares a pool's new list of members (backends) with the old one. Those that have left it are
 * retained for a while as **removed** members, since they may still have flows.
 *
 * A pool's array has the configured members first, then the discovered ones (together `count`), and
 * then `removed_count` removed ones. Discovered members come from the pool's **source**, a file or
 * a DNS name. One that DNS or a feed has dropped can be a **fallback** for a while: it gets new
 * flows again if no listed member is usable.
 */
#include "lbnode/discovery/core/removed.h"

#include <errno.h>
#include <search.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "lbnode/discovery/core/identity.h"
#include "lib/config/predecessors.h"
#include "lib/base/array.h"
#include "lib/config/digest.h"

static int compare_addresses(const void *a, const void *b)
{
	const struct hf_pool_member *x = a, *y = b;

	return memcmp(&x->address, &y->address, sizeof(x->address));
}

static int compare_names(const void *a, const void *b)
{
	const struct hf_pool_member *x = a, *y = b;

	return strcmp(x->name, y->name);
}

const struct hf_pool_member *hf_pool_find_member(const struct hf_pool_members *pool,
						 const struct hf_address *address)
{
	for (uint32_t i = hf_members_total(pool); i-- > 0;)
		if (hf_address_equal(&pool->member[i].address, address))
			return &pool->member[i];
	return NULL;
}

static int grow_members(struct hf_pool_members *pool, uint32_t extra)
{
	return HF_ARRAY_RESERVE(pool->member, hf_members_total(pool) + extra + 1) ? 0 : -ENOMEM;
}

/* Appends a removed member; the pool's array must have space for it. `check_digest` is that of the
 * pool's current health check. */
static void append_removed_member(struct hf_pool_members *pool, struct hf_pool_member m,
				  uint64_t check_digest)
{
	const struct hf_config_pool *config = pool->config;

	/* The member might fail a changed check although it still serves, so it is no longer
	 * checked. */
	m.is_unchecked |= m.removal.check_digest != check_digest;
	/* A fallback must be checked, must not be drained, and must have the tunnel that the pool
	 * now uses. The identity is a hash of the tunnel's endpoint. */
	m.removal.is_fallback_allowed &=
		config->check.type && !m.is_unchecked && !m.is_drained &&
		m.identity ==
			hf_backend_identity(&m.address, config->encapsulation, config->gue_port);
	pool->member[pool->count + pool->removed_count++] = m;
}

int hf_removed_append(struct hf_pool_members *pool, const struct hf_pool_member *member)
{
	const int err = grow_members(pool, 1);

	if (!err)
		append_removed_member(pool, *member, hf_config_check_digest(&pool->config->check));
	return err;
}

static void free_nothing(void *node)
{
	(void)node;
}

/* Drops each removed member whose address another member already has. Renames a removed member
 * after its address if its name is already in use. */
int hf_removed_deduplicate(struct hf_pool_members *pool)
{
	/* Two tsearch(3) trees of the members that have been retained so far. */
	void *addresses = NULL, *names = NULL;
	uint32_t kept = 0;
	bool has_memory = true;

	for (uint32_t i = 0; i < hf_members_total(pool) && has_memory; i++) {
		struct hf_pool_member *m = &pool->member[kept];

		*m = pool->member[i];
		if (m->is_removed && tfind(m, &addresses, compare_addresses))
			continue;
		if (m->is_removed && tfind(m, &names, compare_names)) {
			hf_endpoint_default_name(&m->address, m->name);
			m->removal.is_fallback_allowed = false;
		}
		has_memory = tsearch(m, &addresses, compare_addresses) &&
			     tsearch(m, &names, compare_names);
		kept++;
	}
	tdestroy(addresses, free_nothing);
	tdestroy(names, free_nothing);
	if (!has_memory)
		return -ENOMEM;
	pool->removed_count = kept - pool->count;
	return 0;
}

static bool has_same_list(const struct hf_pool_members *a, const struct hf_pool_members *b)
{
	uint32_t same = 0;

	while (same < MIN(a->count, b->count) &&
	       !compare_addresses(&a->member[same], &b->member[same]) &&
	       !compare_names(&a->member[same], &b->member[same]))
		same++;
	return same == a->count && same == b->count;
}

/* Returns a copy of the i-th member of `old`, marked as just removed from `pool`. */
static struct hf_pool_member make_removed_member(const struct hf_pool_members *pool,
						 const struct hf_pool_members *old, uint32_t i,
						 uint32_t drain_ms, struct hf_ms now)
{
	struct hf_pool_member m = old->member[i];

	m.is_removed = m.is_just_added_or_removed = true;
	/* Members past the configured backends came from the source. They may be fallbacks unless
	 * an operator has removed them, and only for a while, so the time must be known. */
	m.removal = (struct hf_removal){
		.removed_at = now,
		.retain_until = HF_MS(now.ms + MAX(drain_ms, HF_FALLBACK_MS)),
		.initial_fallback_until =
			HF_MS(pool->source.is_change_time_unknown ? 0 : now.ms + HF_FALLBACK_MS),
		.is_dropped_by_source =
			i >= old->config->backend_count && !pool->source.is_change_time_unknown,
		.is_fallback_allowed =
			i >= old->config->backend_count && !pool->source.is_operators,
		.has_flows = true,
	};
	return m;
}

/* Appends the members of `old`, from index `first` on, as removed members, unless their retention
 * has expired. This includes members that the pool still lists; the caller drops these
 * duplicates. */
static int append_old_members(struct hf_pool_members *pool, const struct hf_pool_members *old,
			      uint32_t old_pool, uint32_t first, uint32_t drain_ms,
			      struct hf_ms now)
{
	const bool has_same_source =
		hf_config_is_same_discovery(&pool->config->discover, &old->config->discover);
	const uint64_t old_check_digest = hf_config_check_digest(&old->config->check);
	const uint64_t check_digest = hf_config_check_digest(&pool->config->check);
	const int err = grow_members(pool, hf_members_total(old) - first);

	for (uint32_t i = first; !err && i < hf_members_total(old); i++) {
		struct hf_pool_member m = old->member[i];

		m.is_just_added_or_removed = false;
		if (!m.is_removed) {
			m = make_removed_member(pool, old, i, drain_ms, now);
			m.removal.check_digest = old_check_digest;
			m.removal.old_pool = old_pool;
			m.removal.old_index = i;
		}
		m.removal.is_dropped_by_source &= has_same_source;
		m.removal.is_fallback_allowed &= has_same_source;
		if (now.ms < m.removal.retain_until.ms)
			append_removed_member(pool, m, check_digest);
	}
	return err;
}

/* Marks the discovered members that `old` lacks as just added, unless the change may be old.
 * Discovered members are sorted by address, which allows a binary search. */
static void mark_added(struct hf_pool_members *pool, const struct hf_pool_members *old)
{
	const uint32_t first = old->config->backend_count;

	if (pool->source.is_change_time_unknown)
		return;
	for (uint32_t i = pool->config->backend_count; i < pool->count; i++)
		pool->member[i].is_just_added_or_removed =
			!bsearch(&pool->member[i], old->member + first, old->count - first,
				 sizeof(*old->member), compare_addresses);
}

/* Gives a pool its removed members from one predecessor: an old pool that had its name or one of
 * its services. */
static int inherit_pool(struct hf_all_members *next, const struct hf_all_members *old,
			const struct hf_predecessor *pair, struct hf_ms now)
{
	struct hf_pool_members *pool = &next->pools[pair->pool];
	const struct hf_pool_members *old_pool = &old->pools[pair->old_pool];
	const bool is_unchanged = !pair->has_other_name && has_same_list(pool, old_pool);
	int err;

	if (is_unchanged && !old_pool->removed_count)
		return 0;
	/* The configuration is the same, so the change comes from the source. */
	if (!is_unchanged && next->config == old->config)
		mark_added(pool, old_pool);
	/* If the list is unchanged, only the members that were already removed are carried over. */
	err = append_old_members(pool, old_pool, pair->old_pool, is_unchanged ? old_pool->count : 0,
				 next->config->timeouts.drain_ms, now);
	return err || is_unchanged ? err : hf_removed_deduplicate(pool);
}

int hf_removed_inherit(struct hf_all_members *next, const struct hf_all_members *old,
		       struct hf_ms now)
{
	struct hf_predecessor *pairs;
	uint32_t count = 0;
	int err;

	/* In Kubernetes, the backends are worker machines, and no removed members are retained. A
	 * worker's health check says nothing about the flows of a Service that has left that
	 * worker. */
	if (next->config->is_for_kubernetes)
		return 0;
	pairs = hf_predecessors_find(old->config, next->config, &count);
	err = pairs ? 0 : -ENOMEM;
	for (uint32_t i = 0; i < count && !err; i++)
		err = inherit_pool(next, old, &pairs[i], now);
	free(pairs);
	return err;
}
