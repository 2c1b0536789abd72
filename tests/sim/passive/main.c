// SPDX-License-Identifier: BSD-2-Clause
/*
 * A table of faults by workloads. In each cell the same clients come twice: with `passive: report`,
 * and with the default, which must not fail more of them. The seed draws each row's backends,
 * queues and clients. lbhost's counting and a node's health are the real ones; packets are a model.
 *
 *	sim_passive [SEED [FAULT [WORKLOAD]]]
 *
 * With FAULT and WORKLOAD, only the rows and columns run whose names contain these texts.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "tests/seed.h"
#include "tests/sim/passive/cell.h"

#define COUNT(array) (sizeof(array) / sizeof((array)[0]))
#define UNDO_S	     10 /* for which all clients may fail, until queues are short again */

static const struct fault faults[] = {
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
	{ "one loses its second port", IS_GONE, SIDE_PORT, HEALS },
	{ "one rejects a busy client", REJECTS, ONE_CLIENT, IS_HARMLESS },
	{ "half more load for 15 s", SERVES, PEAK, IS_HARMLESS },
};

static const struct workload workloads[] = {
	{ "short", .patience_ms = 3000 },
	{ "keep-alive", .patience_ms = 600000 },
	{ "sessions", .answer_ms = 2000, .patience_ms = 600000 },
	{ "slow", .answer_ms = 12000, .patience_ms = 30000 },
	{ "one-way", .answer_ms = -1, .patience_ms = 600000 },
	{ "flood", .patience_ms = 3000, .flood = 500 },
	{ "TLS", .patience_ms = 3000, .has_tls = true },
	{ "bots", .patience_ms = 3000, .bots = 0.3 },
	{ "long polls", .patience_ms = 10000, .event_ms = 25000 },
	{ "long jobs", .patience_ms = 600000, .busy = 0.5, .rate = 0.2 },
	{ "85 % busy", .patience_ms = 3000, .busy = 0.85, .rate = 70 },
	{ "busy TLS", .patience_ms = 3000, .busy = 0.85, .rate = 70, .has_tls = true },
};

static const char *chosen_fault = "", *chosen_workload = "";

static bool answers_soon(const struct workload *load)
{
	return load->answer_ms >= 0 && load->answer_ms < 8000 && !load->event_ms;
}

/* Handshakes can't be compared in a flood, and answers where there are none, or only late ones.
 * Among bots, a few visitors take long to tell. Busy servers have no room for another one's load.
 */
static bool must_heal(const struct cell *c)
{
	const enum manner manner = c->fault->manner;

	if (c->fault->expected != HEALS || (manner == LOSES_ANSWERS && c->load->flood))
		return false;
	if (c->load->busy)
		return c->fault->schedule == SIDE_PORT;
	if (manner != CUTS && manner != HANGS)
		return true;
	return answers_soon(c->load) && !(manner == HANGS && c->load->has_tls) &&
	       !(c->load->bots && c->rate < 10);
}

static const char *find_wrong_status(const struct cell *c, const struct outcome *o)
{
	const struct fault *f = c->fault;

	if ((f->manner == SERVES || f->schedule == ONE_CLIENT) && !o->timed_out &&
	    o->harm >= HF_HARM_CERTAIN)
		return "reports an outage";
	if (f->manner == HANGS && answers_soon(c->load) && c->rate >= 10 && !o->harm &&
	    !(c->load->has_tls && f->schedule == ALL))
		return "reports nothing";
	return NULL;
}

static double count_lost(const struct outcome *o)
{
	return o->failed + o->timed_out;
}

/* Returns what is wrong with a cell, or NULL. Less than a whole client is no difference. */
static const char *find_wrong(const struct cell *c, const struct outcome *acting,
			      const struct outcome *reporting)
{
	const bool is_overloaded = acting->timed_out > reporting->timed_out;

	if (count_lost(acting) > count_lost(reporting) + 1 + is_overloaded * UNDO_S * c->rate)
		return "fails more clients";
	if (acting->udp_moves > reporting->udp_moves)
		return "moves UDP flows";
	if (acting->took_healthy)
		return "takes a healthy backend out";
	if (acting->undone && !c->load->busy)
		return "undoes a penalty that helps";
	if (must_heal(c) && acting->failed_late > reporting->failed_late / 3)
		return "does not heal";
	return acting->keeps_penalty ? "keeps a penalty" : find_wrong_status(c, reporting);
}

/* Prints the clients that fail by default, in percent of those with `passive: report`. */
static bool run_cell(struct cell cell, const struct workload *load, uint64_t seed)
{
	struct outcome reporting, acting;
	const char *wrong;

	cell.load = load;
	cell.rate = load->rate ? load->rate : cell.rate;
	reporting = simulate(&cell, HF_CONFIG_PASSIVE_REPORT, seed);
	acting = simulate(&cell, HF_CONFIG_PASSIVE_HALF, seed);
	wrong = find_wrong(&cell, &acting, &reporting);
	if (count_lost(&reporting))
		printf(" %9.0f%%", 100 * count_lost(&acting) / count_lost(&reporting));
	else
		printf(" %10s", "-");
	if (wrong)
		printf(" (FAILED: %s: %s)", load->name, wrong);
	return !wrong;
}

static bool run_row(const struct fault *fault, bool is_quiet, struct hf_random *random)
{
	static const uint32_t addresses[] = { 1, 16, 100000 };
	struct cell cell = { fault, .backends = 2 + hf_random_below(random, BACKENDS - 1) };
	uint32_t seeds[COUNT(workloads)];
	bool holds = true;

	cell.rate = is_quiet ? 0.7 * cell.backends : 10 + hf_random_below(random, 40);
	cell.addresses = addresses[hf_random_below(random, COUNT(addresses))];
	cell.queue = hf_random_below(random, 2) ? 30 : 511;
	for (size_t w = 0; w < COUNT(workloads); w++)
		seeds[w] = hf_random_below(random, UINT32_MAX);
	if (!strstr(fault->name, chosen_fault))
		return true;
	printf("%-28s %u %3u %6u %3.0f/s", fault->name, cell.backends, cell.queue, cell.addresses,
	       cell.rate);
	for (size_t w = 0; w < COUNT(workloads); w++)
		if (strstr(workloads[w].name, chosen_workload))
			holds &= run_cell(cell, &workloads[w], seeds[w]);
	putchar('\n');
	return holds;
}

int main(int argc, char **argv)
{
	const uint64_t seed = argc > 1 ? strtoull(argv[1], NULL, 10) : test_seed();
	struct hf_random random;
	bool holds = true;

	chosen_fault = argc > 2 ? argv[2] : "";
	chosen_workload = argc > 3 ? argv[3] : "";
	hf_random_seed(&random, seed);
	printf("sim_passive %lu\n%-47s", (unsigned long)seed,
	       "fault, backends, queue, addresses, clients");
	for (size_t w = 0; w < COUNT(workloads); w++)
		if (strstr(workloads[w].name, chosen_workload))
			printf(" %10s", workloads[w].name);
	putchar('\n');
	for (const struct fault *f = faults; f < faults + COUNT(faults); f++)
		for (int i = 0; i < 2; i++)
			holds &= run_row(f, i, &random);
	return !holds;
}
