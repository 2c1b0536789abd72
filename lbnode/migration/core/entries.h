/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Converts the KV entries of earlier releases. They are in the state directory, and also arrive by
 * gossip, because 0.5.0 passes on what it has stored. No I/O.
 *
 * A conversion only appends to the body. So the result wins over its original in every store, and
 * 0.5.0 reads the same from both.
 */
#ifndef HF_LBNODE_MIGRATION_ENTRIES_H
#define HF_LBNODE_MIGRATION_ENTRIES_H

#include "lbnode/cluster/core/shared_state.h"

enum hf_retired_kv_kind {
	HF_KV_APPLY_LOG = 'c', /* history.h */
	HF_KV_RULING = 'e',    /* history.h */
	HF_KV_HALF_OPEN = 't',
};

struct hf_migrated_entry {
	struct hf_kv_entry entry;
	uint8_t body[HF_KV_BODY_MAX];
};

bool hf_migration_is_retired(const struct hf_kv_entry *entry);

/* Returns the entry in the current format: `entry` itself, or one in `buffer` with the same key. */
const struct hf_kv_entry *hf_migration_convert(const struct hf_kv_entry *entry,
					       struct hf_migrated_entry *buffer);

/* Merges a received entry in the current format. One of a retired kind is deleted from the cluster
 * instead: it would stay for ever, and 0.5.0 could take it for a new change. */
void hf_migration_merge(struct hf_shared_state *shared, const struct hf_kv_entry *entry,
			struct hf_ms now);

#endif
