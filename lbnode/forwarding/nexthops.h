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
#include "lbnode/network/core/network.h"
#include "lbnode/network/kernel/netlink.h"

#define HF_NO_NEXTHOP  0 /* its entry is always empty */
#define HF_HOP_DEVICES 256

struct hf_hop_entry {
	struct hf_route route; /* its source does not matter */
	bool used;	       /* a backend's entry may name it */
	bool claimed;	       /* in the current round */
	bool was_unresolved;   /* it was not resolved when it was last written */
	bool is_sent_by_kernel;
	struct hf_nexthop written;
};

/* A device that next hops use. */
struct hf_hop_device {
	uint32_t ifindex;
	bool jumbo;
	bool can_redirect; /* XDP can redirect frames to it */
	bool is_logged;	   /* the log says that XDP can't */
};

/* The caller sets the first three fields; the others start as 0. */
struct hf_nexthops {
	struct hf_dataplane *dataplane;
	struct hf_netlink *netlink;
	const struct hf_network *network;
	bool kernel_sends; /* what is redirected, by any device: in tc and in generic mode */
	bool is_neighbour_table_full; /* the kernel's neighbour table is full, which was logged */
	struct hf_hop_device device[HF_HOP_DEVICES];
	uint32_t device_count;
	uint32_t max_id; /* the highest entry ever used */
	struct hf_hop_entry entry[HF_MAX_BACKENDS];
};

/* Returns the entry of a route's next hop. HF_NO_NEXTHOP: the route leads nowhere, or there are no
 * more entries. */
uint32_t hf_nexthops_claim(struct hf_nexthops *hops, const struct hf_route *route);

/* Writes what has changed of the claimed next hops, and makes the kernel keep their neighbours
 * resolved. 0 or a negative errno, logged. */
int hf_nexthops_write(struct hf_nexthops *hops, bool kernel_sends);

/* Ends the round: empties entries that nobody claimed. 0 or a negative errno, logged. */
int hf_nexthops_release_unclaimed(struct hf_nexthops *hops);

/* Checks which devices can send what XDP redirects to them. True: that has changed, which is
 * logged, and a round is due. */
bool hf_nexthops_check_devices(struct hf_nexthops *hops);

/* How many entries are in use, but not resolved. */
uint32_t hf_nexthops_count_unresolved(const struct hf_nexthops *hops);

#endif
