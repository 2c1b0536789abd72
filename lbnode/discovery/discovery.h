/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Service discovery: this folder finds the pool members (backends) that the configuration does not
 * list. Start here; core/members.h merges them with the configured backends.
 *
 * Each pool can have one source of members: a file or a DNS name. A file is polled twice a second,
 * and DNS is queried again when an answer expires.
 *
 * If a source fails, or reports no members, its last good list stays in use. That list is stored in
 * /var/lib/holdfast, so it survives restarts. A pool whose source is changed keeps its old backends
 * until the new source has answered.
 */
#ifndef HF_LBNODE_DISCOVERY_DISCOVERY_H
#define HF_LBNODE_DISCOVERY_DISCOVERY_H

#include <uv.h>

#include "lbnode/discovery/core/members.h"
#include "lib/base/format.h"

struct hf_discovery;

#define HF_STORED_LIST_SOURCE "# source: "
/* Formats the first line of a stored list, which names its source, without the newline. */
const char *hf_stored_list_source_line(const struct hf_config_discover *discover,
				       char text[HF_FORMAT_SIZE]);

/*
 * Loads the sources' lists from disk, where the previous lbnode process has stored them. `config`
 * is the configuration which that process had. `config` and `instance` must outlive the result,
 * which the caller frees with hf_discovery_delete(). Returns NULL if out of memory.
 */
struct hf_discovery *hf_discovery_load(const struct hf_config *config, const char *instance);

/* Creates the discovery state for the next configuration, with the same ownership rules as
 * hf_discovery_load(). Carries over the lists of `old`, and reads the member files. After
 * hf_discovery_start(), on_change() is called whenever the members must be rebuilt. */
struct hf_discovery *hf_discovery_new(const struct hf_config *config,
				      const struct hf_discovery *old,
				      void (*on_change)(void *context), void *context);
/* Starts watching the sources. If memory runs out for a source, it is not watched, and its last
 * list stays in use. */
void hf_discovery_start(struct hf_discovery *discovery, uv_loop_t *loop);
/* Frees the state; accepts NULL. If hf_discovery_start() was called, the event loop must run once
 * more afterwards. */
void hf_discovery_delete(struct hf_discovery *discovery);

/* Builds the members of all pools from the sources' last lists. skipped[i] is set to the number of
 * discovered backends that pool i can't use. The result is that of hf_all_members_new(). */
struct hf_all_members *hf_discovery_build_members(const struct hf_discovery *discovery,
						  uint32_t *skipped);
/* Records that the members last built are now in force, and saves the lists that have changed. */
void hf_discovery_commit(struct hf_discovery *discovery);
/* For new lists that together have too many backends. Of the lists that have changed since the last
 * commit, rolls back the longest, and logs `reason`. Returns false if no list has changed. */
bool hf_discovery_reject_longest_list(struct hf_discovery *discovery, const char *reason);

/* Returns why the members of the pool with this index may be outdated, or NULL. `discovery` may be
 * NULL. */
const char *hf_discovery_error(const struct hf_discovery *discovery, uint32_t pool);
/* Whether the pool still uses the backends that it had before its source was changed. `discovery`
 * may be NULL. */
bool hf_discovery_is_switching_source(const struct hf_discovery *discovery, uint32_t pool);

/* Like hf_discovery_new(), but only carries the lists over, and reads no member file. The result
 * must not be started. */
struct hf_discovery *hf_discovery_preview(const struct hf_config *config,
					  const struct hf_discovery *old);

/* Returns the number of pools whose latest list is not in force yet. */
uint32_t hf_discovery_count_uncommitted(const struct hf_discovery *discovery);

#endif
