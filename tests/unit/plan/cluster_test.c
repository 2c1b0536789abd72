// SPDX-License-Identifier: BSD-2-Clause
/* From syncd's view of the cluster to the data plane's. */
#include <arpa/inet.h>
#include <errno.h>
#include <string.h>

#include "lbnode/bpf/maps/cluster.h"
#include "lbnode/plan/core/cluster.h"
#include "lbnode/plan/core/tables.h"
#include "tests/unit/unit.h"

static struct hf_cluster c, former;
static struct hf_cluster_report news;
static uint16_t now[HF_SHARDS * 2], previous[HF_SHARDS * 2];

/* Members 0 to 3, this node being the first; each shard's owners the same. */
static void begin(uint16_t first, uint16_t second)
{
	memset(&news, 0, sizeof(news));
	memset(&former, 0, sizeof(former));
	news.self = 1000;
	news.epoch = 5;
	news.node_count = 4;
	news.replicas = 2;
	for (uint32_t i = 0; i < 4; i++) {
		news.node[i] = (struct hf_reported_node){ .id = 1000 + i, .ready = true };
		news.node[i].address.family = 4;
		news.node[i].address.word[0] = htonl(0xc0000201 + i);
	}
	for (uint32_t i = 0; i < HF_SHARDS; i++) {
		now[2 * i] = first;
		now[2 * i + 1] = second;
	}
	news.owners = now;
}

static void previously(uint16_t first, uint16_t second)
{
	for (uint32_t i = 0; i < HF_SHARDS; i++) {
		previous[2 * i] = first;
		previous[2 * i + 1] = second;
	}
	news.previous_owners = previous;
}

/* Candidates are peers, whose indices are the members' and one more. */
static void candidates_are(int a, int b, int d)
{
	assert_int_equal(hf_cluster_build(&c, &news, &former), 0);
	assert_int_equal(c.shard[17].candidate[0], a + 1);
	assert_int_equal(c.shard[17].candidate[1], b + 1);
	assert_int_equal(c.shard[17].candidate[2], d + 1);
}

static void who_does_not_own_asks_the_owners(void **state)
{
	(void)state;
	begin(2, 1);
	candidates_are(2, 1, -1);
	previously(3, 1);
	candidates_are(2, 1, 3);
}

static bool is_led_by_others(uint16_t first, uint16_t second)
{
	struct hf_shard_set shards;

	begin(first, second);
	hf_cluster_find_first_owned_by_others(&news, &shards);
	return hf_shard_set_has(&shards, 17);
}

static void only_the_first_owner_leads_a_shard(void **state)
{
	(void)state;
	assert_false(is_led_by_others(0, 1));
	assert_true(is_led_by_others(1, 0));
	assert_false(is_led_by_others(UINT16_MAX, UINT16_MAX));
}

static void an_owner_asks_the_previous_ones_first(void **state)
{
	(void)state;
	begin(0, 1);
	candidates_are(1, -1, -1);
	previously(3, 2);
	candidates_are(3, 2, 1);
}

static void suspects_come_last(void **state)
{
	(void)state;
	begin(2, 1);
	news.node[2].ready = false;
	candidates_are(1, 2, -1);
	previously(3, 1);
	candidates_are(1, 3, 2);
}

/* Nobody asks them, but their data planes may ask. */
static void the_gone_are_known(void **state)
{
	(void)state;
	begin(2, 1);
	previously(3, 2);
	news.node[3].gone = true;
	news.node[2].gone = true;
	candidates_are(1, -1, -1);
	assert_true(hf_is_peer(&c, news.node[3].address.word));
}

/* They may only have been late: where nobody else knows, their data planes are asked. */
static void the_lost_are_asked_if_nobody_else_knows(void **state)
{
	(void)state;
	begin(0, 1);
	previously(3, 2);
	news.node[3].gone = news.node[3].is_recently_lost = true;
	news.node[2].gone = news.node[2].is_recently_lost = true;
	candidates_are(1, 3, 2);
	news.node[2].is_recently_lost = false;
	candidates_are(1, 3, -1);
	/* One of them lives, or is this node. */
	news.node[2].gone = false;
	candidates_are(2, 1, -1);
	previously(3, 0);
	candidates_are(1, -1, -1);
	/* Handed over long ago. */
	begin(2, 3);
	news.node[3].gone = news.node[2].gone = true;
	candidates_are(-1, -1, -1);
}

/* A syncd that has just started knows of no owners before. */
static void who_was_asked_before_may_still_know(void **state)
{
	(void)state;
	begin(2, 1);
	candidates_are(2, 1, -1);
	former = c;
	news.self = 1000;
	for (uint32_t i = 0; i < HF_SHARDS; i++) {
		now[2 * i] = 0;
		now[2 * i + 1] = 99;
	}
	candidates_are(2, 1, -1);
	news.node[1].ready = false;
	candidates_are(2, 1, -1);
	news.node[1].gone = true;
	candidates_are(2, -1, -1);
	/* Members have other places, and one has left for good. */
	news.node[1].gone = false;
	news.node[2].id = 4711;
	news.node[3].id = 1001;
	news.node[1].id = 1003;
	candidates_are(3, -1, -1);
}

static void only_a_node_that_is_asked_needs_an_agent(void **state)
{
	(void)state;
	begin(0, 1);
	candidates_are(1, -1, -1);
	assert_true(hf_cluster_queries_node_without_lbnode(&c, &news));
	news.node[1].config_digest = 7;
	assert_false(hf_cluster_queries_node_without_lbnode(&c, &news));
}

static void members_are_found_by_their_addresses(void **state)
{
	uint32_t address[4] = { htonl(0xc0000202) };

	(void)state;
	begin(1, 2);
	assert_int_equal(hf_cluster_build(&c, &news, &former), 0);
	assert_true(hf_is_peer(&c, address));
	address[0] = htonl(0xc0000201); /* this node */
	assert_false(hf_is_peer(&c, address));
	address[0] = htonl(0xc0000209);
	assert_false(hf_is_peer(&c, address));
	assert_int_equal(c.self, 1000);
	assert_int_equal(c.peer[2].identity, 1001);
}

static void so_many_that_there_is_room_for(void **state)
{
	(void)state;
	begin(1, 2);
	news.node_count = HF_MAX_PEERS;
	for (uint32_t i = 0; i < HF_MAX_PEERS; i++) {
		news.node[i] = (struct hf_reported_node){ .id = 1000 + i, .ready = true };
		news.node[i].address.family = 4;
		news.node[i].address.word[0] = htonl(0x0a000001 + i * 7);
	}
	assert_int_equal(hf_cluster_build(&c, &news, &former), 0);
	for (uint32_t i = 1; i < HF_MAX_PEERS - 1; i++)
		assert_true(hf_is_peer(&c, news.node[i].address.word));
}

static void a_view_without_this_node_is_refused(void **state)
{
	(void)state;
	begin(1, 2);
	news.self = 4711;
	assert_int_equal(hf_cluster_build(&c, &news, &former), -ENOENT);
	/* Owners that are no members are nobody. */
	begin(77, 0xffff);
	candidates_are(-1, -1, -1);
}

/* Of one shard is enough; and until it is handed over. */
static void a_node_owns(void **state)
{
	(void)state;
	begin(2, 1);
	assert_false(hf_cluster_owns_any_shard(&news));
	now[2 * (HF_SHARDS - 1) + 1] = 0;
	assert_true(hf_cluster_owns_any_shard(&news));
	begin(2, 1);
	previously(3, 0);
	assert_true(hf_cluster_owns_any_shard(&news));
	previously(3, 1);
	assert_false(hf_cluster_owns_any_shard(&news));
	assert_true(hf_cluster_has_other_owners(&news));
	news.self = 1;
	assert_false(hf_cluster_owns_any_shard(&news));
	begin(0, 99); /* 99: nobody */
	assert_false(hf_cluster_has_other_owners(&news));
}

static void slots_remember(void **state)
{
	const uint16_t first[4] = { 1, 2, 3, 1 }, second[4] = { 1, 4, 3, 2 };
	struct hf_slot before[4], after[4];

	(void)state;
	hf_slots_fill(before, first, NULL, 4);
	for (int i = 0; i < 4; i++)
		assert_true(before[i].backend == first[i] && !before[i].previous &&
			    !before[i].flags);
	hf_slots_fill(after, second, before, 4);
	assert_true(after[0].previous == 0 && !after[0].flags);
	assert_true(after[1].backend == 4 && after[1].previous == 2 && after[1].flags);
	/* What did not change now keeps what it was before. */
	after[1].flags = 0;
	hf_slots_fill(before, second, after, 4);
	assert_true(before[1].previous == 2 && !before[1].flags);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(who_does_not_own_asks_the_owners),
		cmocka_unit_test(an_owner_asks_the_previous_ones_first),
		cmocka_unit_test(only_the_first_owner_leads_a_shard),
		cmocka_unit_test(suspects_come_last),
		cmocka_unit_test(the_gone_are_known),
		cmocka_unit_test(the_lost_are_asked_if_nobody_else_knows),
		cmocka_unit_test(who_was_asked_before_may_still_know),
		cmocka_unit_test(only_a_node_that_is_asked_needs_an_agent),
		cmocka_unit_test(members_are_found_by_their_addresses),
		cmocka_unit_test(so_many_that_there_is_room_for),
		cmocka_unit_test(a_view_without_this_node_is_refused),
		cmocka_unit_test(a_node_owns),
		cmocka_unit_test(slots_remember),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
