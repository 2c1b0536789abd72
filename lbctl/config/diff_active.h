/* SPDX-License-Identifier: BSD-2-Clause */
/* Reports how a new configuration changes the active servers of pools. */
#ifndef HF_LBCTL_CONFIG_DIFF_ACTIVE_H
#define HF_LBCTL_CONFIG_DIFF_ACTIVE_H

#include "lbctl/config/comparison.h"

/* Adds these changes to the comparison, which must have the running configuration (`old`). */
void hf_diff_active(const struct hf_comparison *c);

#endif
