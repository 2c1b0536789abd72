// SPDX-License-Identifier: BSD-2-Clause
/* A disable, a weight and each drain lie side by side, and end one by one. */
#include <stdio.h>

#include "lbnode/health/core/internal.h"
#include "lib/base/format.h"
#include "tests/health_node.h"
#include "tests/unit/health/cluster.h"
#include "tests/unit/unit.h"

#define POOL "{name: web, backends: [{name: a, address: 10.0.0.1}, {name: b, address: 10.0.0.2}]}"
#define DAY  (86400 * HF_STAMPS_PER_SECOND)

static void set_hold(int node, const char *target, const char *name, enum hf_override_action action)
{
	struct hf_override hold = { .action = HF_OVERRIDE_DRAIN };

	snprintf(hold.hold, sizeof(hold.hold), "%s", name);
	(action ? node_override : node_end_override)(node, target, hold);
}

static void a_hold_leaves_a_weight_and_a_disable_as_they_are(void **state)
{
	(void)state;
	cluster_start(POOL);
	node_override(0, "web/a", (struct hf_override){ HF_OVERRIDE_WEIGHT, .weight = 7 });
	node_override(0, "web/b", (struct hf_override){ .action = HF_OVERRIDE_DISABLE });
	set_hold(1, "web/a", "deploy", HF_OVERRIDE_DRAIN);
	set_hold(1, "web/b", "deploy", HF_OVERRIDE_DRAIN);
	assert_int_equal(node_backend(2, "a")->state, HF_USABLE_DRAINED);
	assert_int_equal(node_backend(2, "b")->state, HF_USABLE_DISABLED);
	set_hold(3, "web/a", "deploy", HF_OVERRIDE_NONE);
	set_hold(3, "web/b", "deploy", HF_OVERRIDE_NONE);
	assert_int_equal(node_backend(2, "a")->weight, 7);
	assert_int_equal(node_backend(2, "b")->state, HF_USABLE_DISABLED);
}

static void each_command_of_a_partition_stays_in_force(void **state)
{
	const struct hf_override disable = { .action = HF_OVERRIDE_DISABLE };

	(void)state;
	cluster_start(POOL);
	is_away[3] = true;
	node_override(0, "web/a", disable);
	cluster_run(100);
	node_override(3, "+/a", (struct hf_override){ HF_OVERRIDE_WEIGHT, .weight = 7 });
	set_hold(3, "web/a", "", HF_OVERRIDE_DRAIN);
	node_return(3);
	assert_int_equal(node_backend(2, "a")->state, HF_USABLE_DISABLED);
	node_end_override(1, "web/a", disable);
	assert_int_equal(node_backend(2, "a")->state, HF_USABLE_DRAINED);
	set_hold(1, "web/a", "", HF_OVERRIDE_NONE);
	cluster_run(100);
	assert_int_equal(node_backend(2, "a")->weight, 7);
}

static void another_author_does_not_shorten_a_drain(void **state)
{
	struct hf_override brief = { HF_OVERRIDE_DRAIN, .author = "bob" };

	(void)state;
	cluster_start(POOL);
	node_override(0, "web/a", (struct hf_override){ HF_OVERRIDE_DRAIN, .author = "alice" });
	brief.expires.tenths =
		hf_shared_stamp(shared_of(node_health(0)), cluster_now()).tenths + 20;
	node_override(1, "web/a", brief);
	cluster_run(5000);
	assert_int_equal(node_backend(2, "a")->state, HF_USABLE_DRAINED);
	assert_string_equal(node_backend(2, "a")->override.author, "alice");
}

static void holds_from_both_sides_of_a_partition_end_one_by_one(void **state)
{
	(void)state;
	cluster_start(POOL);
	is_away[3] = true;
	set_hold(0, "web/a", "deploy", HF_OVERRIDE_DRAIN);
	set_hold(3, "+/a", "backup", HF_OVERRIDE_DRAIN);
	set_hold(3, "web/a", "kernel", HF_OVERRIDE_DRAIN);
	node_return(3);
	set_hold(0, "web/a", "", HF_OVERRIDE_NONE);
	set_hold(1, "web/a", "kernel", HF_OVERRIDE_NONE);
	set_hold(1, "web/a", "deploy", HF_OVERRIDE_NONE);
	assert_int_equal(count_serving_nodes("a"), 0);
	set_hold(1, "+/a", "backup", HF_OVERRIDE_NONE);
	cluster_run(100);
	assert_int_equal(count_serving_nodes("a"), NODES);
}

static void a_repeated_hold_gives_flows_no_more_time(void **state)
{
	int64_t left;

	(void)state;
	cluster_start(POOL);
	set_hold(0, "web/a", "deploy", HF_OVERRIDE_DRAIN);
	cluster_run(5000);
	left = node_backend(0, "a")->drain_left.ms;
	set_hold(0, "web/a", "deploy", HF_OVERRIDE_DRAIN);
	assert_int_equal(node_backend(0, "a")->drain_left.ms, left);
}

static void a_hold_with_a_time_ends_by_itself(void **state)
{
	struct hf_override hold = { HF_OVERRIDE_DRAIN, .hold = "deploy" };

	(void)state;
	cluster_start(POOL);
	hold.expires.tenths = hf_shared_stamp(shared_of(node_health(0)), cluster_now()).tenths + 20;
	node_override(0, "node:lb2", hold);
	assert_string_equal(hf_health_find_node_drain(node_health(1), "lb2")->hold, "deploy");
	assert_null(hf_health_find_node_drain(node_health(1), "lb"));
	cluster_run(3500);
	assert_null(hf_health_find_node_drain(node_health(1), "lb2"));
}

/* Returns how many notices are left, a month after so many holds have ended. */
static uint32_t count_tombstones(uint32_t holds)
{
	struct hf_ms now;
	uint32_t count;

	cluster_start(POOL);
	is_away[0] = true;
	for (uint32_t i = 0; i < holds; i++)
		set_hold(0, "web/a", HF_FORMAT("build-%u", i), HF_OVERRIDE_NONE);
	now = cluster_now();
	for (int day = 0; day < 30; day++, now.ms += DAY * 100LL)
		hf_health_tick(node_health(0), now);
	count = hf_kv_count(store_of(node_health(0)));
	cluster_stop(NULL);
	return count;
}

static void only_a_great_many_ended_holds_are_forgotten(void **state)
{
	(void)state;
	assert_int_equal(count_tombstones(100), 100);
	assert_int_equal(count_tombstones(5000), 0);
}

/* An autoscaler drains each server before it removes it. */
static void only_overrides_of_servers_that_no_node_has_are_forgotten(void **state)
{
	struct hf_ms now;

	(void)state;
	cluster_start(POOL);
	is_away[0] = true;
	set_hold(0, "web/a", "repair", HF_OVERRIDE_DRAIN);
	set_hold(0, "+/b", "repair", HF_OVERRIDE_DRAIN);
	for (uint32_t i = 0; i < 5000; i++)
		node_override(0, HF_FORMAT("web/i-%u", i),
			      (struct hf_override){ .action = 1 + i % 3, .weight = 1 });
	now = cluster_now();
	for (int day = 0; day < 12; day++, now.ms += DAY * 100LL)
		hf_health_tick(node_health(0), now);
	assert_int_equal(hf_kv_count(store_of(node_health(0))), 2);
	assert_int_equal(override_of(node_health(0), "web", "a").action, HF_OVERRIDE_DRAIN);
	assert_int_equal(override_of(node_health(0), "web", "b").action, HF_OVERRIDE_DRAIN);
}

/* Another node, which lacks the backend, has begun to forget its drain. */
static void a_node_that_has_the_backend_objects(void **state)
{
	struct hf_override_parts parts;
	struct hf_override drain;
	struct hf_ms now;

	(void)state;
	cluster_start(POOL);
	is_away[0] = true;
	set_hold(0, "web/a", "repair", HF_OVERRIDE_DRAIN);
	drain = override_of(node_health(0), "web", "a");
	hf_override_read_parts(store_of(node_health(0)), &drain, &parts);
	parts.decision.forget_at.tenths = 1;
	now = cluster_now();
	hf_overrides_publish(node_health(0), &parts,
			     hf_override_find_entry(store_of(node_health(0)), &drain), 7, now);
	assert_int_equal(override_of(node_health(0), "web", "a").forget_at.tenths, 1);
	for (int day = 0; day < 2; day++, now.ms += DAY * 100LL)
		hf_health_tick(node_health(0), now);
	drain = override_of(node_health(0), "web", "a");
	assert_int_equal(drain.action, HF_OVERRIDE_DRAIN);
	assert_int_equal(drain.forget_at.tenths, 0);
}

#define TEST(name) cmocka_unit_test_teardown(name, cluster_stop)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(a_hold_leaves_a_weight_and_a_disable_as_they_are),
		TEST(each_command_of_a_partition_stays_in_force),
		TEST(another_author_does_not_shorten_a_drain),
		TEST(only_overrides_of_servers_that_no_node_has_are_forgotten),
		TEST(a_node_that_has_the_backend_objects),
		TEST(holds_from_both_sides_of_a_partition_end_one_by_one),
		TEST(a_repeated_hold_gives_flows_no_more_time),
		TEST(a_hold_with_a_time_ends_by_itself),
		TEST(only_a_great_many_ended_holds_are_forgotten),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
