// SPDX-License-Identifier: BSD-2-Clause
/* The programs of checks through tunnels follow interfaces that come and go. */
#include <glob.h>
#include <sched.h>
#include <stdlib.h>
#include <sys/mount.h>

#include "lbnode/dataplane/probe_tunnel.h"
#include "lib/base/format.h"
#include "lib/bpf/bpffs.h"
#include "lib/bpf/tc_filter.h"
#include "tests/packet/verdict.h"
#include "tests/unit/unit.h"

#define INSTANCE "probe-hooks"
#define PAIRS	 130 /* of veths: more than get the programs without an address */

static const char configuration[] =
	"cluster: {insecure: true}\n"
	"node: {name: test, addresses: [198.51.100.16/28]}\n"
	"services: [{address: 203.0.113.1, port: 80, protocol: tcp, pool: p}]\n"
	"pools: [{name: p, backends: [{name: a, address: 192.0.2.1}]}]\n";

static struct harness h;
static struct hf_probe_tunnel *tunnel;

static int begin(void **state)
{
	struct hf_dataplane dataplane = { .bpf = NULL };

	(void)state;
	if (unshare(CLONE_NEWNET | CLONE_NEWNS) ||
	    mount("none", "/", NULL, MS_REC | MS_PRIVATE, NULL) ||
	    mount("bpf", "/sys/fs/bpf", "bpf", 0, NULL))
		return -1;
	harness_open(&h, configuration, 1024);
	dataplane.bpf = h.bpf;
	return hf_probe_tunnel_open(&tunnel, INSTANCE, &dataplane);
}

static int end(void **state)
{
	(void)state;
	hf_probe_tunnel_close(tunnel);
	harness_close(&h);
	return 0;
}

/* Each turn attaches to at least one interface. */
static void change_network(const char *command)
{
	assert_int_equal(system(command), 0);
	hf_probe_tunnel_update(tunnel);
	for (int turn = 0; turn < 2 * PAIRS; turn++)
		hf_probe_tunnel_catch_up(tunnel);
}

static bool has_program(const char *interface)
{
	const struct hf_tc_filter out = { "holdfast_probe_", "checks", HF_TC_HANDLE_CHECKS, true };

	return hf_tc_filter_position(&out, INSTANCE, interface) == HF_TC_FIRST;
}

static size_t count_pins(void)
{
	glob_t pins = { 0 };
	size_t count;

	glob(HF_BPFFS_ROOT "/" INSTANCE "/*", 0, NULL, &pins);
	count = pins.gl_pathc;
	globfree(&pins);
	return count;
}

static void containers_leave_room_for_an_uplink(void **state)
{
	(void)state;
	change_network(HF_FORMAT(
		"seq %d | sed 's,.*,link add pod& group 7 type veth,' | ip -batch -", PAIRS));
	assert_true(has_program("pod1"));
	change_network(
		"ip link add uplink group 7 type veth && ip address add 192.0.2.11/24 dev uplink");
	assert_true(has_program("uplink"));
}

static void deleted_interfaces_are_forgotten(void **state)
{
	(void)state;
	change_network("ip link delete group 7");
	assert_int_equal(count_pins(), 0);
	change_network("ip link add uplink type veth");
	assert_true(has_program("uplink"));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(containers_leave_room_for_an_uplink),
		cmocka_unit_test(deleted_interfaces_are_forgotten),
	};

	return cmocka_run_group_tests(tests, begin, end);
}
