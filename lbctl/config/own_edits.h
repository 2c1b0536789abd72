/* SPDX-License-Identifier: BSD-2-Clause */
/* Finds edits of a file's own sections (lib/config/sections.h), which `lbctl apply` would ignore.
 * No I/O. */
#ifndef HF_LBCTL_CONFIG_OWN_EDITS_H
#define HF_LBCTL_CONFIG_OWN_EDITS_H

#include "lbctl/client/cluster.h"
#include "lib/config/config.h"

struct hf_own_edits_input {
	const char *text;		/* the file as written */
	const struct hf_config *config; /* the same, loaded */
	bool is_whole; /* it is a copy of a node's whole file, so a missing section is an edit */
	bool is_node_absent; /* it may be the file of a node that has not answered */
};

/* Returns NULL if the file's own sections have the values that some node runs. Otherwise lists the
 * keys in which they differ from the most similar node. The caller frees the text. `all` must have
 * HF_PART_CONFIG_TEXT. */
char *hf_name_own_edits(const struct hf_own_edits_input *file, const struct hf_cluster *all);

#endif
