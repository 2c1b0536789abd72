// SPDX-License-Identifier: BSD-2-Clause
/* The pins and changes of one pool cost no other pool, although they share backends or a bit. */
#include "tests/unit/homes/node.h"

static bool is_looked_for(uint32_t client, uint16_t pool)
{
	return hf_may_have_pin(&n.ranges, digest_of(client), pool);
}

/* Only pins in a table of a real size tell their ranges. */
static void use_whole_table(void)
{
	n.sharing.bucket_count = HF_BUCKETS_MIN;
}

static void sweep(int passes)
{
	for (int pass = 0; pass < passes; pass++) {
		for (uint32_t i = 0; i < n.sharing.bucket_count * HF_BUCKET_PINS; i++)
			hf_pin_marks_renew_and_export(&n.settled, &n.sharing, i / HF_BUCKET_PINS,
						      i % HF_BUCKET_PINS, n.now);
		hf_pin_marks_end_cycle(&n.settled);
	}
}

static void only_its_own_pool_looks_for_an_exception(void **state)
{
	(void)state;
	give_list(OTHER, 1, 0);
	assert_true(is_looked_for(1, 0));
	assert_false(is_looked_for(1, 1));
	hf_widen_pin_ranges(&n.ranges);
	assert_false(is_looked_for(2, 1));
	for (int i = 0; i < 2 * HF_RANGE_SWEEPS; i++) {
		assert_true(is_looked_for(1, 1));
		hf_age_pin_ranges(&n.ranges);
	}
	assert_false(is_looked_for(1, 0));
	n.settled.old_services = &n.services;
	hf_pin_marks_add_for_pin(&n.settled, digest_of(1), hf_pin(0, OTHER, HF_PIN_ESTABLISHED));
	assert_true(is_looked_for(1, 1));
}

/* It has the same backends and the same table as the first one, but no service in the table. */
static void add_twin_pool(uint16_t id)
{
	for (int b = HOME; b < BACKEND_END; b++)
		hf_memberships_add(n.memberships,
				   &(struct hf_membership){ .pool = id, .backend = b });
	n.settled.pool[id] = n.settled.pool[0];
	n.settled.pool[id].service_bits = 1U << id;
	n.settled.pool_end = id + 1;
	move_homes();
}

static void a_list_tells_which_pool_of_its_backend_a_pin_is_for(void **state)
{
	(void)state;
	use_whole_table();
	add_twin_pool(1);
	give_list(OTHER, 1, 0);
	hf_mark_all_pin_ranges(&n.ranges);
	sweep(2 * HF_RANGE_SWEEPS);
	assert_true(is_looked_for(1, 0));
	assert_false(is_looked_for(1, 1));
}

static void pins_of_a_pool_without_homes_cost_its_twin_nothing(void **state)
{
	(void)state;
	use_whole_table();
	add_twin_pool(1);
	n.settled.pool[0].can_have_homes = n.settled.pool[0].has_any_home = false;
	hf_all_homes_write_modes(&n.settled);
	pin_silent_flow(1, HOME);
	pin_silent_flow(2, HOME);
	pin_silent_flow(3, HOME);
	give_list(HOME, 1, 0);
	hf_mark_pool_pin_range(&n.ranges, digest_of(1), 1);
	hf_mark_pool_pin_range(&n.ranges, digest_of(2), 1);
	sweep(2 * HF_RANGE_SWEEPS);
	assert_false(is_looked_for(1, 1));
	assert_true(is_looked_for(2, 1)); /* it is not listed yet, so it may be a sample */
	assert_false(is_looked_for(3, 1));
}

static void a_pool_leaves_the_bit_that_another_one_crowds(void **state)
{
	(void)state;
	use_whole_table();
	n.settled.pool_end = POOLS;
	n.settled.pool[8] = n.settled.pool[0];
	begin_list(OTHER);
	hf_list_import_finish(&n.listing, 0, n.now);
	for (uint32_t client = 1; client <= 1500; client++)
		pin_silent_flow(client, OTHER);
	sweep(1);
	assert_int_equal(hf_pool_bit(&n.ranges, 0), hf_pool_bit(&n.ranges, 8));
	sweep(1);
	assert_int_not_equal(hf_pool_bit(&n.ranges, 0), hf_pool_bit(&n.ranges, 8));
	assert_int_equal(hf_pool_bit(&n.ranges, 0), 1);
}

static void a_shared_backend_is_cleared_for_the_pool_that_is_calm(void **state)
{
	(void)state;
	add_twin_pool(1);
	change_pool(0, HF_TABLES_AGREE);
	change_pool(1, HF_TABLES_DIFFER);
	assert_false(hf_homes_is_reconciled(&n.settled.pool[0], &n.settled.agents, HOME));
	give_list(HOME, 0, 0);
	assert_true(hf_homes_is_reconciled(&n.settled.pool[0], &n.settled.agents, HOME));
	assert_false(hf_homes_is_reconciled(&n.settled.pool[1], &n.settled.agents, HOME));
	change_pool(1, HF_TABLES_AGREE);
	n.now.ms += HF_POOL_STABLE_MS;
	move_homes();
	assert_true(hf_homes_is_reconciled(&n.settled.pool[0], &n.settled.agents, HOME));
	assert_false(hf_homes_is_reconciled(&n.settled.pool[1], &n.settled.agents, HOME));
}

static void a_wrong_pin_is_refuted_while_another_pool_changes(void **state)
{
	(void)state;
	add_twin_pool(1);
	pin_silent_flow(1, THIRD);
	change_pool(0, HF_TABLES_AGREE);
	change_pool(1, HF_TABLES_DIFFER);
	give_list(OTHER, 1, 0);
	assert_int_equal(pinned_to(1), THIRD);
	give_list(THIRD, 0, 0);
	give_list(OTHER, 1, 0);
	assert_int_equal(pinned_to(1), OTHER);
	assert_true(hf_homes_is_reconciled(&n.settled.pool[0], &n.settled.agents, OTHER));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(only_its_own_pool_looks_for_an_exception),
		TEST(a_list_tells_which_pool_of_its_backend_a_pin_is_for),
		TEST(pins_of_a_pool_without_homes_cost_its_twin_nothing),
		TEST(a_pool_leaves_the_bit_that_another_one_crowds),
		TEST(a_shared_backend_is_cleared_for_the_pool_that_is_calm),
		TEST(a_wrong_pin_is_refuted_while_another_pool_changes),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
