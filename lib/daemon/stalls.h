/* SPDX-License-Identifier: BSD-2-Clause */
/* Reports when a daemon's event loop has stood still for over a second: in the log, with the step
 * that held it up (lib/base/step.h), and in metrics. A process watches one loop. */
#ifndef HF_STALLS_H
#define HF_STALLS_H

#include <stdio.h>
#include <uv.h>

/* Initialises and starts `timer`, which detects when the loop stalls. The caller closes it. */
void hf_stalls_watch(uv_timer_t *timer, uv_loop_t *loop);

/* Installs a SIGABRT handler that logs the current HF_TIMED_STEP(). systemd's watchdog ends a hung
 * daemon by that signal, and the log would otherwise not show where it hung. */
void hf_stalls_log_step_on_abort(void);

void hf_stalls_write_metrics(FILE *out);

#endif
