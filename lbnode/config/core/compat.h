/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Compatibility with releases up to 0.4.0. Translates between the history of configuration
 * revisions (revisions.h) and what those releases gossip, store and request. No I/O. Nothing else
 * in lbnode knows their model, which has:
 *
 * - The **apply log**, an entry of the gossiped key-value (KV) store with the key 'c'. Its body is
 *   a list of 8-byte digests (hf_shared_digest.unordered): first that of the last `lbctl apply`,
 *   then those of the configurations that it has replaced. From 0.4.0 on, the id of that apply
 *   follows in 6 bytes, and then a byte of flags.
 * - A **ruling** on each change, which says whether it is unconfirmed, done or undone. Its key is
 *   'e' and one byte derived from the change's id. Its body is a Ruling of proto/change.proto.
 * - Each node's **record** of its last change, a ChangeRecord.
 *
 * A node exports each revision that it publishes, even if no old release is running, since one may
 * rejoin or be reinstalled. Exported entries are flagged, and all others are imported.
 */
#ifndef HF_LBNODE_CONFIG_COMPAT_H
#define HF_LBNODE_CONFIG_COMPAT_H

#include "lbnode/config/core/rollout.h"

/* Zero-initialize before use. */
struct hf_compat {
	uint64_t digest;	/* digest of the apply log and the rulings in the KV store */
	struct hf_ms import_at; /* when to import the rulings; 0: nothing is pending */
};

/* Imports what old releases have published. Call this before each hf_rollout_tick(). */
void hf_compat_tick(struct hf_compat *compat, struct hf_rollout *rollout, struct hf_ms now);
/* Publishes a revision in the old format. Call this from the rollout's `published` callback. */
void hf_compat_export(struct hf_rollout *rollout, const struct hf_revision *revision);

/* Handles an old lbctl's request to undo a change, or to redo it. Nodes that got the same edit one
 * by one have the same `signature`. Returns whether this node took part in that change. */
bool hf_compat_roll_back(struct hf_rollout *rollout, uint64_t change, uint64_t signature,
			 bool undoes, const char *author, const char *reason);

/* Sets the fields of the ChangeRecord that 0.4.0 reads. */
void hf_compat_write_record(const struct hf_rollout *rollout, Holdfast__ChangeRecord *record);

/* Builds the journal of a node that last ran an old release. Call this before hf_rollout_start().
 * `last_text` is the configuration that was active then, and `previous_text` the one before it,
 * whose `bytes` is 0 if there was none. */
void hf_compat_read_record(struct hf_rollout *rollout, const Holdfast__ChangeRecord *record,
			   const struct hf_text_digest *previous_text,
			   const struct hf_text_digest *last_text, const char *summary);

#endif
