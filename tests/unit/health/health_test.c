// SPDX-License-Identifier: BSD-2-Clause
/* Health's cores: one check's states and times, and how verdicts come about. */
#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "lbnode/health/core/health.h"
#include "lbnode/health/core/rise_fall.h"
#include "lbnode/health/core/verdict.h"
#include "lib/cluster/record.h"
#include "syncd/core/random.h"
#include "tests/health_node.h"
#include "tests/unit/unit.h"

static const struct hf_rise_fall_rules rules = { 2000, 1000, 3, 2 };

/* A probe for each letter, 'x' failing. The states that it goes through, a letter each. */
static const char *states_of(const char *answers, bool up)
{
	static const char letters[] = "ufdr";
	static char seen[32];
	struct hf_rise_fall check;

	hf_rise_fall_init(&check, &rules, up, HF_MS(0), 0);
	for (size_t i = 0; i < strlen(answers); i++) {
		bool was = hf_rise_fall_is_up(&check), told;

		check.probe_started = check.next_probe;
		told = hf_rise_fall_record_result(&check, &rules, answers[i] != 'x',
						  HF_MS(check.next_probe.ms + 10));
		assert_int_equal(told, was != hf_rise_fall_is_up(&check));
		seen[i] = letters[check.state];
	}
	seen[strlen(answers)] = '\0';
	return seen;
}

static void checks_count_in_a_row(void **state)
{
	(void)state;
	assert_string_equal(states_of("...", true), "uuu");
	assert_string_equal(states_of("xx.xx.xxx", true), "ffuffuffd");
	assert_string_equal(states_of("xxxx", true), "ffdd");
	assert_string_equal(states_of(".x.x..", false), "rdrdru");
	assert_string_equal(states_of("..xxx..", false), "ruffdru");
}

static void failures_count_until_a_success(void **state)
{
	struct hf_rise_fall check;

	(void)state;
	hf_rise_fall_init(&check, &rules, true, HF_MS(0), 0);
	for (uint32_t i = 1; i < 6; i++) {
		hf_rise_fall_record_result(&check, &rules, false, HF_MS(0));
		assert_int_equal(check.failures, i);
	}
	hf_rise_fall_record_result(&check, &rules, true, HF_MS(0));
	assert_int_equal(check.failures, 0);
}

/* From the last success on, whatever chance and however late each failure is known. */
static void down_within_fall_intervals(void **state)
{
	struct hf_random random;

	(void)state;
	hf_random_seed(&random, 1);
	for (int i = 0; i < 100000; i++) {
		struct hf_rise_fall_rules r = { 100 + hf_random_below(&random, 5000), 0,
						2 + hf_random_below(&random, 5), 2 };
		struct hf_rise_fall check;
		int64_t died;

		/* Longer ones can't be told from each other in time. */
		r.timeout = 1 + hf_random_below(&random, r.interval * (r.fall - 1) / r.fall);
		hf_rise_fall_init(&check, &r, true, HF_MS(0), hf_random_next(&random) >> 33);
		check.probe_started = check.next_probe;
		died = check.next_probe.ms + 1;
		hf_rise_fall_record_result(&check, &r, true, HF_MS(died));
		for (uint32_t f = 0; f < r.fall; f++) {
			int64_t start = check.next_probe.ms;

			assert_true(hf_rise_fall_is_up(&check));
			check.probe_started = HF_MS(start);
			hf_rise_fall_record_result(&check, &r, false, HF_MS(start + r.timeout));
			if (f == r.fall - 1 &&
			    start + r.timeout - died > (int64_t)r.fall * r.interval)
				fail_msg("interval %u, timeout %u, fall %u: %ld ms", r.interval,
					 r.timeout, r.fall, (long)(start + r.timeout - died));
		}
		assert_false(hf_rise_fall_is_up(&check));
		/* And it goes on, not more often than its interval. */
		assert_int_equal(check.next_probe.ms - check.probe_started.ms, r.interval);
	}
}

static void checkers_are_spread(void **state)
{
	uint64_t nodes[7], less[6], before[3], after[3];
	uint32_t share[7] = { 0 }, moved = 0;
	struct hf_random random;

	(void)state;
	hf_random_seed(&random, 3);
	for (int i = 0; i < 7; i++)
		nodes[i] = hf_random_next(&random);
	memcpy(less, nodes, sizeof(less));
	for (uint64_t key = 1; key <= 7000; key++) {
		assert_int_equal(hf_checkers_by_score(nodes, 7, key, before), 3);
		assert_int_equal(hf_checkers_by_score(less, 6, key, after), 3);
		for (int i = 0; i < 3; i++)
			for (int n = 0; n < 7; n++)
				share[n] += before[i] == nodes[n];
		/* Only those of the node that is gone have others. */
		for (int i = 0; i < 3; i++)
			moved += before[i] != nodes[6] && before[i] != after[0] &&
				 before[i] != after[1] && before[i] != after[2];
		assert_true(before[0] != before[1] && before[1] != before[2]);
	}
	assert_int_equal(moved, 0);
	for (int n = 0; n < 7; n++)
		assert_in_range(share[n], 2700, 3300);
	assert_int_equal(hf_checkers_by_score(nodes, 2, 5, before), 2);
	assert_int_equal(hf_checkers_by_score(nodes, 0, 5, before), 0);
}

/* What nodes 1 to 3 say, one board for all. */
static struct hf_kv_store *board;
static const uint64_t three[] = { 1, 2, 3 };

static bool say(uint64_t node, bool up, uint32_t stamp)
{
	struct hf_health_kv_buf n;

	if (!hf_vote_build(&n, board, 77, node, up, cause_of("connection refused"), HF_STAMP(stamp),
			   stamp * 100ULL))
		return false;
	assert_int_equal(hf_kv_put(board, &n.entry), HF_KV_PUT_STORED);
	return true;
}

static bool build_from_votes(struct hf_health_kv_buf *n, uint64_t key, uint32_t nodes,
			     uint32_t stamp)
{
	struct hf_verdict v;
	const bool is_due =
		hf_verdict_from_votes(&v, board, key, three, nodes, false, HF_STAMP(stamp));

	hf_verdict_build(n, key, &v, HF_STAMP(stamp));
	return is_due;
}

static void build_initial(struct hf_health_kv_buf *n, const struct hf_kv_store *store, uint64_t key,
			  struct hf_stamp stamp)
{
	const struct hf_verdict old = hf_verdict_read(store, key);
	const struct hf_verdict initial = hf_verdict_make_initial(&old, stamp);

	hf_verdict_build(n, key, &initial, stamp);
}

static bool settle(uint32_t nodes, uint32_t stamp)
{
	struct hf_health_kv_buf n;

	if (!build_from_votes(&n, 77, nodes, stamp))
		return false;
	assert_int_equal(hf_kv_put(board, &n.entry), HF_KV_PUT_STORED);
	return true;
}

static void a_majority_decides(void **state)
{
	struct hf_verdict v;

	(void)state;
	board = hf_kv_store_new(1);
	/* All is well: not a word. */
	assert_false(say(1, true, 100));
	assert_false(settle(3, 100));
	assert_int_equal(hf_kv_count(board), 0);
	/* One alone changes nothing, however often it says so. */
	assert_true(say(1, false, 100));
	assert_false(say(1, false, 101));
	assert_true(say(1, false, 100 + HF_VOTE_REFRESH));
	assert_false(settle(3, 201));
	assert_true(say(2, false, 210));
	assert_true(settle(3, 210));
	v = hf_verdict_read(board, 77);
	assert_false(hf_verdict_is_up(&v));
	assert_int_equal(v.since.tenths, 210);
	assert_string_equal(v.cause.text, "connection refused");
	/* The third goes along without a word. */
	assert_false(say(3, false, 220));
	assert_false(settle(3, 220));
	/* It comes back. */
	assert_true(say(3, true, 300));
	assert_false(settle(3, 300));
	assert_true(say(1, true, 301));
	assert_true(settle(3, 301));
	v = hf_verdict_read(board, 77);
	assert_int_equal(v.incarnation, 2);
	assert_true(hf_verdict_is_up(&v));
	hf_kv_store_free(board);
}

static void of_two_both_must_agree_and_one_is_enough_alone(void **state)
{
	(void)state;
	board = hf_kv_store_new(1);
	say(1, false, 100);
	assert_false(settle(2, 100));
	assert_true(settle(1, 100));
	/* The other one joins, and thinks otherwise: a tie. */
	say(2, true, 110);
	assert_false(settle(2, 110));
	say(1, true, 120);
	assert_true(settle(2, 120));
	hf_kv_store_free(board);
}

/* Who stops checking takes what it said back, or it expires. */
static void old_opinions_do_not_count(void **state)
{
	struct hf_verdict v;

	(void)state;
	board = hf_kv_store_new(1);
	say(1, false, 100);
	assert_true(say(1, true, 150));
	say(2, false, 150);
	assert_false(settle(3, 150));
	hf_kv_expire(board, HF_STAMP(150 + HF_VOTE_TTL));
	say(3, false, 500);
	assert_false(settle(3, 500));
	v = hf_verdict_read(board, 77);
	assert_int_equal(v.incarnation, 0);
	hf_kv_store_free(board);
}

/* Two that decide at the same time decide the same; partitions' numbers merge into the greater. */
static void verdicts_merge(void **state)
{
	struct hf_kv_store *other = hf_kv_store_new(1);
	struct hf_health_kv_buf a, b;
	struct hf_verdict v;

	(void)state;
	board = hf_kv_store_new(1);
	say(1, false, 100);
	say(2, false, 100);
	assert_true(build_from_votes(&a, 77, 3, 100));
	assert_true(build_from_votes(&b, 77, 3, 103));
	hf_kv_put(board, &a.entry);
	hf_kv_put(board, &b.entry);
	hf_kv_put(other, &b.entry);
	hf_kv_put(other, &a.entry);
	v = hf_verdict_read(board, 77);
	assert_int_equal(v.incarnation, 1);
	assert_int_equal(hf_verdict_read(other, 77).since.tenths, v.since.tenths);
	/* It lives on as long as somebody checks. */
	assert_false(settle(3, 100 + HF_VERDICT_REFRESH));
	assert_true(settle(3, 104 + HF_VERDICT_REFRESH));
	v = hf_verdict_read(board, 77);
	assert_int_equal(v.incarnation, 1);
	assert_int_equal(v.since.tenths, 103);
	hf_kv_store_free(board);
	hf_kv_store_free(other);
}

static void post(void *context, const struct hf_kv_entry *notice)
{
	(void)notice;
	++*(int *)context;
}

static void changed(void *context)
{
	(void)context;
}

/* What a check found last does not outlive the check: it would be believed when the pool has one
 * again. */
static void verdicts_end_with_the_check(void **state)
{
	static const struct node_callbacks calls = { .publish = post, .on_change = changed };
	struct hf_config_pool checked = { .name = "web",
					  .check = { HF_CONFIG_CHECK_TCP, .interval_ms = 1000 } };
	const struct hf_config config = { .pools = &checked, .pool_count = 1 };
	struct hf_pool_member member = { .name = "be1", .identity = 5 };
	struct hf_pool_members in_pool = { &checked, &member, .count = 1 };
	const struct hf_all_members all = { &config, &in_pool };
	const uint64_t key = hf_health_key("web", 5);
	int posted = 0;
	struct hf_health *h = health_node_new(&calls, &posted, 1, HF_STAMP(100), HF_MS(0));
	struct hf_health_kv_buf n;
	struct hf_verdict v;

	(void)state;
	board = hf_kv_store_new(1);
	assert_true(
		hf_vote_build(&n, board, key, 1, false, cause_of("refused"), HF_STAMP(100), 10000));
	hf_kv_put(board, &n.entry);
	assert_true(build_from_votes(&n, key, 1, 100));
	hf_shared_merge(shared_of(h), &n.entry, 1, HF_MS(0));
	assert_int_equal(hf_health_configure(h, &all, HF_MS(0)), 0);
	v = hf_verdict_read(store_of(h), key);
	assert_false(hf_verdict_is_up(&v));
	checked.check.type = HF_CONFIG_CHECK_NONE;
	for (int i = 0; i < 2; i++) {
		assert_int_equal(hf_health_configure(h, &all, HF_MS(1000)), 0);
		v = hf_verdict_read(store_of(h), key);
		assert_int_equal(v.incarnation, 2);
		assert_int_equal(posted, 1);
	}
	hf_kv_store_free(board);
	health_node_delete(h);
}

static uint32_t probe(void *context, uint32_t target)
{
	(void)context;
	(void)target;
	return true;
}

/* All probes are answered. */
static bool is_up_after(struct hf_health *h, struct hf_ms *now, int seconds)
{
	struct hf_verdict v;

	for (int i = 0; i < seconds * 10; i++) {
		now->ms += 100;
		hf_health_tick(h, *now);
		hf_health_on_probe_result(h, 0, true, NULL, *now);
	}
	v = hf_verdict_read(store_of(h), hf_health_key("web", 5));
	return hf_verdict_is_up(&v);
}

static bool is_accepted; /* the connection of a probe that gets no answer */

static struct hf_probe_progress give_up(void *context, uint32_t target)
{
	(void)context;
	(void)target;
	return (struct hf_probe_progress){ .is_accepted = is_accepted };
}

static void run_for(struct hf_health *h, struct hf_ms *now, int ms)
{
	now->ms += ms;
	hf_health_tick(h, *now);
}

/* One backend, with a check. */
static struct hf_config_pool checked = {
	.name = "web",
	.check = { HF_CONFIG_CHECK_TCP, .interval_ms = 1000, .timeout_ms = 500, .fall = 3,
		   .rise = 2 },
};
static const struct hf_config one_pool = { .pools = &checked, .pool_count = 1 };
static struct hf_pool_member one_member = { .name = "be1", .identity = 5 };
static struct hf_pool_members in_pool = { &checked, &one_member, .count = 1 };
static const struct hf_all_members all = { &one_pool, &in_pool };

static void checks_are_timed(void **state)
{
	static const struct node_callbacks calls = { probe, give_up, post, changed };
	struct hf_ms now = HF_MS(0);
	int posted = 0;
	struct hf_health *h = health_node_new(&calls, &posted, 1, HF_STAMP(100), now);

	(void)state;
	assert_int_equal(hf_health_configure(h, &all, now), 0);
	run_for(h, &now, 1000);
	now.ms += 40;
	hf_health_on_probe_result(h, 0, true, NULL, now);
	assert_int_equal(hf_health_target(h, 0)->probe_duration.ms, 40);
	run_for(h, &now, 1100);
	run_for(h, &now, 500);
	assert_int_equal(hf_health_target(h, 0)->probe_duration.ms, 500);
	health_node_delete(h);
}

static void pass_or_fail(struct hf_health *h, struct hf_ms *now, int times, const char *cause)
{
	for (int i = 0; i < times; i++) {
		run_for(h, now, 1000);
		hf_health_on_probe_result(h, 0, !cause, cause_of(cause), *now);
	}
}

static bool is_verdict_up(const struct hf_health *h)
{
	const struct hf_verdict verdict = hf_verdict_read(store_of(h), hf_health_target(h, 0)->key);

	return hf_verdict_is_up(&verdict);
}

static void copy_board(const struct hf_health *from, struct hf_health *to, struct hf_ms now)
{
	const struct hf_kv_entry *notice;
	uint64_t cursor = 0;

	while ((notice = hf_kv_next(store_of(from), &cursor)))
		hf_shared_merge(shared_of(to), notice, 1, now);
}

static void only_the_backend_itself_calls_a_local_check_passed(void **state)
{
	static const struct node_callbacks calls = { probe, give_up, post, changed };
	static const uint64_t nodes[] = { 10, 20 };
	struct hf_ms now = HF_MS(0);
	int posted = 0;
	struct hf_health *own = health_node_new(&calls, &posted, 1, HF_STAMP(100), now);
	struct hf_health *other = health_node_new(&calls, &posted, 2, HF_STAMP(100), now);

	(void)state;
	checked.check.through = HF_CONFIG_THROUGH_LOCAL;
	for (int i = 0; i < 2; i++) {
		hf_health_set_syncd_connected(i ? other : own, true, now);
		health_node_set_nodes(i ? other : own, nodes[i], nodes, 2, now);
		assert_int_equal(hf_health_configure(i ? other : own, &all, now), 0);
	}
	hf_health_set_own_host(own, 0, true, now);
	pass_or_fail(own, &now, 3, "the command ended with 1");
	assert_false(is_verdict_up(own)); /* although that is only one opinion of two */
	copy_board(own, other, now);
	run_for(other, &now, 1000);
	assert_false(hf_health_target(other, 0)->is_checked_here);

	health_node_set_nodes(other, nodes[1], &nodes[1], 1, now);
	pass_or_fail(other, &now, 5, "Connection refused"); /* so its kernel answers */
	assert_false(is_verdict_up(other));
	pass_or_fail(own, &now, 2, NULL);
	assert_true(is_verdict_up(own));
	checked.check.through = HF_CONFIG_THROUGH_ADDRESS;
	health_node_delete(own);
	health_node_delete(other);
}

/* In a busy cluster, the members change more often than a probe times out. */
static void probes_outlast_changes(void **state)
{
	static const struct node_callbacks calls = { probe, give_up, post, changed };
	struct hf_ms now = HF_MS(0);
	int posted = 0;
	struct hf_health *h = health_node_new(&calls, &posted, 1, HF_STAMP(100), now);

	(void)state;
	for (int i = 0; i < 50; i++) {
		assert_int_equal(hf_health_configure(h, &all, now), 0);
		run_for(h, &now, 0);
		run_for(h, &now, 100);
	}
	assert_false(hf_rise_fall_is_up(&hf_health_target(h, 0)->check));
	assert_in_range(hf_health_summary(h)->probes, 4, 7);
	health_node_delete(h);
}

/* Another node checks the backend, too, and finds it up. It may only be slower. */
static void a_node_dissents_once_others_had_their_time(void **state)
{
	static const struct node_callbacks calls = { probe, give_up, post, changed };
	static const struct hf_verdict verdict = { 0 };
	const uint64_t nodes[] = { 7, 8 };
	struct hf_ms now = HF_MS(0);
	int posted = 0;
	struct hf_health *h = health_node_new(&calls, &posted, 1, HF_STAMP(100), now);
	const struct hf_health_target *t;

	(void)state;
	health_node_set_nodes(h, 7, nodes, 2, now);
	assert_int_equal(hf_health_configure(h, &all, now), 0);
	t = hf_health_target(h, 0);
	while (hf_rise_fall_is_up(&t->check) && now.ms < 10000)
		run_for(h, &now, 100);
	assert_string_equal(t->cause.text, "no answer within 500 ms");
	assert_false(
		hf_health_disagrees_with_verdict(t, &verdict, hf_shared_stamp(shared_of(h), now)));
	is_accepted = true;
	for (int i = 0; i < 50; i++)
		run_for(h, &now, 100);
	assert_true(
		hf_health_disagrees_with_verdict(t, &verdict, hf_shared_stamp(shared_of(h), now)));
	assert_true(hf_health_keeps_failing_here(h, t, now));
	assert_string_equal(t->cause.text,
			    "accepts connections, but does not answer within 500 ms");
	is_accepted = false;
	health_node_delete(h);
}

/* What this node lost by its own fault is no failure of the backend, however often. */
static void lost_probes_say_nothing(void **state)
{
	static const struct node_callbacks calls = { probe, give_up, post, changed };
	struct hf_ms now = HF_MS(0);
	int posted = 0;
	struct hf_health *h = health_node_new(&calls, &posted, 1, HF_STAMP(100), now);

	(void)state;
	assert_int_equal(hf_health_configure(h, &all, now), 0);
	for (int i = 0; i < 200; i++) {
		run_for(h, &now, 100);
		hf_health_on_probe_lost(h, 0, now);
	}
	assert_in_range(hf_health_summary(h)->not_run, 10, 27);
	assert_int_equal(hf_health_summary(h)->failures, 0);
	assert_true(hf_rise_fall_is_up(&hf_health_target(h, 0)->check));
	health_node_delete(h);
}

/* Connections that began, were answered, ended, and were brief. */
#define OF(begun, answered, ended, brief)        \
	{                                        \
		begun, answered, ended, brief, 0 \
	}
static uint32_t can_not_probe(void *context, uint32_t target)
{
	(void)context;
	(void)target;
	return false;
}

static bool is_down(struct hf_health *h, struct hf_ms now)
{
	struct hf_backend_status usable;

	hf_health_compute_weights(h, &all, 0, &usable, now);
	return usable.state == HF_USABLE_DOWN;
}

/* A node that lacks sockets knows nothing; a command that is not there is a failure. */
static void what_can_not_be_run_fails(void **state)
{
	static const struct node_callbacks calls = { can_not_probe, give_up, post, changed };
	static char *command[] = { "/missing" };
	struct hf_ms now = HF_MS(0);
	int posted = 0;
	struct hf_health *h = health_node_new(&calls, &posted, 1, HF_STAMP(100), now);

	(void)state;
	assert_int_equal(hf_health_configure(h, &all, now), 0);
	for (int i = 0; i < 100; i++)
		run_for(h, &now, 100);
	assert_false(is_down(h, now));
	checked.check.type = HF_CONFIG_CHECK_COMMAND;
	checked.check.command = command;
	for (int i = 0; i < 50; i++)
		run_for(h, &now, 100);
	assert_true(is_down(h, now));
	assert_string_equal(hf_health_target(h, 0)->cause.text, "can't run /missing");
	checked.check.type = HF_CONFIG_CHECK_TCP;
	health_node_delete(h);
}

/* In a pool that serves it waits for its first passed check; `rise` is for those that went down. */
static void a_backend_that_joins_is_checked_first(void **state)
{
	static const struct node_callbacks calls = { probe, give_up, post, changed };
	struct hf_pool_member two[] = { { .name = "be1", .identity = 5 },
					{ .name = "be2", .identity = 6 } };
	struct hf_pool_members both = { &checked, two, .count = 2 };
	const struct hf_all_members grown = { &one_pool, &both };
	const uint64_t key = hf_health_key("web", 6);
	struct hf_backend_status usable[2];
	struct hf_ms now = HF_MS(0);
	int posted = 0;
	struct hf_health *h = health_node_new(&calls, &posted, 1, HF_STAMP(100), now);

	(void)state;
	/* All are new. */
	assert_int_equal(hf_health_configure(h, &grown, now), 0);
	hf_health_compute_weights(h, &grown, 0, usable, now);
	assert_int_equal(usable[1].state, HF_USABLE_UP);
	assert_int_equal(hf_health_configure(h, &all, now), 0);
	assert_true(is_up_after(h, &now, 3));
	assert_int_equal(posted, 0);
	assert_int_equal(hf_health_configure(h, &grown, now), 0);
	hf_health_compute_weights(h, &grown, 0, usable, now);
	assert_int_equal(usable[0].state, HF_USABLE_UP);
	assert_int_equal(usable[1].state, HF_USABLE_PENDING);
	assert_string_equal(usable[1].verdict.cause.text, "not checked yet");
	run_for(h, &now, 1000);
	hf_health_on_probe_result(
		h, (uint32_t)(hf_health_find_target(h, key) - hf_health_target(h, 0)), true, NULL,
		now);
	hf_health_compute_weights(h, &grown, 0, usable, now);
	assert_int_equal(usable[1].state, HF_USABLE_UP);
	/* It leaves, and may have died when it comes back. */
	assert_int_equal(hf_health_configure(h, &all, now), 0);
	run_for(h, &now, 5000);
	assert_int_equal(hf_health_configure(h, &grown, now), 0);
	hf_health_compute_weights(h, &grown, 0, usable, now);
	assert_int_equal(usable[1].state, HF_USABLE_PENDING);
	health_node_delete(h);
}

/* It acts on what it finds, but tells nobody; and all is forgotten when the other node is back. */
static void a_node_that_is_cut_off_keeps_its_findings(void **state)
{
	static const struct node_callbacks calls = { probe, give_up, post, changed };
	static const uint64_t both[] = { 1, 2 };
	struct hf_ms now = HF_MS(0);
	int posted = 0;
	struct hf_health *h = health_node_new(&calls, &posted, 1, HF_STAMP(100), now);

	(void)state;
	assert_int_equal(hf_health_configure(h, &all, now), 0);
	health_node_set_nodes(h, 1, both, 2, now);
	assert_true(is_up_after(h, &now, 3));
	health_node_set_nodes(h, 1, both, 1, now);
	for (int i = 0; i < 100; i++)
		run_for(h, &now, 100);
	assert_true(is_down(h, now));
	health_node_set_nodes(h, 1, both, 2, now);
	assert_false(is_down(h, now));
	assert_int_equal(posted, 0);
	/* Now the other node is a witness. */
	for (int i = 0; i < 50; i++)
		run_for(h, &now, 100);
	assert_true(posted > 0);
	health_node_delete(h);
}

static uint32_t count_probe(void *context, uint32_t target)
{
	(void)target;
	return ++*(int *)context;
}

static void ignore_notice(void *context, const struct hf_kv_entry *notice)
{
	(void)context;
	(void)notice;
}

/* Turns come so seldom that the first backends are due again before the last ones had theirs. */
static void an_overloaded_node_checks_backends_in_turn(void **state)
{
	static const struct node_callbacks calls = { count_probe, give_up, ignore_notice, changed };
	static struct hf_pool_member many[1000];
	struct hf_pool_members pool = { &checked, many, .count = 1000 };
	const struct hf_all_members members = { &one_pool, &pool };
	struct hf_ms now = HF_MS(0);
	int probes = 0;
	struct hf_health *h = health_node_new(&calls, &probes, 1, HF_STAMP(100), now);

	(void)state;
	for (int i = 0; i < 1000; i++)
		many[i] = (struct hf_pool_member){ .name = "be", .identity = i + 1 };
	assert_int_equal(hf_health_configure(h, &members, now), 0);
	for (int turn = 1; turn <= 4; turn++) {
		run_for(h, &now, 2000);
		assert_int_equal(probes, 256 * turn);
		for (int i = 0; i < 1000; i++)
			hf_health_on_probe_result(h, i, true, NULL, now);
	}
	for (int i = 0; i < 1000; i++)
		assert_true(hf_health_target(h, i)->check.probe_started.ms);
	health_node_delete(h);
}

static uint32_t start_any_probe(void *context, uint32_t target)
{
	(void)context;
	return target + 1;
}

/* Ticks are always late, and another pool has far more probes due than they can start. */
static void an_overloaded_node_finds_a_dead_backend_in_time(void **state)
{
	static const struct node_callbacks calls = { start_any_probe, give_up, ignore_notice,
						     changed };
	static struct hf_pool_member many[2000], dead = { .name = "dead", .identity = 9999 };
	struct hf_config_pool configs[] = { checked, checked };
	struct hf_pool_members pools[] = { { &configs[0], many, .count = 2000 },
					   { &configs[1], &dead, .count = 1 } };
	const struct hf_config config = { .pools = configs, .pool_count = 2 };
	const struct hf_all_members members = { &config, pools };
	const uint32_t limit = checked.check.fall * checked.check.interval_ms;
	struct hf_ms now = HF_MS(0);
	struct hf_health *h = health_node_new(&calls, NULL, 1, HF_STAMP(100), now);
	const struct hf_health_target *victim;

	(void)state;
	configs[0].name = "commands";
	configs[0].check.command = (char *[]){ "/bin/true" };
	for (int i = 0; i < 2000; i++)
		many[i] = (struct hf_pool_member){ .name = "be", .identity = i + 1 };
	assert_int_equal(hf_health_configure(h, &members, now), 0);
	victim = hf_health_find_target(h, hf_health_key(checked.name, dead.identity));
	while (hf_rise_fall_is_up(&victim->check)) {
		assert_true(now.ms < limit + 200);
		now.ms += 30;
		hf_health_tick(h, now);
	}
	assert_in_range(hf_health_summary(h)->overdue, 1000, 2000);
	health_node_delete(h);
}

static uint32_t refuse_probe(void *context, uint32_t target)
{
	(void)context;
	(void)target;
	return 0;
}

static void checks_of_a_backend_out_of_service_are_not_overdue(void **state)
{
	static const struct node_callbacks calls = { refuse_probe, give_up, ignore_notice,
						     changed };
	struct hf_pool_member two[] = { { .name = "in", .identity = 1 },
					{ .name = "out", .identity = 2, .is_drained = true } };
	struct hf_pool_members pool = { &checked, two, .count = 2 };
	const struct hf_config config = { .pools = (struct hf_config_pool *)&checked,
					  .pool_count = 1 };
	const struct hf_all_members members = { &config, &pool };
	struct hf_ms now = HF_MS(0);
	struct hf_health *h = health_node_new(&calls, NULL, 1, HF_STAMP(100), now);

	(void)state;
	assert_int_equal(hf_health_configure(h, &members, now), 0);
	run_for(h, &now, 10000);
	assert_int_equal(hf_health_summary(h)->overdue, 1);
	health_node_delete(h);
}

static void a_node_that_has_lost_others_looks_for_a_witness(void **state)
{
	static const struct node_callbacks calls = { count_probe, give_up, ignore_notice, changed };
	uint64_t nodes[] = { 1, 2, 3, 4, 5 }, checkers[HF_CHECKERS_MAX], self = 1 + 2 + 3 + 4;
	struct hf_ms now = HF_MS(0);
	int probes = 0;
	struct hf_health *h = health_node_new(&calls, &probes, 1, HF_STAMP(100), now);

	(void)state;
	assert_int_equal(hf_checkers_by_score(nodes, 4, hf_health_key("web", 5), checkers), 3);
	self -= checkers[0] + checkers[1] + checkers[2];
	assert_int_equal(hf_health_configure(h, &all, now), 0);
	health_node_set_nodes(h, self, nodes, 5, now);
	run_for(h, &now, 2000);
	assert_int_equal(probes, 0);
	health_node_set_nodes(h, self, nodes, 4, now);
	run_for(h, &now, 2000);
	assert_int_equal(probes, 1);
	assert_true(is_up_after(h, &now, 5));
	assert_in_range(probes, 1, 2);
	health_node_delete(h);
}

static void post_health(const struct hf_health_kv_buf *n)
{
	assert_int_equal(hf_kv_put(board, &n->entry), HF_KV_PUT_STORED);
}

static void opinions_from_before_a_return_do_not_count(void **state)
{
	const uint64_t key = 7;
	struct hf_verdict joined;
	struct hf_health_kv_buf n;

	(void)state;
	board = hf_kv_store_new(1);
	build_initial(&n, board, key, HF_STAMP(1000));
	post_health(&n);
	assert_true(hf_vote_build(&n, board, key, 2, true, cause_of(""), HF_STAMP(1010), 1));
	post_health(&n);
	assert_true(build_from_votes(&n, key, 3, 1010));
	post_health(&n);
	joined = hf_verdict_read(board, key);
	assert_int_equal(hf_verdict_start_time(&joined).tenths, 1010);
	/* It leaves, and returns after five seconds. */
	build_initial(&n, board, key, HF_STAMP(1100));
	post_health(&n);
	assert_false(build_from_votes(&n, key, 3, 1101));
	assert_true(hf_vote_build(&n, board, key, 2, true, cause_of(""), HF_STAMP(1102), 2));
	post_health(&n);
	assert_true(build_from_votes(&n, key, 3, 1102));
	hf_kv_store_free(board);
	board = NULL;
}

/* After a reload; at its start a node must not take down what serves on the others. */
static void a_pool_that_fails_closed_checks_new_backends_first(void **state)
{
	static const struct node_callbacks calls = { probe, give_up, post, changed };
	static const struct hf_config no_pools;
	const struct hf_all_members nobody = { .config = &no_pools };
	int posted = 0;
	struct hf_health *h = health_node_new(&calls, &posted, 1, HF_STAMP(100), HF_MS(0));

	(void)state;
	checked.fails_closed = true;
	checked.backends = &(struct hf_config_backend){ .name = "be1" };
	checked.backend_count = 1;
	assert_int_equal(hf_health_configure(h, &all, HF_MS(0)), 0);
	assert_false(is_down(h, HF_MS(0)));
	assert_int_equal(hf_health_configure(h, &nobody, HF_MS(0)), 0);
	assert_int_equal(hf_health_configure(h, &all, HF_MS(0)), 0);
	assert_true(is_down(h, HF_MS(0)));
	/* One that is exempt from the check is up, whatever was found before. */
	one_member.is_unchecked = true;
	assert_int_equal(hf_health_configure(h, &all, HF_MS(0)), 0);
	assert_int_equal(hf_health_target_count(h), 0);
	assert_false(is_down(h, HF_MS(0)));
	one_member.is_unchecked = checked.fails_closed = false;
	checked.backend_count = 0;
	health_node_delete(h);
}

/* Otherwise this node would withdraw its VIPs until its plan has followed. */
static void a_verdict_of_others_is_no_failure_of_this_node(void **state)
{
	static const struct node_callbacks calls = { probe, give_up, post, changed };
	int posted = 0;
	struct hf_health *h = health_node_new(&calls, &posted, 1, HF_STAMP(1000), HF_MS(0));
	const struct hf_health_target *t;
	struct hf_health_kv_buf down;

	(void)state;
	assert_int_equal(hf_health_configure(h, &all, HF_MS(0)), 0);
	t = hf_health_target(h, 0);
	build_initial(&down, store_of(h), t->key, HF_STAMP(1000));
	hf_shared_merge(shared_of(h), &down.entry, 1, HF_MS(0));
	assert_false(hf_rise_fall_is_up(&t->check));
	assert_false(hf_health_keeps_failing_here(h, t, HF_MS(0)));
	health_node_delete(h);
}

static void reported_weights_are_rounded(void **state)
{
	static const char *const bad[] = { "",	  "-1",	 "+1",	"1001",	 "1e2", "0x10",	     "nan",
					   "inf", "1,2", "1 2", "1.2.3", ".",	"4294967297" };
	static const struct {
		const char *text;
		uint32_t value;
	} good[] = {
		{ "0", 0 },	{ "0.0", 0 }, { "0.01", 1 },  { "3", 3 },     { "007", 7 },
		{ "12.5", 13 }, { "99", 99 }, { "104", 100 }, { "256", 260 }, { "1000", 1000 }
	};

	(void)state;
	for (size_t i = 0; i < sizeof(bad) / sizeof(bad[0]); i++)
		assert_false(hf_reported_weight_parse(bad[i]).is_known);
	for (size_t i = 0; i < sizeof(good) / sizeof(good[0]); i++) {
		assert_true(hf_reported_weight_parse(good[i].text).is_known);
		assert_int_equal(hf_reported_weight_parse(good[i].text).value, good[i].value);
	}
}

/* Returns the backend's weight after all its answers have had that header for so long. */
static uint32_t weight_after(struct hf_health *h, struct hf_ms *now, const char *text, int seconds)
{
	struct hf_backend_status usable;

	for (int i = 0; i < seconds * 10; i++) {
		run_for(h, now, 100);
		hf_health_on_reported_weight(h, 0, hf_reported_weight_parse(text), *now);
		hf_health_on_probe_result(h, 0, true, NULL, *now);
	}
	hf_health_compute_weights(h, &all, 0, &usable, *now);
	return usable.weight;
}

static void reported_weights_change_seldom(void **state)
{
	static const struct node_callbacks calls = { probe, give_up, post, changed };
	struct hf_ms now = HF_MS(0);
	int posted = 0;
	struct hf_health *h = health_node_new(&calls, &posted, 1, HF_STAMP(100), now);

	(void)state;
	one_member.weight = 100;
	assert_int_equal(hf_health_configure(h, &all, now), 0);
	assert_int_equal(weight_after(h, &now, "50", 2), 100);
	checked.check.reads_weight = true;
	assert_int_equal(weight_after(h, &now, "50", 2), 50);
	assert_int_equal(weight_after(h, &now, "80", 7), 50);
	assert_int_equal(weight_after(h, &now, "80", 4), 80);
	assert_int_equal(weight_after(h, &now, "87", 30), 80);
	assert_int_equal(posted, 2);
	/* The notice is repeated before it expires. */
	assert_int_equal(weight_after(h, &now, "87", 90000), 80);
	assert_int_equal(weight_after(h, &now, "many", 2), 100);
	assert_int_equal(weight_after(h, &now, "30", 12), 30);
	checked.check.reads_weight = false;
	assert_int_equal(weight_after(h, &now, "30", 0), 100);
	health_node_delete(h);
}

static void a_checker_that_fails_leaves_the_weight_to_the_next(void **state)
{
	struct hf_health_kv_buf n;

	(void)state;
	board = hf_kv_store_new(1);
	assert_int_equal(hf_reported_weight_publisher(board, 5, three, 3), three[0]);
	assert_true(hf_vote_build(&n, board, 5, three[0], false, cause_of("no answer"),
				  HF_STAMP(100), 1));
	hf_kv_put(board, &n.entry);
	assert_int_equal(hf_reported_weight_publisher(board, 5, three, 3), three[1]);
	hf_kv_store_free(board);
}

static void fail_for(struct hf_health *h, struct hf_ms *now, const char *cause, int ms)
{
	for (int i = 0; i < ms; i += 100) {
		run_for(h, now, 100);
		hf_health_on_probe_result(h, 0, false, cause_of(cause), *now);
	}
}

static void an_answer_with_a_bad_status_is_a_witness(void **state)
{
	static const struct node_callbacks calls = { probe, give_up, post, changed };
	struct hf_ms now = HF_MS(0);
	int posted = 0;
	struct hf_health *h = health_node_new(&calls, &posted, 1, HF_STAMP(100), now);

	(void)state;
	assert_int_equal(hf_health_configure(h, &all, now), 0);
	fail_for(h, &now, "No route to host", 6000);
	assert_int_equal(posted, 0);
	fail_for(h, &now, "status 503", 6000);
	assert_true(posted > 0);
	health_node_delete(h);
}

/* A node that disagrees for long withdraws the VIPs, if this is the only backend that serves. */
static void a_checker_has_time_to_follow_the_others(void **state)
{
	static const struct node_callbacks calls = { probe, give_up, post, changed };
	static const uint64_t both[] = { 1, 2 };
	const uint64_t key = hf_health_key("web", 5);
	const struct hf_health_target *t;
	struct hf_health_kv_buf n;
	struct hf_ms now = HF_MS(0);
	int posted = 0;
	struct hf_health *h = health_node_new(&calls, &posted, 1, HF_STAMP(100), now);

	(void)state;
	assert_int_equal(hf_health_configure(h, &all, now), 0);
	health_node_set_nodes(h, 1, both, 2, now);
	t = hf_health_target(h, 0);
	while (!posted)
		fail_for(h, &now, "Connection refused", 100);
	assert_in_range(hf_stamp_age(t->result_since, hf_shared_stamp(shared_of(h), now)).tenths, 0,
			1);
	assert_true(
		hf_vote_build(&n, store_of(h), key, 2, false, cause_of(""), t->result_since, 1));
	hf_shared_merge(shared_of(h), &n.entry, 1, now);
	fail_for(h, &now, "Connection refused", 10000);
	assert_true(hf_vote_build(&n, store_of(h), key, 2, true, cause_of(""),
				  hf_shared_stamp(shared_of(h), now), 2));
	hf_shared_merge(shared_of(h), &n.entry, 1, now);
	assert_int_equal(hf_verdict_read(store_of(h), key).incarnation, 1);
	hf_verdict_build(&n, key,
			 &(struct hf_verdict){ 2, .since = hf_shared_stamp(shared_of(h), now) },
			 hf_shared_stamp(shared_of(h), now));
	hf_shared_merge(shared_of(h), &n.entry, 1, now);
	assert_int_equal(t->result_since.tenths, hf_shared_stamp(shared_of(h), now).tenths);
	run_for(h, &now, 1000);
	hf_health_on_probe_result(h, 0, true, NULL, now);
	assert_true(hf_rise_fall_is_up(&t->check));
	health_node_delete(h);
}

static void a_timeout_may_be_longer_than_the_interval(void **state)
{
	const struct hf_rise_fall_rules patient = { 2000, 10000, 3, 2 };
	struct hf_rise_fall check;

	(void)state;
	hf_rise_fall_init(&check, &patient, true, HF_MS(0), 0);
	hf_rise_fall_record_result(&check, &patient, true, HF_MS(3000));
	assert_int_equal(check.next_probe.ms, 3000);
	check.probe_started = check.next_probe;
	hf_rise_fall_record_result(&check, &patient, false, HF_MS(3001));
	assert_int_equal(check.next_probe.ms, 5000);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(checks_count_in_a_row),
		cmocka_unit_test(failures_count_until_a_success),
		cmocka_unit_test(down_within_fall_intervals),
		cmocka_unit_test(checkers_are_spread),
		cmocka_unit_test(a_majority_decides),
		cmocka_unit_test(of_two_both_must_agree_and_one_is_enough_alone),
		cmocka_unit_test(old_opinions_do_not_count),
		cmocka_unit_test(verdicts_merge),
		cmocka_unit_test(verdicts_end_with_the_check),
		cmocka_unit_test(checks_are_timed),
		cmocka_unit_test(only_the_backend_itself_calls_a_local_check_passed),
		cmocka_unit_test(an_overloaded_node_checks_backends_in_turn),
		cmocka_unit_test(an_overloaded_node_finds_a_dead_backend_in_time),
		cmocka_unit_test(checks_of_a_backend_out_of_service_are_not_overdue),
		cmocka_unit_test(probes_outlast_changes),
		cmocka_unit_test(a_node_dissents_once_others_had_their_time),
		cmocka_unit_test(lost_probes_say_nothing),
		cmocka_unit_test(a_backend_that_joins_is_checked_first),
		cmocka_unit_test(what_can_not_be_run_fails),
		cmocka_unit_test(a_node_that_is_cut_off_keeps_its_findings),
		cmocka_unit_test(a_node_that_has_lost_others_looks_for_a_witness),
		cmocka_unit_test(opinions_from_before_a_return_do_not_count),
		cmocka_unit_test(a_pool_that_fails_closed_checks_new_backends_first),
		cmocka_unit_test(a_verdict_of_others_is_no_failure_of_this_node),
		cmocka_unit_test(reported_weights_are_rounded),
		cmocka_unit_test(reported_weights_change_seldom),
		cmocka_unit_test(a_checker_that_fails_leaves_the_weight_to_the_next),
		cmocka_unit_test(an_answer_with_a_bad_status_is_a_witness),
		cmocka_unit_test(a_checker_has_time_to_follow_the_others),
		cmocka_unit_test(a_timeout_may_be_longer_than_the_interval),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
