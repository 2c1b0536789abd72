// SPDX-License-Identifier: BSD-2-Clause
/*
 * Runs each seed's scenario twice, with `balance` and with fixed weights, and checks rules.c.
 *
 *	sim_balance --seeds A-B | --draw COUNT
 *
 * With HF_TRACE=1, it prints each change of the factors, and with HF_TRACE=2 each second.
 */
#include <stdio.h>
#include <string.h>

#include "tests/sim/balance/world.h"
#include "tests/sim/seeds.h"

struct outcome simulate(const struct scenario *scenario, bool is_balancing, uint64_t clients)
{
	static struct world w;
	struct cluster *cluster;

	memset(&w, 0, sizeof(w));
	w.scenario = scenario;
	cluster = cluster_new(&w, is_balancing);
	servers_start(&w, clients);
	for (; w.second < scenario->seconds; w.second++) {
		cluster_run_second(cluster);
		servers_run_second(&w);
	}
	cluster_delete(cluster);
	return w.outcome;
}

/* Returns the rule that the seed breaks, or NULL. */
static const char *run_seed(uint64_t seed)
{
	static struct scenario scenario;
	struct outcome balanced, fixed;
	bool needs_exception = false;
	const char *broken;

	draw_scenario(&scenario, seed);
	balanced = simulate(&scenario, true, 0);
	fixed = simulate(&scenario, false, 0);
	broken = find_broken_rule(&scenario, &balanced, &fixed, &needs_exception);
	print_scenario(&scenario);
	printf(": %.2f %% fail (fixed: %.2f %%), %u changes%s%s%s\n",
	       100 * balanced.failed / balanced.offered, 100 * fixed.failed / fixed.offered,
	       balanced.changes, needs_exception ? ", by the exception" : "",
	       broken ? ": FAILED: " : "", broken ?: "");
	return broken;
}

int main(int argc, char **argv)
{
	struct sim_seeds seeds = { .first = 1, .last = 1 };
	char summary[512] = "";
	uint32_t failed = 0;

	sim_parse_seeds_or_count(&seeds, argc, argv);
	for (unsigned long seed = seeds.first; seed <= seeds.last; seed++) {
		const char *broken = run_seed(seed);
		const size_t used = strlen(summary);

		if (!broken)
			continue;
		failed++;
		snprintf(summary + used, sizeof(summary) - used, "; %lu: %s", seed, broken);
	}
	printf("%u of %lu seeds failed%s\n", failed, seeds.last - seeds.first + 1, summary);
	return failed > 0;
}
