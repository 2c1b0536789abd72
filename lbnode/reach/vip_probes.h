/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * This folder detects blackholed VIPs: it finds out whether routers deliver packets for VIPs to the
 * nodes. Start with core/blackhole_detection.h.
 *
 * This file sends **probes** (test packets addressed to a VIP) to this node's routers, and receives
 * those that routers deliver here. A **control** probe is addressed to the node itself, and shows
 * whether a router passes probes at all. reach/core/blackhole_detection.h draws the conclusions.
 */
#ifndef HF_LBNODE_VIP_PROBES_H
#define HF_LBNODE_VIP_PROBES_H

#include "lbnode/network/kernel/netlink.h"
#include "lbnode/reach/core/blackhole_detection.h"
#include "lbnode/network/core/vip_probe_frame.h"

struct hf_cluster_report;

struct hf_vip_probes_deps {
	const struct hf_lbnode *lbnode;
	const struct hf_planner *planner;
	const struct hf_forwarding *forwarding;
	struct hf_dataplane *dataplane;
	struct hf_netlink *netlink;
	const struct hf_interfaces *interfaces;
	const struct hf_shared_state *shared;
	struct hf_sync_client *sync;
};

/* This node's routers of one address family. */
struct hf_probed_routers {
	struct hf_route route[HF_ROUTERS_MAX];
	/* When each router last delivered one of this node's probes back to it, for TCP and for
	 * UDP. */
	struct hf_ms last_delivered[HF_ROUTERS_MAX][2];
	uint32_t count;
};

/* A ring of the last probes from `lbctl probe` that have reached this node. `next`, modulo the
 * size, is where the next one goes. */
#define HF_MANUAL_PROBES_MAX 2048
struct hf_manual_probes {
	struct hf_vip_probe probe[HF_MANUAL_PROBES_MAX];
	uint32_t next;
};

struct hf_vip_probes {
	struct hf_vip_probes_deps deps;
	struct hf_blackhole_detector detector;
	struct hf_probed_routers routers[2]; /* for IPv4 and IPv6 */
	struct hf_manual_probes manual;
	/* The key of the flow hash, by which the data plane authenticates probes. */
	struct hf_sip_key key;
	/* A random ID by which this node recognises its own probes. */
	uint32_t sender;
	uint64_t plan_generation; /* hf_planner_generation() when `detector` was last configured */
	bool are_routers_current; /* no route has changed since the routers were looked up */
	/* Some live node can announce VIPs by BGP. */
	bool has_announcer;
	struct hf_ms last_round, last_router_lookup;
};

/* Initialises `probes`, which must be all zeros. */
void hf_vip_probes_init(struct hf_vip_probes *probes, const struct hf_vip_probes_deps *deps);
void hf_vip_probes_free(struct hf_vip_probes *probes);

/* Runs a round of probes when one is due. Call it several times a second. */
void hf_vip_probes_tick(struct hf_vip_probes *probes);
/* Call it when routes may have changed. */
void hf_vip_probes_on_route_change(struct hf_vip_probes *probes);
/* Updates the set of nodes. Call it when syncd, the cluster daemon, has reported its members. */
void hf_vip_probes_set_cluster(struct hf_vip_probes *probes,
			       const struct hf_cluster_report *cluster);

const struct hf_probed_routers *hf_vip_probes_routers(const struct hf_vip_probes *probes,
						      uint32_t family);

/* Sends a control probe, addressed to this node itself, through each router. */
void hf_vip_probes_send_controls(struct hf_vip_probes *probes, uint32_t family, uint8_t protocol);
/* Whether the router has recently delivered this node's probes of this protocol. */
bool hf_vip_probes_router_delivers(const struct hf_probed_routers *routers, uint32_t router,
				   uint8_t protocol);

/* Routers spread probes over the nodes, so each router normally brings a certain share of this
 * node's probes back to it. Returns the router that is furthest behind that share for the service,
 * and sets *missed to the number of expected probes that have not come. Returns NULL if no router's
 * share is known. */
const struct hf_route *hf_vip_probes_worst_router(const struct hf_vip_probes *probes,
						  const struct hf_watched_service *watched,
						  uint32_t *missed);

/* Sends a probe to the router with the index payload->router. Returns false if that router's MAC
 * address is unknown. */
bool hf_vip_probes_send(struct hf_vip_probes *probes,
			const struct hf_probe_destination *destination,
			const struct hf_vip_probe *payload);

#endif
