// SPDX-License-Identifier: BSD-2-Clause
#include "lbctl/arguments.h"

#include <getopt.h>
#include <stdlib.h>
#include <string.h>

#include "lbctl/each.h"
#include "lbctl/help.h"
#include "lib/base/format.h"
#include "lib/base/log.h"
#include "lib/base/spelling.h"
#include "lib/system/instance.h"

#define DEFAULT_TIMEOUT_S 300

/* With the dash, getopt_long() returns the other words, too, in their order, as KEY_WORD. */
#define OWN_LETTERS "-?hi:V"
#define KEY_WORD    1

enum { KEY_AS_DAEMON = 0x80, KEY_PID, KEY_FIRST_SETTING = 0x100 };

/* The options that are not in hf_settings. */
static const struct option own_options[] = {
	{ "instance", required_argument, NULL, 'i' },
	{ "pid", required_argument, NULL, KEY_PID },
	{ "help", no_argument, NULL, 'h' },
	{ "usage", no_argument, NULL, 'h' },
	{ "version", no_argument, NULL, 'V' },
	{ "as-daemon", no_argument, NULL, KEY_AS_DAEMON },
};
#define OWN_OPTIONS (sizeof(own_options) / sizeof(own_options[0]))

/* Releases have accepted these abbreviations, which later options have made ambiguous. */
#define ABBREVIATIONS 2

struct reading {
	struct hf_arguments *arguments;
	struct option options[OWN_OPTIONS + HF_SETTINGS + ABBREVIATIONS + 1];
	char **words; /* the command's name, and its arguments */
	int word_count;
	bool is_given[HF_SETTINGS];
	bool wants_help, wants_version;
	const char *pid;
	const char *bad_option;	  /* the first word that getopt_long() has refused; NULL: none */
	char why[HF_SETTING_WHY]; /* the first value that is invalid; "": none */
};

static int key_of(const struct hf_setting *s)
{
	return s->letter ? s->letter : KEY_FIRST_SETTING + (int)(s - hf_settings);
}

static void list_options(struct option *o)
{
	o = mempcpy(o, own_options, sizeof(own_options));
	HF_EACH_IN (s, hf_settings, HF_SETTINGS)
		*o++ = (struct option){ s->name, s->argument ? required_argument : no_argument,
					NULL, key_of(s) };
	*o++ = (struct option){ "a", no_argument, NULL, key_of(hf_setting_find("all")) };
	*o = (struct option){ "v", no_argument, NULL, 'V' };
}

static void list_letters(char *letters)
{
	letters = stpcpy(letters, OWN_LETTERS);
	HF_EACH_IN (s, hf_settings, HF_SETTINGS)
		if (s->letter)
			letters += sprintf(letters, "%c%s", s->letter, s->argument ? ":" : "");
}

static void take_setting(struct reading *r, int key, const char *value)
{
	HF_EACH_IN (s, hf_settings, HF_SETTINGS) {
		if (key_of(s) != key || r->why[0])
			continue;
		r->is_given[s - hf_settings] = true;
		hf_setting_take(&r->arguments->context, s, value, r->why);
	}
}

/* `word`: the one in which the option stands. */
static void take_option(struct reading *r, int key, const char *word)
{
	switch (key) {
	case KEY_WORD:
		r->words[r->word_count++] = optarg;
		break;
	case 'i':
		r->arguments->context.instance = optarg;
		r->pid = NULL;
		break;
	case KEY_PID:
		r->pid = optarg;
		break;
	case 'h':
		r->wants_help = true;
		break;
	case 'V':
		r->wants_version = true;
		break;
	case KEY_AS_DAEMON:
		r->arguments->context.as_daemon = true;
		break;
	case '?':
		if (strcmp(word, "-?") == 0)
			r->wants_help = true;
		else if (!r->bad_option)
			r->bad_option = word;
		break;
	default:
		take_setting(r, key, optarg);
	}
}

/* Moves the words that are no options to the front of argv, behind the program's name. */
static void read_words(struct reading *r, int argc, char **argv)
{
	char letters[sizeof(OWN_LETTERS) + 2 * (size_t)HF_SETTINGS];

	list_options(r->options);
	list_letters(letters);
	r->words = argv + 1;
	argv[0] = "lbctl"; /* for getopt's messages */
	while (optind < argc) {
		const char *word = argv[optind];
		const int key = getopt_long(argc, argv, letters, r->options, NULL);

		if (key < 0) /* after "--" */
			break;
		take_option(r, key, word);
	}
	while (optind < argc)
		r->words[r->word_count++] = argv[optind++];
	r->words[r->word_count] = NULL;
}

static const char *suggest_option(const struct hf_command *command, const char *word)
{
	char name[64];
	struct hf_spelling spelling = { .word = name };

	word += strspn(word, "-");
	snprintf(name, sizeof(name), "%.*s", (int)strcspn(word, "="), word);
	for (const struct hf_option *o = command->options; o && o->name; o++)
		hf_spelling_consider(&spelling, o->name);
	HF_EACH_IN (o, own_options, OWN_OPTIONS)
		hf_spelling_consider(&spelling, o->name);
	return spelling.edits ? spelling.nearest : NULL;
}

/* getopt_long() has said what is wrong with the option. */
static void help_with_option(const struct hf_command *command, const char *word)
{
	const char *suggestion = suggest_option(command, word);

	if (suggestion)
		hf_notice("perhaps you mean --%s", suggestion);
	else
		hf_notice("`lbctl %s --help` lists its options", command->name);
}

static bool has_valid_options(const struct reading *r, const struct hf_command *command)
{
	if (r->bad_option) {
		help_with_option(command, r->bad_option);
		return false;
	}
	if (r->why[0]) {
		hf_error("--%s", r->why);
		return false;
	}
	HF_EACH_IN (s, hf_settings, HF_SETTINGS) {
		if (!r->is_given[s - hf_settings] || hf_command_option(command, s->name))
			continue;
		hf_error("%s takes no --%s%s; `lbctl %s --help` lists its options", command->name,
			 s->name, s->letter ? HF_FORMAT(" (-%c)", s->letter) : "", command->name);
		return false;
	}
	return true;
}

/* A backend may be called "backend", so that word is skipped only if there is one too many. */
static bool take_words(const struct reading *r, const struct hf_command *command)
{
	struct hf_context *c = &r->arguments->context;

	c->words = r->words + 1;
	c->word_count = r->word_count - 1;
	if (command->kind && c->word_count > command->most &&
	    strcmp(c->words[0], command->kind) == 0) {
		c->words++;
		c->word_count--;
	}
	if (c->word_count >= command->least && c->word_count <= command->most)
		return true;
	if (command->words)
		hf_error("usage: lbctl %s %s; see `lbctl %s --help`", command->name, command->words,
			 command->name);
	else
		hf_error("%s takes no argument \"%.80s\"; see `lbctl %s --help`", command->name,
			 c->words[0], command->name);
	return false;
}

/* Returns the exit status if it fails, and else 0. */
static int choose_instance(const struct reading *r)
{
	struct hf_arguments *a = r->arguments;
	char why[HF_INSTANCE_ERROR_SIZE];

	if (r->pid && !hf_process_instance((pid_t)strtol(r->pid, NULL, 10), a->instance)) {
		hf_error("--pid: the process id %.80s is not that of a running lbnode, syncd or "
			 "lbbgp",
			 r->pid);
		return HF_EXIT_FAILED;
	}
	a->context.instance = hf_instance_choose(r->pid ? a->instance : a->context.instance,
						 HF_DEFAULT_INSTANCE, why);
	if (a->context.instance)
		return 0;
	hf_error("%s", why);
	return HF_EXIT_WRONG;
}

static int read_without_command(const struct reading *r)
{
	if (r->bad_option) {
		hf_notice("see `lbctl --help`");
		return HF_EXIT_WRONG;
	}
	hf_help_show_overview(r->wants_help ? stdout : stderr);
	return r->wants_help ? HF_EXIT_FINE : HF_EXIT_WRONG;
}

int hf_arguments_read(struct hf_arguments *arguments, int argc, char **argv)
{
	struct reading r = { .arguments = arguments };
	const struct hf_command *command;
	int status;

	*arguments = (struct hf_arguments){
		.context = { .out = stdout, .reason = "", .timeout_s = DEFAULT_TIMEOUT_S },
	};
	read_words(&r, argc, argv);
	if (r.wants_version && !r.wants_help)
		return hf_command_version(&arguments->context);
	if (!r.word_count)
		return read_without_command(&r);
	command = hf_command_require(r.words[0]);
	if (!command)
		return HF_EXIT_WRONG;
	if (r.wants_help) {
		hf_help_show_command(stdout, command);
		return HF_EXIT_FINE;
	}
	if (!has_valid_options(&r, command) || !take_words(&r, command))
		return HF_EXIT_WRONG;
	status = choose_instance(&r);
	if (!status)
		arguments->command = command;
	return status;
}
