// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/control/probing.h"

#include <net/if.h>
#include <string.h>

#include "lbnode/control/answer.h"
#include "lbnode/control/naming.h"
#include "lbnode/control/scratch.h"
#include "lbnode/forwarding/forwarding.h"
#include "lbnode/health/setup.h"
#include "lbnode/plan/planner.h"
#include "lbnode/reach/vip_probes.h"

#define SESSION_MS 10000
#define PROBES	   16 /* to each router */

static void close_sockets(struct hf_probing *g)
{
	while (g->count)
		hf_tunnel_probe_close(&g->backend[--g->count].probe);
}

static void on_session_end(uv_timer_t *timer)
{
	struct hf_probing *g = timer->data;

	close_sockets(g);
	g->session = 0;
	hf_health_setup_release_tunnel(g->needs.checks);
}

static void connect_backends(struct hf_probing *g, const struct hf_plan_pool *pool, uint32_t from,
			     const struct hf_probe_goal *goal)
{
	for (uint32_t i = from; i < pool->backend_count && g->count < HF_MANUAL_PROBES; i++) {
		const struct hf_pool_member *member = &pool->backends[i].member;

		g->backend[g->count] = (struct hf_probing_backend){
			member->identity,
			hf_tunnel_probe_open(g->needs.checks, g->count, member, goal),
		};
		g->count++;
	}
}

static void begin_session(struct hf_probing *g, const Holdfast__ProbeAsk *ask,
			  const struct hf_plan_pool *pool, const struct hf_probe_goal *goal)
{
	struct hf_vip_probes *v = g->needs.vip_probes;
	const uint32_t routers = hf_vip_probes_routers(v, goal->address.family)->count;
	struct hf_vip_probe payload = { .sender = ask->sender,
					.session = ask->session,
					.kind = HF_VIP_PROBE_MANUAL };

	close_sockets(g);
	if (!g->session)
		hf_health_setup_acquire_tunnel(g->needs.checks);
	g->session = ask->session;
	g->routers_sent = 0;
	if (!ask->from)
		hf_vip_probes_send_controls(v, goal->address.family, goal->protocol);
	for (uint32_t i = 0; !ask->from && i < PROBES * routers; i++) {
		payload.router = i % routers;
		g->routers_sent |= (uint32_t)hf_vip_probes_send(v, goal, &payload)
				   << payload.router;
	}
	connect_backends(g, pool, ask->from, goal);
	uv_timer_start(&g->end, on_session_end, SESSION_MS, 0);
}

static void fill_routers(const struct hf_probing *g, const struct hf_probe_goal *goal,
			 Holdfast__Probed *to)
{
	const struct hf_probed_routers *all =
		hf_vip_probes_routers(g->needs.vip_probes, goal->address.family);

	for (uint32_t i = 0; i < all->count; i++) {
		Holdfast__ProbedRouter *out = HF_APPEND(to, routers, HF_NEW(probed_router));

		out->address = HF_TEXT_BY(hf_address_format, &all->route[i].via);
		out->interface =
			if_indextoname(all->route[i].ifindex, hf_scratch(IF_NAMESIZE)) ?: "";
		out->sent = g->routers_sent >> i & 1 ? PROBES : 0;
		out->control = hf_vip_probes_pass(all, i, goal->protocol);
	}
}

static void fill_probe_arrivals(const struct hf_probing *g, Holdfast__Probed *to)
{
	const struct hf_vip_probe *all = g->needs.vip_probes->by_hand.probe;

	for (const struct hf_vip_probe *probe = all; probe < all + HF_PROBES_BY_HAND; probe++) {
		Holdfast__ProbeArrival *out;

		if (probe->session != g->session)
			continue;
		out = HF_APPEND(to, arrivals, HF_NEW(probe_arrival));
		out->sender = probe->sender;
		out->router = probe->router;
	}
}

static void fill_result(struct hf_probing_backend *b, Holdfast__ProbedBackend *to)
{
	const enum hf_connect_result result = hf_tunnel_probe_poll(&b->probe);

	to->result = (char *)hf_connect_result_name(result);
	if (result == HF_CONNECT_NOT_SENT)
		to->error = strerror(b->probe.error);
}

/* False: the pool has changed since the session began. */
static bool fill_probed_backends(struct hf_probing *g, const struct hf_plan_pool *pool,
				 uint32_t from, Holdfast__Probed *to)
{
	const struct hf_forwarding *f = g->needs.forwarding;

	for (uint32_t i = 0; i < g->count; i++) {
		Holdfast__ProbedBackend *out = HF_NEW(probed_backend);
		const struct hf_usable *backend;

		if ((uint64_t)from + i >= pool->backend_count)
			return false;
		backend = &pool->backends[from + i];
		if (backend->member.identity != g->backend[i].identity)
			return false;
		out->name = (char *)backend->member.name;
		out->address = HF_TEXT_BY(hf_address_format, &backend->member.address);
		out->state = (char *)hf_usable_state_name(backend->state);
		out->is_own = hf_forwarding_is_own(
			f, hf_backends_id(f->backends, backend->member.identity));
		fill_result(&g->backend[i], HF_APPEND(to, backends, out));
	}
	to->next = from + g->count < pool->backend_count ? from + g->count : 0;
	return true;
}

/* The service of the configuration that gets the goal's packets; NULL: there is none. */
static const struct hf_config_service *find_goal(const struct hf_probing_needs *n,
						 const struct hf_probe_goal *goal)
{
	const struct hf_config *config = hf_planner_plan(n->planner)->config;
	const struct hf_pools *pools = n->forwarding->pools;
	const struct hf_service *cell =
		hf_find_service(pools, &goal->address, goal->port, goal->protocol);

	for (uint32_t i = 0; cell && i < config->service_count; i++) {
		const struct hf_service *known = hf_pools_service_of(pools, &config->services[i]);

		if (known && known->id == cell->id)
			return &config->services[i];
	}
	return NULL;
}

/* Returns an error, or "". */
static const char *run_probe_ask(struct hf_probing *g, const Holdfast__ProbeAsk *ask,
				 Holdfast__Probed *to)
{
	struct hf_probe_goal goal = { .address.family = ask->vip.len == 4 ? 4 : 6,
				      .port = ask->port,
				      .protocol = ask->protocol };
	const struct hf_config_service *service;
	const struct hf_watched *watched;
	const struct hf_plan_pool *pool;

	if (ask->vip.len != hf_address_length(goal.address.family) || !ask->session || !ask->port ||
	    ask->port > UINT16_MAX ||
	    (ask->protocol != IPPROTO_TCP && ask->protocol != IPPROTO_UDP))
		return "a probe needs a session, a VIP, and a port of TCP or UDP";
	memcpy(goal.address.word, ask->vip.data, ask->vip.len);
	service = find_goal(&g->needs, &goal);
	if (!service)
		return "its configuration has no such service";
	pool = &hf_planner_plan(g->needs.planner)->pools[service->pool];
	if (ask->begin)
		begin_session(g, ask, pool, &goal);
	if (ask->session != g->session)
		return "another `lbctl probe` has begun meanwhile";
	watched = hf_silence_find(&g->needs.vip_probes->silence, service);
	to->filtered = watched && watched->is_filtered;
	to->pool = (char *)pool->config->name;
	fill_routers(g, &goal, to);
	fill_probe_arrivals(g, to);
	if (fill_probed_backends(g, pool, ask->from, to))
		return "";
	to->n_backends = 0;
	return "the pool has changed meanwhile";
}

bool hf_probing_answer(struct hf_probing *g, const Holdfast__ProbeAsk *ask,
		       struct hf_connection *to)
{
	Holdfast__Probed body = HOLDFAST__PROBED__INIT;

	body.error = (char *)run_probe_ask(g, ask, &body);
	return hf_connection_send(to, HF_ANSWER(PROBED, probed, &body)) == 0;
}

void hf_probing_start(struct hf_probing *g, uv_loop_t *loop, const struct hf_probing_needs *needs)
{
	g->needs = *needs;
	uv_timer_init(loop, &g->end);
	g->end.data = g;
}

void hf_probing_stop(struct hf_probing *g)
{
	close_sockets(g);
	uv_close((uv_handle_t *)&g->end, NULL);
}
