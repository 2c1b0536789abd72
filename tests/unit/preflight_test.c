// SPDX-License-Identifier: BSD-2-Clause
#include <signal.h>
#include <stdio.h>

#include "lib/bpf/xdp_link.h"
#include "lib/daemon/command_line.h"
#include "lib/daemon/preflight.h"
#include "tests/unit/unit.h"

/* bpffs takes no dots, VLAN interfaces have them. */
static void link_pins(void **state)
{
	char pin[HF_XDP_LINK_NAME_SIZE], interface[16];

	(void)state;
	assert_string_equal(hf_xdp_link_bpffs_pin("eth0.100", pin), "link-eth0:100");
	assert_true(hf_xdp_link_interface(pin, interface));
	assert_string_equal(interface, "eth0.100");
	assert_string_equal(hf_xdp_link_bpffs_pin("averylongname15", pin), "link-averylongname15");
	assert_true(hf_xdp_link_interface(pin, interface));
	assert_string_equal(interface, "averylongname15");
	assert_false(hf_xdp_link_interface("program", interface));
}

static int run_while_told_to_reload(void *reloads, const struct hf_daemon_options *options)
{
	sigset_t waiting;

	(void)options;
	raise(SIGHUP); /* its default action ends a process */
	sigpending(&waiting);
	*(int *)reloads = sigismember(&waiting, SIGHUP);
	signal(SIGHUP, SIG_IGN);
	hf_preflight_unblock_signals();
	return 0;
}

static void reload_waits_for_the_start(void **state)
{
	static const struct hf_daemon_program program = {
		.name = "preflight",
		.about = "",
		.epilog = "",
		.instance = "unit",
		.instance_doc = "",
		.debug = "",
		.run = run_while_told_to_reload,
	};
	char name[] = "preflight", *arguments[] = { name, NULL };
	int reloads = 0;

	(void)state;
	assert_int_equal(hf_daemon_main(&program, &reloads, 1, arguments), 0);
	assert_int_equal(reloads, 1);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(link_pins),
		cmocka_unit_test(reload_waits_for_the_start),
	};

	return cmocka_run_group_tests_name("preflight", tests, NULL, NULL);
}
