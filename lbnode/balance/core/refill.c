// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/balance/core/refill.h"

#include <math.h>

#include "lbnode/balance/core/symptoms.h"

/* Connections are lacking if their number is this many standard deviations too low, and this
 * part. */
#define LACK_DEVIATIONS 4
#define LACK_PART	0.1

static bool is_lacking(double connections, double due)
{
	return due - connections > fmax(LACK_DEVIATIONS * sqrt(due), LACK_PART * due);
}

/* `held` is the pool's number of connections for each unit of weight. */
static bool needs_refill(const struct hf_balance_pool *pool, const struct hf_balance_member *m,
			 double held)
{
	const double due = held * m->weight;

	return hf_balance_is_measured(m) && m->ceiling > 1 &&
	       hf_balance_keeps_connections(pool, m) && (double)m->sample.connections < due &&
	       (m->factor > HF_FACTOR_ONE || is_lacking(m->mean.connections, due));
}

/* All clients may reconnect at any time. So no member gets a share with which it would then have
 * more connections than the pool's members have held before. */
static double find_safe_factor(const struct hf_balance_pool *pool, double held)
{
	const double gain = fmax(pool->history.max_held / held, 1);
	double share = 0;

	HF_EACH_MEMBER (m, pool)
		share += needs_refill(pool, m, held) ? m->configured_share : 0;
	return gain * share < 1 ? gain * (1 - share) / (1 - gain * share) : INFINITY;
}

void hf_balance_refill(struct hf_balance_pool *pool)
{
	double connections = 0, before = 0, weight = 0, factor;

	HF_EACH_MEMBER (m, pool) {
		if (!hf_balance_is_measured(m))
			continue;
		connections += (double)m->sample.connections;
		before += m->mean.connections;
		weight += m->weight;
	}
	/* If the whole pool has just lost connections, their clients are about to return. */
	if (!pool->history.is_lasting || is_lacking(connections, before))
		return;
	factor = find_safe_factor(pool, connections / weight);
	HF_EACH_MEMBER (m, pool)
		if (needs_refill(pool, m, connections / weight))
			m->next_factor = lround(HF_FACTOR_ONE * fmin(factor, m->ceiling));
}
