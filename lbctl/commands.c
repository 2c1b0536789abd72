// SPDX-License-Identifier: BSD-2-Clause
#include "lbctl/commands.h"

#include <string.h>

#include "lib/base/format.h"
#include "lib/base/log.h"
#include "lib/base/spelling.h"

#define MIN_PREFIX_LENGTH 3 /* a shorter prefix is too ambiguous for a suggestion */

const struct hf_command_group hf_command_groups[] = {
	{ "Look at the cluster", hf_monitoring_commands },
	{ "Take something out of service", hf_maintenance_commands },
	{ "Change services and pools", hf_configuration_commands },
	{ "Find a fault", hf_diagnosis_commands },
	{ "Set up a cluster", hf_installation_commands },
	{ "Get help", hf_help_commands },
	{ .task = NULL },
};

const struct hf_command *hf_command_at(size_t index)
{
	for (const struct hf_command_group *g = hf_command_groups; g->task; g++)
		for (const struct hf_command *c = g->commands; c->name; c++)
			if (!index--)
				return c;
	return NULL;
}

const struct hf_command *hf_command_find(const char *name)
{
	const struct hf_command *c;
	size_t i = 0;

	while ((c = hf_command_at(i++)) && strcmp(c->name, name) != 0)
		;
	return c;
}

static bool has_synonym(const struct hf_command *command, const char *word)
{
	return command->synonyms &&
	       strstr(HF_FORMAT(" %s ", command->synonyms), HF_FORMAT(" %.80s ", word));
}

/* Returns the first command that has `word` as a synonym or prefix, or else the most similar
 * command, or NULL. */
static const char *suggest_command(const char *word)
{
	struct hf_spelling spelling = { .word = word };
	const size_t length = strlen(word);
	const struct hf_command *c;

	for (size_t i = 0; (c = hf_command_at(i)); i++) {
		if (has_synonym(c, word) ||
		    (length >= MIN_PREFIX_LENGTH && strncmp(c->name, word, length) == 0))
			return c->name;
		hf_spelling_consider(&spelling, c->name);
	}
	return spelling.nearest;
}

const struct hf_command *hf_command_require(const char *name)
{
	const struct hf_command *command = hf_command_find(name);
	const char *suggestion;

	if (command)
		return command;
	suggestion = suggest_command(name);
	if (suggestion)
		hf_error("unknown command \"%.80s\"; perhaps you mean `lbctl %s`", name,
			 suggestion);
	else
		hf_error("unknown command \"%.80s\"; `lbctl --help` lists all commands", name);
	return NULL;
}

const struct hf_option *hf_command_option(const struct hf_command *command, const char *name)
{
	for (const struct hf_option *o = command->options; o && o->name; o++)
		if (strcmp(o->name, name) == 0)
			return o;
	return NULL;
}

const char *hf_option_help(const struct hf_option *option)
{
	return option->help ?: hf_setting_find(option->name)->help;
}
