/* SPDX-License-Identifier: BSD-2-Clause */
/* A configuration file can hold secrets (secret.h). So only its owner and the group HF_GROUP_CONFIG
 * may read it, and the copies that Holdfast puts beside it. */
#ifndef HF_CONFIG_FILE_ACCESS_H
#define HF_CONFIG_FILE_ACCESS_H

#include "lib/base/replace_file.h"

/* Returns HF_GROUP_CONFIG. Where that is missing, as in the image, returns HF_GROUP_KEY. */
const char *hf_config_group(void);

/* Describes a configuration file with this text, which it borrows. */
struct hf_new_file hf_config_new_file(const char *text, size_t length);

/* Gives the file and its copies their group and mode, unless they have them. Logs failures. */
void hf_config_file_protect(const char *path);

#endif
