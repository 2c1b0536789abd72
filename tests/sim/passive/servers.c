// SPDX-License-Identifier: BSD-2-Clause
/* Backends: a model of servers and their packets, and lbhost's real counting. */
#include <netinet/in.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "lbhost/report/results.h"
#include "tests/sim/passive/cell.h"

#define TICKET_BYTES 550
#define REPLY_BYTES  200

struct visit {
	enum manner manner;
	enum client client;
	int64_t answer_at;
};

static struct server {
	struct hf_results results;
	struct hf_sample_table watch;
	struct visit visit[HF_SAMPLE_CELLS];
	uint16_t watched[HF_SAMPLE_CELLS];
	uint32_t watched_count;
	double free_at; /* its worker */
	struct hf_host_report *report;
} servers[BACKENDS];

void reset_servers(void)
{
	for (struct server *s = servers; s < servers + run.cell.backends; s++) {
		free(s->report);
		memset(s, 0, sizeof(*s));
		s->report = calloc(1, sizeof(*s->report) +
					      (SERVICES + 1) * sizeof(s->report->service[0]));
	}
}

double share_hit(uint32_t b, enum service service, enum client client)
{
	const enum schedule schedule = run.cell.fault->schedule;
	const int64_t since = run.now.ms - FAULT_MS;
	const bool lasts = since >= 0 && run.now.ms < REPAIR_MS;
	const int64_t turn = since - b * (schedule == IN_TURN ? 8000L : 4000L);

	if (service != (schedule == SIDE_PORT ? SIDE : MAIN))
		return 0;
	switch (schedule) {
	case ONE:
	case SIDE_PORT:
		return !b && lasts;
	case ONE_MOSTLY:
		return 0.8 * (!b && lasts);
	case ONE_ALWAYS:
		return !b && run.now.ms < REPAIR_MS;
	case ONE_CLIENT:
		return !b && lasts && client == BANNED;
	case ALL:
		return lasts;
	case IN_TURN:
	case IN_QUICK_TURN:
		return turn >= 0 && turn < 4000;
	default:
		return 0;
	}
}

bool is_gone(uint32_t b, enum service service)
{
	return run.cell.fault->manner == IS_GONE && share_hit(b, service, VISITOR);
}

static double job_ms(void)
{
	return 1000 * run.cell.load->busy * run.cell.backends / run.cell.rate;
}

static uint32_t count_queued(const struct server *s)
{
	return s->free_at > run.now.ms ? (s->free_at - run.now.ms) / job_ms() : 0;
}

/* The worker also does the jobs of clients that have left. */
static void wait_for_worker(struct server *s, struct visit *v)
{
	if (count_queued(s) >= run.cell.queue) {
		v->manner = CUTS;
	} else {
		s->free_at = MAX(s->free_at, run.now.ms) + job_ms();
		v->answer_at += (int64_t)s->free_at - run.now.ms;
	}
	run.outcome.timed_out +=
		v->manner == CUTS || v->answer_at - run.now.ms > run.cell.load->patience_ms;
}

static struct visit begin_visit(uint32_t b, enum service service, enum client client)
{
	const struct workload *load = run.cell.load;
	struct visit v = { client == BOT ? CUTS : SERVES, client, run.now.ms + load->answer_ms };

	if (draw_fraction(&run.random) < share_hit(b, service, client) &&
	    (client != BOT || run.cell.fault->manner > IS_SLOW))
		v.manner = run.cell.fault->manner;
	if (load->event_ms)
		v.answer_at = roundup(run.now.ms, load->event_ms);
	if (v.manner == IS_SLOW)
		v.answer_at += 2500;
	if (v.manner == COMPLAINS)
		v.answer_at = run.now.ms;
	else if (v.manner > IS_SLOW || load->answer_ms < 0)
		v.answer_at = HF_NEVER;
	else if (load->busy && service == MAIN && client == VISITOR)
		wait_for_worker(&servers[b], &v);
	return v;
}

void open_connection(uint32_t b, enum service service, enum client client)
{
	struct server *s = &servers[b];
	const struct visit visit = begin_visit(b, service, client);
	const uint32_t i = hf_random_below(&run.random, HF_SAMPLE_CELLS);
	const uint32_t host =
		hf_random_below(&run.random, client == BANNED ? 1 : run.cell.addresses);

	if (s->watch.tag[i])
		return;
	s->watch.tag[i] = 1;
	s->watch.cell[i] = (struct hf_conn_sample){ .client = { 4, { client << 24 | host } },
						    .vip = { 4, { 1 } },
						    .syn_at = run.now.ms,
						    .port = htons(80 + service) };
	s->visit[i] = visit;
	s->watched[s->watched_count++] = i;
}

static void advance_connection(struct hf_conn_sample *w, const struct visit *v)
{
	const int64_t leaves_at = w->syn_at + run.cell.load->patience_ms;
	const bool is_answered = v->manner != CUTS && run.now.ms >= v->answer_at;

	w->is_closed = v->manner == IS_GONE || v->manner == REJECTS;
	w->is_accepted = !w->is_closed && v->manner != DROPS;
	if (v->client == FLOOD || w->is_closed)
		return;
	if (v->manner == DROPS || v->manner == LOSES_ANSWERS) {
		w->is_syn_repeated = run.now.ms - w->syn_at >= 1000;
		return;
	}
	w->is_confirmed = true;
	w->request_at = w->syn_at;
	w->is_closed = v->manner == CUTS;
	if (!w->is_closed && run.now.ms >= leaves_at)
		w->client_closed_at = leaves_at;
	if (run.cell.load->has_tls && !w->is_closed) {
		w->first_byte = 22;
		w->answered_at = w->second_request_at = w->syn_at;
		w->reply_bytes = TICKET_BYTES + is_answered * REPLY_BYTES;
	} else if (is_answered) {
		w->answered_at = v->answer_at;
	}
}

const struct hf_host_report *turn_server(uint32_t b)
{
	struct server *s = &servers[b];
	uint32_t kept = 0;

	for (const uint16_t *i = s->watched; i < s->watched + s->watched_count; i++)
		advance_connection(&s->watch.cell[*i], &s->visit[*i]);
	hf_results_update(&s->results, &s->watch, run.now);
	for (const uint16_t *i = s->watched; i < s->watched + s->watched_count; i++)
		if (s->watch.tag[*i])
			s->watched[kept++] = *i;
	s->watched_count = kept;
	s->report->count = SERVICES + 1;
	for (enum service i = 0; i <= OF_OTHER_POOL; i++) {
		const struct hf_report_key key = { { { 1 }, 4 }, 80 + i, IPPROTO_TCP };
		struct hf_service_history *h = hf_results_get(&s->results, &key, run.now);

		hf_results_set_listener(h, !is_gone(b, i), i == MAIN ? count_queued(s) : 0,
					run.now);
		s->report->service[i] = h->report;
	}
	return s->report;
}
