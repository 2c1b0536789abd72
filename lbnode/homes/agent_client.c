// SPDX-License-Identifier: BSD-2-Clause
/* A libuv TCP client that sends one request to lbhost, the agent on a backend, and passes the bytes
 * of the reply to a callback. */
#include "lbnode/homes/agent_client.h"

#include <unistd.h>

#include "lib/base/step.h"
#include "lib/net/sockaddr.h"

#define TCP_TIMEOUT_S 3 /* give up if data or a keepalive is not acknowledged for this long */
/* Bytes per read: some 5,000 list entries, which take a millisecond or two. */
#define READ_SIZE 65536

static void on_agent_closed(uv_handle_t *handle)
{
	struct hf_agent_client *c = handle->data;

	close(c->fd);
	c->on_done(c->context, c->err);
}

void hf_agent_client_close(struct hf_agent_client *c, int err)
{
	if (uv_is_closing((uv_handle_t *)&c->poll))
		return;
	c->err = err;
	uv_close((uv_handle_t *)&c->poll, on_agent_closed);
}

void hf_agent_client_check_timeout(struct hf_agent_client *c, struct hf_ms timeout)
{
	if (hf_now().ms - c->started.ms > timeout.ms)
		hf_agent_client_close(c, -ETIMEDOUT);
}

static void on_agent_readable(uv_poll_t *poll, int status, int events)
{
	HF_TIMED_STEP("reading a backend's list or report");
	static uint8_t buffer[READ_SIZE];
	struct hf_agent_client *c = poll->data;
	ssize_t length = recv(c->fd, buffer, sizeof(buffer), 0);
	int err;

	(void)events;
	if (length < 0 && errno == EAGAIN && !status)
		return;
	if (length <= 0 || status) {
		hf_agent_client_close(c, length < 0 ? -errno : -ECONNRESET);
		return;
	}
	err = c->on_data(c->context, buffer, length);
	if (err != -EAGAIN)
		hf_agent_client_close(c, err);
}

/* Sends the request. If connecting has failed, send() returns the error. */
static void on_agent_connected(uv_poll_t *poll, int status, int events)
{
	struct hf_agent_client *c = poll->data;
	const ssize_t length =
		send(c->fd, c->request + c->sent, c->request_size - c->sent, MSG_NOSIGNAL);

	(void)status;
	(void)events;
	if (length < 0)
		hf_agent_client_close(c, -errno);
	else if ((c->sent += length) == c->request_size)
		uv_poll_start(poll, UV_READABLE, on_agent_readable);
}

/* Returns a connecting socket, or a negative errno. The address `from` is not assigned to any
 * interface (only a local route covers it), so binding to it needs IP_FREEBIND. */
static int connect_from(const struct hf_address *from, const struct hf_address *to, uint16_t port)
{
	static const int options[][3] = {
		{ IPPROTO_IP, IP_FREEBIND, 1 },
		{ IPPROTO_IP, IP_BIND_ADDRESS_NO_PORT, 1 },
		{ SOL_SOCKET, SO_KEEPALIVE, 1 },
		{ IPPROTO_TCP, TCP_KEEPIDLE, 1 },
		{ IPPROTO_TCP, TCP_KEEPINTVL, 1 },
		{ IPPROTO_TCP, TCP_USER_TIMEOUT, TCP_TIMEOUT_S * 1000 },
	};
	struct sockaddr_storage local, remote;
	socklen_t length = hf_sockaddr_set(&remote, to, port);
	int fd = socket(remote.ss_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0), err;

	if (fd < 0)
		return -errno;
	for (size_t i = 0; i < sizeof(options) / sizeof(options[0]); i++)
		setsockopt(fd, options[i][0], options[i][1], &options[i][2], sizeof(int));
	hf_sockaddr_set(&local, from, 0);
	if (bind(fd, (struct sockaddr *)&local, length) == 0 &&
	    (connect(fd, (struct sockaddr *)&remote, length) == 0 || errno == EINPROGRESS))
		return fd;
	err = -errno;
	close(fd);
	return err;
}

void hf_agent_client_start(struct hf_agent_client *c, uv_loop_t *loop,
			   const struct hf_address *from, const struct hf_address *to,
			   uint16_t port)
{
	c->started = hf_now();
	c->sent = 0;
	c->fd = connect_from(from, to, port);
	if (c->fd < 0) {
		c->on_done(c->context, c->fd);
		return;
	}
	uv_poll_init(loop, &c->poll, c->fd);
	c->poll.data = c;
	uv_poll_start(&c->poll, UV_WRITABLE, on_agent_connected);
}
