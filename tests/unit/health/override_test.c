// SPDX-License-Identifier: BSD-2-Clause
/* Overrides: which one counts, and how they end. */
#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "lbnode/health/core/health.h"
#include "tests/health_node.h"
#include "tests/unit/unit.h"

#define SECOND HF_STAMPS_PER_SECOND
#define HOUR   (3600 * SECOND)
#define DAY    (24 * HOUR)
#define START  (100 * DAY)

static struct hf_health *a, *b;
static struct hf_ms now;
static uint32_t posts;

static void count_post(void *context, const struct hf_kv_entry *notice)
{
	(void)context;
	(void)notice;
	posts++;
}

static void ignore(void *context)
{
	(void)context;
}

static struct hf_health *start_node(uint32_t clock)
{
	static const struct node_callbacks output = { .publish = count_post, .on_change = ignore };
	struct hf_health *h = health_node_new(&output, NULL, 1, HF_STAMP(clock), now);

	hf_shared_set_clock(shared_of(h), HF_STAMP(clock), now);
	return h;
}

static int begin(void **state)
{
	(void)state;
	now.ms = posts = 0;
	a = start_node(START);
	b = start_node(START);
	return 0;
}

static int end(void **state)
{
	(void)state;
	health_node_delete(a);
	health_node_delete(b);
	return 0;
}

static void pass(uint32_t seconds)
{
	for (uint32_t i = 0; i < seconds; i++) {
		now.ms += 1000;
		hf_health_tick(a, now);
		hf_health_tick(b, now);
	}
}

static void leap(struct hf_health *h, int32_t by)
{
	hf_shared_set_clock(shared_of(h), HF_STAMP(hf_shared_stamp(shared_of(h), now).tenths + by),
			    now);
}

static void tell(const struct hf_health *from, struct hf_health *to)
{
	const struct hf_kv_entry *n;

	for (uint64_t cursor = 0; (n = hf_kv_next(store_of(from), &cursor));)
		hf_shared_merge(shared_of(to), n, 1, now);
}

static void gossip(void)
{
	tell(a, b);
	tell(b, a);
	tell(a, b);
	assert_int_equal(hf_kv_digest(store_of(a)), hf_kv_digest(store_of(b)));
}

static void set(struct hf_health *h, const char *target, struct hf_override o, uint32_t seconds)
{
	snprintf(o.target, sizeof(o.target), "%s", target);
	o.expires.tenths =
		seconds ? hf_shared_stamp(shared_of(h), now).tenths + seconds * SECOND : 0;
	assert_int_equal(hf_health_set_override(h, &o, now), 0);
}

static void unset(struct hf_health *h, const char *target, struct hf_override o)
{
	snprintf(o.target, sizeof(o.target), "%s", target);
	assert_int_equal(hf_health_end_override(h, &o, now), 0);
}

static const struct hf_override drain = { .action = HF_OVERRIDE_DRAIN },
				disable = { .action = HF_OVERRIDE_DISABLE },
				weight = { HF_OVERRIDE_WEIGHT, 7, .author = "ann" },
				automatic = { HF_OVERRIDE_DRAIN, .is_automatic = true };

static enum hf_override_action action_in(const struct hf_health *h, const char *pool)
{
	return override_of(h, pool, "be1").action;
}

static void assert_both_have(enum hf_override_action action)
{
	gossip();
	assert_int_equal(action_in(a, "web"), action);
}

static void the_later_one_counts_whatever_the_clock_says(void **state)
{
	(void)state;
	leap(a, 3 * DAY);
	set(a, "web/be1", weight, 0);
	assert_both_have(HF_OVERRIDE_WEIGHT);
	assert_string_equal(override_of(b, "web", "be1").author, "ann");
	set(b, "+/be1", (struct hf_override){ HF_OVERRIDE_WEIGHT, .weight = 9 }, 0);
	gossip();
	assert_int_equal(override_of(a, "web", "be1").weight, 9);
	unset(b, "+/be1", weight);
	set(b, "+/be1", drain, 0);
	assert_both_have(HF_OVERRIDE_DRAIN);
	assert_int_equal(action_in(a, "dns"), HF_OVERRIDE_DRAIN);
	unset(b, "+/be1", drain);
	assert_both_have(HF_OVERRIDE_WEIGHT); /* that of one pool alone was not taken back */
	assert_int_equal(action_in(a, "dns"), HF_OVERRIDE_NONE);
	assert_int_equal(
		hf_health_summary(a)->conflict.count + hf_health_summary(b)->conflict.count, 0);
}

static void a_reason_may_be_in_any_language(void **state)
{
	const struct hf_override o = { HF_OVERRIDE_DRAIN, .author = "保守", .reason = "für März" };

	(void)state;
	set(a, "web/be1", o, 0);
	assert_both_have(HF_OVERRIDE_DRAIN);
	assert_string_equal(override_of(b, "web", "be1").author, o.author);
	assert_string_equal(override_of(b, "web", "be1").reason, o.reason);
}

static void the_longest_texts_fit_beside_an_automatic_drain(void **state)
{
	struct hf_override o = disable, with_node = automatic;

	(void)state;
	snprintf(o.author, sizeof(o.author), "ä%0*d", HF_OVERRIDE_TEXT_MAX - 2, 0);
	snprintf(o.reason, sizeof(o.reason), "ö%0*d", HF_OVERRIDE_TEXT_MAX - 2, 0);
	snprintf(with_node.author, sizeof(with_node.author), "%063d", 0);
	snprintf(with_node.reason, sizeof(with_node.reason), HF_DRAIN_WITH_NODE);
	o.server = with_node.server = 1;
	set(a, "web/be1", o, 60);
	set(a, "web/be1", with_node, 60);
	assert_both_have(HF_OVERRIDE_DISABLE);
	unset(b, "web/be1", with_node);
	assert_both_have(HF_OVERRIDE_DISABLE);
	assert_string_equal(override_of(a, "web", "be1").reason, o.reason);
}

static void one_that_expires_leaves_a_tombstone(void **state)
{
	(void)state;
	set(a, "web/be1", weight, 0);
	gossip();
	set(a, "web/be1", weight, 5);
	pass(6);
	leap(a, 400 * DAY);
	pass(2);
	assert_both_have(HF_OVERRIDE_NONE);
	leap(a, -403 * DAY);
	assert_both_have(HF_OVERRIDE_NONE);
}

static void an_automatic_drain_only_hides_a_decision(void **state)
{
	(void)state;
	set(a, "web/be1", weight, 0);
	gossip();
	set(b, "web/be1", automatic, 60);
	assert_both_have(HF_OVERRIDE_DRAIN);
	pass(61);
	assert_both_have(HF_OVERRIDE_WEIGHT);
	set(a, "web/be1", disable, 0);
	pass(1);
	set(b, "web/be1", automatic, 0); /* it has not heard of that */
	assert_both_have(HF_OVERRIDE_DISABLE);
	unset(a, "web/be1", disable);
	assert_both_have(HF_OVERRIDE_DRAIN);
}

static void one_keeps_its_age_when_the_clock_jumps(void **state)
{
	static const int32_t leaps[] = { 3 * DAY, -6 * DAY, 3 * DAY };

	(void)state;
	set(a, "web/be1", drain, 100);
	for (int i = 0; i < 3; i++) {
		pass(32);
		leap(a, leaps[i]);
		tell(a, b);
		tell(b, a);
		leap(b, leaps[i]);
		pass(1);
		assert_both_have(HF_OVERRIDE_DRAIN);
	}
	pass(2);
	assert_both_have(HF_OVERRIDE_NONE);
}

static void a_start_with_a_wrong_clock_ends_none(void **state)
{
	(void)state;
	set(a, "web/be1", drain, 3600);
	health_node_delete(b);
	b = start_node(START + 3 * DAY);
	hf_shared_restore(shared_of(b), hf_kv_next(store_of(a), &(uint64_t){ 0 }), NULL, now);
	pass(60);
	assert_int_equal(action_in(b, "web"), HF_OVERRIDE_NONE);
	leap(b, -3 * DAY);
	assert_int_equal(action_in(b, "web"), HF_OVERRIDE_DRAIN);
}

static void one_that_has_lost_is_reported(void **state)
{
	(void)state;
	set(a, "web/be1", drain, 0);
	pass(1);
	unset(b, "web/be1", drain);
	assert_both_have(HF_OVERRIDE_NONE);
	assert_int_equal(hf_health_summary(a)->conflict.lost.action, HF_OVERRIDE_DRAIN);
	assert_int_equal(hf_health_summary(b)->conflict.count, 0);
}

/* Who drains a backend must not be told that it is drained if no node will hear of it. */
static void none_is_lost_on_a_full_board(void **state)
{
	struct hf_override o = drain;
	uint8_t key[5] = { HF_KV_DRAIN_OVERRIDE };
	const struct hf_kv_entry filler = { key, .key_length = sizeof(key),
					    .author = hf_shared_self_id(shared_of(a)) };

	(void)state;
	for (uint32_t i = 1; hf_shared_put(shared_of(a), &filler) == HF_KV_PUT_STORED; i++)
		memcpy(key + 1, &i, sizeof(i));
	snprintf(o.target, sizeof(o.target), "web/be1");
	assert_int_equal(hf_health_set_override(a, &o, now), -ENOSPC);
	assert_int_equal(posts, 0);
}

static void bad_ones_are_refused(void **state)
{
	static const char *const targets[] = { "",	   "web",	"web/",	 "/be1",
					       "we b/be1", "web/be1/x", "*/be1", "web/b\"e" };
	struct hf_kv_entry garbage = { (const uint8_t *)"wweb/be1", (const uint8_t *)"\x08\xff", 8,
				       .body_length = 2 };
	struct hf_override o = drain;

	(void)state;
	for (size_t i = 0; i < sizeof(targets) / sizeof(targets[0]); i++) {
		snprintf(o.target, sizeof(o.target), "%s", targets[i]);
		assert_int_equal(hf_health_set_override(a, &o, now), -EINVAL);
	}
	o = (struct hf_override){ HF_OVERRIDE_WEIGHT, .target = "web/be1" };
	assert_int_equal(hf_health_set_override(a, &o, now), -EINVAL);
	assert_false(hf_override_decode(&garbage, &o));
	garbage.body_length = 0;
	assert_true(hf_override_decode(&garbage, &o));
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, begin, end)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(the_later_one_counts_whatever_the_clock_says),
		TEST(a_reason_may_be_in_any_language),
		TEST(the_longest_texts_fit_beside_an_automatic_drain),
		TEST(one_that_expires_leaves_a_tombstone),
		TEST(an_automatic_drain_only_hides_a_decision),
		TEST(one_keeps_its_age_when_the_clock_jumps),
		TEST(a_start_with_a_wrong_clock_ends_none),
		TEST(one_that_has_lost_is_reported),
		TEST(none_is_lost_on_a_full_board),
		TEST(bad_ones_are_refused),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
