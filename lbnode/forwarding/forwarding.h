/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * This folder turns a plan (the pools' backends with their current states and weights) and the
 * kernel's network state into the contents of the BPF maps. Start here, and then read pools.h.
 *
 * This module keeps the maps up to date: the backends, the next hop of each, and the pool's table
 * for each service.
 *
 * Functions that can fail return 0 or a negative errno, and log the error.
 */
#ifndef HF_LBNODE_FORWARDING_H
#define HF_LBNODE_FORWARDING_H

#include <stdbool.h>
#include <stdint.h>

#include "lbnode/dataplane/dataplane.h"
#include "lbnode/forwarding/nexthops.h"
#include "lbnode/forwarding/pools.h"
#include "lbnode/network/core/path_mtu.h"
#include "lbnode/network/core/uplinks.h"
#include "lbnode/network/kernel/detours.h"
#include "lbnode/network/kernel/netlink.h"
#include "lbnode/plan/core/backends.h"
#include "lbnode/plan/core/cluster.h"
#include "lib/base/time.h"
#include "lib/cluster/keys.h"
#include "lib/kernel/own_addresses.h"
#include "lib/net/neighbour_frame.h"

/* Other folders may read these fields, but only forwarding/ writes them. */
struct hf_forwarding {
	struct hf_dataplane *dataplane;
	struct hf_netlink *netlink;
	struct hf_backends *backends;
	struct hf_network network; /* the kernel's links and neighbours */
	struct hf_nexthops nexthops;
	struct hf_uplinks uplinks; /* network/uplink_probes.c decides which have failed */
	struct hf_detour *detours; /* the kernel's current routes around failed uplinks */
	uint32_t detour_count;
	bool are_detours_stale; /* routes may have changed since `detours` was computed */
	/* The table of the other nodes: as it should be, and as it was last written. */
	struct hf_cluster cluster, written_cluster;
	struct hf_route peer_route[HF_MAX_PEERS];
	const struct hf_plan *plan; /* the active plan */
	char *const *interfaces;    /* names of the ingress interfaces */
	/* Indexes of `interfaces`; a renamed interface keeps its program. */
	uint32_t ifindex[HF_MACS_MAX / 2];
	uint32_t interface_count;
	bool kernel_sends_all; /* the BPF program runs in tc or in generic XDP mode */
	uint64_t macs[HF_MACS_MAX];
	/* Where this node's own backend gets packets; 0: it is no backend. */
	uint32_t own_backend_ifindex;
	struct hf_route route[HF_MAX_BACKENDS];
	bool has_queried_route[HF_MAX_BACKENDS]; /* `route` has been fetched from the kernel */
	struct {
		struct hf_ms until;
		uint16_t mtu; /* measured path MTU in bytes; 0: use the route's MTU */
	} path[HF_MAX_BACKENDS];
	bool needs_write; /* a path has changed, so the maps must be written again */
	/* Copy of the data plane's backend map. */
	struct hf_backend written_backend[HF_MAX_BACKENDS];
	struct hf_pools *pools;
	struct hf_missing_address missing_addresses[HF_MISSING_ADDRESSES_MAX];
	uint32_t missing_address_count;
	bool is_missing_list_current; /* `missing_addresses` is up to date with the routes */
};

/* Creates the module, and reads the kernel's links and neighbours. The three arguments are
 * borrowed, and must outlive it. Returns NULL if reading fails, or if out of memory. */
struct hf_forwarding *hf_forwarding_new(struct hf_dataplane *dataplane, struct hf_netlink *netlink,
					struct hf_backends *backends);
void hf_forwarding_delete(struct hf_forwarding *forwarding);

/* Sets the ingress interfaces, and whether the BPF program runs on them in tc or in generic XDP
 * mode. The names are borrowed, and must remain valid. */
void hf_forwarding_set_interfaces(struct hf_forwarding *forwarding, char *const *names,
				  uint32_t count, bool kernel_sends_all);

/*
 * Writes a plan into the maps. `old_plan` is the active one, or NULL; it is restored on failure.
 * Both are borrowed, and `plan` must live as long as it is active.
 */
int hf_forwarding_apply(struct hf_forwarding *forwarding, const struct hf_plan *plan,
			const struct hf_plan *old_plan, struct hf_ms now);

/* Reads the kernel's network changes, and updates the maps. Call it when the netlink socket is
 * readable. Also reports to the caller in *changes what has changed. */
int hf_forwarding_on_netlink(struct hf_forwarding *forwarding, struct hf_netlink_changes *changes);

/* Chooses all routes again. Call it when an uplink has failed, or works again. */
int hf_forwarding_reroute(struct hf_forwarding *forwarding);

/* Updates the kernel's detours (host routes around failed uplinks). Call it often: it costs nothing
 * while no uplink has failed. */
void hf_rerouting_update_detours(struct hf_forwarding *forwarding);

/* Returns the map entry that a backend would have on this path, without a next hop. */
struct hf_backend hf_forwarding_entry_for_path(const struct hf_forwarding *forwarding,
					       uint16_t backend, const struct hf_route *path);

/* Returns the uplink that leads to the backend; NULL if the backend is a neighbour, or the uplink
 * is not known. */
const struct hf_uplink *hf_forwarding_uplink(const struct hf_forwarding *forwarding,
					     uint16_t backend);

/* Returns whether a router's ICMP report is about the path to `backend`, and gives a smaller MTU
 * than this node uses. `backend` has the flow that the report quotes. Anyone can forge such a
 * report, so it is only a reason to measure the path. */
bool hf_forwarding_should_probe_mtu(const struct hf_forwarding *forwarding,
				    const struct hf_path_mtu_report *report, uint16_t backend);
/* Returns the MTU of the backend's next hop, limited by the measured path MTU; 0 if there is no
 * next hop. */
uint32_t hf_forwarding_mtu(const struct hf_forwarding *forwarding, uint16_t backend);
/* Stores the path MTU to a backend that pings have measured; 0: the path carries all that its next
 * hop does. `is_from_icmp`: a router reported this MTU in reply to a ping. */
void hf_forwarding_set_path_mtu(struct hf_forwarding *forwarding, uint16_t backend, uint16_t mtu,
				bool is_from_icmp, struct hf_ms now);

/* Recomputes the next hops (one round, see nexthops.h), and writes all map entries that have
 * changed. */
int hf_forwarding_write(struct hf_forwarding *forwarding);

/* Rewrites the backend's map entry if its struct hf_backend_info has changed
 * (plan/core/backends.h). */
int hf_forwarding_update_backend(struct hf_forwarding *forwarding, uint16_t id);

/* Checks again which devices can send redirected frames. Call it when the BPF programs have been
 * attached: most drivers can send them only then, and before Linux 6.3 only an XDP program on the
 * device shows that it can. */
int hf_forwarding_on_attached(struct hf_forwarding *forwarding);

/* Writes pending changes, such as measured MTUs, into the maps. Call it often: it costs nothing if
 * none are pending. */
int hf_forwarding_flush(struct hf_forwarding *forwarding);

/* Returns whether the data plane gets frames for this MAC address. */
bool hf_forwarding_accepts_mac(const struct hf_forwarding *forwarding, const uint8_t mac[6]);

/* Returns whether the backend uses direct routing (no tunnel), but is not a neighbour of this
 * node. */
bool hf_forwarding_is_off_link(const struct hf_forwarding *forwarding, uint16_t backend);

/* Returns whether the backend is this machine. */
bool hf_forwarding_is_own_backend(const struct hf_forwarding *forwarding, uint16_t backend);

/* Returns whether a backend's next hop is resolved, so that packets can be forwarded to it. */
bool hf_forwarding_reaches(const struct hf_forwarding *forwarding, uint16_t backend);

/* Returns the addresses that this node's kernel should treat as local, but does not. Checks again
 * only if routes have changed. */
const struct hf_missing_address *hf_forwarding_missing_addresses(struct hf_forwarding *forwarding,
								 uint32_t *count);

/* Removes backends that have drained, and path MTUs that have expired. Call it after each pass of
 * the flow table sweeper. pin_counts[id] is the number of flow table entries that the pass found
 * for each backend. */
void hf_forwarding_on_sweep_done(struct hf_forwarding *forwarding, const uint32_t *pin_counts,
				 struct hf_ms sweep_start, struct hf_ms now);

/* Update the table of the other nodes: from syncd's report, and with the keys that authenticate
 * envelopes (tunnel packets between nodes). */
int hf_forwarding_set_cluster(struct hf_forwarding *forwarding,
			      const struct hf_cluster_report *report);
void hf_forwarding_set_keys(struct hf_forwarding *forwarding, const struct hf_key_ring *keys);

/* Adopts the previous lbnode's table of the other nodes. It stays until syncd reports, so that a
 * restart does not make a node believe that it is alone. */
void hf_peers_take_over(struct hf_forwarding *forwarding, const char *instance);

/* Internal to this folder. */

/* If the route's uplink has failed, replaces the route by another path, if there is one. */
void hf_rerouting_avoid_failed(const struct hf_forwarding *forwarding, const struct hf_address *to,
			       struct hf_route *route);
int hf_forwarding_lookup_route(struct hf_forwarding *forwarding, const struct hf_address *to,
			       struct hf_route *route);
/* Queries the kernel for the routes to the other nodes. */
int hf_peers_query_routes(struct hf_forwarding *forwarding);
/* The steps of hf_forwarding_write() for the other nodes. The second runs after the next hops are
 * written. */
void hf_peers_claim_nexthops(struct hf_forwarding *forwarding);
int hf_peers_write(struct hf_forwarding *forwarding);

/* Returns whether this node has a resolved next hop to any other node. */
bool hf_peers_reach_any(const struct hf_forwarding *forwarding);

/* Returns whether the MAC address belongs to another node on the interface's segment, to some other
 * host, or can't be identified. */
enum hf_claimant hf_peers_classify_mac(const struct hf_forwarding *forwarding, uint32_t ifindex,
				       const uint8_t mac[6]);

#endif
