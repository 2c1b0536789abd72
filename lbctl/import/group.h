/* SPDX-License-Identifier: BSD-2-Clause */
/* The parser of keepalived's virtual_server_group. */
#ifndef HF_LBCTL_IMPORT_GROUP_H
#define HF_LBCTL_IMPORT_GROUP_H

#include "lbctl/import/model.h"

/* Checks a virtual_server_group, and refuses invalid entries. */
void hf_import_group_check(struct hf_import *import, const struct hf_statement *group);

/* Adds the addresses of its group, which may be anywhere in the file, to each virtual server.
 * Refuses the file if there are too many. */
void hf_import_expand_groups(struct hf_import *import);

#endif
