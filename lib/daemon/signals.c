// SPDX-License-Identifier: BSD-2-Clause
#include "lib/daemon/signals.h"

#include <signal.h>
#include <stdio.h>
#include <systemd/sd-daemon.h>

#include "lib/handle.h"
#include "lib/time.h"

static void on_reload_signal(uv_signal_t *handle, int signum)
{
	const struct hf_signals *signals = handle->data;

	(void)signum;
	signals->reload(signals->context);
}

static void on_stop_signal(uv_signal_t *handle, int signum)
{
	const struct hf_signals *signals = handle->data;

	(void)signum;
	sd_notify(0, "STOPPING=1");
	signals->stop(signals->context);
}

static void on_watchdog(uv_timer_t *timer)
{
	(void)timer;
	sd_notify(0, "WATCHDOG=1");
}

static void follow_signal(struct hf_signals *signals, uv_loop_t *loop, uv_signal_t *handle,
			  uv_signal_cb callback, int signum)
{
	uv_signal_init(loop, handle);
	handle->data = signals;
	uv_signal_start(handle, callback, signum);
}

void hf_signals_follow(struct hf_signals *signals, uv_loop_t *loop)
{
	uint64_t watchdog_us = 0;

	if (signals->reload)
		follow_signal(signals, loop, &signals->hangup, on_reload_signal, SIGHUP);
	follow_signal(signals, loop, &signals->terminate, on_stop_signal, SIGTERM);
	follow_signal(signals, loop, &signals->interrupt, on_stop_signal, SIGINT);
	if (sd_watchdog_enabled(0, &watchdog_us) <= 0)
		return;
	uv_timer_init(loop, &signals->watchdog);
	signals->watchdog.data = signals;
	uv_timer_start(&signals->watchdog, on_watchdog, 0,
		       watchdog_us / 2000); /* half of it, in ms */
}

void hf_signals_end(struct hf_signals *signals)
{
	hf_handle_close_started((uv_handle_t *)&signals->hangup);
	hf_handle_close_started((uv_handle_t *)&signals->terminate);
	hf_handle_close_started((uv_handle_t *)&signals->interrupt);
	hf_handle_close_started((uv_handle_t *)&signals->watchdog);
}

void hf_notify_reloading(void)
{
	/* systemd ignores the notification if this time is before that of its own request, even by
	 * rounding. */
	sd_notifyf(0, "RELOADING=1\nMONOTONIC_USEC=%lu", (unsigned long)hf_precise_now().us);
}

void hf_notify_ready(void)
{
	sd_notify(0, "READY=1");
}

const char *hf_run_reload(int (*take)(void *context, bool is_trial), void *context, bool is_trial,
			  char refused[HF_LOG_TEXT])
{
	uint64_t before = hf_log_last();
	int err;

	if (is_trial)
		return take(context, true) < 0 ? hf_log_error_since(before) : "";
	hf_notify_reloading();
	err = take(context, false);
	snprintf(refused, HF_LOG_TEXT, "%s", err ? hf_log_error_since(before) : "");
	if (err)
		hf_error("reload refused; the running configuration stays in force");
	hf_notify_ready();
	return refused;
}
