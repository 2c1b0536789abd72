/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * This folder has what the nodes of a cluster share, or must compute alike: notices, records, keys,
 * the clock and the Maglev hash. Start here, and with record.h.
 *
 * The notice board: facts that all nodes must know, other than flows (kv_kinds.h). It maps keys
 * to notices, and every node has a copy.
 *
 * **Newest wins**, as with records. Of two notices with the same key the board keeps the greater,
 * by version, then author, then expiry, then body. That is a total order, so merging - keeping the
 * greater - is commutative, associative and idempotent. Boards that have received the same notices
 * are equal, whatever the order (tests/unit/board_test.c).
 *
 * **Versions have a limit that rises with time**, or the greatest one would win for ever. A version
 * is the time in milliseconds since 1970. That of a verdict has a counter in its upper half, which
 * grows at most twice a second. So a node that sends false versions wins only while it keeps
 * sending them.
 *
 * All nodes forget a notice when it expires, by the cluster's clock (stamp.h). No author may fill
 * more than half of the board.
 */
#ifndef HF_CLUSTER_KV_STORE_H
#define HF_CLUSTER_KV_STORE_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "lib/cluster/kv_kinds.h"
#include "lib/cluster/stamp.h"

#define HF_KV_KEY_MAX	  160
#define HF_KV_BODY_MAX	  512
#define HF_KV_ENTRIES_MAX 65536 /* notices */
#define HF_KV_GROUPS	  64	/* groups, which are compared as a whole */

/* The author of a node's notices until its syncd has told it its id. No node has so small an id. */
#define HF_KV_UNKNOWN_AUTHOR 1

struct hf_kv_entry {
	const uint8_t *key, *body;
	uint16_t key_length, body_length;
	struct hf_stamp expires; /* 0: never */
	uint64_t version, author;
};

enum hf_kv_put_result {
	HF_KV_PUT_STORED,    /* it is the newest of its key */
	HF_KV_PUT_NOT_NEWER, /* the board has the same notice, or a newer one */
	HF_KV_PUT_FULL, /* not kept: no room for it or its author, no memory, too long, or no key */
};

/* Whether the notice's version is within its limit. An observation may be a day ahead of the clock.
 * A decision may be as far ahead as any clock can be. */
bool hf_kv_entry_has_valid_version(const struct hf_kv_entry *entry, struct hf_stamp now);

struct hf_kv_store;

/* `chance`: a random number that must stay secret, so that nobody can choose keys that all end up
 * in the same hash chain. Returns NULL if there is no memory. */
struct hf_kv_store *hf_kv_store_new(uint64_t seed);
void hf_kv_store_free(struct hf_kv_store *store);

/* Puts a copy of the notice on the board, if it is the newest of its key. */
enum hf_kv_put_result hf_kv_put(struct hf_kv_store *store, const struct hf_kv_entry *entry);

/* The notice with this key, valid until the board changes. NULL: there is none. */
const struct hf_kv_entry *hf_kv_find(const struct hf_kv_store *store, const uint8_t *key,
				     size_t length);

/* Returns each notice once, and then NULL. *cursor is 0 for the first call. The board must not
 * change before the last one, or notices may be left out. */
const struct hf_kv_entry *hf_kv_next(const struct hf_kv_store *store, uint64_t *cursor);
/* The same for one group. */
const struct hf_kv_entry *hf_kv_next_in_group(const struct hf_kv_store *store, uint32_t group,
					      uint64_t *cursor);

/* Whether the notice has neither expired, nor a version beyond its limit. */
bool hf_kv_entry_is_current(const struct hf_kv_entry *entry, struct hf_stamp now);

/* Forgets the notices that are not current; returns how many. After the clock was set back, an
 * observation from before would otherwise outrank all new ones. */
uint32_t hf_kv_expire(struct hf_kv_store *store, struct hf_stamp now);

/* The group that a key belongs to: 0 to HF_KV_GROUPS - 1. */
uint32_t hf_kv_group_of_key(const uint8_t *key, size_t length);

uint32_t hf_kv_count(const struct hf_kv_store *store);
/* Digests of the board, of a group and of a kind: the same for equal ones, 0 for empty ones. */
uint64_t hf_kv_digest(const struct hf_kv_store *store);
uint64_t hf_kv_group_digest(const struct hf_kv_store *store, uint32_t group);
uint64_t hf_kv_kind_digest(const struct hf_kv_store *store, enum hf_kv_kind kind);

#endif
