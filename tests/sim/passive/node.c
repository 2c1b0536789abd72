// SPDX-License-Identifier: BSD-2-Clause
/* A node: its real checks and penalties, and a model of how it spreads clients. */
#include <math.h>
#include <netinet/in.h>

#include "lbnode/health/core/health.h"
#include "tests/health_node.h"
#include "tests/sim/passive/cell.h"

/* The longest pause, a trial that fails for what was left of the fault, and the longest trial. */
#define BACK_MS	  (REPAIR_MS + 2 * 60000 + 120000)
#define SIDE_RATE 2

struct run run;

static struct hf_config_pool pool = {
	.name = "web",
	.panic_threshold = 100,
	.check = { HF_CONFIG_CHECK_HTTP, .interval_ms = 2000, .timeout_ms = 1000, .fall = 3,
		   .rise = 2 },
};
static const struct hf_config_service service[] = {
	{ { { { 1 }, 4 }, 32 }, 80, 80, .protocol = IPPROTO_TCP },
	{ { { { 1 }, 4 }, 32 }, 81, 81, .protocol = IPPROTO_TCP },
	{ { { { 1 }, 4 }, 32 }, 80, 80, .protocol = IPPROTO_UDP },
};
static const struct hf_config config = { .pools = &pool, .pool_count = 1 };
static struct hf_pool_member member[BACKENDS];
static struct hf_pool_members members = { .config = &pool, .member = member };
static const struct hf_all_members all = { .config = &config, .pools = &members };

static struct hf_health *health;
static struct hf_penalties penalties;
static struct hf_backend_status usable[BACKENDS];
static const struct hf_host_report *report[BACKENDS];
static uint32_t probing;	  /* a bit for each target */
static struct hf_random arrivals; /* the same in both runs of a cell */

/* The part of its new connections that the backend keeps. */
static double part_kept(uint32_t b, enum service s)
{
	const struct hf_penalty *p;

	for (uint32_t n = hf_penalties_find(&penalties, usable[b].key, &p); n; n--, p++)
		if (hf_penalty_is_active(p) && (p->is_pool_wide || p->finding.key.port == 80 + s))
			return (double)p->share / HF_PENALTY_PARTS;
	return usable[b].weight > 0;
}

static uint32_t choose_backend(enum service s)
{
	const uint32_t choice = hf_random_below(&arrivals, run.cell.backends);

	for (int i = 0; i < 64 && (i || draw_fraction(&run.random) >= part_kept(choice, s)); i++) {
		const uint32_t other = hf_random_below(&run.random, run.cell.backends);

		if (part_kept(other, s) == 1)
			return other;
	}
	return choice;
}

static void count_failures(enum service s, double clients)
{
	double kept = 0, whole = 0;

	for (uint32_t b = 0; b < run.cell.backends; b++) {
		kept += part_kept(b, s);
		whole += part_kept(b, s) == 1;
	}
	for (uint32_t b = 0; b < run.cell.backends && run.cell.fault->manner > IS_SLOW; b++) {
		const double part = part_kept(b, s) < 1 ? part_kept(b, s)
							: 1 + (run.cell.backends - kept) / whole;
		const double failing =
			share_hit(b, s, VISITOR) * clients * part / run.cell.backends;

		run.outcome.failed += failing;
		run.outcome.failed_late += run.now.ms >= REPAIR_MS - 20000 ? failing : 0;
	}
}

static void send_stream(enum service s, enum client client, double rate)
{
	double left = rate * STEP_MS / 1000;

	if (client == VISITOR)
		count_failures(s, left);
	while ((left += log(draw_fraction(&arrivals))) > 0)
		open_connection(s == OF_OTHER_POOL ? 0 : choose_backend(s), s, client);
}

static void send_clients(void)
{
	const struct cell *c = &run.cell;
	const bool is_peak = c->fault->schedule == PEAK && run.now.ms >= FAULT_MS &&
			     run.now.ms < FAULT_MS + 15000;

	send_stream(MAIN, VISITOR, c->rate * (is_peak ? 1.5 : 1));
	send_stream(SIDE, VISITOR, SIDE_RATE);
	send_stream(MAIN, BOT, c->rate * c->load->bots);
	send_stream(MAIN, FLOOD, c->load->flood);
	send_stream(MAIN, BANNED, c->fault->schedule == ONE_CLIENT ? 40 : 0);
	send_stream(OF_OTHER_POOL, FLOOD, c->fault->schedule == OTHER_VIP ? 50 : 0);
}

static void judge_backend(uint32_t b, struct hf_stamp stamp)
{
	const struct hf_config_service *services[] = { &service[0], &service[1], &service[2] };
	struct hf_suspect s = { &pool, usable, &usable[b], run.cell.backends,
				.evidence = { services, 3, report[b], .had_lbhost = true,
					      .returns_tunnel_probes = true } };
	enum hf_harm harm;

	s.evidence.seconds =
		hf_stamp_age(usable[b].verdict.since, stamp).tenths / HF_STAMPS_PER_SECOND;
	for (uint32_t peer = 0; peer < run.cell.backends; peer++)
		if (peer != b && usable[peer].weight)
			s.evidence.peer[s.evidence.peer_count++] = report[peer];
	harm = hf_outlier_detect(&s.evidence).harm;
	if (harm > run.outcome.harm)
		run.outcome.harm = harm;
	hf_penalties_evaluate(&penalties, &s, stamp);
}

static void note_penalty(const struct hf_suspect *s, const struct hf_penalty *p,
			 enum hf_penalty_state before)
{
	const struct fault *f = run.cell.fault;
	const bool is_faulty =
		(s->member == usable || f->schedule == IN_TURN || f->schedule == IN_QUICK_TURN) &&
		!p->is_pool_wide && p->finding.key.port == 80 + (f->schedule == SIDE_PORT);

	/* A server whose queue is too long really fails its clients. */
	if (before == HF_PENALTY_ENDED && hf_penalty_is_active(p) && !run.outcome.timed_out)
		run.outcome.took_healthy |= f->expected == IS_HARMLESS || !is_faulty;
	run.outcome.undone += p->state == HF_PENALTY_UNDONE;
}

static uint32_t begin_probe(void *context, uint32_t target)
{
	(void)context;
	probing |= 1 << target;
	return true;
}

static void ignore_notice(void *context, const struct hf_kv_entry *notice)
{
	(void)context;
	(void)notice;
}

static void ignore_change(void *context)
{
	(void)context;
}

static void turn_node(void)
{
	const uint32_t serving = hf_pool_count_serving(usable, members.count, false);

	hf_health_tick(health, run.now);
	for (uint32_t t = 0; t < members.count; t++)
		if (probing & 1 << t)
			hf_health_on_probe_result(
				health, t,
				!is_gone(hf_health_target(health, t)->member - member, MAIN),
				cause_of("Connection refused"), run.now);
	probing = 0;
	hf_health_compute_weights(health, &all, 0, usable, run.now);
	run.outcome.udp_moves += hf_pool_count_serving(usable, members.count, false) < serving;
	/* It learns of trouble from its next probe, and fetches the report after that. */
	if (run.now.ms % 1000 != 900)
		return;
	for (uint32_t b = 0; b < members.count; b++)
		judge_backend(b, hf_shared_stamp(shared_of(health), run.now));
	hf_penalties_end_round(&penalties);
	run.outcome.keeps_penalty = false;
	for (uint32_t i = 0; i < penalties.count; i++)
		run.outcome.keeps_penalty |= hf_penalty_is_active(&penalties.items[i]);
}

struct outcome simulate(const struct cell *cell, enum hf_config_passive passive, uint64_t seed)
{
	static const struct node_callbacks calls = { .start_probe = begin_probe,
						     .publish = ignore_notice,
						     .on_change = ignore_change };

	run = (struct run){ *cell, .now.ms = START_MS };
	hf_random_seed(&run.random, seed);
	hf_random_seed(&arrivals, ~seed);
	pool.passive = passive;
	members.count = cell->backends;
	for (uint32_t b = 0; b < members.count; b++)
		member[b] = (struct hf_pool_member){ .name = { 'a' + b },
						     .identity = b + 1,
						     .weight = 100 };
	penalties.count = 0;
	penalties.on_change = note_penalty;
	reset_servers();
	health = health_node_new(&calls, NULL, seed, HF_STAMP(10000), run.now);
	hf_health_configure(health, &all, run.now);
	for (; run.now.ms < (run.outcome.keeps_penalty ? BACK_MS : END_MS); run.now.ms += STEP_MS) {
		for (uint32_t b = 0; b < members.count && run.now.ms % 500 == 0; b++)
			report[b] = turn_server(b);
		turn_node();
		send_clients();
	}
	health_node_delete(health);
	return run.outcome;
}
