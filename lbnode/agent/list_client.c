// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/agent/list_client.h"

#include <unistd.h>

#include "lib/sockaddr.h"

#define WHOLE_MS 30000
#define SILENT_S 3     /* for the backend's kernel to answer anything */
#define PIECE	 65536 /* bytes at a time: some 5,000 entries, which take a millisecond or two */

static void on_list_closed(uv_handle_t *handle)
{
	struct hf_list_client *c = handle->data;

	close(c->fd);
	c->ended(c->context, c->err);
}

void hf_list_client_end(struct hf_list_client *c, int err)
{
	if (uv_is_closing((uv_handle_t *)&c->poll))
		return;
	c->err = err;
	uv_close((uv_handle_t *)&c->poll, on_list_closed);
}

void hf_list_client_expire(struct hf_list_client *c)
{
	if (hf_now().ms - c->began.ms > WHOLE_MS)
		hf_list_client_end(c, -ETIMEDOUT);
}

static void on_list_readable(uv_poll_t *poll, int status, int events)
{
	static uint8_t piece[PIECE];
	struct hf_list_client *c = poll->data;
	ssize_t got = recv(c->fd, piece, sizeof(piece), 0);
	enum hf_list_state state;

	(void)events;
	if (got < 0 && errno == EAGAIN && !status)
		return;
	if (got <= 0 || status) {
		hf_list_client_end(c, got < 0 ? -errno : -ECONNRESET);
		return;
	}
	state = hf_list_read(&c->reader, piece, got, c->take, c->context);
	if (state != HF_LIST_GOES_ON)
		hf_list_client_end(c, state == HF_LIST_COMPLETE	 ? 0
				      : state == HF_LIST_INVALID ? -EPROTO
								 : -EDQUOT);
}

/* If the connection has failed, send() tells why. */
static void on_list_connected(uv_poll_t *poll, int status, int events)
{
	struct hf_list_client *c = poll->data;
	uint8_t request[HF_LIST_REQUEST_SIZE];

	(void)status;
	(void)events;
	hf_list_write_request(request, &c->request);
	if (send(c->fd, request, sizeof(request), MSG_NOSIGNAL) < 0)
		hf_list_client_end(c, -errno);
	else
		uv_poll_start(poll, UV_READABLE, on_list_readable);
}

/* Returns a socket or a negative errno. `from` is local by a route only, hence IP_FREEBIND. */
static int connect_from(const struct hf_address *from, const struct hf_address *to, uint16_t port)
{
	static const int options[][3] = {
		{ IPPROTO_IP, IP_FREEBIND, 1 },
		{ IPPROTO_IP, IP_BIND_ADDRESS_NO_PORT, 1 },
		{ SOL_SOCKET, SO_KEEPALIVE, 1 },
		{ IPPROTO_TCP, TCP_KEEPIDLE, 1 },
		{ IPPROTO_TCP, TCP_KEEPINTVL, 1 },
		{ IPPROTO_TCP, TCP_USER_TIMEOUT, SILENT_S * 1000 },
	};
	struct sockaddr_storage own, other;
	socklen_t length = hf_sockaddr_set(&other, to, port);
	int fd = socket(other.ss_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0), err;

	if (fd < 0)
		return -errno;
	for (size_t i = 0; i < sizeof(options) / sizeof(options[0]); i++)
		setsockopt(fd, options[i][0], options[i][1], &options[i][2], sizeof(int));
	hf_sockaddr_set(&own, from, 0);
	if (bind(fd, (struct sockaddr *)&own, length) == 0 &&
	    (connect(fd, (struct sockaddr *)&other, length) == 0 || errno == EINPROGRESS))
		return fd;
	err = -errno;
	close(fd);
	return err;
}

void hf_list_client_start(struct hf_list_client *c, uv_loop_t *loop, const struct hf_address *from,
			  const struct hf_address *to, uint16_t port,
			  const struct hf_list_request *request)
{
	c->reader = (struct hf_list_reader){ .count = 0 };
	c->request = *request;
	c->began = hf_now();
	c->fd = connect_from(from, to, port);
	if (c->fd < 0) {
		c->ended(c->context, c->fd);
		return;
	}
	uv_poll_init(loop, &c->poll, c->fd);
	c->poll.data = c;
	uv_poll_start(&c->poll, UV_WRITABLE, on_list_connected);
}
