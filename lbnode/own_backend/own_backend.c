// SPDX-License-Identifier: BSD-2-Clause
/*
 * Supervises lbhost, the agent that every backend runs, as a child process on a load balancer node
 * that is also a backend (its "own backend"). Also drains that backend together with the node.
 * hf_own_backend_tick() does both.
 *
 * lbhost gets its VIPs as command-line options, so it is restarted when they change.
 * `wanted_options` has the VIPs that the backend serves now. lbhost runs with `active_options`,
 * which also has removed VIPs whose connections still drain. lbhost's BPF programs stay attached
 * when it exits, so a restart does not disturb traffic. When it is no longer needed, `lbhost
 * --detach` removes them, and `active_options` becomes "".
 */
#include "lbnode/own_backend/own_backend.h"

#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include "lbnode/announce/l2_announcer.h"
#include "lbnode/announce/readiness.h"
#include "lbnode/drains/auto_drain.h"
#include "lbnode/forwarding/forwarding.h"
#include "lbnode/health/runner.h"
#include "lbnode/homes/home_updater.h"
#include "lbnode/lbnode.h"
#include "lbnode/network/interfaces.h"
#include "lbnode/network/kernel/netlink.h"
#include "lbnode/persist/state_file.h"
#include "lbnode/plan/core/host_options.h"
#include "lbnode/plan/planner.h"
#include "lib/backend/options_file.h"
#include "lib/base/log.h"
#include "lib/base/step.h"
#include "lib/bpf/bpffs.h"
#include "lib/daemon/preflight.h"
#include "lib/kernel/subnet.h"

#define STATE_FILE	 "lbhost" /* stores hf_own_backend.active_options across restarts */
#define ARGS_MAX	 1024	  /* more arguments than lbhost accepts */
#define RESTART_DELAY_MS 3000
#define EXIT_NOT_FOUND	 127 /* the child's exit status if lbhost is not installed */
/* How long after the start of a drain the backend's connection count may still be stale. lbhost
 * reports its connections every 5 s. */
#define FRESH_COUNT_WAIT_MS 6000

static bool is_own_member(const struct hf_own_backend *o, const struct hf_backend_status *backend)
{
	return hf_forwarding_is_own_backend(
		o->deps.forwarding, hf_backends_id(o->deps.backends, backend->member.identity));
}

/* Returns the member of the pool that is this machine, or NULL. `own_backend_ifindex` is 0 if no
 * pool lists this machine. */
static const struct hf_backend_status *find_own_member(const void *own_backend,
						       const struct hf_plan_pool *pool)
{
	const struct hf_own_backend *o = own_backend;

	for (uint32_t i = 0;
	     hf_forwarding_has_own_backend(o->deps.forwarding) && i < pool->backend_count; i++)
		if (is_own_member(o, &pool->backends[i]))
			return &pool->backends[i];
	return NULL;
}

static const char *lbhost_instance_name(const char *lbnode_instance, char name[80])
{
	snprintf(name, 80, strcmp(lbnode_instance, "default") == 0 ? "lbhost" : "%.58s-host",
		 lbnode_instance);
	return name;
}

static bool is_lbhost_attached(const char *instance)
{
	char name[80], path[HF_BPFFS_PATH_SIZE];

	return access(hf_bpffs_path(lbhost_instance_name(instance, name), NULL, path), F_OK) == 0;
}

/* Runs lbhost with the space-separated arguments in `command`. Returns its pid, or 0 on failure.
 * The child inherits only PATH and JOURNAL_STREAM, so that it can't send notifications to systemd
 * in lbnode's name. */
static pid_t spawn_lbhost(const char *command)
{
	char *argv[ARGS_MAX + 1] = { NULL }, *copy = strdup(command), *rest = copy;
	char *environment[3] = { NULL }, **next = environment;
	pid_t pid;

	for (char **e = environ; *e && next < environment + 2; e++)
		if (strncmp(*e, "PATH=", 5) == 0 || strncmp(*e, "JOURNAL_STREAM=", 15) == 0)
			*next++ = *e;
	for (int i = 0; copy && i < ARGS_MAX; i++)
		argv[i] = strtok_r(rest, " \n", &rest);
	pid = copy ? fork() : -1;
	if (!pid) {
		/* The child must end with lbnode. But exec clears the parent-death signal if it
		 * grants new privileges, so forbid that. */
		prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0);
		prctl(PR_SET_PDEATHSIG, SIGTERM);
		closefrom(STDERR_FILENO + 1);
		execvpe("lbhost", argv, environment);
		execve("/usr/sbin/lbhost", argv, environment);
		_exit(EXIT_NOT_FOUND);
	}
	free(copy);
	return pid > 0 ? pid : 0;
}

/* Runs `lbhost --detach`, and returns its pid, or 0. The child must finish even if lbnode or its
 * systemd unit is stopped right now, so it starts with termination signals blocked. */
static pid_t detach_lbhost(const char *instance)
{
	char name[80], command[128];
	sigset_t old_mask;
	pid_t child;

	snprintf(command, sizeof(command), "lbhost --detach --instance=%s",
		 lbhost_instance_name(instance, name));
	sigprocmask(SIG_BLOCK, NULL, &old_mask);
	hf_preflight_block_signals();
	child = spawn_lbhost(command);
	sigprocmask(SIG_SETMASK, &old_mask, NULL);
	return child;
}

/* Writes the --allow options: the source prefixes from which lbhost accepts tunnel packets. These
 * are the cluster's tunnel sources, this node's own, and the subnet of the backend's address, where
 * other nodes are likely to be. */
static void write_allow_options(FILE *out, const struct hf_own_backend *o)
{
	const struct hf_own_backend_deps *deps = &o->deps;
	const struct hf_config *c = deps->lbnode->config;
	const struct hf_prefix *own[] = { &c->node.source_ipv4, &c->node.source_ipv6 };
	char text[HF_ADDRESS_TEXT];
	struct hf_address address;
	struct hf_prefix subnet;
	struct ifaddrs *all = NULL;

	for (uint32_t i = 0; i < c->cluster.source_count; i++)
		fprintf(out, " --allow=%s", hf_prefix_format(&c->cluster.sources[i], text));
	for (int i = 0; i < 2; i++)
		if (own[i]->address.family)
			fprintf(out, " --allow=%s", hf_prefix_format(own[i], text));
	getifaddrs(&all);
	for (uint32_t id = 1; id < deps->backends->id_end; id++) {
		const struct ifaddrs *entry =
			hf_forwarding_is_own_backend(deps->forwarding, id)
				? hf_ifaddr_find(all, &hf_backends_get(deps->backends, id)->address)
				: NULL;

		if (entry && hf_subnet_read(entry, &address, &subnet))
			fprintf(out, " --allow=%s", hf_prefix_format(&subnet, text));
	}
	freeifaddrs(all);
}

static char *build_command(const struct hf_own_backend *o)
{
	const struct hf_own_backend_deps *deps = &o->deps;
	char *command = NULL, name[80];
	size_t size;
	FILE *out = open_memstream(&command, &size);

	if (!out)
		return NULL;
	fprintf(out, "lbhost --tc --set-up --instance=%s",
		lbhost_instance_name(deps->lbnode->instance, name));
	for (uint32_t i = 0; i < deps->interfaces->nic_count; i++)
		fprintf(out, " --interface=%s", deps->interfaces->names[i]);
	write_allow_options(out, o);
	fprintf(out, " %s", o->active_options);
	fclose(out);
	return command;
}

/* Replaces *text with the allocated string `next`, unless that is NULL. Returns whether the
 * contents have changed. */
static bool replace_text(char **text, char *next)
{
	const bool differs = next && (!*text || strcmp(*text, next) != 0);

	free(next ? *text : NULL);
	*text = next ? next : *text;
	return differs;
}

static void save_options(struct hf_own_backend *o, char *options)
{
	if (replace_text(&o->active_options, options))
		hf_state_save(o->deps.lbnode->instance, STATE_FILE, o->active_options,
			      strlen(o->active_options));
}

/* Saves `options` as the active ones, and takes ownership of the string. If they have no VIP, only
 * records that all VIPs have drained: lbhost can't run without a VIP, so the last one stays in
 * `active_options` until lbhost is detached. */
static void save_options_unless_empty(struct hf_own_backend *o, char *options)
{
	if (options && !options[0]) {
		o->has_drained_all_vips = true;
		free(options);
		return;
	}
	save_options(o, options);
}

/* Collects the child if it has exited. After a failure, records the problem and delays the
 * restart. */
static void reap_lbhost(struct hf_own_backend *o)
{
	int status;

	if (!o->child || waitpid(o->child, &status, WNOHANG) != o->child)
		return;
	o->child = 0;
	if (!status)
		return;
	/* Log a crash here, because lbhost could not log it itself. */
	if (WIFSIGNALED(status) && WTERMSIG(status) != SIGTERM)
		hf_warning("process lbhost ended with signal %d, and is restarted",
			   WTERMSIG(status));
	o->restart_at = HF_MS(hf_now().ms + RESTART_DELAY_MS);
	o->problem = "its lbhost has failed";
	o->remedy = "journalctl -n 30 -u lbnode";
	if (WIFEXITED(status) && WEXITSTATUS(status) == EXIT_NOT_FOUND) {
		o->problem = "lbhost is not installed";
		o->remedy = "apt-get install holdfast-host";
	}
}

/* Returns whether the operator has configured or started a separate lbhost, so that lbnode must not
 * run one. */
static bool has_external_lbhost(const struct hf_own_backend *o)
{
	char options[HF_LBHOST_OPTIONS_SIZE] = "", name[80];

	if (strcmp(o->deps.lbnode->instance, "default") == 0)
		hf_lbhost_options_read(HF_LBHOST_OPTIONS_FILE, options);
	return options[0] ||
	       (!o->child &&
		hf_preflight_is_locked("lbhost",
				       lbhost_instance_name(o->deps.lbnode->instance, name)));
}

/* Returns whether a removed VIP may still have connections. It has none if a foreign host now
 * answers ARP requests for it. */
static bool may_have_connections(void *l2_announcer, const struct hf_prefix *vips)
{
	return !hf_prefix_is_host(vips) ||
	       !hf_l2_announcer_is_removed_and_foreign(l2_announcer, &vips->address);
}

/* Returns whether connections that the own backend lists prolong a drain. */
static bool has_listed_drain(const struct hf_own_backend_deps *deps, struct hf_ms now)
{
	for (uint32_t id = 1; id < deps->backends->id_end; id++)
		if (now.ms < hf_backends_get(deps->backends, id)->listed_until.ms &&
		    hf_forwarding_is_own_backend(deps->forwarding, id))
			return true;
	return false;
}

/* Returns whether VIPs that are no longer wanted may still have connections. */
static bool are_removed_vips_draining(const struct hf_own_backend *o)
{
	/* A reboot has ended all connections. It shows at the first tick, when `command` is still
	 * NULL: lbhost's programs are not attached. */
	return !o->has_drained_all_vips &&
	       (hf_now().ms <
			o->options_changed_at.ms + o->deps.lbnode->config->timeouts.drain_ms ||
		has_listed_drain(&o->deps, hf_now())) &&
	       (o->command || is_lbhost_attached(o->deps.lbnode->instance));
}

static void terminate_child(const struct hf_own_backend *o)
{
	if (o->child && !o->is_detaching)
		kill(o->child, SIGTERM);
}

/* Starts, stops or detaches lbhost. If the options have changed, the child is terminated, and a
 * later tick starts the next one. */
static void supervise_lbhost(struct hf_own_backend *o)
{
	const struct hf_own_backend_deps *deps = &o->deps;
	const bool is_external = has_external_lbhost(o),
		   has_draining_vips = are_removed_vips_draining(o);
	/* lbhost is needed while the backend serves a VIP, or while removed VIPs drain and a pool
	 * still lists this machine. */
	const bool is_unneeded =
		!o->wanted_options[0] &&
		(!has_draining_vips || !hf_forwarding_has_own_backend(deps->forwarding));

	if (!is_external && !is_unneeded)
		save_options_unless_empty(
			o, hf_host_options_merge(o->wanted_options,
						 has_draining_vips ? o->active_options : "",
						 may_have_connections, deps->l2_announcer));
	/* End a child that has outdated options, or that should not run at all. */
	if (replace_text(&o->command, build_command(o)) || is_external || is_unneeded)
		terminate_child(o);
	/* A problem is over if no child is needed, or if the restarted child has kept running for a
	 * while. */
	if (is_external || is_unneeded ||
	    (o->child && hf_now().ms > o->restart_at.ms + RESTART_DELAY_MS))
		o->problem = NULL;
	if (o->child || hf_now().ms < o->restart_at.ms)
		return;
	/* No child runs now. Start lbhost, or clean up after it; but leave the programs of an
	 * external lbhost attached. */
	o->is_detaching = is_external || is_unneeded;
	if (o->is_detaching) {
		o->child = is_external || !o->active_options[0]
				   ? 0
				   : detach_lbhost(deps->lbnode->instance);
		save_options(o, strdup(""));
	} else if (o->command) {
		o->child = spawn_lbhost(o->command);
	}
}

/* Drains the own backend while the node drains, and undrains it while the node serves. If
 * the node leaves the cluster, it may never come back to undrain its backend, so that drain gets a
 * TTL. */
static void sync_drain_with_node(struct hf_own_backend *o, const struct hf_plan_pool *pool,
				 const struct hf_backend_status *backend)
{
	const struct hf_own_backend_deps *deps = &o->deps;
	const struct hf_drainer drainer = { deps->check_runner, deps->shared,
					    deps->lbnode->config->node.name };

	if (!deps->readiness->draining)
		hf_auto_drain_end(&drainer, pool, backend, HF_DRAIN_WITH_NODE);
	else if (!deps->readiness->drain.is_leaving)
		hf_auto_drain_start(&drainer, pool, backend, HF_DRAIN_WITH_NODE, 0);
	else if (!o->was_node_leaving)
		hf_auto_drain_start(&drainer, pool, backend, HF_DRAIN_WITH_NODE,
				    HF_SHUTDOWN_DRAIN_TTL);
}

/* Returns whether lbhost should be left alone because the backend's address has disappeared from
 * this machine, as it does while the network is restarted. The backend's connections survive that,
 * so wait for up to the drain timeout. Remembers the address while it is present. */
static bool wait_for_own_address(struct hf_own_backend *o)
{
	const struct hf_own_backend_deps *deps = &o->deps;
	bool is_still_listed = false;

	for (uint32_t id = 1; id < deps->backends->id_end; id++) {
		const struct hf_backend_info *info = hf_backends_get(deps->backends, id);

		if (!hf_backend_exists(info))
			continue;
		if (hf_forwarding_is_own_backend(deps->forwarding, id)) {
			o->address = info->address;
			o->address_last_seen = hf_now();
			return false;
		}
		is_still_listed |= hf_address_equal(&info->address, &o->address);
	}
	return is_still_listed &&
	       hf_now().ms < o->address_last_seen.ms + deps->lbnode->config->timeouts.drain_ms;
}

/* Returns whether lbhost has set up the host. */
static bool is_own_lbhost_ready(const struct hf_own_backend *o)
{
	const struct hf_own_backend_deps *deps = &o->deps;

	/* It has if it has answered this node's probe, which sets `list_port`. If the backend has
	 * no VIP that can be probed, assume so a moment after lbhost got its options. */
	for (uint32_t id = 1; id < deps->backends->id_end; id++)
		if (hf_forwarding_is_own_backend(deps->forwarding, id) &&
		    (hf_home_updater_agent(deps->home_updater, id)->list_port ||
		     (o->child &&
		      !hf_pools_vip_to_probe(hf_forwarding_pools(deps->forwarding), id) &&
		      hf_now().ms > o->options_changed_at.ms + RESTART_DELAY_MS)))
			return true;
	return false;
}

void hf_own_backend_init(struct hf_own_backend *o, const struct hf_own_backend_deps *deps)
{
	*o = (struct hf_own_backend){ .deps = *deps };
}

void hf_own_backend_tick(struct hf_own_backend *o)
{
	HF_TIMED_STEP("setting up this node as a backend");
	const struct hf_own_backend_deps *deps = &o->deps;
	const struct hf_plan *plan = hf_planner_plan(deps->planner);
	size_t length;

	/* On the first tick, load the options that the previous lbnode process used. */
	if (!o->active_options &&
	    !(o->active_options = hf_state_load(deps->lbnode->instance, STATE_FILE, &length)))
		o->active_options = strdup("");
	for (const struct hf_plan_pool *pool = plan->pools;
	     pool < plan->pools + plan->config->pool_count; pool++)
		if (find_own_member(o, pool))
			sync_drain_with_node(o, pool, find_own_member(o, pool));
	o->was_node_leaving = deps->readiness->drain.is_leaving;
	reap_lbhost(o);
	/* Stop here if out of memory, if this machine is no backend and has nothing to clean up, or
	 * while its address is missing. */
	if (!o->active_options ||
	    (!hf_forwarding_has_own_backend(deps->forwarding) && !o->active_options[0]) ||
	    wait_for_own_address(o))
		return;
	if (replace_text(&o->wanted_options, hf_host_options_build(plan, find_own_member, o))) {
		o->options_changed_at = hf_now();
		o->has_drained_all_vips = false;
	}
	/* The node link is the veth pair over which the own backend hands packets back to the data
	 * plane. */
	if (hf_forwarding_has_own_backend(deps->forwarding) && hf_node_link_ensure() == 0)
		hf_interfaces_add_node_link(deps->interfaces);
	if (!o->wanted_options)
		return;
	supervise_lbhost(o);
	/* Some VIPs are also added to an interface, for DNS and NTP servers. That is safe only
	 * while lbhost keeps the host from answering ARP requests for them. So if lbhost has
	 * failed, remove them by passing empty options. */
	if (o->interface_vips.count && o->problem && !is_lbhost_attached(deps->lbnode->instance))
		hf_interface_vips_update(&o->interface_vips, deps->netlink, deps->lbnode->config,
					 "");
	else if (is_own_lbhost_ready(o) || o->interface_vips.count)
		hf_interface_vips_update(&o->interface_vips, deps->netlink, deps->lbnode->config,
					 o->wanted_options);
}

static bool is_other_vip(void *released, const struct hf_prefix *vips)
{
	return !hf_prefix_equal(released, vips);
}

/* Removes VIPs that have finished draining from the active options. The next tick restarts lbhost
 * without them. */
void hf_own_backend_release_vips(struct hf_own_backend *o, const struct hf_prefix *vips)
{
	if (o->active_options && o->active_options[0])
		save_options_unless_empty(o, hf_host_options_merge("", o->active_options,
								   is_other_vip, (void *)vips));
}

void hf_own_backend_restore_vips(const struct hf_own_backend *o)
{
	hf_interface_vips_restore(&o->interface_vips, o->deps.netlink);
}

void hf_own_backend_stop(struct hf_own_backend *o)
{
	terminate_child(o);
	/* Resume the child in case it is stopped, or waitpid() would block for ever. */
	if (o->child && kill(o->child, SIGCONT) == 0)
		waitpid(o->child, NULL, 0);
	free(o->wanted_options);
	free(o->active_options);
	free(o->command);
}

/* Returns whether the own backend gets new flows. An operator may have undrained it, or added it to
 * a pool, since the node was drained. */
static bool gets_new_flows(const struct hf_own_backend *o)
{
	const struct hf_plan *plan = hf_planner_plan(o->deps.planner);

	for (uint32_t i = 0; i < plan->config->pool_count; i++) {
		const struct hf_backend_status *own = find_own_member(o, &plan->pools[i]);

		if (own && own->weight && !hf_backend_is_out_of_service(own))
			return true;
	}
	return false;
}

/* Returns whether the backend of a drained node may still have connections, or gets new ones. */
bool hf_own_backend_is_in_use(const struct hf_own_backend *o)
{
	const struct hf_own_backend_deps *deps = &o->deps;

	for (uint32_t id = 1; id < deps->backends->id_end; id++) {
		const struct hf_agent_state *host = hf_home_updater_agent(deps->home_updater, id);

		/* Early in the drain, assume that it has connections. After that, use lbhost's
		 * count if it reports one, and otherwise the node's flow table. */
		if (hf_forwarding_is_own_backend(deps->forwarding, id) &&
		    (hf_wall_clock() - (int64_t)deps->readiness->drain.at_ms <
			     FRESH_COUNT_WAIT_MS ||
		     (host->sends_lists ? host->connections
					: hf_home_updater_has_flows(deps->home_updater, id))))
			return true;
	}
	return gets_new_flows(o);
}

/* Detaches lbhost, and removes the veth pair if `has_veth`. Runs while no lbnode daemon does. */
void hf_own_backend_tear_down(const char *instance, bool has_veth)
{
	size_t length = 0;
	char *active_options = hf_state_load(instance, STATE_FILE, &length);
	const pid_t child = active_options && length ? detach_lbhost(instance) : 0;

	free(active_options);
	if (has_veth)
		hf_node_link_remove();
	if (!child)
		return;
	waitpid(child, NULL, 0);
	hf_state_save(instance, STATE_FILE, "", 0);
	hf_state_start_writer();
	hf_state_flush();
}
