// SPDX-License-Identifier: BSD-2-Clause
/*
 * Decides whether a backend fails its real clients. Some connections fail anywhere, because of bots
 * and floods, so the backend is compared with its peers (other backends of the pool).
 * hf_outlier_detect() returns a finding (`f`): a fault, and its harm to clients. The backend is
 * ejected only for AVOIDABLE harm, which means that peers would serve those clients.
 * hf_outlier_reevaluate() then decides when it has recovered.
 *
 * The evidence (`e`) has a report from lbhost, the agent on each backend. For each service (`s`), a
 * report has flags (`facts`), such as a missing listener. It also counts new connections by result,
 * in buckets of one second, newest first. A connection must pass three steps, which are evaluated
 * separately. The results that fail them are:
 * - ACCEPT: REFUSED (reset) or DROPPED (the SYN got no reply).
 * - HANDSHAKE: UNCONFIRMED (the client did not complete it).
 * - ANSWER: IDLE (neither side sent data), CUT (closed without an answer), ABANDONED (the client
 *   gave up) or WAITING (it still waits).
 */
#include "lbnode/passive/core/outlier_detection.h"

#include <sys/param.h>

#include "lbnode/passive/core/capacity.h"

#define MIN_FAILURES 10 /* this many failures are not a coincidence */
/* Fewer failures are enough if no connection at all passes at this backend. */
#define MIN_FAILURES_IF_ALL_FAIL 5
#define MIN_CONNECTIONS		 3 /* fewer connections than this may be an accident */
/* Failures count as a fault only if the probability of their being a coincidence is at most
 * this. */
#define MAX_P_VALUE 1e-8

#define MIN_DURATION_S	 2  /* failures must span this time, unless a fact explains them */
#define RECENT_S	 15 /* a connection that began earlier says nothing about the present */
#define SERVING_WINDOW_S 5  /* only a connection this recent shows that a backend serves */

/* A service is idle if it has had no clients for this long. */
#define IDLE_S		     20
#define NODE_COUNTS_WINDOW_S 10 /* the time that a node's own connection counts cover */

#define VIP_FACTS (HF_VIP_NOT_LOCAL | HF_VIP_NOT_IN_OPTIONS)

/* Returns those of the service's facts that are a cause of this result. A missing listener counts
 * only if there once was one, since lbhost can't see listeners in containers. */
static uint16_t find_cause_facts(const struct hf_service_report *s, enum hf_conn_result result)
{
	if (result == HF_RESULT_REFUSED)
		return s->facts & HF_HAD_LISTENER ? s->facts & HF_NO_LISTENER : 0;
	return result == HF_RESULT_DROPPED ? s->facts & (VIP_FACTS | HF_NO_ROUTE) : 0;
}

/* Counts the connections of the last `seconds` that passed, failed or are pending at a step. `s`
 * may be NULL. */
static struct hf_step_counts count_step(const struct hf_service_report *s, enum hf_conn_step step,
					uint32_t seconds)
{
	struct hf_step_counts counts = { 0 };

	for (uint32_t i = 0; s && i < MIN(seconds, HF_REPORT_SECONDS); i++)
		hf_step_counts_add(&counts, &s->second[i], step);
	return counts;
}

static uint32_t count_result(const struct hf_service_report *s, enum hf_conn_result result,
			     uint32_t seconds)
{
	uint32_t count = 0;

	for (uint32_t i = 0; s && i < MIN(seconds, HF_REPORT_SECONDS); i++)
		count += s->second[i].count[result];
	return count;
}

/* Counts of the peers' connections to the same service. */
struct peer_counts {
	/* Counted only at peers where some connection has passed, since the others may have the
	 * same fault. */
	uint64_t passed, total;
	uint64_t failed; /* at all peers */
	/* Number of peers where some connection has passed. */
	uint32_t serving_peers;
};

static struct peer_counts count_at_peers(const struct hf_evidence *e,
					 const struct hf_report_key *key, enum hf_conn_step step,
					 uint32_t seconds)
{
	struct peer_counts sum = { 0 };

	for (uint32_t i = 0; i < e->peer_count; i++) {
		const struct hf_service_report *s = hf_report_find(e->peer[i], key);
		struct hf_step_counts t = count_step(s, step, seconds);

		/* An abandoned connection counts when it ends, long after its handshake. */
		if (step != HF_CONN_STEP_ANSWER)
			t.passed -= count_result(s, HF_RESULT_ABANDONED, seconds);
		sum.failed += t.failed;
		sum.serving_peers += t.passed > 0;
		sum.passed += t.passed;
		/* Pending requests are included, because backends differ in how long a connection
		 * may wait before it counts as failed. */
		sum.total += t.passed ? t.passed + t.failed +
						(step == HF_CONN_STEP_ANSWER ? t.pending : 0)
				      : 0;
	}
	return sum;
}

/* Returns how many of the backend's connections would have passed at its peers. Returns 0 if less
 * than half pass there, since clients may then be the cause. */
static uint64_t expected_passes(const struct hf_step_counts *own, const struct peer_counts *peers)
{
	if (peers->passed < MIN_CONNECTIONS || peers->passed * 2 < peers->total)
		return 0;
	return ((uint64_t)own->passed + own->failed) * peers->passed / peers->total;
}

/* Whether far fewer connections pass at the backend than would pass at its peers. */
static bool is_worse_than_peers(const struct hf_step_counts *own, const struct peer_counts *peers,
				enum hf_conn_result failure)
{
	/* "Far fewer" usually means less than half. With IDLE, ABANDONED or WAITING it means less
	 * than a twentieth, since many unanswered connections are merely idle, or are long
	 * polls. */
	const uint64_t factor =
		failure == HF_RESULT_IDLE || failure >= HF_RESULT_ABANDONED ? 20 : 2;
	const uint64_t expected = expected_passes(own, peers);

	/* Connections that were closed without an answer need more evidence. A healthy backend
	 * closes bots' connections at once, while real clients' answers are still pending. And a
	 * small site's bots may outnumber its visitors for a while. */
	if (failure == HF_RESULT_CUT &&
	    (own->pending >= own->failed || (own->passed && own->failed < 2 * MIN_FAILURES)))
		return false;
	/* Nothing passes here, and at least 90 % pass at peers. */
	if (!own->passed && peers->passed * 10 >= peers->total * 9)
		return expected >= MIN_FAILURES_IF_ALL_FAIL;
	return expected >= own->passed + MIN_FAILURES && expected > own->passed * factor;
}

/* The failures at one step, summed over the last seconds. */
struct failure_sum {
	uint32_t count[HF_RESULTS], syn_retries;
	/* The most frequent failure; HF_RESULT_NONE (0) until the first failure is added. */
	enum hf_conn_result dominant;
	uint32_t newest, oldest; /* ages of the newest and the oldest failure, in seconds */
};

/* Adds the failures of the second that was `ago` seconds ago. Seconds must be added newest
 * first. */
static void add_failures(struct failure_sum *sum, const struct hf_second_stats *second,
			 enum hf_conn_step step, uint32_t ago)
{
	sum->syn_retries += second->syn_retries;
	for (enum hf_conn_result r = 0; r < HF_RESULTS; r++) {
		if (!hf_result_fails_step(r, step) || !second->count[r])
			continue;
		sum->newest = sum->dominant ? sum->newest : ago;
		sum->oldest = ago;
		sum->count[r] += second->count[r];
		sum->dominant = sum->count[r] > sum->count[sum->dominant] ? r : sum->dominant;
	}
}

/* Whether some peer passes connections, and lacks the facts that cause this backend's fault. If
 * lbhost has seen no listener at that peer, its facts prove little, so it must also have no recent
 * failures. */
static bool has_peer_without_cause(const struct hf_evidence *e, const struct hf_outlier_finding *f)
{
	for (uint32_t i = 0; i < e->peer_count; i++) {
		const struct hf_service_report *s = hf_report_find(e->peer[i], &f->key);
		const struct hf_step_counts all = count_step(s, f->step, HF_REPORT_SECONDS);

		if (s && !find_cause_facts(s, f->result) && all.passed &&
		    (s->facts & HF_HAD_LISTENER ||
		     !count_step(s, f->step, SERVING_WINDOW_S).failed))
			return true;
	}
	return false;
}

/* Returns the fraction of connections that fail at the peers, over their whole reports. Only peers
 * that have served in the last `seconds` count. */
static double peer_usual_failure_rate(const struct hf_evidence *e,
				      const struct hf_outlier_finding *f, uint32_t seconds)
{
	double failed = 0, all = 1;

	for (uint32_t i = 0; i < e->peer_count; i++) {
		const struct hf_service_report *s = hf_report_find(e->peer[i], &f->key);
		const struct hf_step_counts usual = count_step(s, f->step, HF_REPORT_SECONDS);

		if (!count_step(s, f->step, seconds).passed)
			continue;
		failed += usual.failed;
		all += usual.failed + usual.passed;
	}
	return failed / all;
}

/* Returns the backend's usual rate of closing connections without an answer: the fraction before
 * the last `seconds`. Returns 0 for other failures, or if it did not serve most connections then.
 * The peers' rate may be too low a baseline, for example if they answer even bots with an error
 * page. */
static double own_usual_close_rate(const struct hf_evidence *e, const struct hf_outlier_finding *f,
				   uint32_t seconds)
{
	const struct hf_service_report *s = hf_report_find(e->report, &f->key);
	const struct hf_step_counts all = count_step(s, f->step, HF_REPORT_SECONDS),
				    recent = count_step(s, f->step, seconds);
	const double failed = all.failed - recent.failed, passed = all.passed - recent.passed;

	return f->result == HF_RESULT_CUT && passed > failed ? failed / (passed + failed) : 0;
}

/* Whether the failures may be a coincidence. Some clients, such as bots, fail at any backend, and
 * this one may just have got more than its share of them. The number of failures would then be
 * binomially distributed, at the usual rate. */
static bool may_be_coincidence(const struct hf_evidence *e, const struct hf_outlier_finding *f,
			       const struct hf_step_counts *own, uint32_t seconds)
{
	const double rate = MAX(peer_usual_failure_rate(e, f, seconds),
				own_usual_close_rate(e, f, seconds + 1));
	/* Clients that only this backend refuses are part of the usual rate, too. */
	const uint32_t others =
		f->result != HF_RESULT_CUT
			? 0
			: own->pending + count_result(hf_report_find(e->report, &f->key),
						      HF_RESULT_REFUSED, seconds + 1);
	double p_value = 1;

	/* More than a hundred failures are never a coincidence. */
	if (own->failed > MIN_FAILURES * MIN_FAILURES)
		return false;
	/* An upper bound for the probability of k or more failures in n connections: C(n, k) *
	 * rate^k. */
	for (uint32_t i = 1; i <= own->failed; i++)
		p_value *= rate * (own->passed + others + i) / i;
	return p_value > MAX_P_VALUE;
}

/* A set of clients is a 64-bit mask, in which each client address hashes to one bit. Returns the
 * unions of the sets of the last `seconds`; the result's other fields are 0. */
static struct hf_second_stats merge_client_sets(const struct hf_service_report *s, uint32_t seconds)
{
	struct hf_second_stats all = { .served = 0 };

	for (uint32_t i = 0; s && i < MIN(seconds, HF_REPORT_SECONDS); i++) {
		all.unconnected |= s->second[i].unconnected;
		all.unanswered |= s->second[i].unanswered;
		all.connected |= s->second[i].connected;
		all.served |= s->second[i].served;
	}
	return all;
}

/* Returns the set of a service's clients, as a bit mask. All bits are set if the service has
 * recently had several clients. */
static uint64_t find_known_clients(const struct hf_service_report *s)
{
	return s && s->facts & HF_HAS_MANY_CLIENTS
		       ? UINT64_MAX
		       : merge_client_sets(s, HF_REPORT_SECONDS).connected;
}

/* Whether at least as many clients fail as are served, counting addresses rather than connections.
 * A single failing client is not enough, unless the service has no other. For the ANSWER step, a
 * client with data on an old connection counts as served. For the earlier steps, only a new
 * connection counts. */
static bool is_majority_of_clients_failing(const struct hf_evidence *e,
					   const struct hf_service_report *s,
					   enum hf_conn_step step, uint32_t seconds)
{
	const struct hf_second_stats own = merge_client_sets(s, seconds);
	const uint64_t failing = step == HF_CONN_STEP_ANSWER ? own.unanswered : own.unconnected;
	const uint64_t served = step == HF_CONN_STEP_ANSWER ? own.served : own.connected;
	uint64_t all = find_known_clients(s);

	for (uint32_t i = 0; i < e->peer_count; i++)
		all |= find_known_clients(hf_report_find(e->peer[i], &s->key));
	return hf_clients_are_evidence(failing, all) &&
	       __builtin_popcountll(failing) >= __builtin_popcountll(served);
}

/* Whether the failures count against the backend. */
static bool are_failures_meaningful(const struct hf_evidence *e, const struct hf_service_report *s,
				    const struct hf_outlier_finding *f, uint32_t seconds)
{
	/* ABANDONED or WAITING: no failure at a service that does answer, but often takes long
	 * (long polls). */
	if (f->result >= HF_RESULT_ABANDONED && s->facts & HF_HAS_ANSWERED &&
	    !hf_service_wait_is_failure(s))
		return false;
	/* A missing listener or VIP affects all clients, no matter which of them have run into it.
	 * Without such a cause, most clients must fail. */
	return f->cause_facts & ~HF_NO_ROUTE ||
	       is_majority_of_clients_failing(e, s, f->step, seconds);
}

/* Whether the backend fails while its peers serve. Peers must have served during the failures;
 * those that served only before or after may have had the same fault. */
static bool is_outlier(const struct hf_evidence *e, const struct hf_outlier_finding *f,
		       const struct hf_step_counts *own, const struct failure_sum *failures)
{
	const struct peer_counts until_now =
		count_at_peers(e, &f->key, f->step, failures->oldest + 1);

	/* A known cause is proof of the fault. A missing route is the exception, since it may
	 * affect only one client. */
	if (f->cause_facts & ~HF_NO_ROUTE)
		return has_peer_without_cause(e, f);
	/* The last comparison tests that peers have passed a connection between the oldest and the
	 * newest failure. */
	return is_worse_than_peers(own, &until_now, f->result) &&
	       !may_be_coincidence(e, f, own, failures->oldest) &&
	       count_at_peers(e, &f->key, f->step, failures->oldest).passed >
		       count_at_peers(e, &f->key, f->step, failures->newest + 1).passed;
}

static bool is_healthy(const struct hf_step_counts *own)
{
	return own->passed >= MIN_CONNECTIONS && own->passed > own->failed + own->pending;
}

/* Whether clients used to get answers, and now none does, not even on an old connection. */
static bool has_stopped_serving(const struct hf_service_report *s)
{
	return s->facts & HF_LOSES_CLIENTS && !merge_client_sets(s, SERVING_WINDOW_S).served;
}

/* Rates the harm when no connection passes at this backend, and hardly any at its peers. Floods,
 * scans and one-way protocols look the same, so each kind of failure needs a sign of real
 * clients. */
static enum hf_harm classify_total_failure(const struct hf_evidence *e,
					   const struct hf_service_report *s,
					   const struct failure_sum *failures)
{
	const enum hf_harm harm =
		hf_evidence_is_service_used(e, s) ? HF_HARM_CERTAIN : HF_HARM_POSSIBLE;

	if (find_cause_facts(s, failures->dominant))
		return harm;
	switch (failures->dominant) {
	case HF_RESULT_REFUSED:
		return harm;
	case HF_RESULT_DROPPED:
	case HF_RESULT_UNCONFIRMED:
		/* Real clients retransmit their SYNs, and a flood does not. */
		if (failures->syn_retries >= MIN_CONNECTIONS)
			return harm;
		return failures->dominant == HF_RESULT_DROPPED ? HF_HARM_POSSIBLE : HF_HARM_NONE;
	case HF_RESULT_CUT:
	case HF_RESULT_ABANDONED:
		return has_stopped_serving(s) ? HF_HARM_CERTAIN : HF_HARM_NONE;
	case HF_RESULT_WAITING:
		return has_stopped_serving(s) ? HF_HARM_POSSIBLE : HF_HARM_NONE;
	default:
		return HF_HARM_NONE;
	}
}

/* Rates the harm when some connections pass, but most fail, at the peers too. */
static enum hf_harm classify_common_failure(const struct hf_service_report *s,
					    const struct failure_sum *failures)
{
	const bool has_real_clients = failures->syn_retries >= MIN_FAILURES;

	switch (failures->dominant) {
	case HF_RESULT_DROPPED:
	case HF_RESULT_UNCONFIRMED:
		/* A firewall may be keeping unwanted clients out. */
		return !has_real_clients	  ? HF_HARM_NONE
		       : s->facts & HF_QUEUE_FULL ? HF_HARM_CERTAIN
						  : HF_HARM_POSSIBLE;
	case HF_RESULT_ABANDONED:
	case HF_RESULT_WAITING:
		return s->facts & HF_HAS_ANSWERED ? HF_HARM_CERTAIN : HF_HARM_NONE;
	default:
		return failures->dominant == HF_RESULT_IDLE ? HF_HARM_NONE : HF_HARM_POSSIBLE;
	}
}

/* Whether the service is meant to answer, so that silence (IDLE, ABANDONED or WAITING) is a fault.
 * It is if it has answered here before, or answers at two peers. One peer is not enough: it may be
 * the broken one, and be sending error messages. Always true for other failures. */
static bool is_answer_expected(const struct hf_service_report *s, enum hf_conn_result failure,
			       const struct peer_counts *peers)
{
	return !hf_result_fails_step(failure, HF_CONN_STEP_ANSWER) || failure == HF_RESULT_CUT ||
	       s->facts & HF_HAS_ANSWERED || peers->serving_peers > 1;
}

/* Whether nothing passes here, and hardly more than a tenth at the peers. If nothing passes there
 * either, their failures count too: a quiet service has only a few at each backend. */
static bool fails_everywhere(const struct hf_step_counts *own, const struct peer_counts *peers)
{
	return !own->passed && peers->passed * 10 < peers->total + 10 &&
	       own->failed + (peers->passed ? 0 : peers->failed) >= MIN_FAILURES_IF_ALL_FAIL;
}

static void update_worst(struct hf_outlier_finding *worst, struct hf_outlier_finding other)
{
	if (other.harm > worst->harm)
		*worst = other;
}

/* Evaluates one step of a service's connections, and returns the worst finding. Extends the time
 * window backwards a second at a time, and tests each window. Stops once the window shows a healthy
 * backend: after a second or two for a busy service, and later for others. */
static struct hf_outlier_finding evaluate_step(const struct hf_evidence *e,
					       const struct hf_service_report *s,
					       enum hf_conn_step step)
{
	struct hf_outlier_finding worst = { .harm = HF_HARM_NONE },
				  f = { .key = s->key, .step = step };
	struct failure_sum failures = { .syn_retries = 0 };
	const uint32_t seconds = hf_evidence_window_s(e, &s->key);
	struct hf_step_counts own = { 0 };

	for (uint32_t ago = 0; ago < seconds && !is_healthy(&own); ago++) {
		const uint32_t old_failed = own.failed;
		struct peer_counts peers;

		hf_step_counts_add(&own, &s->second[ago], step);
		add_failures(&failures, &s->second[ago], step, ago);
		f.result = failures.dominant;
		f.cause_facts = find_cause_facts(s, f.result);
		/* Skips a window that adds no failure, has no recent one, or has only a short burst
		 * that no fact explains. */
		if (own.failed == old_failed || failures.newest > RECENT_S ||
		    (!f.cause_facts && failures.oldest - failures.newest < MIN_DURATION_S))
			continue;
		if (!are_failures_meaningful(e, s, &f, ago + 1))
			continue;
		f.pass_rate = f.cause_facts ? 0 : (double)own.passed / (own.passed + own.failed);
		peers = count_at_peers(e, &s->key, step, ago + 1);
		if (is_outlier(e, &f, &own, &failures))
			f.harm = is_answer_expected(s, f.result, &peers) ? HF_HARM_AVOIDABLE
									 : HF_HARM_POSSIBLE;
		else if (fails_everywhere(&own, &peers))
			f.harm = classify_total_failure(e, s, &failures);
		if (!f.harm && own.passed && own.failed >= own.passed + MIN_FAILURES &&
		    peers.failed >= peers.passed)
			f.harm = classify_common_failure(s, &failures);
		update_worst(&worst, f);
	}
	return worst;
}

static bool has_serving_peer(const struct hf_evidence *e, const struct hf_report_key *key)
{
	for (uint32_t i = 0; i < e->peer_count; i++) {
		const struct hf_service_report *s = hf_report_find(e->peer[i], key);

		if (s && s->silent_s < SERVING_WINDOW_S && s->facts & HF_HAS_ANSWERED &&
		    !s->unaccepted && !s->unread)
			return true;
	}
	return false;
}

/* Whether real clients are waiting for the service: there are unread requests, or more connections
 * were opened than answered. The accept queue alone does not show that, since the nodes' health
 * checks wait there too. */
static bool are_clients_waiting(const struct hf_service_report *s)
{
	return s->unread || count_step(s, HF_CONN_STEP_HANDSHAKE, HF_REPORT_SECONDS).passed >=
				    count_step(s, HF_CONN_STEP_ANSWER, HF_REPORT_SECONDS).passed +
					    MIN_CONNECTIONS;
}

/* Whether this backend sends less than usual after TLS handshakes, while some peer sends the usual
 * amount. If all backends send less, clients may just be requesting something else. */
static bool does_tls_stall_here(const struct hf_evidence *e, const struct hf_service_report *s)
{
	for (uint32_t i = 0; s->facts & HF_TLS_STALLS && i < e->peer_count; i++) {
		const struct hf_service_report *peer = hf_report_find(e->peer[i], &s->key);

		if (peer && peer->facts & HF_TLS_REPLIES)
			return s->failing_s >= MIN_DURATION_S;
	}
	return false;
}

/*
 * Detects faults that the counts of connections miss: a stuck service, a missing VIP, or stalled
 * TLS.
 */
static struct hf_outlier_finding evaluate_facts(const struct hf_evidence *e,
						const struct hf_service_report *s)
{
	const struct peer_counts peers =
		count_at_peers(e, &s->key, HF_CONN_STEP_HANDSHAKE, SERVING_WINDOW_S);
	struct hf_outlier_finding finding = { .key = s->key };

	if (hf_service_is_stuck(s) && are_clients_waiting(s)) {
		finding.harm = has_serving_peer(e, &s->key) ? HF_HARM_AVOIDABLE : HF_HARM_CERTAIN;
		finding.step = HF_CONN_STEP_ANSWER;
		finding.result = HF_RESULT_WAITING;
		/* The backend lacks the VIP, gets packets for VIPs that it lacks
		 * (`gets_other_vips`), and has accepted nothing in the last 3 s. lbhost can't count
		 * connections to such a VIP. So the sign of real clients is connections at the
		 * peers, or unanswered ones at this node. */
	} else if (s->facts & VIP_FACTS && e->report->gets_other_vips &&
		   !count_step(s, HF_CONN_STEP_ACCEPT, MIN_CONNECTIONS).passed &&
		   (peers.passed >= MIN_CONNECTIONS ||
		    e->connections_started >= e->connections_answered + MIN_CONNECTIONS)) {
		finding.harm = peers.passed >= MIN_CONNECTIONS	   ? HF_HARM_AVOIDABLE
			       : hf_evidence_is_service_used(e, s) ? HF_HARM_CERTAIN
								   : HF_HARM_POSSIBLE;
		finding.result = HF_RESULT_DROPPED;
		finding.cause_facts = s->facts & VIP_FACTS;
	} else if (does_tls_stall_here(e, s)) {
		finding.harm = HF_HARM_POSSIBLE;
		finding.cause_facts = HF_TLS_STALLS;
	}
	return finding;
}

/* Returns the worst finding for one service. The harm is not rated as avoidable if the peers are
 * overloaded. Nor is it for a stateless service: that has no flow table entries, so its new
 * connections can't be redirected without moving the existing ones. */
static struct hf_outlier_finding
evaluate_service(const struct hf_evidence *e, const struct hf_service_report *s, bool is_stateless)
{
	struct hf_outlier_finding worst = { .harm = HF_HARM_NONE };

	for (enum hf_conn_step step = 0; step < HF_CONN_STEPS; step++)
		update_worst(&worst, evaluate_step(e, s, step));
	update_worst(&worst, evaluate_facts(e, s));
	worst.lacks_capacity = hf_peers_are_overloaded(e, &s->key, s->facts);
	if (worst.lacks_capacity || is_stateless)
		worst.harm = MIN(worst.harm, HF_HARM_CERTAIN);
	return worst;
}

/* Evaluates all of the backend's services, and returns the worst finding. */
struct hf_outlier_finding hf_outlier_detect(const struct hf_evidence *e)
{
	struct hf_outlier_finding worst = { .harm = HF_HARM_NONE };
	/* A working lbhost returns the probes that this node sends through its tunnel. */
	const bool is_tunnel_broken = e->had_lbhost && !e->returns_tunnel_probes;
	bool sees_clients = false;

	for (uint32_t i = 0; e->report && i < e->report->count; i++) {
		const struct hf_service_report *s = &e->report->service[i];
		const struct hf_config_service *service = hf_evidence_find_service(e, s);

		if (!service)
			continue;
		sees_clients |= count_step(s, HF_CONN_STEP_ACCEPT, RECENT_S).passed ||
				count_step(s, HF_CONN_STEP_ACCEPT, RECENT_S).failed ||
				s->facts & VIP_FACTS;
		if (hf_evidence_window_s(e, &s->key))
			update_worst(&worst, evaluate_service(e, s, service->stateless));
	}
	/* The last resort is this node's own connection counts, which distinguish neither services
	 * nor clients. They are unfit if they reach back to before the backend's last change of
	 * state. They are unnecessary if the tunnel works, and the report shows clients or is still
	 * awaited. */
	if (e->seconds < NODE_COUNTS_WINDOW_S ||
	    (e->returns_tunnel_probes &&
	     (sees_clients || (e->had_lbhost && !e->report && !e->report_error))))
		return worst;
	/* They may also be those of another pool with the same host. */
	if (!is_tunnel_broken &&
	    e->pool_connections.begun < e->pool_connections.answered + MIN_CONNECTIONS)
		return worst;
	if (e->answers_no_client ||
	    (is_tunnel_broken && e->connections_started >= MIN_FAILURES_IF_ALL_FAIL &&
	     !e->connections_answered))
		update_worst(&worst, (struct hf_outlier_finding){
					     .harm = e->answers_no_client ? HF_HARM_AVOIDABLE
									  : HF_HARM_CERTAIN,
					     .step = HF_CONN_STEP_HANDSHAKE,
					     .is_tunnel_broken = is_tunnel_broken,
				     });
	return worst;
}

/* Whether a backend that was ejected for `f` fails again, at any step. */
static bool fails_again(const struct hf_evidence *e, const struct hf_service_report *s,
			const struct hf_outlier_finding *f)
{
	/* A slow answer counts as a failure only if the earlier fault was a hang. */
	const bool has_hung = f->step == HF_CONN_STEP_ANSWER && f->result != HF_RESULT_CUT;
	const uint32_t slow = count_result(s, HF_RESULT_WAITING, e->seconds) +
			      count_result(s, HF_RESULT_ABANDONED, e->seconds);

	for (enum hf_conn_step step = 0; step < HF_CONN_STEPS; step++) {
		const struct hf_step_counts own = count_step(s, step, e->seconds);
		const uint32_t excused = step == HF_CONN_STEP_ANSWER && !has_hung ? slow : 0;
		const struct peer_counts peers = count_at_peers(e, &s->key, step, RECENT_S);
		const bool is_failure_rare = peers.passed * 10 >= peers.total * 9;

		/* Most connections must pass at the peers. Here, failures must outnumber passes: by
		 * one if failures are rare at the peers, and otherwise by two. */
		if (peers.passed * 2 > peers.total &&
		    own.failed > own.passed + excused + !is_failure_rare)
			return true;
	}
	return false;
}

/* Whether the fault is refused connections, and the peers refuse most connections too, so that
 * clients fare no better there. Failures that load can cause are left to capacity.h. */
static bool peers_fail_too(const struct hf_evidence *e, const struct hf_outlier_finding *f)
{
	const struct peer_counts peers = count_at_peers(e, &f->key, f->step, SERVING_WINDOW_S);

	return f->result == HF_RESULT_REFUSED && peers.failed >= MIN_FAILURES &&
	       peers.failed > peers.passed;
}

/* Whether the connections that were waiting when the penalty (ejection) began have since got their
 * answers. */
static bool was_only_slow(const struct hf_evidence *e, const struct hf_service_report *s)
{
	const struct hf_step_counts since = count_step(s, HF_CONN_STEP_ANSWER, e->seconds);
	const struct hf_step_counts all = count_step(s, HF_CONN_STEP_ANSWER, e->seconds + RECENT_S);

	return all.passed - since.passed >= MIN_CONNECTIONS && !all.failed &&
	       !hf_service_is_stuck(s);
}

/* Decides whether a backend has recovered from the fault `f`, for which it was ejected. It now gets
 * only a few test connections (half-open), or none. `e->seconds` is the time since that phase
 * began. */
enum hf_recovery hf_outlier_reevaluate(const struct hf_outlier_finding *f,
				       const struct hf_evidence *e)
{
	const struct hf_service_report *s = hf_report_find(e->report, &f->key);
	struct hf_step_counts own = count_step(s, f->step, e->seconds);

	if (f->is_tunnel_broken)
		return e->returns_tunnel_probes ? HF_RECOVERY_DONE : HF_RECOVERY_CAUSE_PERSISTS;
	/* The known cause has gone. Or none was known, and the peers are no better. */
	if (s && (f->cause_facts ? !(s->facts & f->cause_facts) : peers_fail_too(e, f)))
		return HF_RECOVERY_DONE;
	if (s && f->result == HF_RESULT_WAITING && was_only_slow(e, s))
		return HF_RECOVERY_DONE;
	if (s && (hf_service_is_stuck(s) || s->facts & f->cause_facts & HF_VIP_NOT_IN_OPTIONS))
		return HF_RECOVERY_CAUSE_PERSISTS;
	if (s && fails_again(e, s, f))
		return HF_RECOVERY_STILL_FAILS;
	/* Most test connections pass. Wait a few seconds for failures, and longer after only one
	 * pass. MIN_CONNECTIONS serves as a number of seconds here. */
	if (own.passed > own.failed + own.pending &&
	    e->seconds >= (own.passed > 1 ? MIN_CONNECTIONS : NODE_COUNTS_WINDOW_S))
		return HF_RECOVERY_DONE;
	/* Count an idle service as recovered: without clients, no test connection can show
	 * anything. */
	if (s && !f->cause_facts && e->seconds >= IDLE_S && !own.failed &&
	    !count_at_peers(e, &f->key, HF_CONN_STEP_ACCEPT, IDLE_S).total)
		return HF_RECOVERY_DONE;
	/* The last resort is this node's own counts, if the report shows no test connection. They
	 * are up to 10 s old, so wait before using them. */
	if (e->seconds < SERVING_WINDOW_S || own.passed || own.pending)
		return HF_RECOVERY_UNKNOWN;
	if (e->connections_started >= MIN_CONNECTIONS - 1 && !e->connections_answered)
		return HF_RECOVERY_STILL_FAILS;
	return !s && e->connections_answered ? HF_RECOVERY_DONE : HF_RECOVERY_UNKNOWN;
}
