/* SPDX-License-Identifier: BSD-2-Clause */
/* Persists the journal: the list of configuration texts that this node has loaded, from which it
 * can roll back (core/journal.h). The journal is in the state file INSTANCE.change, a ChangeRecord
 * of proto/change.proto. Each text is in a file INSTANCE.text-DIGEST. */
#ifndef HF_LBNODE_JOURNAL_FILE_H
#define HF_LBNODE_JOURNAL_FILE_H

#include <limits.h>

#include "lbnode/config/core/rollout.h"

/* `old_journal` is the one saved before; the texts that only it refers to are removed. */
void hf_journal_file_save(const char *instance, const struct hf_journal *journal,
			  const struct hf_journal *old_journal);
/* Returns an empty journal if the file is missing or invalid. */
struct hf_journal hf_journal_file_load(const char *instance);

/* Saves or loads the marker that says that lbnode itself has rewritten the configuration file since
 * it last saved the journal. The marker is the file INSTANCE.going-back for a rollback, or else
 * INSTANCE.applying. It is empty, so that it can be created on a full disk. */
void hf_journal_file_save_marker(const char *instance, enum hf_file_marker marker);
enum hf_file_marker hf_journal_file_load_marker(const char *instance);

void hf_journal_text_save(const char *instance, const char *text, size_t length);
/* Loads the text whose raw bytes have this digest (hf_text_digest_bytes()). The caller frees it.
 * Returns NULL if it is missing or damaged. */
char *hf_journal_text_load(const char *instance, uint64_t bytes_digest, size_t *length);
void hf_journal_text_path(const char *instance, uint64_t bytes_digest, char path[PATH_MAX]);

#endif
