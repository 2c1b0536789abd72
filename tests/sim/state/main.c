// SPDX-License-Identifier: BSD-2-Clause
/*
 * What operators decide, in a simulated cluster (world.h).
 *
 *	sim_state				the fixed cases
 *	sim_state --seeds A-B [--nodes N] [--minutes VIRTUAL]
 *	sim_state --draw 500			so many seeds, from a random one on
 *
 * Without --nodes, a seed has 2 to 5. HF_TRACE=1 prints what happens.
 */
#include <sodium.h>
#include <stdlib.h>

#include "tests/sim/seeds.h"
#include "tests/sim/state/world.h"

static bool simulate(unsigned long seed, uint32_t nodes, double minutes)
{
	bool holds;

	world_begin(seed, nodes);
	world.has_clients = draw(4);
	world.apply_ms = draw(3) * 100;
	world.edits = draw(NEW_ADDRESSES + 1);
	world.reloads = draw(RELOADS_AT_ANY_TIME + 1);
	while (world.sim->now.us < (int64_t)(minutes * 60e6) && !world.sim->broken[0])
		draw_event();
	world.has_clients = true;
	calm_down();
	judge();
	holds = !world.sim->broken[0];
	printf("seed %lu: %u nodes, %u decisions: %s%s\n", seed, nodes,
	       world.decision_count - CONFIG - 1, holds ? "good" : "BROKEN: ", world.sim->broken);
	world_end();
	return holds;
}

int main(int argc, char **argv)
{
	struct sim_seeds seeds = { .minutes = 3 };
	bool all_hold = true;

	if (sodium_init() < 0)
		return 2;
	if (argc == 1)
		return !run_cases();
	argp_err_exit_status = 2;
	sim_parse_seeds_or_count(&seeds, argc, argv);
	if (seeds.nodes == 1 || seeds.nodes > NODES_MOST) {
		fprintf(stderr, "--nodes takes 2 to %d\n", NODES_MOST);
		return 2;
	}
	for (unsigned long seed = seeds.first; seed <= seeds.last; seed++)
		all_hold &=
			simulate(seed, seeds.nodes ?: 2 + seed % (NODES_MOST - 1), seeds.minutes);
	return !all_hold;
}
