// SPDX-License-Identifier: BSD-2-Clause
/* What a daemon sends to systemd, which a socket of this test stands in for. */
#include "lib/daemon/signals.h"

#include <stdlib.h>
#include <string.h>
#include <sys/un.h>
#include <unistd.h>

#include "tests/unit/unit.h"

static struct sockaddr_un at = { .sun_family = AF_UNIX };

/* Binds a socket, and names it in NOTIFY_SOCKET. */
static int listen_as_systemd(const char *prefix)
{
	const int length = sprintf(at.sun_path, "%sholdfast-notify-%d", prefix, getpid());
	const int fd = socket(AF_UNIX, SOCK_DGRAM | SOCK_NONBLOCK, 0);

	setenv("NOTIFY_SOCKET", at.sun_path, 1);
	if (prefix[0] == '@')
		at.sun_path[0] = '\0';
	assert_int_equal(
		bind(fd, (struct sockaddr *)&at, offsetof(struct sockaddr_un, sun_path) + length),
		0);
	return fd;
}

/* The next notification, or "". */
static const char *receive(int fd)
{
	static char state[128];
	const ssize_t got = recv(fd, state, sizeof(state) - 1, 0);

	state[got < 0 ? 0 : got] = '\0';
	return state;
}

static void a_reload_is_notified_to_a_path(void **state)
{
	const int fd = listen_as_systemd("/tmp/");
	unsigned long began = 0;

	(void)state;
	hf_notify_reloading();
	hf_notify_ready();
	unlink(at.sun_path);
	assert_int_equal(sscanf(receive(fd), "RELOADING=1\nMONOTONIC_USEC=%lu", &began), 1);
	assert_in_range(began, 1, uv_hrtime() / 1000);
	assert_string_equal(receive(fd), "READY=1");
	close(fd);
}

/* What a daemon sends at once if the watchdog is that of this process. */
static const char *run_with_watchdog(pid_t of)
{
	const int fd = listen_as_systemd("@");
	struct hf_signals signals = { 0 };
	const char *sent;
	uv_loop_t loop;
	char pid[16];

	snprintf(pid, sizeof(pid), "%d", of);
	setenv("WATCHDOG_PID", pid, 1);
	setenv("WATCHDOG_USEC", "30000000", 1);
	uv_loop_init(&loop);
	hf_signals_start(&signals, &loop);
	uv_run(&loop, UV_RUN_NOWAIT);
	hf_signals_stop(&signals);
	uv_run(&loop, UV_RUN_DEFAULT);
	assert_int_equal(uv_loop_close(&loop), 0);
	sent = receive(fd);
	close(fd);
	return sent;
}

static void only_the_watched_process_says_that_it_is_alive(void **state)
{
	(void)state;
	assert_string_equal(run_with_watchdog(getpid()), "WATCHDOG=1");
	assert_string_equal(run_with_watchdog(getpid() + 1), "");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_reload_is_notified_to_a_path),
		cmocka_unit_test(only_the_watched_process_says_that_it_is_alive),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
