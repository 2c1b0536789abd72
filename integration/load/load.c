// SPDX-License-Identifier: BSD-2-Clause
#include "integration/load/load.h"

#include <arpa/inet.h>
#include <errno.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <uv.h>

#include "integration/load/answer.h"
#include "integration/load/sources.h"

#define TICK_MS		10
#define LONGEST_TICK_MS 40
#define REQUESTS_A_TICK 10    /* to wake up costs as much as they do */
#define OPENING_AT_ONCE 256   /* fits any listener's backlog */
#define OPEN_WAIT_MS	15000 /* a connection that takes longer is not opened */
#define TELL_OF		10000 /* connections */
#define ROUND_MS	400   /* over which a round's requests are spread */
#define LONG_GAP_MS	1000  /* is told of at once, and once more when the answer has come */

const char *const load_fault_names[LOAD_FAULTS] = {
	[LOAD_FINE] = "fine",
	[LOAD_NOT_OPENED] = "not_opened",
	[LOAD_RESET] = "reset",
	[LOAD_CLOSED] = "closed",
	[LOAD_OTHER_BACKEND] = "other_backend",
	[LOAD_OUT_OF_ORDER] = "out_of_order",
	[LOAD_NONSENSE] = "nonsense",
};

/* A connection that reconnects goes from OPEN to CLOSING, and then to OPENING again. */
enum state { WAITING, OPENING, OPEN, CLOSING, DEAD };

struct load;

struct connection {
	uv_tcp_t tcp;
	uv_connect_t connect;
	uv_write_t write;
	struct load *load;
	const struct sockaddr_storage *target;
	struct sockaddr_storage source;
	bool is_redis;
	bool must_reconnect; /* in place of its next request */
	bool has_quit;	     /* it has asked the server to close */
	bool is_port_busy;   /* its former socket is still in LAST_ACK */
	enum state state;
	enum load_fault fault;
	uint64_t began;	   /* ms: when it was to be opened */
	uint64_t number;   /* of the last request */
	uint64_t asked_at; /* ms; 0: all is answered */
	uint64_t heard_of; /* ms: when the last request was sent that has been answered */
	uint64_t next_at;  /* ms: when the next request is due */
	uint64_t retransmits;
	bool told; /* that the last request has no answer */
	char request[64];
	struct answer answer;
};

struct load {
	const struct load_settings *settings;
	struct load_report *report;
	struct connection *connection;
	struct sources sources;
	uint32_t started, opening, told;
	uint64_t began, opened_at, progress_at;
	uint64_t tick_at;  /* ms: when the next one is due */
	uint64_t late;	   /* ms: this load's own, at this tick; answers may lie unread */
	uint64_t round_at; /* ms: when the round began that goes on; 0: none does */
	uint32_t rounds;
	bool is_last; /* and then the load ends */
	uv_loop_t loop;
	uv_timer_t tick;
	uv_signal_t interrupt, terminate, round, reconnect;
};

static uint64_t now_ms(const struct load *l)
{
	return uv_now(&l->loop);
}

/* All zero if there is no socket. */
static struct tcp_info ask_kernel(const struct connection *c)
{
	struct tcp_info info = { 0 };
	socklen_t length = sizeof(info);
	uv_os_fd_t fd;

	if (uv_fileno((const uv_handle_t *)&c->tcp, &fd) == 0)
		getsockopt(fd, IPPROTO_TCP, TCP_INFO, &info, &length);
	return info;
}

static void count_retransmits(struct connection *c)
{
	c->retransmits += ask_kernel(c).tcpi_total_retrans;
}

/* On an overloaded machine, one turn of the loop can take longer than the wait. The kernel has then
 * opened connections that the load has not looked at yet. */
static bool fails_to_open(const struct connection *c, uint64_t wait_ms)
{
	return c->state == OPENING && now_ms(c->load) - c->began >= wait_ms &&
	       ask_kernel(c).tcpi_state != TCP_ESTABLISHED;
}

static const char *text_of(const struct sockaddr_storage *address, char text[64])
{
	char host[INET6_ADDRSTRLEN] = "";
	const struct sockaddr_in *v4 = (const struct sockaddr_in *)address;
	const struct sockaddr_in6 *v6 = (const struct sockaddr_in6 *)address;

	if (address->ss_family == AF_INET) {
		inet_ntop(AF_INET, &v4->sin_addr, host, sizeof(host));
		snprintf(text, 64, "%s:%u", host, ntohs(v4->sin_port));
	} else {
		inet_ntop(AF_INET6, &v6->sin6_addr, host, sizeof(host));
		snprintf(text, 64, "[%s]:%u", host, ntohs(v6->sin6_port));
	}
	return text;
}

static uint64_t wall_ms(void)
{
	struct timespec now;

	clock_gettime(CLOCK_REALTIME, &now);
	return now.tv_sec * 1000ULL + now.tv_nsec / 1000000;
}

/* What befell which connection, when, for whoever looks for the reason: integration/postmortem
 * reads these lines. */
static void tell_of(struct connection *c, const char *what)
{
	struct sockaddr_storage from = { .ss_family = AF_INET };
	uint64_t now = wall_ms();
	int length = sizeof(from);
	char client[64], vip[64];

	if (c->load->told++ >= TELL_OF)
		return;
	uv_tcp_getsockname(&c->tcp, (struct sockaddr *)&from, &length);
	fprintf(stderr, "flowload: %lu.%03lu %s in request %lu from %s to %s of %s\n",
		(unsigned long)now / 1000, (unsigned long)now % 1000, what,
		(unsigned long)c->number, text_of(&from, client), text_of(c->target, vip),
		c->answer.backend[0] ? c->answer.backend : "nobody");
}

static void note_gap(struct load *l, struct connection *c)
{
	uint64_t gap = c->asked_at ? now_ms(l) - c->asked_at : 0;
	char what[48];

	/* Else it is this load that was late. */
	if (c->told) {
		snprintf(what, sizeof(what), "gap of %lu ms", (unsigned long)gap);
		tell_of(c, what);
	}
	if (gap <= l->report->longest_gap_ms)
		return;
	l->report->longest_gap_ms = gap;
	l->report->longest_gap_at = wall_ms() - gap;
}

static void tell_of_silence(struct connection *c, uint64_t now)
{
	int64_t silent = (int64_t)(now - c->asked_at) - (int64_t)c->load->late;
	char what[48];

	if (c->told || silent < LONG_GAP_MS)
		return;
	snprintf(what, sizeof(what), "no answer for %lu ms", (unsigned long)(now - c->asked_at));
	tell_of(c, what);
	c->told = true;
}

static void close_socket(struct connection *c, uv_close_cb closed)
{
	const struct linger at_once = { .l_onoff = 1 };
	uv_os_fd_t fd;

	if (c->load->settings->reset && uv_fileno((uv_handle_t *)&c->tcp, &fd) == 0)
		setsockopt(fd, SOL_SOCKET, SO_LINGER, &at_once, sizeof(at_once));
	uv_close((uv_handle_t *)&c->tcp, closed);
}

static void end_connection(struct connection *c, enum load_fault fault)
{
	if (c->state == DEAD || c->state == CLOSING)
		return;
	if (fault != LOAD_FINE)
		tell_of(c, load_fault_names[fault]);
	if (c->state == OPENING)
		c->load->opening--;
	note_gap(c->load, c);
	count_retransmits(c);
	c->state = DEAD;
	c->fault = fault;
	close_socket(c, NULL);
}

static void open_connection(struct connection *c);

static void on_closed(uv_handle_t *handle)
{
	struct connection *c = handle->data;

	if (c->state == CLOSING)
		open_connection(c);
}

/* The new connection may get another backend. */
static void reconnect(struct connection *c)
{
	int length = sizeof(c->source);

	uv_tcp_getsockname(&c->tcp, (struct sockaddr *)&c->source, &length);
	note_gap(c->load, c);
	count_retransmits(c);
	c->state = CLOSING;
	c->must_reconnect = c->has_quit = c->told = false;
	c->asked_at = c->heard_of = c->answer.length = 0;
	c->answer.backend[0] = '\0';
	c->load->report->reconnects++;
	close_socket(c, on_closed);
}

static enum load_fault fault_of(enum answer_verdict verdict)
{
	switch (verdict) {
	case ANSWER_OTHER_BACKEND:
		return LOAD_OTHER_BACKEND;
	case ANSWER_OUT_OF_ORDER:
		return LOAD_OUT_OF_ORDER;
	case ANSWER_NONSENSE:
		return LOAD_NONSENSE;
	default:
		return LOAD_FINE;
	}
}

static void give_room(uv_handle_t *handle, size_t suggested, uv_buf_t *buffer)
{
	static char room[4096];

	(void)handle;
	(void)suggested;
	*buffer = uv_buf_init(room, sizeof(room));
}

/* If a reset closely follows data, libuv reports the end of the stream instead of an error. */
static bool has_socket_error(const struct connection *c)
{
	int fd, error = 0;
	socklen_t length = sizeof(error);

	if (uv_fileno((const uv_handle_t *)&c->tcp, &fd) == 0)
		getsockopt(fd, SOL_SOCKET, SO_ERROR, &error, &length);
	return error;
}

static void on_read(uv_stream_t *stream, ssize_t got, const uv_buf_t *buffer)
{
	struct connection *c = stream->data;
	enum answer_verdict verdict;

	if (got == 0 || (got > 0 && c->has_quit))
		return;
	if (got == UV_EOF && c->has_quit) {
		reconnect(c);
		return;
	}
	if (got < 0) {
		end_connection(c, got == UV_EOF && !has_socket_error(c) ? LOAD_CLOSED : LOAD_RESET);
		return;
	}
	verdict = c->asked_at ? answer_take(&c->answer, c->number, buffer->base, got)
			      : ANSWER_NONSENSE;
	if (fault_of(verdict) != LOAD_FINE) {
		end_connection(c, fault_of(verdict));
	} else if (verdict == ANSWER_GOOD) {
		note_gap(c->load, c);
		c->load->report->answers++;
		c->heard_of = c->asked_at;
		c->asked_at = 0;
	}
}

static void on_written(uv_write_t *write, int status)
{
	if (status < 0 && status != UV_ECANCELED)
		end_connection(write->data, LOAD_RESET);
}

static size_t write_request(struct connection *c)
{
	if (c->has_quit)
		return answer_close_request(c->is_redis, c->request, sizeof(c->request));
	if (c->is_redis)
		return answer_redis_request(++c->number, c->request, sizeof(c->request));
	return answer_request(++c->number, c->request, sizeof(c->request));
}

static void ask(struct connection *c)
{
	size_t length = write_request(c);
	uv_buf_t buffer = uv_buf_init(c->request, length);
	int sent;

	c->told = false;
	c->load->report->requests++;
	/* uv_write() has the socket watched again each time, which is seldom needed. */
	sent = uv_try_write((uv_stream_t *)&c->tcp, &buffer, 1);
	uv_update_time(&c->load->loop); /* the load may have been paused in this turn */
	c->asked_at = now_ms(c->load);
	if (sent == (int)length)
		return;
	if (sent > 0)
		buffer = uv_buf_init(c->request + sent, length - sent);
	/* The kernel reports a reset once. After that, a read finds an ordinary end. */
	if ((sent < 0 && sent != UV_EAGAIN) ||
	    uv_write(&c->write, (uv_stream_t *)&c->tcp, &buffer, 1, on_written) < 0)
		end_connection(c, LOAD_RESET);
}

static void on_connected(uv_connect_t *connect, int status)
{
	struct connection *c = connect->data;
	struct load *l = c->load;

	if (c->state != OPENING)
		return;
	if (status < 0) {
		end_connection(c, LOAD_NOT_OPENED);
		return;
	}
	l->opening--;
	l->report->opened += !l->opened_at;
	c->state = OPEN;
	uv_tcp_nodelay(&c->tcp, 1);
	uv_read_start((uv_stream_t *)&c->tcp, give_room, on_read);
}

static void try_connect(struct connection *c)
{
	int err = uv_tcp_connect(&c->connect, &c->tcp, (const struct sockaddr *)c->target,
				 on_connected);

	c->is_port_busy = err == UV_EADDRNOTAVAIL && c->load->opened_at;
	if (err && !c->is_port_busy)
		end_connection(c, LOAD_NOT_OPENED);
}

static void open_connection(struct connection *c)
{
	struct load *l = c->load;
	int err = uv_tcp_init_ex(&l->loop, &c->tcp, c->target->ss_family);
	const int yes = 1;
	uv_os_fd_t fd;

	if (err) {
		fprintf(stderr, "flowload: no more sockets: %s; raise `ulimit -n`\n",
			uv_strerror(err));
		c->state = DEAD;
		c->fault = LOAD_NOT_OPENED;
		return;
	}
	c->tcp.data = c->connect.data = c->write.data = c;
	/* A port is then chosen for the whole 5-tuple, not for the source address alone. */
	if (uv_fileno((uv_handle_t *)&c->tcp, &fd) == 0)
		setsockopt(fd, IPPROTO_IP, IP_BIND_ADDRESS_NO_PORT, &yes, sizeof(yes));
	uv_tcp_bind(&c->tcp, (const struct sockaddr *)&c->source, 0);
	c->state = OPENING;
	uv_update_time(&l->loop);
	c->began = now_ms(l);
	l->opening++;
	try_connect(c);
}

static void start_more(struct load *l)
{
	const struct load_settings *s = l->settings;

	while (l->started < s->connections && l->opening < OPENING_AT_ONCE) {
		const uint32_t number = s->first + l->started;
		struct connection *c = &l->connection[l->started++];

		c->load = l;
		c->target = &s->target[number % s->target_count];
		c->is_redis = s->is_redis[number % s->target_count];
		c->source = sources_pick(&l->sources, c->target->ss_family, s->port,
					 number / s->target_count);
		open_connection(c);
	}
}

static void show_progress(struct load *l)
{
	uint32_t open = 0, waiting = 0;

	if (!l->settings->progress || now_ms(l) < l->progress_at)
		return;
	l->progress_at = now_ms(l) + 1000;
	for (uint32_t i = 0; i < l->started; i++) {
		open += l->connection[i].state == OPEN;
		waiting += l->connection[i].state == OPEN && l->connection[i].asked_at;
	}
	fprintf(stderr, "flowload: %3lu s: %u open, %u of them wait for an answer, %lu answers\n",
		(unsigned long)(now_ms(l) - l->began) / 1000, open, waiting,
		(unsigned long)l->report->answers);
}

static bool has_finished_round(const struct load *l, const struct connection *c)
{
	return c->heard_of >= l->round_at && !c->must_reconnect;
}

/* In a round each connection is asked once more, without waiting for its turn, which stays as it
 * is: the requests between rounds come evenly. */
static bool is_due(const struct load *l, uint32_t i, uint64_t now)
{
	const struct connection *c = &l->connection[i];

	if (now >= c->next_at && !l->settings->idle)
		return true;
	return l->round_at && !has_finished_round(l, c) &&
	       now >= l->round_at + (uint64_t)ROUND_MS * i / l->settings->connections;
}

static void take_turn(struct connection *c, uint64_t now)
{
	uint64_t interval = 1000.0 / c->load->settings->rate;

	if (now >= c->next_at)
		c->next_at += interval;
	if (c->next_at < now) /* it waited for an answer longer than that */
		c->next_at = now + interval;
	if (c->must_reconnect && c->load->settings->reset) {
		reconnect(c);
		return;
	}
	c->has_quit = c->must_reconnect;
	ask(c);
}

/* Asks on each connection whose time has come; returns how many wait for an answer. */
static uint32_t ask_where_due(struct load *l, bool may_ask)
{
	uint64_t now = now_ms(l);
	uint32_t waiting = 0;

	for (uint32_t i = 0; i < l->started; i++) {
		struct connection *c = &l->connection[i];

		if (fails_to_open(c, OPEN_WAIT_MS))
			end_connection(c, LOAD_NOT_OPENED);
		if (c->state == OPENING && c->is_port_busy)
			try_connect(c);
		if (c->state == OPEN && may_ask && !c->asked_at && is_due(l, i, now))
			take_turn(c, now);
		waiting += c->state == OPENING || c->state == CLOSING;
		if (c->state != OPEN || !c->asked_at)
			continue;
		waiting++;
		tell_of_silence(c, now);
	}
	return waiting;
}

/* Requests begin when all connections are open. Before, they would keep a busy machine from opening
 * the others. They are spread over the first interval, so that they come evenly. */
static void note_opened(struct load *l)
{
	double interval = 1000.0 / l->settings->rate;

	if (l->opened_at || l->started < l->settings->connections || l->opening)
		return;
	l->opened_at = now_ms(l);
	for (uint32_t i = 0; i < l->started; i++)
		l->connection[i].next_at =
			l->opened_at + (uint64_t)(interval * i / l->settings->connections);
	fprintf(stderr, "flowload: connections from %u on: %u of %u are open\n", l->settings->first,
		l->report->opened, l->settings->connections);
}

/* Each connection that lives has had an answer to what it asked since the round began. */
static bool round_is_over(const struct load *l)
{
	for (uint32_t i = 0; i < l->started; i++) {
		const struct connection *c = &l->connection[i];

		if (c->state != DEAD && !has_finished_round(l, c))
			return false;
	}
	return true;
}

static void end_round(struct load *l)
{
	uint64_t longest = 1000.0 / l->settings->rate + l->settings->stall_ms;

	if (!l->round_at ||
	    !(round_is_over(l) || (l->is_last && now_ms(l) - l->round_at > longest)))
		return;
	l->round_at = 0;
	fprintf(stderr, "flowload: round %u of connections from %u on is over\n", ++l->rounds,
		l->settings->first);
	if (l->is_last)
		uv_stop(&l->loop);
}

static uint64_t next_tick_ms(const struct load *l)
{
	double ms = REQUESTS_A_TICK * 1000.0 / (l->settings->rate * l->settings->connections);

	if (!l->opened_at || l->round_at || ms < TICK_MS)
		return TICK_MS;
	return ms < LONGEST_TICK_MS ? ms : LONGEST_TICK_MS;
}

/* When its time is up the load asks no more, but waits for what it has asked: what has not come
 * after stall_ms is stalled. */
static void on_tick(uv_timer_t *timer)
{
	struct load *l = timer->data;
	uint64_t now = now_ms(l), length = l->settings->seconds * 1000ULL;
	bool is_over = l->opened_at && now - l->opened_at >= length;
	uint32_t waiting;

	l->late = now > l->tick_at ? now - l->tick_at : 0;
	end_round(l); /* now that all answers have been read */
	start_more(l);
	waiting = ask_where_due(l, l->opened_at && !is_over);
	note_opened(l);
	show_progress(l);
	l->tick_at = now + next_tick_ms(l);
	uv_timer_start(timer, on_tick, l->tick_at - now, 0);
	if (is_over && (!waiting || now - l->opened_at >= length + l->settings->stall_ms))
		uv_stop(&l->loop);
}

static void on_interrupt(uv_signal_t *handle, int signum)
{
	(void)signum;
	uv_stop(handle->loop);
}

static void on_round(uv_signal_t *handle, int signum)
{
	struct load *l = handle->data;

	l->round_at = now_ms(l);
	l->is_last = l->is_last || signum == SIGTERM;
}

static void on_reconnect(uv_signal_t *handle, int signum)
{
	struct load *l = handle->data;

	(void)signum;
	if (l->is_last || !l->opened_at)
		return;
	for (uint32_t i = 0; i < l->started; i++)
		l->connection[i].must_reconnect = true;
	l->round_at = now_ms(l);
}

void load_report_backend(struct load_report *r, const char *name, uint32_t connections,
			 uint32_t lost)
{
	uint32_t i;

	if (!name[0])
		return;
	for (i = 0; i < r->backend_count; i++)
		if (strcmp(r->backend[i].name, name) == 0)
			break;
	if (i == LOAD_BACKENDS_MAX)
		return;
	if (i == r->backend_count) {
		r->backend_count++;
		snprintf(r->backend[i].name, sizeof(r->backend[i].name), "%s", name);
	}
	r->backend[i].connections += connections;
	r->backend[i].lost += lost;
}

static void sum_up(struct load *l)
{
	struct load_report *r = l->report;

	r->connections = l->settings->connections;
	for (uint32_t i = 0; i < l->started; i++) {
		struct connection *c = &l->connection[i];
		bool stalled = c->state == OPEN && c->asked_at &&
			       now_ms(l) - c->asked_at >= l->settings->stall_ms;

		if (fails_to_open(c, 0))
			end_connection(c, LOAD_NOT_OPENED);
		if (c->state == OPEN) {
			note_gap(l, c);
			count_retransmits(c);
			r->stalled += stalled;
		}
		r->fault[c->fault]++;
		r->broken += c->fault != LOAD_FINE;
		r->retransmits += c->retransmits;
		load_report_backend(r, c->answer.backend, 1, stalled || c->fault != LOAD_FINE);
	}
}

static void close_all(struct load *l)
{
	for (uint32_t i = 0; i < l->started; i++)
		if (l->connection[i].state == OPEN || l->connection[i].state == OPENING)
			close_socket(&l->connection[i], NULL);
	uv_close((uv_handle_t *)&l->tick, NULL);
	uv_close((uv_handle_t *)&l->interrupt, NULL);
	uv_close((uv_handle_t *)&l->terminate, NULL);
	uv_close((uv_handle_t *)&l->round, NULL);
	uv_close((uv_handle_t *)&l->reconnect, NULL);
	for (uint32_t i = 0; i < l->started; i++)
		l->connection[i].state = DEAD;
	uv_run(&l->loop, UV_RUN_DEFAULT);
	uv_loop_close(&l->loop);
}

static void watch_signal(struct load *l, uv_signal_t *handle, uv_signal_cb callback, int signum)
{
	uv_signal_init(&l->loop, handle);
	handle->data = l;
	uv_signal_start(handle, callback, signum);
}

int load_run(const struct load_settings *settings, struct load_report *report)
{
	struct load l = { .settings = settings, .report = report };

	memset(report, 0, sizeof(*report));
	l.connection = calloc(settings->connections, sizeof(*l.connection));
	if (!l.connection || uv_loop_init(&l.loop) < 0) {
		free(l.connection);
		return -ENOMEM;
	}
	sources_find(&l.sources);
	l.began = l.progress_at = l.tick_at = now_ms(&l);
	uv_timer_init(&l.loop, &l.tick);
	l.tick.data = &l;
	uv_timer_start(&l.tick, on_tick, 0, 0);
	watch_signal(&l, &l.interrupt, on_interrupt, SIGINT);
	watch_signal(&l, &l.terminate, on_round, SIGTERM);
	watch_signal(&l, &l.round, on_round, SIGUSR1);
	watch_signal(&l, &l.reconnect, on_reconnect, SIGUSR2);
	uv_run(&l.loop, UV_RUN_DEFAULT);
	sum_up(&l);
	close_all(&l);
	free(l.connection);
	return 0;
}
