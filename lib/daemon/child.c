// SPDX-License-Identifier: BSD-2-Clause
#include "lib/daemon/child.h"

#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <unistd.h>

#include "lib/base/log.h"
#include "lib/base/step.h"
#include "lib/daemon/user.h"

#define USER		   "holdfast-check"
#define WATCHDOG_TIMEOUT_S 10
#define MESSAGE_BATCH_MAX  256 /* per wakeup, so that the loop's other handles get to run */

struct hf_child {
	const struct hf_child_callbacks *callbacks;
	void *context;
	int fd;
	uv_process_t process;
	uv_poll_t poll;
	int open_handles; /* handles that are not closed yet */
	bool is_stopped;
};

int hf_child_send(struct hf_child *c, const ProtobufCMessage *message, int descriptor)
{
	return hf_seqpacket_send(c->fd, message, descriptor);
}

int hf_child_send_packed(struct hf_child *c, const uint8_t *bytes, size_t length, int descriptor)
{
	return hf_seqpacket_send_packed(c->fd, bytes, length, descriptor);
}

void hf_child_disconnect(struct hf_child *c)
{
	shutdown(c->fd, SHUT_RDWR);
}

static int receive_from_child(struct hf_child *c)
{
	ProtobufCMessage *message;
	const int err = hf_seqpacket_receive(c->fd, c->callbacks->message_type, &message, NULL);

	if (err)
		return err;
	c->callbacks->on_message(c->context, message);
	protobuf_c_message_free_unpacked(message, NULL);
	return 0;
}

static void on_child_message(uv_poll_t *poll, int status, int events)
{
	HF_TIMED_STEP("reading the results of checks or name look-ups");
	struct hf_child *c = poll->data;
	int err = 0;

	(void)status;
	(void)events;
	for (int i = 0; i < MESSAGE_BATCH_MAX && !err && !c->is_stopped; i++)
		err = receive_from_child(c);
	if (!err || err == -EAGAIN)
		return;
	/* Disconnecting makes the child exit, and on_child_ended() then cleans up. */
	uv_poll_stop(poll);
	hf_child_disconnect(c);
}

static void on_child_closed(uv_handle_t *handle)
{
	struct hf_child *c = handle->data;

	if (!--c->open_handles)
		free(c);
}

static void hang_up(struct hf_child *c)
{
	uv_close((uv_handle_t *)&c->poll, on_child_closed);
	close(c->fd);
}

void hf_child_stop(struct hf_child *c)
{
	if (!c)
		return;
	c->is_stopped = true;
	hang_up(c);
}

static void on_child_ended(uv_process_t *process, int64_t status, int signal)
{
	struct hf_child *c = process->data;

	if (!c->is_stopped) {
		hf_warning("process %s ended with %s %d, and is restarted", c->callbacks->name,
			   signal ? "signal" : "status", signal ? signal : (int)status);
		hang_up(c);
		c->callbacks->on_ended(c->context);
	}
	uv_close((uv_handle_t *)process, on_child_closed);
}

static int spawn_child(struct hf_child *c, uv_loop_t *loop, const char *program, int socket)
{
	char *arguments[] = { (char *)c->callbacks->name, NULL };
	uv_stdio_container_t files[] = {
		[HF_CHILD_PARENT_FD] = { .flags = UV_INHERIT_FD, .data.fd = socket },
		{ .flags = UV_IGNORE },
		{ .flags = UV_INHERIT_FD, .data.fd = STDERR_FILENO },
	};
	uv_process_options_t options = {
		.exit_cb = on_child_ended,
		.file = program,
		.args = arguments,
		.cwd = "/",
		.stdio = files,
		.stdio_count = 3,
		/* So that a terminal's Ctrl-C reaches only the parent. */
		.flags = UV_PROCESS_DETACHED,
	};

	if (hf_user_find_for_child(USER, &options.uid, &options.gid))
		options.flags |= UV_PROCESS_SETUID | UV_PROCESS_SETGID;
	return uv_spawn(loop, &c->process, &options);
}

struct hf_child *hf_child_start(uv_loop_t *loop, const char *program,
				const struct hf_child_callbacks *callbacks, void *context)
{
	struct hf_child *c = calloc(1, sizeof(*c));
	int pair[2], err;

	if (!c || hf_seqpacket_pair(pair) < 0) {
		free(c);
		return NULL;
	}
	*c = (struct hf_child){
		.callbacks = callbacks, .context = context, .fd = pair[0], .open_handles = 2
	};
	c->process.data = c->poll.data = c;
	uv_poll_init(loop, &c->poll, c->fd);
	uv_poll_start(&c->poll, UV_READABLE, on_child_message);
	err = spawn_child(c, loop, program, pair[1]);
	close(pair[1]);
	if (!err)
		return c;
	hf_warning("can't start process %s: %s", callbacks->name, strerror(-err));
	hang_up(c);
	uv_close((uv_handle_t *)&c->process, on_child_closed);
	return NULL;
}

/* Postpones the alarm while the child's loop runs. If the loop hangs, SIGALRM ends the child. The
 * parent could not kill it, since it runs as another user. */
static void on_watchdog_timer(uv_timer_t *timer)
{
	(void)timer;
	alarm(WATCHDOG_TIMEOUT_S);
}

int hf_child_init_sandbox(const char *name, uv_loop_t *loop, const char *const *folders)
{
	static uv_timer_t watchdog;

	/* systemd sends SIGTERM to all processes of a unit at once. The child ignores it, and exits
	 * when its parent closes the connection. */
	signal(SIGTERM, SIG_IGN);
	signal(SIGPIPE, SIG_IGN);
	prctl(PR_SET_NAME, name);
	if (hf_user_become(NULL) < 0)
		return -EPERM;
	hf_user_restrict_files(folders);
	uv_timer_init(loop, &watchdog);
	return uv_timer_start(&watchdog, on_watchdog_timer, 0, WATCHDOG_TIMEOUT_S * 1000 / 3);
}

void hf_child_send_to_parent(const ProtobufCMessage *message)
{
	struct pollfd writable = { .fd = HF_CHILD_PARENT_FD, .events = POLLOUT };

	while (hf_seqpacket_send(HF_CHILD_PARENT_FD, message, -1) == -EAGAIN)
		poll(&writable, 1, -1);
}
