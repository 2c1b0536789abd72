// SPDX-License-Identifier: BSD-2-Clause
/* Arrays that grow. */
#include "lib/base/array.h"

#include "tests/unit/unit.h"

#define COUNT 100000

static void appending_seldom_reallocates(void **state)
{
	uint32_t *array = NULL, growths = 0;

	(void)state;
	for (uint32_t i = 0; i < COUNT; i++) {
		const size_t before = malloc_usable_size(array);

		if (!HF_ARRAY_RESERVE(array, i + 1))
			abort();
		growths += malloc_usable_size(array) != before;
		array[i] = i;
	}
	assert_in_range(growths, 1, 17);
	for (uint32_t i = 0; i < COUNT; i++)
		assert_int_equal(array[i], i);
	free(array);
}

static void an_overflow_leaves_the_array_unchanged(void **state)
{
	uint64_t *array = NULL, *before;

	(void)state;
	assert_true(HF_ARRAY_RESERVE(array, 0));
	before = array;
	assert_false(HF_ARRAY_RESERVE(array, SIZE_MAX / sizeof(*array) + 2));
	assert_false(HF_ARRAY_RESERVE(array, SIZE_MAX / sizeof(*array)));
	assert_ptr_equal(array, before);
	free(array);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(appending_seldom_reallocates),
		cmocka_unit_test(an_overflow_leaves_the_array_unchanged),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
