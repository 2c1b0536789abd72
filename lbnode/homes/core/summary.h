/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Writes a pool's summary (bpf/maps/types.h) while packets read it. No I/O. `summary` may be NULL.
 * `size` is that of the table of slots, and never changes for one summary.
 *
 * Its members are the choices of one table of slots. So it is emptied before that table is
 * replaced, and gets new members once no packet can have read a former index.
 */
#ifndef HF_LBNODE_SETTLE_SUMMARY_H
#define HF_LBNODE_SETTLE_SUMMARY_H

#include <stdint.h>

#include "lbnode/bpf/maps/types.h"

void hf_summary_clear(struct hf_summary *summary, uint32_t size);

/* The summary must be empty. */
void hf_summary_set_members(struct hf_summary *summary, const struct hf_slot *slots, uint32_t size);

/* Call it whenever homes have changed. */
void hf_summary_update(struct hf_summary *summary, const struct hf_slot *slots, uint32_t size);

#endif
