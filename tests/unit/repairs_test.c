// SPDX-License-Identifier: BSD-2-Clause
/* What other programs remove, and who is told of it. */
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "lib/kernel/repairs.h"
#include "tests/unit/unit.h"

#define S 1000

static const struct hf_repair *find(const char *name)
{
	const struct hf_repair *r;

	for (uint32_t i = 0; (r = hf_repair_get(i)); i++)
		if (strcmp(r->name, name) == 0)
			return r;
	return NULL;
}

static bool put_back(const char *name, int64_t at)
{
	return hf_repair_record(name, HF_REPAIR_RESTORED, HF_MS(at));
}

static bool recurs(const char *name, int64_t at)
{
	return hf_repair_recurs(find(name), HF_MS(at));
}

static void what_was_removed_once_is_logged_alone(void **state)
{
	(void)state;
	assert_true(put_back("once", 1000 * S));
	assert_false(recurs("once", 1000 * S));
	/* Somebody tries it again on the next day. */
	assert_true(put_back("once", 90000 * S));
	assert_false(recurs("once", 90001 * S));
}

static void what_is_removed_again_and_again_is_told(void **state)
{
	(void)state;
	assert_true(put_back("often", 1000 * S));
	assert_false(put_back("often", 1005 * S)); /* once a minute is enough for a log */
	assert_false(put_back("often", 1010 * S));
	assert_true(put_back("often", 1062 * S));
	assert_true(recurs("often", 1070 * S));
	assert_false(recurs("often", 1062 * S + 105 * S)); /* it has ended */
	/* By an agent that runs every half an hour. */
	assert_true(put_back("seldom", 1000 * S) && put_back("seldom", 2800 * S));
	assert_true(recurs("seldom", 4500 * S));
	assert_false(recurs("seldom", 6500 * S));
}

static void what_stays_missing_is_logged_once(void **state)
{
	(void)state;
	assert_false(hf_repair_record("filter", HF_REPAIR_INTACT, HF_MS(1)));
	assert_null(find("filter"));
	assert_true(hf_repair_record("filter", HF_REPAIR_MISSING, HF_MS(2)));
	assert_false(hf_repair_record("filter", HF_REPAIR_MISSING, HF_MS(3)));
	assert_true(find("filter")->is_missing);
	assert_false(hf_repair_record("filter", HF_REPAIR_INTACT, HF_MS(4)));
	assert_false(find("filter")->is_missing);
	assert_true(hf_repair_record("filter", HF_REPAIR_MISSING, HF_MS(5)));
}

static void other_processes_are_told(void **state)
{
	char path[64];

	(void)state;
	snprintf(path, sizeof(path), "/tmp/repairs-test-%d", getpid());
	hf_repairs_persist_to(path);
	put_back("two words", 7000 * S);
	put_back("two words", 7010 * S);
	hf_repairs_load("/nothing");
	assert_null(hf_repair_get(0));
	hf_repairs_load(path);
	assert_true(recurs("two words", 7011 * S));
	unlink(path);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(what_was_removed_once_is_logged_alone),
		cmocka_unit_test(what_is_removed_again_and_again_is_told),
		cmocka_unit_test(what_stays_missing_is_logged_once),
		cmocka_unit_test(other_processes_are_told),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
