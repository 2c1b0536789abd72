/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Computes a pool's **choices**: the backend for each slot of its Maglev table
 * (lib/cluster/maglev.h). The result depends only on the members and their weights, and takes at
 * least a millisecond per pool. So a thread computes the choices of many pools in advance, while
 * the event loop keeps running (plan/worker.h). No I/O.
 */
#ifndef HF_LBNODE_CHOICES_H
#define HF_LBNODE_CHOICES_H

#include <stdint.h>

#include "lbnode/plan/core/plan.h"

/* Fills positions[0..table_size-1] with each slot's backend: 1 for the pool's first backend, and so
 * on; 0 for none. Returns 0 or -ENOMEM. */
int hf_choices_compute(uint16_t *positions, const struct hf_plan_pool *pool);

/* Returns a cache key: a hash of everything that the choices depend on. Pools with equal keys have
 * equal choices. */
uint64_t hf_choices_key(const struct hf_plan_pool *pool);

/* A cache of choices that were computed in advance, by their key. */
struct hf_choice_cache;

/* Allocates a cache for `pool_count` pools. The caller frees it with hf_choice_cache_delete().
 * Returns NULL if out of memory. */
struct hf_choice_cache *hf_choice_cache_new(uint32_t pool_count);
void hf_choice_cache_delete(struct hf_choice_cache *cache);

/* Computes a pool's choices, and adds them to the cache. If out of memory, they are left out, and
 * are computed later when they are needed. */
void hf_choice_cache_add_pool(struct hf_choice_cache *cache, const struct hf_plan_pool *pool);

/* Returns the cached choices for a key, in the format of hf_choices_compute(), or NULL. The cache
 * owns them. */
const uint16_t *hf_choice_cache_find(const struct hf_choice_cache *cache, uint64_t key);

#endif
