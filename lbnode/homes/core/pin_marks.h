/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Maintains the filter that lets most TCP packets skip the flow table. No I/O.
 *
 * Most connections are on the backend of their Maglev slot, and need no pin (flow table entry). A
 * pin for another backend is an **exception**. The filter (bpf/maps/pin_ranges.h) divides the flow
 * hashes into 65,536 ranges, and has a byte for each. Each pool is assigned one of the eight bits.
 * To **mark** a range is to set a pool's bit there. The fast path looks for an exception only if
 * the packet's range is marked for its pool, so the pins of one pool don't slow down the others.
 * Several pools may share a bit; a pool gets another bit if the others set it too often.
 *
 * Marks expire. The sweeper, which scans the flow table in passes, renews them for the pins that
 * are still needed.
 *
 * A pin does not store its pool. If its backend is in several pools, the pool is found from the
 * backend's connection list: the TCP connections and their services, as the backend's agent reports
 * them.
 */
#ifndef HF_LBNODE_HOMES_PIN_MARKS_H
#define HF_LBNODE_HOMES_PIN_MARKS_H

#include "lbnode/flows/core/sharing.h"
#include "lbnode/homes/core/conn_list.h"

struct hf_all_homes;

/* How one pool uses the filter. Zero-initialize it. */
struct hf_pool_pin_marks {
	uint32_t mark_count; /* ranges marked for the pool in the sweeper's current pass */
	/* While the pool changes to another bit: the mask of that bit. Otherwise 0. For one pass,
	 * the pool's ranges are marked with both bits, so that no mark is missing when it
	 * switches. */
	uint8_t next_bit;
};

/* Handles the pin at `index` in a flow table bucket; the sweeper calls it for each pin. Marks the
 * pin's range if needed, and then calls hf_sharing_visit(), which replicates pins to other nodes.
 * Replication is postponed for a pin that only repeats what its slot says, since such a pin is
 * normally removed when the backend's next connection list arrives. */
void hf_pin_marks_renew_and_export(struct hf_all_homes *homes, struct hf_sharing *sharing,
				   uint32_t bucket, uint32_t index, struct hf_ms now);
/* Expires the marks that were not renewed, and moves pools to less used bits. Call it after each
 * pass of the sweeper. */
void hf_pin_marks_end_pass(struct hf_all_homes *homes);

/* Marks the range of a new pin at once if the pin may be an exception, without waiting for the
 * sweeper. */
void hf_pin_marks_add_for_pin(struct hf_all_homes *homes, uint64_t flow_hash, uint64_t pin);
/* Marks the range of a connection that was pinned because of `entry` in the backend's connection
 * list. */
void hf_pin_marks_add_for_conn(struct hf_all_homes *homes, const struct hf_listed_conn *entry,
			       uint16_t backend);

#endif
