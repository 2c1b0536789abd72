// SPDX-License-Identifier: BSD-2-Clause
#include "bgp/core/apply.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "lib/format.h"
#include "lib/log.h"

#define BUSY	HF_MS(10000) /* for reading all of its configuration */
#define UNDO_S	10	     /* not less than BUSY, or a slow BIRD would never get a confirmation */
#define PROVE	HF_MS(2000)
#define AGAIN	HF_MS(50)   /* between two questions during a reconfiguration */
#define REFUSED HF_MS(1000) /* between two tries */
#define QUEUED	HF_MS(2000) /* for somebody else's reconfiguration */

int hf_apply_want(struct hf_apply *a, const char *text, struct hf_ms now)
{
	char *copy;

	if (a->wanted && strcmp(a->wanted, text) == 0)
		return 0;
	copy = strdup(text);
	if (!copy)
		return -ENOMEM;
	free(a->wanted);
	a->wanted = copy;
	hf_apply_again(a, now);
	return 0;
}

void hf_apply_again(struct hf_apply *a, struct hf_ms at)
{
	a->is_due = a->wanted != NULL;
	a->at = at;
}

bool hf_apply_is_file_whole(const struct hf_apply *a)
{
	const char *written = a->applying ? a->applying : a->in_force;

	return !written || a->talk->output->holds(a->talk->context, written);
}

static void enter_apply(struct hf_apply *a, enum hf_apply_step step)
{
	static const char *const names[] = {
		"rest", "ask", "check", "configure", "note", "prove", "wait", "confirm", "undo",
	};

	hf_debug("putting the include in force: %s -> %s", names[a->step], names[step]);
	a->step = step;
}

static void ask(struct hf_apply *a, enum hf_apply_step step, const char *command, struct hf_ms now)
{
	/* For both BIRD reads all of its configuration. */
	bool is_slow = step == HF_APPLY_CHECK || step == HF_APPLY_CONFIGURE;

	enter_apply(a, step);
	hf_talk_ask(a->talk, command, is_slow ? BUSY : HF_MS(0), now);
}

static void put_off(struct hf_apply *a, enum hf_trouble trouble, const char *why, struct hf_ms now)
{
	enter_apply(a, HF_APPLY_REST);
	hf_apply_again(a, HF_MS(now.ms + REFUSED.ms));
	hf_talk_set_trouble(a->talk, trouble, why);
}

static void check(struct hf_apply *a, struct hf_ms now)
{
	a->talk->output->watch(a->talk->context);
	ask(a, HF_APPLY_CHECK, "configure check\n", now);
}

/* Whether the text adds or removes VIPs. If not, it can wait while somebody tries a configuration.
 */
static bool is_urgent(const struct hf_apply *a)
{
	if (a->in_force)
		return strcmp(a->in_force, a->wanted) != 0;
	return !a->talk->output->holds(a->talk->context, a->wanted);
}

void hf_apply_begin(struct hf_apply *a, struct hf_ms now)
{
	bool urgent = is_urgent(a), was_changed = !hf_apply_is_file_whole(a);
	int err;

	free(a->applying);
	a->applying = strdup(a->wanted);
	err = a->applying ? a->talk->output->write(a->talk->context, a->applying) : -ENOMEM;
	if (err) {
		free(a->applying);
		a->applying = NULL;
		put_off(a, HF_TROUBLE_FILE, strerror(-err), now);
		return;
	}
	a->talk->counters.restored += was_changed;
	a->talk->trial = false;
	if (urgent)
		check(a, now);
	else
		ask(a, HF_APPLY_ASK, "configure status\n", now);
}

void hf_apply_take(struct hf_apply *a, const struct hf_reply_line *line)
{
	if (a->step == HF_APPLY_ASK)
		a->talk->trial |= line->code == HF_REPLY_UNCONFIRMED;
	else if (a->step == HF_APPLY_NOTE)
		hf_bird_times_take(&a->noted, line->text);
	else if (a->step == HF_APPLY_PROVE)
		hf_sessions_take(&a->proof, line);
}

static void end_refused(struct hf_apply *a, struct hf_ms now)
{
	const struct hf_talk *t = a->talk;

	a->talk->counters.refused++;
	a->queued_at.ms = HF_NEVER;
	/* If the fault is in our own text, restore the former one, so that others can configure
	 * BIRD. */
	if (a->in_force && strncmp(t->detail, a->include, strlen(a->include)) == 0) {
		t->output->write(t->context, a->in_force);
		free(a->applying);
		a->applying = NULL;
	}
	put_off(a, t->code == HF_REPLY_REFUSED ? HF_TROUBLE_REFUSED : HF_TROUBLE_DENIED, t->detail,
		now);
}

static void end_check(struct hf_apply *a, struct hf_ms now)
{
	if (a->talk->code != HF_REPLY_CHECKED) {
		end_refused(a, now);
		return;
	}
	/* An unfinished edit of BIRD's configuration, without the include, would withdraw
	 * everything. */
	if (!a->talk->output->was_read(a->talk->context)) {
		put_off(a, HF_TROUBLE_NOT_INCLUDED, "", now);
		return;
	}
	ask(a, HF_APPLY_CONFIGURE, HF_FORMAT("configure timeout %d\n", UNDO_S), now);
}

static void end_configure(struct hf_apply *a, struct hf_ms now)
{
	if (a->talk->code == HF_REPLY_RECONFIGURED || a->talk->code == HF_REPLY_IN_PROGRESS) {
		a->queued_at.ms = HF_NEVER;
		a->noted = HF_BIRD_TIMES_UNKNOWN;
		ask(a, HF_APPLY_NOTE, "show status\n", now);
	} else if (a->talk->code == HF_REPLY_QUEUED) {
		/* BIRD is still busy with an earlier reconfiguration. */
		if (a->queued_at.ms == HF_NEVER)
			a->queued_at = now;
		else if (now.ms >= a->queued_at.ms + QUEUED.ms)
			hf_talk_set_trouble(a->talk, HF_TROUBLE_DENIED,
					    "an earlier reconfiguration does not end");
		enter_apply(a, HF_APPLY_REST);
		hf_apply_again(a, HF_MS(now.ms + AGAIN.ms));
	} else {
		end_refused(a, now);
	}
}

static void prove(struct hf_apply *a, struct hf_ms now)
{
	hf_sessions_begin(&a->proof);
	ask(a, HF_APPLY_PROVE, "show protocols\n", now);
}

static void end_prove(struct hf_apply *a, struct hf_ms now)
{
	if (a->proof.ours[HF_IPV4] && a->proof.ours[HF_IPV6]) {
		ask(a, HF_APPLY_CONFIRM, "configure confirm\n", now);
	} else if (now.ms < a->prove_until.ms && !a->in_force) {
		enter_apply(a, HF_APPLY_WAIT);
		a->at.ms = now.ms + AGAIN.ms;
	} else {
		a->talk->counters.undone++;
		ask(a, HF_APPLY_UNDO, "configure undo\n", now);
	}
}

static bool end_confirm(struct hf_apply *a, struct hf_ms now)
{
	/* "Nothing to do": it has been taken back, or somebody has configured something else. */
	if (a->talk->code != HF_REPLY_CONFIRMED) {
		put_off(a, HF_TROUBLE_DENIED, a->talk->detail, now);
		return false;
	}
	enter_apply(a, HF_APPLY_REST);
	free(a->in_force);
	a->in_force = a->applying;
	a->applying = NULL;
	a->is_due = strcmp(a->in_force, a->wanted) != 0;
	a->talk->trial = false;
	a->talk->counters.configured++;
	return true;
}

bool hf_apply_go_on(struct hf_apply *a, struct hf_ms now)
{
	switch (a->step) {
	case HF_APPLY_ASK:
		if (a->talk->trial)
			put_off(a, HF_TROUBLE_NONE, "", now);
		else
			check(a, now);
		return false;
	case HF_APPLY_CHECK:
		end_check(a, now);
		return false;
	case HF_APPLY_CONFIGURE:
		end_configure(a, now);
		return false;
	case HF_APPLY_NOTE:
		a->prove_until.ms = now.ms + PROVE.ms;
		prove(a, now);
		return false;
	case HF_APPLY_PROVE:
		end_prove(a, now);
		return false;
	case HF_APPLY_WAIT:
		prove(a, now);
		return false;
	case HF_APPLY_CONFIRM:
		return end_confirm(a, now);
	case HF_APPLY_UNDO:
		put_off(a, HF_TROUBLE_NOT_INCLUDED, "", now);
		return false;
	case HF_APPLY_REST:
	default:
		return false;
	}
}

void hf_apply_reset(struct hf_apply *a, struct hf_ms now)
{
	if (a->step != HF_APPLY_REST)
		enter_apply(a, HF_APPLY_REST);
	a->queued_at.ms = HF_NEVER;
	hf_apply_again(a, now);
}
