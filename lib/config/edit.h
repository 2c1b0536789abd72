/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Matches the pools and listed backends of two configurations, so that operators' decisions stay
 * with them through an edit. No I/O.
 *
 * A pool is the same if it keeps its name. One with a new name is the same as a pool whose name has
 * gone, if it has one of that pool's services. Within a pool, a backend is the same if it keeps its
 * address. Of the others, it is the same if it keeps its name. So if two servers swap their names,
 * each keeps its own decisions. A discovered backend is the same if it keeps its name. One that
 * passes from `backends` to DNS, or back, is the same by its address.
 *
 * A **target** is "POOL/BACKEND", or "+/BACKEND" for the backends of that name in all pools.
 */
#ifndef HF_CONFIG_EDIT_H
#define HF_CONFIG_EDIT_H

#include "lib/config/predecessors.h"

struct hf_config_edit {
	const struct hf_config *old, *next;
	/* The old pool for each of next->pools; NULL: the pool is new. */
	const struct hf_config_pool **old_pool;
	/* The pools of both configurations whose name or listed backends differ in the other, and
	 * those that lose a service to another pool. */
	const struct hf_config_pool **changed;
	uint32_t changed_count;
	/* The pools that take over a service from a pool that is not the same. */
	struct hf_predecessor *takeovers;
	uint32_t takeover_count;
};

/* Both configurations must outlive the edit. Returns 0 or -ENOMEM; free it in both cases. */
int hf_config_edit_init(struct hf_config_edit *edit, const struct hf_config *old,
			const struct hf_config *next);
void hf_config_edit_free(struct hf_config_edit *edit);

/* Returns the first new pool that is the same as this pool of the old configuration, or NULL. */
const struct hf_config_pool *hf_config_edit_successor(const struct hf_config_edit *edit,
						      const struct hf_config_pool *old);

/* Returns the backend of `to` that is the same as this one of `from`, or NULL. It works in both
 * directions. */
const struct hf_config_backend *hf_config_matching_backend(const struct hf_config_pool *from,
							   const struct hf_config_backend *backend,
							   const struct hf_config_pool *to);

/* Whether the edit may change which servers `target` means. A target is "POOL/BACKEND", or
 * "+/BACKEND" for all pools. */
bool hf_config_edit_touches(const struct hf_config_edit *edit, const char *target);

/* Translates a target ("POOL/BACKEND" or "+/BACKEND") through the edit: calls found() with each
 * target that names the same servers afterwards. It may report one more than once. */
void hf_config_edit_map_target(const struct hf_config_edit *edit, const char *target,
			       void (*found)(void *context, const char *next_target),
			       void *context);

/* Calls found() with each further target that names the same servers in a pool which takes over a
 * service from theirs. */
void hf_config_edit_map_takeovers(const struct hf_config_edit *edit, const char *target,
				  void (*found)(void *context, const char *next_target),
				  void *context);

/* Given a target ("POOL/BACKEND") in the new configuration, returns the same backend in the old
 * one, or NULL if the backend is new. */
const struct hf_config_backend *hf_config_edit_origin(const struct hf_config_edit *edit,
						      const char *target);

/* Returns a hash of an address, which is never 0. It is stored in KV entries: never change it. */
uint64_t hf_backend_address_hash(const struct hf_address *address);
/* Returns the greatest hf_backend_address_hash() of the listed backends that match `target`
 * ("POOL/BACKEND", or "+/BACKEND" for all pools), or 0 if none matches. */
uint64_t hf_config_target_address_hash(const struct hf_config *config, const char *target);

#endif
