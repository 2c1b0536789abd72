// SPDX-License-Identifier: BSD-2-Clause
/* Converts what an instance of VRRP tracks to a check. The limits are those of
 * lib/config/schema.c. */
#include "lbctl/import/vrrp_checks.h"

#include <string.h>
#include <sys/param.h>

#include "lbctl/import/keywords.h"
#include "lbctl/import/programs.h"
#include "lbctl/import/scripts.h"
#include "lbctl/import/shell.h"
#include "lbctl/memory.h"

#define INTERVAL_MIN   100
#define INTERVAL_MAX   3600000
#define STREAK_MAX     100
#define COMMAND_MAX    4000
#define SCRIPTS_MAX    64
#define WEIGHT_MAX     254
#define OWNER_PRIORITY 255
/* Several scripts are joined into one health check, which runs at the slowest one's pace. A script
 * whose effect is delayed by more than this is reported as lost. */
#define ADDED_DELAY_MAX_MS HF_VRRP_DELAY_MS

#define PLAIN_NAME "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-"

/* A vrrp_script or vrrp_track_process. */
struct tracked {
	const struct hf_statement *script;
	const char *process, *weight;
	struct hf_vrrp_script settings;
};

#define TRACKED(member) HF_FIELD(tracked, member)

static void store_script(struct hf_import *import, void *tracked, const struct hf_statement *s)
{
	(void)import;
	((struct tracked *)tracked)->script = s;
}

static const struct hf_keyword tracked_keywords[] = {
	{ HF_KEYWORD("script", TEXT), .parse = store_script },
	{ HF_KEYWORD("process", TEXT), TRACKED(process) },
	{ HF_KEYWORD("interval", TIME), TRACKED(settings.interval_ms), .min = 1 },
	{ HF_KEYWORD("timeout", TIME), TRACKED(settings.timeout_ms) },
	{ HF_KEYWORD("fall", NUMBER), TRACKED(settings.fall), .min = 1 },
	{ HF_KEYWORD("rise", NUMBER), TRACKED(settings.rise), .min = 1 },
	{ HF_KEYWORD("weight", TEXT), TRACKED(weight) },
	{ HF_KEYWORD("init_fail", ANY) },
	{ HF_KEYWORD("delay fork_delay terminate_delay", ANY),
	  .lost = "the check does not wait; use a vrrp_script with `pgrep`, `fall` and `rise`" },
	{ HF_KEYWORD("user", TEXT), .changed = "the check runs as root, with few capabilities" },
	{ HF_KEYWORD("quorum quorum_max param_match full_command", ANY),
	  .lost = "the check only looks for a process of this name; change its command" },
	{ 0 },
};

static bool is_plain_name(const char *text)
{
	return text[0] && text[0] != '-' && !text[strspn(text, PLAIN_NAME)];
}

/* Returns NAME if the command is `killall -0 NAME`, or else NULL. It will be replaced by pgrep,
 * because a health check can't signal other users' processes. */
static const char *find_signalled(const char *command)
{
	static const char killall[] = "killall -0 ";
	const char *at = strstr(command, killall);

	if (!at || at + strlen("killall") != command + strcspn(command, " ") ||
	    (at != command && at[-1] != '/'))
		return NULL;
	return is_plain_name(at + strlen(killall)) ? at + strlen(killall) : NULL;
}

/* Returns the statement's values with blanks between them. The caller frees the text. */
static char *join_values(const struct hf_statement *s)
{
	size_t size = 1;
	char *text, *end;

	for (uint32_t i = 1; i < s->word_count; i++)
		size += strlen(s->words[i]) + 1;
	end = text = hf_allocate(size, 1);
	for (uint32_t i = 1; i < s->word_count; i++)
		end = stpcpy(stpcpy(end, i > 1 ? " " : ""), s->words[i]);
	return text;
}

/* Returns the shell command that tests a vrrp_script or vrrp_track_process, which the caller frees.
 * Returns NULL if there is neither a script nor a usable process name. */
static char *write_tracked(struct hf_import *import, const struct tracked *t)
{
	const char *process = t->process;
	char *command = t->script ? join_values(t->script) : NULL, *search = NULL;

	if (command && (process = find_signalled(command)))
		HF_REPORT_CHANGED(
			import, t->script->place,
			"%s: pgrep looks for it, since a check can't signal other users' processes",
			command);
	if (!process || !is_plain_name(process))
		return command;
	/* The kernel truncates process names to 15 characters. */
	hf_append_text(&search, "/usr/bin/pgrep -x %.15s", process);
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

/* Merges a script's times into the joint health check: the longest interval, and the highest fall
 * and rise. The scripts run one after another, so their timeouts add up. */
static void add_times(struct hf_vrrp_check *check, const struct hf_vrrp_script *t)
{
	const uint32_t interval = MIN(MAX(t->interval_ms, INTERVAL_MIN), INTERVAL_MAX);
	const uint32_t timeout = t->timeout_ms ? MAX(t->timeout_ms, INTERVAL_MIN) : interval;

	check->interval_ms = MAX(check->interval_ms, interval);
	check->timeout_ms = MIN(check->timeout_ms + MIN(timeout, INTERVAL_MAX), INTERVAL_MAX);
	check->fall = MAX(check->fall, MIN(t->fall, STREAK_MAX));
	check->rise = MAX(check->rise, MIN(t->rise, STREAK_MAX));
}

/* Reports where a `script` line would behave differently as a health check. keepalived 2 runs only
 * the first quoted string, and without a shell; the check passes the whole line to a shell. */
static void review_script_line(struct hf_import *import, const struct hf_statement *s,
			       const char *command)
{
	uint32_t commands = 0;

	for (const struct hf_shell_step *step = hf_shell_read(import, command, NULL); step;
	     step = step->next)
		commands += step->kind == HF_SHELL_COMMAND;
	if (s->word_count > 2)
		HF_REPORT_LOST(
			import, s->place,
			"script: keepalived ignores the arguments, but the check passes them; put "
			"the whole command in one pair of quotes");
	else if (commands > 1)
		HF_REPORT_LOST(
			import, s->place,
			"script: keepalived 2 runs this line without a shell, but the check uses "
			"one; move the commands to a file");
	hf_script_review(import, s->place, (const char *[]){ "bash", "-c", command, NULL });
}

/* Whether a line of track_script has the supported form: NAME [weight NUMBER [noreverse]]. */
static bool is_plain_use(const struct hf_statement *use)
{
	return use->word_count == 1 ||
	       (strcmp(use->words[1], "weight") == 0 &&
		use->word_count == (hf_import_has_word(use, "noreverse") ? 4 : 3));
}

/* Appends a copy of the script to the check. Returns false if there would be too many scripts, or
 * their joint command would be too long. */
static bool append_script(struct hf_import *import, struct hf_vrrp_check *check,
			  const struct hf_vrrp_script *script)
{
	struct hf_vrrp_script **last = &check->scripts;
	size_t length = strlen(script->command), count = 0;

	for (; *last; last = &(*last)->next, count++)
		length += strlen((*last)->command) + strlen("(  ) && (  )");
	if (length > COMMAND_MAX || count == SCRIPTS_MAX)
		return false;
	*last = memcpy(hf_import_allocate(import, sizeof(*script)), script, sizeof(*script));
	return true;
}

/* Adds a vrrp_script or vrrp_track_process (`definition`) to the health check. `use` is the line
 * that refers to it, such as in track_script. */
static void track_one(struct hf_import *import, const struct hf_statement *use,
		      const struct hf_statement *definition, struct hf_vrrp_check *check)
{
	struct tracked t = {
		.weight = "0",
		.settings = { use, definition, .interval_ms = 1000, .fall = 1, .rise = 1 },
	};
	HF_SCOPED char *command = NULL;

	hf_import_parse_block(import, tracked_keywords, &t, definition);
	command = write_tracked(import, &t);
	t.settings.command = command ? hf_import_copy(import, command, strlen(command)) : "";
	t.settings.weight = strtol(use->word_count > 2 ? use->words[2] : t.weight, NULL, 10);
	if (!t.settings.command[0] || !is_plain_use(use) || t.settings.weight < -WEIGHT_MAX ||
	    t.settings.weight > WEIGHT_MAX ||
	    hf_import_has_word(hf_import_find(definition, "weight", NULL), "reverse") ||
	    !append_script(import, check, &t.settings))
		HF_REPORT_LOST(import, use->place,
			       "%s can't be translated; add it to the pool's check", use->words[0]);
	else if (t.script)
		review_script_line(import, t.script, t.settings.command);
}

/* Holdfast fails over when a weighted script fails. Returns a text that says how keepalived's
 * behaviour differs from that, or NULL if it does not. */
static const char *find_weight_difference(const struct hf_vrrp_group *g,
					  const struct hf_vrrp_script *script)
{
	if (g->check.fails_closed)
		return "it is left out, because in one check with the unweighted scripts it could "
		       "stop both servers";
	if (script->use->parent->parent != g->place.statement)
		return "keepalived ignores it in a member of a sync group, but Holdfast fails over";
	if (g->priority == OWNER_PRIORITY)
		return "keepalived ignores it at priority 255, but Holdfast fails over";
	if (g->is_nopreempt)
		return "with nopreempt its failure moves no VIP, but Holdfast fails over";
	if (g->check.scripts->next)
		return "keepalived adds the weights up, but one check can't tell which server is "
		       "better";
	return NULL;
}

static void report_weight(struct hf_import *import, const struct hf_vrrp_group *g,
			  const struct hf_vrrp_script *script)
{
	const char *difference = find_weight_difference(g, script), *name = script->use->words[0];

	if (difference)
		HF_REPORT_LOST(
			import, script->use->place,
			"%s has weight %ld: %s; remove the weight if a server needs it to pass",
			name, script->weight, difference);
	else
		HF_REPORT_CHANGED(import, script->use->place,
				  "%s has weight %ld: if it fails, the standby takes over, as with "
				  "priorities that differ by less than %ld",
				  name, script->weight, labs(script->weight));
}

static bool searches_command_lines(struct hf_import *import, const char *command)
{
	const struct hf_shell_step *step = hf_shell_read(import, command, NULL);

	return step && hf_import_is_choice("pgrep pkill", basename(step->words[0])) &&
	       (hf_has_option(step->words, "f") || strstr(command, "--full"));
}

static void report_joining(struct hf_import *import, const struct hf_vrrp_check *check,
			   const struct hf_vrrp_script *script)
{
	const int64_t joined = check->interval_ms, own = script->interval_ms;
	const int64_t later = MAX(joined * check->fall - own * MIN(script->fall, STREAK_MAX),
				  joined * check->rise - own * MIN(script->rise, STREAK_MAX));

	if (later > ADDED_DELAY_MAX_MS)
		HF_REPORT_LOST(
			import, script->use->place,
			"%s takes effect %.7g s later in one check with the other scripts; give "
			"all the same interval, fall and rise",
			script->use->words[0], (double)later / 1000);
	else if (searches_command_lines(import, script->command))
		HF_REPORT_LOST(
			import, script->use->place,
			"%s would find the shell that runs all scripts, and never fail; use `pgrep "
			"-x`",
			script->use->words[0]);
	else
		HF_REPORT_CHANGED(
			import, script->use->place,
			"%s: one check runs all scripts in turn, with their longest interval, "
			"and their highest `fall` and `rise`",
			script->use->words[0]);
}

static bool is_in_check(const struct hf_vrrp_check *check, const struct hf_vrrp_script *script)
{
	return !script->weight || !check->fails_closed;
}

/* Raises `fall` by VRRP's failover delay, for weighted scripts. Their failure only lowers the
 * priority, and keepalived's standby takes over only after that delay, so shorter failures move no
 * VIP. */
static void add_vrrp_delay(struct hf_vrrp_group *g)
{
	struct hf_vrrp_check *check = &g->check;

	if (!check->weight)
		return;
	check->added_fall =
		MIN(g->failover_delay_ms / check->interval_ms, STREAK_MAX - check->fall);
	check->fall += check->added_fall;
}

void hf_import_join_scripts(struct hf_import *import, struct hf_vrrp_group *g)
{
	struct hf_vrrp_check *check = &g->check;

	for (const struct hf_vrrp_script *s = check->scripts; s; s = s->next)
		check->fails_closed |= !s->weight;
	for (const struct hf_vrrp_script *s = check->scripts; s; s = s->next) {
		if (!is_in_check(check, s))
			continue;
		add_command(import, check, s->command);
		add_times(check, s);
		check->weight += labs(s->weight);
	}
	for (const struct hf_vrrp_script *s = check->scripts; s; s = s->next) {
		if (s->weight)
			report_weight(import, g, s);
		if (is_in_check(check, s) && strcmp(s->command, check->command) != 0)
			report_joining(import, check, s);
	}
	add_vrrp_delay(g);
}

void hf_import_add_tracked(struct hf_import *import, const struct hf_statement *root,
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
