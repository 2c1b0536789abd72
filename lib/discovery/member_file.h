/* SPDX-License-Identifier: BSD-2-Clause */
/* Reads the file that a pool's `discover.file` names. */
#ifndef HF_MEMBER_FILE_H
#define HF_MEMBER_FILE_H

#include "lib/discovery/endpoint_list.h"

/* Like hf_endpoint_list_parse() into an empty list, but it also returns the errors of opening the
 * file. `error` describes every error. More than HF_CONFIG_BACKENDS_MAX members are -EINVAL. */
int hf_member_file_read(const char *path, struct hf_endpoint_list *list, char *error, size_t size);

#endif
