// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/health/penalty.h"

#include <string.h>
#include <sys/param.h>

#include "lbnode/health/cause.h"

#define KIND_TRIAL 't'
#define TRIAL_KEY  9
#define TRIAL_BODY 5

/* In stamps. */
#define PAUSE_LEAST 100
#define PAUSE_MOST  600
#define TRIAL_MOST                                                                                \
	1200		/* a trial without a failure ends the penalty, even if no client has come \
			 */
#define ALONE_LEAST 300 /* a penalty that other checkers don't share; it doubles */
#define REPEAT_IN   600
#define DOUBLINGS   4

static const struct hf_notice *find_trial(const struct hf_board *board, uint64_t key,
					  uint8_t bytes[TRIAL_KEY])
{
	bytes[0] = KIND_TRIAL;
	memcpy(bytes + 1, &key, sizeof(key));
	return hf_board_find(board, bytes, TRIAL_KEY);
}

bool hf_notice_is_trial(const struct hf_notice *n)
{
	return n->key_length == TRIAL_KEY && n->key[0] == KIND_TRIAL &&
	       n->body_length >= TRIAL_BODY;
}

struct hf_trial_state hf_trial_read(const struct hf_board *board, uint64_t key,
				    const struct hf_verdict *verdict)
{
	const struct hf_trial_state none = { .since = verdict->since };
	uint8_t bytes[TRIAL_KEY];
	const struct hf_notice *n =
		hf_verdict_is_up(verdict) ? NULL : find_trial(board, key, bytes);
	struct hf_trial_state trial;

	if (!n || !hf_notice_is_trial(n))
		return none;
	trial.is_on = n->body[0];
	memcpy(&trial.since, n->body + 1, sizeof(trial.since));
	return trial.since.tenths > verdict->since.tenths ? trial : none;
}

void hf_trial_write(struct hf_health_notice *out, const struct hf_board *board, uint64_t key,
		    uint64_t self, bool is_on, struct hf_stamp stamp)
{
	const struct hf_notice *former = find_trial(board, key, out->key);
	const uint64_t version = (uint64_t)HF_STAMP_EPOCH * 1000 +
				 (uint64_t)stamp.tenths * (1000 / HF_STAMPS_SECOND);

	out->body[0] = is_on;
	memcpy(out->body + 1, &stamp, sizeof(stamp));
	out->notice = (struct hf_notice){
		.key = out->key,
		.key_length = TRIAL_KEY,
		.body = out->body,
		.body_length = TRIAL_BODY,
		.version = former ? MAX(version, former->version + 1) : version,
		.author = self,
		.expires = HF_STAMP(stamp.tenths + 2 * (is_on ? TRIAL_MOST : PAUSE_MOST)),
	};
}

struct hf_stamp hf_trial_due(const struct hf_trial_state *trial, const struct hf_verdict *verdict)
{
	const uint32_t so_far = hf_stamp_age(verdict->since, trial->since).tenths;

	return HF_STAMP(trial->since.tenths + MIN(MAX(so_far, PAUSE_LEAST), PAUSE_MOST));
}

void hf_penalty_begin(struct hf_penalty *p, const struct hf_finding *finding, struct hf_stamp stamp)
{
	const bool is_repeat = p->since.tenths && hf_stamp_age(p->since, stamp).tenths < REPEAT_IN;

	*p = (struct hf_penalty){ *finding, stamp, .repeats = is_repeat ? p->repeats + 1 : 0 };
}

void hf_penalty_end(struct hf_penalty *p, struct hf_stamp stamp)
{
	*p = (struct hf_penalty){ .since = stamp, .repeats = p->repeats };
}

const char *hf_penalty_cause(const struct hf_penalty *p)
{
	if (p->finding.result == HF_RESULT_REFUSED)
		return HF_CAUSE_REFUSED;
	if (p->finding.result == HF_RESULT_CUT)
		return HF_CAUSE_CUT;
	return p->finding.step == HF_STEP_ANSWER ? HF_CAUSE_HANGING : HF_CAUSE_CLIENTS;
}

void hf_penalty_checked(struct hf_penalty *p, const struct hf_check *check)
{
	p->passed_checks = check->failed ? 0 : p->passed_checks + 1;
	p->check_has_failed |= check->failed > 0;
	p->check_was_down |= !hf_check_is_up(check);
}

/* Checks tell that a fault has ended only if they can see it. They can see a refusal, unless a fact
 * or an earlier penalty says otherwise. */
static bool have_checks_recovered(const struct hf_penalty *p, const struct hf_check_rules *rules)
{
	const bool is_refusal = p->finding.result == HF_RESULT_REFUSED &&
				(p->check_has_failed || (!p->repeats && !p->finding.obstacles));

	return (p->check_was_down || is_refusal) && p->passed_checks >= rules->rise;
}

enum hf_penalty_step hf_penalty_next(const struct hf_penalty *p, const struct hf_penalty_view *v,
				     struct hf_stamp stamp)
{
	const bool holds = hf_penalty_holds(p);

	if (holds && (v->outlook == HF_OUTLOOK_RECOVERED || have_checks_recovered(p, v->rules) ||
		      v->released.tenths > p->since.tenths))
		return HF_PENALTY_ENDS;
	if (v->trial.is_on && (v->outlook == HF_OUTLOOK_FAILS || !hf_check_is_up(v->check)))
		return HF_TRIAL_FAILS;
	if (!holds)
		return HF_PENALTY_STAYS;
	if (hf_verdict_is_up(v->verdict))
		return hf_stamp_age(p->since, stamp).tenths >= (uint32_t)ALONE_LEAST
								       << MIN(p->repeats, DOUBLINGS)
			       ? HF_PENALTY_ENDS
			       : HF_PENALTY_STAYS;
	if (v->trial.is_on)
		return hf_stamp_age(v->trial.since, stamp).tenths >= TRIAL_MOST ? HF_PENALTY_ENDS
										: HF_PENALTY_STAYS;
	return v->outlook != HF_OUTLOOK_FAILS && v->check->state == HF_CHECK_UP &&
			       stamp.tenths >= hf_trial_due(&v->trial, v->verdict).tenths
		       ? HF_TRIAL_BEGINS
		       : HF_PENALTY_STAYS;
}
