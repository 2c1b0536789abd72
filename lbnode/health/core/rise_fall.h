/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * This node's own view of a backend that it checks, and when the next probe begins. No I/O;
 * `chance` is any random number.
 *
 *             a failure               `fall` failures in a row
 *      UP -----------------> FAILING --------------------------> DOWN
 *      ^ ^                      |                                |  ^
 *      | +---- a success -------+                    a success   |  | a failure
 *      |                                                         v  |
 *      +------------ `rise` successes in a row ---------------- RISING
 *
 * Only failures in a row count, and only successes in a row. While a backend is FAILING, probes
 * come a little sooner. So `fall` failures, the last one's timeout included, take no longer than
 * `fall` intervals from the last success.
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

/* All but the time-out are 1 or more. A probe that takes longer than the interval delays the next
 * one. */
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
	uint32_t streak;	    /* FAILING, RISING: how many probes in a row */
	uint32_t failures;	    /* probes since one was good */
	struct hf_ms probe_started; /* set by the caller: when the last probe began */
	struct hf_ms failing_since; /* since when probes have failed in a row */
	struct hf_ms next_probe;    /* when the next one must begin */
};

/* How far a probe had come when it was given up. */
struct hf_probe_progress {
	bool is_accepted; /* the backend has accepted its connection, and not answered the request
			   */
	char output[HF_EXCERPT_TEXT]; /* of a command */
};

/* Begins to check a backend, which is taken to be up or down until the first probes. The first one
 * comes at a random time within an interval, so that many checks are spread. */
void hf_rise_fall_init(struct hf_rise_fall *check, const struct hf_rise_fall_rules *rules, bool up,
		       struct hf_ms now, uint32_t rand_value);

/* The next success is enough for the backend to be up. */
void hf_rise_fall_arm_rise(struct hf_rise_fall *check, const struct hf_rise_fall_rules *rules);

/* The next failure is enough for the backend to be down, and the next probe begins `now`. */
void hf_rise_fall_arm_fall(struct hf_rise_fall *check, const struct hf_rise_fall_rules *rules,
			   struct hf_ms now);

/* Takes a probe's result and sets check->next, up to a tenth of an interval early. Returns true if
 * the result has taken the backend up or down. */
bool hf_rise_fall_record_result(struct hf_rise_fall *check, const struct hf_rise_fall_rules *rules,
				bool passed, struct hf_ms now, uint32_t rand_value);

/* Whether the backend is down if its next probe fails. */
bool hf_rise_fall_is_down_on_failure(const struct hf_rise_fall *check,
				     const struct hf_rise_fall_rules *rules);

/* Whether it is UP or FAILING. */
bool hf_rise_fall_is_up(const struct hf_rise_fall *check);

const char *hf_rise_fall_state_name(enum hf_rise_fall_state state);

#endif
