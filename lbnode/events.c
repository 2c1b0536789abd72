// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/events.h"

#include "lbnode/announce/rx_probes.h"
#include "lbnode/config/changes.h"
#include "lbnode/dataplane/probe_tunnel.h"
#include "lbnode/forwarding/forwarding.h"
#include "lbnode/health/auto_drain.h"
#include "lbnode/homes/home_updater.h"
#include "lbnode/network/auto_interfaces.h"
#include "lbnode/parts.h"
#include "lbnode/passive/passive.h"
#include "lbnode/plan/core/plan.h"
#include "lbnode/plan/planner.h"
#include "lib/base/step.h"
#include "lib/base/time.h"
#include "lib/bpf/tc_filter.h"

/* Signals, the network, and turns. */

static void on_reload_signal(void *context)
{
	struct hf_parts *p = context;

	hf_changes_reload(p->changes, &(struct hf_reload_request){ .author = "a signal" }, NULL,
			  NULL);
}

static void stop_loop(void *context)
{
	struct hf_parts *p = context;

	uv_stop(&p->loop);
}

static void on_network(uv_poll_t *handle, int status, int events)
{
	HF_STEP("following changes of the network");
	struct hf_parts *p = handle->data;
	struct hf_netlink_changes news;

	(void)events;
	hf_forwarding_follow(p->forwarding, &news);
	hf_reconcile_add_changes(&p->upkeep, &news);
	if (news.routes)
		hf_vip_probes_follow_routes(&p->vip_probes);
	hf_interfaces_update(&p->interfaces);
	if (news.routes)
		hf_auto_interfaces_update(&p->interfaces);
	hf_lease_client_renew_soon(&p->lease);
	if (p->checks.tunnel)
		hf_probe_tunnel_update(p->checks.tunnel);
	hf_l2_announcer_on_network_change(&p->steadying, &news);
	/* When the kernel had to drop reports, the socket is in error, and libuv stops polling it.
	 */
	if (status < 0)
		uv_poll_start(handle, UV_READABLE, on_network);
}

static void report_to_feed(struct hf_parts *p)
{
	const struct hf_feed_facts facts = {
		.instance = p->lbnode.instance,
		.plan = hf_planner_plan(p->planner),
		.steady = &p->steadying.election,
		.speakers = &p->lease.speakers,
	};

	hf_feed_report_turn(&p->feed_report, &facts);
}

static void restore_kernel_state(struct hf_parts *p)
{
	HF_STEP("restoring filters and addresses");
	const struct hf_netlink_changes news = hf_reconcile_pop_changes(&p->upkeep);

	if (news.filters || hf_tc_has_tcx()) {
		hf_interfaces_restore_filters(&p->interfaces);
		if (p->checks.tunnel)
			hf_probe_tunnel_restore(p->checks.tunnel);
	}
	if (p->checks.tunnel)
		hf_probe_tunnel_catch_up(p->checks.tunnel);
	hf_growing_map_grow_if_used(&p->dataplane->fragments);
	hf_l2_announcer_repair(&p->steadying);
	hf_direct_monitor_tick(&p->direct, hf_planner_plan(p->planner));
	hf_reconcile_run(&p->upkeep, &news, &p->lbnode, &p->interfaces);
	if (news.held_addresses)
		hf_own_backend_restore(&p->own_backend);
}

/* After each pass over the flow table, which takes a second. */
static bool has_flows(void *context, const struct hf_config_pool *pool,
		      const struct hf_pool_member *member)
{
	const struct hf_parts *p = context;
	const uint16_t id = hf_backends_id(p->backends, member->identity);

	return id != HF_NO_BACKEND && hf_home_updater_has_flows(p->settling, id) &&
	       hf_pools_drains(p->forwarding->pools, pool, id);
}

static void do_slow_work(struct hf_parts *p)
{
	hf_notices_share(&p->notice_turn);
	hf_interfaces_repair(&p->interfaces);
	restore_kernel_state(p);
	hf_planner_tick(p->planner, has_flows, p);
	hf_health_setup_mark_local_backends(&p->checks.runner, p->forwarding);
	hf_own_backend_turn(&p->own_backend);
	report_to_feed(p);
}

static void on_turn(uv_timer_t *timer)
{
	HF_STEP("doing periodic work");
	struct hf_parts *p = timer->data;
	const struct hf_drainer drainer = { &p->checks.runner, p->lbnode.config->node.name };

	hf_readiness_poll_shadow_mode(&p->readiness);
	if (hf_readiness_update_drain(&p->readiness))
		hf_own_backend_turn(&p->own_backend);
	hf_forwarding_refresh(p->forwarding);
	hf_changes_tick(p->changes);
	hf_notices_learn(&p->notice_turn);
	hf_home_updater_tick(p->settling);
	hf_notices_spread_backends(&p->notice_turn);
	hf_auto_drain_tick(&drainer, hf_planner_plan(p->planner), p->forwarding);
	hf_passive_turn(p->passive);
	if (hf_readiness_has_forwarded(&p->readiness))
		hf_health_setup_on_client_traffic(&p->checks);
	hf_rx_probes_tick(&p->steadying, hf_changes_is_node_missing(p->changes));
	/* A node that has just started may not know the cluster's verdicts yet. */
	if (p->readiness.is_synced)
		hf_health_setup_update_active(&p->checks, hf_planner_plan(p->planner),
					      hf_readiness_has_had_clients(&p->readiness));
	if (p->readiness.draining)
		hf_readiness_idle_time(&p->readiness);
	hf_vip_probes_turn(&p->vip_probes);
	hf_traffic_history_tick(&p->past, p->dataplane, p->backends, p->forwarding->pools);
	if (hf_flows_tick(&p->flows))
		do_slow_work(p);
}

/* Runs before the loop waits for the next event. */
static void on_sleep(uv_prepare_t *sleep)
{
	struct hf_parts *p = sleep->data;

	hf_dataplane_advance_epoch(p->dataplane);
}

int hf_events_start(struct hf_parts *p)
{
	p->signals =
		(struct hf_signals){ .reload = on_reload_signal, .stop = stop_loop, .context = p };
	hf_signals_follow(&p->signals, &p->loop);
	hf_reconcile_add_changes(&p->upkeep, &HF_NETLINK_ALL_CHANGED);
	uv_poll_init(&p->loop, &p->network, hf_netlink_fd(p->netlink));
	uv_timer_init(&p->loop, &p->turn);
	uv_prepare_init(&p->loop, &p->sleep);
	p->network.data = p->turn.data = p->sleep.data = p;
	uv_timer_start(&p->turn, on_turn, 0, HF_SWEEP_PASS_MS / HF_SWEEP_SLICES);
	uv_prepare_start(&p->sleep, on_sleep);
	return uv_poll_start(&p->network, UV_READABLE, on_network);
}

void hf_events_stop(struct hf_parts *p)
{
	uv_close((uv_handle_t *)&p->sleep, NULL);
	uv_close((uv_handle_t *)&p->turn, NULL);
	uv_close((uv_handle_t *)&p->network, NULL);
	hf_signals_end(&p->signals);
}

/* syncd's reports. */

static void on_syncd_connected(void *context, bool connected)
{
	struct hf_parts *p = context;

	if (!connected) {
		hf_lease_client_set_speakers(&p->lease, NULL);
		hf_presences_update(&p->presences, NULL);
		hf_l2_announcer_on_nodes_change(&p->steadying);
	}
	hf_health_set_connected(p->health, connected, hf_now());
	hf_check_runner_reschedule(&p->checks.runner);
}

static void on_nodes(void *context, struct hf_stamp clock, uint64_t self, const uint64_t *nodes,
		     uint32_t count)
{
	struct hf_parts *p = context;

	hf_health_set_clock(p->health, clock, hf_now());
	hf_dataplane_set_node_count(p->dataplane, count);
	hf_health_set_nodes(p->health, self, nodes, count, hf_now());
	hf_home_updater_set_nodes(p->settling, self, nodes, count);
	hf_check_runner_reschedule(&p->checks.runner);
}

static void on_board(void *context, struct hf_stamp clock, const struct hf_notice *notices,
		     uint32_t count)
{
	struct hf_parts *p = context;

	hf_health_set_clock(p->health, clock, hf_now());
	hf_health_merge_entries(p->health, notices, count, hf_now());
	for (uint32_t i = 0; i < count; i++)
		hf_silence_take(&p->vip_probes.silence, &notices[i], hf_now());
	hf_check_runner_reschedule(&p->checks.runner);
}

static void suspect_backends(struct hf_parts *p)
{
	hf_health_set_all_nodes_suspect(p->health, hf_presences_are_all_missed(&p->presences),
					hf_now());
	for (uint32_t i = 0; i < p->presences.count; i++) {
		const struct hf_node_presence *n = &p->presences.node[i];

		if (n->has_changed)
			hf_health_on_node_presence(p->health, &n->address, n->presence, hf_now());
	}
}

static void on_cluster(void *context, const struct hf_cluster_news *news)
{
	struct hf_parts *p = context;

	hf_forwarding_set_cluster(p->forwarding, news);
	hf_flows_set_cluster(&p->flows, news, &p->forwarding->cluster);
	hf_lease_client_set_speakers(&p->lease, news);
	hf_vip_probes_set_cluster(&p->vip_probes, news);
	hf_presences_update(&p->presences, news);
	hf_l2_announcer_on_nodes_change(&p->steadying);
	suspect_backends(p);
	hf_check_runner_reschedule(&p->checks.runner);
}

static void on_unknown(void *context, const struct hf_flow_query *question, bool all)
{
	struct hf_parts *p = context;

	hf_flows_on_unknown(&p->flows, question, all);
}

int hf_events_start_syncd(struct hf_parts *p)
{
	const struct hf_sync_client_calls calls = {
		on_syncd_connected, on_nodes,	on_board, hf_health_board(p->health),
		on_cluster,	    on_unknown, p
	};

	hf_sync_client_start(&p->sync, &p->loop, p->lbnode.instance, &p->flows.sharing, &calls);
	return 0;
}

void hf_events_stop_syncd(struct hf_parts *p)
{
	hf_sync_client_stop(&p->sync);
}

/* What parts report. */

void hf_on_health_changed(void *context)
{
	struct hf_parts *p = context;

	/* Notices that were kept are loaded before there is a planner, whose first plan uses
	 * them. */
	if (p->planner)
		hf_planner_plan_soon(p->planner);
}

void hf_on_plan_applied(void *context, const struct hf_plan *plan)
{
	struct hf_parts *p = context;

	hf_flows_on_plan_change(&p->flows);
	hf_sync_client_set_digests(&p->sync, hf_config_digest(plan->config), plan->digest);
	hf_lease_client_renew_soon(&p->lease);
}

void hf_on_configured(void *context)
{
	struct hf_parts *p = context;

	hf_flows_set_timeouts(&p->flows, p->lbnode.config);
	hf_health_setup_update_tunnel(&p->checks);
	hf_l2_announcer_configure(&p->steadying);
	hf_announcer_configure(&p->announcing);
}

void hf_on_vips_changed(void *context)
{
	struct hf_parts *p = context;

	hf_lease_client_renew_soon(&p->lease);
}

void hf_on_vips_drained(void *context, const struct hf_prefix *vips)
{
	struct hf_parts *p = context;

	hf_own_backend_release(&p->own_backend, vips);
}
