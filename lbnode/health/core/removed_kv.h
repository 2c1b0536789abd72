/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The notice that a removed member still has flows or is a fallback. It makes checkers go on with
 * their checks. It also describes the member, for nodes that have started since. No I/O.
 *
 * The key is HF_KV_REMOVED_BACKEND and the member's key. The body, of which a later release may add
 * to the end, is struct hf_removed_kv_body.
 */
#ifndef HF_LBNODE_HEALTH_REMOVED_KV_H
#define HF_LBNODE_HEALTH_REMOVED_KV_H

#include "lbnode/discovery/core/members.h"
#include "lib/cluster/kv_store.h"

struct hf_removed_kv_body {
	uint64_t identity, check_digest;
	struct hf_stamp fallback_until; /* 0: it is not a fallback */
	uint32_t address[4];
	uint16_t weight, port;
	uint8_t family, is_unchecked, is_dropped;
	uint8_t is_in_use; /* as a fallback */
	char pool[HF_CONFIG_NAME_MAX + 1], name[HF_CONFIG_NAME_MAX + 1];
} __attribute__((packed));

void hf_removed_kv_encode(struct hf_removed_kv_body *body, const char *pool,
			  const struct hf_pool_member *member, struct hf_stamp fallback_until);
/* Returns false if the notice is of another kind, or invalid. */
bool hf_removed_kv_decode(const struct hf_kv_entry *entry, struct hf_removed_kv_body *body);
/* Returns the member that the body describes, without the times of its removal. */
struct hf_pool_member hf_removed_kv_to_member(const struct hf_removed_kv_body *body,
					      const struct hf_config_pool *pool);

#endif
