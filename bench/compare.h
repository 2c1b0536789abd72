/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Two builds beside each other. Each is a process of its own, since tables and tools may differ,
 * too; both have a case in place and run a round of it when they are asked to.
 */
#ifndef HF_BENCH_COMPARE_H
#define HF_BENCH_COMPARE_H

#include <stdbool.h>

#include "bench/rounds.h"

struct floor_bpf;

struct comparison {
	double this, other;  /* nanoseconds above the other build's floor, both medians */
	struct spread ratio; /* of the two */
};

/* `bench`: the program of the other build. */
bool serves_case(const char *bench, const char *name);
struct comparison compare_builds(const char *bench, const char *name);

/* The other end: answers on standard output to what comes by standard input, until that ends. */
void serve_rounds(const char *name, const struct floor_bpf *floor);

#endif
