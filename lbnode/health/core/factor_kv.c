// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/health/core/factor_kv.h"

static const struct hf_kv_entry *find_entry(const struct hf_kv_store *store, enum hf_kv_kind kind,
					    uint64_t key)
{
	const struct hf_kv_entry *entry = hf_member_kv_find(store, kind, key, 0);

	return entry && entry->body_length >= sizeof(uint32_t) ? entry : NULL;
}

static uint32_t read_body(const struct hf_kv_entry *entry)
{
	uint32_t value;

	memcpy(&value, entry->body, sizeof(value));
	return value;
}

/* An entry from the future, as after the clock was set back, counts as old, so that it is
 * renewed. */
static uint32_t age_of_entry(const struct hf_kv_entry *entry, uint32_t ttl, struct hf_stamp stamp)
{
	const int64_t age = (int64_t)stamp.tenths + ttl - entry->expires.tenths;

	if (age < -HF_CLOCK_JUMP)
		return ttl;
	return age > 0 ? age : 0;
}

static void publish_entry(const struct hf_kv_access *kv, struct hf_member_kv_key key,
			  uint32_t value, uint32_t ttl)
{
	const struct hf_stamp expires = HF_STAMP(kv->stamp.tenths + ttl);

	kv->publish(kv->context, hf_member_kv_entry(&key, &value, sizeof(value), expires), kv->now);
}

struct hf_factor_leader hf_factor_leader(const struct hf_kv_store *store, uint64_t pool_key,
					 struct hf_stamp stamp)
{
	const struct hf_kv_entry *entry = find_entry(store, HF_KV_FACTOR_LEADER, pool_key);

	if (!entry)
		return (struct hf_factor_leader){ .node = 0 };
	return (struct hf_factor_leader){ entry->author, read_body(entry),
					  age_of_entry(entry, HF_FACTOR_LEADER_TTL, stamp) };
}

void hf_factor_claim_pool(const struct hf_kv_access *kv, uint64_t pool_key, uint32_t reporting)
{
	publish_entry(kv, (struct hf_member_kv_key){ HF_KV_FACTOR_LEADER, pool_key, 0 }, reporting,
		      HF_FACTOR_LEADER_TTL);
}

uint32_t hf_factor_in_force(const struct hf_kv_store *store, uint64_t pool_key, uint64_t member_key)
{
	const struct hf_kv_entry *entry = find_entry(store, HF_KV_FACTOR, member_key);
	const uint32_t factor = entry ? read_body(entry) : HF_FACTOR_ONE;

	if (factor < HF_FACTOR_MIN || factor > HF_FACTOR_MAX ||
	    !find_entry(store, HF_KV_FACTOR_LEADER, pool_key))
		return HF_FACTOR_ONE;
	return factor;
}

uint32_t hf_factor_age(const struct hf_kv_store *store, uint64_t member_key, struct hf_stamp stamp)
{
	const struct hf_kv_entry *entry = find_entry(store, HF_KV_FACTOR, member_key);

	return entry ? age_of_entry(entry, HF_FACTOR_TTL, stamp) : HF_FACTOR_TTL;
}

void hf_factor_publish(const struct hf_kv_access *kv, uint64_t member_key, uint32_t factor)
{
	publish_entry(kv, (struct hf_member_kv_key){ HF_KV_FACTOR, member_key, 0 }, factor,
		      HF_FACTOR_TTL);
}
