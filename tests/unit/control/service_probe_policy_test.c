// SPDX-License-Identifier: BSD-2-Clause
/* When the backends of a service are probed, and how long the result holds. */
#include "lbnode/control/core/service_probe_policy.h"
#include "tests/unit/unit.h"

#include <netinet/in.h>

#define START 1000000

static struct hf_config_service make_service(const char *vips, uint16_t port, uint16_t last_port)
{
	struct hf_config_service s = { .protocol = IPPROTO_TCP,
				       .port = port,
				       .last_port = last_port };

	assert_int_equal(hf_prefix_parse(vips, &s.vips), 0);
	return s;
}

/* The counts are totals. */
static void update_arrival(struct hf_arrival_history *a, uint64_t begun, uint64_t answered,
			   int64_t ms)
{
	const struct hf_traffic traffic = { .packets = begun };
	const struct hf_conn_counters connections = { .begun = begun, .answered = answered };

	hf_arrivals_update(a, &traffic, &connections, HF_MS(START + ms));
}

static void only_services_whose_first_clients_fail_are_probed(void **state)
{
	const struct hf_config_service single = make_service("192.0.2.1", 80, 80),
				       ports = make_service("192.0.2.1", 80, 90),
				       prefix = make_service("192.0.2.0/24", 80, 80);
	struct hf_arrival_history a = { .unanswered = 0 };

	(void)state;
	update_arrival(&a, 0, 0, 0);
	assert_false(hf_service_is_suspect(&single, &a));
	update_arrival(&a, 1, 0, 5000);
	assert_true(hf_service_is_suspect(&single, &a));
	assert_false(hf_service_is_suspect(&ports, &a));
	assert_false(hf_service_is_suspect(&prefix, &a));
	update_arrival(&a, 2, 1, 10000);
	update_arrival(&a, 50, 1, 15000);
	assert_false(hf_service_is_suspect(&single, &a));
}

static void a_failed_probe_is_repeated_sooner(void **state)
{
	struct hf_service_probe_result v = { .result = HF_CONNECT_NOT_SENT };
	struct hf_arrival_history a = { .unanswered = 0 };

	(void)state;
	update_arrival(&a, 0, 0, 0);
	update_arrival(&a, 5, 0, 5000);
	assert_true(hf_service_probe_is_due(&v, &a, HF_MS(START + 5000)));
	v = (struct hf_service_probe_result){ HF_CONNECT_NO_ANSWER, HF_MS(START + 6000),
					      a.unanswered_since, false };
	assert_false(hf_service_probe_is_due(&v, &a, HF_MS(START + 7000)));
	assert_true(hf_service_probe_is_due(&v, &a, HF_MS(START + 11000)));
	v.result = HF_CONNECT_ANSWERED;
	assert_false(hf_service_probe_is_due(&v, &a, HF_MS(START + 11000)));
	assert_true(hf_service_probe_is_due(&v, &a, HF_MS(START + 60000)));
}

static void a_verdict_ends_with_its_clients(void **state)
{
	struct hf_arrival_history a = { .unanswered = 0 };
	struct hf_service_probe_result v;

	(void)state;
	update_arrival(&a, 0, 0, 0);
	update_arrival(&a, 5, 0, 5000);
	v = (struct hf_service_probe_result){ HF_CONNECT_NO_ANSWER, HF_MS(START + 6000),
					      a.unanswered_since, false };
	update_arrival(&a, 9, 0, 10000);
	assert_true(hf_service_probe_is_current(&v, &a));
	update_arrival(&a, 9, 0, 400000);
	assert_false(hf_service_probe_is_current(&v, &a));
	update_arrival(&a, 20, 0, 405000);
	assert_false(hf_service_probe_is_current(&v, &a));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(only_services_whose_first_clients_fail_are_probed),
		cmocka_unit_test(a_failed_probe_is_repeated_sooner),
		cmocka_unit_test(a_verdict_ends_with_its_clients),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
