// SPDX-License-Identifier: BSD-2-Clause
/* Runs `lbctl catch-up` as a child process. That command fetches from another node a configuration
 * that this node has missed, and applies it here. */
#include "lbnode/config/catch_up.h"

#include <inttypes.h>
#include <signal.h>
#include <unistd.h>

#include "lbnode/config/lbctl_process.h"
#include "lib/base/format.h"
#include "lib/base/log.h"

void hf_catch_up_stop(struct hf_catch_up *c)
{
	if (!c->lbctl)
		return;
	uv_process_kill(c->lbctl, SIGTERM);
	hf_lbctl_process_close(&c->lbctl);
}

/* The exit status is not needed: lbctl has logged its errors, and the active configuration shows
 * whether it has succeeded. */
static void on_lbctl_exit(uv_process_t *process, int64_t status, int signal)
{
	struct hf_catch_up *c = process->data;

	(void)status;
	(void)signal;
	hf_lbctl_process_close(&c->lbctl);
}

/* Starts lbctl, unless it is still running. `digest` identifies the configuration to fetch, by two
 * hashes of its values: one ignores the order of lists, and the other does not. */
void hf_catch_up_run(struct hf_catch_up *c, uv_loop_t *loop, const char *instance,
		     struct hf_shared_digest digest, bool is_quiet)
{
	const struct hf_lbctl_run run = {
		.instance = instance,
		.command = "catch-up",
		.argument =
			HF_FORMAT("%016" PRIx64 "-%016" PRIx64, digest.unordered, digest.ordered),
		.stdout_fd = -1,
		.stderr_fd = is_quiet ? -1 : STDERR_FILENO,
		.exit_cb = on_lbctl_exit,
		.data = c,
	};
	int err;

	if (c->lbctl)
		return;
	c->digest = digest;
	err = hf_lbctl_process_start(&c->lbctl, loop, &run);
	if (err)
		hf_error("can't run lbctl: %s", uv_strerror(err));
}
