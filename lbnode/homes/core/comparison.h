/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Finds the pools whose digests (hashes of their state) differ between nodes, at a cost that does
 * not grow with the number of pools that agree. No I/O.
 *
 * Each node reports the sum of all its digests, and the digests that have changed recently. For
 * each other node, this node remembers only the digests that differ from its own. It trusts these
 * differences only while they account for the reported sum. So neither a lost report nor too many
 * changes at once can make a pool seem equal. The result is then unknown, until the digests in a
 * later report account for the sum.
 */
#ifndef HF_LBNODE_HOMES_COMPARISON_H
#define HF_LBNODE_HOMES_COMPARISON_H

#include "lbnode/bpf/maps/types.h"
#include "lib/base/time.h"

#define HF_REPORTED_MAX	   20 /* digests per report; two reports must fit into one gossiped entry */
#define HF_DIFFERENCES_MAX 256

struct hf_pool_digest {
	uint64_t name_hash; /* identifies the pool */
	uint32_t value;	    /* 0: the node has no such pool */
} __attribute__((packed));

/* A node's report in wire format: little-endian, and cut off after `count` digests. */
struct hf_digest_report {
	/* Sum of a hash of each of the node's digests, including those that are not listed here. */
	uint64_t sum;
	uint8_t count;
	struct hf_pool_digest digest[HF_REPORTED_MAX];
} __attribute__((packed));

/* A set of digests, with at most one for each pool. */
struct hf_digest_set {
	uint32_t count;
	struct hf_pool_digest digest[HF_DIFFERENCES_MAX];
};

/* Zero-initialize it. All fields are private to comparison.c. */
struct hf_comparison {
	/* This node's sum, as in its report. */
	uint64_t sum;
	uint32_t own_count, peer_count;
	/* The last comparison found all differences to all other nodes (peers). */
	bool is_conclusive;
	struct hf_digest_set all_differences; /* the union of the differences of all peers */
	struct hf_changed_pool {
		uint64_t name_hash;
		struct hf_ms at;
	} recent_changes[HF_REPORTED_MAX];	 /* recently changed pools, the latest first */
	struct hf_pool_digest own[HF_MAX_POOLS]; /* this node's digests, sorted by name hash */
	struct hf_compared_node {
		uint64_t id;
		/* The peer's digests that differ from this node's. */
		struct hf_digest_set differences;
	} peer[HF_MAX_PEERS];
};

/* Sets one of this node's digests. A value of 0 removes the pool. */
void hf_comparison_set(struct hf_comparison *comparison, struct hf_pool_digest digest,
		       struct hf_ms now);

/* Fills this node's report. */
void hf_comparison_report(const struct hf_comparison *comparison, struct hf_digest_report *report,
			  struct hf_ms now);

/* To compare, call hf_comparison_begin(), and then hf_comparison_add_node() for each other node.
 * `report` is that node's latest report, or NULL. */
void hf_comparison_begin(struct hf_comparison *comparison);
void hf_comparison_add_node(struct hf_comparison *comparison, uint64_t node,
			    const struct hf_digest_report *report);

/* Returns whether the last comparison showed that all nodes have this node's digest of the pool. */
bool hf_comparison_agrees(const struct hf_comparison *comparison, uint64_t name_hash);

size_t hf_digest_report_size(const struct hf_digest_report *report);
/* Reads a report from the start of `bytes`, and returns its size; 0 if it is invalid. */
size_t hf_digest_report_read(struct hf_digest_report *report, const uint8_t *bytes, size_t length);

#endif
