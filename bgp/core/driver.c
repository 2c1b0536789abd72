// SPDX-License-Identifier: BSD-2-Clause
#include "bgp/core/driver.h"

#include <stdlib.h>

#include "lib/base/lateness.h"

void hf_driver_init(struct hf_driver *d, const char *include, const struct hf_driver_output *output,
		    void *context)
{
	d->talk = (struct hf_talk){ .output = output,
				    .context = context,
				    .trouble = HF_TROUBLE_APART,
				    .why = "not connected yet" };
	d->apply = (struct hf_apply){ .include = include,
				      .talk = &d->talk,
				      .noted = HF_BIRD_TIMES_UNKNOWN,
				      .queued_at = HF_MS(HF_NEVER),
				      .trial_at = HF_MS(HF_NEVER) };
	d->look = (struct hf_look){ .talk = &d->talk,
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
	hf_look_free(&driver->look);
}

bool hf_driver_is_settled(const struct hf_driver *d)
{
	return !d->apply.is_due && d->apply.in_force;
}

void hf_driver_part(struct hf_driver *d, enum hf_trouble trouble, const char *why, struct hf_ms now)
{
	hf_talk_part(&d->talk, now);
	hf_apply_reset(&d->apply, now);
	hf_look_break_off(&d->look);
	d->look.is_known = false;
	hf_talk_set_trouble(&d->talk, trouble, why);
}

static bool is_text_due(const struct hf_driver *d, struct hf_ms now)
{
	return d->apply.is_due && now.ms >= d->apply.at.ms;
}

static void look(struct hf_driver *d, struct hf_ms now)
{
	/* If the file can't be written, the look goes on: BIRD's state must be known. */
	if (!hf_apply_is_file_whole(&d->apply)) {
		hf_apply_begin(&d->apply, now);
		if (d->apply.step != HF_APPLY_REST)
			return;
	}
	hf_look_begin(&d->look, now);
}

/* Starts a machine, if one is due. Both are at rest, and the talk is idle. */
static void begin(struct hf_driver *d, struct hf_ms now)
{
	if (is_text_due(d, now))
		hf_apply_begin(&d->apply, now);
	else if (now.ms >= d->look.at.ms)
		look(d, now);
}

static void go_on_applying(struct hf_driver *d, struct hf_ms now)
{
	if (hf_apply_go_on(&d->apply, now)) {
		hf_look_expect(&d->look, d->apply.in_force, d->apply.noted.configured, now);
		hf_talk_set_trouble(&d->talk, HF_TROUBLE_NONE, "");
		begin(d, now);
	} else if (d->apply.step == HF_APPLY_REST && d->talk.trial) {
		d->look.at = now;
	}
}

static void go_on_looking(struct hf_driver *d, struct hf_ms now)
{
	if (!hf_look_end(&d->look)) {
		hf_talk_set_trouble(&d->talk, HF_TROUBLE_NOT_INCLUDED, "");
		hf_apply_again(&d->apply, d->apply.at);
	}
	if (is_text_due(d, now)) {
		hf_look_break_off(&d->look);
		begin(d, now);
	} else if (!hf_look_ask(&d->look, now)) {
		if (d->look.is_wrong)
			hf_apply_again(&d->apply, now);
		/* Somebody else's `configure` may have loaded a text that is waiting. */
		d->apply.is_in_doubt |= d->apply.is_due && d->look.is_suspect && !d->talk.trial;
		d->talk.output->report(d->talk.context);
		begin(d, now);
	}
}

struct taking {
	struct hf_driver *driver;
	struct hf_ms now;
};

static bool on_reply_line(void *context, const struct hf_reply_line *line)
{
	struct taking *t = context;
	struct hf_driver *d = t->driver;

	if (d->apply.step != HF_APPLY_REST)
		hf_apply_take(&d->apply, line);
	else
		hf_look_take(&d->look, line);
	if (!hf_talk_take(&d->talk, line)) {
		hf_driver_part(d, HF_TROUBLE_STRANGE, d->talk.detail, t->now);
		return false;
	}
	if (!line->last)
		return true;
	if (d->apply.step != HF_APPLY_REST)
		go_on_applying(d, t->now);
	else if (d->look.step != HF_LOOK_REST)
		go_on_looking(d, t->now);
	else /* this was BIRD's greeting */
		begin(d, t->now);
	return d->talk.state != HF_TALK_APART;
}

void hf_driver_connected(struct hf_driver *d, struct hf_ms now)
{
	hf_talk_connected(&d->talk, now);
	d->look.at = now;
}

void hf_driver_bytes(struct hf_driver *d, const char *bytes, size_t count, struct hf_ms now)
{
	struct taking t = { d, now };

	if (hf_reply_read(&d->talk.reader, bytes, count, on_reply_line, &t) < 0)
		hf_driver_part(d, HF_TROUBLE_STRANGE, "its answer does not follow BIRD's protocol",
			       now);
}

void hf_driver_excuse(struct hf_driver *d, struct hf_ms due, struct hf_ms now)
{
	d->talk.deadline = hf_deadline_extend_if_late(d->talk.deadline, due, now);
	d->talk.patience = hf_deadline_extend_if_late(d->talk.patience, due, now);
	d->apply.prove_until = hf_deadline_extend_if_late(d->apply.prove_until, due, now);
}

struct hf_ms hf_driver_turn(struct hf_driver *d, struct hf_ms now)
{
	if (d->talk.state != HF_TALK_IDLE) {
		if (now.ms >= d->talk.deadline.ms && !hf_talk_wait_on(&d->talk, now))
			hf_driver_part(d, HF_TROUBLE_SILENT, "", now);
	} else if (d->apply.step == HF_APPLY_REST) {
		begin(d, now);
	} else if (now.ms >= d->apply.at.ms) { /* WAIT is over */
		go_on_applying(d, now);
	}
	if (d->talk.state != HF_TALK_IDLE)
		return d->talk.deadline;
	if (d->apply.step != HF_APPLY_REST || (d->apply.is_due && d->apply.at.ms < d->look.at.ms))
		return d->apply.at;
	return d->look.at;
}
