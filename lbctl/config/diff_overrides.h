/* SPDX-License-Identifier: BSD-2-Clause */
/* Reports how a new configuration changes operators' overrides. */
#ifndef HF_LBCTL_CONFIG_DIFF_OVERRIDES_H
#define HF_LBCTL_CONFIG_DIFF_OVERRIDES_H

#include "lbctl/config/comparison.h"

/* Adds these changes to the comparison, which must have the running configuration (`old`). */
void hf_diff_overrides(const struct hf_comparison *c);

#endif
