// SPDX-License-Identifier: BSD-2-Clause
/* How soon a backend is found down when the node on its host has gone. */
#include "lbnode/cluster/core/presence.h"
#include "lbnode/health/core/health.h"
#include "lbnode/plan/core/cluster.h"
#include "tests/health_node.h"
#include "tests/unit/unit.h"

static struct hf_config_pool pool = {
	.name = "web",
	.failover_delay_ms = 3000,
	.check = { HF_CONFIG_CHECK_HTTP, .interval_ms = 2000, .timeout_ms = 2000, .fall = 3,
		   .rise = 2 },
};
static const struct hf_config config = { .pools = &pool, .pool_count = 1 };
static struct hf_pool_member member = { .name = "web2", .identity = 5 };
static struct hf_pool_members members = { &pool, &member, .count = 1 };
static const struct hf_all_members all = { &config, &members };

static struct hf_health *health;
static struct hf_ms now;
static bool is_accepted; /* the connection of a probe that gets no answer */

static uint32_t probe(void *context, uint32_t target)
{
	(void)context;
	return target + 1;
}

static struct hf_probe_progress give_up(void *context, uint32_t target)
{
	(void)context;
	(void)target;
	return (struct hf_probe_progress){ .is_accepted = is_accepted };
}

static void post(void *context, const struct hf_kv_entry *notice)
{
	(void)context;
	(void)notice;
}

static void changed(void *context)
{
	(void)context;
}

static void run_for(int ms)
{
	for (const int64_t until = now.ms + ms; now.ms < until; now.ms += 10)
		hf_health_tick(health, now);
}

/* Ends the next probe. `cause` NULL: it passes. */
static void answer(const char *cause)
{
	while (!hf_health_target(health, 0)->probe.id)
		run_for(10);
	hf_health_on_probe_result(health, 0, !cause, cause_of(cause), now);
}

static bool is_up(void)
{
	return hf_rise_fall_is_up(&hf_health_target(health, 0)->check);
}

static void tell(enum hf_presence presence)
{
	hf_health_on_node_presence(health, &member.address, presence, now);
	run_for(10);
}

static int begin(void **state)
{
	static const struct node_callbacks calls = { probe, give_up, post, changed };

	(void)state;
	now = HF_MS(0);
	is_accepted = pool.has_one_active = false;
	pool.check.through = 0;
	health = health_node_new(&calls, NULL, 1, HF_STAMP(100), now);
	assert_int_equal(hf_health_configure(health, &all, now), 0);
	answer(NULL);
	return 0;
}

static int end(void **state)
{
	(void)state;
	health_node_delete(health);
	return 0;
}

static void a_silent_backend_is_down_as_soon_as_its_node_is_dead(void **state)
{
	(void)state;
	tell(HF_PRESENCE_SUSPECT);
	run_for(300);
	assert_true(is_up());
	tell(HF_PRESENCE_DEAD);
	assert_false(is_up());
}

/* The router answers whenever it is asked. */
static void run_with_router_for(int ms)
{
	for (int passed = 0; passed < ms; passed += 100) {
		if (hf_health_needs_neighbour_probes(health))
			hf_health_on_neighbour_reply(health, now);
		run_for(100);
	}
}

static void a_switch_over_waits_although_the_node_is_dead(void **state)
{
	(void)state;
	pool.has_one_active = true;
	tell(HF_PRESENCE_DEAD);
	run_with_router_for(2900);
	assert_true(is_up());
	run_with_router_for(800);
	assert_false(is_up());
	assert_true(hf_health_target(health, 0)->failover.is_confirmed);
}

static void an_active_server_checks_itself_at_full_intervals(void **state)
{
	struct hf_ms first;

	(void)state;
	pool.has_one_active = true;
	pool.check.through = HF_CONFIG_THROUGH_LOCAL;
	hf_health_set_own_host(health, 0, true, now);
	answer("Connection refused");
	first = now;
	answer("Connection refused");
	answer("Connection refused");
	assert_false(is_up());
	assert_in_range(now.ms - first.ms, 3500, 4100);
}

static void a_deaf_node_gets_no_proof(void **state)
{
	(void)state;
	pool.has_one_active = true;
	run_for(20000);
	assert_false(is_up());
	run_with_router_for(2900);
	assert_false(hf_health_target(health, 0)->failover.is_confirmed);
}

/* A switch's ports go down one by one, and gossip takes seconds to call all other nodes dead. */
static void a_node_that_loses_its_port_a_moment_later_gets_no_proof(void **state)
{
	static const uint64_t nodes[] = { 1, 2, 3 };

	(void)state;
	pool.has_one_active = true;
	health_node_set_nodes(health, 1, nodes, 3, now);
	tell(HF_PRESENCE_DEAD);
	run_for(500);
	hf_health_on_client_traffic(health, true, now);
	hf_health_set_all_nodes_suspect(health, true, now);
	run_for(10000);
	assert_false(hf_health_target(health, 0)->failover.is_confirmed);
}

static void an_answer_that_fails_the_check_needs_no_time(void **state)
{
	(void)state;
	pool.has_one_active = true;
	tell(HF_PRESENCE_LEFT);
	answer("Connection refused");
	assert_false(is_up());
}

static void a_node_that_is_back_ends_the_suspicion(void **state)
{
	(void)state;
	tell(HF_PRESENCE_LEFT);
	tell(HF_PRESENCE_ALIVE);
	answer("Connection refused");
	assert_true(is_up());
}

static void a_slow_service_on_a_living_host_gets_its_time(void **state)
{
	(void)state;
	is_accepted = true;
	tell(HF_PRESENCE_DEAD);
	run_for(1900);
	assert_int_equal(hf_health_summary(health)->failures, 0);
}

static void one_refusal_is_enough_where_a_node_has_left(void **state)
{
	(void)state;
	tell(HF_PRESENCE_LEFT);
	run_for(1000);
	answer("status 503");
	assert_true(is_up());
	answer(NULL);
	answer("Connection refused");
	assert_false(is_up());
}

static void suspicion_ends_and_spares_other_hosts(void **state)
{
	const struct hf_address elsewhere = { { 1 }, 4 };

	(void)state;
	tell(HF_PRESENCE_DEAD);
	for (int i = 0; i < 5; i++)
		answer(NULL);
	hf_health_on_node_presence(health, &elsewhere, HF_PRESENCE_DEAD, now);
	answer("Connection refused");
	assert_true(is_up());
}

static void a_dead_node_stays_dead_and_is_news_once(void **state)
{
	static struct hf_cluster_report news = { .node = { { .id = 2, .gone = true } },
						 .node_count = 1 };
	static struct hf_presences known;

	(void)state;
	hf_presences_update(&known, &news);
	assert_int_equal(known.node[0].presence, HF_PRESENCE_LEFT);
	assert_false(known.node[0].has_changed);
	news.node[0].is_recently_lost = true;
	hf_presences_update(&known, &news);
	assert_true(known.node[0].has_changed);
	news.node[0].is_recently_lost = false;
	hf_presences_update(&known, &news);
	assert_int_equal(known.node[0].presence, HF_PRESENCE_DEAD);
	assert_false(known.node[0].has_changed);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, begin, end)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(a_silent_backend_is_down_as_soon_as_its_node_is_dead),
		TEST(a_switch_over_waits_although_the_node_is_dead),
		TEST(an_active_server_checks_itself_at_full_intervals),
		TEST(a_deaf_node_gets_no_proof),
		TEST(a_node_that_loses_its_port_a_moment_later_gets_no_proof),
		TEST(an_answer_that_fails_the_check_needs_no_time),
		TEST(a_node_that_is_back_ends_the_suspicion),
		TEST(a_slow_service_on_a_living_host_gets_its_time),
		TEST(one_refusal_is_enough_where_a_node_has_left),
		TEST(suspicion_ends_and_spares_other_hosts),
		cmocka_unit_test(a_dead_node_stays_dead_and_is_news_once),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
