// SPDX-License-Identifier: BSD-2-Clause
/*
 * The rule: in each seed, no more requests fail with `balance` than with fixed weights, beyond the
 * margin for chance. It has one exception. The other checks keep a controller from meeting the rule
 * by doing nothing, or by never coming to rest.
 */
#include <math.h>

#include "tests/sim/balance/world.h"

/* Chance is measured, by running the fixed weights with other arrival times. The margin is some
 * standard deviations above their mean, and a floor for failures that are too rare to show. */
#define CHANCE_RUNS	  10
#define CHANCE_DEVIATIONS 4
#define CHANCE_PART	  0.002 /* of all requests */

/*
 * The exception: no controller can tell an error answer from a good one, because lbhost does not
 * read answers, nor see what becomes of datagrams. A relieved server needs some idle time, and the
 * clients that are moved to give it that time may get errors. They are excused, up to this part of
 * what the relieved servers served.
 */
#define HEADROOM_PART 0.25

#define CHANGE_EVERY_S 10 /* on average, at most */

static double find_allowed_failures(const struct scenario *s, const struct outcome *fixed)
{
	double sum = fixed->failed, squares = sum * sum, variance;

	for (uint64_t clients = 1; clients < CHANCE_RUNS; clients++) {
		const double failed = simulate(s, false, clients).failed;

		sum += failed;
		squares += failed * failed;
	}
	variance = fmax(squares - sum * sum / CHANCE_RUNS, 0) / (CHANCE_RUNS - 1);
	return sum / CHANCE_RUNS + CHANCE_DEVIATIONS * sqrt(variance) +
	       CHANCE_PART * fixed->offered;
}

static bool is_worse(const struct scenario *s, const struct outcome *balanced,
		     const struct outcome *fixed, bool *needs_exception)
{
	double excess;

	if (balanced->failed <= fixed->failed)
		return false;
	excess = balanced->failed - find_allowed_failures(s, fixed);
	if (excess > fmin(balanced->moved_errors, HEADROOM_PART * balanced->served_by_lowered))
		return true;
	*needs_exception = excess > 0;
	return false;
}

static bool has_job(const struct scenario *s)
{
	return s->event == GETS_IDLE_JOB || s->event == GETS_BUSY_JOB;
}

/* Whether the server has no reason for a factor at the end. */
static bool ends_without_reason(const struct scenario *s, uint32_t server)
{
	const bool is_even = s->hardware == EQUAL || s->hardware == WEIGHTED;

	if (s->event == STOPS_REPORTING || s->event == GETS_OVERRIDE)
		return s->machine[server].is_victim;
	if (s->event == ALL_STOP_REPORTING)
		return true;
	if (s->lifetime_s || s->utilisation > 0.6)
		return false;
	return s->event == ALL_BECOME_EQUAL || s->event == ALL_GET_EDITED ||
	       (is_even && s->event == NO_EVENT) ||
	       (s->traffic == LULL && !has_job(s) && s->event != REFUSES_HALF);
}

/* Whether a few servers lack processor time, their clients wait, and the others have room. */
static bool needs_relief(const struct scenario *s)
{
	return (s->hardware == FEW_SLOW || s->hardware == FEW_SMALL) && s->limit > 2 &&
	       s->event == NO_EVENT && !s->lifetime_s && s->overflow < REFUSES &&
	       s->utilisation <= 0.7;
}

/* Whether a small pool with room has a server that has lost many connections. */
static bool needs_refill(const struct scenario *s)
{
	return s->metric == HF_CONFIG_BALANCE_CONNECTIONS && s->lifetime_s > 600 &&
	       s->event == RESTARTS && s->traffic == STEADY && s->hardware == EQUAL &&
	       s->server_count <= 4 && s->utilisation >= 0.4 && s->utilisation <= 0.6 &&
	       s->unit * fmin(s->limit, 1) > 1000;
}

const char *find_broken_rule(const struct scenario *s, const struct outcome *balanced,
			     const struct outcome *fixed, bool *needs_exception)
{
	if (balanced->broken_rule)
		return balanced->broken_rule;
	if (is_worse(s, balanced, fixed, needs_exception))
		return "more requests fail than with fixed weights";
	for (uint32_t i = 0; i < s->server_count; i++)
		if (ends_without_reason(s, i) && balanced->factor[i] != HF_FACTOR_ONE)
			return "a factor outlives its reason";
	if (needs_relief(s) &&
	    balanced->late_failed > fixed->late_failed / 2 + CHANCE_PART * fixed->offered)
		return "a server is not relieved";
	if (needs_refill(s) && balanced->refill < fixed->refill * 1.1)
		return "a server is not refilled";
	return balanced->changes > s->seconds / CHANGE_EVERY_S ? "the table does not settle" : NULL;
}
