/* SPDX-License-Identifier: BSD-2-Clause */
/* Reports when a daemon's event loop has stood still for over a second: in the log, with the step
 * that held it up (lib/base/step.h), and in metrics. A process watches one loop. */
#ifndef HF_STALLS_H
#define HF_STALLS_H

#include <stdio.h>
#include <uv.h>

/* Initialises and starts `timer`, which the caller closes. */
void hf_stalls_watch(uv_timer_t *timer, uv_loop_t *loop);

/* Has the current step logged on SIGABRT, by which systemd's watchdog ends a daemon. A loop that
 * hangs for good would otherwise report nothing. */
void hf_stalls_log_step_on_abort(void);

void hf_stalls_write_metrics(FILE *out);

#endif
