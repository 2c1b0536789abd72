/* SPDX-License-Identifier: BSD-2-Clause */
/* Reads lbctl's command line. Options may stand before, between and after the other words. */
#ifndef HF_LBCTL_ARGUMENTS_H
#define HF_LBCTL_ARGUMENTS_H

#include <limits.h>
#include <sys/types.h>

#include "lbctl/commands.h"

struct hf_arguments {
	const struct hf_command *command; /* NULL: there is nothing to run */
	struct hf_context context;
	char instance[NAME_MAX + 1]; /* found by --pid */
};

/* Fills in `arguments`, which then point into argv. If there is no command to run, it has printed
 * help or an error, and returns the exit status. */
int hf_arguments_parse(struct hf_arguments *arguments, int argc, char **argv);

/* process.c: looks for the daemon's socket on which the process listens. Returns false if there is
 * none. */
bool hf_find_instance_by_pid(pid_t pid, char instance[NAME_MAX + 1]);

#endif
