/* SPDX-License-Identifier: BSD-2-Clause */
/* Builds the Ethernet frame of a client's packet for `lbctl explain`, and reads the destination of
 * the frame that the data plane would send. */
#ifndef HF_LBNODE_EXPLAIN_FRAME_H
#define HF_LBNODE_EXPLAIN_FRAME_H

#include "proto/control.pb-c.h"

/* Builds the requested packet in `frame`, which must be large enough for a header of each layer.
 * Returns its length in bytes, or 0 if the request does not describe a valid packet. */
size_t hf_explain_frame_make(const Holdfast__ExplainAsk *request, uint8_t *frame);

/* Copies a frame's outer IP destination. Returns the address's length, 4 or 16, or 0 if the frame
 * has none. */
size_t hf_explain_frame_destination(const uint8_t *frame, size_t length, uint8_t destination[16]);

#endif
