/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Weights that backends report in a header of their responses to HTTP health checks
 * (docs/setup/pools.md). No I/O.
 *
 * Several nodes, the checkers, check a backend, and a busy backend gives each a different number.
 * But all nodes must use the same weight. So only one checker publishes it, in the key-value (KV)
 * store that all nodes replicate. Each change reassigns part of the pool's Maglev table, so the
 * number is rounded, small differences are ignored, and changes are rate-limited.
 *
 * The entry's key is 'r' and `member_key`, the hash that identifies the backend in its pool
 * (hf_health_key()). Its body has two 4-byte numbers: the time of the last change, and the weight.
 * The weight is absent if the backend no longer reports one. A struct hf_stamp is a time on the
 * cluster's clock, in tenths of a second.
 */
#ifndef HF_LBNODE_HEALTH_REPORTED_WEIGHT_H
#define HF_LBNODE_HEALTH_REPORTED_WEIGHT_H

#include "lbnode/health/core/verdict.h"

#define HF_WEIGHT_HEADER       "X-Load-Balancing-Endpoint-Weight"
#define HF_REPORTED_WEIGHT_MAX 1000
/* Minimum time between two changes of a weight, in tenths of a second. */
#define HF_WEIGHT_CHANGE_INTERVAL 100

struct hf_reported_weight {
	bool is_known;	/* false: the backend reports no weight, or an invalid one */
	uint32_t value; /* 0: no new flows */
};

/* Parses the header's value: a decimal number up to HF_REPORTED_WEIGHT_MAX, which may have a
 * fraction. Rounds it to a whole number with two significant digits, but never down to 0. */
struct hf_reported_weight hf_reported_weight_parse(const char *text);

/* Returns the backend's published weight, which all nodes use. */
struct hf_reported_weight hf_reported_weight_read(const struct hf_kv_store *store,
						  uint64_t member_key);

/* Returns the ID of the node that publishes the weight: the first of `checkers` that has not voted
 * that the backend is down. Returns 0 if there is none. */
uint64_t hf_reported_weight_publisher(const struct hf_kv_store *store, uint64_t member_key,
				      const uint64_t *checkers, uint32_t count);

/* Handles a weight that this node has just received from the backend. Returns whether it has
 * published an entry. */
bool hf_reported_weight_publish(struct hf_shared_state *shared, uint64_t member_key,
				struct hf_reported_weight reported, struct hf_ms now);

#endif
