/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Builds revisions and a journal from what releases up to 0.4.0 have in their place. No I/O.
 *
 * - The **apply log** is a KV entry with the digests of configurations: first that of the last
 *   `lbctl apply`, then those that it has replaced. In 0.4.0, the id of that apply and a byte of
 *   flags follow.
 * - A **ruling** is a KV entry of 0.4.0 that says what has become of a change.
 * - Each node has its last two texts and, in 0.4.0, a record of the change between them.
 *
 * A change becomes the revision with the same id. Where it has none, one is derived from what is
 * stored, so that all nodes, and a repeated migration, derive the same.
 */
#ifndef HF_LBNODE_MIGRATION_HISTORY_H
#define HF_LBNODE_MIGRATION_HISTORY_H

#include "lbnode/config/core/rollout.h"
#include "proto/migration.pb-c.h"

struct hf_former_history {
	Holdfast__FormerChange record;
	struct hf_text_digest last, previous; /* previous.bytes is 0 if there was no such text */
	char summary[HF_SUMMARY_SIZE];	      /* of their difference */
	uint64_t reached_version;	      /* of the last apply log that the node has followed */
};

/* Adds the revisions to `store`, which has the stored entries, and fills *journal. Returns 0 or
 * -ENOMEM. */
int hf_migration_build_history(const struct hf_former_history *former, struct hf_kv_store *store,
			       struct hf_stamp now, struct hf_journal *journal);

#endif
