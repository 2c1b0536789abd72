// SPDX-License-Identifier: BSD-2-Clause
/* gRPC checks against a real gRPC server, and against servers of other protocols. */
#include <curl/curl.h>
#include <poll.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "lbnode/health/probes/prober_process.h"
#include "tests/unit/health/prober.h"
#include "tests/unit/unit.h"

#define GRPC(...) ((struct hf_config_check){ HF_CONFIG_CHECK_GRPC, __VA_ARGS__ })
#define FAILED	  "the gRPC call failed with "
#define NOT_GRPC  "the answer is not valid gRPC: "

static uint16_t plain, with_tls, without_health, https;
static bool hides_http2;

curl_version_info_data *__real_curl_version_info(CURLversion version);
curl_version_info_data *__wrap_curl_version_info(CURLversion version);

curl_version_info_data *__wrap_curl_version_info(CURLversion version)
{
	static curl_version_info_data without_features;

	return hides_http2 ? &without_features : __real_curl_version_info(version);
}

static void check_services(uint16_t port, bool tls)
{
	static char longest[HF_CONFIG_GRPC_SERVICE_MAX + 1];
	static const char *const results[][2] = {
		{ NULL, "passed" },
		{ "up", "passed" },
		{ longest, "passed" },
		{ "down", "status NOT_SERVING" },
		{ "unknown", "status UNKNOWN" },
		{ "gone", "status SERVICE_UNKNOWN" },
		{ "typo",
		  FAILED "NOT_FOUND (the server does not know the service): unknown service" },
		{ "fails late", FAILED "UNAVAILABLE: größer als 100%?" },
	};

	memset(longest, 'x', sizeof(longest) - 1);
	for (size_t i = 0; i < sizeof(results) / sizeof(results[0]); i++)
		assert_string_equal(probe_run(GRPC(.service = results[i][0], .tls = tls), port),
				    results[i][1]);
}

static void only_serving_passes(void **state)
{
	(void)state;
	check_services(plain, false);
	/* The server answers at once, so libcurl gets either UNIMPLEMENTED or a reset. */
	assert_contains(probe_run(GRPC(.host = "api.example.net"), without_health),
			"no health service)");
}

static void tls_works_with_a_client_certificate(void **state)
{
	const struct hf_config_check check = GRPC(.tls = true, .cert_file = "both.pem");
	char error[256];

	(void)state;
	assert_string_not_equal(probe_run(check, with_tls), "passed");
	assert_int_equal(hf_certificate_read(&check, &certificate, error, sizeof(error)), 0);
	check_services(with_tls, true);
	hf_certificate_clear(&certificate);
}

static void count_pass(void *count, bool passed, const struct hf_cause *cause,
		       struct hf_reported_weight weight)
{
	(void)cause;
	(void)weight;
	assert_true(passed);
	++*(int *)count;
}

static void a_hanging_call_does_not_disturb_another(void **state)
{
	const struct hf_config_check check =
		GRPC(.service = "after the hang", .interval_ms = 60000, .timeout_ms = 60000);
	struct hf_probe_target target = { &check, .port = plain, .timeout_ms = 60000 };
	int passes = 0;

	(void)state;
	hf_address_parse("127.0.0.1", &target.address);
	probe_start(GRPC(.service = "hangs"), plain);
	for (int i = 1; i <= 2; i++) {
		assert_non_null(hf_probe_start(prober, &target, count_pass, &passes));
		while (passes < i)
			probe_run_once();
	}
	assert_true(probe_time_out().is_accepted);
}

static const char *answer_with(const char *answer)
{
	uint16_t port;
	const int listener = port_reserve(&port);
	int server;

	assert_int_equal(listen(listener, 1), 0);
	probe_start(GRPC(.tls = false), port);
	probe_run_until(listener, POLLIN);
	server = accept4(listener, NULL, NULL, SOCK_CLOEXEC);
	probe_run_until(server, POLLIN);
	assert_int_equal(write(server, answer, strlen(answer)), strlen(answer));
	close(server);
	close(listener);
	return probe_result();
}

static void other_protocols_fail(void **state)
{
	uint16_t port;
	const int closed = port_reserve(&port);

	(void)state;
	assert_string_equal(probe_run(GRPC(.tls = false), port), "Connection refused");
	close(closed);
	assert_contains(answer_with("HTTP/1.1 400 Bad Request\r\n\r\n"), "lack HTTP/2");
	assert_contains(probe_run(GRPC(.tls = false), with_tls),
			NOT_GRPC "the server may need TLS");
	assert_contains(probe_run(GRPC(.tls = true), plain), "SSL");
	assert_string_equal(probe_run(GRPC(.tls = true), https),
			    NOT_GRPC "the server speaks HTTP/1.0, not HTTP/2");
}

static void a_libcurl_without_http2_tests_the_port(void **state)
{
	(void)state;
	hides_http2 = true;
	probe_start(GRPC(.service = "down"), plain);
	hides_http2 = false;
	assert_string_equal(probe_result(), "passed");
}

int main(int argc, char **argv)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(only_serving_passes),
		cmocka_unit_test(tls_works_with_a_client_certificate),
		cmocka_unit_test(a_hanging_call_does_not_disturb_another),
		cmocka_unit_test(other_protocols_fail),
		cmocka_unit_test(a_libcurl_without_http2_tests_the_port),
	};
	int failed;

	(void)argc;
	if (strcmp(argv[0], HF_PROBER_NAME) == 0)
		return hf_prober_main();
	folder_enter();
	if (sscanf(server_start(PYTHON_SERVER("grpc_server.py"), "ports"), "%hu %hu %hu %hu",
		   &plain, &with_tls, &without_health, &https) != 4)
		return 1;
	failed = cmocka_run_group_tests(tests, prober_start, prober_stop);
	folder_leave();
	return failed;
}
