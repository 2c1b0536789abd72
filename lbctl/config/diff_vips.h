/* SPDX-License-Identifier: BSD-2-Clause */
/* Reports how a new configuration changes the announcement of VIPs. */
#ifndef HF_LBCTL_CONFIG_DIFF_VIPS_H
#define HF_LBCTL_CONFIG_DIFF_VIPS_H

#include "lbctl/config/comparison.h"

/* Adds these changes to the comparison, which must have the running configuration (`old`). */
void hf_diff_vips(const struct hf_comparison *c);

#endif
