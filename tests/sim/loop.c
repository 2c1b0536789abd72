// SPDX-License-Identifier: BSD-2-Clause
#include "tests/sim/internal.h"

#include <stdlib.h>
#include <string.h>

#define HOURS_3 (3 * 3600 * HF_STAMPS_PER_SECOND) /* a wrong time zone, or a dead battery */
struct hf_us sim_local(const struct sim_node *node, struct hf_us when)
{
	return HF_US(node->clock_offset.us + (int64_t)(when.us * node->clock_rate));
}

static struct hf_us to_global(const struct sim_node *node, struct hf_us local)
{
	if (local.us == HF_NEVER)
		return local;
	return HF_US((int64_t)((local.us - node->clock_offset.us) / node->clock_rate) + 1);
}

void sim_schedule(struct sim_node *node)
{
	struct sim *sim = node->sim;
	struct hf_us at = to_global(node, node->sync->deadline);

	if (at.us < sim->now.us)
		at = sim->now;
	if (at.us == HF_NEVER || at.us >= node->scheduled.us)
		return;
	node->scheduled = at;
	sim_push(sim, at, SIM_TIMER, node->index, NULL);
}

struct hf_us sim_travel(struct sim *sim)
{
	return sim_between(sim, sim->network.delay_least, sim->network.delay_most);
}

uint32_t sim_node_at(const struct sim *sim, const struct hf_gossip_address *endpoint)
{
	uint32_t index = ((const uint8_t *)endpoint->address.word)[2] << 8 |
			 ((const uint8_t *)endpoint->address.word)[3];

	return endpoint->address.family == 4 && index < sim->count ? index : sim->count;
}

static void take_event(void *context, const struct hf_event *event)
{
	struct sim_node *node = context;
	const char *who = event->member ? event->member->facts.name : node->name;

	switch (event->kind) {
	case HF_EVENT_MEMBER:
		sim_note(node->sim, "%s: %s %s -> %s%s%s", node->name, who,
			 hf_member_state_name(event->old_state),
			 hf_member_state_name(event->member->state), event->reason ? ": " : "",
			 event->reason ? event->reason : "");
		break;
	case HF_EVENT_READINESS:
		sim_note(node->sim, "%s: %s", node->name,
			 hf_readiness_name(node->sync->joiner.readiness));
		break;
	case HF_EVENT_VIEW:
		sim_note(node->sim, "%s: epoch %u, %u owners", node->name,
			 hf_sync_epoch(node->sync), node->sync->view.current.count);
		break;
	case HF_EVENT_SETTLED:
		sim_note(node->sim, "%s: handed over%s%s", node->name, event->reason ? ", " : "",
			 event->reason ? event->reason : "");
		break;
	default:
		sim_note(node->sim, "%s: event %d about %s %s", node->name, event->kind, who,
			 event->reason ? event->reason : "");
	}
	if (node->sim->on_event)
		node->sim->on_event(node, event);
}

static void take_told(void *context, uint32_t ticket, const struct hf_record *records,
		      uint32_t count, bool all)
{
	struct sim_node *node = context;

	if (node->sim->on_told)
		node->sim->on_told(node, ticket, records, count, all);
}

static void take_record(void *context, const struct hf_record *record)
{
	struct sim_node *node = context;

	if (node->sim->on_record)
		node->sim->on_record(node, record);
}

static void take_notice(void *context, const struct hf_kv_entry *notice)
{
	struct sim_node *node = context;

	if (node->sim->on_notice)
		node->sim->on_notice(node, notice);
}

static void take_owners(void *context)
{
	((struct sim_node *)context)->owners_changed = true;
}

/* Exports may not be made from within: they are when the node's step is over. */
static void take_again(void *context, const struct hf_shard_set *shards)
{
	struct sim_node *node = context;

	for (uint32_t i = 0; i < HF_SHARDS / 64; i++)
		node->again.word[i] |= shards->word[i];
	node->any_again = true;
}

struct hf_sync_output sim_output_of(struct sim_node *node)
{
	return (struct hf_sync_output){
		.udp = node,
		.datagram = sim_send,
		.streams = node,
		.fetch = sim_fetch,
		.node = node,
		.event = take_event,
		.lookup_done = take_told,
		.record = take_record,
		.kv_entry = take_notice,
		.owners_changed = take_owners,
		.export_again = take_again,
	};
}

static void export_flows(struct sim_node *node, const struct hf_shard_set *shards)
{
	sim_export(node->sim, node->index, shards);
}

/* After each step of a node. */
void sim_stepped(struct sim_node *node)
{
	while (node->any_again && node->condition == SIM_UP) {
		struct hf_shard_set shards = node->again;

		memset(&node->again, 0, sizeof(node->again));
		node->any_again = false;
		node->sim->export_again(node, &shards);
	}
	sim_check_node(node);
	sim_schedule(node);
}

static void on_timer(struct sim *sim, struct sim_node *node)
{
	if (node->condition != SIM_UP || node->scheduled.us > sim->now.us)
		return;
	node->scheduled.us = HF_NEVER;
	if (sim_local(node, sim->now).us >= node->sync->deadline.us) {
		hf_sync_tick(node->sync, sim_local(node, sim->now));
		sim_stepped(node);
	} else {
		sim_schedule(node);
	}
}

static void step(struct sim *sim)
{
	struct sim_event event = sim_pop(sim);

	sim->now = event.at;
	switch (event.kind) {
	case SIM_TIMER:
		on_timer(sim, &sim->nodes[event.node]);
		return;
	case SIM_LETTER:
		sim_on_letter(sim, event.letter);
		return;
	case SIM_REQUEST:
		sim_on_chunk(sim, event.letter, !event.letter->snapshot);
		return;
	case SIM_CHUNK:
		sim_on_part(sim, event.letter, false);
		return;
	case SIM_STREAM_END:
		sim_on_part(sim, event.letter, true);
		return;
	}
}

void sim_run(struct sim *sim, struct hf_us until)
{
	while (!sim->broken[0] && sim->event_count && sim->events[0].at.us <= until.us)
		step(sim);
	if (!sim->broken[0])
		sim->now = until;
}

void sim_run_for(struct sim *sim, struct hf_us length)
{
	sim_run(sim, hf_time_after(sim->now, length));
}

bool sim_wait(struct sim *sim, struct hf_us most, bool (*condition)(struct sim *sim, void *context),
	      void *context)
{
	struct hf_us until = hf_time_after(sim->now, most);

	while (!condition(sim, context)) {
		if (sim->now.us >= until.us || sim->broken[0])
			return false;
		sim_run_for(sim, HF_MILLISECONDS(1));
	}
	return true;
}

/* The place of the id in the hash table, or the free one where it would be. */
static uint32_t place_of(const struct sim *sim, uint64_t id)
{
	const uint32_t size = sizeof(sim->by_id) / sizeof(sim->by_id[0]);
	uint32_t i = id % size;

	while (sim->by_id[i] && sim->nodes[sim->by_id[i] - 1].id != id)
		i = (i + 1) % size;
	return i;
}

const struct sim_node *sim_find(const struct sim *sim, uint64_t id)
{
	uint32_t index = sim->by_id[place_of(sim, id)];

	return index ? &sim->nodes[index - 1] : NULL;
}

struct sim *sim_new(uint64_t seed, uint32_t nodes)
{
	struct sim *sim = calloc(1, sizeof(*sim));

	if (!sim)
		abort();
	sim->seed = seed;
	sim->count = nodes;
	sim->export_again = export_flows;
	sim->nodes = calloc(nodes, sizeof(*sim->nodes));
	sim->cut = calloc((size_t)nodes * nodes, sizeof(*sim->cut));
	sim->network = (struct sim_network){ .delay_least = { 100 }, .delay_most = { 500 } };
	hf_random_seed(&sim->random, seed);
	for (uint32_t i = 0; i < nodes; i++) {
		struct sim_node *n = &sim->nodes[i];

		n->sim = sim;
		n->index = i;
		n->scheduled.us = HF_NEVER;
		n->waiting_end = &n->waiting;
		snprintf(n->name, sizeof(n->name), "n%u", i);
		n->id = hf_member_id(n->name);
		sim->by_id[place_of(sim, n->id)] = i + 1;
		n->endpoint.address.family = 4;
		n->endpoint.port = SIM_PORT;
		memcpy(n->endpoint.address.word,
		       ((uint8_t[]){ 198, 18, (uint8_t)(i >> 8), (uint8_t)i }), 4);
		n->clock_offset = sim_between(sim, HF_US(0), HF_SECONDS(86400));
		n->clock_rate = 1 + (sim_chance(sim) - 0.5) * 100e-6;
		n->wall_error = (int32_t)sim_between(sim, HF_US(-HOURS_3), HF_US(HOURS_3)).us;
	}
	return sim;
}

void sim_delete(struct sim *sim)
{
	for (size_t i = 0; i < sim->event_count; i++) {
		struct sim_letter *letter = sim->events[i].letter;

		if (letter && letter->snapshot)
			free(letter->snapshot);
		free(letter);
	}
	for (uint32_t i = 0; i < sim->count; i++)
		if (sim->nodes[i].sync)
			sim_stop(&sim->nodes[i]);
	for (uint32_t i = 0; i < 256; i++)
		free(sim->recorded[i]);
	free(sim->events);
	free(sim->nodes);
	free(sim->cut);
	free(sim->flows);
	free(sim);
}
