// SPDX-License-Identifier: BSD-2-Clause
#include "lib/cluster/record.h"

#include <errno.h>
#include <string.h>

#define VERSION 1

const struct hf_shard_set hf_all_shards = { .word = { [0 ... HF_SHARDS / 64 - 1] = UINT64_MAX } };

bool hf_record_is_newer(const struct hf_record *a, const struct hf_record *b)
{
	const uint64_t key_a = a->key & ~(uint64_t)HF_RECORD_LOCAL_BITS;
	const uint64_t key_b = b->key & ~(uint64_t)HF_RECORD_LOCAL_BITS;

	if (a->stamp.tenths != b->stamp.tenths)
		return a->stamp.tenths > b->stamp.tenths;
	if (key_a != key_b)
		return key_a > key_b;
	return a->backend > b->backend;
}

bool hf_record_corrects(const struct hf_record *stored, const struct hf_record *received)
{
	return (received->key & HF_RECORD_STATE_MASK) != HF_RECORD_YOUNG_STATE &&
	       hf_record_is_newer(stored, received) &&
	       (stored->backend != received->backend ||
		hf_record_is_closed(stored) != hf_record_is_closed(received));
}

/* Numbers are little-endian on the wire, and in memory (lib/packet/flow_hash.h requires it). */
static void put_number(uint8_t *out, uint64_t value, size_t bytes)
{
	memcpy(out, &value, bytes);
}

static uint64_t get_number(const uint8_t *bytes, size_t length)
{
	uint64_t value = 0;

	memcpy(&value, bytes, length);
	return value;
}

static uint8_t *put_header(uint8_t *out, struct hf_stamp stamp)
{
	out[0] = VERSION;
	put_number(out + 1, stamp.tenths, 4);
	return out + HF_PACKED_HEADER;
}

/* Returns where the next record goes. Leaves out one that is too old. */
static uint8_t *put_record(uint8_t *p, uint64_t key, uint32_t backend, struct hf_age age)
{
	if (age.tenths > HF_RECORD_AGE_MAX)
		return p;
	put_number(p, key >> 8, 7);
	put_number(p + 7, backend, 4);
	put_number(p + 11, age.tenths << 4 | (key & 0xf), 2);
	return p + HF_PACKED_RECORD;
}

size_t hf_records_pack(const struct hf_record *records, uint32_t count, struct hf_stamp now,
		       uint8_t *out)
{
	uint8_t *p = put_header(out, now);

	for (uint32_t i = 0; i < count; i++)
		p = put_record(p, records[i].key, records[i].backend,
			       hf_stamp_age(records[i].stamp, now));
	return p - out;
}

size_t hf_aged_records_pack(const struct hf_aged_record *records, uint32_t count, uint8_t *out)
{
	uint8_t *p = put_header(out, HF_STAMP(0));

	for (uint32_t i = 0; i < count; i++)
		p = put_record(p, records[i].key, records[i].backend, records[i].age);
	return p - out;
}

int hf_records_unpack_at(const uint8_t *bytes, size_t length, struct hf_stamp now,
			 struct hf_record *records, uint32_t capacity)
{
	size_t count =
		length < HF_PACKED_HEADER ? 0 : (length - HF_PACKED_HEADER) / HF_PACKED_RECORD;

	if (length != HF_PACKED_SIZE(count) || count > capacity || bytes[0] != VERSION)
		return -EBADMSG;
	for (size_t i = 0; i < count; i++) {
		const uint8_t *p = bytes + HF_PACKED_SIZE(i);
		uint32_t last = get_number(p + 11, 2);

		records[i] = (struct hf_record){
			.key = get_number(p, 7) << 8 | (last & 0xf),
			.backend = get_number(p + 7, 4),
			.stamp = hf_stamp_before(now, HF_AGE(last >> 4)),
		};
		if (!records[i].backend || !hf_record_flow_hash(&records[i]))
			return -EBADMSG;
	}
	return count;
}

int hf_records_unpack(const uint8_t *bytes, size_t length, struct hf_record *records,
		      uint32_t capacity)
{
	if (length < HF_PACKED_HEADER)
		return -EBADMSG;
	return hf_records_unpack_at(bytes, length, HF_STAMP(get_number(bytes + 1, 4)), records,
				    capacity);
}

size_t hf_flow_hashes_pack(const uint64_t *hashes, uint32_t count, uint8_t *out)
{
	for (uint32_t i = 0; i < count; i++)
		put_number(out + i * HF_PACKED_FLOW_HASH, hashes[i] >> 8, HF_PACKED_FLOW_HASH);
	return (size_t)count * HF_PACKED_FLOW_HASH;
}

int hf_flow_hashes_unpack(const uint8_t *bytes, size_t length, uint64_t *hashes, uint32_t capacity)
{
	size_t count = length / HF_PACKED_FLOW_HASH;

	if (length != count * HF_PACKED_FLOW_HASH || count > capacity)
		return -EBADMSG;
	for (size_t i = 0; i < count; i++) {
		hashes[i] = get_number(bytes + i * HF_PACKED_FLOW_HASH, HF_PACKED_FLOW_HASH) << 8;
		if (!hashes[i])
			return -EBADMSG;
	}
	return count;
}

uint32_t hf_shard_set_next(const struct hf_shard_set *set, uint32_t from)
{
	while (from < HF_SHARDS) {
		uint64_t rest = set->word[from / 64] >> (from % 64);

		if (rest)
			return from + __builtin_ctzll(rest);
		from = (from / 64 + 1) * 64;
	}
	return HF_SHARDS;
}
