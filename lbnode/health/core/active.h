/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Decides which backend is preferred in an active/standby pool (`active: one`,
 * docs/setup/pools.md). That is the first backend, unless an entry in the cluster's KV store names
 * another. No I/O.
 *
 * An operator can publish that entry. Without `preempt`, each node also publishes it when it sees
 * another backend take over. Nodes then also name the first backend, so that it stays active if the
 * list changes.
 *
 * Without `preempt`, a node that returns must not displace the backend that has served meanwhile.
 * So an entry that it restores from disk gets a version below all **live** entries, which running
 * nodes have published. Nodes that have clients keep a live entry in the store.
 *
 * The entry's key is 'a' and a hash of the pool's name. Its body is:
 *
 *     8 bytes  the backend's identity, or 0 for the first; releases up to 0.4.0 have only this
 *     8 bytes  a hash of its address
 *     8 bytes  a hash of its name
 *     1 byte   1: it was the first, and nobody chose it; a pool with `preempt` ignores the entry
 *
 * A configuration edit preserves a backend's address or its name (lib/config/edit.h). So nodes find
 * the same server whether or not they have loaded that edit.
 *
 * The hf_active_build_*() functions fill `out` with an entry, and leave its author to the caller.
 */
#ifndef HF_LBNODE_HEALTH_ACTIVE_H
#define HF_LBNODE_HEALTH_ACTIVE_H

#include "lbnode/health/core/usable.h"

/* Returns the member that the KV store names as preferred, or NULL if it names none of the
 * pool's. */
const struct hf_pool_member *hf_active_find_preferred(const struct hf_kv_store *store,
						      const struct hf_pool_members *pool);

/* Whether an operator or a failover has chosen the preferred member, rather than its position in
 * the list. */
bool hf_active_is_explicit(const struct hf_kv_store *store, const struct hf_config_pool *pool);

/* Returns the pool's KV entry, or NULL. */
const struct hf_kv_entry *hf_active_find_entry(const struct hf_kv_store *store, const char *pool);

/* Builds an entry that prefers this member. The caller sets its version. */
void hf_active_build_entry(struct hf_health_kv_buf *out, const char *pool,
			   const struct hf_pool_member *member);

bool hf_is_active_entry(const struct hf_kv_entry *entry);

/* Whether this stored entry must rank below live ones: its pool has no `preempt`, or is unknown and
 * so may have been renamed. */
bool hf_active_yields_to_live_entry(const struct hf_kv_entry *entry,
				    const struct hf_config *config);

/* Rebuilds the pool's entry as a live one, if the pool needs that and has none. Returns whether it
 * did. The entry gets back its original version, so that it overrules no later decision. */
bool hf_active_build_renewal(struct hf_health_kv_buf *out, const struct hf_kv_store *store,
			     const struct hf_config_pool *pool);

/* Without `preempt`, builds an entry for the currently active backend if the stored entry names no
 * member of the pool, or has an outdated name or address. Returns whether it did. */
bool hf_active_build_for_current(struct hf_health_kv_buf *out, const struct hf_kv_store *store,
				 const struct hf_config_pool *pool, const struct hf_usable *usable,
				 uint32_t count);

/* Builds the entry that `next` needs to prefer the same server as `old`, which is the same pool
 * before an edit. Returns false if no entry is needed. */
bool hf_active_build_after_edit(struct hf_health_kv_buf *out, const struct hf_kv_store *store,
				const struct hf_pool_members *old,
				const struct hf_pool_members *next);

/* Returns the backend that has taken over from the preferred one and should be preferred from now
 * on, or NULL. Returns NULL on a node that may be cut off from the network. */
const struct hf_usable *hf_active_find_successor(const struct hf_kv_store *store,
						 const struct hf_config_pool *pool,
						 const struct hf_usable *usable, uint32_t count);

#endif
