/* SPDX-License-Identifier: BSD-2-Clause */
/* Finds the known word that is most similar to a misspelt one. */
#ifndef HF_SPELLING_H
#define HF_SPELLING_H

#include <stdint.h>

/* The caller sets `word`, and zeroes the rest. */
struct hf_spelling {
	const char *word;
	const char *nearest; /* NULL: no candidate is similar */
	uint32_t edits;
};

/* Stores a pointer to the candidate in `nearest` if it is the most similar so far. */
void hf_spelling_consider(struct hf_spelling *spelling, const char *candidate);

#endif
