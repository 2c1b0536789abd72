// SPDX-License-Identifier: BSD-2-Clause
/* Reports the rates of the last ten minutes. */
#include "lbnode/agent/parts.h"
#include "lbnode/agent/past_rates.h"
#include "lbnode/agent/planner.h"
#include "lbnode/control/answers.h"
#include "lbnode/forwarding/forwarding.h"
#include "lbnode/plan/backends.h"
#include "lbnode/plan/plan.h"
#include "lib/protocol.h"
#include "proto/control.pb-c.h"

#define PAGE 100 /* entries: a quarter of a packet */

/* Storage of a page, too large for a stack. */
static struct {
	Holdfast__PastRates entries[PAGE], *list[PAGE];
	uint32_t rates[PAGE][HF_PAST_RATES];
	char addresses[PAGE][HF_ADDRESS_TEXT], protocols[PAGE][HF_PROTOCOL_TEXT];
	uint32_t from, index, count; /* the first entry to send, the next one, how many are here */
} page;

/* Returns the next entry, if it is on this page, otherwise NULL. `past` may be NULL. */
static Holdfast__PastRates *add_entry(const struct hf_past *past)
{
	uint32_t at = page.count;
	Holdfast__PastRates *to = &page.entries[at % PAGE];

	if (page.index++ < page.from || at == PAGE)
		return NULL;
	holdfast__past_rates__init(to);
	to->packets = page.rates[at];
	to->n_packets = past ? hf_past_read(past, page.rates[at]) : 0;
	page.list[page.count++] = to;
	return to;
}

static void add_service_rates(const struct hf_past_rates *past, const struct hf_pools *pools,
			      const struct hf_config_service *service)
{
	const struct hf_service *cell = hf_pools_service_of(pools, service);
	Holdfast__PastRates *to = add_entry(cell ? &past->services[cell->id] : NULL);

	if (!to)
		return;
	to->address = (char *)hf_vips_format(&service->vips, page.addresses[page.count - 1]);
	to->protocol =
		(char *)hf_protocol_format(service->protocol, page.protocols[page.count - 1]);
	to->port = service->port;
	if (service->port && service->last_port != service->port)
		to->last_port = service->last_port;
}

static void add_pool_rates(const struct hf_past_rates *past, const struct hf_backends *backends,
			   const struct hf_plan_pool *pool)
{
	for (uint32_t i = 0; i < pool->backend_count; i++) {
		const struct hf_usable *u = &pool->backends[i];
		uint16_t id = hf_backends_id(backends, u->member.identity);
		Holdfast__PastRates *to = add_entry(&past->backends[id]);

		if (!to)
			continue;
		to->pool = (char *)pool->config->name;
		to->name = (char *)u->member.name;
	}
}

bool hf_past_answer(const struct hf_parts *p, uint32_t from, struct hf_connection *to)
{
	Holdfast__Past body = HOLDFAST__PAST__INIT;
	const struct hf_plan *plan = hf_planner_plan(p->planner);

	page.from = from;
	page.index = page.count = 0;
	add_entry(&p->past->node);
	for (uint32_t i = 0; i < plan->config->service_count; i++)
		add_service_rates(p->past, p->forwarding->pools, &plan->config->services[i]);
	for (uint32_t i = 0; i < plan->config->pool_count; i++)
		add_pool_rates(p->past, p->backends, &plan->pools[i]);
	body.rates = page.list;
	body.n_rates = page.count;
	body.next = from + page.count < page.index ? from + page.count : 0;
	return hf_connection_send(to, HF_ANSWER(PAST, past, &body)) == 0;
}
