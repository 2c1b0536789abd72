/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * A configuration file as a list of paths and their values, such as `pools[web].check.interval`
 * and `2`, to compare files key by key. Keys that are not in the file, or are null, are not in
 * the list.
 */
#ifndef HF_CONFIG_VALUES_H
#define HF_CONFIG_VALUES_H

#include <stdint.h>
#include <stdio.h>

#include "lib/config/config.h"

struct hf_config_value {
	char *path, *text; /* for a list of texts, `text` is "a, b" */
	bool is_default;   /* the file does not have the key (effective.h) */
};

struct hf_config_values {
	struct hf_config_value *list; /* sorted by path */
	uint32_t count;
};

/* Returns 0, -EINVAL if the file is not YAML that a configuration may have, or another negative
 * errno. The caller frees the values in any case. */
int hf_config_values_read(FILE *from, struct hf_config_values *values);
void hf_config_values_free(struct hf_config_values *values);

/* Appends copies of the texts. Returns 0 or -ENOMEM. Sort the list after the last value. */
int hf_config_values_add(struct hf_config_values *values, const char *path, const char *text,
			 bool is_default);
void hf_config_values_sort(struct hf_config_values *values);
/* Returns the value with this path, or NULL. */
const struct hf_config_value *hf_config_values_find(const struct hf_config_values *values,
						    const char *path);

/* Writes "LINE PATH VALUE" for each section, list and text. The lines of merged service files
 * follow, with paths that begin with "service_files[N].". Returns 0 or -ENOMEM. */
int hf_config_values_list(FILE *out, const struct hf_config *config);

#endif
