// SPDX-License-Identifier: BSD-2-Clause
/* Starts and stops the simulated cluster, and lets its time pass. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "tests/sim/flows/world.h"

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

void rehash(void)
{
	w.router_seed = below(1000000);
}

void run_turn(void)
{
	w.turn++;
	for (uint16_t i = 1; i < BACKENDS; i++)
		run_backend(i);
	for (uint32_t i = 0; i < w.node_count; i++)
		run_node(&w.nodes[i]);
	run_gossip();
	trace_nodes();
}

void run_calmly(uint32_t seconds)
{
	w.is_calm = true;
	for (int i = 0; i < SECONDS(seconds); i++)
		run_turn();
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

void start_world(unsigned long seed, uint32_t nodes, enum way way)
{
	memset(&w, 0, sizeof(w));
	w.seed = seed;
	w.way = way;
	w.turn = 10000;
	w.serving = 0x3e;
	w.node_count = nodes;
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
}

void stop_world(void)
{
	for (uint32_t i = 0; i < w.node_count; i++)
		power_off(&w.nodes[i]);
	for (int b = 1; b < BACKENDS; b++)
		hf_translations_clear(&w.backend[b].nat);
	stop_gossip();
	free(w.nodes);
}
