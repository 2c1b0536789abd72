/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Retains the members (backends) that have left a pool's list, so that they can still be checked,
 * shown and disabled. A list says which backends belong to a pool, not which are alive or still
 * have flows. No I/O.
 *
 * A member is **removed** if its address used to be listed and no longer is, either by its pool or
 * by a pool whose services this pool has taken over. It is checked only while the pool's health
 * check stays the same, since it may fail a different check and still serve. If another member has
 * its name, it is renamed after its address.
 *
 * For HF_FALLBACK_MS after the pool's source has dropped it, a member can be a **fallback**: it
 * serves again if the list has no usable member (lbnode/health/core/fallback.h).
 */
#ifndef HF_LBNODE_DISCOVERY_REMOVED_H
#define HF_LBNODE_DISCOVERY_REMOVED_H

#include "lbnode/discovery/core/members.h"

#define HF_FALLBACK_MS 300000

/* Adds the removed members to `next`, which must have none yet. Also marks the members that sources
 * have just added. Returns 0 or -ENOMEM. */
int hf_removed_inherit(struct hf_all_members *next, const struct hf_all_members *old,
		       struct hf_ms now);

/* Returns the pool's member with this address, removed or not; or NULL. */
const struct hf_pool_member *hf_pool_find_member(const struct hf_pool_members *pool,
						 const struct hf_address *address);

/* hf_removed_append() adds a removed member that another node has reported, and invalidates
 * pointers to the pool's members. hf_removed_deduplicate() must be called afterwards. Both return 0
 * or -ENOMEM. */
int hf_removed_append(struct hf_pool_members *pool, const struct hf_pool_member *member);
int hf_removed_deduplicate(struct hf_pool_members *pool);

#endif
