/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Keeps the members that have left a pool's list, so that they can still be checked, shown and
 * disabled. A list says who belongs to a pool, not who is alive or has flows. No I/O.
 *
 * A member is **removed** if its pool, or a pool whose services that has taken over, listed its
 * address before and does not now. It is checked only while the pool has the check that it had,
 * since it may fail another one and still serve. If another member has its name, it is named by its
 * address.
 *
 * A member that the pool's source has dropped is a **fallback** for HF_FALLBACK_MS
 * (lbnode/health/core/fallback.h).
 */
#ifndef HF_LBNODE_DISCOVERY_REMOVED_H
#define HF_LBNODE_DISCOVERY_REMOVED_H

#include "lbnode/discovery/core/members.h"

#define HF_FALLBACK_MS 300000

/* Adds the removed members to `next`, which has none yet, and marks those that sources have added.
 * Returns 0 or -ENOMEM. */
int hf_removed_inherit(struct hf_all_members *next, const struct hf_all_members *old,
		       struct hf_ms now);

/* Returns the pool's member with this address, removed or not; or NULL. */
const struct hf_pool_member *hf_pool_find_member(const struct hf_pool_members *pool,
						 const struct hf_address *address);

/* Adds a removed member that another node has reported. Pointers to the pool's members become
 * invalid. hf_removed_deduplicate() must follow. Both return 0 or -ENOMEM. */
int hf_removed_append(struct hf_pool_members *pool, const struct hf_pool_member *member);
int hf_removed_deduplicate(struct hf_pool_members *pool);

#endif
