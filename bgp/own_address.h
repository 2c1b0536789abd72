/* SPDX-License-Identifier: BSD-2-Clause */
/* Finds addresses that belong to this node alone, for BIRD's configuration. One on the loopback
 * device need not: all nodes may have it, as they have that of an anycast resolver. */
#ifndef HF_BGP_OWN_ADDRESS_H
#define HF_BGP_OWN_ADDRESS_H

#include "lib/config/config.h"

/* Returns an address that does not depend on one link: node.gossip_address, or one on the loopback
 * device that the configuration shows to be this node's. Family 0: there is none. `warns`: log if
 * one was passed over. */
struct hf_address hf_own_address_find(const struct hf_config *config, uint32_t family,
				      bool should_warn);

#endif
