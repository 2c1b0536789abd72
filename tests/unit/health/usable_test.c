// SPDX-License-Identifier: BSD-2-Clause
/* What weights follow from verdicts and overrides. */
#include <stdio.h>
#include <string.h>
#include <sys/param.h>

#include "lbnode/health/core/weights.h"
#include "lbnode/migration/core/cause_texts.h"
#include "lib/cluster/record.h"
#include "tests/unit/unit.h"

static struct hf_config_pool pool;
static struct hf_pool_member ten[10];
static const struct hf_pool_members members = { &pool, ten, .count = 10 };
static struct hf_backend_status usable[10];

static void all_up(void)
{
	memset(usable, 0, sizeof(usable));
	for (int i = 0; i < 10; i++)
		ten[i] = (struct hf_pool_member){ .weight = 100 };
	pool = (struct hf_config_pool){ .panic_threshold = 50, .min_backends = 1 };
}

static void down(int i, uint32_t since)
{
	usable[i].verdict = (struct hf_verdict){ .incarnation = 1, .since = HF_STAMP(since) };
}

static uint32_t serving(void)
{
	uint32_t count = 0;

	for (int i = 0; i < 10; i++)
		count += usable[i].weight > 0;
	return count;
}

static enum hf_pool_state weigh(uint32_t stamp)
{
	struct hf_stamp again = HF_STAMP(UINT32_MAX);

	return hf_pool_compute_weights(usable, &members, 0, HF_STAMP(stamp), &again);
}

static void the_dead_do_not_serve(void **state)
{
	(void)state;
	all_up();
	assert_int_equal(weigh(1000), HF_POOL_NORMAL);
	assert_int_equal(serving(), 10);
	down(3, 1000);
	down(4, 1001);
	assert_int_equal(weigh(2000), HF_POOL_NORMAL);
	assert_int_equal(serving(), 8);
	assert_int_equal(usable[3].state, HF_USABLE_DOWN);
}

static void a_drained_one_has_stopped_if_its_check_gets_no_answer(void **state)
{
	(void)state;
	all_up();
	usable[3].override.action = HF_OVERRIDE_DRAIN;
	weigh(1000);
	assert_false(usable[3].has_stopped);
	down(3, 1000);
	usable[3].verdict.cause = hf_migration_parse_cause("status 503");
	weigh(2000);
	assert_false(usable[3].has_stopped);
	usable[3].verdict.cause = hf_migration_parse_cause("Connection refused");
	weigh(2000);
	assert_true(usable[3].has_stopped);
	for (int i = 0; i < 10; i++)
		down(i, 1000);
	weigh(2000);
	assert_false(usable[3].has_stopped);
}

static void failing_open_prefers_the_min_evidence(void **state)
{
	static const char *const causes[] = { "status 404", "Connection refused",
					      "no answer within 1000 ms" };

	(void)state;
	all_up();
	pool.check.tests_no_service = true;
	for (int best = 0; best < 3; best++) {
		for (int i = 0; i < 10; i++) {
			down(i, 1000);
			usable[i].verdict.cause =
				hf_migration_parse_cause(causes[MAX(i % 3, best)]);
		}
		assert_int_equal(weigh(2000), HF_POOL_FAIL_OPEN);
		for (int i = 0; i < 10; i++)
			assert_int_equal(usable[i].weight > 0, i % 3 <= best);
	}
}

static void all_dead_fail_open(void **state)
{
	(void)state;
	all_up();
	for (int i = 0; i < 10; i++)
		down(i, 1000 + 500 * i);
	assert_int_equal(weigh(9000), HF_POOL_FAIL_OPEN);
	assert_int_equal(serving(), 10);
	/* One that refuses connections can't serve, and others may. */
	usable[9].verdict.cause = hf_migration_parse_cause("Connection refused");
	assert_int_equal(weigh(9000), HF_POOL_FAIL_OPEN);
	assert_int_equal(serving(), 9);
	usable[9].verdict.cause = hf_migration_parse_cause("");
	/* Those that an operator has taken out stay out. */
	usable[0].override.action = HF_OVERRIDE_DRAIN;
	usable[1].override.action = HF_OVERRIDE_DISABLE;
	assert_int_equal(weigh(9000), HF_POOL_FAIL_OPEN);
	assert_int_equal(serving(), 8);
	/* One that lives is enough. */
	usable[2].verdict.incarnation = 2;
	assert_int_equal(weigh(9000), HF_POOL_NORMAL);
	assert_int_equal(serving(), 1);
}

static void workers_without_kube_proxy_are_better_than_dead_ones(void **state)
{
	(void)state;
	all_up();
	for (int i = 0; i < 10; i++) {
		down(i, 1000);
		usable[i].verdict.cause = hf_migration_parse_cause(
			i ? "its kube-proxy is no longer healthy" : "no answer");
	}
	assert_int_equal(weigh(9000), HF_POOL_FAIL_OPEN);
	assert_int_equal(serving(), 9);
	assert_int_equal(usable[0].weight, 0);
}

/* A node that is cut off finds all backends dead. The cluster had agreed on two of them before. */
static void those_that_the_cluster_found_dead_stay_out(void **state)
{
	(void)state;
	all_up();
	for (int i = 0; i < 10; i++) {
		down(i, 1000);
		usable[i].is_local_verdict = i > 1;
	}
	assert_int_equal(weigh(9000), HF_POOL_FAIL_OPEN);
	assert_int_equal(serving(), 8);
	assert_int_equal(usable[0].weight + usable[1].weight, 0);
}

static void half_of_those_that_may_serve_can_be_lost(void **state)
{
	(void)state;
	all_up();
	for (int i = 0; i < 3; i++)
		down(i, 1000 + 500 * i);
	usable[8].override.action = HF_OVERRIDE_DRAIN;
	usable[9].override.action = HF_OVERRIDE_DISABLE;
	weigh(9000);
	assert_true(hf_pool_can_lose(usable, 10, 1));
	assert_false(hf_pool_can_lose(usable, 10, 2));
}

static void many_at_once_panic(void **state)
{
	(void)state;
	all_up();
	for (int i = 0; i < 5; i++)
		down(i, 1000 + i);
	assert_int_equal(weigh(2000), HF_POOL_NORMAL);
	down(5, 1000 + HF_PANIC_WINDOW);
	assert_int_equal(weigh(2000), HF_POOL_PANIC);
	assert_int_equal(serving(), 10);
	/* Whoever connects there gets an error, and elsewhere an answer. */
	usable[5].verdict.cause = hf_migration_parse_cause("Connection refused");
	assert_int_equal(weigh(2000), HF_POOL_PANIC);
	assert_int_equal(serving(), 9);
	/* As many, but one after the other. */
	for (int i = 0; i < 6; i++)
		down(i, 1000 + i * HF_PANIC_WINDOW);
	assert_int_equal(weigh(2000), HF_POOL_NORMAL);
	assert_int_equal(serving(), 4);
	pool.panic_threshold = 100;
	for (int i = 0; i < 9; i++)
		down(i, 1000);
	assert_int_equal(weigh(2000), HF_POOL_NORMAL);
	pool.panic_threshold = 50;
}

static void slow_starts(void **state)
{
	struct hf_stamp again = HF_STAMP(UINT32_MAX);

	(void)state;
	all_up();
	pool.slow_start_ms = 30000;
	usable[0].verdict = (struct hf_verdict){ .incarnation = 2, .since = HF_STAMP(1000) };
	hf_pool_compute_weights(usable, &members, 0, HF_STAMP(1000), &again);
	assert_int_equal(usable[0].weight, 10);
	assert_int_equal(usable[0].state, HF_USABLE_STARTING);
	assert_int_equal(usable[1].weight, 100);
	assert_int_equal(again.tenths, 1030);
	hf_pool_compute_weights(usable, &members, 0, HF_STAMP(1151), &again);
	assert_int_equal(usable[0].weight, 60);
	again.tenths = UINT32_MAX;
	hf_pool_compute_weights(usable, &members, 0, HF_STAMP(1300), &again);
	assert_int_equal(usable[0].weight, 100);
	assert_int_equal(usable[0].state, HF_USABLE_UP);
	assert_int_equal(again.tenths, UINT32_MAX);
	/* A clock that was set back, or another's that is ahead. */
	hf_pool_compute_weights(usable, &members, 0, HF_STAMP(900), &again);
	assert_int_equal(usable[0].weight, 10);
}

/* From the time when the operator said so, whenever this node learns of it. */
static void drains_end_at_the_same_time_everywhere(void **state)
{
	const int64_t now = HF_STAMP_EPOCH * 1000LL + 1000 * 100;
	struct hf_stamp again = HF_STAMP(UINT32_MAX);

	(void)state;
	all_up();
	usable[0].override = (struct hf_override){ HF_OVERRIDE_DRAIN, .set_at = now - 2000 };
	usable[1].override = (struct hf_override){ HF_OVERRIDE_DRAIN, .set_at = now - 6000 };
	usable[2].override = (struct hf_override){ HF_OVERRIDE_DISABLE, .set_at = now };
	hf_pool_compute_weights(usable, &members, 5000, HF_STAMP(1000), &again);
	assert_int_equal(usable[0].drain_left.ms, 3000);
	assert_int_equal(usable[1].drain_left.ms, 0);
	assert_int_equal(usable[2].drain_left.ms, 0);
	assert_true(hf_backend_is_out_of_service(&usable[0]) &&
		    hf_backend_is_out_of_service(&usable[2]));
	assert_false(hf_backend_is_out_of_service(&usable[3]));
}

static void a_pool_that_fails_closed_uses_none(void **state)
{
	(void)state;
	all_up();
	pool.fails_closed = true;
	for (int i = 0; i < 10; i++)
		down(i, 1000);
	assert_int_equal(weigh(2000), HF_POOL_NORMAL);
	assert_int_equal(serving(), 0);
}

static void only_a_failed_check_resets_connections(void **state)
{
	(void)state;
	all_up();
	for (int i = 0; i < 5; i++)
		down(i, 1000 + 500 * i);
	weigh(9000);
	assert_false(usable[0].resets_connections);
	pool.on_down = HF_CONFIG_ON_DOWN_RESET;
	usable[1].override.action = usable[5].override.action = HF_OVERRIDE_DRAIN;
	usable[2].is_local_verdict = true;
	usable[3].verdict.since.tenths = 0; /* it has joined */
	usable[4].verdict.cause = hf_migration_parse_cause("can't run /missing");
	weigh(9000);
	for (int i = 0; i < 10; i++)
		assert_int_equal(usable[i].resets_connections, i < 2);
	assert_true(hf_pool_has_failed_over(usable, 3));
	assert_false(hf_pool_has_failed_over(usable, 4));
	assert_false(hf_pool_has_failed_over(usable + 2, 1));
	/* Backends that serve because the pool fails open keep theirs. */
	memset(usable, 0, sizeof(usable));
	for (int i = 0; i < 10; i++)
		down(i, 1000);
	assert_int_equal(weigh(9000), HF_POOL_FAIL_OPEN);
	assert_false(usable[0].resets_connections);
}

static void backups_serve_while_too_few_others_do(void **state)
{
	(void)state;
	all_up();
	pool.min_backends = 2;
	for (int i = 3; i < 10; i++)
		ten[i].is_backup = true;
	down(0, 1000);
	down(9, 1000);
	weigh(2000);
	assert_int_equal(serving(), 2);
	assert_int_equal(usable[3].state, HF_USABLE_UP);
	assert_false(hf_backend_is_unused(&usable[3]));
	usable[1].override.action = HF_OVERRIDE_DRAIN;
	assert_int_equal(weigh(2000), HF_POOL_NORMAL);
	assert_int_equal(serving(), 1 + 6);
	/* Neither panic nor fail open while a backup is up. */
	down(2, 1000);
	assert_int_equal(weigh(2000), HF_POOL_NORMAL);
	assert_int_equal(serving(), 6);
	for (int i = 3; i < 10; i++)
		down(i, 1000);
	assert_int_equal(weigh(2000), HF_POOL_FAIL_OPEN);
	assert_int_equal(serving(), 2);
	assert_true(usable[0].weight && usable[2].weight);
}

static void backups_that_fail_cause_no_panic(void **state)
{
	(void)state;
	all_up();
	down(0, 500);
	for (int i = 3; i < 10; i++) {
		ten[i].is_backup = true;
		down(i, 1000);
	}
	assert_int_equal(weigh(2000), HF_POOL_NORMAL);
	assert_int_equal(serving(), 2);
}

static void report_weight(int i, uint32_t weight)
{
	usable[i].reported = (struct hf_reported_weight){ true, weight };
}

static void reported_weights_count_less_than_overrides_and_verdicts(void **state)
{
	(void)state;
	all_up();
	report_weight(0, 2);
	report_weight(1, 6);
	report_weight(2, 0);
	report_weight(3, 1000);
	down(3, 1000);
	report_weight(4, 0);
	usable[4].override = (struct hf_override){ HF_OVERRIDE_WEIGHT, .weight = 7 };
	ten[6].weight = 50;
	ten[7].weight = 1;
	weigh(2000);
	for (int i = 0; i < 8; i++)
		assert_int_equal(usable[i].weight, ((uint32_t[]){ 2, 6, 0, 0, 7, 4, 2, 1 })[i]);
	assert_false(hf_backend_is_unused(&usable[2]));
}

static void a_pool_serves_although_all_report_0(void **state)
{
	(void)state;
	all_up();
	for (int i = 0; i < 10; i++)
		report_weight(i, 0);
	weigh(2000);
	assert_int_equal(serving(), 10);
	/* Unless a backup can take over. */
	ten[9].is_backup = true;
	report_weight(9, 5);
	weigh(2000);
	assert_int_equal(serving(), 1);
	assert_int_equal(usable[9].weight, 5);
	for (int i = 0; i < 10; i++)
		down(i, 1000);
	assert_int_equal(weigh(2000), HF_POOL_FAIL_OPEN);
	assert_int_equal(serving(), 9);
}

static void fail_with(int i, const char *cause)
{
	down(i, 1000);
	usable[i].verdict.cause = hf_migration_parse_cause(cause);
	weigh(2000);
}

static void only_a_server_that_answers_has_another_role(void **state)
{
	(void)state;
	all_up();
	fail_with(0, "status 503");
	assert_false(usable[0].has_other_role);
	pool.role = HF_CONFIG_ROLE_REPLICA;
	fail_with(1, "Connection refused");
	fail_with(2, "no answer within 1000 ms");
	assert_true(usable[0].has_other_role);
	assert_false(usable[1].has_other_role || usable[2].has_other_role);
	fail_with(3, "status 503");
	assert_false(usable[0].has_other_role || usable[3].has_other_role);
	pool.role = HF_CONFIG_ROLE_PRIMARY;
	weigh(2000);
	assert_true(usable[0].has_other_role && usable[3].has_other_role);
}

static void a_node_that_was_deaf_does_not_refuse_the_primarys_clients(void **state)
{
	(void)state;
	for (int has_one_active = 0; has_one_active < 2; has_one_active++) {
		all_up();
		pool.fails_closed = true;
		pool.has_one_active = has_one_active;
		for (int i = 0; i < 10; i++)
			down(i, 1000);
		usable[3].is_local_verdict = usable[3].verdict.is_tentative = true;
		weigh(2000);
		assert_int_equal(serving(), 1);
		assert_int_equal(usable[3].weight, 100);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_node_that_was_deaf_does_not_refuse_the_primarys_clients),
		cmocka_unit_test(only_a_server_that_answers_has_another_role),
		cmocka_unit_test(the_dead_do_not_serve),
		cmocka_unit_test(a_drained_one_has_stopped_if_its_check_gets_no_answer),
		cmocka_unit_test(all_dead_fail_open),
		cmocka_unit_test(failing_open_prefers_the_min_evidence),
		cmocka_unit_test(workers_without_kube_proxy_are_better_than_dead_ones),
		cmocka_unit_test(those_that_the_cluster_found_dead_stay_out),
		cmocka_unit_test(half_of_those_that_may_serve_can_be_lost),
		cmocka_unit_test(many_at_once_panic),
		cmocka_unit_test(slow_starts),
		cmocka_unit_test(drains_end_at_the_same_time_everywhere),
		cmocka_unit_test(a_pool_that_fails_closed_uses_none),
		cmocka_unit_test(only_a_failed_check_resets_connections),
		cmocka_unit_test(backups_serve_while_too_few_others_do),
		cmocka_unit_test(backups_that_fail_cause_no_panic),
		cmocka_unit_test(reported_weights_count_less_than_overrides_and_verdicts),
		cmocka_unit_test(a_pool_serves_although_all_report_0),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
