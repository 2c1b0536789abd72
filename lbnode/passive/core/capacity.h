/* SPDX-License-Identifier: BSD-2-Clause */
/* Tells from the reports of a backend's peers whether they can take its load. No I/O. */
#ifndef HF_LBNODE_HEALTH_CAPACITY_H
#define HF_LBNODE_HEALTH_CAPACITY_H

#include "lbnode/passive/core/outlier_detection.h"

/* Whether most peers answer the service's clients much later than usual, or have full queues. */
bool hf_peers_are_overloaded(const struct hf_evidence *evidence, const struct hf_report_key *key);

/* The same, or the backend, whose report this is, and at least one peer are slow. */
bool hf_service_lacks_capacity(const struct hf_evidence *evidence,
			       const struct hf_service_report *own);

/* The share of all new connections of the pool that fail while the backend is in use. `share`: that
 * of the backend in the pool's weights. */
double hf_pool_failing_share(const struct hf_evidence *evidence,
			     const struct hf_outlier_finding *finding, double share);

/* Whether a greater share than `before` fails now, in a way that load can cause. Only the last
 * `seconds` count. */
bool hf_pool_fails_more(const struct hf_evidence *evidence, double baseline, uint32_t seconds);

#endif
