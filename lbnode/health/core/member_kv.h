/* SPDX-License-Identifier: BSD-2-Clause */
/* The key of a KV entry (a fact that all nodes share) about one pool member. It consists of the
 * entry's kind, the member's key (hf_health_key()), and optionally a node's ID. */
#ifndef HF_LBNODE_HEALTH_MEMBER_KV_H
#define HF_LBNODE_HEALTH_MEMBER_KV_H

#include <stddef.h>
#include <string.h>

#include "lib/cluster/kv_store.h"

struct hf_member_kv_key {
	uint8_t kind;
	uint64_t member;
	uint64_t node; /* 0: the key has no node ID, and is shorter */
} __attribute__((packed));

static inline uint16_t hf_member_kv_key_length(const struct hf_member_kv_key *key)
{
	return key->node ? sizeof(*key) : offsetof(struct hf_member_kv_key, node);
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

static inline const struct hf_kv_entry *hf_member_kv_find(const struct hf_kv_store *store,
							  struct hf_member_kv_key key)
{
	return hf_kv_find(store, (const uint8_t *)&key, hf_member_kv_key_length(&key));
}

#endif
