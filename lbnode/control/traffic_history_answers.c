// SPDX-License-Identifier: BSD-2-Clause
/* Builds the reply to lbctl with the packet rates of the last ten minutes (a Past message). The
 * entries are this node, then its services, then its backends. Each request walks through all
 * entries, and keeps those that are on the requested page. */
#include "lbnode/control/traffic_history_answers.h"

#include "lbnode/control/scratch.h"
#include "lbnode/control/traffic_history.h"
#include "lbnode/forwarding/forwarding.h"
#include "lbnode/plan/core/backends.h"
#include "lbnode/plan/core/plan.h"
#include "lbnode/plan/planner.h"
#include "lib/net/protocol.h"
#include "proto/control.pb-c.h"

#define PAGE_ENTRIES 100 /* entries in a reply; a quarter of the message size limit */

static struct {
	Holdfast__Past *body;
	/* Index of the page's first entry, and of the entry that the walk reaches next. */
	uint32_t from, index;
} page;

/* Advances the walk by one entry. If that entry is on the page, appends it with the rates in
 * `history` (none if NULL), and returns it. Otherwise returns NULL. */
static Holdfast__PastRates *add_entry(const struct hf_rate_history *history)
{
	Holdfast__PastRates *to;

	if (page.index++ < page.from || page.body->n_rates == PAGE_ENTRIES)
		return NULL;
	to = HF_APPEND(page.body, rates, HF_NEW(past_rates));
	to->packets = hf_scratch(HF_RATE_SAMPLES * sizeof(*to->packets));
	to->n_packets = history ? hf_rate_history_read(history, to->packets) : 0;
	return to;
}

static void add_service_rates(const struct hf_traffic_history *history,
			      const struct hf_pools *pools, const struct hf_config_service *service)
{
	const struct hf_service *entry = hf_pools_service_of(pools, service);
	Holdfast__PastRates *to = add_entry(entry ? &history->services[entry->id] : NULL);

	if (!to)
		return;
	to->address = HF_TEXT_BY(hf_vips_format, &service->vips);
	to->protocol = (char *)hf_protocol_format(service->protocol, hf_scratch(HF_PROTOCOL_TEXT));
	to->port = service->port;
	if (service->port && service->last_port != service->port)
		to->last_port = service->last_port;
}

static void add_pool_rates(const struct hf_traffic_history *history,
			   const struct hf_backends *backends, const struct hf_plan_pool *pool)
{
	for (uint32_t i = 0; i < pool->backend_count; i++) {
		const struct hf_backend_status *backend = &pool->backends[i];
		uint16_t id = hf_backends_id(backends, backend->member.identity);
		Holdfast__PastRates *to = add_entry(&history->backends[id]);

		if (!to)
			continue;
		to->pool = (char *)pool->config->name;
		to->name = (char *)backend->member.name;
	}
}

bool hf_answer_traffic_history(const struct hf_traffic_history_answers_deps *deps, uint32_t from,
			       struct hf_connection *to)
{
	Holdfast__Past *body = page.body = HF_NEW(past);
	const struct hf_plan *plan = hf_planner_plan(deps->planner);

	page.from = from;
	page.index = 0;
	add_entry(&deps->history->node);
	for (uint32_t i = 0; i < plan->config->service_count; i++)
		add_service_rates(deps->history, hf_forwarding_pools(deps->forwarding),
				  &plan->config->services[i]);
	for (uint32_t i = 0; i < plan->config->pool_count; i++)
		add_pool_rates(deps->history, deps->backends, &plan->pools[i]);
	/* `next` is the index at which the next page starts, or 0 after the last page. */
	body->next = from + body->n_rates < page.index ? from + body->n_rates : 0;
	return hf_connection_send(to, HF_ANSWER(PAST, past, body)) == 0;
}
