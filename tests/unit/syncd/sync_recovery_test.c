// SPDX-License-Identifier: BSD-2-Clause
/* Recovery from faults that coincide, in small clusters of the simulator. */
#include <sodium.h>
#include <stdlib.h>

#include "syncd/core/cluster_clock.h"
#include "syncd/core/handshake.h"
#include "syncd/core/state.h"
#include "tests/sim/sim.h"
#include "tests/unit/unit.h"

#define FLOWS 1000
#define HOUR  (3600 * HF_STAMPS_PER_SECOND)

static struct sim *sim;

/* Starts the first `up` nodes. */
static void begin(uint32_t nodes, uint32_t up)
{
	sim = sim_new(11, nodes);
	for (uint32_t i = 0; i < up; i++) {
		sim->nodes[i].wall_error = 0;
		sim_start(sim, i);
	}
	sim_run(sim, HF_SECONDS(10));
	assert_true(sim_members_agree(sim, NULL));
}

static int end(void **state)
{
	(void)state;
	assert_string_equal(sim->broken, "");
	sim_delete(sim);
	return 0;
}

static struct hf_sync *core(uint32_t node)
{
	return sim->nodes[node].sync;
}

static struct hf_us local(uint32_t node)
{
	return sim_local(&sim->nodes[node], sim->now);
}

static struct hf_member *member(uint32_t of, uint32_t node)
{
	return hf_members_find(&core(of)->members, sim->nodes[node].id);
}

/* Cuts or mends the paths from `node` to the nodes `first` to `last`, and back. */
static void cut_paths(uint32_t node, uint32_t first, uint32_t last, bool cut)
{
	for (uint32_t i = first; i <= last; i++) {
		sim_cut(sim, node, i, cut);
		sim_cut(sim, i, node, cut);
	}
}

/* Two new nodes miss the seeds' lists of members. They agree with each other, and news keep
 * arriving, so neither asks again. */
static void new_nodes_learn_of_members_that_ping_them(void **state)
{
	(void)state;
	begin(6, 4);
	sim->network.delay_least = sim->network.delay_most = HF_MILLISECONDS(5);
	sim_start(sim, 4);
	sim_start(sim, 5);
	sim_run_for(sim, HF_MILLISECONDS(12));
	for (uint32_t i = 0; i < 3; i++) {
		sim_cut(sim, i, 4, true);
		sim_cut(sim, i, 5, true);
	}
	sim_run_for(sim, HF_MILLISECONDS(10));
	sim_heal(sim);
	assert_null(member(4, 3));
	assert_null(member(5, 3));
	for (uint32_t config = 2; config < 20; config++) {
		hf_sync_set_self(core(0), config, 1, 100, true, local(0));
		sim_schedule(&sim->nodes[0]);
		sim_run_for(sim, HF_MILLISECONDS(100));
	}
	assert_non_null(member(4, 3));
	assert_non_null(member(5, 3));
}

static void nodes_that_begin_new_lives_together_find_each_other(void **state)
{
	(void)state;
	begin(3, 3);
	for (uint32_t i = 0; i < 3; i++) {
		hf_sync_renew_boot_id(core(i), local(i));
		sim_schedule(&sim->nodes[i]);
	}
	sim_run_for(sim, HF_MILLISECONDS(500));
	for (uint32_t i = 0; i < 3; i++) {
		assert_int_equal(member(i, (i + 1) % 3)->identity.boot_id,
				 core((i + 1) % 3)->self->identity.boot_id);
		assert_int_equal(hf_sync_counts(core(i))->deaths, 0);
	}
}

static void an_open_hello_to_a_former_life_changes_nothing(void **state)
{
	struct hf_member former;

	(void)state;
	begin(3, 3);
	former = *member(0, 2);
	former.identity.boot_id ^= 2;
	former.state = HF_MEMBER_DEAD;
	hf_handshake_send_hello(core(0), &former.facts.endpoint, &former);
	sim_run_for(sim, HF_SECONDS(1));
	assert_int_equal(core(2)->self->incarnation, former.incarnation);
}

static void post(uint32_t node, uint8_t key, uint64_t version)
{
	const struct hf_kv_entry notice = {
		.key = &key, .key_length = 1, .body = &key, .version = version
	};

	hf_sync_publish(core(node), &notice, 1, local(node));
}

static void a_board_that_keeps_changing_is_repaired(void **state)
{
	(void)state;
	begin(3, 3);
	sim_cut(sim, 0, 2, true);
	post(0, 'a', 1);
	sim_heal(sim);
	for (uint64_t version = 1; version <= 50; version++) {
		post(2, 'b', version);
		sim_run_for(sim, HF_MILLISECONDS(5));
	}
	assert_non_null(hf_kv_find(hf_sync_board(core(2)), (const uint8_t *)"a", 1));
}

static void records_keep_their_ages_between_clocks_that_differ(void **state)
{
	(void)state;
	begin(2, 2);
	core(1)->clock.base.tenths += 48 * HOUR;
	sim_add_flows(sim, 0, FLOWS, HF_SECONDS(300));
	sim_add_flows(sim, 1, FLOWS, HF_SECONDS(300));
	sim_run_for(sim, HF_SECONDS(10));
	for (uint32_t i = 0; i < 2 * sim->flow_count; i++) {
		const struct hf_record *held =
			sim_held(core(i % 2), hf_record_flow_hash(&sim->flows[i / 2].record));

		assert_non_null(held);
		assert_in_range(hf_stamp_at(core(i % 2), local(i % 2)).tenths - held->stamp.tenths,
				95, 105);
	}
}

static int64_t error_of_clock(uint32_t node, uint32_t right)
{
	return llabs((int64_t)hf_stamp_at(core(node), local(node)).tenths - right);
}

/* Returns the right time at the end. The first node's wall clock is wrong by `error`. */
static uint32_t run_with_walls(uint32_t right, int32_t error)
{
	for (int i = 0; i < 100; i++, right++) {
		for (uint32_t n = 0; n < sim_count_up(sim); n++) {
			hf_sync_set_wall_clock(core(n), HF_STAMP(right + (n ? 0 : error)),
					       local(n));
			sim_schedule(&sim->nodes[n]);
		}
		sim_run_for(sim, HF_MILLISECONDS(100));
	}
	return right;
}

static void a_pair_comes_to_one_clock_and_then_to_the_right_one(void **state)
{
	uint32_t right;

	(void)state;
	begin(2, 2);
	right = hf_stamp_at(core(1), local(1)).tenths;
	core(0)->clock.base.tenths += 72 * HOUR;
	right = run_with_walls(right, 72 * HOUR);
	assert_in_range(error_of_clock(1, right + 72 * HOUR), 0, HF_CLOCK_SKEW_MAX);
	right = run_with_walls(right, 0);
	for (uint32_t n = 0; n < 2; n++)
		assert_in_range(error_of_clock(n, right), 0, HF_CLOCK_SKEW_MAX);
}

static void one_wall_clock_does_not_set_the_clusters(void **state)
{
	uint32_t right;

	(void)state;
	begin(2, 2);
	right = run_with_walls(hf_stamp_at(core(1), local(1)).tenths, 72 * HOUR);
	sim_crash(sim, 1, true);
	right = run_with_walls(right, 72 * HOUR);
	assert_in_range(error_of_clock(0, right), 0, HF_CLOCK_SKEW_MAX);
}

static void records_in_flight_follow_a_clock_that_jumps(void **state)
{
	uint64_t boot;

	(void)state;
	begin(3, 3);
	boot = core(2)->self->identity.boot_id;
	sim_cut(sim, 2, 0, true);
	sim_cut(sim, 2, 1, true);
	core(2)->clock.base.tenths -= HOUR;
	sim_add_flows(sim, 2, FLOWS, HF_SECONDS(300));
	/* The flows are not exported again, like records that a node only hands over. */
	for (uint32_t i = 0; i < FLOWS; i++)
		sim->flows[i].holder = SIM_NODES_MAX;
	sim_run_for(sim, HF_MILLISECONDS(200));
	assert_int_not_equal(core(2)->self->identity.boot_id, boot);
	sim_heal(sim);
	sim_run_for(sim, HF_SECONDS(15));
	assert_int_equal(core(0)->store->count + core(1)->store->count + core(2)->store->count,
			 2 * FLOWS);
}

static void datagrams_from_a_stall_do_not_set_the_clock(void **state)
{
	uint64_t boot;

	(void)state;
	begin(3, 3);
	boot = core(2)->self->identity.boot_id;
	sim_pause(sim, 2);
	sim_run_for(sim, HF_SECONDS(20));
	sim_resume(sim, 2);
	sim_run_for(sim, HF_SECONDS(2));
	assert_int_equal(core(2)->self->identity.boot_id, boot);
	assert_true(sim_members_agree(sim, NULL));
}

static void a_delayed_datagram_does_not_make_a_clock_look_slow(void **state)
{
	(void)state;
	begin(3, 3);
	hf_clock_update(core(0), member(0, 1),
			hf_stamp_before(hf_stamp_now(core(0)), HF_AGE(8 * HF_STAMPS_PER_SECOND)));
	assert_false(member(0, 1)->clock_ahead < -HF_CLOCK_SKEW_MAX);
}

/* Nodes 5 and 6 own more shards during a partition. They die after it, before they have handed
 * these over. */
static void records_of_interim_owners_are_exported_again(void **state)
{
	(void)state;
	begin(8, 8);
	for (uint32_t i = 1; i <= 4; i++)
		sim->nodes[i].group = 1;
	sim_run_for(sim, HF_MILLISECONDS(1500));
	assert_int_equal(core(0)->view.current.count, 4);
	sim_add_flows(sim, 0, FLOWS, HF_SECONDS(300));
	sim_run_for(sim, HF_MILLISECONDS(50));
	sim_heal(sim);
	cut_paths(5, 1, 4, true);
	cut_paths(6, 1, 4, true);
	sim_run_for(sim, HF_SECONDS(2));
	assert_int_equal(core(0)->view.current.count, 8);
	sim_crash(sim, 5, true);
	sim_crash(sim, 6, true);
	sim_run_for(sim, HF_SECONDS(15));
	assert_int_equal(sim_missing_records(sim, sim->now), 0);
}

static void run_with_refreshes(uint32_t seconds)
{
	while (seconds--) {
		sim_run_for(sim, HF_SECONDS(1));
		sim_refresh(sim);
	}
}

/* Nodes 3 and 4 are cut off until their copies almost expire, which is before the next refresh. */
static void an_owner_that_returns_gets_fresh_records(void **state)
{
	(void)state;
	begin(5, 5);
	sim_add_flows(sim, 0, FLOWS, HF_SECONDS(600));
	run_with_refreshes(55);
	sim->nodes[3].group = sim->nodes[4].group = 1;
	run_with_refreshes(130);
	sim_heal(sim);
	run_with_refreshes(40);
	assert_int_equal(sim_missing_records(sim, sim->now), 0);
}

static bool is_declared_dead(struct sim *unused, void *m)
{
	(void)unused;
	return ((const struct hf_member *)m)->state == HF_MEMBER_DEAD;
}

/* The hand-over lasts while node 2 is lost. The new owners die just before it ends. */
static void records_are_kept_if_their_new_owners_are_silent(void **state)
{
	(void)state;
	begin(5, 3);
	sim_add_flows(sim, 2, FLOWS, HF_SECONDS(300));
	sim_run_for(sim, HF_SECONDS(1));
	sim_crash(sim, 2, true);
	assert_true(sim_wait(sim, HF_SECONDS(1), is_declared_dead, member(0, 2)));
	sim_run_for(sim, HF_MILLISECONDS(500));
	sim_start(sim, 3);
	sim_start(sim, 4);
	sim_run_for(sim, HF_US(HF_MEMBER_LOST_TIME.us - HF_MILLISECONDS(600).us));
	assert_int_equal(core(0)->view.current.count, 4);
	sim_crash(sim, 3, true);
	sim_crash(sim, 4, true);
	sim_run_for(sim, HF_SECONDS(5));
	assert_int_equal(core(0)->store->count, FLOWS);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_teardown(new_nodes_learn_of_members_that_ping_them, end),
		cmocka_unit_test_teardown(nodes_that_begin_new_lives_together_find_each_other, end),
		cmocka_unit_test_teardown(an_open_hello_to_a_former_life_changes_nothing, end),
		cmocka_unit_test_teardown(a_board_that_keeps_changing_is_repaired, end),
		cmocka_unit_test_teardown(datagrams_from_a_stall_do_not_set_the_clock, end),
		cmocka_unit_test_teardown(a_delayed_datagram_does_not_make_a_clock_look_slow, end),
		cmocka_unit_test_teardown(records_keep_their_ages_between_clocks_that_differ, end),
		cmocka_unit_test_teardown(a_pair_comes_to_one_clock_and_then_to_the_right_one, end),
		cmocka_unit_test_teardown(one_wall_clock_does_not_set_the_clusters, end),
		cmocka_unit_test_teardown(records_in_flight_follow_a_clock_that_jumps, end),
		cmocka_unit_test_teardown(records_of_interim_owners_are_exported_again, end),
		cmocka_unit_test_teardown(an_owner_that_returns_gets_fresh_records, end),
		cmocka_unit_test_teardown(records_are_kept_if_their_new_owners_are_silent, end),
	};

	if (sodium_init() < 0)
		return 1;
	return cmocka_run_group_tests_name("sync_recovery", tests, NULL, NULL);
}
