/* SPDX-License-Identifier: BSD-2-Clause */
/* The key of an entry about one pool member (backend), in the key-value (KV) store that all nodes
 * replicate. The bytes of this struct are the key. */
#ifndef HF_LBNODE_HEALTH_MEMBER_KV_H
#define HF_LBNODE_HEALTH_MEMBER_KV_H

#include <stddef.h>
#include <string.h>

#include "lib/cluster/kv_store.h"

struct hf_member_kv_key {
	/* An enum hf_kv_kind. */
	uint8_t kind;
	/* The hash that identifies the member on all nodes (hf_health_key()). */
	uint64_t member;
	/* ID of the node that the entry is about; 0: the key ends before this field. */
	uint64_t node;
} __attribute__((packed));

static inline uint16_t hf_member_kv_key_length(const struct hf_member_kv_key *key)
{
	return key->node ? sizeof(*key) : offsetof(struct hf_member_kv_key, node);
}

/* Returns an entry without a version, which points to `key` and `body`. */
static inline struct hf_kv_entry hf_member_kv_entry(const struct hf_member_kv_key *key,
						    const void *body, uint16_t length,
						    struct hf_stamp expires)
{
	return (struct hf_kv_entry){ .key = (const uint8_t *)key,
				     .key_length = hf_member_kv_key_length(key),
				     .body = body,
				     .body_length = length,
				     .expires = expires };
}

/* Parses the entry's key. Returns false if the entry is not of this kind. */
static inline bool hf_member_kv_key_parse(const struct hf_kv_entry *entry, uint8_t kind,
					  struct hf_member_kv_key *key)
{
	*key = (struct hf_member_kv_key){ 0 };
	if (entry->key[0] != kind || entry->key_length > sizeof(*key))
		return false;
	memcpy(key, entry->key, entry->key_length);
	return entry->key_length == hf_member_kv_key_length(key);
}

static inline const struct hf_kv_entry *
hf_member_kv_find(const struct hf_kv_store *store, uint8_t kind, uint64_t member, uint64_t node)
{
	const struct hf_member_kv_key key = { kind, member, node };

	return hf_kv_find(store, (const uint8_t *)&key, hf_member_kv_key_length(&key));
}

#endif
