/* SPDX-License-Identifier: BSD-2-Clause */
/* Detects pools that have too many backends for Holdfast's guarantee that connections do not break
 * (docs/concepts/promise.md). Such pools work, so `lbctl status` does not count them as a
 * problem. */
#ifndef HF_LBCTL_CLIENT_LARGE_POOLS_H
#define HF_LBCTL_CLIENT_LARGE_POOLS_H

#include "lbctl/client/sums.h"
#include "lib/base/format.h"
#include "lib/config/config.h"

#define HF_LARGE_POOL_REMEDY "Split the pool, and give each part a VIP of its own."

/* Returns the pool's number of backends. Removed backends count while they drain, because a node
 * that looks for the backend of an unknown connection tries them, too. */
static inline uint32_t hf_pool_size(const struct hf_pool_sum *pool)
{
	return pool->total + pool->removed;
}

static inline bool hf_pool_is_too_large(uint32_t size)
{
	return size > HF_CONFIG_GUARANTEED_BACKENDS;
}

#define HF_LARGE_POOL_TEXT(size)                                                                   \
	HF_FORMAT("it has %u backends, but the promise holds for up to %u: a few connections may " \
		  "break when nodes and the pool change at once",                                  \
		  size, HF_CONFIG_GUARANTEED_BACKENDS)

#endif
