/* SPDX-License-Identifier: BSD-2-Clause */
/* Reads a whole text file. */
#ifndef HF_TEXT_FILE_H
#define HF_TEXT_FILE_H

#include <stddef.h>

/* Returns 0 and a text that the caller frees, or a negative errno: -EFBIG beyond `max_size` bytes,
 * -EINVAL if it is not a regular file. It never waits for a pipe. */
int hf_text_file_read(const char *path, size_t max_size, char **text);

#endif
