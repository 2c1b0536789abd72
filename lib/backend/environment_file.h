/* SPDX-License-Identifier: BSD-2-Clause */
/* Reads text as systemd reads an EnvironmentFile= (systemd.exec(5)). No I/O. */
#ifndef HF_ENVIRONMENT_FILE_H
#define HF_ENVIRONMENT_FILE_H

#include <stdbool.h>
#include <stddef.h>

struct hf_env_assignment {
	const char *begin, *end; /* the assignment's lines, including the last newline */
	const char *name;
	size_t name_length;
	/* Receives the value. The caller provides this buffer, of strlen(text) + 1 bytes. */
	char *value;
};

/* Finds the next assignment in `text`. Returns false if there is none. */
bool hf_env_file_next_assignment(const char *text, struct hf_env_assignment *assignment);

#endif
