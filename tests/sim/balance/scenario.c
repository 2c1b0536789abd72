// SPDX-License-Identifier: BSD-2-Clause
/* Draws a pool, its clients, and what happens to them. */
#include <math.h>
#include <stdio.h>

#include "tests/sim/balance/world.h"

#define ONE_OF(random, ...)                               \
	((const double[]){ __VA_ARGS__ }[hf_random_below( \
		random, sizeof((const double[]){ __VA_ARGS__ }) / sizeof(double))])

static double draw_between(struct hf_random *random, double low, double high)
{
	return low * pow(high / low, draw_fraction(random));
}

static void draw_machines(struct scenario *s, struct hf_random *random)
{
	const uint32_t few = 1 + hf_random_below(random, (s->server_count + 3) / 4);

	for (uint32_t i = 0; i < s->server_count; i++) {
		struct machine *m = &s->machine[i];

		*m = (struct machine){ .speed = 1, .size = 1, .weight = 100 };
		if (s->hardware == WEIGHTED)
			m->weight *= m->size = ONE_OF(random, 1, 2, 4);
		else if (s->hardware == MIXED)
			m->speed = draw_between(random, 0.6, 1.6);
		else if (s->hardware == FEW_SLOW && i < few)
			m->speed = 1.0 / 3;
		else if (s->hardware != EQUAL && i < few)
			m->size = s->hardware == FEW_SMALL ? 0.5 : 2;
	}
}

/* One server, a quarter of them, or all but a third. */
static void draw_victims(struct scenario *s, struct hf_random *random)
{
	const double part =
		s->event == FAILS_FAST ? ONE_OF(random, 0, 0.25, 0.67) : ONE_OF(random, 0, 0, 0.25);
	const uint32_t first = hf_random_below(random, s->server_count);

	s->victim_count = fmax(1, floor(part * s->server_count));
	for (uint32_t i = 0; i < s->victim_count; i++)
		s->machine[(first + i) % s->server_count].is_victim = true;
}

static void draw_service(struct scenario *s, struct hf_random *r)
{
	s->lifetime_s = ONE_OF(r, 0, 0, 0, 90, 1800);
	s->unit = s->lifetime_s ? draw_between(r, 120, 10000) : draw_between(r, 16, 200);
	s->limit = ONE_OF(r, 4, 4, 1.2, 0.9, 0.3);
	s->overflow =
		s->lifetime_s ? ONE_OF(r, REFUSES, ANSWERS_503) : hf_random_below(r, OVERFLOWS);
	s->service_s = ONE_OF(r, 1, 4, 4, 20) / s->unit / fmin(s->limit, 1);
	s->patience_s = fmax(ONE_OF(r, 1, 3), 12 * s->service_s);
	s->seconds = fmax(600, 3 * s->lifetime_s);
	s->is_udp = s->metric == HF_CONFIG_BALANCE_CPU && !hf_random_below(r, 8);
	if (!s->lifetime_s && !s->is_udp)
		s->idle_connections = ONE_OF(r, 0, 0, 0, 100);
}

static void draw_changes(struct scenario *s, struct hf_random *r)
{
	s->event = hf_random_below(r, 5) ? hf_random_below(r, EVENTS) : NO_EVENT;
	if (s->lifetime_s && s->metric == HF_CONFIG_BALANCE_CONNECTIONS && hf_random_below(r, 2))
		s->event = RESTARTS;
	s->traffic = ONE_OF(r, STEADY, STEADY, PEAK, PEAK, LULL, RECONNECT, RECONNECT);
	if (s->traffic == RECONNECT && !s->lifetime_s)
		s->traffic = STEADY;
	s->traffic_second = event_second(s) + draw_between(r, 10, event_second(s) / 2.0);
	s->peak = s->traffic == PEAK ? ONE_OF(r, 1.3, 2, 3.3) : 1;
}

void draw_scenario(struct scenario *s, uint64_t seed)
{
	struct hf_random r;

	hf_random_seed(&r, seed);
	*s = (struct scenario){ .seed = seed };
	s->metric = hf_random_below(&r, 2) ? HF_CONFIG_BALANCE_CPU : HF_CONFIG_BALANCE_CONNECTIONS;
	s->hardware = hf_random_below(&r, HARDWARES);
	s->server_count =
		hf_random_below(&r, 100) ? ONE_OF(&r, 2, 2, 3, 3, 3, 4, 4, 6, 10, 25) : SERVERS_MAX;
	s->node_count = 1 + hf_random_below(&r, NODES_MAX);
	s->utilisation = ONE_OF(&r, 0.05, 0.4, 0.6, 0.7, 0.8, 0.8, 0.9, 1.05, 1.5);
	s->report_loss = ONE_OF(&r, 0, 0, 0.05, 0.3);
	s->report_delay_s = ONE_OF(&r, 0, 0, 1, DELAY_MAX_S);
	s->has_node_faults = s->node_count > 1 && !hf_random_below(&r, 3);
	s->has_penalties = hf_random_below(&r, 2);
	draw_service(s, &r);
	draw_changes(s, &r);
	draw_machines(s, &r);
	draw_victims(s, &r);
}

static void print_changes(const struct scenario *s)
{
	static const char *const events[EVENTS] = {
		[NO_EVENT] = "are steady",
		[FAILS_FAST] = "fail fast",
		[REFUSES_HALF] = "refuse half",
		[STOPS_REPORTING] = "stop reporting",
		[ALL_STOP_REPORTING] = "stop reporting, with all others",
		[RESTARTS] = "restart",
		[GETS_OVERRIDE] = "get an operator's weight",
		[GETS_EDITED] = "get half their weight",
		[ALL_GET_EDITED] = "get the right weight, with all others",
		[SLOWS_DOWN] = "slow down",
		[ALL_BECOME_EQUAL] = "become like all others",
		[GETS_IDLE_JOB] = "get an idle job",
		[GETS_BUSY_JOB] = "get a busy job",
	};
	static const char *const traffic[TRAFFICS] = { "", "peak", "lull", "all reconnect" };

	printf("; %u %s", s->victim_count, events[s->event]);
	if (s->traffic)
		printf("; %s at %u s", traffic[s->traffic], s->traffic_second);
	if (s->traffic == PEAK)
		printf(", by %.1f", s->peak);
}

void print_scenario(const struct scenario *s)
{
	static const char *const hardware[HARDWARES] = { "equal",     "weighted",  "few slow",
							 "few small", "few large", "mixed" };
	static const char *const overflow[OVERFLOWS] = { "queue", "waste work", "refuse",
							 "answer 503" };

	printf("seed %lu: %s%s; %u servers (%s) at %.0f %% of %.0f, limit %.1f, %s",
	       (unsigned long)s->seed, hf_config_balance_name(s->metric), s->is_udp ? ", UDP" : "",
	       s->server_count, hardware[s->hardware], 100 * s->utilisation, s->unit, s->limit,
	       overflow[s->overflow]);
	if (s->lifetime_s)
		printf("; connections of %.0f s", s->lifetime_s);
	else
		printf("; requests of %.2f s, %u idle", s->service_s, s->idle_connections);
	print_changes(s);
	printf("; %u nodes%s%s; reports %.0f %% lost, %u s late", s->node_count,
	       s->has_node_faults ? ", faults" : "", s->has_penalties ? ", penalties" : "",
	       100 * s->report_loss, s->report_delay_s);
}
