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
#include "lbnode/forwarding/pools.h"
#include "lbnode/network/core/path_mtu.h"
#include "lbnode/network/core/uplinks.h"
#include "lbnode/network/kernel/netlink.h"
#include "lbnode/plan/core/backends.h"
#include "lbnode/plan/core/cluster.h"
#include "lib/base/time.h"
#include "lib/cluster/keys.h"
#include "lib/kernel/own_addresses.h"
#include "lib/net/neighbour_frame.h"

struct hf_forwarding;

/* Creates the module, and reads the kernel's links and neighbours. The arguments are borrowed, and
 * must outlive it. Returns NULL if reading fails, or if out of memory. */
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

/* Whether the plan must be applied again, because a service's drain has ended, or other addresses
 * are to be closed (plan/core/closed_vips.h). */
bool hf_forwarding_is_service_table_stale(struct hf_forwarding *forwarding, struct hf_ms now);

/* Reads the kernel's network changes, and updates the maps. Call it when the netlink socket is
 * readable. Also reports to the caller in *changes what has changed. */
int hf_forwarding_on_netlink(struct hf_forwarding *forwarding, struct hf_netlink_changes *changes);

/* Chooses all routes again. Call it when an uplink has failed, or works again. */
int hf_forwarding_reroute(struct hf_forwarding *forwarding);

/* Updates the detours: host routes that lead the kernel's own traffic around failed uplinks. Call
 * it often: it costs nothing while no uplink has failed. */
void hf_rerouting_update_detours(struct hf_forwarding *forwarding);

/* Returns the installed pools and services. */
struct hf_pools *hf_forwarding_pools(const struct hf_forwarding *forwarding);
/* Returns the plan that is in the maps. */
const struct hf_plan *hf_forwarding_plan(const struct hf_forwarding *forwarding);
/* Returns the kernel's links and neighbours. */
const struct hf_network *hf_forwarding_network(const struct hf_forwarding *forwarding);
/* Returns the uplinks. The caller may mark them as failed, and then calls
 * hf_forwarding_reroute(). */
struct hf_uplinks *hf_forwarding_uplinks(struct hf_forwarding *forwarding);
/* These two return the table of peers: as it should be, and as it was last written. */
const struct hf_cluster *hf_forwarding_peers(const struct hf_forwarding *forwarding);
const struct hf_cluster *hf_forwarding_written_peers(const struct hf_forwarding *forwarding);
/* Returns how many of the next hops in use are not resolved. */
uint32_t hf_forwarding_count_unresolved(const struct hf_forwarding *forwarding);
/* Returns whether this machine is a backend, too. */
bool hf_forwarding_has_own_backend(const struct hf_forwarding *forwarding);
/* Returns the id under which the maps have this member, or HF_NO_BACKEND. */
uint16_t hf_forwarding_backend_id(const struct hf_forwarding *forwarding, uint64_t identity);
/* Returns the backend's entry in the data plane's map. */
const struct hf_backend *hf_forwarding_entry(const struct hf_forwarding *forwarding,
					     uint16_t backend);
/* Returns the route to the backend. */
const struct hf_route *hf_forwarding_route(const struct hf_forwarding *forwarding,
					   uint16_t backend);
/* Returns the measured MTU of the path to the backend; 0: the next hop's MTU applies. */
uint16_t hf_forwarding_path_mtu(const struct hf_forwarding *forwarding, uint16_t backend);

/* Returns the next hop of the backend that has this address and direct routing, or NULL. */
const struct hf_nexthop *hf_forwarding_direct_nexthop(const struct hf_forwarding *forwarding,
						      const struct hf_address *address);
/* If the frame goes to a backend with direct routing, stores that backend's address in *to. Such a
 * frame has no tunnel, so only its MAC addresses identify the backend. */
void hf_forwarding_find_direct_backend(const struct hf_forwarding *forwarding, const uint8_t *frame,
				       struct hf_address *to);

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

/* Returns whether the backend's lbhost is known to send packets back to this node. */
bool hf_forwarding_gets_returns(const struct hf_forwarding *forwarding, uint16_t backend);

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

/* Returns whether this node has a resolved next hop to any peer. */
bool hf_peers_reach_any(const struct hf_forwarding *forwarding);

/* Returns whether the MAC address belongs to a peer on the interface's segment, or to some other
 * host. The result is HF_CLAIMANT_UNKNOWN if no peer matches, but some peer's MAC address is not
 * known. */
enum hf_claimant hf_peers_classify_mac(const struct hf_forwarding *forwarding, uint32_t ifindex,
				       const uint8_t mac[6]);

#endif
