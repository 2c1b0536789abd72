// SPDX-License-Identifier: BSD-2-Clause
/*
 * Parses the weight that a backend reports in its response to an HTTP health check, and shares it
 * with all nodes as an entry of the cluster's KV store. Several nodes, the checkers, check a
 * backend; only one of them publishes its weight.
 *
 * The entry's key is HF_KV_WEIGHT (1 byte) and `member_key` (8 bytes), a hash that identifies the
 * backend. Its body is the time of the last change (4 bytes) and the weight (4 bytes). The weight
 * is absent if the backend no longer reports one. Stamps are times on the cluster's clock, in
 * tenths of a second.
 */
#include "lbnode/health/core/reported_weight.h"

#include <stdlib.h>
#include <string.h>

#define WEIGHT_KEY_LENGTH 9
#define DIGITS		  "0123456789"

/* In tenths of a second: how long an entry is valid (a day), and after how long it is published
 * again (an hour). */
#define WEIGHT_TTL     (86400U * 10)
#define WEIGHT_REFRESH (3600U * 10)
/* No more backends get a reported weight once the KV store has this many entries, so that health
 * check results always have space. */
#define KV_COUNT_MAX (HF_KV_ENTRIES_MAX / 4)

/* Parses a decimal number, and rounds it to a whole number with two significant digits. A positive
 * number is never rounded down to 0. */
struct hf_reported_weight hf_reported_weight_parse(const char *text)
{
	const struct hf_reported_weight none = { .is_known = false };
	const char *end = text + strspn(text, DIGITS);
	const double number = strtod(text, NULL);
	uint32_t step = number < 100 ? 1 : 10, value;

	if (end == text)
		return none;
	if (*end == '.')
		end += 1 + strspn(end + 1, DIGITS);
	if (*end || number > HF_REPORTED_WEIGHT_MAX)
		return none;
	value = (uint32_t)(number + step / 2.0) / step * step;
	return (struct hf_reported_weight){ true, value || number == 0 ? value : 1 };
}

/* Writes the entry's key to `bytes`, and returns the entry or NULL. */
static const struct hf_kv_entry *find_weight_entry(const struct hf_kv_store *store,
						   uint64_t member_key,
						   uint8_t bytes[WEIGHT_KEY_LENGTH])
{
	bytes[0] = HF_KV_WEIGHT;
	memcpy(bytes + 1, &member_key, sizeof(member_key));
	return hf_kv_find(store, bytes, WEIGHT_KEY_LENGTH);
}

struct hf_reported_weight hf_reported_weight_read(const struct hf_kv_store *store,
						  uint64_t member_key)
{
	uint8_t bytes[WEIGHT_KEY_LENGTH];
	const struct hf_kv_entry *entry = find_weight_entry(store, member_key, bytes);
	uint32_t value = UINT32_MAX;

	if (entry && entry->body_length >= 8)
		memcpy(&value, entry->body + 4, 4);
	return value <= HF_REPORTED_WEIGHT_MAX ? (struct hf_reported_weight){ true, value }
					       : (struct hf_reported_weight){ false, 0 };
}

/* Returns the ID of the first checker that has not voted that the backend is down, or 0. */
uint64_t hf_reported_weight_publisher(const struct hf_kv_store *store, uint64_t member_key,
				      const uint64_t *checkers, uint32_t count)
{
	for (uint32_t i = 0; i < count; i++) {
		const struct hf_vote vote = hf_vote_read(store, member_key, checkers[i]);

		if (!vote.exists || vote.up)
			return checkers[i];
	}
	return 0;
}

/* Whether the weight has appeared, has disappeared, or differs by a tenth or more. */
static bool is_significant_change(struct hf_reported_weight from, struct hf_reported_weight to)
{
	const uint32_t difference =
		from.value > to.value ? from.value - to.value : to.value - from.value;

	return from.is_known != to.is_known || (difference && 10 * difference >= from.value);
}

/* Builds an entry if the weight has changed significantly and the rate limit allows it, or if the
 * old entry is due for a refresh. Returns false otherwise. */
bool hf_reported_weight_build(struct hf_health_kv_buf *out, const struct hf_kv_store *store,
			      uint64_t member_key, uint64_t self,
			      struct hf_reported_weight reported, struct hf_stamp stamp,
			      uint64_t version)
{
	const struct hf_kv_entry *old = find_weight_entry(store, member_key, out->key);
	struct hf_reported_weight weight = hf_reported_weight_read(store, member_key);
	struct hf_stamp since = HF_STAMP(0);

	if (!old && hf_kv_count(store) >= KV_COUNT_MAX)
		return false;
	if (old && old->body_length >= 4)
		memcpy(&since, old->body, 4);
	if (is_significant_change(weight, reported) &&
	    (!old || hf_stamp_age(since, stamp).tenths >= HF_WEIGHT_CHANGE_INTERVAL)) {
		weight = reported;
		since = stamp;
	} else if (!old || !weight.is_known ||
		   old->expires.tenths > stamp.tenths + WEIGHT_TTL - WEIGHT_REFRESH) {
		return false;
	}
	memcpy(out->body, &since, 4);
	memcpy(out->body + 4, &weight.value, 4);
	out->entry = (struct hf_kv_entry){
		.key = out->key,
		.key_length = WEIGHT_KEY_LENGTH,
		.body = out->body,
		.body_length = weight.is_known ? 8 : 4,
		.expires = HF_STAMP(stamp.tenths + WEIGHT_TTL),
		.version = old && old->version >= version ? old->version + 1 : version,
		.author = self,
	};
	return true;
}

bool hf_is_reported_weight_entry(const struct hf_kv_entry *entry)
{
	return entry->key[0] == HF_KV_WEIGHT && entry->key_length == WEIGHT_KEY_LENGTH;
}
