/* SPDX-License-Identifier: BSD-2-Clause */
/* Updates the shares and averages of a pool's members from their factors and samples. Each node
 * does so, and any of them can therefore take over the pool. No I/O. */
#ifndef HF_LBNODE_BALANCE_MEASURE_H
#define HF_LBNODE_BALANCE_MEASURE_H

#include "lbnode/balance/core/pool.h"

/* Call it once in each tick. */
void hf_balance_measure(struct hf_balance_pool *pool);

#endif
