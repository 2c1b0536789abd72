// SPDX-License-Identifier: BSD-2-Clause
/* Single steps of the search, beginning with the three packets at the top of search.h. */
#include "lbnode/bpf/search/search.h"
#include "tests/unit/unit.h"

enum { WEB1 = 1, WEB2, WEB3 }; /* also their hosts */
enum { LB1 = 1, LB2, LB3 };

static struct hf_search_facts f;
static struct hf_search_step step;

static struct hf_backend_facts with_lbhost(uint16_t id)
{
	return (struct hf_backend_facts){ .return_host = id,
					  .id = id,
					  .has_next_hop = true,
					  .are_sockets_visible = true,
					  .has_conn_list = true };
}

/* An ACK arrives at lb2, in a slot that moves from web1 to web3. */
static int set_up(void **state)
{
	(void)state;
	f = (struct hf_search_facts){
		.kind = HF_KIND_WHOLE,
		.continues_tcp = true,
		.has_homes = true,
		.slot = { .backend = WEB3, .home = WEB1 },
		.new_flow_backend = WEB3,
		.home = with_lbhost(WEB1),
		.choice = with_lbhost(WEB3),
		.next_peer = LB1,
	};
	return 0;
}

static enum hf_search_action take_step(void)
{
	const uint32_t hosts[] = { 0, f.home.return_host, f.pinned.return_host,
				   f.choice.return_host };

	hf_tries_fill(&f.tries, f.pin, &f.slot, &(struct hf_extra_candidates){ 0 }, false);
	for (int i = 0; i < HF_TRIES; i++)
		f.tries.host[i] = hosts[f.tries.backend[i]];
	f.next_try = with_lbhost(hf_tries_next(&f.tries, f.returned_by));
	hf_search(&f, &step);
	return step.action;
}

static void expect_try_and_return(uint16_t backend)
{
	assert_int_equal(take_step(), HF_SEARCH_TRY);
	assert_int_equal(step.backend, backend);
	f.hops = 0;
	f.returned_by = backend;
	f.was_returned = true;
	f.pinned_returned_earlier |= backend == f.pinned.id;
}

static void the_home_is_tried_before_the_choice(void **state)
{
	(void)state;
	expect_try_and_return(WEB1);
	assert_int_equal(take_step(), HF_SEARCH_TRY);
	assert_int_equal(step.backend, WEB3);
}

static void without_lbhost_an_owner_is_asked(void **state)
{
	(void)state;
	f.has_homes = false;
	f.home.return_host = f.choice.return_host = 0;
	assert_int_equal(take_step(), HF_SEARCH_TO_PEER);
	f.hops = 1;
	f.pin = hf_pin(1, WEB1, HF_PIN_ESTABLISHED);
	assert_int_equal(take_step(), HF_SEARCH_USE_PIN);
	assert_int_equal(step.backend, WEB1);
}

static void a_first_datagram_comes_back_and_is_pinned(void **state)
{
	(void)state;
	f.continues_tcp = false;
	assert_int_equal(take_step(), HF_SEARCH_TO_PEER);
	assert_true(step.origin_wants_back);
	f.hops = 2;
	f.next_peer = 0;
	f.origin_peer = LB2;
	assert_int_equal(take_step(), HF_SEARCH_SEND_BACK);
	f.hops = 3;
	f.origin_peer = 0;
	f.is_back_at_origin = true;
	assert_int_equal(take_step(), HF_SEARCH_LAST_RESORT);
	assert_int_equal(step.backend, WEB3);
	assert_true(step.creates_pin);
}

/* Its NAT may have lost track of it. The last node may be too new to know that home. */
static void a_packet_that_all_deny_is_wanted_back_for_the_old_home(void **state)
{
	(void)state;
	expect_try_and_return(WEB1);
	expect_try_and_return(WEB3);
	assert_int_equal(take_step(), HF_SEARCH_TO_PEER);
	assert_int_equal(step.backend, WEB1);
	assert_true(step.has_tried_backends && step.origin_wants_back);
}

static void a_choice_without_a_route_has_denied_nothing(void **state)
{
	(void)state;
	f.choice = (struct hf_backend_facts){ .id = WEB3 };
	expect_try_and_return(WEB1);
	assert_int_equal(take_step(), HF_SEARCH_TO_PEER);
	assert_false(step.has_tried_backends);
}

static void the_last_node_tries_backends_that_nobody_has_asked(void **state)
{
	(void)state;
	f.hops = 2;
	f.next_peer = 0;
	assert_int_equal(take_step(), HF_SEARCH_TRY);
	f.has_search_just_failed = true; /* the packet has been here before */
	assert_int_equal(take_step(), HF_SEARCH_LAST_RESORT);
}

static void a_denied_pin_waits_for_the_route_to_a_living_backend(void **state)
{
	(void)state;
	f.pin = hf_pin(1, WEB2, HF_PIN_ESTABLISHED);
	f.pinned = with_lbhost(WEB2);
	f.choice = (struct hf_backend_facts){ .id = WEB3 };
	f.next_peer = 0;
	f.returned_by = WEB2;
	f.was_returned = f.pinned_returned_earlier = true;
	expect_try_and_return(WEB1);
	assert_int_equal(take_step(), HF_SEARCH_USE_PIN);
	assert_true(step.must_drop);
	f.choice.member_state = HF_IN_POOL_DOWN;
	assert_int_equal(take_step(), HF_SEARCH_USE_PIN);
	assert_false(step.must_drop);
}

/* No list has shown any socket yet. */
static void a_returned_pin_waits_for_that_route_just_after_a_restart(void **state)
{
	(void)state;
	f.pin = hf_pin(1, WEB2, HF_PIN_ESTABLISHED);
	f.pinned =
		(struct hf_backend_facts){ .return_host = WEB2, .id = WEB2, .has_next_hop = true };
	f.home = (struct hf_backend_facts){ .id = WEB1 };
	f.next_peer = 0;
	f.returned_by = WEB2;
	f.was_returned = f.pinned_returned_earlier = true;
	expect_try_and_return(WEB3);
	assert_int_equal(take_step(), HF_SEARCH_USE_PIN);
	assert_true(step.must_drop);
	f.is_also_backend = f.have_nodes_changed = true;
	assert_int_equal(take_step(), HF_SEARCH_USE_PIN);
	assert_true(step.must_drop);
}

static void a_hiding_home_does_not_end_the_search_in_a_fresh_slot(void **state)
{
	(void)state;
	f.home.are_sockets_visible = false;
	f.home.has_hidden_sockets = true;
	f.scan.next_backend = WEB2;
	expect_try_and_return(WEB1);
	expect_try_and_return(WEB3);
	assert_int_equal(take_step(), HF_SEARCH_TO_PEER);
	f.slot.flags = HF_SLOT_RECENTLY_CHANGED;
	assert_int_equal(take_step(), HF_SEARCH_SCAN_POOL);
}

/* The home may just have lost its lbhost, too, and would then keep the packet. */
static void a_silent_pin_is_followed_if_lbhost_was_removed_there(void **state)
{
	(void)state;
	f.pin = hf_pin_as_silent(hf_pin(1, WEB2, HF_PIN_ESTABLISHED));
	f.pinned = (struct hf_backend_facts){ .id = WEB2, .has_next_hop = true };
	f.fits_newer_conn_tunnel = true;
	assert_int_equal(take_step(), HF_SEARCH_TRY);
	f.pinned.has_lbhost_exited = true;
	assert_int_equal(take_step(), HF_SEARCH_USE_PIN);
}

static void a_pin_without_lbhost_does_not_wait_for_the_rest_of_the_pool(void **state)
{
	(void)state;
	f.pin = hf_pin_as_silent(hf_pin(1, WEB2, HF_PIN_ESTABLISHED));
	f.pinned = (struct hf_backend_facts){ .id = WEB2, .has_next_hop = true };
	f.fits_newer_conn_tunnel = true;
	f.scan.next_backend = WEB3 + 1;
	expect_try_and_return(WEB1);
	expect_try_and_return(WEB3);
	assert_int_equal(take_step(), HF_SEARCH_USE_PIN);
	f.pinned.is_unresponsive = true;
	assert_int_equal(take_step(), HF_SEARCH_SCAN_POOL);
}

static void a_denied_guess_gives_way_to_the_home(void **state)
{
	(void)state;
	f.pin = hf_pin_armed(hf_pin(1, WEB2, HF_PIN_TENTATIVE));
	f.pinned = with_lbhost(WEB2);
	f.next_peer = 0;
	/* This node's agent has just started. */
	f.home.are_sockets_visible = f.home.has_conn_list = false;
	expect_try_and_return(WEB1);
	expect_try_and_return(WEB3);
	expect_try_and_return(WEB2);
	assert_int_equal(take_step(), HF_SEARCH_LAST_RESORT);
	assert_int_equal(step.backend, WEB1);
}

/* Its clients are waiting for a reset. */
static void a_dead_home_is_not_the_last_resort(void **state)
{
	(void)state;
	f.home = (struct hf_backend_facts){ .id = WEB1, .member_state = HF_IN_POOL_DOWN };
	f.choice = (struct hf_backend_facts){ .id = WEB3, .has_next_hop = true };
	f.next_peer = 0;
	assert_int_equal(take_step(), HF_SEARCH_LAST_RESORT);
	assert_int_equal(step.backend, WEB3);
}

int main(void)
{
#define T(name) cmocka_unit_test_setup(name, set_up)
	const struct CMUnitTest tests[] = {
		T(the_home_is_tried_before_the_choice),
		T(without_lbhost_an_owner_is_asked),
		T(a_first_datagram_comes_back_and_is_pinned),
		T(a_packet_that_all_deny_is_wanted_back_for_the_old_home),
		T(a_choice_without_a_route_has_denied_nothing),
		T(the_last_node_tries_backends_that_nobody_has_asked),
		T(a_denied_pin_waits_for_the_route_to_a_living_backend),
		T(a_returned_pin_waits_for_that_route_just_after_a_restart),
		T(a_hiding_home_does_not_end_the_search_in_a_fresh_slot),
		T(a_silent_pin_is_followed_if_lbhost_was_removed_there),
		T(a_pin_without_lbhost_does_not_wait_for_the_rest_of_the_pool),
		T(a_denied_guess_gives_way_to_the_home),
		T(a_dead_home_is_not_the_last_resort),
	};

	return cmocka_run_group_tests_name("search", tests, NULL, NULL);
}
