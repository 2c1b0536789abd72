// SPDX-License-Identifier: BSD-2-Clause
/* The connection to BIRD's control socket, for the driver (core/driver.h). */
#include <stdlib.h>
#include <string.h>

#include "bgp/host.h"
#include "lib/handle.h"

/* May outlive its use by the driver: it is freed when libuv has closed the pipe. */
struct hf_bird_connection {
	struct hf_bgp *bgp; /* NULL: the driver has dropped it */
	uv_pipe_t pipe;
	uv_connect_t connecting;
	char bytes[16384];
};

struct command {
	uv_write_t request;
	char text[];
};

void hf_bird_disconnect(void *bgp)
{
	struct hf_bgp *b = bgp;
	struct hf_bird_connection *c = b->bird;

	if (!c)
		return;
	b->bird = NULL;
	c->bgp = NULL;
	uv_close((uv_handle_t *)&c->pipe, hf_handle_free_data);
}

static void lose(struct hf_bgp *b, const char *why)
{
	hf_bird_disconnect(b);
	hf_driver_lost(&b->driver, why, hf_now());
	hf_bgp_settle(b);
}

static void give_room(uv_handle_t *handle, size_t suggested, uv_buf_t *room)
{
	struct hf_bird_connection *c = handle->data;

	(void)suggested;
	*room = uv_buf_init(c->bytes, sizeof(c->bytes));
}

static void on_bird_bytes(uv_stream_t *stream, ssize_t count, const uv_buf_t *room)
{
	struct hf_bird_connection *c = stream->data;
	struct hf_bgp *b = c->bgp;

	if (!b || !count)
		return;
	if (count < 0) {
		lose(b, count == UV_EOF ? "it has closed the connection" : uv_strerror((int)count));
		return;
	}
	hf_driver_bytes(&b->driver, room->base, count, hf_now());
	hf_bgp_settle(b);
}

static void on_bird_connected(uv_connect_t *request, int status)
{
	struct hf_bird_connection *c = request->data;
	struct hf_bgp *b = c->bgp;

	if (!b)
		return;
	if (status == UV_EAGAIN) {
		hf_bird_disconnect(b);
		hf_driver_hangs(&b->driver, hf_now());
		hf_bgp_settle(b);
		return;
	}
	if (status < 0) {
		lose(b, uv_strerror(status));
		return;
	}
	hf_driver_connected(&b->driver, hf_now());
	uv_read_start((uv_stream_t *)&c->pipe, give_room, on_bird_bytes);
	hf_bgp_settle(b);
}

void hf_bird_connect(void *bgp)
{
	struct hf_bgp *b = bgp;
	struct hf_bird_connection *c;

	hf_bird_disconnect(b);
	c = calloc(1, sizeof(*c));
	if (!c)
		return;
	c->bgp = b;
	b->bird = c;
	uv_pipe_init(&b->loop, &c->pipe, 0);
	c->pipe.data = c->connecting.data = c;
	uv_pipe_connect(&c->connecting, &c->pipe, b->config->bgp.bird_socket, on_bird_connected);
}

/* Errors are noticed when reading from the connection. */
static void on_sent(uv_write_t *request, int status)
{
	(void)status;
	free(request);
}

void hf_bird_send(void *bgp, const char *text)
{
	struct hf_bgp *b = bgp;
	size_t length = strlen(text);
	struct command *command = malloc(sizeof(*command) + length);
	uv_buf_t bytes;

	hf_debug("to BIRD: %.*s", (int)strcspn(text, "\n"), text);
	if (!command || !b->bird) {
		free(command);
		return;
	}
	memcpy(command->text, text, length);
	bytes = uv_buf_init(command->text, length);
	if (uv_write(&command->request, (uv_stream_t *)&b->bird->pipe, &bytes, 1, on_sent) < 0)
		free(command);
}
