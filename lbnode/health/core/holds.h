/* SPDX-License-Identifier: BSD-2-Clause */
/* An index of the holds that are in force, sorted by target. A hold is a named drain of a backend
 * or a node (override.h). The index is needed because the KV store can find a hold only by its
 * name. No I/O. */
#ifndef HF_LBNODE_HEALTH_HOLDS_H
#define HF_LBNODE_HEALTH_HOLDS_H

#include "lbnode/discovery/core/members.h"
#include "lbnode/health/core/override.h"

/* One hold. At least one of its two overrides is in force. */
struct hf_hold {
	struct hf_override current, displaced; /* the two candidates for hf_override_select() */
};

/* Initialise it with zeros. The owner frees `items`. */
struct hf_holds {
	struct hf_hold *items;
	uint32_t count;
};

/* Updates the index from the KV store's entry for this hold. Returns 0 or -ENOMEM. */
int hf_holds_update(struct hf_holds *holds, const struct hf_kv_store *store, const char *target,
		    const char *name);

/* Returns the target's oldest hold, preferring forced ones, or NULL if it has none. `server` is the
 * hash of a backend's address, or 0. */
const struct hf_override *hf_holds_find(const struct hf_holds *holds, const char *target,
					uint64_t server);

/* Returns the override that applies to a pool member, as described at hf_health_find_override(). */
struct hf_override hf_holds_find_override(const struct hf_holds *holds,
					  const struct hf_kv_store *store, const char *pool,
					  const struct hf_pool_member *member);

#endif
