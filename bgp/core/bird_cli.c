// SPDX-License-Identifier: BSD-2-Clause
#include "bgp/core/bird_cli.h"

#include <stdio.h>

#include "lib/base/log.h"

#define RECONNECT_INTERVAL HF_MS(200)  /* between attempts to connect */
#define REPLY_TIMEOUT	   HF_MS(2000) /* time for BIRD to answer most commands */

void hf_bird_cli_set_error(struct hf_bird_cli *t, enum hf_bird_error error, const char *reason)
{
	t->error = error;
	snprintf(t->reason, sizeof(t->reason), "%s", reason);
	t->output->report(t->context);
}

static void set_cli_state(struct hf_bird_cli *t, enum hf_bird_cli_state state, int64_t deadline_ms)
{
	static const char *const names[] = { "apart", "welcome", "idle", "asked" };

	if (state == HF_CLI_CLOSED || t->state == HF_CLI_CLOSED)
		hf_debug("talk with BIRD: %s -> %s", names[t->state], names[state]);
	t->state = state;
	t->deadline = HF_MS(deadline_ms);
}

void hf_bird_cli_send(struct hf_bird_cli *t, const char *command, struct hf_ms max_wait,
		      struct hf_ms now)
{
	t->busy_until = HF_MS(now.ms + max_wait.ms);
	set_cli_state(t, HF_CLI_BUSY, now.ms + REPLY_TIMEOUT.ms);
	t->output->send(t->context, command);
}

void hf_bird_cli_connected(struct hf_bird_cli *t, struct hf_ms now)
{
	t->counters.connections++;
	hf_reply_reader_init(&t->reader);
	set_cli_state(t, HF_CLI_WELCOME, now.ms + REPLY_TIMEOUT.ms);
}

static bool parse_welcome(struct hf_bird_cli *t)
{
	unsigned int major;

	return t->code == HF_REPLY_WELCOME && sscanf(t->detail, "BIRD %31s", t->version) == 1 &&
	       sscanf(t->version, "%u", &major) == 1 && major >= 2;
}

bool hf_bird_cli_parse_line(struct hf_bird_cli *t, const struct hf_reply_line *line)
{
	bool is_welcome = t->state == HF_CLI_WELCOME;
	bool is_expected = is_welcome || t->state == HF_CLI_BUSY;

	if (is_expected && !line->last)
		return true;
	t->code = line->code;
	snprintf(t->detail, sizeof(t->detail), "%s", line->text);
	if (!is_expected || (is_welcome && !parse_welcome(t)))
		return false;
	set_cli_state(t, HF_CLI_IDLE, HF_NEVER);
	return true;
}

bool hf_bird_cli_on_deadline(struct hf_bird_cli *t, struct hf_ms now)
{
	if (t->state == HF_CLI_CLOSED) {
		t->deadline = HF_MS(now.ms + RECONNECT_INTERVAL.ms);
		t->output->connect(t->context);
		return true;
	}
	if (t->state == HF_CLI_BUSY && now.ms < t->busy_until.ms) {
		hf_bird_cli_set_error(t, HF_BIRD_ERROR_TIMEOUT, "");
		t->deadline = t->busy_until;
		return true;
	}
	t->counters.timeouts++;
	return false;
}

void hf_bird_cli_close(struct hf_bird_cli *t, struct hf_ms now)
{
	if (t->state != HF_CLI_CLOSED)
		t->output->disconnect(t->context);
	set_cli_state(t, HF_CLI_CLOSED, now.ms + RECONNECT_INTERVAL.ms);
	t->version[0] = '\0';
	t->is_unconfirmed = false;
}
