/* SPDX-License-Identifier: BSD-2-Clause */
/* Reports how an edit of the configuration affects operators' decisions (overrides, and the choice
 * of an active server), for `lbctl diff` and `lbctl apply`. */
#ifndef HF_LBCTL_CONFIG_DECISIONS_H
#define HF_LBCTL_CONFIG_DECISIONS_H

#include "lbctl/client/cluster.h"
#include "lbctl/config/change_list.h"
#include "lib/config/config.h"

#define HF_DECISIONS_PARTS \
	(HF_PART_FACTS | HF_PART_CONFIG_TEXT | HF_PART_OVERRIDES | HF_PART_BACKENDS)

/* Adds to `changes` what the configuration `next` would do to operators' decisions: each override
 * that moves to another backend or no longer applies, and each active server that is renamed or
 * replaced. Adds nothing unless the node has answered HF_DECISIONS_PARTS. */
void hf_changes_of_decisions(struct hf_changes *changes, const struct hf_node *node,
			     const struct hf_config *next);

#endif
