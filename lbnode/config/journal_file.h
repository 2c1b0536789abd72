/* SPDX-License-Identifier: BSD-2-Clause */
/* Stores a node's journal in INSTANCE.change, a ChangeRecord of proto/change.proto, and each of its
 * texts in INSTANCE.text-DIGEST. */
#ifndef HF_LBNODE_JOURNAL_FILE_H
#define HF_LBNODE_JOURNAL_FILE_H

#include <limits.h>

#include "lbnode/config/core/rollout.h"

/* Also removes the texts that `former` had, and that the rollout's journal no longer has. */
void hf_journal_file_save(const char *instance, const struct hf_rollout *rollout,
			  const struct hf_journal *old_journal);
/* Returns an empty journal if there is no valid one, or if an older release has written the file.
 */
struct hf_journal hf_journal_file_load(const char *instance);
/* Makes the journal from what such a release has stored, before the text in force is replaced. */
void hf_journal_file_migrate(const char *instance, struct hf_rollout *rollout);

/* The note is INSTANCE.going-back or INSTANCE.applying. It is empty, so a full disk has room. */
void hf_journal_file_save_unrecorded(const char *instance, enum hf_unrecorded action);
enum hf_unrecorded hf_journal_file_load_unrecorded(const char *instance);

void hf_journal_text_save(const char *instance, const char *text, size_t length);
/* `bytes` is hf_text_digest.bytes. The caller frees the text. NULL: it is missing or damaged. */
char *hf_journal_text_load(const char *instance, uint64_t bytes_digest, size_t *length);
void hf_journal_text_path(const char *instance, uint64_t bytes_digest, char path[PATH_MAX]);

#endif
