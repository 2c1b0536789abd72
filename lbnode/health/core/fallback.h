/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Decides when backends that a discovery source (file or DNS) has dropped serve again, as
 * **fallbacks**. No I/O. tests/sim/lists checks the rule:
 *
 *     When a source's list has no usable member left, its last removals are assumed to be part
 *     of that failure. The pool then uses all recently dropped members that pass its check.
 *
 * The fallback ends when the list has `min_backends` usable members. A list that merely shrinks is
 * trusted. A member that was drained stays drained. If the list has only drained members, a backup
 * that is up serves instead. A primary that another server has replaced never serves again.
 *
 * While the configured backends suffice, an empty list is treated as a deliberate scale-in.
 */
#ifndef HF_LBNODE_HEALTH_FALLBACK_H
#define HF_LBNODE_HEALTH_FALLBACK_H

#include "lbnode/health/core/usable.h"

/* Whether a removed member would serve if the list had no usable one. */
bool hf_fallback_can_serve(const struct hf_usable *usable);

/* Marks the removed members that must serve, sorts them in among the listed ones, and returns their
 * number. `usable` has all members of the pool, in the pool's order and with their states set. */
uint32_t hf_fallback_select(struct hf_usable *usable, const struct hf_pool_members *pool);

#endif
