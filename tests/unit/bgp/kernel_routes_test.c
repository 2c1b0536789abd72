// SPDX-License-Identifier: BSD-2-Clause
#include <string.h>

#include "bgp/core/kernel_routes.h"
#include "tests/unit/unit.h"

enum { KERNEL, BIRD, NETWORKD };

/* The protocols that a look reloads. */
static const char *look(struct hf_kernel_routes *routes)
{
	static const struct hf_reply_line lines[] = {
		{ 1002, false, "four       Kernel     master4    up     19:46:45.846" },
		{ 1006, false, "  Channel ipv4" },
		{ 1002, false, "six        Kernel     master6    up     19:46:45.846" },
		{ 1006, false, "  Channel ipv6" },
		{ 1002, false,
		  "spine1     BGP        ---        up     19:47:44.838  Established" },
		{ 1006, false, "  Channel ipv4" },
		{ 1002, false, "disabled   Kernel     other4     down   19:46:45.846" },
		{ 1006, false, "  Channel ipv4" },
	};
	static char names[100];
	const char *name;

	names[0] = '\0';
	for (size_t i = 0; i < sizeof(lines) / sizeof(lines[0]); i++)
		hf_kernel_routes_parse_line(routes, &lines[i]);
	while ((name = hf_kernel_routes_next_reload(routes, HF_MS(1000))))
		strncat(names, name, 10);
	return names;
}

static void lost_routes_are_reloaded_and_reported_once(void **state)
{
	struct hf_kernel_routes r = { .due_count = 0 };

	(void)state;
	hf_kernel_routes_removed(&r, HF_IPV6, NETWORKD);
	assert_string_equal(look(&r), "six");
	hf_kernel_routes_removed(&r, HF_IPV6, BIRD); /* which replaces a route in two steps */
	assert_true(hf_kernel_routes_added(&r, HF_IPV6, BIRD, HF_MS(1010)));
	assert_false(hf_kernel_routes_added(&r, HF_IPV6, BIRD, HF_MS(1011)));
	assert_string_equal(look(&r), "");
}

static void bird_may_remove_its_own(void **state)
{
	struct hf_kernel_routes r = { .due_count = 0 };

	(void)state;
	hf_kernel_routes_removed(&r, HF_IPV4, BIRD);
	assert_string_equal(look(&r), "four"); /* its port is not known yet */
	assert_false(hf_kernel_routes_added(&r, HF_IPV4, BIRD, HF_MS(1010)));
	hf_kernel_routes_removed(&r, HF_IPV4, BIRD);
	hf_kernel_routes_removed(&r, HF_IPV6, KERNEL);
	assert_string_equal(look(&r), "");
}

static void a_change_by_bird_hides_no_loss(void **state)
{
	struct hf_kernel_routes r = { .due_count = 0 };

	(void)state;
	hf_kernel_routes_removed(&r, HF_IPV4, NETWORKD);
	hf_kernel_routes_removed(&r, HF_IPV4, BIRD);
	hf_kernel_routes_added(&r, HF_IPV4, BIRD, HF_MS(900));
	assert_string_equal(look(&r), "four");
}

static void routes_come_back_with_their_source(void **state)
{
	struct hf_kernel_routes r = { .due_count = 0 };

	(void)state;
	hf_kernel_routes_address_changed(&r, true);
	hf_kernel_routes_address_changed(&r, false);
	assert_string_equal(look(&r), "");
	hf_kernel_routes_address_changed(&r, true);
	assert_string_equal(look(&r), "four");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(lost_routes_are_reloaded_and_reported_once),
		cmocka_unit_test(bird_may_remove_its_own),
		cmocka_unit_test(a_change_by_bird_hides_no_loss),
		cmocka_unit_test(routes_come_back_with_their_source),
	};

	return cmocka_run_group_tests_name("kernel_routes", tests, NULL, NULL);
}
