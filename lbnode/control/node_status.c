// SPDX-License-Identifier: BSD-2-Clause
/*
 * Builds this node's part of `lbctl status`, the NodeFacts message: its configuration and pending
 * changes, readiness, interfaces, counters, the addresses that it announces by ARP or neighbour
 * discovery (ND), and the problems with its setup. lbctl collects this message from all nodes, and
 * compares their digests to find nodes that disagree.
 *
 * Start at hf_answer_node_status(). proto/control.proto describes the message's fields.
 */
#include "lbnode/control/node_status.h"

#include <arpa/inet.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/utsname.h>
#include <time.h>

#include "lbnode/announce/core/l2_election.h"
#include "lbnode/announce/readiness.h"
#include "lbnode/config/changes.h"
#include "lbnode/config/reload.h"
#include "lbnode/control/discovery_problems.h"
#include "lbnode/control/node_metrics.h"
#include "lbnode/control/scratch.h"
#include "lbnode/dataplane/counter_info.h"
#include "lbnode/dataplane/dataplane.h"
#include "lbnode/flows/flows.h"
#include "lbnode/forwarding/forwarding.h"
#include "lbnode/health/core/contact.h"
#include "lbnode/lbnode.h"
#include "lbnode/network/interfaces.h"
#include "lbnode/network/kernel_reconcile.h"
#include "lbnode/network/uplink_probes.h"
#include "lbnode/own_backend/own_backend.h"
#include "lbnode/persist/feed_file.h"
#include "lbnode/persist/state_file.h"
#include "lbnode/plan/core/plan.h"
#include "lbnode/plan/planner.h"
#include "lbnode/sync/sync_client.h"
#include "lib/base/format.h"
#include "lib/base/time.h"
#include "lib/config/digest.h"
#include "lib/daemon/log_message.h"
#include "lib/kernel/repairs.h"
#include "lib/socket/seqpacket.h"
#include "lib/version.h"
#include "proto/control.pb-c.h"

/* A file of clients is reported if its writer takes longer than this. */
#define SLOW_WRITER_MS 60000

/* Checks are reported as overdue after this time, which a restart of the prober does not take. */
#define OVERDUE_CHECKS_MS 4000

#define SETUP_PROBLEMS_MAX 24
#define RECENT_MS	   5000 /* time that a change needs to reach all nodes */
#define MISSING_PEERS_MAX  64

static Holdfast__Counter *make_counter(const char *name, const char *text, uint64_t count)
{
	Holdfast__Counter *counter = HF_NEW(counter);

	counter->name = (char *)hf_counter_name(name, hf_scratch(HF_COUNTER_NAME_SIZE));
	counter->text = (char *)text;
	counter->count = count;
	return counter;
}

/* Fills in the data plane's counters, the counters of flow replication ("sharing"), and the number
 * of pins (flow table entries) in each state. */
static void fill_counters(struct hf_dataplane *dataplane, const struct hf_sweep_counts *counts,
			  Holdfast__NodeFacts *to)
{
	for (uint32_t i = 0; i < HF_COUNTER_END; i++)
		HF_APPEND(to, counters,
			  make_counter(hf_counter_info[i].name, hf_counter_info[i].text,
				       hf_dataplane_read_counter(dataplane, i)));
	for (uint32_t i = 0; i < HF_SHARING_COUNTER_END; i++)
		HF_APPEND(to, sharing_counters,
			  make_counter(hf_sharing_info[i].name, hf_sharing_info[i].text,
				       dataplane->sharing_counters[i]));
	for (int i = HF_PIN_NONE + 1; i < HF_PIN_STATES; i++) {
		HF_APPEND(to, pin_states,
			  make_counter(hf_pin_state_names[i], "", counts->state[i]));
		to->pins += counts->state[i];
	}
}

static void fill_interfaces(const struct hf_interfaces *ifaces, Holdfast__NodeFacts *to)
{
	static char *const modes[] = { [HF_CONFIG_XDP_NATIVE] = "native",
				       [HF_CONFIG_XDP_GENERIC] = "generic",
				       [HF_CONFIG_XDP_TC] = "tc" };

	for (uint32_t i = 0; i < ifaces->nic_count; i++) {
		Holdfast__InterfaceState *out = HF_APPEND(to, interfaces, HF_NEW(interface_state));

		out->name = ifaces->names[i];
		out->why_tc = (char *)ifaces->xdp_attempt.obstacle;
		out->drops_joined = hf_now().ms < ifaces->losses[i].gro_warning_until.ms;
		out->cannot_send = ifaces->losses[i].cannot_send;
		out->send_errors = ifaces->losses[i].tx_errors.recent;
		out->missed = ifaces->losses[i].rx_missed.recent;
		if (hf_interfaces_is_attached(ifaces, i))
			out->mode = modes[ifaces->mode[i]];
	}
}

static void add_tunnel_source(const struct hf_prefix *source, Holdfast__NodeFacts *to)
{
	if (source->address.family)
		HF_APPEND(to, tunnel_sources, HF_TEXT_BY(hf_prefix_format, source));
}

static bool is_recent(struct hf_ms time)
{
	return hf_now().ms - time.ms < RECENT_MS;
}

/* Whether this node's `vip_ranges` may differ from other nodes'. */
static bool may_ranges_differ(const struct hf_config *config)
{
	/* A node that has a VIP range, but does not announce it by ARP, leaves those VIPs to other
	 * nodes on purpose. */
	for (uint32_t i = 0; i < config->vip_range_count; i++)
		if (!config->vip_ranges[i].by_arp)
			return true;
	return false;
}

/* Fills in the state of configuration changes: any change that waits for an operator's confirmation
 * (the message calls it `trial`), and the nodes that are missing from the cluster. */
static void fill_changes(const struct hf_node_status_deps *deps, Holdfast__NodeFacts *facts)
{
	const struct hf_rollout *rollout = hf_changes_rollout(deps->changes);
	const struct hf_lost_decision *lost = hf_changes_lost_decision(deps->changes);
	const struct hf_revision *unconfirmed =
		hf_revisions_find(&rollout->history, rollout->journal.unconfirmed);
	Holdfast__ChangeState *to = facts->changes = HF_NEW(change_state);
	struct hf_missing_peer missing;

	facts->confirm_ms = hf_rollout_confirm_left_ms(rollout, hf_now());
	to->shared = rollout->journal.list[0].text.shared.unordered;
	to->trial = rollout->journal.unconfirmed;
	to->is_canary = unconfirmed && unconfirmed->is_canary;
	to->trial_edit = unconfirmed ? unconfirmed->edit : 0;
	to->rejected_edit = hf_changes_rejected_edit(deps->changes);
	to->has_history = true;
	to->is_behind = rollout->is_behind;
	to->has_own_edit = hf_rollout_has_own_edit(rollout);
	to->has_undone_edit = hf_rollout_has_undone_edit(rollout);
	to->file_differs = (char *)hf_changes_describe_file(deps->changes);
	to->latest = hf_rollout_latest_id(rollout);
	to->has_forgotten = hf_node_membership_has_forgotten_any(&rollout->peers);
	for (uint64_t cursor = 0;
	     to->n_missed < MISSING_PEERS_MAX &&
	     hf_node_membership_next_missing(&rollout->peers, &cursor, &missing);) {
		Holdfast__MissedPeer *peer = HF_NEW(missed_peer);

		peer->name = hf_scratch_copy(missing.name);
		peer->id = missing.id;
		HF_APPEND(to, missed, peer);
	}
	/* A lost decision is an operator's change or override that another one has superseded
	 * unknowingly, as can happen during a partition. */
	if (!lost)
		return;
	to->lost = (char *)lost->text;
	to->lost_remedy = (char *)lost->remedy;
}

static void fill_settings(const struct hf_node_status_deps *deps, Holdfast__NodeFacts *to)
{
	const struct hf_plan *plan = hf_planner_plan(deps->planner);

	to->node = (char *)deps->lbnode->config->node.name;
	to->config_path = (char *)deps->lbnode->config_path;
	to->clock_s = (uint64_t)time(NULL);
	to->config = hf_config_digest(deps->lbnode->config);
	/* lbctl does not compare a digest of 0. */
	to->shared = may_ranges_differ(deps->lbnode->config)
			     ? 0
			     : deps->reload->active_digest.shared.unordered;
	to->settings = deps->reload->active_settings;
	to->tables = plan->digest;
	to->services = plan->config->service_count;
	to->reloaded_ms = hf_now().ms - deps->reload->applied_at.ms;
	to->reload_error = (char *)deps->reload->error;
	/* Learned services are those from service files, rather than from the main
	 * configuration. */
	to->service_faults = deps->lbnode->config->learned.fault_count;
	to->service_fault = (char *)deps->lbnode->config->learned.faults[0].text;
	/* Other nodes may not have the same service files or overrides yet. */
	to->has_just_learned = (deps->lbnode->config->service_file_count &&
				is_recent(deps->reload->files_loaded_at)) ||
			       is_recent(hf_health_summary(deps->health)->last_override_time);
	fill_changes(deps, to);
	to->bgp = deps->lbnode->config->bgp.local_as != 0;
	add_tunnel_source(&deps->lbnode->config->node.source_ipv4, to);
	add_tunnel_source(&deps->lbnode->config->node.source_ipv6, to);
}

static void fill_drain(const struct hf_readiness *readiness, Holdfast__NodeFacts *to)
{
	to->stands_aside = hf_readiness_is_shadow_mode(readiness);
	to->draining = readiness->draining;
	to->knows_holds = to->guards_overrides = true;
	if (!readiness->draining)
		return;
	to->drain = HF_NEW(node_drain);
	to->drain->author = (char *)readiness->drain.author;
	to->drain->reason = (char *)readiness->drain.reason;
	to->drain->set_at = readiness->drain.at_ms;
	to->drain->hold = (char *)readiness->drain.hold;
}

static char *format_mac(const uint8_t mac[6])
{
	return hf_scratch_copy(HF_FORMAT("%02x:%02x:%02x:%02x:%02x:%02x", mac[0], mac[1], mac[2],
					 mac[3], mac[4], mac[5]));
}

/* Fills in one virtual next hop or VIP. It is `held` if this node answers ARP or ND for it. Its
 * `rival` is the last other host that has claimed the address in an ARP or ND frame. */
static void fill_l2_addr(const struct hf_node_status_deps *deps, const struct hf_l2_addr *addr,
			 Holdfast__NextHop *out)
{
	const struct hf_link *link =
		hf_network_link(hf_forwarding_network(deps->forwarding), addr->ifindex);

	out->address = HF_TEXT_BY(hf_address_format, &addr->address);
	out->held = addr->is_held;
	out->own = addr->role == HF_L2_ROLE_PRIMARY;
	out->since_ms = hf_now().ms - addr->held_changed_at.ms;
	if (link)
		out->mac = format_mac(link->mac);
	if (!addr->claimed_at.ms)
		return;
	out->rival = format_mac(addr->claimant_mac);
	out->rival_ms = hf_now().ms - addr->claimed_at.ms;
}

/* Fills in the addresses that nodes announce by ARP or ND: VIPs and virtual next hops. A virtual
 * next hop is a gateway address to which routers send VIP traffic, and which moves between
 * nodes. */
static void fill_l2_addrs(const struct hf_node_status_deps *deps, Holdfast__NodeFacts *to)
{
	const struct hf_l2_election *election = deps->l2_election;
	char *segment = hf_scratch(IF_NAMESIZE);

	for (uint32_t i = 0; i < election->count; i++)
		if (!election->addrs[i].is_vip)
			fill_l2_addr(deps, &election->addrs[i],
				     HF_APPEND(to, next_hops, HF_NEW(next_hop)));
		/* Skip VIPs that are on none of this node's subnets, and removed VIPs that another
		 * host now has. */
		else if (election->addrs[i].ifindex &&
			 !hf_l2_addr_is_removed_and_foreign(&election->addrs[i]))
			fill_l2_addr(deps, &election->addrs[i],
				     HF_APPEND(to, arp_vips, HF_NEW(next_hop)));
	if (!to->n_next_hops || !if_indextoname(election->addrs[0].ifindex, segment))
		return;
	to->segment = segment;
	to->segment_mac = to->next_hops[0]->mac;
}

static void fill_flood(const struct hf_flood *flood, Holdfast__NodeFacts *to)
{
	if (!flood->connections)
		return;
	to->flood = HF_NEW(flood);
	to->flood->connections = flood->connections;
	for (uint32_t i = 0; i < flood->source_count; i++)
		HF_APPEND(to->flood, sources, HF_TEXT_BY(hf_prefix_format, &flood->source[i]));
}

/* Lists the VIPs and tunnel sources that should be local addresses in the kernel, but are not. */
static void fill_missing_addresses(struct hf_forwarding *forwarding, Holdfast__NodeFacts *to)
{
	uint32_t count;
	const struct hf_missing_address *missing =
		hf_forwarding_missing_addresses(forwarding, &count);

	for (uint32_t i = 0; i < count; i++) {
		Holdfast__Lack *out = HF_APPEND(to, lacks, HF_NEW(lack));

		out->address = HF_TEXT_BY(hf_prefix_format, &missing[i].address);
		out->is_vip = missing[i].is_vip;
	}
}

static void add_setup_problem(Holdfast__NodeFacts *to, Holdfast__Problem code, const char *text,
			      const char *remedy)
{
	Holdfast__SetupProblem *out;

	if (to->n_setup_problems == SETUP_PROBLEMS_MAX)
		return;
	out = HF_APPEND(to, setup_problems, HF_NEW(setup_problem));
	out->text = hf_scratch_copy(text);
	out->remedy = hf_scratch_copy(remedy);
	out->code = code;
}

/* Reports kernel state that another program has removed, if lbnode can't restore it, or has to
 * restore it again and again. */
static void fill_repairs(Holdfast__NodeFacts *to)
{
	const struct hf_repair *repair;

	for (uint32_t i = 0; (repair = hf_repair_get(i)); i++)
		if (repair->is_missing)
			add_setup_problem(to, HOLDFAST__PROBLEM__SETUP_NOT_RESTORED,
					  HF_FORMAT("another program has removed %s, and lbnode "
						    "can't put it back",
						    repair->name),
					  "journalctl -u lbnode");
		else if (hf_repair_recurs(repair, hf_now()))
			add_setup_problem(to, HOLDFAST__PROBLEM__SETUP_REMOVED,
					  HF_FORMAT(HF_REPAIR_RECURS, repair->name, "lbnode"),
					  HF_REPAIR_REMEDY);
}

/* If ARP is the only means of announcing VIPs, reports the first VIP that this node can't announce
 * by it. */
static void fill_unannounced_vip(const struct hf_node_status_deps *deps, Holdfast__NodeFacts *to)
{
	const struct hf_config *config = deps->lbnode->config;
	char text[HF_ADDRESS_TEXT];

	if (!hf_config_has_only_arp(config))
		return;
	for (uint32_t i = 0; i < config->service_count; i++) {
		const struct hf_prefix *vips = &config->services[i].vips;
		const struct hf_l2_addr *addr =
			hf_l2_election_find(deps->l2_election, &vips->address);

		/* Skip a single address unless it is meant for ARP and lies on no interface's
		 * subnet (ifindex 0). A prefix is always a problem, since ARP can't announce
		 * one. */
		if (hf_prefix_is_host(vips) &&
		    (!addr || addr->ifindex ||
		     !hf_config_vip_range_of(config, &vips->address)->by_arp))
			continue;
		add_setup_problem(
			to, HOLDFAST__PROBLEM__SETUP_NOT_RESTORED,
			HF_FORMAT("ARP can't announce %s: it is not a single address on the subnet "
				  "of an interface that is up and in node.interfaces",
				  hf_vips_format(vips, text)),
			"Correct the address, or route it (announce.steady, bgp). For a new "
			"interface, restart lbnode.");
		return;
	}
}

/* Reports the gateways towards backends that lose packets, unless no route uses them any more. */
static void fill_failed_uplinks(const struct hf_uplinks *uplinks, Holdfast__NodeFacts *to)
{
	char text[HF_FORMAT_SIZE];

	for (const struct hf_uplink *uplink = uplinks->uplink;
	     uplink < uplinks->uplink + HF_UPLINKS_MAX; uplink++)
		if (uplink->has_failed && !uplink->idle_intervals)
			add_setup_problem(to, HOLDFAST__PROBLEM__UPLINK_FAILED,
					  hf_uplink_describe(uplink, text),
					  "Check the routes and filters of that router.");
}

/* Reports the problems of holdfast-feed, which writes this service file from Kubernetes. */
static void fill_feed_problems(const char *service_file, Holdfast__NodeFacts *to)
{
	struct hf_feed_status feed;

	hf_feed_file_read(service_file, &feed);
	if (feed.error[0])
		add_setup_problem(to, HOLDFAST__PROBLEM__FEED_STUCK,
				  HF_FORMAT("holdfast-feed does not follow changes of Services: %s",
					    feed.error),
				  "journalctl -u 'holdfast-feed@*'");
	for (const struct hf_unserved_service *service = feed.listed;
	     service < feed.listed + feed.listed_count; service++)
		add_setup_problem(to, HOLDFAST__PROBLEM__SERVICES_LEFT_OUT,
				  HF_FORMAT("Service %s/%s is not served: %s", service->name_space,
					    service->name, service->reason),
				  HF_FORMAT("kubectl describe -n %s service/%s",
					    service->name_space, service->name));
	if (feed.unserved > feed.listed_count)
		add_setup_problem(
			to, HOLDFAST__PROBLEM__SERVICES_LEFT_OUT,
			HF_FORMAT("%u Services in all are not served", feed.unserved),
			"kubectl get events -A --field-selector source=holdfast-feed,type=Warning");
}

static void fill_unfinished_file(const struct hf_client_list *list, Holdfast__NodeFacts *to)
{
	const struct hf_ms since = list->progress.unfinished_since;

	if (since.ms && hf_now().ms - since.ms > SLOW_WRITER_MS)
		add_setup_problem(to, HOLDFAST__PROBLEM__SERVICES_LEFT_OUT,
				  HF_FORMAT("a program keeps %s open for writing, so entries that "
					    "it has lost still count",
					    list->file),
				  HF_FORMAT("fuser -v %s", list->file));
}

/* Returns where this node's tunnels to the member come from. */
static const char *format_tunnel_source(const struct hf_node_status_deps *deps,
					const struct hf_pool_member *member)
{
	const struct hf_config_node *node = &deps->lbnode->config->node;
	const struct hf_prefix *prefix =
		member->address.family == 4 ? &node->source_ipv4 : &node->source_ipv6;
	const struct hf_route *route = hf_forwarding_route(
		deps->forwarding, hf_backends_id(deps->backends, member->identity));

	if (prefix->address.family)
		return HF_TEXT_BY(hf_prefix_format, prefix);
	return route->source.family ? HF_TEXT_BY(hf_address_format, &route->source) : NULL;
}

/* Reports the first pool whose VIPs this node leaves to others. */
static void fill_lacking_contact(const struct hf_node_status_deps *deps,
				 const struct hf_config *config, Holdfast__NodeFacts *to)
{
	for (const struct hf_config_pool *pool = config->pools;
	     pool < config->pools + config->pool_count; pool++) {
		const struct hf_pool_contact c = hf_health_pool_contact(deps->health, pool);
		const char *source = NULL;

		if (!c.yields_vips || !c.unreached)
			continue;
		if (!c.is_check_unanswered || pool->check.through == HF_CONFIG_THROUGH_TUNNEL)
			source = format_tunnel_source(deps, c.unreached);
		add_setup_problem(
			to, HOLDFAST__PROBLEM__BACKEND_NOT_REACHED,
			HF_FORMAT(
				"this node leaves pool %s to other nodes, because only they reach "
				"backend %s%s%s",
				pool->name, c.unreached->name,
				source ? "; its tunnels come from " : "", source ?: ""),
			source ? HF_FORMAT("Run `lbhost enable --nodes %s` on each backend.",
					   source)
			       : "Check the route to it, and that its firewall admits this node.");
		return;
	}
}

static void fill_overdue_checks(const struct hf_health *health, Holdfast__NodeFacts *to)
{
	const struct hf_health_summary *summary = hf_health_summary(health);

	if (summary->overdue && hf_now().ms - summary->overdue_since.ms >= OVERDUE_CHECKS_MS)
		add_setup_problem(
			to, HOLDFAST__PROBLEM__CHECKS_OVERDUE,
			HF_FORMAT("health checks can't keep up: those of %u backend%s are "
				  "overdue, so wrong answers are noticed late",
				  summary->overdue, summary->overdue > 1 ? "s" : ""),
			"Raise check.interval in the largest pools, unless `journalctl -u lbnode` "
			"shows another cause.");
}

static void fill_setup_problems(const struct hf_node_status_deps *deps, Holdfast__NodeFacts *to)
{
	const struct hf_config *config = hf_planner_plan(deps->planner)->config;
	char text[HF_SETUP_TEXT], remedy[HF_SETUP_TEXT];
	struct hf_discovery_problem source;

	if (deps->own_backend->problem)
		add_setup_problem(to, HOLDFAST__PROBLEM__SETUP_NOT_RESTORED,
				  HF_FORMAT("this node is a backend, too, but %s",
					    deps->own_backend->problem),
				  deps->own_backend->remedy);
	fill_unannounced_vip(deps, to);
	fill_lacking_contact(deps, config, to);
	fill_overdue_checks(deps->health, to);
	fill_repairs(to);
	fill_failed_uplinks(hf_forwarding_uplinks(deps->forwarding), to);
	for (uint32_t i = 0; i < deps->lbnode->config->service_file_count; i++)
		fill_feed_problems(deps->lbnode->config->service_files[i], to);
	for (uint32_t i = 0; i < config->client_file_count; i++)
		fill_unfinished_file(&config->client_files[i], to);
	for (uint32_t i = 0; i < deps->interfaces->count; i++) {
		if (!deps->reconcile->has_strict_rp_filter[i])
			continue;
		hf_explain_strict_rp_filter(deps->interfaces->names[i], text, remedy);
		add_setup_problem(to, HOLDFAST__PROBLEM__SETUP_MISSING, text, remedy);
	}
	for (uint32_t i = 0; i < config->pool_count; i++)
		if (hf_discovery_problem_find(deps->planner, i, &source))
			add_setup_problem(to, source.code, source.text, source.remedy);
}

/* Reports next hops whose MAC address is unresolved, but only if a backend that is still in a pool
 * is unreachable. A removed backend keeps its next hop while it drains, but it may have been
 * switched off for good, which is no fault. */
static void fill_unresolved_next_hops(const struct hf_node_status_deps *deps,
				      Holdfast__NodeFacts *to)
{
	const struct hf_plan *plan = hf_planner_plan(deps->planner);
	const uint32_t unresolved = hf_forwarding_count_unresolved(deps->forwarding);

	for (uint32_t i = 0; unresolved && i < plan->config->pool_count; i++)
		for (uint32_t b = 0; b < plan->pools[i].backend_count; b++) {
			const struct hf_pool_member *member = &plan->pools[i].backends[b].member;

			if (hf_forwarding_reaches(deps->forwarding,
						  hf_backends_id(deps->backends, member->identity)))
				continue;
			to->unresolved = unresolved;
			to->unresolved_backend = HF_TEXT_BY(hf_address_format, &member->address);
			return;
		}
}

static void fill_state(const struct hf_node_status_deps *deps, Holdfast__NodeFacts *to)
{
	const char *unready_reason = hf_readiness_not_ready_reason(deps->readiness);

	to->up_ms = hf_now().ms - deps->readiness->started.ms;
	to->quiet_ms = hf_readiness_idle_time(deps->readiness).ms;
	/* Why the state files can't be written. */
	to->keep_error = (char *)(hf_state_error() ? strerror(-hf_state_error()) : "");
	to->unwatched = deps->metrics->server.is_refused;
	to->exports_status = hf_status_export_is_active(&deps->metrics->status);
	to->ready = !unready_reason;
	to->why_not = (char *)(unready_reason ? unready_reason : "");
	fill_drain(deps->readiness, to);
	to->sharing = deps->sync->connected;
	to->pins_room = hf_sweeper_capacity(&deps->flows->sweeper);
	to->removed_services_ms =
		hf_service_drains_time_left(
			hf_pools_service_drains(hf_forwarding_pools(deps->forwarding)), hf_now())
			.ms;
	fill_unresolved_next_hops(deps, to);
}

bool hf_answer_node_status(const struct hf_node_status_deps *deps, struct hf_connection *to)
{
	Holdfast__NodeFacts body = HOLDFAST__NODE_FACTS__INIT;
	struct utsname kernel;

	uname(&kernel);
	body.version = HF_RELEASE;
	body.build = HF_VERSION;
	body.kernel = kernel.release;
	fill_settings(deps, &body);
	fill_state(deps, &body);
	fill_interfaces(deps->interfaces, &body);
	fill_counters(deps->dataplane, &deps->flows->sweeper.last, &body);
	body.forgets_clients = hf_flows_forgets_clients(deps->flows);
	fill_l2_addrs(deps, &body);
	fill_flood(&deps->flows->flood, &body);
	body.longest_too_big = hf_oversize_persistent_length(&deps->interfaces->oversize, hf_now());
	fill_missing_addresses(deps->forwarding, &body);
	fill_setup_problems(deps, &body);
	return hf_connection_send(to, HF_ANSWER(FACTS, facts, &body)) == 0;
}

bool hf_answer_log(uint64_t after, struct hf_connection *to)
{
	return hf_log_send_lines(after, to);
}
