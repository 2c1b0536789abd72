/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Maintains the filter that lets most TCP packets skip the flow table. No I/O.
 *
 * Most connections are on the backend of their Maglev slot, and need no pin (flow table entry). To
 * find the few pins, the filter (bpf/maps/pin_ranges.h) divides the flow hashes into 65,536 ranges.
 * A packet looks for a pin only if its range is **marked** for its pool. A range has eight bits,
 * which the pools share, so that the pins of one pool rarely slow down another.
 *
 * Marks expire. The sweeper, which scans the flow table in passes, renews them through
 * hf_pin_marks_renew_and_export().
 */
#ifndef HF_LBNODE_HOMES_PIN_MARKS_H
#define HF_LBNODE_HOMES_PIN_MARKS_H

#include "lbnode/flows/core/sharing.h"
#include "lbnode/homes/core/conn_list.h"

struct hf_all_homes;

/* How one pool uses the filter. Zero-initialize it. */
struct hf_pool_pin_marks {
	uint32_t mark_count; /* ranges marked for the pool in the sweeper's current cycle */
	/* While the pool changes to another bit: the mask of that bit. Otherwise 0. For one cycle,
	 * the pool's ranges are marked with both bits, so that no mark is missing when it
	 * switches. */
	uint8_t next_bit;
};

/* Renews the mark of the pin at `index` in a flow table bucket, and exports (replicates) the pin to
 * other nodes if that is due. Both depend on whether the pin only repeats what its slot says. The
 * sweeper calls this for each pin. */
void hf_pin_marks_renew_and_export(struct hf_all_homes *homes, struct hf_sharing *sharing,
				   uint32_t bucket, uint32_t index, struct hf_ms now);
/* Expires the marks that were not renewed, and moves pools to less used bits. Call it after each
 * cycle of the sweeper, in which it has visited all pins. */
void hf_pin_marks_end_cycle(struct hf_all_homes *homes);

/* Marks the range of a new pin at once, without waiting for the sweeper, if its backend may differ
 * from its slot's. */
void hf_pin_marks_add_for_pin(struct hf_all_homes *homes, uint64_t flow_hash, uint64_t pin);
/* Marks the range of a connection that was pinned because of `entry` in the list of connections
 * that the backend's agent has sent. */
void hf_pin_marks_add_for_conn(struct hf_all_homes *homes, const struct hf_listed_conn *entry,
			       uint16_t backend);

#endif
