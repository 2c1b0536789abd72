// SPDX-License-Identifier: BSD-2-Clause
/* What must never be announced: the carrier does not come while BIRD has a VIP in force that is not
 * to be out, and goes when it has no other. */
#include <stdio.h>

#include "bgp/core/announce.h"
#include "bgp/core/exports.h"
#include "tests/unit/unit.h"

static struct hf_announcer a;
static struct hf_exports in_force;

/* What is to be out, and what BIRD has in force: by the last number of 203.0.113.x. */
static void begin(const char *out, const char *bird)
{
	const struct hf_config_bgp rules = { .lease_time_ms = 10000 };
	char include[512] = "";
	size_t used = 0;

	hf_announcer_free(&a);
	hf_announcer_init(&a, &rules, HF_MS(0));
	for (const char *c = out; *c; c++) {
		struct hf_prefix vip;
		char text[32];

		snprintf(text, sizeof(text), "203.0.113.%c", *c);
		assert_int_equal(hf_prefix_parse(text, &vip), 0);
		assert_int_equal(hf_announcer_adopt(&a, &vip, false, HF_MS(0)), 0);
	}
	for (const char *c = bird; *c; c++)
		used += snprintf(include + used, sizeof(include) - used,
				 "    route 203.0.113.%c/32 via \"holdfast0\";\n", *c);
	assert_int_equal(hf_exports_expect(&in_force, include), 0);
}

static void it_comes_with_what_is_to_be_out_alone(void **state)
{
	(void)state;
	begin("12", "12");
	assert_true(hf_carrier_is_allowed(&a, &in_force, false));
	begin("12", "1");
	assert_true(hf_carrier_is_allowed(&a, &in_force, false));
	/* 2 is withdrawn, but BIRD has not taken that yet. */
	begin("1", "12");
	assert_false(hf_carrier_is_allowed(&a, &in_force, false));
}

static void it_stays_for_what_is_still_out(void **state)
{
	(void)state;
	begin("1", "12");
	assert_true(hf_carrier_is_allowed(&a, &in_force, true));
}

static void it_goes_when_nothing_is(void **state)
{
	(void)state;
	begin("", "12");
	assert_false(hf_carrier_is_allowed(&a, &in_force, true));
	begin("3", "12");
	assert_false(hf_carrier_is_allowed(&a, &in_force, true));
	begin("1", "");
	assert_false(hf_carrier_is_allowed(&a, &in_force, true));
}

/* In force, known to the announcer, and withdrawn: as good as unknown. */
static void what_is_withdrawn_is_not_out(void **state)
{
	(void)state;
	begin("12", "12");
	hf_announcer_tick(&a, HF_MS(10000 + HF_NO_LEASE_GRACE.ms));
	assert_non_null(hf_announcer_find(&a, &in_force.vips[0].vip));
	assert_false(hf_carrier_is_allowed(&a, &in_force, true));
	hf_announcer_free(&a);
	hf_exports_free(&in_force);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(it_comes_with_what_is_to_be_out_alone),
		cmocka_unit_test(it_stays_for_what_is_still_out),
		cmocka_unit_test(it_goes_when_nothing_is),
		cmocka_unit_test(what_is_withdrawn_is_not_out),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
