// SPDX-License-Identifier: BSD-2-Clause
/* The passing of time, and who has heard of which decision. */
#include "tests/sim/state/world.h"

#include <stdlib.h>
#include <string.h>

#include "tests/health_node.h"

#define TICK_MS 20
#define BEGIN	(400 * DAY) /* so that a clock can be behind */
/* Nodes that have reached each other for so long must have told each other all. */
#define TOLD_AFTER HF_SECONDS(8)

struct world world;
const struct hf_prefix vip = { { { 100 }, 4 }, 32 };

static void note_notice(struct sim_node *host, const struct hf_kv_entry *notice)
{
	(void)notice;
	world.node[host->index].has_news = true;
}

void world_begin(uint64_t seed, uint32_t nodes)
{
	world = (struct world){ .sim = sim_new(seed, nodes),
				.skipped = BEGIN,
				.has_clients = true,
				.last_text = FIRST_TEXT };
	world.sim->on_notice = note_notice;
	world.sim->trace = getenv("HF_TRACE") ? stdout : NULL;
	for (uint32_t b = 0; b < BACKENDS; b++)
		world.is_alive[b] = true;
	/* At first, no backend has an override, and all nodes have the same file. */
	for (uint32_t subject = 0; subject <= CONFIG; subject++) {
		world.decision[world.decision_count++] =
			(struct decision){ subject, .text = FIRST_TEXT };
		EACH_NODE (n)
			n->disk.known.has[subject] = true;
	}
	EACH_NODE (n) {
		n->host = &world.sim->nodes[n - world.node];
		n->file.text = FIRST_TEXT;
		node_boot(n);
	}
	run_for(12000);
}

void world_end(void)
{
	EACH_NODE (n) {
		health_node_delete(n->health);
		layout_delete(n->layout);
		hf_kv_store_free(n->disk.board);
	}
	sim_delete(world.sim);
}

uint32_t draw(uint32_t below)
{
	return hf_random_below(&world.sim->random, below);
}

struct hf_stamp true_time(void)
{
	return HF_STAMP(1000000 + world.sim->now.us / HF_STAMP_US + world.skipped);
}

bool is_up(const struct node *n)
{
	return n->host->condition == SIM_UP;
}

static bool reaches(const struct node *from, const struct node *to)
{
	return is_up(from) && is_up(to) &&
	       sim_reaches(world.sim, from->host->index, to->host->index);
}

bool can_ask(const struct node *from, const struct node *to)
{
	return reaches(from, to) &&
	       (from == to || hf_find_live_peer(from->host->sync, to->host->id));
}

bool is_cluster_whole(void)
{
	EACH_NODE (n)
		EACH_NODE (other) {
			const struct hf_us met = n->met[other - world.node];

			if (!can_ask(n, other) || n->is_full || n->text != other->text ||
			    met.us == HF_NEVER || world.sim->now.us - met.us < TOLD_AFTER.us)
				return false;
		}
	return true;
}

static void let_nodes_talk(struct node *n)
{
	const struct hf_us now = world.sim->now;

	EACH_NODE (other) {
		struct hf_us *met = &n->met[other - world.node];

		if (!can_ask(n, other))
			met->us = HF_NEVER;
		else if (met->us == HF_NEVER)
			*met = now;
		else if (now.us - met->us >= TOLD_AFTER.us)
			for (uint32_t i = 0; i < world.decision_count; i++)
				n->saved.known.has[i] |= other->saved.known.has[i];
	}
}

void run_for(uint32_t ms)
{
	for (uint32_t passed = 0; passed < ms && !world.sim->broken[0]; passed += TICK_MS) {
		sim_run_for(world.sim, HF_MILLISECONDS(TICK_MS));
		EACH_NODE (n) {
			if (is_up(n))
				node_tick(n);
			let_nodes_talk(n);
		}
		if (world.watch)
			world.watch();
	}
}

void skip_time(uint32_t stamps)
{
	sim_note(world.sim, "%u s pass", stamps / SECOND);
	world.skipped += stamps;
	EACH_NODE (n)
		n->host->clock_offset.us += (int64_t)stamps * HF_STAMP_US;
}
