// SPDX-License-Identifier: BSD-2-Clause
#include "lib/daemon/metrics_server.h"

#include <dirent.h>
#include <errno.h>
#include <microhttpd.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "lib/base/cleanup.h"
#include "lib/base/log.h"
#include "lib/base/metrics.h"
#include "lib/base/step.h"
#include "lib/daemon/stalls.h"
#include "lib/net/sockaddr.h"

#define CONNECTIONS_MAX 128U
/* Responses still being sent when the metrics are renewed. Each may hold its own copy of them in
 * memory. */
#define OLD_ANSWERS_MAX 16U
#define IDLE_TIMEOUT_S	5U
#define CACHE_MS	1000
#define TYPE		"text/plain; version=0.0.4; charset=utf-8"

/* A connection. It has one request, and ends with the answer. */
struct hf_scrape {
	LIST_ENTRY(hf_scrape) link;
	int fd; /* libmicrohttpd owns it; -1: it is shut down, and the scrape is not in the list */
	uint32_t age_s;
	bool has_request;
};

static uint64_t count_descriptors(void)
{
	HF_AUTO_CLOSEDIR DIR *all = opendir("/proc/self/fd");
	uint64_t count = 0;

	while (all && readdir(all))
		count++;
	/* don't count ".", ".." and the descriptor of this listing. */
	return count > 3 ? count - 3 : 0;
}

static uint64_t resident_bytes(void)
{
	HF_AUTO_FCLOSE FILE *file = fopen("/proc/self/statm", "re");
	unsigned long all = 0, resident = 0;

	if (!file || fscanf(file, "%lu %lu", &all, &resident) != 2)
		return 0;
	return (uint64_t)resident * (uint64_t)sysconf(_SC_PAGESIZE);
}

/* About the process itself, with the names that Prometheus' client libraries use. */
static void put_process(FILE *out)
{
	hf_metric_write_header(out, "process_cpu_seconds_total", HF_METRIC_COUNTER,
			       "time that the process has used processors");
	hf_metric_write_real(out, "process_cpu_seconds_total", (double)clock() / CLOCKS_PER_SEC,
			     (char *)NULL);
	hf_metric_write(out, "process_resident_memory_bytes", HF_METRIC_GAUGE,
			"memory of the process that is not swapped out", resident_bytes());
	hf_metric_write(out, "process_open_fds", HF_METRIC_GAUGE, "open file descriptors",
			count_descriptors());
	hf_metric_write_header(out, "process_start_time_seconds", HF_METRIC_GAUGE,
			       "when the process started, since 1970");
	hf_metric_write_real(out, "process_start_time_seconds", (double)hf_log_start_time() / 1000,
			     (char *)NULL);
}

/* libmicrohttpd notices the shutdown, and closes the connection. */
static void end_scrape(struct hf_metrics_server *s, struct hf_scrape *c)
{
	if (c->fd < 0)
		return;
	shutdown(c->fd, SHUT_RDWR);
	c->fd = -1;
	LIST_REMOVE(c, link);
	s->scrape_count--;
}

/* Ends the connections that are still sending a response, except the newest OLD_ANSWERS_MAX. */
static void end_oldest_answers(struct hf_metrics_server *s)
{
	uint32_t count = 0;

	for (struct hf_scrape *c = LIST_FIRST(&s->scrapes), *next; c; c = next) {
		next = LIST_NEXT(c, link);
		if (c->has_request && ++count > OLD_ANSWERS_MAX)
			end_scrape(s, c);
	}
}

/* Returns a response with a copy of the text, or NULL if there is no memory. */
static struct MHD_Response *create_response(const char *text, size_t size)
{
	struct MHD_Response *response =
		MHD_create_response_from_buffer(size, (void *)text, MHD_RESPMEM_MUST_COPY);

	if (response) {
		MHD_add_response_header(response, MHD_HTTP_HEADER_CONTENT_TYPE, TYPE);
		MHD_add_response_header(response, MHD_HTTP_HEADER_CONNECTION, "close");
	}
	return response;
}

/* Reuses the metrics of the last second, so that many scrapers cost as much as one. */
static struct MHD_Response *get_metrics(struct hf_metrics_server *s)
{
	HF_TIMED_STEP("collecting metrics");
	char *text = NULL;
	size_t size;
	FILE *out;

	if (s->metrics && hf_now().ms - s->generated_at.ms < CACHE_MS)
		return s->metrics;
	end_oldest_answers(s);
	MHD_destroy_response(s->metrics); /* connections that still send it keep it alive */
	out = open_memstream(&text, &size);
	if (out) {
		s->fill(s->context, out);
		hf_stalls_write_metrics(out);
		put_process(out);
	}
	s->metrics = out && fclose(out) == 0 ? create_response(text, size) : NULL;
	s->generated_at = hf_now();
	free(text);
	return s->metrics;
}

static enum MHD_Result send_error(struct MHD_Connection *connection, unsigned int status,
				  const char *text)
{
	struct MHD_Response *response = create_response(text, strlen(text));
	const enum MHD_Result result = MHD_queue_response(connection, status, response);

	MHD_destroy_response(response);
	return result;
}

/* A request's target is a path, or a whole URL (RFC 9112 section 3.2.2). */
static bool is_for_metrics(const char *target)
{
	const char *host = target[0] == '/' ? NULL : strstr(target, "://");

	return strcmp(host ? strchrnul(host + strlen("://"), '/') : target, "/metrics") == 0;
}

static enum MHD_Result on_request(void *context, struct MHD_Connection *connection,
				  const char *target, const char *method, const char *version,
				  const char *body, size_t *body_size, void **state)
{
	struct hf_scrape *c =
		MHD_get_connection_info(connection, MHD_CONNECTION_INFO_SOCKET_CONTEXT)
			->socket_context;
	struct MHD_Response *metrics;

	(void)version;
	(void)body;
	(void)body_size;
	(void)state;
	if (!c)
		return MHD_NO;
	if (strcmp(method, MHD_HTTP_METHOD_GET) != 0 && strcmp(method, MHD_HTTP_METHOD_HEAD) != 0)
		return send_error(connection, MHD_HTTP_METHOD_NOT_ALLOWED,
				  "only GET and HEAD are allowed\n");
	if (!is_for_metrics(target))
		return send_error(connection, MHD_HTTP_NOT_FOUND,
				  "not found; metrics are at /metrics\n");
	metrics = get_metrics(context);
	c->has_request = true;
	return MHD_queue_response(connection, MHD_HTTP_OK, metrics);
}

/* Frees a place for a new connection. Ends the oldest connection that has not sent its request, or
 * else the oldest of all. A real scraper sends its request at once, so idle connections can't lock
 * it out. */
static void evict_scrape(struct hf_metrics_server *s)
{
	struct hf_scrape *oldest = LIST_FIRST(&s->scrapes);

	for (struct hf_scrape *c = oldest; c; c = LIST_NEXT(c, link))
		if (oldest->has_request || !c->has_request)
			oldest = c;
	if (oldest)
		end_scrape(s, oldest);
}

/* Returns NULL if there is no memory. */
static struct hf_scrape *add_scrape(struct hf_metrics_server *s, struct MHD_Connection *connection)
{
	struct hf_scrape *c = calloc(1, sizeof(*c));

	if (!c)
		return NULL;
	if (s->scrape_count == CONNECTIONS_MAX)
		evict_scrape(s);
	c->fd = MHD_get_connection_info(connection, MHD_CONNECTION_INFO_CONNECTION_FD)->connect_fd;
	LIST_INSERT_HEAD(&s->scrapes, c, link);
	s->scrape_count++;
	return c;
}

static void on_connection_event(void *context, struct MHD_Connection *connection, void **scrape,
				enum MHD_ConnectionNotificationCode event)
{
	if (event == MHD_CONNECTION_NOTIFY_STARTED) {
		*scrape = add_scrape(context, connection);
	} else if (*scrape) {
		end_scrape(context, *scrape);
		free(*scrape);
	}
}

/* Lets libmicrohttpd take one step on each connection that is ready. It never blocks. */
static void run_http(uv_idle_t *idle)
{
	struct hf_metrics_server *s = idle->data;
	MHD_UNSIGNED_LONG_LONG timeout;

	MHD_run(s->http);
	if (MHD_get_timeout(s->http, &timeout) == MHD_NO || timeout)
		uv_idle_stop(idle);
}

static void on_socket_event(uv_poll_t *poll, int status, int events)
{
	(void)status;
	(void)events;
	uv_idle_start(poll->data, run_http);
}

/* Each second: ends connections whose request is late, even if it trickles in. libmicrohttpd ends
 * those whose answer is not read. */
static void expire_scrapes(uv_timer_t *timer)
{
	struct hf_metrics_server *s = timer->data;

	for (struct hf_scrape *c = LIST_FIRST(&s->scrapes), *next; c; c = next) {
		next = LIST_NEXT(c, link);
		if (!c->has_request && ++c->age_s > IDLE_TIMEOUT_S)
			end_scrape(s, c);
	}
	uv_idle_start(&s->idle, run_http);
}

/* Returns a listening socket, or a negative errno. libmicrohttpd does not say why its own fails. */
static int open_listener(const struct hf_address *address, uint16_t port)
{
	struct sockaddr_storage at;
	const int on = 1;
	int fd, err;

	hf_sockaddr_set(&at, address, port);
	fd = socket(at.ss_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
	if (fd < 0)
		return -errno;
	setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &on, sizeof(on));
	if (at.ss_family == AF_INET6)
		setsockopt(fd, IPPROTO_IPV6, IPV6_V6ONLY, &on, sizeof(on));
	if (bind(fd, (struct sockaddr *)&at, sizeof(at)) == 0 && listen(fd, SOMAXCONN) == 0)
		return fd;
	err = -errno;
	close(fd);
	return err;
}

/* Returns 0 or a negative errno. */
static int start_http(struct hf_metrics_server *s, const struct hf_address *address, uint16_t port)
{
	const int fd = open_listener(address, port);

	if (fd < 0)
		return fd;
	/* The limit leaves room for evicted connections that are not closed yet. Without
	 * strictness, a request needs no Host header. */
	s->http = MHD_start_daemon(
		MHD_USE_EPOLL, 0, NULL, NULL, on_request, s, MHD_OPTION_LISTEN_SOCKET, fd,
		MHD_OPTION_NOTIFY_CONNECTION, on_connection_event, s, MHD_OPTION_CONNECTION_LIMIT,
		2 * CONNECTIONS_MAX, MHD_OPTION_CONNECTION_TIMEOUT, IDLE_TIMEOUT_S,
		MHD_OPTION_STRICT_FOR_CLIENT, -1, MHD_OPTION_END);
	return s->http ? 0 : -ENOMEM;
}

void hf_metrics_start(struct hf_metrics_server *s, uv_loop_t *loop,
		      const struct hf_config_metrics *config, enum hf_metrics_offset offset,
		      void (*fill)(void *context, FILE *out), void *context)
{
	const uint16_t port = (uint16_t)(config->port + offset);
	char text[HF_ADDRESS_TEXT];
	int err;

	s->fill = fill;
	s->context = context;
	if (!config->port)
		return;
	err = start_http(s, &config->address, port);
	s->is_refused = err;
	if (err) {
		hf_warning("can't serve metrics at %s: %s; choose another port, with "
			   "--metrics for lbhost and holdfast-feed, or else with metrics.port",
			   hf_endpoint_format(&config->address, port, text), strerror(-err));
		return;
	}
	uv_poll_init(loop, &s->poll,
		     MHD_get_daemon_info(s->http, MHD_DAEMON_INFO_EPOLL_FD)->epoll_fd);
	uv_idle_init(loop, &s->idle);
	uv_timer_init(loop, &s->timer);
	s->poll.data = &s->idle;
	s->idle.data = s->timer.data = s;
	uv_poll_start(&s->poll, UV_READABLE, on_socket_event);
	uv_timer_start(&s->timer, expire_scrapes, 1000, 1000);
}

void hf_metrics_stop(struct hf_metrics_server *s)
{
	if (!s->http)
		return;
	uv_close((uv_handle_t *)&s->poll, NULL);
	uv_close((uv_handle_t *)&s->idle, NULL);
	uv_close((uv_handle_t *)&s->timer, NULL);
	MHD_stop_daemon(s->http);
	MHD_destroy_response(s->metrics);
	s->http = NULL;
	s->metrics = NULL;
}
