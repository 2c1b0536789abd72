// SPDX-License-Identifier: BSD-2-Clause
#include "lbhost/lists/list_server.h"

#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "lbhost/dataplane/programs.h"
#include "lbhost/lists/sockets.h"
#include "lbhost/own_clients.h"
#include "lib/backend/connection_list.h"
#include "lib/base/cleanup.h"
#include "lib/base/log.h"
#include "lib/net/sockaddr.h"

#define REQUESTS_MAX	      256 /* 64 nodes, each by two kinds of tunnel over two families */
#define REQUESTS_PER_PEER_MAX 16  /* open requests from one address */
#define REQUEST_TIMEOUT_MS    30000

struct shared_list {
	uv_buf_t connections;
	struct hf_ms started_at;
	uint32_t references, cost_ms;
	int err;
};

struct list_request {
	uv_tcp_t tcp; /* must be first: callbacks cast this handle to the request */
	uv_write_t write;
	struct hf_list_server *server;
	struct hf_address peer;
	uint8_t header[HF_CONN_LIST_REQUEST_SIZE], *body;
	size_t used, size; /* of both together */
	struct hf_conn_list_request parsed;
	/* `min_started_at`: the node accepts only a connection list that was started at this time
	 * or later. */
	struct hf_ms accepted_at, min_started_at;
	struct shared_list *list; /* the list that is being sent */
	/* What is sent before the connections: the list's age and the services; or a whole
	 * report. */
	uv_buf_t head;
	LIST_ENTRY(list_request) link;
};

static void release_list(struct shared_list *list)
{
	if (!list || --list->references)
		return;
	free(list->connections.base);
	free(list);
}

static void free_request(uv_handle_t *handle)
{
	struct list_request *r = (struct list_request *)handle;

	LIST_REMOVE(r, link);
	release_list(r->list);
	free(r->head.base);
	free(r->body);
	free(r);
}

static void close_request(struct list_request *r)
{
	if (!uv_is_closing((uv_handle_t *)r))
		uv_close((uv_handle_t *)r, free_request);
}

static void on_list_sent(uv_write_t *write, int status)
{
	(void)status;
	close_request((struct list_request *)write->handle);
}

/* Writes the entries that precede the connections in a reply to r->head: the list's age, its CPU
 * cost if requested, and the services. Returns false if there is no memory. */
static bool write_head(struct list_request *r)
{
	const struct hf_conn_list_entry age = {
		.kind = HF_CONN_ENTRY_AGE,
		.value = r->list ? hf_now().ms - r->list->started_at.ms : 0
	};
	FILE *out = open_memstream(&r->head.base, &r->head.len);
	uint8_t bytes[HF_CONN_LIST_ENTRY_SIZE];
	bool has_failed;

	if (!out)
		return false;
	fwrite(bytes, hf_conn_list_write_entry(bytes, &age), 1, out);
	if (r->list && r->parsed.wants_cost) {
		const struct hf_conn_list_entry cost = { .kind = HF_CONN_ENTRY_COST,
							 .value = r->list->cost_ms };

		fwrite(bytes, hf_conn_list_write_entry(bytes, &cost), 1, out);
	}
	hf_host_list_services(r->server->host, out);
	has_failed = ferror(out);
	return fclose(out) == 0 && !has_failed;
}

/* Sends the reply to a node's request, and then closes the connection. `list` is NULL if the node
 * wants only the services, not the connections. */
static void send_list(struct list_request *r, struct shared_list *list)
{
	static char end = HF_CONN_LIST_END;
	uv_buf_t parts[] = { { NULL, 0 }, { NULL, 0 }, { &end, 1 } };
	bool is_ready;

	r->list = list;
	if (list)
		list->references++;
	is_ready = (!list || !list->err) && write_head(r);
	parts[0] = r->head;
	parts[1] = list ? list->connections : parts[1];
	if (!is_ready || uv_write(&r->write, (uv_stream_t *)r, parts, 3, on_list_sent))
		close_request(r);
}

static void serve_requests(struct hf_list_server *s);

static void on_pause_timer(uv_timer_t *timer)
{
	serve_requests(timer->data);
}

static int64_t thread_time_ms(void)
{
	struct timespec time = { 0 };

	clock_gettime(CLOCK_THREAD_CPUTIME_ID, &time);
	return time.tv_sec * 1000 + time.tv_nsec / 1000000;
}

static void make_list(uv_work_t *work)
{
	struct hf_list_server *s = work->data;
	const int64_t before = thread_time_ms();

	s->next->err = hf_sockets_list(s->host->settings,
				       s->host->bpf->rodata->has_conntrack ? &s->nat : NULL,
				       &s->next->connections.base, &s->next->connections.len);
	s->next->cost_ms = thread_time_ms() - before;
}

static void on_list_made(uv_work_t *work, int status)
{
	struct hf_list_server *s = work->data;
	struct shared_list *list = s->next;

	(void)status;
	s->next = NULL;
	if (!s->port) {
		hf_nat_table_clear(&s->nat);
		release_list(list);
		return;
	}
	if (list->err && list->err != s->last_error)
		hf_warning(
			"can't list connections, so nodes keep a pin for each: %s; try `modprobe "
			"tcp_diag`",
			strerror(-list->err));
	s->last_error = list->err;
	if (s->nat.known.count) /* BPF misses NAT connections that opened before it was loaded */
		s->host->bpf->bss->has_nat_connections = true;
	release_list(s->latest);
	s->latest = list;
	uv_timer_start(&s->pause_timer, on_pause_timer, hf_now().ms - list->started_at.ms + 1, 0);
	serve_requests(s);
}

static void start_list(struct hf_list_server *s)
{
	if (s->next || uv_is_active((uv_handle_t *)&s->pause_timer))
		return;
	s->next = malloc(sizeof(*s->next));
	if (!s->next)
		return;
	*s->next = (struct shared_list){ .started_at = hf_now(), .references = 1 };
	hf_close_events_apply(&s->close_events, &s->nat);
	uv_queue_work(s->listener.loop, &s->work, make_list, on_list_made);
}

static void on_close_events(uv_poll_t *poll, int status, int events)
{
	struct hf_list_server *s = poll->data;

	(void)status;
	(void)events;
	if (s->next)
		hf_close_events_read(&s->close_events);
	else
		hf_close_events_apply(&s->close_events, &s->nat);
}

static void watch_close_events(struct hf_list_server *s, uv_loop_t *loop)
{
	const int fd = hf_close_events_open(&s->close_events,
					    bpf_map__fd(s->host->bpf->maps.close_events));

	if (fd < 0) {
		hf_warning(
			"can't map the BPF programs' ring: %s; closed connections behind NAT may "
			"delay a drain",
			strerror(-fd));
		return;
	}
	uv_poll_init(loop, &s->close_poll, fd);
	s->close_poll.data = s;
	uv_poll_start(&s->close_poll, UV_READABLE, on_close_events);
}

static void serve_requests(struct hf_list_server *s)
{
	for (struct list_request *r = LIST_FIRST(&s->requests); r; r = LIST_NEXT(r, link)) {
		if (r->used < r->size || r->list || r->head.base || uv_is_closing((uv_handle_t *)r))
			continue;
		if (r->parsed.only_services)
			send_list(r, NULL);
		else if (s->latest && s->latest->started_at.ms >= r->min_started_at.ms)
			send_list(r, s->latest);
		else
			start_list(s);
	}
}

static void on_alloc_buffer(uv_handle_t *handle, size_t suggested, uv_buf_t *buffer)
{
	struct list_request *r = (struct list_request *)handle;
	uint8_t *next = r->body ? r->body + r->used - sizeof(r->header) : r->header + r->used;

	(void)suggested;
	*buffer = uv_buf_init((char *)next, r->size - r->used);
}

static void send_report(struct list_request *r)
{
	struct hf_report_key keys[HF_REPORT_REQUESTED_MAX];
	bool is_ready = r->server->reporter && r->server->meter &&
			(r->head.base = malloc(HF_REPORT_SIZE_MAX));
	uv_buf_t report = r->head;

	for (size_t i = 0; i < r->parsed.service_count; i++)
		is_ready &= hf_report_key_read(r->body + i * HF_REPORT_KEY_SIZE, &keys[i]);
	if (is_ready && r->parsed.wants_load)
		report.len = hf_load_meter_write(r->server->meter, keys, r->parsed.service_count,
						 (uint8_t *)report.base);
	else if (is_ready)
		report.len = hf_reporter_write(r->server->reporter, keys, r->parsed.service_count,
					       (uint8_t *)report.base);
	if (!is_ready || uv_write(&r->write, (uv_stream_t *)r, &report, 1, on_list_sent))
		close_request(r);
}

static void accept_roles(struct list_request *r)
{
	static char confirmation;
	const struct hf_host *host = r->server->host;
	struct hf_service_roles *roles = hf_service_roles_read(r->body, r->parsed.service_count);

	if (roles && hf_hairpin_set_roles(host->hairpin, roles)) {
		hf_host_update_hairpin(host);
		hf_own_clients_reset(host, roles);
	}
	if (roles)
		uv_try_write((uv_stream_t *)r, &(uv_buf_t){ &confirmation, 1 }, 1);
	close_request(r);
}

/* Parses the header, and makes room for what follows it. Returns false if that fails. */
static bool read_header(struct list_request *r)
{
	size_t length;

	if (!hf_conn_list_read_request(r->header, &r->parsed) ||
	    !hf_host_is_ticket_valid(r->server->host, &r->parsed) ||
	    r->parsed.service_count >
		    (r->parsed.has_roles ? HF_ROLES_MAX : HF_REPORT_REQUESTED_MAX))
		return false;
	length = r->parsed.has_roles ? HF_ROLES_SIZE(r->parsed.service_count)
				     : (size_t)r->parsed.service_count * HF_REPORT_KEY_SIZE;
	r->size += length;
	r->body = length ? malloc(length) : NULL;
	return !length || r->body;
}

static void on_request_read(uv_stream_t *stream, ssize_t got, const uv_buf_t *buffer)
{
	struct list_request *r = (struct list_request *)stream;

	(void)buffer;
	if (got >= 0 && (r->used += got) < r->size)
		return;
	if (got < 0 || (!r->body && !read_header(r))) {
		close_request(r);
		return;
	}
	if (r->used < r->size)
		return;
	uv_read_stop(stream);
	r->min_started_at = HF_MS(hf_now().ms - r->parsed.max_age.ms);
	if (r->parsed.has_roles)
		accept_roles(r);
	else if (r->parsed.wants_report)
		send_report(r);
	else
		serve_requests(r->server);
}

/* Whether the connection comes from an allowed node. Also stores its address in r->peer. */
static bool is_from_node(struct list_request *r)
{
	struct sockaddr_storage from;
	int length = sizeof(from);
	uint16_t port;

	if (uv_tcp_getpeername(&r->tcp, (struct sockaddr *)&from, &length) ||
	    !hf_sockaddr_get((struct sockaddr *)&from, &r->peer, &port))
		return false;
	hf_address_unmap(&r->peer);
	return hf_host_allows(r->server->host->settings, HF_HOST_NODE, &r->peer);
}

/* Enforces a limit of `max` connections from `peer`, or from all peers if that is NULL, by closing
 * the oldest one whose request is incomplete. A real node sends its request at once, so idle
 * connections can't lock it out, even from its own address. */
static void limit_requests(struct hf_list_server *s, const struct hf_address *peer, uint32_t max)
{
	struct list_request *oldest = NULL;
	uint32_t count = 0;

	for (struct list_request *r = LIST_FIRST(&s->requests); r; r = LIST_NEXT(r, link)) {
		if (uv_is_closing((uv_handle_t *)r) || (peer && !hf_address_equal(&r->peer, peer)))
			continue;
		count++;
		oldest = r->used < r->size ? r : oldest;
	}
	if (count > max && oldest)
		close_request(oldest);
}

static void on_connection(uv_stream_t *listener, int status)
{
	struct hf_list_server *s = listener->data;
	struct list_request *r = status ? NULL : calloc(1, sizeof(*r));

	if (!r)
		return;
	r->server = s;
	r->accepted_at = hf_now();
	r->size = HF_CONN_LIST_REQUEST_SIZE;
	LIST_INSERT_HEAD(&s->requests, r, link);
	uv_tcp_init(listener->loop, &r->tcp);
	if (uv_accept(listener, (uv_stream_t *)r) || !is_from_node(r) ||
	    uv_read_start((uv_stream_t *)r, on_alloc_buffer, on_request_read)) {
		close_request(r);
		return;
	}
	limit_requests(s, &r->peer, REQUESTS_PER_PEER_MAX);
	limit_requests(s, NULL, REQUESTS_MAX);
}

/* Binds a socket that accepts both families, or IPv4 on a host without IPv6, and sets *port.
 * Returns it, or a negative errno. */
static int bind_listener(bool is_loopback, uint16_t *port)
{
	int fd = socket(AF_INET6, SOCK_STREAM | SOCK_CLOEXEC, 0), yes = 1, no = 0, err;
	struct hf_address address = { .family = fd < 0 ? 4 : 6 };
	struct sockaddr_storage at;
	socklen_t length;

	if (is_loopback && fd >= 0)
		address.word[2] = htonl(0xffff);
	if (is_loopback)
		address.word[fd < 0 ? 0 : 3] = htonl(INADDR_LOOPBACK);
	length = hf_sockaddr_set(&at, &address, *port);
	if (fd < 0 && (fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0)) < 0)
		return -errno;
	setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &yes, sizeof(yes));
	setsockopt(fd, IPPROTO_IPV6, IPV6_V6ONLY, &no, sizeof(no));
	if (bind(fd, (struct sockaddr *)&at, length) == 0 &&
	    getsockname(fd, (struct sockaddr *)&at, &length) == 0 &&
	    hf_sockaddr_get((struct sockaddr *)&at, &address, port))
		return fd;
	err = -errno;
	close(fd);
	return err;
}

static bool is_port_in_use(uint16_t port)
{
	HF_AUTO_CLOSE int fd = bind_listener(false, &port);

	return fd == -EADDRINUSE;
}

void hf_list_server_start(struct hf_list_server *s, uv_loop_t *loop, struct hf_host *host)
{
	uint16_t port = 0;
	const int fd = bind_listener(true, &port);
	int err;

	s->host = host;
	uv_random(NULL, NULL, &s->nat.seed, sizeof(s->nat.seed), 0, NULL);
	watch_close_events(s, loop);
	uv_tcp_init(loop, &s->listener);
	uv_timer_init(loop, &s->pause_timer);
	s->listener.data = s->pause_timer.data = s->work.data = s;
	err = fd < 0 ? fd : uv_tcp_open(&s->listener, fd);
	if (!err)
		err = uv_listen((uv_stream_t *)&s->listener, REQUESTS_MAX, on_connection);
	if (!err)
		err = hf_host_set_list_socket(host, fd);
	if (err)
		hf_warning("can't listen for nodes, so they keep a pin for each connection: %s",
			   uv_strerror(err));
	else if (is_port_in_use(HF_CONN_LIST_PORT))
		hf_notice("TCP port %d is in use: nodes get the list of connections from port %u",
			  HF_CONN_LIST_PORT, port);
	else
		port = HF_CONN_LIST_PORT;
	s->port = err ? 0 : port;
}

void hf_list_server_expire(struct hf_list_server *s)
{
	for (struct list_request *r = LIST_FIRST(&s->requests); r; r = LIST_NEXT(r, link))
		if (hf_now().ms - r->accepted_at.ms > REQUEST_TIMEOUT_MS)
			close_request(r);
}

void hf_list_server_stop(struct hf_list_server *s)
{
	s->port = 0;
	for (struct list_request *r = LIST_FIRST(&s->requests); r; r = LIST_NEXT(r, link))
		close_request(r);
	release_list(s->latest);
	if (s->close_events.ring)
		uv_close((uv_handle_t *)&s->close_poll, NULL);
	hf_close_events_close(&s->close_events);
	if (!s->next)
		hf_nat_table_clear(&s->nat);
}
