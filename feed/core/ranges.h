/* SPDX-License-Identifier: BSD-2-Clause */
/* The address pools from which Services get their addresses. No I/O. */
#ifndef HF_FEED_CORE_RANGES_H
#define HF_FEED_CORE_RANGES_H

#include "lib/config/config.h"
#include "lib/net/address_range.h"

#define HF_RANGES_MAX 256

struct hf_range {
	char pool[HF_CONFIG_NAME_MAX + 1];
	struct hf_address_range addresses;
	/* Namespaces that may use the range, separated by commas; NULL: all. */
	const char *name_spaces;
	bool skips_edges; /* IPv4 addresses that end in .0 or .255 are not given out */
	bool is_reserved; /* only for Services that request this pool, or one of its addresses */
};

struct hf_ranges {
	struct hf_range range[HF_RANGES_MAX];
	uint32_t count;
};

/* Adds [POOL=]LIST, a list of prefixes, ranges and addresses. Returns whether it is valid. */
bool hf_ranges_add(struct hf_ranges *ranges, const char *text, bool is_reserved);
/* Whether the pool of this name has the address. "": any pool. */
bool hf_ranges_contain(const struct hf_ranges *ranges, const char *pool,
		       const struct hf_address *address);

/* The next two functions set a rule for a pool that was added before, and return false if there is
 * no such pool. The text, POOL=NAMESPACE[,NAMESPACE...], must outlive the ranges. */
bool hf_ranges_set_namespaces(struct hf_ranges *ranges, const char *text);
bool hf_ranges_skip_edges(struct hf_ranges *ranges, const char *pool);

bool hf_range_admits(const struct hf_range *range, const char *name_space);
bool hf_range_skips(const struct hf_range *range, const struct hf_address *address);
/* As hf_ranges_contain(), but only if a Service of this namespace may be given the address. */
bool hf_ranges_can_assign(const struct hf_ranges *ranges, const char *pool, const char *name_space,
			  const struct hf_address *address);

#endif
