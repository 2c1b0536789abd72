// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/balance/core/controller.h"

#include <math.h>

#include "lbnode/balance/core/ceiling.h"
#include "lbnode/balance/core/measure.h"
#include "lbnode/balance/core/receivers.h"
#include "lbnode/balance/core/refill.h"
#include "lib/base/mix.h"

/* A factor that would change by a smaller ratio does not justify a step. */
#define STEP_MIN 1.06
/* Steps are this far apart, so that each one's effect is measured before the next. */
#define PAUSE_S 4
/* A pool that never comes to rest must still have settled slots most of the time. So after a burst
 * of steps, one more is allowed in this time. The last two of a burst are reserved for lowering
 * factors.
 */
#define BURST_STEPS  14
#define SLOW_PAUSE_S 40
/* If this part of all clients goes to raised members that must not have it, they give it back
 * without waiting for either. */
#define URGENT_PART 0.01

/* Watches the factors, whichever node changes them. */
static void count_steps(struct hf_balance_pool *pool)
{
	struct hf_balance_history *history = &pool->history;
	uint64_t digest = 0;
	bool has_changed;

	HF_EACH_MEMBER (m, pool)
		if (m->factor != HF_FACTOR_ONE)
			digest += hf_hash_mix64(m->key + m->factor);
	has_changed = digest != history->factor_digest;
	history->factor_digest = digest;
	history->step_age = has_changed ? 1 : history->step_age + 1;
	history->recent_steps = fmin(
		fmax(history->recent_steps - 1.0 / SLOW_PAUSE_S, 0) + has_changed, BURST_STEPS + 1);
}

/* Moves weight from the members whose ceiling is below 1 to those whose ceiling is above, as far as
 * both allow. The weights keep their sum. Returns whether any member needs that. */
static bool relieve(struct hf_balance_pool *pool)
{
	double excess = 0, room = 0, moved;

	HF_EACH_MEMBER (m, pool) {
		if (m->role == HF_BALANCE_IS_OUT)
			continue;
		excess += m->weight * fmax(1 - m->ceiling, 0);
		room += m->weight * fmax(m->ceiling - 1, 0);
	}
	moved = fmin(excess, room);
	HF_EACH_MEMBER (m, pool) {
		double part = moved ? moved / (m->ceiling < 1 ? excess : room) : 0;

		if (m->role == HF_BALANCE_IS_OUT)
			part = 1;
		m->next_factor = lround(HF_FACTOR_ONE * (1 + (m->ceiling - 1) * part));
	}
	return excess > 0;
}

static void set_next_factors(struct hf_balance_pool *pool)
{
	if (!relieve(pool) && pool->metric == HF_CONFIG_BALANCE_CONNECTIONS)
		hf_balance_refill(pool);
}

static bool must_undo(const struct hf_balance_pool *pool)
{
	double misplaced = 0;

	HF_EACH_MEMBER (m, pool) {
		const double allowed = m->next_factor > HF_FACTOR_ONE ? m->ceiling : 1;

		misplaced += m->configured_share * fmax(hf_balance_factor(m) - allowed, 0);
	}
	return misplaced >= URGENT_PART;
}

/* Returns how many recent steps the pool may have made, if it is to make one for this member. */
static double find_step_allowance(const struct hf_balance_member *m)
{
	if (m->next_factor * STEP_MIN <= m->factor && m->ceiling < hf_balance_factor(m))
		return BURST_STEPS;
	if (m->next_factor * STEP_MIN <= m->factor || m->next_factor >= m->factor * STEP_MIN ||
	    (m->next_factor == HF_FACTOR_ONE && m->factor != HF_FACTOR_ONE))
		return BURST_STEPS - 2;
	return 0;
}

/* Returns whether the members' next factors are to be used. */
static bool plan_step(struct hf_balance_pool *pool)
{
	const struct hf_balance_history *history = &pool->history;
	double allowance = 0;
	bool ends_all = true;

	set_next_factors(pool);
	if (must_undo(pool)) {
		/* Nobody else is raised instead, or an overload would go round. */
		HF_EACH_MEMBER (m, pool)
			m->ceiling = fmin(m->ceiling, fmax(hf_balance_factor(m), 1));
		set_next_factors(pool);
		return history->step_age >= PAUSE_S / 2;
	}
	HF_EACH_MEMBER (m, pool) {
		allowance = fmax(allowance, find_step_allowance(m));
		ends_all &= m->next_factor == HF_FACTOR_ONE;
	}
	return history->step_age >= PAUSE_S && (ends_all || history->recent_steps < allowance);
}

void hf_balance_tick(struct hf_balance_pool *pool)
{
	struct hf_balance_norm norm;
	bool has_step;

	count_steps(pool);
	hf_balance_measure(pool);
	norm = hf_balance_find_norm(pool);
	hf_balance_find_ceilings(pool, &norm);
	hf_balance_limit_receivers(pool, &norm);
	has_step = plan_step(pool);
	HF_EACH_MEMBER (m, pool) {
		if (pool->history.is_edited)
			m->next_factor = HF_FACTOR_ONE;
		else if (!has_step)
			m->next_factor = m->factor;
		if (m->reason == HF_BALANCE_EVEN && m->next_factor != HF_FACTOR_ONE)
			m->reason =
				m->next_factor < HF_FACTOR_ONE ? HF_BALANCE_HIGH : HF_BALANCE_LOW;
	}
	pool->history.is_edited = false;
}
