// SPDX-License-Identifier: BSD-2-Clause
/* Finds the key that is most similar to a misspelt one. */
#include "lib/base/spelling.h"
#include "lib/config/internal.h"

static void consider_keys(const struct hf_config_key *keys, struct hf_spelling *spelling)
{
	for (const struct hf_config_key *k = keys; k->name; k++) {
		hf_spelling_consider(spelling, k->name);
		if (k->keys)
			consider_keys(k->keys, spelling);
	}
}

const char *hf_config_similar_key(const char *key)
{
	struct hf_spelling spelling = { .word = key };

	consider_keys(hf_config_keys, &spelling);
	return spelling.nearest;
}
