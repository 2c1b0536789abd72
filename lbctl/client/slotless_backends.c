// SPDX-License-Identifier: BSD-2-Clause
#include "lbctl/client/slotless_backends.h"

#include <stdlib.h>
#include <sys/param.h>

#include "lbctl/memory.h"
#include "lib/cluster/maglev.h"

/* Whether a backend's share is below two slots. With more, its first turn comes before the table is
 * full. */
static bool has_small_share(const struct hf_config_pool *pool)
{
	uint64_t total = 0, smallest = UINT32_MAX;

	for (uint32_t i = 0; i < pool->backend_count; i++) {
		total += pool->backends[i].weight;
		smallest = MIN(smallest, pool->backends[i].weight);
	}
	return smallest * pool->table_size < 2 * total;
}

bool *hf_find_slotless_backends(const struct hf_config_pool *pool)
{
	const bool needs_table = has_small_share(pool);
	struct hf_maglev_member *members = hf_allocate(pool->backend_count, sizeof(*members));
	uint16_t *slots = hf_allocate(pool->table_size, sizeof(*slots));
	bool *is_slotless = hf_allocate(pool->backend_count, sizeof(*is_slotless));

	for (uint32_t i = 0; i < pool->backend_count; i++) {
		members[i] = (struct hf_maglev_member){ pool->backends[i].name,
							pool->backends[i].weight, (uint16_t)i };
		is_slotless[i] = needs_table;
	}
	if (needs_table &&
	    hf_maglev_fill(members, pool->backend_count, slots, pool->table_size) == 0)
		for (uint32_t i = 0; i < pool->table_size; i++)
			is_slotless[slots[i]] = false;
	free(members);
	free(slots);
	return is_slotless;
}
