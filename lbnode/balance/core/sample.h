/* SPDX-License-Identifier: BSD-2-Clause */
/* Turns a backend's load report into a sample for one of its pools. No I/O. */
#ifndef HF_LBNODE_BALANCE_SAMPLE_H
#define HF_LBNODE_BALANCE_SAMPLE_H

#include "lib/backend/load_report.h"
#include "lib/config/config.h"

/* Whether a port of a VIP belongs to a service of the pool. */
typedef bool (*hf_is_of_pool_fn)(const void *context, const struct hf_report_key *key);

/* Adds up the pool's services in the report. Returns false if the report lacks the load that
 * `metric` needs. A report without any TCP service of the pool says nothing about its connections.
 */
bool hf_balance_make_sample(struct hf_load_sample *sample, const struct hf_load_report *report,
			    enum hf_config_balance metric, hf_is_of_pool_fn is_of_pool,
			    const void *context);

#endif
