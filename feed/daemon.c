// SPDX-License-Identifier: BSD-2-Clause
#include "feed/daemon.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "feed/core/consul.h"
#include "feed/core/obstacles.h"
#include "feed/core/services_file.h"
#include "feed/core/slices.h"
#include "feed/core/unserved.h"
#include "feed/core/writer.h"
#include "lib/base/log.h"
#include "lib/base/metrics.h"
#include "lib/base/replace_file.h"
#include "lib/base/step.h"
#include "lib/base/text_file.h"
#include "lib/daemon/metrics_server.h"
#include "lib/daemon/preflight.h"
#include "lib/daemon/signals.h"
#include "lib/daemon/user.h"
#include "lib/discovery/node_report.h"
#include "lib/version.h"

/* Interval of checking the file, which others may change, or which may be unwritable. */
#define FILE_CHECK_MS 5000
/* The controller collects changes for so long, because each new file makes lbnode plan again. */
#define COLLECT_MS 200

/* One connection to the server: a source (a watch, or the controller's writer) and its HTTP
 * client. */
struct channel {
	struct feed *feed;
	/* Name of the objects that the source watches; NULL: the controller's writer. */
	const char *objects;
	struct hf_feed_http http;
	uv_timer_t request_timer;
	char logged_error[200]; /* the source's error, as last logged */
};

struct feed {
	const struct hf_feed_settings *settings;
	struct hf_feed_source *source; /* the first channel's source, which has the file's text */
	struct channel channel[1 + HF_TABLES];
	uint32_t channel_count;
	struct hf_view view;
	struct hf_writer writer;
	uint64_t changes; /* the view's change count when the text was made */
	bool is_leader;	  /* whether this controller holds the Lease, as last logged */
	uint64_t requests, failures, written; /* counters for the metrics */
	int write_error; /* result of the last write of the file: 0 or a negative errno */
	uv_loop_t loop;
	uv_timer_t write_timer;
	struct hf_signals signals;
	struct hf_metrics_server metrics;
};

/* Logs the source's error. Returns whether the error has begun, changed or ended. */
static bool log_source_error(struct channel *l)
{
	const struct hf_feed_settings *s = l->feed->settings;
	const char *error = l->http.source->error;

	if (strcmp(error, l->logged_error) == 0)
		return false;
	l->feed->failures += error[0] != '\0';
	if (error[0] && !l->objects)
		hf_warning("can't write to %s%s: %s", s->server.url, l->feed->writer.path, error);
	else if (error[0])
		hf_warning("%s does not report changes of %s: %s; %s keeps the last good %s",
			   s->server.url, l->objects, error, s->file,
			   s->service ? "members" : "services");
	else if (l->objects)
		hf_notice("%s reports changes of %s again", s->server.url, l->objects);
	snprintf(l->logged_error, sizeof(l->logged_error), "%s", error);
	return true;
}

static bool file_has_text(const char *path, const char *text)
{
	FILE *file = fopen(path, "re");
	bool same = file;
	int c;

	while (same && (c = getc(file)) != EOF)
		same = *text && (unsigned char)*text++ == c;
	if (file)
		fclose(file);
	return same && !*text;
}

static int write_members(struct feed *f)
{
	const struct hf_feed_source *s = f->source;
	int err;

	if (!s->text || file_has_text(f->settings->file, s->text))
		return 0;
	/* lbnode must be able to read it, and runs as another user. */
	err = hf_replace_file(f->settings->file,
			      &(struct hf_new_file){ s->text, strlen(s->text), .mode = 0644,
						     .is_generated = true });
	f->written += !err;
	if (!err && !f->settings->service) {
		hf_notice("%s: %u Services, and %u pending", f->settings->file, f->view.served,
			  f->view.pending);
	} else if (!err) {
		hf_notice("%s: %u members of %s, %u of them drained", f->settings->file, s->members,
			  f->settings->service, s->drained);
		if (s->left_out)
			hf_warning("%u more are left out: a backend needs an IP address that is "
				   "not a loopback or link-local one",
				   s->left_out);
	} else if (err != f->write_error) {
		hf_error("can't write %s: %s; its directory must belong to this program's user",
			 f->settings->file, strerror(-err));
	}
	return err;
}

/* Writes `text` to the file named like the output file plus `suffix`, or just touches it if the
 * text is unchanged: its modification time is this program's heartbeat. Errors are left to
 * write_members() to report. */
static void write_side_file(const struct feed *f, const char *suffix, const char *text)
{
	const char *path = HF_FORMAT("%s%s", f->settings->file, suffix);

	if (!file_has_text(path, text) || utimensat(AT_FDCWD, path, NULL, 0) < 0)
		hf_replace_file(path, &(struct hf_new_file){ text, strlen(text), .mode = 0644,
							     .is_generated = true });
}

static void report_to_node(struct feed *f)
{
	const char *name = f->settings->controller.worker;
	const struct hf_worker *own = name && !f->settings->service
					      ? hf_objects_find(&f->view.table[HF_WORKERS], name)
					      : NULL;
	const char *lease_error = hf_writer_lease_error(&f->writer);
	struct hf_feed_status status = { .unserved = 0 };
	char text[HF_FEED_STATUS_TEXT];

	for (const struct channel *l = f->channel; l < f->channel + f->channel_count; l++)
		if (l->objects && l->logged_error[0] && !status.error[0])
			snprintf(status.error, sizeof(status.error), "%s does not report %.20s: %s",
				 f->settings->service ? "its source" : "the API server", l->objects,
				 l->logged_error);
	if (lease_error && !status.error[0])
		snprintf(status.error, sizeof(status.error),
			 "it can't write its Lease to the API server: %s", lease_error);
	if (f->write_error)
		snprintf(status.error, sizeof(status.error), "it can't write its file: %s",
			 strerror(-f->write_error));
	if (!f->settings->service)
		hf_unserved_list(&f->view, &status);
	write_side_file(f, HF_FEED_STATUS_SUFFIX, hf_feed_status_write(&status, text));
	if (own)
		write_side_file(f, ".labels", own->labels[0] ? own->labels : "{}");
}

/* Reads lbnode's report of what keeps it from serving Services. A stale report is ignored, because
 * lbnode has stopped or hangs. */
static void read_node_report(struct feed *f)
{
	const char *path = f->settings->node_report;
	char *report = NULL;
	struct stat file_stat;

	if (path && stat(path, &file_stat) == 0 &&
	    time(NULL) - file_stat.st_mtime < HF_NODE_REPORT_STALE_S)
		hf_text_file_read(path, HF_NODE_REPORT_MAX, &report);
	hf_obstacles_update(&f->view, report, hf_now());
	free(report);
}

/* With --node-report, the node depends on this feed, so the status file says that it has stopped.
 * Otherwise the file is deleted: it would go stale, and nodes would warn of a feed that an operator
 * has stopped on purpose. */
static void report_stop(const struct feed *f)
{
	const struct hf_feed_status stopped = { .error = "it has been stopped" };
	char text[HF_FEED_STATUS_TEXT];

	if (f->settings->node_report)
		write_side_file(f, HF_FEED_STATUS_SUFFIX, hf_feed_status_write(&stopped, text));
	else
		unlink(HF_FORMAT("%s" HF_FEED_STATUS_SUFFIX, f->settings->file));
}

static void on_write_timer(uv_timer_t *timer)
{
	HF_TIMED_STEP("writing its file");
	struct feed *f = timer->data;
	uint64_t changes = hf_view_changes(&f->view);
	char *text = changes && changes != f->changes ? hf_services_file_text(&f->view) : NULL;

	if (text) {
		free(f->source->text);
		f->source->text = text;
		f->changes = changes;
	}
	f->write_error = write_members(f);
	/* Nodes treat a fresh status without an error as proof that the member file is current. So
	 * the status is written second, and only after the source has answered or failed. */
	if (!f->settings->service || f->source->text || f->source->error[0])
		report_to_node(f);
	read_node_report(f);
	f->source->is_new = false;
	uv_timer_start(&f->write_timer, on_write_timer, FILE_CHECK_MS, 0);
}

static void on_request_timer(uv_timer_t *timer);

static void update_controller(struct feed *f)
{
	if (f->is_leader != f->writer.is_leader)
		hf_notice("%s the Lease %s/%s", f->is_leader ? "no longer holding" : "holding",
			  f->settings->name_space, f->settings->controller.lease);
	f->is_leader = f->writer.is_leader;
	if (f->writer.is_resigning && !f->is_leader)
		uv_stop(&f->loop);
	for (struct channel *l = f->channel; l < f->channel + f->channel_count; l++) {
		if (l->http.source->must_cancel)
			hf_feed_http_cancel(&l->http);
		if (l->http.source->must_cancel || (!l->objects && !l->http.easy))
			uv_timer_start(&l->request_timer, on_request_timer, 0, 0);
		l->http.source->must_cancel = false;
	}
	if (!f->source->is_new && hf_view_changes(&f->view) > f->changes) {
		f->source->is_new = true;
		uv_timer_start(&f->write_timer, on_write_timer, COLLECT_MS, 0);
	}
}

static void on_body_data(void *context)
{
	struct channel *l = context;
	struct feed *f = l->feed;
	const bool has_error_changed = log_source_error(l);

	if (!f->settings->service)
		update_controller(f);
	else if (f->source->is_new || has_error_changed)
		uv_timer_start(&f->write_timer, on_write_timer, 0, 0);
}

static void on_response_end(void *context, const struct hf_feed_response *response)
{
	struct channel *l = context;
	struct hf_ms now = hf_now(), next;

	next = l->http.source->ops->on_end(l->http.source, response, now, randombytes_random());
	on_body_data(l);
	uv_timer_start(&l->request_timer, on_request_timer, next.ms - now.ms, 0);
}

static void on_request_timer(uv_timer_t *timer)
{
	struct channel *l = timer->data;
	struct hf_feed_request request;
	struct hf_feed_response none = { .status = 0 };
	char error[256];

	l->http.source->ops->next_request(l->http.source, &request, hf_now());
	if (!request.path) {
		uv_timer_start(timer, on_request_timer, request.timeout.ms, 0);
		return;
	}
	l->feed->requests++;
	hf_debug("asking %s%s", l->http.server->url, request.path);
	if (hf_feed_http_send(&l->http, &request, error, sizeof(error)) == 0)
		return;
	none.error = error;
	on_response_end(l, &none);
}

static void write_controller_metrics(const struct feed *f, FILE *out)
{
	hf_metric_write(out, "holdfast_feed_leader", HF_METRIC_GAUGE,
			"1 if this feed is the one that allocates addresses in Kubernetes",
			f->is_leader);
	hf_metric_write_header(
		out, "holdfast_feed_services", HF_METRIC_GAUGE,
		"Kubernetes Services of this feed's class; bad if some stay pending");
	hf_metric_write_value(out, "holdfast_feed_services", f->view.served, "state", "served",
			      (char *)NULL);
	hf_metric_write_value(out, "holdfast_feed_services", f->view.pending, "state", "pending",
			      (char *)NULL);
}

static void write_metrics(void *context, FILE *out)
{
	const struct feed *f = context;
	const struct hf_feed_settings *settings = f->settings;
	const struct hf_feed_source *source = f->source;
	bool is_reporting = source->text;

	for (const struct channel *l = f->channel; l < f->channel + f->channel_count; l++)
		is_reporting &= !l->objects || !l->logged_error[0];
	if (!settings->service)
		write_controller_metrics(f, out);
	hf_metric_write_header(out, "holdfast_feed_info", HF_METRIC_GAUGE, "always 1");
	hf_metric_write_value(out, "holdfast_feed_info", 1, "name", settings->instance, "service",
			      settings->service ? settings->service : "", "file", settings->file,
			      "version", HF_VERSION, (char *)NULL);
	hf_metric_write(out, "holdfast_feed_reports", HF_METRIC_GAUGE,
			"1 if Kubernetes or Consul reports backends; at 0 (bad) the last valid "
			"ones stay in use",
			is_reporting);
	hf_metric_write_header(out, "holdfast_feed_members", HF_METRIC_GAUGE,
			       "backends in the last valid answer");
	hf_metric_write_value(out, "holdfast_feed_members", source->members - source->drained,
			      "state", "serving", (char *)NULL);
	hf_metric_write_value(out, "holdfast_feed_members", source->drained, "state", "drained",
			      (char *)NULL);
	hf_metric_write(out, "holdfast_feed_requests_total", HF_METRIC_COUNTER,
			"requests to Kubernetes or Consul", f->requests);
	hf_metric_write(
		out, "holdfast_feed_failures_total", HF_METRIC_COUNTER,
		"times that Kubernetes or Consul began to fail, or failed in a new way; bad",
		f->failures);
	hf_metric_write(out, "holdfast_feed_files_written_total", HF_METRIC_COUNTER,
			"updates of the feed's file", f->written);
}

static void stop_feed(void *context)
{
	struct feed *f = context;

	f->writer.is_resigning = true;
	update_controller(f);
}

static void run_loop(struct feed *f)
{
	uv_timer_init(&f->loop, &f->write_timer);
	f->write_timer.data = f;
	uv_timer_start(&f->write_timer, on_write_timer, FILE_CHECK_MS, 0);
	f->signals = (struct hf_signals){ .stop = stop_feed, .context = f };
	hf_signals_start(&f->signals, &f->loop);
	hf_metrics_start(&f->metrics, &f->loop, &f->settings->metrics, HF_METRICS_FEED,
			 write_metrics, f);

	hf_notice("following %s at %s for %s",
		  f->settings->service ? f->settings->service : "Services", f->settings->server.url,
		  f->settings->file);
	if (f->settings->server.token_file && hf_feed_http_is_cleartext(f->settings->server.url))
		hf_warning("the token is sent to %s unencrypted, so others can read it; use an "
			   "https:// URL",
			   f->settings->server.url);
	hf_preflight_unblock_signals();
	hf_notify_ready();
	uv_run(&f->loop, UV_RUN_DEFAULT);

	report_stop(f);
	hf_signals_stop(&f->signals);
	hf_metrics_stop(&f->metrics);
	uv_close((uv_handle_t *)&f->write_timer, NULL);
}

static int serve_feed(struct feed *f)
{
	int err = uv_loop_init(&f->loop);
	struct channel *l = f->channel;

	if (err) {
		hf_error("can't create an event loop: %s", uv_strerror(err));
		return err;
	}
	for (; l < f->channel + f->channel_count; l++) {
		err = hf_feed_http_init(&l->http, &f->loop);
		if (err)
			break;
		uv_timer_init(&f->loop, &l->request_timer);
		l->request_timer.data = l;
		uv_timer_start(&l->request_timer, on_request_timer, 0, 0);
	}
	if (!err)
		run_loop(f);
	while (l > f->channel) {
		hf_feed_http_stop(&(--l)->http);
		uv_close((uv_handle_t *)&l->request_timer, NULL);
	}
	uv_run(&f->loop, UV_RUN_DEFAULT);
	uv_loop_close(&f->loop);
	return err;
}

static int add_channel(struct feed *f, struct hf_feed_source *source, const char *objects)
{
	struct channel *l = &f->channel[f->channel_count];

	if (!source)
		return -ENOMEM;
	*l = (struct channel){ .feed = f,
			       .objects = objects,
			       .http = { .server = &f->settings->server,
					 .source = source,
					 .on_end = on_response_end,
					 .on_data = on_body_data,
					 .context = l } };
	f->channel_count++;
	f->source = f->channel[0].http.source;
	return 0;
}

static int add_channels(struct feed *f)
{
	const struct hf_feed_settings *s = f->settings;
	int err;

	if (s->is_consul)
		return add_channel(f, hf_consul_new(s->service, &s->tags), s->service);
	if (s->service)
		return add_channel(f, hf_slices_watch(s->name_space, s->service, s->port),
				   s->service);
	err = hf_view_init(&f->view, &s->controller);
	hf_writer_init(&f->writer, &f->view);
	add_channel(f, &f->writer.source, NULL);
	for (struct hf_objects *t = f->view.table; t < f->view.table + HF_TABLES; t++)
		add_channel(f, &t->watch.source, t->watch.kind->objects);
	return err;
}

int hf_feed_run(const struct hf_feed_settings *settings, const char *name)
{
	const struct passwd *user = geteuid() ? NULL : hf_user_find(name, NULL);
	struct feed f = { .settings = settings };
	int err;

	if (!geteuid() && !user)
		return -ENOENT;
	err = hf_user_become(user);
	if (err)
		return err;
	err = add_channels(&f);
	if (err)
		hf_error("out of memory");
	else
		err = serve_feed(&f);
	for (uint32_t i = 0; i < f.channel_count; i++)
		f.channel[i].http.source->ops->free(f.channel[i].http.source);
	return err;
}
