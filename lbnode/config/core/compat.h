/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Translates between the history of revisions and what releases up to 0.4.0 gossip, store and ask.
 * No I/O. Nothing else in lbnode knows their model, which has:
 *
 * - The **order**, a notice with the key 'c'. Its body has unordered digests of 8 bytes: that
 *   of the last apply, and then of those that it has replaced. From 0.4.0 on, the id of that
 *   apply follows in 6 bytes, and a byte of flags.
 * - A **ruling** on each change, which says whether it is unconfirmed, done or undone. The key is
 *   'e' and one byte that follows from the id. The body is a Ruling of proto/change.proto.
 * - Each node's **record** of its last change, a ChangeRecord.
 *
 * A node exports what it posts, also if no such release runs, since one may return or be restored.
 * Exported notices have a mark, and all others are imported.
 */
#ifndef HF_LBNODE_CONFIG_COMPAT_H
#define HF_LBNODE_CONFIG_COMPAT_H

#include "lbnode/config/core/rollout.h"

/* All zero at first. */
struct hf_compat {
	uint64_t digest;	/* of orders and rulings */
	struct hf_ms import_at; /* 0: they have been imported */
};

/* To be called before each hf_rollout_tick(). */
void hf_compat_tick(struct hf_compat *compat, struct hf_rollout *rollout, struct hf_ms now);
/* For hf_rollout_calls.posted. */
void hf_compat_export(struct hf_rollout *rollout, const struct hf_revision *revision);

/* Takes a request to undo a change, or to make it again. Nodes that got the same edit one by one
 * have the same `signature`. Returns whether this node is part of that change. */
bool hf_compat_roll_back(struct hf_rollout *rollout, uint64_t change, uint64_t signature,
			 bool undoes, const char *author, const char *reason);

/* Sets the fields of the record that 0.4.0 reads. */
void hf_compat_write_record(const struct hf_rollout *rollout, Holdfast__ChangeRecord *record);

/* Makes the journal of a node that has last run such a release, before hf_rollout_start(). `last`
 * was in force then, and `before` before that; its `bytes` are 0 if there was none. */
void hf_compat_read_record(struct hf_rollout *rollout, const Holdfast__ChangeRecord *record,
			   const struct hf_text_digest *previous_text,
			   const struct hf_text_digest *last_text, const char *summary);

#endif
