// SPDX-License-Identifier: BSD-2-Clause
/* How an HTTP check treats a server. Each test plays that server step by step. */
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <string.h>
#include <unistd.h>

#include "lbnode/health/probes/probe.h"
#include "lbnode/health/probes/prober_process.h"
#include "tests/unit/unit.h"

#define OK	"HTTP/1.1 200 OK\r\n"
#define CHUNKED OK "Transfer-Encoding: chunked\r\n\r\n"

static uv_loop_t loop;
static struct hf_prober *prober;
static struct hf_config_check check;
static enum { UNDER_WAY, PASSED, FAILED } result;
static int server; /* its end of the connection */

static void hear(void *context, bool good, const struct hf_cause *cause,
		 struct hf_reported_weight weight)
{
	(void)context;
	(void)cause;
	(void)weight;
	assert_int_equal(result, UNDER_WAY);
	result = good ? PASSED : FAILED;
}

static void run_until(int fd, short events)
{
	do
		uv_run(&loop, UV_RUN_NOWAIT);
	while (poll(&(struct pollfd){ fd, events, 0 }, 1, 1) < 1);
}

/* Returns when the request has arrived, which stays unread. */
static void accept_check(const char *body, uint32_t timeout_ms)
{
	static struct hf_probe_target target = { .check = &check, .timeout_ms = 60000 };
	struct sockaddr_in address = { AF_INET, .sin_addr = { htonl(INADDR_LOOPBACK) } };
	const int listener = socket(AF_INET, SOCK_STREAM, 0);
	socklen_t size = sizeof(address);

	check = (struct hf_config_check){ HF_CONFIG_CHECK_HTTP,	    .body = body,
					  .timeout_ms = timeout_ms, .interval_ms = timeout_ms,
					  .status_min = 200,	    .status_max = 200 };
	assert_false(bind(listener, (struct sockaddr *)&address, size) || listen(listener, 1) ||
		     getsockname(listener, (struct sockaddr *)&address, &size));
	hf_address_parse("127.0.0.1", &target.address);
	target.port = ntohs(address.sin_port);
	result = UNDER_WAY;
	assert_non_null(hf_probe_start(prober, &target, hear, NULL));
	run_until(listener, POLLIN);
	server = accept(listener, NULL, NULL);
	close(listener);
	setsockopt(server, IPPROTO_TCP, TCP_NODELAY, &(int){ 1 }, sizeof(int));
	run_until(server, POLLIN);
}

static bool send_text(const char *text)
{
	return send(server, text, strlen(text), MSG_NOSIGNAL) == (ssize_t)strlen(text);
}

/* Returns how many of these kB the check has let the server send. */
static int send_page(int kilobytes)
{
	char text[1001] = "";
	int sent = 0;

	memset(text, 'x', sizeof(text) - 1);
	do
		run_until(server, POLLOUT);
	while (send_text(text) && ++sent < kilobytes);
	return sent;
}

static int await_result(void)
{
	while (result == UNDER_WAY)
		uv_run(&loop, UV_RUN_ONCE);
	return result;
}

/* Returns whether the check has closed the connection without a reset. */
static bool ends_politely(void)
{
	int error = 0;

	run_until(server, POLLRDHUP);
	getsockopt(server, SOL_SOCKET, SO_ERROR, &error, &(socklen_t){ sizeof(error) });
	close(server);
	return !error;
}

static int answer_and_reset(const char *body, const char *answer)
{
	accept_check(body, 60000);
	assert_true(send_text(answer));
	close(server);
	return await_result();
}

static void a_complete_answer_counts_although_a_reset_follows(void **state)
{
	char page[30000];

	(void)state;
	assert_int_equal(answer_and_reset(NULL, OK "\r\n"), PASSED);
	assert_int_equal(answer_and_reset("fine", OK "Content-Length: 4\r\n\r\nfine"), PASSED);
	assert_int_equal(answer_and_reset("fine", CHUNKED "4\r\nfine\r\n0\r\n\r\n"), PASSED);
	snprintf(page, sizeof(page), OK "\r\n%25000s", "fine"); /* libcurl needs several reads */
	assert_int_equal(answer_and_reset("fine", page), PASSED);
}

static void a_reset_does_not_make_a_bad_answer_good(void **state)
{
	(void)state;
	assert_int_equal(answer_and_reset(NULL, ""), FAILED);
	assert_int_equal(answer_and_reset(NULL, OK), FAILED);
	assert_int_equal(answer_and_reset(NULL, "HTTP/1.1 503 No\r\n\r\n"), FAILED);
	assert_int_equal(answer_and_reset("fine", OK "\r\nfi"), FAILED);
	assert_int_equal(answer_and_reset("fine", OK "Content-Length: 9\r\n\r\nfine"), FAILED);
	assert_int_equal(answer_and_reset("fine", CHUNKED "4\r\nfine\r\n"), FAILED);
}

static void must_read_page(const char *body, const char *status, int expected)
{
	accept_check(body, 60000);
	send_text(status);
	send_text("Content-Length: 500000\r\n\r\n");
	assert_int_equal(send_page(500), 500);
	assert_true(ends_politely());
	assert_int_equal(await_result(), expected);
}

static void an_answer_is_read_to_its_end(void **state)
{
	(void)state;
	must_read_page(NULL, OK, PASSED);
	must_read_page("x", OK, PASSED);
	must_read_page(NULL, "HTTP/1.1 503 No\r\n", FAILED);
}

static void an_endless_answer_passes_at_once_and_is_cut_off(void **state)
{
	(void)state;
	accept_check(NULL, 60000);
	send_text(OK "\r\n");
	assert_int_equal(await_result(), PASSED);
	assert_in_range(send_page(20000), 1000, 19999);
	close(server);

	accept_check(NULL, 50);
	send_text(OK "\r\n");
	assert_int_equal(await_result(), PASSED);
	assert_true(ends_politely());

	accept_check(NULL, 3600000); /* end() must not wait for this one */
	send_text(OK "\r\n");
	assert_int_equal(await_result(), PASSED);
}

static int begin(void **state)
{
	(void)state;
	uv_loop_init(&loop);
	prober = hf_prober_new(&loop);
	return !prober;
}

static int end(void **state)
{
	(void)state;
	hf_prober_delete(prober);
	uv_run(&loop, UV_RUN_DEFAULT);
	return uv_loop_close(&loop);
}

int main(int argc, char **argv)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_complete_answer_counts_although_a_reset_follows),
		cmocka_unit_test(a_reset_does_not_make_a_bad_answer_good),
		cmocka_unit_test(an_answer_is_read_to_its_end),
		cmocka_unit_test(an_endless_answer_passes_at_once_and_is_cut_off),
	};

	(void)argc;
	if (strcmp(argv[0], HF_PROBER_NAME) == 0)
		return hf_prober_main();
	return cmocka_run_group_tests(tests, begin, end);
}
