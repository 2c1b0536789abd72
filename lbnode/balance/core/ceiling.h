/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Finds each member's **ceiling**: the highest factor that the evidence allows it next. A member
 * whose ceiling is below 1 needs relief, and one whose ceiling is above 1 has room. No I/O.
 */
#ifndef HF_LBNODE_BALANCE_CEILING_H
#define HF_LBNODE_BALANCE_CEILING_H

#include "lbnode/balance/core/symptoms.h"

/* Sets each member's ceiling and reason from its own load. Call it once in each tick. */
void hf_balance_find_ceilings(struct hf_balance_pool *pool, const struct hf_balance_norm *norm);

#endif
