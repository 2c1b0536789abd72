/* SPDX-License-Identifier: BSD-2-Clause */
/* With `balance: connections`, gives more new connections to the members that lack lasting ones, as
 * after a restart. No I/O. */
#ifndef HF_LBNODE_BALANCE_REFILL_H
#define HF_LBNODE_BALANCE_REFILL_H

#include "lbnode/balance/core/pool.h"

/* Raises the next factors of the members that need a refill, within their ceilings. */
void hf_balance_refill(struct hf_balance_pool *pool);

#endif
