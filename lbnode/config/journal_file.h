/* SPDX-License-Identifier: BSD-2-Clause */
/* Persists the journal: the list of configuration texts that this node has loaded (core/journal.h).
 * The journal is in the state file INSTANCE.change, a ChangeRecord of proto/change.proto. Each text
 * is in a file INSTANCE.text-DIGEST. */
#ifndef HF_LBNODE_JOURNAL_FILE_H
#define HF_LBNODE_JOURNAL_FILE_H

#include <limits.h>

#include "lbnode/config/core/rollout.h"

/* Saves the rollout's journal, and removes the texts that only `old_journal` refers to. */
void hf_journal_file_save(const char *instance, const struct hf_rollout *rollout,
			  const struct hf_journal *old_journal);
/* Loads the journal. Returns an empty one if the file is missing or invalid, or was written by an
 * older release. */
struct hf_journal hf_journal_file_load(const char *instance);
/* Builds the journal from the files of an older release. Call this before the saved copy of the
 * active configuration is replaced. */
void hf_journal_file_migrate(const char *instance, struct hf_rollout *rollout);

/* Records that lbnode has changed the configuration file since it saved the journal. The marker is
 * the file INSTANCE.going-back or INSTANCE.applying. It is empty, so it can be created on a full
 * disk. */
void hf_journal_file_save_marker(const char *instance, enum hf_file_marker marker);
enum hf_file_marker hf_journal_file_load_marker(const char *instance);

void hf_journal_text_save(const char *instance, const char *text, size_t length);
/* Loads the text whose hf_text_digest.bytes is `bytes_digest`. The caller frees it. Returns NULL if
 * it is missing or damaged. */
char *hf_journal_text_load(const char *instance, uint64_t bytes_digest, size_t *length);
void hf_journal_text_path(const char *instance, uint64_t bytes_digest, char path[PATH_MAX]);

#endif
