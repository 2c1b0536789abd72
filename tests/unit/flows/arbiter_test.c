// SPDX-License-Identifier: BSD-2-Clause
/* Rules that hold for whole rows or columns of the arbiter's table. */
#include "lbnode/flows/core/arbiter.h"
#include "tests/unit/unit.h"

static enum hf_pin_action rule_on_other(enum hf_existing_pin held, enum hf_offer_kind offer)
{
	return hf_arbitrate(held, offer, false, HF_PINNED_LIST_UNKNOWN);
}

static enum hf_pin_action rule_on_same(enum hf_existing_pin held, enum hf_offer_kind offer)
{
	return hf_arbitrate(held, offer, true, HF_PINNED_LIST_UNKNOWN);
}

static bool loses_pin(enum hf_pin_action ruling)
{
	return ruling == HF_PIN_REPLACE || ruling == HF_PIN_REMOVE;
}

static void only_a_flow_that_needs_a_pin_gets_one(void **state)
{
	(void)state;
	for (enum hf_offer_kind offer = 0; offer < HF_OFFER_KINDS; offer++) {
		const bool needs_none =
			offer == HF_OFFER_CLOSED_RECORD || offer >= HF_OFFER_AT_HOME;

		assert_int_equal(rule_on_other(HF_EXISTING_NONE, offer),
				 needs_none ? HF_PIN_KEEP : HF_PIN_REPLACE);
	}
}

static void a_guess_replaces_nothing_and_yields_to_any_evidence(void **state)
{
	(void)state;
	for (enum hf_existing_pin held = HF_EXISTING_TENTATIVE; held < HF_EXISTING_KINDS; held++) {
		assert_int_equal(rule_on_other(held, HF_OFFER_TENTATIVE), HF_PIN_KEEP);
		assert_int_equal(rule_on_same(held, HF_OFFER_TENTATIVE), HF_PIN_KEEP);
	}
	for (enum hf_offer_kind offer = HF_OFFER_NEW_RECORD; offer < HF_OFFER_MISSING_ONCE; offer++)
		assert_int_equal(loses_pin(rule_on_other(HF_EXISTING_TENTATIVE, offer)),
				 offer != HF_OFFER_CLOSED_RECORD);
}

static void a_newer_connection_overrules_all_but_a_handshake_here(void **state)
{
	(void)state;
	for (enum hf_existing_pin held = 0; held < HF_EXISTING_KINDS; held++)
		assert_int_equal(rule_on_other(held, HF_OFFER_NEW_RECORD),
				 held == HF_EXISTING_NEW ? HF_PIN_KEEP : HF_PIN_REPLACE);
}

static void a_pin_in_use_yields_only_to_a_newer_connection_or_a_correction(void **state)
{
	(void)state;
	for (enum hf_offer_kind offer = 0; offer < HF_OFFER_KINDS; offer++)
		assert_int_equal(loses_pin(rule_on_other(HF_EXISTING_ACTIVE, offer)),
				 offer == HF_OFFER_NEW_RECORD || offer == HF_OFFER_CORRECTION ||
					 offer == HF_OFFER_CLIENT_RECORD);
}

static void a_right_pin_goes_only_at_home_or_at_its_end(void **state)
{
	(void)state;
	for (enum hf_offer_kind offer = 0; offer < HF_OFFER_KINDS; offer++)
		for (enum hf_existing_pin held = HF_EXISTING_SILENT; held < HF_EXISTING_KINDS;
		     held++)
			assert_int_equal(rule_on_same(held, offer) == HF_PIN_REMOVE,
					 offer == HF_OFFER_AT_HOME ||
						 offer == HF_OFFER_MISSING_TWICE);
	assert_int_equal(rule_on_same(HF_EXISTING_ACTIVE, HF_OFFER_MISSING_TWICE), HF_PIN_KEEP);
}

static void a_list_overrules_a_pin_only_if_the_rivals_list_agrees(void **state)
{
	(void)state;
	for (enum hf_offer_kind offer = HF_OFFER_EXCEPTION; offer < HF_OFFER_MISSING_ONCE; offer++)
		for (enum hf_existing_pin held = HF_EXISTING_OPENING; held < HF_EXISTING_KINDS;
		     held++) {
			assert_false(loses_pin(rule_on_other(held, offer)));
			assert_int_equal(hf_arbitrate(held, offer, false, HF_PINNED_LIST_NEWER),
					 HF_PIN_KEEP);
			assert_true(
				loses_pin(hf_arbitrate(held, offer, false, HF_PINNED_LIST_OLDER)));
			assert_int_equal(
				loses_pin(hf_arbitrate(held, offer, false, HF_PINNED_LIST_LACKS)),
				held >= HF_EXISTING_SILENT);
		}
}

static void silence_at_another_node_proves_nothing(void **state)
{
	(void)state;
	assert_int_equal(rule_on_other(HF_EXISTING_SILENT, HF_OFFER_SILENT_RECORD), HF_PIN_KEEP);
	assert_int_equal(rule_on_other(HF_EXISTING_SILENT, HF_OFFER_RECORD), HF_PIN_REPLACE);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(only_a_flow_that_needs_a_pin_gets_one),
		cmocka_unit_test(a_guess_replaces_nothing_and_yields_to_any_evidence),
		cmocka_unit_test(a_newer_connection_overrules_all_but_a_handshake_here),
		cmocka_unit_test(a_pin_in_use_yields_only_to_a_newer_connection_or_a_correction),
		cmocka_unit_test(a_right_pin_goes_only_at_home_or_at_its_end),
		cmocka_unit_test(a_list_overrules_a_pin_only_if_the_rivals_list_agrees),
		cmocka_unit_test(silence_at_another_node_proves_nothing),
	};

	return cmocka_run_group_tests_name("arbiter", tests, NULL, NULL);
}
