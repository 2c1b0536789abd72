// SPDX-License-Identifier: BSD-2-Clause
/* The commands that are about lbctl itself. */
#include "lbctl/commands.h"

const struct hf_command hf_help_commands[] = {
	{
		.name = "help",
		.synopsis = "[COMMAND|all]",
		.max_args = 3, /* so that `lbctl help drain backend web1` works, too */
		.run = hf_command_help,
		.summary = "Explain a command, or list the commands",
		.is_rare = true,
	},
	{
		.name = "version",
		.run = hf_command_version,
		.summary = "Print the version of lbctl",
		.details = "`lbctl nodes` shows the versions that the nodes run.",
		.is_rare = true,
	},
	{ .name = NULL },
};
