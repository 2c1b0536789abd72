/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The data plane's next hops. An entry of their map has a route's device, neighbour and MTU, and
 * backends behind one router share it.
 *
 * Entries change in rounds. First every backend claims its next hop. Then the claimed entries are
 * written, and after them the backends that name them. Finally, entries that nobody claimed are
 * emptied. So no backend ever names an empty entry.
 */
#ifndef HF_LBNODE_NEXTHOPS_H
#define HF_LBNODE_NEXTHOPS_H

#include <stdint.h>

#include "lbnode/dataplane/dataplane.h"
#include "lbnode/routes/netlink.h"
#include "lbnode/routes/network.h"

#define HF_NO_NEXTHOP 0 /* its entry is always empty */

struct hf_nexthops;

/* All three stay the caller's, and must outlive it. To be freed; NULL: no memory. */
struct hf_nexthops *hf_nexthops_new(struct hf_dataplane *dataplane, struct hf_netlink *netlink,
				    const struct hf_network *network);

/* Returns the entry of a route's next hop. HF_NO_NEXTHOP: the route leads nowhere, or there are no
 * more entries. */
uint32_t hf_nexthops_claim(struct hf_nexthops *hops, const struct hf_route *route);

/* Writes what has changed of the claimed next hops, and makes the kernel keep their neighbours
 * resolved. In generic mode every device sends what XDP redirects to it, since the kernel does
 * that. 0 or a negative errno, logged. */
int hf_nexthops_write(struct hf_nexthops *hops, bool is_generic);

/* Ends the round: empties entries that nobody claimed. 0 or a negative errno, logged. */
int hf_nexthops_release(struct hf_nexthops *hops);

/* Checks which devices can send what XDP redirects to them. True: that has changed, which is
 * logged, and a round is due. */
bool hf_nexthops_look(struct hf_nexthops *hops);

/* The largest packet that an entry takes, in bytes; 0: its neighbour is not resolved. */
uint32_t hf_nexthops_mtu(const struct hf_nexthops *hops, uint32_t id);

/* How many entries are in use, but not resolved. */
uint32_t hf_nexthops_unresolved(const struct hf_nexthops *hops);

#endif
