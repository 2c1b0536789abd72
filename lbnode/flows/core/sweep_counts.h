/* SPDX-License-Identifier: BSD-2-Clause */
/* The statistics that the sweeper (sweeper.h) gathers about the pins (flow table entries). No
 * I/O. */
#ifndef HF_LBNODE_SWEEP_COUNTS_H
#define HF_LBNODE_SWEEP_COUNTS_H

#include <stdbool.h>
#include <stdint.h>

#include "lbnode/bpf/maps/types.h"
#include "lbnode/flows/core/pin_status.h"
#include "lib/base/time.h"

/* The statistics of one pass. */
struct hf_sweep_counts {
	struct hf_ms began; /* when the pass began */
	/* Number of pins in each state. */
	uint64_t state[HF_PIN_STATES];
	uint64_t unproven; /* number of pins that are half-open, or established and unassured */
	/* Number of pins that were removed since the previous counts. */
	uint64_t expired;
	/* Number of pins added from backends' lists of their connections, which the pass may have
	 * missed. */
	uint64_t added;
	uint32_t backend_bits; /* the OR of all pins' backend ids, so no id is higher */
	/* By backend: the number of pins. */
	uint32_t backend[HF_MAX_BACKENDS];
	/* By backend: the number of connections that seem to get no answer. The node sees no
	 * replies, but the client has repeated its SYN, or has sent nothing more for 5 s. */
	uint32_t unanswered[HF_MAX_BACKENDS];
};

#define HF_COUNT_LANES 4

/* The same while the pass runs. Neighbouring cells use different lanes of a counter, since an
 * increment must otherwise wait for the one before it. That halves the time. */
struct hf_running_counts {
	struct hf_ms began;
	uint64_t expired, added;
	uint32_t backend_bits;
	uint32_t status[HF_PIN_STATUSES][HF_COUNT_LANES];
	uint32_t backend[HF_MAX_BACKENDS][HF_COUNT_LANES];
	uint32_t unanswered[HF_MAX_BACKENDS];
};

/* The statistics of one cycle, which has visited each pin once. */
struct hf_cycle_counts {
	uint32_t backend_bits; /* as above */
	struct hf_cycle_count {
		uint32_t pins;
		uint32_t counted; /* pins whose flows this node includes in the cluster's counts */
	} backend[HF_MAX_BACKENDS];
};

/* Whether the pin is half-open, or established and unassured. */
bool hf_sweeper_is_unproven(uint64_t pin);

/* Counts the pins of `count` buckets. */
void hf_running_counts_add(struct hf_running_counts *counts, const struct hf_bucket *buckets,
			   uint32_t count);
void hf_cycle_counts_add(struct hf_cycle_counts *counts, uint16_t backend, bool is_counted);

/* Complete the counts of a pass or cycle that has ended, move them to `to`, and clear `from`. */
void hf_running_counts_finish(struct hf_sweep_counts *to, struct hf_running_counts *from);
void hf_cycle_counts_finish(struct hf_cycle_counts *to, struct hf_cycle_counts *from);

/* Returns the number of pins in all states. */
uint64_t hf_sweep_counts_total(const struct hf_sweep_counts *counts);

#endif
