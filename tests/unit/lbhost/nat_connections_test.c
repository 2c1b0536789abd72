// SPDX-License-Identifier: BSD-2-Clause
/* Which connections behind NAT stay in lbhost's list after their entries have vanished. */
#include "lbhost/lists/nat_connections.h"
#include "tests/unit/unit.h"

#define SERVER 7

static struct hf_nat_table nat;
static uint32_t last_idle_ms;

static bool count_entry(void *count, const struct hf_conn_list_entry *entry)
{
	last_idle_ms = entry->value;
	return ++*(uint32_t *)count;
}

/* A dump with the clients from `first` up to `end`. Returns the number of untracked connections. */
static uint32_t dump(int64_t now, uint32_t first, uint32_t end, enum hf_nat_state state)
{
	const struct hf_nat_info translated = { state, { { SERVER }, 4 }, 0 };
	uint32_t untracked = 0;

	hf_nat_table_start_dump(&nat, HF_MS(now));
	for (uint32_t i = first; i < end; i++) {
		const struct hf_conn_list_entry entry = { HF_CONN_ENTRY_CONNECTION,
							  { .source = { i }, .family = 4 },
							  100 };

		assert_true(hf_nat_table_add(&nat, &entry, &translated));
	}
	assert_true(hf_nat_table_finish_dump(&nat, count_entry, &untracked));
	return untracked;
}

static void a_connection_stays_until_it_closes_or_its_time_is_up(void **state)
{
	(void)state;
	assert_int_equal(dump(0, 0, 100, HF_NAT_ESTABLISHED), 0);
	assert_int_equal(dump(5000, 0, 10, HF_NAT_ESTABLISHED), 90);
	assert_int_equal(last_idle_ms, 5100);
	assert_int_equal(dump(10000, 0, 20, HF_NAT_OTHER), 80);
	assert_int_equal(dump(HF_UNTRACKED_MS, 0, 0, HF_NAT_OTHER), 80);
	assert_int_equal(dump(HF_UNTRACKED_MS + 1, 0, 0, HF_NAT_OTHER), 0);
	hf_nat_table_clear(&nat);
}

static void unseen_ends_do_not_pile_up(void **state)
{
	(void)state;
	for (uint32_t i = 0; i < 50; i++)
		assert_in_range(dump(i, i * 1000, (i + 1) * 1000, HF_NAT_ESTABLISHED), 0,
				1000 + 4096);
	hf_nat_table_clear(&nat);
}

static void note_end(uint32_t client, uint32_t destination)
{
	hf_nat_table_mark_closed(
		&nat, &(struct hf_packet){ .source = { client }, { destination }, .family = 4 });
}

static void an_end_counts_by_either_address(void **state)
{
	(void)state;
	note_end(0, 0); /* of an earlier connection */
	assert_int_equal(dump(0, 0, 100, HF_NAT_ESTABLISHED), 0);
	note_end(1, 0);
	note_end(2, SERVER);
	note_end(3, SERVER + 1);
	assert_int_equal(dump(5000, 0, 0, HF_NAT_OTHER), 98);
	note_end(3, SERVER);
	assert_int_equal(dump(10000, 0, 0, HF_NAT_OTHER), 97);
	hf_nat_table_clear(&nat);
}

static void an_unacknowledged_entry_only_keeps_what_is_known(void **state)
{
	(void)state;
	assert_int_equal(dump(0, 0, 10, HF_NAT_ESTABLISHED), 0);
	note_end(1, 0);
	assert_int_equal(dump(5000, 0, 100, HF_NAT_UNACKNOWLEDGED), 0);
	assert_int_equal(dump(15000, 0, 0, HF_NAT_OTHER), 9);
	hf_nat_table_clear(&nat);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_connection_stays_until_it_closes_or_its_time_is_up),
		cmocka_unit_test(unseen_ends_do_not_pile_up),
		cmocka_unit_test(an_end_counts_by_either_address),
		cmocka_unit_test(an_unacknowledged_entry_only_keeps_what_is_known),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
