/* SPDX-License-Identifier: BSD-2-Clause */
/* Ranges of addresses, as people write them: FIRST-LAST, a prefix, or one address. */
#ifndef HF_ADDRESS_RANGE_H
#define HF_ADDRESS_RANGE_H

#include "lib/net/address.h"

struct hf_address_range {
	struct hf_address first, last;
};

/* Returns false if the text is invalid, has host bits, or ends before it begins. */
bool hf_address_range_parse(const char *text, struct hf_address_range *range);
bool hf_address_range_has(const struct hf_address_range *range, const struct hf_address *address);
/* Steps to the range's next address. After the last one, the family is 0. */
void hf_address_range_step(const struct hf_address_range *range, struct hf_address *address);
/* Removes the largest possible prefix from the start of the range. Returns false if it is empty. */
bool hf_address_range_pop_prefix(struct hf_address_range *range, struct hf_prefix *prefix);

#endif
