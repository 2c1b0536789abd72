// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/discovery/core/predecessors.h"

#include <stdlib.h>
#include <string.h>

/* These two search from *at on, because an edit leaves most entries in their order. They return
 * whether *at is the index of a match. */
static bool find_pool(const struct hf_config *config, const char *name, uint32_t *at)
{
	for (uint32_t i = 0; i < config->pool_count; i++, *at = (*at + 1) % config->pool_count)
		if (strcmp(config->pools[*at].name, name) == 0)
			return true;
	return false;
}

static bool find_service(const struct hf_config *config, const struct hf_config_service *service,
			 uint32_t *at)
{
	const uint32_t count = config->service_count;

	for (uint32_t i = 0; i < count; i++, *at = (*at + 1) % count)
		if (hf_config_is_same_service(&config->services[*at], service))
			return true;
	return false;
}

static int compare_pairs(const void *a, const void *b)
{
	const struct hf_predecessor *x = a, *y = b;

	if (x->pool != y->pool)
		return (int)x->pool - (int)y->pool;
	return (x->has_other_name - y->has_other_name) ?: (int)x->former - (int)y->former;
}

struct hf_predecessor *hf_predecessors_find(const struct hf_config *former,
					    const struct hf_config *next, uint32_t *count)
{
	struct hf_predecessor *all =
		calloc(next->pool_count + next->service_count + 1, sizeof(*all));
	uint32_t found = 0;

	if (!all)
		return NULL;
	for (uint32_t i = 0, at = 0; i < next->pool_count; i++)
		if (find_pool(former, next->pools[i].name, &at))
			all[found++] = (struct hf_predecessor){ i, at, false };
	for (uint32_t i = 0, at = 0; i < next->service_count; i++) {
		const uint32_t pool = next->services[i].pool;
		uint32_t from;

		if (!find_service(former, &next->services[i], &at))
			continue;
		from = former->services[at].pool;
		if (strcmp(former->pools[from].name, next->pools[pool].name) != 0)
			all[found++] = (struct hf_predecessor){ pool, from, true };
	}
	qsort(all, found, sizeof(*all), compare_pairs);
	*count = 0;
	for (uint32_t i = 0; i < found; i++)
		if (!*count || compare_pairs(&all[i], &all[*count - 1]) != 0)
			all[(*count)++] = all[i];
	return all;
}
