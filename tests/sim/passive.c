// SPDX-License-Identifier: BSD-2-Clause
/*
 * A table of faults by workloads. In each cell the same clients come twice: with `passive: report`,
 * and with the default, which must not fail more of them. lbhost's counting and a node's health are
 * the real ones; packets are a model.
 *
 *	sim_passive [SEED]
 */
#include <math.h>
#include <netinet/in.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "lbhost/report/results.h"
#include "lbnode/health/health.h"
#include "syncd/core/random.h"

#define STEP_MS	  100
#define START_MS  100000
#define FAULT_MS  (START_MS + 30000)
#define REPAIR_MS (FAULT_MS + 60000)
#define END_MS	  (REPAIR_MS + 30000)
/* The longest pause, a trial that fails for what was left of the fault, and the longest trial. */
#define BACK_MS	 (REPAIR_MS + 2 * 60000 + 120000)
#define BACKENDS 3

/* What a server does with a connection. */
enum manner { SERVES, IS_SLOW, IS_GONE, REJECTS, DROPS, LOSES_ANSWERS, CUTS, HANGS, COMPLAINS };

enum expected { NO_WORSE, HEALS, IS_HARMLESS };
enum schedule { ONE, ONE_ALWAYS, ONE_MOSTLY, ALL, IN_TURN, IN_QUICK_TURN, OTHER_VIP };

static const struct fault {
	const char *name;
	enum manner manner;
	enum schedule schedule;
	enum expected expected;
} faults[] = {
	{ "none", SERVES, ONE, IS_HARMLESS },
	{ "one answers in 2.5 s", IS_SLOW, ONE, IS_HARMLESS },
	{ "SYNs at another pool's VIP", SERVES, OTHER_VIP, IS_HARMLESS },
	{ "a router drops all answers", LOSES_ANSWERS, ALL, IS_HARMLESS },
	{ "all hang", HANGS, ALL, IS_HARMLESS },
	{ "restarts in turn", IS_GONE, IN_TURN, NO_WORSE },
	{ "restarts without a pause", IS_GONE, IN_QUICK_TURN, NO_WORSE },
	{ "one always reads and closes", CUTS, ONE_ALWAYS, NO_WORSE },
	{ "one always sends an error", COMPLAINS, ONE_ALWAYS, NO_WORSE },
	{ "one reads and closes", CUTS, ONE, HEALS },
	{ "one hangs", HANGS, ONE, HEALS },
	{ "one rejects clients", REJECTS, ONE, HEALS },
	{ "one drops clients", DROPS, ONE, HEALS },
	{ "one drops most clients", DROPS, ONE_MOSTLY, NO_WORSE },
	{ "one's answers are lost", LOSES_ANSWERS, ONE, HEALS },
};

static const struct workload {
	const char *name;
	int answer_ms;	 /* after the request; negative: the protocol has no answers */
	int patience_ms; /* after which the client closes */
	double flood;	 /* bare SYNs a second */
} workloads[] = {
	{ "short", 0, 3000, 0 },	 { "keep-alive", 0, 600000, 0 },
	{ "sessions", 2000, 600000, 0 }, { "slow", 12000, 30000, 0 },
	{ "one-way", -1, 600000, 0 },	 { "flood", 0, 3000, 500 },
};

struct host {
	struct hf_results results;
	struct hf_watch watch;
	struct {
		enum manner manner;
		bool is_flood;
	} of_cell[HF_WATCH_CELLS];
	uint16_t busy[HF_WATCH_CELLS];
	uint32_t busy_count;
	struct hf_host_report *report;
};

static struct run {
	const struct fault *fault;
	const struct workload *load;
	double rate;
	uint32_t count;
	struct hf_random random;
	struct hf_ms now;
	struct hf_health *health;
	struct hf_usable usable[BACKENDS];
	uint32_t probing; /* a bit for each target */
	/* Clients that fail, as an expectation, so that chance decides no comparison. */
	double failed, failed_late;
	bool took_healthy;
} run;

static struct host hosts[BACKENDS];
static const struct hf_report_key web = { { { 1 }, 4 }, 80, IPPROTO_TCP };
static const struct hf_config_service service = {
	{ { { 1 }, 4 }, 32 }, 80, 80, .protocol = IPPROTO_TCP
};
static struct hf_config_pool pool = {
	.name = "web",
	.panic_threshold = 100,
	.check = { HF_CONFIG_CHECK_HTTP, .interval_ms = 2000, .timeout_ms = 1000, .fall = 3,
		   .rise = 2 },
};
static const struct hf_config config = { .pools = &pool, .pool_count = 1 };
static struct hf_pool_member member[BACKENDS] = { { .name = "a", .identity = 1, .weight = 100 },
						  { .name = "b", .identity = 2, .weight = 100 },
						  { .name = "c", .identity = 3, .weight = 100 } };
static struct hf_pool_members members = { .config = &pool, .member = member };
static const struct hf_all_members all = { .config = &config, .pools = &members };

static double draw(void)
{
	return (hf_random_below(&run.random, 1 << 30) + 0.5) / (1 << 30);
}

static uint32_t draw_arrivals(double rate)
{
	double at = -log(draw());
	uint32_t count;

	for (count = 0; at < rate * STEP_MS / 1000; count++)
		at -= log(draw());
	return count;
}

/* The share of the backend's connections that meet the fault now. */
static double share_hit(uint32_t b)
{
	const int64_t since = run.now.ms - FAULT_MS;
	const bool lasts = since >= 0 && run.now.ms < REPAIR_MS;
	const int64_t turn = since - b * (run.fault->schedule == IN_TURN ? 8000 : 4000);

	switch (run.fault->schedule) {
	case ONE:
		return !b && lasts;
	case ONE_MOSTLY:
		return 0.8 * (!b && lasts);
	case ONE_ALWAYS:
		return !b && run.now.ms < REPAIR_MS;
	case ALL:
		return lasts;
	case OTHER_VIP:
		return 0;
	default:
		return turn >= 0 && turn < 4000;
	}
}

static bool is_gone(uint32_t b)
{
	return run.fault->manner == IS_GONE && share_hit(b);
}

static void open_connection(uint32_t b, uint32_t vip, bool is_flood)
{
	struct host *h = &hosts[b];
	const uint32_t i = hf_random_below(&run.random, HF_WATCH_CELLS);

	if (h->watch.tag[i])
		return;
	h->watch.tag[i] = 1;
	h->watch.cell[i] = (struct hf_watched){ .client = { 4, { 9 } },
						.vip = { 4, { vip } },
						.began = run.now.ms,
						.port = htons(80) };
	h->of_cell[i].manner = draw() < share_hit(b) ? run.fault->manner : SERVES;
	h->of_cell[i].is_flood = is_flood;
	h->busy[h->busy_count++] = i;
}

static void advance_connection(struct hf_watched *w, enum manner manner, bool is_flood)
{
	const int64_t age = run.now.ms - w->began;
	const int answer_ms = run.load->answer_ms + (manner == IS_SLOW ? 2500 : 0);

	w->is_accepted = manner != IS_GONE && manner != REJECTS && manner != DROPS;
	w->is_closed = manner == IS_GONE || manner == REJECTS;
	if (is_flood || w->is_closed)
		return;
	if (manner == DROPS || manner == LOSES_ANSWERS) {
		w->is_repeated = age >= 1000;
		return;
	}
	w->is_confirmed = true;
	w->asked = w->began;
	w->is_closed = manner == CUTS;
	w->is_answered = manner == COMPLAINS || (manner != CUTS && manner != HANGS &&
						 run.load->answer_ms >= 0 && age >= answer_ms);
	if (!w->is_closed && !w->left && age >= run.load->patience_ms)
		w->left = run.now.ms;
}

static void turn_host(uint32_t b)
{
	struct host *h = &hosts[b];
	struct hf_service_history *s = hf_results_get(&h->results, &web, run.now);
	const struct hf_report_key other = { { { 2 }, 4 }, 80, IPPROTO_TCP };
	uint32_t kept = 0;

	for (const uint16_t *i = h->busy; i < h->busy + h->busy_count; i++)
		advance_connection(&h->watch.cell[*i], h->of_cell[*i].manner,
				   h->of_cell[*i].is_flood);
	hf_results_take(&h->results, &h->watch, run.now);
	for (const uint16_t *i = h->busy; i < h->busy + h->busy_count; i++)
		if (h->watch.tag[*i])
			h->busy[kept++] = *i;
	h->busy_count = kept;
	hf_results_note_listener(s, !is_gone(b), 0, run.now);
	h->report->count = 2;
	h->report->service[0] = s->report;
	h->report->service[1] = hf_results_get(&h->results, &other, run.now)->report;
}

static void send_clients(void)
{
	const bool harms = run.fault->manner != SERVES && run.fault->manner != IS_SLOW;
	double weights = 0;

	for (uint32_t b = 0; b < run.count; b++)
		weights += run.usable[b].weight;
	for (uint32_t b = 0; b < run.count; b++) {
		const double share = run.usable[b].weight / weights;
		const double failing = harms * share_hit(b) * share * run.rate * STEP_MS / 1000;

		run.failed += failing;
		run.failed_late += run.now.ms >= REPAIR_MS - 20000 ? failing : 0;
		for (uint32_t n = draw_arrivals(run.rate * share); n; n--)
			open_connection(b, 1, false);
		for (uint32_t n = draw_arrivals(run.load->flood * share); n; n--)
			open_connection(b, 1, true);
	}
	for (uint32_t n = draw_arrivals(50); n && run.fault->schedule == OTHER_VIP; n--)
		open_connection(0, 2, true);
}

static void judge_backends(void)
{
	const struct hf_config_service *services[] = { &service };
	uint32_t going = 0;

	for (uint32_t b = 0; b < run.count; b++) {
		const uint64_t key = hf_health_key(pool.name, member[b].identity);
		struct hf_evidence e = {
			services,	    1,
			hosts[b].report,    .seconds = hf_health_calm_s(run.health, key, run.now),
			.had_lbhost = true, .returns = true
		};

		for (uint32_t peer = 0; peer < run.count; peer++)
			if (peer != b && run.usable[peer].weight && !run.usable[peer].is_on_trial)
				e.peer[e.peer_count++] = hosts[peer].report;
		going += hf_health_hear(run.health, key, &e,
					hf_usable_can_lose(run.usable, run.count, going + 1),
					run.now);
	}
}

static uint32_t begin_probe(void *context, uint32_t target)
{
	(void)context;
	run.probing |= 1 << target;
	return true;
}

static void ignore_notice(void *context, const struct hf_notice *notice)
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
	hf_health_turn(run.health, run.now);
	for (uint32_t t = 0; t < run.count; t++)
		if (run.probing & 1 << t)
			hf_health_ended(run.health, t,
					!is_gone(hf_health_target(run.health, t)->member - member),
					HF_CAUSE_REFUSED, run.now);
	run.probing = 0;
	/* It learns of trouble from its next probe, and fetches the report after that. */
	if (run.now.ms % 1000 == 900)
		judge_backends();
	hf_health_weigh(run.health, &all, 0, run.usable, run.now);
	for (uint32_t b = 0; b < run.count; b++)
		run.took_healthy |=
			run.usable[b].state == HF_USABLE_DOWN &&
			(run.fault->expected == IS_HARMLESS || (b && run.fault->manner != IS_GONE));
}

static bool has_penalty(const struct run *r)
{
	for (uint32_t b = 0; b < r->count; b++)
		if (r->usable[b].weight != 100)
			return true;
	return false;
}

static struct run simulate(struct run cell, enum hf_config_passive passive, uint64_t seed)
{
	static const struct hf_health_output calls = { .probe = begin_probe,
						       .post = ignore_notice,
						       .changed = ignore_change };

	run = cell;
	run.now.ms = START_MS;
	hf_random_seed(&run.random, seed);
	pool.passive = passive;
	members.count = run.count;
	for (struct host *h = hosts; h < hosts + run.count; h++) {
		free(h->report);
		memset(h, 0, sizeof(*h));
		h->report = calloc(1, sizeof(*h->report) + 2 * sizeof(h->report->service[0]));
	}
	run.health = hf_health_new(&calls, NULL, seed, HF_STAMP(10000), run.now);
	hf_health_configure(run.health, &all, run.now);
	for (; run.now.ms < (has_penalty(&run) ? BACK_MS : END_MS); run.now.ms += STEP_MS) {
		for (uint32_t b = 0; b < run.count && run.now.ms % 500 == 0; b++)
			turn_host(b);
		turn_node();
		send_clients();
	}
	hf_health_delete(run.health);
	return run;
}

/* Handshakes can't be compared in a flood, and answers where there are none, or only late ones. */
static bool must_heal(const struct run *r)
{
	const enum manner manner = r->fault->manner;

	if (r->fault->expected != HEALS || (manner == LOSES_ANSWERS && r->load->flood))
		return false;
	return (manner != CUTS && manner != HANGS) ||
	       (r->load->answer_ms >= 0 && r->load->answer_ms < 8000);
}

/* Returns what is wrong with a cell, or NULL. Less than a whole client is no difference. */
static const char *find_wrong(const struct run *acting, const struct run *reporting)
{
	if (acting->failed > reporting->failed + 1)
		return "fails more clients";
	if (acting->took_healthy)
		return "takes a healthy backend out";
	if (must_heal(acting) && acting->failed_late > reporting->failed_late / 3)
		return "does not heal";
	return has_penalty(acting) ? "keeps a penalty" : NULL;
}

/* Prints the clients that fail by default, in percent of those with `passive: report`. */
static bool run_row(struct run cell, uint64_t seed)
{
	bool holds = true;

	printf("%-28s %u %3.0f/s", cell.fault->name, cell.count, cell.rate);
	for (size_t w = 0; w < sizeof(workloads) / sizeof(workloads[0]); w++) {
		struct run reporting, acting;
		const char *wrong;

		cell.load = &workloads[w];
		reporting = simulate(cell, HF_CONFIG_PASSIVE_REPORT, seed + w);
		acting = simulate(cell, HF_CONFIG_PASSIVE_HALF, seed + w);
		wrong = find_wrong(&acting, &reporting);
		if (reporting.failed)
			printf(" %9.0f%%", 100 * acting.failed / reporting.failed);
		else
			printf(" %10s", "-");
		if (wrong)
			printf(" (FAILED: %s)", wrong);
		holds &= !wrong;
	}
	putchar('\n');
	return holds;
}

int main(int argc, char **argv)
{
	const uint64_t seed = argc > 1 ? strtoull(argv[1], NULL, 10) : (uint64_t)time(NULL);
	uint64_t row = 0;
	bool holds = true;

	printf("sim_passive %lu\n%-36s", (unsigned long)seed, "fault, backends, clients");
	for (size_t w = 0; w < sizeof(workloads) / sizeof(workloads[0]); w++)
		printf(" %10s", workloads[w].name);
	putchar('\n');
	for (const struct fault *f = faults; f < faults + sizeof(faults) / sizeof(faults[0]); f++)
		for (int i = 0; i < 4; i++)
			holds &= run_row(
				(struct run){ f, .rate = i & 1 ? 30 : 2, .count = 2 + i / 2 },
				seed * 1000 + row++ * 10);
	return !holds;
}
