// SPDX-License-Identifier: BSD-2-Clause
/*
 * Lists of backends that change, lag and differ between nodes, in a simulated cluster (world.h).
 *
 *	sim_lists --seeds A-B --nodes N [--minutes VIRTUAL]
 *
 * Each seed draws its own pool and check. HF_TRACE=1 prints what happens.
 */
#include <sodium.h>

#include "lib/base/log.h"
#include "tests/sim/lists/world.h"
#include "tests/sim/seeds.h"

static bool simulate(unsigned long seed, const struct sim_seeds *seeds)
{
	uint32_t events = 0;
	bool holds;

	world_begin(seed, seeds->nodes);
	for (; world.sim->now.us < (int64_t)(seeds->minutes * 60e6) && !world.sim->broken[0];
	     events++)
		draw_event();
	calm_down();
	check_forgotten();
	holds = !world.sim->broken[0];
	printf("seed %lu: %u nodes, %u events: %s%s\n", seed, seeds->nodes, events,
	       holds ? "good" : "BROKEN: ", world.sim->broken);
	world_end();
	return holds;
}

int main(int argc, char **argv)
{
	struct sim_seeds seeds = { 1, 10, 5, 20 };
	bool all_hold = true;

	argp_err_exit_status = 2;
	argp_parse(&sim_seeds_parser, argc, argv, 0, NULL, &seeds);
	if (seeds.nodes > NODES_MAX) {
		fprintf(stderr, "--nodes takes 1 to %d\n", NODES_MAX);
		return 2;
	}
	if (sodium_init() < 0)
		return 2;
	hf_log_open("sim_lists", HF_LOG_WARNING);
	for (unsigned long seed = seeds.first; seed <= seeds.last; seed++)
		all_hold &= simulate(seed, &seeds);
	return !all_hold;
}
