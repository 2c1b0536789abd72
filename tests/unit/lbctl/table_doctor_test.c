// SPDX-License-Identifier: BSD-2-Clause
/* lbctl doctor names the pools whose tables are far larger than they need. */
#include <stdio.h>
#include <string.h>

#include "lbctl/doctor/tables.h"
#include "tests/unit/config_file.h"
#include "tests/unit/unit.h"

#define BACKENDS(weight)                                                                           \
	"backends: [{name: a, address: 192.0.2.1}, {name: b, address: 192.0.2.2, weight: " #weight \
	"}]"

static char found[4096];

/* Returns the number of findings, which `found` has as JSON. */
static size_t examine(const char *pool, int pools)
{
	struct hf_findings findings = { .list = json_array() };
	char text[8192];
	FILE *out = fmemopen(text, sizeof(text), "w");
	size_t count;

	fputs("cluster: {insecure: true}\nnode: {name: lb, interfaces: [eth0]}\nservices:\n", out);
	for (int i = 0; i < pools; i++)
		fprintf(out, "- {address: 203.0.113.1, port: %d, protocol: tcp, pool: p%d}\n",
			i + 1, i);
	fputs("pools:\n", out);
	for (int i = 0; i < pools; i++)
		fprintf(out, "- {name: p%d, %s}\n", i, pool);
	fclose(out);
	assert_int_equal(config_read(text, strlen(text)), 0);
	hf_doctor_tables(&findings, config);
	hf_config_free(config);
	assert_false(findings.is_bad);
	found[json_dumpb(findings.list, found, sizeof(found) - 1, 0)] = 0;
	assert_null(strstr(found, "doubtful")); /* scripts expect a sound node to be all good */
	count = json_array_size(findings.list);
	json_decref(findings.list);
	return count;
}

static void a_large_table_of_a_small_pool_is_named(void **state)
{
	(void)state;
	assert_int_equal(examine(BACKENDS(100), 1), 1);
	assert_non_null(strstr(found, "table_size to 2003.\""));
	assert_int_equal(
		examine("table_size: 1048573, affinity: client, affinity_timeout: 0, " BACKENDS(
				100),
			1),
		1);
	assert_non_null(strstr(found, "moves most of its clients"));
}

static void a_table_that_may_be_needed_is_not(void **state)
{
	(void)state;
	assert_int_equal(examine("table_size: 4001, " BACKENDS(100), 1), 0);
	assert_int_equal(examine(BACKENDS(1), 1), 0);
	assert_int_equal(examine("discover: {file: /members}, " BACKENDS(100), 1), 0);
}

static void many_pools_are_counted(void **state)
{
	(void)state;
	assert_int_equal(examine(BACKENDS(100), 30), 6);
	assert_non_null(strstr(found, "30 pools in all"));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_large_table_of_a_small_pool_is_named),
		cmocka_unit_test(a_table_that_may_be_needed_is_not),
		cmocka_unit_test(many_pools_are_counted),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
