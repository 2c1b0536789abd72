// SPDX-License-Identifier: BSD-2-Clause
/* Members from DNS, by a server in the same loop that knows web.lab.test, db.lab.test and a service
 * of two targets: _srv.lab.test. For many.lab.test it behaves as the test says. */
#include <arpa/inet.h>
#include <arpa/nameser.h>
#include <ctype.h>
#include <netinet/in.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "lbnode/discovery/dns.h"
#include "lib/base/format.h"
#include "tests/unit/unit.h"

static uv_loop_t loop;
static uv_poll_t questions, connections;
static int fd, listener;
static char server[32], asked[512]; /* names, each with a blank behind it */
static bool is_refusing;
static const char *targets[2]; /* labels in lab.test */

static struct manners {
	int records;
	enum { EDNS_KNOWN, EDNS_IGNORED, EDNS_FORMERR, EDNS_NOTIMP, EDNS_DROPPED } edns;
	bool is_consul; /* by UDP: three records without EDNS, and never TC */
	bool closes_tcp;
	int connections; /* so far */
} many;

static struct {
	char members[HF_ADDRESS_TEXT], why[128];
	bool is_over;
} heard;

static void take(void *context, const struct hf_endpoint *found, uint32_t count, const char *why)
{
	(void)context;
	snprintf(heard.why, sizeof(heard.why), "%s", why);
	heard.is_over = true;
	if (!count)
		return;
	assert_string_equal(why, "");
	assert_int_equal(count, 1);
	hf_address_format(&found->address, heard.members);
}

/* Returns where the question ends, and notes its name. */
static size_t read_question(const uint8_t *message)
{
	size_t at = 12, used = strlen(asked);

	if (used > sizeof(asked) / 2) /* only the last names are kept */
		used = 0;

	for (; message[at]; at += message[at] + 1)
		used += snprintf(asked + used, sizeof(asked) - used, "%s%.*s", at == 12 ? "" : ".",
				 message[at], message + at + 1);
	snprintf(asked + used, sizeof(asked) - used, " ");
	return at + 5;
}

static bool is_asked(const char *name)
{
	const size_t length = strlen(name), all = strlen(asked);

	return all > length && strncmp(asked + all - 1 - length, name, length) == 0 &&
	       (all == length + 1 || asked[all - 2 - length] == ' ');
}

static size_t write_target(uint8_t *at, const char *label)
{
	static const uint8_t head[] = {
		0xc0, 12, 0, 33, 0, 1, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1, 0, 80
	};
	const size_t length = strlen(label);

	memcpy(at, head, sizeof(head));
	at[11] = (uint8_t)(6 + 1 + length + 10);
	at[18] = (uint8_t)length;
	memcpy(at + 19, label, length);
	memcpy(at + 19 + length, "\3lab\4test", 10); /* with the 0 at the end */
	return 19 + length + 10;
}

static const uint8_t record[] = { 0xc0, 12, 0, 1, 0, 1, 0, 0, 0, 60, 0, 4, 192, 0, 2, 7 };

/* The question ends at `end`. Returns the length of the answer, or 0 if there is none. */
static size_t answer_many(uint8_t *message, size_t end, bool is_udp)
{
	static const uint8_t option[] = { 0, 0, 41, 4, 208, 0, 0, 0, 0, 0, 0 };
	const bool has_edns = message[11] && many.edns != EDNS_IGNORED;
	const size_t room = !is_udp    ? 4096
			    : has_edns ? message[end + 3] << 8 | message[end + 4]
				       : 512;
	int count = many.is_consul && is_udp && !has_edns ? 3 : many.records;

	message[3] = message[11] = 0;
	if (has_edns && many.edns != EDNS_KNOWN) {
		message[3] = many.edns == EDNS_FORMERR ? 1 : 4;
		return many.edns == EDNS_DROPPED ? 0 : end;
	}
	for (; message[7] < count && end + sizeof(record) + sizeof(option) <= room; message[7]++) {
		memcpy(message + end, record, sizeof(record));
		message[end + 9] = 0; /* TTL */
		end += sizeof(record);
		message[end - 1] += message[7];
	}
	if (message[7] < count && !many.is_consul)
		message[2] |= 2; /* TC */
	message[11] = has_edns;
	memcpy(message + end, option, sizeof(option));
	return end + (has_edns ? sizeof(option) : 0);
}

/* _big.lab.test has the targets 0.lab.test and so on. The first one has two addresses. */
static struct {
	int targets;
	/* How many different targets were asked for. c-ares may send a question twice. */
	int questions;
	bool is_asked[2000];
	bool is_busy; /* every tenth target gets SERVFAIL */
} big;

static size_t answer_big(uint8_t *message, size_t end, bool is_udp)
{
	message[3] = message[11] = 0;
	message[2] |= is_udp ? 2 : 0; /* TC */
	for (int i = 0; !is_udp && i < big.targets; i++) {
		const size_t length = write_target(message + end, HF_FORMAT("%d", i));

		message[end + 8] = 1; /* a TTL of 256 s */
		end += length;
		ns_put16(i + 1, message + 6);
	}
	return end;
}

static size_t answer_target(uint8_t *message, size_t end, int target)
{
	static const uint8_t option[] = { 0, 0, 41, 4, 208, 0, 0, 0, 0, 0, 0 };

	big.questions += !big.is_asked[target];
	big.is_asked[target] = true;
	message[3] = big.is_busy && target % 10 == 9 ? 2 : 0;
	for (; !message[3] && message[7] < 1 + !target; message[7]++) {
		memcpy(message + end, record, sizeof(record));
		end += sizeof(record);
		message[end - 4] = 10 + message[7];
		ns_put16(target, message + end - 2);
	}
	message[11] = 1;
	memcpy(message + end, option, sizeof(option));
	return end + sizeof(option);
}

/* Turns the question into its answer, and returns the length. */
static size_t answer(uint8_t *message, bool is_udp)
{
	size_t end = read_question(message);

	message[2] |= 0x80; /* an answer */
	if (is_asked("many.lab.test"))
		return answer_many(message, end, is_udp);
	if (is_asked("_big.lab.test"))
		return answer_big(message, end, is_udp);
	if (isdigit(message[13]))
		return answer_target(message, end, atoi((const char *)message + 13));
	message[3] = is_refusing ? 5 : 3; /* REFUSED, NXDOMAIN */
	message[10] = message[11] = 0;	  /* nothing else */
	if (!is_refusing && (is_asked("web.lab.test") || is_asked("db.lab.test"))) {
		message[3] = 0;
		message[7] = 1;
		memcpy(message + end, record, sizeof(record));
		end += sizeof(record);
		message[end - 1] += is_asked("db.lab.test");
	}
	if (is_asked("bad.lab.test"))
		message[3] = 2; /* SERVFAIL */
	if (is_asked("_srv.lab.test")) {
		message[3] = 0;
		message[7] = 2;
		end += write_target(message + end, targets[0]);
		end += write_target(message + end, targets[1]);
	}
	return end;
}

static void on_question(uv_poll_t *poll, int status, int events)
{
	uint8_t message[4096];
	struct sockaddr_in from;
	socklen_t size = sizeof(from);
	size_t length;

	(void)poll;
	(void)status;
	(void)events;
	if (recvfrom(fd, message, 512, 0, (struct sockaddr *)&from, &size) < 0)
		return;
	length = answer(message, true);
	if (length)
		sendto(fd, message, length, 0, (struct sockaddr *)&from, size);
}

static void on_stream_closed(uv_handle_t *handle)
{
	free(handle);
}

/* Answers one question, and closes the connection. */
static void on_stream(uv_poll_t *poll, int status, int events)
{
	uint8_t message[2 + UINT16_MAX];
	size_t length;
	int stream;

	(void)status;
	(void)events;
	uv_fileno((uv_handle_t *)poll, &stream);
	if (recv(stream, message, 512, 0) > 0 && !many.closes_tcp) {
		length = answer(message + 2, false);
		message[0] = (uint8_t)(length >> 8);
		message[1] = (uint8_t)length;
		send(stream, message, 2 + length, MSG_NOSIGNAL);
	}
	uv_close((uv_handle_t *)poll, on_stream_closed);
	close(stream);
}

static void on_connection(uv_poll_t *poll, int status, int events)
{
	uv_poll_t *stream = malloc(sizeof(*stream));

	(void)poll;
	(void)status;
	(void)events;
	many.connections++;
	uv_poll_init(&loop, stream, accept(listener, NULL, NULL));
	uv_poll_start(stream, UV_READABLE, on_stream);
}

static void await_round(void)
{
	memset(&heard, 0, sizeof(heard));
	asked[0] = '\0';
	while (!heard.is_over)
		uv_run(&loop, UV_RUN_ONCE);
}

static void leave(struct hf_dns_watcher *dns)
{
	hf_dns_unwatch(dns);
	for (int i = 0; i < 3; i++)
		uv_run(&loop, UV_RUN_NOWAIT);
}

static void look_up(const char *name)
{
	const struct hf_dns_name wanted = {
		.config = { .dns = name, .server = server },
		.ipv4 = true,
		.on_result = take,
	};
	struct hf_dns_watcher *dns = hf_dns_watch(&wanted, &loop);

	await_round();
	leave(dns);
}

static void a_short_name_is_searched_for(void **state)
{
	(void)state;
	look_up("web");
	assert_string_equal(heard.members, "192.0.2.7");
}

/* A wildcard in the search list would answer for it when it is gone. */
static void a_long_name_is_not(void **state)
{
	(void)state;
	look_up("web.lab.test");
	assert_string_equal(heard.members, "192.0.2.7");
	look_up("gone.example.net");
	assert_string_equal(asked, "gone.example.net ");
	assert_string_equal(heard.members, "");
}

static void servers_that_refuse_are_told(void **state)
{
	(void)state;
	is_refusing = true;
	look_up("web.lab.test");
	is_refusing = false;
	assert_string_equal(heard.members, "");
	assert_non_null(strstr(heard.why, "refuse"));
}

static struct hf_endpoint_list members;

static void take_list(void *context, const struct hf_endpoint *found, uint32_t count,
		      const char *why)
{
	(void)context;
	snprintf(heard.why, sizeof(heard.why), "%s", why);
	hf_endpoint_list_set(&members, found, count);
	heard.is_over = true;
}

/* No answer about a target says nothing about another one, which is gone. */
static void only_addresses_of_the_target_stay(void **state)
{
	struct hf_dns_name wanted = {
		.config = { .type = HF_CONFIG_DNS_SRV, .dns = "_srv.lab.test", .server = server },
		.ipv4 = true,
		.on_result = take_list,
	};
	static const char *const rounds[][2] = { { "web", "db" }, { "web", "bad" } };
	struct hf_dns_watcher *dns = NULL;

	(void)state;
	for (int i = 0; i < 2; i++) {
		memcpy(targets, rounds[i], sizeof(targets));
		dns = dns ? dns : hf_dns_watch(&wanted, &loop);
		await_round();
		assert_int_equal(members.count, i ? 1 : 2);
		assert_int_equal(heard.why[0] != 0, i);
	}
	leave(dns);
	hf_endpoint_list_clear(&members);
}

static struct hf_dns_watcher *follow_many(struct manners manners)
{
	static struct hf_dns_name wanted;

	wanted = (struct hf_dns_name){ .config = { .dns = "many.lab.test", .server = server },
				       .ipv4 = true,
				       .on_result = take_list };
	many = manners;
	return hf_dns_watch(&wanted, &loop);
}

static void all_records_are_found_whatever_the_server(void **state)
{
	static const struct manners servers[] = {
		{ .records = 6, .is_consul = true, .closes_tcp = true },
		{ .records = 200, .is_consul = true },
		{ .records = 6, .is_consul = true, .edns = EDNS_IGNORED },
		{ .records = 6, .is_consul = true, .edns = EDNS_FORMERR },
		{ .records = 200 },
		{ .records = 50, .closes_tcp = true },
		{ .records = 50, .edns = EDNS_IGNORED },
		{ .records = 6, .edns = EDNS_IGNORED, .closes_tcp = true },
		{ .records = 6, .edns = EDNS_FORMERR, .closes_tcp = true },
		{ .records = 6, .edns = EDNS_NOTIMP, .closes_tcp = true },
		{ .records = 6, .edns = EDNS_DROPPED, .closes_tcp = true },
	};

	(void)state;
	for (size_t i = 0; i < sizeof(servers) / sizeof(servers[0]); i++) {
		struct hf_dns_watcher *dns = follow_many(servers[i]);

		await_round();
		leave(dns);
		if ((int)members.count != servers[i].records || heard.why[0])
			fail_msg("server %zu: %u members; %s", i, members.count, heard.why);
		hf_endpoint_list_clear(&members);
	}
}

static void a_small_answer_with_edns_needs_no_connection(void **state)
{
	struct hf_dns_watcher *dns = follow_many((struct manners){ .records = 6 });

	(void)state;
	await_round();
	leave(dns);
	assert_int_equal(members.count, 6);
	assert_int_equal(many.connections, 0);
	hf_endpoint_list_clear(&members);
}

static void an_answer_that_is_known_to_be_short_removes_nobody(void **state)
{
	struct hf_dns_watcher *dns =
		follow_many((struct manners){ .records = 200, .is_consul = true });

	(void)state;
	await_round();
	many.closes_tcp = true;
	await_round();
	leave(dns);
	assert_int_equal(members.count, 200);
	assert_non_null(strstr(heard.why, "no answer by TCP"));
	hf_endpoint_list_clear(&members);
}

static int begin(void **state)
{
	struct sockaddr_in address = { .sin_family = AF_INET };
	socklen_t size = sizeof(address);

	(void)state;
	address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
	setenv("LOCALDOMAIN", "lab.test", 1);
	fd = socket(AF_INET, SOCK_DGRAM | SOCK_NONBLOCK, 0);
	listener = socket(AF_INET, SOCK_STREAM, 0);
	if (bind(listener, (struct sockaddr *)&address, size) < 0 || listen(listener, 8) < 0 ||
	    getsockname(listener, (struct sockaddr *)&address, &size) < 0 ||
	    bind(fd, (struct sockaddr *)&address, size) < 0)
		return -1;
	snprintf(server, sizeof(server), "localhost:%u", ntohs(address.sin_port));
	uv_loop_init(&loop);
	uv_poll_init(&loop, &connections, listener);
	uv_poll_start(&connections, UV_READABLE, on_connection);
	uv_poll_init(&loop, &questions, fd);
	return uv_poll_start(&questions, UV_READABLE, on_question);
}

static int end(void **state)
{
	(void)state;
	uv_close((uv_handle_t *)&questions, NULL);
	uv_close((uv_handle_t *)&connections, NULL);
	uv_run(&loop, UV_RUN_DEFAULT);
	close(listener);
	close(fd);
	return uv_loop_close(&loop);
}

static struct hf_dns_watcher *follow_big(int count)
{
	static struct hf_dns_name wanted;

	wanted = (struct hf_dns_name){
		.config = { .type = HF_CONFIG_DNS_SRV, .dns = "_big.lab.test", .server = server },
		.ipv4 = true,
		.on_result = take_list,
	};
	many.closes_tcp = false;
	big.targets = count;
	return hf_dns_watch(&wanted, &loop);
}

/* The server's socket holds far fewer questions. */
static void all_of_many_targets_are_found_in_one_round(void **state)
{
	struct hf_dns_watcher *dns = follow_big(1500);

	(void)state;
	await_round();
	leave(dns);
	assert_int_equal(members.count, 1501);
	assert_string_equal(heard.why, "");
	assert_int_equal(2 * members.member[0].weight, members.member[1].weight);
	hf_endpoint_list_clear(&members);
}

static void only_failed_questions_are_repeated_within_the_ttl(void **state)
{
	struct hf_dns_watcher *dns = follow_big(100);

	(void)state;
	big.is_busy = true;
	await_round();
	assert_int_equal(members.count, 91);
	assert_string_not_equal(heard.why, "");
	big.is_busy = false;
	big.questions = 0;
	memset(big.is_asked, 0, sizeof(big.is_asked));
	await_round();
	leave(dns);
	assert_int_equal(members.count, 101);
	assert_string_equal(heard.why, "");
	assert_int_equal(big.questions, 10);
	hf_endpoint_list_clear(&members);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_short_name_is_searched_for),
		cmocka_unit_test(a_long_name_is_not),
		cmocka_unit_test(servers_that_refuse_are_told),
		cmocka_unit_test(only_addresses_of_the_target_stay),
		cmocka_unit_test(all_records_are_found_whatever_the_server),
		cmocka_unit_test(a_small_answer_with_edns_needs_no_connection),
		cmocka_unit_test(an_answer_that_is_known_to_be_short_removes_nobody),
		cmocka_unit_test(all_of_many_targets_are_found_in_one_round),
		cmocka_unit_test(only_failed_questions_are_repeated_within_the_ttl),
	};

	return cmocka_run_group_tests(tests, begin, end);
}
