// SPDX-License-Identifier: BSD-2-Clause
/*
 * Settled slots on many nodes: the real rules for homes, lists and pins (lbnode/settle, flows/ and
 * bpf/tries.h), around a model of packets, backends and gossip. Each packet arrives at a random
 * node. Meanwhile tables change at different times on each node, lbhost stops, lists are late or
 * fail, agents restart, and ports are used again.
 *
 * Each packet must reach its connection's backend. In the end all slots must be settled, and all
 * pins gone.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lbnode/bpf/flow_table.h"
#include "lbnode/bpf/tries.h"
#include "lbnode/flows/sweeper.h"
#include "lbnode/settle/homes.h"
#include "lib/packet/digest.h"
#include "syncd/core/random.h"
#include "tests/sim/seeds.h"

#define BACKENDS 7 /* from 1 on */
#define SLOTS	 31
#define FLOWS	 400
#define BUCKETS	 1280
#define TURN_MS	 50
#define HISTORY	 128 /* turns: more than a list may be old */
#define GOSSIP	 6   /* turns until a node knows of the others' tables */

struct fetch {
	int64_t ends; /* 0: there is none */
	uint8_t at[FLOWS];
};

struct node {
	struct hf_bucket buckets[BUCKETS];
	struct hf_marks marks[BUCKETS];
	uint64_t counters[HF_SHARING_COUNTER_END];
	struct hf_sharing sharing;
	struct hf_sweeper sweeper;
	struct hf_hosts hosts;
	struct hf_homes homes;
	struct hf_slot slots[SLOTS];
	struct fetch fetch[BACKENDS];
	uint32_t serving[HISTORY]; /* by turn: a bit for each backend in its table */
	uint64_t told[HISTORY];	   /* by turn: the digest of its homes */
};

static struct world {
	struct hf_random random;
	unsigned long seed;
	int64_t turn;
	bool is_calm;
	uint32_t serving, node_count;
	bool is_stopped[BACKENDS];
	uint8_t at[HISTORY][FLOWS]; /* by turn: each connection's backend; 0: it is closed */
	uint8_t record[FLOWS];	    /* the backend, if the connection began with a pin */
	uint64_t packets, detours, begun, unpinned;
	struct node *nodes;
} w;

#define NOW    HF_MS(w.turn *TURN_MS)
#define AGO(n) ((w.turn - (n)) % HISTORY)

static uint32_t below(uint32_t n)
{
	return hf_random_below(&w.random, n);
}

/* Whether a fault happens that comes once in so many turns. */
static bool happens(uint32_t turns)
{
	return !w.is_calm && !below(turns);
}

static void must(bool holds, const char *claim)
{
	if (holds)
		return;
	fprintf(stderr, "seed %lu, turn %ld: failed: %s\n", w.seed, (long)w.turn, claim);
	exit(1);
}

static uint64_t digest_of(uint32_t flow)
{
	return hf_mix(flow + 1);
}

static struct hf_slot *slot_of(struct node *n, uint32_t flow)
{
	return &n->slots[hf_slot(hf_chooser(digest_of(flow)), SLOTS)];
}

static __u64 *cell_of(struct node *n, uint32_t flow, __u64 *pin)
{
	__u64 *cell =
		hf_flow_find((struct hf_flow_table){ n->buckets, BUCKETS }, digest_of(flow), pin);

	*pin = cell ? *pin : 0;
	return cell;
}

static void take_table(struct node *n)
{
	for (uint32_t i = 0; i < SLOTS; i++) {
		uint16_t best = 0;

		for (uint16_t b = 1; b < BACKENDS; b++)
			if (w.serving >> b & 1 &&
			    (!best || hf_mix(i << 8 | b) > hf_mix(i << 8 | best)))
				best = b;
		if (n->slots[i].backend != best)
			n->slots[i].previous = n->slots[i].backend;
		n->slots[i].backend = best;
	}
	n->serving[AGO(0)] = w.serving;
	hf_homes_changed(&n->homes, true);
	hf_hosts_change(&n->hosts, HF_TABLES_DIFFER, NOW);
}

static void start_agent(struct node *n)
{
	for (uint16_t b = 1; b < BACKENDS; b++) {
		hf_hosts_add(&n->hosts, b, n->hosts.host[b].returns, NOW);
		n->fetch[b].ends = 0;
	}
	n->homes = (struct hf_homes){ .exist = n->homes.exist };
	hf_sharing_init(&n->sharing, n->buckets, n->marks, BUCKETS, n->counters, NULL, NULL);
	hf_sweeper_init(&n->sweeper, n->buckets, BUCKETS, NOW);
	take_table(n);
}

static void hear_gossip(struct node *n)
{
	enum hf_accord accord = HF_TABLES_AGREE;

	for (struct node *other = w.nodes; other < w.nodes + w.node_count; other++)
		if (other != n && other->serving[AGO(GOSSIP)] != n->serving[AGO(0)])
			accord = HF_TABLES_DIFFER;
	if (accord != n->hosts.accord)
		hf_hosts_change(&n->hosts, accord, NOW);
}

static void end_list(struct node *n, uint16_t b)
{
	struct hf_list_result result = { .is_complete = !w.is_stopped[b] && !happens(10) };

	for (uint32_t flow = 0; flow < (result.is_complete ? FLOWS : FLOWS / 2); flow++) {
		const enum hf_listed means =
			hf_homes_judge(&n->homes, &n->hosts, slot_of(n, flow), 0, b);

		if (n->fetch[b].at[flow] == b &&
		    hf_sharing_listed(&n->sharing, digest_of(flow), b, means) != b)
			result.is_disputed |= means >= HF_LISTED_NEEDS_PIN;
	}
	hf_hosts_listed(&n->hosts, b, &result, NOW);
	if (result.is_complete)
		hf_sweeper_listed(&n->sweeper, b);
	n->fetch[b].ends = 0;
}

static void ask_backend(struct node *n, uint16_t b)
{
	const struct hf_return_probe probe = { .backend = b,
					       .list_port = !w.is_stopped[b],
					       .sockets = HF_SOCKETS_VISIBLE };
	struct hf_ms age;

	if (hf_hosts_take_probe(&n->hosts, b, HF_MS(7200000), NOW))
		hf_hosts_probed(&n->hosts, &probe, true, NOW);
	if (n->fetch[b].ends == w.turn)
		end_list(n, b);
	if (happens(50))
		hf_hosts_hurry(&n->hosts, b);
	if (!hf_hosts_take_list(&n->hosts, b, &age, NOW))
		return;
	memcpy(n->fetch[b].at, w.at[AGO(age.ms / TURN_MS % HISTORY)], FLOWS);
	n->fetch[b].ends = w.turn + 1 + (happens(5) ? below(60) : 0);
}

static bool is_gone(void *context, uint16_t backend)
{
	(void)context;
	return !backend;
}

static void run_agent(struct node *n)
{
	n->serving[AGO(0)] = n->serving[AGO(1)];
	if (happens(2000))
		start_agent(n);
	if (n->serving[AGO(0)] != w.serving && !below(15))
		take_table(n);
	hear_gossip(n);
	hf_homes_move(&n->homes, n->slots, SLOTS, &n->hosts);
	n->told[AGO(0)] = n->serving[AGO(0)] << 1 ^ n->homes.waiting;
	n->hosts.homes_agree = true;
	for (uint32_t i = 0; i < w.node_count; i++)
		n->hosts.homes_agree &= w.nodes[i].told[AGO(GOSSIP)] == n->told[AGO(0)];
	for (uint16_t b = 1; b < BACKENDS; b++)
		ask_backend(n, b);
	hf_sweeper_turn(&n->sweeper, NOW, &(struct hf_sweep_view){ .is_gone = is_gone });
}

static void send_syn(struct node *n, uint32_t flow)
{
	const struct hf_slot *slot = slot_of(n, flow);
	const bool needs_none = hf_homes_mode(&n->homes, &n->hosts) == HF_POOL_SETTLES &&
				slot->home == slot->backend && n->hosts.host[slot->home].lists;
	__u64 pin, *cell = cell_of(n, flow, &pin);

	w.at[AGO(0)][flow] = slot->backend;
	w.record[flow] = needs_none ? 0 : slot->backend;
	w.begun++;
	w.unpinned += needs_none;
	if (needs_none)
		return;
	if (cell)
		*cell = 0;
	hf_sharing_guess(&n->sharing, digest_of(flow), slot->backend, HF_PIN_ESTABLISHED);
}

static void send_packet(struct node *n, uint32_t flow)
{
	const uint16_t at = w.at[AGO(0)][flow];
	__u64 pin, *cell = cell_of(n, flow, &pin);
	struct hf_tries t;
	int next = 0;

	hf_tries_order(&t, pin, slot_of(n, flow), HF_NO_BACKEND, false);
	for (int i = 0; i < HF_TRIES; i++)
		t.host[i] = t.backend[i];
	while ((next = hf_tries_next(&t, next)) > 0 && next != at) {
		if (next == hf_pin_backend(pin))
			*cell = hf_pin_watched(hf_pin_with_state(pin, HF_PIN_ADOPTED));
		w.detours++;
	}
	if (hf_pin_backend(pin) == at)
		*cell = hf_pin_after(pin, HF_TCP_ACK);
	w.packets++;
	must(next == at || w.record[flow] == at, "a packet reaches its connection's backend");
}

/* The lower half of the flows are brief, the others nearly silent and long-lived. */
static void run_clients(void)
{
	for (int i = 0; i < 10; i++) {
		const uint32_t flow = below(i ? FLOWS / 2 : FLOWS);
		struct node *n = &w.nodes[below(w.node_count)];

		if (!w.at[AGO(0)][flow])
			send_syn(n, flow);
		else if (below(8))
			send_packet(n, flow);
		else
			w.at[AGO(0)][flow] = 0;
	}
}

static void run_turn(void)
{
	const uint32_t b = 1 + below(BACKENDS - 1);

	w.turn++;
	memcpy(w.at[AGO(0)], w.at[AGO(1)], FLOWS);
	if (happens(w.turn / 200 % 4 ? 400 : 15) && w.serving != 1U << b)
		w.serving ^= 1U << b;
	if (w.is_stopped[b] ? !below(30) : happens(600))
		w.is_stopped[b] = !w.is_stopped[b];
	for (uint32_t i = 0; i < w.node_count; i++)
		run_agent(&w.nodes[i]);
}

static void calm_down(void)
{
	w.is_calm = true;
	memset(w.is_stopped, 0, sizeof(w.is_stopped));
	memset(w.at[AGO(0)], 0, FLOWS);
	for (int i = 0; i < 60000 / TURN_MS; i++)
		run_turn();
	for (struct node *n = w.nodes; n < w.nodes + w.node_count; n++) {
		must(!hf_homes_why_pins(&n->homes, &n->hosts, 1)[0], "all slots settle");
		for (uint32_t flow = 0; flow < FLOWS; flow++)
			must(!hf_sharing_pin_of(&n->sharing, digest_of(flow)), "no pin is left");
	}
}

static void run_seed(const struct sim_seeds *options, unsigned long seed)
{
	const size_t size = options->nodes * sizeof(*w.nodes);

	w = (struct world){
		.seed = seed, .turn = 1000, .serving = 0x3e, .node_count = options->nodes
	};
	w.nodes = aligned_alloc(_Alignof(struct node), size);
	must(w.nodes, "there is memory");
	memset(w.nodes, 0, size);
	hf_random_seed(&w.random, seed);
	for (uint32_t i = 0; i < w.node_count; i++)
		start_agent(&w.nodes[i]);
	for (int i = 0; i < options->minutes * 60000 / TURN_MS; i++) {
		run_turn();
		run_clients();
	}
	calm_down();
	printf("seed %lu: %lu connections, %lu without a pin; %lu packets, %lu detours\n", seed,
	       (unsigned long)w.begun, (unsigned long)w.unpinned, (unsigned long)w.packets,
	       (unsigned long)w.detours);
	free(w.nodes);
}

int main(int argc, char **argv)
{
	struct sim_seeds options = { 1, 10, 4, 10 };

	argp_parse(&sim_seeds_parser, argc, argv, 0, NULL, &options);
	for (unsigned long seed = options.first; seed <= options.last; seed++)
		run_seed(&options, seed);
	return 0;
}
