// SPDX-License-Identifier: BSD-2-Clause
/* Each kind of probe against a server in the same loop that answers as it is told. */
#include <arpa/inet.h>
#include <arpa/nameser.h>
#include <curl/curl.h>
#include <glob.h>
#include <netinet/in.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>
#include <uv.h>

#include "lbnode/health/probes/probe.h"
#include "lbnode/health/probes/probe_tls.h"
#include "lbnode/health/probes/prober_process.h"
#include "lbnode/health/probes/tls_sessions.h"
#include "lbnode/migration/core/cause_texts.h"
#include "lib/base/format.h"
#include "lib/base/time.h"
#include "tests/unit/unit.h"

static uv_loop_t loop;
static struct hf_prober *prober;
static const char *answer; /* what the server says; NULL: nothing */
static uint16_t port;
static struct hf_certificate certificate;
static int sleeper; /* the process that is stopped before its question is answered; 0: none */
static bool is_stopped;

static struct {
	bool told, good;
	char cause[256];
	struct hf_reported_weight weight;
} heard;

static void on_written(uv_write_t *request, int status)
{
	(void)status;
	uv_close((uv_handle_t *)request->handle, (uv_close_cb)free);
	free(request);
}

static void allocate(uv_handle_t *handle, size_t size, uv_buf_t *buffer)
{
	static char bytes[4096];

	(void)handle;
	(void)size;
	*buffer = uv_buf_init(bytes, sizeof(bytes));
}

static void on_request(uv_stream_t *stream, ssize_t length, const uv_buf_t *buffer)
{
	uv_write_t *write;
	uv_buf_t text;

	(void)buffer;
	if (length < 0) {
		uv_close((uv_handle_t *)stream, (uv_close_cb)free);
	} else if (answer) {
		uv_read_stop(stream);
		write = malloc(sizeof(*write));
		text = uv_buf_init((char *)answer, strlen(answer));
		uv_write(write, stream, &text, 1, on_written);
	}
}

static void on_connection(uv_stream_t *server, int status)
{
	uv_tcp_t *client = malloc(sizeof(*client));

	assert_int_equal(status, 0);
	uv_tcp_init(&loop, client);
	assert_int_equal(uv_accept(server, (uv_stream_t *)client), 0);
	uv_read_start((uv_stream_t *)client, allocate, on_request);
}

static int read_child(void)
{
	FILE *file = fopen("/proc/thread-self/children", "r");
	int pid = 0;

	assert_non_null(file);
	assert_int_equal(fscanf(file, "%d", &pid), 1);
	fclose(file);
	return pid;
}

/* Returns what /proc/PID/status says after NAME. */
static const char *read_status(int pid, const char *name)
{
	static char line[256];
	char path[32];
	FILE *file;

	snprintf(path, sizeof(path), "/proc/%d/status", pid);
	file = fopen(path, "r");
	assert_non_null(file);
	while (fgets(line, sizeof(line), file))
		if (strncmp(line, name, strlen(name)) == 0)
			break;
	fclose(file);
	return line + strlen(name);
}

/* So that it finds the answer only when it goes on. */
static void stop_process(int pid)
{
	kill(pid, SIGSTOP);
	while (!strchr(read_status(pid, "State:"), 'T'))
		continue;
}

/* Of a DNS question the id comes back before the answer. */
static void on_datagram(uv_poll_t *poll, int status, int events)
{
	char bytes[512], *dns = bytes;
	struct sockaddr_in from;
	socklen_t size = sizeof(from);
	int fd = -1;
	ssize_t length;

	(void)status;
	(void)events;
	uv_fileno((uv_handle_t *)poll, &fd);
	length = recvfrom(fd, bytes, sizeof(bytes), 0, (struct sockaddr *)&from, &size);
	if (!answer || length < 0)
		return;
	if (sleeper)
		stop_process(sleeper);
	is_stopped = sleeper;
	if (strncmp(answer, "type", 4) == 0) { /* one record; type 0: as asked */
		const char record[16] = {
			(char)0xc0, 12, 0, (char)atoi(answer + 4) ?: dns[length - 3], 0, 1, [11] = 4
		};

		dns[2] |= (char)0x80;
		dns[7] = 1;
		memcpy(dns + length, record, sizeof(record));
		sendto(fd, bytes, length + sizeof(record), 0, (struct sockaddr *)&from, size);
	} else if (strcmp(answer, "echo") == 0 || strncmp(answer, "rcode", 5) == 0) {
		dns[2] |= (char)0x80;
		if (answer[0] == 'r')
			dns[3] = (char)(answer[5] - '0');
		sendto(fd, bytes, length, 0, (struct sockaddr *)&from, size);
	} else {
		sendto(fd, answer, strlen(answer), 0, (struct sockaddr *)&from, size);
	}
}

static uv_tcp_t server;
static uv_poll_t datagrams;
static int datagram_fd;

static int begin(void **state)
{
	struct sockaddr_in address;
	int size = sizeof(address);

	(void)state;
	uv_loop_init(&loop);
	uv_ip4_addr("127.0.0.1", 0, &address);
	uv_tcp_init(&loop, &server);
	uv_tcp_bind(&server, (struct sockaddr *)&address, 0);
	uv_listen((uv_stream_t *)&server, 16, on_connection);
	uv_tcp_getsockname(&server, (struct sockaddr *)&address, &size);
	port = ntohs(address.sin_port);
	datagram_fd = socket(AF_INET, SOCK_DGRAM | SOCK_NONBLOCK, 0);
	if (bind(datagram_fd, (struct sockaddr *)&address, sizeof(address)) < 0)
		return -1;
	uv_poll_init(&loop, &datagrams, datagram_fd);
	uv_poll_start(&datagrams, UV_READABLE, on_datagram);
	prober = hf_prober_new(&loop);
	return prober ? 0 : -1;
}

static int end(void **state)
{
	(void)state;
	uv_close((uv_handle_t *)&server, NULL);
	uv_close((uv_handle_t *)&datagrams, NULL);
	hf_prober_delete(prober);
	uv_run(&loop, UV_RUN_DEFAULT);
	close(datagram_fd);
	curl_global_cleanup();
	return uv_loop_close(&loop);
}

static void hear(void *context, bool good, const struct hf_cause *cause,
		 struct hf_reported_weight weight)
{
	(void)context;
	heard.weight = weight;
	assert_false(heard.told);
	heard.told = true;
	heard.good = good;
	snprintf(heard.cause, sizeof(heard.cause), "%s", cause ? cause->text : "");
	/* Other nodes get only the text, and must find the same code in it. */
	if (cause)
		assert_int_equal(hf_migration_parse_cause(cause->text).code, cause->code);
}

static void on_time(uv_timer_t *timer)
{
	*(bool *)timer->data = true;
}

/* Runs a probe until it is answered, or, with `patience`, for so many ms; then it is given up. */
static void look(const struct hf_config_check *check, uint16_t at, int patience)
{
	struct hf_config_check timed = *check;
	struct hf_probe_target target = { .check = &timed,
					  .pool = "web",
					  .backend = "be1",
					  .port = at,
					  .certificate = certificate,
					  .timeout_ms = 10000 };
	struct hf_probe *probe;
	bool late = false;
	uv_timer_t timer;

	timed.interval_ms = timed.timeout_ms = target.timeout_ms;
	hf_address_parse("127.0.0.1", &target.address);
	memset(&heard, 0, sizeof(heard));
	uv_timer_init(&loop, &timer);
	timer.data = &late;
	uv_timer_start(&timer, on_time, patience ? patience : 10000, 0);
	probe = hf_probe_start(prober, &target, hear, NULL);
	assert_non_null(probe);
	assert_false(heard.told);
	while (!heard.told && !late)
		uv_run(&loop, UV_RUN_ONCE);
	if (!heard.told)
		hf_probe_cancel(probe);
	uv_close((uv_handle_t *)&timer, NULL);
	for (int i = 0; i < 3; i++)
		uv_run(&loop, UV_RUN_NOWAIT);
}

static void is_good(const struct hf_config_check *check, const char *says)
{
	answer = says;
	look(check, port, 0);
	if (!heard.good)
		fail_msg("it is not good: %s", heard.cause);
}

static void is_bad(const struct hf_config_check *check, uint16_t at, const char *says,
		   const char *cause)
{
	answer = says;
	look(check, at, 0);
	assert_true(heard.told);
	assert_false(heard.good);
	if (!strstr(heard.cause, cause))
		fail_msg("\"%s\" is not in: %s", cause, heard.cause);
}

static void is_silent(const struct hf_config_check *check)
{
	answer = NULL;
	look(check, port, 100);
	assert_false(heard.told);
}

static void tcp(void **state)
{
	const struct hf_config_check check = { .type = HF_CONFIG_CHECK_TCP };

	(void)state;
	is_good(&check, NULL);
	is_bad(&check, 1, NULL, "refused");
}

/* An answer that goes on for ever is judged by its beginning. */
static void endless_http(void **state)
{
	static char text[100000] =
		"HTTP/1.0 200 OK\r\nContent-Length: 1000000000\r\n\r\nall is fine";
	struct hf_config_check check = { .type = HF_CONFIG_CHECK_HTTP,
					 .status_min = 200,
					 .status_max = 399 };

	(void)state;
	memset(text + strlen(text), '.', sizeof(text) - strlen(text) - 1);
	is_good(&check, text);
	check.body = "fine";
	is_good(&check, text);
	check.body = "bad";
	is_bad(&check, port, text, "body");
}

#define OK "HTTP/1.0 200 OK\r\n\r\nall is fine\n"

/* More than libcurl takes, which calls it a lack of memory. */
static void a_long_header(void **state)
{
	static const char head[] = "HTTP/1.1 200 fine\r\n", line[] = "x-y: 012345678901234\r\n";
	const size_t size = 400 * 1024;
	const struct hf_config_check check = { .type = HF_CONFIG_CHECK_HTTP,
					       .status_min = 200,
					       .status_max = 399 };
	char *text = malloc(size + sizeof(head) + sizeof(line));
	size_t length = sizeof(head) - 1;

	(void)state;
	assert_non_null(text);
	memcpy(text, head, length);
	for (; length < size; length += sizeof(line) - 1)
		memcpy(text + length, line, sizeof(line));
	answer = text;
	is_bad(&check, port, text, "the answer's header is longer than 64 KiB");
	free(text);
}

static void http(void **state)
{
	struct hf_config_check check = { .type = HF_CONFIG_CHECK_HTTP,
					 .status_min = 200,
					 .status_max = 399 };

	(void)state;
	is_good(&check, OK);
	check.host = "www.example.net:8080";
	is_good(&check, OK);
	check.host = "[2001:db8::1]:8080";
	is_good(&check, OK);
	check.host = "[2001:db8::1]";
	is_good(&check, OK);
	check.host = NULL;
	is_good(&check, "HTTP/1.0 302 Found\r\nLocation: http://192.0.2.1/\r\n\r\n");
	is_bad(&check, port, "HTTP/1.0 500 Oops\r\n\r\n", "status 500");
	is_bad(&check, port, "nonsense\r\n", "");
	is_bad(&check, 1, OK, "refused");
	is_bad(&check, port, "HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 500 Oops\r\n\r\n",
	       "status 500");
	is_bad(&check, port, "HTTP/1.1 101 Switching Protocols\r\n\r\nhello", "status 101");
	/* The rest of the body never comes. */
	is_good(&check, "HTTP/1.1 200 OK\r\nContent-Length: 1000\r\n\r\nall is");
	check.body = "fine";
	is_good(&check, OK);
	check.body = "bad";
	is_bad(&check, port, OK, "body");
	is_silent(&check);
	/* Plain text where TLS is expected. */
	check.type = HF_CONFIG_CHECK_HTTPS;
	is_bad(&check, port, OK, "SSL");
}

#define WEIGHT(text) HF_WEIGHT_HEADER ": " text "\r\n"

/* -1: none. */
static int weight_in(const struct hf_config_check *check, const char *says)
{
	is_good(check, says);
	return heard.weight.is_known ? (int)heard.weight.value : -1;
}

static void weights_in_headers(void **state)
{
	struct hf_config_check check = { .type = HF_CONFIG_CHECK_HTTP,
					 .status_min = 200,
					 .status_max = 399 };

	(void)state;
	assert_int_equal(weight_in(&check, "HTTP/1.0 200 OK\r\n" WEIGHT("7") "\r\n"), -1);
	check.reads_weight = true;
	assert_int_equal(weight_in(&check, "HTTP/1.0 200 OK\r\n" WEIGHT("7") "\r\n"), 7);
	assert_int_equal(
		weight_in(&check, "HTTP/1.0 200 OK\nx-load-balancing-endpoint-weight:\t0 \n\n"), 0);
	assert_int_equal(weight_in(&check, OK), -1);
	assert_int_equal(weight_in(&check, "HTTP/1.0 200 OK\r\n" WEIGHT("") "\r\n"), -1);
	assert_int_equal(weight_in(&check, "HTTP/1.0 200 OK\r\n" WEIGHT("7") WEIGHT("8") "\r\n"),
			 -1);
	assert_int_equal(weight_in(&check, "HTTP/1.1 103 Hints\r\n" WEIGHT("7") "\r\n" OK), -1);
	assert_int_equal(weight_in(&check, "HTTP/1.1 103 Hints\r\n\r\nHTTP/1.1 200 OK\r\n" WEIGHT(
						   "7") "\r\n"),
			 7);
	assert_int_equal(weight_in(&check, "HTTP/1.0 200 OK\r\n" HF_WEIGHT_HEADER "s: 7\r\n\r\n"),
			 -1);
	check.body = "fine";
	assert_int_equal(weight_in(&check, "HTTP/1.0 200 OK\r\n" WEIGHT("7") "\r\nfine"), 7);
	assert_int_equal(weight_in(&check, "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n"
					   "4\r\nfine\r\n0\r\n" WEIGHT("7") "\r\n"),
			 -1);
}

/* Checks once for each word, which the server's page about the connection must have. */
static bool finds_with_tls(const char *server_options, const char *const *words, int count)
{
	struct hf_config_check check = { .type = HF_CONFIG_CHECK_HTTPS,
					 .status_min = 200,
					 .status_max = 399 };
	FILE *out = popen(
		HF_FORMAT("timeout 10 openssl s_server -www -naccept %d -accept 127.0.0.1:0 %s",
			  count, server_options),
		"r");
	bool passed = true;
	unsigned int at = 0;
	char line[256];

	assert_non_null(out);
	while (!at && fgets(line, sizeof(line), out))
		sscanf(line, "ACCEPT 127.0.0.1:%u", &at);
	assert_int_not_equal(at, 0);
	for (int i = 0; i < count; i++) {
		check.body = words[i];
		look(&check, at, 0);
		passed &= heard.good;
	}
	while (!poll(&(struct pollfd){ .fd = fileno(out) }, 1, 1))
		uv_run(&loop, UV_RUN_NOWAIT);
	pclose(out);
	return passed;
}

static bool passes_with_tls(const char *server_options)
{
	return finds_with_tls(server_options, (const char *[]){ NULL }, 1);
}

static void https_resumes_its_session(void **state)
{
	static const char *const words[] = { "New, ", "Reused, ", "Reused, " };

	(void)state;
	assert_true(finds_with_tls("-key ca.key -cert ca", words, 3));
	assert_true(finds_with_tls("-tls1_2 -key ca.key -cert ca", words, 3));
}

static void tls_sessions_expire(void **state)
{
	static struct hf_tls_sessions sessions;
	struct hf_tls_session *session = hf_tls_sessions_remove(&sessions, 1, HF_MS(0));

	(void)state;
	hf_tls_sessions_keep(&sessions, session);
	session = hf_tls_sessions_remove(&sessions, 1, HF_MS(HF_TLS_SESSION_MS / 2));
	assert_true(session->expires.ms <= HF_TLS_SESSION_MS);
	hf_tls_sessions_keep(&sessions, session);
	session = hf_tls_sessions_remove(&sessions, 1, session->expires);
	assert_true(session->expires.ms > HF_TLS_SESSION_MS);
	hf_tls_sessions_keep(&sessions, session);
}

/* Its clients are served, too. */
static void https_of_an_old_server(void **state)
{
	(void)state;
	assert_true(passes_with_tls("-tls1 -cipher ALL:@SECLEVEL=0 -key old.key -cert old"));
}

static const char *read_certificate(const char *cert_file, const char *key_file)
{
	const struct hf_config_check check = { .cert_file = cert_file, .key_file = key_file };
	static char why[256];

	hf_certificate_clear(&certificate);
	if (hf_certificate_read(&check, &certificate, why, sizeof(why)) < 0)
		return why;
	return hf_probe_tls_can_load(&certificate) ? "accepted" : "refused";
}

static void https_with_a_client_certificate(void **state)
{
	static const char strict[] =
		"-key ca.key -cert ca -CAfile ca -Verify 2 -verify_return_error";

	(void)state;
	assert_false(passes_with_tls(strict));
	assert_string_equal(read_certificate("chain", "client.key"), "accepted");
	assert_true(passes_with_tls(strict));
	assert_string_equal(read_certificate("all", NULL), "accepted");
	assert_true(passes_with_tls(strict));
	assert_string_equal(read_certificate("chain", "ca.key"), "refused");
	assert_string_equal(read_certificate("chain", "old.key"), "refused");
	assert_non_null(strstr(read_certificate("chain", NULL), "no private key"));
	assert_non_null(strstr(read_certificate("client.key", "chain"), "no certificate"));
	assert_non_null(strstr(read_certificate("chain", "locked.key"), "passphrase"));
	assert_non_null(strstr(read_certificate("chain", "missing"), "can't read missing"));
	hf_certificate_clear(&certificate);
}

static const char make_certificates[] =
	"set -e; exec 2>/dev/null; ec='-newkey ec -pkeyopt ec_paramgen_curve:P-256';"
	"new() { openssl req -x509 -nodes -subj /CN=$1 -keyout $1.key -out \"$@\"; };"
	"new old -newkey rsa:1024; new ca $ec; new middle $ec -CA ca -CAkey ca.key;"
	"new client $ec -CA middle -CAkey middle.key;"
	"cat client middle >chain; cat client.key chain >all;"
	"openssl pkey -in client.key -aes128 -passout pass:word -out locked.key";

static void udp(void **state)
{
	struct hf_config_check check = { .type = HF_CONFIG_CHECK_UDP,
					 .send = "\0ping",
					 .send_length = 5 };

	(void)state;
	is_good(&check, "pong");
	check.expect = "on";
	check.expect_length = 2;
	is_good(&check, "pong");
	check.expect = "ng";
	is_good(&check, "echo"); /* what follows the NUL arrives, too */
	check.expect = "xy";
	is_bad(&check, port, "pong", "does not contain");
	is_bad(&check, 1, NULL, "refused");
	is_silent(&check);
}

static void dns(void **state)
{
	const struct hf_config_check check = { .type = HF_CONFIG_CHECK_DNS,
					       .query = "www.example.net" };

	(void)state;
	is_good(&check, "echo");
	is_bad(&check, port, "rcode2", "SERVFAIL");
	is_bad(&check, port, "rcode3", "NXDOMAIN");
	is_bad(&check, port, "no DNS at all", "not an answer to the question");
	is_silent(&check);
}

static void dns_with_a_record(void **state)
{
	const struct hf_config_check check = { .type = HF_CONFIG_CHECK_DNS,
					       .query = "www.example.net",
					       .record = ns_t_txt };

	(void)state;
	is_good(&check, "type0");
	is_bad(&check, port, "echo", "no record");
	is_bad(&check, port, "type5", "no record"); /* a CNAME that leads nowhere */
	is_bad(&check, port, "rcode3", "NXDOMAIN");
}

static void the_process_has_no_rights(void **state)
{
	const struct hf_config_check check = { .type = HF_CONFIG_CHECK_UDP, .send = "ping" };
	int pid;

	(void)state;
	is_good(&check, "pong");
	pid = read_child();
	assert_int_equal(strtoull(read_status(pid, "CapPrm:"), NULL, 16), 0);
	assert_int_equal(strtoull(read_status(pid, "CapEff:"), NULL, 16), 0);
	assert_int_equal(atoi(read_status(pid, "NoNewPrivs:")), 1);
	if (geteuid() == 0)
		assert_int_not_equal(atoi(read_status(pid, "Uid:")), 0);
}

static void lose_process(void)
{
	const struct hf_config_check check = { .type = HF_CONFIG_CHECK_UDP, .send = "ping" };
	struct hf_probe_target target = {
		.check = &check, .pool = "web", .backend = "be1", .port = port
	};

	hf_address_parse("127.0.0.1", &target.address);
	memset(&heard, 0, sizeof(heard));
	answer = "pong";
	assert_non_null(hf_probe_start(prober, &target, hear, NULL));
	kill(read_child(), SIGKILL);
	while (!heard.told)
		uv_run(&loop, UV_RUN_ONCE);
	/* That says nothing about the backend. */
	assert_false(heard.good);
	assert_string_equal(heard.cause, "");
	/* It is not started again at once. */
	look(&check, port, 0);
	assert_false(heard.good);
}

static void the_process_comes_back(void **state)
{
	const struct hf_config_check check = { .type = HF_CONFIG_CHECK_UDP, .send = "ping" };
	int64_t start = hf_now().ms;

	(void)state;
	is_good(&check, "pong");
	lose_process();
	while (hf_now().ms < start + 1100)
		uv_sleep(10);
	is_good(&check, "pong");
}

/* A probe whose answer has arrived must not time out, however long this node takes to read it. */
static void an_unread_answer_delays_the_timeout(void **state)
{
	const struct hf_config_check check = { .type = HF_CONFIG_CHECK_UDP, .send = "ping" };
	struct hf_probe_target target = { .check = &check, .port = port, .timeout_ms = 1 };
	struct hf_probe *probe;

	(void)state;
	is_good(&check, "pong");
	hf_address_parse("127.0.0.1", &target.address);
	memset(&heard, 0, sizeof(heard));
	probe = hf_probe_start(prober, &target, hear, NULL);
	assert_false(hf_probe_read_progress(probe).is_delayed);
	sleeper = read_child();
	while (!is_stopped)
		uv_run(&loop, UV_RUN_ONCE);
	for (int i = 0; i < 3; i++, uv_run(&loop, UV_RUN_NOWAIT))
		assert_true(hf_probe_read_progress(probe).is_delayed);
	kill(sleeper, SIGCONT);
	sleeper = 0;
	while (!heard.told)
		uv_run(&loop, UV_RUN_ONCE);
	assert_true(heard.good);
}

static void a_silent_server_times_out_in_the_process(void **state)
{
	const struct hf_config_check check = { .type = HF_CONFIG_CHECK_HTTP };
	struct hf_probe_target target = { .check = &check, .port = port, .timeout_ms = 50 };
	const struct hf_ms start = hf_now();
	struct hf_probe *probe;

	(void)state;
	hf_address_parse("127.0.0.1", &target.address);
	answer = NULL;
	probe = hf_probe_start(prober, &target, hear, NULL);
	do
		uv_run(&loop, UV_RUN_ONCE);
	while (hf_probe_read_progress(probe).is_delayed);
	assert_true(hf_now().ms >= start.ms + 50);
	assert_true(hf_probe_read_progress(probe).is_accepted);
	hf_probe_cancel(probe);
}

static int count_sockets(int pid)
{
	glob_t found;
	char link[16];
	int count = 0;

	assert_int_equal(glob(HF_FORMAT("/proc/%d/fd/*", pid), 0, NULL, &found), 0);
	for (size_t i = 0; i < found.gl_pathc; i++)
		count += readlink(found.gl_pathv[i], link, sizeof(link)) > 7 &&
			 memcmp(link, "socket:", 7) == 0;
	globfree(&found);
	return count;
}

static void the_process_closes_all_sockets(void **state)
{
	const struct hf_config_check first = { .type = HF_CONFIG_CHECK_UDP, .send = "ping" };
	const struct hf_config_check checks[] = {
		{ HF_CONFIG_CHECK_HTTP, .status_min = 200, .status_max = 200 },
		{ HF_CONFIG_CHECK_TCP, .send = "?", .send_length = 1, .expect = "OK",
		  .expect_length = 2 },
	};
	const struct hf_ms deadline = HF_MS(hf_now().ms + 60000);
	int before;

	(void)state;
	if (geteuid() != 0)
		skip(); /* the process is not dumpable */
	is_good(&first, "pong");
	before = count_sockets(read_child());
	for (int i = 0; i < 4; i++) {
		is_good(&checks[i % 2], OK);
		is_bad(&checks[i % 2], port, "HTTP/1.0 500 Oops\r\n\r\n", "");
		is_silent(&checks[i % 2]);
	}
	while (count_sockets(read_child()) > before) {
		assert_true(hf_now().ms < deadline.ms);
		uv_run(&loop, UV_RUN_NOWAIT);
	}
}

int main(int argc, char **argv)
{
	const struct CMUnitTest own[] = {
		cmocka_unit_test(the_process_has_no_rights),
		cmocka_unit_test(the_process_closes_all_sockets),
		cmocka_unit_test(the_process_comes_back),
		cmocka_unit_test(tls_sessions_expire),
		cmocka_unit_test(an_unread_answer_delays_the_timeout),
		cmocka_unit_test(a_silent_server_times_out_in_the_process),
	};
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(tcp),
		cmocka_unit_test(http),
		cmocka_unit_test(a_long_header),
		cmocka_unit_test(endless_http),
		cmocka_unit_test(udp),
		cmocka_unit_test(dns),
		cmocka_unit_test(dns_with_a_record),
		cmocka_unit_test(https_with_a_client_certificate),
		cmocka_unit_test(https_of_an_old_server),
		cmocka_unit_test(https_resumes_its_session),
		cmocka_unit_test(weights_in_headers),
	};
	char folder[] = "/tmp/probe-XXXXXX";
	int failed;

	(void)argc;
	if (strcmp(argv[0], HF_PROBER_NAME) == 0)
		return hf_prober_main();
	if (!mkdtemp(folder) || chdir(folder) < 0 || system(make_certificates))
		return 1;
	failed = cmocka_run_group_tests(tests, begin, end);
	failed += cmocka_run_group_tests(own, begin, end);
	return system(HF_FORMAT("rm -r %s", folder)) || failed;
}
