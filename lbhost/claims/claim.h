/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * This folder sends claims. A claim is this backend's message to a node that it has a connection.
 * Nodes request one in the header of a last-chance packet (lbhost/bpf/last_chance.h). Start here.
 *
 * This file encodes a claim as the payload of a UDP datagram.
 */
#ifndef HF_LBHOST_CLAIM_H
#define HF_LBHOST_CLAIM_H

#include <stdint.h>

#include "lbhost/bpf/types.h"

#define HF_CLAIM_BYTES 56 /* a GUE header, and the claim (lib/packet/envelope.h) */

void hf_claim_write(const struct hf_host_claim *claim, uint8_t bytes[HF_CLAIM_BYTES]);

#endif
