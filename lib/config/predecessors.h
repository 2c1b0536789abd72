/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Finds each pool's predecessors after a configuration change: the old pools whose flows it
 * inherits. These are the pool of the same name, and any pool that had one of its services. No I/O.
 */
#ifndef HF_CONFIG_PREDECESSORS_H
#define HF_CONFIG_PREDECESSORS_H

#include "lib/config/config.h"

struct hf_predecessor {
	uint32_t pool;	   /* the pool's index in the next configuration */
	uint32_t old_pool; /* the predecessor's index in the old configuration */
	/* The two pools have different names, and are linked by a service that has moved. */
	bool has_other_name;
};

/* Returns an array of *count pairs, sorted by pool. For each pool, the predecessor of the same name
 * comes first. The caller frees the array. Returns NULL if out of memory. */
struct hf_predecessor *hf_predecessors_find(const struct hf_config *old,
					    const struct hf_config *next, uint32_t *count);

#endif
