/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Retains the members (backends) that have left a pool's list. They may still be alive and have
 * flows, so they can still be checked, shown and disabled. No I/O.
 *
 * A member is **removed** if its address used to be listed and no longer is. The old list may be
 * the pool's own, or that of a pool whose services it has taken over. A removed member gets health
 * checks only while the pool's check stays the same: it might fail a different check although it
 * still serves. If another member has its name, it is renamed after its address.
 *
 * For HF_FALLBACK_MS after discovery (a file or DNS) has dropped it, a member can be a
 * **fallback**: it gets new flows again if no listed member is usable
 * (lbnode/health/core/fallback.h).
 */
#ifndef HF_LBNODE_DISCOVERY_REMOVED_H
#define HF_LBNODE_DISCOVERY_REMOVED_H

#include "lbnode/discovery/core/members.h"

#define HF_FALLBACK_MS 300000

/* Adds to `next` the members that `old` had and `next` lacks, as removed members. `next` must have
 * none yet. Also sets `is_just_added_or_removed` on the members that discovery has just added.
 * Returns 0 or -ENOMEM. */
int hf_removed_inherit(struct hf_all_members *next, const struct hf_all_members *old,
		       struct hf_ms now);

/* Returns the pool's member with this address, removed or not; or NULL. */
const struct hf_pool_member *hf_pool_find_member(const struct hf_pool_members *pool,
						 const struct hf_address *address);

/* hf_removed_append() adds a removed member that another node has reported, and invalidates
 * pointers to the pool's members. Call hf_removed_deduplicate() afterwards, which resolves
 * duplicate addresses and names. Both return 0 or -ENOMEM. */
int hf_removed_append(struct hf_pool_members *pool, const struct hf_pool_member *member);
int hf_removed_deduplicate(struct hf_pool_members *pool);

#endif
