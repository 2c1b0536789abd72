/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * This folder finds out whether routers deliver packets for VIPs. Start with
 * core/blackhole_detection.h.
 *
 * Sends probes for VIPs to this node's routers, and takes those that arrive.
 * reach/core/blackhole_detection.h decides what follows from them.
 */
#ifndef HF_LBNODE_VIP_PROBES_H
#define HF_LBNODE_VIP_PROBES_H

#include "lbnode/network/kernel/netlink.h"
#include "lbnode/reach/core/blackhole_detection.h"
#include "lbnode/reach/core/vip_probe_frame.h"

struct hf_cluster_report;

struct hf_vip_probes_deps {
	const struct hf_lbnode *lbnode;
	const struct hf_planner *planner;
	const struct hf_forwarding *forwarding;
	struct hf_dataplane *dataplane;
	struct hf_netlink *netlink;
	const struct hf_interfaces *interfaces;
	const struct hf_health *health; /* for the cluster's clock */
	struct hf_sync_client *sync;
};

struct hf_probed_routers {
	struct hf_route route[HF_ROUTERS_MAX];
	/* When it last delivered one of this node's probes to this node, of TCP and of UDP. */
	struct hf_ms last_delivered[HF_ROUTERS_MAX][2];
	uint32_t count;
};

/* The last probes of `lbctl probe` that have reached this node. */
#define HF_MANUAL_PROBES_MAX 2048
struct hf_manual_probes {
	struct hf_vip_probe probe[HF_MANUAL_PROBES_MAX];
	uint32_t next;
};

struct hf_vip_probes {
	struct hf_vip_probes_deps deps;
	struct hf_blackhole_detector detector;
	struct hf_probed_routers routers[2]; /* of IPv4 and IPv6 */
	struct hf_manual_probes manual;
	struct hf_sip_key key; /* the flow key, as the data plane has it */
	uint32_t sender;
	uint64_t plan_count;	  /* that were put in force, as far as `silence` knows */
	bool are_routers_current; /* no route has changed since they were looked up */
	bool has_announcer;
	struct hf_ms last_round, last_router_lookup;
};

/* `probes` must be all zero. */
void hf_vip_probes_init(struct hf_vip_probes *probes, const struct hf_vip_probes_deps *deps);
void hf_vip_probes_free(struct hf_vip_probes *probes);

/* To be called several times a second. */
void hf_vip_probes_tick(struct hf_vip_probes *probes);
/* To be called when routes may have changed. */
void hf_vip_probes_on_route_change(struct hf_vip_probes *probes);
/* To be called when syncd has reported the nodes. */
void hf_vip_probes_set_cluster(struct hf_vip_probes *probes,
			       const struct hf_cluster_report *cluster);

const struct hf_probed_routers *hf_vip_probes_routers(const struct hf_vip_probes *probes,
						      uint32_t family);

/* Sends a probe to this node's own address through each router. */
void hf_vip_probes_send_controls(struct hf_vip_probes *probes, uint32_t family, uint8_t protocol);
/* Whether the router has lately delivered this node's probes of this protocol. */
bool hf_vip_probes_router_delivers(const struct hf_probed_routers *routers, uint32_t router,
				   uint8_t protocol);

/* The router that has missed most of its share of returning the service's probes to this node, and
 * in *missed how much. NULL: no router's share is known. */
const struct hf_route *hf_vip_probes_worst_router(const struct hf_vip_probes *probes,
						  const struct hf_watched_service *watched,
						  uint32_t *missed);

/* Sends a probe to the router that the payload names. False: its MAC address is not known. */
bool hf_vip_probes_send(struct hf_vip_probes *probes,
			const struct hf_probe_destination *destination,
			const struct hf_vip_probe *payload);

#endif
