// SPDX-License-Identifier: BSD-2-Clause
/* A health check (probe) that runs an operator's program; it passes if the program exits with 0.
 * Environment variables say which backend to check. The program runs under a **supervisor**, a
 * forked process that writes its output and exit status to shared memory. On a timeout, the
 * supervisor kills the program together with all processes that it has started. */
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>

#include "lbnode/health/probes/probe_ops.h"
#include "lbnode/health/probes/supervisor.h"
#include "lib/base/format.h"
#include "lib/config/secret.h"
#include "lib/daemon/handle.h"

struct command_probe {
	struct hf_probe probe;
	struct hf_supervisor supervisor;
	uv_poll_t poll;
	char program[HF_CAUSE_MAX];
	bool is_ended; /* the probe has completed or was cancelled, so no result is reported */
};

static struct hf_probe_progress read_command_output(const struct hf_probe *probe)
{
	/* Copy the output first, since the supervisor process may still be writing to it. */
	const struct hf_excerpt copy =
		((const struct command_probe *)probe)->supervisor.result->output;
	struct hf_probe_progress progress = { .is_accepted = false };

	hf_excerpt_format(&copy, progress.output);
	return progress;
}

static struct hf_cause describe_result(const struct command_probe *c)
{
	const struct hf_command_result *r = c->supervisor.result;
	const struct hf_probe_progress progress = read_command_output(&c->probe);
	const char *output = progress.output, *separator = output[0] ? ": " : "";

	if (r->error)
		return hf_cause_make(HF_CAUSE_UNABLE,
				     HF_FORMAT(" %s: %s", c->program, strerror(r->error)));
	if (WIFSIGNALED(r->status))
		return hf_cause_make(HF_CAUSE_OTHER,
				     HF_FORMAT("the command was ended by signal %d%s%s",
					       WTERMSIG(r->status), separator, output));
	return hf_cause_make(HF_CAUSE_EXIT,
			     HF_FORMAT(" %d%s%s", WEXITSTATUS(r->status), separator, output));
}

static void report_command_result(struct command_probe *c)
{
	const struct hf_command_result *r = c->supervisor.result;
	const struct hf_cause cause = describe_result(c);

	/* The supervisor was killed. A NULL cause means that the probe is lost, and does not count
	 * against the backend. */
	if (!r->error && !r->has_ended)
		hf_probe_complete(&c->probe, false, NULL);
	else
		hf_probe_complete(&c->probe, !r->error && r->status == 0, &cause);
}

static void on_supervisor_ended(uv_poll_t *poll, int status, int events)
{
	struct command_probe *c = poll->data;

	(void)status;
	(void)events;
	if (!c->is_ended)
		report_command_result(c);
	uv_close((uv_handle_t *)poll, hf_handle_free_data);
	hf_supervisor_reap(&c->supervisor);
}

static bool spawn_check_command(struct command_probe *c, const struct hf_probe_target *t)
{
	char pool[96], backend[96], address[64 + HF_ADDRESS_TEXT], port[32];
	char *environment[] = {
		pool, backend, address, port, (char[]){ "PATH=/usr/sbin:/usr/bin:/sbin:/bin" }, NULL
	};
	char *arguments[HF_CONFIG_ARGUMENTS_MAX + 1], text[HF_ADDRESS_TEXT];

	for (uint32_t i = 0; i < t->check->command_count; i++)
		arguments[i] = t->check->command[i];
	arguments[t->check->command_count] = NULL;
	snprintf(pool, sizeof(pool), "HOLDFAST_POOL=%s", t->pool);
	snprintf(backend, sizeof(backend), "HOLDFAST_BACKEND=%s", t->backend);
	snprintf(address, sizeof(address), "HOLDFAST_ADDRESS=%s",
		 hf_address_format(&t->address, text));
	snprintf(port, sizeof(port), "HOLDFAST_PORT=%u", t->port);
	snprintf(c->program, sizeof(c->program), "%s",
		 HF_WITHOUT_SECRET("check.command", t->check->command[0]));
	return hf_supervisor_start(&c->supervisor, arguments, environment);
}

static struct hf_probe *start_command(struct hf_prober *prober,
				      const struct hf_probe_target *target)
{
	struct command_probe *c = calloc(1, sizeof(*c));

	if (!c || !spawn_check_command(c, target)) {
		free(c);
		return NULL;
	}
	c->poll.data = c;
	uv_poll_init(prober->loop, &c->poll, c->supervisor.socket);
	uv_poll_start(&c->poll, UV_READABLE, on_supervisor_ended);
	return &c->probe;
}

/* Cancels the command if it still runs. on_supervisor_ended() frees the probe later. */
static void end_command(struct hf_probe *probe)
{
	struct command_probe *c = (struct command_probe *)probe;

	c->is_ended = true;
	hf_supervisor_cancel(&c->supervisor);
}

const struct hf_probe_ops hf_probe_command = { start_command, end_command, read_command_output };
