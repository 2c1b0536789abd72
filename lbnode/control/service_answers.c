// SPDX-License-Identifier: BSD-2-Clause
/* Builds the reply to `lbctl services`, one page at a time. Each row is a ServiceState, whose
 * fields proto/control.proto describes. It has the service's pool, its traffic, and the results of
 * its VIP probes. These are test packets for the VIP, which nodes send to their routers to see
 * whether the routers deliver them to a node. */
#include "lbnode/control/service_answers.h"

#include "lbnode/control/scratch.h"
#include "lbnode/control/service_probes.h"
#include "lbnode/flows/flows.h"
#include "lbnode/forwarding/forwarding.h"
#include "lbnode/plan/core/plan.h"
#include "lbnode/passive/passive.h"
#include "lbnode/plan/planner.h"
#include "lbnode/reach/vip_probes.h"
#include "lib/base/time.h"

#define PAGE_ENTRIES 100 /* services in a reply */

/* Fills in when clients' packets last arrived, and whether the service answers them. The counters
 * are updated in intervals: `last_two` covers the last two intervals, and `last_busy` is the value
 * that `last_two` had when packets last arrived. */
static void fill_client_activity(const struct hf_arrival_history *arrival,
				 Holdfast__ServiceState *to)
{
	to->quiet_ms = arrival->last_packet_at.ms ? hf_now().ms - arrival->last_packet_at.ms : 0;
	to->packets_before = arrival->last_busy.packets;
	to->has_answered = hf_arrivals_has_answered(arrival);
	to->begun_before = arrival->last_busy.connections.begun;
	to->ended_before = arrival->last_busy.connections.ended;
	to->busy_ms = arrival->last_busy.packets
			      ? arrival->last_packet_at.ms - arrival->busy_since.ms
			      : 0;
	to->flows_lately = arrival->last_two.flows;
	to->answered = arrival->last_two.connections.answered;
	/* The connections that have begun since one was last answered. */
	to->silent = arrival->unanswered;
	to->silent_ms = arrival->unanswered ? hf_now().ms - arrival->unanswered_since.ms : 0;
}

static void fill_lockout(const struct hf_flows *flows, uint16_t id, Holdfast__ServiceState *to)
{
	const struct hf_lockout *lockout = &flows->lockouts[id];

	to->lockout_ms = hf_lockout_duration(lockout, &flows->arrivals[id], hf_now()).ms;
	to->sudden_lockout = to->lockout_ms && hf_lockout_was_sudden(lockout, &flows->arrivals[id]);
}

/* Fills in the results of the service's VIP probes, if it is probed. */
static void fill_vip_probes(struct hf_vip_probes *probes, const struct hf_config_service *service,
			    Holdfast__ServiceState *to)
{
	const struct hf_watched_service *watched = hf_blackhole_find(&probes->detector, service);
	const struct hf_route *worst;

	if (!watched)
		return;
	/* Routers spread the probes over the nodes, so each node expects its usual share.
	 * `router_missed` counts the expected probes that have not come through the worst
	 * router. */
	worst = hf_vip_probes_worst_router(probes, watched, &to->router_missed);
	if (worst)
		to->worst_router = HF_TEXT_BY(hf_address_format, &worst->via);
	to->probes = (char *)hf_reach_name(watched->reach);
	to->probes_arrived = watched->arrived_count;
	to->why_unknown = (char *)watched->unknown_reason;
	/* The expected probes that have reached only other nodes, through any router. */
	to->passed_over = hf_hit_rate_missed_hits(&watched->hit_rate);
	/* The values from HF_REACH_LOST on mean that no probe arrives at any node. */
	to->lost_ms = watched->reach >= HF_REACH_LOST ? hf_now().ms - watched->lost_at.ms : 0;
}

static void fill_service_traffic(const struct hf_service_answers_deps *deps,
				 const struct hf_config_service *service,
				 Holdfast__ServiceState *to)
{
	const struct hf_service *entry =
		hf_pools_service_of(hf_forwarding_pools(deps->forwarding), service);
	struct hf_traffic sum = { 0 };

	/* `entry` is the service's entry in the data plane, or NULL if it has none yet. */
	if (entry) {
		sum = hf_dataplane_service_traffic(deps->dataplane, entry->id);
		fill_client_activity(&deps->flows->arrivals[entry->id], to);
		fill_lockout(deps->flows, entry->id, to);
		to->backend_probe =
			(char *)hf_service_probes_result_name(deps->service_probes, entry->id);
	}
	to->packets = sum.packets;
	to->bytes = sum.bytes;
	to->flows = sum.flows;
}

/* Fills in the plan's i-th service. */
static void fill_service(const struct hf_service_answers_deps *deps, uint32_t i,
			 Holdfast__ServiceState *to)
{
	const struct hf_plan *plan = hf_planner_plan(deps->planner);
	const struct hf_config_service *service = &plan->config->services[i];
	const struct hf_plan_pool *pool = &plan->pools[service->pool];

	to->address = HF_TEXT_BY(hf_vips_format, &service->vips);
	to->port = service->port;
	if (service->port && service->last_port != service->port)
		to->last_port = service->last_port;
	to->protocol = (char *)hf_protocol_format(service->protocol, hf_scratch(HF_PROTOCOL_TEXT));
	to->pool = (char *)pool->config->name;
	to->pool_state = (char *)hf_pool_state_name(pool->state);
	to->total = pool->backend_count;
	for (uint32_t b = 0; b < to->total; b++)
		to->usable += hf_passive_serves(deps->passive, &pool->backends[b], service);
	fill_service_traffic(deps, service, to);
	fill_vip_probes(deps->vip_probes, service, to);
}

bool hf_answer_services(const struct hf_service_answers_deps *deps,
			const Holdfast__ServicesAsk *request, struct hf_connection *to)
{
	Holdfast__Services body = HOLDFAST__SERVICES__INIT;
	const struct hf_config *config = hf_planner_plan(deps->planner)->config;
	uint32_t count = config->service_count, i = request->from;

	for (; i < count && body.n_services < PAGE_ENTRIES; i++)
		if (hf_answer_includes_pool(request->pools, request->n_pools,
					    config->pools[config->services[i].pool].name))
			fill_service(deps, i, HF_APPEND(&body, services, HF_NEW(service_state)));
	body.next = i < count ? i : 0;
	return hf_connection_send(to, HF_ANSWER(SERVICES, services, &body)) == 0;
}
