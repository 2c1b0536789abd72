// SPDX-License-Identifier: BSD-2-Clause
/* Matches the backends that a node has now with those of the next configuration. */
#include "lbctl/config/running_pool.h"

#include <string.h>

#include "lbctl/memory.h"
#include "lib/base/format.h"

struct hf_running_pool hf_running_pool_by_name(const struct hf_comparison *c, const char *name)
{
	struct hf_running_pool now = { .name = name,
				       .config = hf_pool_by_name(c->old, name),
				       .list = hf_allocate(1, sizeof(Holdfast__BackendState *)) };

	HF_EACH_IN (run, c->runs, c->run_count) {
		if (strcmp(run->first[0]->pool, name) != 0)
			continue;
		now.list = hf_resize_array(now.list, now.count + run->count,
					   sizeof(Holdfast__BackendState *));
		for (uint32_t i = 0; i < run->count; i++)
			if (!hf_backend_is(run->first[i], HF_USABLE_REMOVED))
				now.list[now.count++] = run->first[i];
	}
	return now;
}

struct hf_running_pool hf_running_pool_for_next(const struct hf_comparison *c,
						const struct hf_config_pool *next)
{
	const struct hf_config_pool *old = c->old ? c->edit.old_pool[next - c->next->pools] : NULL;

	return hf_running_pool_by_name(c, (old ?: next)->name);
}

static const struct hf_config_backend *find_listed_by_address(const struct hf_config_pool *pool,
							      const char *text)
{
	struct hf_address address;

	if (hf_address_parse(text, &address) < 0)
		return NULL;
	HF_EACH_IN (backend, pool->backends, pool->backend_count)
		if (hf_address_equal(&backend->address, &address))
			return backend;
	return NULL;
}

static const struct hf_config_backend *find_listed_by_name(const struct hf_config_pool *pool,
							   const char *name)
{
	HF_EACH_IN (backend, pool->backends, pool->backend_count)
		if (strcmp(backend->name, name) == 0)
			return backend;
	return NULL;
}

uint32_t hf_running_pool_find(const struct hf_running_pool *now, const struct hf_config_pool *next,
			      const struct hf_config_backend *backend)
{
	const char *address = HF_ADDRESS_STR(&backend->address);

	for (uint32_t i = 0; i < now->count; i++)
		if (strcmp(now->list[i]->address, address) == 0)
			return i;
	for (uint32_t i = 0; i < now->count; i++)
		if (strcmp(now->list[i]->name, backend->name) == 0 &&
		    !find_listed_by_address(next, now->list[i]->address))
			return i;
	return now->count;
}

const struct hf_config_backend *hf_running_pool_successor(const struct hf_running_pool *now,
							  const struct hf_config_pool *next,
							  const Holdfast__BackendState *member)
{
	const struct hf_config_backend *found = find_listed_by_address(next, member->address);
	uint32_t i;

	if (found)
		return found;
	found = find_listed_by_name(next, member->name);
	i = found ? hf_running_pool_find(now, next, found) : now->count;
	return i < now->count && now->list[i] == member ? found : NULL;
}

bool hf_running_pool_gets_source(const struct hf_running_pool *now,
				 const struct hf_config_pool *next)
{
	if (!hf_config_has_discovery(&next->discover))
		return false;
	return now->config ? !hf_config_is_same_discovery(&now->config->discover, &next->discover)
			   : !now->count;
}

bool hf_running_pool_rediscovers(const struct hf_running_pool *now,
				 const struct hf_config_pool *next,
				 const Holdfast__BackendState *member)
{
	return hf_config_has_discovery(&next->discover) &&
	       !hf_running_pool_gets_source(now, next) &&
	       !(now->config && find_listed_by_name(now->config, member->name)) &&
	       !hf_running_pool_successor(now, next, member);
}

/* Whether the member is drained for another reason than `drained: true` in the file. */
static bool stays_drained(const struct hf_running_pool *now, const Holdfast__BackendState *b)
{
	const struct hf_config_backend *listed =
		now->config ? find_listed_by_name(now->config, b->name) : NULL;

	return hf_backend_is(b, HF_USABLE_DRAINED) &&
	       (!listed || !listed->is_drained ||
		(b->override && strcmp(b->override->action, "drain") == 0));
}

enum hf_usable_state hf_running_pool_predict(const struct hf_running_pool *now,
					     const struct hf_config_pool *next,
					     const struct hf_config_backend *backend)
{
	const uint32_t i = hf_running_pool_find(now, next, backend);
	const Holdfast__BackendState *b = i < now->count ? now->list[i] : NULL;

	if (b && hf_backend_is(b, HF_USABLE_DISABLED))
		return HF_USABLE_DISABLED;
	if (backend->is_drained || (b && stays_drained(now, b)))
		return HF_USABLE_DRAINED;
	if (!b || !next->check.type || backend->is_unchecked ||
	    strcmp(b->address, HF_ADDRESS_STR(&backend->address)) != 0)
		return HF_USABLE_UP;
	return hf_backend_is(b, HF_USABLE_DOWN) || hf_backend_is(b, HF_USABLE_PENDING)
		       ? HF_USABLE_DOWN
		       : HF_USABLE_UP;
}
