/* SPDX-License-Identifier: BSD-2-Clause */
/* Formats of connection IDs that name a server (lib/packet/quic_lb.h). */
#ifndef HF_LBNODE_QUIC_LB_H
#define HF_LBNODE_QUIC_LB_H

#include <stdint.h>

#include "lib/packet/quic_lb.h"

/* Makes a format from lengths in bytes, which must be valid (section 5.1: the server ID has 1 to
 * 15, the nonce at least 4, both together at most 19). `key` has 16 bytes; NULL: IDs are in
 * clear. */
struct hf_quic_format hf_quic_format(uint8_t server_id_length, uint8_t nonce_length,
				     const uint8_t *key);

/* Fills id->server_id, in the same way as the data plane. */
void hf_quic_lb_decode(const struct hf_quic_format *format, struct hf_quic_id *id);

#endif
