/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Holds this node's share of the virtual next hops and VIPs on its L2 segments. To hold an address
 * is to answer ARP and neighbour discovery for it, as a VRRP master does. A virtual next hop is a
 * gateway address that routers' static routes point to, and that moves between nodes.
 *
 * announce/core/l2_election.h elects the node that holds each address. This file connects that
 * election to the packet socket, the kernel's addresses, and the other nodes' state, which syncd
 * learns by gossip.
 */
#ifndef HF_LBNODE_ANNOUNCE_L2_ANNOUNCER_H
#define HF_LBNODE_ANNOUNCE_L2_ANNOUNCER_H

#include "lbnode/announce/core/l2_election.h"
#include "lbnode/bpf/maps/types.h"
#include "lbnode/network/l2_socket.h"

struct hf_lease_vip;
struct hf_netlink_changes;

struct hf_l2_announcer_deps {
	const struct hf_lbnode *lbnode;
	const struct hf_forwarding *forwarding;
	struct hf_netlink *netlink;
	const struct hf_interfaces *interfaces;
	/* What gossip knows of each other node: alive, suspect, dead or left. */
	const struct hf_presences *peer_presences;
	const struct hf_lease_client *lease_client;
	struct hf_readiness *readiness;
	struct hf_check_runner *check_runner;
	/* Monitors directly routed backends, and so also gets the ARP and neighbour discovery
	 * replies. */
	struct hf_direct_monitor *direct_monitor;
};

struct hf_l2_announcer {
	struct hf_l2_announcer_deps deps;
	/* Fires at the election's next tick. */
	uv_timer_t timer;
	struct hf_l2_socket socket;
	/* The VIPs that take part in the election. */
	struct hf_address vips[HF_CONFIG_ARP_VIPS_MAX];
	uint32_t vip_count;
	bool lacks_backends;	   /* this node reaches too few of some VIP's backends */
	bool is_subnet_missing;	   /* no interface is on the next hops' subnet; logged once */
	bool was_address_removed;  /* another program has removed an address that this node holds */
	bool is_nic_count_current; /* no route has changed since the NICs were counted */
	bool are_routers_current;  /* no route has changed since the routers were looked up */
	uint32_t unattached_nic_count; /* NICs to which the data plane is not attached */
	struct hf_l2_election election;
};

/* Returns whether this node should leave its addresses to other nodes: it is draining, it reaches
 * too few backends, or its BGP routes are withdrawn. */
bool hf_l2_announcer_should_yield(const struct hf_l2_announcer *announcer);

/* Sets whether this node reaches too few of the backends that the cluster finds up. */
void hf_l2_announcer_set_lacks_backends(struct hf_l2_announcer *announcer, bool lacks_backends);

/* Updates the election from the gossiped state of the nodes. Call it for each report of syncd, and
 * when syncd goes down. */
void hf_l2_announcer_on_nodes_change(struct hf_l2_announcer *announcer);

/* Opens the packet sockets. Call it before lbnode drops its privileges. If opening fails, the node
 * holds no address. */
void hf_l2_announcer_open(struct hf_l2_announcer *announcer, const struct hf_config *config);
void hf_l2_announcer_close(struct hf_l2_announcer *announcer);

void hf_l2_announcer_start(struct hf_l2_announcer *announcer,
			   const struct hf_l2_announcer_deps *deps);
/* Stops the announcer. Held addresses stay for bgp.lease_time, and the next lbnode takes them
 * over. */
void hf_l2_announcer_stop(struct hf_l2_announcer *announcer);

/* Applies a changed configuration. */
void hf_l2_announcer_configure(struct hf_l2_announcer *announcer);
/* Sets the VIPs that the node serves. With announce.arp, those that are single addresses take part
 * in the election. */
void hf_l2_announcer_set_vips(struct hf_l2_announcer *announcer, const struct hf_lease_vip *vips,
			      uint32_t count);
/* Reacts to the kernel's reports of changed routes and addresses. */
void hf_l2_announcer_on_network_change(struct hf_l2_announcer *announcer,
				       const struct hf_netlink_changes *changes);
/* Restores held addresses that another program has removed, and keeps NICs to which the data plane
 * is not attached from answering ARP requests. Call it about once a second. */
void hf_l2_announcer_repair(struct hf_l2_announcer *announcer);
/* Recomputes which node should hold each address. Call it when a node may have become able or
 * unable to hold addresses. */
void hf_l2_announcer_reassign(struct hf_l2_announcer *announcer);

/* Releases all addresses, and sleeps until other nodes have had time to take them over. Call it
 * before the data plane is removed, while no lbnode daemon runs. `config` is the last active
 * configuration, or NULL. */
void hf_l2_announcer_release_all(const struct hf_config *config);

/* Returns whether the VIP was removed from the configuration, and a host outside the cluster
 * answers ARP requests for it. Such a VIP has no connections to drain. */
bool hf_l2_announcer_is_removed_and_foreign(struct hf_l2_announcer *announcer,
					    const struct hf_address *vip);

#endif
