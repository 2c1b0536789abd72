// SPDX-License-Identifier: BSD-2-Clause
/*
 * If all backends run a working lbhost, no established TCP connection breaks while its backend
 * lives. This tests it where it is hardest, in the world of sim_flows (main.c): connections last a
 * few seconds, routers rehash all the time, one backend leaves and one joins each second, and the
 * storm never ends. Some seeds have `settle: false`. There are no excuses.
 */
#include <stdio.h>

#include "tests/sim/flows/world.h"
#include "tests/sim/seeds.h"

static uint32_t draw_one_of(uint32_t backends)
{
	uint32_t b = 0;

	backends &= (1U << w.backend_end) - 2;
	while (backends && !(backends >> b & 1))
		b = below(w.backend_end);
	return backends & 1U << b;
}

static void replace_backend(void)
{
	const uint32_t leaves = draw_one_of(w.serving & ~w.canary_change);
	const uint32_t joins = draw_one_of(~w.serving & ~w.canary_change);

	if (joins)
		w.serving ^= leaves | joins;
}

static void run_client(uint32_t i)
{
	const struct client *c = &w.client[i];

	if (c->state == CLOSED)
		connect_client(i, !below(3));
	else if (c->state == SYN_LOST)
		send_first_packet(i);
	else if (below(10))
		send_data(i);
	else
		close_connection(i, below(10) ? HF_TCP_FIN : 0);
}

static void run_storm(double minutes)
{
	w.is_calm = false;
	for (int turn = 0; turn < SECONDS(minutes * 60); turn++) {
		/* In between, slots have time to settle. */
		if (turn % SECONDS(1) == 0 && turn / SECONDS(20) % 3)
			replace_backend();
		if (!below(10))
			rehash();
		draw_events();
		run_turn();
		for (uint32_t i = 0; i < CLIENTS; i++)
			if (!is_udp(i) && !below(8))
				run_client(i);
	}
}

int main(int argc, char **argv)
{
	struct sim_seeds options = { .first = 1, .last = 6, .minutes = 2 };
	uint32_t connections = 0, broken = 0;

	argp_parse(&sim_seeds_parser, argc, argv, 0, NULL, &options);
	make_tuples(false);
	start_trace();
	for (unsigned long seed = options.first; seed <= options.last; seed++) {
		const struct layout layout = { .nodes = options.nodes ?: 2 + seed % 5,
					       .kind = WITH_LBHOST,
					       .has_large_pool = seed % 4,
					       .are_nodes_backends = seed % 3 == 0 };
		const enum way way = seed % 7 < 2 ? BY_PINS : BY_DEFAULT;

		start_verdict();
		start_world(seed, layout, way);
		run_storm(options.minutes);
		stop_world();
		connections += w.connections;
		broken += count_broken(way);
	}
	free_tuples();
	printf("%u of %u connections broke\n", broken, connections);
	return broken || !connections;
}
