/* SPDX-License-Identifier: BSD-2-Clause */
/* The health check of a VRRP group, made from the scripts and processes that it tracks. */
#ifndef HF_LBCTL_IMPORT_VRRP_CHECKS_H
#define HF_LBCTL_IMPORT_VRRP_CHECKS_H

#include "lbctl/import/vrrp_group.h"

/* Adds the scripts or processes of a block such as track_script to the check. */
void hf_import_add_tracked(struct hf_import *import, const struct hf_statement *root,
			   const struct hf_statement *block, struct hf_vrrp_check *check);

/* Joins the group's scripts into one command. Call it when the whole group is read. */
void hf_import_join_scripts(struct hf_import *import, struct hf_vrrp_group *group);

#endif
