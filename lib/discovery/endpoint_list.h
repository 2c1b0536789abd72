/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * This folder has the files by which holdfast-feed and other sources report to a node. Start here.
 *
 * Lists of endpoints: the backends that a source outside the configuration reports: a file or DNS.
 * No I/O.
 *
 * A list is sorted by address, and has no address and no name twice. So two lists of the same
 * backends are equal, in whatever order they were found.
 */
#ifndef HF_DISCOVERY_ENDPOINT_LIST_H
#define HF_DISCOVERY_ENDPOINT_LIST_H

#include "lib/config/config.h"

struct hf_endpoint {
	char name[HF_CONFIG_NAME_MAX + 1];
	struct hf_address address;
	uint32_t weight;
	bool is_drained; /* the backend keeps its flows, and gets no new ones */
};

/* The backends that one source (a file or DNS) last reported. Starts as { NULL, 0 }; the owner
 * frees it with hf_endpoint_list_clear(). */
struct hf_endpoint_list {
	struct hf_endpoint *member;
	uint32_t count;
};

/* Makes a name for a backend that has none: its address, with '-' for ':'. */
void hf_endpoint_default_name(const struct hf_address *address, char name[HF_CONFIG_NAME_MAX + 1]);
/* Returns whether `name` was made by hf_endpoint_default_name(), and then sets the address. */
bool hf_endpoint_parse_default_name(const char *name, struct hf_address *address);

/*
 * Both functions replace what is in the list, and return 0. On errors the list stays as it was:
 * -ENODATA if there are no backends, -ENOMEM.
 *
 * hf_endpoint_list_parse() reads lines of "ADDRESS", "NAME ADDRESS" or "NAME ADDRESS WEIGHT", each
 * with "drained" behind it or not; # begins a comment, and later versions must put any additions
 * there, since all versions refuse other words. It returns -EINVAL if a line is none of these, and
 * `error` says which line, and what is wrong.
 */
int hf_endpoint_list_set(struct hf_endpoint_list *list, const struct hf_endpoint *endpoints,
			 uint32_t count);
int hf_endpoint_list_parse(const char *text, struct hf_endpoint_list *list, char *error,
			   size_t size);

/* Writes the list as hf_endpoint_list_parse() reads it. The caller frees the text. NULL: no
 * memory. */
char *hf_endpoint_list_format(const struct hf_endpoint_list *list);

bool hf_endpoint_list_equal(const struct hf_endpoint_list *a, const struct hf_endpoint_list *b);
void hf_endpoint_list_clear(struct hf_endpoint_list *list);

#endif
