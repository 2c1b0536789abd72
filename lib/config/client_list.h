/* SPDX-License-Identifier: BSD-2-Clause */
/* The lists of prefixes by which a service allows or denies clients (docs/setup/clients.md). */
#ifndef HF_CONFIG_CLIENT_LIST_H
#define HF_CONFIG_CLIENT_LIST_H

#include "lib/base/time.h"
#include "lib/net/address.h"

#define HF_CLIENT_LIST_MAX   100000 /* maximum number of prefixes in a list */
#define HF_CLIENT_INLINE_MAX 400000 /* maximum number of prefixes in all inline lists together */
#define HF_CLIENT_FILES_MAX  16

struct hf_client_entry {
	struct hf_prefix prefix;
	uint32_t line;
};

/* Whether a file's writer had finished when the file was read (lbnode/config/file_progress.h). */
struct hf_file_progress {
	uint64_t inode;		       /* 0: not known */
	struct hf_ms unfinished_since; /* 0: the file was finished */
};

/* Entries are sorted, IPv4 first, and none contains another. */
struct hf_client_list {
	const char *file; /* NULL: the list is inline, in the service itself */
	struct hf_client_entry *entry;
	uint32_t count, ipv4_count;
	bool is_loaded; /* false: the list's file has not been read, and it has no entries */
	bool allows; /* a service uses it to allow clients, so a wrong line must not keep one in */
	/* Only removed services use the file, so its faults are not reported. */
	bool is_for_removed;
	struct hf_file_progress progress;
	uint64_t hash; /* hash of the list's prefixes */
};

/* A service's keys `allow` and `allow_file`, or `deny` and `deny_file`. */
struct hf_client_rule {
	char *const *texts;
	uint32_t text_count;
	const char *file;
	/* [0]: the prefixes that are listed inline; [1]: those from the file. NULL: not set. */
	const struct hf_client_list *list[2];
};

static inline bool hf_client_rule_is_set(const struct hf_client_rule *rule)
{
	return rule->list[0] || rule->list[1];
}

/* Returns the entry that has the address, and sets *list; or returns NULL. */
const struct hf_client_entry *hf_client_rule_find(const struct hf_client_rule *rule,
						  const struct hf_address *client,
						  const struct hf_client_list **list);

#endif
