/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Finds the pins (flow table entries) that need a visit by the sweeper, at a small fraction of a
 * visit's cost. No I/O.
 *
 * The filter has no rules of its own. It is a table of the results of the sweeper's rules for aging
 * and of hf_sharing_visit_need(), for each export phase (sharing.h) and status (pin_status.h).
 */
#ifndef HF_LBNODE_FLOWS_VISIT_FILTER_H
#define HF_LBNODE_FLOWS_VISIT_FILTER_H

#include "lbnode/flows/core/pin_status.h"
#include "lbnode/flows/core/sharing.h"

#define HF_PAGE_CELLS (HF_PAGE_BUCKETS * HF_BUCKET_PINS)

/* By status: a pin's status after this pass, or 0 if only a visit can age the pin. */
struct hf_aged_statuses {
	uint8_t of_replica[HF_PIN_STATUSES];
	uint8_t of_other_pin[HF_PIN_STATUSES];
};

/* The caller sets `sharing`. The rest starts as 0. */
struct hf_visit_filter {
	const struct hf_sharing *sharing;
	int64_t phases_second;	       /* the second for which `phase` holds */
	uint8_t phase[UINT16_MAX + 1]; /* by the field `when` of an export state */
	uint16_t fingerprint_of_status[HF_PIN_STATUSES]; /* the bits that the status flips */
	uint8_t action[HF_EXPORT_PHASES][HF_PIN_STATUSES];
};

/* Call this whenever the time, `aged` or the flags of `sharing` may have changed. Only its
 * `credit` is always up to date. */
void hf_visit_filter_update(struct hf_visit_filter *filter, const struct hf_aged_statuses *aged,
			    struct hf_ms now);

/* Filters the buckets from `first` to before `end`, which are in one page. Ages the pins that need
 * nothing else. Stores the indexes of the others' cells, counted from the start of the table, and
 * returns their number. */
uint32_t hf_visit_filter_run(const struct hf_visit_filter *filter, uint32_t first, uint32_t end,
			     uint32_t cells[HF_PAGE_CELLS]);

#endif
