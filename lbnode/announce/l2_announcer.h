/* SPDX-License-Identifier: BSD-2-Clause */
/* Holds this node's share of the virtual next hops and VIPs on its L2 segments, as a VRRP master
 * does. A virtual next hop is a gateway address of the routers' static routes that moves between
 * nodes. announce/core/l2_election.h elects the holders; this file connects it to the packet
 * socket, the kernel's addresses, and the gossiped state of the other nodes. */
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
	const struct hf_interfaces *interfaces;
	const struct hf_presences *presences;
	const struct hf_lease_client *lease_client;
	struct hf_readiness *readiness;
	struct hf_check_runner *check_runner;
	struct hf_direct_monitor *direct_monitor; /* shares the segment's socket */
};

struct hf_l2_announcer {
	struct hf_l2_announcer_deps deps;
	uv_timer_t timer;
	struct hf_l2_socket socket;
	struct hf_address vips[HF_CONFIG_ARP_VIPS_MAX];
	uint32_t vip_count;
	bool is_cut_off;	  /* this node can't reach backends that other nodes reach */
	bool is_subnet_missing;	  /* no interface is on the next hops' subnet; logged once */
	bool was_address_removed; /* another program has removed an address that this node holds */
	bool are_nics_current;	  /* no link has changed since `other_nic_count` was counted */
	bool are_routers_current; /* no route has changed since the routers were looked up */
	uint32_t other_nic_count; /* number of NICs without the data plane (lib/nic/other_nics.h) */
	struct hf_l2_election election;
};

/* Returns whether this node should leave its addresses to other nodes, because it does not serve
 * VIPs, or serves them worse than they do. */
bool hf_l2_announcer_should_yield(const struct hf_l2_announcer *announcer);

/* Sets whether this node is cut off from backends that other nodes reach. */
void hf_l2_announcer_set_cut_off(struct hf_l2_announcer *announcer, bool is_cut_off);

/* Updates the election from the gossiped state of the nodes. Call it for each report of syncd, and
 * when syncd goes down. */
void hf_l2_announcer_on_nodes_change(struct hf_l2_announcer *announcer);

/* Opens the sockets. Call it before privileges are dropped; without the sockets no address is
 * held. */
void hf_l2_announcer_open(struct hf_l2_announcer *announcer, const struct hf_config *config);
void hf_l2_announcer_close(struct hf_l2_announcer *announcer);

void hf_l2_announcer_start(struct hf_l2_announcer *announcer,
			   const struct hf_l2_announcer_deps *deps);
/* Stops the announcer. Held addresses stay for bgp.lease_time, and the next lbnode takes them
 * over. */
void hf_l2_announcer_stop(struct hf_l2_announcer *announcer);

/* Applies the configuration. Call it when that has changed. */
void hf_l2_announcer_configure(struct hf_l2_announcer *announcer);
/* Sets the VIPs that the node serves. With announce.arp, those that are single addresses take part
 * in the election. */
void hf_l2_announcer_set_vips(struct hf_l2_announcer *announcer, const struct hf_lease_vip *vips,
			      uint32_t count);
/* Reacts to the kernel's reports of changed routes and addresses. */
void hf_l2_announcer_on_network_change(struct hf_l2_announcer *announcer,
				       const struct hf_netlink_changes *changes);
/* Restores held addresses that another program has removed. Call it about once a second. */
void hf_l2_announcer_repair(struct hf_l2_announcer *announcer);
/* Recomputes which node should hold each address. Call it when a node may have become able or
 * unable to hold addresses. */
void hf_l2_announcer_reassign(struct hf_l2_announcer *announcer);

/* Releases all addresses, and waits until other nodes have taken them over. Used to remove a data
 * plane while no lbnode runs. `config` is the last active configuration, or NULL. */
void hf_l2_announcer_release_all(const struct hf_config *config);

/* Returns whether the VIP was removed from the configuration and another host uses it, so that it
 * need not drain (hf_l2_addr_is_abandoned()). */
bool hf_l2_announcer_is_vip_abandoned(struct hf_l2_announcer *announcer,
				      const struct hf_address *vip);

#endif
