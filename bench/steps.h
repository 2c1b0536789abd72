/* SPDX-License-Identifier: BSD-2-Clause */
/* What the hot path's steps cost one after the other. */
#ifndef HF_BENCH_STEPS_H
#define HF_BENCH_STEPS_H

#include "bench/cases.h"

#define STEPS_MOST 5

/* The last step is the rest of the program. */
struct profile {
	const char *name, *of_case;
	int steps;
	const char *step[STEPS_MOST];
};

/* For a packet of one known flow, and for those of a busy node. */
extern const struct profile recent_profile, busy_profile;

/* Nanoseconds of each step. Their sum is what all of the program costs above the floor. */
void steps_time(const struct profile *profile, double ns[STEPS_MOST],
		const struct floor_bpf *floor);

#endif
