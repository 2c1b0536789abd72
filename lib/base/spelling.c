// SPDX-License-Identifier: BSD-2-Clause
#include "lib/base/spelling.h"

#include <string.h>
#include <sys/param.h>

#define LENGTH_MAX 40
#define EDITS_MAX  2

/* How many letters must be added, left out, replaced or swapped with their neighbour to make one
 * of the other (the optimal string alignment distance). */
static uint32_t count_edits(const char *a, const char *b)
{
	const size_t a_length = strlen(a), b_length = strlen(b);
	/* Edit distances between the prefixes of a and b. */
	uint32_t edits[LENGTH_MAX + 1][LENGTH_MAX + 1];

	if (a_length > LENGTH_MAX || b_length > LENGTH_MAX)
		return UINT32_MAX;
	for (uint32_t k = 0; k <= b_length; k++)
		edits[0][k] = k;
	for (uint32_t i = 1; i <= a_length; i++) {
		edits[i][0] = i;
		for (uint32_t k = 1; k <= b_length; k++) {
			uint32_t min_edits = edits[i - 1][k - 1] + (a[i - 1] != b[k - 1]);

			min_edits = MIN(min_edits, MIN(edits[i - 1][k], edits[i][k - 1]) + 1);
			if (i > 1 && k > 1 && a[i - 1] == b[k - 2] && a[i - 2] == b[k - 1])
				min_edits = MIN(min_edits, edits[i - 2][k - 2] + 1);
			edits[i][k] = min_edits;
		}
	}
	return edits[a_length][b_length];
}

void hf_spelling_consider(struct hf_spelling *s, const char *candidate)
{
	const uint32_t edits = count_edits(candidate, s->word);

	/* A candidate that differs in half of the word or more is another word, and not a
	 * misspelling. */
	if (edits > EDITS_MAX || 2 * edits >= strlen(s->word))
		return;
	if (s->nearest && edits >= s->edits)
		return;
	s->nearest = candidate;
	s->edits = edits;
}
