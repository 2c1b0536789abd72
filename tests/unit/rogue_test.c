// SPDX-License-Identifier: BSD-2-Clause
/* A member that errs, or lies: it has the key, and may do harm, but not for ever. In clusters of
 * the simulator. */
#include <string.h>

#include "syncd/core/exchange.h"
#include "syncd/core/kv_gossip.h"
#include "syncd/core/membership.h"
#include "syncd/core/record_store.h"
#include "syncd/core/rumour.h"
#include "syncd/core/state.h"
#include "tests/sim/sim.h"
#include "tests/unit/unit.h"

#define HOURS_3 (3 * 3600 * HF_STAMPS_PER_SECOND)
#define ROGUE	3

static struct sim *sim;

static int begin(void **state)
{
	(void)state;
	sim = sim_new(5, 5);
	for (uint32_t i = 0; i < 4; i++) {
		sim->nodes[i].wall_error = 0;
		sim_start(sim, i);
	}
	sim_run(sim, HF_SECONDS(10));
	return 0;
}

static int end(void **state)
{
	(void)state;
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

static uint32_t clock_of(uint32_t node)
{
	return hf_stamp_at(core(node), local(node)).tenths;
}

static void seconds(uint32_t n)
{
	sim_run_for(sim, HF_SECONDS(n));
}

static struct hf_member *member(uint32_t of, uint32_t node)
{
	return hf_members_find(&core(of)->members, hf_member_id(sim->nodes[node].name));
}

static void all_agree_with(uint32_t before)
{
	for (uint32_t i = 0; i < 4; i++)
		assert_in_range(clock_of(i), before - 100, before + 100);
}

static void a_newcomer_does_not_set_the_clock(void **state)
{
	uint64_t records;
	uint32_t before;

	(void)state;
	sim_add_flows(sim, 0, 3000, HF_SECONDS(300));
	seconds(5);
	records = core(1)->store->count;
	before = clock_of(0);
	sim_crash(sim, ROGUE, true);
	sim->nodes[ROGUE].wall_error = HOURS_3;
	sim_start(sim, ROGUE);
	seconds(10);
	all_agree_with(before + 100);
	assert_in_range(core(1)->store->count, records / 2, 3000);
	assert_int_equal(hf_sync_counts(core(1))->records_expired, 0);
}

/* Nor does a member whose clock leaps: it comes back to the others', with its records, and in a
 * new life, so that they send again what it may have refused. */
static void who_leaps_comes_back(void **state)
{
	const int64_t by[] = { HOURS_3, -HOURS_3, 1000000000 };
	uint32_t before;

	(void)state;
	sim_add_flows(sim, 0, 3000, HF_SECONDS(300));
	seconds(5);
	for (int i = 0; i < 3; i++) {
		const uint64_t exported = hf_sync_counts(core(0))->records_exported;

		before = clock_of(0);
		core(ROGUE)->clock.base.tenths += by[i];
		seconds(10);
		all_agree_with(before + 100);
		assert_true(hf_sync_counts(core(0))->records_exported > exported + 100);
	}
	for (uint32_t i = 0; i < 3; i++)
		assert_int_equal(hf_sync_counts(core(i))->records_expired, 0);
}

static void who_is_said_to_be_dead_refutes(void **state)
{
	const uint32_t incarnations[] = { UINT32_MAX, UINT32_MAX - 1, 1U << 31, 0 };
	struct hf_member *m;

	(void)state;
	for (int i = 0; i < 4; i++) {
		m = member(ROGUE, 0);
		/* The last one is the most that is believed. */
		m->incarnation = incarnations[i] ? incarnations[i]
						 : clock_of(ROGUE) + 86400 * HF_STAMPS_PER_SECOND;
		m->identity.boot_id ^= i & 1; /* of a former life */
		m->state = HF_MEMBER_DEAD;
		hf_rumour_start(core(ROGUE), m, true);
		core(ROGUE)->deadline = local(ROGUE);
		sim_schedule(&sim->nodes[ROGUE]);
		seconds(30);
		for (uint32_t k = 1; k < 3; k++)
			assert_int_equal(member(k, 0)->state, HF_MEMBER_ALIVE);
	}
}

static void post(uint32_t node, const char *key, uint64_t version, const char *body)
{
	const struct hf_kv_entry n = {
		.key = (const uint8_t *)key,
		.key_length = strlen(key),
		.body = (const uint8_t *)body,
		.body_length = strlen(body),
		.version = version,
		.author = node,
	};

	hf_sync_publish(core(node), &n, 1, local(node));
	sim_schedule(&sim->nodes[node]);
	seconds(2);
}

static bool says(uint32_t node, const char *key, const char *body)
{
	const struct hf_kv_entry *n =
		hf_kv_find(hf_sync_board(core(node)), (const uint8_t *)key, strlen(key));

	return n && n->body_length == strlen(body) && memcmp(n->body, body, strlen(body)) == 0;
}

/* An override, and a verdict, that nobody could take back. */
static void no_version_wins_for_ever(void **state)
{
	const uint64_t now_ms = HF_STAMP_EPOCH * 1000ULL + clock_of(0) * 100ULL;
	const uint64_t most_ms = now_ms + 86400000, most = (clock_of(0) + 864000ULL) / 5;

	(void)state;
	post(ROGUE, "wp/a", UINT64_MAX, "lie");
	post(ROGUE, "v1234567", (uint64_t)UINT32_MAX << 32 | clock_of(0), "lie");
	assert_false(says(0, "wp/a", "lie") || says(0, "v1234567", "lie"));
	post(ROGUE, "wp/a", most_ms, "lie");
	post(ROGUE, "v1234567", most << 32, "lie");
	assert_true(says(0, "wp/a", "lie") && says(0, "v1234567", "lie"));
	post(1, "wp/a", most_ms + 1, "truth");
	post(1, "v1234567", (most + 1) << 32, "truth");
	for (uint32_t i = 0; i < 3; i++)
		assert_true(says(i, "wp/a", "truth") && says(i, "v1234567", "truth"));
}

/* Members that are made up leave room for those who come. */
static void a_crowd_keeps_nobody_out(void **state)
{
	struct hf_member_claim claim = { .has_facts = true, .state = HF_MEMBER_ALIVE };

	(void)state;
	claim.facts = member(0, 1)->facts;
	for (uint32_t i = 0; i < HF_MEMBERS_MAX; i++) {
		snprintf(claim.facts.name, sizeof(claim.facts.name), "fake%u", i);
		claim.identity = (struct hf_identity){ hf_member_id(claim.facts.name), 7 };
		hf_claim_apply(core(0), &claim, hf_member_id(sim->nodes[ROGUE].name));
	}
	assert_in_range(core(0)->members.count, 1000, HF_MEMBERS_MAX / 2);
	sim_start(sim, 4);
	seconds(10);
	assert_non_null(member(0, 4));
	assert_int_equal(member(0, 4)->state, HF_MEMBER_ALIVE);
}

/* A machine that is started from a snapshot of some minutes ago: its counters are used up. */
static void who_went_back_in_time_begins_anew(void **state)
{
	uint64_t boot = core(ROGUE)->self->identity.boot_id;

	(void)state;
	seconds(60);
	core(ROGUE)->counter -= core(ROGUE)->counter * 9 / 10;
	core(ROGUE)->clock.base.tenths -= 60 * HF_STAMPS_PER_SECOND;
	seconds(5);
	assert_int_not_equal(core(ROGUE)->self->identity.boot_id, boot);
	for (uint32_t i = 0; i < 3; i++) {
		assert_int_equal(member(i, ROGUE)->identity.boot_id,
				 core(ROGUE)->self->identity.boot_id);
		assert_int_equal(member(i, ROGUE)->state, HF_MEMBER_ALIVE);
	}
}

/* Each comparison has a node read its records; so a member may have some a second. */
static void comparisons_have_a_limit(void **state)
{
	const uint64_t *limited = &hf_sync_counts(core(0))->drop_limited;
	uint8_t entries[HF_EXCHANGE_PAGE * 6] = { 0 };
	Holdfast__Compare compare = HOLDFAST__COMPARE__INIT;
	uint64_t before = *limited;
	uint32_t answered = 0;
	uint16_t shard;

	(void)state;
	sim_add_flows(sim, 0, 30000, HF_SECONDS(300));
	seconds(5);
	/* One shard, over and over again. */
	shard = hf_shard_set_next(&core(0)->store->held, 0);
	for (size_t i = 0; i < sizeof(entries); i += 6)
		memcpy(entries + i, &shard, sizeof(shard));
	compare.shards.data = entries;
	compare.shards.len = sizeof(entries);
	for (; *limited == before && answered < 1000000; answered++)
		hf_exchange_handle_compare(core(0), member(0, ROGUE), &compare);
	assert_in_range(answered, 1000, 1000000 - 1);
	seconds(3);
	before = *limited;
	hf_exchange_handle_compare(core(0), member(0, ROGUE), &compare);
	assert_int_equal(*limited, before);
}

/* A wrong digest of a group has a node send what is in it. */
static void pulls_have_a_pause(void **state)
{
	const uint64_t *sent = &hf_sync_counts(core(0))->notices_sent;
	const uint64_t wrong[HF_KV_GROUPS] = { 0 };
	Holdfast__NoticesPull pull = HOLDFAST__NOTICES_PULL__INIT;
	uint64_t before;

	(void)state;
	post(1, "wp/a", HF_STAMP_EPOCH * 1000ULL + clock_of(0) * 100ULL, "drained");
	pull.groups.data = (uint8_t *)wrong;
	pull.groups.len = sizeof(wrong);
	before = *sent;
	for (int i = 0; i < 1000; i++)
		hf_kv_gossip_handle_pull(core(0), member(0, ROGUE), &pull);
	assert_int_equal(*sent, before + 1);
	seconds(1);
	before = *sent;
	hf_kv_gossip_handle_pull(core(0), member(0, ROGUE), &pull);
	assert_int_equal(*sent, before + 1);
}

/* Somebody always finds that records differ: no round follows the last one at once. */
static void rounds_have_a_pause(void **state)
{
	const struct hf_exchange *x;
	uint16_t entry[3] = { 0 };
	Holdfast__Compare compare = HOLDFAST__COMPARE__INIT;
	uint32_t round;

	(void)state;
	sim_add_flows(sim, 0, 3000, HF_SECONDS(300));
	seconds(10);
	x = member(0, ROGUE)->exchange;
	do
		entry[0] = hf_shard_set_next(&core(0)->store->held, entry[0] + 1);
	while (!hf_owners_owns(&core(0)->view.current, entry[0], member(0, ROGUE)->identity.id));
	compare.before = clock_of(0);
	compare.shards.data = (uint8_t *)entry;
	compare.shards.len = sizeof(entry);
	round = x->round;
	for (int i = 0; i < 5000; i++) {
		hf_exchange_handle_compare(core(0), member(0, ROGUE), &compare);
		sim_schedule(&sim->nodes[0]);
		sim_run_for(sim, HF_MILLISECONDS(1));
	}
	assert_in_range(x->round - round, 1, 6);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(a_newcomer_does_not_set_the_clock, begin, end),
		cmocka_unit_test_setup_teardown(who_leaps_comes_back, begin, end),
		cmocka_unit_test_setup_teardown(who_went_back_in_time_begins_anew, begin, end),
		cmocka_unit_test_setup_teardown(who_is_said_to_be_dead_refutes, begin, end),
		cmocka_unit_test_setup_teardown(no_version_wins_for_ever, begin, end),
		cmocka_unit_test_setup_teardown(a_crowd_keeps_nobody_out, begin, end),
		cmocka_unit_test_setup_teardown(comparisons_have_a_limit, begin, end),
		cmocka_unit_test_setup_teardown(pulls_have_a_pause, begin, end),
		cmocka_unit_test_setup_teardown(rounds_have_a_pause, begin, end),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
