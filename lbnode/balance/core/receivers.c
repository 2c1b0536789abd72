// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/balance/core/receivers.h"

#include <math.h>

/* A receiver's share is at most this many times the one whose load it has shown. */
#define RISE_MAX 1.25
/* For so long after a receiver has failed clients, no other is raised further. */
#define HOLD_S 60

/* The highest figures among the members that need relief. */
struct relieved {
	bool exists;
	double wait, cost;
};

static struct relieved find_relieved(const struct hf_balance_pool *pool)
{
	struct relieved relieved = { .exists = false };

	HF_EACH_MEMBER (m, pool) {
		if (m->ceiling >= 1 || m->role == HF_BALANCE_IS_OUT)
			continue;
		relieved.exists = true;
		if (!hf_balance_is_measured(m)) {
			relieved.wait = INFINITY;
			continue;
		}
		relieved.wait = fmax(relieved.wait, hf_balance_wait(&m->mean));
		relieved.wait = fmax(relieved.wait, hf_balance_wait(&m->recent));
		relieved.cost = fmax(relieved.cost, hf_balance_cost(m));
	}
	return relieved;
}

/* If one receiver has a limit that its processors don't show, the others may have it, too. */
static void update_hold(struct hf_balance_pool *pool, const struct hf_balance_norm *norm)
{
	pool->history.hold_s -= pool->history.hold_s > 0;
	HF_EACH_MEMBER (m, pool)
		if (hf_balance_is_measured(m) && m->factor > HF_FACTOR_ONE &&
		    m->recent.cpu < HF_BALANCE_SATURATED && hf_balance_fails(m, norm))
			pool->history.hold_s = HOLD_S;
}

/* Clients must not move to where they would wait longer than where they were. */
static bool may_rise(const struct hf_balance_pool *pool, const struct hf_balance_member *m,
		     const struct relieved *relieved)
{
	if (pool->history.hold_s || m->reason == HF_BALANCE_FAILING ||
	    m->sample.cpu >= HF_BALANCE_SATURATED)
		return false;
	return pool->history.is_lasting || !hf_balance_waits_longer(&m->mean, relieved->wait);
}

void hf_balance_limit_receivers(struct hf_balance_pool *pool, const struct hf_balance_norm *norm)
{
	const struct relieved relieved = find_relieved(pool);

	update_hold(pool, norm);
	HF_EACH_MEMBER (m, pool) {
		double limit = fmax(hf_balance_factor(m), 1);

		if (!relieved.exists || m->ceiling <= 1 || !hf_balance_is_measured(m))
			continue;
		if (hf_balance_is_suspect(m, norm, relieved.cost)) {
			m->reason = HF_BALANCE_SUSPECT;
			limit = 1;
		} else if (pool->history.is_lasting && m->mean.attempts &&
			   !hf_balance_keeps_connections(pool, m)) {
			m->reason = HF_BALANCE_FAILING;
			limit = 1;
		} else if (may_rise(pool, m, &relieved)) {
			limit = fmax(limit,
				     RISE_MAX * m->recent.loaded_share / m->configured_share);
		}
		m->ceiling = fmin(m->ceiling, limit);
	}
}
