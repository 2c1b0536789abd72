// SPDX-License-Identifier: BSD-2-Clause
#include "bgp/core/driver.h"

#include <stdlib.h>

#include "lib/base/lateness.h"

void hf_driver_init(struct hf_driver *d, const char *include, const struct hf_driver_output *output,
		    void *context)
{
	d->cli = (struct hf_talk){ .output = output,
				   .context = context,
				   .trouble = HF_TROUBLE_APART,
				   .why = "not connected yet" };
	d->apply = (struct hf_apply){ .include = include,
				      .cli = &d->cli,
				      .bird_times = HF_BIRD_TIMES_UNKNOWN,
				      .queued_at = HF_MS(HF_NEVER),
				      .unconfirmed_at = HF_MS(HF_NEVER) };
	d->poll = (struct hf_look){ .talk = &d->cli,
				    .times = HF_BIRD_TIMES_UNKNOWN,
				    .seen_at = -1,
				    .own_at = -1,
				    .in_force_at = HF_MS(HF_NEVER) };
}

void hf_driver_free(struct hf_driver *driver)
{
	free(driver->apply.wanted);
	free(driver->apply.applying);
	free(driver->apply.in_force);
	hf_look_free(&driver->poll);
}

bool hf_driver_is_settled(const struct hf_driver *d)
{
	return !d->apply.is_due && d->apply.in_force;
}

void hf_driver_disconnect(struct hf_driver *d, enum hf_trouble error, const char *reason,
			  struct hf_ms now)
{
	hf_talk_part(&d->cli, now);
	hf_apply_reset(&d->apply, now);
	hf_look_break_off(&d->poll);
	d->poll.is_known = false;
	hf_talk_set_trouble(&d->cli, error, reason);
}

static bool is_text_due(const struct hf_driver *d, struct hf_ms now)
{
	return d->apply.is_due && now.ms >= d->apply.due_at.ms;
}

static void start_poll(struct hf_driver *d, struct hf_ms now)
{
	/* If the file can't be written, the look goes on: BIRD's state must be known. */
	if (!hf_apply_is_file_intact(&d->apply)) {
		hf_apply_start(&d->apply, now);
		if (d->apply.step != HF_APPLY_IDLE)
			return;
	}
	hf_look_begin(&d->poll, now);
}

/* Starts a machine, if one is due. Both are at rest, and the talk is idle. */
static void start_due_work(struct hf_driver *d, struct hf_ms now)
{
	if (is_text_due(d, now))
		hf_apply_start(&d->apply, now);
	else if (now.ms >= d->poll.at.ms)
		start_poll(d, now);
}

static void advance_apply(struct hf_driver *d, struct hf_ms now)
{
	if (hf_apply_advance(&d->apply, now)) {
		hf_look_expect(&d->poll, d->apply.in_force, d->apply.bird_times.configured, now);
		hf_talk_set_trouble(&d->cli, HF_TROUBLE_NONE, "");
		start_due_work(d, now);
	} else if (d->apply.step == HF_APPLY_IDLE && d->cli.trial) {
		d->poll.at = now;
	}
}

static void advance_poll(struct hf_driver *d, struct hf_ms now)
{
	if (!hf_look_end(&d->poll)) {
		hf_talk_set_trouble(&d->cli, HF_TROUBLE_NOT_INCLUDED, "");
		hf_apply_reschedule(&d->apply, d->apply.due_at);
	}
	if (is_text_due(d, now)) {
		hf_look_break_off(&d->poll);
		start_due_work(d, now);
	} else if (!hf_look_ask(&d->poll, now)) {
		if (d->poll.is_wrong)
			hf_apply_reschedule(&d->apply, now);
		/* Somebody else's `configure` may have loaded a text that is waiting. */
		d->apply.is_in_doubt |= d->apply.is_due && d->poll.is_suspect && !d->cli.trial;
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
		hf_look_take(&d->poll, line);
	if (!hf_talk_take(&d->cli, line)) {
		hf_driver_disconnect(d, HF_TROUBLE_STRANGE, d->cli.detail, t->now);
		return false;
	}
	if (!line->last)
		return true;
	if (d->apply.step != HF_APPLY_IDLE)
		advance_apply(d, t->now);
	else if (d->poll.step != HF_LOOK_REST)
		advance_poll(d, t->now);
	else /* this was BIRD's greeting */
		start_due_work(d, t->now);
	return d->cli.state != HF_TALK_APART;
}

void hf_driver_connected(struct hf_driver *d, struct hf_ms now)
{
	hf_talk_connected(&d->cli, now);
	d->poll.at = now;
}

void hf_driver_receive(struct hf_driver *d, const char *bytes, size_t count, struct hf_ms now)
{
	struct reply_context t = { d, now };

	if (hf_reply_read(&d->cli.reader, bytes, count, on_reply_line, &t) < 0)
		hf_driver_disconnect(d, HF_TROUBLE_STRANGE,
				     "its answer does not follow BIRD's protocol", now);
}

void hf_driver_extend_deadlines(struct hf_driver *d, struct hf_ms due, struct hf_ms now)
{
	d->cli.deadline = hf_deadline_extend_if_late(d->cli.deadline, due, now);
	d->cli.patience = hf_deadline_extend_if_late(d->cli.patience, due, now);
	d->apply.verify_until = hf_deadline_extend_if_late(d->apply.verify_until, due, now);
}

struct hf_ms hf_driver_tick(struct hf_driver *d, struct hf_ms now)
{
	if (d->cli.state != HF_TALK_IDLE) {
		if (now.ms >= d->cli.deadline.ms && !hf_talk_wait_on(&d->cli, now))
			hf_driver_disconnect(d, HF_TROUBLE_SILENT, "", now);
	} else if (d->apply.step == HF_APPLY_IDLE) {
		start_due_work(d, now);
	} else if (now.ms >= d->apply.due_at.ms) { /* WAIT is over */
		advance_apply(d, now);
	}
	if (d->cli.state != HF_TALK_IDLE)
		return d->cli.deadline;
	if (d->apply.step != HF_APPLY_IDLE ||
	    (d->apply.is_due && d->apply.due_at.ms < d->poll.at.ms))
		return d->apply.due_at;
	return d->poll.at;
}
