// SPDX-License-Identifier: BSD-2-Clause
#include "bgp/core/driver.h"

#include <stdlib.h>

#include "lib/base/lateness.h"

void hf_driver_init(struct hf_driver *d, const char *include, const struct hf_driver_output *output,
		    void *context)
{
	d->cli = (struct hf_bird_cli){ .output = output,
				       .context = context,
				       .error = HF_BIRD_ERROR_UNREACHABLE,
				       .reason = "not connected yet" };
	d->apply = (struct hf_apply){ .include = include,
				      .cli = &d->cli,
				      .bird_times = HF_BIRD_TIMES_UNKNOWN,
				      .queued_at = HF_MS(HF_NEVER),
				      .unconfirmed_at = HF_MS(HF_NEVER) };
	d->poll = (struct hf_bird_poll){ .cli = &d->cli,
					 .times = HF_BIRD_TIMES_UNKNOWN,
					 .seen_config_time = -1,
					 .own_config_time = -1,
					 .in_force_at = HF_MS(HF_NEVER) };
}

void hf_driver_free(struct hf_driver *driver)
{
	free(driver->apply.wanted);
	free(driver->apply.applying);
	free(driver->apply.in_force);
	hf_poll_free(&driver->poll);
}

bool hf_driver_is_settled(const struct hf_driver *d)
{
	return !d->apply.is_due && d->apply.in_force;
}

void hf_driver_disconnect(struct hf_driver *d, enum hf_bird_error error, const char *reason,
			  struct hf_ms now)
{
	hf_bird_cli_close(&d->cli, now);
	hf_apply_reset(&d->apply, now);
	hf_poll_abort(&d->poll);
	d->poll.is_known = false;
	hf_bird_cli_set_error(&d->cli, error, reason);
}

static bool is_text_due(const struct hf_driver *d, struct hf_ms now)
{
	return d->apply.is_due && now.ms >= d->apply.due_at.ms;
}

static void start_poll(struct hf_driver *d, struct hf_ms now)
{
	/* Rewrites the include file if someone has changed it. If that fails, polls BIRD anyway. */
	if (!hf_apply_is_file_intact(&d->apply)) {
		hf_apply_start(&d->apply, now);
		if (d->apply.step != HF_APPLY_IDLE)
			return;
	}
	hf_poll_start(&d->poll, now);
}

/* Starts a state machine, if one is due. Both machines and the CLI must be idle. */
static void start_due_work(struct hf_driver *d, struct hf_ms now)
{
	if (is_text_due(d, now))
		hf_apply_start(&d->apply, now);
	else if (now.ms >= d->poll.next_at.ms)
		start_poll(d, now);
}

static void advance_apply(struct hf_driver *d, struct hf_ms now)
{
	if (hf_apply_advance(&d->apply, now)) {
		hf_poll_expect(&d->poll, d->apply.in_force, d->apply.bird_times.configured, now);
		hf_bird_cli_set_error(&d->cli, HF_BIRD_ERROR_NONE, "");
		start_due_work(d, now);
	} else if (d->apply.step == HF_APPLY_IDLE && d->cli.is_unconfirmed) {
		d->poll.next_at = now;
	}
}

static void advance_poll(struct hf_driver *d, struct hf_ms now)
{
	if (!hf_poll_end_reply(&d->poll)) {
		hf_bird_cli_set_error(&d->cli, HF_BIRD_ERROR_NOT_INCLUDED, "");
		hf_apply_reschedule(&d->apply, d->apply.due_at);
	}
	if (is_text_due(d, now)) {
		hf_poll_abort(&d->poll);
		start_due_work(d, now);
	} else if (!hf_poll_send_next(&d->poll, now)) {
		if (d->poll.needs_apply)
			hf_apply_reschedule(&d->apply, now);
		/* Someone else's `configure` may have loaded the include file that we have written
		 * but not yet applied. */
		d->apply.is_in_doubt |=
			d->apply.is_due && d->poll.is_reconfigured && !d->cli.is_unconfirmed;
		d->cli.output->report(d->cli.context);
		start_due_work(d, now);
	}
}

struct reply_context {
	struct hf_driver *driver;
	struct hf_ms now;
};

static bool on_reply_line(void *context, const struct hf_reply_line *line)
{
	struct reply_context *t = context;
	struct hf_driver *d = t->driver;

	if (d->apply.step != HF_APPLY_IDLE)
		hf_apply_parse_line(&d->apply, line);
	else
		hf_poll_parse_line(&d->poll, line);
	if (!hf_bird_cli_parse_line(&d->cli, line)) {
		hf_driver_disconnect(d, HF_BIRD_ERROR_UNSUPPORTED, d->cli.detail, t->now);
		return false;
	}
	if (!line->last)
		return true;
	if (d->apply.step != HF_APPLY_IDLE)
		advance_apply(d, t->now);
	else if (d->poll.step != HF_POLL_IDLE)
		advance_poll(d, t->now);
	else /* this was BIRD's welcome banner */
		start_due_work(d, t->now);
	return d->cli.state != HF_CLI_CLOSED;
}

void hf_driver_connected(struct hf_driver *d, struct hf_ms now)
{
	hf_bird_cli_connected(&d->cli, now);
	d->poll.next_at = now;
}

void hf_driver_receive(struct hf_driver *d, const char *bytes, size_t count, struct hf_ms now)
{
	struct reply_context t = { d, now };

	if (hf_reply_read(&d->cli.reader, bytes, count, on_reply_line, &t) < 0)
		hf_driver_disconnect(d, HF_BIRD_ERROR_UNSUPPORTED,
				     "its answer does not follow BIRD's protocol", now);
}

void hf_driver_extend_deadlines(struct hf_driver *d, struct hf_ms due, struct hf_ms now)
{
	d->cli.deadline = hf_deadline_extend_if_late(d->cli.deadline, due, now);
	d->cli.busy_until = hf_deadline_extend_if_late(d->cli.busy_until, due, now);
	d->apply.verify_until = hf_deadline_extend_if_late(d->apply.verify_until, due, now);
}

struct hf_ms hf_driver_tick(struct hf_driver *d, struct hf_ms now)
{
	if (d->cli.state != HF_CLI_IDLE) {
		if (now.ms >= d->cli.deadline.ms && !hf_bird_cli_on_deadline(&d->cli, now))
			hf_driver_disconnect(d, HF_BIRD_ERROR_TIMEOUT, "", now);
	} else if (d->apply.step == HF_APPLY_IDLE) {
		start_due_work(d, now);
	} else if (now.ms >= d->apply.due_at.ms) { /* WAIT is over */
		advance_apply(d, now);
	}
	if (d->cli.state != HF_CLI_IDLE)
		return d->cli.deadline;
	if (d->apply.step != HF_APPLY_IDLE ||
	    (d->apply.is_due && d->apply.due_at.ms < d->poll.next_at.ms))
		return d->apply.due_at;
	return d->poll.next_at;
}
