// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/config/catch_up.h"

#include <inttypes.h>
#include <signal.h>
#include <stdlib.h>

#include "lib/base/format.h"
#include "lib/base/log.h"

static void free_process(uv_handle_t *process)
{
	free(process);
}

static void forget_lbctl(struct hf_catch_up *c)
{
	uv_close((uv_handle_t *)c->lbctl, free_process);
	c->lbctl = NULL;
}

void hf_catch_up_stop(struct hf_catch_up *c)
{
	if (!c->lbctl)
		return;
	uv_process_kill(c->lbctl, SIGTERM);
	forget_lbctl(c);
}

/* It has logged its errors, and the configuration in force shows whether it has succeeded. */
static void on_lbctl_ended(uv_process_t *process, int64_t status, int signal)
{
	(void)status;
	(void)signal;
	forget_lbctl(process->data);
}

/* It gets no more of the environment, so that it can't speak to systemd in this process's name. */
void hf_catch_up_run(struct hf_catch_up *c, uv_loop_t *loop, const char *instance,
		     struct hf_shared_digest digest, bool is_quiet)
{
	const char *name =
		HF_FORMAT("%016" PRIx64 "-%016" PRIx64, digest.unordered, digest.ordered);
	const char *arguments[] = { "lbctl", "--instance", instance, "catch-up", name, NULL };
	const char *environment[] = { HF_FORMAT("PATH=%s", getenv("PATH") ?: "/usr/sbin"), NULL };
	uv_stdio_container_t stdio[3] = { [2] = { .flags = is_quiet ? UV_IGNORE : UV_INHERIT_FD,
						  .data.fd = 2 } };
	const uv_process_options_t options = { .exit_cb = on_lbctl_ended,
					       .file = arguments[0],
					       .args = (char **)arguments,
					       .env = (char **)environment,
					       .stdio = stdio,
					       .stdio_count = 3 };
	int err;

	if (c->lbctl)
		return;
	c->lbctl = calloc(1, sizeof(*c->lbctl));
	if (!c->lbctl)
		return;
	c->lbctl->data = c;
	c->digest = digest;
	err = uv_spawn(loop, c->lbctl, &options);
	if (!err)
		return;
	hf_error("can't run lbctl: %s", uv_strerror(err));
	forget_lbctl(c);
}
