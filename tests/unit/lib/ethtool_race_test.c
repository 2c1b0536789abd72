// SPDX-License-Identifier: BSD-2-Clause
/* A card gets other queues, and so other counters, between two requests. */
#include <linux/ethtool.h>
#include <net/if.h>
#include <string.h>

#include "lib/kernel/interface_up.h"
#include "lib/nic/ethtool.h"
#include "tests/unit/unit.h"

/* How many counters the card has at each request. */
static struct counts {
	uint32_t announced, names, values;
} counts;

/* In place of the library's. Like older kernels, it ignores how much room the caller has. */
int hf_interface_ioctl(const char *name, unsigned long call, struct ifreq *request)
{
	struct ethtool_sset_info *sets = (void *)request->ifr_data;
	struct ethtool_gstrings *names = (void *)request->ifr_data;
	struct ethtool_stats *values = (void *)request->ifr_data;

	(void)name;
	(void)call;
	if (sets->cmd == ETHTOOL_GSSET_INFO) {
		sets->data[0] = counts.announced;
	} else if (names->cmd == ETHTOOL_GSTRINGS) {
		names->len = counts.names;
		for (size_t i = 0; i < counts.names; i++)
			memcpy(names->data + i * ETH_GSTRING_LEN, "tx_xdp_err",
			       sizeof("tx_xdp_err"));
	} else if (values->cmd == ETHTOOL_GSTATS) {
		values->n_stats = counts.values;
		for (size_t i = 0; i < counts.values; i++)
			values->data[i] = 1;
	}
	return 0;
}

static void steady_counters_are_added_up(void **state)
{
	(void)state;
	counts = (struct counts){ 8, 8, 8 };
	assert_int_equal(hf_ethtool_xdp_errors("eth0"), 8);
}

static void a_change_gives_no_result(void **state)
{
	static const struct counts changes[] = {
		{ 8, 8, 4 },	 { 8, 4, 4 },	      { 8, 0, 0 }, /* the answer of newer kernels */
		{ 8, 8, 20000 }, { 8, 20000, 20000 },
	};

	(void)state;
	for (size_t i = 0; i < sizeof(changes) / sizeof(changes[0]); i++) {
		counts = changes[i];
		assert_int_equal(hf_ethtool_xdp_errors("eth0"), -1);
	}
	assert_false(hf_ethtool_has_private_flag("eth0", "tx_xdp_err"));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(steady_counters_are_added_up),
		cmocka_unit_test(a_change_gives_no_result),
	};

	return cmocka_run_group_tests_name("ethtool_race", tests, NULL, NULL);
}
