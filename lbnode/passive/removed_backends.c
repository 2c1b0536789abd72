// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/passive/removed_backends.h"

#include "lbnode/forwarding/forwarding.h"
#include "lbnode/homes/home_updater.h"
#include "lbnode/passive/core/sockets.h"
#include "lbnode/plan/core/plan.h"
#include "lbnode/plan/planner.h"

/* lbhost watches a UDP socket only once a node has asked for it. So a backend is also asked for
 * this long after its removal, when it probably still has the socket. */
#define JUST_REMOVED_MS 2000

static bool needs_report(const struct hf_backend_status *u, struct hf_ms now)
{
	if (hf_verdict_is_up(&u->verdict))
		return now.ms - u->member.removal.removed_at.ms < JUST_REMOVED_MS;
	return !u->has_stopped;
}

static void check_member(const struct hf_removed_backends_deps *deps,
			 const struct hf_config_pool *pool, const struct hf_backend_status *u)
{
	const struct hf_evidence e = hf_passive_evidence(deps->passive, u);
	const uint16_t id = hf_forwarding_backend_id(deps->forwarding, u->member.identity);
	const bool is_down = !hf_verdict_is_up(&u->verdict);
	struct hf_report_key key;

	if (is_down)
		hf_health_set_udp_ports(deps->health, hf_health_key(pool->name, u->member.identity),
					hf_sockets_udp_ports(&e, &pool->check));
	if (e.is_direct || (!is_down && !e.has_hidden_sockets))
		return;
	for (uint32_t i = 0; i < e.service_count; i++) {
		if (!hf_sockets_udp_key(e.services[i], &key))
			continue;
		hf_home_updater_request_probes(deps->home_updater, id);
		if (e.had_lbhost)
			hf_passive_request_service(deps->passive, u, &key);
	}
}

static void check_pool(const struct hf_removed_backends_deps *deps, const struct hf_plan_pool *pool)
{
	const struct hf_ms now = hf_now();
	bool is_selected = false;

	for (uint32_t i = pool->backend_count; i < hf_plan_total_backends(pool); i++) {
		const struct hf_backend_status *u = &pool->backends[i];

		if (hf_verdict_is_up(&u->verdict) && u->udp_ports != HF_UDP_PORTS_AWAITED)
			hf_health_set_udp_ports(
				deps->health, hf_health_key(pool->config->name, u->member.identity),
				HF_UDP_PORTS_AWAITED);
		if (!needs_report(u, now))
			continue;
		if (!is_selected)
			hf_passive_select_pool(deps->passive, pool);
		is_selected = true;
		check_member(deps, pool->config, u);
	}
}

void hf_removed_backends_check_ports(const struct hf_removed_backends_deps *deps)
{
	const struct hf_plan *plan = hf_planner_plan(deps->planner);

	for (uint32_t i = 0; i < plan->config->pool_count; i++)
		check_pool(deps, &plan->pools[i]);
}
