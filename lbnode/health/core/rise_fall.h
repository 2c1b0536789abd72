/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The rise/fall state machine: this node's own view of a backend that it checks, and the time of
 * the next probe (a single check). No I/O; `rand_value` is any random number.
 *
 *             a failure               `fall` failures in a row
 *      UP -----------------> FAILING --------------------------> DOWN
 *      ^ ^                      |                                |  ^
 *      | +---- a success -------+                    a success   |  | a failure
 *      |                                                         v  |
 *      +------------ `rise` successes in a row ---------------- RISING
 *
 * Only consecutive failures count, and only consecutive successes. While a backend is FAILING,
 * probes come a little sooner, to make up for the timeout of the last one. So a dead backend is
 * DOWN within `fall` intervals of its last success.
 */
#ifndef HF_LBNODE_HEALTH_RISE_FALL_H
#define HF_LBNODE_HEALTH_RISE_FALL_H

#include <stdbool.h>
#include <stdint.h>

#include "lbnode/health/core/excerpt.h"
#include "lib/base/time.h"

enum hf_rise_fall_state {
	HF_RISE_FALL_UP,
	HF_RISE_FALL_FAILING,
	HF_RISE_FALL_DOWN,
	HF_RISE_FALL_RISING
};

/* A check's timing and thresholds. All but the timeout are at least 1. A probe that takes longer
 * than the interval delays the next one. */
struct hf_rise_fall_rules {
	uint32_t interval, timeout; /* ms */
	uint32_t fall, rise;
};

/* The longest time from the start of one probe to that of the next, in ms. */
static inline uint32_t hf_rise_fall_max_period(const struct hf_rise_fall_rules *rules)
{
	return rules->timeout > rules->interval ? rules->timeout : rules->interval;
}

struct hf_rise_fall {
	enum hf_rise_fall_state state;
	uint32_t streak;   /* consecutive failures while FAILING, or successes while RISING */
	uint32_t failures; /* number of failed probes since the last success */
	struct hf_ms probe_started; /* when the last probe started; set by the caller */
	struct hf_ms failing_since; /* when the current run of failures began */
	struct hf_ms next_probe;    /* when the next probe must start */
};

/* How far a running probe has got. */
struct hf_probe_progress {
	/* It has had less than its timeout, because this node has kept it waiting. */
	bool is_delayed;
	/* The backend has accepted the TCP connection, but has not answered the request. */
	bool is_accepted;
	/* What a check command has printed so far, or a quote of the answer to a TCP check. */
	char output[HF_EXCERPT_TEXT];
};

/* Starts checking a backend, which is assumed to be up or down until probes show otherwise. The
 * first probe comes at a random time within one interval, to spread the checks of many backends. */
void hf_rise_fall_init(struct hf_rise_fall *check, const struct hf_rise_fall_rules *rules, bool up,
		       struct hf_ms now, uint32_t rand_value);

/* Sets the state so that a single success brings the backend up. */
void hf_rise_fall_arm_rise(struct hf_rise_fall *check, const struct hf_rise_fall_rules *rules);

/* Sets the state so that a single failure marks the backend down, and schedules the next probe for
 * `now`. */
void hf_rise_fall_arm_fall(struct hf_rise_fall *check, const struct hf_rise_fall_rules *rules,
			   struct hf_ms now);

/* Counts a probe's result, and sets check->next_probe, never early after a pass: OpenSSH
 * blocks a source that connects more than once a second without a login. Returns true if the result
 * has changed the backend from up to down, or the reverse. */
bool hf_rise_fall_record_result(struct hf_rise_fall *check, const struct hf_rise_fall_rules *rules,
				bool passed, struct hf_ms now);

/* Whether the backend is down if its next probe fails. */
bool hf_rise_fall_is_down_on_failure(const struct hf_rise_fall *check,
				     const struct hf_rise_fall_rules *rules);

/* Whether the backend counts as up: its state is UP or FAILING. */
bool hf_rise_fall_is_up(const struct hf_rise_fall *check);

const char *hf_rise_fall_state_name(enum hf_rise_fall_state state);

#endif
