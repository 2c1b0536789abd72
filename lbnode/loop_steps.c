// SPDX-License-Identifier: BSD-2-Clause
/* The second phase of lbnode's start (steps.h): opens the event loop, and starts each component on
 * it. `struct hf_parts` holds all components, most of which open_steps.c has already created. Most
 * functions here only collect a component's dependencies in its `*_deps` struct. They run in the
 * order of the table at the end of this file, and are undone in reverse. */
#include "lbnode/announce/start_grace.h"
#include "lbnode/balance/balancer.h"
#include "lbnode/config/changes.h"
#include "lbnode/control/control.h"
#include "lbnode/events.h"
#include "lbnode/hairpin/node_hairpin.h"
#include "lbnode/homes/home_updater.h"
#include "lbnode/network/path_probes.h"
#include "lbnode/network/uplink_probes.h"
#include "lbnode/parts.h"
#include "lbnode/passive/passive.h"
#include "lbnode/plan/planner.h"
#include "lbnode/steps.h"
#include "lib/base/log.h"

static int open_loop(struct hf_parts *p)
{
	int err = uv_loop_init(&p->loop);

	if (err)
		hf_error("can't create an event loop: %s", uv_strerror(err));
	p->lbnode.is_running = !err;
	return err;
}

/* The components that were stopped earlier have called uv_close() on their handles. libuv completes
 * those calls only in the loop, so run the loop once more. */
static void close_loop(struct hf_parts *p)
{
	if (!p->lbnode.is_running)
		return;
	p->lbnode.is_running = false;
	uv_run(&p->loop, UV_RUN_DEFAULT);
	uv_loop_close(&p->loop);
}

/* The home updater tracks which backend has the existing connections of each Maglev bucket. */
static void stop_home_updater(struct hf_parts *p)
{
	hf_home_updater_stop(p->home_updater);
}

static int start_passive_health(struct hf_parts *p)
{
	return hf_passive_start(p->passive);
}

static void stop_passive_health(struct hf_parts *p)
{
	hf_passive_stop(p->passive);
}

static void stop_balancer(struct hf_parts *p)
{
	hf_balancer_stop(p->balancer);
}

static void stop_hairpin(struct hf_parts *p)
{
	hf_node_hairpin_stop(p->hairpin);
}

static int start_flows(struct hf_parts *p)
{
	return hf_flows_start(&p->flows, &p->loop);
}

static void stop_flows(struct hf_parts *p)
{
	hf_flows_stop(&p->flows);
}

static int start_planner(struct hf_parts *p)
{
	hf_planner_start(p->planner);
	return 0;
}

static void stop_planner(struct hf_parts *p)
{
	hf_planner_stop(p->planner);
}

static int start_reload(struct hf_parts *p)
{
	return hf_reload_start(&p->reload);
}

static void stop_reload(struct hf_parts *p)
{
	hf_reload_stop(&p->reload);
}

static void stop_changes(struct hf_parts *p)
{
	hf_changes_stop(p->changes);
}

/* Starts announcing addresses by ARP and ND, and monitoring backends that have no tunnel. */
static int start_l2_announcer(struct hf_parts *p)
{
	const struct hf_direct_monitor_deps direct = { &p->loop, p->forwarding, p->backends,
						       &p->l2_announcer.socket };
	const struct hf_l2_announcer_deps deps = {
		.lbnode = &p->lbnode,
		.forwarding = p->forwarding,
		.interfaces = &p->interfaces,
		.peer_presences = &p->presences,
		.lease_client = &p->lease,
		.readiness = &p->readiness,
		.check_runner = &p->checks,
		.direct_monitor = &p->direct_monitor,
		.netlink = p->netlink,
	};

	hf_direct_monitor_init(&p->direct_monitor, &direct);
	hf_l2_announcer_start(&p->l2_announcer, &deps);
	return 0;
}

static void stop_l2_announcer(struct hf_parts *p)
{
	hf_l2_announcer_stop(&p->l2_announcer);
}

static void expect_returns(void *home_updater, uint16_t backend)
{
	hf_home_updater_expect_returns(home_updater, backend);
}

/* Starts reporting to lbbgp, the BGP agent, which VIPs this node can serve. */
static int start_announcer(struct hf_parts *p)
{
	const struct hf_announcer_deps deps = {
		.lbnode = &p->lbnode,
		.planner = p->planner,
		.forwarding = p->forwarding,
		.backends = p->backends,
		.health = p->health,
		.check_runner = &p->checks,
		.shared = p->shared,
		.path_probes = p->path_probes,
		.readiness = &p->readiness,
		.lease_client = &p->lease,
		.l2_announcer = &p->l2_announcer,
		.interfaces = &p->interfaces,
		.sync = &p->sync,
		.expect_returns = expect_returns,
		.context = p->home_updater,
	};

	hf_announcer_start(&p->announcer, &deps);
	return 0;
}

static void stop_announcer(struct hf_parts *p)
{
	hf_announcer_stop(&p->announcer);
}

static int start_metrics(struct hf_parts *p)
{
	const struct hf_node_metrics_deps deps = {
		.lbnode = &p->lbnode,
		.planner = p->planner,
		.forwarding = p->forwarding,
		.backends = p->backends,
		.dataplane = p->dataplane,
		.health = p->health,
		.flows = &p->flows,
		.home_updater = p->home_updater,
		.interfaces = &p->interfaces,
		.l2_election = &p->l2_announcer.election,
		.reload = &p->reload,
		.sync = &p->sync.status,
		.blackhole = &p->vip_probes.detector,
		.passive = p->passive,
		.balancer = p->balancer,
		.readiness = &p->readiness,
	};

	hf_node_metrics_start(&p->metrics, &deps);
	return 0;
}

static void stop_metrics(struct hf_parts *p)
{
	hf_node_metrics_stop(&p->metrics);
}

static int start_checks(struct hf_parts *p)
{
	hf_check_runner_start(&p->checks, p->forwarding, p->dataplane);
	return 0;
}

static void stop_checks(struct hf_parts *p)
{
	hf_check_runner_stop(&p->checks);
}

static int start_service_probes(struct hf_parts *p)
{
	const struct hf_service_probes_deps deps = {
		.planner = p->planner,
		.forwarding = p->forwarding,
		.flows = &p->flows,
		.passive = p->passive,
		.check_runner = &p->checks,
	};

	hf_service_probes_start(&p->service_probes, &p->loop, &deps);
	return 0;
}

static void stop_service_probes(struct hf_parts *p)
{
	hf_service_probes_stop(&p->service_probes);
}

/* This function and the next ones collect the dependencies of each group of lbctl's commands. */
static struct hf_drain_answers_deps drain_answers_deps(struct hf_parts *p)
{
	return (struct hf_drain_answers_deps){
		.planner = p->planner,
		.backends = p->backends,
		.home_updater = p->home_updater,
		.path_probes = p->path_probes,
		.l2_election = &p->l2_announcer.election,
		.sync = &p->sync.status,
		.lease_client = &p->lease,
		.readiness = &p->readiness,
		.own_backend = &p->own_backend,
	};
}

static struct hf_backend_answers_deps backend_answers_deps(struct hf_parts *p)
{
	return (struct hf_backend_answers_deps){
		.planner = p->planner,
		.forwarding = p->forwarding,
		.backends = p->backends,
		.dataplane = p->dataplane,
		.health = p->health,
		.shared = p->shared,
		.flows = &p->flows,
		.home_updater = p->home_updater,
		.path_probes = p->path_probes,
		.direct_monitor = &p->direct_monitor,
		.changes = p->changes,
		.passive = p->passive,
		.balancer = p->balancer,
	};
}

static struct hf_node_status_deps node_status_deps(struct hf_parts *p)
{
	return (struct hf_node_status_deps){
		.lbnode = &p->lbnode,
		.planner = p->planner,
		.health = p->health,
		.flows = &p->flows,
		.interfaces = &p->interfaces,
		.reconcile = &p->reconcile,
		.own_backend = &p->own_backend,
		.reload = &p->reload,
		.changes = p->changes,
		.sync = &p->sync.status,
		.metrics = &p->metrics,
		.forwarding = p->forwarding,
		.backends = p->backends,
		.dataplane = p->dataplane,
		.readiness = &p->readiness,
		.l2_election = &p->l2_announcer.election,
	};
}

static struct hf_service_answers_deps service_answers_deps(struct hf_parts *p)
{
	return (struct hf_service_answers_deps){
		.planner = p->planner,
		.forwarding = p->forwarding,
		.dataplane = p->dataplane,
		.flows = &p->flows,
		.passive = p->passive,
		.vip_probes = &p->vip_probes,
		.service_probes = &p->service_probes,
	};
}

static struct hf_traffic_history_answers_deps traffic_history_deps(struct hf_parts *p)
{
	return (struct hf_traffic_history_answers_deps){
		.planner = p->planner,
		.forwarding = p->forwarding,
		.backends = p->backends,
		.history = &p->traffic_history,
	};
}

static struct hf_explain_deps explain_deps(struct hf_parts *p)
{
	return (struct hf_explain_deps){
		.lbnode = &p->lbnode,
		.planner = p->planner,
		.forwarding = p->forwarding,
		.backends = p->backends,
		.dataplane = p->dataplane,
		.interfaces = &p->interfaces,
		.sharing = &p->flows.sharing,
		.l2_election = &p->l2_announcer.election,
	};
}

static struct hf_manual_probe_deps manual_probe_deps(struct hf_parts *p)
{
	return (struct hf_manual_probe_deps){
		.planner = p->planner,
		.forwarding = p->forwarding,
		.vip_probes = &p->vip_probes,
		.passive = p->passive,
		.check_runner = &p->checks,
	};
}

static struct hf_import_deps import_deps(struct hf_parts *p)
{
	return (struct hf_import_deps){
		.lbnode = &p->lbnode,
		.planner = p->planner,
		.forwarding = p->forwarding,
		.backends = p->backends,
		.sharing = &p->flows.sharing,
		.sync = &p->sync,
	};
}

/* Starts answering lbctl's commands on the control socket. */
static int start_control(struct hf_parts *p)
{
	const struct hf_control_deps deps = {
		.lbnode = &p->lbnode,
		.planner = p->planner,
		.forwarding = p->forwarding,
		.dataplane = p->dataplane,
		.reload = &p->reload,
		.shared = p->shared,
		.check_runner = &p->checks,
		.changes = p->changes,
		.drain = drain_answers_deps(p),
		.backends = backend_answers_deps(p),
		.node_status = node_status_deps(p),
		.services = service_answers_deps(p),
		.traffic_history = traffic_history_deps(p),
		.explain = explain_deps(p),
		.manual_probe = manual_probe_deps(p),
		.import = import_deps(p),
	};

	hf_control_start(p->control, &deps);
	return 0;
}

static void stop_control(struct hf_parts *p)
{
	hf_control_stop(p->control);
}

static int start_path_probes(struct hf_parts *p)
{
	const struct hf_path_probes_deps deps = {
		.loop = &p->loop,
		.forwarding = p->forwarding,
		.backends = p->backends,
		.sharing = &p->flows.sharing,
	};

	return hf_path_probes_start(p->path_probes, &deps);
}

static void stop_path_probes(struct hf_parts *p)
{
	hf_path_probes_stop(p->path_probes);
}

static int start_uplink_probes(struct hf_parts *p)
{
	return hf_uplink_probes_start(p->uplink_probes, &p->loop);
}

static void stop_uplink_probes(struct hf_parts *p)
{
	hf_uplink_probes_stop(p->uplink_probes);
}

/* During a grace period, the previous lbnode's VIPs and next hops have stayed on this host
 * (start_grace.h). The start has now succeeded, so end that period, and allow the next start to
 * have one. */
static int finish_start_grace(struct hf_parts *p)
{
	hf_start_grace_mark_started(p->lbnode.instance);
	hf_steps_end_grace(p);
	return 0;
}

/* Sets up the handling of a backend that runs on this node itself, if there is one. */
static int start_own_backend(struct hf_parts *p)
{
	const struct hf_own_backend_deps deps = {
		.lbnode = &p->lbnode,
		.planner = p->planner,
		.forwarding = p->forwarding,
		.backends = p->backends,
		.netlink = p->netlink,
		.readiness = &p->readiness,
		.home_updater = p->home_updater,
		.interfaces = &p->interfaces,
		.l2_announcer = &p->l2_announcer,
		.check_runner = &p->checks,
		.shared = p->shared,
	};

	hf_own_backend_init(&p->own_backend, &deps);
	return 0;
}

static void stop_own_backend(struct hf_parts *p)
{
	hf_own_backend_stop(&p->own_backend);
}

/* Each step has a name for the log, a function that starts it, and one that stops it. */
const struct hf_start_step hf_loop_steps[] = {
	{ "event loop", open_loop, close_loop },
	{ "signals, network and turns", hf_events_start, hf_events_stop },
	{ "probes and lists", NULL, stop_home_updater },
	{ "reports", start_passive_health, stop_passive_health },
	{ "load reports", NULL, stop_balancer },
	{ "roles of backends", NULL, stop_hairpin },
	{ "questions and fragments", start_flows, stop_flows },
	{ "plans", start_planner, stop_planner },
	{ "service files", start_reload, stop_reload },
	{ "changes", NULL, stop_changes },
	{ "virtual next hops", start_l2_announcer, stop_l2_announcer },
	{ "syncd", hf_events_start_syncd, hf_events_stop_syncd },
	{ "lbbgp", start_announcer, stop_announcer },
	{ "metrics", start_metrics, stop_metrics },
	{ "checks", start_checks, stop_checks },
	{ "probes of services", start_service_probes, stop_service_probes },
	{ "operators", start_control, stop_control },
	{ "path probes", start_path_probes, stop_path_probes },
	{ "uplink probes", start_uplink_probes, stop_uplink_probes },
	{ "end of the grace", finish_start_grace, NULL },
	{ "own backend", start_own_backend, stop_own_backend },
	{ NULL, NULL, NULL },
};
