/* SPDX-License-Identifier: BSD-2-Clause */
/* Reports how a new configuration changes pools and backends. */
#ifndef HF_LBCTL_CONFIG_DIFF_POOLS_H
#define HF_LBCTL_CONFIG_DIFF_POOLS_H

#include "lbctl/config/comparison.h"

void hf_diff_pools(const struct hf_comparison *c);

#endif
