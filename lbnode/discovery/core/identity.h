/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * A backend's identity in records: its tunnel endpoint, that is address, encapsulation and port. So
 * flows stay with a backend if its name or its pools change.
 */
#ifndef HF_LBNODE_IDENTITY_H
#define HF_LBNODE_IDENTITY_H

#include <stdint.h>

#include "lib/config/config.h"

/* Hashes a tunnel endpoint; the same on all nodes. `gue_port`, in host order, only matters with
 * GUE. A backend without a tunnel has the identity that it would have with IPIP. */
uint64_t hf_backend_identity(const struct hf_address *address,
			     enum hf_config_encapsulation encapsulation, uint16_t gue_port);

/* Returns the backend's name in records, which is the same on all nodes: never 0. */
static inline uint32_t hf_backend_short_identity(uint64_t identity)
{
	return (uint32_t)identity ? (uint32_t)identity : 1;
}

#endif
