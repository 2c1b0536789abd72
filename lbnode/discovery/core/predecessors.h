/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Finds the pools whose flows each pool has after an edit: the one of the same name, and those that
 * had one of its services. No I/O.
 */
#ifndef HF_LBNODE_DISCOVERY_PREDECESSORS_H
#define HF_LBNODE_DISCOVERY_PREDECESSORS_H

#include "lib/config/config.h"

struct hf_predecessor {
	uint32_t pool;	   /* an index in the next configuration */
	uint32_t old_pool; /* and one in the former */
	bool has_other_name;
};

/* Returns *count pairs, sorted by pool, and for each pool with that of the same name first. The
 * caller frees them. Returns NULL without memory. */
struct hf_predecessor *hf_predecessors_find(const struct hf_config *old,
					    const struct hf_config *next, uint32_t *count);

#endif
