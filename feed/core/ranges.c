// SPDX-License-Identifier: BSD-2-Clause
#include "feed/core/ranges.h"

#include <stdio.h>
#include <string.h>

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
		if (ranges->count == HF_RANGES_MAX || !hf_address_range_parse(item, &r.addresses) ||
		    !hf_address_is_routable(&r.addresses.first) ||
		    !hf_address_is_routable(&r.addresses.last))
			return false;
		ranges->range[ranges->count++] = r;
		text += length;
	} while (*text++);
	return true;
}

static bool pool_has(const struct hf_range *r, const char *pool, const struct hf_address *address)
{
	return (!*pool || strcmp(pool, r->pool) == 0) &&
	       hf_address_range_has(&r->addresses, address);
}

bool hf_ranges_contain(const struct hf_ranges *ranges, const char *pool,
		       const struct hf_address *address)
{
	for (const struct hf_range *r = ranges->range; r < ranges->range + ranges->count; r++)
		if (pool_has(r, pool, address))
			return hf_address_is_routable(address);
	return false;
}

bool hf_ranges_set_namespaces(struct hf_ranges *ranges, const char *text)
{
	bool is_known = false;

	for (struct hf_range *r = ranges->range; r < ranges->range + ranges->count; r++) {
		const size_t length = strlen(r->pool);

		if (strncmp(text, r->pool, length) != 0 || text[length] != '=')
			continue;
		r->name_spaces = text + length + 1;
		is_known = true;
	}
	return is_known;
}

bool hf_ranges_skip_edges(struct hf_ranges *ranges, const char *pool)
{
	bool is_known = false;

	for (struct hf_range *r = ranges->range; r < ranges->range + ranges->count; r++)
		if (strcmp(pool, r->pool) == 0)
			is_known = r->skips_edges = true;
	return is_known;
}

bool hf_range_admits(const struct hf_range *r, const char *name_space)
{
	for (const char *at = r->name_spaces; at && *at; at += *at == ',') {
		const size_t length = strcspn(at, ",");

		if (length == strlen(name_space) && strncmp(at, name_space, length) == 0)
			return true;
		at += length;
	}
	return !r->name_spaces;
}

bool hf_range_skips(const struct hf_range *r, const struct hf_address *address)
{
	const uint8_t last = ((const uint8_t *)address->word)[3];

	return r->skips_edges && address->family == 4 && (last == 0 || last == 255);
}

bool hf_ranges_can_assign(const struct hf_ranges *ranges, const char *pool, const char *name_space,
			  const struct hf_address *address)
{
	for (const struct hf_range *r = ranges->range; r < ranges->range + ranges->count; r++)
		if (pool_has(r, pool, address) && hf_range_admits(r, name_space) &&
		    !hf_range_skips(r, address))
			return hf_address_is_routable(address);
	return false;
}
