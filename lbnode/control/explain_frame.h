/* SPDX-License-Identifier: BSD-2-Clause */
/* Makes Ethernet frames as they come from clients, and reads the destination of those that
 * leave. */
#ifndef HF_LBNODE_EXPLAIN_FRAME_H
#define HF_LBNODE_EXPLAIN_FRAME_H

#include "proto/control.pb-c.h"

/* Makes the client's packet that is asked for in `frame`, which must have room for a header of each
 * layer. Returns its length in bytes; 0: it would not be a packet of TCP or UDP. */
size_t hf_explain_frame_make(const Holdfast__ExplainAsk *request, uint8_t *frame);

/* Copies the outer destination of a frame. Returns its length, 4 or 16; 0: it has none. */
size_t hf_explain_frame_destination(const uint8_t *frame, size_t length, uint8_t destination[16]);

#endif
