// SPDX-License-Identifier: BSD-2-Clause
/*
 * Drives passive health checks, which rate backends by what happens to their real clients. lbhost,
 * the agent on each backend, counts that in a report.
 *
 * Fetching all reports would be expensive. So each second, hf_passive_tick() requests them only
 * from the suspect backends (is_suspect()), and for comparison from a few peers (other backends of
 * the same pool). A backend that fails its clients gets a penalty: it is ejected from a service,
 * and later tested with a small share of new connections (half-open). Penalties are written to a
 * map of the data plane.
 *
 * A member (`u`) is a backend of a pool with its current state. Most functions here work on the
 * pool that hf_passive_select_pool() has selected.
 */
#include "lbnode/passive/passive.h"

#include <errno.h>
#include <netinet/in.h>
#include <stdlib.h>

#include "lbnode/bpf/maps/service_key.h"
#include "lbnode/cluster/core/presence.h"
#include "lbnode/dataplane/penalty_map.h"
#include "lbnode/flows/core/answer_rates.h"
#include "lbnode/flows/core/arrivals.h"
#include "lbnode/forwarding/forwarding.h"
#include "lbnode/homes/home_updater.h"
#include "lbnode/homes/reports.h"
#include "lbnode/lbnode.h"
#include "lbnode/network/path_probes.h"
#include "lbnode/passive/core/diagnosis.h"
#include "lbnode/plan/core/backends.h"
#include "lbnode/plan/core/plan.h"
#include "lbnode/plan/planner.h"
#include "lib/base/log.h"

/* A round starts each second by requesting reports, which are evaluated EVALUATE_DELAY_MS later. */
#define ROUND_MS	  1000
#define EVALUATE_DELAY_MS 300
/* After this long without a new connection, a backend counts as getting none. */
#define ARRIVALS_WINDOW_S 6

#define LOG_INTERVAL_MS 300000 /* minimum time between log lines about one member's failures */
#define LOGGED_MAX	65536

/* What is_suspect() needs to know of a member. It runs twice a second for all of them, and would
 * otherwise spend its time on look-ups and cache misses. */
struct member_summary {
	uint64_t key;
	uint16_t id;
	bool needs_report, has_weight, has_ports;
};

struct hf_passive {
	struct hf_passive_deps deps;
	struct hf_reports *reports;
	struct hf_ms round_started;
	bool is_round_evaluated, is_round_urgent;
	/* When each member's failures were last logged, indexed by a hash of the member. Members
	 * whose hashes collide share an element. */
	struct hf_ms last_logged[LOGGED_MAX];
	struct hf_penalties penalties;
	struct hf_ports ports;
	/* The entries for the data plane's map of penalties, collected in this round. */
	struct hf_penalty_entry entries[HF_PENALTY_ENTRIES];
	uint32_t entry_count;
	/* The members of all pools, in the order of the plan of this hf_planner_generation(). */
	struct member_summary *summaries;
	uint64_t summaries_generation;

	/* The pool that hf_passive_select_pool() has selected: */
	const struct hf_plan_pool *pool;
	struct hf_answer_rate pool_counts; /* connection counts, summed over all its backends */
	struct hf_conn_counters service_counts; /* the same, over its services */
	uint32_t service_count, peer_count;
	const struct hf_config_service *services[HF_CONFIG_SERVICES_MAX];
	/* For each of `services`, whether a client has got an answer since lbnode started. */
	bool has_answered[HF_CONFIG_SERVICES_MAX];
	/* The peers' backend IDs. There is one extra, since the list may include the member under
	 * evaluation. */
	uint16_t peers[HF_PEERS_MAX + 1];
};

static uint16_t id_of_member(const struct hf_passive *passive, const struct hf_backend_status *u)
{
	return hf_forwarding_backend_id(passive->deps.forwarding, u->member.identity);
}

/* The order of preference in which backends are selected as peers. With PEER_SUSPECT, the backend's
 * lbhost signals that it has failures to report. */
enum peer_rank { PEER_HEALTHY, PEER_SUSPECT, PEER_PENALISED, PEER_RANKS };

/* Adds the backends of this rank to the peers, until there are enough. A peer must get its normal
 * share of connections, and its lbhost must offer reports (its ports are not 0). */
static void add_peers(struct hf_passive *passive, enum peer_rank rank)
{
	for (uint32_t i = 0;
	     i < passive->pool->backend_count && passive->peer_count <= HF_PEERS_MAX; i++) {
		const struct hf_backend_status *u = &passive->pool->backends[i];
		const uint16_t id = id_of_member(passive, u);
		const struct hf_agent_state *host =
			hf_home_updater_agent(passive->deps.home_updater, id);
		const bool has_penalty = hf_penalties_cover(&passive->penalties, u->key, NULL);

		if (u->weight && host->list_port && host->report_port &&
		    rank == (has_penalty		? PEER_PENALISED
			     : host->has_report_pending ? PEER_SUSPECT
							: PEER_HEALTHY))
			passive->peers[passive->peer_count++] = id;
	}
}

static void add_service(struct hf_passive *passive, const struct hf_config_service *service)
{
	const struct hf_service *forwarded =
		hf_pools_service_of(hf_forwarding_pools(passive->deps.forwarding), service);

	passive->has_answered[passive->service_count] =
		forwarded && hf_arrivals_has_answered(&passive->deps.arrivals[forwarded->id]);
	if (forwarded)
		passive->service_counts = hf_connections_add(
			&passive->service_counts,
			&passive->deps.arrivals[forwarded->id].last_two.connections);
	passive->services[passive->service_count++] = service;
}

/* Gathers what the pool's members have in common: its services, its connection counts, and the
 * peers. */
void hf_passive_select_pool(struct hf_passive *passive, const struct hf_plan_pool *pool)
{
	const struct hf_config *config = hf_planner_plan(passive->deps.planner)->config;

	passive->pool = pool;
	passive->pool_counts = (struct hf_answer_rate){ .unpinned = 0 };
	passive->service_counts = (struct hf_conn_counters){ .begun = 0 };
	passive->service_count = passive->peer_count = 0;
	for (uint32_t i = 0; i < config->service_count; i++)
		if (&config->pools[config->services[i].pool] == pool->config)
			add_service(passive, &config->services[i]);
	for (uint32_t i = 0; i < pool->backend_count; i++) {
		const struct hf_answer_rate *counts =
			&passive->deps.answer_rates
				 ->backend[id_of_member(passive, &pool->backends[i])];

		passive->pool_counts.last =
			hf_connections_add(&passive->pool_counts.last, &counts->last);
		passive->pool_counts.last_two =
			hf_connections_add(&passive->pool_counts.last_two, &counts->last_two);
	}
	for (enum peer_rank rank = 0; rank < PEER_RANKS; rank++)
		add_peers(passive, rank);
}

/* Returns what is known about a member of the selected pool. Only the time since its health verdict
 * last changed counts. */
struct hf_evidence hf_passive_evidence(const struct hf_passive *passive,
				       const struct hf_backend_status *u)
{
	const uint16_t id = id_of_member(passive, u);
	const struct hf_agent_state *host = hf_home_updater_agent(passive->deps.home_updater, id);
	const struct hf_answer_rate *counts = &passive->deps.answer_rates->backend[id];
	const struct hf_stamp stamp = hf_shared_stamp(passive->deps.shared, hf_now());
	struct hf_evidence e = {
		.services = passive->services,
		.service_count = passive->service_count,
		.seconds = hf_stamp_age(u->verdict.since, stamp).tenths / HF_STAMPS_PER_SECOND,
		.is_direct = u->member.encapsulation == HF_CONFIG_DIRECT,
		.node_presence = host->is_local ? HF_PRESENCE_ALIVE
						: hf_presences_find(passive->deps.presences,
								    &u->member.address),
		.had_lbhost = host->report_port && u->member.encapsulation != HF_CONFIG_DIRECT,
		.has_sent_conn_list = host->has_ever_sent_list,
		.returns_tunnel_probes = host->return_support,
		.answers_pings = hf_path_probes_has_replied(passive->deps.path_probes, id),
		.answers_no_client = hf_answer_rate_is_failing(counts, &passive->pool_counts),
		.connections_started = counts->last_two.begun,
		.connections_answered = counts->last_two.answered,
		.service_has_answered = passive->has_answered,
		.pool_connections = { passive->service_counts.begun,
				      passive->service_counts.answered },
		.report_at = hf_reports_fetched_at(passive->reports, id),
		.is_this_machine = host->is_local,
		.may_have_lbhost = hf_home_updater_is_undetermined(passive->deps.home_updater, id),
	};
	int ignored_error;

	e.report = hf_reports_get(passive->reports, id, &e.report_error);
	for (uint32_t i = 0; i < passive->peer_count && e.peer_count < HF_PEERS_MAX; i++)
		if (passive->peers[i] != id)
			e.peer[e.peer_count++] =
				hf_reports_get(passive->reports, passive->peers[i], &ignored_error);
	hf_penalties_limit_evidence(&passive->penalties, u->key, &e, stamp);
	return e;
}

static struct hf_suspect describe_suspect(const struct hf_passive *passive,
					  const struct hf_backend_status *u)
{
	const struct hf_plan_pool *pool = passive->pool;

	return (struct hf_suspect){
		.pool = pool->config,
		.members = pool->backends,
		.member = u,
		.member_count = pool->backend_count,
		.evidence = hf_passive_evidence(passive, u),
		.undrained_at = hf_override_last_ended(hf_shared_store(passive->deps.shared),
						       pool->config->name, u->member.name),
		.ports = hf_ports_find(&passive->ports, u->key),
	};
}

struct hf_penalty_summary hf_passive_penalty_summary(struct hf_passive *passive,
						     const struct hf_plan_pool *pool,
						     const struct hf_backend_status *u)
{
	const struct hf_penalty *first;
	struct hf_suspect suspect;

	if (!hf_penalties_find(&passive->penalties, u->key, &first))
		return (struct hf_penalty_summary){ .weight = u->weight };
	hf_passive_select_pool(passive, pool);
	suspect = describe_suspect(passive, u);
	return hf_penalties_summarise(&passive->penalties, &suspect);
}

bool hf_passive_serves(const struct hf_passive *passive, const struct hf_backend_status *u,
		       const struct hf_config_service *service)
{
	return hf_penalties_let_serve(&passive->penalties, u, service);
}

/* In Kubernetes, kube-proxy serves all ports, and no socket shows that. */
static bool has_ports(const struct hf_passive *passive, const struct hf_backend_status *u)
{
	return !u->member.is_unchecked && id_of_member(passive, u) != HF_NO_BACKEND &&
	       !passive->deps.lbnode->config->is_for_kubernetes;
}

static struct member_summary summarise_member(struct hf_passive *passive,
					      const struct hf_backend_status *u)
{
	const bool is_failing = hf_backend_is_unlisted(u)
					? !hf_verdict_is_up(&u->verdict) && !u->has_stopped
					: u->state == HF_USABLE_DOWN;

	/* Its first check waits for its ports, so the next round starts at once. */
	if (u->has_returned_from_drain)
		passive->is_round_urgent = true;
	return (struct member_summary){ u->key, id_of_member(passive, u),
					is_failing || u->has_returned_from_drain, u->weight,
					has_ports(passive, u) };
}

/* Returns false if out of memory. */
static bool update_summaries(struct hf_passive *passive, const struct hf_plan *plan)
{
	const uint64_t generation = hf_planner_generation(passive->deps.planner);
	const struct hf_plan_pool *const end = plan->pools + plan->config->pool_count;
	struct member_summary *summary;
	size_t count = 0;

	if (passive->summaries && passive->summaries_generation == generation)
		return true;
	for (const struct hf_plan_pool *pool = plan->pools; pool < end; pool++)
		count += hf_plan_total_backends(pool);
	free(passive->summaries);
	summary = passive->summaries = calloc(count + 1, sizeof(*summary));
	passive->summaries_generation = generation;
	for (const struct hf_plan_pool *pool = plan->pools; summary && pool < end; pool++)
		for (uint32_t i = 0; i < hf_plan_total_backends(pool); i++)
			*summary++ = summarise_member(passive, &pool->backends[i]);
	return passive->summaries;
}

static uint64_t epoch_of(const struct hf_passive *passive, uint16_t id)
{
	const struct hf_agent_state *host = hf_home_updater_agent(passive->deps.home_updater, id);

	return (uintptr_t)hf_planner_plan(passive->deps.planner)->config ^
	       (uint64_t)(host->return_support ? host->ticket ^ host->list_port : 0) << 32;
}

/* Whether the member's report is needed. */
static bool is_suspect(const struct hf_passive *passive, const struct hf_plan_pool *pool,
		       const struct member_summary *member)
{
	const struct hf_agent_state *host =
		hf_home_updater_agent(passive->deps.home_updater, member->id);
	const struct hf_conn_counters *last = &passive->deps.answer_rates->backend[member->id].last;
	const struct hf_health_target *t =
		pool->config->check.type ? hf_health_find_target(passive->deps.health, member->key)
					 : NULL;
	const struct hf_penalty *first;

	/* The member is down, fails checks or has a penalty. The report explains why, even without
	 * passive health. */
	if (member->needs_report || (t && t->is_checked_here && t->check.failures) ||
	    hf_penalties_find(&passive->penalties, member->key, &first))
		return true;
	if (member->has_ports &&
	    (host->has_report_pending || hf_ports_are_due(&passive->ports, member->key,
							  epoch_of(passive, member->id), hf_now())))
		return true;
	/* The member gets new connections, and its lbhost signals failures, or none of the recent
	 * ones was answered. */
	return member->has_weight && pool->config->passive != HF_CONFIG_PASSIVE_OFF &&
	       (host->has_report_pending || (last->begun && !last->answered));
}

static void request_from_peers(const struct hf_passive *passive, const struct hf_report_key *key)
{
	for (uint32_t i = 0; i < passive->peer_count; i++)
		hf_reports_request(passive->reports, passive->peers[i], key);
}

static void query_ports(struct hf_passive *passive, const struct hf_backend_status *u,
			const struct hf_evidence *e)
{
	const uint16_t id = id_of_member(passive, u);
	const struct hf_member_ports *m =
		hf_ports_query(&passive->ports, u->key, epoch_of(passive, id), e, hf_now());

	for (uint32_t i = 0; m && i < m->count; i++) {
		if (e->had_lbhost)
			hf_reports_request(passive->reports, id, &m->port[i].key);
		if (m->port[i].needs_probes)
			passive->deps.probe_port(passive->deps.context, m->member_key, &u->member,
						 &m->port[i].key);
	}
}

void hf_passive_on_port_probe(struct hf_passive *passive, uint64_t member_key,
			      const struct hf_report_key *key, enum hf_port_answer answer)
{
	hf_ports_on_probe(&passive->ports, member_key, key, answer);
}

/* A Kubernetes worker must run lbhost, while any other backend may do without. */
static enum hf_server_state observe_lbhost(const struct hf_passive *passive,
					   const struct hf_health_target *t, bool may_wait)
{
	const uint16_t id = hf_forwarding_backend_id(passive->deps.forwarding, t->member->identity);
	const struct hf_agent_state *host = hf_home_updater_agent(passive->deps.home_updater, id);
	const bool needs_lbhost = t->pool->check.needs_lbhost;
	const uint32_t lost = hf_agent_lost_probes(host);

	if (needs_lbhost && host->return_support)
		return host->is_kube_proxy_down ? HF_SERVER_LACKS_PROXY : HF_SERVER_ANSWERS;
	if (t->member->encapsulation == HF_CONFIG_DIRECT)
		return HF_SERVER_UNKNOWN;
	if (!host->return_support && (needs_lbhost || may_wait) &&
	    (!id || hf_home_updater_is_undetermined(passive->deps.home_updater, id)))
		return HF_SERVER_AWAITED;
	if (!host->return_support)
		return needs_lbhost || host->report_port || host->is_unreachable
			       ? HF_SERVER_SILENT
			       : HF_SERVER_UNKNOWN;
	if (lost > 1 && host->is_unreachable)
		return HF_SERVER_SILENT;
	return lost ? HF_SERVER_AWAITED : HF_SERVER_ANSWERS;
}

struct hf_server_view hf_passive_observe_server(const struct hf_passive *passive,
						const struct hf_health_target *t,
						struct hf_ms since)
{
	const enum hf_server_state lbhost = observe_lbhost(passive, t, since.ms);

	if (passive->deps.lbnode->config->is_for_kubernetes)
		return (struct hf_server_view){ lbhost, HF_PORT_UNKNOWN };
	return hf_ports_view(hf_ports_find(&passive->ports, t->key), lbhost, &t->pool->check,
			     since);
}

/* Requests reports from the member and its peers. A request can name only a few services, so the
 * most important come first. */
static void request_member_reports(struct hf_passive *passive, const struct hf_backend_status *u)
{
	const struct hf_evidence e = hf_passive_evidence(passive, u);
	const struct hf_penalty *penalty;
	const uint32_t penalty_count = hf_penalties_find(&passive->penalties, u->key, &penalty);
	const bool is_compared = u->state != HF_USABLE_DOWN;
	const uint16_t id = id_of_member(passive, u);
	struct hf_report_key key;

	if (has_ports(passive, u))
		query_ports(passive, u, &e);
	if (!e.had_lbhost || hf_backend_is_unlisted(u))
		return;
	hf_reports_request(passive->reports, id, NULL);
	/* The services with a penalty. */
	for (uint32_t i = 0; i < penalty_count; i++) {
		/* Family 0: the penalty is not about a particular service. */
		if (!penalty[i].finding.key.vip.family)
			continue;
		hf_reports_request(passive->reports, id, &penalty[i].finding.key);
		request_from_peers(passive, &penalty[i].finding.key);
	}
	/* The service that health checks go to. */
	if (hf_diagnosis_checked_service(passive->pool->config, &e, &key))
		hf_reports_request(passive->reports, id, &key);
	/* The services that seem to fail. The member reports those without being requested to, but
	 * its peers don't. */
	for (uint32_t i = 0; is_compared && e.report && i < e.report->count; i++)
		if (hf_service_seems_failing(&e.report->service[i]))
			request_from_peers(passive, &e.report->service[i].key);
	/* The pool's other TCP services that have a single VIP and port. */
	for (uint32_t i = 0;
	     is_compared && i < passive->service_count && i < HF_REPORT_REQUESTED_MAX; i++) {
		key = hf_service_report_key(passive->services[i]);
		if (key.protocol != IPPROTO_TCP || !hf_service_has_one_port(passive->services[i]))
			continue;
		hf_reports_request(passive->reports, id, &key);
		request_from_peers(passive, &key);
	}
}

void hf_passive_request_service(struct hf_passive *passive, const struct hf_backend_status *u,
				const struct hf_report_key *key)
{
	hf_reports_request(passive->reports, id_of_member(passive, u), key);
}

static bool has_recent_clients(const struct hf_service_report *service)
{
	for (int second = 0; second < ARRIVALS_WINDOW_S; second++)
		for (int result = 0; result < HF_RESULTS; result++)
			if (result != HF_RESULT_ABANDONED && service->second[second].count[result])
				return true;
	return false;
}

/* Returns whether the member's report shows recent new connections, and requests the next
 * report. */
enum hf_backend_arrivals hf_passive_query_arrivals(struct hf_passive *passive,
						   const struct hf_backend_status *u)
{
	const struct hf_evidence e = hf_passive_evidence(passive, u);
	enum hf_backend_arrivals arrivals = HF_ARRIVALS_UNKNOWN;

	for (uint32_t i = 0;
	     e.had_lbhost && i < passive->service_count && i < HF_REPORT_REQUESTED_MAX; i++) {
		const struct hf_report_key key = hf_service_report_key(passive->services[i]);
		const struct hf_service_report *service = hf_report_find(e.report, &key);

		if (passive->services[i]->protocol != IPPROTO_TCP)
			continue;
		hf_passive_request_service(passive, u, &key);
		if (service && has_recent_clients(service))
			arrivals = HF_ARRIVALS_SEEN;
		else if (arrivals != HF_ARRIVALS_SEEN && !e.report_error)
			arrivals = e.report ? HF_ARRIVALS_NONE : HF_ARRIVALS_REQUESTED;
	}
	return arrivals;
}

/* Logs a change of a penalty's state. A new penalty comes from the state ENDED. UNDONE means that
 * the penalty was lifted because the pool did worse without the backend. */
static void log_penalty(const struct hf_suspect *suspect, const struct hf_penalty *penalty,
			enum hf_penalty_state old_state)
{
	const char *name = suspect->member->member.name, *pool = suspect->pool->name;
	const struct hf_report_key *key = &penalty->finding.key;
	char text[HF_ADDRESS_TEXT];
	const char *service = penalty->is_pool_wide
				      ? "its TCP services"
				      : hf_endpoint_format(&key->vip, key->port, text);

	if (old_state == HF_PENALTY_ENDED && penalty->state == HF_PENALTY_UNDONE)
		hf_warning("pool %s was overloaded without backend %s; it may have too little "
			   "capacity, and gets no penalties for now",
			   pool, name);
	else if (old_state == HF_PENALTY_ENDED)
		hf_warning("backend %s of pool %s is down: %s; it gets no new connections to %s",
			   name, pool, hf_penalty_cause(penalty).text, service);
	else if (penalty->state == HF_PENALTY_EJECTED)
		hf_notice("backend %s of pool %s stays down after its trial for %s", name, pool,
			  service);
	else if (penalty->state == HF_PENALTY_HALF_OPEN)
		hf_notice("backend %s of pool %s is tried with a small share of %s", name, pool,
			  service);
	else if (penalty->state == HF_PENALTY_UNDONE)
		hf_warning("backend %s of pool %s is used for %s again, because the pool did worse "
			   "without it; it may have too little capacity",
			   name, pool, service);
	else if (old_state != HF_PENALTY_UNDONE && suspect->member->weight)
		hf_notice("backend %s of pool %s is up again for %s", name, pool, service);
}

/* Logs that a backend without a penalty is certainly failing its clients, at most once in
 * LOG_INTERVAL_MS. */
static void log_failure(struct hf_passive *passive, const struct hf_backend_status *u,
			const struct hf_evidence *evidence)
{
	const struct hf_config_pool *pool = passive->pool->config;
	const struct hf_outlier_finding finding = hf_outlier_detect(evidence);
	struct hf_ms *logged = &passive->last_logged[u->key % LOGGED_MAX];
	struct hf_diagnosis diagnosis;

	if (finding.harm < HF_HARM_CERTAIN ||
	    (logged->ms && hf_now().ms - logged->ms < LOG_INTERVAL_MS))
		return;
	*logged = hf_now();
	hf_diagnosis_of_finding(&diagnosis, &finding, pool, evidence);
	hf_warning("backend %s of pool %s fails its clients: %s", u->member.name, pool->name,
		   diagnosis.text[0] ? diagnosis.text : "they get no answer");
}

static void add_penalty_entry(struct hf_passive *passive, uint64_t key,
			      const struct hf_penalty *penalty)
{
	const uint16_t substitute =
		hf_forwarding_backend_id(passive->deps.forwarding, penalty->substitute);

	if (passive->entry_count < HF_PENALTY_ENTRIES)
		passive->entries[passive->entry_count++] =
			(struct hf_penalty_entry){ key, { penalty->share, substitute } };
}

/* Adds the data plane's entries for a penalty. A pool-wide penalty covers TCP, or all protocols if
 * the backend's tunnel is broken. Any other penalty covers one port of one service. */
static void add_penalty_entries(struct hf_passive *passive, const struct hf_penalty *penalty,
				uint16_t backend)
{
	static const uint8_t protocols[] = { IPPROTO_TCP, IPPROTO_UDP, HF_OTHER_PROTOCOLS };
	const struct hf_report_key *key = &penalty->finding.key;
	const struct hf_pools *pools = hf_forwarding_pools(passive->deps.forwarding);
	const uint16_t pool = hf_pools_find_id(pools, passive->pool->config);
	const struct hf_service *service;

	if (penalty->is_pool_wide) {
		for (size_t i = 0; i < (penalty->finding.is_tunnel_broken ? sizeof(protocols) : 1);
		     i++)
			add_penalty_entry(passive, hf_pool_penalty_key(pool, protocols[i], backend),
					  penalty);
		return;
	}
	/* Look up the service as the data plane would for a packet to that VIP and port. */
	service = hf_service_find_by_destination(hf_pools_services(pools), key->vip.word,
						 key->vip.family, htons(key->port), key->protocol);
	if (service && service->pool == pool)
		add_penalty_entry(passive,
				  hf_port_penalty_key(service->id, htons(key->port), backend),
				  penalty);
}

static void evaluate_member(struct hf_passive *passive, const struct hf_backend_status *u)
{
	struct hf_suspect suspect = describe_suspect(passive, u);
	const struct hf_penalty *penalty;

	if (!has_ports(passive, u))
		suspect.ports = NULL;
	hf_ports_update(&passive->ports, u->key, &suspect.evidence, &suspect.pool->check);
	if (hf_backend_is_unlisted(u))
		return;
	hf_penalties_evaluate(&passive->penalties, &suspect,
			      hf_shared_stamp(passive->deps.shared, hf_now()));
	for (uint32_t n = hf_penalties_find(&passive->penalties, u->key, &penalty); n; n--)
		add_penalty_entries(passive, penalty++, id_of_member(passive, u));
	if (u->weight && u->state != HF_USABLE_DOWN &&
	    !hf_penalties_cover(&passive->penalties, u->key, NULL) &&
	    suspect.pool->passive != HF_CONFIG_PASSIVE_OFF)
		log_failure(passive, u, &suspect.evidence);
}

/* Calls visit() for each suspect member of each pool, with that pool selected. */
static void visit_suspects(struct hf_passive *passive,
			   void (*visit)(struct hf_passive *passive,
					 const struct hf_backend_status *u))
{
	const struct hf_plan *plan = hf_planner_plan(passive->deps.planner);
	const struct member_summary *summary = passive->summaries;

	for (uint32_t n = 0; n < plan->config->pool_count; n++) {
		const struct hf_plan_pool *pool = &plan->pools[n];
		bool is_selected = false;

		for (uint32_t i = 0; i < hf_plan_total_backends(pool); i++) {
			if (!is_suspect(passive, pool, summary++))
				continue;
			if (!is_selected)
				hf_passive_select_pool(passive, pool);
			is_selected = true;
			visit(passive, &pool->backends[i]);
		}
	}
}

void hf_passive_tick(struct hf_passive *passive)
{
	const int64_t elapsed = hf_now().ms - passive->round_started.ms;

	if (!update_summaries(passive, hf_planner_plan(passive->deps.planner)))
		return;
	if (!passive->is_round_evaluated && elapsed >= EVALUATE_DELAY_MS) {
		passive->is_round_evaluated = true;
		passive->entry_count = 0;
		visit_suspects(passive, evaluate_member);
		hf_penalties_end_round(&passive->penalties);
		hf_penalty_map_write(passive->deps.dataplane->bpf, passive->entries,
				     passive->entry_count);
		hf_ports_expire(&passive->ports, hf_now());
	} else if (passive->is_round_evaluated &&
		   (elapsed >= ROUND_MS || passive->is_round_urgent)) {
		passive->is_round_evaluated = passive->is_round_urgent = false;
		passive->round_started = hf_now();
		passive->ports.budget = HF_PORTS_ROUND_MAX;
		visit_suspects(passive, request_member_reports);
		passive->ports.budget = 0;
	}
	hf_reports_tick(passive->reports);
}

struct hf_passive *hf_passive_new(const struct hf_passive_deps *deps)
{
	struct hf_passive *passive = calloc(1, sizeof(*passive));

	if (!passive)
		return NULL;
	passive->deps = *deps;
	passive->penalties.on_change = log_penalty;
	return passive;
}

int hf_passive_start(struct hf_passive *passive)
{
	passive->reports = hf_reports_new(passive->deps.home_updater, HF_REPORTS_HEALTH);
	return passive->reports ? 0 : -ENOMEM;
}

void hf_passive_stop(struct hf_passive *passive)
{
	hf_reports_stop(passive->reports);
}

void hf_passive_delete(struct hf_passive *passive)
{
	if (!passive)
		return;
	hf_reports_delete(passive->reports);
	hf_ports_expire(&passive->ports, HF_MS(HF_NEVER));
	free(passive->summaries);
	free(passive);
}
