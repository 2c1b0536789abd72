/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The entries of the cluster's key-value (KV) store for pools with `balance`. One node, the pool's
 * **leader**, publishes a **factor** for each member, which scales its weight. lbnode/balance/
 * computes the factors. No I/O.
 *
 *	leader	key: 'B', the pool's key (8)	body: number of members that report to it (4)
 *	factor	key: 'b', the member's key (8)	body: the factor in thousandths (4)
 *
 * The leader is its entry's author. Factors are in force only while their pool has a leader, so the
 * configured weights return by themselves when no node gets reports.
 */
#ifndef HF_LBNODE_HEALTH_FACTOR_KV_H
#define HF_LBNODE_HEALTH_FACTOR_KV_H

#include "lbnode/health/core/verdict.h"

#define HF_FACTOR_ONE 1000
#define HF_FACTOR_MIN 200
#define HF_FACTOR_MAX 2000

/* The lifetimes of the entries, in tenths of a second. */
#define HF_FACTOR_LEADER_TTL (20 * HF_STAMPS_PER_SECOND)
#define HF_FACTOR_TTL	     (120 * HF_STAMPS_PER_SECOND)

struct hf_factor_leader {
	uint64_t node; /* 0: the pool has no leader */
	uint32_t reporting;
	uint32_t age; /* of its entry, in tenths of a second */
};

struct hf_factor_leader hf_factor_leader(const struct hf_kv_store *store, uint64_t pool_key,
					 struct hf_stamp stamp);
/* Publishes that this node leads the pool. */
void hf_factor_claim_pool(const struct hf_kv_access *kv, uint64_t pool_key, uint32_t reporting);

/* Returns the member's factor, or HF_FACTOR_ONE if it has no valid one. */
uint32_t hf_factor_in_force(const struct hf_kv_store *store, uint64_t pool_key,
			    uint64_t member_key);
/* Returns the age of the member's factor, in tenths of a second. */
uint32_t hf_factor_age(const struct hf_kv_store *store, uint64_t member_key, struct hf_stamp stamp);
void hf_factor_publish(const struct hf_kv_access *kv, uint64_t member_key, uint32_t factor);

#endif
