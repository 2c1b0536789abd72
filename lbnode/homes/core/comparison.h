/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Finds the pools whose digests differ between nodes, at a cost that does not depend on the number
 * of the other pools. No I/O.
 *
 * Each node reports the sum of all its digests, and the digests that have changed lately. Of each
 * other node, this one remembers only where it differs. That knowledge counts only while it
 * explains the reported sum. So a lost report, or too many changes at once, can't make a pool seem
 * the same. They only leave the result unknown, until the report alone explains the sum.
 */
#ifndef HF_LBNODE_HOMES_COMPARISON_H
#define HF_LBNODE_HOMES_COMPARISON_H

#include "lbnode/bpf/maps/types.h"
#include "lib/base/time.h"

#define HF_REPORTED_MAX	   20 /* two reports fit a notice */
#define HF_DIFFERENCES_MAX 256

struct hf_pool_digest {
	uint64_t name_hash; /* of the pool */
	uint32_t value;	    /* 0: there is no such pool */
} __attribute__((packed));

/* It is sent as it is, little-endian, and ends after `count` digests. */
struct hf_digest_report {
	uint64_t sum;
	uint8_t count;
	struct hf_pool_digest digest[HF_REPORTED_MAX];
} __attribute__((packed));

struct hf_differences {
	uint32_t count;
	struct hf_pool_digest digest[HF_DIFFERENCES_MAX];
};

/* All zero at first. All is comparison.c's own. */
struct hf_comparison {
	uint64_t sum;
	uint32_t own_count, other_count;
	bool is_conclusive;
	struct hf_differences differing; /* on any node */
	struct hf_changed_pool {
		uint64_t name_hash;
		struct hf_ms at;
	} changed[HF_REPORTED_MAX];		 /* the latest first */
	struct hf_pool_digest own[HF_MAX_POOLS]; /* by label */
	struct hf_compared_node {
		uint64_t id;
		struct hf_differences differences;
	} other[HF_MAX_PEERS];
};

/* Sets one of this node's digests. */
void hf_comparison_set(struct hf_comparison *comparison, struct hf_pool_digest digest,
		       struct hf_ms now);

/* Fills this node's report. */
void hf_comparison_report(const struct hf_comparison *comparison, struct hf_digest_report *report,
			  struct hf_ms now);

/* To compare, call begin, and then take for each other node. `report`: its latest one, or NULL. */
void hf_comparison_begin(struct hf_comparison *comparison);
void hf_comparison_add_node(struct hf_comparison *comparison, uint64_t node,
			    const struct hf_digest_report *report);

/* After that: whether all nodes are known to have this node's digest of the pool. */
bool hf_comparison_agrees(const struct hf_comparison *comparison, uint64_t name_hash);

size_t hf_digest_report_size(const struct hf_digest_report *report);
/* Reads a report from the start of `bytes`, and returns its size. 0: it is invalid. */
size_t hf_digest_report_read(struct hf_digest_report *report, const uint8_t *bytes, size_t length);

#endif
