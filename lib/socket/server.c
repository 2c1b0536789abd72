// SPDX-License-Identifier: BSD-2-Clause
#include "lib/socket/server.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include "lib/base/log.h"
#include "lib/base/step.h"
#include "lib/daemon/handle.h"
#include "lib/socket/seqpacket.h"

/* Enough for all requests that syncd forwards at once, and for some local clients. */
#define CONNECTIONS_MAX 160
#define BACKLOG		64
/* Messages per wakeup, so that the loop's other handles get to run. */
#define MESSAGE_BATCH_MAX 64
#define SEND_BUFFER	  (1 << 20)

static int bind_path(const char *path)
{
	struct sockaddr_un address = { .sun_family = AF_UNIX };
	int fd = socket(AF_UNIX, SOCK_SEQPACKET | SOCK_NONBLOCK | SOCK_CLOEXEC, 0), err = 0;

	if (fd < 0)
		return -errno;
	snprintf(address.sun_path, sizeof(address.sun_path), "%s", path);
	/* Remove an old socket file. No process can still listen on it, since this one holds the
	 * instance's lock. */
	unlink(path);
	if (bind(fd, (struct sockaddr *)&address, sizeof(address)) < 0 || listen(fd, BACKLOG) < 0)
		err = -errno;
	if (!err)
		err = hf_caller_set_socket_access(path);
	if (!err)
		return fd;
	close(fd);
	return err;
}

int hf_server_open(struct hf_server **server, uint32_t program, const char *instance,
		   const struct hf_server_callbacks *callbacks, void *context)
{
	struct hf_server *s = calloc(1, sizeof(*s));
	char path[HF_SOCKET_PATH_SIZE];
	int err;

	if (!s)
		return -ENOMEM;
	s->program = hf_program_find(program);
	s->callbacks = callbacks;
	s->context = context;
	err = s->fd = bind_path(hf_program_socket_path(s->program, instance, path));
	if (err < 0) {
		hf_error("can't listen on %s: %s; its directory must exist, and belong to the user "
			 "of %s",
			 path, strerror(-err), s->program->name);
		free(s);
		return err;
	}
	*server = s;
	return 0;
}

static void on_connection_closed(uv_handle_t *handle)
{
	struct hf_connection *c = handle->data;

	close(c->fd);
	free(c);
}

void hf_connection_close(struct hf_connection *c, const char *reason)
{
	struct hf_server *s = c->server;
	struct hf_connection **at = &s->connections;

	if (c->is_closed)
		return;
	while (*at != c)
		at = &(*at)->next;
	*at = c->next;
	s->count--;
	c->is_closed = true;
	if (s->callbacks->on_disconnect)
		s->callbacks->on_disconnect(s->context, c, reason);
	uv_close((uv_handle_t *)&c->poll, on_connection_closed);
}

static int serve_message(struct hf_connection *c)
{
	const struct hf_server *s = c->server;
	ProtobufCMessage *message = NULL;
	int err = hf_seqpacket_receive(c->fd, s->program->request_type, &message, NULL);
	bool is_allowed;

	if (err)
		return err;
	is_allowed = c->caller >= hf_caller_required_for(message);
	if (!is_allowed && s->callbacks->on_forbidden)
		s->callbacks->on_forbidden(s->context, c, message);
	else if (!is_allowed || !s->callbacks->on_message(s->context, c, message))
		hf_connection_close(c, hf_seqpacket_strerror(-EBADMSG));
	protobuf_c_message_free_unpacked(message, NULL);
	return 0;
}

static void on_server_message(uv_poll_t *poll, int status, int events)
{
	HF_TIMED_STEP("answering lbctl or another daemon");
	struct hf_connection *c = poll->data;
	int err = events & UV_READABLE ? 0 : -EAGAIN;

	for (int i = 0; i < MESSAGE_BATCH_MAX && !c->is_closed && !err; i++)
		err = serve_message(c);
	/* After a socket error libuv has stopped polling, without naming the error. So end the
	 * connection, even if reading has not failed. */
	if (status < 0 && (!err || err == -EAGAIN))
		err = -ECONNRESET;
	if (err && err != -EAGAIN)
		hf_connection_close(c, hf_seqpacket_strerror(err));
}

static void add_connection(struct hf_server *s, struct hf_connection *c)
{
	c->server = s;
	c->number = ++s->last_number;
	c->next = s->connections;
	s->connections = c;
	s->count++;
	c->poll.data = c;
	uv_poll_start(&c->poll, UV_READABLE, on_server_message);
	if (s->callbacks->on_connect && !s->callbacks->on_connect(s->context, c))
		hf_connection_close(c, "too many connections");
}

static void on_server_connection(uv_poll_t *handle, int status, int events)
{
	struct hf_server *s = handle->data;
	int fd = accept4(s->fd, NULL, NULL, SOCK_NONBLOCK | SOCK_CLOEXEC);
	const int size = SEND_BUFFER;
	struct hf_connection *c = NULL;
	enum hf_caller caller;

	(void)status;
	(void)events;
	if (fd < 0)
		return;
	caller = hf_caller_identify(fd);
	if (s->count < CONNECTIONS_MAX && caller != HF_CALLER_NONE)
		c = calloc(1, sizeof(*c));
	if (!c || uv_poll_init(handle->loop, &c->poll, fd) < 0) {
		free(c);
		close(fd);
		return;
	}
	setsockopt(fd, SOL_SOCKET, SO_SNDBUF, &size, sizeof(size));
	c->fd = fd;
	c->caller = caller;
	add_connection(s, c);
}

void hf_server_start(struct hf_server *s, uv_loop_t *loop)
{
	uv_poll_init(loop, &s->poll, s->fd);
	s->poll.data = s;
	uv_poll_start(&s->poll, UV_READABLE, on_server_connection);
}

void hf_server_close(struct hf_server *s)
{
	if (!s)
		return;
	while (s->connections)
		hf_connection_close(s->connections, "this program is stopping");
	if (s->poll.data)
		uv_close((uv_handle_t *)&s->poll, hf_handle_free_data);
	close(s->fd);
	if (!s->poll.data)
		free(s);
}

int hf_connection_send(struct hf_connection *to, const ProtobufCMessage *message)
{
	return hf_seqpacket_send_answer(to->fd, message);
}

int hf_connection_send_body(struct hf_connection *to, const ProtobufCMessage *body)
{
	const ProtobufCMessageDescriptor *kind = to->server->program->reply_type;
	char *message = alloca(kind->sizeof_message);

	protobuf_c_message_init(kind, message);
	for (unsigned int i = 0; i < kind->n_fields; i++) {
		const ProtobufCFieldDescriptor *field = &kind->fields[i];

		if (field->descriptor != body->descriptor)
			continue;
		memcpy(message + field->quantifier_offset, &field->id, sizeof(field->id));
		memcpy(message + field->offset, &body, sizeof(void *));
		return hf_connection_send(to, (ProtobufCMessage *)message);
	}
	return -EINVAL;
}

void hf_connection_watch_writable(struct hf_connection *c, bool wants_writable)
{
	if (c->is_closed || c->wants_writable == wants_writable)
		return;
	c->wants_writable = wants_writable;
	uv_poll_start(&c->poll, UV_READABLE | (wants_writable ? UV_WRITABLE : 0),
		      on_server_message);
}

struct hf_deferred_reply hf_connection_defer_reply(const struct hf_connection *to)
{
	return (struct hf_deferred_reply){ to->server, to->number };
}

void hf_deferred_reply_send(const struct hf_deferred_reply *deferred,
			    const ProtobufCMessage *message)
{
	for (struct hf_connection *c = deferred->server->connections; c; c = c->next)
		if (c->number == deferred->connection) {
			hf_connection_send(c, message);
			return;
		}
}
