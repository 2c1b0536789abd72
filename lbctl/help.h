/* SPDX-License-Identifier: BSD-2-Clause */
/* Prints help from the tables of commands. packaging/lbctl-manuals makes manual pages of the
 * output. */
#ifndef HF_LBCTL_HELP_H
#define HF_LBCTL_HELP_H

#include <stdio.h>

#include "lbctl/commands.h"

/* Prints the common commands by task, and the names of the others, on about one screen. */
void hf_help_show_overview(FILE *out);
void hf_help_show_command(FILE *out, const struct hf_command *command);

#endif
