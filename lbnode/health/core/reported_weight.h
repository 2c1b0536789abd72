/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Weights that backends report in the answers to their HTTP checks (docs/setup/pools.md). No I/O.
 *
 * Each checker gets answers of its own, and a busy backend gives each another number. So one
 * checker posts the weight on the notice board, and all nodes use what is there. Each change moves
 * slots, so the number is rounded, small differences are ignored, and a weight stays for a while.
 *
 * A notice's key is 'r' and the member's key. Its body has two numbers of 4 bytes: the stamp of the
 * last change, and the weight, which is missing if the backend no longer reports one.
 */
#ifndef HF_LBNODE_HEALTH_REPORTED_WEIGHT_H
#define HF_LBNODE_HEALTH_REPORTED_WEIGHT_H

#include "lbnode/health/core/verdict.h"

#define HF_WEIGHT_HEADER	  "X-Load-Balancing-Endpoint-Weight"
#define HF_REPORTED_WEIGHT_MAX	  1000
#define HF_WEIGHT_CHANGE_INTERVAL 100 /* stamps: the least time between two changes */

struct hf_reported_weight {
	bool is_known;	/* false: there is none, or it is not valid */
	uint32_t value; /* 0: no new flows */
};

/* Reads the header's value: a decimal number up to HF_REPORTED_WEIGHT_MAX, which may have a
 * fraction. Rounds it to a whole number of two significant digits, but never down to 0. */
struct hf_reported_weight hf_reported_weight_parse(const char *text);

/* Returns the weight that is in force for the member of that key (hf_health_key()). */
struct hf_reported_weight hf_reported_weight_read(const struct hf_kv_store *store, uint64_t key);

/* Returns which of the checkers posts the weight: the first that does not find the backend down. 0:
 * none. */
uint64_t hf_reported_weight_publisher(const struct hf_kv_store *store, uint64_t key,
				      const uint64_t *checkers, uint32_t count);

/* Writes the notice for a weight that the node `self` has just seen. `version` is the cluster's
 * clock in ms. Returns false if nothing is to be posted now. */
bool hf_reported_weight_build(struct hf_health_kv_buf *out, const struct hf_kv_store *store,
			      uint64_t key, uint64_t self, struct hf_reported_weight reported,
			      struct hf_stamp stamp, uint64_t version);

bool hf_is_reported_weight_entry(const struct hf_kv_entry *entry);

#endif
