// SPDX-License-Identifier: BSD-2-Clause
/* Each host's role in each service. */
#include <stdlib.h>

#include "lbnode/hairpin/core/host_roles.h"
#include "tests/unit/unit.h"

#define LIFETIME_S 10

static struct hf_config_service services[] = { { .pool = 0 }, { .pool = 1 }, { .pool = 2 } };
static const struct hf_config config = { .services = services, .service_count = 3 };
static const struct hf_plan plan = { .config = &config };

static void role_follows_state_and_weight(void **state)
{
	static const struct {
		struct hf_backend_status backend;
		enum hf_service_role role;
	} cases[] = {
		{ { .state = HF_USABLE_STARTING, .weight = 10 }, HF_ROLE_SERVING },
		{ { .state = HF_USABLE_DOWN, .weight = 100 }, HF_ROLE_SERVING }, /* fails open */
		{ { .state = HF_USABLE_DOWN }, HF_ROLE_NONE },
		{ { .state = HF_USABLE_DISABLED }, HF_ROLE_TERMINATED },
		{ { .state = HF_USABLE_DRAINED }, HF_ROLE_DRAINING },
		{ { .state = HF_USABLE_DRAINED, .has_stopped = true }, HF_ROLE_NONE },
		{ { .state = HF_USABLE_UP }, HF_ROLE_DRAINING }, /* a backup */
		{ { .state = HF_USABLE_UP, .resets_connections = true }, HF_ROLE_TERMINATED },
	};

	(void)state;
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++)
		assert_int_equal(hf_role_of_backend(&cases[i].backend), cases[i].role);
}

static void host_has_the_roles_of_all_its_backends(void **state)
{
	struct hf_host_member members[] = {
		{ .host = 7, .backend = 3, .pool = 1, .role = HF_ROLE_DRAINING },
		{ .host = 9, .backend = 2, .pool = 2, .role = HF_ROLE_SERVING },
		{ .host = 7, .backend = 1, .pool = 0, .role = HF_ROLE_SERVING },
		{ .host = 7, .backend = 3, .pool = 0, .role = HF_ROLE_NONE },
	};
	struct hf_service_roles *roles;
	struct hf_host_members host;
	uint64_t digest;

	(void)state;
	hf_host_members_sort(members, 4);
	host = hf_host_members_at(members, members + 4);
	assert_int_equal(host.count, 3);
	roles = hf_host_roles_new(&plan, host, LIFETIME_S);
	assert_int_equal(roles->entry[0].role, HF_ROLE_SERVING);
	assert_int_equal(roles->entry[1].role, HF_ROLE_DRAINING);
	assert_int_equal(roles->entry[2].role, HF_ROLE_NONE);
	assert_int_equal(roles->lifetime_s, LIFETIME_S);
	free(roles);
	digest = hf_host_roles_digest(&plan, host);
	members[0].role = HF_ROLE_DRAINING;
	assert_int_not_equal(hf_host_roles_digest(&plan, host), digest);
}

static void roles_of_a_removed_host_outlast_the_probes(void **state)
{
	const struct hf_host_member removed = { .role = HF_ROLE_DRAINING, .is_unlisted = true };
	struct hf_service_roles *roles =
		hf_host_roles_new(&plan, (struct hf_host_members){ &removed, 1 }, LIFETIME_S);

	(void)state;
	assert_int_equal(roles->lifetime_s, HF_HAIRPIN_FOREVER);
	free(roles);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(role_follows_state_and_weight),
		cmocka_unit_test(host_has_the_roles_of_all_its_backends),
		cmocka_unit_test(roles_of_a_removed_host_outlast_the_probes),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
