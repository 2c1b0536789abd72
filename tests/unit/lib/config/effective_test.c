// SPDX-License-Identifier: BSD-2-Clause
/* Effective values: defaults are filled in, and each value has one spelling. */
#include "lib/config/effective.h"

#include <string.h>

#include "tests/unit/config_file.h"
#include "tests/unit/unit.h"

static struct hf_config_values values_of(const char *text)
{
	struct hf_config_values values;

	if (config_read(text, strlen(text)) < 0)
		fail_msg("%s", config_error.text);
	assert_int_equal(hf_config_effective_values(config, NULL, &values), 0);
	hf_config_free(config);
	return values;
}

static void expect_setting(const char *text, const char *path, const char *value)
{
	struct hf_config_values values = values_of(text);
	const char *found = "not set";

	for (uint32_t i = 0; i < values.count; i++)
		if (strcmp(values.list[i].path, path) == 0)
			found = values.list[i].text;
	assert_string_equal(found, value);
	hf_config_values_free(&values);
}

static void expect_equal(const char *left, const char *right)
{
	struct hf_config_values a = values_of(left), b = values_of(right);

	assert_int_equal(a.count, b.count);
	for (uint32_t i = 0; i < a.count; i++) {
		assert_string_equal(a.list[i].path, b.list[i].path);
		assert_string_equal(a.list[i].text, b.list[i].text);
	}
	hf_config_values_free(&a);
	hf_config_values_free(&b);
}

static void derived_defaults_are_filled_in(void **state)
{
	const char *primary = CHECKED("role: primary\n    check: {type: tcp, interval: 1}");

	(void)state;
	expect_setting(primary, "pools[web].check.port", "80");
	expect_setting(primary, "pools[web].check.through", "tunnel");
	expect_setting(primary, "pools[web].check (VIP)", "203.0.113.10");
	expect_setting(primary, "pools[web].check.timeout", "0.5");
	expect_setting(primary, "pools[web].on_down", "reset");
	expect_setting(primary, "pools[web].fail_open", "false");
	expect_setting(primary, "pools[web].passive", "report");
	expect_setting(primary, "pools[web].backends (order)", "be1");
	expect_setting(CHECKED("encapsulation: gue"), "pools[web].last_chance", "true");
	expect_setting(HEAD SERVICES POOL "bgp: {local_as: 64512, vip_nodes: 2}\n",
		       "services[203.0.113.10 80 tcp].vip_nodes", "2");
	expect_setting(HEAD SERVICES POOL, "bgp.hold_down", "not set");
}

static void a_written_default_changes_nothing(void **state)
{
	(void)state;
	expect_equal(CHECKED("check: {type: http}"),
		     CHECKED("affinity: flow\n    cookie: none\n    last_chance: False\n"
			     "    check: {path: /, status: 200-399, timeout: 1.0, port: 80, "
			     "through: tunnel, interval: 2, type: HTTP}"));
	expect_equal(HEAD SERVICES POOL,
		     HEAD SERVICES POOL "metrics: {address: 127.0.0.1}\nannounce: {arp: false}\n");
}

static void spelling_changes_nothing(void **state)
{
	(void)state;
	expect_equal(HEAD POOL "services: [{address: '2001:db8::1', port: 80, protocol: tcp, "
			       "pool: web, deny: [10.0.0.0/8, 192.0.2.9]}]\n",
		     HEAD POOL "services: [{address: '2001:DB8:0::1/128', port: 80, protocol: 6, "
			       "pool: web, vip_nodes: all, deny: [192.0.2.9/32, 10.0.0.0/8]}]\n");
}

static void the_order_of_overlapping_ranges_counts(void **state)
{
	(void)state;
	expect_setting(HEAD SERVICES POOL "vip_ranges: [{addresses: 203.0.113.0-203.0.113.255}, "
					  "{addresses: 203.0.113.10, arp: false}]\n",
		       "vip_ranges[203.0.113.10] (preceded by)", "203.0.113.0/24");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(derived_defaults_are_filled_in),
		cmocka_unit_test(a_written_default_changes_nothing),
		cmocka_unit_test(spelling_changes_nothing),
		cmocka_unit_test(the_order_of_overlapping_ranges_counts),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
