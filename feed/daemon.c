// SPDX-License-Identifier: BSD-2-Clause
#include "feed/daemon.h"

#include <errno.h>
#include <limits.h>
#include <sodium.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "feed/core/consul.h"
#include "feed/core/slices.h"
#include "lib/daemon/metrics_server.h"
#include "lib/daemon/preflight.h"
#include "lib/daemon/signals.h"
#include "lib/daemon/user.h"
#include "lib/log.h"
#include "lib/metrics.h"
#include "lib/version.h"

#define LOOK_EVERY_MS 5000 /* checks the file, which others may change, or can't be written */

struct feed {
	const struct hf_feed_settings *settings;
	struct hf_feed_source *source;
	uint64_t requests, failures, written; /* counters for the metrics */
	struct hf_feed_http http;
	char complaint[200]; /* the source's trouble, as logged */
	int write_error;     /* as logged; 0: none */
	uv_loop_t loop;
	uv_timer_t asking, writing;
	struct hf_signals signals;
	struct hf_metrics_server metrics;
};

static void log_trouble(struct feed *f)
{
	const char *trouble = f->source->trouble;

	if (strcmp(trouble, f->complaint) == 0)
		return;
	if (trouble[0]) {
		f->failures++;
		hf_warning("%s does not report changes of %s: %s; %s keeps the last good members",
			   f->settings->server.url, f->settings->service, trouble,
			   f->settings->file);
	} else {
		hf_notice("%s reports changes of %s again", f->settings->server.url,
			  f->settings->service);
	}
	snprintf(f->complaint, sizeof(f->complaint), "%s", trouble);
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

/* Writes FILE.new, and renames it, so a reader finds either the old text or the new one. Returns 0
 * or a negative errno. */
static int replace_file(const char *path, const char *text)
{
	char next[PATH_MAX];
	FILE *file;
	bool good;

	snprintf(next, sizeof(next), "%s.new", path);
	file = fopen(next, "we");
	if (!file)
		return -errno;
	/* lbnode must be able to read it, and runs as another user. */
	good = fputs(text, file) >= 0 && fflush(file) == 0 && fchmod(fileno(file), 0644) == 0 &&
	       fsync(fileno(file)) == 0;
	good &= fclose(file) == 0;
	if (good && rename(next, path) == 0)
		return 0;
	unlink(next);
	return errno ? -errno : -EIO;
}

static int write_members(struct feed *f)
{
	const struct hf_feed_source *s = f->source;
	int err;

	if (file_has_text(f->settings->file, s->text))
		return 0;
	err = replace_file(f->settings->file, s->text);
	if (!err) {
		f->written++;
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

static void on_write(uv_timer_t *timer)
{
	struct feed *f = timer->data;

	f->write_error = write_members(f);
	f->source->is_new = false;
	uv_timer_start(&f->writing, on_write, LOOK_EVERY_MS, 0);
}

static void on_taken(void *context)
{
	struct feed *f = context;

	log_trouble(f);
	if (f->source->is_new)
		uv_timer_start(&f->writing, on_write, 0, 0);
}

static void on_ask(uv_timer_t *timer);

static void on_ended(void *context, const struct hf_feed_answer *answer)
{
	struct feed *f = context;
	struct hf_ms now = hf_now(), next;

	next = f->source->kind->end(f->source, answer, now, randombytes_random());
	on_taken(f);
	uv_timer_start(&f->asking, on_ask, next.ms - now.ms, 0);
}

static void on_ask(uv_timer_t *timer)
{
	struct feed *f = timer->data;
	struct hf_feed_question question;
	struct hf_feed_answer none = { .status = 0 };
	char why[256];

	f->source->kind->ask(f->source, &question, hf_now());
	f->requests++;
	hf_debug("asking %s%s", f->settings->server.url, question.path);
	if (hf_feed_http_ask(&f->http, &question, why, sizeof(why)) == 0)
		return;
	none.error = why;
	on_ended(f, &none);
}

static void write_metrics(void *context, FILE *out)
{
	const struct feed *f = context;
	const struct hf_feed_settings *settings = f->settings;
	const struct hf_feed_source *source = f->source;

	hf_metric_head(out, "holdfast_feed_info", HF_METRIC_GAUGE,
		       "always 1; the labels name feed, service, file and version");
	hf_metric_value(out, "holdfast_feed_info", 1, "name", settings->instance, "service",
			settings->service, "file", settings->file, "version", HF_VERSION,
			(char *)NULL);
	hf_metric(out, "holdfast_feed_reports", HF_METRIC_GAUGE,
		  "1: the source reports members; 0: it fails, and the file keeps the last valid "
		  "ones",
		  source->text && !source->trouble[0]);
	hf_metric_head(out, "holdfast_feed_members", HF_METRIC_GAUGE,
		       "members of the last valid report, by state");
	hf_metric_value(out, "holdfast_feed_members", source->members - source->drained, "state",
			"serving", (char *)NULL);
	hf_metric_value(out, "holdfast_feed_members", source->drained, "state", "drained",
			(char *)NULL);
	hf_metric(out, "holdfast_feed_requests_total", HF_METRIC_COUNTER, "requests to the source",
		  f->requests);
	hf_metric(out, "holdfast_feed_failures_total", HF_METRIC_COUNTER,
		  "times that the source began to fail, or failed for another reason", f->failures);
	hf_metric(out, "holdfast_feed_files_written_total", HF_METRIC_COUNTER,
		  "how often the member file was replaced", f->written);
}

static void stop_feed(void *context)
{
	struct feed *f = context;

	uv_stop(&f->loop);
}

static void begin_timer(struct feed *f, uv_timer_t *timer)
{
	uv_timer_init(&f->loop, timer);
	timer->data = f;
}

static void run_loop(struct feed *f)
{
	begin_timer(f, &f->asking);
	begin_timer(f, &f->writing);
	f->signals = (struct hf_signals){ .stop = stop_feed, .context = f };
	hf_signals_follow(&f->signals, &f->loop);
	hf_metrics_start(&f->metrics, &f->loop, &f->settings->metrics, HF_METRICS_FEED,
			 write_metrics, f);
	uv_timer_start(&f->asking, on_ask, 0, 0);

	hf_notice("following %s at %s for %s", f->settings->service, f->settings->server.url,
		  f->settings->file);
	if (f->settings->server.token_file && hf_feed_http_is_readable(f->settings->server.url))
		hf_warning("the token is sent to %s unencrypted, so others can read it; use an "
			   "https:// URL",
			   f->settings->server.url);
	hf_preflight_release_signals();
	hf_notify_ready();
	uv_run(&f->loop, UV_RUN_DEFAULT);

	hf_signals_end(&f->signals);
	hf_metrics_stop(&f->metrics);
	uv_close((uv_handle_t *)&f->asking, NULL);
	uv_close((uv_handle_t *)&f->writing, NULL);
}

static int serve_feed(struct feed *f)
{
	int err = uv_loop_init(&f->loop);

	if (err) {
		hf_error("can't create an event loop: %s", uv_strerror(err));
		return err;
	}
	f->http = (struct hf_feed_http){
		.server = &f->settings->server,
		.source = f->source,
		.ended = on_ended,
		.taken = on_taken,
		.context = f,
	};
	err = hf_feed_http_begin(&f->http, &f->loop);
	if (!err) {
		run_loop(f);
		hf_feed_http_stop(&f->http);
	}
	uv_run(&f->loop, UV_RUN_DEFAULT);
	uv_loop_close(&f->loop);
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
	f.source = settings->is_consul ? hf_consul_new(settings->service)
				       : hf_slices_follow(settings->name_space, settings->service,
							  settings->port);
	if (!f.source) {
		hf_error("out of memory");
		return -ENOMEM;
	}
	err = serve_feed(&f);
	f.source->kind->free(f.source);
	return err;
}
