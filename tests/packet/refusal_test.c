// SPDX-License-Identifier: BSD-2-Clause
/* Why a driver refuses a native program. */
#include <bpf/libbpf.h>
#include <errno.h>
#include <net/if.h>
#include <sched.h>
#include <stdlib.h>
#include <string.h>

#include "lib/bpf/xdp_link.h"
#include "pass.skel.h"
#include "tests/unit/unit.h"

static struct pass_bpf *pass;

static int begin(void **state)
{
	(void)state;
	pass = pass_bpf__open_and_load();
	return pass && unshare(CLONE_NEWNET) == 0 &&
			       system("ip link add wide mtu 9000 type veth peer name far mtu "
				      "9000") == 0
		       ? 0
		       : -1;
}

static int end(void **state)
{
	(void)state;
	pass_bpf__destroy(pass);
	return 0;
}

static void the_drivers_own_words(void **state)
{
	int program = bpf_program__fd(pass->progs.pass);
	char reason[HF_XDP_REASON_SIZE];

	(void)state;
	hf_xdp_refusal_reason(if_nametoindex("lo"), program, -EOPNOTSUPP, reason);
	assert_non_null(strstr(reason, "does not support XDP in native mode"));
	hf_xdp_refusal_reason(9999, program, -ENODEV, reason);
	assert_string_equal(reason, "No such device");
}

/* A driver that has changed its mind gets no program by being asked. */
static void nothing_stays_attached(void **state)
{
	char reason[HF_XDP_REASON_SIZE];

	(void)state;
	hf_xdp_refusal_reason(if_nametoindex("wide"), bpf_program__fd(pass->progs.pass), -ERANGE,
			      reason);
	assert_string_equal(reason, strerror(ERANGE));
	assert_false(hf_xdp_has_program(if_nametoindex("wide")));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(the_drivers_own_words),
		cmocka_unit_test(nothing_stays_attached),
	};

	return cmocka_run_group_tests_name("refusal", tests, begin, end);
}
