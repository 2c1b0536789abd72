// SPDX-License-Identifier: BSD-2-Clause
/* What a second `lbhost enable`, and `lbhost disable` with options, make of the stored options. */
#include "lbhost/setup/options.h"

#include "tests/unit/unit.h"

#define STORED \
	"-a 192.0.2.11 --vip=203.0.113.10 --port 203.0.113.10:80=8080/tcp --mtu 1400 --tc -Ieth0"

static const struct hf_program_option table[] = {
	{ "interface", 'I', .argument = "NAME" },
	{ "allow", 'a', .argument = "PREFIX" },
	{ "nodes", .argument = "PREFIX" },
	{ "vip", .argument = "PREFIX" },
	{ "port", .argument = "MAPPING" },
	{ "mtu", .argument = "BYTES" },
	{ .name = "generic" },
	{ .name = "tc" },
	{ .name = "allow-outage" },
	{ .name = NULL },
};

static char options[HF_LBHOST_OPTIONS_SIZE];

static const char *enable(const char *typed)
{
	snprintf(options, sizeof(options), "%s", typed);
	assert_true(hf_host_options_inherit(table, options, STORED));
	return options;
}

static const char *disable(const char *stored, const char *typed)
{
	struct hf_host_option missing;

	return hf_host_options_subtract(table, options, stored, typed, &missing) ? options : NULL;
}

static void enable_adds(void **state)
{
	(void)state;
	assert_string_equal(enable("--vip 203.0.113.11"), "--vip 203.0.113.11 " STORED);
	assert_string_equal(enable("--nodes 192.0.2.12 --port 203.0.113.10:80=8081/udp"),
			    "--nodes 192.0.2.12 --port 203.0.113.10:80=8081/udp " STORED);
	assert_string_equal(enable(STORED), STORED);
}

static void enable_replaces_what_it_gives_again(void **state)
{
	static const char typed[] = "--nod=192.0.2.11 --vip 203.0.113.10/32 --port "
				    "203.0.113.10:80=81 --mtu=1300 --generic --interface eth0";

	(void)state;
	assert_string_equal(enable(typed), typed);
}

static void disable_removes_only_what_it_names(void **state)
{
	(void)state;
	assert_string_equal(disable("--vip 203.0.113.11 " STORED, "--vip 203.0.113.10 --tc"),
			    "--vip 203.0.113.11 -a 192.0.2.11 --mtu 1400 -Ieth0");
	assert_null(disable(STORED, "--vip 203.0.113.11"));
}

static void a_mapping_stays_while_any_vip_has_it(void **state)
{
	(void)state;
	assert_string_equal(disable(STORED " --vip 203.0.113.0/24", "--vip 203.0.113.0/24"),
			    STORED);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(enable_adds),
		cmocka_unit_test(enable_replaces_what_it_gives_again),
		cmocka_unit_test(disable_removes_only_what_it_names),
		cmocka_unit_test(a_mapping_stays_while_any_vip_has_it),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
