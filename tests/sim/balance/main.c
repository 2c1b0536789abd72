// SPDX-License-Identifier: BSD-2-Clause
/*
 * Runs each seed's scenario twice, with `balance` and with fixed weights, and checks rules.c.
 *
 *	sim_balance --seeds A-B | --draw COUNT
 *
 * With HF_TRACE=1, it prints each change of the factors.
 */
#include <stdio.h>
#include <string.h>

#include "tests/sim/balance/world.h"
#include "tests/sim/seeds.h"

static void simulate(struct world *w, const struct scenario *scenario, bool is_balancing)
{
	struct cluster *cluster;

	*w = (struct world){ .scenario = scenario };
	hf_random_seed(&w->random, scenario->seed + 1);
	cluster = cluster_new(w, is_balancing);
	servers_start(w);
	for (; w->second < scenario->seconds; w->second++) {
		cluster_run_second(cluster);
		servers_run_second(w);
	}
	cluster_delete(cluster);
}

/* Returns the rule that the seed breaks, or NULL. */
static const char *run_seed(uint64_t seed)
{
	static struct scenario scenario;
	static struct world balanced, fixed;
	const struct outcome *b = &balanced.outcome, *f = &fixed.outcome;
	const char *broken;

	draw_scenario(&scenario, seed);
	simulate(&balanced, &scenario, true);
	simulate(&fixed, &scenario, false);
	broken = find_broken_rule(&scenario, b, f);
	print_scenario(&scenario);
	printf(": lost %.2f %% (fixed: %.2f %%), %u changes (%u late)%s%s\n",
	       100 * b->lost / b->offered, 100 * f->lost / f->offered, b->changes, b->late_changes,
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
