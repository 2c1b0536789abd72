// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/balance/core/symptoms.h"

#include <math.h>

/* Fewer failures than this, or waiting clients, may be chance. */
#define CLIENTS_MIN 3
/* A member fails if this part of its clients does, beyond what is normal. Some services reject
 * unwanted clients on purpose, but no more than the second part counts as normal. */
#define FAILING_PART	    0.02
#define NORMAL_FAILURES_MAX 0.05
/* One figure is clearly above another if it is this many times as high. */
#define CLEAR_RATIO 1.5
/* A new queue makes clients wait this many times as long as before, and this time besides. */
#define QUEUE_RATIO 2
#define QUEUE_S	    0.3
/* Servers of the same weight rarely differ more than fourfold, while an error costs far less than
 * an answer. A relieved server is slower than most, so it gets a wider ratio. */
#define SUSPECT_RATIO	       4
#define SUSPECT_RELIEVED_RATIO 7

double hf_balance_failures(const struct hf_balance_average *a)
{
	return a->failures / fmax(a->attempts, 1);
}

double hf_balance_wait(const struct hf_balance_average *a)
{
	return a->young / a->share;
}

double hf_balance_cost(const struct hf_balance_member *m)
{
	return fmin(m->recent.cpu / m->recent.loaded_share * m->configured_share, 1);
}

/* It is negative, so that the median of two members is the shorter wait. */
static double negated_wait_of(const struct hf_balance_member *m)
{
	return m->factor < HF_FACTOR_ONE ? NAN : -hf_balance_wait(&m->recent);
}

static double unlowered_cpu_of(const struct hf_balance_member *m)
{
	return m->factor < HF_FACTOR_ONE ? NAN : m->mean.cpu;
}

struct hf_balance_norm hf_balance_find_norm(const struct hf_balance_pool *pool)
{
	struct hf_balance_norm norm = {
		.failures = NORMAL_FAILURES_MAX,
		.wait = -hf_balance_median(pool, negated_wait_of),
		.cost = hf_balance_median(pool, hf_balance_cost),
		.cpu = hf_balance_median(pool, unlowered_cpu_of),
	};

	HF_EACH_MEMBER (m, pool)
		if (hf_balance_is_measured(m))
			norm.failures = fmin(norm.failures, hf_balance_failures(&m->mean));
	return norm;
}

bool hf_balance_fails(const struct hf_balance_member *m, const struct hf_balance_norm *norm)
{
	return fmin(m->recent.failures, m->mean.failures) >= CLIENTS_MIN &&
	       hf_balance_failures(&m->recent) > CLEAR_RATIO * norm->failures + FAILING_PART;
}

bool hf_balance_waits_longer(const struct hf_balance_average *a, double wait)
{
	return a->young > CLEAR_RATIO * wait * a->share + CLIENTS_MIN;
}

bool hf_balance_waits_less(const struct hf_balance_average *a, double wait)
{
	return wait * a->share > CLEAR_RATIO * a->young + CLIENTS_MIN;
}

/* The mean must agree, so that a single burst does not count. */
static bool has_grown(double recent, double mean, double usual, double slack)
{
	return recent > QUEUE_RATIO * usual + slack && mean > usual + slack;
}

/* Idle connections can hide a queue among all connections, and a long wait among the young ones. */
bool hf_balance_has_new_queue(const struct hf_balance_member *m)
{
	const double traffic = m->recent.clients / m->usual.clients;
	const double slack = CLIENTS_MIN + QUEUE_S * m->recent.attempts / HF_LOAD_YOUNG_S;

	return m->factor > HF_FACTOR_ONE &&
	       (has_grown(m->recent.young, m->mean.young, m->usual.young * traffic, slack) ||
		has_grown(m->recent.connections, m->mean.connections,
			  m->usual.connections * fmax(traffic, 1), slack));
}

bool hf_balance_keeps_connections(const struct hf_balance_pool *pool,
				  const struct hf_balance_member *m)
{
	return m->mean.young > HF_BALANCE_KEPT_MIN * pool->history.kept * m->mean.attempts;
}

bool hf_balance_is_suspect(const struct hf_balance_member *m, const struct hf_balance_norm *norm,
			   double relieved_cost)
{
	return hf_balance_cost(m) * SUSPECT_RATIO < norm->cost ||
	       hf_balance_cost(m) * SUSPECT_RELIEVED_RATIO < relieved_cost;
}
