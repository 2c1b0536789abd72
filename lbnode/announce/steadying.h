/* SPDX-License-Identifier: BSD-2-Clause */
/* Holds this node's virtual next hops and VIPs: connects the core (announce/core/steady.h) to the
 * segments, the kernel's addresses, and the state of other nodes. */
#ifndef HF_LBNODE_STEADYING_H
#define HF_LBNODE_STEADYING_H

#include "lbnode/announce/core/steady.h"
#include "lbnode/bpf/maps/types.h"
#include "lbnode/network/segment.h"

struct hf_lease_vip;
struct hf_netlink_news;

struct hf_steadying_needs {
	const struct hf_lbnode *lbnode;
	const struct hf_forwarding *forwarding;
	const struct hf_interfaces *interfaces;
	const struct hf_presences *presences;
	const struct hf_lease_client *lease;
	struct hf_readiness *readiness;
	struct hf_check_runner *checking;
	struct hf_direct *direct; /* it shares the segment's socket */
};

struct hf_steadying {
	struct hf_steadying_needs needs;
	uv_timer_t timer;
	struct hf_segment segment;
	struct hf_address vips[HF_CONFIG_ARP_VIPS_MAX];
	uint32_t vip_count;
	bool is_cut_off;      /* from backends that other nodes reach */
	bool is_lost;	      /* no interface is on the next hops' subnet, which is logged once */
	bool is_robbed;	      /* somebody has removed an address that this node holds */
	bool knows_cards;     /* no link has changed since they were counted */
	bool knows_routers;   /* no route has changed since they were looked up */
	uint32_t other_cards; /* lib/cards/other_cards.h */
	struct hf_steady steady;
};

/* Whether this node does not serve VIPs, or serves them worse than others. Then it holds no
 * addresses. */
bool hf_steadying_is_over(const struct hf_steadying *steadying);

/* Sets whether this node is cut off from backends that other nodes reach. */
void hf_steadying_set_cut_off(struct hf_steadying *steadying, bool is_cut_off);

/* To be called with each report of syncd, and when syncd has gone. */
void hf_steadying_follow_nodes(struct hf_steadying *steadying);

/* Opens sockets, before rights are dropped; without them no address is held. */
void hf_steadying_open(struct hf_steadying *steadying, const struct hf_config *config);
void hf_steadying_close(struct hf_steadying *steadying);

void hf_steadying_start(struct hf_steadying *steadying, const struct hf_steadying_needs *needs);
/* Addresses that are held stay for bgp.lease_time, and the next lbnode takes them over. */
void hf_steadying_stop(struct hf_steadying *steadying);

/* To be called when the configuration has changed. */
void hf_steadying_configure(struct hf_steadying *steadying);
/* Takes the VIPs that the node serves. With announce.arp, single addresses are held. */
void hf_steadying_set_vips(struct hf_steadying *steadying, const struct hf_lease_vip *vips,
			   uint32_t count);
/* To be called when the network has changed. */
void hf_steadying_follow(struct hf_steadying *steadying, const struct hf_netlink_news *news);
/* To be called every second or so: holds addresses again that others have removed. */
void hf_steadying_restore(struct hf_steadying *steadying);
/* To be called when a node may have become able to hold addresses, or unable to. */
void hf_steadying_share(struct hf_steadying *steadying);

/* For removing a data plane while no lbnode runs: gives up all addresses, and waits until other
 * nodes have taken them. `config` is the last one in force, or NULL. */
void hf_steadying_end(const struct hf_config *config);

/* Whether the VIP was removed, and need not drain (hf_hop_is_given_up()). */
bool hf_steadying_has_given_up(struct hf_steadying *steadying, const struct hf_address *vip);

#endif
