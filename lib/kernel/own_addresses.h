/* SPDX-License-Identifier: BSD-2-Clause */
/* Addresses that a node's own kernel must have: the sources of its tunnels, and the VIPs. */
#ifndef HF_OWN_ADDRESSES_H
#define HF_OWN_ADDRESSES_H

#include "lib/config/config.h"

/* An address that this machine lacks. */
struct hf_missing_address {
	struct hf_prefix address;
	bool is_vip; /* false: the address is one of node.addresses */
};

#define HF_MISSING_ADDRESSES_MAX 3 /* a prefix of each family, and a VIP */

/* Fills in all missing addresses of node.addresses, and the first missing VIP. Returns how many
 * there are. */
uint32_t hf_own_addresses_find_missing(const struct hf_config *config,
				       struct hf_missing_address missing[HF_MISSING_ADDRESSES_MAX]);

/* Makes the addresses local if `next` has node.set_up, and undoes that for those that only `old`
 * has. Either may be NULL. Errors are logged. Returns whether it has added a route. */
bool hf_own_addresses_set(const struct hf_config *old, const struct hf_config *next);

/* Adds or removes `local PREFIX dev lo`; `protocol` marks whose route it is. Returns whether there
 * was one before, or a negative errno. */
int hf_local_route_set(const struct hf_prefix *prefix, uint8_t protocol, bool wanted);

#endif
