// SPDX-License-Identifier: BSD-2-Clause
/* The data planes' part: flows that are pinned, exported, refreshed each minute, and end. */
#include <stdlib.h>
#include <string.h>

#include "syncd/core/record_store.h"
#include "syncd/core/state.h"
#include "tests/sim/sim.h"

#define REFRESH HF_SECONDS(60)

const struct hf_record *sim_held(const struct hf_sync *sync, uint64_t digest)
{
	return hf_record_store_find(sync->store, digest);
}

const struct hf_member *hf_sync_self(const struct hf_sync *s)
{
	return s->self;
}

const struct hf_members *hf_sync_members(const struct hf_sync *s)
{
	return &s->members;
}

const struct hf_kv_store *hf_sync_board(const struct hf_sync *s)
{
	return s->kv.store;
}

const struct hf_sync_counters *hf_sync_counts(const struct hf_sync *s)
{
	return &s->counters;
}

uint32_t hf_sync_epoch(const struct hf_sync *s)
{
	return s->view.epoch;
}

static void export_one(struct sim *sim, struct sim_flow *flow)
{
	struct sim_node *node = &sim->nodes[flow->holder];
	struct hf_us local = sim_local(node, sim->now);

	/* Who has left gets no packets any more, and so has no news of its flows. */
	if (node->sync->joiner.readiness == HF_GONE)
		return;
	flow->record.stamp = hf_stamp_at(node->sync, local);
	flow->exported = sim->now;
	hf_sync_export(node->sync, &flow->record, 1, local);
}

void sim_add_flows(struct sim *sim, uint32_t node, uint32_t count, struct hf_us life)
{
	for (uint32_t i = 0; i < count; i++) {
		struct sim_flow *flow;

		if (sim->flow_count == sim->flow_room) {
			sim->flow_room = sim->flow_room ? 2 * sim->flow_room : 1024;
			sim->flows = realloc(sim->flows, sim->flow_room * sizeof(*sim->flows));
			if (!sim->flows)
				abort();
		}
		flow = &sim->flows[sim->flow_count++];
		memset(flow, 0, sizeof(*flow));
		flow->record.key = (hf_random_next(&sim->random) & HF_FLOW_HASH_MASK) | 1 |
				   (sim_chance(sim) < 0.05 ? HF_RECORD_EXCEPTION : 0);
		flow->record.backend = 1 + hf_random_below(&sim->random, 1000);
		flow->holder = node;
		flow->ends = hf_time_after(sim->now, life);
		flow->seen_at = SIM_NODES_MAX;
		if (sim->nodes[node].condition == SIM_UP)
			export_one(sim, flow);
	}
	if (sim->nodes[node].condition == SIM_UP)
		sim_schedule(&sim->nodes[node]);
}

void sim_export(struct sim *sim, uint32_t node, const struct hf_shard_set *shards)
{
	for (uint32_t i = 0; i < sim->flow_count; i++) {
		struct sim_flow *flow = &sim->flows[i];

		if (flow->holder == node &&
		    (!shards || hf_shard_set_has(shards, hf_shard_of(flow->record.key))))
			export_one(sim, flow);
	}
}

void sim_refresh(struct sim *sim)
{
	for (uint32_t i = 0; i < sim->flow_count; i++) {
		struct sim_flow *flow = &sim->flows[i];

		if (sim->now.us >= flow->ends.us) {
			*flow = sim->flows[--sim->flow_count];
			i--;
			continue;
		}
		if (flow->holder < sim->count && sim->nodes[flow->holder].condition == SIM_UP &&
		    sim->now.us - flow->exported.us >= REFRESH.us)
			export_one(sim, flow);
	}
	for (uint32_t i = 0; i < sim->count; i++)
		if (sim->nodes[i].condition == SIM_UP)
			sim_schedule(&sim->nodes[i]);
}

void sim_move_flow(struct sim *sim, uint32_t index, uint32_t node)
{
	struct sim_flow *flow = &sim->flows[index];

	/* Clients use a port again after TIME-WAIT, of a minute; clocks that follow each other back
	 * differ for less. */
	if (sim->nodes[node].condition != SIM_UP ||
	    sim->now.us - flow->exported.us < HF_SECONDS(20).us ||
	    sim->nodes[node].sync->joiner.readiness == HF_GONE)
		return;
	flow->holder = node;
	flow->record.backend = 1 + hf_random_below(&sim->random, 1000);
	flow->seen_at = SIM_NODES_MAX;
	export_one(sim, flow);
	sim_schedule(&sim->nodes[node]);
}
