/* SPDX-License-Identifier: BSD-2-Clause */
/* Finds the override that applies to a backend or node. The KV store finds an entry only by its
 * whole key, and so can't list all overrides of a target. No I/O. */
#ifndef HF_LBNODE_HEALTH_OVERRIDE_INDEX_H
#define HF_LBNODE_HEALTH_OVERRIDE_INDEX_H

#include "lbnode/health/core/override.h"

/* The entries that have an override in force, sorted by target. Initialise it with zeros. */
struct hf_override_index {
	struct hf_indexed_override **items;
	uint32_t count;
};

void hf_override_index_free(struct hf_override_index *index);

/* Rereads the entry of `changed` from the store. Returns 0 or -ENOMEM. */
int hf_override_index_update(struct hf_override_index *index, const struct hf_kv_store *store,
			     const struct hf_override *changed);

/* Returns the strongest among `best` and the target's overrides: a disable, or else a drain, or
 * else a weight. `best` and the result may be NULL. `server` is the hash of a backend's address,
 * or 0. */
const struct hf_override *hf_override_index_find(const struct hf_override_index *index,
						 const char *target, uint64_t server,
						 const struct hf_override *best);

#endif
