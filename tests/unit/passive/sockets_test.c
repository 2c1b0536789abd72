// SPDX-License-Identifier: BSD-2-Clause
/* What a node concludes about a backend's UDP ports from its report. */
#include <errno.h>
#include <netinet/in.h>
#include <stdlib.h>

#include "lbnode/passive/core/sockets.h"
#include "tests/unit/unit.h"

#define OPEN   HF_HAD_LISTENER
#define CLOSED HF_NO_LISTENER

static struct hf_config_service service[2];
static const struct hf_config_service *const services[] = { &service[0], &service[1] };
static struct hf_config_check check;
static struct hf_host_report *report;
static struct hf_evidence e;

static int begin(void **state)
{
	(void)state;
	report = calloc(1, sizeof(*report) + 2 * sizeof(report->service[0]));
	report->count = 2;
	for (int i = 0; i < 2; i++) {
		service[i] = (struct hf_config_service){ .protocol = IPPROTO_UDP };
		service[i].port = service[i].last_port = 53 + i;
		hf_prefix_parse("203.0.113.10", &service[i].vips);
		assert_true(hf_sockets_udp_key(&service[i], &report->service[i].key));
	}
	check = (struct hf_config_check){ .type = HF_CONFIG_CHECK_TCP, .port = 53 };
	e = (struct hf_evidence){ services, 2, report, .had_lbhost = true,
				  .returns_tunnel_probes = true };
	return 0;
}

static int end(void **state)
{
	(void)state;
	free(report);
	return 0;
}

static enum hf_udp_ports ports_with(uint16_t first_facts, uint16_t second_facts)
{
	report->service[0].facts = first_facts;
	report->service[1].facts = second_facts;
	return hf_sockets_udp_ports(&e, &check);
}

static void one_socket_keeps_the_ports_open(void **state)
{
	(void)state;
	assert_int_equal(ports_with(CLOSED, OPEN), HF_UDP_PORTS_OPEN);
	assert_int_equal(ports_with(CLOSED, OPEN | CLOSED), HF_UDP_PORTS_CLOSED);
	service[1].protocol = IPPROTO_TCP;
	assert_int_equal(ports_with(CLOSED, OPEN), HF_UDP_PORTS_CLOSED);
}

static void a_socket_that_lbhost_cannot_see_is_not_closed(void **state)
{
	(void)state;
	assert_int_equal(ports_with(CLOSED, 0), HF_UDP_PORTS_UNKNOWN);
	service[1].last_port = 100;
	assert_int_equal(ports_with(CLOSED, CLOSED), HF_UDP_PORTS_UNKNOWN);
	e.service_count = 1;
	e.has_hidden_sockets = true;
	assert_int_equal(ports_with(CLOSED, 0), HF_UDP_PORTS_UNKNOWN);
	assert_int_equal(ports_with(OPEN | CLOSED, 0), HF_UDP_PORTS_CLOSED);
}

static void a_report_is_awaited_only_if_it_can_come(void **state)
{
	(void)state;
	e.report = NULL;
	assert_int_equal(ports_with(0, 0), HF_UDP_PORTS_AWAITED);
	e.report_error = -ECONNREFUSED;
	assert_int_equal(ports_with(0, 0), HF_UDP_PORTS_UNKNOWN);
	e.report_error = 0;
	e.returns_tunnel_probes = false;
	assert_int_equal(ports_with(0, 0), HF_UDP_PORTS_UNKNOWN);
	e.had_lbhost = false;
	assert_int_equal(ports_with(0, 0), HF_UDP_PORTS_UNKNOWN);
	e.may_have_lbhost = true;
	assert_int_equal(ports_with(0, 0), HF_UDP_PORTS_AWAITED);
	e.is_direct = true;
	assert_int_equal(ports_with(0, 0), HF_UDP_PORTS_UNKNOWN);
}

static void a_udp_check_speaks_for_its_own_port(void **state)
{
	(void)state;
	check.type = HF_CONFIG_CHECK_UDP;
	assert_int_equal(ports_with(OPEN, OPEN), HF_UDP_PORTS_OPEN);
	assert_int_equal(ports_with(OPEN, CLOSED), HF_UDP_PORTS_CLOSED);
	e.service_count = 1;
	e.had_lbhost = false;
	assert_int_equal(ports_with(0, 0), HF_UDP_PORTS_CLOSED);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, begin, end)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(one_socket_keeps_the_ports_open),
		TEST(a_socket_that_lbhost_cannot_see_is_not_closed),
		TEST(a_report_is_awaited_only_if_it_can_come),
		TEST(a_udp_check_speaks_for_its_own_port),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
