/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Chooses the member of a pool for each slot of its table (lib/cluster/maglev.h). The result
 * depends only on the members and their weights, and takes at least a millisecond per pool. So a
 * thread makes the choices of many pools in advance, while the event loop keeps running
 * (plan/worker.h). No I/O.
 */
#ifndef HF_LBNODE_CHOICES_H
#define HF_LBNODE_CHOICES_H

#include <stdint.h>

#include "lbnode/plan/core/plan.h"

/* Fills members[0..table_size-1]: 1 for the pool's first backend, and so on; 0: none. Returns 0 or
 * -ENOMEM. */
int hf_choose_members(uint16_t *members, const struct hf_plan_pool *pool);

/* Returns a hash of everything that the choices depend on. Pools with equal keys have equal
 * choices. */
uint64_t hf_choices_key(const struct hf_plan_pool *pool);

/* Choices that were made in advance. */
struct hf_choices;

/* Makes room for the choices of `pools` pools. The caller frees it with hf_choices_delete().
 * Returns NULL without memory. */
struct hf_choices *hf_choices_new(uint32_t pool_count);
void hf_choices_delete(struct hf_choices *choices);

/* Adds a pool's choices. Without memory they are left out, and are made later when they are
 * needed. */
void hf_choices_add_pool(struct hf_choices *choices, const struct hf_plan_pool *pool);

/* Returns the choices of a key as hf_choose_members() fills them in, or NULL. They belong to
 * `choices`. */
const uint16_t *hf_choices_find(const struct hf_choices *choices, uint64_t key);

#endif
