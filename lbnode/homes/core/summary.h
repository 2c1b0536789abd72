/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Writes a pool's summary while packets read it. The summary (bpf/maps/types.h) is a compact copy
 * of the Maglev table for the fast path. It has an entry for each slot (bucket) whose home is also
 * its backend for new flows. A slot's home is the backend that has its TCP connections without a
 * flow table entry. No I/O.
 *
 * To save space, the summary lists the table's backends once, as its members, and entries are
 * normally 8-bit indexes into that list. So to replace the Maglev table: clear the summary, install
 * the table (which waits until no packet uses the old one), set the members, and then update the
 * entries.
 *
 * In all functions, `summary` may be NULL. `size` is the size of the Maglev table, and never
 * changes for one summary.
 */
#ifndef HF_LBNODE_HOMES_SUMMARY_H
#define HF_LBNODE_HOMES_SUMMARY_H

#include <stdint.h>

#include "lbnode/bpf/maps/types.h"

void hf_summary_clear(struct hf_summary *summary, uint32_t size);

/* Sets the members to the backends in `slots`. The summary must have been cleared. */
void hf_summary_set_members(struct hf_summary *summary, const struct hf_slot *slots, uint32_t size);

/* Rewrites the entries. Call it whenever the slots' homes have changed. */
void hf_summary_update(struct hf_summary *summary, const struct hf_slot *slots, uint32_t size);

/* Gives each slot an entry with its choice, whatever its home. */
void hf_summary_update_choices(struct hf_summary *summary, const struct hf_slot *slots,
			       uint32_t size);

#endif
