/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The data plane's map of next hops. An entry has a route's device, neighbour and MTU, and backends
 * behind one router share it.
 *
 * Entries are updated in rounds, as in mark and sweep. First every backend claims (marks) the entry
 * for its next hop. Then the claimed entries are written, and after them the backends that refer to
 * them. Finally, entries that nobody claimed are emptied. So no backend ever refers to an empty
 * entry.
 */
#ifndef HF_LBNODE_NEXTHOPS_H
#define HF_LBNODE_NEXTHOPS_H

#include <stdint.h>

#include "lbnode/dataplane/dataplane.h"
#include "lbnode/network/core/network.h"
#include "lbnode/network/kernel/netlink.h"

#define HF_NO_NEXTHOP  0 /* the entry with this id is always empty */
#define HF_HOP_DEVICES 256

struct hf_hop_entry {
	struct hf_route route; /* the route's source address is ignored */
	bool is_in_use;	       /* claimed in the last round, so a backend may refer to it */
	bool is_claimed;       /* claimed in the current round */
	bool was_unresolved;   /* the neighbour was unresolved at the last write */
	/* XDP can't redirect to the device, so the kernel sends the frames. */
	bool is_sent_by_kernel;
	/* Copy of the map's entry; its ifindex is 0 if the next hop is unresolved. */
	struct hf_nexthop written;
};

/* A device that next hops use. */
struct hf_hop_device {
	uint32_t ifindex;
	/* Frames may be larger than a page, which needs more support from the driver. */
	bool is_jumbo;
	bool can_redirect;	  /* XDP can redirect frames to the device */
	bool has_logged_fallback; /* the fallback to sending by the kernel has been logged */
};

/* Zero-initialize it, and set `dataplane`, `netlink` and `network`. */
struct hf_nexthops {
	struct hf_dataplane *dataplane;
	struct hf_netlink *netlink;
	const struct hf_network *network;
	/* In tc and in generic XDP mode, the kernel sends all redirected frames, on any device. */
	bool kernel_sends_all;
	/* The kernel's neighbour table was found full; this is logged only once. */
	bool is_neighbour_table_full;
	struct hf_hop_device device[HF_HOP_DEVICES];
	uint32_t device_count;
	uint32_t max_id; /* the highest id ever used */
	struct hf_hop_entry entry[HF_MAX_BACKENDS];
};

/* Claims the entry for a route's next hop, and returns its id. Returns HF_NO_NEXTHOP if the route
 * leads nowhere, or the map is full. */
uint32_t hf_nexthops_claim(struct hf_nexthops *hops, const struct hf_route *route);

/* Writes the claimed next hops that have changed, and makes the kernel keep their neighbours
 * resolved. `kernel_sends_all` sets the field of that name. Returns 0 or a negative errno, which is
 * logged. */
int hf_nexthops_write(struct hf_nexthops *hops, bool kernel_sends_all);

/* Ends the round: empties the entries that nobody claimed. Returns 0 or a negative errno, which is
 * logged. */
int hf_nexthops_release_unclaimed(struct hf_nexthops *hops);

/* Checks again which devices can send the frames that XDP redirects to them. Returns true if that
 * has changed for any device; the caller must then run a round. */
bool hf_nexthops_check_devices(struct hf_nexthops *hops);

/* Returns how many entries are in use, but not resolved. */
uint32_t hf_nexthops_count_unresolved(const struct hf_nexthops *hops);

#endif
