// SPDX-License-Identifier: BSD-2-Clause
/* Which nodes are to announce which VIP. */
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "bgp/core/vip_sets.h"
#include "lib/base/mix.h"
#include "tests/unit/unit.h"

#define NODES 8
#define K     3
#define VIPS  56 /* as many as there are ways to choose 3 of 8 nodes */

static struct hf_lease_vip vips[HF_VIPS_MAX];
static struct hf_ms now = { 1000 };

static void make_vips(uint32_t count, uint32_t nodes)
{
	for (uint32_t i = 0; i < count; i++) {
		vips[i] = (struct hf_lease_vip){ .nodes = nodes };
		vips[i].prefix.address.family = 4;
		vips[i].prefix.address.word[0] = __builtin_bswap32(i);
		vips[i].prefix.length = 32;
	}
}

/* Speakers 1 to `count`, as speaker `self` knows them. */
static void make_speakers(struct hf_speakers *s, uint32_t count, uint64_t self)
{
	struct hf_speaker list[1000] = { 0 };

	for (uint32_t i = 0; i < count; i++)
		list[i] = (struct hf_speaker){ .id = hf_hash_mix64(i + 1),
					       .weight = 100,
					       .config = 1 };
	assert_int_equal(hf_speakers_set(s, self ? hf_hash_mix64(self) : 0, list, count), 0);
}

static void choose(struct hf_vip_sets *sets, const struct hf_speakers *s, uint32_t count)
{
	assert_int_equal(hf_vip_sets_choose(sets, s, vips, count, now), 0);
}

static bool has_node(const struct hf_vip_set *set, uint64_t id)
{
	for (uint32_t i = 0; i < set->count; i++)
		if (set->node[i] == id)
			return true;
	return false;
}

static uint32_t count_common(const struct hf_vip_set *a, const struct hf_vip_set *b)
{
	uint32_t common = 0;

	for (uint32_t i = 0; i < a->count; i++)
		common += has_node(b, a->node[i]);
	return common;
}

static void no_two_vips_share_all_nodes(void **state)
{
	struct hf_vip_sets sets;
	struct hf_speakers s = { 0 };
	uint32_t mine = 0;

	(void)state;
	hf_vip_sets_init(&sets, now);
	make_vips(VIPS, K);
	make_speakers(&s, NODES, 1);
	choose(&sets, &s, VIPS);
	for (uint32_t i = 0; i < VIPS; i++) {
		assert_int_equal(sets.set[i].count, K);
		assert_ptr_equal(hf_vip_sets_find(&sets, &vips[i].prefix), &sets.set[i]);
		assert_int_equal(vips[i].elsewhere, !has_node(&sets.set[i], s.self));
		mine += !vips[i].elsewhere;
		for (uint32_t k = 0; k < i; k++)
			assert_in_range(count_common(&sets.set[i], &sets.set[k]), 0, K - 1);
	}
	assert_int_equal(mine, VIPS * K / NODES);
	hf_vip_sets_free(&sets);
	hf_speakers_free(&s);
}

static void all_nodes_choose_alike(void **state)
{
	struct hf_vip_sets first, other;
	struct hf_speakers s = { 0 };

	(void)state;
	make_vips(2 * VIPS, K);
	hf_vip_sets_init(&first, now);
	make_speakers(&s, NODES, 1);
	choose(&first, &s, 2 * VIPS);
	for (uint64_t self = 2; self <= NODES; self++) {
		hf_vip_sets_init(&other, now);
		make_speakers(&s, NODES, self);
		choose(&other, &s, 2 * VIPS);
		for (uint32_t i = 0; i < 2 * VIPS; i++)
			assert_memory_equal(first.set[i].node, other.set[i].node,
					    sizeof(first.set[i].node));
		hf_vip_sets_free(&other);
	}
	hf_vip_sets_free(&first);
	hf_speakers_free(&s);
}

/* A node that dies moves the VIPs that it had, and few others. */
static void few_vips_move(void **state)
{
	struct hf_vip_sets before, after;
	struct hf_speakers s = { 0 };
	uint32_t moved = 0;

	(void)state;
	make_vips(1000, K);
	hf_vip_sets_init(&before, now);
	hf_vip_sets_init(&after, now);
	make_speakers(&s, 40, 1);
	choose(&before, &s, 1000);
	make_speakers(&s, 39, 1);
	choose(&after, &s, 1000);
	for (uint32_t i = 0; i < 1000; i++) {
		uint32_t common = count_common(&before.set[i], &after.set[i]);

		moved += K - common - has_node(&before.set[i], hf_hash_mix64(40));
	}
	print_message("moved needlessly: %u\n", moved);
	assert_in_range(moved, 0, 50);
	hf_vip_sets_free(&before);
	hf_vip_sets_free(&after);
	hf_speakers_free(&s);
}

static uint32_t count_mine(uint32_t count)
{
	uint32_t mine = 0;

	for (uint32_t i = 0; i < count; i++)
		mine += !vips[i].elsewhere;
	return mine;
}

static void in_doubt_all_announce(void **state)
{
	struct hf_vip_sets sets;
	struct hf_speakers s = { 0 };

	(void)state;
	hf_vip_sets_init(&sets, now);
	make_vips(VIPS, K);
	/* Nothing is known yet; nor soon. */
	choose(&sets, &s, VIPS);
	assert_int_equal(count_mine(VIPS), 0);
	now.ms += HF_VIP_SETS_GRACE.ms;
	choose(&sets, &s, VIPS);
	assert_int_equal(count_mine(VIPS), VIPS);
	/* syncd goes, and is back in time; or is not. */
	make_speakers(&s, NODES, 1);
	choose(&sets, &s, VIPS);
	assert_int_equal(count_mine(VIPS), VIPS * K / NODES);
	now.ms += HF_VIP_SETS_GRACE.ms - 1;
	make_speakers(&s, 0, 0);
	choose(&sets, &s, VIPS);
	assert_int_equal(count_mine(VIPS), VIPS * K / NODES);
	now.ms += 1;
	choose(&sets, &s, VIPS);
	assert_int_equal(count_mine(VIPS), VIPS);
	/* There are too few. */
	make_speakers(&s, K - 1, 1);
	choose(&sets, &s, VIPS);
	assert_int_equal(count_mine(VIPS), VIPS);
	/* Others don't know yet that this node can announce. */
	make_speakers(&s, K, K + 1);
	choose(&sets, &s, VIPS);
	assert_in_range(count_mine(VIPS), VIPS / 2, VIPS - 1);
	/* Some VIPs are everywhere. */
	make_vips(VIPS, 0);
	choose(&sets, &s, VIPS);
	assert_int_equal(count_mine(VIPS), VIPS);
	hf_vip_sets_free(&sets);
	hf_speakers_free(&s);
}

static void other_configurations(void **state)
{
	struct hf_vip_sets sets;
	struct hf_speakers s = { 0 };

	(void)state;
	hf_vip_sets_init(&sets, now);
	make_vips(VIPS, K);
	make_speakers(&s, NODES, 1);
	for (uint32_t i = 0; i < NODES; i++)
		s.speaker[i].config = s.speaker[i].id == s.self ? 2 : 1;
	choose(&sets, &s, VIPS);
	assert_int_equal(count_mine(VIPS), VIPS * K / NODES);
	now.ms += HF_VIP_SETS_GRACE.ms;
	choose(&sets, &s, VIPS);
	assert_int_equal(count_mine(VIPS), VIPS);
	hf_vip_sets_free(&sets);
	hf_speakers_free(&s);
}

static void vips_that_nodes_lack(void **state)
{
	struct hf_vip_sets sets;
	struct hf_speakers s = { 0 };
	uint64_t bit;

	(void)state;
	hf_vip_sets_init(&sets, now);
	make_vips(1, K);
	bit = hf_vip_hash_bit(hf_vip_hash(&vips[0].prefix));
	make_speakers(&s, NODES, 1);
	s.speaker[0].missing_vips = s.speaker[1].missing_vips = bit;
	s.speaker[2].missing_vips = ~bit;
	choose(&sets, &s, 1);
	assert_false(has_node(&sets.set[0], s.speaker[0].id));
	assert_false(has_node(&sets.set[0], s.speaker[1].id));
	/* Too few have it: who can, announces it. */
	for (uint32_t i = 0; i < NODES - K + 1; i++)
		s.speaker[i].missing_vips = bit;
	choose(&sets, &s, 1);
	assert_int_equal(count_mine(1), 1);
	assert_int_equal(sets.set[0].count, 0);
	/* It is nowhere, so that others with its bit stay where they are. */
	for (uint32_t i = 0; i < NODES; i++)
		s.speaker[i].missing_vips = bit;
	choose(&sets, &s, 1);
	assert_int_equal(sets.set[0].count, K);
	hf_vip_sets_free(&sets);
	hf_speakers_free(&s);
}

/* A VIP that leaves may be unknown to other nodes, so it must not change others' sets. */
static void a_vip_that_leaves(void **state)
{
	struct hf_vip_sets sets, without;
	struct hf_speakers s = { 0 };

	(void)state;
	make_speakers(&s, NODES, 1);
	make_vips(VIPS, K);
	hf_vip_sets_init(&sets, now);
	hf_vip_sets_init(&without, now);
	vips[0].is_removed = true;
	choose(&sets, &s, VIPS);
	assert_int_equal(hf_vip_sets_choose(&without, &s, vips + 1, VIPS - 1, now), 0);
	for (uint32_t i = 1; i < VIPS; i++)
		assert_memory_equal(sets.set[i].node, without.set[i - 1].node,
				    sizeof(sets.set[i].node));
	hf_vip_sets_free(&sets);
	hf_vip_sets_free(&without);
	hf_speakers_free(&s);
}

/* As large as it gets; how long it takes is only told. */
static void the_largest_cluster(void **state)
{
	const uint32_t nodes[] = { 13, 92, 1000 }, k[] = { 6, 2, 5 };
	struct hf_speakers s = { 0 };
	struct hf_vip_sets sets;

	(void)state;
	for (int i = 0; i < 3; i++) {
		clock_t begin = clock();

		make_vips(HF_VIPS_MAX, k[i]);
		make_speakers(&s, nodes[i], 1);
		hf_vip_sets_init(&sets, now);
		choose(&sets, &s, HF_VIPS_MAX);
		print_message("%u VIPs on %u of %u nodes: %ld us\n", HF_VIPS_MAX, k[i], nodes[i],
			      (long)(clock() - begin) * 1000000 / CLOCKS_PER_SEC);
		begin = clock();
		choose(&sets, &s, HF_VIPS_MAX);
		print_message("  and again: %ld us\n",
			      (long)(clock() - begin) * 1000000 / CLOCKS_PER_SEC);
		hf_vip_sets_free(&sets);
	}
	hf_speakers_free(&s);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(no_two_vips_share_all_nodes),
		cmocka_unit_test(all_nodes_choose_alike),
		cmocka_unit_test(few_vips_move),
		cmocka_unit_test(in_doubt_all_announce),
		cmocka_unit_test(other_configurations),
		cmocka_unit_test(vips_that_nodes_lack),
		cmocka_unit_test(a_vip_that_leaves),
		cmocka_unit_test(the_largest_cluster),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
