// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/passive/passive.h"

#include <errno.h>
#include <netinet/in.h>
#include <stdlib.h>

#include "lbnode/bpf/maps/service_key.h"
#include "lbnode/dataplane/penalty_map.h"
#include "lbnode/flows/core/answer_rates.h"
#include "lbnode/flows/core/arrivals.h"
#include "lbnode/forwarding/forwarding.h"
#include "lbnode/homes/home_updater.h"
#include "lbnode/network/path_probes.h"
#include "lbnode/passive/core/cause.h"
#include "lbnode/passive/reports.h"
#include "lbnode/plan/core/backends.h"
#include "lbnode/plan/core/plan.h"
#include "lbnode/plan/core/presence.h"
#include "lbnode/plan/planner.h"
#include "lib/base/log.h"

/* Each second, reports are asked for, and judged a little later. */
#define ROUND_MS   1000
#define JUDGE_MS   300
#define ARRIVALS_S 6 /* without a new connection, until a backend counts as getting none */

#define LOG_MS	   300000 /* before a member's failures are logged again */
#define LOGGED_MAX 65536

struct hf_passive {
	struct hf_passive_deps deps;
	struct hf_reports *reports;
	struct hf_ms asked;
	bool has_judged;
	struct hf_ms logged[LOGGED_MAX]; /* by a member's key; a few share a place */
	struct hf_penalties penalties;
	struct hf_penalty_entry entry[HF_PENALTY_ENTRIES]; /* of this round */
	uint32_t entry_count;

	/* The pool that was entered: */
	const struct hf_plan_pool *pool;
	struct hf_answer_rate heard; /* of all its backends */
	uint32_t service_count, peer_count;
	const struct hf_config_service *service[HF_CONFIG_SERVICES_MAX];
	bool has_answered[HF_CONFIG_SERVICES_MAX];
	uint16_t peer[HF_PEERS_MAX + 1]; /* one of them may be the member itself */
};

static uint16_t id_of_member(const struct hf_passive *s, const struct hf_usable *u)
{
	return hf_backends_id(s->deps.forwarding->backends, u->member.identity);
}

static uint64_t key_of_member(const struct hf_plan_pool *pool, const struct hf_usable *u)
{
	return hf_health_key(pool->config->name, u->member.identity);
}

static bool has_penalty(const struct hf_passive *s, const struct hf_usable *u)
{
	const struct hf_penalty *penalty;

	for (uint32_t n = hf_penalties_of(&s->penalties, key_of_member(s->pool, u), &penalty); n;
	     n--)
		if (hf_penalty_holds(penalty++))
			return true;
	return false;
}

/* The order in which backends are taken for peers. */
enum peer_rank { UNTROUBLED, TROUBLED, PENALISED, PEER_RANKS };

static void add_peers(struct hf_passive *s, enum peer_rank rank)
{
	for (uint32_t i = 0; i < s->pool->backend_count && s->peer_count <= HF_PEERS_MAX; i++) {
		const struct hf_usable *u = &s->pool->backends[i];
		const uint16_t id = id_of_member(s, u);
		const struct hf_backend_host *host = hf_home_updater_host(s->deps.settling, id);

		if (u->weight && !u->is_half_open && host->list_port && host->report_port &&
		    rank == (has_penalty(s, u)		? PENALISED
			     : host->has_report_pending ? TROUBLED
							: UNTROUBLED))
			s->peer[s->peer_count++] = id;
	}
}

static void add_service(struct hf_passive *s, const struct hf_config_service *service)
{
	const struct hf_service *known = hf_pools_service_of(s->deps.forwarding->pools, service);

	s->has_answered[s->service_count] =
		known && hf_arrivals_has_answered(&s->deps.arrivals[known->id]);
	s->service[s->service_count++] = service;
}

void hf_passive_enter(struct hf_passive *s, const struct hf_plan_pool *pool)
{
	const struct hf_config *config = hf_planner_plan(s->deps.planner)->config;

	s->pool = pool;
	s->heard = (struct hf_answer_rate){ .unpinned = 0 };
	s->service_count = s->peer_count = 0;
	for (uint32_t i = 0; i < config->service_count; i++)
		if (&config->pools[config->services[i].pool] == pool->config)
			add_service(s, &config->services[i]);
	for (uint32_t i = 0; i < pool->backend_count; i++) {
		const struct hf_answer_rate *one =
			&s->deps.answers->backend[id_of_member(s, &pool->backends[i])];

		s->heard.last = hf_connections_add(&s->heard.last, &one->last);
		s->heard.last_two = hf_connections_add(&s->heard.last_two, &one->last_two);
	}
	for (enum peer_rank rank = 0; rank < PEER_RANKS; rank++)
		add_peers(s, rank);
}

struct hf_evidence hf_passive_evidence(const struct hf_passive *s, const struct hf_usable *u)
{
	const uint16_t id = id_of_member(s, u);
	const struct hf_backend_host *host = hf_home_updater_host(s->deps.settling, id);
	const struct hf_answer_rate *heard = &s->deps.answers->backend[id];
	const struct hf_stamp stamp = hf_health_stamp(s->deps.health, hf_now());
	struct hf_evidence e = {
		.services = s->service,
		.service_count = s->service_count,
		.seconds = hf_stamp_age(u->verdict.since, stamp).tenths / HF_STAMPS_SECOND,
		.is_direct = u->member.encapsulation == HF_CONFIG_DIRECT,
		.node = host->is_own ? HF_PRESENCE_ALIVE
				     : hf_presences_at(s->deps.presences, &u->member.address),
		.had_lbhost = host->report_port && u->member.encapsulation != HF_CONFIG_DIRECT,
		.had_lists = host->has_ever_listed,
		.returns = host->return_level,
		.is_heard = hf_path_probes_has_replied(s->deps.path_probes, id),
		.is_mute = hf_answer_rate_is_failing(heard, &s->heard),
		.begun = heard->last_two.begun,
		.answered = heard->last_two.answered,
		.has_answered = s->has_answered,
	};
	int error;

	e.report = hf_reports_of(s->reports, id, &e.error);
	for (uint32_t i = 0; i < s->peer_count && e.peer_count < HF_PEERS_MAX; i++)
		if (s->peer[i] != id)
			e.peer[e.peer_count++] = hf_reports_of(s->reports, s->peer[i], &error);
	hf_penalties_limit_evidence(&s->penalties, key_of_member(s->pool, u), &e, stamp);
	return e;
}

static struct hf_suspect describe_suspect(const struct hf_passive *s, const struct hf_usable *u)
{
	const struct hf_plan_pool *pool = s->pool;

	return (struct hf_suspect){
		.pool = pool->config,
		.members = pool->backends,
		.member = u,
		.member_count = pool->backend_count,
		.evidence = hf_passive_evidence(s, u),
		.released = hf_override_last_ended(hf_health_board(s->deps.health),
						   pool->config->name, u->member.name),
	};
}

struct hf_penalty_summary hf_passive_penalties(struct hf_passive *s,
					       const struct hf_plan_pool *pool,
					       const struct hf_usable *u)
{
	const struct hf_penalty *first;
	struct hf_suspect suspect;

	if (!hf_penalties_of(&s->penalties, key_of_member(pool, u), &first))
		return (struct hf_penalty_summary){ .weight = u->weight };
	hf_passive_enter(s, pool);
	suspect = describe_suspect(s, u);
	return hf_penalties_sum_up(&s->penalties, &suspect);
}

/* Whether there is a reason to look at the member at all. */
static bool is_suspect(const struct hf_passive *s, const struct hf_plan_pool *pool,
		       const struct hf_usable *u)
{
	const uint16_t id = id_of_member(s, u);
	const struct hf_backend_host *host = hf_home_updater_host(s->deps.settling, id);
	const struct hf_conn_counters *last = &s->deps.answers->backend[id].last;
	const struct hf_health_target *t =
		hf_health_find_target(s->deps.health, key_of_member(pool, u));
	const struct hf_penalty *first;

	if (u->state == HF_USABLE_DOWN || (t && t->is_checked_here && t->check.failures) ||
	    hf_penalties_of(&s->penalties, key_of_member(pool, u), &first))
		return true;
	return u->weight && pool->config->passive != HF_CONFIG_PASSIVE_OFF &&
	       (host->has_report_pending || (last->begun && !last->answered));
}

static void want_of_peers(const struct hf_passive *s, const struct hf_report_key *key)
{
	for (uint32_t i = 0; i < s->peer_count; i++)
		hf_reports_want(s->reports, s->peer[i], key);
}

/* The first address and port stand for a range. */
static struct hf_report_key key_of_service(const struct hf_config_service *service)
{
	return (struct hf_report_key){ service->vips.address, service->port, IPPROTO_TCP };
}

/* Asks for the services that matter most first, since a request has room for a few only. */
static void ask_about_member(struct hf_passive *s, const struct hf_usable *u)
{
	const struct hf_evidence e = hf_passive_evidence(s, u);
	const struct hf_penalty *penalty;
	const uint32_t penalties =
		hf_penalties_of(&s->penalties, key_of_member(s->pool, u), &penalty);
	const bool is_compared = u->state != HF_USABLE_DOWN;
	const uint16_t id = id_of_member(s, u);
	struct hf_report_key key;

	if (!e.had_lbhost)
		return;
	hf_reports_want(s->reports, id, NULL);
	for (uint32_t i = 0; i < penalties; i++) {
		if (!penalty[i].finding.key.vip.family)
			continue;
		hf_reports_want(s->reports, id, &penalty[i].finding.key);
		want_of_peers(s, &penalty[i].finding.key);
	}
	if (hf_cause_checked_service(s->pool->config, &e, &key))
		hf_reports_want(s->reports, id, &key);
	for (uint32_t i = 0; is_compared && e.report && i < e.report->count; i++)
		if (hf_service_is_troubled(&e.report->service[i]))
			want_of_peers(s, &e.report->service[i].key);
	for (uint32_t i = 0; is_compared && i < s->service_count && i < HF_REPORT_ASKED_MAX; i++) {
		const struct hf_config_service *c = s->service[i];

		key = key_of_service(c);
		if (c->protocol != IPPROTO_TCP || c->port != c->last_port ||
		    !hf_prefix_is_host(&c->vips))
			continue;
		hf_reports_want(s->reports, id, &key);
		want_of_peers(s, &key);
	}
}

static bool has_had_clients(const struct hf_service_report *service)
{
	for (int second = 0; second < ARRIVALS_S; second++)
		for (int result = 0; result < HF_RESULTS; result++)
			if (result != HF_RESULT_ABANDONED && service->second[second].count[result])
				return true;
	return false;
}

enum hf_arrivals_at hf_passive_ask_arrivals(struct hf_passive *s, const struct hf_usable *u)
{
	const struct hf_evidence e = hf_passive_evidence(s, u);
	enum hf_arrivals_at found = HF_ARRIVALS_UNKNOWN;

	for (uint32_t i = 0; e.had_lbhost && i < s->service_count && i < HF_REPORT_ASKED_MAX; i++) {
		const struct hf_report_key key = key_of_service(s->service[i]);
		const struct hf_service_report *service = hf_report_find(e.report, &key);

		if (s->service[i]->protocol != IPPROTO_TCP)
			continue;
		hf_reports_want(s->reports, id_of_member(s, u), &key);
		if (service && has_had_clients(service))
			found = HF_ARRIVALS_SEEN;
		else if (found != HF_ARRIVALS_SEEN && !e.error)
			found = e.report ? HF_ARRIVALS_NONE : HF_ARRIVALS_ASKED;
	}
	return found;
}

static void log_penalty(const struct hf_suspect *s, const struct hf_penalty *penalty,
			enum hf_penalty_state before)
{
	const char *name = s->member->member.name, *pool = s->pool->name;
	const struct hf_report_key *key = &penalty->finding.key;
	char text[HF_ADDRESS_TEXT];
	const char *service = penalty->is_wide ? "its TCP services"
					       : hf_endpoint_format(&key->vip, key->port, text);

	if (before == HF_PENALTY_OVER && penalty->state == HF_PENALTY_UNDONE)
		hf_warning("pool %s was overloaded without backend %s; it may have too little "
			   "capacity, and gets no penalties for now",
			   pool, name);
	else if (before == HF_PENALTY_OVER)
		hf_warning("backend %s of pool %s is down: %s; it gets no new connections to %s",
			   name, pool, hf_penalty_cause(penalty), service);
	else if (penalty->state == HF_PENALTY_OUT)
		hf_notice("backend %s of pool %s stays down after its trial for %s", name, pool,
			  service);
	else if (penalty->state == HF_PENALTY_ON_TRIAL)
		hf_notice("backend %s of pool %s is tried with a small share of %s", name, pool,
			  service);
	else if (penalty->state == HF_PENALTY_UNDONE)
		hf_warning("backend %s of pool %s is used for %s again, because the pool did worse "
			   "without it; it may have too little capacity",
			   name, pool, service);
	else if (before != HF_PENALTY_UNDONE && s->member->weight)
		hf_notice("backend %s of pool %s is up again for %s", name, pool, service);
}

/* Logs failures that have not led to a penalty. */
static void log_failure(struct hf_passive *s, const struct hf_usable *u,
			const struct hf_evidence *evidence)
{
	const struct hf_config_pool *pool = s->pool->config;
	const struct hf_finding finding = hf_finding_make(evidence);
	struct hf_ms *logged = &s->logged[key_of_member(s->pool, u) % LOGGED_MAX];
	struct hf_cause cause;

	if (finding.harm < HF_HARM_CERTAIN || (logged->ms && hf_now().ms - logged->ms < LOG_MS))
		return;
	*logged = hf_now();
	hf_cause_of_finding(&cause, &finding, pool, evidence);
	hf_warning("backend %s of pool %s fails its clients: %s", u->member.name, pool->name,
		   cause.text[0] ? cause.text : "they get no answer");
}

static void add_penalty_entry(struct hf_passive *s, uint64_t key, const struct hf_penalty *penalty)
{
	if (s->entry_count < HF_PENALTY_ENTRIES)
		s->entry[s->entry_count++] = (struct hf_penalty_entry){ key, penalty->share };
}

static void add_penalty_entries(struct hf_passive *s, const struct hf_penalty *penalty,
				uint16_t backend)
{
	static const uint8_t protocols[] = { IPPROTO_TCP, IPPROTO_UDP, HF_OTHER_PROTOCOLS };
	const struct hf_report_key *key = &penalty->finding.key;
	const struct hf_pools *pools = s->deps.forwarding->pools;
	const uint16_t pool = hf_pools_find(pools, s->pool->config);
	const struct hf_service *service;

	if (penalty->is_wide) {
		for (size_t i = 0; i < (penalty->finding.lacks_tunnel ? sizeof(protocols) : 1); i++)
			add_penalty_entry(s, hf_pool_penalty_key(pool, protocols[i], backend),
					  penalty);
		return;
	}
	service = hf_service_lookup_slow(pools->services, key->vip.word, key->vip.family,
					 htons(key->port), IPPROTO_TCP);
	if (service && service->pool == pool)
		add_penalty_entry(s, hf_port_penalty_key(service->id, htons(key->port), backend),
				  penalty);
}

static void judge_member(struct hf_passive *s, const struct hf_usable *u)
{
	const struct hf_suspect suspect = describe_suspect(s, u);
	const struct hf_penalty *penalty;

	if (s->pool->config->passive == HF_CONFIG_PASSIVE_OFF)
		return;
	hf_penalties_judge(&s->penalties, &suspect, hf_health_stamp(s->deps.health, hf_now()));
	for (uint32_t n = hf_penalties_of(&s->penalties, key_of_member(s->pool, u), &penalty); n;
	     n--)
		add_penalty_entries(s, penalty++, id_of_member(s, u));
	if (u->weight && u->state != HF_USABLE_DOWN && !has_penalty(s, u))
		log_failure(s, u, &suspect.evidence);
}

static void visit_suspects(struct hf_passive *s,
			   void (*visit)(struct hf_passive *s, const struct hf_usable *u))
{
	const struct hf_plan *plan = hf_planner_plan(s->deps.planner);

	for (uint32_t n = 0; n < plan->config->pool_count; n++) {
		const struct hf_plan_pool *pool = &plan->pools[n];
		bool is_entered = false;

		for (uint32_t i = 0; i < pool->backend_count; i++) {
			if (!is_suspect(s, pool, &pool->backends[i]))
				continue;
			if (!is_entered)
				hf_passive_enter(s, pool);
			is_entered = true;
			visit(s, &pool->backends[i]);
		}
	}
}

void hf_passive_turn(struct hf_passive *s)
{
	const int64_t passed = hf_now().ms - s->asked.ms;

	if (!s->has_judged && passed >= JUDGE_MS) {
		s->has_judged = true;
		s->entry_count = 0;
		visit_suspects(s, judge_member);
		hf_penalties_end_round(&s->penalties);
		hf_penalty_map_write(s->deps.forwarding->dataplane->bpf, s->entry, s->entry_count);
	} else if (passed >= ROUND_MS) {
		s->has_judged = false;
		s->asked = hf_now();
		visit_suspects(s, ask_about_member);
	}
	hf_reports_turn(s->reports);
}

struct hf_passive *hf_passive_new(const struct hf_passive_deps *deps)
{
	struct hf_passive *s = calloc(1, sizeof(*s));

	if (!s)
		return NULL;
	s->deps = *deps;
	s->penalties.changed = log_penalty;
	return s;
}

int hf_passive_start(struct hf_passive *s)
{
	s->reports = hf_reports_new(s->deps.settling);
	return s->reports ? 0 : -ENOMEM;
}

void hf_passive_stop(struct hf_passive *s)
{
	hf_reports_stop(s->reports);
}

void hf_passive_delete(struct hf_passive *s)
{
	if (s)
		hf_reports_delete(s->reports);
	free(s);
}
