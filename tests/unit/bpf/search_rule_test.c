// SPDX-License-Identifier: BSD-2-Clause
/* Enumerates the facts that can occur, and checks the rule of lbnode/bpf/search/search.h on each.
 */
#include <stdio.h>

#include "lbnode/bpf/search/search.h"
#include "tests/unit/unit.h"

enum { CHOICE = 1, HOME, OTHER, OF_REST, STRANGER }; /* ids of backends, and their hosts */
enum { PEER = 1, ORIGIN };

/* Goes through all results of a function's calls of choose(), like an odometer. */
struct choices {
	uint8_t value[24], count[24];
	uint32_t made;
};

static struct choices of_flow, of_node;
static struct hf_search_facts f;
static struct hf_backend_facts named;
static struct hf_search_step step;
static uint32_t actions_seen;

static uint32_t choose(struct choices *c, uint32_t count)
{
	c->count[c->made] = count;
	return c->value[c->made++];
}

/* False: all were made. */
static bool advance(struct choices *c)
{
	uint32_t at = c->made;

	c->made = 0;
	while (at && ++c->value[at - 1] == c->count[at - 1])
		c->value[--at] = 0;
	return at;
}

/* The facts. */

/* Only a home may be a backend that has left its pool. */
static struct hf_backend_facts choose_backend(uint16_t id)
{
	static const struct hf_backend_facts kinds[] = {
		{ .return_host = 1,
		  .has_next_hop = true,
		  .has_conn_list = true,
		  .are_sockets_visible = true },
		{ .return_host = 1, .has_next_hop = true }, /* new, without a list yet */
		{ .return_host = 1,
		  .has_next_hop = true,
		  .has_conn_list = true,
		  .has_hidden_sockets = true },
		{ .has_next_hop = true }, /* without lbhost */
		{ .has_next_hop = true, .has_lbhost_exited = true },
		{ .has_next_hop = true, .is_unresponsive = true, .member_state = HF_IN_POOL_DOWN },
		{ .has_conn_list = true, .are_sockets_visible = true }, /* without a route */
		{ .member_state = HF_IN_POOL_REMOVED },
	};
	const uint32_t count = sizeof(kinds) / sizeof(*kinds) - (id != HOME);
	struct hf_backend_facts b = kinds[choose(&of_flow, count)];

	b.id = id;
	b.return_host *= id;
	return b;
}

static struct hf_backend_facts backend_with(uint16_t id)
{
	if (id == f.choice.id)
		return f.choice;
	if (id == f.home.id)
		return f.home;
	if (id == f.pinned.id)
		return f.pinned;
	if (id == f.previous_home.id)
		return f.previous_home;
	return id == named.id ? named : (struct hf_backend_facts){ 0 };
}

static void choose_slot_and_pin(void)
{
	const uint16_t home = choose(&of_flow, HOME + 1), id = choose(&of_flow, OTHER + 1);
	const uint64_t pins[] = { hf_pin(1, id, HF_PIN_TENTATIVE),
				  hf_pin(1, id, HF_PIN_ESTABLISHED) - HF_PIN_IDLE_NEW,
				  hf_pin_as_silent(hf_pin(1, id, HF_PIN_CLOSING)) };

	f.slot = (struct hf_slot){ .backend = CHOICE, .home = home };
	f.has_homes = home || choose(&of_flow, 2);
	named = (struct hf_backend_facts){ 0 };
	f.previous_home.member_state = f.home.member_state = HF_IN_POOL_REMOVED;
	f.choice = choose_backend(CHOICE);
	if (home)
		f.home = home == CHOICE ? f.choice : choose_backend(HOME);
	if (!id)
		return;
	f.pinned = backend_with(id).id ? backend_with(id) : choose_backend(id);
	if (f.pinned.member_state == HF_IN_POOL_REMOVED) /* such a pin does not count */
		f.pinned = (struct hf_backend_facts){ 0 };
	else
		f.pin = pins[choose(&of_flow, 3)];
}

/* A backend outside the slot may be the flow's former home, or its cookie may name it. */
static void choose_suspect(void)
{
	if (f.pin && f.pinned.id != OTHER)
		return;
	if (choose(&of_flow, 2)) {
		f.previous_home = f.pin ? f.pinned : choose_backend(OTHER);
	} else if (!f.pin && choose(&of_flow, 2)) {
		named = choose_backend(OTHER);
		f.cookie_backend = OTHER;
	}
}

static void choose_envelope(void)
{
	f.hops = 1 + choose(&of_flow, 2);
	f.is_back_at_origin = f.hops == 2 && choose(&of_flow, 2);
	f.origin_wants_back =
		f.kind == HF_KIND_WHOLE && !f.is_back_at_origin && choose(&of_flow, 2);
}

static void choose_tcp_packet(void)
{
	enum { FROM_ROUTER, FROM_NODE, FROM_BACKEND };
	uint32_t from;
	int next;

	choose_slot_and_pin();
	choose_suspect();
	f.continues_tcp = true;
	f.kind = HF_KIND_WHOLE + choose(&of_flow, 3);
	f.is_reset = f.kind != HF_KIND_ICMP_ERROR && choose(&of_flow, 2);
	from = choose(&of_flow, 3);
	if (from == FROM_NODE)
		choose_envelope();
	if (from == FROM_BACKEND)
		f.returned_by = CHOICE + choose(&of_flow, STRANGER);
	f.was_returned = f.returned_by || (f.hops && choose(&of_flow, 2));
	hf_tries_fill(&f.tries, f.pin, &f.slot,
		      &(struct hf_extra_candidates){ .cookie_backend = f.cookie_backend,
						     .previous_home = f.previous_home.id },
		      f.home.member_state == HF_IN_POOL_DOWN);
	for (int i = 0; i < HF_TRIES; i++)
		f.tries.host[i] = backend_with(f.tries.backend[i]).return_host;
	next = hf_tries_next(&f.tries, f.returned_by);
	f.is_return_unexpected = next == HF_NEVER_TRIED && f.returned_by != OF_REST;
	if (next > 0)
		f.next_try = backend_with(next);
}

static void choose_other_packet(void)
{
	f.slot.backend = CHOICE;
	f.new_flow_backend = choose(&of_flow, 2) ? CHOICE : OTHER;
	f.kind = HF_KIND_WHOLE + choose(&of_flow, 3);
	if (choose(&of_flow, 2))
		choose_envelope();
	f.is_stateless = choose(&of_flow, 2);
	f.refuses_unknown = f.kind != HF_KIND_ICMP_ERROR && choose(&of_flow, 2);
	f.begins_flow = f.kind != HF_KIND_ICMP_ERROR && !f.hops && !f.refuses_unknown &&
			choose(&of_flow, 2);
	f.pin = !f.is_stateless && choose(&of_flow, 2) ? hf_pin(1, OTHER, HF_PIN_UDP) : 0;
}

static void choose_node(void)
{
	const bool has_rest = f.continues_tcp && !f.next_try.id;

	f.next_peer = f.hops < 2 && choose(&of_node, 2) ? PEER : 0;
	f.origin_peer = f.origin_wants_back && !f.next_peer && (!f.pin || hf_pin_is_obsolete(f.pin))
				? ORIGIN
				: 0;
	f.has_unreachable_peer = f.hops < 2 && !f.next_peer && choose(&of_node, 2);
	f.have_nodes_changed = choose(&of_node, 2);
	f.is_also_backend = f.have_nodes_changed && choose(&of_node, 2);
	f.is_lbnode_stalled = f.returned_by && choose(&of_node, 2);
	f.has_search_just_failed = f.continues_tcp && f.hops && choose(&of_node, 2);
	f.may_peer_lack_lbnode = !f.hops && hf_pin_is_obsolete(f.pin) && choose(&of_node, 2);
	f.pinned_returned_earlier = f.pin && f.returned_by && choose(&of_node, 2);
	f.fits_newer_conn_tunnel = f.pin && !f.hops && !f.returned_by && choose(&of_node, 2);
	f.scan.next_backend = has_rest && f.returned_by && choose(&of_node, 2) ? STRANGER : 0;
	f.scan.is_incomplete = (has_rest || f.hops) && f.continues_tcp && choose(&of_node, 2);
}

/* The rule. */

static void print_choices(const char *name, const struct choices *c)
{
	printf("choices for the %s:", name);
	for (uint32_t i = 0; i < c->made; i++)
		printf(" %u", c->value[i]);
	printf("\n");
}

static void require(bool holds, const char *claim)
{
	if (holds)
		return;
	print_choices("flow", &of_flow);
	print_choices("node", &of_node);
	fail_msg("action %d for backend %u violates: %s", step.action, step.backend, claim);
}

/* A wrong backend would answer it with a reset. */
static bool is_segment(void)
{
	return f.continues_tcp && f.kind != HF_KIND_ICMP_ERROR && !f.is_reset;
}

static void check_try(void)
{
	require(f.continues_tcp && !f.is_back_at_origin,
		"only TCP is tried, and not after its round trip");
	require(step.action == HF_SEARCH_TRY ? backend_with(step.backend).return_host
					     : f.scan.next_backend,
		"only backends that return packets are tried");
	require(step.backend != f.returned_by, "no backend is tried twice in a row");
	require(!f.hops || !f.has_search_just_failed,
		"a search that has just failed is not repeated");
}

static void check_for_good(void)
{
	const struct hf_backend_facts to = backend_with(step.backend);
	const bool cannot_tell = f.pin ? f.pinned.has_hidden_sockets || (!f.pinned.return_host &&
									 !f.pinned.is_unresponsive)
				       : f.home.has_hidden_sockets;

	if (step.action == HF_SEARCH_LAST_RESORT && !f.begins_flow && !f.is_stateless) {
		require(!f.next_peer && !f.origin_peer, "other nodes come before a guess");
		require(f.hops || !f.has_unreachable_peer || !f.have_nodes_changed,
			"a node that has just lost its routes to the owners does not guess");
	}
	if (!is_segment())
		return;
	if (f.returned_by) {
		require(!f.next_try.id && (!f.scan.next_backend || cannot_tell),
			"all backends are asked first");
		require(!f.next_peer || !to.return_host || !to.are_sockets_visible,
			"other nodes come before a backend that has denied it");
	}
	require(!f.scan.is_incomplete || to.has_hidden_sockets,
		"no reset while a backend can't be asked");
}

static void check_envelope(void)
{
	require(step.action == HF_SEARCH_TO_PEER ? f.next_peer : f.origin_peer, "the node exists");
	require(!step.has_tried_backends || f.was_returned, "only returns count as denials");
	if (step.has_tried_backends && !f.hops && is_segment())
		require(!f.next_try.id && !f.scan.is_incomplete && !f.is_lbnode_stalled,
			"a node vouches only for backends that it could ask");
}

static void check_pin(void)
{
	require(step.pin == f.pin || (f.returned_by && f.returned_by == f.pinned.return_host),
		"only its own backend changes a pin");
	require(step.pin ? hf_pin_backend(step.pin) == hf_pin_backend(f.pin)
			 : !f.pin || hf_pin_state(f.pin) == HF_PIN_TENTATIVE,
		"only a guess is removed, and no pin is redirected");
	if (step.creates_pin || step.try_effect)
		require(!f.is_reset && !f.is_stateless && !f.refuses_unknown,
			"only flows that go on get a pin");
	require(!step.try_effect || !step.pin, "a guess replaces no pin");
	require(!step.creates_pin || !step.requests_return, "a packet that must wait makes no pin");
}

static void check_step(void)
{
	const bool lacks_route =
		f.continues_tcp && (!f.choice.has_next_hop || (f.home.id && !f.home.has_next_hop));

	require((step.action == HF_SEARCH_DROP) == f.is_return_unexpected,
		"only unasked returns are refused");
	check_pin();
	if (step.must_drop || step.requests_return)
		require(f.have_nodes_changed || f.scan.is_incomplete || lacks_route,
			"no packet waits without a cause");
	if (step.action == HF_SEARCH_TRY || step.action == HF_SEARCH_SCAN_POOL)
		check_try();
	else if (step.action == HF_SEARCH_TO_PEER || step.action == HF_SEARCH_SEND_BACK)
		check_envelope();
	else if (step.action != HF_SEARCH_DROP && !step.must_drop && !step.requests_return)
		check_for_good();
}

static void check_all(void (*choose_packet)(void))
{
	uint64_t count = 0;

	actions_seen = 0;
	do {
		f = (struct hf_search_facts){ 0 };
		choose_packet();
		do {
			choose_node();
			hf_search(&f, &step);
			check_step();
			actions_seen |= 1U << step.action;
			count++;
		} while (advance(&of_node));
	} while (advance(&of_flow));
	printf("%llu combinations\n", (unsigned long long)count);
}

static void the_rule_holds_for_tcp(void **state)
{
	(void)state;
	check_all(choose_tcp_packet);
	assert_int_equal(actions_seen, (2U << HF_SEARCH_LAST_RESORT) - 1);
}

static void the_rule_holds_for_other_packets(void **state)
{
	(void)state;
	check_all(choose_other_packet);
	assert_int_equal(actions_seen, (2U << HF_SEARCH_LAST_RESORT) - (1U << HF_SEARCH_USE_PIN));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(the_rule_holds_for_other_packets),
		cmocka_unit_test(the_rule_holds_for_tcp),
	};

	return cmocka_run_group_tests_name("search_rule", tests, NULL, NULL);
}
