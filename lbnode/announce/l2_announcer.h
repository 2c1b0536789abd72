/* SPDX-License-Identifier: BSD-2-Clause */
/* Holds this node's virtual next hops and VIPs: connects the core (announce/core/l2_election.h) to
 * the segments, the kernel's addresses, and the state of other nodes. */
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
	const struct hf_lease_client *lease;
	struct hf_readiness *readiness;
	struct hf_check_runner *checking;
	struct hf_direct_monitor *direct; /* it shares the segment's socket */
};

struct hf_l2_announcer {
	struct hf_l2_announcer_deps deps;
	uv_timer_t timer;
	struct hf_l2_socket segment;
	struct hf_address vips[HF_CONFIG_ARP_VIPS_MAX];
	uint32_t vip_count;
	bool is_cut_off;	/* from backends that other nodes reach */
	bool is_subnet_missing; /* no interface is on the next hops' subnet, which is logged once */
	bool was_address_removed; /* somebody has removed an address that this node holds */
	bool are_nics_current;	  /* no link has changed since they were counted */
	bool are_routers_current; /* no route has changed since they were looked up */
	uint32_t other_nics;	  /* lib/nic/other_nics.h */
	struct hf_l2_election election;
};

/* Whether this node does not serve VIPs, or serves them worse than others. Then it holds no
 * addresses. */
bool hf_l2_announcer_should_yield(const struct hf_l2_announcer *announcer);

/* Sets whether this node is cut off from backends that other nodes reach. */
void hf_l2_announcer_set_cut_off(struct hf_l2_announcer *announcer, bool is_cut_off);

/* To be called with each report of syncd, and when syncd has gone. */
void hf_l2_announcer_on_nodes_change(struct hf_l2_announcer *announcer);

/* Opens sockets, before rights are dropped; without them no address is held. */
void hf_l2_announcer_open(struct hf_l2_announcer *announcer, const struct hf_config *config);
void hf_l2_announcer_close(struct hf_l2_announcer *announcer);

void hf_l2_announcer_start(struct hf_l2_announcer *announcer,
			   const struct hf_l2_announcer_deps *deps);
/* Addresses that are held stay for bgp.lease_time, and the next lbnode takes them over. */
void hf_l2_announcer_stop(struct hf_l2_announcer *announcer);

/* To be called when the configuration has changed. */
void hf_l2_announcer_configure(struct hf_l2_announcer *announcer);
/* Takes the VIPs that the node serves. With announce.arp, single addresses are held. */
void hf_l2_announcer_set_vips(struct hf_l2_announcer *announcer, const struct hf_lease_vip *vips,
			      uint32_t count);
/* To be called when the network has changed. */
void hf_l2_announcer_on_network_change(struct hf_l2_announcer *announcer,
				       const struct hf_netlink_changes *changes);
/* To be called every second or so: holds addresses again that others have removed. */
void hf_l2_announcer_repair(struct hf_l2_announcer *announcer);
/* To be called when a node may have become able to hold addresses, or unable to. */
void hf_l2_announcer_reassign(struct hf_l2_announcer *announcer);

/* For removing a data plane while no lbnode runs: gives up all addresses, and waits until other
 * nodes have taken them. `config` is the last one in force, or NULL. */
void hf_l2_announcer_release_all(const struct hf_config *config);

/* Whether the VIP was removed, and need not drain (hf_l2_addr_is_abandoned()). */
bool hf_l2_announcer_is_vip_abandoned(struct hf_l2_announcer *announcer,
				      const struct hf_address *vip);

#endif
