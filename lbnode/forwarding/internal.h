/* SPDX-License-Identifier: BSD-2-Clause */
/* The state and the functions that the files behind forwarding.h share. Only this folder includes
 * this header. A "peer" is another node, and an "uplink" is a router that leads to backends. */
#ifndef HF_LBNODE_FORWARDING_INTERNAL_H
#define HF_LBNODE_FORWARDING_INTERNAL_H

#include "lbnode/forwarding/forwarding.h"
#include "lbnode/forwarding/nexthops.h"
#include "lbnode/network/kernel/detours.h"

struct hf_forwarding {
	struct hf_dataplane *dataplane;
	struct hf_netlink *netlink;
	struct hf_backends *backends;
	struct hf_network network;		/* the kernel's links and neighbours */
	struct hf_interface_address *addresses; /* the storage of pools->host.addresses */
	bool are_addresses_current;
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
	/* The number of entries in the data plane's map of member states. At the start it is not
	 * known, since the previous lbnode has left some. */
	uint32_t member_state_count;
	bool is_member_state_count_known;
};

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
/* The callback of struct hf_change_hints. */
void hf_peers_send_hint(void *forwarding, uint32_t peer, uint32_t services);

/* Writes the states of the backends that have another one in each of their pools. */
int hf_member_states_write(struct hf_forwarding *forwarding);

#endif
