// SPDX-License-Identifier: BSD-2-Clause
#include "lbctl/help.h"

#include <string.h>
#include <sys/param.h>

#include "lbctl/memory.h"
#include "lbctl/views/table.h"
#include "lib/version.h"

#define WIDTH 79
/* The columns at which descriptions begin. */
#define COMMON_INDENT  14
#define COMMAND_INDENT 18
#define OPTION_INDENT  24

#define HEADING                                            \
	"Usage: lbctl COMMAND [ARGUMENT...] [OPTION...]\n" \
	"Shows and changes a Holdfast cluster. It works on any node, for all nodes.\n"

/* Prints the text with word wrap. The cursor must already be in column `indent`. */
static void show_wrapped(FILE *out, const char *text, int indent)
{
	for (;;) {
		const size_t length =
			MIN(hf_line_length(text, WIDTH - indent), strcspn(text, "\n"));

		fprintf(out, "%.*s\n", (int)length, text);
		text += length;
		if (!*text)
			return;
		if (*text == '\n')
			fputc('\n', out);
		text += *text == ' ' || *text == '\n';
		fprintf(out, "%*s", indent, "");
	}
}

static void show_entry(FILE *out, const char *term, int indent, const char *text)
{
	const int width = fprintf(out, "  %s", term);

	if (width + 2 > indent)
		fprintf(out, "\n%*s", indent, "");
	else
		fprintf(out, "%*s", indent - width, "");
	show_wrapped(out, text, indent);
}

static void show_common_commands(FILE *out, const struct hf_command_group *group)
{
	bool has_heading = false;

	for (const struct hf_command *c = group->commands; c->name; c++) {
		if (c->is_rare)
			continue;
		if (!has_heading)
			fprintf(out, "\n%s:\n", group->task);
		has_heading = true;
		show_entry(out, c->name, COMMON_INDENT, c->summary);
	}
}

static void show_rare_commands(FILE *out)
{
	HF_SCOPED char *names = NULL;
	const struct hf_command *c;

	for (size_t i = 0; (c = hf_command_at(i)); i++)
		if (c->is_rare)
			hf_append_text(&names, "%s%s", names ? ", " : "", c->name);
	fprintf(out, "\nNeeded less often:\n  ");
	show_wrapped(out, names ?: "", 2);
}

void hf_help_show_overview(FILE *out)
{
	fputs(HEADING, out);
	for (const struct hf_command_group *g = hf_command_groups; g->task; g++)
		show_common_commands(out, g);
	show_rare_commands(out);
	fputs("\n`lbctl COMMAND --help` explains a command, with its options and examples.\n"
	      "`lbctl help all` describes all commands, common options and exit statuses.\n",
	      out);
}

static void show_all(FILE *out)
{
	fputs(HEADING, out);
	for (const struct hf_command_group *g = hf_command_groups; g->task; g++) {
		fprintf(out, "\n%s:\n", g->task);
		for (const struct hf_command *c = g->commands; c->name; c++)
			show_entry(out, c->name, COMMAND_INDENT, c->summary);
	}
	fputs("\nOptions of all commands:\n", out);
	show_entry(out, "--instance=NAME, -i", OPTION_INDENT,
		   "The daemons' instance (default: $HOLDFAST_INSTANCE, or \"" HF_DEFAULT_INSTANCE
		   "\")");
	show_entry(out, "--pid=PID", OPTION_INDENT,
		   "The instance of the daemon with this process ID, such as $MAINPID of a unit");
	show_entry(out, "--help, -h", OPTION_INDENT,
		   "Explain the command. Its manual page is lbctl-COMMAND");
	show_entry(out, "--version, -V", OPTION_INDENT, "Print the version");
	fputs("\nExit status:\n"
	      "  0  fine, or done\n"
	      "  1  not fine, or not done, or a node or daemon did not answer\n"
	      "  2  wrong usage\n"
	      "  3  unknown, because no daemon that knows has answered\n"
	      "  4  from status: nothing is wrong except what operators asked for\n",
	      out);
}

static void show_option(FILE *out, const struct hf_option *option)
{
	const struct hf_setting *s = hf_setting_find(option->name);
	HF_SCOPED char *term = NULL;

	hf_append_text(&term, "--%s", s->name);
	if (s->argument)
		hf_append_text(&term, "=%s", s->argument);
	if (s->letter)
		hf_append_text(&term, ", -%c", s->letter);
	show_entry(out, term, OPTION_INDENT, hf_option_help(option));
}

static void show_examples(FILE *out, const char *examples)
{
	fputs("\nExamples:\n", out);
	while (*examples) {
		const size_t length = strcspn(examples, "\n");

		fprintf(out, "  $ %.*s\n", (int)length, examples);
		examples += length + (examples[length] == '\n');
	}
}

void hf_help_show_command(FILE *out, const struct hf_command *c)
{
	fprintf(out, "Usage: lbctl %s", c->name);
	if (c->synopsis)
		fprintf(out, " %s", c->synopsis);
	fprintf(out, "%s\n%s.\n", c->options ? " [OPTION...]" : "", c->summary);
	if (c->details) {
		fputc('\n', out);
		show_wrapped(out, c->details, 0);
	}
	if (c->options)
		fputs("\nOptions:\n", out);
	for (const struct hf_option *o = c->options; o && o->name; o++)
		show_option(out, o);
	if (c->examples)
		show_examples(out, c->examples);
}

int hf_command_help(const struct hf_context *context)
{
	const struct hf_command *command;

	if (!context->arg_count) {
		hf_help_show_overview(stdout);
		return HF_EXIT_OK;
	}
	if (strcmp(context->args[0], "all") == 0) {
		show_all(stdout);
		return HF_EXIT_OK;
	}
	command = hf_command_require(context->args[0]);
	if (!command)
		return HF_EXIT_USAGE;
	hf_help_show_command(stdout, command);
	return HF_EXIT_OK;
}

int hf_command_version(const struct hf_context *context)
{
	(void)context;
	puts("lbctl (Holdfast) " HF_VERSION);
	return HF_EXIT_OK;
}
