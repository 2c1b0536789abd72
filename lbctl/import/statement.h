/* SPDX-License-Identifier: BSD-2-Clause */
/* A statement of keepalived.conf, and its location. Diagnostics refer to both. */
#ifndef HF_LBCTL_IMPORT_STATEMENT_H
#define HF_LBCTL_IMPORT_STATEMENT_H

#include <stdbool.h>
#include <stdint.h>

/* A location in a configuration file. Line 0 means the whole file. */
struct hf_location {
	const char *file;
	uint32_t line;
	/* The statement that is meant, since a line may have several; NULL: none in particular. */
	struct hf_statement *statement;
};

struct hf_statement {
	struct hf_location place;
	const char **words; /* the keyword first */
	uint32_t word_count;
	bool has_block;
	/* `is_carried`: the generated configuration has this setting. `is_reported`: a diagnostic
	 * mentions it. A statement with neither is reported as dropped (audit.h). */
	bool is_carried, is_reported;
	struct hf_statement *first, *last; /* first and last statement of this statement's block */
	struct hf_statement *next, *parent;
	struct hf_statement *next_same; /* the next one in the parent's block with this keyword */
	uint32_t position;		/* in the parent's block, from 0 */
	/* The statements of this one's block, sorted by keyword, and by keyword and value. Equal
	 * ones keep their order (lookup.h). */
	struct hf_statement **by_keyword, **by_value;
};

#endif
