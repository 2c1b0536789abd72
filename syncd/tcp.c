// SPDX-License-Identifier: BSD-2-Clause
#include "syncd/tcp.h"

#include "lib/base/step.h"
#include "lib/daemon/handle.h"
#include "lib/net/sockaddr.h"

void hf_tcp_init(struct hf_tcp *t, uv_loop_t *loop)
{
	t->handle.data = t->timer.data = t->connect.data = t->write.data = t;
	t->handles = 2;
	uv_tcp_init(loop, &t->handle);
	uv_timer_init(loop, &t->timer);
}

static void on_tcp_closed(uv_handle_t *handle)
{
	struct hf_tcp *t = handle->data;

	if (!--t->handles)
		free(t);
}

void hf_tcp_close(struct hf_tcp *t)
{
	uv_close((uv_handle_t *)&t->handle, on_tcp_closed);
	uv_close((uv_handle_t *)&t->timer, on_tcp_closed);
}

static void on_tcp_timeout(uv_timer_t *timer)
{
	struct hf_tcp *t = timer->data;

	t->on_error(t, -ETIME);
}

void hf_tcp_set_timeout(struct hf_tcp *t, uint64_t ms)
{
	uv_timer_start(&t->timer, on_tcp_timeout, ms, 0);
}

static void on_tcp_bytes(uv_stream_t *stream, ssize_t got, const uv_buf_t *buffer)
{
	HF_TIMED_STEP("reading another node's stream");
	struct hf_tcp *t = stream->data;

	if (got < 0)
		t->on_error(t, (int)got);
	else if (got)
		t->on_data(t, (uint8_t *)buffer->base, got);
}

static int start_reading(struct hf_tcp *t)
{
	return uv_read_start((uv_stream_t *)&t->handle, hf_handle_alloc_static, on_tcp_bytes);
}

int hf_tcp_accept(struct hf_tcp *t, uv_stream_t *listener)
{
	return uv_accept(listener, (uv_stream_t *)&t->handle) ?: start_reading(t);
}

static void on_tcp_sent(uv_write_t *write, int status)
{
	struct hf_tcp *t = write->data;

	if (t->on_sent && !uv_is_closing((uv_handle_t *)&t->handle))
		t->on_sent(t, status);
}

int hf_tcp_write(struct hf_tcp *t, uv_buf_t bytes)
{
	return uv_write(&t->write, (uv_stream_t *)&t->handle, &bytes, 1, on_tcp_sent);
}

static void on_tcp_connected(uv_connect_t *connect, int err)
{
	struct hf_tcp *t = connect->data;

	if (uv_is_closing((uv_handle_t *)&t->handle))
		return;
	if (!err)
		err = hf_tcp_write(t, t->request) ?: start_reading(t);
	if (err)
		t->on_error(t, err);
}

int hf_tcp_send_request(struct hf_tcp *t, const struct hf_gossip_address *to, uint8_t *request,
			size_t length)
{
	struct sockaddr_storage address;

	t->request = uv_buf_init((char *)request, length);
	hf_sockaddr_set(&address, &to->address, to->port);
	return uv_tcp_connect(&t->connect, &t->handle, (struct sockaddr *)&address,
			      on_tcp_connected);
}
