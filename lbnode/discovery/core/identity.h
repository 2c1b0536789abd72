/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * A backend's identity, by which nodes refer to it in records (flow table entries that are
 * replicated to other nodes). The identity is a hash of the backend's tunnel endpoint: address,
 * encapsulation and port. So flows stay with a backend if its name or its pools change.
 */
#ifndef HF_LBNODE_IDENTITY_H
#define HF_LBNODE_IDENTITY_H

#include <stdint.h>

#include "lib/config/config.h"

/* Returns the identity of a tunnel endpoint, which is the same on all nodes. `gue_port`, in host
 * order, matters only with GUE. A backend without a tunnel has the identity that it would have with
 * IPIP. */
uint64_t hf_backend_identity(const struct hf_address *address,
			     enum hf_config_encapsulation encapsulation, uint16_t gue_port);

/* Returns the 32-bit form of an identity, as stored in records. It is never 0. */
static inline uint32_t hf_backend_short_identity(uint64_t identity)
{
	return (uint32_t)identity ? (uint32_t)identity : 1;
}

#endif
