/* SPDX-License-Identifier: BSD-2-Clause */
/* The holds that are in force (override.h), sorted by target. The board can find a hold only by its
 * name. No I/O. */
#ifndef HF_LBNODE_HEALTH_HOLDS_H
#define HF_LBNODE_HEALTH_HOLDS_H

#include "lbnode/discovery/core/members.h"
#include "lbnode/health/core/override.h"

/* At least one of the two is in force. */
struct hf_hold {
	struct hf_override current, displaced; /* as for hf_override_select() */
};

/* All zero at first. The owner frees `all`. */
struct hf_holds {
	struct hf_hold *items;
	uint32_t count;
};

/* Follows the board's notice of this hold. Returns 0 or -ENOMEM. */
int hf_holds_update(struct hf_holds *holds, const struct hf_kv_store *store, const char *target,
		    const char *name);

/* Returns the target's oldest hold, or one that is forced; NULL: it has none. `server` is the hash
 * of a backend's address, or 0. */
const struct hf_override *hf_holds_find(const struct hf_holds *holds, const char *target,
					uint64_t server);

/* As hf_health_find_override(). */
struct hf_override hf_holds_find_override(const struct hf_holds *holds,
					  const struct hf_kv_store *store, const char *pool,
					  const struct hf_pool_member *member);

#endif
