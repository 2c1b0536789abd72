// SPDX-License-Identifier: BSD-2-Clause
/*
 * Answers `lbctl probe`, which tests both halves of a service's path on demand:
 *
 * - From the routers to the nodes. Each node sends VIP probes (test packets for the service) to its
 *   routers, which should deliver them to some node. Each node reports the probes that it has
 *   received, and lbctl matches them with those that were sent.
 * - From a node to the backends. The node opens a test TCP connection to the VIP on each backend,
 *   through that backend's tunnel (test_connection.h).
 *
 * lbctl begins a session, and then polls for the results. A large pool is tested in pages, and the
 * request's `from` is the index of the page's first backend.
 */
#include "lbnode/control/manual_probe.h"

#include <net/if.h>
#include <string.h>

#include "lbnode/control/answer.h"
#include "lbnode/control/display_names.h"
#include "lbnode/control/scratch.h"
#include "lbnode/forwarding/forwarding.h"
#include "lbnode/health/runner.h"
#include "lbnode/passive/passive.h"
#include "lbnode/plan/planner.h"
#include "lbnode/reach/vip_probes.h"

#define SESSION_TIMEOUT_MS 10000
#define PROBES_PER_ROUTER  16

static void close_connections(struct hf_manual_probe *manual)
{
	while (manual->backend_count)
		hf_test_connection_close(&manual->backend[--manual->backend_count].connection);
}

static void on_session_timeout(uv_timer_t *timer)
{
	struct hf_manual_probe *manual = timer->data;

	close_connections(manual);
	manual->session_id = 0;
	hf_probe_paths_release_tunnel(&manual->deps.check_runner->paths);
}

/* Starts a test connection to each of the pool's backends from index `request->from` on, at most
 * HF_MANUAL_CONNECTIONS_MAX. */
static void connect_backends(struct hf_manual_probe *manual, const struct hf_plan_pool *pool,
			     const Holdfast__ProbeAsk *request,
			     const struct hf_probe_destination *target)
{
	for (uint32_t i = request->from;
	     i < pool->backend_count && manual->backend_count < HF_MANUAL_CONNECTIONS_MAX; i++) {
		const struct hf_pool_member *member = &pool->backends[i].member;

		manual->backend[manual->backend_count] = (struct hf_manual_probe_backend){
			member->identity,
			hf_test_connection_open(manual->deps.check_runner, manual->backend_count,
						member, target, request->knock),
		};
		manual->backend_count++;
	}
}

static void begin_session(struct hf_manual_probe *manual, const Holdfast__ProbeAsk *request,
			  const struct hf_plan_pool *pool,
			  const struct hf_probe_destination *target)
{
	struct hf_vip_probes *vip_probes = manual->deps.vip_probes;
	const uint32_t router_count =
		hf_vip_probes_routers(vip_probes, target->address.family)->count;
	struct hf_vip_probe payload = { .sender = request->sender,
					.session = request->session,
					.kind = HF_VIP_PROBE_MANUAL };

	close_connections(manual);
	/* Attach the BPF programs that steer test connections. They stay until the session times
	 * out. */
	if (!manual->session_id)
		hf_probe_paths_acquire_tunnel(&manual->deps.check_runner->paths);
	manual->session_id = request->session;
	manual->probed_router_mask = 0;
	/* Routers are probed with the first page only. A control probe is addressed to this node
	 * itself, and shows whether the router delivers probes at all. */
	if (!request->from)
		hf_vip_probes_send_controls(vip_probes, target->address.family, target->protocol);
	for (uint32_t i = 0; !request->from && i < PROBES_PER_ROUTER * router_count; i++) {
		payload.router = i % router_count;
		/* Set the router's bit if the probe could be sent. */
		manual->probed_router_mask |=
			(uint32_t)hf_vip_probes_send(vip_probes, target, &payload)
			<< payload.router;
	}
	connect_backends(manual, pool, request, target);
	uv_timer_start(&manual->session_timer, on_session_timeout, SESSION_TIMEOUT_MS, 0);
}

static void fill_routers(const struct hf_manual_probe *manual,
			 const struct hf_probe_destination *target, Holdfast__Probed *to)
{
	const struct hf_probed_routers *probed =
		hf_vip_probes_routers(manual->deps.vip_probes, target->address.family);

	for (uint32_t i = 0; i < probed->count; i++) {
		Holdfast__ProbedRouter *out = HF_APPEND(to, routers, HF_NEW(probed_router));

		out->address = HF_TEXT_BY(hf_address_format, &probed->route[i].via);
		out->interface =
			if_indextoname(probed->route[i].ifindex, hf_scratch(IF_NAMESIZE)) ?: "";
		out->sent = manual->probed_router_mask >> i & 1 ? PROBES_PER_ROUTER : 0;
		out->control = hf_vip_probes_router_delivers(probed, i, target->protocol);
	}
}

/* Lists the session's VIP probes that have reached this node, from any sender. */
static void fill_probe_arrivals(const struct hf_manual_probe *manual, Holdfast__Probed *to)
{
	const struct hf_vip_probe *received = manual->deps.vip_probes->manual.probe;

	for (const struct hf_vip_probe *probe = received; probe < received + HF_MANUAL_PROBES_MAX;
	     probe++) {
		Holdfast__ProbeArrival *out;

		if (probe->session != manual->session_id)
			continue;
		out = HF_APPEND(to, arrivals, HF_NEW(probe_arrival));
		out->sender = probe->sender;
		out->router = probe->router;
	}
}

static void fill_result(struct hf_manual_probe_backend *backend, Holdfast__ProbedBackend *to)
{
	const enum hf_connect_result result = hf_test_connection_poll(&backend->connection);

	to->result = (char *)hf_connect_result_name(result);
	if (result == HF_CONNECT_NOT_SENT)
		to->error = strerror(backend->connection.error);
}

/* Whether the backend is another node that lacks the VIP, or may lack the mapping to its own port.
 * A node sets up both when it loads the configuration that has the service. */
static bool needs_config(const struct hf_passive *passive, const struct hf_backend_status *backend,
			 const struct hf_probe_destination *target)
{
	const struct hf_report_key key = { target->address, target->port, IPPROTO_TCP };
	const struct hf_evidence e = hf_passive_evidence(passive, backend);
	const struct hf_service_report *s = hf_report_find(e.report, &key);

	return hf_evidence_is_other_node(&e) &&
	       (backend->member.port ||
		(s && s->facts & (HF_VIP_NOT_LOCAL | HF_VIP_NOT_IN_OPTIONS)));
}

/* Fills in the backends' results. Returns false if the pool has changed since the session began. */
static bool fill_probed_backends(struct hf_manual_probe *manual, const struct hf_plan_pool *pool,
				 uint32_t from, const struct hf_probe_destination *target,
				 Holdfast__Probed *to)
{
	const struct hf_forwarding *forwarding = manual->deps.forwarding;

	hf_passive_select_pool(manual->deps.passive, pool);
	for (uint32_t i = 0; i < manual->backend_count; i++) {
		Holdfast__ProbedBackend *out = HF_NEW(probed_backend);
		const struct hf_backend_status *backend;

		if ((uint64_t)from + i >= pool->backend_count)
			return false;
		backend = &pool->backends[from + i];
		if (backend->member.identity != manual->backend[i].identity)
			return false;
		out->name = (char *)backend->member.name;
		out->address = HF_TEXT_BY(hf_address_format, &backend->member.address);
		out->state = (char *)hf_usable_state_name(backend->state);
		out->is_own = hf_forwarding_is_own_backend(
			forwarding, hf_forwarding_backend_id(forwarding, backend->member.identity));
		fill_result(&manual->backend[i], HF_APPEND(to, backends, out));
		out->needs_config = needs_config(manual->deps.passive, backend, target);
		out->is_confirmed = target->protocol == IPPROTO_TCP &&
				    hf_test_connection_is_confirmed(&manual->backend[i].connection,
								    manual->deps.passive, pool,
								    backend, target);
	}
	to->next = from + manual->backend_count < pool->backend_count ? from + manual->backend_count
								      : 0;
	return true;
}

/* Returns the configured service that receives packets for the target's address and port, or
 * NULL. */
static const struct hf_config_service *
find_target_service(const struct hf_manual_probe_deps *deps,
		    const struct hf_probe_destination *target)
{
	const struct hf_config *config = hf_planner_plan(deps->planner)->config;
	const struct hf_pools *pools = hf_forwarding_pools(deps->forwarding);
	const struct hf_service *entry =
		hf_find_service(pools, &target->address, target->port, target->protocol);

	for (uint32_t i = 0; entry && i < config->service_count; i++) {
		const struct hf_service *known = hf_pools_service_of(pools, &config->services[i]);

		if (known && known->id == entry->id)
			return &config->services[i];
	}
	return NULL;
}

/* Begins a session if requested, and fills in the results so far. Returns an error message, or
 * "". */
static const char *run_request(struct hf_manual_probe *manual, const Holdfast__ProbeAsk *request,
			       Holdfast__Probed *to)
{
	struct hf_probe_destination target = { .address.family = request->vip.len == 4 ? 4 : 6,
					       .port = request->port,
					       .protocol = request->protocol };
	const struct hf_config_service *service;
	const struct hf_watched_service *watched;
	const struct hf_plan_pool *pool;

	if (request->vip.len != hf_address_length(target.address.family) || !request->session ||
	    !request->port || request->port > UINT16_MAX ||
	    (request->protocol != IPPROTO_TCP && request->protocol != IPPROTO_UDP))
		return "a probe needs a session, a VIP, and a port of TCP or UDP";
	memcpy(target.address.word, request->vip.data, request->vip.len);
	service = find_target_service(&manual->deps, &target);
	if (!service)
		return "its configuration has no such service";
	pool = &hf_planner_plan(manual->deps.planner)->pools[service->pool];
	if (request->begin)
		begin_session(manual, request, pool, &target);
	if (request->session != manual->session_id)
		return "another `lbctl probe` has begun meanwhile";
	/* The node also sends VIP probes periodically. These may have shown that a filter drops
	 * probes, although clients' packets arrive. */
	watched = hf_blackhole_find(&manual->deps.vip_probes->detector, service);
	to->filtered = watched && watched->is_filtered;
	to->pool = (char *)pool->config->name;
	fill_routers(manual, &target, to);
	fill_probe_arrivals(manual, to);
	if (fill_probed_backends(manual, pool, request->from, &target, to))
		return "";
	to->n_backends = 0;
	return "the pool has changed meanwhile";
}

bool hf_manual_probe_answer(struct hf_manual_probe *manual, const Holdfast__ProbeAsk *request,
			    struct hf_connection *to)
{
	Holdfast__Probed body = HOLDFAST__PROBED__INIT;

	body.error = (char *)run_request(manual, request, &body);
	return hf_connection_send(to, HF_ANSWER(PROBED, probed, &body)) == 0;
}

void hf_manual_probe_init(struct hf_manual_probe *manual, uv_loop_t *loop,
			  const struct hf_manual_probe_deps *deps)
{
	manual->deps = *deps;
	uv_timer_init(loop, &manual->session_timer);
	manual->session_timer.data = manual;
}

void hf_manual_probe_stop(struct hf_manual_probe *manual)
{
	close_connections(manual);
	uv_close((uv_handle_t *)&manual->session_timer, NULL);
}
