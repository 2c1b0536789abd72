// SPDX-License-Identifier: BSD-2-Clause
/* Converts what an instance of VRRP tracks to a check. The limits are those of
 * lib/config/schema.c. */
#include <string.h>
#include <sys/param.h>

#include "lbctl/import/keywords.h"
#include "lbctl/import/vrrp.h"
#include "lbctl/memory.h"

#define INTERVAL_LEAST 100
#define INTERVAL_MOST  3600000
#define STREAK_MOST    100
#define COMMAND_MOST   4000

#define PLAIN_NAME "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-"

/* A vrrp_script or vrrp_track_process. */
struct tracked {
	const struct hf_statement *script;
	const char *process, *weight;
	uint32_t interval_ms, timeout_ms, fall, rise;
};

#define TRACKED(member) HF_FIELD(tracked, member)

static void take_script(struct hf_import *import, void *tracked, const struct hf_statement *s)
{
	(void)import;
	((struct tracked *)tracked)->script = s;
}

static const struct hf_keyword tracked_keywords[] = {
	{ HF_KEYWORD("script", TEXT), .take = take_script },
	{ HF_KEYWORD("process", TEXT), TRACKED(process) },
	{ HF_KEYWORD("interval", TIME), TRACKED(interval_ms), .least = 1 },
	{ HF_KEYWORD("timeout", TIME), TRACKED(timeout_ms) },
	{ HF_KEYWORD("fall", NUMBER), TRACKED(fall), .least = 1 },
	{ HF_KEYWORD("rise", NUMBER), TRACKED(rise), .least = 1 },
	{ HF_KEYWORD("weight", TEXT), TRACKED(weight) },
	{ HF_KEYWORD("init_fail delay fork_delay terminate_delay", ANY) },
	{ HF_KEYWORD("user", TEXT), .changed = "the check runs as root, with few capabilities" },
	{ HF_KEYWORD("quorum quorum_max param_match full_command", ANY),
	  .lost = "the check only looks for a process of this name; change its command" },
	{ 0 },
};

static bool is_plain_name(const char *text)
{
	return text[0] && text[0] != '-' && !text[strspn(text, PLAIN_NAME)];
}

/* Returns NAME of `killall -0 NAME`, or NULL. Checks may not signal other users' processes. */
static const char *find_signalled(const char *command)
{
	static const char killall[] = "killall -0 ";
	const char *at = strstr(command, killall);

	if (!at || at + strlen("killall") != command + strcspn(command, " ") ||
	    (at != command && at[-1] != '/'))
		return NULL;
	return is_plain_name(at + strlen(killall)) ? at + strlen(killall) : NULL;
}

/* The caller frees the result. NULL: it has neither a script nor a process. */
static char *write_tracked(struct hf_import *import, const struct tracked *t)
{
	const char *process = t->process;
	char *command = NULL, *search = NULL;

	for (uint32_t i = 1; t->script && i < t->script->word_count; i++)
		hf_append_text(&command, "%s%s", i > 1 ? " " : "", t->script->words[i]);
	if (command && (process = find_signalled(command)))
		HF_CHANGE(
			import, t->script->place,
			"%s: pgrep looks for it, since a check can't signal other users' processes",
			command);
	if (!process || !is_plain_name(process))
		return command;
	hf_append_text(&search, "/usr/bin/pgrep -x %.15s", process); /* as the kernel names it */
	free(command);
	return search;
}

static void add_command(struct hf_import *import, struct hf_vrrp_check *check, const char *command)
{
	HF_SCOPED char *both = NULL;

	if (check->command)
		hf_append_text(&both, "( %s ) && ( %s )", check->command, command);
	else
		hf_append_text(&both, "%s", command);
	check->command = hf_import_copy(import, both, strlen(both));
}

/* The slowest of the scripts sets the pace. They run in turn, so their time-outs add up. */
static void add_times(struct hf_vrrp_check *check, const struct tracked *t)
{
	const uint32_t interval = MIN(MAX(t->interval_ms, INTERVAL_LEAST), INTERVAL_MOST);
	const uint32_t timeout = t->timeout_ms ? MAX(t->timeout_ms, INTERVAL_LEAST) : interval;

	check->interval_ms = MAX(check->interval_ms, interval);
	check->timeout_ms = MIN(check->timeout_ms + MIN(timeout, INTERVAL_MOST), INTERVAL_MOST);
	check->fall = MAX(check->fall, MIN(t->fall, STREAK_MOST));
	check->rise = MAX(check->rise, MIN(t->rise, STREAK_MOST));
}

static bool has_word(const struct hf_statement *s, const char *word)
{
	for (uint32_t i = 1; s && i < s->word_count; i++)
		if (strcmp(s->words[i], word) == 0)
			return true;
	return false;
}

/* `use` is the line that names it: NAME [weight NUMBER [reverse]]. */
static void track_one(struct hf_import *import, const struct hf_statement *use,
		      const struct hf_statement *definition, struct hf_vrrp_check *check)
{
	struct tracked t = { .weight = "0", .interval_ms = 1000, .fall = 1, .rise = 1 };
	const struct hf_vrrp_script script = { use, definition, check->scripts };
	HF_SCOPED char *command = NULL;

	hf_import_walk(import, tracked_keywords, &t, definition);
	if (use->word_count > 2 && strcmp(use->words[1], "weight") == 0)
		t.weight = use->words[2];
	command = write_tracked(import, &t);
	if (!command || !command[0] || has_word(use, "reverse") ||
	    has_word(hf_import_find(definition, "weight", NULL), "reverse") ||
	    strlen(command) + (check->command ? strlen(check->command) : 0) > COMMAND_MOST) {
		HF_LOSE(import, use->place, "%s can't be translated; add it to the pool's check",
			use->words[0]);
		return;
	}
	if (check->command)
		HF_CHANGE(import, use->place,
			  "%s: one check runs all scripts in turn, with their longest interval, "
			  "and their highest `fall` and `rise`",
			  use->words[0]);
	add_command(import, check, command);
	add_times(check, &t);
	check->scripts =
		memcpy(hf_import_allocate(import, sizeof(script)), &script, sizeof(script));
	if (strtol(t.weight, NULL, 10) == 0)
		check->fails_closed = true;
	else
		HF_CHANGE(import, use->place,
			  "%s has weight %s: if it fails, the standby takes over, whatever the "
			  "priorities are",
			  use->words[0], t.weight);
}

void hf_import_track(struct hf_import *import, const struct hf_statement *root,
		     const struct hf_statement *block, struct hf_vrrp_check *check)
{
	const char *keyword =
		strcmp(block->words[0], "track_script") == 0 ? "vrrp_script" : "vrrp_track_process";

	for (const struct hf_statement *use = block->first; use; use = use->next) {
		const struct hf_statement *definition =
			hf_import_find(root, keyword, use->words[0]);

		if (definition)
			track_one(import, use, definition, check);
		else
			hf_import_skip(import, use, "nothing of this name is defined");
	}
}
