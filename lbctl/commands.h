/* SPDX-License-Identifier: BSD-2-Clause */
/* The tables of lbctl's commands, one for each task in commands/. The command line, the help, the
 * manual pages and the API are generated from them. */
#ifndef HF_LBCTL_COMMANDS_H
#define HF_LBCTL_COMMANDS_H

#include <stddef.h>

#include "lbctl/command.h"
#include "lbctl/settings.h"

/* An option of hf_settings that a command accepts. */
struct hf_option {
	const char *name;
	const char *help; /* what it does in this command; NULL: what its setting says */
	bool is_hidden;	  /* it has no effect here, but scripts may pass it */
};

#define HF_OPTIONS(...) ((const struct hf_option[]){ __VA_ARGS__, { .name = NULL } })
#define HF_OPTION(option)        \
	{                        \
		.name = (option) \
	}
#define HF_OPTION_WITH_HELP(option, text)        \
	{                                        \
		.name = (option), .help = (text) \
	}
#define HF_IGNORED_OPTION(option)                   \
	{                                           \
		.name = (option), .is_hidden = true \
	}
/* Those of a command that shows something, and of one that records a change. */
#define HF_VIEW_OPTIONS	  HF_OPTION("node"), HF_OPTION("here"), HF_OPTION("json")
#define HF_CHANGE_OPTIONS HF_OPTION("reason"), HF_OPTION("by"), HF_OPTION("json")

struct hf_command {
	const char *name;
	const char *synopsis;	/* its arguments, as the help shows them; NULL: it takes none */
	int min_args, max_args; /* number of arguments */
	/* A word that may stand before them, as in `disable backend web1`. NULL: none. */
	const char *optional_keyword;
	int (*run)(const struct hf_context *context);
	const struct hf_option *options; /* in addition to --instance and --pid; NULL: none */

	const char *summary;  /* at most 60 characters */
	const char *details;  /* paragraphs, separated by newlines; NULL: none */
	const char *examples; /* separated by newlines; NULL: none */
	/* What other programs call it, separated by spaces. These words get a suggestion. */
	const char *synonyms;
	bool is_rare; /* `lbctl --help` has only its name */

	/* Names of the arguments in the API, separated by spaces. NULL: the API does not serve the
	 * command. */
	const char *api_parameters;
};

struct hf_command_group {
	const char *task;
	const struct hf_command *commands; /* the last one has no name */
};

/* The last one has no task. */
extern const struct hf_command_group hf_command_groups[];

extern const struct hf_command hf_monitoring_commands[], hf_maintenance_commands[],
	hf_configuration_commands[], hf_diagnosis_commands[], hf_installation_commands[],
	hf_help_commands[];

/* Returns a command by its number, which begins at 0. NULL: there are no more. */
const struct hf_command *hf_command_at(size_t index);
/* Returns NULL if there is no such command. */
const struct hf_command *hf_command_find(const char *name);
/* The same, but logs an error for NULL, with a suggestion if there is one. */
const struct hf_command *hf_command_require(const char *name);

/* Returns NULL if the command does not accept the option. */
const struct hf_option *hf_command_option(const struct hf_command *command, const char *name);
const char *hf_option_help(const struct hf_option *option);

#endif
