// SPDX-License-Identifier: BSD-2-Clause
/*
 * Writes lbnode's Prometheus metrics. put_all() is called for each scrape, and each metric's help
 * text says what it measures.
 */
#include "lbnode/control/node_metrics.h"

#include <string.h>
#include <time.h>

#include "lbnode/announce/core/l2_election.h"
#include "lbnode/announce/readiness.h"
#include "lbnode/config/reload.h"
#include "lbnode/control/balance_metrics.h"
#include "lbnode/control/discovery_problems.h"
#include "lbnode/dataplane/counter_info.h"
#include "lbnode/dataplane/dataplane.h"
#include "lbnode/flows/core/flood.h"
#include "lbnode/flows/core/sweeper.h"
#include "lbnode/flows/flows.h"
#include "lbnode/forwarding/forwarding.h"
#include "lbnode/homes/home_updater.h"
#include "lbnode/lbnode.h"
#include "lbnode/network/interfaces.h"
#include "lbnode/passive/passive.h"
#include "lbnode/plan/core/plan.h"
#include "lbnode/plan/planner.h"
#include "lbnode/reach/core/blackhole_detection.h"
#include "lbnode/sync/sync_client.h"
#include "lib/base/format.h"
#include "lib/base/metrics.h"
#include "lib/daemon/metrics_server.h"
#include "lib/version.h"

#define DROP_PREFIX "DROP_"

/* Writes a counter; "FLOWS_NEW", for example, becomes holdfast_flows_new_total. */
static void put_counter(FILE *out, const struct hf_counter_info *info, uint64_t value)
{
	char lower[HF_COUNTER_NAME_SIZE], name[80];

	snprintf(name, sizeof(name), "holdfast_%s_total", hf_counter_name(info->name, lower));
	hf_metric_write(out, name, HF_METRIC_COUNTER, info->text, value);
}

static bool is_drop(uint32_t counter)
{
	return strncmp(hf_counter_info[counter].name, DROP_PREFIX, strlen(DROP_PREFIX)) == 0;
}

static void put_drops(const struct hf_dataplane *dataplane, FILE *out)
{
	char reason[HF_COUNTER_NAME_SIZE];

	hf_metric_write_header(out, "holdfast_dropped_packets_total", HF_METRIC_COUNTER,
			       "packets dropped; bad for the reasons no_backend, no_nexthop, "
			       "too_big, internal and envelope_tag; `lbctl counters` explains all");
	for (uint32_t i = 0; i < HF_COUNTER_END; i++)
		if (is_drop(i))
			hf_metric_write_value(
				out, "holdfast_dropped_packets_total",
				hf_dataplane_read_counter(dataplane, i), "reason",
				hf_counter_name(hf_counter_info[i].name + strlen(DROP_PREFIX),
						reason),
				(char *)NULL);
}

/* Writes the data plane's counters (the drops as one metric with a label), and the counters of
 * flow replication. */
static void put_counters(struct hf_dataplane *dataplane, FILE *out)
{
	for (uint32_t i = 0; i < HF_COUNTER_END; i++)
		if (!is_drop(i))
			put_counter(out, &hf_counter_info[i],
				    hf_dataplane_read_counter(dataplane, i));
	put_drops(dataplane, out);
	for (uint32_t i = 0; i < HF_SHARING_COUNTER_END; i++)
		put_counter(out, &hf_sharing_info[i], dataplane->sharing_counters[i]);
}

static void put_flows(const struct hf_flows *flows, FILE *out)
{
	/* The sweeper scans the flow table for expired entries (pins), and counts the pins as it
	 * does so. */
	const struct hf_sweep_counts *counts = &flows->sweeper.last;

	hf_metric_write_header(out, "holdfast_flows", HF_METRIC_GAUGE,
			       "entries in the flow table; most TCP connections need none");
	for (int i = HF_PIN_NONE + 1; i < HF_PIN_STATES; i++)
		hf_metric_write_value(out, "holdfast_flows", counts->state[i], "state",
				      hf_pin_state_names[i], (char *)NULL);
	hf_metric_write(out, "holdfast_flow_table_pins", HF_METRIC_GAUGE,
			"capacity of the flow table, which is at least 1.5 times tables.flows",
			hf_sweeper_capacity(&flows->sweeper));
	hf_metric_write(out, "holdfast_flood_connections", HF_METRIC_GAUGE,
			"flow entries left by a connection flood; bad above 0",
			flows->flood.connections);
}

/* The backend that a metric is about. */
struct backend_ref {
	const struct hf_node_metrics_deps *deps;
	const struct hf_config_pool *pool;
	const struct hf_backend_status *backend;
	uint16_t id;
};

/* Returns this node's health check of the backend, or NULL if this node does not check it. */
static const struct hf_health_target *find_own_check(const struct backend_ref *ref)
{
	const struct hf_health_target *check =
		hf_health_find_target(ref->deps->health, ref->backend->key);

	return check && check->is_checked_here ? check : NULL;
}

/* What a backend's metric measures; backend_metrics[] describes each value. */
enum quantity {
	UP,
	OTHER_ROLE,
	WEIGHT,
	PENALTIES,
	DISSENT,
	OPEN_FLOWS,
	LISTED_CONNECTIONS,
	UNANSWERED_CONNECTIONS,
	NEW_CONNECTIONS,
	ANSWERED_CONNECTIONS,
	PACKETS,
	BYTES,
	CHECK_MS
};

/* Returns a summary of the backend's penalties: its ejections from single services by passive
 * health checks. */
static struct hf_penalty_summary penalties_of(const struct backend_ref *ref)
{
	const struct hf_plan *plan = hf_planner_plan(ref->deps->planner);

	return hf_passive_penalty_summary(
		ref->deps->passive, &plan->pools[ref->pool - plan->config->pools], ref->backend);
}

/* Returns a backend's value of a metric, or -1 if the metric is absent for it. */
static int64_t measure_backend(const struct backend_ref *ref, enum quantity quantity)
{
	const struct hf_node_metrics_deps *deps = ref->deps;
	const struct hf_agent_state *host = hf_home_updater_agent(deps->home_updater, ref->id);
	const struct hf_answer_rate *stats = &deps->flows->answer_rates.backend[ref->id];
	const struct hf_health_target *check;

	switch (quantity) {
	case UP:
		/* A new backend whose first check has not finished (HF_REASON_ADDED) is not up
		 * yet. */
		return ref->backend->state != HF_USABLE_DOWN &&
		       ref->backend->reason != HF_REASON_ADDED && !penalties_of(ref).is_down;
	case OTHER_ROLE:
		return ref->backend->has_other_role ? 1 : -1;
	case WEIGHT:
		return penalties_of(ref).weight;
	case PENALTIES:
		return penalties_of(ref).count ? (int64_t)penalties_of(ref).count : -1;
	case DISSENT:
		/* Whether this node's own check disagrees with the verdict on which the nodes have
		 * agreed. */
		check = find_own_check(ref);
		return check ? hf_rise_fall_is_up(&check->check) !=
				       hf_verdict_is_up(&ref->backend->verdict)
			     : -1;
	case OPEN_FLOWS:
		return hf_home_updater_count_flows(deps->home_updater, ref->id);
	case LISTED_CONNECTIONS:
		return host->sends_lists ? (int64_t)host->connections : -1;
	case UNANSWERED_CONNECTIONS:
		return deps->flows->sweeper.last.unanswered[ref->id];
	case NEW_CONNECTIONS:
		/* The data plane tracks the answers only of connections with a pin. `stats` adds
		 * the other connections, and an estimate of their answers. */
		return hf_dataplane_backend_connections(deps->dataplane, ref->id).begun +
		       stats->unpinned;
	case ANSWERED_CONNECTIONS:
		return hf_dataplane_backend_connections(deps->dataplane, ref->id).answered +
		       stats->unpinned_answered;
	case PACKETS:
		return hf_dataplane_backend_traffic(deps->dataplane, ref->id).packets;
	case BYTES:
		return hf_dataplane_backend_traffic(deps->dataplane, ref->id).bytes;
	case CHECK_MS:
		check = find_own_check(ref);
		return check && ref->pool->check.type ? check->probe_duration.ms : -1;
	}
	return -1;
}

static const struct backend_metric {
	const char *name;
	enum hf_metric_type type;
	const char *text;
	enum quantity quantity;
} backend_metrics[] = {
	{ "holdfast_backend_up", HF_METRIC_GAUGE,
	  "1 if the nodes agree that the backend is healthy; 0 is bad, unless it is new or has "
	  "holdfast_backend_other_role",
	  UP },
	{ "holdfast_backend_other_role", HF_METRIC_GAUGE,
	  "1 if the backend fails the check as its pool's role expects, which is normal",
	  OTHER_ROLE },
	{ "holdfast_backend_weight", HF_METRIC_GAUGE,
	  "current weight of the backend; 0 if it gets no new flows", WEIGHT },
	{ "holdfast_backend_penalties", HF_METRIC_GAUGE,
	  "services from which passive health has ejected the backend; bad if present", PENALTIES },
	{ "holdfast_backend_dissent", HF_METRIC_GAUGE,
	  "1 (bad) if this node's check of the backend disagrees with the other nodes", DISSENT },
	{ "holdfast_backend_flows", HF_METRIC_GAUGE,
	  "this node's share of the backend's open flows; each of its pools shows the total, so "
	  "sum over nodes but not over pools",
	  OPEN_FLOWS },
	{ "holdfast_backend_listed_connections", HF_METRIC_GAUGE,
	  "open TCP connections as the backend reports them; do not add up nodes",
	  LISTED_CONNECTIONS },
	{ "holdfast_backend_unanswered", HF_METRIC_GAUGE,
	  "connections of the last minute that the backend did not answer; bad if many",
	  UNANSWERED_CONNECTIONS },
	{ "holdfast_backend_connections_total", HF_METRIC_COUNTER,
	  "new TCP connections to the backend, for all its pools together", NEW_CONNECTIONS },
	{ "holdfast_backend_answered_connections_total", HF_METRIC_COUNTER,
	  "new TCP connections that completed their handshake; bad if far fewer than were begun",
	  ANSWERED_CONNECTIONS },
	{ "holdfast_backend_packets_total", HF_METRIC_COUNTER,
	  "packets sent to the backend, for all its pools together", PACKETS },
	{ "holdfast_backend_bytes_total", HF_METRIC_COUNTER,
	  "bytes sent to the backend, without the tunnel's headers", BYTES },
	{ "holdfast_backend_check_seconds", HF_METRIC_GAUGE,
	  "duration of this node's last check of the backend", CHECK_MS },
};

static void put_backend(FILE *out, const struct backend_metric *metric,
			const struct backend_ref *ref)
{
	const int64_t value = measure_backend(ref, metric->quantity);

	if (value == -1)
		return;
	if (metric->quantity == CHECK_MS)
		hf_metric_write_real(out, metric->name, (double)value / 1000, "pool",
				     ref->pool->name, "backend", ref->backend->member.name,
				     (char *)NULL);
	else
		hf_metric_write_value(out, metric->name, value, "pool", ref->pool->name, "backend",
				      ref->backend->member.name, (char *)NULL);
}

static void put_backends(const struct hf_node_metrics_deps *deps,
			 const struct backend_metric *metric, FILE *out)
{
	const struct hf_plan *plan = hf_planner_plan(deps->planner);

	hf_metric_write_header(out, metric->name, metric->type, metric->text);
	for (uint32_t i = 0; i < plan->config->pool_count; i++) {
		const struct hf_plan_pool *pool = &plan->pools[i];

		for (uint32_t j = 0; j < pool->backend_count; j++) {
			const struct hf_backend_status *backend = &pool->backends[j];
			const uint16_t id =
				hf_backends_id(deps->backends, backend->member.identity);

			put_backend(out, metric,
				    &(struct backend_ref){ deps, pool->config, backend, id });
		}
	}
}

static void put_interfaces(const struct hf_interfaces *interfaces, FILE *out)
{
	hf_metric_write_header(out, "holdfast_interface_send_errors_total", HF_METRIC_COUNTER,
			       "packets lost because the driver could not send them from XDP; bad");
	for (uint32_t i = 0; i < interfaces->count; i++)
		hf_metric_write_value(out, "holdfast_interface_send_errors_total",
				      interfaces->losses[i].tx_errors.total, "interface",
				      interfaces->names[i], (char *)NULL);
	hf_metric_write_header(
		out, "holdfast_interface_missed_total", HF_METRIC_COUNTER,
		"packets lost because the interface's receive queues were full; bad");
	for (uint32_t i = 0; i < interfaces->count; i++)
		hf_metric_write_value(out, "holdfast_interface_missed_total",
				      interfaces->losses[i].rx_missed.total, "interface",
				      interfaces->names[i], (char *)NULL);
}

static const struct service_metric {
	const char *name, *text;
	size_t offset; /* offset of the value in struct hf_traffic */
} service_metrics[] = {
	{ "holdfast_service_packets_total", "packets forwarded for the service",
	  offsetof(struct hf_traffic, packets) },
	{ "holdfast_service_bytes_total", "bytes forwarded for the service, without tunnel headers",
	  offsetof(struct hf_traffic, bytes) },
	{ "holdfast_service_flows_total", "new flows of the service",
	  offsetof(struct hf_traffic, flows) },
};

static void put_service(FILE *out, const char *name, uint64_t value, const struct hf_config *config,
			const struct hf_config_service *service)
{
	char vips[HF_ADDRESS_TEXT], ports[HF_PORTS_TEXT], protocol[HF_PROTOCOL_TEXT];

	hf_metric_write_value(out, name, value, "vip", hf_vips_format(&service->vips, vips), "port",
			      hf_ports_format(service->port, service->last_port, ports), "protocol",
			      hf_protocol_format(service->protocol, protocol), "pool",
			      config->pools[service->pool].name, (char *)NULL);
}

static void put_services(const struct hf_pools *pools, const struct hf_dataplane *dataplane,
			 const struct hf_config *config, FILE *out)
{
	for (size_t i = 0; i < sizeof(service_metrics) / sizeof(service_metrics[0]); i++) {
		const struct service_metric *metric = &service_metrics[i];

		hf_metric_write_header(out, metric->name, HF_METRIC_COUNTER, metric->text);
		for (uint32_t s = 0; s < config->service_count; s++) {
			const struct hf_service *entry =
				hf_pools_service_of(pools, &config->services[s]);
			struct hf_traffic sum;

			if (!entry)
				continue;
			sum = hf_dataplane_service_traffic(dataplane, entry->id);
			put_service(out, metric->name,
				    *(const __u64 *)((const char *)&sum + metric->offset), config,
				    &config->services[s]);
		}
	}
}

/* Writes whether routers deliver each service's test packets. A service is left out if that is
 * unknown, or if no test packet has ever arrived, which may be intended. */
static void put_reachability(const struct hf_blackhole_detector *blackhole,
			     const struct hf_config *config, FILE *out)
{
	static const char name[] = "holdfast_service_reachable";

	hf_metric_write_header(out, name, HF_METRIC_GAUGE,
			       "1 if routers deliver the nodes' probes of the service; 0 (bad) if "
			       "they do not; absent if unknown");
	for (uint32_t i = 0; i < config->service_count; i++) {
		const struct hf_watched_service *watched =
			hf_blackhole_find(blackhole, &config->services[i]);

		if (watched &&
		    (watched->reach == HF_REACH_ARRIVES || watched->reach == HF_REACH_LOST))
			put_service(out, name, watched->reach == HF_REACH_ARRIVES, config,
				    &config->services[i]);
	}
}

static void put_pools(const struct hf_plan *plan, FILE *out)
{
	hf_metric_write_header(out, "holdfast_pool_fail_open", HF_METRIC_GAUGE,
			       "1 (bad) if all backends fail their check, or too many at once, so "
			       "all get traffic");
	for (uint32_t i = 0; i < plan->config->pool_count; i++)
		hf_metric_write_value(out, "holdfast_pool_fail_open",
				      plan->pools[i].state != HF_POOL_NORMAL, "pool",
				      plan->pools[i].config->name, (char *)NULL);
}

static void put_primaries(const struct hf_plan *plan, FILE *out)
{
	hf_metric_write_header(
		out, "holdfast_pool_primaries", HF_METRIC_GAUGE,
		"backends that pass as primary in a pool with role: primary; bad unless 1");
	for (uint32_t i = 0; i < plan->config->pool_count; i++) {
		const struct hf_plan_pool *pool = &plan->pools[i];
		uint32_t count = 0;

		if (pool->config->role != HF_CONFIG_ROLE_PRIMARY)
			continue;
		for (uint32_t b = 0; b < pool->backend_count; b++)
			count += hf_backend_is_up(&pool->backends[b]);
		hf_metric_write_value(out, "holdfast_pool_primaries", count, "pool",
				      pool->config->name, (char *)NULL);
	}
}

static void put_discovery(const struct hf_planner *planner, FILE *out)
{
	const struct hf_config *config = hf_planner_plan(planner)->config;
	struct hf_discovery_problem problem;

	hf_metric_write_header(out, "holdfast_pool_discovery_failing", HF_METRIC_GAUGE,
			       "1 (bad) if the pool's file, feed or DNS name fails, so its "
			       "backends may be outdated");
	for (const struct hf_config_pool *pool = config->pools;
	     pool < config->pools + config->pool_count; pool++)
		hf_metric_write_value(
			out, "holdfast_pool_discovery_failing",
			hf_discovery_problem_find(planner, pool - config->pools, &problem), "pool",
			pool->name, (char *)NULL);
}

static void put_health(const struct hf_health *health, uint64_t plans, FILE *out)
{
	const struct hf_health_summary *counters = hf_health_summary(health);

	hf_metric_write(out, "holdfast_checks_total", HF_METRIC_COUNTER,
			"health checks that this node ran", counters->probes);
	hf_metric_write(out, "holdfast_checks_failed_total", HF_METRIC_COUNTER,
			"health checks that failed", counters->failures);
	hf_metric_write(out, "holdfast_checks_unable_total", HF_METRIC_COUNTER,
			"health checks that this node could not start; bad", counters->not_run);
	hf_metric_write(out, "holdfast_checks_overdue", HF_METRIC_GAUGE,
			"backends that this node fails to check at their interval; bad",
			counters->overdue);
	hf_metric_write(out, "holdfast_verdicts_total", HF_METRIC_COUNTER,
			"agreed health results that this node announced to the others",
			counters->verdicts);
	hf_metric_write(out, "holdfast_plans_total", HF_METRIC_COUNTER,
			"updates of the forwarding tables", plans);
}

/* Writes the virtual next hops and VIPs that this node holds, that is, for which it answers ARP or
 * neighbour discovery. */
static void put_held_addresses(const struct hf_l2_election *election, FILE *out)
{
	char text[HF_ADDRESS_TEXT];

	hf_metric_write(out, "holdfast_virtual_next_hops", HF_METRIC_GAUGE,
			"virtual next hops that are configured",
			election->count - election->vip_count);
	hf_metric_write(
		out, "holdfast_virtual_next_hops_held", HF_METRIC_GAUGE,
		"virtual next hops that this node holds; bad if all nodes together hold too few",
		hf_l2_election_count_held(election, false));
	hf_metric_write_header(out, "holdfast_vip_held", HF_METRIC_GAUGE,
			       "1 if this node answers ARP or neighbour discovery for the VIP; bad "
			       "if no node does");
	for (const struct hf_l2_addr *addr = election->addrs;
	     addr < election->addrs + election->count; addr++)
		if (addr->is_vip && addr->ifindex)
			hf_metric_write_value(out, "holdfast_vip_held", addr->is_held, "vip",
					      hf_address_format(&addr->address, text),
					      (char *)NULL);
}

/* On a node without BGP, writes a metric that marks the metrics port of lbbgp (the BGP daemon) as
 * unused. Scrape configurations often list that port for all nodes, and its failed scrapes are then
 * no fault. */
static void put_unused_port(const struct hf_config *config, FILE *out)
{
	static const char name[] = "holdfast_unused_metrics_port";

	hf_metric_write_header(out, name, HF_METRIC_GAUGE,
			       "1 on a node without BGP, so that alerts ignore the port of lbbgp");
	if (!config->bgp.local_as)
		hf_metric_write_value(out, name, 1, "port",
				      HF_FORMAT("%u", config->metrics.port + HF_METRICS_LBBGP),
				      (char *)NULL);
}

static void put_all(void *context, FILE *out)
{
	struct hf_node_metrics *metrics = context;
	const struct hf_node_metrics_deps *deps = &metrics->deps;
	uint64_t config_age_s = (hf_now().ms - deps->reload->applied_at.ms) / 1000;

	hf_metric_write_header(out, "holdfast_lbnode_info", HF_METRIC_GAUGE, "always 1");
	hf_metric_write_value(out, "holdfast_lbnode_info", 1, "node",
			      deps->lbnode->config->node.name, "version", HF_VERSION, (char *)NULL);
	hf_metric_write_reload_refused(out, deps->reload->error[0]);
	hf_metric_write_header(out, "holdfast_config_taken_timestamp_seconds", HF_METRIC_GAUGE,
			       "when the current configuration was loaded, since 1970");
	hf_metric_write_real(out, "holdfast_config_taken_timestamp_seconds",
			     (double)(time(NULL) - config_age_s), (char *)NULL);
	hf_metric_write(out, "holdfast_lbnode_draining", HF_METRIC_GAUGE,
			"1 if this node is drained (`lbctl drain node`)",
			deps->readiness->draining);
	hf_metric_write(out, "holdfast_lbnode_sharing", HF_METRIC_GAUGE,
			"1 if lbnode is connected to syncd; 0 is bad", deps->sync->connected);
	hf_metric_write(out, "holdfast_lbnode_ready", HF_METRIC_GAUGE,
			"1 if this node can serve; 0 is bad, and `lbctl status` says why",
			!hf_readiness_not_ready_reason(deps->readiness));
	hf_metric_write(out, "holdfast_unresolved_next_hops", HF_METRIC_GAUGE,
			"routers or backends that do not answer this node's ARP; bad above 0",
			hf_forwarding_count_unresolved(deps->forwarding));
	put_held_addresses(deps->l2_election, out);
	put_interfaces(deps->interfaces, out);
	put_flows(deps->flows, out);
	put_counters(deps->dataplane, out);
	put_services(hf_forwarding_pools(deps->forwarding), deps->dataplane,
		     hf_planner_plan(deps->planner)->config, out);
	put_reachability(deps->blackhole, hf_planner_plan(deps->planner)->config, out);
	put_pools(hf_planner_plan(deps->planner), out);
	put_primaries(hf_planner_plan(deps->planner), out);
	put_discovery(deps->planner, out);
	for (size_t i = 0; i < sizeof(backend_metrics) / sizeof(backend_metrics[0]); i++)
		put_backends(deps, &backend_metrics[i], out);
	hf_balance_metrics_write(out, deps->balancer, hf_planner_plan(deps->planner));
	put_health(deps->health, hf_planner_generation(deps->planner), out);
	put_unused_port(deps->lbnode->config, out);
	hf_status_export_write(&metrics->status, out);
}

void hf_node_metrics_start(struct hf_node_metrics *metrics, const struct hf_node_metrics_deps *deps)
{
	metrics->deps = *deps;
	hf_status_export_start(&metrics->status, deps->lbnode);
	hf_metrics_start(&metrics->server, deps->lbnode->loop, &deps->lbnode->config->metrics,
			 HF_METRICS_LBNODE, put_all, metrics);
}

void hf_node_metrics_stop(struct hf_node_metrics *metrics)
{
	hf_metrics_stop(&metrics->server);
	hf_status_export_stop(&metrics->status);
}
