/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The speakers: nodes that can announce VIPs, because they are ready to serve, and BIRD has a
 * session with a router. lbnode sends their list with each lease. Except for short moments it is
 * the same on all nodes, so they all choose alike.
 *
 * Rendezvous hashing (Thaler and Ravishankar 1998) assigns items to speakers: each speaker has a
 * score for each item, and the best speakers get it. When a speaker comes or goes, only its own
 * items move. No I/O.
 */
#ifndef HF_SPEAKERS_H
#define HF_SPEAKERS_H

#include <stdbool.h>
#include <stdint.h>

#include "lib/net/address.h"

struct hf_speaker {
	uint64_t id;
	uint32_t weight; /* node.weight */
	/* Digest of its configuration: if that differs, so may the speaker's choices. */
	uint64_t config;
	uint64_t missing_vips; /* VIPs that it can't announce: a bit for each 64th of all VIPs */
};

struct hf_speakers {
	uint64_t self; /* this node's id; 0: nothing is known about any node */
	uint32_t count;
	struct hf_speaker *speaker; /* `count` speakers, sorted by id */
};

/* Replaces the list by a copy of `count` speakers, in any order. Returns 0, or -ENOMEM: then the
 * list stays as it was. */
int hf_speakers_set(struct hf_speakers *speakers, uint64_t self, const struct hf_speaker *speaker,
		    uint32_t count);
void hf_speakers_free(struct hf_speakers *speakers);

/* Returns this node's own entry; NULL: it can't announce, or nothing is known. */
const struct hf_speaker *hf_speakers_self(const struct hf_speakers *speakers);

/* Returns a hash of the VIP, which is the same on all nodes. */
uint64_t hf_vip_hash(const struct hf_prefix *vip);
/* Returns the bit of hf_speaker.missing_vips for the VIP with this hash. Each bit stands for many
 * VIPs. */
static inline uint64_t hf_vip_hash_bit(uint64_t key)
{
	return 1ULL << (key >> 58);
}

/* Returns a speaker's score for an item, whose key is any number. The higher, the better. */
uint64_t hf_speaker_score(const struct hf_speaker *speaker, uint64_t key);

/* Returns a speaker's score for one of `count` items, which have the numbers from 0 on. A speaker's
 * scores for all of them are spread evenly, so shares of few items are more even than by chance. */
uint64_t hf_speaker_even_score(const struct hf_speaker *speaker, uint32_t item, uint32_t count);

/* Returns whether `a` is better than `b` for an item, by their scores for it and their weights: of
 * many items, each speaker is the best for a share in proportion to its weight. Integers only,
 * because all nodes must get the same result. */
bool hf_speaker_outweighs(const struct hf_speaker *a, uint64_t score_a, const struct hf_speaker *b,
			  uint64_t score_b);

#endif
