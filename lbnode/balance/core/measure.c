// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/balance/core/measure.h"

#include <math.h>
#include <string.h>

/* The time constants of the two averages, in samples. */
#define RECENT_S 2
#define MEAN_S	 10
/* Connections last if they stay longer than this, on average. */
#define LASTING_S 16
/* lbhost does not see UDP flows. They are taken to last this long, between queries and tunnels. */
#define DATAGRAM_FLOW_S 40

static void smooth(double *average, double value, double time_constant)
{
	*average += (value - *average) / time_constant;
}

static void smooth_average(struct hf_balance_average *a, const struct hf_balance_average *value,
			   double time_constant)
{
	smooth(&a->cpu, value->cpu, time_constant);
	smooth(&a->connections, value->connections, time_constant);
	smooth(&a->young, value->young, time_constant);
	smooth(&a->attempts, value->attempts, time_constant);
	smooth(&a->failures, value->failures, time_constant);
	smooth(&a->clients, value->clients, time_constant);
	smooth(&a->share, value->share, time_constant);
	smooth(&a->loaded_share, value->loaded_share, time_constant);
}

static double weight_in_table(const struct hf_balance_member *m)
{
	return m->role == HF_BALANCE_SERVES || m->role == HF_BALANCE_HAS_OVERRIDE ? m->weight : 0;
}

/* A member with a penalty counts as configured, because it will be back in seconds. */
static void update_shares(struct hf_balance_pool *pool)
{
	double scaled = 0, configured = 0;

	HF_EACH_MEMBER (m, pool) {
		scaled += weight_in_table(m) * hf_balance_factor(m);
		configured += m->role == HF_BALANCE_IS_OUT ? 0 : m->weight;
	}
	HF_EACH_MEMBER (m, pool) {
		memmove(m->earlier_share + 1, m->earlier_share,
			sizeof(m->earlier_share) - sizeof(double));
		m->earlier_share[0] = m->share;
		m->share = scaled ? weight_in_table(m) * hf_balance_factor(m) / scaled : 0;
		m->configured_share = configured ? m->weight / configured : 0;
		smooth(&m->slow_share, m->share, m->samples ? DATAGRAM_FLOW_S : 1);
	}
}

static double held_by(const struct hf_balance_member *m)
{
	return (double)m->sample.connections / m->weight;
}

/* Returns the part of its new connections that the member keeps open, or NAN without any. */
static double kept_by(const struct hf_balance_member *m)
{
	return m->mean.attempts ? fmin(m->mean.young / m->mean.attempts, 1) : NAN;
}

/* Updates what the pool knows of its connections. Returns their number, as far as reports tell. */
static double survey_connections(struct hf_balance_pool *pool)
{
	struct hf_balance_history *history = &pool->history;
	double connections = 0, attempts = 0, share = 0;

	history->kept = 0;
	HF_EACH_MEMBER (m, pool) {
		if (!hf_balance_is_measured(m))
			continue;
		connections += (double)m->sample.connections;
		attempts += m->recent.attempts;
		share += m->share;
		history->kept = fmax(history->kept, kept_by(m));
	}
	history->has_lasting = connections > attempts / HF_LOAD_YOUNG_S * LASTING_S;
	history->is_lasting =
		history->has_lasting &&
		(!attempts || hf_balance_median(pool, kept_by) >= HF_BALANCE_KEPT_MIN);
	history->max_held = fmax(history->is_edited ? 0 : history->max_held,
				 history->is_lasting ? hf_balance_median(pool, held_by) : 0);
	return share ? connections / share : 0;
}

/* A higher share shows in later samples only, and with lasting flows only as they are replaced. */
static double find_loaded_share(const struct hf_balance_pool *pool,
				const struct hf_balance_member *m, double connections)
{
	double share = m->share;

	if (m->samples > HF_BALANCE_SAMPLE_AGE_S)
		share = fmin(share, m->earlier_share[HF_BALANCE_SAMPLE_AGE_S - 1]);
	if (pool->has_datagrams)
		share = fmin(share, m->slow_share);
	if (!pool->history.has_lasting)
		return share;
	return fmin(share, ((double)m->sample.connections + 1) / connections);
}

/* A full server may answer with an error, and close the connection. That shows if the pool has only
 * lasting ones. */
static double count_failures(const struct hf_balance_history *history,
			     const struct hf_load_sample *s)
{
	const double expected = history->is_lasting ? history->kept * (double)s->attempts : 0;

	return fmax((double)(s->timeouts + s->rejections),
		    expected - sqrt(expected) - (double)s->young);
}

static double count_clients(const struct hf_balance_pool *pool, const struct hf_balance_member *m)
{
	if (pool->history.is_lasting)
		return (double)m->sample.connections;
	return pool->has_datagrams ? m->share : (double)m->sample.attempts;
}

static void consume_sample(const struct hf_balance_pool *pool, struct hf_balance_member *m,
			   double connections)
{
	const struct hf_load_sample *s = &m->sample;
	const struct hf_balance_average value = {
		.cpu = s->cpu,
		.connections = (double)s->connections,
		.young = (double)s->young,
		.attempts = (double)s->attempts,
		.failures = count_failures(&pool->history, s),
		.clients = count_clients(pool, m),
		.share = m->share,
		.loaded_share = find_loaded_share(pool, m, connections),
	};

	m->samples = hf_balance_has_report(m) ? m->samples + 1 : 1;
	smooth(&m->load, pool->metric == HF_CONFIG_BALANCE_CPU ? s->cpu : (double)s->connections,
	       fmin(m->samples, RECENT_S));
	smooth_average(&m->recent, &value, fmin(m->samples, RECENT_S));
	smooth_average(&m->mean, &value, fmin(m->samples, MEAN_S));
	if (m->factor <= HF_FACTOR_ONE || m->samples <= RECENT_S || !m->usual.clients)
		m->usual = m->mean;
}

void hf_balance_measure(struct hf_balance_pool *pool)
{
	double connections;

	update_shares(pool);
	connections = survey_connections(pool);
	HF_EACH_MEMBER (m, pool) {
		if (m->has_new_sample)
			consume_sample(pool, m, connections);
		m->sample_age = m->has_new_sample ? 0 : m->sample_age + 1;
		m->has_new_sample = false;
		m->penalty_s = m->role == HF_BALANCE_HAS_PENALTY ? m->penalty_s + 1 : 0;
	}
}
