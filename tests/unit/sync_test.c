// SPDX-License-Identifier: BSD-2-Clause
/* The protocol as a whole, in small clusters of the simulator: each test one sentence about it. */
#include <errno.h>
#include <sodium.h>
#include <stdlib.h>
#include <string.h>

#include "syncd/core/sync.h"
#include "tests/sim/sim.h"
#include "tests/unit/unit.h"

static struct sim *sim;

static struct {
	uint32_t restarts, deaths, conflicts, refuted, told, found;
	bool self_conflict;
	struct hf_us told_at;
} seen;

static void note_event(struct sim_node *node, const struct hf_event *event)
{
	(void)node;
	seen.restarts += event->kind == HF_EVENT_RESTART;
	seen.deaths += event->kind == HF_EVENT_MEMBER && event->member->state == HF_MEMBER_DEAD;
	seen.refuted += event->kind == HF_EVENT_REFUTED;
	seen.conflicts += event->kind == HF_EVENT_CONFLICT;
	seen.self_conflict |= event->kind == HF_EVENT_CONFLICT && !event->member;
}

static void note_told(struct sim_node *node, uint32_t ticket, const struct hf_record *records,
		      uint32_t count, bool all)
{
	(void)records;
	(void)all;
	assert_int_equal(ticket, 77);
	seen.told++;
	seen.found += count;
	seen.told_at = node->sim->now;
}

static void begin(uint32_t nodes)
{
	memset(&seen, 0, sizeof(seen));
	sim = sim_new(11, nodes);
	for (uint32_t i = 0; i < nodes; i++)
		sim_start(sim, i);
	assert_true(sim_wait(sim, HF_SECONDS(5), sim_members_agree, NULL));
	sim_run_for(sim, HF_SECONDS(1));
	sim->on_event = note_event;
	sim->on_told = note_told;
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

static void a_node_alone_is_ready_and_keeps_its_own_records(void **state)
{
	(void)state;
	sim = sim_new(1, 1);
	sim_start(sim, 0);
	sim_run(sim, HF_SECONDS(1));
	assert_int_equal(core(0)->joiner.readiness, HF_READY_FIRST);
	sim_add_flows(sim, 0, 100, HF_SECONDS(100));
	assert_int_equal(core(0)->store->count, 100);
}

static void a_notice_that_arrives_is_not_pulled(void **state)
{
	(void)state;
	begin(2);
	for (int i = 0; i < 10; i++) {
		sim_post(sim, 0);
		sim_run_for(sim, HF_SECONDS(1));
	}
	assert_in_range(hf_sync_counts(core(1))->notices_received, 1, 10);
	assert_int_equal(hf_sync_counts(core(1))->notices_pulls, 0);
}

static void a_calm_pair_repairs_a_lost_notice_at_once(void **state)
{
	for (int ms = 0; ms < 400; ms += 20) {
		begin(2);
		sim_run_for(sim, HF_MILLISECONDS(5000 + ms));
		sim->network.loss = 1;
		sim_post(sim, 0);
		sim->network.loss = 0;
		sim_run_for(sim, HF_MILLISECONDS(70));
		assert_int_equal(hf_kv_count(hf_sync_board(core(1))), 1);
		end(state);
	}
}

/* Each lbnode renews a notice every second. */
static void notices_that_arrive_leave_a_pair_calm(void **state)
{
	(void)state;
	begin(2);
	sim_run_for(sim, HF_SECONDS(5));
	sim->nodes[0].datagrams_sent = 0;
	for (uint32_t i = 0; i < 20; i++) {
		sim_post(sim, i % 2);
		sim_run_for(sim, HF_MILLISECONDS(500));
	}
	assert_in_range(sim->nodes[0].datagrams_sent, 50, 100);
}

static bool is_missed(struct sim *s, void *state)
{
	(void)s;
	return member(0, 1)->state == *(enum hf_member_state *)state;
}

static void a_calm_pair_sends_little_and_notices_a_death(void **state)
{
	enum hf_member_state suspect = HF_MEMBER_SUSPECT, dead = HF_MEMBER_DEAD;

	for (int ms = 0; ms < 400; ms += 20) {
		begin(2);
		sim_run_for(sim, HF_MILLISECONDS(5000 + ms));
		sim->nodes[0].datagrams_sent = 0;
		sim_run_for(sim, HF_SECONDS(10));
		assert_in_range(sim->nodes[0].datagrams_sent, 50, 70);
		sim_crash(sim, 1, true);
		assert_true(sim_wait(sim, HF_MILLISECONDS(320), is_missed, &suspect));
		assert_true(sim_wait(sim, HF_MILLISECONDS(320), is_missed, &dead));
		end(state);
	}
}

static void a_node_without_its_seeds_goes_on_after_a_while(void **state)
{
	uint32_t who = 4;

	(void)state;
	sim = sim_new(1, 5);
	sim_start(sim, who);
	sim_run(sim, HF_SECONDS(4));
	assert_int_equal(core(who)->joiner.readiness, HF_JOINING);
	assert_true(sim_wait(sim, HF_SECONDS(2), is_ready, &who));
}

static void a_joiner_is_ready_with_its_snapshot(void **state)
{
	uint32_t who = 3, held = 0;
	const struct hf_owners *owners;

	(void)state;
	begin(4);
	sim_leave(sim, who);
	sim_run_for(sim, HF_SECONDS(2));
	sim_crash(sim, who, true);
	for (uint32_t i = 0; i < 3; i++)
		sim_add_flows(sim, i, 4000, HF_SECONDS(300));
	sim_run_for(sim, HF_SECONDS(3));
	sim_start(sim, who);
	assert_true(sim_wait(sim, HF_SECONDS(2), is_ready, &who));
	assert_int_equal(core(who)->joiner.readiness, HF_READY_SNAPSHOT);
	/* All that it will own is there before it owns it. */
	sim_run_for(sim, HF_MILLISECONDS(300));
	owners = &core(0)->view.current;
	for (uint32_t i = 0; i < sim->flow_count; i++) {
		uint64_t digest = hf_record_flow_hash(&sim->flows[i].record);

		if (!hf_owners_owns(owners, hf_shard_of(digest), member(0, who)->identity.id))
			continue;
		assert_non_null(sim_held(core(who), digest));
		held++;
	}
	assert_in_range(held, 5000, 7000);
	assert_int_equal(hf_sync_counts(core(who))->snapshot_records, held);
}

static void a_joiner_that_cant_fetch_says_so(void **state)
{
	uint32_t who = 2;

	(void)state;
	begin(3);
	sim_crash(sim, who, true);
	sim_run_for(sim, HF_SECONDS(2));
	sim_start(sim, who);
	while (core(who)->joiner.readiness == HF_JOINING)
		sim_run_for(sim, HF_US(20));
	assert_int_equal(core(who)->joiner.readiness, HF_FETCHING);
	sim_pause(sim, 0);
	sim_pause(sim, 1);
	sim_run_for(sim, HF_MILLISECONDS(200));
	assert_int_equal(core(who)->joiner.readiness, HF_FETCHING);
	/* They are found dead, and there is nobody left to ask. */
	assert_true(sim_wait(sim, HF_SECONDS(5), is_ready, &who));
	assert_int_equal(core(who)->joiner.readiness, HF_READY_FIRST);
}

static void a_restart_is_told_from_a_resurrection(void **state)
{
	uint64_t boot;

	(void)state;
	begin(3);
	boot = member(0, 1)->identity.boot_id;
	sim_pause(sim, 1);
	sim_run_for(sim, HF_SECONDS(3));
	assert_int_equal(member(0, 1)->state, HF_MEMBER_DEAD);
	sim_resume(sim, 1);
	assert_true(sim_wait(sim, HF_SECONDS(3), sim_members_agree, NULL));
	assert_true(member(0, 1)->identity.boot_id == boot);
	assert_int_equal(seen.restarts, 0);
	assert_true(seen.refuted > 0);
	sim_crash(sim, 1, false);
	sim_start(sim, 1);
	assert_true(sim_wait(sim, HF_SECONDS(3), sim_members_agree, NULL));
	sim_run_for(sim, HF_SECONDS(1));
	assert_true(member(0, 1)->identity.boot_id != boot);
	assert_int_equal(seen.restarts, 2);
}

static void a_second_node_of_a_name_is_refused_and_both_show_it(void **state)
{
	(void)state;
	begin(3);
	/* A machine set up by copying the third one. */
	sim_delete(sim);
	sim = sim_new(12, 4);
	snprintf(sim->nodes[3].name, sizeof(sim->nodes[3].name), "n2");
	for (uint32_t i = 0; i < 3; i++)
		sim_start(sim, i);
	sim_run(sim, HF_SECONDS(2));
	sim->on_event = note_event;
	sim_start(sim, 3);
	sim_run_for(sim, HF_SECONDS(3));
	assert_true(seen.self_conflict);
	assert_true(hf_sync_self(core(3))->rival.address.family == 4);
	assert_true(hf_sync_self(core(2))->rival.address.family == 4 ||
		    member(0, 2)->rival.address.family == 4);
	assert_int_equal(core(3)->joiner.readiness, HF_JOINING);
	assert_int_equal(core(0)->view.current.count, 3);
	/* Where the first one dies the second may have the name. */
	sim_crash(sim, 2, true);
	sim_run_for(sim, HF_SECONDS(8));
	assert_true(core(3)->joiner.readiness >= HF_READY_FIRST);
	assert_int_equal(core(0)->view.current.count, 3);
}

static void a_leaver_hands_all_on(void **state)
{
	(void)state;
	begin(3);
	sim_add_flows(sim, 0, 3000, HF_SECONDS(300));
	sim_run_for(sim, HF_SECONDS(1));
	sim_leave(sim, 0);
	sim_run_for(sim, HF_SECONDS(2));
	assert_int_equal(core(0)->joiner.readiness, HF_GONE);
	assert_int_equal(member(1, 0)->state, HF_MEMBER_LEFT);
	assert_int_equal(core(1)->store->count, 3000);
	assert_int_equal(core(2)->store->count, 3000);
}

/* One that was about to hand its records on, and could not: all who exported them do so again. */
/* Only who is gone, and only after what it owned is in other hands. */
static void a_member_that_is_gone_can_be_forgotten(void **state)
{
	char name[HF_MEMBER_NAME_MAX + 1];
	struct hf_us now;

	(void)state;
	begin(3);
	strcpy(name, hf_sync_self(sim->nodes[2].sync)->facts.name);
	now = sim_local(&sim->nodes[0], sim->now);
	assert_int_equal(hf_sync_forget(sim->nodes[0].sync, name, now), -EBUSY);
	sim_crash(sim, 2, true);
	sim_run_for(sim, HF_SECONDS(60));
	assert_int_equal(hf_sync_members(sim->nodes[0].sync)->count, 3);
	for (int i = 0; i < 2; i++)
		assert_int_equal(hf_sync_forget(sim->nodes[i].sync, name,
						sim_local(&sim->nodes[i], sim->now)),
				 0);
	sim_run_for(sim, HF_SECONDS(60));
	assert_int_equal(hf_sync_members(sim->nodes[0].sync)->count, 2);
	sim_start(sim, 2);
	assert_true(sim_wait(sim, HF_SECONDS(5), sim_members_agree, NULL));
	assert_int_equal(hf_sync_members(sim->nodes[0].sync)->count, 3);
}

static void a_leaver_that_dies_loses_nothing(void **state)
{
	(void)state;
	begin(3);
	sim_add_flows(sim, 2, 3000, HF_SECONDS(300));
	sim_run_for(sim, HF_SECONDS(1));
	sim_pause(sim, 2);
	sim->network.bandwidth = 20000;
	sim_leave(sim, 0);
	sim_leave(sim, 1);
	sim_run_for(sim, HF_MILLISECONDS(300));
	sim_crash(sim, 0, false);
	sim_crash(sim, 1, false);
	sim->network.bandwidth = 0;
	sim_start(sim, 0);
	sim_start(sim, 1);
	sim_resume(sim, 2);
	sim_run_for(sim, HF_SECONDS(5));
	assert_true(sim_members_agree(sim, NULL));
	assert_int_equal(sim_missing_records(sim, sim->now), 0);
}

/* Of two owners the first answers within a round trip; when it is silent, the second. */
static void look_ups_go_to_the_second_owner(void **state)
{
	const struct hf_owners *owners;
	uint64_t digest;
	struct hf_us began;
	uint32_t first = 0;

	(void)state;
	begin(4);
	sim_add_flows(sim, 0, 50, HF_SECONDS(300));
	sim_run_for(sim, HF_SECONDS(1));
	owners = &core(0)->view.current;
	for (uint32_t i = 0; i < sim->flow_count; i++) {
		digest = hf_record_flow_hash(&sim->flows[i].record);
		if (!hf_owners_owns(owners, hf_shard_of(digest),
				    hf_sync_self(core(3))->identity.id))
			break;
	}
	while (member(0, first)->identity.id != owners->owner[hf_shard_of(digest)][0])
		first++;
	began = sim->now;
	assert_int_equal(hf_sync_lookup(core(3), &digest, 1, 77, sim_local(&sim->nodes[3], began)),
			 0);
	sim_schedule(&sim->nodes[3]);
	sim_run_for(sim, HF_MILLISECONDS(100));
	assert_int_equal(seen.found, 1);
	assert_true(seen.told_at.us - began.us <= 2 * sim->network.delay_most.us);
	sim_pause(sim, first);
	began = sim->now;
	hf_sync_lookup(core(3), &digest, 1, 77, sim_local(&sim->nodes[3], began));
	sim_schedule(&sim->nodes[3]);
	sim_run_for(sim, HF_MILLISECONDS(100));
	assert_int_equal(seen.found, 2);
	assert_int_equal(seen.told, 2);
	/* Nobody knows this one, and that, too, is an answer. */
	digest ^= 1 << 20;
	hf_sync_lookup(core(3), &digest, 1, 77, sim_local(&sim->nodes[3], sim->now));
	sim_schedule(&sim->nodes[3]);
	sim_run_for(sim, HF_SECONDS(1));
	assert_int_equal(seen.told, 3);
	assert_int_equal(seen.found, 2);
}

/* More records than an answer holds, and one owner that can tell. */
static void a_large_look_up_finds_all(void **state)
{
	uint64_t digests[HF_SYNC_LOOKUP_MAX];
	const struct hf_owners *owners;
	uint32_t count = 0;

	(void)state;
	begin(4);
	sim_add_flows(sim, 0, 5000, HF_SECONDS(300));
	sim_run_for(sim, HF_SECONDS(2));
	owners = &core(3)->view.current;
	for (uint32_t i = 0; i < sim->flow_count && count < HF_SYNC_LOOKUP_MAX; i++) {
		uint64_t digest = hf_record_flow_hash(&sim->flows[i].record);
		const uint64_t *owner = owners->owner[hf_shard_of(digest)];

		if (owner[0] == member(3, 0)->identity.id && owner[1] == member(3, 1)->identity.id)
			digests[count++] = digest;
	}
	assert_int_equal(count, HF_SYNC_LOOKUP_MAX);
	sim_pause(sim, 1);
	assert_int_equal(
		hf_sync_lookup(core(3), digests, count, 77, sim_local(&sim->nodes[3], sim->now)),
		0);
	sim_schedule(&sim->nodes[3]);
	sim_run_for(sim, HF_SECONDS(1));
	assert_int_equal(seen.found, count);
}

static void too_many_look_ups_are_refused(void **state)
{
	uint64_t digest = 0x100;
	int accepted = 0;

	(void)state;
	begin(3);
	sim_pause(sim, 1);
	sim_pause(sim, 2);
	for (int i = 0; i < 1000; i++) {
		digest += 0x100;
		accepted += hf_sync_lookup(core(0), &digest, 1, 77,
					   sim_local(&sim->nodes[0], sim->now)) == 0;
	}
	assert_in_range(accepted, 1, 999);
	sim_schedule(&sim->nodes[0]);
	sim_run_for(sim, HF_SECONDS(1));
	assert_int_equal(seen.told, accepted);
}

static void a_key_that_is_retired_is_refused(void **state)
{
	uint64_t before;

	(void)state;
	begin(3);
	sim->key_newest++;
	for (uint32_t i = 0; i < 2; i++)
		sim_load_ring(sim, i, true);
	for (uint32_t i = 0; i < 2; i++)
		sim_load_keys(sim, i);
	sim->key_oldest++;
	for (uint32_t i = 0; i < 2; i++)
		sim_load_keys(sim, i);
	/* n2 was forgotten, and is out until it gets the new key. */
	before = hf_sync_counts(core(0))->drop_key;
	sim_run_for(sim, HF_SECONDS(3));
	assert_true(hf_sync_counts(core(0))->drop_key > before);
	assert_int_equal(member(0, 2)->state, HF_MEMBER_DEAD);
	assert_int_equal(member(0, 1)->state, HF_MEMBER_ALIVE);
	sim_load_keys(sim, 2);
	assert_true(sim_wait(sim, HF_SECONDS(3), sim_members_agree, NULL));
}

/* What was recorded is worth nothing, to nobody, neither now nor after a restart. */
static void recordings_change_nothing(void **state)
{
	(void)state;
	begin(4);
	sim->network.replay = 0.2;
	for (int round = 0; round < 10; round++) {
		sim_add_flows(sim, round % 4, 50, HF_SECONDS(100));
		sim_run_for(sim, HF_SECONDS(5));
		sim_crash(sim, round % 4, false);
		sim_start(sim, round % 4);
		sim_run_for(sim, HF_SECONDS(5));
	}
	assert_true(sim->replays_sent > 1000);
	assert_int_equal(sim->accepted_wrongly, 0);
	assert_true(sim_members_agree(sim, NULL));
}

static void noise_gets_no_answer(void **state)
{
	struct hf_gossip_address foreign;
	uint8_t bytes[600];
	uint64_t sent;

	(void)state;
	begin(2);
	foreign = sim->nodes[1].endpoint;
	sent = hf_sync_counts(core(0))->datagrams_sent;
	for (int i = 0; i < 20000; i++) {
		size_t length = hf_random_below(&sim->random, sizeof(bytes));

		for (size_t j = 0; j < length; j++)
			bytes[j] = hf_random_next(&sim->random);
		if (length > 4 && i % 2) {
			bytes[0] = 1 | (i % 4 == 1 ? 0x10 : 0);
			bytes[1] = 0;
			bytes[2] = hf_sync_cluster_id("sim") >> 48;
			bytes[3] = hf_sync_cluster_id("sim") >> 56;
		}
		hf_sync_receive(core(0), &foreign, bytes, length,
				sim_local(&sim->nodes[0], sim->now));
	}
	assert_true(hf_sync_counts(core(0))->datagrams_sent == sent);
	assert_true(hf_sync_counts(core(0))->drop_forged > 5000);
	sim_schedule(&sim->nodes[0]);
}

static void what_overflows_a_queue_comes_by_exchange(void **state)
{
	(void)state;
	begin(2);
	sim_add_flows(sim, 0, 70000, HF_SECONDS(300));
	sim_run_for(sim, HF_SECONDS(2));
	/* 65,536 wait at most, and none of those is lost; the rest is counted. */
	assert_true(hf_sync_counts(core(0))->records_overflowed > 0);
	assert_true(core(0)->store->count == 70000);
	/* And the exchange brings them after all. */
	sim_run_for(sim, HF_SECONDS(10));
	assert_int_equal(core(1)->store->count, 70000);
}

static void exceptions_come_first(void **state)
{
	struct hf_record r = { .backend = 1 };
	uint64_t digest;

	(void)state;
	begin(2);
	sim->network.bandwidth = 100000;
	/* A queue of some seconds, and then one exception. */
	for (uint32_t i = 1; i <= 20000; i++) {
		r.key = hf_hash_mix64(i) & HF_FLOW_HASH_MASK;
		r.stamp = hf_stamp_at(core(0), sim_local(&sim->nodes[0], sim->now));
		hf_sync_export(core(0), &r, 1, sim_local(&sim->nodes[0], sim->now));
	}
	digest = r.key = hf_hash_mix64(999999) & HF_FLOW_HASH_MASK;
	r.key |= HF_RECORD_EXCEPTION;
	hf_sync_export(core(0), &r, 1, sim_local(&sim->nodes[0], sim->now));
	sim_schedule(&sim->nodes[0]);
	while (!sim_held(core(1), digest) && sim->now.us < HF_SECONDS(30).us)
		sim_run_for(sim, HF_MILLISECONDS(1));
	assert_non_null(sim_held(core(1), digest));
	assert_in_range(core(1)->store->count, 1, 10000);
}

/* While more and more are sent, of which some get lost at first: all that is older than
 * hf_sync_replication_lag() tells has arrived; and that is not long ago once none gets lost. */
static void what_is_confirmed_has_arrived(void **state)
{
	struct hf_record r = { .backend = 1 };
	uint32_t arrived = 0;

	(void)state;
	begin(2);
	for (uint32_t i = 0; i < 3000; i++) { /* one each millisecond */
		const struct hf_us now = sim_local(&sim->nodes[0], sim->now);
		const uint32_t waiting = (hf_sync_replication_lag(core(0), now).us + 999) / 1000;

		sim->network.loss = i < 1000 ? 0.1 : 0;
		for (; arrived + waiting < i; arrived++)
			assert_non_null(
				sim_held(core(1), hf_hash_mix64(arrived + 1) & HF_FLOW_HASH_MASK));
		r.key = (hf_hash_mix64(i + 1) & HF_FLOW_HASH_MASK) |
			(i % 3 ? HF_RECORD_EXCEPTION : 0);
		r.stamp = hf_stamp_at(core(0), now);
		hf_sync_export(core(0), &r, 1, now);
		sim_schedule(&sim->nodes[0]);
		sim_run_for(sim, HF_MILLISECONDS(1));
	}
	assert_in_range(arrived, 2900, 3000);
	sim_run_for(sim, HF_SECONDS(2));
	assert_int_equal(hf_sync_replication_lag(core(0), sim_local(&sim->nodes[0], sim->now)).us,
			 0);
}

/* lab.gossip claims the same of real daemons, but there it also depends on the machine's load. */
static void nobody_is_thought_dead_when_a_fifth_of_all_datagrams_is_lost(void **state)
{
	(void)state;
	begin(3);
	sim->network.loss = 0.2;
	sim_run_for(sim, HF_SECONDS(60));
	assert_int_equal(seen.deaths, 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_teardown(a_node_alone_is_ready_and_keeps_its_own_records, end),
		cmocka_unit_test(a_calm_pair_sends_little_and_notices_a_death),
		cmocka_unit_test_teardown(a_notice_that_arrives_is_not_pulled, end),
		cmocka_unit_test(a_calm_pair_repairs_a_lost_notice_at_once),
		cmocka_unit_test_teardown(notices_that_arrive_leave_a_pair_calm, end),
		cmocka_unit_test_teardown(a_node_without_its_seeds_goes_on_after_a_while, end),
		cmocka_unit_test_teardown(
			nobody_is_thought_dead_when_a_fifth_of_all_datagrams_is_lost, end),
		cmocka_unit_test_teardown(a_joiner_is_ready_with_its_snapshot, end),
		cmocka_unit_test_teardown(a_joiner_that_cant_fetch_says_so, end),
		cmocka_unit_test_teardown(a_restart_is_told_from_a_resurrection, end),
		cmocka_unit_test_teardown(a_second_node_of_a_name_is_refused_and_both_show_it, end),
		cmocka_unit_test_teardown(a_leaver_hands_all_on, end),
		cmocka_unit_test_teardown(a_member_that_is_gone_can_be_forgotten, end),
		cmocka_unit_test_teardown(a_leaver_that_dies_loses_nothing, end),
		cmocka_unit_test_teardown(look_ups_go_to_the_second_owner, end),
		cmocka_unit_test_teardown(a_large_look_up_finds_all, end),
		cmocka_unit_test_teardown(too_many_look_ups_are_refused, end),
		cmocka_unit_test_teardown(a_key_that_is_retired_is_refused, end),
		cmocka_unit_test_teardown(recordings_change_nothing, end),
		cmocka_unit_test_teardown(noise_gets_no_answer, end),
		cmocka_unit_test_teardown(what_overflows_a_queue_comes_by_exchange, end),
		cmocka_unit_test_teardown(exceptions_come_first, end),
		cmocka_unit_test_teardown(what_is_confirmed_has_arrived, end),
	};

	return sodium_init() < 0 ? 1 : cmocka_run_group_tests_name("sync", tests, NULL, NULL);
}
