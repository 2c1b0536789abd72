/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Compatibility with the older releases up to 0.4.0, so that they can run in one cluster with this
 * one. No I/O.
 *
 * This release keeps a history of configuration changes (revisions.h); the rollout is its state
 * machine. The older releases have no history. Only this module knows what they have instead:
 *
 * - The **apply log**, an entry of the gossiped key-value (KV) store with the key 'c'. Its body is
 *   a list of 8-byte digests of configurations (hf_shared_digest.unordered): first that of the last
 *   `lbctl apply`, then those that it has replaced. From 0.4.0 on, the id of that apply follows in
 *   6 bytes, and then a byte of flags.
 * - A **ruling** on each change: a KV entry that says whether the change is unconfirmed, done,
 *   expired or undone. Its key is 'e' and one byte derived from the change's id. Its body is a
 *   Ruling of proto/change.proto.
 * - Each node's **record** of its last change, a ChangeRecord on disk.
 *
 * A node exports each revision that it publishes to these formats. It does so even if no older
 * release is running, since one may rejoin or be reinstalled. Exported entries have a flag. Entries
 * without it come from an older release, and are imported as revisions.
 */
#ifndef HF_LBNODE_CONFIG_COMPAT_H
#define HF_LBNODE_CONFIG_COMPAT_H

#include "lbnode/config/core/rollout.h"

/* Zero-initialize before use. */
struct hf_compat {
	uint64_t digest;	/* digest of the apply log and the rulings, to detect changes */
	struct hf_ms import_at; /* when to import the latest ruling; 0: no import is pending */
};

/* Imports what old releases have published. Call this before each hf_rollout_tick(). */
void hf_compat_tick(struct hf_compat *compat, struct hf_rollout *rollout, struct hf_ms now);
/* Publishes a revision in the old format. Call this from the rollout's `published` callback. */
void hf_compat_export(struct hf_rollout *rollout, const struct hf_revision *revision);

/* Handles the request of an older lbctl to undo the change with this id, or to redo it if `undoes`
 * is false. Nodes that reloaded the same edit one by one have different ids for it, so the request
 * also has the edit's digest, `signature`. Returns whether this node has loaded that change. */
bool hf_compat_roll_back(struct hf_rollout *rollout, uint64_t change, uint64_t signature,
			 bool undoes, const char *author, const char *reason);

/* Sets the fields of the ChangeRecord that release 0.4.0 reads after a downgrade. */
void hf_compat_write_record(const struct hf_rollout *rollout, Holdfast__ChangeRecord *record);

/* After an upgrade, builds the node's journal (the list of the texts that it has loaded) from the
 * older release's record. Call this before hf_rollout_start(). `last_text` is the configuration
 * that was active last, and `previous_text` the one before it; previous_text->bytes is 0 if there
 * was none. `summary` describes their difference. */
void hf_compat_read_record(struct hf_rollout *rollout, const Holdfast__ChangeRecord *record,
			   const struct hf_text_digest *previous_text,
			   const struct hf_text_digest *last_text, const char *summary);

#endif
