/* SPDX-License-Identifier: BSD-2-Clause */
/* Reads the file that a pool's `discover.file` names. */
#ifndef HF_MEMBER_FILE_H
#define HF_MEMBER_FILE_H

#include "lib/discovery/found.h"

/* Like hf_found_parse() into an empty list, but it also returns the errors of opening the file.
 * `why` describes every error. More than HF_CONFIG_BACKENDS_MAX members are -EINVAL. */
int hf_member_file_read(const char *path, struct hf_found_list *list, char *why, size_t size);

#endif
