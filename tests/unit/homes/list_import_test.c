// SPDX-License-Identifier: BSD-2-Clause
/* What backends' lists do to the pins of one node. */
#include <errno.h>
#include <string.h>

#include "lbnode/plan/core/tables.h"
#include "tests/unit/homes/node.h"

static void a_pin_goes_only_when_its_connection_is_listed_at_home(void **state)
{
	(void)state;
	pin_silent_flow(1, HOME);
	for (int i = 0; i < 5; i++)
		give_list(HOME, 0, 0);
	assert_int_equal(pinned_to(1), HOME);
	give_list(HOME, 1, 0);
	assert_int_equal(pinned_to(1), HF_NO_BACKEND);
}

static void an_exception_ends_when_two_lists_lack_it(void **state)
{
	(void)state;
	give_list(OTHER, 1, 0);
	give_list(OTHER, 0, 0);
	assert_int_equal(pinned_to(1), OTHER);
	give_list(OTHER, 0, 0);
	assert_int_equal(pinned_to(1), HF_NO_BACKEND);
}

/* The sum over three nodes that each have one pin for the backend, and count none. */
static uint64_t count_on_three_nodes(uint16_t backend)
{
	uint64_t sum = 0;

	for (uint32_t i = 0; i < 3; i++)
		sum += hf_agent_count_flows(&n.settled.agents.by_backend[backend],
					    (struct hf_node_rank){ i, 3 }, 1, 0);
	return sum;
}

static void an_exception_is_counted_once_although_all_nodes_pin_it(void **state)
{
	(void)state;
	give_list(OTHER, 1, 0);
	assert_true(hf_agents_has_connection(&n.settled.agents, OTHER, digest_of(1)));
	assert_false(hf_agents_has_connection(&n.settled.agents, OTHER, digest_of(2)));
	assert_int_equal(count_on_three_nodes(OTHER), 1);
}

static void a_backend_with_a_pin_is_never_counted_as_empty(void **state)
{
	(void)state;
	assert_int_not_equal(count_on_three_nodes(OTHER), 0);
	give_list(OTHER, 0, 0);
	assert_int_not_equal(count_on_three_nodes(OTHER), 0);
}

static void the_lists_of_another_lbhost_end_nothing(void **state)
{
	(void)state;
	give_list(OTHER, 1, 0);
	answer_probe(OTHER, 2, HF_CONN_LIST_PORT);
	assert_int_equal(n.settled.agents.by_backend[OTHER].visible_services, 0);
	for (int i = 0; i < 5; i++)
		give_list(OTHER, 0, 0);
	assert_int_equal(pinned_to(1), OTHER);
}

static void the_connection_that_was_active_last_wins(void **state)
{
	(void)state;
	give_list(OTHER, 1, 60000);
	give_list(THIRD, 1, 20000);
	assert_int_equal(pinned_to(1), THIRD);
	give_list(OTHER, 1, 82000);
	assert_int_equal(pinned_to(1), THIRD);
	give_list(HOME, 1, 0);
	give_list(THIRD, 1, 53000);
	assert_int_equal(pinned_to(1), HF_NO_BACKEND);
}

static void a_list_corrects_a_pin_of_a_restarted_lbhost_without_new_connections(void **state)
{
	(void)state;
	give_list(OTHER, 1, 0);
	answer_probe(OTHER, 2, HF_CONN_LIST_PORT);
	n.now.ms += 11000;
	assert_true(hf_list_import_start(&n.listing, OTHER, n.now));
	hf_list_import_finish(&n.listing, 0, n.now);
	assert_int_equal(pinned_to(1), OTHER);
	give_list(THIRD, 1, 0);
	assert_int_equal(pinned_to(1), THIRD);
}

static void a_list_that_fails_leaves_nothing(void **state)
{
	(void)state;
	begin_list(OTHER);
	give_entry(HF_CONN_ENTRY_CONNECTION, 1, 0);
	hf_list_import_finish(&n.listing, -ETIMEDOUT, n.now);
	assert_int_equal(pinned_to(1), HF_NO_BACKEND);
	assert_false(n.settled.agents.by_backend[OTHER].sends_lists);
}

static void a_list_is_refused_beyond_its_quota(void **state)
{
	uint32_t client = 1;

	(void)state;
	begin_list(OTHER);
	while (give_entry(HF_CONN_ENTRY_CONNECTION, client, 0) && client < BUCKETS * HF_BUCKET_PINS)
		client++;
	assert_int_equal(client, BUCKETS * HF_BUCKET_PINS / 3 + 1);
	hf_list_import_finish(&n.listing, 0, n.now);
	assert_int_equal(n.settled.agents.by_backend[OTHER].list_error, -EDQUOT);
	while (--client)
		assert_int_equal(pinned_to(client), HF_NO_BACKEND);
}

static void the_last_list_of_a_stopped_lbhost_becomes_pins(void **state)
{
	(void)state;
	give_list(HOME, 1, 0);
	hf_list_import_replicate_last_list(&n.listing, HOME, n.now);
	answer_probe(HOME, 1, 0);
	hf_list_import_replicate_last_list(&n.listing, HOME, HF_MS(n.now.ms + 1000));
	assert_int_equal(pinned_to(1), HF_NO_BACKEND);
	hf_list_import_replicate_last_list(&n.listing, HOME, HF_MS(n.now.ms + 2000));
	assert_int_equal(pinned_to(1), HOME);
}

static void the_last_list_becomes_pins_at_once_when_returns_end(void **state)
{
	(void)state;
	give_list(HOME, 1, 0);
	for (; n.settled.agents.by_backend[HOME].return_support; n.now.ms += 1000) {
		assert_int_equal(pinned_to(1), HF_NO_BACKEND);
		hf_agents_start_probe(&n.settled.agents, HOME, n.now);
		hf_list_import_replicate_last_list(&n.listing, HOME, n.now);
	}
	assert_int_equal(pinned_to(1), HOME);
}

/* The home may list a dead socket, while the connection is younger than the other's list. */
static void a_list_from_before_a_change_removes_no_pin(void **state)
{
	(void)state;
	give_list(OTHER, 0, 0);
	change_pool(0, HF_TABLES_AGREE);
	pin_silent_flow(1, OTHER);
	give_list(HOME, 1, 60000);
	assert_int_equal(pinned_to(1), OTHER);
	give_list(OTHER, 0, 0);
	give_list(HOME, 1, 0);
	assert_int_equal(pinned_to(1), HF_NO_BACKEND);
}

static void a_silent_backend_keeps_its_homes_and_costs_the_others_nothing(void **state)
{
	(void)state;
	for (int b = HOME; b < BACKEND_END; b++)
		give_list(b, 0, 0);
	for (int i = 0; i < 6; i++, n.now.ms += 1000)
		hf_agents_start_probe(&n.settled.agents, HOME, n.now);
	n.slots[0].backend = OTHER;
	n.settled.pool[0].are_homes_current = false;
	change_pool(0, HF_TABLES_AGREE);
	move_homes();
	assert_int_equal(n.slots[0].home, HOME);
	assert_int_equal(n.modes[0], HF_POOL_SKIPS_PINS);
	assert_true(hf_all_homes_is_at_risk(&n.settled, HOME));
	assert_false(hf_all_homes_is_at_risk(&n.settled, OTHER));
}

static bool is_tried(uint16_t backend)
{
	move_homes();
	for (int i = 0; i < HF_UNRECONCILED_MAX; i++)
		if (n.unreconciled[0].backend[i] == backend)
			return true;
	return false;
}

static void a_backend_is_tried_from_a_change_until_its_next_list(void **state)
{
	(void)state;
	for (int b = HOME; b < BACKEND_END; b++)
		give_list(b, 0, 0);
	assert_false(is_tried(THIRD));
	change_pool(0, HF_TABLES_AGREE);
	assert_true(is_tried(THIRD));
	give_list(THIRD, 0, 0);
	assert_false(is_tried(THIRD));
}

static void a_backend_of_another_pool_can_deny_a_flow(void **state)
{
	(void)state;
	hf_memberships_remove_backend(n.memberships, THIRD);
	hf_memberships_add(n.memberships, &(struct hf_membership){ .pool = 1, .backend = THIRD });
	n.settled.pool[1].can_have_homes = true;
	give_list(THIRD, 0, 0);
	assert_int_equal(n.settled.agents.by_backend[THIRD].visible_services, hf_service_bit(0));
}

static void answer_probe_as(uint16_t backend, uint8_t version)
{
	const struct hf_return_probe probe = { .backend = backend,
					       .list_port = 1,
					       .host_version = version };

	hf_agents_on_probe_returned(&n.settled.agents, &probe, n.now);
}

static void an_lbhost_of_the_previous_release_is_used(void **state)
{
	const struct hf_agent_state *agent = &n.settled.agents.by_backend[HOME];

	(void)state;
	answer_probe_as(HOME, 3);
	assert_true(agent->return_support && agent->list_port);
	assert_true(hf_agent_is_older_than(agent, HF_LBHOST_VERSION, n.now));
	assert_false(hf_agent_is_older_than(agent, HF_LBHOST_VERSION_MIN, n.now));
	answer_probe_as(HOME, HF_LBHOST_VERSION + 1);
	assert_true(agent->return_support);
	assert_false(hf_agent_is_older_than(agent, HF_LBHOST_VERSION, n.now));
}

static void an_unsupported_lbhost_is_neither_used_nor_missing(void **state)
{
	struct hf_agents *hosts = &n.settled.agents;
	const struct hf_agent_state *agent = &hosts->by_backend[HOME];

	(void)state;
	give_list(HOME, 0, 0);
	answer_probe_as(HOME, 2);
	for (int second = 0; second < 60; second++, n.now.ms += 1000) {
		if (hf_agents_start_probe(hosts, HOME, n.now))
			answer_probe_as(HOME, 2);
		assert_false(agent->return_support || agent->sends_lists || agent->list_port);
		assert_true(hf_agent_is_older_than(agent, HF_LBHOST_VERSION_MIN, n.now));
	}
	assert_false(hf_agents_awaits_first_probe(hosts, HOME));
	assert_false(hf_agents_may_be_dead(hosts, HOME));
	n.now.ms += 60000; /* it has been removed */
	assert_false(hf_agent_is_older_than(agent, HF_LBHOST_VERSION_MIN, n.now));
}

/* Others may be about to get an lbhost without returns, too, and must not be tried for its pins. */
static void only_a_backend_that_cannot_be_reached_is_absent(void **state)
{
	struct hf_agents *hosts = &n.settled.agents;

	(void)state;
	for (int b = HOME; b < BACKEND_END; b++)
		give_list(b, 0, 0);
	begin_list(HOME);
	hf_list_import_finish(&n.listing, -ECONNREFUSED, n.now);
	answer_probe(OTHER, hosts->by_backend[OTHER].ticket, 0);
	begin_list(THIRD);
	for (int i = 0; i < 6; i++, n.now.ms += 1000) {
		for (int b = HOME; b < BACKEND_END; b++)
			hf_agents_start_probe(hosts, b, n.now);
		if (i == 3) /* it is back, but has not answered a probe yet */
			hf_list_import_finish(&n.listing, 0, n.now);
	}
	assert_false(hf_agent_ever_visible_services(&hosts->by_backend[HOME]));
	assert_false(hf_agent_ever_visible_services(&hosts->by_backend[OTHER]));
	assert_true(hf_agent_ever_visible_services(&hosts->by_backend[THIRD]));
}

static void probes_that_were_not_sent_are_not_missed(void **state)
{
	struct hf_agents *hosts = &n.settled.agents;

	(void)state;
	hf_agents_reset(hosts, HOME, false, n.now);
	for (int i = 0; i < 10; i++) {
		assert_true(hf_agents_start_probe(hosts, HOME, n.now));
		hf_agents_on_probe_unsent(hosts, HOME);
	}
	assert_true(hf_agents_start_probe(hosts, HOME, n.now));
	assert_true(hf_agents_awaits_first_probe(hosts, HOME));
	assert_true(hf_agents_start_probe(hosts, HOME, HF_MS(n.now.ms + 1000)));
	assert_false(hf_agents_awaits_first_probe(hosts, HOME));
}

static int count_unanswered_probes(bool is_own, int seconds)
{
	struct hf_agents *hosts = &n.settled.agents;
	int probes = 0;

	hf_agents_reset(hosts, HOME, false, n.now);
	hosts->by_backend[HOME].is_local = is_own;
	for (int i = 0; i < seconds; i++)
		probes += hf_agents_start_probe(hosts, HOME, HF_MS(n.now.ms + 1000 * i));
	return probes;
}

static void a_node_keeps_probing_its_own_lbhost_while_that_starts(void **state)
{
	(void)state;
	assert_int_equal(count_unanswered_probes(true, 10), 10);
	assert_int_equal(count_unanswered_probes(false, 10), 4);
}

static void a_leaving_service_is_never_visible_but_gets_its_pins(void **state)
{
	(void)state;
	for (int i = 0; i < HF_SERVICE_CELLS; i++) {
		n.services.cell[i].is_draining = true;
		n.services.cell[i].id = HF_MAX_SERVICES;
	}
	hf_all_homes_configure(&n.settled, &n.services, (const bool[]){ true });
	give_list(OTHER, 1, 0);
	assert_int_equal(n.now.ms, 111000); /* it comes right after the listing */
	assert_int_equal(pinned_to(1), OTHER);
	assert_int_equal(hf_service_bit(HF_MAX_SERVICES), 0);
	assert_int_equal(n.settled.agents.by_backend[OTHER].visible_services, 0);
}

/* Its former home is given up with this list, and its present one with the next change. */
static void a_connection_whose_service_has_moved_gets_a_pin_even_at_home(void **state)
{
	static struct hf_service_table former;
	struct hf_slot slots[SLOTS];

	(void)state;
	memcpy(slots, n.slots, sizeof(slots));
	former = n.services;
	for (int i = 0; i < HF_SERVICE_CELLS; i++)
		former.cell[i].pool = 1;
	n.settled.pool[1] = (struct hf_pool_homes){ slots, SLOTS, .has_any_home = true,
						    .do_pending_moves_agree = true };
	n.settled.old_services = &former;
	hf_all_homes_configure(&n.settled, &n.services, (const bool[]){ true });
	give_list(HOME, 1, 0);
	assert_int_equal(pinned_to(1), HOME);
}

/* Returns after how many seconds the next list is due. */
static int wait_after_list_that_cost(uint32_t ms)
{
	int seconds = 0;

	n.now.ms += 100000;
	begin_list(HOME);
	assert_true(n.listing.request.wants_cost);
	give_entry(HF_CONN_ENTRY_COST, 0, ms);
	hf_list_import_finish(&n.listing, 0, n.now);
	for (; !hf_list_import_start(&n.listing, HOME, n.now); seconds++)
		n.now.ms += 1000;
	hf_list_import_finish(&n.listing, 0, n.now);
	return seconds;
}

static void a_costly_list_is_fetched_less_often(void **state)
{
	(void)state;
	assert_int_equal(wait_after_list_that_cost(1), 5);
	assert_int_equal(wait_after_list_that_cost(200), 40);
	assert_int_equal(wait_after_list_that_cost(UINT32_MAX), 60);
}

/* Otherwise its drain would seem to be over, although connections have come since the last list. */
static void an_idle_backend_is_counted_soon_after_a_change(void **state)
{
	struct hf_agents *hosts = &n.settled.agents;
	struct hf_conn_list_request request;

	(void)state;
	begin_list(HOME);
	give_entry(HF_CONN_ENTRY_COST, 0, UINT32_MAX);
	hf_list_import_finish(&n.listing, 0, n.now);
	assert_false(hf_agents_start_fetch(hosts, HOME, &request, HF_MS(n.now.ms + 5000)));
	change_pool(0, HF_TABLES_AGREE);
	assert_false(hf_agents_start_fetch(hosts, HOME, &request, HF_MS(n.now.ms + 4000)));
	assert_true(hf_agents_start_fetch(hosts, HOME, &request, HF_MS(n.now.ms + 5000)));
}

/* The client has used its port again, after the first list that lacked the old connection. */
static void the_end_of_an_exception_leaves_the_pin_of_the_next_one(void **state)
{
	(void)state;
	give_list(OTHER, 1, 0);
	give_list(OTHER, 0, 0);
	hf_start_times_set(&n.sharing.start_times, digest_of(1), HF_MS(n.now.ms + 1));
	give_list(OTHER, 0, 0);
	assert_int_equal(pinned_to(1), OTHER);
	give_list(OTHER, 0, 0);
	assert_int_equal(pinned_to(1), HF_NO_BACKEND);
}

/* The home has the half-open socket of the first SYN. */
static void a_list_from_before_a_connection_does_not_refute_its_pin(void **state)
{
	(void)state;
	give_list(OTHER, 0, 0);
	pin_silent_flow(1, OTHER);
	hf_start_times_set(&n.sharing.start_times, digest_of(1), HF_MS(n.now.ms + 1));
	give_list(HOME, 1, 12000);
	assert_int_equal(pinned_to(1), OTHER);
}

/* Until then, only the slot leads to the connection. */
static void a_backend_is_not_cleared_before_a_wrong_pin_can_be_refuted(void **state)
{
	(void)state;
	give_list(THIRD, 0, 0);
	pin_silent_flow(1, THIRD);
	change_pool(0, HF_TABLES_AGREE);
	give_list(OTHER, 1, 0);
	give_list(OTHER, 1, 0);
	assert_false(hf_agents_is_reconciled(&n.settled.agents, OTHER));
	give_list(THIRD, 0, 0);
	give_list(OTHER, 1, 0);
	assert_int_equal(pinned_to(1), OTHER);
	assert_true(hf_agents_is_reconciled(&n.settled.agents, OTHER));
}

/* Returns the seconds until the next fetch starts. */
static int wait_for_fetch(uint16_t backend)
{
	int seconds = 0;

	for (; !hf_list_import_start(&n.listing, backend, n.now); seconds++)
		n.now.ms += 1000;
	return seconds;
}

static void lists_beyond_their_quota_are_fetched_ever_less_often(void **state)
{
	static const int waits[] = { 1, 2, 4, 8, 16, 32, 64, 64 };

	(void)state;
	give_list(OTHER, 0, 0);
	begin_list(OTHER);
	for (size_t i = 0; i < sizeof(waits) / sizeof(waits[0]); i++) {
		hf_list_import_finish(&n.listing, -EDQUOT, n.now);
		assert_int_equal(wait_for_fetch(OTHER), waits[i]);
	}
	/* After a change of the pool, fewer connections may need pins. */
	hf_list_import_finish(&n.listing, -EDQUOT, n.now);
	change_pool(0, HF_TABLES_AGREE);
	assert_int_equal(wait_for_fetch(OTHER), 5);
	/* A list that fits ends the backoff. */
	hf_list_import_finish(&n.listing, 0, n.now);
	wait_for_fetch(OTHER);
	hf_list_import_finish(&n.listing, -EDQUOT, n.now);
	assert_int_equal(wait_for_fetch(OTHER), 1);
}

/* Loses a probe, and starts the fetch that follows from that. */
static void lose_probe(uint16_t backend)
{
	for (int i = 0; i < 2; i++) {
		n.now.ms += 1000;
		assert_true(hf_agents_start_probe(&n.settled.agents, backend, n.now));
	}
	assert_true(hf_list_import_start(&n.listing, backend, n.now));
}

static void give_long_list(uint16_t backend)
{
	begin_list(backend);
	for (uint32_t client = 1; client <= 2000; client++)
		give_entry(HF_CONN_ENTRY_CONNECTION, client, 0);
	hf_list_import_finish(&n.listing, 0, n.now);
}

static void a_lost_probe_fetches_no_long_list(void **state)
{
	const struct hf_agent_state *agent = &n.settled.agents.by_backend[HOME];

	(void)state;
	give_long_list(HOME);
	lose_probe(HOME);
	assert_true(n.listing.request.only_services);
	hf_list_import_finish(&n.listing, 0, n.now);
	assert_true(agent->sends_lists);
	assert_int_equal(agent->connections, 2000);
	assert_true(hf_agents_has_connection(&n.settled.agents, HOME, digest_of(1)));
	assert_int_equal(wait_for_fetch(HOME), 3);
	assert_false(n.listing.request.only_services);
	hf_list_import_finish(&n.listing, 0, n.now);

	give_list(OTHER, 1, 0);
	lose_probe(OTHER);
	assert_false(n.listing.request.only_services);
	hf_list_import_finish(&n.listing, 0, n.now);
}

static void a_refused_port_check_ends_returns_after_one_lost_probe(void **state)
{
	(void)state;
	give_long_list(HOME);
	begin_list(OTHER);
	hf_list_import_finish(&n.listing, -EDQUOT, n.now);
	for (uint16_t backend = OTHER; backend >= HOME; backend--) {
		lose_probe(backend);
		hf_list_import_finish(&n.listing, -ECONNREFUSED, n.now);
		assert_true(
			hf_agents_start_probe(&n.settled.agents, backend, HF_MS(n.now.ms + 1000)));
		assert_false(n.settled.agents.by_backend[backend].return_support);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(a_pin_goes_only_when_its_connection_is_listed_at_home),
		TEST(an_exception_ends_when_two_lists_lack_it),
		TEST(the_lists_of_another_lbhost_end_nothing),
		TEST(an_lbhost_of_the_previous_release_is_used),
		TEST(an_unsupported_lbhost_is_neither_used_nor_missing),
		TEST(the_connection_that_was_active_last_wins),
		TEST(a_list_corrects_a_pin_of_a_restarted_lbhost_without_new_connections),
		TEST(a_list_that_fails_leaves_nothing),
		TEST(a_costly_list_is_fetched_less_often),
		TEST(an_idle_backend_is_counted_soon_after_a_change),
		TEST(a_list_is_refused_beyond_its_quota),
		TEST(lists_beyond_their_quota_are_fetched_ever_less_often),
		TEST(a_lost_probe_fetches_no_long_list),
		TEST(a_refused_port_check_ends_returns_after_one_lost_probe),
		TEST(the_last_list_of_a_stopped_lbhost_becomes_pins),
		TEST(the_last_list_becomes_pins_at_once_when_returns_end),
		TEST(a_list_from_before_a_change_removes_no_pin),
		TEST(a_silent_backend_keeps_its_homes_and_costs_the_others_nothing),
		TEST(only_a_backend_that_cannot_be_reached_is_absent),
		TEST(a_backend_is_tried_from_a_change_until_its_next_list),
		TEST(a_backend_of_another_pool_can_deny_a_flow),
		TEST(probes_that_were_not_sent_are_not_missed),
		TEST(an_exception_is_counted_once_although_all_nodes_pin_it),
		TEST(a_backend_with_a_pin_is_never_counted_as_empty),
		TEST(a_node_keeps_probing_its_own_lbhost_while_that_starts),
		TEST(a_leaving_service_is_never_visible_but_gets_its_pins),
		TEST(a_connection_whose_service_has_moved_gets_a_pin_even_at_home),
		TEST(the_end_of_an_exception_leaves_the_pin_of_the_next_one),
		TEST(a_list_from_before_a_connection_does_not_refute_its_pin),
		TEST(a_backend_is_not_cleared_before_a_wrong_pin_can_be_refuted),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
