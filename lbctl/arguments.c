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

/* The leading dash makes getopt_long() return positional arguments in order, as KEY_POSITIONAL. */
#define COMMON_SHORT_OPTIONS "-?hi:V"
#define KEY_POSITIONAL	     1

enum { KEY_PID = 0x80, KEY_FIRST_SETTING = 0x100 };

/* The options that every command accepts. All other options are in the table hf_settings. */
static const struct option common_options[] = {
	{ "instance", required_argument, NULL, 'i' }, { "pid", required_argument, NULL, KEY_PID },
	{ "help", no_argument, NULL, 'h' },	      { "usage", no_argument, NULL, 'h' },
	{ "version", no_argument, NULL, 'V' },
};
#define COMMON_OPTION_COUNT (sizeof(common_options) / sizeof(common_options[0]))

struct parser {
	struct hf_arguments *arguments;
	struct option options[COMMON_OPTION_COUNT + HF_SETTING_COUNT + 1];
	char **args; /* the command's name, and its arguments */
	int arg_count;
	bool is_given[HF_SETTING_COUNT];
	bool wants_help, wants_version;
	const char *pid;
	const char *bad_option; /* first argument that getopt_long() rejected; NULL: none */
	char error[HF_SETTING_ERROR_SIZE]; /* error for the first invalid value; "": none */
};

static int getopt_key(const struct hf_setting *s)
{
	return s->letter ? s->letter : KEY_FIRST_SETTING + (int)(s - hf_settings);
}

static void build_long_options(struct option *o)
{
	o = mempcpy(o, common_options, sizeof(common_options));
	HF_EACH_IN (s, hf_settings, HF_SETTING_COUNT)
		*o++ = (struct option){ s->name, s->argument ? required_argument : no_argument,
					NULL, getopt_key(s) };
}

static void build_short_options(char *letters)
{
	letters = stpcpy(letters, COMMON_SHORT_OPTIONS);
	HF_EACH_IN (s, hf_settings, HF_SETTING_COUNT)
		if (s->letter)
			letters += sprintf(letters, "%c%s", s->letter, s->argument ? ":" : "");
}

static void apply_setting(struct parser *p, int key, const char *value)
{
	HF_EACH_IN (s, hf_settings, HF_SETTING_COUNT) {
		if (getopt_key(s) != key || p->error[0])
			continue;
		p->is_given[s - hf_settings] = true;
		hf_setting_parse(&p->arguments->context, s, value, p->error);
	}
}

/* `arg` is the element of argv that contains the option. */
static void apply_option(struct parser *p, int key, const char *arg)
{
	switch (key) {
	case KEY_POSITIONAL:
		p->args[p->arg_count++] = optarg;
		break;
	case 'i':
		p->arguments->context.instance = optarg;
		p->pid = NULL;
		break;
	case KEY_PID:
		p->pid = optarg;
		break;
	case 'h':
		p->wants_help = true;
		break;
	case 'V':
		p->wants_version = true;
		break;
	case '?':
		if (strcmp(arg, "-?") == 0)
			p->wants_help = true;
		else if (!p->bad_option)
			p->bad_option = arg;
		break;
	default:
		apply_setting(p, key, optarg);
	}
}

/* Applies the options, and moves positional arguments to the front of argv, after argv[0]. */
static void parse_argv(struct parser *p, int argc, char **argv)
{
	char letters[sizeof(COMMON_SHORT_OPTIONS) + 2 * (size_t)HF_SETTING_COUNT];

	build_long_options(p->options);
	build_short_options(letters);
	p->args = argv + 1;
	argv[0] = "lbctl"; /* getopt prints this name in its error messages */
	while (optind < argc) {
		const char *arg = argv[optind];
		const int key = getopt_long(argc, argv, letters, p->options, NULL);

		if (key < 0) /* after "--" */
			break;
		apply_option(p, key, arg);
	}
	while (optind < argc)
		p->args[p->arg_count++] = argv[optind++];
	p->args[p->arg_count] = NULL;
}

static const char *suggest_option(const struct hf_command *command, const char *arg)
{
	char name[64];
	struct hf_spelling spelling = { .word = name };

	arg += strspn(arg, "-");
	snprintf(name, sizeof(name), "%.*s", (int)strcspn(arg, "="), arg);
	for (const struct hf_option *o = command->options; o && o->name; o++)
		hf_spelling_consider(&spelling, o->name);
	HF_EACH_IN (o, common_options, COMMON_OPTION_COUNT)
		hf_spelling_consider(&spelling, o->name);
	return spelling.edits ? spelling.nearest : NULL;
}

/* Prints only a hint: getopt_long() has already printed the error. */
static void print_option_hint(const struct hf_command *command, const char *arg)
{
	const char *suggestion = suggest_option(command, arg);

	if (suggestion)
		hf_notice("perhaps you mean --%s", suggestion);
	else
		hf_notice("`lbctl %s --help` lists its options", command->name);
}

static bool has_valid_options(const struct parser *p, const struct hf_command *command)
{
	if (p->bad_option) {
		print_option_hint(command, p->bad_option);
		return false;
	}
	if (p->error[0]) {
		hf_error("--%s", p->error);
		return false;
	}
	HF_EACH_IN (s, hf_settings, HF_SETTING_COUNT) {
		if (!p->is_given[s - hf_settings] || hf_command_option(command, s->name))
			continue;
		hf_error("%s takes no --%s%s; `lbctl %s --help` lists its options", command->name,
			 s->name, s->letter ? HF_FORMAT(" (-%c)", s->letter) : "", command->name);
		return false;
	}
	return true;
}

/* Sets the positional arguments, and checks their number. An optional keyword, as in `disable
 * backend web1`, is skipped only if there is one argument too many, since a backend may be called
 * "backend". */
static bool set_command_args(const struct parser *p, const struct hf_command *command)
{
	struct hf_context *c = &p->arguments->context;

	c->args = p->args + 1;
	c->arg_count = p->arg_count - 1;
	if (command->optional_keyword && c->arg_count > command->max_args &&
	    strcmp(c->args[0], command->optional_keyword) == 0) {
		c->args++;
		c->arg_count--;
	}
	if (c->arg_count >= command->min_args && c->arg_count <= command->max_args)
		return true;
	if (command->synopsis)
		hf_error("usage: lbctl %s %s; see `lbctl %s --help`", command->name,
			 command->synopsis, command->name);
	else
		hf_error("%s takes no argument \"%.80s\"; see `lbctl %s --help`", command->name,
			 c->args[0], command->name);
	return false;
}

/* Returns 0, or the exit status on failure. */
static int choose_instance(const struct parser *p)
{
	struct hf_arguments *a = p->arguments;
	char error[HF_INSTANCE_ERROR_SIZE];

	if (p->pid && !hf_find_instance_by_pid((pid_t)strtol(p->pid, NULL, 10), a->instance)) {
		hf_error("--pid: the process id %.80s is not that of a running lbnode, syncd or "
			 "lbbgp",
			 p->pid);
		return HF_EXIT_FAILED;
	}
	a->context.instance = hf_instance_choose(p->pid ? a->instance : a->context.instance,
						 HF_DEFAULT_INSTANCE, error);
	if (a->context.instance)
		return 0;
	hf_error("%s", error);
	return HF_EXIT_USAGE;
}

static int handle_missing_command(const struct parser *p)
{
	if (p->bad_option) {
		hf_notice("see `lbctl --help`");
		return HF_EXIT_USAGE;
	}
	hf_help_show_overview(p->wants_help ? stdout : stderr);
	return p->wants_help ? HF_EXIT_OK : HF_EXIT_USAGE;
}

int hf_arguments_parse(struct hf_arguments *arguments, int argc, char **argv)
{
	struct parser p = { .arguments = arguments };
	const struct hf_command *command;
	int status;

	*arguments = (struct hf_arguments){
		.context = { .out = stdout, .reason = "", .timeout_s = DEFAULT_TIMEOUT_S },
	};
	parse_argv(&p, argc, argv);
	if (p.wants_version && !p.wants_help)
		return hf_command_version(&arguments->context);
	if (!p.arg_count)
		return handle_missing_command(&p);
	command = hf_command_require(p.args[0]);
	if (!command)
		return HF_EXIT_USAGE;
	if (p.wants_help) {
		hf_help_show_command(stdout, command);
		return HF_EXIT_OK;
	}
	if (!has_valid_options(&p, command) || !set_command_args(&p, command))
		return HF_EXIT_USAGE;
	status = choose_instance(&p);
	if (!status)
		arguments->command = command;
	return status;
}
