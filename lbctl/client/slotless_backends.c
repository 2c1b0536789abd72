// SPDX-License-Identifier: BSD-2-Clause
#include "lbctl/client/slotless_backends.h"

#include <stdlib.h>

#include "lbctl/memory.h"
#include "lib/cluster/maglev.h"

bool *hf_find_slotless_backends(const struct hf_config_pool *pool)
{
	struct hf_maglev_member *members = hf_allocate(pool->backend_count, sizeof(*members));
	uint16_t *slots = hf_allocate(pool->table_size, sizeof(*slots));
	bool *is_slotless = hf_allocate(pool->backend_count, sizeof(*is_slotless));

	for (uint32_t i = 0; i < pool->backend_count; i++) {
		members[i] = (struct hf_maglev_member){ pool->backends[i].name,
							pool->backends[i].weight, (uint16_t)i };
		is_slotless[i] = true;
	}
	if (pool->backend_count &&
	    hf_maglev_fill(members, pool->backend_count, slots, pool->table_size) == 0)
		for (uint32_t i = 0; i < pool->table_size; i++)
			is_slotless[slots[i]] = false;
	free(members);
	free(slots);
	return is_slotless;
}
