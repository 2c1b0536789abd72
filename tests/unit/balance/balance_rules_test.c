// SPDX-License-Identifier: BSD-2-Clause
/* The controller's rules on a pool without noise, one case for each. sim_balance has the noise. */
#include <math.h>

#include "lbnode/balance/core/controller.h"
#include "tests/unit/unit.h"

#define SERVERS	 3
#define ATTEMPTS 400 /* of a server with its configured share, in HF_LOAD_YOUNG_S */
#define QUEUE	 100 /* of an overloaded one */
#define LIFE_S	 200 /* of lasting connections */

static struct hf_balance_pool *pool;
static struct server {
	/* The use of its processors and of its workers at its configured share. */
	double cpu, workers;
	double connections, limit; /* that last, or that are idle beside its requests */
	bool is_silent, has_job, hides_failures;
} server[SERVERS];
static double population; /* of lasting connections; 0: they are short */

static void start(enum hf_config_balance metric, double first, double others)
{
	hf_balance_pool_delete(pool);
	pool = hf_balance_pool_new(SERVERS);
	pool->metric = metric;
	population = 0;
	for (int i = 0; i < SERVERS; i++) {
		pool->members[i] =
			(struct hf_balance_member){ i + 1, 100, .factor = HF_FACTOR_ONE };
		server[i] = (struct server){ i ? others : first, .limit = INFINITY };
	}
}

static int stop(void **state)
{
	(void)state;
	hf_balance_pool_delete(pool);
	pool = NULL;
	return 0;
}

/* Returns a server's share of the clients, as a multiple of its configured one. */
static double share(int i)
{
	double scaled = 0;

	HF_EACH_MEMBER (m, pool)
		scaled += m->role == HF_BALANCE_SERVES ? hf_balance_factor(m) : 0;
	return pool->members[i].role == HF_BALANCE_SERVES
		       ? hf_balance_factor(&pool->members[i]) * SERVERS / scaled
		       : 0;
}

static struct hf_load_sample serve_requests(const struct server *s, double part)
{
	const double use = fmax(s->cpu, s->workers) * part, attempts = ATTEMPTS * part;
	const uint64_t open = lround(2 * part) + (use > 1 ? QUEUE : 0);

	return (struct hf_load_sample){ s->has_job ? 1 : s->cpu * part / fmax(use, 1),
					open + lround(s->connections), open, lround(attempts),
					.timeouts = use > 1 && !s->hides_failures
							    ? lround(attempts * (1 - 1 / use))
							    : 0 };
}

static struct hf_load_sample serve_lasting(struct server *s, double part)
{
	const double arrived = population / SERVERS / LIFE_S * part;
	const double staying = s->connections * (1 - 1.0 / LIFE_S);

	s->connections = fmin(staying + arrived, s->limit);
	return (struct hf_load_sample){
		s->has_job ? 1 : fmin(s->cpu * s->connections * SERVERS / population, 1),
		lround(s->connections), lround(HF_LOAD_YOUNG_S * (s->connections - staying)),
		.attempts = lround(HF_LOAD_YOUNG_S * arrived)
	};
}

/* Returns how often the factors have changed. */
static int run(int seconds)
{
	int changes = 0;

	while (seconds--) {
		bool has_changed = false;

		for (int i = 0; i < SERVERS; i++) {
			const struct hf_load_sample sample =
				population ? serve_lasting(&server[i], share(i))
					   : serve_requests(&server[i], share(i));

			if (!server[i].is_silent)
				hf_balance_add_sample(&pool->members[i], &sample);
		}
		hf_balance_tick(pool);
		HF_EACH_MEMBER (m, pool) {
			has_changed |= m->factor != m->next_factor;
			m->factor = m->next_factor;
		}
		changes += has_changed;
	}
	return changes;
}

static void expect_configured_weights(void)
{
	HF_EACH_MEMBER (m, pool)
		assert_int_equal(m->factor, HF_FACTOR_ONE);
}

static void start_relief(enum hf_config_balance metric)
{
	start(metric, 1.87, 0.62);
	run(30);
	assert_true(share(0) < 1 / server[0].cpu);
}

static void start_lasting(enum hf_config_balance metric)
{
	start(metric, 0.3, 0.3);
	population = 3000;
	for (int i = 0; i < SERVERS; i++)
		server[i].connections = 1000;
	assert_int_equal(run(30), 0);
}

static void start_refill(double limit)
{
	start_lasting(HF_CONFIG_BALANCE_CONNECTIONS);
	server[0] = (struct server){ server[0].cpu, .limit = limit };
	server[1].connections = server[2].connections = 1500;
	run(20);
}

static void a_slow_server_is_relieved_as_far_as_it_needs(void **state)
{
	(void)state;
	for (int metric = HF_CONFIG_BALANCE_CPU; metric <= HF_CONFIG_BALANCE_CONNECTIONS;
	     metric++) {
		start_relief(metric);
		run(60);
		assert_in_range(lround(100 * share(0) * server[0].cpu), 75, 95);
		assert_int_equal(run(600), 0);
		assert_int_equal(pool->members[0].reason, HF_BALANCE_HIGH);
	}
}

static void a_difference_that_harms_nobody_stays(void **state)
{
	(void)state;
	start(HF_CONFIG_BALANCE_CPU, 0.85, 0.3);
	assert_int_equal(run(300), 0);
	start(HF_CONFIG_BALANCE_CPU, 0.3, 0.3);
	server[0].has_job = true;
	assert_int_equal(run(300), 0);
}

static void an_overloaded_pool_keeps_its_table(void **state)
{
	(void)state;
	start(HF_CONFIG_BALANCE_CPU, 3, 1.2);
	assert_int_equal(run(300), 0);
}

static void lasting_connections_move_only_if_they_cause_the_load(void **state)
{
	(void)state;
	start_lasting(HF_CONFIG_BALANCE_CPU);
	server[0].has_job = true;
	assert_int_equal(run(300), 0);
	start_lasting(HF_CONFIG_BALANCE_CPU);
	server[0].cpu = 0.8;
	run(30);
	population *= 2;
	server[0].cpu = 1.6;
	server[1].cpu = server[2].cpu = 0.6;
	run(900);
	assert_in_range(lround(100 * server[0].cpu * server[0].connections / 2000), 70, 99);
}

static void a_factor_ends_with_its_reason(void **state)
{
	(void)state;
	start_relief(HF_CONFIG_BALANCE_CPU);
	server[0].cpu = 0.62;
	run(40);
	expect_configured_weights();
	start_relief(HF_CONFIG_BALANCE_CPU);
	server[0].is_silent = true;
	run(HF_BALANCE_FRESH_S + 2);
	assert_int_equal(pool->members[0].reason, HF_BALANCE_NO_REPORT);
	expect_configured_weights();
}

static void all_factors_end_with_an_edit_of_a_weight(void **state)
{
	struct hf_balance_pool *next = hf_balance_pool_new(SERVERS);

	(void)state;
	start_relief(HF_CONFIG_BALANCE_CPU);
	next->metric = pool->metric;
	for (int i = 0; i < SERVERS; i++)
		next->members[i] = (struct hf_balance_member){ i + 1, .weight = i ? 100 : 33 };
	assert_true(hf_balance_pool_inherit(next, pool));
	hf_balance_pool_delete(pool);
	pool = next;
	assert_true(hf_balance_has_report(&pool->members[0]));
	run(1);
	expect_configured_weights();
}

static void servers_that_begin_to_fail_fast_give_their_clients_back(void **state)
{
	(void)state;
	start_relief(HF_CONFIG_BALANCE_CPU);
	server[1].cpu = server[2].cpu = 0.06;
	run(8);
	expect_configured_weights();
	assert_int_equal(run(300), 0);
	assert_int_equal(pool->members[1].reason, HF_BALANCE_SUSPECT);
}

static void a_step_that_fills_a_queue_is_undone(void **state)
{
	int overloaded_s = 0;

	(void)state;
	start(HF_CONFIG_BALANCE_CPU, 1.87, 0.4);
	server[1].workers = server[2].workers = 0.97;
	server[1].hides_failures = server[2].hides_failures = true;
	for (int second = 0; second < 120; second++) {
		run(1);
		overloaded_s += share(1) * server[1].workers > 1;
	}
	assert_in_range(overloaded_s, 1, 8);
}

static void a_server_that_is_ejected_for_overload_comes_back_with_less(void **state)
{
	(void)state;
	start(HF_CONFIG_BALANCE_CONNECTIONS, 1.87, 0.62);
	server[0].hides_failures = true;
	run(4);
	pool->members[0].role = HF_BALANCE_HAS_PENALTY;
	run(12);
	pool->members[0].role = HF_BALANCE_SERVES;
	for (int second = 0; second < 120; second++, run(1))
		assert_true(share(0) * server[0].cpu < 1);
}

static void a_server_that_is_ejected_for_a_fault_keeps_its_factor(void **state)
{
	(void)state;
	start(HF_CONFIG_BALANCE_CPU, 0.62, 0.62);
	run(10);
	pool->members[0].role = HF_BALANCE_HAS_PENALTY;
	assert_int_equal(run(30), 0);
}

static void a_refill_is_no_more_than_the_others_have_held_and_ends_at_the_share(void **state)
{
	(void)state;
	start_refill(INFINITY);
	assert_in_range(lround(1000 * share(0)), 1400, 1500);
	while (server[0].connections < 1000)
		assert_true(run(1) == 0 || server[0].connections > 990);
	run(2);
	expect_configured_weights();
}

static void a_refill_ends_when_all_clients_reconnect(void **state)
{
	(void)state;
	start_refill(INFINITY);
	for (int i = 0; i < SERVERS; i++)
		server[i].connections /= 4;
	run(1);
	expect_configured_weights();
}

static void a_server_that_keeps_no_more_connections_is_not_refilled(void **state)
{
	(void)state;
	start_refill(0);
	expect_configured_weights();
	start_refill(500);
	assert_true(share(0) > 1);
	run(100);
	expect_configured_weights();
	assert_int_equal(run(300), 0);
}

static void idle_connections_move_no_requests(void **state)
{
	(void)state;
	start(HF_CONFIG_BALANCE_CONNECTIONS, 0.3, 0.3);
	server[1].connections = server[2].connections = 10000;
	assert_int_equal(run(300), 0);
}

#define TEST(name) cmocka_unit_test_teardown(name, stop)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(a_slow_server_is_relieved_as_far_as_it_needs),
		TEST(a_difference_that_harms_nobody_stays),
		TEST(an_overloaded_pool_keeps_its_table),
		TEST(lasting_connections_move_only_if_they_cause_the_load),
		TEST(a_factor_ends_with_its_reason),
		TEST(all_factors_end_with_an_edit_of_a_weight),
		TEST(servers_that_begin_to_fail_fast_give_their_clients_back),
		TEST(a_step_that_fills_a_queue_is_undone),
		TEST(a_server_that_is_ejected_for_overload_comes_back_with_less),
		TEST(a_server_that_is_ejected_for_a_fault_keeps_its_factor),
		TEST(a_refill_is_no_more_than_the_others_have_held_and_ends_at_the_share),
		TEST(a_refill_ends_when_all_clients_reconnect),
		TEST(a_server_that_keeps_no_more_connections_is_not_refilled),
		TEST(idle_connections_move_no_requests),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
