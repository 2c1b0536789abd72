// SPDX-License-Identifier: BSD-2-Clause
#include "feed/core/ranges.h"

#include <stdio.h>
#include <string.h>

static bool range_has(const struct hf_range *r, const struct hf_address *address)
{
	return address->family == r->first.family &&
	       memcmp(&r->first, address, sizeof(*address)) <= 0 &&
	       memcmp(address, &r->last, sizeof(*address)) <= 0;
}

static bool read_range(char *text, struct hf_range *r)
{
	const char *first = strsep(&text, "-");
	struct hf_prefix prefix;

	if (text)
		return hf_address_parse(first, &r->first) == 0 &&
		       hf_address_parse(text, &r->last) == 0 && range_has(r, &r->last);
	if (hf_prefix_parse(first, &prefix) < 0 || !hf_prefix_is_exact(first, &prefix))
		return false;
	r->first = r->last = prefix.address;
	for (uint32_t bit = prefix.length; bit < 8 * hf_address_length(r->last.family); bit++)
		((uint8_t *)r->last.word)[bit / 8] |= 0x80 >> bit % 8;
	return true;
}

bool hf_ranges_add(struct hf_ranges *ranges, const char *text, bool is_reserved)
{
	struct hf_range r = { .pool = "default", .is_reserved = is_reserved };
	const char *equals = strchr(text, '=');
	char item[2 * HF_ADDRESS_TEXT];

	if (equals) {
		snprintf(r.pool, sizeof(r.pool), "%.*s", (int)(equals - text), text);
		text = equals + 1;
	}
	do {
		int length = (int)strcspn(text, ",");

		snprintf(item, sizeof(item), "%.*s", length, text);
		if (ranges->count == HF_RANGES_MOST || !read_range(item, &r) ||
		    !hf_address_is_routable(&r.first) || !hf_address_is_routable(&r.last))
			return false;
		ranges->range[ranges->count++] = r;
		text += length;
	} while (*text++);
	return true;
}

bool hf_ranges_have(const struct hf_ranges *ranges, const char *pool,
		    const struct hf_address *address)
{
	for (const struct hf_range *r = ranges->range; r < ranges->range + ranges->count; r++)
		if ((!*pool || strcmp(pool, r->pool) == 0) && range_has(r, address))
			return hf_address_is_routable(address);
	return false;
}

void hf_range_step(const struct hf_range *range, struct hf_address *address)
{
	uint8_t *byte = (uint8_t *)address->word + hf_address_length(address->family);

	if (hf_address_equal(address, &range->last))
		address->family = 0;
	else
		while (++*--byte == 0)
			continue;
}
