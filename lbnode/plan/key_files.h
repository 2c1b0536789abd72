/* SPDX-License-Identifier: BSD-2-Clause */
/* The key files that the configuration names: the cluster's, and those of pools. */
#ifndef HF_LBNODE_KEY_FILES_H
#define HF_LBNODE_KEY_FILES_H

#include "lbnode/plan/core/server_ids.h"
#include "lib/cluster/keys.h"
#include "lib/config/config.h"

/* Reads the cluster's keys. 0 or a negative errno, logged. */
int hf_key_file_read(const struct hf_config *config, struct hf_key_ring *keys);

/* Reads the cluster's keys again into `next`, since they may have been rotated. -EINVAL: the flow
 * key differs from that in `now`, under which the flow table was filled. */
int hf_key_file_reload(const struct hf_config *config, const struct hf_key_ring *current,
		       struct hf_key_ring *next);

/* Reads the keys of connection IDs and of cookies, and the client certificates of checks.
 * Returns the keys of each pool, which the caller gives to hf_pool_keys_free(); or NULL, logged. */
struct hf_pool_keys *hf_pool_keys_read(const struct hf_config *config);
void hf_pool_keys_free(struct hf_pool_keys *keys, const struct hf_config *config);

#endif
