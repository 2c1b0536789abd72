// SPDX-License-Identifier: BSD-2-Clause
#include "bgp/core/apply.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "bgp/core/include.h"
#include "lib/base/format.h"
#include "lib/base/log.h"

#define CONFIGURE_TIMEOUT HF_MS(10000) /* for BIRD to read all of its configuration */
#define VERIFY_TIMEOUT	  HF_MS(2000)
#define REPEAT_INTERVAL	  HF_MS(50)   /* between two queries during a reconfiguration */
#define RETRY_INTERVAL	  HF_MS(1000) /* between two attempts to load the include file */
/* How long another reconfiguration may delay ours before that is an error. */
#define QUEUED_TIMEOUT HF_MS(2000)
#define STOP_TIMEOUT   HF_MS(500) /* how long to wait for BIRD's protocols to finish stopping */

/* How long our `configure` waits after someone else's `configure timeout` was last seen
 * unconfirmed. That change may have cut the node off and withdrawn its VIPs. BIRD rolls it back,
 * but bird.conf may still have the mistake, which our `configure` would load again. The delay lets
 * the VIPs return, so that no `configure` is needed. With no VIPs to announce we can wait longer,
 * because the device's lost carrier has already withdrawn them. */
#define UNCONFIRMED_DELAY	  HF_MS(5000)
#define UNCONFIRMED_DELAY_NO_VIPS HF_MS(90000)

static void schedule(struct hf_apply *a, struct hf_ms at)
{
	a->is_due = a->wanted != NULL;
	a->due_at = at;
}

int hf_apply_set_wanted(struct hf_apply *a, const char *text, struct hf_ms now)
{
	char *copy;

	if (a->wanted && strcmp(a->wanted, text) == 0)
		return 0;
	copy = strdup(text);
	if (!copy)
		return -ENOMEM;
	free(a->wanted);
	a->wanted = copy;
	schedule(a, now);
	return 0;
}

void hf_apply_reschedule(struct hf_apply *a, struct hf_ms at)
{
	a->is_in_doubt = true;
	schedule(a, at);
}

bool hf_apply_is_file_intact(const struct hf_apply *a)
{
	const char *written = a->applying ? a->applying : a->in_force;

	return !written || a->cli->output->has_text(a->cli->context, written);
}

/* The debug log calls the steps IDLE, QUERY, TIME and VERIFY rest, ask, note and prove. */
static void set_apply_step(struct hf_apply *a, enum hf_apply_step step)
{
	static const char *const names[] = {
		"rest", "ask",	 "check", "list",    "configure", "restore",
		"note", "prove", "wait",  "confirm", "undo",
	};

	hf_debug("putting the include in force: %s -> %s", names[a->step], names[step]);
	a->step = step;
}

static void retry_later(struct hf_apply *a, enum hf_bird_error error, const char *reason,
			struct hf_ms now)
{
	set_apply_step(a, HF_APPLY_IDLE);
	/* After an error, load the file again even if its text is unchanged: only a successful load
	 * clears the error. */
	a->is_in_doubt |= error != HF_BIRD_ERROR_NONE;
	a->has_configured = false;
	schedule(a, HF_MS(now.ms + RETRY_INTERVAL.ms));
	hf_bird_cli_set_error(a->cli, error, reason);
}

/* Enters a step that has a fixed command, and sends that command. */
static void send_step_command(struct hf_apply *a, enum hf_apply_step step, struct hf_ms now)
{
	static const char *const commands[] = {
		[HF_APPLY_QUERY] = "configure status\n",
		[HF_APPLY_CHECK] = "configure check\n",
		[HF_APPLY_LIST] = "show protocols\n",
		/* The timeout must not be less than CONFIGURE_TIMEOUT, or a slow BIRD would never
		 * get a confirmation. */
		[HF_APPLY_CONFIGURE] = "configure timeout 10\n",
		[HF_APPLY_TIME] = "show status\n",
		[HF_APPLY_VERIFY] = "show protocols\n",
		[HF_APPLY_CONFIRM] = "configure confirm\n",
		[HF_APPLY_UNDO] = "configure undo\n",
	};
	/* These two commands are slow, because BIRD parses its whole configuration for them. */
	bool is_slow = step == HF_APPLY_CHECK || step == HF_APPLY_CONFIGURE;

	if (step == HF_APPLY_CHECK)
		a->cli->output->watch(a->cli->context);
	else if (step == HF_APPLY_LIST)
		a->protocols.count = 0;
	else if (step == HF_APPLY_CONFIGURE)
		a->has_configured = a->is_in_doubt = true;
	else if (step == HF_APPLY_VERIFY)
		hf_sessions_start_reply(&a->listed);
	a->protocols.is_stopping = false;
	set_apply_step(a, step);
	hf_bird_cli_send(a->cli, commands[step], is_slow ? CONFIGURE_TIMEOUT : HF_MS(0), now);
}

static void repeat_soon(struct hf_apply *a, struct hf_ms now)
{
	a->next = a->step;
	set_apply_step(a, HF_APPLY_WAIT);
	a->due_at.ms = now.ms + REPEAT_INTERVAL.ms;
}

/* Disables or enables the next protocol whose state our `configure` has reset. When none is left,
 * goes to the step `next`, which is IDLE if our configuration was undone. */
static void restore_protocols(struct hf_apply *a, enum hf_apply_step next, struct hf_ms now)
{
	const struct hf_saved_protocol *p = hf_protocols_next_due(&a->protocols);

	if (p) {
		a->next = next;
		set_apply_step(a, HF_APPLY_RESTORE);
		hf_bird_cli_send(
			a->cli,
			HF_FORMAT("%s '%s'\n", p->is_disabled ? "disable" : "enable", p->name),
			HF_MS(0), now);
	} else if (next == HF_APPLY_IDLE) {
		retry_later(a, HF_BIRD_ERROR_NOT_INCLUDED, "", now);
	} else {
		send_step_command(a, next, now);
	}
}

void hf_apply_start(struct hf_apply *a, struct hf_ms now)
{
	bool was_changed = !hf_apply_is_file_intact(a);
	int err;

	free(a->applying);
	a->applying = strdup(a->wanted);
	err = a->applying ? a->cli->output->write(a->cli->context, a->applying) : -ENOMEM;
	if (err) {
		free(a->applying);
		a->applying = NULL;
		retry_later(a, HF_BIRD_ERROR_FILE, strerror(-err), now);
		return;
	}
	a->cli->counters.restored += was_changed;
	a->is_in_doubt |= was_changed;
	if (!a->is_in_doubt && a->in_force && strcmp(a->in_force, a->wanted) == 0) {
		a->is_due = false;
		return;
	}
	a->cli->is_unconfirmed = false;
	/* If an earlier attempt was interrupted after its `configure`, the unconfirmed
	 * configuration is ours, so skip the query for one. */
	send_step_command(a, a->has_configured ? HF_APPLY_CHECK : HF_APPLY_QUERY, now);
}

void hf_apply_parse_line(struct hf_apply *a, const struct hf_reply_line *line)
{
	if (a->step == HF_APPLY_QUERY) {
		a->cli->is_unconfirmed |= line->code == HF_REPLY_UNCONFIRMED;
	} else if (line->code == HF_REPLY_READING) {
		sscanf(line->text, "Reading configuration from %255[^\n]", a->bird_conf);
	} else if (a->step == HF_APPLY_LIST) {
		hf_protocols_save(&a->protocols, line);
	} else if (a->step == HF_APPLY_TIME) {
		hf_bird_times_parse(&a->bird_times, line->text);
	} else if (a->step == HF_APPLY_VERIFY) {
		hf_sessions_parse_line(&a->listed, line);
		hf_protocols_compare(&a->protocols, line);
	}
}

static void on_query_reply(struct hf_apply *a, struct hf_ms now)
{
	const char *text = a->applying;
	struct hf_prefix vip;
	bool draining, has_vips = hf_include_next_route(&text, &vip, &draining);

	if (a->cli->is_unconfirmed)
		a->unconfirmed_at = now;
	if (a->unconfirmed_at.ms != HF_NEVER &&
	    now.ms - a->unconfirmed_at.ms <
		    (has_vips ? UNCONFIRMED_DELAY : UNCONFIRMED_DELAY_NO_VIPS).ms)
		retry_later(a, HF_BIRD_ERROR_NONE, "", now);
	else
		send_step_command(a, HF_APPLY_CHECK, now);
}

static void on_refusal(struct hf_apply *a, struct hf_ms now)
{
	const struct hf_bird_cli *t = a->cli;

	a->cli->counters.refused++;
	a->queued_at.ms = HF_NEVER;
	/* If the error is in our include file, write the previous text back, so that operators can
	 * still reconfigure BIRD. */
	if (a->in_force && strncmp(t->detail, a->include, strlen(a->include)) == 0) {
		t->output->write(t->context, a->in_force);
		free(a->applying);
		a->applying = NULL;
	}
	retry_later(a,
		    t->code == HF_REPLY_REFUSED ? HF_BIRD_ERROR_BAD_CONFIG : HF_BIRD_ERROR_DENIED,
		    t->detail, now);
}

static void on_check_reply(struct hf_apply *a, struct hf_ms now)
{
	if (a->cli->code != HF_REPLY_CHECKED) {
		on_refusal(a, now);
		return;
	}
	/* If `configure check` did not open our file, bird.conf no longer includes it, and loading
	 * bird.conf would withdraw all VIPs. */
	if (!a->cli->output->was_read(a->cli->context)) {
		retry_later(a, HF_BIRD_ERROR_NOT_INCLUDED, "", now);
		return;
	}
	a->stop_until.ms = now.ms + STOP_TIMEOUT.ms;
	send_step_command(a, a->has_configured ? HF_APPLY_CONFIGURE : HF_APPLY_LIST, now);
}

static void on_list_reply(struct hf_apply *a, struct hf_ms now)
{
	if (a->protocols.is_stopping && now.ms < a->stop_until.ms)
		repeat_soon(a, now);
	else
		send_step_command(a, HF_APPLY_CONFIGURE, now);
}

static void on_configure_reply(struct hf_apply *a, struct hf_ms now)
{
	if (a->cli->code == HF_REPLY_RECONFIGURED || a->cli->code == HF_REPLY_IN_PROGRESS) {
		a->queued_at.ms = HF_NEVER;
		a->bird_times = HF_BIRD_TIMES_UNKNOWN;
		hf_protocols_reset(&a->protocols);
		restore_protocols(a, HF_APPLY_TIME, now);
	} else if (a->cli->code == HF_REPLY_QUEUED) {
		/* BIRD is still busy with an earlier reconfiguration. */
		if (a->queued_at.ms == HF_NEVER)
			a->queued_at = now;
		else if (now.ms >= a->queued_at.ms + QUEUED_TIMEOUT.ms)
			hf_bird_cli_set_error(a->cli, HF_BIRD_ERROR_DENIED,
					      "an earlier reconfiguration does not end");
		set_apply_step(a, HF_APPLY_IDLE);
		hf_apply_reschedule(a, HF_MS(now.ms + REPEAT_INTERVAL.ms));
	} else {
		on_refusal(a, now);
	}
}

static void on_time_reply(struct hf_apply *a, struct hf_ms now)
{
	a->verify_until.ms = now.ms + VERIFY_TIMEOUT.ms;
	a->stop_until.ms = now.ms + STOP_TIMEOUT.ms;
	send_step_command(a, HF_APPLY_VERIFY, now);
}

static void on_verify_reply(struct hf_apply *a, struct hf_ms now)
{
	const bool has_ours = a->listed.has_static[HF_IPV4] && a->listed.has_static[HF_IPV6];

	if ((a->protocols.is_stopping && now.ms < a->stop_until.ms) ||
	    (!has_ours && !a->in_force && now.ms < a->verify_until.ms)) {
		repeat_soon(a, now);
	} else if (has_ours) {
		restore_protocols(a, HF_APPLY_CONFIRM, now);
	} else {
		a->cli->counters.undone++;
		send_step_command(a, HF_APPLY_UNDO, now);
	}
}

static bool on_confirm_reply(struct hf_apply *a, struct hf_ms now)
{
	/* "Nothing to do": our configuration was undone, or somebody has configured something
	 * else. */
	if (a->cli->code != HF_REPLY_CONFIRMED) {
		retry_later(a, HF_BIRD_ERROR_DENIED, a->cli->detail, now);
		return false;
	}
	set_apply_step(a, HF_APPLY_IDLE);
	free(a->in_force);
	a->in_force = a->applying;
	a->applying = NULL;
	a->is_due = strcmp(a->in_force, a->wanted) != 0;
	a->is_in_doubt = a->has_configured = a->cli->is_unconfirmed = false;
	a->unconfirmed_at.ms = HF_NEVER;
	a->cli->counters.configured++;
	return true;
}

bool hf_apply_advance(struct hf_apply *a, struct hf_ms now)
{
	switch (a->step) {
	case HF_APPLY_QUERY:
		on_query_reply(a, now);
		return false;
	case HF_APPLY_CHECK:
		on_check_reply(a, now);
		return false;
	case HF_APPLY_LIST:
		on_list_reply(a, now);
		return false;
	case HF_APPLY_CONFIGURE:
		on_configure_reply(a, now);
		return false;
	case HF_APPLY_RESTORE:
		restore_protocols(a, a->next, now);
		return false;
	case HF_APPLY_TIME:
		on_time_reply(a, now);
		return false;
	case HF_APPLY_VERIFY:
		on_verify_reply(a, now);
		return false;
	case HF_APPLY_WAIT:
		send_step_command(a, a->next, now);
		return false;
	case HF_APPLY_CONFIRM:
		return on_confirm_reply(a, now);
	case HF_APPLY_UNDO:
		hf_protocols_reset(&a->protocols);
		restore_protocols(a, HF_APPLY_IDLE, now);
		return false;
	case HF_APPLY_IDLE:
	default:
		return false;
	}
}

void hf_apply_reset(struct hf_apply *a, struct hf_ms now)
{
	if (a->step != HF_APPLY_IDLE)
		set_apply_step(a, HF_APPLY_IDLE);
	a->queued_at.ms = HF_NEVER;
	hf_apply_reschedule(a, now);
}
