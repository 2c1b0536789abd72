/* SPDX-License-Identifier: BSD-2-Clause */
/* Parses lbctl's command line. Options may come before, between and after positional arguments. */
#ifndef HF_LBCTL_ARGUMENTS_H
#define HF_LBCTL_ARGUMENTS_H

#include <limits.h>
#include <sys/types.h>

#include "lbctl/commands.h"

struct hf_arguments {
	const struct hf_command *command; /* NULL: there is nothing to run */
	struct hf_context context;
	char instance[NAME_MAX + 1]; /* instance name that was found through --pid */
};

/* Fills in `arguments`, which then point into argv. If there is no command to run, prints help or
 * an error, and returns the exit status. */
int hf_arguments_parse(struct hf_arguments *arguments, int argc, char **argv);

/* Finds the instance of the daemon with this PID, by the socket on which it listens. Returns false
 * if there is none. Defined in process.c. */
bool hf_find_instance_by_pid(pid_t pid, char instance[NAME_MAX + 1]);

#endif
