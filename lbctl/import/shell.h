/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Lists the simple commands that a shell script may run, in any of its branches. It runs nothing.
 *
 * Quotes are removed, and a variable that has had only one value is replaced by it. A word whose
 * value is unknown contains a '$'.
 */
#ifndef HF_LBCTL_IMPORT_SHELL_H
#define HF_LBCTL_IMPORT_SHELL_H

#include "lbctl/import/diagnostics.h"

enum hf_shell_kind {
	HF_SHELL_COMMAND,
	/* A step of any of the following kinds has exactly one word. */
	HF_SHELL_ASSIGNMENT, /* NAME=VALUE */
	HF_SHELL_FUNCTION,   /* the name that is defined */
	HF_SHELL_INPUT,	     /* the file of a redirection */
	HF_SHELL_OUTPUT,
	HF_SHELL_UNCLEAR, /* the text is invalid or too complex from here on; the last step */
};

struct hf_shell_step {
	enum hf_shell_kind kind;
	const char *const *words; /* at least one, and then NULL */
	struct hf_shell_step *next;
};

/* `arguments` are $1 and so on, and end with NULL. The result belongs to the import. */
const struct hf_shell_step *hf_shell_read(struct hf_import *import, const char *text,
					  const char *const *arguments);

#endif
