// SPDX-License-Identifier: BSD-2-Clause
#include "lib/cluster/speakers.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "lib/base/mix.h"

static int compare_speaker_ids(const void *a, const void *b)
{
	uint64_t left = ((const struct hf_speaker *)a)->id;
	uint64_t right = ((const struct hf_speaker *)b)->id;

	return (left > right) - (left < right);
}

int hf_speakers_set(struct hf_speakers *s, uint64_t self, const struct hf_speaker *speaker,
		    uint32_t count)
{
	struct hf_speaker *copy = malloc((count + 1) * sizeof(*copy));

	if (!copy)
		return -ENOMEM;
	if (count)
		memcpy(copy, speaker, count * sizeof(*copy));
	qsort(copy, count, sizeof(*copy), compare_speaker_ids);
	free(s->speaker);
	*s = (struct hf_speakers){ .self = self, .count = count, .speaker = copy };
	return 0;
}

void hf_speakers_free(struct hf_speakers *s)
{
	free(s->speaker);
	*s = (struct hf_speakers){ 0 };
}

const struct hf_speaker *hf_speakers_self(const struct hf_speakers *s)
{
	const struct hf_speaker key = { .id = s->self };

	if (!s->self || !s->count)
		return NULL;
	return bsearch(&key, s->speaker, s->count, sizeof(key), compare_speaker_ids);
}

uint64_t hf_vip_hash(const struct hf_prefix *vip)
{
	const uint32_t *word = vip->address.word;
	uint64_t key = hf_hash_mix64((uint64_t)vip->address.family << 32 | vip->length);

	key = hf_hash_mix64(key ^ ((uint64_t)word[0] << 32 | word[1]));
	return hf_hash_mix64(key ^ ((uint64_t)word[2] << 32 | word[3]));
}

uint64_t hf_speaker_score(const struct hf_speaker *speaker, uint64_t key)
{
	return hf_hash_mix64(speaker->id ^ hf_hash_mix64(key));
}

/* Divides the range of scores into `count` equal parts, and moves each item's score into its own
 * part, in the order of their random scores. */
uint64_t hf_speaker_even_score(const struct hf_speaker *speaker, uint32_t item, uint32_t count)
{
	const uint64_t score = hf_speaker_score(speaker, item);
	uint64_t rank = 0;

	if (!count)
		return score;
	for (uint32_t other = 0; other < count; other++)
		rank += hf_speaker_score(speaker, other) < score;
	return (uint64_t)(((unsigned __int128)rank << 64 | score) / count);
}

/* Returns the binary logarithm of x, in units of 2^-32. Its integer part is the place of the
 * highest bit; then x, as a number from 1 to 2, is squared for each bit of the fraction. */
static uint64_t log2_fixed(uint64_t x)
{
	uint32_t top_bit = 63 - __builtin_clzll(x | 1);
	uint64_t log = top_bit, mantissa = (x | 1) << (63 - top_bit);

	for (int bit = 0; bit < 32; bit++) {
		unsigned __int128 square = (unsigned __int128)mantissa * mantissa;
		bool is_two = square >> 127;

		mantissa = (uint64_t)(square >> (is_two ? 64 : 63));
		log = log << 1 | is_two;
	}
	return log;
}

/* Weighted rendezvous hashing (Schindelhauer and Schomaker 2005). A score, read as a fraction x
 * from 0 to 1, gives the random waiting time -log(x) / weight, and the shorter time wins. The code
 * cross-multiplies to avoid the division. */
bool hf_speaker_outweighs(const struct hf_speaker *a, uint64_t score_a, const struct hf_speaker *b,
			  uint64_t score_b)
{
	const uint64_t log_max = 64ULL << 32;
	unsigned __int128 wait_a = log_max - log2_fixed(score_a);
	unsigned __int128 wait_b = log_max - log2_fixed(score_b);

	wait_a *= b->weight;
	wait_b *= a->weight;
	return wait_a != wait_b ? wait_a < wait_b : a->id > b->id;
}
