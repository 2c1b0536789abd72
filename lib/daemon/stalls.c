// SPDX-License-Identifier: BSD-2-Clause
#include "lib/daemon/stalls.h"

#include <signal.h>
#include <string.h>
#include <sys/param.h>
#include <sys/uio.h>
#include <unistd.h>

#include "lib/base/log.h"
#include "lib/base/metrics.h"
#include "lib/base/step.h"

#define STALL_MS 1000
/* The interval of the timer that detects stalls. A stall outside of any HF_TIMED_STEP() may be
 * measured too short by up to this much. A shorter interval would wake idle daemons more often. */
#define TICK_MS 250

static struct {
	struct hf_ms last_tick; /* 0: the loop has not run yet */
	struct hf_ms total;
	uint64_t count;
} stalls;

static void log_stall(struct hf_ms length, struct hf_slow_step step)
{
	const double seconds = (double)length.ms / 1000;

	if (step.duration.ms >= length.ms / 4)
		hf_warning("the event loop stood still for %.1f s, %.1f s of it while %s; "
			   "`vmstat 1` shows whether this machine is overloaded",
			   seconds, (double)step.duration.ms / 1000, step.name);
	else
		hf_warning(
			"the event loop stood still for %.1f s, in no single step; the process may "
			"have been paused; `vmstat 1` shows whether this machine is overloaded",
			seconds);
}

static void on_stall_tick(uv_timer_t *timer)
{
	const struct hf_slow_step step = hf_timed_step_pop_slowest();
	const struct hf_ms now = hf_now(), last = stalls.last_tick;
	const struct hf_ms length = { MAX(now.ms - last.ms - TICK_MS, step.duration.ms) };

	(void)timer;
	stalls.last_tick = now;
	if (!last.ms || length.ms <= STALL_MS)
		return;
	stalls.count++;
	stalls.total.ms += length.ms;
	log_stall(length, step);
}

void hf_stalls_watch(uv_timer_t *timer, uv_loop_t *loop)
{
	stalls.last_tick = HF_MS(0);
	uv_timer_init(loop, timer);
	timer->data = &stalls;
	uv_timer_start(timer, on_stall_tick, 0, TICK_MS);
}

static void on_abort(int number)
{
	static char head[] = "aborted while ", end[] = "\n";
	const char *step = hf_timed_step_current();

	if (step) {
		const struct iovec line[] = { { head, strlen(head) },
					      { (char *)step, strlen(step) },
					      { end, strlen(end) } };

		(void)!writev(STDERR_FILENO, line, sizeof(line) / sizeof(line[0]));
	}
	raise(number);
}

void hf_stalls_log_step_on_abort(void)
{
	const struct sigaction once = { .sa_handler = on_abort, .sa_flags = SA_RESETHAND };

	sigaction(SIGABRT, &once, NULL);
}

void hf_stalls_write_metrics(FILE *out)
{
	hf_metric_write(out, "holdfast_loop_stalls_total", HF_METRIC_COUNTER,
			"times that the daemon was unresponsive for over a second; bad if frequent",
			stalls.count);
	hf_metric_write_header(out, "holdfast_loop_stalled_seconds_total", HF_METRIC_COUNTER,
			       "total duration of the daemon's stalls of over a second");
	hf_metric_write_real(out, "holdfast_loop_stalled_seconds_total",
			     (double)stalls.total.ms / 1000, (char *)NULL);
}
