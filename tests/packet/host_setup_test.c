// SPDX-License-Identifier: BSD-2-Clause
/* What `lbhost --set-up` changes about a host, in a network namespace: it stays so whatever others
 * do, and goes back to what it was. */
#include <errno.h>
#include <sched.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "lbhost/setup/setup.h"
#include "lbhost/vips.h"
#include "lib/base/cleanup.h"
#include "lib/daemon/preflight.h"
#include "lib/kernel/ipv4_setting.h"
#include "lib/kernel/next_hop.h"
#include "tests/unit/unit.h"

#define INSTANCE "host-setup-test"

static struct hf_host_settings settings = {
	.instance = INSTANCE,
	.interface = { "eth0" },
	.interface_count = 1,
};

static int make_host(void **state)
{
	(void)state;
	mkdir(HF_RUN_DIRECTORY, 0755); /* as lbhost does with its lock */
	if (unshare(CLONE_NEWNET) < 0)
		return -1;
	return system("ip link set lo up && ip link add eth0 type veth peer name far && "
		      "ip link set eth0 up && ip link set far up && "
		      "ip address add 192.0.2.21/24 dev eth0 && "
		      "ip -6 address add 2001:db8:be::21/64 dev eth0 nodad && "
		      "ip route add default via 192.0.2.1 && "
		      "echo 1 >/proc/sys/net/ipv4/conf/eth0/rp_filter");
}

static void set_vips(const char *first, const char *second)
{
	hf_prefix_parse(first, &settings.allowed[HF_HOST_VIP][0]);
	hf_prefix_parse(second, &settings.allowed[HF_HOST_VIP][1]);
	settings.allowed_count[HF_HOST_VIP] = 2;
}

static bool is_local(const char *text)
{
	struct hf_address address;
	struct hf_next_hop hop;

	hf_address_parse(text, &address);
	return hf_next_hop_find(&address, NULL, &hop) == 0 && hop.is_local;
}

static void expect_settings(int arp_ignore, int arp_announce, int rp_filter)
{
	assert_int_equal(hf_ipv4_sysctl_read("eth0", "arp_ignore"), arp_ignore);
	assert_int_equal(hf_ipv4_sysctl_read("eth0", "arp_announce"), arp_announce);
	assert_int_equal(hf_ipv4_sysctl_read("eth0", "rp_filter"), rp_filter);
}

static void a_host_is_set_up_and_put_back(void **state)
{
	(void)state;
	set_vips("203.0.113.0/24", "2001:db8:cafe::/64");
	assert_int_equal(hf_setup_check(&settings), 0);
	assert_int_equal(hf_setup_apply(&settings, false), 0);
	expect_settings(1, 2, 2);
	assert_true(is_local("203.0.113.10") && is_local("2001:db8:cafe::10"));

	/* Others change it. */
	assert_int_equal(system("ip route del local 203.0.113.0/24 dev lo && "
				"echo 0 >/proc/sys/net/ipv4/conf/eth0/arp_ignore"),
			 0);
	assert_int_equal(hf_setup_apply(&settings, false), 0);
	expect_settings(1, 2, 2);
	assert_true(is_local("203.0.113.10"));

	/* Other VIPs: what is still wanted stays. */
	set_vips("203.0.113.0/28", "2001:db8:cafe::/64");
	assert_int_equal(hf_setup_apply(&settings, false), 0);
	assert_true(is_local("203.0.113.10") && is_local("2001:db8:cafe::10"));
	assert_false(is_local("203.0.113.100"));

	assert_int_equal(hf_setup_undo(INSTANCE), 0);
	expect_settings(0, 0, 1);
	assert_false(is_local("203.0.113.10") || is_local("2001:db8:cafe::10"));
	assert_int_not_equal(system("tc qdisc show dev eth0 | grep -q clsact"), 0);
}

/* A VLAN is found in the same way. */
static void devices_on_top_keep_quiet_too(void **state)
{
	(void)state;
	assert_int_equal(system("ip link add link eth0 name upper type macvlan && ip link add br0 "
				"type bridge && "
				"ip link set upper master br0"),
			 0);
	set_vips("203.0.113.10", "2001:db8:cafe::10");
	assert_int_equal(hf_setup_apply(&settings, false), 0);
	assert_int_equal(hf_ipv4_sysctl_read("upper", "arp_ignore"), 1);
	assert_int_equal(hf_ipv4_sysctl_read("br0", "arp_announce"), 2);
	assert_int_equal(hf_ipv4_sysctl_read("far", "arp_ignore"), 0);
	assert_int_equal(system("grep -q 1 /proc/sys/net/ipv6/ip_nonlocal_bind"), 0);
	assert_int_equal(hf_setup_undo(INSTANCE), 0);
	assert_int_equal(hf_ipv4_sysctl_read("upper", "arp_ignore"), 0);
	assert_int_equal(system("grep -q 0 /proc/sys/net/ipv6/ip_nonlocal_bind"), 0);
	assert_int_equal(system("ip link del upper && ip link del br0"), 0);
}

/* As BGP would bring it, which counts more than the local route: its prefix is longer. */
static void a_route_to_a_vip_hides_nothing(void **state)
{
	(void)state;
	assert_int_equal(system("ip route add 203.0.113.9/32 via 192.0.2.2"), 0);
	set_vips("203.0.113.0/24", "2001:db8:cafe::/64");
	assert_int_equal(hf_setup_apply(&settings, true), 0);
	assert_true(is_local("203.0.113.9") && is_local("203.0.113.10"));
	assert_int_equal(hf_setup_apply(&settings, false), 0);
	assert_true(is_local("203.0.113.9"));
	assert_int_equal(hf_setup_undo(INSTANCE), 0);
	assert_false(is_local("203.0.113.9") || is_local("203.0.113.10"));
	assert_int_equal(system("ip route del 203.0.113.9/32"), 0);
}

/* VIPs on the loopback device, as the guide has them by hand. */
static void what_was_there_before_stays(void **state)
{
	(void)state;
	assert_int_equal(system("ip address add 203.0.113.10/32 dev lo && "
				"tc qdisc add dev eth0 clsact && "
				"echo 2 >/proc/sys/net/ipv4/conf/all/arp_announce"),
			 0);
	set_vips("203.0.113.10", "203.0.113.11");
	assert_int_equal(hf_setup_apply(&settings, false), 0);
	assert_true(is_local("203.0.113.10") && is_local("203.0.113.11"));
	assert_int_equal(hf_setup_undo(INSTANCE), 0);
	assert_true(is_local("203.0.113.10") && !is_local("203.0.113.11"));
	expect_settings(0, 2, 1);
	assert_int_equal(system("tc qdisc show dev eth0 | grep -q clsact"), 0);
}

static void vips_that_cut_the_host_off_are_refused(void **state)
{
	(void)state;
	set_vips("203.0.113.10", "192.0.2.0/24");
	assert_int_equal(hf_setup_check(&settings), -EINVAL); /* its own address */
	set_vips("203.0.113.10", "192.0.2.0/29");
	assert_int_equal(hf_setup_check(&settings), -EINVAL); /* its gateway */
	set_vips("203.0.113.10", "192.0.2.128/29");
	assert_int_equal(hf_setup_check(&settings), 0);
	hf_prefix_parse("198.51.100.16/28", &settings.allowed[HF_HOST_NODE][0]);
	settings.allowed_count[HF_HOST_NODE] = 1;
	set_vips("203.0.113.10", "198.51.100.0/24");
	assert_int_equal(hf_setup_check(&settings), -EINVAL); /* its nodes */
}

static enum hf_host_address_kind kind_of(const char *text)
{
	HF_AUTO_FREEIFADDRS struct ifaddrs *list = NULL;
	struct hf_address address;

	assert_int_equal(getifaddrs(&list) || hf_address_parse(text, &address), 0);
	return hf_address_kind(list, &address, settings.interface, settings.interface_count);
}

static void vips_are_told_from_the_hosts_own_addresses(void **state)
{
	(void)state;
	assert_int_equal(system("ip link add private type veth peer name dummy && "
				"ip link set dummy arp off && ip -batch - <<END\n"
				"address add 10.1.0.1/24 dev private\n"
				"address add 10.1.0.2/24 dev private\n"
				"address add 10.2.0.1/24 dev eth0\n"
				"address add 198.51.100.1/32 dev lo\n"
				"address add 198.51.100.2/32 dev private\n"
				"address add 198.51.100.3/24 dev dummy\n"
				"address add 192.0.2.100/24 dev eth0 label eth0:1\nEND"),
			 0);
	assert_int_equal(kind_of("10.1.0.1"), HF_HOST_OWN);
	assert_int_equal(kind_of("10.2.0.1"), HF_HOST_OWN);
	assert_int_equal(kind_of("2001:db8:be::21"), HF_HOST_OWN);
	assert_int_equal(kind_of("198.51.100.1"), HF_HOST_ON_LOOPBACK);
	assert_int_equal(kind_of("198.51.100.2"), HF_HOST_MAYBE_VIP);
	assert_int_equal(kind_of("198.51.100.3"), HF_HOST_MAYBE_VIP);
	assert_int_equal(kind_of("192.0.2.100"), HF_HOST_MAYBE_VIP);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_host_is_set_up_and_put_back),
		cmocka_unit_test(devices_on_top_keep_quiet_too),
		cmocka_unit_test(a_route_to_a_vip_hides_nothing),
		cmocka_unit_test(what_was_there_before_stays),
		cmocka_unit_test(vips_that_cut_the_host_off_are_refused),
		cmocka_unit_test(vips_are_told_from_the_hosts_own_addresses),
	};

	return cmocka_run_group_tests(tests, make_host, NULL);
}
