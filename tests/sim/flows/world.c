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
	for (uint16_t i = 1; i < w.backend_end; i++)
		run_backend(i);
	for (uint32_t i = 0; i < w.node_count; i++)
		run_node(&w.nodes[i]);
	run_gossip();
	if (w.way == BY_AFFINITY)
		watch_visitors();
	trace_nodes();
	repeat_lost_packets();
}

void run_calmly(uint32_t seconds)
{
	w.is_calm = true;
	for (int i = 0; i < SECONDS(seconds); i++)
		run_turn();
}

static void start_backends(enum backend_kind kind, bool are_nodes)
{
	for (uint16_t b = 1; b < w.backend_end; b++) {
		struct backend *h = &w.backend[b];

		h->kind = kind == BACKEND_KINDS ? below(UNRELIABLE) : kind;
		h->node = are_nodes && b <= w.node_count ? &w.nodes[b - 1] : NULL;
		h->share = NO_PENALTY;
		h->hides[1] = h->kind == UNRELIABLE && !below(4);
		start_lbhost(b, h->kind != WITHOUT_AGENT);
	}
}

void start_world(unsigned long seed, struct layout layout, enum way way)
{
	memset(&w, 0, sizeof(w));
	w.seed = seed;
	w.way = way;
	w.turn = 10000;
	w.serving = layout.has_large_pool ? 0x1fffe : 0x3e;
	if (layout.has_second_pool)
		w.serving_second = layout.has_large_pool ? 0x1ffff00 : 0x7c;
	w.backend_end = layout.has_large_pool ? BACKENDS : FEW_BACKENDS;
	w.node_count = layout.nodes;
	w.has_long_cycles = layout.has_long_cycles;
	w.defers_pins = layout.defers_pins;
	w.nodes = aligned_alloc(_Alignof(struct node), w.node_count * sizeof(*w.nodes));
	must(w.nodes, "there is memory");
	memset(w.nodes, 0, w.node_count * sizeof(*w.nodes));
	hf_random_seed(&w.schedule, seed);
	hf_random_seed(&w.chance, ~seed);
	start_backends(layout.kind, layout.are_nodes_backends);
	start_gossip();
	start_visitors();
	for (uint32_t i = 0; i < w.node_count; i++)
		boot_node(&w.nodes[i]);
	run_calmly(5);
}

void stop_world(void)
{
	for (uint32_t i = 0; i < w.node_count; i++) {
		power_off(&w.nodes[i]);
		hf_kv_store_free(w.nodes[i].board);
	}
	for (uint16_t b = 1; b < w.backend_end; b++)
		hf_nat_table_clear(&w.backend[b].nat);
	free(w.nodes);
}
