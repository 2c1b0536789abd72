/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Tells the hot path for which pins packets in settled slots must look (bpf/maps/pin_ranges.h), so
 * that the pins of one pool don't slow down the others. No I/O.
 *
 * A pin does not say which service it is for. If its backend is in several pools, that backend's
 * list does. And a pool whose bit is crowded by other pools' marks gets another bit.
 */
#ifndef HF_LBNODE_HOMES_EXCEPTIONS_H
#define HF_LBNODE_HOMES_EXCEPTIONS_H

#include "lbnode/flows/core/sharing.h"
#include "lbnode/homes/core/conn_list.h"

struct hf_all_homes;

/* Of one pool. All zero at first. */
struct hf_range_use {
	uint32_t marks;	  /* in this pass of the sweeper */
	uint8_t next_bit; /* is marked too, and is the pool's after this pass; 0: none */
};

/* In place of hf_sharing_visit(): also marks the pin's range, and lets the export of a pin that the
 * next list should remove wait. */
void hf_exceptions_visit(struct hf_all_homes *homes, struct hf_sharing *sharing, uint32_t bucket,
			 uint32_t index, struct hf_ms now);
/* Call it after each pass of the sweeper. */
void hf_exceptions_end_pass(struct hf_all_homes *homes);

/* Marks the range of a new pin, if that may be an exception. The sweeper would do so only later. */
void hf_exceptions_mark_new_pin(struct hf_all_homes *homes, uint64_t flow_hash, uint64_t pin);
/* The same for the pin of an entry in the backend's list. */
void hf_exceptions_mark_listed(struct hf_all_homes *homes, const struct hf_listed_conn *entry,
			       uint16_t backend);

#endif
