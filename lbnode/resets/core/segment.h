/* SPDX-License-Identifier: BSD-2-Clause */
/* Writes tickles and resets as IP packets. */
#ifndef HF_LBNODE_RESETS_CORE_SEGMENT_H
#define HF_LBNODE_RESETS_CORE_SEGMENT_H

#include "lbnode/resets/core/resets.h"

#define HF_SEGMENT_WORDS 15

/* Returns the packet's length in bytes. */
uint16_t hf_segment_write(uint32_t packet[HF_SEGMENT_WORDS], const struct hf_segment *segment);

#endif
