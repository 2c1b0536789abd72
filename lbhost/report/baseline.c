// SPDX-License-Identifier: BSD-2-Clause
#include "lbhost/report/baseline.h"

#include <sys/param.h>

/* Successes in different seconds that are needed before the baseline is trusted. */
#define LEARNING_RUNS	4
#define AVERAGE_SAMPLES 16 /* samples in a moving average */
/* A run of failures is unusual if it is this many times longer than the average run. By chance,
 * that happens to only one run in 20,000. */
#define UNUSUAL_FACTOR	10
#define UNUSUAL_RUN_MIN 5
/* Time constant of the usual latency: slower answers become usual after this long. */
#define USUAL_S 300
/* After this long without a normal TLS reply, its usual size is learnt again. */
#define RELEARN_S 3600
#define RECENT_S  15
/* How long a service counts as having several clients; small sites are idle for minutes. */
#define CLIENTS_MS 600000
#define SLOWER_MS  500
#define PROMPT_MS  1000
#define REPLY_MIN  40 /* bytes: a TLS record with the shortest HTTP response */

static void update_average(float *average, float sample, float samples)
{
	*average += (sample - *average) / MAX(samples, 1);
}

static bool is_learnt(const struct hf_failure_run *run)
{
	return run->ended_count >= LEARNING_RUNS;
}

static bool is_unusual(const struct hf_failure_run *run)
{
	return is_learnt(run) &&
	       run->length >= UNUSUAL_RUN_MIN + UNUSUAL_FACTOR * run->usual_length;
}

/* Ends the current run of failures, and adds its length to the average. An unusually long run is
 * capped, so that one outage does not make the next look usual. */
static void end_run(struct hf_failure_run *run, struct hf_ms now)
{
	const float length = is_unusual(run) ? UNUSUAL_RUN_MIN + UNUSUAL_FACTOR * run->usual_length
					     : run->length;

	run->length = 0;
	if (run->last_success_s == now.ms / 1000)
		return;
	run->last_success_s = now.ms / 1000;
	run->ended_count = MIN(run->ended_count + 1, AVERAGE_SAMPLES);
	update_average(&run->usual_length, length, run->ended_count);
}

void hf_baseline_add_answer(struct hf_baseline *b, uint64_t client, int64_t latency_ms,
			    struct hf_ms now)
{
	const int64_t passed_s = now.ms / 1000 - b->unanswered.last_success_s;

	b->answers++;
	update_average(&b->recent_ms, latency_ms, MIN(b->answers, AVERAGE_SAMPLES / 2));
	if (!is_learnt(&b->unanswered))
		update_average(&b->usual_ms, latency_ms, b->answers);
	else if (passed_s && b->unanswered.usual_length < 1) /* overload never becomes usual */
		update_average(&b->usual_ms, b->recent_ms, (float)USUAL_S / passed_s);
	end_run(&b->unanswered, now);
	if (b->last_client && client != b->last_client)
		b->client_changed_at = now;
	b->last_client = client;
	b->served_clients |= client;
	b->lost_clients = 0;
}

void hf_baseline_add_failure(struct hf_baseline *b, uint64_t client)
{
	b->unanswered.length++;
	b->lost_clients |= client;
}

/* TLS is encrypted, so session tickets can't be told from a real reply, except by size. A service
 * that hangs sends only tickets. So a reply counts as stalled if it is shorter than usual and the
 * client kept waiting. */
void hf_baseline_add_tls_reply(struct hf_baseline *b, uint32_t bytes, bool is_waiting,
			       struct hf_ms now)
{
	if (now.ms / 1000 - b->stalled.last_success_s > RELEARN_S)
		b->usual_reply_bytes = bytes;
	if (bytes + REPLY_MIN > b->usual_reply_bytes || !is_waiting) {
		end_run(&b->stalled, now);
		update_average(&b->usual_reply_bytes, bytes, b->stalled.ended_count);
	} else {
		b->stalled.length++;
	}
}

/* Whether the service usually answers quickly. With few samples the limit is ten times stricter,
 * because a long-polling service may answer its first requests soon by chance, and would then be
 * mistaken for a quick one. */
static bool is_prompt(const struct hf_baseline *b)
{
	return b->unanswered.ended_count > 1 &&
	       b->usual_ms < (is_learnt(&b->unanswered) ? PROMPT_MS : PROMPT_MS / 10.0);
}

uint16_t hf_baseline_facts(const struct hf_baseline *b, struct hf_ms now)
{
	uint16_t facts = is_prompt(b) ? HF_ANSWERS_QUICKLY : 0;

	if (is_learnt(&b->unanswered) && b->recent_ms > 2 * b->usual_ms + SLOWER_MS &&
	    (b->unanswered.length || now.ms / 1000 - b->unanswered.last_success_s < RECENT_S))
		facts |= HF_IS_SLOW;
	if (is_unusual(&b->unanswered) &&
	    hf_clients_are_evidence(b->lost_clients, b->served_clients))
		facts |= HF_LOSES_CLIENTS;
	if (b->client_changed_at.ms && now.ms - b->client_changed_at.ms < CLIENTS_MS)
		facts |= HF_HAS_MANY_CLIENTS;
	if (is_unusual(&b->stalled))
		facts |= HF_TLS_STALLS;
	else if (!b->stalled.length && now.ms / 1000 - b->stalled.last_success_s < RECENT_S)
		facts |= HF_TLS_REPLIES;
	return facts;
}
