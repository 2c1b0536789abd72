// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/flows/core/guesses.h"

/* Queues the question. False: there are too many. */
static bool ask_again(struct hf_guesses *g, const struct hf_flow_query *question, struct hf_ms now)
{
	uint32_t at = (g->first + g->count) % HF_GUESSES;

	/* A flood of ACKs must leave room for UDP. */
	if (g->count >= (question->state == HF_PIN_TENTATIVE ? HF_GUESSES / 2 : HF_GUESSES))
		return false;
	g->count++;
	g->guess[at].question = *question;
	g->guess[at].question.attempts++;
	g->guess[at].due = HF_MS(now.ms + HF_GUESS_HOLD_MS);
	return true;
}

bool hf_guesses_unknown(struct hf_guesses *g, const struct hf_flow_query *question,
			bool may_be_elsewhere, bool are_owners_sure, struct hf_ms now)
{
	const uint32_t patience = are_owners_sure ? HF_GUESS_PATIENCE : HF_GUESS_PATIENCE_UNSURE;

	if (may_be_elsewhere && question->attempts < patience) {
		ask_again(g, question, now);
		return false;
	}
	return may_be_elsewhere || (!question->attempts && ask_again(g, question, now));
}

bool hf_guesses_next(struct hf_guesses *g, struct hf_ms now, struct hf_flow_query *question)
{
	if (!g->count || now.ms < g->guess[g->first].due.ms)
		return false;
	*question = g->guess[g->first].question;
	g->first = (g->first + 1) % HF_GUESSES;
	g->count--;
	return true;
}
