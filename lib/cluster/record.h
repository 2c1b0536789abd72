/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * A record says which backend a flow belongs to. It is the copy of a pin (flow table entry) that
 * nodes exchange.
 *
 * **Newest wins.** Of two records with the same flow hash the greater one is kept, by stamp, then
 * state, then backend, compared as numbers. That is a total order, and so merging - keeping the
 * greater - is commutative, associative and idempotent. Nodes that have received the same records
 * hold the same, whatever the path, the order and the number of copies (tests/unit/record_test.c
 * proves it over the whole rule).
 *
 * A record's **stamp** is the time when the flow's node last confirmed it, by the cluster's clock
 * (stamp.h). This clock starts as the node's own and never falls behind that of another member
 * (Lamport's rule, 1978), so a flow's later record has a later stamp even if the nodes' clocks
 * differ.
 *
 * A packed record has 13 bytes, little-endian:
 *
 *      0                           7               11              13
 *      | flow hash >> 8 (7 bytes)  | backend       | age:12 state:4|
 *
 * Packed records follow a header of 5 bytes: version 1, and the batch's stamp, from which a
 * record's age is counted in tenths of a second. 12 bits are 409 s, more than twice a record's
 * lifetime. Of the flow hash's 64 bits a record carries the 56 that a pin can store
 * (lbnode/bpf/maps/pin.h).
 */
#ifndef HF_RECORD_H
#define HF_RECORD_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "lib/cluster/stamp.h"
#include "lib/packet/shard.h"

/* A node that stores a flow's record for the cluster forgets it if it is not refreshed for this
 * long. Records are refreshed each minute, so they survive two lost refreshes. */
#define HF_RECORD_LIFETIME HF_AGE(200 * HF_STAMPS_PER_SECOND)
/* The highest age that fits in a packed record, in tenths of a second. */
#define HF_RECORD_AGE_MAX 4095

#define HF_PACKED_HEADER    5
#define HF_PACKED_RECORD    13
#define HF_PACKED_SIZE(n)   (HF_PACKED_HEADER + (size_t)(n)*HF_PACKED_RECORD)
#define HF_PACKED_FLOW_HASH 7

/* The fields in the lowest byte of hf_record.key. */
#define HF_RECORD_STATE_MASK 0x07 /* the state of the flow table entry (enum hf_pin_state) */
/* The flow's backend is not the one that the Maglev table gives it. */
#define HF_RECORD_EXCEPTION 0x08
/* These bits are for the private use of the node that stores the record. They are neither sent nor
 * compared. */
#define HF_RECORD_LOCAL_BITS 0xf0

struct hf_record {
	/* Bits 8 to 63: the flow hash. Bits 0 to 3: HF_RECORD_STATE_MASK and
	 * HF_RECORD_EXCEPTION. */
	uint64_t key;
	uint32_t backend; /* hash of the backend's identity, the same on every node; never 0 */
	struct hf_stamp stamp;
};

/* A flow's record with an age instead of a time. lbnode sends these to its local syncd, because
 * lbnode does not know the cluster's clock. */
struct hf_aged_record {
	uint64_t key;
	uint32_t backend;
	struct hf_age age;
};

#define HF_FLOW_HASH_MASK (~(uint64_t)0xff)

static inline uint64_t hf_record_flow_hash(const struct hf_record *record)
{
	return record->key & HF_FLOW_HASH_MASK;
}

/* Bit n is set if state n of enum hf_pin_state means that the client has closed or reset its
 * connection. */
#define HF_RECORD_CLOSED_STATES 0x90

/* The state of a UDP flow that is not established yet. Its record is backdated so that it expires
 * soon, and so loses against any other. */
#define HF_RECORD_YOUNG_STATE 5

static inline bool hf_record_is_closed(const struct hf_record *record)
{
	return HF_RECORD_CLOSED_STATES >> (record->key & HF_RECORD_STATE_MASK) & 1;
}

/* Whether `stored` is newer than `received`, and differs from it in the backend or in being closed.
 * The sender of `received` then has an outdated flow table entry, and must be sent `stored`. That
 * does not hold for a young flow, whose record is older than the flow. */
bool hf_record_corrects(const struct hf_record *stored, const struct hf_record *received);

/* Whether the record is of an open flow whose sender has seen no packets lately, which senders
 * signal by a high age (lbnode/flows/core/sharing.h). Such a record only keeps the flow from
 * expiring. It never replaces a flow table entry that another node has made. */
static inline bool hf_record_is_silent(const struct hf_record *record, struct hf_age age)
{
	return !hf_record_is_closed(record) && age.tenths >= 90 * HF_STAMPS_PER_SECOND;
}

/* Whether `a` replaces `b`, which has the same flow hash. False if they are equal. */
bool hf_record_is_newer(const struct hf_record *a, const struct hf_record *b);

/* Writes header and records to `out`, of HF_PACKED_SIZE(count) bytes. `now`: the batch's stamp.
 * Records older than HF_RECORD_AGE_MAX are left out. Returns the number of bytes. */
size_t hf_records_pack(const struct hf_record *records, uint32_t count, struct hf_stamp now,
		       uint8_t *out);

/* Like hf_records_pack(), for the syncd on this machine, which reads the batch by
 * hf_records_unpack_at(). */
size_t hf_aged_records_pack(const struct hf_aged_record *records, uint32_t count, uint8_t *out);

/* Reads at most `capacity` records. Returns their number, or -EBADMSG if the bytes are not a valid
 * batch: they have another version, a length that does not fit, or a record without flow hash or
 * backend. */
int hf_records_unpack(const uint8_t *bytes, size_t length, struct hf_record *records,
		      uint32_t capacity);

/* Like hf_records_unpack(), for a batch from this machine, whose sender does not know the cluster's
 * clock: ages count from `now`, not from the batch's stamp. */
int hf_records_unpack_at(const uint8_t *bytes, size_t length, struct hf_stamp now,
			 struct hf_record *records, uint32_t capacity);

/* Pack and unpack flow hashes alone, 7 bytes each, without a header. `out` must be large enough for
 * them. */
size_t hf_flow_hashes_pack(const uint64_t *hashes, uint32_t count, uint8_t *out);
int hf_flow_hashes_unpack(const uint8_t *bytes, size_t length, uint64_t *hashes, uint32_t capacity);

/* A set of shards, with a bit for each. A shard is one of HF_SHARDS equal parts of the range of
 * flow hashes. */
struct hf_shard_set {
	uint64_t word[HF_SHARDS / 64];
};

extern const struct hf_shard_set hf_all_shards;

static inline bool hf_shard_set_has(const struct hf_shard_set *set, uint32_t shard)
{
	return set->word[shard / 64] >> (shard % 64) & 1;
}

static inline void hf_shard_set_add(struct hf_shard_set *set, uint32_t shard)
{
	set->word[shard / 64] |= 1ULL << (shard % 64);
}

static inline void hf_shard_set_remove(struct hf_shard_set *set, uint32_t shard)
{
	set->word[shard / 64] &= ~(1ULL << (shard % 64));
}

/* The first shard of the set at or after `from`; HF_SHARDS: none. */
uint32_t hf_shard_set_next(const struct hf_shard_set *set, uint32_t from);

#endif
