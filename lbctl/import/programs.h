/* SPDX-License-Identifier: BSD-2-Clause */
/* The programs that are known to work in lbnode's unit as they do under keepalived. */
#ifndef HF_LBCTL_IMPORT_PROGRAMS_H
#define HF_LBCTL_IMPORT_PROGRAMS_H

#include <stdbool.h>

enum hf_known_kind {
	HF_KNOWN_READS,	 /* arguments may name files, processes and addresses */
	HF_KNOWN_PRINTS, /* arguments are only text */
	HF_KNOWN_WRITES, /* operands are files that the program changes */
	HF_KNOWN_FINDS,	 /* operands are names of processes */
	/* Operands are names of processes that the program must be allowed to signal. */
	HF_KNOWN_SIGNALS,
	HF_KNOWN_WRAPS, /* runs another command */
	HF_KNOWN_SHELL,
};

/* `words` are always a command with its arguments, and end with NULL. */
struct hf_known_program {
	const char *names;
	enum hf_known_kind kind;
	/* Whether these arguments are safe in a health check; NULL: any are. */
	bool (*is_harmless)(const char *const *words);
	const char *problem; /* diagnostic and remedy for arguments that is_harmless() rejects */
	const char *output_letters, *output_names; /* options that name a file to write */
	const char *login_file; /* file with credentials, in the home directory */
};

/* Returns NULL if the program with this name or path is unknown. */
const struct hf_known_program *hf_known_program_find(const char *path);

/* Returns the file that the option at words[0] makes the program write, or NULL. */
const char *hf_known_program_output(const struct hf_known_program *program,
				    const char *const *words);

/* Whether the command has one of these short options, alone or among others. */
bool hf_has_option(const char *const *words, const char *letters);

/* Returns the arguments from the first one that is not an option. */
const char *const *hf_skip_options(const char *const *words);

#endif
