// SPDX-License-Identifier: BSD-2-Clause
/*
 * Distinguishes a service that is down from one that is only being scanned or flooded. Both have
 * clients whose handshakes never complete, which makes the service suspect. This node then probes
 * it: it opens test TCP connections to the VIP on the service's backends, and stores the best
 * result. If even these fail, and the backends confirm that clients would fare no better, the
 * service is down.
 *
 * on_probe_timer() drives everything, and probes one service at a time. core/service_probe_policy.h
 * decides which services are suspect, and when a probe is due.
 */
#include "lbnode/control/service_probes.h"

#include <netinet/in.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>

#include "lbnode/flows/flows.h"
#include "lbnode/forwarding/forwarding.h"
#include "lbnode/health/runner.h"
#include "lbnode/passive/passive.h"
#include "lbnode/plan/core/backends.h"
#include "lbnode/plan/core/plan.h"
#include "lbnode/plan/planner.h"
#include "lbnode/reach/vip_probes.h"
#include "lib/base/step.h"

#define IDLE_MS	   1000
#define POLL_MS	   100
#define TIMEOUT_MS 2500 /* long enough for one retransmission of a lost SYN */

/* Acquires or releases the probe tunnel: the BPF programs that steer a test connection to its
 * backend. They see all packets of this machine, so they are attached only while needed. */
static void set_tunnel_needed(struct hf_service_probes *probes, bool is_needed)
{
	if (is_needed && !probes->holds_tunnel)
		hf_probe_paths_acquire_tunnel(&probes->deps.check_runner->paths);
	else if (!is_needed && probes->holds_tunnel)
		hf_probe_paths_release_tunnel(&probes->deps.check_runner->paths);
	probes->holds_tunnel = is_needed;
}

/* Connects to the pool's backends that have a weight: to the backend on this machine if
 * `on_this_machine` is set, and otherwise to all others. */
static void open_connections(struct hf_service_probes *probes, const struct hf_plan_pool *pool,
			     bool on_this_machine)
{
	const struct hf_forwarding *forwarding = probes->deps.forwarding;

	for (uint32_t i = 0;
	     i < pool->backend_count && probes->open_count < HF_AUTOMATIC_CONNECTIONS_MAX; i++) {
		const struct hf_backend_status *backend = &pool->backends[i];

		if (!backend->weight ||
		    hf_forwarding_is_own_backend(
			    forwarding,
			    hf_forwarding_backend_id(forwarding, backend->member.identity)) !=
			    on_this_machine)
			continue;
		/* Each open connection needs its own index in the probe tunnel. The first
		 * HF_MANUAL_CONNECTIONS_MAX indexes belong to `lbctl probe`. */
		probes->connection[probes->open_count] = hf_test_connection_open(
			probes->deps.check_runner, HF_MANUAL_CONNECTIONS_MAX + probes->open_count,
			&backend->member, &probes->target, false);
		probes->identity[probes->open_count++] = backend->member.identity;
	}
}

static void probe_service(struct hf_service_probes *probes, const struct hf_plan *plan,
			  const struct hf_config_service *service, uint32_t id)
{
	const struct hf_plan_pool *pool = &plan->pools[service->pool];

	set_tunnel_needed(probes, true);
	probes->target = (struct hf_probe_destination){ .address = service->vips.address,
							.port = service->port,
							.protocol = IPPROTO_TCP };
	snprintf(probes->pool, sizeof(probes->pool), "%s", pool->config->name);
	probes->service_id = id;
	probes->unanswered_since = probes->deps.flows->arrivals[id].unanswered_since;
	probes->deadline = HF_MS(hf_now().ms + TIMEOUT_MS);
	open_connections(probes, pool, false);
	/* Probe the backend on this machine only if there is no other one: a local connection
	 * passes other firewall rules than clients' connections do. */
	if (!probes->open_count)
		open_connections(probes, pool, true);
}

/* Starts to probe the next suspect service that is due, in round-robin order. Keeps the probe
 * tunnel while any service is suspect. */
static void probe_next_service(struct hf_service_probes *probes)
{
	const struct hf_plan *plan = hf_planner_plan(probes->deps.planner);
	const uint32_t service_count = plan->config->service_count;
	bool has_suspect = false;

	for (uint32_t i = 0; i < service_count && !probes->open_count; i++) {
		const struct hf_config_service *service =
			&plan->config->services[probes->next_service++ % service_count];
		const struct hf_service *entry =
			hf_pools_service_of(hf_forwarding_pools(probes->deps.forwarding), service);
		const struct hf_arrival_history *activity =
			entry ? &probes->deps.flows->arrivals[entry->id] : NULL;

		if (!activity || !hf_service_is_suspect(service, activity))
			continue;
		has_suspect = true;
		if (hf_service_probe_is_due(&probes->last_result[entry->id], activity, hf_now()))
			probe_service(probes, plan, service, entry->id);
	}
	set_tunnel_needed(probes, has_suspect);
}

static void close_connections(struct hf_service_probes *probes)
{
	while (probes->open_count)
		hf_test_connection_close(&probes->connection[--probes->open_count]);
}

/* Returns the probed pool in the current plan, or NULL if a reload has removed it. */
static const struct hf_plan_pool *find_pool(const struct hf_service_probes *probes)
{
	const struct hf_plan *plan = hf_planner_plan(probes->deps.planner);

	for (uint32_t i = 0; i < plan->config->pool_count; i++)
		if (strcmp(plan->pools[i].config->name, probes->pool) == 0)
			return &plan->pools[i];
	return NULL;
}

/* Whether each backend at which a connection has failed confirms that clients fail, too. */
static bool are_failures_confirmed(struct hf_service_probes *probes)
{
	const struct hf_plan_pool *pool = find_pool(probes);
	uint32_t confirmed = 0;

	if (!pool)
		return false;
	hf_passive_select_pool(probes->deps.passive, pool);
	for (uint32_t i = 0; i < probes->open_count; i++) {
		struct hf_test_connection *conn = &probes->connection[i];
		const struct hf_backend_status *b = pool->backends, *end = b + pool->backend_count;

		while (b < end && b->member.identity != probes->identity[i])
			b++;
		confirmed += hf_test_connection_poll(conn) == HF_CONNECT_NOT_SENT ||
			     (b < end && hf_test_connection_is_confirmed(conn, probes->deps.passive,
									 pool, b, &probes->target));
	}
	return confirmed == probes->open_count;
}

/* Polls the open connections. Stores the best result once a backend has answered, all connections
 * have failed with a confirmation, or the time is up. */
static void poll_connections(struct hf_service_probes *probes)
{
	enum hf_connect_result best = HF_CONNECT_NOT_SENT;
	bool is_pending = false, is_unconfirmed;

	for (uint32_t i = 0; i < probes->open_count; i++) {
		const enum hf_connect_result result =
			hf_test_connection_poll(&probes->connection[i]);

		/* The results are ordered from worst to best. */
		best = MAX(best, result);
		is_pending |= result == HF_CONNECT_NO_ANSWER;
	}
	is_unconfirmed = best != HF_CONNECT_ANSWERED && !are_failures_confirmed(probes);
	if (best != HF_CONNECT_ANSWERED && (is_pending || is_unconfirmed) &&
	    hf_now().ms < probes->deadline.ms)
		return;
	probes->last_result[probes->service_id] =
		(struct hf_service_probe_result){ best, hf_now(), probes->unanswered_since,
						  is_unconfirmed };
	close_connections(probes);
}

static void on_probe_timer(uv_timer_t *timer)
{
	HF_TIMED_STEP("probing services that answer no client");
	struct hf_service_probes *probes = timer->data;

	if (probes->open_count)
		poll_connections(probes);
	if (!probes->open_count)
		probe_next_service(probes);
	uv_timer_start(timer, on_probe_timer, probes->open_count ? POLL_MS : IDLE_MS, 0);
}

const char *hf_service_probes_result_name(const struct hf_service_probes *probes, uint32_t id)
{
	const struct hf_service_probe_result *last = &probes->last_result[id];

	if (!hf_service_probe_is_current(last, &probes->deps.flows->arrivals[id]))
		return "";
	return last->is_unconfirmed ? "unconfirmed" : hf_connect_result_name(last->result);
}

void hf_service_probes_start(struct hf_service_probes *probes, uv_loop_t *loop,
			     const struct hf_service_probes_deps *deps)
{
	probes->deps = *deps;
	uv_timer_init(loop, &probes->timer);
	probes->timer.data = probes;
	uv_timer_start(&probes->timer, on_probe_timer, IDLE_MS, 0);
}

void hf_service_probes_stop(struct hf_service_probes *probes)
{
	close_connections(probes);
	uv_close((uv_handle_t *)&probes->timer, NULL);
}
