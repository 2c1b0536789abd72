/* SPDX-License-Identifier: BSD-2-Clause */
/* Reads key files, and configurations that may lack sections. */
#ifndef HF_LBCTL_FILE_H
#define HF_LBCTL_FILE_H

#include "lib/config/base_comment.h"
#include "lib/config/config.h"

#define HF_DEFAULT_CONFIG "/etc/holdfast/holdfast.yaml"

/* Returns the file's bytes with a terminating NUL, which the caller frees, and sets *length unless
 * that is NULL. Returns NULL, with errno set, if it can't be read or has more than HF_SECTIONS_MAX
 * bytes. */
char *hf_read_file(const char *path, size_t *length);

/* Returns the sections of `text` that `kinds` selects (lib/config/sections.h). The caller frees the
 * result. */
char *hf_pick_sections(const void *text, size_t length, unsigned int kinds);

/* Returns `own`, followed by the comment and the shared sections of `text`. The caller frees it. */
char *hf_join_sections(const char *own, struct hf_base_comment comment, const char *text,
		       size_t length);

/* Loads a configuration from `text`; error messages call it `name`. If the text has no section
 * `cluster`, it is completed with the sections that it lacks from `own`, a node's node-specific
 * sections. Returns NULL after logging an error. */
const struct hf_config *hf_load_sections(const char *name, const char *text, size_t length,
					 const char *own);

/* Like hf_load_sections(), but reads the text from a file. */
const struct hf_config *hf_load_file_sections(const char *path, const char *own);

#endif
