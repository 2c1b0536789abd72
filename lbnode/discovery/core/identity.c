// SPDX-License-Identifier: BSD-2-Clause
/* Computes a backend's identity, by which nodes refer to it: a hash of its tunnel endpoint. The
 * hash key is fixed, so all nodes get the same identity. A backend without a tunnel is hashed like
 * one with IPIP. */
#include "lbnode/discovery/core/identity.h"

#include <sodium.h>

uint64_t hf_backend_identity(const struct hf_address *address,
			     enum hf_config_encapsulation encapsulation, uint16_t gue_port)
{
	static const unsigned char key[crypto_shorthash_KEYBYTES] = "holdfast backend";
	struct {
		struct hf_address address;
		uint32_t encapsulation;
		uint32_t gue_port;
	} endpoint = { *address, encapsulation == HF_CONFIG_GUE,
		       encapsulation == HF_CONFIG_GUE ? gue_port : 0 };
	uint64_t identity;

	crypto_shorthash((unsigned char *)&identity, (const unsigned char *)&endpoint,
			 sizeof(endpoint), key);
	return identity;
}
