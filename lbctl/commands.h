/* SPDX-License-Identifier: BSD-2-Clause */
/* The tables of lbctl's commands, one for each task in commands/. The command line, the help, the
 * manual pages and the API are generated from them. */
#ifndef HF_LBCTL_COMMANDS_H
#define HF_LBCTL_COMMANDS_H

#include <stddef.h>

#include "lbctl/command.h"
#include "lbctl/settings.h"

/* An option that a command accepts. `name` refers to an entry of the table hf_settings. */
struct hf_option {
	const char *name;
	const char *help; /* help text for this command; NULL: use the text in hf_settings */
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
/* The options shared by commands that show state, and by commands that record a change. */
#define HF_VIEW_OPTIONS	  HF_OPTION("node"), HF_OPTION("here"), HF_OPTION("json")
#define HF_CHANGE_OPTIONS HF_OPTION("reason"), HF_OPTION("by"), HF_OPTION("json")

struct hf_command {
	const char *name;
	const char *synopsis;	/* the arguments, as shown in the help; NULL: none */
	int min_args, max_args; /* number of positional arguments */
	/* Keyword that may precede the arguments, as in `disable backend web1`. NULL: none. */
	const char *optional_keyword;
	int (*run)(const struct hf_context *context);
	const struct hf_option *options; /* in addition to --instance and --pid; NULL: none */

	const char *summary;  /* at most 60 characters */
	const char *details;  /* paragraphs, separated by newlines; NULL: none */
	const char *examples; /* separated by newlines; NULL: none */
	/* Names of this command in other programs, separated by spaces. A user who types one gets
	 * this command as a suggestion. */
	const char *synonyms;
	bool is_rare; /* `lbctl --help` lists only the name, without the summary */

	/* Names of the arguments in the API, separated by spaces. NULL: the API does not serve the
	 * command. */
	const char *api_parameters;
};

struct hf_command_group {
	const char *task;
	const struct hf_command *commands; /* ends with an entry whose name is NULL */
};

/* Ends with an entry whose task is NULL. */
extern const struct hf_command_group hf_command_groups[];

extern const struct hf_command hf_monitoring_commands[], hf_maintenance_commands[],
	hf_configuration_commands[], hf_diagnosis_commands[], hf_installation_commands[],
	hf_help_commands[];

/* Returns the command at this index, counted from 0 over all groups, or NULL past the end. */
const struct hf_command *hf_command_at(size_t index);
/* Returns NULL if there is no such command. */
const struct hf_command *hf_command_find(const char *name);
/* Like hf_command_find(), but logs an error for an unknown command, with a suggestion if
 * possible. */
const struct hf_command *hf_command_require(const char *name);

/* Returns NULL if the command does not accept the option. */
const struct hf_option *hf_command_option(const struct hf_command *command, const char *name);
const char *hf_option_help(const struct hf_option *option);

#endif
