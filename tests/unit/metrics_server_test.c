// SPDX-License-Identifier: BSD-2-Clause
/* Metrics by HTTP, from a daemon's event loop. */
#include "lib/daemon/metrics_server.h"

#include <arpa/inet.h>
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "tests/unit/unit.h"

#define GET   "GET /metrics HTTP/1.1\r\n\r\n"
#define LARGE (32 << 20) /* more than sockets hold */

static uv_loop_t loop;
static struct hf_metrics_server server;
static struct hf_config_metrics config;
static int computed, padding;

static void fill(void *context, FILE *out)
{
	(void)context;
	fprintf(out, "computed %d\n", ++computed);
	fprintf(out, "%*s", padding, "");
}

/* A port that was free a moment ago. */
static uint16_t find_port(void)
{
	struct sockaddr_in name = { .sin_family = AF_INET, .sin_addr = { htonl(INADDR_LOOPBACK) } };
	socklen_t length = sizeof(name);
	int fd = socket(AF_INET, SOCK_STREAM, 0);

	assert_int_equal(bind(fd, (struct sockaddr *)&name, length), 0);
	assert_int_equal(getsockname(fd, (struct sockaddr *)&name, &length), 0);
	close(fd);
	return ntohs(name.sin_port);
}

static int begin(void **state)
{
	(void)state;
	hf_address_parse("127.0.0.1", &config.address);
	config.port = find_port();
	uv_loop_init(&loop);
	hf_metrics_start(&server, &loop, &config, HF_METRICS_LBNODE, fill, NULL);
	return server.is_refused ? -1 : 0;
}

static int end(void **state)
{
	(void)state;
	hf_metrics_stop(&server);
	uv_run(&loop, UV_RUN_DEFAULT);
	return uv_loop_close(&loop);
}

static int send_request(const char *request)
{
	struct sockaddr_in name = { .sin_family = AF_INET,
				    .sin_port = htons(config.port),
				    .sin_addr = { htonl(INADDR_LOOPBACK) } };
	int fd = socket(AF_INET, SOCK_STREAM, 0);

	assert_int_equal(connect(fd, (struct sockaddr *)&name, sizeof(name)), 0);
	send(fd, request, strlen(request), MSG_NOSIGNAL);
	uv_run(&loop, UV_RUN_NOWAIT);
	return fd;
}

/* Runs the loop until the server has ended the connection. */
static const char *read_answer(int fd)
{
	static char answer[LARGE + 8192];
	size_t used = 0;
	ssize_t got;

	while ((got = recv(fd, answer + used, sizeof(answer) - 1 - used, MSG_DONTWAIT)) > 0 ||
	       (got < 0 && errno == EAGAIN)) {
		used += got > 0 ? got : 0;
		uv_run(&loop, got > 0 ? UV_RUN_NOWAIT : UV_RUN_ONCE);
	}
	close(fd);
	answer[used] = '\0';
	return answer;
}

static const char *ask(const char *request)
{
	return read_answer(send_request(request));
}

static void many_scrapes_cost_as_much_as_one(void **state)
{
	static const char request[] =
		"GET /metrics HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n";

	(void)state;
	assert_non_null(strstr(ask(request), "\ncomputed 1\n"));
	server.generated_at.ms += 60000; /* however slow this machine is, no second passes, */
	for (int i = 0; i < 20; i++)
		assert_non_null(strstr(ask(request), "\ncomputed 1\n"));
	server.generated_at.ms -= 61000; /* until now */
	assert_non_null(strstr(ask(request), "\ncomputed 2\n"));
}

static void nothing_else_is_served(void **state)
{
	(void)state;
	assert_non_null(strstr(ask("GET / HTTP/1.0\r\n\r\n"), " 404 "));
	assert_non_null(strstr(ask("PUT /metrics HTTP/1.0\r\n\r\n"), " 405 "));
}

static void requests_come_in_several_forms(void **state)
{
	const int fd = send_request("GET /met");
	const char *head = ask("HEAD /metrics HTTP/1.1\r\n\r\n");

	(void)state;
	assert_non_null(strstr(head, " 200 "));
	assert_string_equal(strstr(head, "\r\n\r\n"), "\r\n\r\n");
	assert_non_null(strstr(ask("GET /metrics?name=x HTTP/1.0\n\n"), " 200 "));
	assert_non_null(strstr(ask("GET http://lb1:9160/metrics HTTP/1.1\r\n\r\n"), " 200 "));
	dprintf(fd, "rics HTTP/1.1\r\n\r\n");
	assert_non_null(strstr(read_answer(fd), " 200 "));
}

static void a_request_that_is_too_long_is_refused(void **state)
{
	static char request[40000];

	(void)state;
	snprintf(request, sizeof(request), "GET /metrics HTTP/1.1\r\nX: %*s\r\n\r\n", 39000, "");
	assert_non_null(strstr(ask(request), " 431 "));
}

static void a_slow_reader_keeps_its_metrics(void **state)
{
	const char *answer;
	size_t length = 0;
	int slow;

	(void)state;
	padding = LARGE;
	server.generated_at.ms -= 61000;
	slow = send_request(GET);
	for (const int before = computed; computed == before;)
		uv_run(&loop, UV_RUN_ONCE);
	padding = 0;
	server.generated_at.ms -= 61000;
	assert_true(strlen(ask(GET)) < 8192);
	answer = read_answer(slow);
	assert_int_equal(sscanf(strstr(answer, "Content-Length:"), "%*s %zu", &length), 1);
	assert_true(length > LARGE);
	assert_int_equal(strlen(strstr(answer, "\r\n\r\n") + 4), length);
}

/* The timer is stopped, so no time-out makes room. */
static void idle_connections_make_room_for_a_waiting_one(void **state)
{
	int idle[300];

	(void)state;
	uv_timer_stop(&server.timer);
	for (int i = 0; i < 300; i++)
		idle[i] = send_request(i % 2 ? "GET /met" : "");
	assert_non_null(strstr(ask(GET), " 200 "));
	assert_true(server.scrape_count <= 128);
	assert_string_equal(read_answer(idle[0]), "");
	dprintf(idle[299], "rics HTTP/1.1\r\n\r\n");
	assert_non_null(strstr(read_answer(idle[299]), " 200 "));
	uv_timer_again(&server.timer);
	uv_timer_set_repeat(&server.timer, 20); /* instead of a second */
	for (int i = 1; i < 299; i++)
		assert_string_equal(read_answer(idle[i]), "");
}

static void a_port_in_use_is_refused(void **state)
{
	static struct hf_metrics_server second;

	(void)state;
	hf_metrics_start(&second, &loop, &config, HF_METRICS_LBNODE, fill, NULL);
	assert_true(second.is_refused);
	hf_metrics_stop(&second);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(many_scrapes_cost_as_much_as_one),
		cmocka_unit_test(nothing_else_is_served),
		cmocka_unit_test(requests_come_in_several_forms),
		cmocka_unit_test(a_request_that_is_too_long_is_refused),
		cmocka_unit_test(a_slow_reader_keeps_its_metrics),
		cmocka_unit_test(idle_connections_make_room_for_a_waiting_one),
		cmocka_unit_test(a_port_in_use_is_refused),
	};

	return cmocka_run_group_tests(tests, begin, end);
}
