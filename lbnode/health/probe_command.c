// SPDX-License-Identifier: BSD-2-Clause
/* An operator's program: the backend is good if it exits with 0. Its environment tells which
 * backend to check. When its time is up, it is killed together with all processes that it started.
 */
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>

#include "lbnode/health/probe_kind.h"
#include "lib/handle.h"

#define ARGUMENTS_MAX 64 /* lib/config/schema.c */

struct command {
	struct hf_probe probe;
	uv_process_t process;
	bool over; /* it has ended or was given up: no result is reported */
};

static void on_ended(uv_process_t *process, int64_t status, int signal)
{
	struct command *c = process->data;
	char cause[48];

	uv_close((uv_handle_t *)process, hf_handle_free_data);
	if (c->over)
		return;
	if (signal)
		snprintf(cause, sizeof(cause), "the command was ended by signal %d", signal);
	else
		snprintf(cause, sizeof(cause), "the command ended with %d", (int)status);
	c->over = true;
	hf_probe_answer(&c->probe, !signal && status == 0, cause);
}

static int spawn(struct hf_prober *prober, struct command *c, const struct hf_probe_target *t)
{
	char pool[96], backend[96], address[64 + HF_ADDRESS_TEXT], port[32];
	char *environment[] = {
		pool, backend, address, port, (char[]){ "PATH=/usr/sbin:/usr/bin:/sbin:/bin" }, NULL
	};
	char *arguments[ARGUMENTS_MAX + 1], text[HF_ADDRESS_TEXT];
	uv_process_options_t options = {
		.exit_cb = on_ended,
		.file = t->check->command[0],
		.args = arguments,
		.env = environment,
		.cwd = "/",
		/* A process group of its own can be killed as one. */
		.flags = UV_PROCESS_DETACHED,
	};

	for (uint32_t i = 0; i < t->check->command_count; i++)
		arguments[i] = t->check->command[i];
	arguments[t->check->command_count] = NULL;
	snprintf(pool, sizeof(pool), "HOLDFAST_POOL=%s", t->pool);
	snprintf(backend, sizeof(backend), "HOLDFAST_BACKEND=%s", t->backend);
	snprintf(address, sizeof(address), "HOLDFAST_ADDRESS=%s",
		 hf_address_format(&t->address, text));
	snprintf(port, sizeof(port), "HOLDFAST_PORT=%u", t->port);
	return uv_spawn(prober->loop, &c->process, &options);
}

static struct hf_probe *start_command(struct hf_prober *prober,
				      const struct hf_probe_target *target, int socket)
{
	struct command *c = calloc(1, sizeof(*c));

	(void)socket;
	if (!c)
		return NULL;
	c->process.data = c;
	if (spawn(prober, c, target) == 0)
		return &c->probe;
	/* libuv needs it closed even if it never ran. */
	uv_close((uv_handle_t *)&c->process, hf_handle_free_data);
	return NULL;
}

static void end_command(struct hf_probe *probe)
{
	struct command *c = (struct command *)probe;

	if (c->over)
		return;
	c->over = true;
	kill(-c->process.pid, SIGKILL);
}

const struct hf_probe_kind hf_probe_command = { start_command, end_command, 0, false };
