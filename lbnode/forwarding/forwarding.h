/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * This folder turns a plan and the network into the contents of the maps. Start here, and then read
 * pools.h.
 *
 * Keeps the data plane's maps in line with the plan and the network: the backends, the next hop of
 * each, and the pool's table for each service.
 *
 * Functions that can fail return 0 or a negative errno, logged.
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

/* Only forwarding/ changes its fields. */
struct hf_forwarding {
	struct hf_dataplane *dataplane;
	struct hf_netlink *netlink;
	struct hf_backends *backends;
	struct hf_network network; /* the kernel's links and neighbours */
	struct hf_nexthops nexthops;
	struct hf_uplinks uplinks; /* judged by network/uplink_probes.c */
	struct hf_detour *detours; /* that the kernel has */
	uint32_t detour_count;
	bool are_detours_stale;			    /* routes may have changed */
	struct hf_cluster cluster, written_cluster; /* as it should be, and as it was written */
	struct hf_route peer_route[HF_MAX_PEERS];
	const struct hf_plan *plan;	   /* in force */
	char *const *interfaces;	   /* on which packets arrive */
	uint32_t ifindex[HF_MACS_MAX / 2]; /* theirs: a renamed one keeps its program */
	uint32_t interface_count;
	bool kernel_sends; /* the program runs on them in tc or in generic mode */
	uint64_t macs[HF_MACS_MAX];
	uint32_t backend_interface; /* ifindex; 0: this node is not a backend */
	struct hf_route route[HF_MAX_BACKENDS];
	bool has_queried_route[HF_MAX_BACKENDS]; /* whether the kernel was asked for the route */
	struct {
		struct hf_ms until;
		uint16_t mtu; /* in bytes, as measured; 0: what the route says */
	} path[HF_MAX_BACKENDS];
	bool needs_write; /* a path has changed, and the maps must be written again */
	struct hf_backend written[HF_MAX_BACKENDS]; /* as the data plane has them */
	struct hf_pools *pools;
	struct hf_missing_address missing_addresses[HF_MISSING_ADDRESSES_MAX];
	uint32_t missing_address_count;
	bool are_missing_current; /* they are up to date with the routes */
};

/* All three stay the caller's, and must outlive it. Reads the kernel's links and neighbours. NULL:
 * that failed, or there is no memory. */
struct hf_forwarding *hf_forwarding_new(struct hf_dataplane *dataplane, struct hf_netlink *netlink,
					struct hf_backends *backends);
void hf_forwarding_delete(struct hf_forwarding *forwarding);

/* Sets the interfaces on which packets arrive, and whether the program runs on them in tc or in
 * generic mode. The names stay the caller's, and must remain valid. */
void hf_forwarding_set_interfaces(struct hf_forwarding *forwarding, char *const *names,
				  uint32_t count, bool kernel_sends);

/*
 * Puts a plan in force; `former` is the one until now, or NULL. If this fails, the former one
 * stays. Both stay the caller's; `plan` must live as long as it is in force.
 */
int hf_forwarding_apply(struct hf_forwarding *forwarding, const struct hf_plan *plan,
			const struct hf_plan *old_plan, struct hf_ms now);

/* Reads the kernel's reports about the network, and adapts the maps. To be called when the netlink
 * socket is readable. *news: what has changed, for the caller's use. */
int hf_forwarding_on_netlink(struct hf_forwarding *forwarding, struct hf_netlink_changes *changes);

/* Chooses all routes again. To be called when an uplink has failed, or works again. */
int hf_forwarding_reroute(struct hf_forwarding *forwarding);

/* Updates the kernel's detours. To be called often: while no uplink has failed it costs nothing. */
void hf_rerouting_update_detours(struct hf_forwarding *forwarding);

/* Returns the entry that a backend would have on this path, without a next hop. */
struct hf_backend hf_forwarding_entry_for_path(const struct hf_forwarding *forwarding,
					       uint16_t backend, const struct hf_route *path);

/* The uplink by which packets go to the backend; NULL: it is a neighbour, or that is not known. */
const struct hf_uplink *hf_forwarding_uplink(const struct hf_forwarding *forwarding,
					     uint16_t backend);

/* Whether a router's report is about the path to `backend`, which has the flow that the report
 * quotes, and names a smaller size than this node uses. Anyone can send such a report, so it is
 * only a reason to measure the path. */
bool hf_forwarding_should_probe_mtu(const struct hf_forwarding *forwarding,
				    const struct hf_path_mtu_report *report, uint16_t backend);
/* The largest packet that the backend's next hop takes, with what was learnt; 0: none. */
uint32_t hf_forwarding_mtu(const struct hf_forwarding *forwarding, uint16_t backend);
/* Takes what pings have measured of the path to a backend; 0: it takes all that its next hop does.
 * `is_told`: a router has said so of a ping. */
void hf_forwarding_set_path_mtu(struct hf_forwarding *forwarding, uint16_t backend, uint16_t mtu,
				bool is_from_icmp, struct hf_ms now);

/* Runs a round of next hops (nexthops.h), and writes all that has changed. */
int hf_forwarding_write(struct hf_forwarding *forwarding);

/* Writes the backend's entry again, if its record has changed (plan/core/backends.h). */
int hf_forwarding_update_backend(struct hf_forwarding *forwarding, uint16_t id);

/* To be called when interfaces have got their programs. Most drivers can send redirected frames
 * only then, and before Linux 6.3 only a program of its own shows that a device can. */
int hf_forwarding_on_attached(struct hf_forwarding *forwarding);

/* Puts in force what was learnt since the last time. To be called often: without news it costs
 * nothing. */
int hf_forwarding_flush(struct hf_forwarding *forwarding);

/* Whether the data plane gets frames for this MAC address. */
bool hf_forwarding_accepts_mac(const struct hf_forwarding *forwarding, const uint8_t mac[6]);

/* Whether the backend has no tunnel, but is not a neighbour of this node. */
bool hf_forwarding_is_off_link(const struct hf_forwarding *forwarding, uint16_t backend);

/* Whether the backend is this machine. */
bool hf_forwarding_is_own_backend(const struct hf_forwarding *forwarding, uint16_t backend);

/* Whether a backend's next hop is resolved, so that packets can be forwarded to it. */
bool hf_forwarding_reaches(const struct hf_forwarding *forwarding, uint16_t backend);

/* The addresses that this node's kernel should take as its own, and does not. Looks again only if
 * routes have changed. */
const struct hf_missing_address *hf_forwarding_missing_addresses(struct hf_forwarding *forwarding,
								 uint32_t *count);

/* To be called after each pass of the sweeper, with its counts: pins[id] of each backend, by a pass
 * that began at `began`. Removes backends that have drained, and path MTUs that have expired. */
void hf_forwarding_on_sweep_done(struct hf_forwarding *forwarding, const uint32_t *pin_counts,
				 struct hf_ms sweep_start, struct hf_ms now);

/* Takes syncd's report of the other nodes, and the keys that envelopes to them are tagged with. */
int hf_forwarding_set_cluster(struct hf_forwarding *forwarding,
			      const struct hf_cluster_report *report);
void hf_forwarding_set_keys(struct hf_forwarding *forwarding, const struct hf_key_ring *keys);

/* Takes what the lbnode before this one had in its table of nodes. It holds until syncd reports, so
 * a restart makes no node believe that it is alone. */
void hf_peers_take_over(struct hf_forwarding *forwarding, const char *instance);

/* For this folder only. */

/* Replaces a route whose uplink has failed by another path, if there is one. */
void hf_rerouting_avoid_failed(const struct hf_forwarding *forwarding, const struct hf_address *to,
			       struct hf_route *route);
int hf_forwarding_lookup_route(struct hf_forwarding *forwarding, const struct hf_address *to,
			       struct hf_route *route);
/* Asks the kernel for the routes to the other nodes. */
int hf_peers_query_routes(struct hf_forwarding *forwarding);
/* Their part in a round. The second is called when the next hops are written. */
void hf_peers_claim_nexthops(struct hf_forwarding *forwarding);
int hf_peers_write(struct hf_forwarding *forwarding);

/* Whether this node has a next hop for any other one. */
bool hf_peers_reach_any(const struct hf_forwarding *forwarding);

/* Whether the MAC address is that of another node on the interface's segment. */
enum hf_claimant hf_peers_classify_mac(const struct hf_forwarding *forwarding, uint32_t ifindex,
				       const uint8_t mac[6]);

#endif
