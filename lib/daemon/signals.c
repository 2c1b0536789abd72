// SPDX-License-Identifier: BSD-2-Clause
#include "lib/daemon/signals.h"

#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/un.h>
#include <unistd.h>

#include "lib/base/step.h"
#include "lib/base/time.h"
#include "lib/daemon/handle.h"
#include "lib/daemon/stalls.h"

/* Sends a state to systemd, like sd_notify(3) but without libsystemd. A socket path that begins
 * with "@" is an abstract address. */
static void notify_systemd(const char *state)
{
	const char *path = getenv("NOTIFY_SOCKET");
	struct sockaddr_un to = { .sun_family = AF_UNIX };
	const size_t length = path ? strlen(path) : 0;
	int fd;

	if (!length || length > sizeof(to.sun_path))
		return;
	memcpy(to.sun_path, path, length);
	if (path[0] == '@')
		to.sun_path[0] = '\0';
	fd = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
	if (fd < 0)
		return;
	sendto(fd, state, strlen(state), MSG_NOSIGNAL, (struct sockaddr *)&to,
	       offsetof(struct sockaddr_un, sun_path) + length);
	close(fd);
}

/* As sd_watchdog_enabled(3): the watchdog's time in microseconds; 0: this process has none. */
static uint64_t read_watchdog(void)
{
	const char *time = getenv("WATCHDOG_USEC"), *pid = getenv("WATCHDOG_PID");

	return time && (!pid || strtol(pid, NULL, 10) == getpid()) ? strtoull(time, NULL, 10) : 0;
}

static void on_daemon_signal(uv_signal_t *handle, int signum)
{
	const struct hf_signals *signals = handle->data;

	if (signum == SIGHUP) {
		signals->reload(signals->context);
		return;
	}
	notify_systemd("STOPPING=1");
	signals->stop(signals->context);
}

static void on_watchdog(uv_timer_t *timer)
{
	(void)timer;
	notify_systemd("WATCHDOG=1");
}

void hf_signals_start(struct hf_signals *signals, uv_loop_t *loop)
{
	static const int numbers[] = { SIGTERM, SIGINT, SIGHUP };
	const uint64_t watchdog_us = read_watchdog();

	for (int i = 0; i < (signals->reload ? 3 : 2); i++) {
		uv_signal_init(loop, &signals->handle[i]);
		signals->handle[i].data = signals;
		uv_signal_start(&signals->handle[i], on_daemon_signal, numbers[i]);
	}
	hf_stalls_watch(&signals->stalls, loop);
	if (!watchdog_us)
		return;
	hf_stalls_log_step_on_abort();
	uv_timer_init(loop, &signals->watchdog);
	signals->watchdog.data = signals;
	uv_timer_start(&signals->watchdog, on_watchdog, 0,
		       watchdog_us / 2000); /* half of the watchdog's time, in ms */
}

void hf_signals_stop(struct hf_signals *signals)
{
	for (int i = 0; i < 3; i++)
		hf_handle_close_if_started((uv_handle_t *)&signals->handle[i]);
	hf_handle_close_if_started((uv_handle_t *)&signals->watchdog);
	hf_handle_close_if_started((uv_handle_t *)&signals->stalls);
}

void hf_notify_reloading(void)
{
	char state[64];

	/* systemd ignores this notification if its time is earlier than systemd's reload request.
	 * So it needs microseconds: a time rounded down to milliseconds could be too early. */
	snprintf(state, sizeof(state), "RELOADING=1\nMONOTONIC_USEC=%lu",
		 (unsigned long)hf_now_us().us);
	notify_systemd(state);
}

void hf_notify_ready(void)
{
	notify_systemd("READY=1");
}

const char *hf_run_reload(int (*apply)(void *context, bool is_dry_run), void *context,
			  bool is_dry_run, char refused[HF_LOG_TEXT])
{
	HF_TIMED_STEP("reloading the configuration");
	uint64_t before = hf_log_last_number();
	int err;

	if (is_dry_run)
		return apply(context, true) < 0 ? hf_log_error_since(before) : "";
	hf_notify_reloading();
	err = apply(context, false);
	snprintf(refused, HF_LOG_TEXT, "%s", err ? hf_log_error_since(before) : "");
	if (err)
		hf_error("reload refused; the running configuration stays in force");
	hf_notify_ready();
	return refused;
}
