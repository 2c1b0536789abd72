/* SPDX-License-Identifier: BSD-2-Clause */
/* All components ("parts") of a running lbnode, in one struct. Only events.c, and the files that
 * start and stop the components (steps.h), may include this header. */
#ifndef HF_LBNODE_PARTS_H
#define HF_LBNODE_PARTS_H

#include "lbnode/announce/announcer.h"
#include "lbnode/announce/feed_report.h"
#include "lbnode/announce/l2_announcer.h"
#include "lbnode/announce/lease_client.h"
#include "lbnode/announce/readiness.h"
#include "lbnode/config/reload.h"
#include "lbnode/control/node_metrics.h"
#include "lbnode/control/service_probes.h"
#include "lbnode/control/traffic_history.h"
#include "lbnode/flows/drain_sync.h"
#include "lbnode/flows/flows.h"
#include "lbnode/health/setup.h"
#include "lbnode/lbnode.h"
#include "lbnode/network/direct_monitor.h"
#include "lbnode/network/interfaces.h"
#include "lbnode/network/kernel_reconcile.h"
#include "lbnode/own_backend/own_backend.h"
#include "lbnode/plan/core/presence.h"
#include "lbnode/reach/vip_probes.h"
#include "lbnode/sync/sync_client.h"
#include "lib/cluster/keys.h"
#include "lib/daemon/signals.h"

struct hf_parts {
	struct hf_lbnode lbnode;
	struct hf_key_ring keys;
	int lock_fd;
	/* Held addresses outlast their lease while lbnode starts (start_grace.h). */
	bool in_start_grace;

	/* The event loop: */
	uv_loop_t loop;
	struct hf_signals signals;
	uv_poll_t netlink_poll;
	uv_timer_t tick_timer;
	uv_prepare_t loop_prepare;

	/* The data plane, and what builds its tables: */
	struct hf_backends *backends;
	struct hf_dataplane *dataplane;
	struct hf_forwarding *forwarding;
	struct hf_plan_worker *plan_worker;
	struct hf_planner *planner;
	struct hf_reload reload;
	struct hf_changes *changes;

	/* The flow table, and the state shared with other nodes: */
	struct hf_flows flows;
	struct hf_home_updater *home_updater;
	struct hf_drain_sync drain_sync;
	struct hf_sync_client sync;
	struct hf_presences presences;

	/* Health of backends: */
	struct hf_health_setup checks;
	struct hf_health *health; /* shortcut to the health state inside `checks` */
	struct hf_passive *passive;
	struct hf_own_backend own_backend;

	/* Interfaces, routes and paths: */
	struct hf_netlink *netlink;
	struct hf_interfaces interfaces;
	struct hf_reconcile reconcile;
	struct hf_path_probes *path_probes;
	struct hf_uplink_probes *uplink_probes;
	struct hf_direct_monitor direct_monitor;

	/* Announcing and probing VIPs: */
	struct hf_readiness readiness;
	struct hf_announcer announcer;
	struct hf_lease_client lease;
	struct hf_l2_announcer l2_announcer;
	struct hf_feed_report feed_report;
	struct hf_vip_probes vip_probes;

	/* lbctl's commands, and metrics: */
	struct hf_control *control;
	struct hf_traffic_history traffic_history;
	struct hf_service_probes service_probes;
	struct hf_node_metrics metrics;
};

#endif
