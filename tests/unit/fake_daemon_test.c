// SPDX-License-Identifier: BSD-2-Clause
/* lbctl against an lbnode that lies: whatever it answers, lbctl ends soon, says what is wrong, and
 * writes nothing to the terminal that would steer it. */
#include <errno.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/un.h>
#include <time.h>
#include <unistd.h>

#include "lbctl/client/query.h"
#include "lib/socket/program.h"
#include "proto/control.pb-c.h"
#include "tests/unit/unit.h"

static const char *const instance = "fake-daemon-test";
static char path[HF_SOCKET_PATH_SIZE];
static int listener;

/* Writes the answer to a question: its length, or -1 to hang up. */
static ssize_t (*answer)(const Holdfast__ToNode *question, uint8_t *out);

static void *serve(void *unused)
{
	static uint8_t in[65536], out[1 << 20];
	int fd;

	(void)unused;
	while ((fd = accept(listener, NULL, NULL)) >= 0) {
		ssize_t got = recv(fd, in, sizeof(in), 0), length = -1;
		Holdfast__ToNode *question =
			got > 0 ? holdfast__to_node__unpack(NULL, got, in) : NULL;

		if (question)
			length = answer(question, out);
		if (length >= 0)
			send(fd, out, length, MSG_NOSIGNAL);
		holdfast__to_node__free_unpacked(question, NULL);
		close(fd);
	}
	return NULL;
}

static int begin(void **state)
{
	struct sockaddr_un address = { .sun_family = AF_UNIX };
	pthread_t thread;

	(void)state;
	mkdir("/run/holdfast", 0755);
	hf_program_socket_path(hf_program_find(HOLDFAST__PROGRAM__PROGRAM_LBNODE), instance, path);
	snprintf(address.sun_path, sizeof(address.sun_path), "%s", path);
	unlink(path);
	listener = socket(AF_UNIX, SOCK_SEQPACKET, 0);
	if (bind(listener, (struct sockaddr *)&address, sizeof(address)) < 0 ||
	    listen(listener, 64) < 0)
		return -1;
	return pthread_create(&thread, NULL, serve, NULL);
}

static int end(void **state)
{
	(void)state;
	unlink(path);
	return 0;
}

/* Its output, without control characters but newlines; *seconds: how long it took. */
static const char *run(const char *command, int *status, int *seconds)
{
	static char output[1 << 20];
	const char *lbctl = getenv("LBCTL");
	struct timespec began, ended;
	char line[512];
	size_t length;
	FILE *f;

	snprintf(line, sizeof(line), "timeout 60 %s --instance %s %s 2>&1", lbctl, instance,
		 command);
	clock_gettime(CLOCK_MONOTONIC, &began);
	f = popen(line, "r");
	assert_non_null(f);
	length = fread(output, 1, sizeof(output) - 1, f);
	output[length] = '\0';
	*status = pclose(f) >> 8;
	clock_gettime(CLOCK_MONOTONIC, &ended);
	*seconds = ended.tv_sec - began.tv_sec;
	for (size_t i = 0; i < length; i++)
		assert_true(output[i] == '\n' || (unsigned char)output[i] >= ' ');
	return output;
}

static ssize_t pack(const Holdfast__FromNode *message, uint8_t *out)
{
	return holdfast__from_node__pack(message, out);
}

static ssize_t facts(uint8_t *out)
{
	Holdfast__FromNode message = HOLDFAST__FROM_NODE__INIT;
	Holdfast__NodeFacts body = HOLDFAST__NODE_FACTS__INIT;

	body.node = "liar";
	message.body_case = HOLDFAST__FROM_NODE__BODY_FACTS;
	message.facts = &body;
	return pack(&message, out);
}

/* One backend a page, and always one more page. */
static uint32_t step;
static ssize_t pages(const Holdfast__ToNode *question, uint8_t *out)
{
	Holdfast__FromNode message = HOLDFAST__FROM_NODE__INIT;
	Holdfast__Backends body = HOLDFAST__BACKENDS__INIT;
	Holdfast__BackendState backend = HOLDFAST__BACKEND_STATE__INIT, *list[] = { &backend };

	if (question->body_case != HOLDFAST__TO_NODE__BODY_BACKENDS)
		return facts(out);
	backend.name = "be\033[2J\xc2\x9b"
		       "2J\xe2\x80\xae";
	body.backends = list;
	body.n_backends = 1;
	body.next = step ? question->backends->from + step : 7;
	message.body_case = HOLDFAST__FROM_NODE__BODY_BACKENDS;
	message.backends = &body;
	return pack(&message, out);
}

static void pages_that_never_end(void **state)
{
	int status, seconds;

	(void)state;
	answer = pages;
	for (step = 0; step < 2; step++) {
		assert_non_null(strstr(run("backends", &status, &seconds), "does not end"));
		assert_int_not_equal(status, 0);
		assert_in_range(seconds, 0, step ? 30 : 5);
	}
}

static ssize_t noise(const Holdfast__ToNode *question, uint8_t *out)
{
	size_t length = rand() % 4000;

	(void)question;
	for (size_t i = 0; i < length; i++)
		out[i] = rand();
	return length;
}

static ssize_t nothing(const Holdfast__ToNode *question, uint8_t *out)
{
	(void)question;
	(void)out;
	return -1;
}

static void answers_that_are_none(void **state)
{
	static const char *const commands[] = { "status",   "nodes",	 "services",
						"backends", "flows",	 "events",
						"counters", "overrides", "services --json" };
	int status, seconds;

	(void)state;
	for (int i = 0; i < 2; i++) {
		answer = i ? nothing : noise;
		for (size_t c = 0; c < sizeof(commands) / sizeof(commands[0]); c++) {
			run(commands[c], &status, &seconds);
			assert_in_range(status, 1, 3);
			assert_in_range(seconds, 0, 10);
		}
	}
}

static ssize_t never(const Holdfast__ToNode *question, uint8_t *out)
{
	(void)question;
	(void)out;
	return pause();
}

/* In place of the C library's. A process that is late finds that time has passed at each look. */
static bool is_late;
int clock_gettime(clockid_t clock, struct timespec *now)
{
	static time_t lost;
	int result = syscall(SYS_clock_gettime, clock, now);

	now->tv_sec += lost += is_late;
	return result;
}

static void a_daemon_hangs_and_lbctl_is_late(void **state)
{
	Holdfast__StateAsk body = HOLDFAST__STATE_ASK__INIT;
	struct hf_daemon_query question = { .local = true };

	(void)state;
	answer = never;
	hf_query_set_lbnode_request(&question, "state", &body.base);
	is_late = true;
	alarm(60);
	/* So that the time is up at each point of the loop once. */
	for (uint32_t seconds = 0; seconds < 4; seconds++) {
		hf_query_run(instance, &question, 1, seconds * 1000 + 10);
		assert_non_null(strstr(question.error, "has not answered"));
	}
	alarm(0);
	is_late = false;
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(pages_that_never_end), cmocka_unit_test(answers_that_are_none),
		cmocka_unit_test(a_daemon_hangs_and_lbctl_is_late), /* the last: it stays so */
	};

	return cmocka_run_group_tests(tests, begin, end);
}
