/* SPDX-License-Identifier: BSD-2-Clause */
/* Decides whether a backend's peers (other backends of its pool) can carry its load, from the
 * reports of their lbhost agents. This keeps a penalty, which ejects the backend from a service,
 * from overloading the pool. No I/O. */
#ifndef HF_LBNODE_HEALTH_CAPACITY_H
#define HF_LBNODE_HEALTH_CAPACITY_H

#include "lbnode/passive/core/outlier_detection.h"

/* Whether most peers are overloaded at the service `key`: they answer much later than usual, or
 * have full accept queues. One is enough if `own_facts` show that the backend itself is slow. */
bool hf_peers_are_overloaded(const struct hf_evidence *evidence, const struct hf_report_key *key,
			     uint16_t own_facts);

/* Estimates the fraction of the service's new connections that fail while the faulty backend is
 * still in use. This is the baseline for hf_peers_fail_more_than(). `weight_fraction` is the
 * backend's fraction of the pool's weights. */
double hf_pool_estimate_failure_rate(const struct hf_evidence *evidence,
				     const struct hf_outlier_finding *finding,
				     double weight_fraction);

/* Whether the peers now fail a significantly greater fraction of their connections than `baseline`.
 * Only the last `seconds` count, and only failures that load can cause. */
bool hf_peers_fail_more_than(const struct hf_evidence *evidence, const struct hf_report_key *key,
			     double baseline, uint32_t seconds);

#endif
