// SPDX-License-Identifier: BSD-2-Clause
/* Runs `lbctl export-status` periodically while lbnode's metrics are being scraped, and caches its
 * output for the next scrape. That output is the status of the whole cluster, as Prometheus
 * metrics. It is empty if other nodes export the status. */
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
/* The pause after a run is at least this many times the run's duration, since runs are slow in a
 * large cluster. */
#define PAUSE_FACTOR 5
/* Stop running lbctl after this long without a scrape. The alert rules need a scrape each minute,
 * and this allows for a lost one. */
#define IDLE_TIMEOUT_MS 150000
/* lbctl's exit status if no daemon has answered; not worth a warning. */
#define EXIT_STATUS_UNKNOWN 3

static void on_export_timer(uv_timer_t *timer);

static void discard_status(struct hf_status_export *export)
{
	export->is_known = false;
	export->length = 0;
}

static void warn_once(struct hf_status_export *export, const char *reason)
{
	if (!export->has_warned)
		hf_warning("the metrics lack the cluster's status, because lbctl has failed: %s; "
			   "`lbctl export-status` should work for the group holdfast",
			   reason);
	export->has_warned = true;
}

static void schedule_run(struct hf_status_export *export)
{
	const int64_t duration_ms = hf_now().ms - export->started_at.ms;

	uv_timer_start(&export->timer, on_export_timer,
		       MAX(MIN_PAUSE_MS, PAUSE_FACTOR * duration_ms), 0);
}

static void read_status(struct hf_status_export *export)
{
	const ssize_t length = pread(export->output_fd, export->text, sizeof(export->text), 0);

	if (length < 0 || (size_t)length == sizeof(export->text)) {
		warn_once(export, length < 0 ? strerror(errno) : "its output is too long");
		return;
	}
	export->length = length;
	export->is_known = true;
	export->has_warned = false;
}

static void close_run(struct hf_status_export *export)
{
	hf_lbctl_process_close(&export->lbctl);
	close(export->output_fd);
}

static void on_lbctl_exit(uv_process_t *process, int64_t status, int signal)
{
	struct hf_status_export *export = process->data;

	discard_status(export);
	if (signal)
		warn_once(export, strsignal(signal));
	else if (!status)
		read_status(export);
	else if (status != EXIT_STATUS_UNKNOWN)
		warn_once(export, HF_FORMAT("exit status %d", (int)status));
	close_run(export);
	schedule_run(export);
}

/* Spawns lbctl. Returns 0 or a negative errno. */
static int start_run(struct hf_status_export *export)
{
	const struct hf_lbctl_run run = {
		.instance = export->lbnode->instance,
		.command = "export-status",
		.stdout_fd = memfd_create("status", MFD_CLOEXEC),
		.stderr_fd = -1,
		.is_unprivileged = true,
		.exit_cb = on_lbctl_exit,
		.data = export,
	};
	int err;

	if (run.stdout_fd < 0)
		return -errno;
	export->output_fd = run.stdout_fd;
	err = hf_lbctl_process_start(&export->lbctl, export->lbnode->loop, &run);
	if (err)
		close(run.stdout_fd);
	return err;
}

static void on_export_timer(uv_timer_t *timer)
{
	HF_TIMED_STEP("starting lbctl for the metrics");
	struct hf_status_export *export = timer->data;
	int err;

	if (hf_now().ms - export->scraped_at.ms > IDLE_TIMEOUT_MS) {
		discard_status(export);
		return;
	}
	export->started_at = hf_now();
	err = start_run(export);
	if (!err)
		return;
	discard_status(export);
	warn_once(export, strerror(-err));
	schedule_run(export);
}

/* Writes the cached status for a scrape, and restarts the periodic runs if they had stopped. */
void hf_status_export_write(struct hf_status_export *export, FILE *out)
{
	static const char name[] = "holdfast_status_known";

	export->scraped_at = hf_now();
	if (!export->lbctl && !uv_is_active((uv_handle_t *)&export->timer))
		uv_timer_start(&export->timer, on_export_timer, 0, 0);
	hf_metric_write_header(out, name, HF_METRIC_GAUGE,
			       "1 if this node or others export the cluster's status; 0 (bad) if "
			       "this node can't tell it");
	hf_metric_write_value(out, name, export->is_known, "cluster",
			      export->lbnode->config->cluster.name, (char *)NULL);
	fwrite(export->text, 1, export->length, out);
}

void hf_status_export_start(struct hf_status_export *export, const struct hf_lbnode *lbnode)
{
	export->lbnode = lbnode;
	uv_timer_init(lbnode->loop, &export->timer);
	export->timer.data = export;
}

void hf_status_export_stop(struct hf_status_export *export)
{
	if (export->lbctl)
		close_run(export);
	uv_close((uv_handle_t *)&export->timer, NULL);
}
