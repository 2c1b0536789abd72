// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/agent/passive.h"

#include <netinet/in.h>
#include <stdlib.h>

#include "lbnode/agent/flows.h"
#include "lbnode/agent/parts.h"
#include "lbnode/agent/path_probes.h"
#include "lbnode/agent/planner.h"
#include "lbnode/agent/reports.h"
#include "lbnode/agent/settling.h"
#include "lbnode/flows/answers.h"
#include "lbnode/health/cause.h"
#include "lbnode/plan/backends.h"
#include "lbnode/plan/plan.h"
#include "lib/log.h"

/* Each second, reports are asked for, and judged a little later. */
#define ROUND_MS 1000
#define JUDGE_MS 300

#define LOG_MS	   300000 /* before a member's failures are logged again */
#define LOGGED_MAX 65536

struct hf_passive {
	struct hf_reports *reports;
	struct hf_ms asked;
	bool has_judged;
	struct hf_ms logged[LOGGED_MAX]; /* by a member's key; a few share a place */

	/* The pool that was entered: */
	const struct hf_plan_pool *pool;
	struct hf_heard_of heard; /* of all its backends */
	uint32_t service_count, peer_count;
	const struct hf_config_service *service[HF_CONFIG_SERVICES_MAX];
	uint16_t peer[HF_PEERS_MAX + 1]; /* one of them may be the member itself */
};

static uint16_t id_of_member(const struct hf_parts *p, const struct hf_usable *u)
{
	return hf_backends_id(p->backends, u->member.identity);
}

static uint64_t key_of_member(const struct hf_plan_pool *pool, const struct hf_usable *u)
{
	return hf_health_key(pool->config->name, u->member.identity);
}

static void add_peers(const struct hf_parts *p, bool is_troubled)
{
	struct hf_passive *s = p->passive;

	for (uint32_t i = 0; i < s->pool->backend_count && s->peer_count <= HF_PEERS_MAX; i++) {
		const struct hf_usable *u = &s->pool->backends[i];
		const uint16_t id = id_of_member(p, u);
		const struct hf_backend_host *host = hf_settling_host(p->settling, id);

		if (u->weight && !u->is_on_trial && host->port && host->report_port &&
		    host->is_troubled == is_troubled)
			s->peer[s->peer_count++] = id;
	}
}

void hf_passive_enter(const struct hf_parts *p, const struct hf_plan_pool *pool)
{
	const struct hf_config *config = hf_planner_plan(p->planner)->config;
	struct hf_passive *s = p->passive;

	s->pool = pool;
	s->heard = (struct hf_heard_of){ .unwatched = 0 };
	s->service_count = s->peer_count = 0;
	for (uint32_t i = 0; i < config->service_count; i++)
		if (&config->pools[config->services[i].pool] == pool->config)
			s->service[s->service_count++] = &config->services[i];
	for (uint32_t i = 0; i < pool->backend_count; i++) {
		const struct hf_heard_of *one =
			&p->flows->answers.heard[id_of_member(p, &pool->backends[i])];

		s->heard.last = hf_connections_add(&s->heard.last, &one->last);
		s->heard.lately = hf_connections_add(&s->heard.lately, &one->lately);
	}
	add_peers(p, false);
	add_peers(p, true);
}

struct hf_evidence hf_passive_evidence(const struct hf_parts *p, const struct hf_usable *u)
{
	const struct hf_passive *s = p->passive;
	const uint16_t id = id_of_member(p, u);
	const struct hf_backend_host *host = hf_settling_host(p->settling, id);
	const struct hf_heard_of *heard = &p->flows->answers.heard[id];
	struct hf_evidence e = {
		.services = s->service,
		.service_count = s->service_count,
		.seconds = hf_health_calm_s(p->health, key_of_member(s->pool, u), hf_now()),
		.is_direct = u->member.encapsulation == HF_CONFIG_DIRECT,
		.had_lbhost = host->report_port && u->member.encapsulation != HF_CONFIG_DIRECT,
		.had_lists = host->has_listed,
		.returns = host->returns,
		.is_heard = hf_path_probes_heard(p->path_probes, id),
		.is_mute = hf_answers_are_missing(heard, &s->heard),
		.begun = heard->lately.begun,
		.answered = heard->lately.answered,
	};
	int error;

	e.report = hf_reports_of(s->reports, id, &e.error);
	for (uint32_t i = 0; i < s->peer_count && e.peer_count < HF_PEERS_MAX; i++)
		if (s->peer[i] != id)
			e.peer[e.peer_count++] = hf_reports_of(s->reports, s->peer[i], &error);
	return e;
}

static const struct hf_finding *
find_penalty(const struct hf_parts *p, const struct hf_plan_pool *pool, const struct hf_usable *u)
{
	const struct hf_health_target *t = hf_health_find(p->health, key_of_member(pool, u));

	return t && hf_penalty_holds(&t->penalty) ? &t->penalty.finding : NULL;
}

/* Whether there is a reason to look at the member at all. */
static bool is_suspect(const struct hf_parts *p, const struct hf_plan_pool *pool,
		       const struct hf_usable *u)
{
	const uint16_t id = id_of_member(p, u);
	const struct hf_backend_host *host = hf_settling_host(p->settling, id);
	const struct hf_connections *last = &p->flows->answers.heard[id].last;
	const struct hf_health_target *t = hf_health_find(p->health, key_of_member(pool, u));

	if (u->state == HF_USABLE_DOWN ||
	    (t && t->mine && (t->check.failed || hf_penalty_holds(&t->penalty))))
		return true;
	return u->weight && pool->config->passive != HF_CONFIG_PASSIVE_OFF &&
	       (host->is_troubled || (last->begun && !last->answered));
}

static void want_of_peers(const struct hf_passive *s, const struct hf_report_key *key)
{
	for (uint32_t i = 0; i < s->peer_count; i++)
		hf_reports_want(s->reports, s->peer[i], key);
}

/* Asks for the services that matter most first, since a request has room for a few only. */
static void ask_about_member(const struct hf_parts *p, const struct hf_usable *u)
{
	const struct hf_passive *s = p->passive;
	const struct hf_evidence e = hf_passive_evidence(p, u);
	const struct hf_finding *penalty = find_penalty(p, s->pool, u);
	const bool is_compared = penalty || u->state != HF_USABLE_DOWN;
	const uint16_t id = id_of_member(p, u);
	struct hf_report_key key;

	if (!e.had_lbhost)
		return;
	hf_reports_want(s->reports, id, NULL);
	if (penalty && penalty->key.vip.family) {
		hf_reports_want(s->reports, id, &penalty->key);
		want_of_peers(s, &penalty->key);
	}
	if (hf_cause_checked_service(s->pool->config, &e, &key))
		hf_reports_want(s->reports, id, &key);
	for (uint32_t i = 0; is_compared && e.report && i < e.report->count; i++)
		if (hf_service_is_troubled(&e.report->service[i]))
			want_of_peers(s, &e.report->service[i].key);
	for (uint32_t i = 0; is_compared && i < s->service_count && i < HF_REPORT_ASKED_MAX; i++) {
		const struct hf_config_service *c = s->service[i];

		key = (struct hf_report_key){ c->vips.address, c->port, IPPROTO_TCP };
		if (c->protocol != IPPROTO_TCP || c->port != c->last_port ||
		    !hf_prefix_is_host(&c->vips))
			continue;
		hf_reports_want(s->reports, id, &key);
		want_of_peers(s, &key);
	}
}

static void ask_about_pool(const struct hf_parts *p, const struct hf_plan_pool *pool)
{
	bool is_entered = false;

	for (uint32_t i = 0; i < pool->backend_count; i++) {
		if (!is_suspect(p, pool, &pool->backends[i]))
			continue;
		if (!is_entered)
			hf_passive_enter(p, pool);
		is_entered = true;
		ask_about_member(p, &pool->backends[i]);
	}
}

/* The members that have a penalty, but are not down yet. */
static uint32_t count_going(const struct hf_parts *p, const struct hf_plan_pool *pool)
{
	uint32_t count = 0;

	for (uint32_t i = 0; i < pool->backend_count; i++)
		count += pool->backends[i].state != HF_USABLE_DOWN &&
			 find_penalty(p, pool, &pool->backends[i]);
	return count;
}

/* A backend that gets a penalty is logged when it goes down. */
static void log_failure(const struct hf_parts *p, const struct hf_usable *u,
			const struct hf_evidence *evidence)
{
	const struct hf_config_pool *pool = p->passive->pool->config;
	const struct hf_finding finding = hf_finding_make(evidence);
	struct hf_ms *logged = &p->passive->logged[key_of_member(p->passive->pool, u) % LOGGED_MAX];
	struct hf_cause cause;

	if (finding.harm < HF_HARM_CERTAIN || (logged->ms && hf_now().ms - logged->ms < LOG_MS))
		return;
	*logged = hf_now();
	hf_cause_of_finding(&cause, &finding, pool, evidence);
	hf_warning("backend %s of pool %s fails its clients: %s", u->member.name, pool->name,
		   cause.text[0] ? cause.text : "they get no answer");
}

static void judge_pool(const struct hf_parts *p, const struct hf_plan_pool *pool)
{
	bool is_entered = false;
	uint32_t going = 0;

	for (uint32_t i = 0; i < pool->backend_count; i++) {
		const struct hf_usable *u = &pool->backends[i];
		struct hf_evidence evidence;

		if (pool->config->passive == HF_CONFIG_PASSIVE_OFF || !is_suspect(p, pool, u))
			continue;
		if (!is_entered) {
			hf_passive_enter(p, pool);
			going = count_going(p, pool);
			is_entered = true;
		}
		evidence = hf_passive_evidence(p, u);
		if (hf_health_hear(p->health, key_of_member(pool, u), &evidence,
				   pool->config->passive == HF_CONFIG_PASSIVE_DOWN ||
					   hf_usable_can_lose(pool->backends, pool->backend_count,
							      going + 1),
				   hf_now()))
			going++;
		else if (u->weight && u->state != HF_USABLE_DOWN)
			log_failure(p, u, &evidence);
	}
}

void hf_passive_turn(struct hf_parts *p)
{
	const struct hf_plan *plan = hf_planner_plan(p->planner);
	struct hf_passive *s = p->passive;
	const int64_t passed = hf_now().ms - s->asked.ms;

	if (!s->has_judged && passed >= JUDGE_MS) {
		s->has_judged = true;
		for (uint32_t i = 0; i < plan->config->pool_count; i++)
			judge_pool(p, &plan->pools[i]);
	} else if (passed >= ROUND_MS) {
		s->has_judged = false;
		s->asked = hf_now();
		for (uint32_t i = 0; i < plan->config->pool_count; i++)
			ask_about_pool(p, &plan->pools[i]);
	}
	hf_reports_turn(s->reports);
}

int hf_passive_open(struct hf_parts *p)
{
	p->passive = calloc(1, sizeof(*p->passive));
	return p->passive ? 0 : -ENOMEM;
}

int hf_passive_start(struct hf_parts *p)
{
	p->passive->reports = hf_reports_new(p->settling);
	return p->passive->reports ? 0 : -ENOMEM;
}

void hf_passive_stop(struct hf_parts *p)
{
	hf_reports_stop(p->passive->reports);
}

void hf_passive_close(struct hf_parts *p)
{
	if (p->passive)
		hf_reports_delete(p->passive->reports);
	free(p->passive);
	p->passive = NULL;
}
