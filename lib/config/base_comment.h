/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The comment that lbctl writes above the shared sections of nodes' files:
 *
 *	# lbctl-base: UNORDERED-ORDERED LINEAGE PLACE (lets apply detect an outdated copy)
 *
 * A copy of the file inherits it, so it names the configuration from which that copy descends.
 */
#ifndef HF_CONFIG_BASE_COMMENT_H
#define HF_CONFIG_BASE_COMMENT_H

#include <stdio.h>

#include "lib/config/text_digest.h"

#define HF_BASE_COMMENT "# lbctl-base:"

struct hf_base_comment {
	struct hf_shared_digest digest; /* of the values when it was written; all 0: no comment */
	/* Hashes that describe the file that was applied; 0: unknown. `lineage` covers the author,
	 * and the digest in that file's comment. `place` covers its node and its path. */
	uint32_t lineage, place;
};

/* Whether the line, which ends before `end`, is such a comment, valid or not. */
bool hf_is_base_comment(const char *line, const char *end);
/* Returns the text's last valid comment, or all 0. */
struct hf_base_comment hf_base_comment_find(const char *text, size_t length);
void hf_base_comment_write(FILE *out, struct hf_base_comment comment);

#endif
