/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * This folder has what the nodes of a cluster share, or must compute alike: KV entries, records,
 * keys, the clock and the Maglev hash. Start here, and with record.h.
 *
 * The key-value store (KV store) holds the facts that all nodes must know, other than flows
 * (kv_kinds.h). Every node has a copy.
 *
 * **Newest wins**, as with records. Of two entries with the same key the store retains the greater,
 * by version, then author, then expiry, then body. That is a total order, so merging - retaining
 * the greater - is commutative, associative and idempotent. Stores that have received the same
 * entries are equal, whatever the order (tests/unit/board_test.c).
 *
 * **Versions have a limit that rises with time**, or the greatest one would win for ever. A version
 * is the time in milliseconds since 1970. A verdict's version has a counter in its upper half,
 * which grows at most twice a second. So a node that sends false versions wins only while it keeps
 * sending them.
 *
 * All nodes delete an entry when it expires, by the cluster's clock (stamp.h). Each kind has its
 * own quota (hf_kv_quota_of()), of which no author may use more than half.
 */
#ifndef HF_CLUSTER_KV_STORE_H
#define HF_CLUSTER_KV_STORE_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "lib/cluster/kv_kinds.h"
#include "lib/cluster/stamp.h"

#define HF_KV_KEY_MAX  160
#define HF_KV_BODY_MAX 512
/* Entries are hashed into this many groups. Nodes compare the groups' digests to find where their
 * stores differ. */
#define HF_KV_GROUPS 64

/* The author id in the entries that lbnode makes before syncd has told it the node's real id. Real
 * ids are 64-bit hashes, so they don't collide with it. */
#define HF_KV_UNKNOWN_AUTHOR 1

struct hf_kv_entry {
	const uint8_t *key, *body;
	uint16_t key_length, body_length;
	struct hf_stamp expires; /* 0: never */
	uint64_t version, author;
};

enum hf_kv_put_result {
	HF_KV_PUT_STORED,    /* the entry is the newest for its key */
	HF_KV_PUT_NOT_NEWER, /* the store has the same entry, or a newer one */
	/* The entry was not stored: its kind's quota or its author's share is used up, memory is
	 * short, the entry is too long, or its key is empty. */
	HF_KV_PUT_FULL,
};

/* Whether the entry's version, which is a time, is not too far in the future. Otherwise one wrong
 * entry would win for ever. An observation, such as a health result, may be a day ahead of `now`.
 * An operator's decision may be ahead by the clock's whole range. */
bool hf_kv_entry_has_valid_version(const struct hf_kv_entry *entry, struct hf_stamp now);

struct hf_kv_store;

/* `seed` is a random number that must stay secret, so that nobody can choose keys that collide.
 * Returns NULL if there is no memory. */
struct hf_kv_store *hf_kv_store_new(uint64_t seed);
void hf_kv_store_free(struct hf_kv_store *store);

/* Puts a copy of the entry into the store, if it is the newest for its key. */
enum hf_kv_put_result hf_kv_put(struct hf_kv_store *store, const struct hf_kv_entry *entry);

/* Returns the entry with this key, or NULL. The entry is valid until the store changes. */
const struct hf_kv_entry *hf_kv_find(const struct hf_kv_store *store, const uint8_t *key,
				     size_t length);

/* Returns each entry once, and then NULL. *cursor is 0 for the first call. Entries may be replaced
 * between calls. If one is added, others may be left out or repeated. */
const struct hf_kv_entry *hf_kv_next(const struct hf_kv_store *store, uint64_t *cursor);
/* Like hf_kv_next(), for one group. */
const struct hf_kv_entry *hf_kv_next_in_group(const struct hf_kv_store *store, uint32_t group,
					      uint64_t *cursor);

/* Whether the entry has neither expired, nor a version beyond its limit. */
bool hf_kv_entry_is_current(const struct hf_kv_entry *entry, struct hf_stamp now);

/* Deletes the entries that have expired, or whose version is too far in the future, and returns how
 * many. The latter exist after the clock was set back, and would otherwise win over all new
 * entries. */
uint32_t hf_kv_expire(struct hf_kv_store *store, struct hf_stamp now);

/* The group that a key belongs to: 0 to HF_KV_GROUPS - 1. */
uint32_t hf_kv_group_of_key(const uint8_t *key, size_t length);

uint32_t hf_kv_count(const struct hf_kv_store *store);
/* Digests of the whole store, of a group and of a kind. Equal sets of entries have equal digests,
 * and an empty set has 0. */
uint64_t hf_kv_digest(const struct hf_kv_store *store);
uint64_t hf_kv_group_digest(const struct hf_kv_store *store, uint32_t group);
uint64_t hf_kv_kind_digest(const struct hf_kv_store *store, enum hf_kv_kind kind);
uint32_t hf_kv_count_kind(const struct hf_kv_store *store, enum hf_kv_kind kind);
/* Whether the store has any entry of this kind. */
bool hf_kv_has_kind(const struct hf_kv_store *store, enum hf_kv_kind kind);

#endif
