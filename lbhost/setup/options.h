/* SPDX-License-Identifier: BSD-2-Clause */
/* Edits the options of lbhost's service, which are one text of words that single spaces separate.
 * Options keep the form in which they were typed. No I/O. */
#ifndef HF_LBHOST_OPTIONS_H
#define HF_LBHOST_OPTIONS_H

#include "lib/backend/options_file.h"
#include "lib/daemon/command_line.h"

struct hf_host_option {
	const struct hf_program_option *known; /* NULL: the table lacks it */
	/* The full name, of the main form if it has an alias; "" for a word that is no option. */
	const char *name;
	const char *text, *value; /* both end at `end`; `value` is empty for a flag */
	const char *end;
};

/* Reads the option at *text, and advances that. Returns false at the end. `table` has the program's
 * own options, as do the tables below. */
bool hf_host_option_next(const struct hf_program_option *table, const char **text,
			 struct hf_host_option *option);

/* Appends an option to `options`. Returns false if it does not fit. */
bool hf_host_option_append(char options[HF_LBHOST_OPTIONS_SIZE],
			   const struct hf_host_option *option);

/* Appends to `options` those of `old` that they neither repeat nor give another value. Returns
 * false if they don't fit. */
bool hf_host_options_inherit(const struct hf_program_option *table,
			     char options[HF_LBHOST_OPTIONS_SIZE], const char *old);

/* Sets `options` to `old` without those in `removed`, and without the port mappings of removed
 * VIPs. Returns false if `old` lacks one of them, which is then in *missing. */
bool hf_host_options_subtract(const struct hf_program_option *table,
			      char options[HF_LBHOST_OPTIONS_SIZE], const char *old,
			      const char *removed, struct hf_host_option *missing);

#endif
