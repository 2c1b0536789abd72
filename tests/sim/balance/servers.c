// SPDX-License-Identifier: BSD-2-Clause
/*
 * Clients arrive at random. A short connection is one request, which needs a worker and processor
 * time, and fails if its client's patience ends first. A lasting one keeps its server busy. It
 * fails if it is turned away, or by the part of its life in which the server can't keep up.
 */
#include <math.h>

#include "tests/sim/balance/world.h"

#define ERROR_COST	 0.1  /* of an answer's cost */
#define BACKGROUND_CPU	 0.02 /* at most; drawn each second */
#define BACKLOG		 511  /* requests that can wait, on a server without a limit */
#define QUEUE_PER_WORKER 3    /* the same, with a limit */
#define RESTART_S	 10
#define RECONNECT_S	 4 /* clients that have lost their connections return within this time */
#define PENALTY_AFTER_S	 2
#define PENALTY_S	 12
#define NO_PENALTY_S	 600 /* after one that has made others fail */

static uint32_t draw_poisson(struct hf_random *random, double mean)
{
	double product = draw_fraction(random);
	uint32_t count = 0;

	if (mean > 30) {
		const double normal =
			sqrt(-2 * log(1 - product)) * cos(2 * M_PI * draw_fraction(random));

		return fmax(0, round(mean + sqrt(mean) * normal));
	}
	for (const double limit = exp(-mean); product > limit; count++)
		product *= draw_fraction(random);
	return count;
}

static double speed_of(const struct world *w, uint32_t i)
{
	if (has_happened(w, ALL_BECOME_EQUAL))
		return 1;
	return w->scenario->machine[i].speed / (suffers(w, i, SLOWS_DOWN) ? 2 : 1);
}

/* Returns what the server's processors can do, in requests a second or in connections. */
static double processors_of(const struct world *w, uint32_t i)
{
	const struct machine *m = &w->scenario->machine[i];
	const double size = has_happened(w, ALL_BECOME_EQUAL) ? m->weight / 100.0 : m->size;

	return w->scenario->unit * size * speed_of(w, i) / (suffers(w, i, GETS_BUSY_JOB) ? 2 : 1);
}

/* Returns the server's number of workers, or its limit of lasting connections. */
static uint32_t limit_of(const struct world *w, uint32_t i)
{
	const struct scenario *s = w->scenario;

	return lround(s->limit * s->unit * (s->lifetime_s ? 1 : s->service_s) *
		      s->machine[i].weight / 100);
}

static double capacity_of(const struct world *w, uint32_t i)
{
	const struct scenario *s = w->scenario;

	return fmin(processors_of(w, i),
		    limit_of(w, i) * (s->lifetime_s ? 1 : speed_of(w, i) / s->service_s));
}

uint32_t server_weight(const struct world *w, uint32_t i)
{
	if (has_happened(w, ALL_GET_EDITED))
		return lround(100 * capacity_of(w, i) / w->scenario->unit);
	return w->scenario->machine[i].weight / (suffers(w, i, GETS_EDITED) ? 2 : 1);
}

bool server_is_down(const struct world *w, uint32_t i)
{
	return suffers(w, i, RESTARTS) && w->second < event_second(w->scenario) + RESTART_S;
}

static struct second *current_second(struct world *w, uint32_t i)
{
	return &w->server[i].second[w->second % HF_LOAD_YOUNG_S];
}

static void turn_away(struct world *w, uint32_t i, uint32_t count)
{
	struct second *now = current_second(w, i);

	if (w->scenario->overflow == REFUSES)
		now->refused += count;
	else if (w->scenario->overflow == ANSWERS_503)
		now->errors += count;
	else
		now->timeouts += count;
}

static void expire_requests(struct world *w, uint32_t i, double time)
{
	struct server *s = &w->server[i];

	for (; s->waiting < s->end &&
	       s->arrival[s->waiting % REQUESTS_MAX] + w->scenario->patience_s < time;
	     s->waiting++)
		current_second(w, i)->timeouts++;
	if (w->scenario->overflow != WASTES_WORK)
		s->first = s->waiting;
}

static void finish_request(struct world *w, uint32_t i)
{
	struct server *s = &w->server[i];

	if (s->first++ < s->waiting)
		return;
	s->waiting++;
	current_second(w, i)->served++;
}

/* Each event is an arrival, or the end of the oldest request. */
static void run_requests(struct world *w, uint32_t i, double rate)
{
	struct server *s = &w->server[i];
	const uint32_t workers = limit_of(w, i);
	const uint32_t most =
		workers + (w->scenario->overflow < REFUSES ? BACKLOG : QUEUE_PER_WORKER * workers);
	const double processors = processors_of(w, i), capacity = capacity_of(w, i);
	const double per_worker = speed_of(w, i) / w->scenario->service_s;
	const uint32_t events = draw_poisson(&s->random, rate + capacity);
	double work = 0;

	for (uint32_t n = 0; n < events; n++) {
		const double time = w->second + (double)n / events;
		const double drawn = draw_fraction(&s->random) * (rate + capacity);
		double pace;

		expire_requests(w, i, time);
		pace = fmin((s->end - s->first) * per_worker, capacity);
		work += pace / events;
		current_second(w, i)->arrived += drawn < rate;
		if (drawn < rate && s->end - s->first >= most)
			turn_away(w, i, 1);
		else if (drawn < rate)
			s->arrival[s->end++ % REQUESTS_MAX] = time;
		else if (drawn < rate + pace)
			finish_request(w, i);
	}
	s->busy = work / processors;
	s->connections = s->end - s->waiting;
}

static void count_failures(struct world *w, double count)
{
	w->outcome.failed += count;
	w->outcome.late_failed += is_late(w) ? count : 0;
}

static void run_lasting(struct world *w, uint32_t i, double rate)
{
	struct server *s = &w->server[i];
	struct second *now = current_second(w, i);
	const double lifetime_s = w->scenario->lifetime_s, processors = processors_of(w, i);

	s->connections -=
		fmin(draw_poisson(&s->random, s->connections / lifetime_s), s->connections);
	now->arrived = draw_poisson(&s->random, rate);
	now->served = fmin(now->arrived, limit_of(w, i) - s->connections);
	turn_away(w, i, now->arrived - now->served);
	s->connections += now->served;
	s->busy = s->connections / processors * (0.95 + 0.1 * draw_fraction(&s->random));
	count_failures(w, fmax(s->connections - processors, 0) / lifetime_s);
}

static void drop_connections(struct world *w, uint32_t i)
{
	struct server *s = &w->server[i];

	if (w->scenario->lifetime_s)
		w->reconnecting += s->connections;
	s->connections = 0;
	s->first = s->waiting = s->end;
}

static void run_failing_fast(struct world *w, uint32_t i, double rate)
{
	struct server *s = &w->server[i];
	struct second *now = current_second(w, i);

	now->arrived = now->errors = draw_poisson(&s->random, rate);
	s->busy = now->arrived * ERROR_COST / processors_of(w, i);
	s->connections = draw_poisson(&s->random, rate * ERROR_COST * w->scenario->service_s);
}

static void run_server(struct world *w, uint32_t i, double rate)
{
	struct second *now = current_second(w, i);
	uint32_t refused = 0;

	*now = (struct second){ .arrived = 0 };
	if (suffers(w, i, REFUSES_HALF))
		refused = draw_poisson(&w->server[i].random, rate /= 2);
	if (suffers(w, i, FAILS_FAST))
		run_failing_fast(w, i, rate);
	else if (w->scenario->lifetime_s)
		run_lasting(w, i, rate);
	else
		run_requests(w, i, rate);
	now->arrived += refused;
	now->refused += refused;
}

/* lbhost sees a socket's queue, but not one inside the server. */
static uint32_t count_unread_datagrams(const struct world *w, uint32_t i)
{
	const struct server *s = &w->server[i];

	if (w->scenario->overflow == ANSWERS_503 || s->end - s->first < limit_of(w, i))
		return 0;
	return s->end - s->first - limit_of(w, i);
}

static void write_report(struct world *w, uint32_t i)
{
	struct server *s = &w->server[i];
	struct hf_load_sample *report = &s->report[w->second % (DELAY_MAX_S + 1)];
	const bool has_job = suffers(w, i, GETS_IDLE_JOB) || suffers(w, i, GETS_BUSY_JOB);
	uint32_t accepted = 0;

	*report = (struct hf_load_sample){
		.cpu = fmin(s->busy + has_job + BACKGROUND_CPU * draw_fraction(&s->random), 1),
	};
	if (w->scenario->is_udp) {
		report->young = count_unread_datagrams(w, i);
		return;
	}
	for (const struct second *at = s->second; at < s->second + HF_LOAD_YOUNG_S; at++) {
		report->attempts += at->arrived;
		report->timeouts += at->timeouts;
		report->rejections += at->refused;
		accepted += at->arrived - at->refused - (w->scenario->lifetime_s ? at->errors : 0);
	}
	report->attempts = fmax(report->attempts, report->timeouts + report->rejections);
	report->young = fmin(accepted, s->connections);
	report->connections = s->connections + w->scenario->idle_connections;
}

static void measure_server(struct world *w, uint32_t i)
{
	const struct server *s = &w->server[i];
	const struct second *now = current_second(w, i);
	const double third = event_second(w->scenario);
	const uint32_t failed = now->timeouts + now->refused + now->errors;
	struct outcome *o = &w->outcome;

	o->offered += now->arrived;
	count_failures(w, failed);
	if (s->share > s->configured_share)
		o->moved_errors += fmin(w->scenario->is_udp ? failed : now->errors,
					now->arrived * (1 - s->configured_share / s->share));
	if (s->share < s->configured_share * 0.99)
		o->served_by_lowered += now->served;
	if (w->scenario->machine[i].is_victim && w->second >= third && !is_late(w))
		o->refill += s->connections / third;
}

/* Passive health ejects a server that alone fails most clients, until others fail, too. */
static void update_penalties(struct world *w)
{
	struct server *failing = NULL, *ejected = NULL;
	uint32_t count = 0;

	for (uint32_t i = 0; i < w->scenario->server_count; i++) {
		const struct second *now = current_second(w, i);
		struct server *s = &w->server[i];

		s->failing_s =
			now->timeouts + now->refused > now->served + 1 ? s->failing_s + 1 : 0;
		if (has_penalty(w, i))
			ejected = s;
		else if (s->failing_s && ++count)
			failing = s;
	}
	if (ejected && failing) {
		ejected->penalty_until = 0;
		w->no_penalty_until = w->second + NO_PENALTY_S;
	} else if (count == 1 && failing->failing_s >= PENALTY_AFTER_S &&
		   w->second >= w->no_penalty_until) {
		failing->penalty_until = w->second + PENALTY_S;
	}
}

void servers_start(struct world *w, uint64_t clients)
{
	const struct scenario *s = w->scenario;
	double demand = 0;

	for (uint32_t i = 0; i < s->server_count; i++)
		demand += capacity_of(w, i) * s->utilisation / s->peak;
	w->rate = demand / (s->lifetime_s ?: 1);
	for (uint32_t i = 0; i < s->server_count; i++) {
		struct server *server = &w->server[i];

		hf_random_seed(&server->random, (s->seed * 100 + clients) * SERVERS_MAX + i);
		if (s->lifetime_s)
			server->connections =
				fmin(draw_poisson(&server->random, demand * server->share),
				     limit_of(w, i));
	}
}

/* Returns the pool's new connections in this second. */
static double take_rate(struct world *w)
{
	const struct scenario *s = w->scenario;
	const double returning = w->reconnecting * 2 / RECONNECT_S;

	w->reconnecting -= returning;
	if (w->second < s->traffic_second)
		return w->rate + returning;
	return w->rate * (s->traffic == LULL ? 0.25 : s->peak) + returning;
}

void servers_run_second(struct world *w)
{
	const struct scenario *s = w->scenario;
	const double rate = take_rate(w);

	for (uint32_t i = 0; i < s->server_count; i++) {
		if (server_is_down(w, i) ||
		    (s->traffic == RECONNECT && w->second == s->traffic_second))
			drop_connections(w, i);
		run_server(w, i, rate * w->server[i].share);
		write_report(w, i);
		measure_server(w, i);
	}
	if (s->has_penalties && !s->is_udp && s->server_count > 1)
		update_penalties(w);
}
