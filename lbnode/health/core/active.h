/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Which backend is preferred in a pool with `active: one` (docs/setup/pools.md). That is the first
 * one, unless a notice on the board names another. An operator can post it. Without `preempt`, so
 * does each node that sees another backend take over. Nodes then also name the first one, so
 * that it stays active if the list changes. No I/O.
 *
 * Without `preempt`, a node that returns must not depose the backend that has served meanwhile. So
 * its stored notice is outranked, and nodes that have clients keep a living one on the board.
 *
 * The notice's key is 'a' and a hash of the pool's name. Its body is:
 *
 *	8 bytes	the backend's identity, or 0 for the first; releases up to 0.4.0 have only this
 *	8 bytes	a hash of its address
 *	8 bytes	a hash of its name
 *	1 byte	1: it was the first, and nobody has chosen it; a pool with `preempt` ignores it
 *
 * An edit keeps a backend's address or its name (lib/config/edit.h). So nodes find the same server
 * whether they have loaded that edit or not.
 *
 * Functions that write a notice leave its author to the caller.
 */
#ifndef HF_LBNODE_HEALTH_ACTIVE_H
#define HF_LBNODE_HEALTH_ACTIVE_H

#include "lbnode/health/core/usable.h"

/* Returns the member that the board prefers; NULL: it names none of them. */
const struct hf_pool_member *hf_active_find_preferred(const struct hf_kv_store *store,
						      const struct hf_pool_members *pool);

/* Whether an operator or a failover has chosen that member, and not just its place in the list. */
bool hf_active_is_explicit(const struct hf_kv_store *store, const struct hf_config_pool *pool);

/* Returns the pool's notice, or NULL. */
const struct hf_kv_entry *hf_active_find_entry(const struct hf_kv_store *store, const char *pool);

/* Writes a notice that still lacks its version. */
void hf_active_build_entry(struct hf_health_kv_buf *out, const char *pool,
			   const struct hf_pool_member *member);

bool hf_is_active_entry(const struct hf_kv_entry *entry);

/* Whether the notice is that of a pool without `preempt`, or of one that may have been renamed. */
bool hf_active_yields_to_live_entry(const struct hf_kv_entry *entry,
				    const struct hf_config *config);

/* Writes the pool's notice again, if it needs a living one and has none. Returns whether it did.
 * The notice gets its original version, so that it outranks no later decision. */
bool hf_active_build_renewal(struct hf_health_kv_buf *out, const struct hf_kv_store *store,
			     const struct hf_config_pool *pool);

/* Without `preempt`, writes a notice for the active backend if the board's names none of the pool,
 * or not by its present name and address. Returns whether it did. */
bool hf_active_build_for_current(struct hf_health_kv_buf *out, const struct hf_kv_store *store,
				 const struct hf_config_pool *pool, const struct hf_usable *usable,
				 uint32_t count);

/* Writes the notice that `next` needs to prefer the same server as `former`, which is the same pool
 * before an edit. Returns false if it needs none. */
bool hf_active_build_after_edit(struct hf_health_kv_buf *out, const struct hf_kv_store *store,
				const struct hf_pool_members *old,
				const struct hf_pool_members *next);

/* Returns the backend that has taken over from the preferred one, and is to be preferred from now
 * on; or NULL. A node that may be cut off changes nothing. */
const struct hf_usable *hf_active_find_successor(const struct hf_kv_store *store,
						 const struct hf_config_pool *pool,
						 const struct hf_usable *usable, uint32_t count);

#endif
