// SPDX-License-Identifier: BSD-2-Clause
/* The state machine that penalty.h draws. A suspect's peers are its pool's other backends. */
#include "lbnode/passive/core/penalty.h"

#include <netinet/in.h>
#include <string.h>
#include <sys/param.h>

#include "lbnode/passive/core/capacity.h"
#include "lib/base/format.h"

/* How long a penalty lasts if the service may just be restarting. All these times are in
 * seconds. */
#define RESTART_PENALTY_S 4
#define BACKOFF_MIN_S	  10
#define BACKOFF_MAX_S	  60
/* A half-open penalty ends after this long without failures, even if no client has come to test the
 * backend. */
#define HALF_OPEN_MAX_S 120
/* An UNDONE penalty ends after this long at the latest. */
#define UNDONE_MAX_S 600
/* An UNDONE penalty ends after this long without failures. An ENDED one is retained for at least as
 * long. */
#define QUIET_S 60
/* Overload within this time after a penalty's end is attributed to the penalty. */
#define LATE_OVERLOAD_S 5

static uint32_t seconds_since(struct hf_stamp then, struct hf_stamp now)
{
	return hf_stamp_age(then, now).tenths / HF_STAMPS_PER_SECOND;
}

static uint32_t find_first_penalty(const struct hf_penalties *p, uint64_t member_key)
{
	uint32_t low = 0, high = p->count;

	while (low < high) {
		const uint32_t middle = (low + high) / 2;

		if (p->items[middle].member_key < member_key)
			low = middle + 1;
		else
			high = middle;
	}
	return low;
}

/* Returns how many penalties the member has, and sets *first to the first of them. */
uint32_t hf_penalties_find(const struct hf_penalties *p, uint64_t member_key,
			   const struct hf_penalty **first)
{
	const struct hf_penalty *end = *first = p->items + find_first_penalty(p, member_key);

	while (end < p->items + p->count && end->member_key == member_key)
		end++;
	return end - *first;
}

/* Limits the evidence so that old failures can't start a new penalty. For a service with an active
 * penalty, none of it counts. Otherwise only the time since the penalty's last change counts. */
void hf_penalties_limit_evidence(const struct hf_penalties *penalties, uint64_t member_key,
				 struct hf_evidence *e, struct hf_stamp stamp)
{
	const struct hf_penalty *p;

	e->limit_count = 0;
	for (uint32_t n = hf_penalties_find(penalties, member_key, &p); n; n--, p++) {
		const uint32_t seconds =
			hf_penalty_is_active(p) ? 0 : seconds_since(p->changed_at, stamp);

		if (p->is_pool_wide)
			e->seconds = MIN(e->seconds, seconds);
		else
			hf_evidence_limit_window(e, &p->finding.key, seconds);
	}
}

/* The backoff is the penalty's age when it last changed state. So it doubles with each failed test,
 * within its limits. */
struct hf_stamp hf_penalty_next_half_open(const struct hf_penalty *p)
{
	const uint32_t backoff = MAX(seconds_since(p->started_at, p->changed_at), BACKOFF_MIN_S);

	/* Stamps are times by the cluster's clock, in tenths of a second. */
	return HF_STAMP(p->changed_at.tenths + MIN(backoff, BACKOFF_MAX_S) * HF_STAMPS_PER_SECOND);
}

struct hf_cause hf_penalty_cause(const struct hf_penalty *p)
{
	const struct hf_report_key *key = &p->finding.key;

	if (p->finding.is_port_closed && (key->protocol == IPPROTO_UDP || !p->finding.cause_facts))
		return hf_cause_make(
			HF_CAUSE_OTHER,
			HF_FORMAT("%s port %u %s", key->protocol == IPPROTO_UDP ? "UDP" : "TCP",
				  key->port,
				  p->finding.result == HF_RESULT_REFUSED ? "is closed"
									 : "does not answer"));
	if (p->finding.result == HF_RESULT_REFUSED)
		return hf_cause_make(HF_CAUSE_REFUSED, "");
	if (p->finding.result == HF_RESULT_CUT)
		return hf_cause_make(HF_CAUSE_CLOSED, "");
	return hf_cause_make(
		p->finding.step == HF_CONN_STEP_ANSWER ? HF_CAUSE_HANGING : HF_CAUSE_CLIENTS, "");
}

/* Whether the member can get a penalty. It can't if health checks or an operator have already taken
 * it out of service, or if it is exempt from checks. The pool's `passive` setting must be one of
 * the two that eject backends. */
static bool is_eligible(const struct hf_suspect *s)
{
	return s->member->weight && s->member->state != HF_USABLE_DOWN &&
	       !s->member->member.is_unchecked &&
	       (s->pool->passive == HF_CONFIG_PASSIVE_HALF ||
		s->pool->passive == HF_CONFIG_PASSIVE_DOWN);
}

/* Whether the service may just be restarting: it refuses connections, the report shows no reason,
 * and this is its first penalty. Such a penalty ends quickly by itself, because for a server behind
 * NAT, no report would show that it listens again. */
static bool may_be_restart(const struct hf_penalty *p)
{
	return p->finding.result == HF_RESULT_REFUSED && !p->finding.cause_facts && !p->is_repeat;
}

/* Whether it is time to test the backend. Normally that is after the backoff. It is earlier if the
 * peers also fail clients, at more than a quarter of the pool's rate before the penalty. The
 * penalty then has a cost, and must not outlast the fault by a long backoff. */
static bool is_half_open_due(const struct hf_penalty *p, const struct hf_evidence *e,
			     struct hf_stamp stamp)
{
	return stamp.tenths >= hf_penalty_next_half_open(p).tenths ||
	       (e->seconds >= BACKOFF_MIN_S &&
		hf_peers_fail_more_than(e, &p->finding.key, p->baseline_failure_rate / 4,
					e->seconds));
}

static enum hf_penalty_state next_state_of_active(const struct hf_penalty *p, struct hf_evidence e,
						  struct hf_stamp stamp)
{
	enum hf_recovery recovery;

	/* Undoes the penalty at the first sign of overload at the peers, without waiting for
	 * clients to time out. Once queues have grown, they take long to shrink. */
	if (hf_peers_are_overloaded(&e, &p->finding.key, 0) ||
	    hf_peers_fail_more_than(&e, &p->finding.key, p->baseline_failure_rate,
				    seconds_since(p->started_at, stamp)))
		return HF_PENALTY_UNDONE;
	e.seconds = seconds_since(p->changed_at, stamp);
	recovery = hf_outlier_reevaluate(&p->finding, &e);
	if (recovery == HF_RECOVERY_DONE || (may_be_restart(p) && e.seconds >= RESTART_PENALTY_S))
		return HF_PENALTY_ENDED;
	/* The cause of the fault persists, so a test would be pointless. */
	if (recovery == HF_RECOVERY_CAUSE_PERSISTS)
		return HF_PENALTY_EJECTED;
	if (p->state == HF_PENALTY_EJECTED)
		return is_half_open_due(p, &e, stamp) ? HF_PENALTY_HALF_OPEN : HF_PENALTY_EJECTED;
	if (recovery == HF_RECOVERY_STILL_FAILS)
		return HF_PENALTY_EJECTED;
	return e.seconds >= HALF_OPEN_MAX_S ? HF_PENALTY_ENDED : HF_PENALTY_HALF_OPEN;
}

/* Whether peers are overloaded just after the penalty's end. Overload shows only after some
 * seconds, by which time a short penalty has ended. */
static bool has_caused_overload(const struct hf_penalty *p, const struct hf_suspect *s,
				struct hf_stamp stamp)
{
	return seconds_since(p->last_active_at, stamp) <= LATE_OVERLOAD_S &&
	       hf_peers_are_overloaded(&s->evidence, &p->finding.key, 0);
}

/* If nothing on the host answers, this node may be the one that is cut off, so the checkers decide
 * about silence. */
static bool is_closed(const struct hf_suspect *s, const struct hf_report_key *key)
{
	const struct hf_port *closed = NULL;
	bool host_answers = s->evidence.returns_tunnel_probes;

	for (uint32_t i = 0; s->ports && i < s->ports->count; i++) {
		const struct hf_port *port = &s->ports->port[i];

		host_answers |= port->answer == HF_PORT_ACCEPTS;
		if (port->state == HF_PORT_CLOSED && hf_report_key_equal(&port->key, key))
			closed = port;
	}
	return closed && (host_answers || closed->answer != HF_PORT_IS_SILENT);
}

static enum hf_penalty_state next_penalty_state(const struct hf_penalty *p,
						const struct hf_suspect *s, struct hf_stamp stamp)
{
	if (p->finding.is_port_closed)
		return is_closed(s, &p->finding.key) ? HF_PENALTY_EJECTED : HF_PENALTY_ENDED;
	/* An operator ends a penalty by undraining the backend. */
	if (s->undrained_at.tenths > p->started_at.tenths)
		return HF_PENALTY_ENDED;
	if (p->state == HF_PENALTY_ENDED)
		return has_caused_overload(p, s, stamp) ? HF_PENALTY_UNDONE : HF_PENALTY_ENDED;
	if (hf_penalty_is_active(p))
		return is_eligible(s) ? next_state_of_active(p, s->evidence, stamp)
				      : HF_PENALTY_ENDED;
	/* The penalty is UNDONE. */
	if (seconds_since(p->last_failing_at, stamp) >= QUIET_S ||
	    seconds_since(p->changed_at, stamp) >= UNDONE_MAX_S)
		return HF_PENALTY_ENDED;
	return HF_PENALTY_UNDONE;
}

/* Returns the share of its usual new connections that the backend gets, out of HF_PENALTY_PARTS.
 * That is 0 while ejected, and 1 while half-open. After the penalty's end it rises linearly during
 * the slow start. */
static uint32_t compute_share(const struct hf_penalty *p, const struct hf_suspect *s,
			      struct hf_stamp stamp)
{
	const uint64_t elapsed_ms = seconds_since(p->changed_at, stamp) * 1000ULL;

	if (hf_penalty_is_active(p))
		return p->state == HF_PENALTY_HALF_OPEN;
	if (p->state == HF_PENALTY_UNDONE || !is_eligible(s) ||
	    elapsed_ms >= s->pool->slow_start_ms)
		return HF_PENALTY_PARTS;
	return MAX(p->share, 1 + elapsed_ms * HF_PENALTY_PARTS / s->pool->slow_start_ms);
}

static bool has_closed_port(const struct hf_penalties *penalties, uint64_t member_key,
			    const struct hf_report_key *key)
{
	const struct hf_penalty *p;

	for (uint32_t n = hf_penalties_find(penalties, member_key, &p); n; n--, p++)
		if (p->finding.is_port_closed && hf_penalty_is_active(p) &&
		    hf_report_key_equal(&p->finding.key, key))
			return true;
	return false;
}

/* Rendezvous hashing gives all nodes the same answer, and spreads several members' flows. */
static uint64_t find_substitute(const struct hf_penalties *penalties, const struct hf_suspect *s,
				const struct hf_report_key *key)
{
	uint64_t best = 0, best_rank = 0;

	for (const struct hf_backend_status *m = s->members; m < s->members + s->member_count;
	     m++) {
		const bool is_backup =
			hf_backend_is_spare(m) && m->full_weight && !s->pool->has_one_active;
		const uint64_t rank =
			hf_hash_mix64(m->key ^ s->member->key) >> 1 | (uint64_t)!is_backup << 63;

		if ((m->weight || is_backup) && rank > best_rank &&
		    !has_closed_port(penalties, m->key, key)) {
			best = m->member.identity;
			best_rank = rank;
		}
	}
	return best;
}

static void update_penalty(const struct hf_penalties *penalties, struct hf_penalty *p,
			   const struct hf_suspect *s, struct hf_stamp stamp)
{
	const struct hf_service_report *report =
		hf_report_find(s->evidence.report, &p->finding.key);
	const enum hf_penalty_state old_state = p->state;

	if (hf_penalty_is_active(p) || !report || hf_service_seems_failing(report))
		p->last_failing_at = stamp;
	if (hf_penalty_is_active(p))
		p->last_active_at = stamp;
	p->state = next_penalty_state(p, s, stamp);
	if (p->state != old_state) {
		p->changed_at = stamp;
		penalties->on_change(s, p, old_state);
	}
	p->share = compute_share(p, s, stamp);
	p->substitute = p->finding.is_port_closed && hf_penalty_is_active(p)
				? find_substitute(penalties, s, &p->finding.key)
				: 0;
	p->survives_round = p->state != HF_PENALTY_ENDED || p->share < HF_PENALTY_PARTS ||
			    seconds_since(p->changed_at, stamp) < QUIET_S;
}

static bool is_overlapping(const struct hf_penalty *a, const struct hf_penalty *b)
{
	return a->is_pool_wide || b->is_pool_wide ||
	       hf_report_key_equal(&a->finding.key, &b->finding.key);
}

/* Whether the pool allows another penalty. It allows none while one is UNDONE. Unless the pool is
 * configured with `passive: down`, half of its backends must remain in service. */
static bool can_pool_afford(const struct hf_penalties *penalties, const struct hf_suspect *s,
			    const struct hf_penalty *candidate)
{
	/* Counts each ejected backend once, starting with the candidate. A backend's penalties are
	 * adjacent. */
	uint64_t last_counted = candidate->member_key;
	uint32_t ejected = 1;

	for (const struct hf_penalty *p = penalties->items; p < penalties->items + penalties->count;
	     p++) {
		if (p->pool_key != candidate->pool_key)
			continue;
		if (p->state == HF_PENALTY_UNDONE)
			return false;
		if (hf_penalty_is_active(p) && is_overlapping(p, candidate) &&
		    p->member_key != last_counted && p->member_key != candidate->member_key) {
			last_counted = p->member_key;
			ejected++;
		}
	}
	return s->pool->passive == HF_CONFIG_PASSIVE_DOWN ||
	       hf_pool_can_lose(s->members, s->member_count, ejected);
}

static double weight_fraction(const struct hf_suspect *s)
{
	double weights = 0;

	for (uint32_t i = 0; i < s->member_count; i++)
		weights += hf_backend_apply_factor(&s->members[i], s->members[i].weight);
	return hf_backend_apply_factor(s->member, s->member->weight) / MAX(weights, 1);
}

/* Inserts the penalty, or replaces the member's earlier one of the same scope. Returns false if the
 * array is full. */
static bool insert_penalty(struct hf_penalties *penalties, const struct hf_penalty *candidate)
{
	struct hf_penalty *p =
		penalties->items + find_first_penalty(penalties, candidate->member_key);
	const struct hf_penalty *end = penalties->items + penalties->count;

	for (; p < end && p->member_key == candidate->member_key; p++)
		if (p->is_pool_wide == candidate->is_pool_wide && is_overlapping(p, candidate)) {
			*p = *candidate;
			p->is_repeat = true;
			return true;
		}
	if (penalties->count == HF_MAX_PENALTIES)
		return false;
	memmove(p + 1, p, (end - p) * sizeof(*p));
	*p = *candidate;
	penalties->count++;
	return true;
}

/* Starts a penalty if the pool allows it. The penalty is pool-wide, covering all of the pool's TCP
 * services, if the finding names no service (family 0) or the backend has very many penalties
 * already. Returns whether the member's other services still need to be evaluated. */
static bool start_penalty(struct hf_penalties *penalties, const struct hf_suspect *s,
			  const struct hf_outlier_finding *f, struct hf_stamp stamp)
{
	const struct hf_penalty *first;
	const uint32_t count = hf_penalties_find(penalties, s->member->key, &first);
	const struct hf_penalty candidate = {
		.member_key = s->member->key,
		.pool_key = hf_name_key(s->pool->name),
		.finding = *f,
		.is_pool_wide = !f->key.vip.family ||
				(!f->is_port_closed && count >= HF_WINDOW_LIMITS_MAX / 2),
		.started_at = stamp,
		.changed_at = stamp,
		.baseline_failure_rate =
			hf_pool_estimate_failure_rate(&s->evidence, f, weight_fraction(s)),
		.survives_round = true,
	};

	if ((f->is_port_closed || can_pool_afford(penalties, s, &candidate)) &&
	    insert_penalty(penalties, &candidate))
		penalties->on_change(s, &candidate, HF_PENALTY_ENDED);
	return !candidate.is_pool_wide;
}

static void eject_closed_port(struct hf_penalties *penalties, const struct hf_suspect *s,
			      const struct hf_port *port, struct hf_stamp stamp)
{
	const struct hf_outlier_finding f = {
		.harm = HF_HARM_AVOIDABLE,
		.key = port->key,
		.result = port->answer == HF_PORT_IS_SILENT ? HF_RESULT_DROPPED : HF_RESULT_REFUSED,
		.cause_facts = port->closed_reports ? HF_NO_LISTENER : 0,
		.is_port_closed = true,
	};

	if (is_closed(s, &f.key) && !has_closed_port(penalties, s->member->key, &f.key))
		start_penalty(penalties, s, &f, stamp);
}

void hf_penalties_evaluate(struct hf_penalties *penalties, const struct hf_suspect *s,
			   struct hf_stamp stamp)
{
	const uint64_t member_key = s->member->key;
	struct hf_evidence e = s->evidence;
	struct hf_outlier_finding finding;

	for (uint32_t i = 0; s->ports && i < s->ports->count; i++)
		eject_closed_port(penalties, s, &s->ports->port[i], stamp);
	for (uint32_t i = find_first_penalty(penalties, member_key);
	     i < penalties->count && penalties->items[i].member_key == member_key; i++)
		update_penalty(penalties, &penalties->items[i], s, stamp);
	if (!is_eligible(s))
		return;
	hf_penalties_limit_evidence(penalties, member_key, &e, stamp);
	/* hf_outlier_detect() returns only the worst finding. A window of 0 seconds then hides its
	 * service, so that the next call finds another. AVOIDABLE means that peers would serve the
	 * failing clients. */
	do
		finding = hf_outlier_detect(&e);
	while (finding.harm == HF_HARM_AVOIDABLE && start_penalty(penalties, s, &finding, stamp) &&
	       hf_evidence_limit_window(&e, &finding.key, 0));
}

/* Removes the penalties that were not evaluated in this round, or are no longer needed. */
void hf_penalties_end_round(struct hf_penalties *p)
{
	uint32_t kept = 0;

	for (uint32_t i = 0; i < p->count; i++) {
		if (!p->items[i].survives_round)
			continue;
		p->items[kept] = p->items[i];
		p->items[kept++].survives_round = false;
	}
	p->count = kept;
}

static bool covers_service(const struct hf_penalty *p, const struct hf_config_service *service)
{
	if (!hf_penalty_is_active(p) ||
	    (service->stateless && p->finding.key.protocol != IPPROTO_UDP))
		return false;
	if (p->is_pool_wide)
		return service->protocol == IPPROTO_TCP || p->finding.is_tunnel_broken;
	return service->port == service->last_port &&
	       hf_service_matches_key(service, &p->finding.key);
}

bool hf_penalties_cover(const struct hf_penalties *penalties, uint64_t member_key,
			const struct hf_config_service *service)
{
	const struct hf_penalty *p;

	for (uint32_t n = hf_penalties_find(penalties, member_key, &p); n; n--, p++)
		if (service ? covers_service(p, service) : hf_penalty_is_active(p))
			return true;
	return false;
}

bool hf_penalties_let_serve(const struct hf_penalties *penalties, const struct hf_backend_status *m,
			    const struct hf_config_service *service)
{
	for (uint32_t i = 0; hf_backend_is_spare(m) && i < penalties->count; i++)
		if (penalties->items[i].substitute == m->member.identity &&
		    covers_service(&penalties->items[i], service))
			return true;
	return m->weight && m->state != HF_USABLE_DOWN &&
	       !hf_penalties_cover(penalties, m->key, service);
}

/* Whether clients still come to a closed port: no other backend has it open, or they can't be
 * diverted. */
static bool keeps_clients(const struct hf_suspect *s, const struct hf_penalty *p)
{
	for (uint32_t i = 0; i < s->evidence.service_count; i++)
		if (hf_service_matches_key(s->evidence.services[i], &p->finding.key) &&
		    !covers_service(p, s->evidence.services[i]))
			return true;
	return !p->substitute;
}

struct hf_penalty_summary hf_penalties_summarise(const struct hf_penalties *penalties,
						 const struct hf_suspect *s)
{
	struct hf_penalty_summary sum = { .weight = s->member->weight };
	const struct hf_penalty *first;
	const uint32_t count = hf_penalties_find(penalties, s->member->key, &first);

	for (const struct hf_penalty *p = first; p < first + count; p++) {
		sum.has_closed_port |= p->finding.is_port_closed && hf_penalty_is_active(p);
		if (p->finding.is_port_closed ? !hf_backend_is_up(s->member) : !is_eligible(s))
			continue;
		sum.was_undone |= p->state == HF_PENALTY_UNDONE;
		if (!hf_penalty_is_active(p))
			continue;
		sum.count++;
		if (p->finding.is_port_closed && s->member->weight && keeps_clients(s, p)) {
			sum.keeps_clients = true;
			sum.example = p;
		} else if (!sum.example || (p->is_pool_wide && !sum.keeps_clients)) {
			sum.example = p;
		}
	}
	if (!sum.example)
		return sum;
	/* The member counts as down only if an active penalty covers each of the pool's
	 * services. */
	for (uint32_t i = 0; i < s->evidence.service_count; i++)
		if (!hf_penalties_cover(penalties, s->member->key, s->evidence.services[i]))
			return sum;
	sum.is_down = true;
	/* Rounds up, so that a half-open member has a weight above 0. */
	sum.weight = howmany(sum.weight * sum.example->share, HF_PENALTY_PARTS);
	return sum;
}
