// SPDX-License-Identifier: BSD-2-Clause
/* Which cards receive an interface's packets. A bridge with one port imitates a Hyper-V interface
 * with its virtual function. */
#include <errno.h>
#include <linux/ethtool.h>
#include <linux/sockios.h>
#include <sched.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lib/kernel/interface_up.h"
#include "lib/nic/nic.h"
#include "tests/unit/unit.h"

static const char *upper_driver, *lower_driver;

/* In place of the library's. It knows only the drivers' names. */
int hf_interface_ioctl(const char *name, unsigned long call, struct ifreq *request)
{
	struct ethtool_drvinfo *info = (void *)request->ifr_data;

	if (call != SIOCETHTOOL || info->cmd != ETHTOOL_GDRVINFO)
		return -EOPNOTSUPP;
	snprintf(info->driver, sizeof(info->driver), "%s",
		 strcmp(name, "upper") == 0 ? upper_driver : lower_driver);
	return 0;
}

static int begin(void **state)
{
	(void)state;
	return unshare(CLONE_NEWNET | CLONE_NEWNS) ||
	       system("mount --make-rprivate / && mount -t sysfs sysfs /sys && "
		      "ip link add upper type bridge && ip link add lower master upper type veth");
}

static void the_virtual_function_is_a_card_too(void **state)
{
	(void)state;
	upper_driver = "hv_netvsc";
	lower_driver = "mlx5_core";
	assert_true(hf_nic_any_of("upper", hf_nic_restarts_on_attach));
}

static void the_port_of_a_bridge_is_not(void **state)
{
	(void)state;
	upper_driver = "bridge";
	lower_driver = "mlx5_core";
	assert_false(hf_nic_any_of("upper", hf_nic_restarts_on_attach));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(the_virtual_function_is_a_card_too),
		cmocka_unit_test(the_port_of_a_bridge_is_not),
	};

	return cmocka_run_group_tests_name("cards", tests, begin, NULL);
}
