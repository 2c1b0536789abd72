// SPDX-License-Identifier: BSD-2-Clause
/*
 * Ejecting a faulty backend (a penalty) moves its load to its **peers**, the other backends of the
 * pool. This file decides whether the peers are overloaded, and whether the pool fails more clients
 * than before the ejection.
 *
 * The evidence is a report from each backend. For each service, it has flags (`facts`), and counts
 * of connections by result for each of the last seconds.
 */
#include "lbnode/passive/core/capacity.h"

#include <sys/param.h>

/* HF_TLS_STALLS means that the service sends less than usual after TLS handshakes. That is a sign
 * of overload only for this many seconds; if it lasts longer, it may be intended. */
#define TLS_STALL_MAX_S 60
/* An excess of failures is significant if it is more than DEVIATIONS standard deviations, and at
 * least EXCESS_FAILURES_MIN connections. The test is repeated every second for several windows, so
 * a lower limit is sometimes passed by a burst of bots. */
#define DEVIATIONS	    5
#define EXCESS_FAILURES_MIN 5

static bool is_overloaded(const struct hf_service_report *s)
{
	return s->facts & (HF_IS_SLOW | HF_QUEUE_FULL) ||
	       (s->facts & HF_TLS_STALLS && s->failing_s < TLS_STALL_MAX_S);
}

bool hf_peers_are_overloaded(const struct hf_evidence *e, const struct hf_report_key *key,
			     uint16_t own_facts)
{
	uint32_t known = 0, overloaded = 0;

	for (uint32_t i = 0; i < e->peer_count; i++) {
		const struct hf_service_report *s = hf_report_find(e->peer[i], key);

		known += s != NULL;
		overloaded += s && is_overloaded(s);
	}
	return own_facts & HF_IS_SLOW ? overloaded > 0 : 2 * overloaded > known;
}

/* Counts of connections whose result is known, excluding SYN floods and refusals. */
struct outcomes {
	double total, failed;
};

/* Adds a service's connections of the last `seconds`. A failed handshake counts
 * only if its SYN was retransmitted, which a flood does not do. HF_RESULT_CUT is a connection that
 * the service closed without an answer. */
static void add_outcomes(struct outcomes *sum, const struct hf_service_report *s, uint32_t seconds)
{
	for (uint32_t i = 0; i < MIN(seconds, HF_REPORT_SECONDS); i++) {
		const uint16_t *count = s->second[i].count;
		const uint32_t unanswered = count[HF_RESULT_ABANDONED] + count[HF_RESULT_WAITING];
		const uint32_t failed = s->second[i].syn_retries + count[HF_RESULT_CUT];

		sum->total +=
			failed + unanswered + count[HF_RESULT_ANSWERED] + count[HF_RESULT_OPENED];
		/* An unanswered request is no failure at a service with long polls. */
		sum->failed += failed + (hf_service_wait_is_failure(s) ? unanswered : 0);
	}
}

/* Only the service that `key` names counts, or without one, all of the pool's. Another service's
 * bursts are not due to the clients that have moved. */
static void add_peer_outcomes(struct outcomes *sum, const struct hf_evidence *e,
			      const struct hf_host_report *peer, const struct hf_report_key *key,
			      uint32_t seconds)
{
	for (uint32_t i = 0; peer && i < peer->count; i++)
		if (key->vip.family ? hf_report_key_equal(&peer->service[i].key, key)
				    : !!hf_evidence_find_service(e, &peer->service[i]))
			add_outcomes(sum, &peer->service[i], seconds);
}

/* Estimates the fraction of the service's new connections that fail while the faulty backend is
 * still in use. `f` describes its fault, and `weight_fraction` is its fraction of the pool's
 * weights. */
double hf_pool_estimate_failure_rate(const struct hf_evidence *e,
				     const struct hf_outlier_finding *f, double weight_fraction)
{
	struct outcomes pool = { 0 };

	for (uint32_t i = 0; i < e->peer_count; i++)
		add_peer_outcomes(&pool, e, e->peer[i], &f->key, HF_REPORT_SECONDS);
	/* The backend's failures plus those of the peers. The peers' rate gets two extra failures
	 * and two extra passes, because a few connections that all passed don't show that none
	 * fails (Agresti and Coull, 1998). */
	return weight_fraction * (1 - f->pass_rate) +
	       (1 - weight_fraction) * (pool.failed + 2) / (pool.total + 4);
}

/* Whether the peers' failure rate in the last `seconds` is significantly above `baseline`. Most
 * peers must be affected: if just one more backend fails, the ejection is not the cause. */
static bool fails_more_within(const struct hf_evidence *e, const struct hf_report_key *key,
			      double baseline, uint32_t seconds)
{
	uint32_t peers_with_clients = 0, worse_peers = 0;
	double expected = 0, excess = 0;

	for (uint32_t i = 0; i < e->peer_count; i++) {
		struct outcomes peer = { 0 };

		add_peer_outcomes(&peer, e, e->peer[i], key, seconds);
		if (!peer.total)
			continue;
		peers_with_clients++;
		worse_peers += peer.failed > peer.total * baseline;
		expected += peer.total * baseline;
		excess += peer.failed - peer.total * baseline;
	}
	/* The last test compares squares. The binomial variance is expected * (1 - baseline). */
	return 2 * worse_peers > peers_with_clients && excess >= EXCESS_FAILURES_MIN &&
	       excess * excess > DEVIATIONS * DEVIATIONS * expected * (1 - baseline);
}

/* Tests windows of doubling length, up to `seconds`. Short windows detect a sharp rise quickly, and
 * long ones a small rise. */
bool hf_peers_fail_more_than(const struct hf_evidence *e, const struct hf_report_key *key,
			     double baseline, uint32_t seconds)
{
	for (uint32_t window = 2; window <= HF_REPORT_SECONDS; window *= 2)
		if (fails_more_within(e, key, baseline, MIN(window, seconds)))
			return true;
	return false;
}
