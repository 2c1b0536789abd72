// SPDX-License-Identifier: BSD-2-Clause
#include "lbhost/report/baseline.h"

#include <sys/param.h>

#define LEARNING_RUNS 4	 /* before them, nothing is usual */
#define AVERAGED      16 /* samples in a moving average */
#define RARE_TIMES    10 /* one run in 20,000 is so much longer than usual by chance */
#define RUN_LEAST     5
#define USUAL_S	      300  /* after which slower answers have become usual */
#define RELEARN_S     3600 /* the same for shorter replies */
#define RECENT_S      15
#define CLIENTS_MS    600000 /* a small site may have no visitor for minutes */
#define SLOWER_MS     500
#define PROMPT_MS     1000
#define REPLY_LEAST   40 /* bytes: a TLS record with the shortest HTTP response */

static void average_in(float *average, float sample, float samples)
{
	*average += (sample - *average) / MAX(samples, 1);
}

static bool is_learnt(const struct hf_failure_run *run)
{
	return run->ended >= LEARNING_RUNS;
}

static bool is_unusual(const struct hf_failure_run *run)
{
	return is_learnt(run) && run->length >= RUN_LEAST + RARE_TIMES * run->usual_length;
}

/* An outage must not make the next one look usual, so its length counts only in part. */
static void end_run(struct hf_failure_run *run, struct hf_ms now)
{
	const float length =
		is_unusual(run) ? RUN_LEAST + RARE_TIMES * run->usual_length : run->length;

	run->length = 0;
	if (run->last_s == now.ms / 1000)
		return;
	run->last_s = now.ms / 1000;
	run->ended = MIN(run->ended + 1, AVERAGED);
	average_in(&run->usual_length, length, run->ended);
}

void hf_baseline_note_answer(struct hf_baseline *b, uint64_t client, int64_t took_ms,
			     struct hf_ms now)
{
	const int64_t passed_s = now.ms / 1000 - b->unanswered.last_s;

	b->answers++;
	average_in(&b->recent_ms, took_ms, MIN(b->answers, AVERAGED / 2));
	if (!is_learnt(&b->unanswered))
		average_in(&b->usual_ms, took_ms, b->answers);
	else if (passed_s)
		average_in(&b->usual_ms, b->recent_ms, (float)USUAL_S / passed_s);
	end_run(&b->unanswered, now);
	if (b->last_client && client != b->last_client)
		b->client_changed = now;
	b->last_client = client;
	b->served |= client;
	b->lost = 0;
}

void hf_baseline_note_failure(struct hf_baseline *b, uint64_t client)
{
	b->unanswered.length++;
	b->lost |= client;
}

/* Session tickets can't be told from a reply. But a service that hangs sends nothing else, and so
 * less than it usually does. */
void hf_baseline_note_reply(struct hf_baseline *b, uint32_t bytes, bool is_waiting,
			    struct hf_ms now)
{
	if (now.ms / 1000 - b->stalled.last_s > RELEARN_S)
		b->usual_reply = bytes;
	if (bytes + REPLY_LEAST > b->usual_reply || !is_waiting) {
		end_run(&b->stalled, now);
		average_in(&b->usual_reply, bytes, b->stalled.ended);
	} else {
		b->stalled.length++;
	}
}

/* The first long polls may end soon by chance. */
static bool is_prompt(const struct hf_baseline *b)
{
	return b->unanswered.ended > 1 &&
	       b->usual_ms < (is_learnt(&b->unanswered) ? PROMPT_MS : PROMPT_MS / 10.0);
}

uint16_t hf_baseline_facts(const struct hf_baseline *b, struct hf_ms now)
{
	uint16_t facts = is_prompt(b) ? HF_ANSWERS_QUICKLY : 0;

	if (is_learnt(&b->unanswered) && b->recent_ms > 2 * b->usual_ms + SLOWER_MS &&
	    (b->unanswered.length || now.ms / 1000 - b->unanswered.last_s < RECENT_S))
		facts |= HF_IS_SLOW;
	if (is_unusual(&b->unanswered) && hf_clients_are_evidence(b->lost, b->served))
		facts |= HF_LOSES_CLIENTS;
	if (b->client_changed.ms && now.ms - b->client_changed.ms < CLIENTS_MS)
		facts |= HF_HAS_MANY_CLIENTS;
	if (is_unusual(&b->stalled))
		facts |= HF_TLS_STALLS;
	else if (!b->stalled.length && now.ms / 1000 - b->stalled.last_s < RECENT_S)
		facts |= HF_TLS_REPLIES;
	return facts;
}
