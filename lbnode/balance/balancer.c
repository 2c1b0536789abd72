// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/balance/balancer.h"

#include <errno.h>
#include <netinet/in.h>
#include <stdlib.h>

#include "lbnode/balance/core/publisher.h"
#include "lbnode/balance/core/sample.h"
#include "lbnode/bpf/maps/service_key.h"
#include "lbnode/forwarding/forwarding.h"
#include "lbnode/homes/home_updater.h"
#include "lbnode/homes/reports.h"
#include "lbnode/passive/passive.h"
#include "lbnode/plan/core/plan.h"
#include "lbnode/plan/planner.h"
#include "lib/base/log.h"
#include "lib/base/step.h"

#define ROUND_MS	1000
#define LOG_INTERVAL_MS 3600000 /* between lines about one backend */

struct balanced_pool {
	struct hf_balance_pool *core; /* its members are in the order of the plan's backends */
	bool has_tcp;
	/* The services to ask lbhost for. It also reports all others that have had clients. */
	uint32_t key_count;
	struct hf_report_key keys[HF_REPORT_REQUESTED_MAX];
};

struct hf_balancer {
	struct hf_balancer_deps deps;
	struct hf_reports *reports;
	struct hf_ms round_started;
	/* One for each pool of the active plan. Without `balance`, `core` is NULL. */
	struct balanced_pool *pools;
	uint32_t pool_count;
};

static const struct {
	const char *word, *text;
} reasons[HF_BALANCE_REASONS] = {
	[HF_BALANCE_EVEN] = { "even", "no clients need to move to it or from it" },
	[HF_BALANCE_HIGH] = { "high", "its configured share overloads it" },
	[HF_BALANCE_LOW] = { "low", "it has room for more than its configured share" },
	[HF_BALANCE_MEASURING] = { "measuring", "waiting for its load" },
	[HF_BALANCE_NO_REPORT] = { "no_report", NULL /* explain_missing_report() */ },
	[HF_BALANCE_SUSPECT] = { "suspect", "it has so little load that it may be failing fast" },
	[HF_BALANCE_FAILING] = { "failing",
				 "its clients fail or wait, so it gets no more of them" },
	[HF_BALANCE_PENALTY] = { "penalty", "passive health keeps clients from it" },
	[HF_BALANCE_OVERRIDE] = { "override", "an operator has set its weight" },
	[HF_BALANCE_NOT_SERVING] = { "not_serving", "it is not in full service" },
};

static uint16_t id_of_backend(const struct hf_balancer *b, const struct hf_backend_status *s)
{
	return hf_forwarding_backend_id(b->deps.forwarding, s->member.identity);
}

static enum hf_balance_role role_of_backend(const struct hf_balancer *b,
					    const struct hf_plan_pool *pool,
					    const struct hf_backend_status *s)
{
	if (s->state != HF_USABLE_UP || !s->weight)
		return HF_BALANCE_IS_OUT;
	if (s->override.action == HF_OVERRIDE_WEIGHT)
		return HF_BALANCE_HAS_OVERRIDE;
	return hf_passive_penalty_summary(b->deps.passive, pool, s).count ? HF_BALANCE_HAS_PENALTY
									  : HF_BALANCE_SERVES;
}

static const struct hf_balance_pool *find_former_pool(const struct hf_balancer *b,
						      const struct hf_balance_pool *pool)
{
	for (uint32_t i = 0; i < b->pool_count; i++) {
		const struct hf_balance_pool *former = b->pools[i].core;

		if (former && former->key == pool->key && former->metric == pool->metric)
			return former;
	}
	return NULL;
}

static uint32_t unscaled_weight(const struct hf_backend_status *s)
{
	return s->override.action == HF_OVERRIDE_WEIGHT ? s->override.weight : s->member.weight;
}

/* Returns the core's state for a pool of the plan, with the history that it had so far, or NULL if
 * out of memory. */
static struct hf_balance_pool *build_core_pool(const struct hf_balancer *b,
					       const struct hf_plan_pool *from)
{
	struct hf_balance_pool *pool = hf_balance_pool_new(from->backend_count);
	const struct hf_balance_pool *former;

	if (!pool)
		return NULL;
	pool->key = hf_name_key(from->config->name);
	pool->metric = from->config->balance;
	for (uint32_t i = 0; i < pool->count; i++) {
		pool->members[i].key = from->backends[i].key;
		pool->members[i].weight = unscaled_weight(&from->backends[i]);
	}
	former = find_former_pool(b, pool);
	if (!former || hf_balance_pool_inherit(pool, former))
		return pool;
	hf_balance_pool_delete(pool);
	return NULL;
}

static void add_pool_service(struct balanced_pool *pool, const struct hf_config_service *service)
{
	if (!pool->core)
		return;
	pool->core->has_datagrams |= service->protocol != IPPROTO_TCP;
	pool->has_tcp |= service->protocol == IPPROTO_TCP;
	if ((service->protocol == IPPROTO_TCP || service->protocol == IPPROTO_UDP) &&
	    pool->key_count < HF_REPORT_REQUESTED_MAX && service->port == service->last_port &&
	    hf_prefix_is_host(&service->vips))
		pool->keys[pool->key_count++] =
			(struct hf_report_key){ service->vips.address, service->port,
						service->protocol };
}

static void free_balanced_pools(struct hf_balancer *b)
{
	for (uint32_t i = 0; i < b->pool_count; i++)
		hf_balance_pool_delete(b->pools[i].core);
	free(b->pools);
	b->pools = NULL;
	b->pool_count = 0;
}

static bool has_balanced_pools(const struct hf_config *config)
{
	for (uint32_t i = 0; i < config->pool_count; i++)
		if (config->pools[i].balance)
			return true;
	return false;
}

void hf_balancer_on_plan_change(struct hf_balancer *b, const struct hf_plan *plan)
{
	const struct hf_config *config = plan->config;
	struct balanced_pool *pools =
		has_balanced_pools(config) ? calloc(config->pool_count, sizeof(*pools)) : NULL;

	for (uint32_t i = 0; pools && i < config->pool_count; i++)
		if (config->pools[i].balance)
			pools[i].core = build_core_pool(b, &plan->pools[i]);
	for (uint32_t i = 0; pools && i < config->service_count; i++)
		add_pool_service(&pools[config->services[i].pool], &config->services[i]);
	free_balanced_pools(b);
	b->pools = pools;
	b->pool_count = pools ? config->pool_count : 0;
}

struct pool_filter {
	const struct hf_pools *pools;
	uint16_t pool_id;
};

/* Looks up the service as the data plane would for a packet to that VIP and port. */
static bool is_of_pool(const void *context, const struct hf_report_key *key)
{
	const struct pool_filter *filter = context;
	const struct hf_service *service =
		hf_service_find_by_destination(hf_pools_services(filter->pools), key->vip.word,
					       key->vip.family, htons(key->port), key->protocol);

	return service && service->pool == filter->pool_id;
}

static void request_load(struct hf_balancer *b, const struct balanced_pool *pool, uint16_t id)
{
	if (id == HF_NO_BACKEND || !hf_home_updater_agent(b->deps.home_updater, id)->report_port)
		return;
	hf_reports_request(b->reports, id, NULL);
	for (uint32_t i = 0; i < pool->key_count; i++)
		hf_reports_request(b->reports, id, &pool->keys[i]);
}

/* Passes on the reports that have come since the last round, and requests the next ones. */
static void collect_samples(struct hf_balancer *b, const struct balanced_pool *pool,
			    const struct hf_plan_pool *planned)
{
	const struct hf_pools *pools = hf_forwarding_pools(b->deps.forwarding);
	const struct pool_filter filter = { pools, hf_pools_find_id(pools, planned->config) };

	for (uint32_t i = 0; i < planned->backend_count; i++) {
		const uint16_t id = id_of_backend(b, &planned->backends[i]);
		const struct hf_load_report *report =
			hf_reports_get_load(b->reports, id, b->round_started);
		struct hf_load_sample sample;

		pool->core->members[i].role = role_of_backend(b, planned, &planned->backends[i]);
		if (report && hf_balance_make_sample(&sample, report, pool->core->metric,
						     is_of_pool, &filter))
			hf_balance_add_sample(&pool->core->members[i], &sample);
		request_load(b, pool, id);
	}
}

static const char *explain_missing_report(const struct hf_balancer *b,
					  const struct hf_config_pool *pool,
					  const struct hf_backend_status *backend)
{
	const uint16_t id = id_of_backend(b, backend);
	const int err = hf_reports_error(b->reports, id);
	const size_t index = pool - hf_planner_plan(b->deps.planner)->config->pools;

	if (pool->balance == HF_CONFIG_BALANCE_CONNECTIONS && !b->pools[index].has_tcp)
		return "the pool has no TCP connections to count; use `balance: cpu`";
	if (id == HF_NO_BACKEND || !hf_home_updater_agent(b->deps.home_updater, id)->report_port)
		return "no load report, because no lbhost answers through its tunnel";
	if (err)
		return "its load report can't be fetched; try `lbhost --doctor` there";
	if (pool->balance == HF_CONFIG_BALANCE_CPU)
		return "its lbhost can't read the processor use; see its log";
	return "its lbhost counts no TCP connections for this pool";
}

/* Logs the backends that `balance` leaves out for a reason that needs an operator. */
static void log_left_out(const struct hf_balancer *b, struct hf_balance_pool *core,
			 const struct hf_plan_pool *planned)
{
	for (uint32_t i = 0; i < core->count; i++) {
		struct hf_balance_member *m = &core->members[i];
		const struct hf_backend_status *backend = &planned->backends[i];

		if ((m->reason != HF_BALANCE_SUSPECT && m->reason != HF_BALANCE_NO_REPORT) ||
		    (m->logged_at.ms && hf_now().ms - m->logged_at.ms < LOG_INTERVAL_MS))
			continue;
		m->logged_at = hf_now();
		hf_notice("backend %s of pool %s is not balanced by load: %s", backend->member.name,
			  planned->config->name,
			  hf_balancer_state(b, planned->config, backend).text);
	}
}

static void run_round(struct hf_balancer *b)
{
	HF_TIMED_STEP("balancing by load");
	const struct hf_plan *plan = hf_planner_plan(b->deps.planner);
	const struct hf_kv_access kv = hf_shared_access(b->deps.shared, hf_now());

	for (uint32_t i = 0; i < b->pool_count; i++) {
		if (!b->pools[i].core)
			continue;
		collect_samples(b, &b->pools[i], &plan->pools[i]);
		if (hf_balance_run(b->pools[i].core, &kv))
			hf_planner_schedule(b->deps.planner);
		log_left_out(b, b->pools[i].core, &plan->pools[i]);
	}
	b->round_started = kv.now;
}

void hf_balancer_tick(struct hf_balancer *b)
{
	if (b->pool_count && hf_now().ms - b->round_started.ms >= ROUND_MS)
		run_round(b);
	hf_reports_tick(b->reports);
}

struct hf_balance_state hf_balancer_state(const struct hf_balancer *b,
					  const struct hf_config_pool *pool,
					  const struct hf_backend_status *backend)
{
	const struct hf_plan *plan = hf_planner_plan(b->deps.planner);
	const size_t index = pool - plan->config->pools;
	const struct hf_balance_pool *core = index < b->pool_count ? b->pools[index].core : NULL;
	const size_t place = backend - plan->pools[index].backends;
	const struct hf_balance_member *m =
		core && place < core->count ? &core->members[place] : NULL;
	const enum hf_balance_reason reason = m ? m->reason : HF_BALANCE_NOT_SERVING;

	return (struct hf_balance_state){
		.has_load = m && hf_balance_has_report(m),
		.load = m ? m->load : 0,
		.reason = reasons[reason].word,
		.text = reason == HF_BALANCE_NO_REPORT ? explain_missing_report(b, pool, backend)
						       : reasons[reason].text,
	};
}

struct hf_balancer *hf_balancer_new(const struct hf_balancer_deps *deps)
{
	struct hf_balancer *b = calloc(1, sizeof(*b));

	if (!b)
		return NULL;
	b->deps = *deps;
	b->reports = hf_reports_new(deps->home_updater, HF_REPORTS_LOAD);
	if (!b->reports) {
		free(b);
		return NULL;
	}
	hf_balancer_on_plan_change(b, hf_planner_plan(deps->planner));
	return b;
}

void hf_balancer_stop(struct hf_balancer *b)
{
	hf_reports_stop(b->reports);
}

void hf_balancer_delete(struct hf_balancer *b)
{
	if (!b)
		return;
	free_balanced_pools(b);
	hf_reports_delete(b->reports);
	free(b);
}
