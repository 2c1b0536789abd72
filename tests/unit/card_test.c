// SPDX-License-Identifier: BSD-2-Clause
#include <string.h>

#include "lib/nic/drivers.h"
#include "tests/unit/unit.h"

/* eth0, on a machine of eight processors. */
static struct hf_nic make_card(const char *driver, uint32_t mtu, uint32_t queues, uint32_t kernel)
{
	struct hf_nic card = {
		.interface = "eth0",
		.mtu = mtu,
		.mtu_interface = "eth0",
		.queues = queues,
		.queues_max = queues,
		.processors = 8,
		.kernel_version = kernel,
		.is_striding = strcmp(driver, "mlx5_core") == 0,
	};

	strcpy(card.driver, driver);
	return card;
}

static void expect_remedy(const struct hf_nic *card, const char *expected)
{
	char command[HF_NIC_TEXT_SIZE];

	assert_int_equal(hf_nic_xdp_remedy(card, true, command), expected[0] != '\0');
	assert_string_equal(command, expected);
}

static void refusals_have_a_command(void **state)
{
	struct hf_nic card = make_card("ena", 9001, 8, 6012);

	(void)state;
	expect_remedy(&card, "ip link set dev eth0 mtu 3498 && ethtool -L eth0 combined 4");
	card.mtu = 1500;
	expect_remedy(&card, "ethtool -L eth0 combined 4");
	card.queues = 4;
	expect_remedy(&card, "");
	card = make_card("gve", 1460, 16, 6012);
	expect_remedy(&card, "ethtool -L eth0 rx 8 tx 8 && ethtool -K eth0 lro off");
	card = make_card("mlx5_core", 9000, 8, 6001);
	expect_remedy(&card, "ethtool --set-priv-flags eth0 rx_striding_rq off && "
			     "ethtool -K eth0 lro off rx-gro-hw off");
	card = make_card("e1000e", 1500, 1, 6012);
	expect_remedy(&card, "");
}

static void nothing_is_wrong_that_can_not_be_seen(void **state)
{
	struct hf_nic card = make_card("mlx5_core", 1500, 8, 6012);
	char command[HF_NIC_TEXT_SIZE];

	(void)state;
	assert_false(hf_nic_xdp_remedy(&card, false, command));
	card = make_card("ena", 9001, 4, 6012);
	card.queues_max = 8;
	assert_true(hf_nic_xdp_remedy(&card, false, command));
	assert_string_equal(command, "ip link set dev eth0 mtu 3498");
}

static void what_a_later_kernel_takes_is_no_fault(void **state)
{
	struct hf_nic card = make_card("i40e", 9000, 8, 6001);

	(void)state;
	expect_remedy(&card, "ip link set dev eth0 mtu 3046");
	card.kernel_version = 6004;
	expect_remedy(&card, "");
	card = make_card("igb", 9000, 8, 6012);
	strcpy(card.mtu_interface, "bond0");
	expect_remedy(&card, "ip link set dev bond0 mtu 3046");
}

static void packets_out_of_reach_are_told(void **state)
{
	struct hf_nic card = make_card("mlx5_core", 9000, 8, 6012);
	char command[HF_NIC_TEXT_SIZE];

	(void)state;
	assert_true(hf_nic_hides_packets(&card, command));
	assert_string_equal(command, "ethtool --set-priv-flags eth0 rx_striding_rq off");
	card.kernel_version = 6018;
	assert_false(hf_nic_hides_packets(&card, command));
	card.kernel_version = 6012;
	card.mtu = 1600;
	assert_false(hf_nic_hides_packets(&card, command));
	card.mtu = 9000;
	card.is_striding = false;
	assert_false(hf_nic_hides_packets(&card, command));
}

static void lost_tags_are_told(void **state)
{
	struct hf_nic card = make_card("igb", 1500, 8, 6012);
	char command[HF_NIC_TEXT_SIZE];

	(void)state;
	assert_null(hf_nic_vlan_strip_problem(&card, false, command));
	card.strips_vlan_tags = true;
	assert_non_null(strstr(hf_nic_vlan_strip_problem(&card, false, command), "without one"));
	assert_string_equal(command, "ethtool -K eth0 rxvlan off");
	assert_non_null(strstr(hf_nic_vlan_strip_problem(&card, true, command), "does not arrive"));
}

static void processors_without_a_queue(void **state)
{
	struct hf_nic card = make_card("mlx5_core", 1500, 63, 6012);

	(void)state;
	card.processors = 96;
	assert_int_equal(hf_nic_cpus_dropping_redirects(&card), 33);
	card.queues = 96;
	assert_int_equal(hf_nic_cpus_dropping_redirects(&card), 0);
	card = make_card("ice", 1500, 63, 6012);
	card.processors = 96;
	assert_int_equal(hf_nic_cpus_dropping_redirects(&card), 0);
}

#define CARD(name, version, ...)                                              \
	{                                                                     \
		.interface = "eth0", .mtu_interface = "eth0", .driver = name, \
		.kernel_version = version, __VA_ARGS__                        \
	}
#define WITH_XDP   .reports_xdp = true, .has_xdp = true
#define FEW_QUEUES .mtu = 1500, .queues = 63, .processors = 96

/* Cards as their drivers describe them by default, and words of the reason for tc; NULL: none. */
static const struct {
	struct hf_nic card;
	const char *why_tc;
} choices[] = {
	{ CARD("bnxt_en", 6008, WITH_XDP, .mtu = 1500), "at each restart" },
	{ CARD("gve", 6008, WITH_XDP, .mtu = 1460), "at each restart" },
	{ CARD("gve", 6008, WITH_XDP, .mtu = 1460, .lacks_headroom = true), "no room" },
	{ CARD("igc", 6012, WITH_XDP, .mtu = 1500), "at each restart" },
	{ CARD("igc", 6018, WITH_XDP, .mtu = 1500), NULL },
	{ CARD("igb", 6001, .mtu = 1500), NULL },
	{ CARD("ixgbe", 6001, .mtu = 9000), "mtu 3046" },
	{ CARD("ixgbe", 6001, .mtu = 1500, .strips_vlan_tags = true), "VLAN tags" },
	{ CARD("ena", 6001, .mtu = 9001, .queues = 8, .queues_max = 8), "combined 4" },
	{ CARD("ena", 6001, .mtu = 1500, .queues = 4, .queues_max = 8), NULL },
	{ CARD("mlx5_core", 6008, WITH_XDP, FEW_QUEUES), NULL },
	{ CARD("mlx5_core", 6008, WITH_XDP, FEW_QUEUES, .shares_bond = true), "33 of 96" },
	{ CARD("mlx5_core", 6008, WITH_XDP, .mtu = 9000, .is_striding = true), "can't read" },
	{ CARD("i40e", 6001, FEW_QUEUES, .shares_bond = true), "33 of 96" },
	{ CARD("i40e", 6001, .queues = 32, .processors = 32, .shares_bond = true), NULL },
	{ CARD("ice", 6001, FEW_QUEUES, .shares_bond = true), NULL },
	{ CARD("virtio_net", 6001, .mtu = 1500), NULL },
	{ CARD("veth", 6012, WITH_XDP, .veth.is_confirmed = true), NULL },
	{ CARD("veth", 6012, WITH_XDP), "other end" },
	{ CARD("veth", 6001, .veth.is_confirmed = true), NULL },
	{ CARD("veth", 6001, .mtu = 1500), "other end" },
	{ CARD("vmxnet3", 6001, .mtu = 1500), "refuses" },
	{ CARD("vmxnet3", 6012, WITH_XDP, .mtu = 1500), "link down" },
	{ CARD("e1000e", 6012, .reports_xdp = true), "refuses" },
	{ CARD("qede", 6012, WITH_XDP), "not known" },
	{ CARD("", 6001, .mtu = 1500), "not known" },
	/* RHEL 9 has newer drivers than its version says. */
	{ CARD("vmxnet3", 5014, WITH_XDP, .mtu = 1500), "link down" },
	{ CARD("ice", 5014, WITH_XDP, .has_jumbo_xdp = true, .mtu = 9000), NULL },
};

static void native_xdp_only_where_it_is_harmless(void **state)
{
	(void)state;
	for (size_t i = 0; i < sizeof(choices) / sizeof(choices[0]); i++) {
		char text[HF_NIC_TEXT_SIZE] = "";
		const bool is_tc = hf_nic_xdp_drawback(&choices[i].card, false, text);

		if (choices[i].why_tc ? !is_tc || !strstr(text, choices[i].why_tc) : is_tc)
			fail_msg("row %zu, %s: \"%s\"", i, choices[i].card.driver, text);
	}
}

static void a_second_interface_needs_queues_too(void **state)
{
	const struct hf_nic card = CARD("mlx5_core", 6008, WITH_XDP, FEW_QUEUES);
	char text[HF_NIC_TEXT_SIZE];

	(void)state;
	assert_true(hf_nic_xdp_drawback(&card, true, text));
}

static void a_veth_is_judged_by_the_kernel_and_its_counters(void **state)
{
	static const struct {
		struct hf_nic card;
		bool cannot_send, has_lost;
	} rows[] = {
		{ CARD("igb", 6012, WITH_XDP), false, false },
		{ CARD("veth", 6012, WITH_XDP, .veth.is_confirmed = true), false, false },
		{ CARD("veth", 6012, WITH_XDP), true, false },
		{ CARD("veth", 6012, WITH_XDP, .veth.has_sent = true), false, false },
		{ CARD("veth", 6012, WITH_XDP, .veth.has_sent = true, .veth.has_failed = true),
		  true, true },
		{ CARD("veth", 6001, .mtu = 1500), false, false },
		{ CARD("veth", 6001, .veth.has_failed = true), true, true },
		{ CARD("veth", 6001, .veth.has_sent = true, .veth.has_failed = true), false,
		  false },
	};

	(void)state;
	for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++)
		if (hf_nic_drops_xdp_tx(&rows[i].card) != rows[i].cannot_send ||
		    hf_nic_has_dropped_xdp_tx(&rows[i].card) != rows[i].has_lost)
			fail_msg("row %zu", i);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(refusals_have_a_command),
		cmocka_unit_test(nothing_is_wrong_that_can_not_be_seen),
		cmocka_unit_test(what_a_later_kernel_takes_is_no_fault),
		cmocka_unit_test(packets_out_of_reach_are_told),
		cmocka_unit_test(lost_tags_are_told),
		cmocka_unit_test(processors_without_a_queue),
		cmocka_unit_test(native_xdp_only_where_it_is_harmless),
		cmocka_unit_test(a_second_interface_needs_queues_too),
		cmocka_unit_test(a_veth_is_judged_by_the_kernel_and_its_counters),
	};

	return cmocka_run_group_tests_name("card", tests, NULL, NULL);
}
