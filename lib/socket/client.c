// SPDX-License-Identifier: BSD-2-Clause
#include "lib/socket/client.h"

#include <errno.h>
#include <stdlib.h>
#include <unistd.h>

#include "lib/base/step.h"
#include "lib/daemon/handle.h"
#include "lib/socket/seqpacket.h"

#define RETRY_MS 100
/* Messages per wakeup, so that the loop's other handles get to run. */
#define MESSAGE_BATCH_MAX 16

struct hf_client {
	const struct hf_client_callbacks *callbacks;
	void *context;
	const struct hf_program *program;
	char path[HF_SOCKET_PATH_SIZE];
	uv_timer_t retry;
	uv_poll_t poll; /* polls `fd` */
	int fd;		/* -1: none; it stays open until libuv has closed `poll` */
	bool is_open;
	bool is_ready;
	bool is_deleted;
	/* on_message() has called hf_client_retain_message(), so the message must not be freed. */
	bool is_retained;
};

static void on_retry(uv_timer_t *timer);

static void on_poll_closed(uv_handle_t *handle)
{
	struct hf_client *c = handle->data;

	close(c->fd);
	c->fd = -1;
	if (c->is_deleted)
		uv_close((uv_handle_t *)&c->retry, hf_handle_free_data);
	else if (!c->callbacks->once)
		uv_timer_start(&c->retry, on_retry, RETRY_MS, 0);
}

static void end_connection(struct hf_client *c)
{
	c->is_open = c->is_ready = false;
	uv_close((uv_handle_t *)&c->poll, on_poll_closed);
}

void hf_client_disconnect(struct hf_client *c, int err)
{
	if (!c->is_open)
		return;
	end_connection(c);
	c->callbacks->on_disconnect(c->context, err);
}

static int receive_message(struct hf_client *c)
{
	ProtobufCMessage *message = NULL;
	int err = hf_seqpacket_receive_answer(c->fd, c->program->reply_type, &message);

	if (err)
		return err;
	c->is_retained = false;
	/* A connection to syncd is ready only after its hello message. Connections to other
	 * programs are ready at once. */
	if (c->is_ready) {
		c->callbacks->on_message(c->context, message);
	} else if (((Holdfast__FromSync *)message)->body_case == HOLDFAST__FROM_SYNC__BODY_HELLO) {
		c->is_ready = true;
		c->callbacks->on_connect(c->context, ((Holdfast__FromSync *)message)->hello);
	}
	if (!c->is_retained)
		protobuf_c_message_free_unpacked(message, NULL);
	return 0;
}

static void on_client_message(uv_poll_t *poll, int status, int events)
{
	HF_TIMED_STEP("reading another daemon's messages");
	struct hf_client *c = poll->data;
	int err = 0;

	(void)events;
	for (int i = 0; i < MESSAGE_BATCH_MAX && c->is_open && !err; i++)
		err = receive_message(c);
	/* After a socket error libuv has stopped polling, without naming the error. So end the
	 * connection, even if reading has not failed. */
	if (status < 0 && (!err || err == -EAGAIN))
		err = -ECONNRESET;
	if (err && err != -EAGAIN)
		hf_client_disconnect(c, err);
	else if (c->is_open && c->callbacks->on_batch_end)
		c->callbacks->on_batch_end(c->context);
}

static void on_retry(uv_timer_t *timer)
{
	struct hf_client *c = timer->data;
	int err = c->fd = hf_seqpacket_connect(c->path, 0);

	if (err >= 0)
		err = uv_poll_init(timer->loop, &c->poll, c->fd);
	if (err < 0) {
		if (c->fd >= 0)
			close(c->fd);
		c->fd = -1;
		if (!c->callbacks->once)
			uv_timer_start(&c->retry, on_retry, RETRY_MS, 0);
		c->callbacks->on_disconnect(c->context, err);
		return;
	}
	c->is_open = true;
	c->poll.data = c;
	uv_poll_start(&c->poll, UV_READABLE, on_client_message);
	if (c->program->reply_type == &holdfast__from_sync__descriptor)
		return;
	c->is_ready = true;
	c->callbacks->on_connect(c->context, NULL);
}

struct hf_client *hf_client_new(uv_loop_t *loop, uint32_t program, const char *instance,
				const struct hf_client_callbacks *callbacks, void *context)
{
	struct hf_client *c = calloc(1, sizeof(*c));

	if (!c)
		return NULL;
	c->callbacks = callbacks;
	c->context = context;
	c->program = hf_program_find(program);
	hf_program_socket_path(c->program, instance, c->path);
	c->fd = -1;
	uv_timer_init(loop, &c->retry);
	c->retry.data = c;
	uv_timer_start(&c->retry, on_retry, 0, 0);
	return c;
}

void hf_client_free(struct hf_client *c)
{
	if (!c)
		return;
	c->is_deleted = true;
	uv_timer_stop(&c->retry);
	if (c->is_open)
		end_connection(c);
	else if (c->fd < 0)
		uv_close((uv_handle_t *)&c->retry, hf_handle_free_data);
}

int hf_client_send(struct hf_client *c, const ProtobufCMessage *message)
{
	return c && c->is_ready ? hf_seqpacket_send(c->fd, message, -1) : -ENOTCONN;
}

int hf_client_send_packed(struct hf_client *c, const uint8_t *bytes, size_t length)
{
	return c && c->is_ready ? hf_seqpacket_send_packed(c->fd, bytes, length, -1) : -ENOTCONN;
}

void hf_client_retain_message(struct hf_client *c)
{
	c->is_retained = true;
}
