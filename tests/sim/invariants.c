// SPDX-License-Identifier: BSD-2-Clause
/* What must hold whatever happens, and what must hold again some time after the last fault. */
#include <string.h>

#include "syncd/core/channel.h"
#include "tests/sim/sim.h"

/* How long after the last fault all must agree again, and all owners hold all records. */
#define AGREE_AFTER  HF_SECONDS(5)
#define RECORD_AFTER HF_SECONDS(15)
/* By so much records may look older than they are, where clocks follow each other. */
#define LEAP HF_SECONDS(10)

/* One view, one table: views seen so far, and a digest of the table. */
static struct {
	uint64_t view, table;
	uint64_t seed;
} tables[4096];

static uint64_t table_digest(const struct hf_owners *owners)
{
	uint64_t digest = 0;

	for (uint32_t shard = 0; shard < HF_SHARDS; shard++)
		for (uint32_t rank = 0; rank < owners->replicas; rank++)
			digest = hf_hash_mix64(digest ^ owners->owner[shard][rank]);
	return digest;
}

static void check_table(struct sim_node *node)
{
	const struct hf_owners *owners = &node->sync->view.current;
	uint64_t digest = table_digest(owners);
	uint32_t i = hf_hash_mix64(owners->view ^ node->sim->seed) % 4096;

	if (tables[i].view == owners->view && tables[i].seed == node->sim->seed &&
	    tables[i].table != digest)
		sim_break(node->sim, "%s has another table than others for the same view",
			  node->name);
	tables[i].view = owners->view;
	tables[i].table = digest;
	tables[i].seed = node->sim->seed;
}

void sim_check_node(struct sim_node *node)
{
	uint32_t epoch = hf_sync_epoch(node->sync);

	if (epoch < node->epoch)
		sim_break(node->sim, "%s went from epoch %u back to %u", node->name, node->epoch,
			  epoch);
	node->epoch = epoch;
	if (node->owners_changed)
		check_table(node);
	node->owners_changed = false;
}

#define QUEUES_LOOKED_AT 16 /* nodes at a time: all would be N times N queues */

static void check_queues(const struct sim_node *node)
{
	const struct hf_members *members = hf_sync_members(node->sync);
	const uint32_t most = 2 * HF_CHANNEL_QUEUE + HF_CHANNEL_WINDOW * HF_CHANNEL_BATCH_MAX;

	for (uint32_t i = 0; i < members->count; i++)
		if (hf_channel_pending(members->all[i]->channel) > most)
			sim_break(node->sim, "%s has %u records queued", node->name,
				  hf_channel_pending(members->all[i]->channel));
}

static void check_next_queues(struct sim *sim)
{
	for (uint32_t i = 0; i < sim->count && i < QUEUES_LOOKED_AT; i++) {
		sim->looked_at = (sim->looked_at + 1) % sim->count;
		if (sim->nodes[sim->looked_at].condition == SIM_UP)
			check_queues(&sim->nodes[sim->looked_at]);
	}
}

static bool is_in(const struct sim_node *node)
{
	return node->condition == SIM_UP && node->sync->joiner.readiness < HF_LEAVING;
}

static bool knows_truth(const struct sim_node *node, char *why, size_t size)
{
	const struct sim *sim = node->sim;
	const struct hf_members *members = hf_sync_members(node->sync);
	uint32_t up = 0;

	for (uint32_t i = 0; i < sim->count; i++) {
		const struct sim_node *other = &sim->nodes[i];
		const struct hf_member *m = hf_members_find(members, other->id);

		up += is_in(other);
		if (is_in(other) && (!m || m->state != HF_MEMBER_ALIVE)) {
			snprintf(why, size, "%s thinks that %s is %s", node->name, other->name,
				 m ? hf_member_state_name(m->state) : "unknown");
			/* Suspicion comes and goes where datagrams get lost. */
			if (!m || m->state != HF_MEMBER_SUSPECT)
				return false;
		}
		if (other->condition == SIM_OFF && m && hf_member_is_live(m)) {
			snprintf(why, size, "%s thinks that %s lives", node->name, other->name);
			return false;
		}
	}
	if (node->sync->view.current.count != up) {
		snprintf(why, size, "%s has %u owners of %u nodes", node->name,
			 node->sync->view.current.count, up);
		return false;
	}
	return true;
}

/* Whether both know the same members, in the same lives, and the same owners. */
static bool knows_the_same(const struct sim_node *a, const struct sim_node *b)
{
	return hf_sync_members(a->sync)->digest == hf_sync_members(b->sync)->digest &&
	       a->sync->view.current.view == b->sync->view.current.view;
}

static bool all_agree(struct sim *sim, char *why, size_t size)
{
	const struct sim_node *knows = NULL;

	for (uint32_t i = 0; i < sim->count; i++) {
		const struct sim_node *node = &sim->nodes[i];

		if (!is_in(node) || (knows && knows_the_same(node, knows)))
			continue;
		if (!knows_truth(node, why, size))
			return false;
		knows = node;
	}
	return true;
}

bool sim_members_agree(struct sim *sim, void *unused)
{
	char why[128];

	(void)unused;
	return all_agree(sim, why, sizeof(why));
}

static bool has(const struct sim_node *node, const struct sim_flow *flow)
{
	const struct hf_record *held =
		node->sync ? sim_held(node->sync, hf_record_flow_hash(&flow->record)) : NULL;

	return held && held->backend == flow->record.backend;
}

/* Or something that counts as newer, see above. */
static bool has_this_or_newer(const struct sim_node *node, const struct sim_flow *flow)
{
	const struct hf_record *held =
		node->sync ? sim_held(node->sync, hf_record_flow_hash(&flow->record)) : NULL;

	return held && (held->backend == flow->record.backend ||
			held->stamp.tenths >= flow->record.stamp.tenths);
}

static void note_holders(struct sim *sim, const struct sim_flow *flow)
{
	sim_note(sim, "  should be backend %u, stamp %u, exported by n%u at %.3f",
		 flow->record.backend, flow->record.stamp.tenths, flow->holder,
		 flow->exported.us / 1e6);
	for (uint32_t i = 0; i < sim->count; i++) {
		const struct sim_node *n = &sim->nodes[i];
		const struct hf_record *held =
			n->sync ? sim_held(n->sync, hf_record_flow_hash(&flow->record)) : NULL;

		if (held)
			sim_note(sim, "  %s has backend %u, stamp %u", n->name, held->backend,
				 held->stamp.tenths);
	}
}

static const struct sim_node *any_up(const struct sim *sim)
{
	for (uint32_t i = 0; i < sim->count; i++)
		if (is_in(&sim->nodes[i]))
			return &sim->nodes[i];
	return NULL;
}

uint32_t sim_missing_records(struct sim *sim, struct hf_us before)
{
	const struct sim_node *reference = any_up(sim);
	uint32_t missing = 0;

	for (uint32_t i = 0; reference && i < sim->flow_count; i++) {
		const struct sim_flow *flow = &sim->flows[i];
		const struct hf_owners *owners = &reference->sync->view.current;

		/* What a dead machine exported its owners may all have taken with them. */
		if (flow->exported.us > before.us || flow->holder == SIM_NODES_MAX ||
		    sim->nodes[flow->holder].condition != SIM_UP || flow->exported.us == 0)
			continue;
		for (uint32_t rank = 0; rank < owners->replicas; rank++) {
			const struct sim_node *owner =
				sim_find(sim, owners->owner[hf_shard_of(flow->record.key)][rank]);

			if (!owner || has(owner, flow))
				continue;
			missing++;
			sim_note(sim, "%s lacks %016lx", owner->name,
				 (unsigned long)flow->record.key);
			note_holders(sim, flow);
		}
	}
	return missing;
}

/* The syncd that held it at the last look is still there, and has not left. */
static bool holder_lives(const struct sim *sim, const struct sim_flow *flow)
{
	const struct sim_node *n = &sim->nodes[flow->seen_at];

	return flow->seen_at < sim->count && n->condition != SIM_OFF &&
	       n->life == flow->seen_life && n->sync->joiner.readiness != HF_GONE;
}

static void note_seen(struct sim *sim, struct sim_flow *flow, uint32_t node)
{
	const struct sim_node *n = &sim->nodes[node];
	const struct hf_record *held = sim_held(n->sync, hf_record_flow_hash(&flow->record));
	int64_t left = (int64_t)held->stamp.tenths + HF_RECORD_LIFETIME.tenths -
		       hf_stamp_at(n->sync, sim_local(n, sim->now)).tenths;

	flow->seen_at = node;
	flow->seen_life = n->life;
	flow->seen_until.us =
		sim->now.us + left * HF_SECONDS(1).us / HF_STAMPS_PER_SECOND - LEAP.us;
}

/* While a node that holds a record lives on, somebody holds it, until its life is over. */
static void check_holders(struct sim *sim)
{
	for (uint32_t i = 0; i < sim->flow_count; i++) {
		struct sim_flow *flow = &sim->flows[i];
		bool should = holder_lives(sim, flow) && sim->now.us < flow->seen_until.us;
		bool held = false, same = false;

		/* Still the same one, mostly. */
		for (uint32_t j = 0; j < sim->count && !held; j++) {
			uint32_t k = (j + flow->seen_at) % sim->count;

			same = has(&sim->nodes[k], flow);
			held = same || has_this_or_newer(&sim->nodes[k], flow);
			if (same)
				note_seen(sim, flow, k);
		}
		if (should && !held) {
			note_holders(sim, flow);
			sim_break(sim, "nobody has record %016lx any more; n%u had",
				  (unsigned long)flow->record.key, flow->seen_at);
		}
		if (!same)
			flow->seen_at = SIM_NODES_MAX;
	}
}

/* When a record must have been exported that all its owners have by now. */
static struct hf_us arrived_before(const struct sim *sim)
{
	const struct sim_node *one = any_up(sim);
	int64_t waits = one ? hf_channel_max_delay(one->sync).us : 0;

	return HF_US(sim->now.us - HF_SECONDS(3).us - waits);
}

void sim_check_all(struct sim *sim)
{
	int64_t calm = sim->disturbed.us == HF_NEVER ? 0 : sim->now.us - sim->disturbed.us;
	int64_t slack = sim->count > 100 ? HF_SECONDS(5).us : 0;
	char why[128];
	uint32_t missing;

	check_next_queues(sim);
	check_holders(sim);
	if (calm >= AGREE_AFTER.us + slack && !all_agree(sim, why, sizeof(why)))
		sim_break(sim, "%.1f s after the last fault %s", calm / 1e6, why);
	if (calm >= AGREE_AFTER.us + slack)
		sim_check_notices(sim, is_in);
	if (calm < RECORD_AFTER.us + slack)
		return;
	missing = sim_missing_records(sim, arrived_before(sim));
	if (missing)
		sim_break(sim, "%.1f s after the last fault owners lack %u records", calm / 1e6,
			  missing);
}
