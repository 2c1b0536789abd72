// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/health/core/reported_weight.h"

#include <stdlib.h>
#include <string.h>

#define DIGITS "0123456789"

/* In tenths of a second: how long an entry is valid (a day), and after how long it is published
 * again (an hour). */
#define WEIGHT_TTL     (86400U * 10)
#define WEIGHT_REFRESH (3600U * 10)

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

struct hf_reported_weight hf_reported_weight_read(const struct hf_kv_store *store,
						  uint64_t member_key)
{
	const struct hf_kv_entry *entry = hf_member_kv_find(store, HF_KV_WEIGHT, member_key, 0);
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

/* Publishes a significant change if the rate limit allows it, or else refreshes the old entry. */
bool hf_reported_weight_publish(struct hf_shared_state *shared, uint64_t member_key,
				struct hf_reported_weight reported, struct hf_ms now)
{
	const struct hf_member_kv_key key = { HF_KV_WEIGHT, member_key, 0 };
	const struct hf_kv_store *store = hf_shared_store(shared);
	const struct hf_stamp stamp = hf_shared_stamp(shared, now);
	const struct hf_kv_entry *old = hf_member_kv_find(store, key.kind, key.member, 0);
	struct hf_reported_weight weight = hf_reported_weight_read(store, member_key);
	struct hf_stamp since = HF_STAMP(0);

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
	hf_shared_publish(shared,
			  hf_member_kv_entry(&key, (uint32_t[]){ since.tenths, weight.value },
					     weight.is_known ? 8 : 4,
					     HF_STAMP(stamp.tenths + WEIGHT_TTL)),
			  now);
	return true;
}
