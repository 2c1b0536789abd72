// SPDX-License-Identifier: BSD-2-Clause
/* A drain lasts while its backend lists a TCP connection, unless `timeouts.drain` is set. */
#include "lbnode/homes/core/listed_drains.h"

#include <sys/param.h>

#include "lbnode/bpf/maps/service_table.h"
#include "lbnode/plan/core/plan.h"
#include "lbnode/plan/core/tables.h"
#include "tests/unit/config_file.h"
#include "tests/unit/homes/node.h"

#define MINUTE 60000
#define HOUR   (60 * MINUTE)
#define CLIENT 7
#define GONE   (-1)
#define YAML                                                                           \
	HEAD SERVICES "pools: [{name: web, backends: [{name: a, address: 192.0.2.1}, " \
		      "{name: b, address: 192.0.2.2}]}]\n"

/* What an operator does with the backend OTHER. */
enum change { SERVE, DRAIN, DISABLE, REMOVE };

static struct hf_backends *backends;
static struct hf_service_drains services;
static struct hf_ms drained_at;

static void apply(enum change change)
{
	struct hf_plan *plan = hf_plan_of_config(config, NULL, n.now);
	struct hf_backend_status *other = &plan->pools[0].backends[1];

	plan->pools[0].backend_count -= change == REMOVE;
	if (change == DRAIN || change == DISABLE)
		other->state = change == DRAIN ? HF_USABLE_DRAINED : HF_USABLE_DISABLED;
	if (change == DRAIN)
		other->drain_left.ms = MAX(drained_at.ms + config->timeouts.drain_ms - n.now.ms, 0);
	assert_int_equal(hf_backends_apply(backends, plan, n.now), 0);
	assert_int_equal(hf_memberships_apply(n.memberships, plan, (uint16_t[]){ 0 }, backends,
					      &(struct hf_pool_successor){ 0, 0 }, 1, n.now),
			 0);
	hf_plan_delete(plan);
}

static void start_node(void)
{
	hf_backends_delete(backends);
	backends = hf_backends_new();
	hf_backends_set_may_lack_pins(backends, true);
	hf_memberships_free(n.memberships);
	memset(n.memberships, 0, sizeof(*n.memberships));
}

static int begin(void **state)
{
	const int err = set_up(state) ?: config_read(YAML, strlen(YAML));

	start_node();
	drained_at = n.now;
	apply(SERVE);
	return err;
}

static int end(void **state)
{
	hf_backends_delete(backends);
	backends = NULL;
	hf_service_drains_free(&services);
	hf_config_free(config);
	return tear_down(state);
}

static void on_gone(void *context, uint16_t id)
{
	(void)context;
	hf_memberships_remove_backend(n.memberships, id);
}

/* Lets time pass, in which OTHER lists a connection of `client`, or none for 0, or sends no list
 * for -1. */
static void pass_time(int64_t ms, int client)
{
	static const uint32_t pins[HF_MAX_BACKENDS];

	for (const int64_t until = n.now.ms + ms; n.now.ms < until; n.now.ms += 19000) {
		if (client >= 0 && hf_backend_exists(hf_backends_get(backends, OTHER)))
			give_list(OTHER, client, 0);
		hf_listed_drains_prolong(&n.settled.agents, backends, n.memberships, &services,
					 n.now);
		hf_backends_on_sweep_done(backends, pins, n.now, n.now, on_gone, NULL);
		hf_memberships_end_drains(n.memberships, n.now);
	}
}

/* With HF_IN_POOL_DOWN, the data plane keeps TCP connections, and moves UDP flows. */
static int state_of_other(void)
{
	const struct hf_membership *member = hf_memberships_find(n.memberships, 0, OTHER);

	return member ? (int)hf_membership_dataplane_state(member) : GONE;
}

static void assert_lasts_as_long_as_its_connection(enum change change)
{
	apply(change);
	pass_time(HOUR - MINUTE, CLIENT);
	assert_int_equal(state_of_other(), HF_IN_POOL_DRAINING);
	pass_time(24 * HOUR, CLIENT);
	assert_int_equal(state_of_other(), HF_IN_POOL_DOWN);
	apply(change);
	assert_int_equal(state_of_other(), HF_IN_POOL_DOWN);
	pass_time(HOUR, CLIENT);
	assert_int_equal(state_of_other(), HF_IN_POOL_DOWN);
	pass_time(HF_LISTED_DRAIN_MS + MINUTE, 0);
	assert_int_equal(state_of_other(), GONE);
	apply(change);
	assert_int_equal(state_of_other(), GONE);
}

static void a_drained_backend_keeps_its_connection(void **state)
{
	(void)state;
	assert_lasts_as_long_as_its_connection(DRAIN);
}

static void a_removed_backend_keeps_its_connection(void **state)
{
	(void)state;
	assert_lasts_as_long_as_its_connection(REMOVE);
}

static void so_does_one_in_a_pool_without_homes(void **state)
{
	(void)state;
	hf_all_homes_configure(&n.settled, &n.services, (const bool[]){ false });
	n.settled.pool[0].has_any_home = false;
	assert_lasts_as_long_as_its_connection(DRAIN);
}

static void a_backend_without_lbhost_has_an_hour(void **state)
{
	(void)state;
	apply(DRAIN);
	pass_time(HOUR + MINUTE, -1);
	assert_int_equal(state_of_other(), GONE);
}

static void the_last_list_does_not_count_for_ever(void **state)
{
	(void)state;
	apply(REMOVE);
	pass_time(2 * HOUR, CLIENT);
	pass_time(HOUR, -1);
	assert_int_equal(state_of_other(), HF_IN_POOL_DOWN);
	pass_time(HOUR + HF_LISTED_DRAIN_MS + MINUTE, -1);
	assert_int_equal(state_of_other(), GONE);
}

static void a_disable_ends_it(void **state)
{
	(void)state;
	apply(DRAIN);
	pass_time(2 * HOUR, CLIENT);
	apply(DISABLE);
	assert_int_equal(state_of_other(), HF_IN_POOL_REMOVED);
	pass_time(1, CLIENT);
	assert_int_equal(state_of_other(), GONE);
}

static void a_node_that_starts_late_waits_for_a_list(void **state)
{
	(void)state;
	n.now.ms += 2 * HOUR;
	start_node();
	apply(DRAIN);
	pass_time(MINUTE, -1);
	pass_time(HOUR, CLIENT);
	assert_int_equal(state_of_other(), HF_IN_POOL_DOWN);
}

static void the_key_is_a_limit_even_if_it_says_an_hour(void **state)
{
	static const char text[] = "cluster: {insecure: true}\ntimeouts: {drain: 3600}\n" SERVICES
				   "pools: [{name: web, backends: [{name: a, address: 192.0.2.1}, "
				   "{name: b, address: 192.0.2.2}]}]\n";

	(void)state;
	apply(DRAIN);
	pass_time(2 * HOUR, CLIENT);
	hf_config_free(config);
	assert_int_equal(config_read(text, strlen(text)), 0);
	apply(DRAIN);
	assert_int_equal(state_of_other(), HF_IN_POOL_REMOVED);
}

static void a_removed_service_keeps_its_connection(void **state)
{
	const struct hf_packet flow = packet_of(CLIENT);
	struct hf_service removed = *hf_service_find(&n.services, &flow);

	(void)state;
	hf_service_drains_add(&services, &removed, HF_MS(n.now.ms + HOUR));
	removed.protocol = IPPROTO_UDP;
	hf_service_drains_add(&services, &removed, HF_MS(n.now.ms + HOUR));
	memset(&n.services, 0, sizeof(n.services));
	hf_service_table_add(&n.services, &services.all[0].service);
	pass_time(24 * HOUR, CLIENT);
	assert_true(services.all[0].until.ms > n.now.ms);
	assert_true(services.all[1].until.ms == drained_at.ms + HOUR);
	/* That keeps the VIP on a node's own backend. */
	assert_true(hf_backends_get(backends, OTHER)->listed_until.ms > n.now.ms);
	pass_time(HF_LISTED_DRAIN_MS + MINUTE, 0);
	assert_int_equal(hf_service_drains_time_left(&services, n.now).ms, 0);
	assert_true(hf_backends_get(backends, OTHER)->listed_until.ms < n.now.ms);
}

#define DRAIN_TEST(name) cmocka_unit_test_setup_teardown(name, begin, end)

int main(void)
{
	const struct CMUnitTest tests[] = {
		DRAIN_TEST(a_drained_backend_keeps_its_connection),
		DRAIN_TEST(a_removed_backend_keeps_its_connection),
		DRAIN_TEST(so_does_one_in_a_pool_without_homes),
		DRAIN_TEST(a_backend_without_lbhost_has_an_hour),
		DRAIN_TEST(the_last_list_does_not_count_for_ever),
		DRAIN_TEST(a_disable_ends_it),
		DRAIN_TEST(a_node_that_starts_late_waits_for_a_list),
		DRAIN_TEST(the_key_is_a_limit_even_if_it_says_an_hour),
		DRAIN_TEST(a_removed_service_keeps_its_connection),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
