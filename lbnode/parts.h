/* SPDX-License-Identifier: BSD-2-Clause */
/* All components ("parts") of a running lbnode, in one struct. Only events.c, and the files that
 * start and stop the components (steps.h), are allowed to include this header. Other code gets
 * pointers to just the components that it depends on. */
#ifndef HF_LBNODE_PARTS_H
#define HF_LBNODE_PARTS_H

#include "lbnode/announce/announcer.h"
#include "lbnode/announce/feed_report.h"
#include "lbnode/announce/l2_announcer.h"
#include "lbnode/announce/lease_client.h"
#include "lbnode/announce/readiness.h"
#include "lbnode/cluster/core/presence.h"
#include "lbnode/config/reload.h"
#include "lbnode/control/node_metrics.h"
#include "lbnode/control/port_probes.h"
#include "lbnode/control/service_probes.h"
#include "lbnode/control/traffic_history.h"
#include "lbnode/drains/drain_sync.h"
#include "lbnode/flows/flows.h"
#include "lbnode/health/runner.h"
#include "lbnode/lbnode.h"
#include "lbnode/network/direct_monitor.h"
#include "lbnode/network/interfaces.h"
#include "lbnode/network/kernel_reconcile.h"
#include "lbnode/own_backend/own_backend.h"
#include "lbnode/reach/vip_probes.h"
#include "lbnode/resets/reset_sender.h"
#include "lbnode/sync/sync_client.h"
#include "lib/cluster/keys.h"
#include "lib/daemon/signals.h"

struct hf_parts {
	struct hf_lbnode lbnode;
	struct hf_key_ring keys;
	int lock_fd;
	/* lbnode is starting, and keeps the previous process's VIPs and virtual next hops on their
	 * interfaces meanwhile (start_grace.h). */
	bool in_start_grace;

	/* The event loop: */
	uv_loop_t loop;
	struct hf_signals signals;
	uv_poll_t netlink_poll;
	uv_timer_t tick_timer, sweep_timer;
	uv_prepare_t loop_prepare;

	/* The data plane, and what builds its tables: */
	struct hf_backends *backends;
	struct hf_dataplane *dataplane;
	struct hf_forwarding *forwarding;
	/* Computes Maglev tables in a worker thread. */
	struct hf_plan_worker *plan_worker;
	/* Derives the plan (usable backends and their weights) from configuration and health. */
	struct hf_planner *planner;
	struct hf_reload reload;
	/* The queue of configuration requests: reload, confirm and rollback. */
	struct hf_changes *changes;

	/* The flow table, and the state shared with other nodes: */
	struct hf_flows flows;
	/* Homes: which backend has the existing connections of each Maglev bucket. */
	struct hf_all_homes *homes;
	struct hf_home_updater *home_updater;
	struct hf_reset_sender reset_sender;
	/* Exchanges draining services and backends with the other nodes. */
	struct hf_drain_sync drain_sync;
	/* The connection to syncd, the gossip daemon. */
	struct hf_sync_client sync;
	/* The replicated key-value store, the cluster's clock, and this node's ID. */
	struct hf_shared_state *shared;
	/* Which other nodes are alive or missing. */
	struct hf_presences presences;

	/* Health of backends: */
	struct hf_check_runner checks;
	struct hf_health *health; /* shortcut to the health state inside `checks` */
	/* Passive health checks, based on the clients' traffic. */
	struct hf_passive *passive;
	/* Scales the weights of pools with `balance` by their backends' load. */
	struct hf_balancer *balancer;
	/* A backend that runs on this node itself. */
	struct hf_own_backend own_backend;
	/* The connections of this node and of backends to VIPs. */
	struct hf_node_hairpin *hairpin;

	/* Interfaces, routes and paths: */
	struct hf_netlink *netlink;
	struct hf_interfaces interfaces;
	/* Restores routes and settings that other programs have changed. */
	struct hf_reconcile reconcile;
	struct hf_path_probes *path_probes;
	struct hf_uplink_probes *uplink_probes;
	/* Monitors the backends that are reached without a tunnel. */
	struct hf_direct_monitor direct_monitor;

	/* Announcing and probing VIPs: */
	struct hf_readiness readiness;
	struct hf_announcer announcer;
	/* Tells lbbgp, the BGP agent, which VIPs this node can serve, and for how long. */
	struct hf_lease_client lease;
	struct hf_l2_announcer l2_announcer;
	/* This node's report to holdfast-feed, which generates services from Kubernetes. */
	struct hf_feed_report feed_report;
	struct hf_vip_probes vip_probes;

	/* lbctl's commands, and metrics: */
	struct hf_control *control;
	struct hf_traffic_history traffic_history;
	struct hf_service_probes service_probes;
	struct hf_port_probes port_probes;
	struct hf_node_metrics metrics;
};

#endif
