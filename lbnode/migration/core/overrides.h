/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Up to 0.5.0, an operator's drain or weight is in the entry that now has only the disable. It
 * stays there until a command needs that entry, because nodes of 0.5.0 can't end such a drain
 * elsewhere, and don't read such a weight. No I/O.
 */
#ifndef HF_LBNODE_MIGRATION_OVERRIDES_H
#define HF_LBNODE_MIGRATION_OVERRIDES_H

#include "lbnode/health/core/health.h"

/* Moves the target's former drain or weight to its own entry, if it is in the way of setting or
 * ending `next`. Returns 0 or a negative errno. */
int hf_migration_move_override(struct hf_health *health, const struct hf_kv_store *store,
			       const struct hf_override *next, struct hf_ms now);

#endif
