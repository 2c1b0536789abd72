// SPDX-License-Identifier: BSD-2-Clause
/* Programs are attached beside those of others, with no more capabilities than the units have. tc's
 * tests use tcx or filters, whichever the kernel has. */
#include <bpf/bpf.h>
#include <cap-ng.h>
#include <errno.h>
#include <linux/if_link.h>
#include <linux/pkt_sched.h>
#include <linux/rtnetlink.h>
#include <net/if.h>
#include <sched.h>
#include <stdlib.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <unistd.h>

#include "lib/bpf/bpffs.h"
#include "lib/bpf/cls_bpf.h"
#include "lib/bpf/tc_node.h"
#include "lib/bpf/xdp_link.h"
#include "lib/daemon/preflight.h"
#include "lib/kernel/netlink.h"
#include "tests/unit/unit.h"
#include "others.skel.h"

#define INSTANCE   "hooks-test"
#define TCX_EGRESS 47
#define TCX_FIRST  (1U << 3)

static const struct hf_tc_filter filter = { "holdfast_test", "the test's program", 0x4846, true };
static struct others_bpf *programs;

static int begin(void **state)
{
	(void)state;
	mkdir(HF_RUN_DIRECTORY, 0755); /* as daemons do with their locks */
	if (unshare(CLONE_NEWNET | CLONE_NEWNS) ||
	    mount("none", "/", NULL, MS_REC | MS_PRIVATE, NULL) ||
	    mount("bpf", "/sys/fs/bpf", "bpf", 0, NULL) || hf_bpffs_make_dir(INSTANCE) ||
	    system("ip link add eth0 type veth peer name eth1 && ip link add eth2 type veth"))
		return -1;
	capng_get_caps_process();
	capng_update(CAPNG_DROP, CAPNG_EFFECTIVE | CAPNG_PERMITTED, CAP_SYS_ADMIN);
	return capng_apply(CAPNG_SELECT_CAPS);
}

static int end(void **state)
{
	(void)state;
	others_bpf__destroy(programs);
	return 0;
}

static void a_program_loads_although_an_optional_function_is_missing(void **state)
{
	(void)state;
	programs = others_bpf__open_and_load();
	assert_non_null(programs);
}

static void let_other_get_in_front(void)
{
	const int program = bpf_program__fd(programs->progs.accept_first);
	LIBBPF_OPTS(bpf_link_create_opts, first, .flags = TCX_FIRST);
	LIBBPF_OPTS(bpf_tc_hook, hook, .ifindex = if_nametoindex("eth0"),
		    .attach_point = BPF_TC_EGRESS);
	LIBBPF_OPTS(bpf_tc_opts, later, .prog_fd = program, .handle = 1, .priority = 1);

	if (hf_tc_has_tcx())
		assert_true(bpf_link_create(program, hook.ifindex, TCX_EGRESS, &first) >= 0);
	else
		assert_int_equal(bpf_tc_attach(&hook, &later), 0);
}

static void ours_gets_in_front_again(void **state)
{
	const int program = bpf_program__fd(programs->progs.holdfast_test);

	(void)state;
	assert_int_equal(hf_tc_filter_position(&filter, INSTANCE, "eth0"), HF_TC_MISSING);
	assert_int_equal(hf_tc_filter_attach(&filter, INSTANCE, "eth0", program), 0);
	assert_int_equal(hf_tc_filter_attach(&filter, INSTANCE, "eth0", program), 0);
	assert_int_equal(hf_tc_filter_position(&filter, INSTANCE, "eth0"), HF_TC_FIRST);
	let_other_get_in_front();
	assert_int_equal(hf_tc_filter_position(&filter, INSTANCE, "eth0"), HF_TC_NOT_FIRST);
	hf_tc_filter_restore(&filter, INSTANCE, "eth0", program);
	assert_int_equal(hf_tc_filter_position(&filter, INSTANCE, "eth0"), HF_TC_FIRST);
	hf_tc_filter_detach(&filter, INSTANCE, "eth0");
	assert_int_equal(hf_tc_filter_position(&filter, INSTANCE, "eth0"), HF_TC_MISSING);
}

static void a_node_stays_in_front_of_later_programs(void **state)
{
	const struct hf_tc_filter later = { "holdfast_test", "the test's program",
					    HF_TC_HANDLE_LBHOST, false };
	const int node = bpf_program__fd(programs->progs.accept_first);

	(void)state;
	assert_int_equal(hf_tc_filter_attach(&hf_tc_node_filter, INSTANCE, "eth0", node), 0);
	assert_int_equal(hf_bpffs_pin(INSTANCE, HF_TC_NODE_BPFFS_PIN("eth0"), node), 0);
	assert_int_equal(hf_tc_filter_attach(&later, INSTANCE, "eth0",
					     bpf_program__fd(programs->progs.holdfast_test)),
			 0);
	assert_int_equal(hf_tc_node_program_id("eth0"), hf_bpf_program_id(node));
	assert_int_equal(hf_tc_filter_position(&hf_tc_node_filter, INSTANCE, "eth0"), HF_TC_FIRST);
	assert_int_equal(hf_tc_filter_position(&later, INSTANCE, "eth0"), HF_TC_FIRST);
}

static void add_ingress_qdisc(const char *interface)
{
	char room[256] __attribute__((aligned(8)));
	struct nlmsghdr *request = mnl_nlmsg_put_header(room);
	struct tcmsg *tc = mnl_nlmsg_put_extra_header(request, sizeof(*tc));

	request->nlmsg_type = RTM_NEWQDISC;
	request->nlmsg_flags = NLM_F_REQUEST | NLM_F_ACK | NLM_F_CREATE;
	*tc = (struct tcmsg){ .tcm_ifindex = if_nametoindex(interface),
			      .tcm_handle = TC_H_MAJ(TC_H_INGRESS),
			      .tcm_parent = TC_H_INGRESS };
	mnl_attr_put_strz(request, TCA_KIND, "ingress");
	assert_int_equal(hf_netlink_request(NETLINK_ROUTE, request, NULL, NULL), 0);
}

static void an_outgoing_program_never_lands_on_an_ingress_qdisc(void **state)
{
	(void)state;
	add_ingress_qdisc("eth1");
	assert_int_equal(hf_tc_filter_attach(&filter, INSTANCE, "eth1",
					     bpf_program__fd(programs->progs.holdfast_test)),
			 hf_tc_has_tcx() ? 0 : -EXDEV);
	assert_int_equal(hf_tc_filter_position(&filter, INSTANCE, "eth1"),
			 hf_tc_has_tcx() ? HF_TC_FIRST : HF_TC_MISSING);
}

/* Uses filters on any kernel. Returns whether clsact was left, and adds it. */
static bool leave_in_turn(const struct hf_tc_hook *first, const struct hf_tc_hook *second)
{
	const int program = bpf_program__fd(programs->progs.holdfast_test);

	assert_int_equal(hf_cls_bpf_attach(first, program), 0);
	assert_int_equal(hf_cls_bpf_attach(second, program), 0);
	hf_cls_bpf_detach(first);
	hf_clsact_remove_added();
	assert_int_not_equal(hf_cls_bpf_position(second), HF_TC_MISSING);
	hf_cls_bpf_detach(second);
	hf_clsact_remove_added();
	return hf_clsact_set("eth2", true);
}

static void the_last_program_to_leave_removes_clsact(void **state)
{
	const struct hf_tc_filter checks = { "holdfast_test", "checks", HF_TC_HANDLE_CHECKS,
					     false };
	const struct hf_tc_hook node = { &checks, "node", if_nametoindex("eth2") };
	const struct hf_tc_hook host = { &filter, "host", if_nametoindex("eth2") };

	(void)state;
	assert_false(leave_in_turn(&node, &host));
	assert_true(leave_in_turn(&host, &node)); /* now it was there before */
}

/* Up to 0.2.0+20261229, checks had the same handle as lbhost. */
static void filters_with_a_former_handle_are_removed(void **state)
{
	const struct hf_tc_filter checks = { "holdfast_test", "checks", HF_TC_HANDLE_CHECKS, true };
	const struct hf_tc_hook now = { &checks, INSTANCE, if_nametoindex("eth2") };
	const struct hf_tc_hook former = { &filter, INSTANCE, if_nametoindex("eth2") };
	const int program = bpf_program__fd(programs->progs.holdfast_test);
	const int of_lbhost = bpf_program__fd(programs->progs.accept_first);

	(void)state;
	assert_int_equal(hf_cls_bpf_attach(&former, program), 0);
	assert_int_equal(hf_cls_bpf_attach(&now, program), 0);
	assert_int_equal(hf_cls_bpf_position(&former), HF_TC_MISSING);

	assert_int_equal(hf_cls_bpf_attach(&former, program), 0);
	hf_cls_bpf_detach(&now);
	assert_int_equal(hf_cls_bpf_position(&former), HF_TC_MISSING);

	assert_int_equal(hf_cls_bpf_attach(&former, of_lbhost), 0);
	assert_int_equal(hf_cls_bpf_attach(&now, program), 0);
	hf_cls_bpf_detach(&now);
	assert_int_equal(hf_cls_bpf_position(&former), HF_TC_FIRST);
}

static void a_refused_change_of_mode_leaves_the_former_program(void **state)
{
	const int program = bpf_program__fd(programs->progs.accept_all);

	(void)state;
	assert_int_equal(hf_xdp_attach(INSTANCE, "lo", program, true), 0);
	assert_int_equal(hf_bpffs_pin(INSTANCE, HF_PROGRAM_BPFFS_PIN, program), 0);
	assert_int_equal(hf_xdp_attach(INSTANCE, "lo", program, false), -EOPNOTSUPP);
	assert_true(hf_xdp_is_generic(if_nametoindex("lo")));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_program_loads_although_an_optional_function_is_missing),
		cmocka_unit_test(ours_gets_in_front_again),
		cmocka_unit_test(a_node_stays_in_front_of_later_programs),
		cmocka_unit_test(an_outgoing_program_never_lands_on_an_ingress_qdisc),
		cmocka_unit_test(the_last_program_to_leave_removes_clsact),
		cmocka_unit_test(filters_with_a_former_handle_are_removed),
		cmocka_unit_test(a_refused_change_of_mode_leaves_the_former_program),
	};

	return cmocka_run_group_tests(tests, begin, end);
}
