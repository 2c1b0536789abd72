// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/discovery/core/removed.h"

#include <errno.h>
#include <search.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "lbnode/discovery/core/identity.h"
#include "lbnode/discovery/core/predecessors.h"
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

static int make_room(struct hf_pool_members *pool, uint32_t more)
{
	struct hf_pool_member *all =
		reallocarray(pool->member, hf_members_total(pool) + more + 1, sizeof(*all));

	if (!all)
		return -ENOMEM;
	pool->member = all;
	return 0;
}

/* `check` is the digest of the pool's check. The pool has room for the member. */
static void append_member(struct hf_pool_members *pool, struct hf_pool_member m, uint64_t check)
{
	const struct hf_config_pool *config = pool->config;

	m.is_unchecked |= m.removal.check != check;
	m.removal.may_fall_back &=
		config->check.type && !m.is_unchecked && !m.is_drained &&
		m.identity == hf_identity(&m.address, config->encapsulation, config->gue_port);
	pool->member[pool->count + pool->removed_count++] = m;
}

int hf_removed_append(struct hf_pool_members *pool, const struct hf_pool_member *member)
{
	const int err = make_room(pool, 1);

	if (!err)
		append_member(pool, *member, hf_config_check_digest(&pool->config->check));
	return err;
}

static void keep_node(void *node)
{
	(void)node;
}

int hf_removed_deduplicate(struct hf_pool_members *pool)
{
	void *addresses = NULL, *names = NULL;
	uint32_t kept = 0;
	bool has_memory = true;

	for (uint32_t i = 0; i < hf_members_total(pool) && has_memory; i++) {
		struct hf_pool_member *m = &pool->member[kept];

		*m = pool->member[i];
		if (m->is_removed && tfind(m, &addresses, compare_addresses))
			continue;
		if (m->is_removed && tfind(m, &names, compare_names)) {
			hf_found_name(&m->address, m->name);
			m->removal.may_fall_back = false;
		}
		has_memory = tsearch(m, &addresses, compare_addresses) &&
			     tsearch(m, &names, compare_names);
		kept++;
	}
	tdestroy(addresses, keep_node);
	tdestroy(names, keep_node);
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

/* Returns the i-th member of `former` as one that is removed from `pool` now. */
static struct hf_pool_member mark_removed(const struct hf_pool_members *pool,
					  const struct hf_pool_members *former, uint32_t i,
					  uint32_t drain_ms, struct hf_ms now)
{
	struct hf_pool_member m = former->member[i];

	m.is_removed = m.has_just_changed = true;
	m.removal = (struct hf_removal){
		.at = now,
		.keep_until = HF_MS(now.ms + MAX(drain_ms, HF_FALLBACK_MS)),
		.fallback_until = HF_MS(pool->source.has_gap ? 0 : now.ms + HF_FALLBACK_MS),
		.is_dropped = i >= former->config->backend_count && !pool->source.has_gap,
		.may_fall_back = i >= former->config->backend_count,
		.has_flows = true,
	};
	return m;
}

/* Appends the members of `former` from index `first` on, whether the pool lists them or not. */
static int append_former(struct hf_pool_members *pool, const struct hf_pool_members *former,
			 uint32_t first, uint32_t drain_ms, struct hf_ms now)
{
	const bool has_same_source =
		hf_config_is_same_source(&pool->config->discover, &former->config->discover);
	const uint64_t former_check = hf_config_check_digest(&former->config->check);
	const uint64_t check = hf_config_check_digest(&pool->config->check);
	const int err = make_room(pool, hf_members_total(former) - first);

	for (uint32_t i = first; !err && i < hf_members_total(former); i++) {
		struct hf_pool_member m = former->member[i];

		m.has_just_changed = false;
		if (!m.is_removed) {
			m = mark_removed(pool, former, i, drain_ms, now);
			m.removal.check = former_check;
		}
		m.removal.is_dropped &= has_same_source;
		m.removal.may_fall_back &= has_same_source;
		if (now.ms < m.removal.keep_until.ms)
			append_member(pool, m, check);
	}
	return err;
}

/* Discovered members are sorted by address. */
static void mark_added(struct hf_pool_members *pool, const struct hf_pool_members *former)
{
	const uint32_t first = former->config->backend_count;

	if (pool->source.has_gap)
		return;
	for (uint32_t i = pool->config->backend_count; i < pool->count; i++)
		pool->member[i].has_just_changed =
			!bsearch(&pool->member[i], former->member + first, former->count - first,
				 sizeof(*former->member), compare_addresses);
}

static int inherit_pool(struct hf_all_members *next, const struct hf_all_members *former,
			const struct hf_predecessor *pair, struct hf_ms now)
{
	struct hf_pool_members *pool = &next->pools[pair->pool];
	const struct hf_pool_members *from = &former->pools[pair->former];
	const bool is_unchanged = !pair->has_other_name && has_same_list(pool, from);
	int err;

	if (is_unchanged && !from->removed_count)
		return 0;
	if (!is_unchanged && next->config == former->config)
		mark_added(pool, from);
	err = append_former(pool, from, is_unchanged ? from->count : 0,
			    next->config->timeouts.drain_ms, now);
	return err || is_unchanged ? err : hf_removed_deduplicate(pool);
}

int hf_removed_inherit(struct hf_all_members *next, const struct hf_all_members *former,
		       struct hf_ms now)
{
	struct hf_predecessor *pairs;
	uint32_t count = 0;
	int err;

	/* A worker's check says nothing about the flows of a Service that has left it. */
	if (next->config->is_for_kubernetes)
		return 0;
	pairs = hf_predecessors_find(former->config, next->config, &count);
	err = pairs ? 0 : -ENOMEM;
	for (uint32_t i = 0; i < count && !err; i++)
		err = inherit_pool(next, former, &pairs[i], now);
	free(pairs);
	return err;
}
