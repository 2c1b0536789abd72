/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The speakers: nodes that can announce VIPs, because they are ready to serve, and BIRD has a
 * session with a router. lbnode sends their list with each lease. Except for short moments it is
 * the same on all nodes, so they all choose alike.
 *
 * Rendezvous hashing (Thaler and Ravishankar 1998) assigns things to speakers: each speaker has a
 * score for each thing, and the best ones get it. When a speaker comes or goes, only its own things
 * move. No I/O.
 */
#ifndef HF_SPEAKERS_H
#define HF_SPEAKERS_H

#include <stdbool.h>
#include <stdint.h>

#include "lib/net/address.h"

struct hf_speaker {
	uint64_t id;
	uint32_t weight;       /* node.weight */
	uint64_t config;       /* digest of its configuration: if it differs, so may its choices */
	uint64_t missing_vips; /* VIPs that it can't announce: a bit for each 64th of all VIPs */
};

struct hf_speakers {
	uint64_t self; /* this node's id; 0: nothing is known of the others, or of this one */
	uint32_t count;
	struct hf_speaker *speaker; /* `count` of them, in the order of their ids */
};

/* Replaces the list by a copy of `count` speakers, in any order. Returns 0, or -ENOMEM: then the
 * list stays as it was. */
int hf_speakers_set(struct hf_speakers *speakers, uint64_t self, const struct hf_speaker *speaker,
		    uint32_t count);
void hf_speakers_free(struct hf_speakers *speakers);

/* Returns this node's own entry; NULL: it can't announce, or nothing is known. */
const struct hf_speaker *hf_speakers_self(const struct hf_speakers *speakers);

/* Returns a key for the VIP, which is the same on all nodes. */
uint64_t hf_vip_hash(const struct hf_prefix *vip);
/* Returns the bit of hf_speaker.lacks for the VIP with this key. Each bit stands for many VIPs. */
static inline uint64_t hf_vip_hash_bit(uint64_t key)
{
	return 1ULL << (key >> 58);
}

/* Returns a speaker's score for a thing, whose key is any number. The higher, the better. */
uint64_t hf_speaker_score(const struct hf_speaker *speaker, uint64_t key);

/* Returns a speaker's score for one of `count` things, which have the numbers from 0 on. A
 * speaker's scores for all of them are spread evenly, so shares of few things are more even than by
 * chance. */
uint64_t hf_speaker_even_score(const struct hf_speaker *speaker, uint32_t item, uint32_t count);

/* Returns whether `a` is better than `b` for a thing, by their scores for it and their weights: of
 * many things, each speaker is the best for a share in proportion to its weight. Integers only,
 * because all nodes must get the same result. */
bool hf_speaker_outweighs(const struct hf_speaker *a, uint64_t score_a, const struct hf_speaker *b,
			  uint64_t score_b);

#endif
