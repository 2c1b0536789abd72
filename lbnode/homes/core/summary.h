/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Writes a pool's summary while packets read it. The summary (bpf/maps/types.h) is a compact copy
 * of the Maglev table for the fast path. It has the backend of each settled slot: one whose
 * unpinned connections and new flows go to the same backend. No I/O.
 *
 * `summary` may be NULL. `size` is the size of the Maglev table, and never changes for one summary.
 *
 * The summary's members are the backends of one table, and its entries may be indexes into them. So
 * it is cleared before that table is replaced, and gets new members once no packet can have read an
 * old index.
 */
#ifndef HF_LBNODE_SETTLE_SUMMARY_H
#define HF_LBNODE_SETTLE_SUMMARY_H

#include <stdint.h>

#include "lbnode/bpf/maps/types.h"

void hf_summary_clear(struct hf_summary *summary, uint32_t size);

/* Sets the members to the backends in `slots`. The summary must have been cleared. */
void hf_summary_set_members(struct hf_summary *summary, const struct hf_slot *slots, uint32_t size);

/* Rewrites the entries. Call it whenever homes (homes.h) have changed. */
void hf_summary_update(struct hf_summary *summary, const struct hf_slot *slots, uint32_t size);

#endif
