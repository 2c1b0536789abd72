// SPDX-License-Identifier: BSD-2-Clause
/* Finds the **predecessors** of each pool in a new configuration: the old pools whose flows it
 * inherits. These are the old pool of the same name, and any old pool that had one of its
 * services. */
#include "lib/config/predecessors.h"

#include <stdlib.h>
#include <string.h>

/* find_pool() and find_service() return whether they found a match, and set *index to it. They
 * start at *index and wrap around, because an edit leaves most entries in the same order. */
static bool find_pool(const struct hf_config *config, const char *name, uint32_t *index)
{
	for (uint32_t i = 0; i < config->pool_count;
	     i++, *index = (*index + 1) % config->pool_count)
		if (strcmp(config->pools[*index].name, name) == 0)
			return true;
	return false;
}

static bool find_service(const struct hf_config *config, const struct hf_config_service *service,
			 uint32_t *index)
{
	const uint32_t count = config->service_count;

	for (uint32_t i = 0; i < count; i++, *index = (*index + 1) % count)
		if (hf_config_is_same_service(&config->services[*index], service))
			return true;
	return false;
}

static int compare_pairs(const void *a, const void *b)
{
	const struct hf_predecessor *x = a, *y = b;

	if (x->pool != y->pool)
		return (int)x->pool - (int)y->pool;
	return (x->has_other_name - y->has_other_name) ?: (int)x->old_pool - (int)y->old_pool;
}

/* Returns *count distinct pairs of a pool and its predecessor, sorted by pool. The predecessor of
 * the same name comes first. */
struct hf_predecessor *hf_predecessors_find(const struct hf_config *old,
					    const struct hf_config *next, uint32_t *count)
{
	struct hf_predecessor *pairs =
		calloc(next->pool_count + next->service_count + 1, sizeof(*pairs));
	uint32_t total = 0;

	if (!pairs)
		return NULL;
	for (uint32_t i = 0, index = 0; i < next->pool_count; i++)
		if (find_pool(old, next->pools[i].name, &index))
			pairs[total++] = (struct hf_predecessor){ i, index, false };
	for (uint32_t i = 0, index = 0; i < next->service_count; i++) {
		const uint32_t pool = next->services[i].pool;
		uint32_t from;

		if (!find_service(old, &next->services[i], &index))
			continue;
		from = old->services[index].pool;
		if (strcmp(old->pools[from].name, next->pools[pool].name) != 0)
			pairs[total++] = (struct hf_predecessor){ pool, from, true };
	}
	qsort(pairs, total, sizeof(*pairs), compare_pairs);
	*count = 0;
	for (uint32_t i = 0; i < total; i++)
		if (!*count || compare_pairs(&pairs[i], &pairs[*count - 1]) != 0)
			pairs[(*count)++] = pairs[i];
	return pairs;
}
