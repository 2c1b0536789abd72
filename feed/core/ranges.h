/* SPDX-License-Identifier: BSD-2-Clause */
/* The address pools from which Services get their addresses. No I/O. */
#ifndef HF_FEED_CORE_RANGES_H
#define HF_FEED_CORE_RANGES_H

#include "lib/config/config.h"

#define HF_RANGES_MOST 256

struct hf_range {
	char pool[HF_CONFIG_NAME_MAX + 1];
	struct hf_address first, last;
	bool is_reserved; /* for Services that ask for this pool, or for one of its addresses */
};

struct hf_ranges {
	struct hf_range range[HF_RANGES_MOST];
	uint32_t count;
};

/* Adds [POOL=]LIST, a list of prefixes, ranges and addresses. Returns whether it is valid. */
bool hf_ranges_add(struct hf_ranges *ranges, const char *text, bool is_reserved);
/* Whether the pool of this name has the address. "": any pool. */
bool hf_ranges_have(const struct hf_ranges *ranges, const char *pool,
		    const struct hf_address *address);
/* Steps to the range's next address. After the last one, the family is 0. */
void hf_range_step(const struct hf_range *range, struct hf_address *address);

#endif
