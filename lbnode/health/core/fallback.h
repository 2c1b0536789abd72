/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Decides when members that a source has dropped serve again. No I/O. tests/sim/lists checks the
 * rule:
 *
 *	When a source's list has no usable member left, its last steps were part of that
 *	failure. The pool then uses all members that were dropped lately, and pass its check.
 *
 * That ends when the list has `min_backends` usable members. A list that merely shrinks is
 * believed. A member that was drained stays so. If the list has only drained members, a backup
 * that is up serves instead. A primary that another has replaced never serves again.
 *
 * While the backends in the configuration suffice, an empty list is taken for a scale-in.
 */
#ifndef HF_LBNODE_HEALTH_FALLBACK_H
#define HF_LBNODE_HEALTH_FALLBACK_H

#include "lbnode/health/core/usable.h"

/* Whether a removed member would serve if the list had no usable one. */
bool hf_fallback_can_serve(const struct hf_usable *usable);

/* `usable` has all members of the pool, in its order and with their states. Marks the removed ones
 * that must serve, moves them among the listed ones, and returns their number. */
uint32_t hf_fallback_select(struct hf_usable *usable, const struct hf_pool_members *pool);

#endif
