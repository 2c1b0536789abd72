/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The entry that announces a removed member, in the key-value (KV) store that all nodes replicate.
 * A removed member is a backend that has left its pool's list, but is still needed: it has flows,
 * or can serve as a fallback if the list has no usable member left. While the entry exists, nodes
 * continue to check the backend's health. The entry also describes the member, for nodes that have
 * started since its removal. No I/O.
 *
 * The entry's key is HF_KV_REMOVED_BACKEND and the hash that identifies the member
 * (hf_health_key()). Its body is this struct; later releases may append fields.
 */
#ifndef HF_LBNODE_HEALTH_REMOVED_KV_H
#define HF_LBNODE_HEALTH_REMOVED_KV_H

#include "lbnode/discovery/core/members.h"
#include "lib/cluster/kv_store.h"

struct hf_removed_kv_body {
	/* Hashes of the backend's tunnel endpoint, and of its health check's settings at its
	 * removal. */
	uint64_t identity, check_digest;
	/* The time limit for serving as a fallback, on the cluster's clock; 0: the member can't be
	 * one. */
	struct hf_stamp fallback_until_stamp;
	uint32_t address[4];
	uint16_t weight, port;
	/* `family` is 4 or 6. The flags are those of struct hf_pool_member and its `removal`. */
	uint8_t family, is_unchecked, is_dropped_by_source;
	uint8_t is_fallback; /* the member serves as a fallback now */
	char pool[HF_CONFIG_NAME_MAX + 1], name[HF_CONFIG_NAME_MAX + 1];
} __attribute__((packed));

void hf_removed_kv_encode(struct hf_removed_kv_body *body, const char *pool,
			  const struct hf_pool_member *member, struct hf_stamp fallback_until);
/* Returns false if the entry is of another kind, or invalid. */
bool hf_removed_kv_decode(const struct hf_kv_entry *entry, struct hf_removed_kv_body *body);
/* Returns the member that the body describes. The caller must set the times in its `removal`
 * field. */
struct hf_pool_member hf_removed_kv_to_member(const struct hf_removed_kv_body *body,
					      const struct hf_config_pool *pool);

#endif
