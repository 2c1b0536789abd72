/* SPDX-License-Identifier: BSD-2-Clause */
/* The pools that a node runs now, and what a new configuration makes of their backends. */
#ifndef HF_LBCTL_CONFIG_RUNNING_POOL_H
#define HF_LBCTL_CONFIG_RUNNING_POOL_H

#include "lbctl/config/comparison.h"

/* The backends that the node has in one pool now, without removed ones. */
struct hf_running_pool {
	const char *name;
	/* The pool in the running configuration; NULL: that is unknown, or the pool is new. */
	const struct hf_config_pool *config;
	const Holdfast__BackendState **list;
	uint32_t count;
};

/* Return a running pool, found by its current name or by its successor in the next configuration.
 * The caller frees `list`. */
struct hf_running_pool hf_running_pool_by_name(const struct hf_comparison *c, const char *name);
struct hf_running_pool hf_running_pool_for_next(const struct hf_comparison *c,
						const struct hf_config_pool *next);

/* Returns the index in now->list of the running backend that corresponds to `backend` of the next
 * configuration, by address or else by name. Returns now->count if the backend is new. */
uint32_t hf_running_pool_find(const struct hf_running_pool *now, const struct hf_config_pool *next,
			      const struct hf_config_backend *backend);
/* Returns the backend in the next configuration's pool that corresponds to the running backend
 * `member`, or NULL if it lists none. */
const struct hf_config_backend *hf_running_pool_successor(const struct hf_running_pool *now,
							  const struct hf_config_pool *next,
							  const Holdfast__BackendState *member);
/* Whether the running backend `member` came from discovery (DNS or a file), and stays because the
 * pool `next` has the same discovery source. */
bool hf_running_pool_rediscovers(const struct hf_running_pool *now,
				 const struct hf_config_pool *next,
				 const Holdfast__BackendState *member);
/* Whether the pool `next` has a new or changed discovery source (DNS or a file), so that its
 * backends can't be predicted. */
bool hf_running_pool_gets_source(const struct hf_running_pool *now,
				 const struct hf_config_pool *next);
/* Predicts the state that a backend of the pool `next` would have after the reload: UP, DOWN,
 * DRAINED or DISABLED. A new backend is assumed to be up. */
enum hf_usable_state hf_running_pool_predict(const struct hf_running_pool *now,
					     const struct hf_config_pool *next,
					     const struct hf_config_backend *backend);

#endif
