/* SPDX-License-Identifier: BSD-2-Clause */
/* Reads the key files that the configuration names: the cluster's, and those of pools. */
#ifndef HF_LBNODE_KEY_FILES_H
#define HF_LBNODE_KEY_FILES_H

#include "lbnode/plan/core/server_ids.h"
#include "lib/cluster/keys.h"
#include "lib/config/config.h"

/* Reads the cluster's keys. Returns 0 or a negative errno, which is logged. */
int hf_key_file_read(const struct hf_config *config, struct hf_key_ring *keys);

/* Reads the cluster's keys again into `next`, since they may have been rotated. Returns 0 or a
 * negative errno. The key of the flow hash must be the same as in `current`, because the flow
 * table's entries were hashed with it; otherwise the result is -EINVAL. */
int hf_key_file_reload(const struct hf_config *config, const struct hf_key_ring *current,
		       struct hf_key_ring *next);

/* Reads the keys for QUIC connection IDs and TCP cookies, and the client certificates of health
 * checks. Returns an array with the keys of each pool, to be freed with hf_pool_keys_free(); or
 * NULL after logging an error. */
struct hf_pool_keys *hf_pool_keys_read(const struct hf_config *config);
void hf_pool_keys_free(struct hf_pool_keys *keys, const struct hf_config *config);

#endif
