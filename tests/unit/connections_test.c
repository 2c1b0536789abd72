// SPDX-License-Identifier: BSD-2-Clause
/* What `ipvsadm -Lnc` prints (ipvsadm 1.31, Linux 6.1's ip_vs_conn). */
#include <netinet/in.h>
#include <string.h>

#include "lbctl/changes/ipvs_connections.h"
#include "tests/unit/unit.h"

static struct hf_ipvs_connection c;

static void open_ones_are_read(void **state)
{
	char text[HF_ADDRESS_TEXT];

	(void)state;
	assert_int_equal(
		hf_ipvs_parse_line("TCP 14:57  ESTABLISHED 198.51.100.7:52344 203.0.113.10:80    "
				   "192.0.2.101:8080",
				   &c),
		HF_IPVS_OPEN);
	assert_int_equal(c.protocol, IPPROTO_TCP);
	assert_string_equal(hf_endpoint_format(&c.client, c.client_port, text),
			    "198.51.100.7:52344");
	assert_string_equal(hf_endpoint_format(&c.vip, c.vip_port, text), "203.0.113.10:80");
	assert_string_equal(hf_address_format(&c.backend, text), "192.0.2.101");
	assert_int_equal(hf_ipvs_parse_line("TCP 00:58  ESTABLISHED [2001:db8:c1::7]:1 "
					    "[2001:db8:cafe::10]:443 [2001:db8:be::1]:443",
					    &c),
			 HF_IPVS_OPEN);
	assert_string_equal(hf_endpoint_format(&c.vip, c.vip_port, text),
			    "[2001:db8:cafe::10]:443");
	assert_int_equal(
		hf_ipvs_parse_line("UDP 04:59  UDP         198.51.100.7:5353 203.0.113.10:53 "
				   "192.0.2.101:53",
				   &c),
		HF_IPVS_OPEN);
	assert_int_equal(c.protocol, IPPROTO_UDP);
}

static void the_kernels_own_list_is_read(void **state)
{
	char text[HF_ADDRESS_TEXT];

	(void)state;
	assert_int_equal(
		hf_ipvs_parse_line(
			"Pro FromIP   FPrt ToIP     TPrt DestIP   DPrt State       Expires", &c),
		HF_IPVS_OTHER);
	assert_int_equal(
		hf_ipvs_parse_line(
			"TCP C6336407 CC78 CB00710A 0050 C0000265 0050 ESTABLISHED     897", &c),
		HF_IPVS_OPEN);
	assert_string_equal(hf_endpoint_format(&c.client, c.client_port, text),
			    "198.51.100.7:52344");
	assert_string_equal(hf_address_format(&c.backend, text), "192.0.2.101");
	assert_int_equal(
		hf_ipvs_parse_line(
			"UDP 2001:0db8:00c1:0000:0000:0000:0000:0007 0001 "
			"2001:0db8:cafe:0000:0000:0000:0000:0010 01BB C0000265 01BB UDP 58",
			&c),
		HF_IPVS_OPEN);
	assert_string_equal(hf_endpoint_format(&c.vip, c.vip_port, text),
			    "[2001:db8:cafe::10]:443");
	assert_int_equal(
		hf_ipvs_parse_line(
			"TCP C6336407 0000 CB00710A 0050 C0000265 0050 NONE             97", &c),
		HF_IPVS_OTHER);
}

static void others_are_left_out(void **state)
{
	static const char *const others[] = {
		"",
		"IPVS connection entries",
		"pro expire state       source             virtual            destination",
		"TCP 01:57  FIN_WAIT    198.51.100.7:1 203.0.113.10:80 192.0.2.101:80",
		"TCP 00:57  SYN_RECV    198.51.100.7:1 203.0.113.10:80 192.0.2.101:80",
		/* Templates of persistence. */
		"TCP 04:30  NONE        198.51.100.7:0 203.0.113.10:80 192.0.2.101:80",
		"UDP 04:30  UDP         198.51.100.7:0 203.0.113.10:53 192.0.2.101:53",
		"IP  04:30  NONE        198.51.100.7:0 0.0.0.5:0 192.0.2.101:0",
	};
	static const char *const strange[] = {
		"nonsense",
		"TCP 14:57 ESTABLISHED client 203.0.113.10:80 192.0.2.101:80",
		"TCP 14:57 ESTABLISHED 198.51.100.7:99999 203.0.113.10:80 192.0.2.101:80",
		"TCP 14:57 ESTABLISHED 198.51.100.7:1 [2001:db8::1]:80 192.0.2.101:80",
		"TCP 14:57 ESTABLISHED 198.51.100.7 203.0.113.10:80 192.0.2.101:80",
		"TCP 14:57 ESTABLISHED 198.51.100.7:1 203.0.113.10 192.0.2.101:80",
	};

	(void)state;
	for (size_t i = 0; i < sizeof(others) / sizeof(others[0]); i++)
		assert_int_equal(hf_ipvs_parse_line(others[i], &c), HF_IPVS_OTHER);
	for (size_t i = 0; i < sizeof(strange) / sizeof(strange[0]); i++)
		assert_int_equal(hf_ipvs_parse_line(strange[i], &c), HF_IPVS_INVALID);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(open_ones_are_read),
		cmocka_unit_test(the_kernels_own_list_is_read),
		cmocka_unit_test(others_are_left_out),
	};

	return cmocka_run_group_tests_name("connections of IPVS", tests, NULL, NULL);
}
