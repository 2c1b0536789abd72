/* SPDX-License-Identifier: BSD-2-Clause */
/* Reads configurations and key files as text. */
#ifndef HF_LBCTL_FILE_H
#define HF_LBCTL_FILE_H

#include <stddef.h>

#define HF_DEFAULT_CONFIG "/etc/holdfast/holdfast.yaml"

/* Returns the file's bytes and a 0, which the caller frees, and sets *length unless that is NULL.
 * Returns NULL, with errno set, if it can't be read or has more than HF_SECTIONS_MAX bytes. */
char *hf_read_file(const char *path, size_t *length);

#endif
