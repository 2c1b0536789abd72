// SPDX-License-Identifier: BSD-2-Clause
#include "lib/base/step.h"

#include <stdbool.h>
#include <stddef.h>

static _Thread_local const char *volatile current;
static _Thread_local struct hf_slow_step slowest;
static _Thread_local struct hf_ms slowest_began;

struct hf_timed_step hf_timed_step_begin(const char *name)
{
	const struct hf_timed_step step = { name, current, hf_now() };

	current = name;
	return step;
}

void hf_timed_step_end(const struct hf_timed_step *step)
{
	const struct hf_ms duration = { hf_now().ms - step->start.ms };
	const bool contains_slowest = slowest_began.ms >= step->start.ms;

	current = step->outer_name;
	if (duration.ms <= (contains_slowest ? 2 : 1) * slowest.duration.ms)
		return;
	slowest = (struct hf_slow_step){ step->name, duration };
	slowest_began = step->start;
}

const char *hf_timed_step_current(void)
{
	return current;
}

struct hf_slow_step hf_timed_step_pop_slowest(void)
{
	const struct hf_slow_step result = slowest;

	slowest = (struct hf_slow_step){ .name = NULL };
	return result;
}
