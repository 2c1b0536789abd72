// SPDX-License-Identifier: BSD-2-Clause
/*
 * Tests the promise on the code that ships: the whole XDP program, the agent's pools, homes, lists
 * and pins, and lbhost's judgement of packets. Clients, kernels, routers and syncd are models.
 *
 * Pools change at different times on each node, or on a canary alone. Routers rehash, agents stop
 * and restart, and nodes are drained, crash, lose routes and are replaced. Such storms alternate
 * with calms that outlast timers. The seed also selects the kind and number of backends, whether
 * there is a second pool, whether nodes are backends, whether they sweep in long cycles and,
 * without --nodes, the number of nodes.
 *
 * Each schedule runs three ways: by hash alone, with pins, and by default. verdict.c compares them.
 * A fourth way has sticky clients, which sticky.c judges. In the end all slots must be settled, and
 * no listed connection at home may have a pin.
 */
#include <stdio.h>
#include <stdlib.h>

#include "tests/sim/flows/world.h"
#include "tests/sim/seeds.h"

static void check_settled(const struct node *n)
{
	const struct hf_all_homes *settled = n->homes;

	for (uint32_t pool = 0; pool < settled->pool_end; pool++)
		must(!hf_homes_pin_reason(&settled->pool[pool], &settled->agents, 1)[0],
		     "all slots settle");
	for (uint32_t i = 0; i < CLIENTS; i++) {
		const struct client *c = &w.client[i];
		const struct hf_slot *slot = slot_of(n, c->tuple);

		if (is_udp(i) || c->state != OPEN || c->at != backend_of_id(n, slot->home) ||
		    w.backend[c->at].socket[i].is_hidden ||
		    hf_pin_backend(pin_of(n, c->tuple)) != slot->home)
			continue;
		printf("HF_FLOW=%u has a pin on node %u\n", c->tuple, host_of_node(n));
		must(false, "no listed connection at home keeps a pin");
	}
}

static void settle(void)
{
	for (uint16_t b = 1; b < w.backend_end; b++) {
		if (w.backend[b].kind != WITH_LBHOST && w.backend[b].kind != UNRELIABLE)
			return;
		w.backend[b].lists = LISTS_TRUE;
		w.backend[b].hides[1] = false;
		start_lbhost(b, true);
	}
	w.canary_change = 0;
	run_calmly(20);
	for (uint32_t i = 0; i < w.node_count; i++)
		w.nodes[i].homes->agents.idle_timeout = HF_MS(10000);
	run_calmly(60);
	for (uint32_t i = 0; i < w.node_count; i++)
		check_settled(&w.nodes[i]);
}

/* Any 360 seeds in a row have each combination with each kind of backends. Three rounds in seven
 * have long cycles, and four seeds in five have deferred pins. */
static struct layout choose_layout(const struct sim_seeds *options, unsigned long seed)
{
	const unsigned long round = seed / (BACKEND_KINDS + 1);

	return (struct layout){ .nodes = options->nodes ?: 2 + round % 5,
				.kind = seed % (BACKEND_KINDS + 1),
				.has_large_pool = (seed + round) % 2,
				.has_second_pool = round % 4 >= 2,
				.has_long_cycles = round % 7 >= 4,
				.defers_pins = seed % 5 != 0,
				.are_nodes_backends = (seed + round) % 3 == 1 };
}

static void run_way(const struct sim_seeds *options, unsigned long seed, enum way way)
{
	make_tuples(way == BY_AFFINITY);
	start_world(seed, choose_layout(options, seed), way);
	w.is_calm = false;
	for (struct client *c = w.client; c < w.client + CLIENTS; c++)
		c->next = w.turn + below(SECONDS(30));
	for (int i = 0; i < SECONDS(options->minutes * 60); i++) {
		w.is_calm ^= !below(SECONDS(w.is_calm ? 300 : 200));
		draw_events();
		run_turn();
		run_clients();
	}
	if (way == BY_DEFAULT)
		settle();
	if (way == BY_AFFINITY)
		judge_visitors();
	stop_world();
}

int main(int argc, char **argv)
{
	struct sim_seeds options = { .first = 1, .last = 6, .minutes = 20 };
	bool passes = true;

	argp_parse(&sim_seeds_parser, argc, argv, 0, NULL, &options);
	start_trace();
	for (unsigned long seed = options.first; seed <= options.last; seed++) {
		uint32_t flows;

		start_verdict();
		if (traces_a_flow()) {
			run_way(&options, seed, traced_way());
			continue;
		}
		for (enum way way = BY_HASH; way <= BY_DEFAULT; way++) {
			const uint32_t connections = w.connections;

			run_way(&options, seed, way);
			must(way == BY_HASH || w.connections == connections,
			     "all ways have the same schedule");
		}
		flows = w.connections;
		run_way(&options, seed, BY_AFFINITY);
		passes &= judge_seed(options.minutes, flows);
	}
	free_tuples();
	return !judge_sum() || !passes;
}
