/* SPDX-License-Identifier: BSD-2-Clause */
/* An index of the holds that are in force. A hold is a named drain, and a kind of override
 * (override.h). Its target is the name of the backend or node that it drains. The cluster's KV
 * store can find a hold only by target and name together, so this index is needed to find all holds
 * of a target. No I/O. */
#ifndef HF_LBNODE_HEALTH_HOLDS_H
#define HF_LBNODE_HEALTH_HOLDS_H

#include "lbnode/discovery/core/members.h"
#include "lbnode/health/core/override.h"

/* One hold. At least one of its two overrides is in force. */
struct hf_hold {
	/* `current` applies to the server that has the target's name now. `displaced` applies to
	 * the server that had this name before a configuration edit. */
	struct hf_override current, displaced;
};

/* The holds, sorted by target and then by name. Initialise it with zeros. The owner frees
 * `items`. */
struct hf_holds {
	struct hf_hold *items;
	uint32_t count;
};

/* Adds, replaces or removes the hold with this target and name, according to its entry in the KV
 * store. Returns 0 or -ENOMEM. */
int hf_holds_update(struct hf_holds *holds, const struct hf_kv_store *store, const char *target,
		    const char *name);

/* Returns the target's oldest hold, or NULL if it has none. Holds that were set with --force come
 * first. `server` is the hash of a backend's address, which selects between `current` and
 * `displaced`; or 0. */
const struct hf_override *hf_holds_find(const struct hf_holds *holds, const char *target,
					uint64_t server);

/* Returns the override that applies to a pool member: an operator's drain or disable, or else a
 * hold, or else any other override. Its action is HF_OVERRIDE_NONE if there is none. */
struct hf_override hf_holds_find_override(const struct hf_holds *holds,
					  const struct hf_kv_store *store, const char *pool,
					  const struct hf_pool_member *member);

#endif
