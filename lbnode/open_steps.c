// SPDX-License-Identifier: BSD-2-Clause
/*
 * The first phase of lbnode's start (steps.h), before the event loop exists: creates each
 * component, populates the data plane, attaches it and drops privileges. `struct hf_parts` holds
 * all components. Most functions only collect a component's dependencies in its `*_deps` struct.
 * They run in the order of the table at the end of this file, and are undone in reverse.
 *
 * This is a warm start: the data plane of the previous lbnode process, if any, keeps forwarding
 * until the new one is attached.
 */
#include <errno.h>
#include <sodium.h>
#include <string.h>
#include <unistd.h>

#include "lbnode/announce/start_grace.h"
#include "lbnode/balance/balancer.h"
#include "lbnode/config/changes.h"
#include "lbnode/control/control.h"
#include "lbnode/events.h"
#include "lbnode/forwarding/forwarding.h"
#include "lbnode/hairpin/node_hairpin.h"
#include "lbnode/homes/core/all_homes.h"
#include "lbnode/homes/home_updater.h"
#include "lbnode/migration/migration.h"
#include "lbnode/network/path_probes.h"
#include "lbnode/network/uplink_probes.h"
#include "lbnode/parts.h"
#include "lbnode/passive/passive.h"
#include "lbnode/persist/kv_file.h"
#include "lbnode/persist/state_file.h"
#include "lbnode/plan/key_files.h"
#include "lbnode/plan/planner.h"
#include "lbnode/plan/worker.h"
#include "lbnode/steps.h"
#include "lbnode/warm_start.h"
#include "lib/base/log.h"
#include "lib/bpf/features.h"
#include "lib/daemon/preflight.h"
#include "lib/daemon/user.h"
#include "lib/system/groups.h"

static int check_kernel(struct hf_parts *p)
{
	(void)p;
	hf_preflight_raise_file_limit();
	/* true: check what a node needs, and not what a backend's agent needs. */
	return hf_kernel_check_requirements(true);
}

static int read_keys(struct hf_parts *p)
{
	return hf_key_file_read(p->lbnode.config, &p->keys);
}

static void wipe_keys(struct hf_parts *p)
{
	sodium_memzero(&p->keys, sizeof(p->keys));
}

static int acquire_lock(struct hf_parts *p)
{
	int lock = hf_preflight_lock(HF_RUN_DIRECTORY, "lbnode", p->lbnode.instance);

	p->lock_fd = lock;
	return lock < 0 ? lock : 0;
}

static void release_lock(struct hf_parts *p)
{
	if (p->lock_fd >= 0)
		close(p->lock_fd);
}

static int migrate_state(struct hf_parts *p)
{
	return hf_migration_run(p->lbnode.instance, p->lbnode.config);
}

static int open_netlink(struct hf_parts *p)
{
	int err = hf_netlink_open(&p->netlink);

	if (err)
		hf_error("can't open a netlink socket: %s", strerror(-err));
	return err;
}

static void close_netlink(struct hf_parts *p)
{
	hf_netlink_close(p->netlink);
}

/* Begins the grace period: the previous lbnode's virtual next hops and VIPs stay on this host while
 * this lbnode starts (start_grace.h). */
static int begin_start_grace(struct hf_parts *p)
{
	p->in_start_grace = hf_start_grace_begin(p->lbnode.instance, p->lbnode.config, p->netlink);
	return 0;
}

void hf_steps_end_grace(struct hf_parts *p)
{
	if (p->in_start_grace)
		hf_start_grace_end(p->lbnode.config, p->netlink);
	p->in_start_grace = false;
}

static int create_backends(struct hf_parts *p)
{
	p->backends = hf_backends_new();
	return p->backends ? 0 : -ENOMEM;
}

static void delete_backends(struct hf_parts *p)
{
	hf_backends_delete(p->backends);
}

static int create_homes(struct hf_parts *p)
{
	p->homes = hf_all_homes_new();
	return p->homes ? 0 : -ENOMEM;
}

static void delete_homes(struct hf_parts *p)
{
	hf_all_homes_delete(p->homes);
}

static void send_entry(void *context, const struct hf_kv_entry *entry)
{
	struct hf_parts *p = context;

	hf_sync_client_publish(&p->sync, entry);
}

static int open_shared_state(struct hf_parts *p)
{
	const struct hf_shared_callbacks callbacks = {
		.send = send_entry,
		.on_change = hf_on_plan_input_changed,
		.context = p,
	};
	uint64_t seed;

	randombytes_buf(&seed, sizeof(seed));
	p->shared = hf_shared_new(&callbacks, seed, hf_stamp_from_wall_clock(), hf_now());
	return p->shared ? 0 : -ENOMEM;
}

static void close_shared_state(struct hf_parts *p)
{
	hf_shared_delete(p->shared);
}

/* Returns the client certificate for the pool's health checks. */
static struct hf_certificate find_certificate(void *context, const struct hf_config_pool *pool)
{
	const struct hf_parts *p = context;

	return hf_planner_keys(p->planner, pool)->certificate;
}

static struct hf_server_view observe_server(void *context, const struct hf_health_target *target,
					    struct hf_ms since)
{
	const struct hf_parts *p = context;

	return p->passive ? hf_passive_observe_server(p->passive, target, since)
			  : (struct hf_server_view){ HF_SERVER_AWAITED, HF_PORT_AWAITED };
}

static int open_checks(struct hf_parts *p)
{
	const struct hf_check_runner_deps deps = {
		.lbnode = &p->lbnode,
		.shared = p->shared,
		.observe_server = observe_server,
		.on_change = hf_on_plan_input_changed,
		.find_certificate = find_certificate,
		.context = p,
	};
	const int err = hf_check_runner_init(&p->checks, &deps);

	p->health = p->checks.health;
	return err;
}

static void close_checks(struct hf_parts *p)
{
	hf_check_runner_free(&p->checks);
}

static void restore_entry(void *context, const struct hf_kv_entry *entry)
{
	struct hf_parts *p = context;

	hf_shared_restore(p->shared, entry, p->lbnode.config, hf_now());
}

/* Loads the shared state from disk. Its subscriber, the health checker, must exist. */
static int restore_shared_state(struct hf_parts *p)
{
	hf_kv_file_load(p->lbnode.instance, restore_entry, p);
	return 0;
}

static int open_interfaces(struct hf_parts *p)
{
	const struct hf_lbnode *lbnode = &p->lbnode;
	const int err =
		hf_interfaces_open(&p->interfaces, lbnode->instance, lbnode->config, p->netlink);

	if (err)
		hf_error("%s: node.interfaces is not given, and no default route says which they "
			 "are; name them",
			 lbnode->config_path);
	return err ? err : hf_interfaces_prepare(&p->interfaces);
}

static void close_interfaces(struct hf_parts *p)
{
	hf_interfaces_close(&p->interfaces);
}

static int open_path_probes(struct hf_parts *p)
{
	p->path_probes = hf_path_probes_new();
	return p->path_probes ? 0 : -ENOMEM;
}

static void close_path_probes(struct hf_parts *p)
{
	hf_path_probes_delete(p->path_probes);
}

static int open_l2_socket(struct hf_parts *p)
{
	hf_l2_announcer_open(&p->l2_announcer, p->lbnode.config);
	return 0;
}

static void close_l2_socket(struct hf_parts *p)
{
	hf_l2_announcer_close(&p->l2_announcer);
}

static int open_resets(struct hf_parts *p)
{
	const struct hf_reset_sender_deps deps = {
		.forwarding = p->forwarding,
		.backends = p->backends,
		.dataplane = p->dataplane,
		.sharing = &p->flows.sharing,
		.agents = &p->homes->agents,
		.home_updater = p->home_updater,
	};

	hf_reset_sender_open(&p->reset_sender, &deps);
	return 0;
}

static void close_resets(struct hf_parts *p)
{
	hf_reset_sender_close(&p->reset_sender);
}

static int open_control(struct hf_parts *p)
{
	return hf_control_open(&p->control, p->lbnode.instance);
}

static void close_control(struct hf_parts *p)
{
	hf_control_close(p->control);
}

static struct hf_warm_start_deps warm_start_deps(struct hf_parts *p)
{
	return (struct hf_warm_start_deps){
		.lbnode = &p->lbnode,
		.interfaces = &p->interfaces,
		.netlink = p->netlink,
		.backends = p->backends,
		.homes = p->homes,
	};
}

static int load_dataplane(struct hf_parts *p)
{
	const struct hf_warm_start_deps deps = warm_start_deps(p);

	return hf_warm_start_load_dataplane(&deps, &p->dataplane);
}

/* If the new program was never attached, the previous one keeps forwarding. */
static void close_dataplane(struct hf_parts *p)
{
	hf_dataplane_close(p->dataplane);
}

static int open_forwarding(struct hf_parts *p)
{
	const struct hf_warm_start_deps deps = warm_start_deps(p);

	return hf_warm_start_init_forwarding(&deps, p->dataplane, &p->forwarding);
}

static void close_forwarding(struct hf_parts *p)
{
	hf_forwarding_delete(p->forwarding);
}

static int open_uplink_probes(struct hf_parts *p)
{
	const struct hf_uplink_probes_deps deps = {
		.forwarding = p->forwarding,
		.backends = p->backends,
		.resender = &p->dataplane->resender,
		.netlink = p->netlink,
	};

	p->uplink_probes = hf_uplink_probes_new(&deps);
	return p->uplink_probes ? 0 : -ENOMEM;
}

static void close_uplink_probes(struct hf_parts *p)
{
	hf_uplink_probes_delete(p->uplink_probes);
}

static int open_flows(struct hf_parts *p)
{
	const struct hf_flows_deps deps = {
		.dataplane = p->dataplane,
		.forwarding = p->forwarding,
		.backends = p->backends,
		.sync = &p->sync,
		.pools = hf_forwarding_pools(p->forwarding),
		.homes = p->homes,
	};

	hf_flows_init(&p->flows, &deps, p->lbnode.config);
	return 0;
}

/* Creates the worker that computes Maglev tables outside the event loop. */
static int open_plan_worker(struct hf_parts *p)
{
	p->plan_worker = hf_plan_worker_new(&p->lbnode, hf_forwarding_pools(p->forwarding));
	return p->plan_worker ? 0 : -ENOMEM;
}

static void close_plan_worker(struct hf_parts *p)
{
	hf_plan_worker_delete(p->plan_worker);
}

/* Creates the planner, which derives the plan (usable backends and their weights) from the
 * configuration and from health. */
static int open_planner(struct hf_parts *p)
{
	const struct hf_planner_deps deps = {
		.lbnode = &p->lbnode,
		.forwarding = p->forwarding,
		.shared = p->shared,
		.check_runner = &p->checks,
		.worker = p->plan_worker,
		.sync = &p->sync.status,
		.on_applied = hf_on_plan_applied,
		.context = p,
	};

	p->planner = hf_planner_new(&deps);
	return p->planner ? 0 : -ENOMEM;
}

static void close_planner(struct hf_parts *p)
{
	hf_planner_delete(p->planner);
	p->planner = NULL;
}

/* Creates the component that decides whether this node is ready to attract traffic. */
static int open_readiness(struct hf_parts *p)
{
	const struct hf_readiness_deps deps = {
		.lbnode = &p->lbnode,
		.planner = p->planner,
		.forwarding = p->forwarding,
		.dataplane = p->dataplane,
		.interfaces = &p->interfaces,
		.sync = &p->sync,
		.lease_client = &p->lease,
		.health = p->health,
	};

	hf_readiness_init(&p->readiness, &deps);
	return 0;
}

static int open_reload(struct hf_parts *p)
{
	const struct hf_reload_deps deps = {
		.lbnode = &p->lbnode,
		.planner = p->planner,
		.plan_worker = p->plan_worker,
		.forwarding = p->forwarding,
		.shared = p->shared,
		.own_backend = &p->own_backend,
		.sync = &p->sync.status,
		.on_configured = hf_on_configured,
		.context = p,
	};

	hf_reload_init(&p->reload, &deps);
	return 0;
}

static void close_reload(struct hf_parts *p)
{
	hf_reload_close(&p->reload);
}

/* Creates the queue of configuration requests: reload, confirm and rollback. */
static int open_changes(struct hf_parts *p)
{
	const struct hf_changes_deps deps = {
		.lbnode = &p->lbnode,
		.reload = &p->reload,
		.health = p->health,
		.shared = p->shared,
		.readiness = &p->readiness,
		.dataplane = p->dataplane,
		.sync = &p->sync.status,
	};

	p->changes = hf_changes_new(&deps);
	return p->changes ? 0 : -ENOMEM;
}

static void close_changes(struct hf_parts *p)
{
	hf_changes_delete(p->changes);
}

static int apply_first_plan(struct hf_parts *p)
{
	const struct hf_warm_start_deps deps = warm_start_deps(p);

	return hf_warm_start_apply_plan(&deps, p->dataplane, p->forwarding, p->planner);
}

/* Creates the home updater, which tracks which backend has the existing connections of each Maglev
 * bucket. */
static int open_home_updater(struct hf_parts *p)
{
	const struct hf_home_updater_deps deps = {
		.lbnode = &p->lbnode,
		.planner = p->planner,
		.forwarding = p->forwarding,
		.backends = p->backends,
		.dataplane = p->dataplane,
		.flows = &p->flows,
		.sync = &p->sync,
		.shared = p->shared,
		.readiness = &p->readiness,
		.uplink_probes = p->uplink_probes,
		.homes = p->homes,
	};

	p->home_updater = hf_home_updater_new(&deps);
	return p->home_updater ? 0 : -ENOMEM;
}

static void close_home_updater(struct hf_parts *p)
{
	hf_home_updater_delete(p->home_updater);
}

static void probe_port(void *probes, uint64_t member_key, const struct hf_pool_member *member,
		       const struct hf_report_key *key)
{
	hf_port_probes_send(probes, member_key, member, key);
}

static int open_passive_health(struct hf_parts *p)
{
	const struct hf_passive_deps deps = {
		.lbnode = &p->lbnode,
		.planner = p->planner,
		.forwarding = p->forwarding,
		.health = p->health,
		.shared = p->shared,
		.home_updater = p->home_updater,
		.answer_rates = &p->flows.answer_rates,
		.arrivals = p->flows.arrivals,
		.presences = &p->presences,
		.path_probes = p->path_probes,
		.dataplane = p->dataplane,
		.probe_port = probe_port,
		.context = &p->port_probes,
	};

	p->passive = hf_passive_new(&deps);
	p->port_probes.check_runner = &p->checks;
	p->port_probes.passive = p->passive;
	return p->passive ? 0 : -ENOMEM;
}

static void close_passive_health(struct hf_parts *p)
{
	hf_passive_delete(p->passive);
	p->passive = NULL;
}

static int open_balancer(struct hf_parts *p)
{
	const struct hf_balancer_deps deps = {
		.planner = p->planner,
		.forwarding = p->forwarding,
		.shared = p->shared,
		.passive = p->passive,
		.home_updater = p->home_updater,
	};

	p->balancer = hf_balancer_new(&deps);
	return p->balancer ? 0 : -ENOMEM;
}

static void close_balancer(struct hf_parts *p)
{
	hf_balancer_delete(p->balancer);
	p->balancer = NULL;
}

static int open_hairpin(struct hf_parts *p)
{
	const struct hf_node_hairpin_deps deps = {
		.lbnode = &p->lbnode,
		.planner = p->planner,
		.forwarding = p->forwarding,
		.backends = p->backends,
		.home_updater = p->home_updater,
		.readiness = &p->readiness,
		.interfaces = &p->interfaces,
	};

	return hf_node_hairpin_open(&p->hairpin, &deps);
}

static void close_hairpin(struct hf_parts *p)
{
	hf_node_hairpin_delete(p->hairpin);
	p->hairpin = NULL;
}

/* Sets up the exchange of draining services and backends with the other nodes. */
static int open_drain_sync(struct hf_parts *p)
{
	p->drain_sync = (struct hf_drain_sync){
		.planner = p->planner,
		.forwarding = p->forwarding,
		.backends = p->backends,
		.homes = p->homes,
		.pin_counts = p->flows.sweeper.last.backend,
		.shared = p->shared,
		.sync = &p->sync,
		.backends_learned = hf_on_backends_learned,
		.vips_changed = hf_on_vips_changed,
		.vips_drained = hf_on_vips_drained,
		.context = p,
	};
	return 0;
}

static int open_vip_probes(struct hf_parts *p)
{
	const struct hf_vip_probes_deps deps = {
		.lbnode = &p->lbnode,
		.planner = p->planner,
		.forwarding = p->forwarding,
		.dataplane = p->dataplane,
		.netlink = p->netlink,
		.interfaces = &p->interfaces,
		.shared = p->shared,
		.sync = &p->sync,
	};

	hf_vip_probes_init(&p->vip_probes, &deps);
	return 0;
}

static void close_vip_probes(struct hf_parts *p)
{
	hf_vip_probes_free(&p->vip_probes);
}

/* Attaches the data plane. -ERESTART means that a driver has refused native XDP, and that the whole
 * start will be repeated with the tc hook. Only a start that follows a successful one gets a grace
 * period, so mark this one as successful. */
static int attach_interfaces(struct hf_parts *p)
{
	const int err = hf_interfaces_attach(&p->interfaces, p->dataplane, p->forwarding);

	if (err == -ERESTART && p->in_start_grace)
		hf_start_grace_mark_started(p->lbnode.instance);
	return err;
}

/* Joins the group that may read the daemons' status first. Once root has dropped its capabilities,
 * it needs that group to reach the sockets of syncd (gossip) and lbbgp (BGP). */
static int drop_privileges(struct hf_parts *p)
{
	(void)p;
	hf_user_join_group(HF_GROUP_READERS);
	/* true: keep the right to start child processes as other users. */
	return hf_preflight_drop_capabilities(true);
}

static int start_state_writer(struct hf_parts *p)
{
	(void)p;
	hf_state_start_writer();
	return 0;
}

static void flush_state_writer(struct hf_parts *p)
{
	(void)p;
	hf_state_flush();
}

/* Each step has a name for the log, a function that starts it, and one that undoes it. */
const struct hf_start_step hf_open_steps[] = {
	{ "kernel and rights", check_kernel, NULL },
	{ "keys", read_keys, wipe_keys },
	{ "lock", acquire_lock, release_lock },
	{ "state directory", migrate_state, NULL },
	{ "netlink", open_netlink, close_netlink },
	{ "former agent's addresses", begin_start_grace, hf_steps_end_grace },
	{ "backends", create_backends, delete_backends },
	{ "homes", create_homes, delete_homes },
	{ "shared state", open_shared_state, close_shared_state },
	{ "health", open_checks, close_checks },
	{ "saved shared state", restore_shared_state, NULL },
	{ "interfaces", open_interfaces, close_interfaces },
	{ "path probes' sockets", open_path_probes, close_path_probes },
	{ "segment's socket", open_l2_socket, close_l2_socket },
	{ "operators' socket", open_control, close_control },
	{ "data plane", load_dataplane, close_dataplane },
	{ "forwarding", open_forwarding, close_forwarding },
	{ "uplink probes' sockets", open_uplink_probes, close_uplink_probes },
	{ "flow table", open_flows, NULL },
	{ "changes ahead", open_plan_worker, close_plan_worker },
	{ "planner", open_planner, close_planner },
	{ "readiness", open_readiness, NULL },
	{ "reloads", open_reload, close_reload },
	{ "changes' state", open_changes, close_changes },
	{ "first plan", apply_first_plan, NULL },
	{ "settled slots", open_home_updater, close_home_updater },
	{ "resets", open_resets, close_resets },
	{ "passive health", open_passive_health, close_passive_health },
	{ "balancer", open_balancer, close_balancer },
	{ "hairpin", open_hairpin, close_hairpin },
	{ "shared drains", open_drain_sync, NULL },
	{ "probes for VIPs", open_vip_probes, close_vip_probes },
	/* All tables are populated now, so packets may arrive. */
	{ "attachment", attach_interfaces, NULL },
	{ "fewer rights", drop_privileges, NULL },
	{ "files kept", start_state_writer, flush_state_writer },
	{ NULL, NULL, NULL },
};
