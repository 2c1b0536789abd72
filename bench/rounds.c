// SPDX-License-Identifier: BSD-2-Clause
#include "bench/rounds.h"

#include <stdlib.h>

#define GROUPS	       20
#define ROUNDS_A_GROUP (ROUNDS / GROUPS)

_Static_assert(ROUNDS % GROUPS == 0, "all rounds are in a group");

void take_turns(struct contender *contenders, size_t count, size_t part, size_t parts)
{
	for (size_t round = ROUNDS * part / parts; round < ROUNDS * (part + 1) / parts; round++)
		for (size_t i = 0; i < count; i++) {
			size_t turn = round % 2 ? count - 1 - i : i;
			struct contender *c = &contenders[(round / 2 + turn) % count];

			c->ns[round] = c->run(c->context);
		}
}

static int by_value(const void *a, const void *b)
{
	double left = *(const double *)a, right = *(const double *)b;

	return (left > right) - (left < right);
}

/* The kernel tells whole nanoseconds. So it is the mean of an eighth of the values, those around
 * the place in question. */
static double value_at(const double *sorted, size_t count, double part)
{
	size_t each = count / 16, place = (size_t)((double)(count - 1) * part + 0.5);
	double sum = 0;

	for (size_t i = place - each; i <= place + each; i++)
		sum += sorted[i];
	return sum / (double)(2 * each + 1);
}

static struct spread spread_of(double *values, size_t count)
{
	qsort(values, count, sizeof(*values), by_value);
	return (struct spread){ value_at(values, count, 0.25), value_at(values, count, 0.5),
				value_at(values, count, 0.75) };
}

struct spread cost_of(const struct contender *c)
{
	double ns[ROUNDS];

	for (size_t i = 0; i < ROUNDS; i++)
		ns[i] = c->ns[i];
	return spread_of(ns, ROUNDS);
}

static struct spread difference(const double *a, const double *b, size_t count)
{
	double ns[ROUNDS];

	for (size_t i = 0; i < count; i++)
		ns[i] = a[i] - b[i];
	return spread_of(ns, count);
}

struct spread cost_above(const struct contender *c, const struct contender *base)
{
	return difference(c->ns, base->ns, ROUNDS);
}

struct spread ratio_of(const struct contender *a, const struct contender *b)
{
	double ratio[ROUNDS];

	for (size_t i = 0; i < ROUNDS; i++)
		ratio[i] = a->ns[i] / b->ns[i];
	return spread_of(ratio, ROUNDS);
}

struct spread ratio_above(const struct contender *a, const struct contender *b,
			  const struct contender *base)
{
	double ratio[GROUPS];

	for (size_t i = 0; i < GROUPS; i++) {
		size_t first = i * ROUNDS_A_GROUP;
		double this = difference(a->ns + first, base->ns + first, ROUNDS_A_GROUP).middle;
		double other = difference(b->ns + first, base->ns + first, ROUNDS_A_GROUP).middle;

		ratio[i] = this / (other > 1 ? other : 1);
	}
	return spread_of(ratio, GROUPS);
}

bool was_slowed(const struct contender *gauge, double *best)
{
	for (size_t i = 0; i < ROUNDS; i++)
		if (!*best || gauge->ns[i] < *best)
			*best = gauge->ns[i];
	return cost_of(gauge).middle > 1.25 * *best;
}

bool is_vague(const struct spread *s)
{
	return s->high - s->low > s->middle / 4;
}
