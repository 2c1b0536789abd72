/* SPDX-License-Identifier: BSD-2-Clause */
/* Addresses that a node's own kernel must have: the sources of its tunnels, and the VIPs. */
#ifndef HF_OWN_ADDRESSES_H
#define HF_OWN_ADDRESSES_H

#include "lib/config/config.h"

/* A VIP or a tunnel source address that should be local on this machine, but is not. */
struct hf_missing_address {
	struct hf_prefix address;
	bool is_vip; /* false: the address is one of node.addresses */
};

#define HF_MISSING_ADDRESSES_MAX 3 /* one tunnel source for each family, and one VIP */

/* Finds the configured addresses that are not local on this machine: any of node.addresses, and the
 * first such VIP. Writes them to `missing`, and returns their number. */
uint32_t hf_own_addresses_find_missing(const struct hf_config *config,
				       struct hf_missing_address missing[HF_MISSING_ADDRESSES_MAX]);

/* Adds local routes for the VIPs and tunnel sources of `next`, if it has node.set_up, and removes
 * those that only `old` needed. Either may be NULL. Errors are logged. Returns whether it has added
 * a route. */
bool hf_own_addresses_set(const struct hf_config *old, const struct hf_config *next);

/* Adds or removes `local PREFIX dev lo`; `protocol` marks whose route it is. Returns whether there
 * was one before, or a negative errno. */
int hf_local_route_set(const struct hf_prefix *prefix, uint8_t protocol, bool wanted);
/* Call it when an address has become local. IPv6 sockets that are connected to it keep their former
 * route until the main table changes there, so this adds and removes a route. */
void hf_local_address_reroute(const struct hf_address *address);

#endif
