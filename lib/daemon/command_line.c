// SPDX-License-Identifier: BSD-2-Clause
#include "lib/daemon/command_line.h"

#include <errno.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>

#include "lib/base/log.h"
#include "lib/daemon/preflight.h"
#include "lib/socket/last_error.h"
#include "lib/system/instance.h"
#include "lib/version.h"

#define DEFAULT_CONFIG "/etc/holdfast/holdfast.yaml"
#define OPTIONS_MAX    48
#define HELP_SIZE      200

enum { EXIT_USAGE = 2 };
enum { GROUP_RUN = 1, GROUP_INSTEAD };
/* An option without a letter has this argp key, plus its index in the program's table. */
enum { KEY_OWN = 0x100 };

struct command_line {
	const struct hf_daemon_program *program;
	void *settings;
	struct hf_daemon_options options;
	bool is_debug, is_check;
	/* The option whose action runs instead of the daemon; NULL: none. */
	const struct hf_program_option *action;
	struct argp_option table[OPTIONS_MAX];
	uint32_t count;
	char instance_help[HELP_SIZE], user_help[HELP_SIZE], debug_help[HELP_SIZE];
};

static void add_option(struct command_line *l, const struct argp_option *option)
{
	if (l->count < OPTIONS_MAX - 1) /* the last entry stays empty, and ends the table */
		l->table[l->count++] = *option;
}

static void add_common_options(struct command_line *l)
{
	const struct hf_daemon_program *p = l->program;
	const struct argp_option common[] = {
		{ "instance", 'i', "NAME", 0, l->instance_help, GROUP_RUN },
		{ "debug", 'd', NULL, 0, l->debug_help, GROUP_RUN },
	};
	const struct argp_option of_config[] = {
		{ "config", 'c', "FILE", 0, "Configuration (default: " DEFAULT_CONFIG ")",
		  GROUP_RUN },
		{ "check", 'C', "FILE", 0,
		  "Check FILE, print its settings, and exit with 0 if it is valid, or 2 if not",
		  GROUP_INSTEAD },
	};
	const struct argp_option user = { "user", 'u', "NAME", 0, l->user_help, GROUP_RUN };

	snprintf(l->instance_help, HELP_SIZE, "%s (default: $" HF_INSTANCE_VARIABLE ", or %s)",
		 p->instance_doc, p->instance);
	snprintf(l->debug_help, HELP_SIZE, "Also log %s", p->debug);
	snprintf(l->user_help, HELP_SIZE, "User to switch to when started as root (default: %s)",
		 p->user ? p->user : "");
	for (size_t i = 0; i < sizeof(common) / sizeof(common[0]); i++)
		add_option(l, &common[i]);
	for (size_t i = 0; p->check && i < sizeof(of_config) / sizeof(of_config[0]); i++)
		add_option(l, &of_config[i]);
	if (p->user)
		add_option(l, &user);
}

static void add_heading(struct command_line *l, int group, const char *text)
{
	for (uint32_t i = 0; i < l->count; i++) {
		if (l->table[i].group != group)
			continue;
		add_option(l, &(struct argp_option){ .doc = text, .group = group });
		return;
	}
}

static void add_program_options(struct command_line *l)
{
	const struct hf_program_option *own = l->program->options;

	for (int i = 0; own && own[i].name; i++) {
		const struct argp_option option = {
			.name = own[i].name,
			.key = own[i].letter ? own[i].letter : KEY_OWN + i,
			.arg = own[i].argument,
			.doc = own[i].help,
			.group = own[i].action ? GROUP_INSTEAD : GROUP_RUN,
		};

		add_option(l, &option);
	}
}

void hf_program_option_store(const struct hf_program_option *option, void *settings,
			     const char *argument, struct argp_state *state)
{
	if (option->text)
		*option->text = argument;
	if (option->flag)
		*option->flag = true;
	if (option->parse)
		option->parse(settings, argument, state);
}

static error_t parse_program_option(struct command_line *l, int key, const char *argument,
				    struct argp_state *state)
{
	const struct hf_program_option *own = l->program->options;

	for (int i = 0; own && own[i].name; i++) {
		if (key != (own[i].letter ? own[i].letter : KEY_OWN + i))
			continue;
		hf_program_option_store(&own[i], l->settings, argument, state);
		if (own[i].action)
			l->action = &own[i];
		return 0;
	}
	return ARGP_ERR_UNKNOWN;
}

static void choose_instance(struct command_line *l, struct argp_state *state)
{
	char error[HF_INSTANCE_ERROR_SIZE];

	l->options.instance = hf_instance_choose(l->options.instance, l->program->instance, error);
	if (!l->options.instance)
		argp_error(state, "%s", error);
}

static error_t parse_option(int key, char *argument, struct argp_state *state)
{
	struct command_line *l = state->input;
	const struct hf_daemon_program *p = l->program;

	switch (key) {
	case 'i':
		l->options.instance = argument;
		return 0;
	case 'd':
		l->is_debug = true;
		return 0;
	case 'C':
		l->is_check = true;
		/* fallthrough */
	case 'c':
		l->options.config_path = argument;
		return 0;
	case 'u':
		l->options.user = argument;
		return 0;
	case ARGP_KEY_ARG:
		if (!p->parse_argument)
			return ARGP_ERR_UNKNOWN;
		p->parse_argument(l->settings, argument, state);
		return 0;
	case ARGP_KEY_END:
		if (p->check_options && !l->action && !l->is_check)
			p->check_options(l->settings, state);
		return 0;
	case ARGP_KEY_SUCCESS:
		choose_instance(l, state);
		return 0;
	default:
		return parse_program_option(l, key, argument, state);
	}
}

static void parse_command_line(struct command_line *l, int argc, char **argv)
{
	static const char exits[] =
		"Exit status: 0 done, 1 failed, 2 wrong configuration or options.";
	const struct hf_daemon_program *p = l->program;
	char help[2048], version[64];
	const struct argp parser = { l->table, parse_option, p->arguments, help, NULL, NULL, NULL };

	add_common_options(l);
	add_program_options(l);
	add_heading(l, GROUP_INSTEAD, "Instead of running:");
	snprintf(help, sizeof(help), "%s\v%s%s%s", p->about, p->epilog, p->epilog[0] ? "\n\n" : "",
		 exits);
	snprintf(version, sizeof(version), "%s (Holdfast) " HF_VERSION, p->name);
	argp_program_version = version;
	argp_err_exit_status = EXIT_USAGE;
	argp_parse(&parser, argc, argv, 0, NULL, l);
	argp_program_version = NULL;
}

static int check_file(const struct command_line *l)
{
	const struct hf_config *config;
	struct hf_config_error error;
	int err = hf_config_load(l->options.config_path, &config, &error);

	if (err) {
		fprintf(stderr, "%s\n", error.text);
		return -EINVAL;
	}
	err = l->program->check(l->options.config_path, config);
	hf_config_free(config);
	return err;
}

static int exit_status(int err)
{
	if (!err)
		return EXIT_SUCCESS;
	return err == -EINVAL ? EXIT_USAGE : EXIT_FAILURE;
}

/* Runs the daemon, and then saves the error that ended it, for `lbctl` to show. */
static int run_daemon(const struct command_line *l)
{
	int err;

	hf_preflight_block_signals();
	err = l->program->run(l->settings, &l->options);
	hf_last_error_save(l->program->name, l->options.instance, err ? hf_log_error_since(0) : "");
	return err;
}

int hf_daemon_main(const struct hf_daemon_program *program, void *settings, int argc, char **argv)
{
	struct command_line l = {
		.program = program,
		.settings = settings,
		.options = { .config_path = DEFAULT_CONFIG, .user = program->user },
	};

	parse_command_line(&l, argc, argv);
	hf_log_open(program->name, l.is_debug ? HF_LOG_DEBUG : HF_LOG_INFO);
	if (sodium_init() < 0) {
		hf_error("can't initialise libsodium");
		return EXIT_FAILURE;
	}
	if (l.is_check)
		return exit_status(check_file(&l));
	if (l.action && l.action->must_finish)
		hf_preflight_block_signals();
	if (l.action)
		return exit_status(l.action->action(settings, &l.options));
	return exit_status(run_daemon(&l));
}
