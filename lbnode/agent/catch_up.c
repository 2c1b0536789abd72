// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/agent/catch_up.h"

#include <inttypes.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>

#include "lbnode/agent/reload.h"
#include "lbnode/health/health.h"
#include "lbnode/keep/state_file.h"
#include "lbnode/plan/applied.h"
#include "lib/format.h"
#include "lib/log.h"

#define REACHED	 "applied" /* the state file with hf_catch_up.reached */
#define TRIES	 5
#define AGAIN_MS 1000

void hf_catch_up_start(struct hf_catch_up *c)
{
	size_t length;
	char *text = hf_state_load(c->instance, REACHED, &length);

	c->reached = text ? strtoull(text, NULL, 10) : 0;
	free(text);
}

static void free_process(uv_handle_t *process)
{
	free(process);
}

static void forget_lbctl(struct hf_catch_up *c)
{
	uv_close((uv_handle_t *)c->lbctl, free_process);
	c->lbctl = NULL;
	c->again.ms = hf_now().ms + AGAIN_MS;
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
static void run_lbctl(struct hf_catch_up *c, uint64_t digest)
{
	const char *arguments[] = {
		"lbctl", "--instance", c->instance, "catch-up", HF_FORMAT("%016" PRIx64, digest),
		NULL
	};
	const char *environment[] = { HF_FORMAT("PATH=%s", getenv("PATH") ?: "/usr/sbin"), NULL };
	uv_stdio_container_t stdio[3] = { [2] = { .flags = UV_INHERIT_FD, .data.fd = 2 } };
	const uv_process_options_t options = { .exit_cb = on_lbctl_ended,
					       .file = arguments[0],
					       .args = (char **)arguments,
					       .env = (char **)environment,
					       .stdio = stdio,
					       .stdio_count = 3 };
	int err;

	c->lbctl = calloc(1, sizeof(*c->lbctl));
	if (!c->lbctl)
		return;
	c->lbctl->data = c;
	err = uv_spawn(c->loop, c->lbctl, &options);
	if (!err)
		return;
	hf_error("can't run lbctl: %s", uv_strerror(err));
	forget_lbctl(c);
}

static void note_reached(struct hf_catch_up *c, uint64_t version)
{
	const char *text = HF_FORMAT("%" PRIu64 "\n", version);

	c->reached = version;
	hf_state_save(c->instance, REACHED, text, strlen(text));
}

static void tell_rank(enum hf_applied_rank rank)
{
	if (rank == HF_APPLIED_BEHIND)
		hf_notice("this node has missed an `lbctl apply`, and catches up");
	else if (rank == HF_APPLIED_EDITED)
		hf_warning("this node has missed an `lbctl apply`, but keeps its file, "
			   "which was edited by hand; see `lbctl diff`");
}

void hf_catch_up_turn(struct hf_catch_up *c)
{
	struct hf_applied_order order;
	enum hf_applied_rank rank;

	hf_applied_read(hf_health_board(c->health), &order);
	if (order.version <= c->reached)
		return;
	rank = hf_applied_rank(&order, hf_reload_shared_digest(c->reload));
	if (order.version != c->seen) {
		c->seen = order.version;
		c->tries = 0;
		tell_rank(rank);
	}
	if (rank == HF_APPLIED_IN_FORCE)
		note_reached(c, order.version);
	c->is_behind = rank == HF_APPLIED_BEHIND && c->tries <= TRIES;
	if (!c->is_behind || c->lbctl || hf_now().ms < c->again.ms)
		return;
	if (c->tries++ < TRIES)
		run_lbctl(c, order.digest[0]);
	else
		hf_warning("this node can't catch up, and keeps its file; see `lbctl diff`");
}

void hf_catch_up_announce(struct hf_catch_up *c, uint64_t former)
{
	struct hf_applied_order order;

	hf_applied_read(hf_health_board(c->health), &order);
	hf_health_post(c->health,
		       hf_applied_add(&order, former, hf_reload_shared_digest(c->reload)),
		       hf_now());
}
