/* SPDX-License-Identifier: BSD-2-Clause */
/* Finds addresses that belong to this node alone, for BIRD's configuration. An address on the
 * loopback device is not always unique: all nodes may have it, like the address of an anycast
 * resolver. */
#ifndef HF_BGP_OWN_ADDRESS_H
#define HF_BGP_OWN_ADDRESS_H

#include "lib/config/config.h"

/* Returns an address that does not depend on one link: node.gossip_address, or a loopback address
 * that the configuration shows to be this node's. The result has family 0 if there is none. With
 * `should_warn`, logs if a loopback address was skipped. */
struct hf_address hf_own_address_find(const struct hf_config *config, uint32_t family,
				      bool should_warn);

#endif
