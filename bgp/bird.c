// SPDX-License-Identifier: BSD-2-Clause
/* The driver's callbacks (core/bird_cli.h): the connection to BIRD's socket, the include, the
 * log. */
#include <stdlib.h>
#include <string.h>
#include <sys/inotify.h>
#include <unistd.h>

#include "bgp/daemon_state.h"
#include "bgp/device.h"
#include "bgp/files.h"
#include "lib/base/step.h"
#include "lib/daemon/handle.h"

/* May outlive its use by the driver: it is freed when libuv has closed the pipe. */
struct hf_bird_connection {
	/* NULL: the driver has closed this connection, so its callbacks do nothing. */
	struct hf_bgp *bgp;
	uv_pipe_t pipe;
	uv_connect_t connecting;
};

static void disconnect_bird(void *bgp)
{
	struct hf_bgp *b = bgp;
	struct hf_bird_connection *c = b->bird;

	if (!c)
		return;
	b->bird = NULL;
	c->bgp = NULL;
	uv_close((uv_handle_t *)&c->pipe, hf_handle_free_data);
}

static void on_connection_lost(struct hf_bgp *b, enum hf_bird_error error, const char *reason)
{
	disconnect_bird(b);
	hf_driver_disconnect(&b->driver, error, reason, hf_now());
	hf_bgp_tick(b);
}

static void on_bird_bytes(uv_stream_t *stream, ssize_t count, const uv_buf_t *buffer)
{
	HF_TIMED_STEP("reading BIRD's answer");
	struct hf_bird_connection *c = stream->data;
	struct hf_bgp *b = c->bgp;

	if (!b || !count)
		return;
	if (count < 0) {
		on_connection_lost(b, HF_BIRD_ERROR_UNREACHABLE,
				   count == UV_EOF ? "it has closed the connection"
						   : uv_strerror((int)count));
		return;
	}
	hf_driver_receive(&b->driver, buffer->base, count, hf_now());
	hf_bgp_tick(b);
}

static void on_bird_connected(uv_connect_t *request, int status)
{
	struct hf_bird_connection *c = request->data;
	struct hf_bgp *b = c->bgp;

	if (!b)
		return;
	if (status == UV_EAGAIN) {
		/* BIRD's listen backlog is full, so BIRD is hung. */
		on_connection_lost(b, HF_BIRD_ERROR_TIMEOUT, "");
		return;
	}
	if (status < 0) {
		on_connection_lost(b, HF_BIRD_ERROR_UNREACHABLE, uv_strerror(status));
		return;
	}
	hf_driver_connected(&b->driver, hf_now());
	uv_read_start((uv_stream_t *)&c->pipe, hf_handle_alloc_static, on_bird_bytes);
	hf_bgp_tick(b);
}

static void connect_bird(void *bgp)
{
	struct hf_bgp *b = bgp;
	struct hf_bird_connection *c;

	disconnect_bird(b);
	c = calloc(1, sizeof(*c));
	if (!c)
		return;
	c->bgp = b;
	b->bird = c;
	uv_pipe_init(&b->loop, &c->pipe, 0);
	c->pipe.data = c->connecting.data = c;
	uv_pipe_connect(&c->connecting, &c->pipe, b->config->bgp.bird_socket, on_bird_connected);
}

/* A command always fits the socket, because BIRD has read the previous one. Errors show up when
 * reading from the connection. */
static void send_command(void *bgp, const char *text)
{
	struct hf_bgp *b = bgp;
	const uv_buf_t bytes = uv_buf_init((char *)text, strlen(text));

	hf_debug("to BIRD: %.*s", (int)strcspn(text, "\n"), text);
	if (b->bird)
		uv_try_write((uv_stream_t *)&b->bird->pipe, &bytes, 1);
}

static int write_include(void *context, const char *text)
{
	return hf_file_write(((struct hf_bgp *)context)->config->bgp.include, text, false);
}

/* Returns whether the include file was opened since watch_include(). BIRD opens it if bird.conf
 * includes it. */
static bool was_include_read(void *context)
{
	struct hf_bgp *b = context;
	/* Events for a watched file carry no file name, so they have a fixed size. */
	struct inotify_event events[16];
	/* Without inotify, assume that the file was opened. The driver still verifies after
	 * `configure` that our protocols exist. */
	bool was_opened = b->inotify_fd < 0;
	ssize_t got;

	while (b->inotify_fd >= 0 && (got = read(b->inotify_fd, events, sizeof(events))) > 0)
		for (size_t i = 0; i < (size_t)got / sizeof(events[0]); i++)
			was_opened |= (events[i].mask & IN_OPEN) != 0;
	return was_opened;
}

/* The inotify descriptor is never closed, because that takes the kernel milliseconds. */
static void watch_include(void *context)
{
	struct hf_bgp *b = context;

	if (b->inotify_fd < 0)
		b->inotify_fd = inotify_init1(IN_NONBLOCK | IN_CLOEXEC);
	if (b->inotify_fd < 0)
		return;
	if (inotify_add_watch(b->inotify_fd, b->config->bgp.include, IN_OPEN) < 0) {
		close(b->inotify_fd);
		b->inotify_fd = -1;
		return;
	}
	was_include_read(b);
}

static bool include_matches(void *context, const char *text)
{
	return hf_file_has_content(((struct hf_bgp *)context)->config->bgp.include, text);
}

static void log_problems(void *context)
{
	struct hf_bgp *b = context;
	struct hf_problems before = b->problems;

	if (b->driver.cli.counters.restored != b->logged_restores)
		hf_warning("somebody had changed %s: it was written again", b->config->bgp.include);
	b->logged_restores = b->driver.cli.counters.restored;
	hf_problems_of_bird(&b->problems, &b->config->bgp, &b->driver,
			    hf_device_is_up(b->device, b->config->bgp.device));
	hf_problems_log(&before, &b->problems);
}

const struct hf_driver_output hf_bgp_driver_output = {
	.connect = connect_bird,
	.disconnect = disconnect_bird,
	.send = send_command,
	.write = write_include,
	.watch = watch_include,
	.was_read = was_include_read,
	.has_text = include_matches,
	.report = log_problems,
};
