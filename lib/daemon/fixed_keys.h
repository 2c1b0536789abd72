/* SPDX-License-Identifier: BSD-2-Clause */
/* Loads and reloads a daemon's configuration. A reload can't change some keys; each program has a
 * table of them. */
#ifndef HF_FIXED_KEYS_H
#define HF_FIXED_KEYS_H

#include <stdbool.h>
#include <stddef.h>

#include "lib/config/config.h"

struct hf_fixed_key {
	const char *name;    /* as in the file; NULL: the end of the table */
	size_t offset, size; /* where struct hf_config has its value */
	bool is_text;	     /* the value is a pointer to a text, or NULL */
	/* A custom comparison, for a value that can't be compared as bytes or as a text; otherwise
	 * NULL. */
	bool (*has_changed)(const struct hf_config *current, const struct hf_config *next);
};

#define HF_FIXED_SIZE(member) sizeof(((struct hf_config *)NULL)->member)
/* Rows for a table of struct hf_fixed_key. HF_FIXED_VALUE compares the member's bytes, and
 * HF_FIXED_TEXT the string that it points to. */
#define HF_FIXED_VALUE(name, member)                                                         \
	{                                                                                    \
		name, offsetof(struct hf_config, member), HF_FIXED_SIZE(member), false, NULL \
	}
#define HF_FIXED_TEXT(name, member)                                                         \
	{                                                                                   \
		name, offsetof(struct hf_config, member), HF_FIXED_SIZE(member), true, NULL \
	}

/* Loads the file, as hf_config_load() does, and logs why it can't. Returns 0, with *config the
 * caller's to free, or -EINVAL. */
int hf_config_load_or_log(const char *path, const struct hf_config **config);

/* Returns whether a reload may replace `current` by `next`. If not, it logs which key needs a
 * restart. */
bool hf_config_may_reload(const char *path, const struct hf_fixed_key *keys,
			  const struct hf_config *current, const struct hf_config *next);

#endif
