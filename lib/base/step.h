/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Names what a thread is doing, so that a daemon can log why its event loop stalled
 * (daemon/stalls.h). A step lasts from its declaration to the end of the block, and may contain
 * other steps:
 *
 *	HF_TIMED_STEP("writing tables to the kernel");
 */
#ifndef HF_STEP_H
#define HF_STEP_H

#include "lib/base/time.h"

struct hf_timed_step {
	const char *name, *outer_name;
	struct hf_ms start;
};

struct hf_slow_step {
	const char *name; /* NULL: no step took any time */
	struct hf_ms duration;
};

/* Marks the rest of the block as a step, which is named in the log if it stalls the event loop.
 * `name` is a string literal that fits after "while", such as "collecting metrics". */
#define HF_TIMED_STEP(name)                                                                        \
	__attribute__((cleanup(hf_timed_step_end), unused)) const struct hf_timed_step this_step = \
		hf_timed_step_begin(name)

struct hf_timed_step hf_timed_step_begin(const char *name);
void hf_timed_step_end(const struct hf_timed_step *step);

/* The innermost step that this thread is in; NULL: none. Signal handlers may call it. */
const char *hf_timed_step_current(void);

/* Returns this thread's slowest step since the last call. An inner step is preferred to its
 * enclosing step if it used at least half of that step's time. */
struct hf_slow_step hf_timed_step_pop_slowest(void);

#endif
