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
	/* Digest of the node's configuration. Nodes with different digests may disagree on who
	 * announces a VIP. */
	uint64_t config;
	/* The VIPs that the node can't announce, as a bitmap of hf_vip_hash_bit(). */
	uint64_t missing_vips;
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

/* Returns this node's entry in the list of nodes that can announce VIPs. Returns NULL if this node
 * can't, or the list is not known yet. */
const struct hf_speaker *hf_speakers_self(const struct hf_speakers *speakers);

/* Returns a hash of the VIP, which is the same on all nodes. */
uint64_t hf_vip_hash(const struct hf_prefix *vip);
/* Returns the bit of hf_speaker.missing_vips for the VIP with this hash. Each bit stands for many
 * VIPs. */
static inline uint64_t hf_vip_hash_bit(uint64_t key)
{
	return 1ULL << (key >> 58);
}

/* Returns a node's rendezvous hashing score for the item that `key` identifies, such as a VIP. The
 * nodes with the highest scores get the item. */
uint64_t hf_speaker_score(const struct hf_speaker *speaker, uint64_t key);

/* Like hf_speaker_score(), for one of `count` items that are numbered from 0. Each node's scores
 * for these items are spread evenly over the range. So a small number of items is divided among the
 * nodes more evenly than with random scores. */
uint64_t hf_speaker_even_score(const struct hf_speaker *speaker, uint32_t item, uint32_t count);

/* Weighted rendezvous hashing: returns whether node `a` beats node `b` for an item, given their
 * scores for it. Over many items, each node wins a share in proportion to its weight. It uses only
 * integers, because all nodes must get the same result. */
bool hf_speaker_outweighs(const struct hf_speaker *a, uint64_t score_a, const struct hf_speaker *b,
			  uint64_t score_b);

#endif
