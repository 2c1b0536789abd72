// SPDX-License-Identifier: BSD-2-Clause
/* Starts the explainer, the helper process that runs packets through a copy of the XDP program for
 * `lbctl explain`. Sends it the packets over a socket pair, and passes each result to its
 * callback. */
#include "lbnode/control/explainer.h"

#include <errno.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#define TIMEOUT_MS  30000 /* a process that takes this long for one packet is considered hung */
#define PENDING_MAX 8

/* The callback for a packet that was sent to the process. */
struct pending_run {
	void (*done)(void *context, const struct hf_test_run *run);
	void *context;
};

struct hf_explainer_process {
	struct hf_explainer *explainer;
	int socket; /* connected to the process */
	uv_poll_t poll;
	uv_timer_t timer; /* timeout of the oldest pending run */
	int open_handles; /* libuv handles that are not closed yet */
	/* A ring buffer; the oldest run is at `first` % PENDING_MAX. */
	struct pending_run queue[PENDING_MAX];
	uint32_t first, pending_count;
};

/* Passes a result to the oldest pending run's callback. The process answers in order. */
static void complete_run(struct hf_explainer_process *process, const struct hf_test_run *run)
{
	const struct pending_run pending = process->queue[process->first++ % PENDING_MAX];

	process->pending_count--;
	pending.done(pending.context, run);
}

static void on_explainer_closed(uv_handle_t *handle)
{
	struct hf_explainer_process *process = handle->data;

	if (--process->open_handles)
		return;
	close(process->socket);
	free(process);
}

/* Fails all pending runs, and closes the socket, upon which the process exits. */
void hf_explainer_stop(struct hf_explainer *explainer)
{
	static const struct hf_test_run failed = { .err = -ECANCELED };
	struct hf_explainer_process *process = explainer->process;

	if (!process)
		return;
	explainer->process = NULL;
	while (process->pending_count)
		complete_run(process, &failed);
	uv_close((uv_handle_t *)&process->poll, on_explainer_closed);
	uv_close((uv_handle_t *)&process->timer, on_explainer_closed);
}

static void on_timeout(uv_timer_t *timer)
{
	struct hf_explainer_process *process = timer->data;

	hf_explainer_stop(process->explainer);
}

static void on_result(uv_poll_t *poll, int status, int events)
{
	static struct hf_test_run run;
	struct hf_explainer_process *process = poll->data;
	ssize_t length = recv(process->socket, &run, sizeof(run), MSG_DONTWAIT);

	(void)events;
	if (length < 0 && (errno == EAGAIN || errno == EINTR) && status >= 0)
		return;
	/* End of file or an unexpected message. Usually the process has exited because it was
	 * idle. */
	if (length != (ssize_t)sizeof(run) || !process->pending_count) {
		hf_explainer_stop(process->explainer);
		return;
	}
	uv_timer_stop(&process->timer);
	if (process->pending_count > 1)
		uv_timer_start(&process->timer, on_timeout, TIMEOUT_MS, 0);
	complete_run(process, &run);
}

/* Forks twice, so that the explainer is not lbnode's child, and lbnode need not reap it. */
static int fork_twice(const struct hf_explainer *explainer, const int sockets[2])
{
	static const int signals[] = { SIGTERM, SIGINT, SIGHUP };
	pid_t child = fork();

	if (child < 0)
		return -errno;
	if (child > 0) {
		waitpid(child, NULL, 0);
		return 0;
	}
	/* Close all descriptors that were inherited from lbnode, above all that of its lock file.
	 * Reset the signals first, since libuv's handlers would write to pipes that are then
	 * closed. */
	for (size_t i = 0; i < sizeof(signals) / sizeof(signals[0]); i++)
		signal(signals[i], SIG_DFL);
	dup2(sockets[1], STDIN_FILENO);
	close_range(STDERR_FILENO + 1, ~0U, 0);
	if (fork() == 0)
		hf_test_run_serve(explainer->instance, explainer->live, STDIN_FILENO);
	_exit(0);
}

/* Starts a process. Returns lbnode's end of the socket to it, or a negative errno. */
static int spawn_process(const struct hf_explainer *explainer)
{
	int sockets[2], err;

	if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, sockets) < 0)
		return -errno;
	err = fork_twice(explainer, sockets);
	close(sockets[1]);
	if (!err)
		return sockets[0];
	close(sockets[0]);
	return err;
}

/* Spawns the process, and starts to poll its socket. Returns 0 or a negative errno. */
static int start_explainer(struct hf_explainer *explainer)
{
	struct hf_explainer_process *process = calloc(1, sizeof(*process));
	int socket = process ? spawn_process(explainer) : -ENOMEM;

	if (socket < 0) {
		free(process);
		return socket;
	}
	process->explainer = explainer;
	process->socket = socket;
	uv_poll_init(explainer->loop, &process->poll, socket);
	uv_timer_init(explainer->loop, &process->timer);
	process->open_handles = 2;
	process->poll.data = process->timer.data = process;
	uv_poll_start(&process->poll, UV_READABLE, on_result);
	explainer->process = process;
	return 0;
}

int hf_explainer_run(struct hf_explainer *explainer, const struct hf_test_run *run,
		     void (*done)(void *context, const struct hf_test_run *run), void *context)
{
	int err = explainer->process ? 0 : start_explainer(explainer);
	struct hf_explainer_process *process = explainer->process;

	if (err)
		return err;
	if (process->pending_count == PENDING_MAX)
		return -EBUSY;
	if (send(process->socket, run, sizeof(*run), MSG_NOSIGNAL | MSG_DONTWAIT) < 0)
		return -errno;
	process->queue[(process->first + process->pending_count) % PENDING_MAX] =
		(struct pending_run){ done, context };
	if (!process->pending_count++)
		uv_timer_start(&process->timer, on_timeout, TIMEOUT_MS, 0);
	return 0;
}
