/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Computes the factors of a pool with `balance` (docs/internals/balance.md). No I/O.
 *
 * The rule, which tests/sim/balance checks: no more requests fail than with fixed weights.
 *
 * So all factors are 1, unless a member needs relief (ceiling.h) or a refill (refill.h). Clients
 * move only as far as one member needs it, and only as far as others have room (receivers.h).
 */
#ifndef HF_LBNODE_BALANCE_CONTROLLER_H
#define HF_LBNODE_BALANCE_CONTROLLER_H

#include "lbnode/balance/core/pool.h"

/* Sets each member's reason and next_factor. Call it once a second. */
void hf_balance_tick(struct hf_balance_pool *pool);

#endif
