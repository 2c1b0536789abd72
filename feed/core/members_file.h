/* SPDX-License-Identifier: BSD-2-Clause */
/* The members of a pool, as a source reports them, and as the pool's member file lists them
 * (docs/setup/health-checks.md). No I/O. */
#ifndef HF_FEED_CORE_MEMBERS_FILE_H
#define HF_FEED_CORE_MEMBERS_FILE_H

#include "lib/config/config.h"

struct hf_feed_member {
	char name[HF_CONFIG_NAME_MAX + 1];
	struct hf_address address;
	uint32_t weight;
	bool is_drained;
	bool is_backup; /* used only in the Kubernetes controller's service file */
};

/* Starts as { NULL, 0 }; the owner frees it with hf_feed_list_clear(). */
struct hf_feed_list {
	struct hf_feed_member *member;
	uint32_t count;
	uint32_t left_out; /* members skipped because their address is not valid for a backend */
};

/* Adds a member. If the name is missing or not valid in the file, the address becomes its name.
 * An address that a backend can't have, such as a host name, only counts in `left_out`. Returns 0
 * or -ENOMEM. */
int hf_feed_list_add(struct hf_feed_list *list, const char *name, const char *address,
		     uint32_t weight, bool is_drained);
/* Adds all members of another list. Returns 0 or -ENOMEM. */
int hf_feed_list_append(struct hf_feed_list *list, const struct hf_feed_list *other);
void hf_feed_list_clear(struct hf_feed_list *list);

/*
 * Sorts the list, and makes addresses and names unique, as lbnode requires. Duplicate addresses are
 * dropped, and duplicate names are replaced by the address. In both cases a serving member wins
 * over a drained one.
 */
void hf_feed_list_normalize(struct hf_feed_list *list);

/* Returns how many members are drained. */
uint32_t hf_feed_list_count_drained(const struct hf_feed_list *list);

/* Writes the member file of a normalized list. The caller frees the text. NULL: no memory. */
char *hf_feed_list_text(const struct hf_feed_list *list);

#endif
