/* SPDX-License-Identifier: BSD-2-Clause */
/* Finds statements in a block of keepalived.conf, in logarithmic time. */
#ifndef HF_LBCTL_IMPORT_LOOKUP_H
#define HF_LBCTL_IMPORT_LOOKUP_H

#include "lbctl/import/diagnostics.h"

/* Returns the statement's second word, or "". */
const char *hf_import_value(const struct hf_statement *s);

/* Prepares a complete block for hf_import_find(), and sets `next_same` of its statements. */
void hf_import_index_block(struct hf_import *import, struct hf_statement *block);

/* Returns the first statement of the block with this keyword and, unless that is NULL, this
 * value. */
const struct hf_statement *hf_import_find(const struct hf_statement *block, const char *keyword,
					  const char *value);

#endif
