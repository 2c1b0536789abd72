// SPDX-License-Identifier: BSD-2-Clause
#include "lib/config/edit.h"

#include <arpa/inet.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "lib/base/format.h"
#include "lib/base/mix.h"
#include "lib/discovery/endpoint_list.h"

static const struct hf_config_pool *find_pool(const struct hf_config *config, const char *name)
{
	for (uint32_t i = 0; i < config->pool_count; i++)
		if (strcmp(config->pools[i].name, name) == 0)
			return &config->pools[i];
	return NULL;
}

static const struct hf_config_backend *find_by_name(const struct hf_config_pool *pool,
						    const char *name)
{
	for (uint32_t i = 0; pool && i < pool->backend_count; i++)
		if (strcmp(pool->backends[i].name, name) == 0)
			return &pool->backends[i];
	return NULL;
}

static const struct hf_config_backend *find_by_address(const struct hf_config_pool *pool,
						       const struct hf_address *address)
{
	for (uint32_t i = 0; i < pool->backend_count; i++)
		if (hf_address_equal(&pool->backends[i].address, address))
			return &pool->backends[i];
	return NULL;
}

static const struct hf_config_pool *find_pool_of_service(const struct hf_config *config,
							 const struct hf_config_service *service)
{
	for (uint32_t i = 0; i < config->service_count; i++)
		if (hf_config_is_same_service(&config->services[i], service))
			return &config->pools[config->services[i].pool];
	return NULL;
}

/* Returns the old pool that was renamed to this new one: its name is gone, and the new pool has one
 * of its services. If several match, the first by name wins, so that the order of services does not
 * matter. */
static const struct hf_config_pool *find_renamed_pool(const struct hf_config_edit *e, uint32_t pool)
{
	const struct hf_config_pool *found = NULL, *old;

	for (uint32_t i = 0; i < e->next->service_count; i++) {
		if (e->next->services[i].pool != pool)
			continue;
		old = find_pool_of_service(e->old, &e->next->services[i]);
		if (old && old != found && !find_pool(e->next, old->name) &&
		    (!found || strcmp(old->name, found->name) < 0))
			found = old;
	}
	return found;
}

static bool has_same_backends(const struct hf_config_pool *a, const struct hf_config_pool *b)
{
	if (!b || a->backend_count != b->backend_count)
		return false;
	for (uint32_t i = 0; i < a->backend_count; i++)
		if (strcmp(a->backends[i].name, b->backends[i].name) != 0 ||
		    !hf_address_equal(&a->backends[i].address, &b->backends[i].address))
			return false;
	return true;
}

static void add_changed_pools(struct hf_config_edit *e, const struct hf_config *of,
			      const struct hf_config *other)
{
	for (const struct hf_config_pool *pool = of->pools; pool < of->pools + of->pool_count;
	     pool++)
		if (!has_same_backends(pool, find_pool(other, pool->name)))
			e->changed[e->changed_count++] = pool;
}

/* Reduces e->takeovers from all predecessors to those that are another pool. */
static void select_takeovers(struct hf_config_edit *e, uint32_t predecessor_count)
{
	for (uint32_t i = 0; i < predecessor_count; i++) {
		const struct hf_predecessor pair = e->takeovers[i];

		if (&e->old->pools[pair.old_pool] == e->old_pool[pair.pool])
			continue;
		e->takeovers[e->takeover_count++] = pair;
		e->changed[e->changed_count++] = &e->old->pools[pair.old_pool];
	}
}

int hf_config_edit_init(struct hf_config_edit *e, const struct hf_config *old,
			const struct hf_config *next)
{
	const size_t size = sizeof(const struct hf_config_pool *);
	uint32_t predecessor_count = 0;

	*e = (struct hf_config_edit){
		.old = old,
		.next = next,
		.old_pool = calloc(next->pool_count + 1, size),
		.changed =
			calloc(old->pool_count + next->pool_count + next->service_count + 1, size),
		.takeovers = hf_predecessors_find(old, next, &predecessor_count),
	};
	if (!e->old_pool || !e->changed || !e->takeovers)
		return -ENOMEM;
	for (uint32_t i = 0; i < next->pool_count; i++)
		e->old_pool[i] = find_pool(old, next->pools[i].name) ?: find_renamed_pool(e, i);
	add_changed_pools(e, old, next);
	add_changed_pools(e, next, old);
	select_takeovers(e, predecessor_count);
	return 0;
}

void hf_config_edit_free(struct hf_config_edit *e)
{
	free(e->old_pool);
	free(e->changed);
	free(e->takeovers);
}

const struct hf_config_pool *hf_config_edit_successor(const struct hf_config_edit *e,
						      const struct hf_config_pool *old)
{
	for (uint32_t i = 0; i < e->next->pool_count; i++)
		if (e->old_pool[i] == old)
			return &e->next->pools[i];
	return NULL;
}

const struct hf_config_backend *hf_config_matching_backend(const struct hf_config_pool *from,
							   const struct hf_config_backend *backend,
							   const struct hf_config_pool *to)
{
	const struct hf_config_backend *found = find_by_address(to, &backend->address);

	if (found)
		return found;
	found = find_by_name(to, backend->name);
	return found && !find_by_address(from, &found->address) ? found : NULL;
}

/* Whether the POOL in `target` ("POOL/BACKEND") is this pool, which may be NULL. */
static bool names_pool(const char *target, const struct hf_config_pool *pool)
{
	const size_t length = strcspn(target, "/");

	return pool && target[length] && strncmp(pool->name, target, length) == 0 &&
	       !pool->name[length];
}

/* Returns the backend of this pool that the target stands for, or NULL. `pool` may be NULL. */
static const struct hf_config_backend *find_target(const struct hf_config_pool *pool,
						   const char *target)
{
	if (strncmp(target, "+/", 2) != 0 && !names_pool(target, pool))
		return NULL;
	return find_by_name(pool, strchr(target, '/') + 1);
}

/* Whether `target` ("POOL/BACKEND") may name a backend that this pool finds by discovery: the pool
 * has discovery, and lists no backend of that name. */
static bool may_be_discovered(const struct hf_config_pool *pool, const char *target)
{
	return names_pool(target, pool) && hf_config_has_discovery(&pool->discover) &&
	       !find_target(pool, target);
}

/* Backends from DNS are named after their addresses. If `target` ("POOL/BACKEND") has such a name,
 * returns the listed backend with that address; otherwise NULL. */
static const struct hf_config_backend *find_by_dns_name(const struct hf_config_pool *pool,
							const char *target)
{
	const char *slash = strchr(target, '/');
	struct hf_address address;

	return slash && hf_endpoint_parse_default_name(slash + 1, &address)
		       ? find_by_address(pool, &address)
		       : NULL;
}

/* Tracks a server that moves from a pool's `backends` to DNS, or back. DNS names it by its
 * address. */
static void map_target_through_dns(const struct hf_config_pool *old,
				   const struct hf_config_pool *next, const char *target,
				   void (*found)(void *context, const char *next_target),
				   void *context)
{
	const struct hf_config_backend *before = find_target(old, target), *after;
	char name[HF_CONFIG_NAME_MAX + 1];

	if (!old || hf_config_is_same_discovery(&old->discover, &next->discover))
		return;
	if (before && next->discover.dns && !hf_config_matching_backend(old, before, next)) {
		hf_endpoint_default_name(&before->address, name);
		found(context, HF_FORMAT("%s/%s", next->name, name));
	}
	if (!old->discover.dns || (target[0] != '+' && !names_pool(target, old)))
		return;
	after = find_by_dns_name(next, target);
	if (after && !find_by_address(old, &after->address))
		found(context, HF_FORMAT("%s/%s", next->name, after->name));
}

bool hf_config_edit_touches(const struct hf_config_edit *e, const char *target)
{
	for (uint32_t i = 0; i < e->changed_count; i++)
		if (find_target(e->changed[i], target) ||
		    may_be_discovered(e->changed[i], target) ||
		    find_by_dns_name(e->changed[i], target))
			return true;
	return false;
}

/* Whether, after the edit, some pool has a backend called `name` whose previous name was not
 * `old_name`. A target for all pools, "+/name", would then match the wrong server. */
static bool is_name_shared(const struct hf_config_edit *e, const char *name, const char *old_name)
{
	for (uint32_t i = 0; i < e->next->pool_count; i++) {
		const struct hf_config_pool *pool = &e->next->pools[i];
		const struct hf_config_backend *backend = find_by_name(pool, name), *old = NULL;

		if (backend && e->old_pool[i])
			old = hf_config_matching_backend(pool, backend, e->old_pool[i]);
		if (old && strcmp(old->name, old_name) != 0)
			return true;
	}
	return false;
}

void hf_config_edit_map_target(const struct hf_config_edit *e, const char *target,
			       void (*found)(void *context, const char *next_target), void *context)
{
	const char *in_all_pools = ""; /* the name that was last reported for all pools */

	for (uint32_t i = 0; i < e->next->pool_count; i++) {
		const struct hf_config_pool *pool = &e->next->pools[i];
		const struct hf_config_backend *old = find_target(e->old_pool[i], target);
		const struct hf_config_backend *next =
			old ? hf_config_matching_backend(e->old_pool[i], old, pool) : NULL;

		if (may_be_discovered(e->old_pool[i], target))
			found(context, HF_FORMAT("%s%s", pool->name, strchr(target, '/')));
		map_target_through_dns(e->old_pool[i], pool, target, found, context);
		if (!next || strcmp(next->name, in_all_pools) == 0)
			continue;
		if (target[0] == '+' && (strcmp(next->name, old->name) == 0 ||
					 !is_name_shared(e, next->name, old->name)))
			in_all_pools = next->name;
		found(context, HF_FORMAT("%s/%s", in_all_pools == next->name ? "+" : pool->name,
					 next->name));
	}
}

void hf_config_edit_map_takeovers(const struct hf_config_edit *e, const char *target,
				  void (*found)(void *context, const char *next_target),
				  void *context)
{
	for (uint32_t i = 0; i < e->takeover_count; i++) {
		const struct hf_config_pool *from = &e->old->pools[e->takeovers[i].old_pool];
		const struct hf_config_pool *to = &e->next->pools[e->takeovers[i].pool];
		const struct hf_config_backend *old = find_target(from, target);
		const struct hf_config_backend *next =
			old ? find_by_address(to, &old->address) : NULL;

		if (next && (target[0] != '+' || strcmp(next->name, old->name) != 0))
			found(context, HF_FORMAT("%s/%s", to->name, next->name));
		else if (may_be_discovered(from, target) &&
			 hf_config_is_same_discovery(&from->discover, &to->discover))
			found(context, HF_FORMAT("%s%s", to->name, strchr(target, '/')));
		else if (!next)
			map_target_through_dns(from, to, target, found, context);
	}
}

const struct hf_config_backend *hf_config_edit_origin(const struct hf_config_edit *e,
						      const char *target)
{
	const struct hf_config_backend *old = NULL;

	for (uint32_t i = 0; i < e->next->pool_count && !old; i++) {
		const struct hf_config_backend *next = find_target(&e->next->pools[i], target);

		if (next && e->old_pool[i])
			old = hf_config_matching_backend(&e->next->pools[i], next, e->old_pool[i]);
	}
	return old;
}

uint64_t hf_backend_address_hash(const struct hf_address *address)
{
	uint64_t hash = address->family;

	for (int i = 0; i < 4; i++)
		hash = hf_hash_mix64(hash + ntohl(address->word[i]));
	return hash ?: 1;
}

uint64_t hf_config_target_address_hash(const struct hf_config *config, const char *target)
{
	uint64_t greatest = 0;

	for (uint32_t i = 0; i < config->pool_count; i++) {
		const struct hf_config_backend *backend = find_target(&config->pools[i], target);

		if (backend && hf_backend_address_hash(&backend->address) > greatest)
			greatest = hf_backend_address_hash(&backend->address);
	}
	return greatest;
}
