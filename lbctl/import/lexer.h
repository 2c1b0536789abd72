/* SPDX-License-Identifier: BSD-2-Clause */
/* Reads keepalived's syntax: a line is a keyword with values, and may have a block. */
#ifndef HF_LBCTL_IMPORT_LEXER_H
#define HF_LBCTL_IMPORT_LEXER_H

#include "lbctl/import/diagnostics.h"

/* Reads the text and all files that it includes. Returns a statement without words, whose block is
 * the file. Errors become diagnostics of the import. */
const struct hf_statement *hf_import_read(struct hf_import *import, const char *name,
					  const char *text, const char *id);

/* Splits a line into words at blanks, except in "quoted texts". Returns the number of words. */
uint32_t hf_import_split(struct hf_import *import, const char *line, size_t length,
			 const char ***words);

#endif
