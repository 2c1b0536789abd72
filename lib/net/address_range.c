// SPDX-License-Identifier: BSD-2-Clause
#include "lib/net/address_range.h"

#include <string.h>

#include "lib/base/format.h"

static struct hf_address last_of_prefix(const struct hf_prefix *prefix)
{
	struct hf_address last = prefix->address;

	for (uint32_t bit = prefix->length; bit < 8 * hf_address_length(last.family); bit++)
		((uint8_t *)last.word)[bit / 8] |= 0x80 >> bit % 8;
	return last;
}

bool hf_address_range_parse(const char *text, struct hf_address_range *r)
{
	const char *dash = strchr(text, '-');
	struct hf_prefix prefix;

	if (dash)
		return hf_address_parse(HF_FORMAT("%.*s", (int)(dash - text), text), &r->first) ==
			       0 &&
		       hf_address_parse(dash + 1, &r->last) == 0 &&
		       hf_address_range_has(r, &r->last);
	if (hf_prefix_parse(text, &prefix) < 0 || !hf_prefix_is_exact(text, &prefix))
		return false;
	*r = (struct hf_address_range){ prefix.address, last_of_prefix(&prefix) };
	return true;
}

bool hf_address_range_has(const struct hf_address_range *r, const struct hf_address *address)
{
	return address->family == r->first.family &&
	       memcmp(&r->first, address, sizeof(*address)) <= 0 &&
	       memcmp(address, &r->last, sizeof(*address)) <= 0;
}

void hf_address_range_step(const struct hf_address_range *r, struct hf_address *address)
{
	uint8_t *byte = (uint8_t *)address->word + hf_address_length(address->family);

	if (hf_address_equal(address, &r->last))
		address->family = 0;
	else
		while (++*--byte == 0)
			continue;
}

bool hf_address_range_pop_prefix(struct hf_address_range *r, struct hf_prefix *prefix)
{
	struct hf_address last;
	uint32_t length = 0;

	if (!r->first.family)
		return false;
	do {
		*prefix = hf_prefix_of(&r->first, length++);
		last = last_of_prefix(prefix);
	} while (!hf_address_equal(&prefix->address, &r->first) || !hf_address_range_has(r, &last));
	r->first = last;
	hf_address_range_step(r, &r->first);
	return true;
}
