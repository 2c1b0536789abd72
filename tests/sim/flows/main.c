// SPDX-License-Identifier: BSD-2-Clause
/*
 * Tests the promise on the code that ships: the whole XDP program, the agent's pools, homes, lists
 * and pins, and lbhost's judgement of packets. Clients, kernels, routers and syncd are models.
 *
 * Pools change at different times on each node, routers rehash, agents restart, and nodes are
 * drained, crash and are replaced. Such storms alternate with calms that outlast timers. The seed
 * also selects the kind of backends.
 *
 * Each schedule runs three ways: by hash alone, with pins, and by default. verdict.c compares them.
 * In the end all slots must be settled, and no listed connection at home may have a pin.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "tests/sim/flows/world.h"
#include "tests/sim/seeds.h"

struct world w;

uint32_t below(uint32_t n)
{
	return hf_random_below(&w.schedule, n);
}

bool happens(uint32_t seconds)
{
	return !w.is_calm && !below(SECONDS(seconds));
}

void must(bool holds, const char *claim)
{
	if (holds)
		return;
	printf("seed %lu, %u nodes, way %d, turn %ld: failed: %s\n", w.seed, w.node_count, w.way,
	       (long)w.turn, claim);
	exit(1);
}

static void run_turn(void)
{
	const uint32_t b = 1 + below(BACKENDS - 1);

	w.turn++;
	for (uint16_t i = 1; i < BACKENDS; i++)
		run_backend(i);
	if (happens(w.turn / SECONDS(10) % 8 ? 20 : 1) && w.serving != 1U << b) {
		w.serving ^= 1U << b;
		w.pool_changed = w.turn;
	}
	if (!below(SECONDS(w.is_calm ? 100 : 5)))
		w.router_seed = below(1000000);
	for (uint32_t i = 0; i < w.node_count; i++)
		run_node(&w.nodes[i]);
	if (happens(400))
		restart_syncds();
	run_gossip();
	trace_nodes();
}

static void run_calmly(uint32_t seconds)
{
	w.is_calm = true;
	for (int i = 0; i < SECONDS(seconds); i++)
		run_turn();
}

static void check_settled(const struct node *n)
{
	const struct hf_settled *settled = &n->pools->settled;

	must(!hf_homes_why_pins(&settled->pool[0], &settled->hosts, 1)[0], "all slots settle");
	for (uint32_t i = 0; i < CLIENTS; i++) {
		const struct client *c = &w.client[i];
		const struct hf_slot *slot = slot_of(n, c->tuple);

		must(is_udp(i) || c->state != OPEN || c->at != backend_of_id(n, slot->home) ||
			     w.backend[c->at].socket[i].is_hidden ||
			     hf_pin_backend(pin_of(n, c->tuple)) != slot->home,
		     "no listed connection at home keeps a pin");
	}
}

static void settle(void)
{
	for (uint16_t b = 1; b < BACKENDS; b++) {
		if (w.backend[b].kind != WITH_LBHOST && w.backend[b].kind != UNRELIABLE)
			return;
		w.backend[b].lists = LISTS_TRUE;
		w.backend[b].hides[1] = false;
		start_lbhost(b, HF_RETURNS_ERRORS_TOO);
	}
	run_calmly(15);
	for (uint32_t i = 0; i < w.node_count; i++)
		w.nodes[i].pools->settled.hosts.patience = HF_MS(10000);
	run_calmly(60);
	for (uint32_t i = 0; i < w.node_count; i++)
		check_settled(&w.nodes[i]);
}

/* All are of one kind or, for every sixth seed, of any reliable kind. */
static void start_backends(void)
{
	const enum backend_kind kind = w.seed % (BACKEND_KINDS + 1);

	for (uint16_t b = 1; b < BACKENDS; b++) {
		struct backend *h = &w.backend[b];

		h->kind = kind == BACKEND_KINDS ? below(UNRELIABLE) : kind;
		h->share = NO_PENALTY;
		h->hides[1] = h->kind == UNRELIABLE && !below(4);
		start_lbhost(b,
			     h->kind == WITHOUT_AGENT ? HF_RETURNS_NOTHING : HF_RETURNS_ERRORS_TOO);
	}
}

static void run_way(const struct sim_seeds *options, unsigned long seed, enum way way)
{
	memset(&w, 0, sizeof(w));
	w.seed = seed;
	w.way = way;
	w.turn = 10000;
	w.serving = 0x3e;
	w.node_count = options->nodes;
	w.nodes = aligned_alloc(_Alignof(struct node), w.node_count * sizeof(*w.nodes));
	must(w.nodes, "there is memory");
	memset(w.nodes, 0, w.node_count * sizeof(*w.nodes));
	hf_random_seed(&w.schedule, seed);
	hf_random_seed(&w.chance, ~seed);
	start_backends();
	start_gossip();
	for (uint32_t i = 0; i < w.node_count; i++)
		boot_node(&w.nodes[i]);
	run_calmly(5);
	w.is_calm = false;
	for (struct client *c = w.client; c < w.client + CLIENTS; c++)
		c->next = w.turn + below(SECONDS(30));
	for (int i = 0; i < SECONDS(options->minutes * 60); i++) {
		w.is_calm ^= !below(SECONDS(w.is_calm ? 300 : 200));
		run_turn();
		run_clients();
	}
	if (way == BY_DEFAULT)
		settle();
	for (uint32_t i = 0; i < w.node_count; i++)
		power_off(&w.nodes[i]);
	for (int b = 1; b < BACKENDS; b++)
		hf_translations_clear(&w.backend[b].nat);
	stop_gossip();
	free(w.nodes);
}

int main(int argc, char **argv)
{
	struct sim_seeds options = { 1, 6, 4, 20 };

	argp_parse(&sim_seeds_parser, argc, argv, 0, NULL, &options);
	make_tuples();
	start_trace();
	for (unsigned long seed = options.first; seed <= options.last; seed++) {
		start_verdict();
		for (enum way way = traces_a_flow() ? BY_DEFAULT : BY_HASH; way < WAYS; way++) {
			const uint32_t connections = w.connections;

			run_way(&options, seed, way);
			must(traces_a_flow() || way == BY_HASH || w.connections == connections,
			     "all ways have the same schedule");
		}
		give_verdict();
	}
	free_tuples();
	return 0;
}
