// SPDX-License-Identifier: BSD-2-Clause
/*
 * lbnode's event handlers. Each one passes an event on to the components that must react to it.
 * `struct hf_parts` holds all components, and the logic is in them.
 *
 * Terms:
 * - syncd is the local gossip daemon. It reports which nodes are alive, and replicates a key-value
 *   (KV) store between them.
 * - The plan is the current set of pools, backends and weights, from which the data plane's tables
 *   are built.
 * - The lease tells the BGP agent which VIPs this node can serve. The L2 announcer answers ARP and
 *   ND requests for VIPs and virtual next hops.
 * - The home updater tracks which backend has the existing connections of each Maglev bucket.
 * - The own backend is a backend that runs on this node itself.
 * - The probe tunnel carries health checks to the backends.
 */
#include "lbnode/events.h"

#include "lbnode/announce/rx_probes.h"
#include "lbnode/balance/balancer.h"
#include "lbnode/config/changes.h"
#include "lbnode/dataplane/probe_tunnel.h"
#include "lbnode/drains/auto_drain.h"
#include "lbnode/forwarding/forwarding.h"
#include "lbnode/hairpin/node_hairpin.h"
#include "lbnode/homes/core/all_homes.h"
#include "lbnode/homes/home_updater.h"
#include "lbnode/migration/core/entries.h"
#include "lbnode/network/auto_interfaces.h"
#include "lbnode/parts.h"
#include "lbnode/passive/passive.h"
#include "lbnode/plan/active_backends.h"
#include "lbnode/plan/core/plan.h"
#include "lbnode/plan/planner.h"
#include "lib/base/step.h"
#include "lib/base/time.h"
#include "lib/bpf/tc_filter.h"

#define TICK_MS (HF_SWEEP_PASS_MS / HF_SWEEP_SLICES)

/* Signals, netlink notifications and the periodic tick. */

static void on_reload_signal(void *context)
{
	struct hf_parts *p = context;

	hf_changes_reload(p->changes, &(struct hf_reload_request){ .author = "a signal" }, NULL,
			  NULL);
}

static void on_stop_signal(void *context)
{
	struct hf_parts *p = context;

	uv_stop(&p->loop);
}

static void on_netlink_readable(uv_poll_t *handle, int status, int events)
{
	HF_TIMED_STEP("following changes of the network");
	struct hf_parts *p = handle->data;
	struct hf_netlink_changes changes;

	(void)events;
	hf_forwarding_on_netlink(p->forwarding, &changes);
	hf_reconcile_add_changes(&p->reconcile, &changes);
	if (changes.routes) {
		hf_vip_probes_on_route_change(&p->vip_probes);
		hf_node_hairpin_on_route_change(p->hairpin);
	}
	hf_interfaces_reattach(&p->interfaces);
	if (changes.routes)
		hf_auto_interfaces_add_default_routes(&p->interfaces);
	hf_lease_client_renew_soon(&p->lease);
	if (p->checks.paths.tunnel)
		hf_probe_tunnel_update(p->checks.paths.tunnel);
	hf_l2_announcer_on_network_change(&p->l2_announcer, &changes);
	/* When the kernel has dropped notifications, the socket is in error and libuv stops polling
	 * it, so restart the poll. */
	if (status < 0)
		uv_poll_start(handle, UV_READABLE, on_netlink_readable);
}

/* Updates this node's report to holdfast-feed, the program that generates Holdfast's services from
 * those of Kubernetes. */
static void report_to_feed(struct hf_parts *p)
{
	const struct hf_feed_inputs inputs = {
		.instance = p->lbnode.instance,
		.plan = hf_planner_plan(p->planner),
		.election = &p->l2_announcer.election,
		.speakers = &p->lease.speakers,
	};

	hf_feed_report_tick(&p->feed_report, &inputs);
}

/* Restores the tc filters, routes and addresses that other programs may have removed. */
static void restore_kernel_state(struct hf_parts *p)
{
	HF_TIMED_STEP("restoring filters and addresses");
	const struct hf_netlink_changes changes = hf_reconcile_pop_changes(&p->reconcile);

	/* Netlink does not report changes of tcx programs, so with tcx check every time. */
	if (changes.filters || hf_tc_has_tcx()) {
		hf_interfaces_restore_filters(&p->interfaces);
		if (p->checks.paths.tunnel)
			hf_probe_tunnel_restore(p->checks.paths.tunnel);
	}
	if (p->checks.paths.tunnel)
		hf_probe_tunnel_catch_up(p->checks.paths.tunnel);
	hf_growing_map_grow_if_used(&p->dataplane->fragments);
	hf_l2_announcer_repair(&p->l2_announcer);
	hf_direct_monitor_tick(&p->direct_monitor, hf_planner_plan(p->planner));
	hf_reconcile_run(&p->reconcile, &changes, &p->lbnode, &p->interfaces);
	if (changes.expiring_address_gone)
		hf_own_backend_restore_vips(&p->own_backend);
}

/* Whether a backend is draining from the pool and still has flows. */
static bool has_draining_flows(void *context, const struct hf_config_pool *pool,
			       const struct hf_pool_member *member)
{
	const struct hf_parts *p = context;
	const uint16_t id = hf_backends_id(p->backends, member->identity);

	return id != HF_NO_BACKEND && hf_home_updater_has_flows(p->home_updater, id) &&
	       hf_pools_is_draining(hf_forwarding_pools(p->forwarding), pool, id);
}

/* Runs after each complete sweep of the flow table, which takes a second. */
static void run_once_a_second(struct hf_parts *p)
{
	hf_planner_refresh_services(p->planner, hf_now());
	hf_drain_sync_publish(&p->drain_sync);
	hf_interfaces_repair(&p->interfaces);
	restore_kernel_state(p);
	hf_planner_tick(p->planner, has_draining_flows, p);
	hf_check_runner_mark_own_backends(&p->checks, p->forwarding);
	hf_own_backend_tick(&p->own_backend);
	hf_reset_sender_read_plan(&p->reset_sender);
	report_to_feed(p);
}

/* The periodic tick. Each tick also sweeps one slice of the flow table. */
static void on_tick(uv_timer_t *timer)
{
	HF_TIMED_STEP("doing periodic work");
	struct hf_parts *p = timer->data;
	const struct hf_drainer drainer = { &p->checks, p->shared, p->lbnode.config->node.name };

	hf_readiness_poll_shadow_mode(&p->readiness);
	/* True if this node has just started or stopped draining. */
	if (hf_readiness_update_drain(&p->readiness))
		hf_own_backend_tick(&p->own_backend);
	hf_forwarding_flush(p->forwarding);
	hf_changes_tick(p->changes);
	hf_drain_sync_learn(&p->drain_sync);
	hf_home_updater_tick(p->home_updater);
	hf_node_hairpin_tick(p->hairpin);
	hf_reset_sender_tick(&p->reset_sender);
	hf_drain_sync_share_backends(&p->drain_sync);
	hf_auto_drain_tick(&drainer, hf_planner_plan(p->planner), p->backends, &p->homes->agents);
	if (p->homes->agents.has_remote_return)
		hf_check_runner_on_backend_answer(&p->checks);
	p->homes->agents.has_remote_return = false;
	hf_port_probes_tick(&p->port_probes);
	hf_passive_tick(p->passive);
	hf_announcer_tick(&p->announcer);
	if (p->readiness.is_synced)
		hf_balancer_tick(p->balancer);
	if (hf_readiness_poll_traffic(&p->readiness))
		hf_check_runner_on_client_traffic(&p->checks);
	p->readiness.is_peer_missing = hf_changes_is_peer_unreachable(p->changes);
	hf_rx_probes_tick(&p->l2_announcer, p->readiness.is_peer_missing);
	/* In active/standby pools, a backend that has taken over stays active (no preemption).
	 * Update that choice only when this node is in sync with the cluster: right after its start
	 * it may not know yet which backends the other nodes consider healthy. */
	if (p->readiness.is_synced)
		hf_active_backends_record(p->health, hf_planner_plan(p->planner), &p->sync.status,
					  hf_readiness_has_had_clients(&p->readiness));
	/* The result is not needed: the call polls the packet counter, which keeps the idle time of
	 * a draining node precise. */
	if (p->readiness.draining)
		hf_readiness_idle_time(&p->readiness);
	hf_vip_probes_tick(&p->vip_probes);
	hf_traffic_history_tick(&p->traffic_history, p->dataplane, p->backends,
				hf_forwarding_pools(p->forwarding));
	/* True if this slice has completed a sweep. */
	if (hf_flows_tick(&p->flows))
		run_once_a_second(p);
}

/* A large flow table has more slices than there are ticks. */
static void on_sweep_timer(uv_timer_t *timer)
{
	HF_TIMED_STEP("doing periodic work");
	struct hf_parts *p = timer->data;

	if (hf_flows_sweep(&p->flows))
		run_once_a_second(p);
}

/* Runs after each iteration of the event loop. Any handler may have changed a table, so this
 * invalidates the data plane's per-CPU caches of forwarding decisions. */
static void on_loop_prepare(uv_prepare_t *handle)
{
	struct hf_parts *p = handle->data;

	hf_dataplane_advance_epoch(p->dataplane);
}

int hf_events_start(struct hf_parts *p)
{
	const struct hf_ms slice_interval = hf_sweeper_slice_interval(&p->flows.sweeper);

	p->signals = (struct hf_signals){ .reload = on_reload_signal,
					  .stop = on_stop_signal,
					  .context = p };
	hf_signals_start(&p->signals, &p->loop);
	hf_reconcile_add_changes(&p->reconcile, &HF_NETLINK_ALL_CHANGED);
	uv_poll_init(&p->loop, &p->netlink_poll, hf_netlink_fd(p->netlink));
	uv_timer_init(&p->loop, &p->tick_timer);
	uv_timer_init(&p->loop, &p->sweep_timer);
	uv_prepare_init(&p->loop, &p->loop_prepare);
	p->netlink_poll.data = p->tick_timer.data = p->sweep_timer.data = p->loop_prepare.data = p;
	uv_timer_start(&p->tick_timer, on_tick, 0, TICK_MS);
	if (slice_interval.ms < TICK_MS)
		uv_timer_start(&p->sweep_timer, on_sweep_timer, slice_interval.ms,
			       slice_interval.ms);
	uv_prepare_start(&p->loop_prepare, on_loop_prepare);
	return uv_poll_start(&p->netlink_poll, UV_READABLE, on_netlink_readable);
}

void hf_events_stop(struct hf_parts *p)
{
	uv_close((uv_handle_t *)&p->loop_prepare, NULL);
	uv_close((uv_handle_t *)&p->tick_timer, NULL);
	uv_close((uv_handle_t *)&p->sweep_timer, NULL);
	uv_close((uv_handle_t *)&p->netlink_poll, NULL);
	hf_signals_stop(&p->signals);
}

/* Messages from syncd. */

static void on_syncd_connected(void *context, bool connected)
{
	struct hf_parts *p = context;

	if (!connected) {
		hf_lease_client_set_speakers(&p->lease, NULL);
		hf_presences_update(&p->presences, NULL);
		hf_l2_announcer_on_nodes_change(&p->l2_announcer);
	}
	hf_health_set_syncd_connected(p->health, connected, hf_now());
	hf_check_runner_reschedule(&p->checks);
}

/* `nodes` are the ids of the cluster's nodes, `self` is this node's id, and `clock` is the
 * cluster's shared time. */
static void on_node_list(void *context, struct hf_stamp clock, uint64_t self, const uint64_t *nodes,
			 uint32_t count)
{
	struct hf_parts *p = context;

	hf_shared_set_clock(p->shared, clock, hf_now());
	hf_dataplane_set_node_count(p->dataplane, count);
	hf_shared_set_self_id(p->shared, self);
	hf_health_set_nodes(p->health, nodes, count, hf_now());
	hf_home_updater_set_nodes(p->home_updater, self, nodes, count);
	hf_check_runner_reschedule(&p->checks);
}

/* Handles KV entries that other nodes have published. */
static void on_kv_entries(void *context, struct hf_stamp clock, const struct hf_kv_entry *entries,
			  uint32_t count)
{
	struct hf_parts *p = context;

	hf_shared_set_clock(p->shared, clock, hf_now());
	for (uint32_t i = 0; i < count; i++)
		hf_migration_merge(p->shared, &entries[i], hf_now());
	for (uint32_t i = 0; i < count; i++)
		hf_blackhole_handle_entry(&p->vip_probes.detector, &entries[i], hf_now());
	hf_check_runner_reschedule(&p->checks);
}

/* Reports to the health checker which nodes have appeared or gone missing. */
static void report_presence_to_health(struct hf_parts *p)
{
	hf_health_set_all_nodes_suspect(p->health, hf_presences_are_all_missing(&p->presences),
					hf_now());
	for (uint32_t i = 0; i < p->presences.count; i++) {
		const struct hf_node_presence *n = &p->presences.node[i];

		if (n->has_changed)
			hf_health_on_node_presence(p->health, &n->address, n->presence, hf_now());
	}
}

static void on_cluster_update(void *context, const struct hf_cluster_report *update)
{
	struct hf_parts *p = context;

	hf_forwarding_set_cluster(p->forwarding, update);
	hf_flows_set_cluster(&p->flows, update, hf_forwarding_peers(p->forwarding));
	hf_lease_client_set_speakers(&p->lease, update);
	hf_vip_probes_set_cluster(&p->vip_probes, update);
	hf_presences_update(&p->presences, update);
	hf_l2_announcer_on_nodes_change(&p->l2_announcer);
	report_presence_to_health(p);
	hf_check_runner_reschedule(&p->checks);
}

/* This node has asked the others for the backend of a flow, and none of the replies knows the flow.
 * `all_replied` is false while more replies may come. */
static void on_flow_unknown(void *context, const struct hf_flow_query *query, bool all_replied)
{
	struct hf_parts *p = context;

	hf_flows_on_unknown(&p->flows, query, all_replied);
}

int hf_events_start_syncd(struct hf_parts *p)
{
	const struct hf_sync_client_callbacks calls = { on_syncd_connected,
							on_node_list,
							on_kv_entries,
							hf_shared_store(p->shared),
							on_cluster_update,
							on_flow_unknown,
							p };

	hf_sync_client_start(&p->sync, &p->loop, p->lbnode.instance, &p->flows.sharing, &calls);
	return 0;
}

void hf_events_stop_syncd(struct hf_parts *p)
{
	hf_sync_client_stop(&p->sync);
}

/* Callbacks of lbnode's components. */

void hf_on_plan_input_changed(void *context)
{
	struct hf_parts *p = context;

	/* At the start, loading the saved shared state calls this before the planner exists.
	 * Nothing is missed, since the first plan is built from that state. */
	if (p->planner)
		hf_planner_schedule(p->planner);
}

void hf_on_plan_applied(void *context, const struct hf_plan *plan)
{
	struct hf_parts *p = context;

	hf_flows_on_plan_change(&p->flows);
	hf_reset_sender_read_plan(&p->reset_sender);
	/* The first plan comes before the balancer exists. */
	if (p->balancer)
		hf_balancer_on_plan_change(p->balancer, plan);
	hf_sync_client_set_digests(&p->sync, plan->config_digest, plan->digest);
	hf_lease_client_renew_soon(&p->lease);
}

void hf_on_configured(void *context)
{
	struct hf_parts *p = context;

	hf_flows_set_timeouts(&p->flows, p->lbnode.config);
	hf_probe_paths_update_tunnel(&p->checks.paths);
	hf_l2_announcer_configure(&p->l2_announcer);
	hf_announcer_configure(&p->announcer);
}

/* Imports other nodes' flow table entries that arrived before their backends were known. */
void hf_on_backends_learned(void *context)
{
	struct hf_parts *p = context;

	hf_sharing_import_deferred(&p->flows.sharing, hf_now());
}

void hf_on_vips_changed(void *context)
{
	struct hf_parts *p = context;

	hf_lease_client_renew_soon(&p->lease);
}

void hf_on_vips_drained(void *context, const struct hf_prefix *vips)
{
	struct hf_parts *p = context;

	hf_own_backend_release_vips(&p->own_backend, vips);
}
