// SPDX-License-Identifier: BSD-2-Clause
/*
 * The first stage of a probe (probe.h): waits until the TCP connection is open, or a datagram has
 * come back. It reads nothing, and leaves the rest to the check's exchange.
 *
 * A check without an exchange passes at this point. Its connection is reset, not closed. So neither
 * side keeps it in TIME_WAIT, and the application does not wait for a request.
 */
#include <errno.h>
#include <poll.h>
#include <resolv.h>
#include <unistd.h>

#include "lbnode/health/probes/probe_ops.h"
#include "lbnode/health/probes/prober_process.h"
#include "lib/config/check_type.h"
#include "lib/net/sockaddr.h"

#ifndef IP_LOCAL_PORT_RANGE
#define IP_LOCAL_PORT_RANGE 51 /* Linux 6.3 */
#endif

/* Parts of Linux's default range of ephemeral ports. */
#define FIRST_PORT	32768
#define PORT_SLICES	512
#define PORTS_PER_SLICE 54

struct socket_probe {
	struct hf_probe probe;
	struct hf_prober *prober;
	struct hf_remote_exchange *exchange; /* NULL: the check has none */
	uv_handle_t *waiter; /* an idle or poll handle; NULL: the first stage is over */
	int fd;
	int error; /* errno if connect(2) or send(2) failed at once, or 0 */
	bool is_tcp;
};

static void free_handle(uv_handle_t *handle)
{
	free(handle);
}

static void stop_waiting(struct socket_probe *s)
{
	uv_close(s->waiter, free_handle);
	s->waiter = NULL;
}

/* Returns the socket's events of poll(2) that end the first stage. */
static int poll_socket(const struct socket_probe *s)
{
	struct pollfd ready = { .fd = s->fd, .events = s->is_tcp ? POLLOUT : POLLIN };

	poll(&ready, 1, 0);
	return ready.revents;
}

static void start_exchange(struct socket_probe *s)
{
	const bool is_started = hf_remote_exchange_start(s->prober, s->exchange, s->fd);

	s->exchange->progress.is_accepted = s->is_tcp;
	stop_waiting(s);
	close(s->fd);
	if (!is_started)
		hf_probe_complete(&s->probe, false, NULL);
}

static void finish_first_stage(struct socket_probe *s, bool has_error)
{
	struct hf_cause cause;

	if (!s->error && has_error)
		getsockopt(s->fd, SOL_SOCKET, SO_ERROR, &s->error,
			   &(socklen_t){ sizeof(s->error) });
	/* A server that has reset the open connection may have answered first. */
	if (s->exchange && (!s->error || s->error == ECONNRESET || s->error == EPIPE)) {
		start_exchange(s);
		return;
	}
	if (s->error)
		cause = hf_cause_of_errno(s->error);
	hf_probe_complete(&s->probe, !s->error, s->error ? &cause : NULL);
}

static void on_socket_ready(uv_poll_t *poll, int status, int events)
{
	(void)events;
	finish_first_stage(poll->data, status < 0);
}

/* Runs when all probes of a batch have started. Nearby backends have answered by then, which saves
 * the five system calls of a poll handle. */
static void on_batch_started(uv_idle_t *idle)
{
	struct socket_probe *s = idle->data;
	const int events = poll_socket(s);
	uv_poll_t *poll;

	if (s->error || events) {
		finish_first_stage(s, events & POLLERR);
		return;
	}
	poll = malloc(sizeof(*poll));
	if (!poll || uv_poll_init(idle->loop, poll, s->fd) < 0) {
		free(poll);
		hf_probe_complete(&s->probe, false, NULL);
		return;
	}
	stop_waiting(s);
	s->waiter = (uv_handle_t *)poll;
	poll->data = s;
	uv_poll_start(poll, s->is_tcp ? UV_WRITABLE : UV_READABLE, on_socket_ready);
}

/* Replies through tunnels all come from the VIP, so two probes with the same port would get each
 * other's. The kernel sees different destinations, and does not avoid that. So probes that start
 * together, whose marks are consecutive, take their ports from different slices. */
static void separate_ports(int fd, uint32_t mark)
{
	const uint32_t slice = (mark + hf_hash_mix64(hf_now().ms / 1000)) % PORT_SLICES;
	const uint32_t first = FIRST_PORT + slice * PORTS_PER_SLICE;
	const uint32_t range = (first + PORTS_PER_SLICE - 1) << 16 | first;

	setsockopt(fd, IPPROTO_IP, IP_LOCAL_PORT_RANGE, &range, sizeof(range));
}

/* Sends the request of a UDP check. Returns 0 or an errno. */
static int send_datagram(int fd, const struct hf_config_check *check, uint16_t *query_id)
{
	struct __res_state resolver = { .options = RES_RECURSE };
	uint8_t query[NS_PACKETSZ];
	int length;

	if (!check->query)
		return send(fd, check->send, check->send_length, 0) < 0 ? errno : 0;
	length = res_nmkquery(&resolver, ns_o_query, check->query, ns_c_in,
			      check->record ? (int)check->record : ns_t_a, NULL, 0, NULL, query,
			      sizeof(query));
	if (length < NS_HFIXEDSZ)
		return EINVAL;
	*query_id = ns_get16(query);
	return send(fd, query, length, 0) < 0 ? errno : 0;
}

/* Opens and connects the socket and, with UDP, sends the request. Returns false if that fails
 * through this node's own fault. Any other error is for the event loop to report. */
static bool open_socket(struct socket_probe *s, const struct hf_probe_target *target,
			uint16_t *query_id)
{
	struct sockaddr_storage address;
	const socklen_t length = hf_sockaddr_set(&address, &target->address, target->port);

	s->fd = socket(address.ss_family,
		       (s->is_tcp ? SOCK_STREAM : SOCK_DGRAM) | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
	if (s->fd < 0 || hf_probe_mark_socket(s->fd, target->mark) < 0)
		return false;
	if (target->mark && s->is_tcp)
		separate_ports(s->fd, target->mark);
	if (connect(s->fd, (struct sockaddr *)&address, length) < 0 && errno != EINPROGRESS)
		s->error = errno;
	if (s->error == EADDRNOTAVAIL || s->error == ENOMEM || s->error == EPERM)
		return false;
	if (!s->is_tcp && !s->error)
		s->error = send_datagram(s->fd, target->check, query_id);
	return s->error != ENOBUFS && s->error != EAGAIN;
}

static void end_socket_probe(struct hf_probe *probe)
{
	/* Makes close() send a reset; UDP ignores it. */
	const struct linger reset = { .l_onoff = 1 };
	struct socket_probe *s = (struct socket_probe *)probe;

	if (s->exchange)
		hf_remote_exchange_delete(s->prober, s->exchange);
	if (s->waiter) {
		stop_waiting(s);
		setsockopt(s->fd, SOL_SOCKET, SO_LINGER, &reset, sizeof(reset));
		close(s->fd);
	}
	free(s);
}

static struct hf_probe *start_socket_probe(struct hf_prober *prober,
					   const struct hf_probe_target *target)
{
	const struct hf_check_traits traits = hf_check_traits_of(target->check);
	struct socket_probe *s = malloc(sizeof(*s));
	uint16_t query_id = 0;

	if (!s)
		return NULL;
	*s = (struct socket_probe){
		.prober = prober,
		.waiter = malloc(uv_handle_size(UV_IDLE)),
		.fd = -1,
		.is_tcp = traits.protocol != IPPROTO_UDP,
	};
	if (!s->waiter || !open_socket(s, target, &query_id)) {
		if (s->fd >= 0)
			close(s->fd);
		free(s->waiter);
		free(s);
		return NULL;
	}
	uv_idle_init(prober->loop, (uv_idle_t *)s->waiter);
	s->waiter->data = s;
	uv_idle_start((uv_idle_t *)s->waiter, on_batch_started);
	if (traits.method == HF_METHOD_CONNECT ||
	    (traits.method == HF_METHOD_GRPC && !hf_prober_supports_grpc()))
		return &s->probe;
	s->exchange = hf_remote_exchange_new(prober, &s->probe, target, query_id);
	if (s->exchange)
		return &s->probe;
	end_socket_probe(&s->probe);
	return NULL;
}

static struct hf_probe_progress read_socket_progress(const struct hf_probe *probe)
{
	const struct socket_probe *s = (const struct socket_probe *)probe;

	return s->waiter ? (struct hf_probe_progress){ .is_delayed = poll_socket(s) }
			 : s->exchange->progress;
}

const struct hf_probe_ops hf_probe_socket = { start_socket_probe, end_socket_probe,
					      read_socket_progress };
