/* SPDX-License-Identifier: BSD-2-Clause */
/* Reports how a new configuration changes the values of keys. */
#ifndef HF_LBCTL_CONFIG_DIFF_VALUES_H
#define HF_LBCTL_CONFIG_DIFF_VALUES_H

#include "lbctl/config/comparison.h"

void hf_diff_values(const struct hf_comparison *c);

/* Parses the node's configuration text into keys and values, without defaults. Returns false on
 * failure. The caller frees the values in any case. */
bool hf_node_written(const struct hf_node *node, struct hf_config_values *values);

#endif
