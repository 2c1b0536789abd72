/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The KV entry that announces a removed member: a backend that has left its pool's list, but still
 * has flows or can serve as a fallback. While the entry exists, nodes continue to check the
 * backend. The entry also describes the member, for nodes that have started since its removal. No
 * I/O.
 *
 * The key is HF_KV_REMOVED_BACKEND and the member's key. The body is struct hf_removed_kv_body;
 * later releases may append fields.
 */
#ifndef HF_LBNODE_HEALTH_REMOVED_KV_H
#define HF_LBNODE_HEALTH_REMOVED_KV_H

#include "lbnode/discovery/core/members.h"
#include "lib/cluster/kv_store.h"

struct hf_removed_kv_body {
	uint64_t identity, check_digest;
	struct hf_stamp fallback_until; /* 0: the member can't be a fallback */
	uint32_t address[4];
	uint16_t weight, port;
	uint8_t family, is_unchecked, is_dropped;
	uint8_t is_in_use; /* the member serves as a fallback now */
	char pool[HF_CONFIG_NAME_MAX + 1], name[HF_CONFIG_NAME_MAX + 1];
} __attribute__((packed));

void hf_removed_kv_encode(struct hf_removed_kv_body *body, const char *pool,
			  const struct hf_pool_member *member, struct hf_stamp fallback_until);
/* Returns false if the entry is of another kind, or invalid. */
bool hf_removed_kv_decode(const struct hf_kv_entry *entry, struct hf_removed_kv_body *body);
/* Returns the member that the body describes, without the times of its removal. */
struct hf_pool_member hf_removed_kv_to_member(const struct hf_removed_kv_body *body,
					      const struct hf_config_pool *pool);

#endif
