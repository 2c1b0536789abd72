/* SPDX-License-Identifier: BSD-2-Clause */
/* Adds up the nodes' per-client traffic counts, and their margins of error. No I/O. */
#ifndef HF_LBCTL_CLIENT_CLIENT_SUMS_H
#define HF_LBCTL_CLIENT_CLIENT_SUMS_H

#include "lib/net/address.h"
#include "proto/control.pb-c.h"
#include "proto/measure.h"

/* The sum of the nodes' estimates (Tally messages) for one measure of a client's traffic. */
struct hf_tally_sum {
	uint64_t count, missed;
	double variance;
};

struct hf_client_sum {
	struct hf_address address;
	struct hf_tally_sum tally[HF_MEASURES];
};

struct hf_client_sums {
	double seconds; /* duration of the measurement, averaged over the nodes */
	struct hf_client_sum total;
	struct hf_client_sum *list; /* the busiest first; the caller frees it */
	uint32_t count;
};

/* Adds up each client's traffic over the nodes' answers, and sorts the clients by `measure`. Leaves
 * out clients whose count is within its margin of error, such as the forged sources of a flood.
 * There must be at least one answer. */
struct hf_client_sums hf_sum_clients(const Holdfast__Clients *const *answers, uint32_t count,
				     enum hf_measure measure);

/* Returns the count's margin of error: the missed amount plus two standard deviations. 0 means that
 * the count is exact. */
uint64_t hf_tally_margin(const struct hf_tally_sum *tally);

#endif
