// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/balance/core/ceiling.h"

#include <math.h>

/* A member's **use** is its load as a part of what it can take. A lowered member is held at the
 * first use. No member is raised beyond the second. */
#define RELIEVED_USE 0.8
#define BUSY_USE     0.88
/* A step lowers a factor to this part at most, or takes it back by the inverse. */
#define FALL_MAX 0.7
/* A capacity that was learned from failures doubles in this time, because their cause may end. That
 * is sooner for a lowered member, which risks no more than its configured weight would. */
#define CAPACITY_DOUBLES_S 600
#define LOWERED_DOUBLES_S  120
/* A longer penalty is not for an overload, and may leave the member its other services. */
#define OVERLOAD_PENALTY_S 60

#define FACTOR_MIN ((double)HF_FACTOR_MIN / HF_FACTOR_ONE)
#define FACTOR_MAX ((double)HF_FACTOR_MAX / HF_FACTOR_ONE)

static double use_of(const struct hf_balance_member *m, const struct hf_balance_average *a)
{
	return fmax(a->cpu, m->capacity ? a->clients / m->capacity : 0);
}

/* Returns the factor with which the member has the share that it has now. It differs from the one
 * in force while another member has a penalty. */
static double present_factor(const struct hf_balance_member *m)
{
	return m->share / m->configured_share;
}

static double factor_for_use(const struct hf_balance_member *m, const struct hf_balance_average *a,
			     double use)
{
	return use / use_of(m, a) * a->loaded_share / m->configured_share;
}

/* Returns the use that the member's mean cost gives with its recent share. */
static double find_expected_use(const struct hf_balance_member *m)
{
	return use_of(m, &m->mean) * m->recent.loaded_share / m->mean.loaded_share;
}

/* Any server is saturated now and then, by chance. A member that is known to be small needs less
 * evidence. */
static bool is_saturated(const struct hf_balance_member *m, bool is_known)
{
	return use_of(m, &m->recent) >= HF_BALANCE_SATURATED &&
	       find_expected_use(m) >= (is_known ? BUSY_USE : HF_BALANCE_SATURATED);
}

/* Returns the factor to which the member may rise. Both averages must allow it. */
static double find_room(const struct hf_balance_member *m, double use)
{
	return fmin(factor_for_use(m, &m->recent, use), factor_for_use(m, &m->mean, use));
}

static double served_part(const struct hf_balance_member *m)
{
	return fmax(1 - hf_balance_failures(&m->recent), FALL_MAX);
}

/*
 * Returns the lowest factor for a saturated member whose clients neither fail nor queue. A job of
 * low priority may be filling its idle time. Short connections would show a queue, so they prove
 * that. Others show none, so their number must explain the load. If that is unknown, few may move.
 */
static double find_harmless_floor(const struct hf_balance_pool *pool,
				  const struct hf_balance_member *m)
{
	if (pool->has_datagrams)
		return BUSY_USE;
	if (!pool->history.is_lasting && m->recent.young < m->recent.attempts * HF_BALANCE_KEPT_MIN)
		return 1;
	if (!m->usual_cpu)
		return BUSY_USE;
	return m->usual_cpu * m->recent.clients >= RELIEVED_USE ? 0 : 1;
}

/* Returns the ceiling of a member that has all the load that it can take, or more. One that is
 * below `floor` returns to it, if that has not ended its saturation. */
static double find_overload_ceiling(const struct hf_balance_member *m, bool fails, double floor)
{
	const double factor = hf_balance_factor(m), use = find_expected_use(m);
	const double step =
		fails ? fmin(served_part(m), BUSY_USE) : fmax(RELIEVED_USE / use, FALL_MAX);

	if (factor < floor)
		return fmin(factor / FALL_MAX, floor);
	return fmax(present_factor(m) * step, floor);
}

/* Returns the use up to which a lowered member gets clients back. It must not be better off than
 * those that have them. */
static double find_aim(const struct hf_balance_member *m, const struct hf_balance_norm *norm)
{
	if (hf_balance_waits_less(&m->mean, norm->wait))
		return HF_BALANCE_SATURATED;
	return fmin(fmax(norm->cpu, RELIEVED_USE), BUSY_USE);
}

/* Returns the ceiling of a member that keeps up with its clients. */
static double find_steady_ceiling(const struct hf_balance_member *m,
				  const struct hf_balance_norm *norm)
{
	const double factor = hf_balance_factor(m);
	const double kept = fmin(factor, factor_for_use(m, &m->mean, HF_BALANCE_SATURATED));

	if (factor < 1)
		return fmax(fmin(find_room(m, find_aim(m, norm)), factor / FALL_MAX), factor);
	return fmax(find_room(m, BUSY_USE), fmax(kept, 1));
}

/* The member has shown all that it can serve. Unless its processors explain that, it has some other
 * limit, which is only known this way. */
static void learn_capacity(struct hf_balance_member *m, double served)
{
	if (fmax(m->sample.cpu, m->recent.cpu) < BUSY_USE)
		m->capacity = m->recent.clients * served;
}

static void update_limits(struct hf_balance_member *m)
{
	const bool is_lowered = m->factor < HF_FACTOR_ONE;

	m->capacity *= exp2(1.0 / (is_lowered ? LOWERED_DOUBLES_S : CAPACITY_DOUBLES_S));
	if (fmax(m->sample.cpu, m->mean.cpu) < BUSY_USE && m->mean.clients)
		m->usual_cpu = m->mean.cpu / m->mean.clients;
}

static double find_measured_ceiling(const struct hf_balance_pool *pool, struct hf_balance_member *m,
				    const struct hf_balance_norm *norm)
{
	const bool is_lowered = m->factor < HF_FACTOR_ONE, is_lasting = pool->history.is_lasting;
	const bool lacks_cpu = m->recent.cpu >= HF_BALANCE_SATURATED;
	const bool queues = hf_balance_waits_longer(&m->recent, norm->wait);
	/* Reports show failures for some seconds after a relieved member has caught up. */
	const bool fails =
		hf_balance_fails(m, norm) && (!is_lowered || queues || lacks_cpu || is_lasting);
	const bool has_new_queue = !is_lasting && hf_balance_has_new_queue(m);
	const bool needs_relief =
		(fails && queues) || (lacks_cpu && pool->metric == HF_CONFIG_BALANCE_CPU);
	/* A raised member first returns to its configured weight. */
	const bool may_fall = is_lowered || (needs_relief && m->factor == HF_FACTOR_ONE);

	update_limits(m);
	m->was_overloaded = queues || m->sample.cpu >= HF_BALANCE_SATURATED;
	m->reason = HF_BALANCE_EVEN;
	if (fails || has_new_queue) {
		m->reason = HF_BALANCE_FAILING;
		if (queues || has_new_queue || is_lasting)
			learn_capacity(m, served_part(m));
		return find_overload_ceiling(m, true, may_fall ? 0 : 1);
	}
	if (may_fall && is_saturated(m, is_lowered && queues))
		return find_overload_ceiling(m, false, queues ? 0 : find_harmless_floor(pool, m));
	return find_steady_ceiling(m, norm);
}

/* Passive health may eject an overloaded member before its reports show failures. The others have
 * its clients then, so it costs nothing to bring it back with the lowest factor. */
static double find_penalty_ceiling(struct hf_balance_member *m)
{
	m->was_overloaded |= m->sample.cpu >= HF_BALANCE_SATURATED;
	if (m->was_overloaded && m->penalty_s == 1)
		learn_capacity(m, FALL_MAX);
	if (m->penalty_s > OVERLOAD_PENALTY_S)
		return 1;
	return m->was_overloaded ? FACTOR_MIN : fmin(hf_balance_factor(m), 1);
}

static double find_unmeasured_ceiling(struct hf_balance_member *m)
{
	if (m->role == HF_BALANCE_HAS_OVERRIDE) {
		m->reason = HF_BALANCE_OVERRIDE;
		return 1;
	}
	if (m->role == HF_BALANCE_IS_OUT) {
		m->reason = HF_BALANCE_NOT_SERVING;
		return fmin(hf_balance_factor(m), 1);
	}
	if (m->sample_age >= HF_BALANCE_FRESH_S) {
		m->reason = HF_BALANCE_NO_REPORT;
		return 1;
	}
	if (m->role == HF_BALANCE_HAS_PENALTY) {
		m->reason = HF_BALANCE_PENALTY;
		return find_penalty_ceiling(m);
	}
	m->reason = HF_BALANCE_MEASURING;
	return hf_balance_factor(m);
}

void hf_balance_find_ceilings(struct hf_balance_pool *pool, const struct hf_balance_norm *norm)
{
	HF_EACH_MEMBER (m, pool) {
		const bool is_measured = hf_balance_is_measured(m);
		const double ceiling = is_measured ? find_measured_ceiling(pool, m, norm)
						   : find_unmeasured_ceiling(m);

		m->ceiling = fmin(fmax(ceiling, FACTOR_MIN), FACTOR_MAX);
		if (is_measured && m->ceiling < 1)
			m->reason = HF_BALANCE_HIGH;
	}
}
