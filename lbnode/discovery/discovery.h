/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * This folder finds the members of pools that the configuration does not list. Start here;
 * core/members.h joins them with those that it does list.
 *
 * Follows the sources of pools' members: files and DNS. It looks at a file twice a second, and asks
 * DNS again when an answer expires.
 *
 * If a source fails, or reports no members, its last good report stays in use. That report is kept
 * in /var/lib/holdfast, so it outlives restarts. A pool that gets another source keeps its former
 * backends until that has answered.
 */
#ifndef HF_LBNODE_DISCOVERY_DISCOVERY_H
#define HF_LBNODE_DISCOVERY_DISCOVERY_H

#include <uv.h>

#include "lbnode/discovery/core/members.h"

struct hf_discovery;

/*
 * Returns the sources as the previous lbnode left them, which had this configuration. `config` and
 * `instance` must outlive the result, which the caller frees with hf_discovery_delete(). Returns
 * NULL without memory.
 */
struct hf_discovery *hf_discovery_load(const struct hf_config *config, const char *instance);

/* The same for the next configuration. It takes over what `former` knows, and reads the files.
 * After hf_discovery_start() changed() is called whenever the members must be made again. */
struct hf_discovery *hf_discovery_new(const struct hf_config *config,
				      const struct hf_discovery *old,
				      void (*on_change)(void *context), void *context);
/* Follows the sources from now on. A source for which there is no memory is not followed: its last
 * report stays in use. */
void hf_discovery_start(struct hf_discovery *discovery, uv_loop_t *loop);
/* Accepts NULL. After hf_discovery_start() the loop must run once more. */
void hf_discovery_delete(struct hf_discovery *discovery);

/* Makes the members of all pools with the last reports, as hf_all_members_new() does. */
struct hf_all_members *hf_discovery_build_members(const struct hf_discovery *discovery,
						  uint32_t *skipped);
/* Notes that those members are in force, and stores the lists that have changed. */
void hf_discovery_commit(struct hf_discovery *discovery);
/* Refuses the longest of the lists that have changed since then, for this reason. Returns false if
 * there is none. */
bool hf_discovery_reject_longest_list(struct hf_discovery *discovery, const char *reason);

/* Why the members of the pool with this index may be outdated, or NULL. Both accept NULL. */
const char *hf_discovery_error(const struct hf_discovery *discovery, uint32_t pool);
/* Whether the pool has the backends from before its source changed. */
bool hf_discovery_is_switching_source(const struct hf_discovery *discovery, uint32_t pool);

#endif
