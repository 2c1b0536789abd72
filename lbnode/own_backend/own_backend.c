// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/own_backend/own_backend.h"

#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include "lbnode/announce/l2_announcer.h"
#include "lbnode/announce/readiness.h"
#include "lbnode/forwarding/forwarding.h"
#include "lbnode/health/auto_drain.h"
#include "lbnode/health/runner.h"
#include "lbnode/homes/home_updater.h"
#include "lbnode/keep/state_file.h"
#include "lbnode/lbnode.h"
#include "lbnode/network/interfaces.h"
#include "lbnode/network/kernel/netlink.h"
#include "lbnode/plan/core/host_options.h"
#include "lbnode/plan/planner.h"
#include "lib/backend/options_file.h"
#include "lib/base/log.h"
#include "lib/base/step.h"
#include "lib/bpf/bpffs.h"
#include "lib/daemon/preflight.h"
#include "lib/kernel/subnet.h"

#define KEPT	   "lbhost" /* the state file with hf_own_backend.kept */
#define WORDS_MAX  1024	    /* more than lbhost accepts */
#define AGAIN_MS   3000
#define MISSING	   127	/* the exit status if there is no lbhost */
#define COUNTED_MS 6000 /* lists come every 5 s */

static bool is_own(const struct hf_own_backend *o, const struct hf_usable *u)
{
	return hf_forwarding_is_own_backend(o->deps.forwarding,
					    hf_backends_id(o->deps.backends, u->member.identity));
}

static const struct hf_usable *find_own(const void *own_backend, const struct hf_plan_pool *pool)
{
	const struct hf_own_backend *o = own_backend;

	for (uint32_t i = 0; o->deps.forwarding->backend_interface && i < pool->backend_count; i++)
		if (is_own(o, &pool->backends[i]))
			return &pool->backends[i];
	return NULL;
}

static const char *name_instance(const char *node, char name[80])
{
	snprintf(name, 80, strcmp(node, "default") == 0 ? "lbhost" : "%.58s-host", node);
	return name;
}

static bool is_lbhost_attached(const char *instance)
{
	char name[80], path[HF_BPFFS_PATH_SIZE];

	return access(hf_bpffs_path(name_instance(instance, name), NULL, path), F_OK) == 0;
}

/* Runs the words of `command`. The child must not speak to systemd in this process's name. */
static pid_t spawn_lbhost(const char *command)
{
	char *words[WORDS_MAX + 1] = { NULL }, *copy = strdup(command), *rest = copy;
	char *environment[3] = { NULL }, **next = environment;
	pid_t pid;

	for (char **e = environ; *e && next < environment + 2; e++)
		if (strncmp(*e, "PATH=", 5) == 0 || strncmp(*e, "JOURNAL_STREAM=", 15) == 0)
			*next++ = *e;
	for (int i = 0; copy && i < WORDS_MAX; i++)
		words[i] = strtok_r(rest, " \n", &rest);
	pid = copy ? fork() : -1;
	if (!pid) {
		prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0); /* new ones would clear the signal */
		prctl(PR_SET_PDEATHSIG, SIGTERM);
		closefrom(STDERR_FILENO + 1);
		execvpe("lbhost", words, environment);
		execve("/usr/sbin/lbhost", words, environment);
		_exit(MISSING);
	}
	free(copy);
	return pid > 0 ? pid : 0;
}

/* The child must finish, even if this lbnode or its unit is stopped before the child has begun. So
 * it inherits blocked signals. */
static pid_t detach_lbhost(const char *instance)
{
	char name[80], command[128];
	sigset_t former;
	pid_t child;

	snprintf(command, sizeof(command), "lbhost --detach --instance=%s",
		 name_instance(instance, name));
	sigprocmask(SIG_BLOCK, NULL, &former);
	hf_preflight_hold_signals();
	child = spawn_lbhost(command);
	sigprocmask(SIG_SETMASK, &former, NULL);
	return child;
}

/* Other nodes' tunnels come from the subnets of the interfaces, or from cluster.tunnel_sources. */
static void write_sources(FILE *out, const struct hf_own_backend *o)
{
	const struct hf_own_backend_deps *n = &o->deps;
	const struct hf_config *c = n->lbnode->config;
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
	for (uint32_t id = 1; id < n->backends->end; id++) {
		const struct ifaddrs *entry =
			hf_forwarding_is_own_backend(n->forwarding, id)
				? hf_subnet_entry(all, &hf_backends_get(n->backends, id)->address)
				: NULL;

		if (entry && hf_subnet_read(entry, &address, &subnet))
			fprintf(out, " --allow=%s", hf_prefix_format(&subnet, text));
	}
	freeifaddrs(all);
}

static char *write_command(const struct hf_own_backend *o)
{
	const struct hf_own_backend_deps *n = &o->deps;
	char *command = NULL, name[80];
	size_t size;
	FILE *out = open_memstream(&command, &size);

	if (!out)
		return NULL;
	fprintf(out, "lbhost --tc --set-up --instance=%s",
		name_instance(n->lbnode->instance, name));
	for (uint32_t i = 0; i < n->interfaces->nic_count; i++)
		fprintf(out, " --interface=%s", n->interfaces->names[i]);
	write_sources(out, o);
	fprintf(out, " %s", o->kept);
	fclose(out);
	return command;
}

/* Replaces *text with `next`, unless that is NULL. Returns whether it differs. */
static bool replace_text(char **text, char *next)
{
	const bool differs = next && (!*text || strcmp(*text, next) != 0);

	free(next ? *text : NULL);
	*text = next ? next : *text;
	return differs;
}

static void keep_options(struct hf_own_backend *o, char *options)
{
	if (replace_text(&o->kept, options))
		hf_state_save(o->deps.lbnode->instance, KEPT, o->kept, strlen(o->kept));
}

/* lbhost can't run without a VIP. So the last one stays in `kept` until lbhost is detached. */
static void keep_remaining_vips(struct hf_own_backend *o, char *options)
{
	if (options && !options[0]) {
		o->has_drained = true;
		free(options);
		return;
	}
	keep_options(o, options);
}

static void reap_lbhost(struct hf_own_backend *o)
{
	int status;

	if (!o->child || waitpid(o->child, &status, WNOHANG) != o->child)
		return;
	o->child = 0;
	if (!status)
		return;
	if (WIFSIGNALED(status) && WTERMSIG(status) != SIGTERM) /* it has had no time to say why */
		hf_warning("process lbhost ended with signal %d, and is restarted",
			   WTERMSIG(status));
	o->again = HF_MS(hf_now().ms + AGAIN_MS);
	o->trouble = "its lbhost has failed";
	o->remedy = "journalctl -n 30 -u lbnode";
	if (WIFEXITED(status) && WEXITSTATUS(status) == MISSING) {
		o->trouble = "lbhost is not installed";
		o->remedy = "apt-get install holdfast-host";
	}
}

static bool has_other_lbhost(const struct hf_own_backend *o)
{
	char options[HF_OPTIONS_SIZE] = "", name[80];

	if (strcmp(o->deps.lbnode->instance, "default") == 0)
		hf_options_read(HF_OPTIONS_FILE, options);
	return options[0] ||
	       (!o->child &&
		hf_preflight_is_locked("lbhost", name_instance(o->deps.lbnode->instance, name)));
}

static bool may_drain(void *steadying, const struct hf_prefix *vips)
{
	return !hf_prefix_is_host(vips) ||
	       !hf_l2_announcer_is_vip_abandoned(steadying, &vips->address);
}

/* Whether VIPs that are no longer wanted may still have connections. After a reboot they have none,
 * and then lbhost is not attached at this lbnode's first turn. */
static bool is_draining_vips(const struct hf_own_backend *o)
{
	return !o->has_drained &&
	       hf_now().ms < o->changed.ms + o->deps.lbnode->config->timeouts.drain_ms &&
	       (o->command || is_lbhost_attached(o->deps.lbnode->instance));
}

static void ask_child_to_end(const struct hf_own_backend *o)
{
	if (o->child && !o->is_detaching)
		kill(o->child, SIGTERM);
}

/* New options end the child, and a later turn starts the next one. */
static void keep_lbhost(struct hf_own_backend *o)
{
	const struct hf_own_backend_deps *n = &o->deps;
	const bool is_others = has_other_lbhost(o), drains = is_draining_vips(o);
	const bool ends = !o->wanted[0] && (!drains || !n->forwarding->backend_interface);

	if (!is_others && !ends)
		keep_remaining_vips(o, hf_host_options_keep(o->wanted, drains ? o->kept : "",
							    may_drain, n->steadying));
	if (replace_text(&o->command, write_command(o)) || is_others || ends)
		ask_child_to_end(o);
	if (is_others || ends || (o->child && hf_now().ms > o->again.ms + AGAIN_MS))
		o->trouble = NULL;
	if (o->child || hf_now().ms < o->again.ms)
		return;
	o->is_detaching = is_others || ends;
	if (o->is_detaching) {
		o->child = is_others || !o->kept[0] ? 0 : detach_lbhost(n->lbnode->instance);
		keep_options(o, strdup(""));
	} else if (o->command) {
		o->child = spawn_lbhost(o->command);
	}
}

/* After a restart, the node is drained only by a hold. */
static void follow_drain(struct hf_own_backend *o, const struct hf_plan_pool *pool,
			 const struct hf_usable *u)
{
	const struct hf_own_backend_deps *n = &o->deps;
	const struct hf_drainer by = { n->checking, n->lbnode->config->node.name };

	if (!n->readiness->draining)
		hf_auto_drain_end(&by, pool, u, HF_DRAIN_WITH_NODE);
	else if (!o->was_draining)
		hf_auto_drain_start(&by, pool, u, HF_DRAIN_WITH_NODE,
				    n->readiness->drain.is_leaving ? HF_SHUTDOWN_DRAIN_TTL : 0);
}

/* Whether this machine has lost the address of its backend, as it does while its network restarts.
 * That does not end the backend's connections, so lbhost stays for as long as they could drain. */
static bool lacks_own_address(struct hf_own_backend *o)
{
	const struct hf_own_backend_deps *n = &o->deps;
	bool is_backend = false;

	for (uint32_t id = 1; id < n->backends->end; id++) {
		const struct hf_backend_info *record = hf_backends_get(n->backends, id);

		if (!hf_backend_exists(record))
			continue;
		if (hf_forwarding_is_own_backend(n->forwarding, id)) {
			o->address = record->address;
			o->had_address = hf_now();
			return false;
		}
		is_backend |= hf_address_equal(&record->address, &o->address);
	}
	return is_backend && hf_now().ms < o->had_address.ms + n->lbnode->config->timeouts.drain_ms;
}

static bool is_own_lbhost_ready(const struct hf_own_backend *o)
{
	const struct hf_own_backend_deps *n = &o->deps;

	for (uint32_t id = 1; id < n->backends->end; id++)
		if (hf_forwarding_is_own_backend(n->forwarding, id) &&
		    (hf_home_updater_host(n->settling, id)->list_port ||
		     (o->child && !hf_pools_vip_to_probe(n->forwarding->pools, id) &&
		      hf_now().ms > o->changed.ms + AGAIN_MS)))
			return true;
	return false;
}

void hf_own_backend_init(struct hf_own_backend *o, const struct hf_own_backend_deps *deps)
{
	*o = (struct hf_own_backend){ .deps = *deps };
}

void hf_own_backend_turn(struct hf_own_backend *o)
{
	HF_STEP("setting up this node as a backend");
	const struct hf_own_backend_deps *n = &o->deps;
	const struct hf_plan *plan = hf_planner_plan(n->planner);
	size_t length;

	if (!o->kept && !(o->kept = hf_state_load(n->lbnode->instance, KEPT, &length)))
		o->kept = strdup("");
	for (const struct hf_plan_pool *pool = plan->pools;
	     pool < plan->pools + plan->config->pool_count; pool++)
		if (find_own(o, pool))
			follow_drain(o, pool, find_own(o, pool));
	o->was_draining = n->readiness->draining;
	reap_lbhost(o);
	if (!o->kept || (!n->forwarding->backend_interface && !o->kept[0]) || lacks_own_address(o))
		return;
	if (replace_text(&o->wanted, hf_host_options_make(plan, find_own, o))) {
		o->changed = hf_now();
		o->has_drained = false;
	}
	if (n->forwarding->backend_interface && hf_node_link_ensure() == 0)
		hf_interfaces_add_node_link(n->interfaces);
	if (!o->wanted)
		return;
	keep_lbhost(o);
	/* Without lbhost's settings, the host would answer ARP requests for listed VIPs. */
	if (o->listed.count && o->trouble && !is_lbhost_attached(n->lbnode->instance))
		hf_listed_vips_keep(&o->listed, n->netlink, n->lbnode->config, "");
	else if (is_own_lbhost_ready(o) || o->listed.count)
		hf_listed_vips_keep(&o->listed, n->netlink, n->lbnode->config, o->wanted);
}

static bool differs_from(void *released, const struct hf_prefix *vips)
{
	return !hf_prefix_equal(released, vips);
}

void hf_own_backend_release(struct hf_own_backend *o, const struct hf_prefix *vips)
{
	if (o->kept && o->kept[0])
		keep_remaining_vips(o,
				    hf_host_options_keep("", o->kept, differs_from, (void *)vips));
}

void hf_own_backend_restore(const struct hf_own_backend *o)
{
	hf_listed_vips_restore(&o->listed, o->deps.netlink);
}

void hf_own_backend_stop(struct hf_own_backend *o)
{
	ask_child_to_end(o);
	if (o->child && kill(o->child, SIGCONT) == 0)
		waitpid(o->child, NULL, 0);
	free(o->wanted);
	free(o->kept);
	free(o->command);
}

/* An operator may have undrained it, or added it to a pool, since the node was drained. */
static bool takes_new_flows(const struct hf_own_backend *o)
{
	const struct hf_plan *plan = hf_planner_plan(o->deps.planner);

	for (uint32_t i = 0; i < plan->config->pool_count; i++) {
		const struct hf_usable *own = find_own(o, &plan->pools[i]);

		if (own && own->weight && !hf_usable_is_out_of_service(own))
			return true;
	}
	return false;
}

bool hf_own_backend_is_busy(const struct hf_own_backend *o)
{
	const struct hf_own_backend_deps *n = &o->deps;

	for (uint32_t id = 1; id < n->backends->end; id++) {
		const struct hf_backend_host *host = hf_home_updater_host(n->settling, id);

		if (hf_forwarding_is_own_backend(n->forwarding, id) &&
		    (hf_wall_clock() - (int64_t)n->readiness->drain.at_ms < COUNTED_MS ||
		     (host->can_list ? host->connections
				     : hf_home_updater_has_flows(n->settling, id))))
			return true;
	}
	return takes_new_flows(o);
}

void hf_own_backend_end(const char *instance, bool has_link)
{
	size_t length = 0;
	char *kept = hf_state_load(instance, KEPT, &length);
	const pid_t child = kept && length ? detach_lbhost(instance) : 0;

	free(kept);
	if (has_link)
		hf_node_link_remove();
	if (!child)
		return;
	waitpid(child, NULL, 0);
	hf_state_save(instance, KEPT, "", 0);
	hf_state_start_writer();
	hf_state_flush();
}
