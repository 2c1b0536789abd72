// SPDX-License-Identifier: BSD-2-Clause
/*
 * What a node costs, however many there are. Each has 10,000 long flows and 1,000 new ones a
 * second, and exports them as lbnode does: in passes of a second, a twentieth of all shards each 50
 * ms, and long ones once a minute.
 *
 * Flows are numbers: what the simulator would remember of each is calculated from it.
 */
#include "tests/sim/scale.h"

#include <malloc.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "tests/sim/sim.h"

#define SLICES	      20
#define SLICE	      HF_MILLISECONDS(50)
#define LONG_FLOWS    10000
#define NEW_FLOWS     1000 /* a second */
#define REFRESH	      60   /* seconds */
#define LOOKUP	      125  /* flows in a question */
#define SAMPLES	      200
#define WINDOW	      3 /* seconds that a state is watched */
#define AIM	      1.3
#define COMPARED_WITH 10 /* nodes */

enum state { STEADY, DEATH, JOIN, HEAL, REHASH, STATES };
enum figure { DATAGRAMS, BYTES, PROCESSOR, MEMORY, HOPS, FIGURES };

static const char *const state_names[] = { "steady", "a node has died", "a node has joined",
					   "two halves have met", "routers rehash all flows" };

struct cost {
	double figure[STATES][FIGURES];
};

struct load {
	struct sim *sim;
	uint32_t tick;		    /* slices so far */
	struct hf_shard_set *again; /* of each node: to be exported in this pass and the next */
	uint32_t *again_until;	    /* tick */
	uint32_t moved; /* the tick at which routers sent all flows elsewhere; 0: never */
	double hops;
	uint32_t hop_samples;
	uint32_t ticket;
};

/* The flow's digest: those of a slice have shards of that slice. */
static uint64_t digest_of(uint32_t node, uint32_t flow)
{
	uint64_t hash = hf_hash_mix64((node + 1ULL) << 32 ^ flow);
	uint64_t first = flow % SLICES * HF_SHARDS / SLICES;
	uint64_t shard = first + hash % (HF_SHARDS / SLICES);

	return (shard << (64 - HF_SHARD_BITS) | hash >> HF_SHARD_BITS) & HF_FLOW_HASH_MASK;
}

/* Who has the node's flow: another one, after a rehash. */
static uint32_t origin_of(const struct load *l, uint32_t node, uint32_t flow)
{
	uint32_t others = l->sim->count - 1;

	return l->moved ? (node + 1 + flow % others) % l->sim->count : node;
}

static void export_flow(struct load *l, struct sim_node *node, uint64_t digest)
{
	struct hf_us local = sim_local(node, l->sim->now);
	const struct hf_record record = {
		.key = digest | 1,
		.backend = 1 + digest % 1000,
		.stamp = hf_stamp_at(node->sync, local),
	};

	hf_sync_export(node->sync, &record, 1, local);
}

/* What a node's sweeper finds in its slice. */
static void export_slice(struct load *l, struct sim_node *node)
{
	uint32_t slice = l->tick % SLICES, second = l->tick / SLICES, i = node->index;
	bool again = l->tick < l->again_until[i];

	for (uint32_t flow = slice; flow < LONG_FLOWS; flow += SLICES) {
		uint64_t digest = digest_of(origin_of(l, i, flow), flow);
		bool is_new =
			l->moved && l->tick - l->moved < 2 * SLICES && l->tick - l->moved >= SLICES;

		if (is_new || flow / SLICES % REFRESH == second % REFRESH ||
		    (again && hf_shard_set_has(&l->again[i], hf_shard_of(digest))))
			export_flow(l, node, digest);
	}
	for (uint32_t k = 0; k < NEW_FLOWS / SLICES; k++)
		export_flow(l, node,
			    digest_of(i, LONG_FLOWS + (second * NEW_FLOWS / SLICES + k) * SLICES +
						 slice));
}

/* In the second after a rehash each flow's first packet comes to a node that does not know it. */
static void ask_for_moved(struct load *l, struct sim_node *node)
{
	uint32_t first = (l->tick - l->moved) * (LONG_FLOWS / SLICES);
	uint64_t digests[LOOKUP];

	for (uint32_t flow = first; flow < first + LONG_FLOWS / SLICES; flow += LOOKUP) {
		for (uint32_t i = 0; i < LOOKUP; i++)
			digests[i] = digest_of(origin_of(l, node->index, flow + i), flow + i);
		hf_sync_lookup(node->sync, digests, LOOKUP, ++l->ticket,
			       sim_local(node, l->sim->now));
	}
}

static void take_again(struct sim_node *node, const struct hf_shard_set *shards)
{
	struct load *l = node->sim->context;

	if (l->tick >= l->again_until[node->index])
		memset(&l->again[node->index], 0, sizeof(l->again[0]));
	for (uint32_t i = 0; i < HF_SHARDS / 64; i++)
		l->again[node->index].word[i] |= shards->word[i];
	l->again_until[node->index] = l->tick + SLICES;
}

static void run_slice(struct load *l)
{
	struct sim *sim = l->sim;

	for (uint32_t i = 0; i < sim->count; i++) {
		struct sim_node *node = &sim->nodes[i];

		if (node->condition != SIM_UP)
			continue;
		export_slice(l, node);
		if (l->moved && l->tick - l->moved < SLICES)
			ask_for_moved(l, node);
		sim_schedule(node);
	}
	l->tick++;
	sim_run_for(sim, SLICE);
}

/* How many other nodes a packet passes that comes to a node which does not know its flow. */
static uint32_t count_hops(const struct sim_node *node, uint64_t digest)
{
	const struct hf_owners *tables[2] = { &node->sync->view.current,
					      node->sync->view.previous };
	uint32_t hops = 0;

	if (sim_held(node->sync, digest))
		return 0;
	for (int i = 0; i < 2 && tables[i]; i++) {
		for (uint32_t rank = 0; rank < tables[i]->replicas; rank++) {
			uint64_t id = tables[i]->owner[hf_shard_of(digest)][rank];
			const struct sim_node *owner = sim_find(node->sim, id);

			if (owner == node)
				continue;
			hops++;
			if (owner && owner->sync && sim_held(owner->sync, digest))
				return hops;
		}
	}
	return hops;
}

static void sample_hops(struct load *l)
{
	struct sim *sim = l->sim;

	for (int i = 0; i < SAMPLES; i++) {
		uint32_t from = hf_random_below(&sim->random, sim->count);
		uint32_t to = hf_random_below(&sim->random, sim->count);
		uint32_t flow = hf_random_below(&sim->random, LONG_FLOWS);

		if (from == to || !sim->nodes[from].sync || !sim->nodes[to].sync)
			continue;
		l->hops += count_hops(&sim->nodes[to], digest_of(origin_of(l, from, flow), flow));
		l->hop_samples++;
	}
}

static double processor_seconds(void)
{
	struct timespec t;

	clock_gettime(CLOCK_PROCESS_CPUTIME_ID, &t);
	return (double)t.tv_sec + (double)t.tv_nsec / 1e9;
}

static double heap_bytes(void)
{
	struct mallinfo2 m = mallinfo2();

	return (double)(m.uordblks + m.hblkhd);
}

static void count_sent(const struct sim *sim, double *datagrams, double *bytes)
{
	*datagrams = *bytes = 0;
	for (uint32_t i = 0; i < sim->count; i++) {
		*datagrams += (double)sim->nodes[i].datagrams_sent;
		*bytes += (double)sim->nodes[i].bytes_sent;
	}
}

static void print_row(uint32_t nodes, const char *state, const double figure[FIGURES])
{
	printf("| %u | %s | %.0f | %.1f | %.2f | %.1f | %.2f |\n", nodes, state, figure[DATAGRAMS],
	       figure[BYTES], figure[PROCESSOR], figure[MEMORY], figure[HOPS]);
	fflush(stdout);
}

/* Watches the cluster for some seconds, and prints what a node costs; `empty` is the heap without
 * nodes. */
static void watch(struct load *l, double empty, enum state state, struct cost *cost)
{
	double *figure = cost->figure[state];
	double datagrams, bytes, processor = processor_seconds(), more_datagrams, more_bytes;
	const double node_seconds = (double)l->sim->count * WINDOW;

	l->hops = l->hop_samples = 0;
	count_sent(l->sim, &datagrams, &bytes);
	for (int i = 0; i < WINDOW * SLICES; i++) {
		run_slice(l);
		if (i % SLICES == SLICES / 2)
			sample_hops(l);
	}
	count_sent(l->sim, &more_datagrams, &more_bytes);
	figure[DATAGRAMS] = (more_datagrams - datagrams) / node_seconds;
	figure[BYTES] = (more_bytes - bytes) / node_seconds / 1e3;
	figure[PROCESSOR] = (processor_seconds() - processor) / node_seconds * 100;
	figure[MEMORY] = (heap_bytes() - empty) / l->sim->count / 1e6;
	figure[HOPS] = l->hops / l->hop_samples;
	print_row(l->sim->count, state_names[state], figure);
}

static void run_seconds(struct load *l, int seconds)
{
	for (int i = 0; i < seconds * SLICES; i++)
		run_slice(l);
}

/* All nodes start, and export what they have. */
static void settle(struct load *l)
{
	for (uint32_t i = 0; i < l->sim->count; i++)
		sim_start(l->sim, i);
	sim_wait(l->sim, HF_SECONDS(60), sim_members_agree, NULL);
	for (uint32_t i = 0; i < l->sim->count; i++)
		take_again(&l->sim->nodes[i], &hf_all_shards);
	/* Until owners have handed on all, and batches wait as long as they may. */
	run_seconds(l, 20);
}

static void measure(uint32_t nodes, struct cost *cost)
{
	struct sim *sim = sim_new(11, nodes);
	struct load l = {
		.sim = sim,
		.again = calloc(nodes, sizeof(*l.again)),
		.again_until = calloc(nodes, sizeof(*l.again_until)),
	};
	double empty = heap_bytes();

	sim->context = &l;
	sim->export_again = take_again;
	settle(&l);
	watch(&l, empty, STEADY, cost);
	sim_crash(sim, nodes - 1, true);
	watch(&l, empty, DEATH, cost);
	sim_start(sim, nodes - 1);
	watch(&l, empty, JOIN, cost);
	for (uint32_t i = 0; i < nodes; i++)
		sim->nodes[i].group = i % 2;
	run_seconds(&l, 3);
	sim_heal(sim);
	watch(&l, empty, HEAL, cost);
	run_seconds(&l, 3);
	l.moved = l.tick;
	watch(&l, empty, REHASH, cost);
	if (sim->broken[0])
		fprintf(stderr, "figures: %u nodes: %s\n", nodes, sim->broken);
	free(l.again);
	free(l.again_until);
	sim_delete(sim);
}

/* How much more a node costs in the largest cluster than in one of ten. */
static bool print_ratios(uint32_t nodes, const struct cost *large, const struct cost *ten)
{
	char name[32];
	bool good = true;

	snprintf(name, sizeof(name), "%u : %d", nodes, COMPARED_WITH);
	for (int s = 0; s < STATES; s++) {
		double ratio[FIGURES];

		for (int f = 0; f < FIGURES; f++) {
			ratio[f] = large->figure[s][f] / ten->figure[s][f];
			good &= ratio[f] <= AIM;
		}
		printf("| %s | %s | %.1f | %.1f | %.1f | %.1f | %.1f |\n", name, state_names[s],
		       ratio[DATAGRAMS], ratio[BYTES], ratio[PROCESSOR], ratio[MEMORY],
		       ratio[HOPS]);
	}
	return good;
}

bool sim_print_scale(uint32_t most)
{
	static const uint32_t sizes[] = { 3, 10, 30, 100, 300, 1000 };
	struct cost ten = { { { 0 } } }, cost = ten;
	uint32_t last = 0;

	printf("| nodes | state | datagrams/s | kB/s | %% of a processor | MB | extra hops |\n"
	       "|---|---|---|---|---|---|---|\n");
	for (size_t i = 0; i < sizeof(sizes) / sizeof(sizes[0]) && sizes[i] <= most; i++) {
		last = sizes[i];
		measure(last, &cost);
		if (last == COMPARED_WITH)
			ten = cost;
	}
	return last <= COMPARED_WITH || print_ratios(last, &cost, &ten);
}
