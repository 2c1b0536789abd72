/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * This folder turns a plan (the pools' backends with their current states and weights) and the
 * kernel's network state into the contents of the BPF maps. Start here, and then read pools.h.
 *
 * This module keeps the maps up to date: the backends, the next hop of each, the other nodes of the
 * cluster (peers), and each pool's Maglev table. The "data plane" is the BPF program with these
 * maps. An "uplink" is a router through which this node reaches backends and peers. syncd is the
 * local daemon that gossips with the peers.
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
	struct hf_detour *detours; /* the host routes that are installed to avoid failed uplinks */
	uint32_t detour_count;
	bool are_detours_stale; /* routes may have changed since `detours` was computed */
	/* The data plane's table of peers: as it should be, and as it was last written. */
	struct hf_cluster cluster, written_cluster;
	struct hf_route peer_route[HF_MAX_PEERS];
	const struct hf_plan *plan; /* the active plan */
	char *const *interfaces;    /* names of the ingress interfaces */
	/* The ifindex of each of `interfaces`. It is remembered because an interface that is
	 * renamed keeps its BPF program. */
	uint32_t ifindex[HF_MACS_MAX / 2];
	uint32_t interface_count;
	bool kernel_sends_all; /* tc or generic XDP mode: the kernel sends redirected frames */
	/* MAC addresses of the ingress interfaces; unused entries are 0. */
	uint64_t macs[HF_MACS_MAX];
	/* If this machine is a backend, too: the interface on which that backend gets its packets.
	 * Otherwise 0. */
	uint32_t own_backend_ifindex;
	/* The remaining arrays of size HF_MAX_BACKENDS are indexed by backend id. */
	struct hf_route route[HF_MAX_BACKENDS];
	bool has_queried_route[HF_MAX_BACKENDS]; /* `route` has been fetched from the kernel */
	struct {
		/* When the measured MTU expires. */
		struct hf_ms until;
		uint16_t mtu; /* measured path MTU in bytes; 0: use the route's MTU */
	} path[HF_MAX_BACKENDS];
	bool needs_write; /* a path has changed, so the maps must be written again */
	/* Copy of the data plane's backend map. */
	struct hf_backend written_backend[HF_MAX_BACKENDS];
	struct hf_pools *pools;
	/* Cached result of hf_forwarding_missing_addresses(). */
	struct hf_missing_address missing_addresses[HF_MISSING_ADDRESSES_MAX];
	uint32_t missing_address_count;
	bool is_missing_list_current; /* `missing_addresses` is up to date with the routes */
};

/* Creates the module, and reads the kernel's links and neighbours. The arguments are
 * borrowed, and must outlive it. Returns NULL if reading fails, or if out of memory. */
struct hf_forwarding *hf_forwarding_new(struct hf_dataplane *dataplane, struct hf_netlink *netlink,
					struct hf_backends *backends, struct hf_all_homes *homes);
void hf_forwarding_delete(struct hf_forwarding *forwarding);

/* Sets the ingress interfaces, and whether the BPF program runs on them in tc or in generic XDP
 * mode. The names are borrowed, and must remain valid. */
void hf_forwarding_set_interfaces(struct hf_forwarding *forwarding, char *const *names,
				  uint32_t count, bool kernel_sends_all);

/*
 * Writes a plan into the maps. `old_plan` is the active one, or NULL; it is restored on failure.
 * Both are borrowed, and `plan` must live as long as it is active. Only the planner calls it.
 */
int hf_forwarding_apply(struct hf_forwarding *forwarding, const struct hf_plan *plan,
			const struct hf_plan *old_plan, struct hf_ms now);

/* Reads the kernel's network changes, and updates the maps. Call it when the netlink socket is
 * readable. Also reports to the caller in *changes what has changed. */
int hf_forwarding_on_netlink(struct hf_forwarding *forwarding, struct hf_netlink_changes *changes);

/* Chooses all routes again. Call it when an uplink has failed, or works again. */
int hf_forwarding_reroute(struct hf_forwarding *forwarding);

/* Updates the detours: host routes that lead the kernel's own traffic around failed uplinks. Call
 * it often: it costs nothing while no uplink has failed. */
void hf_rerouting_update_detours(struct hf_forwarding *forwarding);

/* Returns the map entry that the backend would have if its route were `path`. The entry has the
 * tunnel, but no next hop. */
struct hf_backend hf_forwarding_entry_for_path(const struct hf_forwarding *forwarding,
					       uint16_t backend, const struct hf_route *path);

/* Returns the uplink that leads to the backend; NULL if the backend is a neighbour, or the uplink
 * is not known. */
const struct hf_uplink *hf_forwarding_uplink(const struct hf_forwarding *forwarding,
					     uint16_t backend);

/* Returns whether a router's ICMP "packet too big" error is about the tunnel to `backend`, and
 * reports a smaller MTU than this node uses. `backend` is the backend of the flow that the error
 * quotes. Anyone can forge such an error, so it is only a reason to measure the path. */
bool hf_forwarding_should_probe_mtu(const struct hf_forwarding *forwarding,
				    const struct hf_path_mtu_report *report, uint16_t backend);
/* Returns the MTU of the backend's next hop, limited by the measured path MTU; 0 if there is no
 * next hop. */
uint32_t hf_forwarding_mtu(const struct hf_forwarding *forwarding, uint16_t backend);
/* Stores the path MTU to a backend, as measured by pings. An `mtu` of 0 means that the next hop's
 * MTU applies. `is_from_icmp`: a router reported this MTU in reply to a ping. */
void hf_forwarding_set_path_mtu(struct hf_forwarding *forwarding, uint16_t backend, uint16_t mtu,
				bool is_from_icmp, struct hf_ms now);

/* Recomputes the next hops (one round, see nexthops.h), and writes all map entries that have
 * changed. */
int hf_forwarding_write(struct hf_forwarding *forwarding);

/* Rewrites the backend's map entry if its struct hf_backend_info has changed
 * (plan/core/backends.h). */
int hf_forwarding_update_backend(struct hf_forwarding *forwarding, uint16_t id);

/* Checks again which devices can send frames that XDP redirects to them. Call it when the BPF
 * programs have been attached, since most drivers can send such frames only then. Before Linux 6.3,
 * an attached XDP program is also the only sign that a device can. */
int hf_forwarding_on_attached(struct hf_forwarding *forwarding);

/* Writes pending changes, such as measured MTUs, into the maps. Call it often: it costs nothing if
 * none are pending. */
int hf_forwarding_flush(struct hf_forwarding *forwarding);

/* Returns whether this MAC address is one of the ingress interfaces', so that the data plane
 * accepts frames for it. */
bool hf_forwarding_accepts_mac(const struct hf_forwarding *forwarding, const uint8_t mac[6]);

/* Returns whether the backend uses direct routing (no tunnel), but is not a neighbour of this
 * node. */
bool hf_forwarding_is_off_link(const struct hf_forwarding *forwarding, uint16_t backend);

/* Returns whether the backend is this machine. */
bool hf_forwarding_is_own_backend(const struct hf_forwarding *forwarding, uint16_t backend);

/* Returns whether a backend's next hop is resolved, so that packets can be forwarded to it. */
bool hf_forwarding_reaches(const struct hf_forwarding *forwarding, uint16_t backend);

/* Returns the configured addresses of this node that the kernel should treat as local, but does
 * not, and stores their number in *count. Checks again only if routes have changed. */
const struct hf_missing_address *hf_forwarding_missing_addresses(struct hf_forwarding *forwarding,
								 uint32_t *count);

/* Removes backends that have drained, and path MTUs that have expired. Call it after each pass of
 * the sweeper, which periodically scans the flow table. pin_counts[id] is the number of flow table
 * entries that the pass found for each backend. */
void hf_forwarding_on_sweep_done(struct hf_forwarding *forwarding, const uint32_t *pin_counts,
				 struct hf_ms sweep_start, struct hf_ms now);

/* These two update the table of peers. The first sets its members from syncd's report. The second
 * sets the keys that authenticate tunnel packets between nodes. */
int hf_forwarding_set_cluster(struct hf_forwarding *forwarding,
			      const struct hf_cluster_report *report);
void hf_forwarding_set_keys(struct hf_forwarding *forwarding, const struct hf_key_ring *keys);

/* After a restart, adopts the table of peers from the previous lbnode process. That table stays
 * until syncd reports, so that the node does not believe that it is alone. */
void hf_peers_take_over(struct hf_forwarding *forwarding, const char *instance);

/* Internal to this folder. */

/* If the route's uplink has failed, replaces the route by another path, if there is one. */
void hf_rerouting_avoid_failed(const struct hf_forwarding *forwarding, const struct hf_address *to,
			       struct hf_route *route);
/* Queries the kernel for the route to `to`, and avoids failed uplinks. */
int hf_forwarding_lookup_route(struct hf_forwarding *forwarding, const struct hf_address *to,
			       struct hf_route *route);
/* Queries the kernel for the routes to the peers. */
int hf_peers_query_routes(struct hf_forwarding *forwarding);
/* Two steps of hf_forwarding_write(). The first marks the peers' next hops as in use. The second
 * writes the table of peers, and runs after the next hops are written. */
void hf_peers_claim_nexthops(struct hf_forwarding *forwarding);
int hf_peers_write(struct hf_forwarding *forwarding);

/* Returns whether this node has a resolved next hop to any peer. */
bool hf_peers_reach_any(const struct hf_forwarding *forwarding);

/* Returns whether the MAC address belongs to a peer on the interface's segment, or to some other
 * host. The result is HF_CLAIMANT_UNKNOWN if no peer matches, but some peer's MAC address is not
 * known. */
enum hf_claimant hf_peers_classify_mac(const struct hf_forwarding *forwarding, uint32_t ifindex,
				       const uint8_t mac[6]);

#endif
