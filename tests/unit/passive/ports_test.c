// SPDX-License-Identifier: BSD-2-Clause
/* When a service's port counts as closed, and what follows for its backend. */
#include <errno.h>
#include <netinet/in.h>
#include <stdlib.h>

#include "lbnode/passive/core/ports.h"
#include "tests/unit/unit.h"

#define SERVICE(port, last, kind)                                    \
	{                                                            \
		{ { { 1 }, 4 }, 32 }, port, last, .protocol = (kind) \
	}
#define GONE (HF_HAD_LISTENER | HF_NO_LISTENER)

enum { WEB, LOGS, RANGE };

static const struct hf_config_service list[] = {
	SERVICE(80, 80, IPPROTO_TCP),
	SERVICE(514, 514, IPPROTO_UDP),
	SERVICE(5000, 5010, IPPROTO_UDP),
};
static const struct hf_config_service *const services[] = { &list[0], &list[1], &list[2] };
static struct hf_ports ports;
static struct hf_host_report *report;
static struct hf_evidence evidence;
static struct hf_config_check check;
static struct hf_ms now;

static int set_up(void **state)
{
	(void)state;
	ports = (struct hf_ports){ .budget = HF_PORTS_ROUND_MAX };
	check = (struct hf_config_check){ .type = HF_CONFIG_CHECK_NONE };
	report = calloc(1, sizeof(*report) + 2 * sizeof(report->service[0]));
	for (; report->count < 2; report->count++)
		report->service[report->count].key = hf_service_report_key(&list[report->count]);
	evidence = (struct hf_evidence){ services, 2, report, .had_lbhost = true,
					 .returns_tunnel_probes = true };
	return 0;
}

static int tear_down(void **state)
{
	(void)state;
	hf_ports_expire(&ports, HF_MS(HF_NEVER));
	free(report);
	return 0;
}

static const struct hf_port *port_of(uint64_t member, int service)
{
	return &hf_ports_find(&ports, member)->port[service];
}

/* If the TCP port needs a probe, that gets `answer`. */
static void run_round(uint64_t member, enum hf_port_answer answer)
{
	now.ms += 1000;
	hf_ports_query(&ports, member, 0, &evidence, now);
	if (answer && port_of(member, WEB)->needs_probes)
		hf_ports_on_probe(&ports, member, &port_of(member, WEB)->key, answer);
	evidence.report_at = now;
	hf_ports_update(&ports, member, &evidence, &check);
}

static void report_facts(uint64_t member, uint16_t web, uint16_t logs)
{
	report->service[WEB].facts = web;
	report->service[LOGS].facts = logs;
	run_round(member, HF_PORT_UNTRIED);
}

static struct hf_server_view view(enum hf_server_state lbhost)
{
	return hf_ports_view(hf_ports_find(&ports, 1), lbhost, &check, HF_MS(0));
}

static void a_socket_that_has_gone_closes_its_port(void **state)
{
	(void)state;
	assert_int_equal(view(HF_SERVER_ANSWERS).state, HF_SERVER_AWAITED);
	report_facts(1, HF_HAD_LISTENER, HF_HAD_LISTENER);
	assert_int_equal(view(HF_SERVER_ANSWERS).udp_ports, HF_PORT_OPEN);
	run_round(1, HF_PORT_ACCEPTS);
	assert_false(port_of(1, WEB)->needs_probes);
	assert_false(hf_ports_are_due(&ports, 1, 0, HF_MS(now.ms + 10000)));
	assert_true(hf_ports_are_due(&ports, 1, 1, now));

	report_facts(1, GONE, GONE);
	assert_int_equal(port_of(1, WEB)->state, HF_PORT_CLOSED);
	assert_int_not_equal(port_of(1, LOGS)->state, HF_PORT_CLOSED); /* it may be restarting */
	assert_int_equal(view(HF_SERVER_ANSWERS).state, HF_SERVER_AWAITED);
	report_facts(1, GONE, GONE);
	assert_int_equal(view(HF_SERVER_ANSWERS).udp_ports, HF_PORT_CLOSED);
	assert_int_equal(view(HF_SERVER_ANSWERS).state, HF_SERVER_CLOSED);
	assert_true(hf_ports_are_due(&ports, 1, 0, now));

	evidence.service_count = 3; /* nothing is known of a range */
	report_facts(1, GONE, GONE);
	assert_int_equal(view(HF_SERVER_ANSWERS).udp_ports, HF_PORT_UNKNOWN);
	assert_int_equal(view(HF_SERVER_ANSWERS).state, HF_SERVER_ANSWERS);
}

static void a_socket_out_of_sight_is_not_closed(void **state)
{
	(void)state;
	report_facts(2, HF_HAD_LISTENER, HF_HAD_LISTENER);
	for (int i = 0; i < 6; i++)
		report_facts(1, HF_NO_LISTENER, HF_NO_LISTENER);
	assert_int_equal(port_of(1, WEB)->state, HF_PORT_UNKNOWN);
	assert_int_equal(port_of(1, LOGS)->state, HF_PORT_UNKNOWN);
	assert_false(port_of(1, LOGS)->needs_probes);

	/* The server has moved into a container. */
	report_facts(2, GONE, HF_HAD_LISTENER);
	run_round(2, HF_PORT_ACCEPTS);
	assert_int_equal(port_of(2, WEB)->state, HF_PORT_OPEN);
}

static void a_port_that_never_opened_needs_a_refusal_and_a_peer(void **state)
{
	(void)state;
	report->service[WEB].check = HF_RESULT_REFUSED;
	report_facts(1, HF_NO_LISTENER, 0);
	assert_int_equal(port_of(1, WEB)->state, HF_PORT_UNKNOWN);
	report_facts(2, HF_HAD_LISTENER, 0);
	report_facts(1, HF_NO_LISTENER, 0);
	assert_int_equal(port_of(1, WEB)->state, HF_PORT_CLOSED);
	report_facts(1, HF_NO_LISTENER | HF_HAS_OPENED, 0); /* only nodes are refused */
	assert_int_equal(port_of(1, WEB)->state, HF_PORT_UNKNOWN);
}

static void probes_count_after_one_has_succeeded(void **state)
{
	(void)state;
	evidence = (struct hf_evidence){ services, .service_count = 2 };
	for (int i = 0; i < 9; i++)
		run_round(1, i % 2 ? HF_PORT_REFUSES : HF_PORT_IS_SILENT);
	assert_int_equal(view(HF_SERVER_UNKNOWN).state, HF_SERVER_UNKNOWN);

	run_round(1, HF_PORT_ACCEPTS);
	run_round(1, HF_PORT_REFUSES);
	assert_int_equal(view(HF_SERVER_UNKNOWN).state, HF_SERVER_AWAITED); /* no undrain passes */
	run_round(1, HF_PORT_REFUSES);
	assert_int_equal(port_of(1, WEB)->state, HF_PORT_CLOSED);
	assert_int_equal(view(HF_SERVER_UNKNOWN).state, HF_SERVER_ANSWERS); /* for UDP */

	run_round(1, HF_PORT_ACCEPTS);
	assert_int_equal(view(HF_SERVER_SILENT).state, HF_SERVER_ANSWERS);
	run_round(1, HF_PORT_IS_SILENT);
	run_round(1, HF_PORT_IS_SILENT);
	assert_int_equal(view(HF_SERVER_UNKNOWN).state, HF_SERVER_AWAITED);
	run_round(1, HF_PORT_IS_SILENT);
	assert_int_equal(view(HF_SERVER_UNKNOWN).state, HF_SERVER_SILENT);

	check.type = HF_CONFIG_CHECK_HTTP;
	run_round(1, HF_PORT_IS_SILENT);
	assert_false(port_of(1, WEB)->needs_probes);
	assert_int_equal(port_of(1, WEB)->state, HF_PORT_UNKNOWN);
}

static void datagrams_that_are_refused_for_long_close_a_port_that_never_opened(void **state)
{
	(void)state;
	for (int i = 0; i < 11; i++) {
		/* Those of another port are refused once. */
		report->service[LOGS].check = i == 4 ? HF_RESULT_NONE : HF_RESULT_REFUSED;
		assert_true(!i || port_of(1, LOGS)->state != HF_PORT_CLOSED);
		report_facts(1, HF_HAD_LISTENER, HF_NO_LISTENER);
	}
	assert_int_equal(port_of(1, LOGS)->state, HF_PORT_CLOSED);
}

static void ports_are_judged_while_lbhost_stops_and_starts(void **state)
{
	(void)state;
	report_facts(1, HF_HAD_LISTENER, GONE);
	run_round(1, HF_PORT_ACCEPTS);
	evidence.report_error = -ECONNREFUSED;
	for (int i = 0; i < 3; i++)
		run_round(1, HF_PORT_REFUSES);
	assert_int_equal(view(HF_SERVER_ANSWERS).state, HF_SERVER_CLOSED);

	evidence.returns_tunnel_probes = false; /* it reboots */
	run_round(1, HF_PORT_ACCEPTS);
	assert_int_equal(view(HF_SERVER_ANSWERS).state, HF_SERVER_AWAITED);

	evidence.returns_tunnel_probes = true;
	evidence.report_error = 0;
	report_facts(1, HF_HAD_LISTENER, HF_NO_LISTENER);
	assert_int_equal(port_of(1, WEB)->state, HF_PORT_OPEN);
	assert_int_equal(port_of(1, LOGS)->state, HF_PORT_CLOSED);
	report_facts(1, HF_HAD_LISTENER, HF_NO_LISTENER | HF_HAS_OPENED); /* by NAT */
	assert_int_equal(port_of(1, LOGS)->state, HF_PORT_UNKNOWN);
}

static void an_undrain_needs_a_newer_report(void **state)
{
	const struct hf_ms undrained = HF_MS(now.ms + 1500);

	(void)state;
	report_facts(1, HF_HAD_LISTENER, HF_HAD_LISTENER);
	hf_ports_query(&ports, 1, 0, &evidence, undrained);
	hf_ports_update(&ports, 1, &evidence, &check);
	for (int is_new = 0; is_new < 2; is_new++) {
		assert_int_equal(hf_ports_view(hf_ports_find(&ports, 1), HF_SERVER_ANSWERS, &check,
					       undrained)
					 .state,
				 is_new ? HF_SERVER_ANSWERS : HF_SERVER_AWAITED);
		run_round(1, HF_PORT_UNTRIED);
	}
}

int main(void)
{
#define TEST(name) cmocka_unit_test_setup_teardown(name, set_up, tear_down)
	const struct CMUnitTest tests[] = {
		TEST(a_socket_that_has_gone_closes_its_port),
		TEST(a_socket_out_of_sight_is_not_closed),
		TEST(a_port_that_never_opened_needs_a_refusal_and_a_peer),
		TEST(probes_count_after_one_has_succeeded),
		TEST(datagrams_that_are_refused_for_long_close_a_port_that_never_opened),
		TEST(ports_are_judged_while_lbhost_stops_and_starts),
		TEST(an_undrain_needs_a_newer_report),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
