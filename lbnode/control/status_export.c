// SPDX-License-Identifier: BSD-2-Clause
/* Runs `lbctl export-status` periodically while metrics are being scraped, and caches its output,
 * the cluster's status as metrics, for the next scrape. */
#include "lbnode/control/status_export.h"

#include <errno.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/param.h>
#include <unistd.h>

#include "lbnode/config/lbctl_process.h"
#include "lbnode/lbnode.h"
#include "lib/base/format.h"
#include "lib/base/log.h"
#include "lib/base/metrics.h"
#include "lib/base/step.h"
#include "lib/config/config.h"

#define MIN_PAUSE_MS 5000
/* Pause this many times a run's duration, which is long in a large cluster. */
#define PAUSE_FACTOR 5
/* Stop after this long without a scrape; the alert rules need one each minute, and one may be
 * lost. */
#define IDLE_TIMEOUT_MS 150000
#define EXIT_UNKNOWN	3 /* docs/reference/exit-statuses.md */

static void on_export_timer(uv_timer_t *timer);

static void discard_status(struct hf_status_export *e)
{
	e->is_known = false;
	e->length = 0;
}

static void warn_once(struct hf_status_export *e, const char *reason)
{
	if (!e->has_warned)
		hf_warning("the metrics lack the cluster's status, because lbctl has failed: %s; "
			   "`lbctl export-status` should work for the group holdfast",
			   reason);
	e->has_warned = true;
}

static void schedule_run(struct hf_status_export *e)
{
	const int64_t duration_ms = hf_now().ms - e->started_at.ms;

	uv_timer_start(&e->timer, on_export_timer, MAX(MIN_PAUSE_MS, PAUSE_FACTOR * duration_ms),
		       0);
}

static void read_status(struct hf_status_export *e)
{
	const ssize_t length = pread(e->output_fd, e->text, sizeof(e->text), 0);

	if (length < 0 || (size_t)length == sizeof(e->text)) {
		warn_once(e, length < 0 ? strerror(errno) : "its output is too long");
		return;
	}
	e->length = length;
	e->is_known = true;
	e->has_warned = false;
}

static void close_run(struct hf_status_export *e)
{
	hf_lbctl_process_close(&e->lbctl);
	close(e->output_fd);
}

static void on_lbctl_exit(uv_process_t *process, int64_t status, int signal)
{
	struct hf_status_export *e = process->data;

	discard_status(e);
	if (signal)
		warn_once(e, strsignal(signal));
	else if (!status)
		read_status(e);
	else if (status != EXIT_UNKNOWN)
		warn_once(e, HF_FORMAT("exit status %d", (int)status));
	close_run(e);
	schedule_run(e);
}

/* Spawns lbctl. Returns 0 or a negative errno. */
static int start_run(struct hf_status_export *e)
{
	const struct hf_lbctl_run run = {
		.instance = e->lbnode->instance,
		.command = "export-status",
		.stdout_fd = memfd_create("status", MFD_CLOEXEC),
		.stderr_fd = -1,
		.is_unprivileged = true,
		.exit_cb = on_lbctl_exit,
		.data = e,
	};
	int err;

	if (run.stdout_fd < 0)
		return -errno;
	e->output_fd = run.stdout_fd;
	err = hf_lbctl_process_start(&e->lbctl, e->lbnode->loop, &run);
	if (err)
		close(run.stdout_fd);
	return err;
}

static void on_export_timer(uv_timer_t *timer)
{
	HF_TIMED_STEP("starting lbctl for the metrics");
	struct hf_status_export *e = timer->data;
	int err;

	if (hf_now().ms - e->scraped_at.ms > IDLE_TIMEOUT_MS) {
		discard_status(e);
		return;
	}
	e->started_at = hf_now();
	err = start_run(e);
	if (!err)
		return;
	discard_status(e);
	warn_once(e, strerror(-err));
	schedule_run(e);
}

void hf_status_export_write(struct hf_status_export *e, FILE *out)
{
	static const char name[] = "holdfast_status_known";

	e->scraped_at = hf_now();
	if (!e->lbctl && !uv_is_active((uv_handle_t *)&e->timer))
		uv_timer_start(&e->timer, on_export_timer, 0, 0);
	hf_metric_write_header(
		out, name, HF_METRIC_GAUGE,
		"1: this node or others export the cluster's status; 0: this node can't tell");
	hf_metric_write_value(out, name, e->is_known, "cluster", e->lbnode->config->cluster.name,
			      (char *)NULL);
	fwrite(e->text, 1, e->length, out);
}

void hf_status_export_start(struct hf_status_export *e, const struct hf_lbnode *lbnode)
{
	e->lbnode = lbnode;
	uv_timer_init(lbnode->loop, &e->timer);
	e->timer.data = e;
}

void hf_status_export_stop(struct hf_status_export *e)
{
	if (e->lbctl)
		close_run(e);
	uv_close((uv_handle_t *)&e->timer, NULL);
}
