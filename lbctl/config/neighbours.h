/* SPDX-License-Identifier: BSD-2-Clause */
/* Finds out by ARP and IPv6 neighbour discovery whether other hosts use given addresses. */
#ifndef HF_LBCTL_NEIGHBOURS_H
#define HF_LBCTL_NEIGHBOURS_H

#include "lib/net/address.h"

/* Sets is_claimed[i] if a host answers for addresses[i] within `wait_ms`. Returns false at once if
 * this process lacks the permission to open packet sockets. */
bool hf_neighbours_probe(const struct hf_address *const *addresses, uint32_t count, int wait_ms,
			 bool *is_claimed);

#endif
