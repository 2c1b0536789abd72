/* SPDX-License-Identifier: BSD-2-Clause */
/* Prints the effective value of one key in its canonical spelling, for effective.c. */
#ifndef HF_CONFIG_VALUE_TEXT_H
#define HF_CONFIG_VALUE_TEXT_H

#include "lib/config/parse_tree.h"

struct hf_config_key_value {
	const struct hf_config *config;
	const struct hf_config_pool *pool; /* the pool that has the key, or NULL */
	const struct hf_config_key *key;
	/* The key's path without list entries, such as "pools.check.port". */
	const char *schema_path;
	const void *section;	      /* the struct that has the key's member */
	const struct hf_yaml_node *w; /* NULL: the file does not have the key */
};

/* Prints nothing if the key has no value. The key must not be a SECTION or a LIST. Returns 0 or
 * -ENOMEM. */
int hf_config_print_key_value(FILE *out, const struct hf_config_key_value *value);

/* Prints "FIRST-LAST", or the prefix or address that is equal to the range. */
void hf_address_range_print(FILE *out, const struct hf_address_range *range);

#endif
