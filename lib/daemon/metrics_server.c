// SPDX-License-Identifier: BSD-2-Clause
#include "lib/daemon/metrics_server.h"

#include <arpa/inet.h>
#include <dirent.h>
#include <errno.h>
#include <microhttpd.h>
#include <netinet/in.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <unistd.h>

#include "lib/log.h"
#include "lib/metrics.h"
#include "lib/sockaddr.h"

#define CONNECTIONS_MOST 16U
#define PATIENCE_S	 5U
#define WAIT_MOST_MS	 1000
#define FRESH_MS	 1000
#define TYPE		 "text/plain; version=0.0.4; charset=utf-8"

static double seconds_of(struct timeval t)
{
	return (double)t.tv_sec + (double)t.tv_usec / 1e6;
}

static uint64_t count_descriptors(void)
{
	DIR *all = opendir("/proc/self/fd");
	uint64_t count = 0;

	while (all && readdir(all))
		count++;
	if (all)
		closedir(all);
	return count > 3 ? count - 3 : 0; /* ".", "..", and the directory itself */
}

static uint64_t resident_bytes(void)
{
	FILE *file = fopen("/proc/self/statm", "re");
	unsigned long all = 0, resident = 0;

	if (!file)
		return 0;
	if (fscanf(file, "%lu %lu", &all, &resident) != 2)
		resident = 0;
	fclose(file);
	return (uint64_t)resident * (uint64_t)sysconf(_SC_PAGESIZE);
}

/* About the process itself, with the names that Prometheus' client libraries use. */
static void put_process(FILE *out)
{
	struct rusage usage = { 0 };

	getrusage(RUSAGE_SELF, &usage);
	hf_metric_head(out, "process_cpu_seconds_total", HF_METRIC_COUNTER,
		       "time that the process has used processors");
	hf_metric_seconds(out, "process_cpu_seconds_total",
			  seconds_of(usage.ru_utime) + seconds_of(usage.ru_stime), (char *)NULL);
	hf_metric(out, "process_resident_memory_bytes", HF_METRIC_GAUGE,
		  "memory of the process that is not swapped out", resident_bytes());
	hf_metric(out, "process_open_fds", HF_METRIC_GAUGE, "open file descriptors",
		  count_descriptors());
	hf_metric_head(out, "process_start_time_seconds", HF_METRIC_GAUGE,
		       "when the process started, since 1970");
	hf_metric_seconds(out, "process_start_time_seconds", (double)hf_log_started() / 1000,
			  (char *)NULL);
}

static struct MHD_Response *new_response(size_t size, const char *text,
					 enum MHD_ResponseMemoryMode mode)
{
	struct MHD_Response *response = MHD_create_response_from_buffer(size, (void *)text, mode);

	if (response)
		MHD_add_response_header(response, MHD_HTTP_HEADER_CONTENT_TYPE, TYPE);
	return response;
}

static struct MHD_Response *make_metrics(struct hf_metrics_server *s)
{
	char *text = NULL;
	size_t size = 0;
	FILE *out = open_memstream(&text, &size);

	if (!out)
		return NULL;
	s->fill(s->context, out);
	put_process(out);
	if (fclose(out) == 0)
		return new_response(size, text, MHD_RESPMEM_MUST_FREE);
	free(text);
	return NULL;
}

static void forget_metrics(struct hf_metrics_server *s)
{
	if (s->metrics)
		MHD_destroy_response(s->metrics);
	s->metrics = NULL;
}

/* Reuses the metrics of the last second, so that many scrapers cost as much as one. */
static struct MHD_Response *get_metrics(struct hf_metrics_server *s)
{
	if (s->metrics && hf_now().ms - s->made.ms < FRESH_MS)
		return s->metrics;
	forget_metrics(s);
	s->metrics = make_metrics(s);
	s->made = hf_now();
	return s->metrics;
}

static enum MHD_Result refuse_scrape(struct MHD_Connection *connection, unsigned int status,
				     const char *why)
{
	struct MHD_Response *response = new_response(strlen(why), why, MHD_RESPMEM_PERSISTENT);
	enum MHD_Result result;

	if (!response)
		return MHD_NO;
	result = MHD_queue_response(connection, status, response);
	MHD_destroy_response(response);
	return result;
}

static enum MHD_Result answer_scrape(void *context, struct MHD_Connection *connection,
				     const char *url, const char *method, const char *version,
				     const char *body, size_t *body_size, void **state)
{
	struct MHD_Response *metrics;

	(void)version;
	(void)body;
	(void)body_size;
	(void)state;
	if (strcmp(method, MHD_HTTP_METHOD_GET) != 0 && strcmp(method, MHD_HTTP_METHOD_HEAD) != 0)
		return refuse_scrape(connection, MHD_HTTP_METHOD_NOT_ALLOWED,
				     "only GET and HEAD are allowed\n");
	if (strcmp(url, "/metrics") != 0)
		return refuse_scrape(connection, MHD_HTTP_NOT_FOUND,
				     "not found; metrics are at /metrics\n");
	metrics = get_metrics(context);
	return metrics ? MHD_queue_response(connection, MHD_HTTP_OK, metrics) : MHD_NO;
}

static void serve_scrapes(uv_timer_t *timer)
{
	const struct hf_metrics_server *s = timer->data;
	MHD_UNSIGNED_LONG_LONG wait;

	MHD_run(s->http);
	/* libmicrohttpd stops listening while all connections are in use. It begins
	 * again only if it is run after one has ended, so it is run once more in any case. */
	if (MHD_get_timeout(s->http, &wait) != MHD_YES || wait > WAIT_MOST_MS)
		wait = WAIT_MOST_MS;
	uv_timer_start(timer, serve_scrapes, wait ? wait : 1, 0);
}

static void on_ready(uv_poll_t *poll, int status, int events)
{
	(void)status;
	(void)events;
	serve_scrapes(poll->data);
}

static struct MHD_Daemon *listen_at(struct hf_metrics_server *s, const struct hf_address *address,
				    uint16_t port)
{
	struct sockaddr_storage at;

	hf_sockaddr_set(&at, address, port);
	return MHD_start_daemon(MHD_USE_EPOLL | (address->family == 4 ? 0U : MHD_USE_IPv6), port,
				NULL, NULL, answer_scrape, s, MHD_OPTION_SOCK_ADDR, &at,
				MHD_OPTION_CONNECTION_LIMIT, CONNECTIONS_MOST,
				MHD_OPTION_CONNECTION_TIMEOUT, PATIENCE_S, MHD_OPTION_END);
}

void hf_metrics_start(struct hf_metrics_server *s, uv_loop_t *loop,
		      const struct hf_config_metrics *config, enum hf_metrics_offset offset,
		      void (*fill)(void *context, FILE *out), void *context)
{
	uint16_t port = (uint16_t)(config->port + offset);
	const union MHD_DaemonInfo *info;
	char text[HF_ADDRESS_TEXT];

	s->fill = fill;
	s->context = context;
	if (!config->port)
		return;
	s->http = listen_at(s, &config->address, port);
	info = s->http ? MHD_get_daemon_info(s->http, MHD_DAEMON_INFO_EPOLL_FD) : NULL;
	if (!info) {
		hf_warning("can't serve metrics at %s: %s; choose another port, with "
			   "--metrics for lbhost and holdfast-feed, or else with metrics.port",
			   hf_endpoint_format(&config->address, port, text), strerror(errno));
		if (s->http)
			MHD_stop_daemon(s->http);
		s->http = NULL;
		s->is_refused = true;
		return;
	}
	uv_timer_init(loop, &s->timer);
	uv_poll_init(loop, &s->poll, info->epoll_fd);
	s->timer.data = s;
	s->poll.data = &s->timer;
	uv_poll_start(&s->poll, UV_READABLE, on_ready);
	serve_scrapes(&s->timer);
}

void hf_metrics_stop(struct hf_metrics_server *s)
{
	if (!s->http)
		return;
	uv_close((uv_handle_t *)&s->timer, NULL);
	uv_close((uv_handle_t *)&s->poll, NULL);
	MHD_stop_daemon(s->http);
	s->http = NULL;
	forget_metrics(s);
}
