// SPDX-License-Identifier: BSD-2-Clause
/* Nodes on a segment share virtual next hops. Their kernels answer for what they hold, so a node is
 * heard as long as its machine lives. */
#include <string.h>

#include "lib/net/neighbour_frame.h"
#include "lbnode/announce/core/l2_election.h"
#include "tests/unit/unit.h"

#define NODES	  4
#define HOPS	  16
#define LIFE	  HF_MS(10000)
#define FREQUENCY 50 /* ms between two turns */

static struct node {
	struct hf_l2_election steady;
	struct hf_speaker speaker;
	bool is_alive, is_hung; /* a hung agent's kernel still answers, until addresses expire */
	bool is_cut_off;	/* from the others and from the router, behind its switch */
	struct hf_ms until[HOPS];
	uint32_t moves; /* next hops that it has taken, or let go */
	uint32_t frames;
} node[NODES];
static const struct node *unheard;  /* by gossip; the switch answers for it from its cache */
static const struct node *shielded; /* the switch suppresses broadcasts to it */
static struct hf_config_steady config = { .next_hops = HOPS };
static struct hf_ms now;
static const struct node *known[HOPS]; /* to the router, as the holder of each next hop */

static uint32_t number_of(const struct hf_address *address)
{
	for (uint32_t i = 0; i < HOPS; i++)
		if (hf_address_equal(&node[0].steady.addrs[i].address, address))
			return i;
	fail();
	return 0;
}

static bool answers(const struct node *n, uint32_t hop)
{
	return n->is_alive && n->until[hop].ms > now.ms;
}

static int hold(void *context, const struct hf_l2_addr *held, struct hf_ms life)
{
	struct node *n = context;
	uint32_t hop = number_of(&held->address);

	n->moves += !answers(n, hop);
	n->until[hop].ms = now.ms + life.ms;
	return 0;
}

static void let_go(void *context, const struct hf_l2_addr *hop)
{
	struct node *n = context;

	n->moves++;
	n->until[number_of(&hop->address)].ms = 0;
}

/* All agents hear it, and the kernels of those that have the address answer a question. */
static void say(void *context, enum hf_neighbour_kind kind, const struct hf_l2_addr *hop)
{
	const struct hf_address *address = &hop->address;
	struct node *n = context;
	const uint8_t mac[6] = { 2, (uint8_t)(n - node) };

	n->frames++;
	if (kind == HF_NEIGHBOUR_CLAIM && !n->is_cut_off)
		known[number_of(address)] = n;
	for (struct node *other = node; other < node + NODES; other++) {
		const uint8_t its[6] = { 2, (uint8_t)(other - node) };

		if (other == n || other->is_cut_off != n->is_cut_off)
			continue;
		if (other == shielded && !hf_l2_addr_is_query_unicast(hop))
			continue;
		if (kind != HF_NEIGHBOUR_CLAIM && other == unheard &&
		    known[number_of(address)] == other)
			hf_l2_election_on_stale_reply(&n->steady, 1, address, its, now);
		else if (kind != HF_NEIGHBOUR_CLAIM && answers(other, number_of(address)))
			hf_l2_election_on_frame(&n->steady, HF_NEIGHBOUR_CLAIM, 1, address, its,
						now);
		if (other->is_alive && !other->is_hung)
			hf_l2_election_on_frame(&other->steady, kind, 1, address, mac, now);
	}
}

static const struct hf_l2_election_ops output = { hold, let_go, say };

/* Tells all nodes, or only `to`, which of them can announce. */
static void share(const bool speaks[NODES], struct node *to)
{
	for (struct node *n = node; n < node + NODES; n++) {
		struct hf_speaker list[NODES];
		struct hf_speakers speakers = { n->speaker.id, 0, list };

		for (int i = 0; i < NODES; i++)
			if (speaks[i])
				list[speakers.count++] = node[i].speaker;
		if (!to || to == n)
			hf_l2_election_assign_roles(&n->steady, &speakers, speaks[n - node], now);
	}
}

static void run_for(int64_t ms)
{
	for (struct hf_ms end = HF_MS(now.ms + ms); now.ms < end.ms; now.ms += FREQUENCY)
		for (struct node *n = node; n < node + NODES; n++)
			if (n->is_alive && !n->is_hung)
				hf_l2_election_tick(&n->steady, now);
}

static void forget_moves(void)
{
	for (int i = 0; i < NODES; i++)
		node[i].moves = 0;
}

static uint32_t held_by(int i)
{
	uint32_t count = 0;

	for (uint32_t hop = 0; hop < HOPS; hop++)
		count += answers(&node[i], hop);
	return count;
}

static void assert_each_is_held_once(void)
{
	for (uint32_t hop = 0; hop < HOPS; hop++) {
		uint32_t holders = 0;

		for (int i = 0; i < NODES; i++)
			holders += answers(&node[i], hop);
		assert_int_equal(holders, 1);
	}
}

/* All but the last one speak. */
static int begin(void **state)
{
	struct hf_address vips[HOPS];

	config.next_hops = *state ? 0 : HOPS; /* or as many VIPs */
	now = HF_MS(1000000);
	unheard = shielded = NULL;
	hf_prefix_parse("192.0.2.64/28", &config.prefix_ipv4);
	for (int i = 0; i < HOPS; i++)
		vips[i] = hf_prefix_address(&config.prefix_ipv4, i);
	for (int i = 0; i < NODES; i++) {
		node[i] = (struct node){ .is_alive = true,
					 .speaker = { .id = 1000 + i, .weight = 100 } };
		hf_l2_election_init(&node[i].steady, &output, &node[i]);
		hf_l2_election_configure(&node[i].steady, &config, vips,
					 config.next_hops ? 0 : HOPS, LIFE, now);
		for (int k = 0; k < HOPS; k++)
			hf_l2_election_set_interface(&node[i].steady, &node[i].steady.addrs[k], 1,
						     now);
	}
	share((bool[]){ true, true, true, false }, NULL);
	run_for(1000);
	assert_each_is_held_once();
	forget_moves();
	return 0;
}

static void vips_are_spread_and_outlive_a_holder_without_gossip(void **state)
{
	(void)state;
	for (int i = 0; i < 3; i++)
		assert_in_range(held_by(i), HOPS / 3, HOPS / 3 + 1);
	run_for(5000);
	node[0].is_alive = false;
	run_for(700);
	assert_each_is_held_once();
}

static void vips_always_have_a_holder_during_a_drain(void **state)
{
	(void)state;
	share((bool[]){ false, true, true, false }, NULL);
	run_for(2 * FREQUENCY);
	assert_int_equal(held_by(0), 0);
	assert_each_is_held_once();
}

/* The others have just given way to its claims, and have not asked it since. */
static void a_holder_that_gets_no_broadcasts_is_drained(void **state)
{
	(void)state;
	node[0].is_cut_off = node[1].is_hung = node[2].is_hung = true;
	share((bool[]){ true, false, false, false }, NULL);
	run_for(1000);
	assert_int_equal(held_by(0), HOPS);
	node[0].is_cut_off = node[1].is_hung = node[2].is_hung = false;
	while (held_by(1) + held_by(2))
		run_for(FREQUENCY);

	shielded = &node[0];
	share((bool[]){ false, true, true, false }, NULL);
	run_for(2000);
	assert_int_equal(held_by(0), 0);
	assert_each_is_held_once();
}

static void many_vips_cause_few_frames(void **state)
{
	uint32_t before[NODES];

	(void)state;
	run_for(20000);
	for (int i = 0; i < NODES; i++)
		before[i] = node[i].frames;
	run_for(60000);
	for (int i = 0; i < NODES; i++)
		assert_in_range(node[i].frames - before[i], 60, 9 * 60);
}

static void only_its_announcement_shows_that_a_lost_holder_lives(void **state)
{
	(void)state;
	unheard = &node[0];
	share((bool[]){ false, true, true, false }, &node[1]);
	share((bool[]){ false, true, true, false }, &node[2]);
	run_for(20000);
	assert_each_is_held_once();
	assert_int_equal(node[0].moves, 0);
	node[0].is_alive = false;
	run_for(12000);
	assert_each_is_held_once();
}

static void a_switch_does_not_keep_a_dead_holder_alive(void **state)
{
	(void)state;
	unheard = &node[0];
	node[0].is_alive = false;
	share((bool[]){ false, true, true, false }, NULL);
	run_for(1200);
	assert_each_is_held_once();
}

static void a_node_joins(void **state)
{
	(void)state;
	share((bool[]){ true, true, true, true }, NULL);
	run_for(1000);
	assert_each_is_held_once();
	assert_int_not_equal(held_by(3), 0);
	assert_int_equal(node[0].moves + node[1].moves + node[2].moves, held_by(3));
	assert_int_equal(node[3].moves, held_by(3));
}

static void a_node_dies(void **state)
{
	uint32_t lost = held_by(1);

	(void)state;
	node[1].is_alive = false;
	run_for(1000);
	share((bool[]){ true, false, true, false }, NULL);
	run_for(500);
	assert_each_is_held_once();
	assert_int_equal(node[0].moves + node[2].moves, lost);
}

/* It holds on until others ask, and is not asked if there is nobody else. */
static void nodes_are_drained(void **state)
{
	(void)state;
	share((bool[]){ true, false, true, false }, NULL);
	run_for(1000);
	assert_int_equal(held_by(1), 0);
	assert_each_is_held_once();
	forget_moves();
	share((bool[]){ false, false, false, false }, NULL);
	run_for(20000);
	assert_each_is_held_once();
	assert_int_equal(node[0].moves + node[1].moves + node[2].moves, 0);
}

/* A syncd that has just started, or is cut off, knows nobody else. */
static void old_news_take_nothing(void **state)
{
	(void)state;
	share((bool[]){ true, false, false, false }, &node[0]);
	share((bool[]){ false, true, true, false }, &node[1]);
	run_for(20000);
	for (int i = 0; i < NODES; i++)
		assert_int_equal(node[i].moves, 0);
}

/* Then two have some next hops. Whoever is to have them, the router must learn it. */
static void a_partition_heals(void **state)
{
	(void)state;
	for (int i = 0; i < 50; i++) {
		node[0].is_cut_off = true;
		share((bool[]){ false, true, true, false }, &node[1]);
		share((bool[]){ false, true, true, false }, &node[2]);
		run_for(5000 + i * 230);
		assert_true(held_by(0) > 0);
		assert_int_equal(held_by(1) + held_by(2), HOPS);
		node[0].is_cut_off = false;
		run_for(3000);
		share((bool[]){ true, true, true, false }, NULL);
		run_for(60000);
		assert_each_is_held_once();
		for (uint32_t hop = 0; hop < HOPS; hop++)
			assert_true(answers(known[hop], hop));
	}
}

/* Its kernel takes the addresses away, the next in line hold them, and give them back. */
static void an_agent_hangs(void **state)
{
	uint32_t held = held_by(2);

	(void)state;
	node[2].is_hung = true;
	run_for(5000);
	assert_int_equal(held_by(2), held);
	run_for(15000);
	assert_int_equal(held_by(2), 0);
	assert_each_is_held_once();
	node[2].is_hung = false;
	run_for(2000);
	assert_int_equal(held_by(2), held);
	assert_each_is_held_once();
}

/* Each believes that the other is to have it: it stays where it is. */
static void nodes_disagree(void **state)
{
	(void)state;
	node[0].speaker.weight = 1000;
	share((bool[]){ true, true, true, false }, &node[1]);
	node[0].speaker.weight = 1;
	share((bool[]){ true, true, true, false }, &node[0]);
	run_for(60000);
	assert_each_is_held_once();
	assert_int_equal(node[0].moves + node[1].moves + node[2].moves, 0);
}

static void shares_follow_weights(void **state)
{
	uint32_t before = held_by(0);

	(void)state;
	node[0].speaker.weight = 400;
	share((bool[]){ true, true, true, false }, NULL);
	run_for(1000);
	assert_each_is_held_once();
	assert_true(held_by(0) > before);
	/* Nothing moves between the other two. */
	assert_int_equal(node[0].moves, held_by(0) - before);
	assert_int_equal(node[1].moves + node[2].moves, held_by(0) - before);
}

static void frames(void **state)
{
	static const uint8_t mac[6] = { 2, 0, 0, 0, 0, 7 };
	/* RFC 4861, section 4.4, with a checksum that was computed apart (RFC 8200, 8.1). */
	static const uint8_t advertisement[] = { 0x88, 0, 0xf8, 0xa6, 0x20, 0, 0, 0 };
	uint8_t frame[HF_NEIGHBOUR_FRAME_MAX], from[6];
	struct hf_address address, read;

	(void)state;
	for (int family = 4; family <= 6; family += 2)
		for (int kind = HF_NEIGHBOUR_PROBE; kind <= HF_NEIGHBOUR_CLAIM; kind++) {
			size_t length;

			hf_address_parse(family == 4 ? "192.0.2.64" : "2001:db8::40", &address);
			length = hf_neighbour_write(frame, kind, &address, mac);
			assert_int_equal(hf_neighbour_read(frame, length, &read, from), kind);
			assert_true(hf_address_equal(&read, &address));
			assert_memory_equal(from, mac, sizeof(mac));
			assert_int_equal(hf_neighbour_read(frame, 41, &read, from),
					 HF_NEIGHBOUR_OTHER);
		}
	assert_memory_equal(frame + 54, advertisement, sizeof(advertisement));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_prestate_setup_teardown(
			vips_are_spread_and_outlive_a_holder_without_gossip, begin, NULL, &config),
		cmocka_unit_test_prestate_setup_teardown(vips_always_have_a_holder_during_a_drain,
							 begin, NULL, &config),
		cmocka_unit_test_prestate_setup_teardown(
			a_holder_that_gets_no_broadcasts_is_drained, begin, NULL, &config),
		cmocka_unit_test_prestate_setup_teardown(many_vips_cause_few_frames, begin, NULL,
							 &config),
		cmocka_unit_test_prestate_setup_teardown(
			only_its_announcement_shows_that_a_lost_holder_lives, begin, NULL, &config),
		cmocka_unit_test_prestate_setup_teardown(a_switch_does_not_keep_a_dead_holder_alive,
							 begin, NULL, &config),
		cmocka_unit_test_setup(a_node_joins, begin),
		cmocka_unit_test_setup(a_node_dies, begin),
		cmocka_unit_test_setup(nodes_are_drained, begin),
		cmocka_unit_test_setup(old_news_take_nothing, begin),
		cmocka_unit_test_setup(a_partition_heals, begin),
		cmocka_unit_test_setup(an_agent_hangs, begin),
		cmocka_unit_test_setup(nodes_disagree, begin),
		cmocka_unit_test_setup(shares_follow_weights, begin),
		cmocka_unit_test(frames),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
