// SPDX-License-Identifier: BSD-2-Clause
#include <stdlib.h>

#include "lbnode/homes/core/summary.h"
#include "tests/unit/unit.h"

#define SIZE_MOST 70001

static struct hf_slot slots[SIZE_MOST];
static struct hf_summary *summary;

static void expect_homes(uint32_t size)
{
	for (uint32_t i = 0; i < size; i++)
		assert_int_equal(hf_summary_home(summary, i, HF_SUMMARY_SLOTS),
				 i < HF_SUMMARY_SLOTS && slots[i].home == slots[i].backend
					 ? slots[i].home
					 : HF_NO_BACKEND);
}

/* Some slots have no choice, and ids are far apart. */
static void replace_table(uint32_t size, uint32_t backends)
{
	hf_summary_clear(summary, size);
	for (uint32_t i = 0; i < size; i++) {
		const uint32_t number = i < backends ? 1 + i : random() % (backends + 1);

		slots[i] = (struct hf_slot){ .backend = number * 13 };
	}
	hf_summary_set_members(summary, slots, size);
	expect_homes(size);
}

static void move_homes(uint32_t size)
{
	for (uint32_t i = 0; i < size; i++)
		slots[i].home = random() % 4 ? slots[i].backend : slots[random() % size].home;
	hf_summary_update(summary, slots, size);
}

static void it_has_the_homes_that_are_choices(void **state)
{
	static const uint32_t backends[] = { 1, 255, 256, 2, 5000, 100, 0 };
	static const uint32_t sizes[] = { 65537, 5003, HF_SMALL_SUMMARY_SLOTS,
					  HF_SMALL_SUMMARY_SLOTS + 1, SIZE_MOST };

	(void)state;
	for (size_t s = 0; s < sizeof(sizes) / sizeof(sizes[0]); s++) {
		summary = test_calloc(1, hf_summary_bytes(sizes[s]));
		for (size_t b = 0; b < sizeof(backends) / sizeof(backends[0]); b++) {
			replace_table(sizes[s], backends[b]);
			assert_int_equal(summary->is_wide, backends[b] > 255);
			for (int round = 0; round < 3; round++) {
				move_homes(sizes[s]);
				expect_homes(sizes[s]);
			}
		}
		test_free(summary);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(it_has_the_homes_that_are_choices) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}
