// SPDX-License-Identifier: BSD-2-Clause
/* What is concluded of flows that nobody seems to know, when nodes are late, new or taken for dead;
 * and of pins that are wrong by now. In small clusters of the simulator. */
#include <sodium.h>
#include <stdlib.h>
#include <string.h>

#include "syncd/core/sync.h"
#include "tests/sim/sim.h"
#include "tests/unit/unit.h"

static struct sim *sim;

static struct {
	uint32_t told, found;
	bool all;
	uint32_t backend[SIM_NODES_MAX]; /* that each node was last told of */
	uint32_t views;			 /* of all nodes */
} seen;

static void note_told(struct sim_node *node, uint32_t ticket, const struct hf_record *records,
		      uint32_t count, bool all)
{
	(void)node;
	(void)records;
	assert_int_equal(ticket, 77);
	seen.told++;
	seen.found += count;
	seen.all = all;
}

static void note_record(struct sim_node *node, const struct hf_record *record)
{
	seen.backend[node->index] = record->backend;
}

static void note_event(struct sim_node *node, const struct hf_event *event)
{
	(void)node;
	seen.views += event->kind == HF_EVENT_VIEW;
}

static void begin(uint32_t nodes)
{
	memset(&seen, 0, sizeof(seen));
	sim = sim_new(11, nodes);
	for (uint32_t i = 0; i < nodes; i++)
		sim_start(sim, i);
	assert_true(sim_wait(sim, HF_SECONDS(5), sim_members_agree, NULL));
	sim_run_for(sim, HF_SECONDS(1));
	sim->on_told = note_told;
	sim->on_record = note_record;
	sim->on_event = note_event;
}

static int end(void **state)
{
	(void)state;
	if (sim && sim->broken[0])
		print_error("%s\n", sim->broken);
	assert_true(!sim || !sim->broken[0]);
	sim_delete(sim);
	sim = NULL;
	return 0;
}

static struct hf_sync *core(uint32_t node)
{
	return sim->nodes[node].sync;
}

static const struct hf_member *member(uint32_t of, uint32_t node)
{
	return hf_members_find(hf_sync_members(core(of)), hf_member_id(sim->nodes[node].name));
}

static bool is_ready(struct sim *s, void *node)
{
	return s->nodes[*(uint32_t *)node].sync->joiner.readiness >= HF_READY_FIRST;
}

static void look_up(uint32_t node, uint64_t digest)
{
	assert_int_equal(
		hf_sync_lookup(core(node), &digest, 1, 77, sim_local(&sim->nodes[node], sim->now)),
		0);
	sim_schedule(&sim->nodes[node]);
}

/* The node that asked was stopped: the answers lie unread when its timer runs. */
static void answers_that_lie_unread_are_no_silence(void **state)
{
	(void)state;
	begin(4);
	for (uint32_t node = 0; node < 4; node++) {
		look_up(node, 0x123456789a00);
		sim_pause(sim, node);
		sim_run_for(sim, HF_MILLISECONDS(200));
		sim_resume(sim, node);
		sim_run_for(sim, HF_MILLISECONDS(200));
		assert_int_equal(seen.told, node + 1);
		assert_int_equal(hf_sync_counts(core(node))->lookups_timed_out, 0);
	}
}

/* Whether this node may guess whose a flow is that nobody knows. */
static bool may_guess(uint32_t node)
{
	uint32_t told = seen.told;

	look_up(node, 0x123456789a00);
	sim_run_for(sim, HF_MILLISECONDS(300));
	assert_int_equal(seen.told, told + 1);
	assert_int_equal(seen.found, 0);
	return seen.all;
}

static void begin_calmly(uint32_t nodes)
{
	begin(nodes);
	sim_run_for(sim, HF_SECONDS(5));
	for (uint32_t i = 0; i < nodes; i++)
		assert_true(may_guess(i));
}

/* A syncd that has just started knows nobody to ask, which is no answer. */
static void no_guess_before_owners_are_known(void **state)
{
	(void)state;
	begin_calmly(3);
	sim_crash(sim, 0, false);
	sim_start(sim, 0);
	assert_false(hf_sync_knows_owners(core(0)));
	look_up(0, 0x123456789a00);
	assert_int_equal(seen.told, 4);
	assert_false(seen.all);
	sim_run_for(sim, HF_SECONDS(1));
	assert_true(hf_sync_knows_owners(core(0)));
}

/* All syncds are new at once, and their stores empty, but not the data planes. */
static void no_guess_while_owners_may_have_forgotten(void **state)
{
	(void)state;
	begin_calmly(3);
	for (uint32_t i = 0; i < 3; i++)
		sim_crash(sim, i, false);
	for (uint32_t i = 0; i < 3; i++)
		sim_start(sim, i);
	sim_run_for(sim, HF_SECONDS(1));
	for (uint32_t i = 0; i < 3; i++)
		assert_false(may_guess(i));
	sim_run_for(sim, HF_SECONDS(8));
	assert_true(may_guess(0));
}

/* Two of three syncds are stopped, and taken for dead: the third is alone, and owns all. */
static void no_guess_when_owners_were_only_late(void **state)
{
	(void)state;
	begin_calmly(3);
	sim_pause(sim, 1);
	sim_pause(sim, 2);
	sim_run_for(sim, HF_SECONDS(1));
	assert_int_equal(core(0)->view.current.count, 1);
	assert_false(may_guess(0));
	/* Their data planes are still asked. */
	assert_int_equal(core(0)->view.previous->count, 3);
	assert_true(hf_member_is_lost(member(0, 1), sim_local(&sim->nodes[0], sim->now)));
	sim_resume(sim, 1);
	sim_resume(sim, 2);
	sim_run_for(sim, HF_SECONDS(1));
	assert_false(may_guess(0));
	sim_run_for(sim, HF_SECONDS(5));
	assert_true(may_guess(0));
}

/* For a while: who is really dead is not asked for long. */
static void the_dead_are_not_asked_for_long(void **state)
{
	(void)state;
	begin_calmly(3);
	sim_crash(sim, 1, true);
	sim_crash(sim, 2, true);
	sim_run_for(sim, HF_SECONDS(1));
	assert_non_null(core(0)->view.previous);
	sim_run_for(sim, HF_MILLISECONDS(2000));
	assert_null(core(0)->view.previous);
	assert_false(hf_member_is_lost(member(0, 1), sim_local(&sim->nodes[0], sim->now)));
}

/* One node has not taken a pool's change yet. */
static void no_guess_while_tables_differ(void **state)
{
	(void)state;
	begin_calmly(3);
	for (uint32_t i = 0; i < 2; i++) {
		hf_sync_set_self(core(i), 2, 2, 100, true, sim_local(&sim->nodes[i], sim->now));
		sim_schedule(&sim->nodes[i]);
	}
	sim_run_for(sim, HF_SECONDS(60));
	for (uint32_t i = 0; i < 3; i++)
		assert_false(may_guess(i));
	hf_sync_set_self(core(2), 2, 2, 100, true, sim_local(&sim->nodes[2], sim->now));
	sim_schedule(&sim->nodes[2]);
	sim_run_for(sim, HF_SECONDS(1));
	for (uint32_t i = 0; i < 3; i++)
		assert_true(may_guess(i));
}

/* One that was stopped while it joined does not take itself for the only one. */
static void a_joiner_that_was_stopped_joins(void **state)
{
	uint32_t who = 3;

	(void)state;
	begin(4);
	sim_crash(sim, who, true);
	sim_run_for(sim, HF_SECONDS(1));
	sim_start(sim, who);
	sim_pause(sim, who);
	sim_run_for(sim, HF_SECONDS(6));
	sim_resume(sim, who);
	assert_true(sim_wait(sim, HF_SECONDS(2), is_ready, &who));
	assert_int_equal(core(who)->joiner.readiness, HF_READY_SNAPSHOT);
}

static void export(uint32_t node, uint64_t digest, uint32_t backend, uint32_t age)
{
	struct hf_us local = sim_local(&sim->nodes[node], sim->now);
	const struct hf_record r = { digest | 3, backend,
				     hf_stamp_before(hf_stamp_at(core(node), local), HF_AGE(age)) };

	hf_sync_export(core(node), &r, 1, local);
	sim_schedule(&sim->nodes[node]);
	sim_run_for(sim, HF_MILLISECONDS(500));
}

/* A connection went by a node that does not own it, moved on, and ended elsewhere: the node's pin
 * lasts. Then its port is used again. */
static void a_port_that_is_used_again(void **state)
{
	const uint64_t digest = 0x123456789a00;
	const struct hf_owners *owners;
	uint32_t former = 0;

	(void)state;
	begin(4);
	owners = &core(0)->view.current;
	while (hf_owners_owns(owners, hf_shard_of(digest), hf_sync_self(core(former))->identity.id))
		former++;
	export(former, digest, 7, 0);
	assert_int_equal(seen.backend[former], 0);
	export((former + 1) % 4, digest, 8, 0);
	assert_int_equal(seen.backend[former], 8);
	/* Or it refreshes what it believes, since it was not there when it was told. */
	memset(seen.backend, 0, sizeof(seen.backend));
	export(former, digest, 7, 1000);
	assert_int_equal(seen.backend[former], 8);
	for (uint32_t i = 0; i < 4; i++)
		assert_true(i == former || !seen.backend[i]);
}

/* Two nodes have silent pins with different backends, and neither gives way to the other. A new
 * connection then gets the backend that the owners hold already. */
static void a_new_connection_ends_a_dispute(void **state)
{
	(void)state;
	begin(4);
	for (uint64_t digest = 0x123456789a00, order = 0; order < 2; order++, digest += 0x100) {
		uint32_t loser = 0;

		while (hf_owners_owns(&core(0)->view.current, hf_shard_of(digest),
				      sim->nodes[loser].id))
			loser++;
		if (order == 0)
			export(loser, digest, 7, 1100);
		export((loser + 1) % 4, digest, 8, 1000);
		if (order == 1)
			export(loser, digest, 7, 1100);
		seen.backend[loser] = 0;
		export((loser + 1) % 4, digest, 8, 1000);
		assert_int_equal(seen.backend[loser], 0);
		export((loser + 1) % 4, digest, 8, 0);
		assert_int_equal(seen.backend[loser], 8);
		seen.backend[loser] = 0;
		export((loser + 1) % 4, digest, 8, 0);
		assert_int_equal(seen.backend[loser], 0);
	}
}

/* A node lives by what others say of it, and they are late now and then. How long it has not been
 * heard must show all the same. */
static void suspicions_begin_no_life(void **state)
{
	const struct hf_member *m;
	struct hf_us cut;

	(void)state;
	begin(3);
	cut = sim->now;
	sim_cut(sim, 2, 1, true);
	sim->network.loss = 0.3;
	sim_run_for(sim, HF_SECONDS(30));
	m = member(1, 2);
	assert_true(hf_sync_counts(core(1))->suspicions > 0);
	assert_true(hf_member_is_live(m));
	assert_true(m->since.us < sim_local(&sim->nodes[1], cut).us);
	assert_true(m->last_received.us < sim_local(&sim->nodes[1], HF_US(cut.us + 1000000)).us);
}

/* Or a partition would have records handed to owners of a moment, again and again. If each change
 * was taken up at once, there would be 970 views, of all nodes together. */
static void many_changes_are_taken_up_together(void **state)
{
	(void)state;
	begin(100);
	sim_run_for(sim, HF_SECONDS(5));
	seen.views = 0;
	for (uint32_t i = 0; i < 100; i++)
		sim->nodes[i].group = i % 2;
	sim_run_for(sim, HF_SECONDS(3));
	assert_int_equal(core(0)->view.current.count, 50);
	assert_in_range(seen.views, 100, 850);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_teardown(answers_that_lie_unread_are_no_silence, end),
		cmocka_unit_test_teardown(no_guess_before_owners_are_known, end),
		cmocka_unit_test_teardown(no_guess_while_owners_may_have_forgotten, end),
		cmocka_unit_test_teardown(no_guess_when_owners_were_only_late, end),
		cmocka_unit_test_teardown(the_dead_are_not_asked_for_long, end),
		cmocka_unit_test_teardown(no_guess_while_tables_differ, end),
		cmocka_unit_test_teardown(a_joiner_that_was_stopped_joins, end),
		cmocka_unit_test_teardown(a_port_that_is_used_again, end),
		cmocka_unit_test_teardown(a_new_connection_ends_a_dispute, end),
		cmocka_unit_test_teardown(suspicions_begin_no_life, end),
		cmocka_unit_test_teardown(many_changes_are_taken_up_together, end),
	};

	if (sodium_init() < 0)
		return 1;
	return cmocka_run_group_tests(tests, NULL, NULL);
}
