// SPDX-License-Identifier: BSD-2-Clause
#include "lib/nic/ethtool.h"
#include "tests/unit/unit.h"

/* As drivers of Linux 6.1 to 6.18 call them. */
static void errors_are_told_from_what_a_program_drops(void **state)
{
	static const char *const errors[] = {
		"  xdp xmit err",	    /* vmxnet3 */
		"rx_queue_0_xdp_tx_errors", /* veth */
		"tx_queue_0_xdp_xmit_errors",
		"rx_queue_1_xdp_redirect_errors",
		"tx_queue_0_xdp_tx_drops", /* virtio_net */
		"rx_xdp_tx_full",	   /* mlx5 */
		"tx_xdp_err",
		"rx0_xdp_tx_err",
	};
	static const char *const others[] = {
		"rx_queue_0_xdp_drops",
		"rx_xdp_drop",
		"queue_0_rx_xdp_drop",
		"rx_queue_0_drops",
		"rx_errors",
		"rx_queue_0_xdp_tx",
		"tx_dropped",
		"  ring full", /* vmxnet3 pauses its queue */
		"",
	};

	(void)state;
	for (size_t i = 0; i < sizeof(errors) / sizeof(errors[0]); i++)
		assert_true(hf_ethtool_is_xdp_error(errors[i]));
	for (size_t i = 0; i < sizeof(others) / sizeof(others[0]); i++)
		assert_false(hf_ethtool_is_xdp_error(others[i]));
}

static void an_interface_that_does_not_tell_is_not_called_good(void **state)
{
	(void)state;
	assert_int_equal(hf_ethtool_xdp_errors("no-such-device"), -1);
	assert_int_equal(hf_ethtool_xdp_errors("lo"), -1);
	assert_int_equal(hf_ethtool_rx_missed("no-such-device"), -1);
	assert_int_equal(hf_ethtool_rx_missed("lo"), 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(errors_are_told_from_what_a_program_drops),
		cmocka_unit_test(an_interface_that_does_not_tell_is_not_called_good),
	};

	return cmocka_run_group_tests_name("ethtool", tests, NULL, NULL);
}
