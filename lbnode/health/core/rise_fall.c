// SPDX-License-Identifier: BSD-2-Clause
/* Counts consecutive passed and failed probes (single health checks) of one backend, and schedules
 * the next probe. `fall` failures in a row take a backend from UP through FAILING to DOWN. `rise`
 * successes in a row take it through RISING back to UP. `streak` is the length of the current
 * run. */
#include "lbnode/health/core/rise_fall.h"

bool hf_rise_fall_is_up(const struct hf_rise_fall *check)
{
	return check->state == HF_RISE_FALL_UP || check->state == HF_RISE_FALL_FAILING;
}

void hf_rise_fall_init(struct hf_rise_fall *check, const struct hf_rise_fall_rules *rules, bool up,
		       struct hf_ms now, uint32_t rand_value)
{
	*check = (struct hf_rise_fall){
		.state = up ? HF_RISE_FALL_UP : HF_RISE_FALL_DOWN,
		.next_probe = HF_MS(now.ms + rand_value % rules->interval),
	};
}

/* Sets the state so that one more success brings the backend up. */
void hf_rise_fall_arm_rise(struct hf_rise_fall *check, const struct hf_rise_fall_rules *rules)
{
	check->state = HF_RISE_FALL_RISING;
	check->streak = rules->rise - 1;
}

/* Sets the state so that one more failure marks the backend down, and makes a probe due now. */
void hf_rise_fall_arm_fall(struct hf_rise_fall *check, const struct hf_rise_fall_rules *rules,
			   struct hf_ms now)
{
	check->state = HF_RISE_FALL_FAILING;
	check->streak = rules->fall - 1;
	check->failing_since = check->next_probe = now;
}

/* Returns the time between the starts of the last probe and the next. A dead backend should be down
 * within `fall` intervals, including the timeout of the last probe. So while FAILING, each of the
 * `fall` - 1 remaining intervals is shortened by its share of that timeout. */
static uint32_t next_interval(const struct hf_rise_fall *check,
			      const struct hf_rise_fall_rules *rules)
{
	uint32_t reduction;

	if (check->state != HF_RISE_FALL_FAILING || rules->fall < 2 ||
	    rules->timeout > rules->interval)
		return rules->interval;
	reduction = rules->timeout / (rules->fall - 1) + 1;
	return reduction < rules->interval ? rules->interval - reduction : 1;
}

static uint32_t streak_after_failure(const struct hf_rise_fall *check)
{
	return check->state == HF_RISE_FALL_FAILING ? check->streak + 1 : 1;
}

bool hf_rise_fall_is_down_on_failure(const struct hf_rise_fall *check,
				     const struct hf_rise_fall_rules *rules)
{
	return !hf_rise_fall_is_up(check) || streak_after_failure(check) >= rules->fall;
}

static void count_failure(struct hf_rise_fall *check, const struct hf_rise_fall_rules *rules,
			  struct hf_ms now)
{
	const bool is_down = hf_rise_fall_is_down_on_failure(check, rules);

	check->failures++;
	if (check->state == HF_RISE_FALL_UP || check->state == HF_RISE_FALL_RISING)
		check->failing_since = now;
	check->streak = streak_after_failure(check);
	check->state = is_down ? HF_RISE_FALL_DOWN : HF_RISE_FALL_FAILING;
}

static void count_success(struct hf_rise_fall *check, const struct hf_rise_fall_rules *rules)
{
	check->failures = 0;
	check->streak = check->state == HF_RISE_FALL_RISING ? check->streak + 1 : 1;
	if (!hf_rise_fall_is_up(check))
		check->state = check->streak < rules->rise ? HF_RISE_FALL_RISING : HF_RISE_FALL_UP;
	else
		check->state = HF_RISE_FALL_UP;
}

/* Counts a result, and schedules the next probe. Returns whether the backend has changed between up
 * and down. */
bool hf_rise_fall_record_result(struct hf_rise_fall *check, const struct hf_rise_fall_rules *rules,
				bool passed, struct hf_ms now)
{
	bool was_up = hf_rise_fall_is_up(check);

	if (passed)
		count_success(check, rules);
	else
		count_failure(check, rules, now);
	check->next_probe.ms = check->probe_started.ms + next_interval(check, rules);
	if (check->next_probe.ms < now.ms)
		check->next_probe = now;
	return hf_rise_fall_is_up(check) != was_up;
}

const char *hf_rise_fall_state_name(enum hf_rise_fall_state state)
{
	static const char *const names[] = { "up", "failing", "down", "rising" };

	return names[state];
}
