/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Marks the ranges of flow hashes that contain exception pins: flow table entries whose backend
 * differs from their Maglev slot's. In a settled slot, whose connections normally need no pins, the
 * fast path reads the flow table only if the packet's range is marked for its pool
 * (bpf/maps/pin_ranges.h). So the pins of one pool don't slow down the others. No I/O.
 *
 * A pin does not store its service. If its backend is in several pools, that backend's connection
 * list shows which one the pin belongs to. Pools share the bits of a mark, and a pool moves to
 * another bit if other pools set its bit too often.
 */
#ifndef HF_LBNODE_HOMES_EXCEPTIONS_H
#define HF_LBNODE_HOMES_EXCEPTIONS_H

#include "lbnode/flows/core/sharing.h"
#include "lbnode/homes/core/conn_list.h"

struct hf_all_homes;

/* One pool's use of the marks. Zero-initialize it. */
struct hf_range_use {
	uint32_t mark_count; /* marks set in the current pass of the flow table sweeper */
	/* Bit that is also set, and becomes the pool's after this pass; 0: none. */
	uint8_t next_bit;
};

/* The sweeper's visit of one pin; use it instead of hf_sharing_visit(). It also marks the pin's
 * range, and postpones the export of a pin that the next connection list should remove. */
void hf_exceptions_visit(struct hf_all_homes *homes, struct hf_sharing *sharing, uint32_t bucket,
			 uint32_t index, struct hf_ms now);
/* Ages the marks, and moves pools to less used bits. Call it after each pass of the sweeper. */
void hf_exceptions_end_pass(struct hf_all_homes *homes);

/* Marks the range of a new pin, if it may be an exception. The sweeper would do so only later. */
void hf_exceptions_mark_new_pin(struct hf_all_homes *homes, uint64_t flow_hash, uint64_t pin);
/* Marks the range of the pin for an entry of the backend's connection list. */
void hf_exceptions_mark_listed(struct hf_all_homes *homes, const struct hf_listed_conn *entry,
			       uint16_t backend);

#endif
