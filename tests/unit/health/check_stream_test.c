// SPDX-License-Identifier: BSD-2-Clause
/* TCP checks with `send`, `expect` and `tls`: against Redis, an SMTP server, and a server that the
 * test plays step by step. */
#include <linux/sockios.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include "lbnode/health/probes/prober_process.h"
#include "lib/base/format.h"
#include "tests/unit/health/prober.h"
#include "tests/unit/unit.h"

#define SEND(bytes)   .send = (bytes), .send_length = sizeof(bytes) - 1
#define EXPECT(bytes) .expect = (bytes), .expect_length = sizeof(bytes) - 1
#define TCP(...)      ((struct hf_config_check){ HF_CONFIG_CHECK_TCP, __VA_ARGS__ })
#define WRONG	      "the answer does not contain the expected text"
#define LOGIN	      "AUTH word\r\n"
#define REPLY(bytes)  assert_int_equal(write(server, bytes, sizeof(bytes) - 1), sizeof(bytes) - 1)

static uint16_t redis, redis_tls, smtp, smtp_tls;
static int server; /* its end of the connection */

static void accept_check(struct hf_config_check check)
{
	uint16_t port;
	const int listener = port_reserve(&port);

	assert_int_equal(listen(listener, 1), 0);
	probe_start(check, port);
	probe_run_until(listener, POLLIN);
	server = accept4(listener, NULL, NULL, SOCK_CLOEXEC);
	close(listener);
	setsockopt(server, IPPROTO_TCP, TCP_NODELAY, &(int){ 1 }, sizeof(int));
}

static void must_receive(const char *bytes, size_t length)
{
	char request[64];

	probe_run_until(server, POLLIN);
	assert_int_equal(read(server, request, sizeof(request)), length);
	assert_memory_equal(request, bytes, length);
}

/* Returns how many of these kB the check has let the server send. */
static int send_filler(int kilobytes)
{
	char filler[1000];
	int sent = 0;

	memset(filler, 'x', sizeof(filler));
	do
		probe_run_until(server, POLLOUT);
	while (write(server, filler, sizeof(filler)) > 0 && ++sent < kilobytes);
	return sent;
}

/* Waits until the check has read all that the server has sent. */
static void await_reading(void)
{
	struct sockaddr_in own = { .sin_port = 0 };
	int unacknowledged = 1;

	getsockname(server, (struct sockaddr *)&own, &(socklen_t){ sizeof(own) });
	do
		probe_run_once();
	while (ioctl(server, SIOCOUTQ, &unacknowledged) < 0 || unacknowledged ||
	       system(HF_FORMAT("ss -Htn dst 127.0.0.1:%u | grep -q '^ESTAB *0 '",
				ntohs(own.sin_port))));
}

static void an_answer_may_follow_a_banner_and_come_in_pieces(void **state)
{
	(void)state;
	accept_check(TCP(SEND("\0\xff?"), EXPECT("\0\x80ok")));
	REPLY("hello\r\n");
	must_receive("\0\xff?", 3);
	REPLY("\0");
	await_reading();
	REPLY("\x80o");
	await_reading();
	REPLY("k");
	assert_string_equal(probe_result(), "passed");
	close(server);
}

static void a_server_that_closes_early_fails(void **state)
{
	(void)state;
	accept_check(TCP(EXPECT("220 ")));
	close(server);
	assert_string_equal(probe_result(), "closes the connection without an answer");

	accept_check(TCP(EXPECT("220 ")));
	REPLY("421 \"busy\"\x1b[0m\r\n");
	close(server);
	assert_string_equal(probe_result(), WRONG ": \"421 \\\"busy\\\"\\x1b[0m\\r\\n\"");
}

static void an_answer_does_not_repeat_the_password(void **state)
{
	(void)state;
	accept_check(TCP(SEND("AUTH hunter2\r\n"), EXPECT("+OK")));
	must_receive("AUTH hunter2\r\n", 14);
	REPLY("-ERR 'hunter2' is unknown");
	close(server);
	assert_string_equal(probe_result(), WRONG ": \"-ERR '*******' is unknown\"");
}

/* The server leaves the request unread, so closing resets the connection. */
static const char *answer_and_reset(const char *answer)
{
	accept_check(TCP(SEND("?"), EXPECT("yes")));
	probe_run_until(server, POLLIN);
	assert_int_equal(write(server, answer, strlen(answer)), strlen(answer));
	close(server);
	return probe_result();
}

static void an_answer_counts_although_a_reset_follows(void **state)
{
	(void)state;
	assert_string_equal(answer_and_reset("yes"), "passed");
	assert_string_equal(answer_and_reset("no"), WRONG ": \"no\"");
	assert_contains(answer_and_reset(""), "reset");
}

static void silence_and_refusal_are_not_wrong_answers(void **state)
{
	struct hf_probe_progress progress;
	uint16_t port;
	const int closed = port_reserve(&port);

	(void)state;
	assert_string_equal(probe_run(TCP(EXPECT("x")), port), "Connection refused");
	close(closed);
	accept_check(TCP(SEND("?"), EXPECT("x")));
	must_receive("?", 1);
	progress = probe_time_out();
	assert_true(progress.is_accepted);
	assert_string_equal(progress.output, "");
	close(server);
}

static void an_endless_answer_is_cut_off(void **state)
{
	(void)state;
	accept_check(TCP(EXPECT("y")));
	assert_in_range(send_filler(20000), 65, 19999);
	assert_contains(probe_result(), WRONG " in its first 64 KiB: \"xxx");
	assert_contains(probe_result(), "xxx\"...");
	close(server);

	accept_check(TCP(EXPECT("x")));
	assert_in_range(send_filler(20000), 1000, 19999);
	assert_string_equal(probe_result(), "passed");
	close(server);
}

static void send_alone_needs_no_answer_and_causes_no_reset(void **state)
{
	(void)state;
	accept_check(TCP(SEND("QUIT\r\n")));
	assert_string_equal(probe_result(), "passed");
	must_receive("QUIT\r\n", 6);
	must_receive("", 0);
	assert_int_equal(send_filler(500), 500);
	close(server);
}

static void a_server_that_never_closes_is_left_after_the_timeout(void **state)
{
	(void)state;
	accept_check(TCP(SEND("?"), .timeout_ms = 20));
	assert_string_equal(probe_result(), "passed");
	while (write(server, "x", 1) == 1)
		probe_run_once();
	close(server);
}

static void must_get_wrong_answer(struct hf_config_check check, uint16_t port, const char *answer)
{
	exchange_timeout_ms = 500;
	probe_start(check, port);
	exchange_timeout_ms = 0;
	probe_await_output(answer);
	assert_contains(probe_time_out().output, answer);
}

static void check_redis(uint16_t port, bool tls)
{
	const struct hf_config_check is_primary =
		TCP(SEND(LOGIN "INFO replication\r\n"), EXPECT("role:master"), .tls = tls);

	assert_string_equal(
		probe_run(TCP(SEND(LOGIN "PING\r\n"), EXPECT("+PONG"), .tls = tls), port),
		"passed");
	must_get_wrong_answer(TCP(SEND("PING\r\n"), EXPECT("+PONG"), .tls = tls), port,
			      "\"-NOAUTH Authentication required.\\r\\n\"");
	assert_string_equal(probe_run(is_primary, port), "passed");
	/* Redis becomes a replica of port 0, on which nothing can listen. */
	assert_string_equal(
		probe_run(TCP(SEND(LOGIN "REPLICAOF 127.0.0.1 0\r\n"), EXPECT("+OK\r\n+OK")),
			  redis),
		"passed");
	must_get_wrong_answer(is_primary, port, "role:slave");
	assert_contains(probe_run(TCP(SEND(LOGIN "INFO replication\r\nQUIT\r\n"),
				      EXPECT("role:master"), .tls = tls),
				  port),
			"role:slave");
	assert_string_equal(
		probe_run(TCP(SEND(LOGIN "REPLICAOF NO ONE\r\n"), EXPECT("+OK\r\n+OK")), redis),
		"passed");
}

static void redis_passes_only_with_the_right_answer(void **state)
{
	(void)state;
	check_redis(redis, false);
}

static void redis_with_tls_needs_a_client_certificate(void **state)
{
	const struct hf_config_check ping =
		TCP(SEND(LOGIN "PING\r\n"), EXPECT("+PONG"), .tls = true, .cert_file = "both.pem");
	char error[256];

	(void)state;
	assert_string_not_equal(probe_run(ping, redis_tls), "passed");
	assert_int_equal(hf_certificate_read(&ping, &certificate, error, sizeof(error)), 0);
	check_redis(redis_tls, true);
	hf_certificate_clear(&certificate);
}

static void smtp_has_a_banner_and_answers_of_several_lines(void **state)
{
	(void)state;
	assert_string_equal(probe_run(TCP(EXPECT("220 ")), smtp), "passed");
	assert_string_equal(probe_run(TCP(SEND("EHLO lb\r\n"), EXPECT("\r\n250 ")), smtp),
			    "passed");
	assert_contains(probe_run(TCP(SEND("QUIT\r\n"), EXPECT("250 ")), smtp),
			"\\r\\n221 Bye\\r\\n\"");
}

static void tls_sends_the_host_as_its_server_name(void **state)
{
	(void)state;
	assert_string_equal(probe_run(TCP(.tls = true, .host = "mail.example.net"), smtp_tls),
			    "passed");
	assert_string_equal(
		probe_run(TCP(EXPECT("220 "), .tls = true, .host = "mail.example.net"), smtp_tls),
		"passed");
	assert_string_not_equal(probe_run(TCP(.tls = true), smtp_tls), "passed");
	assert_contains(probe_run(TCP(.tls = true), smtp), "SSL");
}

static void start_servers(void)
{
	const int reserved[] = { port_reserve(&redis), port_reserve(&redis_tls) };

	server_start(
		HF_FORMAT("redis-server --bind 127.0.0.1 --port %u --tls-port %u --save '' "
			  "--requirepass word --tls-cert-file both.pem --tls-key-file both.pem "
			  "--tls-ca-cert-file both.pem",
			  redis, redis_tls),
		"Ready to accept");
	close(reserved[0]);
	close(reserved[1]);
	assert_int_equal(sscanf(server_start(PYTHON_SERVER("smtp_server.py"), "ports"), "%hu %hu",
				&smtp, &smtp_tls),
			 2);
}

int main(int argc, char **argv)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(an_answer_may_follow_a_banner_and_come_in_pieces),
		cmocka_unit_test(a_server_that_closes_early_fails),
		cmocka_unit_test(an_answer_does_not_repeat_the_password),
		cmocka_unit_test(an_answer_counts_although_a_reset_follows),
		cmocka_unit_test(silence_and_refusal_are_not_wrong_answers),
		cmocka_unit_test(an_endless_answer_is_cut_off),
		cmocka_unit_test(send_alone_needs_no_answer_and_causes_no_reset),
		cmocka_unit_test(a_server_that_never_closes_is_left_after_the_timeout),
		cmocka_unit_test(redis_passes_only_with_the_right_answer),
		cmocka_unit_test(redis_with_tls_needs_a_client_certificate),
		cmocka_unit_test(smtp_has_a_banner_and_answers_of_several_lines),
		cmocka_unit_test(tls_sends_the_host_as_its_server_name),
	};
	int failed;

	(void)argc;
	if (strcmp(argv[0], HF_PROBER_NAME) == 0)
		return hf_prober_main();
	folder_enter();
	start_servers();
	failed = cmocka_run_group_tests(tests, prober_start, prober_stop);
	folder_leave();
	return failed;
}
