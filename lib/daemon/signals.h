/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Signals to a running daemon, and its notifications to systemd (sd_notify(3)). SIGHUP reloads it,
 * SIGTERM and SIGINT stop it. systemd is notified when it is ready, reloads and stops, and, if the
 * unit has a watchdog, that it is alive.
 */
#ifndef HF_SIGNALS_H
#define HF_SIGNALS_H

#include <stdbool.h>
#include <uv.h>

#include "lib/base/log.h"

struct hf_signals {
	void (*reload)(void *context); /* NULL: SIGHUP ends the program */
	/* Called for each SIGTERM or SIGINT; a daemon may treat a second one as "stop at once". */
	void (*stop)(void *context);
	void *context;
	uv_signal_t handle[3]; /* for SIGTERM, SIGINT, SIGHUP */
	uv_timer_t watchdog, stalls;
};

/* Starts to handle signals, by the `reload` and `stop` callbacks that the caller has set. Also
 * starts to log when the event loop stalls (stalls.h). */
void hf_signals_start(struct hf_signals *signals, uv_loop_t *loop);
/* Closes the handles, for which the loop must run once more. Does nothing if hf_signals_start() was
 * not called. */
void hf_signals_stop(struct hf_signals *signals);

/* Notify systemd. A reload begins with the first call, and ends with the second. */
void hf_notify_reloading(void);
void hf_notify_ready(void);

/* Runs a reload, or a dry run of it, by `apply`, which returns 0 or a negative errno, logged.
 * Returns that error's text, or "". A real reload also notifies systemd, and stores the text in
 * `refused`. */
const char *hf_run_reload(int (*apply)(void *context, bool is_dry_run), void *context,
			  bool is_dry_run, char refused[HF_LOG_TEXT]);

#endif
