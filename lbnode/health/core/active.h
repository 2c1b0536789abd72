/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Decides which backend is **preferred** in an active/standby pool (`active: one`,
 * docs/setup/pools.md). That backend is the active one whenever it can serve. It is the first in
 * the pool's list, unless an entry in the KV store (the key-value store that all nodes replicate)
 * names another. No I/O.
 *
 * An operator can publish that entry. In a pool without preemption (the default), nodes
 * publish it too: after a failover they name the new active backend, so that the old one does not
 * take over again when it recovers. They even name the first backend, so that it stays active if
 * the list changes.
 *
 * A node that restarts may have an outdated entry on disk, which must not undo such a failover. So
 * in a pool without preemption, a **restored** entry gets a version below that of all **live**
 * entries, which running nodes have published.
 */
#ifndef HF_LBNODE_HEALTH_ACTIVE_H
#define HF_LBNODE_HEALTH_ACTIVE_H

#include "lbnode/health/core/weights.h"

/* Returns the member that the KV store names as preferred, or NULL if it names none of the
 * pool's. */
const struct hf_pool_member *hf_active_find_preferred(const struct hf_kv_store *store,
						      const struct hf_pool_members *pool);

/* Whether an operator or a failover has chosen the preferred member, rather than its position in
 * the list. */
bool hf_active_is_explicit(const struct hf_kv_store *store, const struct hf_config_pool *pool);

/* Returns the pool's KV entry, or NULL. */
const struct hf_kv_entry *hf_active_find_entry(const struct hf_kv_store *store, const char *pool);

/* Whether the KV entry is one that names a pool's preferred backend. */
bool hf_is_active_entry(const struct hf_kv_entry *entry);

/* Whether this entry, read from disk, must rank below those that running nodes have published. True
 * if its pool has no preemption. Also true if `config` lacks its pool, which may have been
 * renamed. */
bool hf_active_yields_to_live_entry(const struct hf_kv_entry *entry,
				    const struct hf_config *config);

#endif
