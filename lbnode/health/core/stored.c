// SPDX-License-Identifier: BSD-2-Clause
/*
 * What a node does with the notices that it had stored, by the rule of lib/cluster/notice_kinds.h.
 *
 * Verdicts are counted, so a stale one could outrank those of the running cluster. They never
 * return to the board. This node only guesses that such a backend is still down, until its own
 * check passes or the board has a verdict.
 */
#include "lbnode/health/core/active.h"
#include "lbnode/health/core/internal.h"

#define GUESSES_MS 60000 /* after the start; checks have found out by then */

void hf_health_restore(struct hf_health *h, const struct hf_notice *stored,
		       const struct hf_config *config, struct hf_ms now)
{
	const enum hf_notice_class class = hf_notice_class_of(stored->key[0]);
	struct hf_notice notice = *stored;

	if (class != HF_DECISION && !hf_notice_is_current(stored, hf_health_stamp(h, now)))
		return;
	if (stored->key[0] == HF_NOTICE_VERDICT)
		hf_board_post(h->guesses, stored);
	if (class == HF_PASSING_OBSERVATION)
		return;
	if (class == HF_OBSERVATION || hf_active_yields_to_live_entry(stored, config))
		notice.version = hf_version_outranked(notice.version);
	hf_health_take(h, &notice, 1, now);
}

bool hf_stored_guess_down(const struct hf_health *h, const struct hf_health_target *t,
			  struct hf_verdict *guess)
{
	if (!hf_board_count(h->guesses) || hf_verdict_read(h->board, t->key).incarnation)
		return false;
	*guess = hf_verdict_read(h->guesses, t->key);
	return !hf_verdict_is_up(guess);
}

void hf_stored_end_guesses(struct hf_health *h, struct hf_ms now)
{
	if (now.ms - h->started.ms >= GUESSES_MS && hf_board_count(h->guesses) &&
	    hf_board_expire(h->guesses, HF_STAMP(UINT32_MAX)))
		h->output.changed(h->context);
}
