/* SPDX-License-Identifier: BSD-2-Clause */
/* A **receiver** is a member that may get clients of those that need relief. It may have limits
 * that have not shown yet, or be broken. So its own load is not enough to set its ceiling. No I/O.
 */
#ifndef HF_LBNODE_BALANCE_RECEIVERS_H
#define HF_LBNODE_BALANCE_RECEIVERS_H

#include "lbnode/balance/core/symptoms.h"

/* Lowers the ceilings above 1, if any member needs relief. Call it once in each tick, after
 * hf_balance_find_ceilings(). */
void hf_balance_limit_receivers(struct hf_balance_pool *pool, const struct hf_balance_norm *norm);

#endif
