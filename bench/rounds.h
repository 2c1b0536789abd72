/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Timing on a machine that others use, too. Those that are compared take turns, in rounds of a few
 * milliseconds, and only what they differ by within a round counts: whatever slows the machine
 * down for longer slows all of them. The lower quartile of those differences is beside the median,
 * since disturbances only add to what a program costs.
 */
#ifndef HF_BENCH_ROUNDS_H
#define HF_BENCH_ROUNDS_H

#include <stdbool.h>
#include <stddef.h>

#define ROUNDS 320

struct contender {
	double (*run)(void *context); /* for a millisecond or two: ns a packet */
	void *context;
	double ns[ROUNDS];
};

/* Median and quartiles. */
struct spread {
	double low, middle, high;
};

/* Fills part `part` of `parts` of their rounds. Who begins a round, and who follows whom, changes
 * from one to the next. */
void take_turns(struct contender *contenders, size_t count, size_t part, size_t parts);

/* Of what `c` costs, and of what it costs more than `base`. */
struct spread cost_of(const struct contender *c);
struct spread cost_above(const struct contender *c, const struct contender *base);

/* Of the ratio of what `a` and `b` cost, round by round; and of what both cost more than `base`,
 * from groups of rounds. */
struct spread ratio_of(const struct contender *a, const struct contender *b);
struct spread ratio_above(const struct contender *a, const struct contender *b,
			  const struct contender *base);

/* Whether the machine was slower in most rounds than it can be. Then all differences are too large,
 * however close together they are. `gauge` must be the same work in all calls; *best is the least
 * that it has cost, at first 0. */
bool was_slowed(const struct contender *gauge, double *best);

/* Too wide to tell one build from another: the machine was too noisy. */
bool is_vague(const struct spread *s);

#endif
