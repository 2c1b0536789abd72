// SPDX-License-Identifier: BSD-2-Clause
/* Two nodes with five VIPs, behind a switch that counts each port's ARP frames. */
#include <sys/param.h>

#include "lbnode/announce/core/l2_election.h"
#include "tests/unit/unit.h"

#define VIPS	    5
#define FRAMES_MOST 1000
#define LIFE	    HF_MS(10000)

static struct node {
	struct hf_l2_election steady;
	uint8_t mac[6];
	bool is_off;
	enum hf_presence presence; /* to the other one */
	int64_t sent[FRAMES_MOST]; /* with its kernel's answers */
	uint32_t frames, peak;	   /* the most in a second */
} node[2];
static bool has_cache; /* the switch, which then answers for a node that is off */
static struct hf_ms now;

static void count_frame(struct node *n)
{
	uint32_t recent = 0;

	assert_true(n->frames < FRAMES_MOST);
	n->sent[n->frames++] = now.ms;
	for (uint32_t i = 0; i < n->frames; i++)
		recent += now.ms - n->sent[i] < 1000;
	n->peak = MAX(n->peak, recent);
}

static int hold(void *context, const struct hf_l2_addr *hop, struct hf_ms life)
{
	(void)context;
	(void)hop;
	(void)life;
	return 0;
}

static void let_go(void *context, const struct hf_l2_addr *hop)
{
	(void)context;
	(void)hop;
}

static struct node *other_than(const struct node *n)
{
	return &node[n == node];
}

static void deliver(const struct node *from, enum hf_neighbour_kind kind, bool is_answer,
		    const struct hf_address *vip)
{
	struct hf_l2_election *to = &other_than(from)->steady;

	if (kind == HF_NEIGHBOUR_CLAIM)
		hf_l2_election_set_presence(hf_l2_election_find(to, vip), from->presence, now);
	if (is_answer && (from->presence == HF_PRESENCE_DEAD || from->presence == HF_PRESENCE_LEFT))
		hf_l2_election_on_stale_reply(to, 1, vip, from->mac, now);
	else
		hf_l2_election_on_frame(to, kind, 1, vip, from->mac, now);
}

static void say(void *context, enum hf_neighbour_kind kind, const struct hf_l2_addr *hop)
{
	struct node *n = context, *other = other_than(n);

	count_frame(n);
	if (kind != HF_NEIGHBOUR_CLAIM &&
	    hf_l2_election_find(&other->steady, &hop->address)->is_held &&
	    (!other->is_off || (has_cache && !hop->is_held))) {
		count_frame(other);
		deliver(other, HF_NEIGHBOUR_CLAIM, true, &hop->address);
	}
	if (!other->is_off)
		deliver(n, kind, false, &hop->address);
}

static void run_for(int ms)
{
	for (const int64_t until = now.ms + ms; now.ms < until; now.ms += 10)
		for (struct node *n = node; n < node + 2; n++)
			if (!n->is_off)
				hf_l2_election_tick(&n->steady, now);
}

/* Tells a node that the first `count` nodes can announce. */
static void share(uint32_t to, uint32_t count)
{
	struct hf_speaker both[] = { { .id = 1, .weight = 100 }, { .id = 2, .weight = 100 } };

	hf_l2_election_assign_roles(&node[to].steady, &(struct hf_speakers){ to + 1, count, both },
				    to < count, now);
}

/* Tells the first node about the second. */
static void gossip(enum hf_presence presence)
{
	node[1].presence = presence;
	for (int i = 0; i < VIPS; i++)
		hf_l2_election_set_presence(&node[0].steady.addrs[i], presence, now);
	share(0, presence == HF_PRESENCE_SUSPECT ? 2 : 1);
}

static uint32_t held_by(int i)
{
	return hf_l2_election_count_held(&node[i].steady, true);
}

/* The first node starts alone, and the second one joins. */
static int begin(void **state)
{
	static const struct hf_l2_election_ops output = { hold, let_go, say };
	struct hf_address vips[VIPS];

	(void)state;
	now = HF_MS(1000000);
	has_cache = false;
	for (uint32_t i = 0; i < VIPS; i++)
		vips[i] = (struct hf_address){ { i + 1 }, 4 };
	for (int i = 0; i < 2; i++) {
		node[i] = (struct node){ .mac = { 2, i },
					 .is_off = i,
					 .presence = HF_PRESENCE_ALIVE };
		hf_l2_election_init(&node[i].steady, &output, &node[i]);
		hf_l2_election_configure(&node[i].steady, &(struct hf_config_steady){ 0 }, vips,
					 VIPS, LIFE, now);
		for (int k = 0; k < VIPS; k++)
			hf_l2_election_set_interface(&node[i].steady, &node[i].steady.addrs[k], 1,
						     now);
	}
	share(0, 1);
	run_for(2000);
	assert_int_equal(held_by(0), VIPS);
	node[1].is_off = false;
	share(0, 2);
	share(1, 2);
	run_for(30000);
	assert_in_range(held_by(1), 2, 3);
	return 0;
}

static int end(void **state)
{
	(void)state;
	for (int i = 0; i < 2; i++)
		assert_in_range(node[i].peak, 1, 12);
	return 0;
}

static void an_idle_pair_sends_two_frames_a_second(void **state)
{
	(void)state;
	node[0].frames = 0;
	run_for(60000);
	assert_in_range(node[0].frames, 1, 2 * 60);
}

static void all_vips_of_a_suspect_that_is_silent_move_at_once(void **state)
{
	for (int ms = 0; ms < 10000; ms += 500) {
		begin(state);
		run_for(ms);
		node[1].is_off = true;
		gossip(HF_PRESENCE_SUSPECT);
		run_for(250);
		assert_int_equal(held_by(0), VIPS);
		run_for(5000);
		end(state);
	}
}

static void a_holder_that_only_gossip_misses_keeps_its_vips(void **state)
{
	(void)state;
	for (enum hf_presence p = HF_PRESENCE_SUSPECT; p <= HF_PRESENCE_DEAD; p++) {
		gossip(p);
		run_for(20000);
		assert_in_range(held_by(0), 2, 3);
	}
}

static void a_drain_hands_over_one_vip_after_the_other(void **state)
{
	(void)state;
	share(0, 1);
	share(1, 1);
	run_for(2000);
	assert_int_equal(held_by(0), VIPS);
	assert_int_equal(held_by(1), 0);
}

static void the_cache_does_not_keep_a_dead_holder_alive(void **state)
{
	(void)state;
	has_cache = node[1].is_off = true;
	gossip(HF_PRESENCE_DEAD);
	run_for(1000);
	assert_int_equal(held_by(0), VIPS);
}

static void a_holder_that_has_left_gets_the_time_for_a_restart(void **state)
{
	(void)state;
	has_cache = node[1].is_off = true;
	gossip(HF_PRESENCE_LEFT);
	run_for(30000);
	assert_in_range(held_by(0), 2, 3);
	run_for(12000);
	assert_int_equal(held_by(0), VIPS);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, begin, end)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(an_idle_pair_sends_two_frames_a_second),
		cmocka_unit_test(all_vips_of_a_suspect_that_is_silent_move_at_once),
		TEST(a_holder_that_only_gossip_misses_keeps_its_vips),
		TEST(a_drain_hands_over_one_vip_after_the_other),
		TEST(the_cache_does_not_keep_a_dead_holder_alive),
		TEST(a_holder_that_has_left_gets_the_time_for_a_restart),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
