/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Decides when backends that service discovery has removed from a pool serve again, as
 * **fallbacks**. A pool's list of members consists of its configured backends, and those that its
 * discovery source (a file or DNS) reports. No I/O. tests/sim/lists tests the rule:
 *
 *     If the list has no usable member left, the source itself is assumed to be faulty, and so
 *     are its last removals. The pool then uses all recently removed members that pass its
 *     health check.
 *
 * Fallbacks serve until the list has `min_backends` usable members. There are these limits:
 *  - A list that shrinks, but still has a usable member, is trusted.
 *  - If the source reports nothing but the configured backends suffice, that is a scale-in.
 *  - If all discovered members are drained, a backup that is up serves instead of fallbacks.
 *  - A member that was drained stays drained, and one that an operator has deleted stays out.
 *  - With `role: primary`, a primary that another backend has replaced never serves again.
 *
 * Members that an edit of the configuration has removed while they served are **stand-ins**: they
 * are fallbacks until one of the pool's new members has passed its check, and never after that.
 */
#ifndef HF_LBNODE_HEALTH_FALLBACK_H
#define HF_LBNODE_HEALTH_FALLBACK_H

#include "lbnode/health/core/backend_status.h"

/* Whether this removed member would serve if its pool needed fallbacks. */
bool hf_fallback_can_serve(const struct hf_backend_status *statuses);

/* Sets is_fallback for the removed members that must serve, moves them in among the listed members,
 * and returns their number. `statuses` has all members of the pool, in the pool's order and with
 * their states set. */
uint32_t hf_fallback_select(struct hf_backend_status *statuses, const struct hf_pool_members *pool);

#endif
