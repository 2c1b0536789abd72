/* SPDX-License-Identifier: BSD-2-Clause */
/* Builds and applies QUIC-LB formats: the layouts of connection IDs that carry a server ID
 * (lib/packet/quic_lb.h). */
#ifndef HF_LBNODE_QUIC_LB_H
#define HF_LBNODE_QUIC_LB_H

#include <stdint.h>

#include "lib/packet/quic_lb.h"

/* Builds a format from lengths in bytes, which must be valid (QUIC-LB section 5.1: 1 to 15 for the
 * server ID, at least 4 for the nonce, at most 19 together). `key` has 16 bytes; NULL: connection
 * IDs are not encrypted. */
struct hf_quic_format hf_quic_format(uint8_t server_id_length, uint8_t nonce_length,
				     const uint8_t *key);

/* Extracts id->server_id from the connection ID, in the same way as the data plane. */
void hf_quic_lb_decode(const struct hf_quic_format *format, struct hf_quic_id *id);

#endif
