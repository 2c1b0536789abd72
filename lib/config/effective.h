/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The values that a configuration puts in force: every key of the schema, with defaults filled in,
 * and each value in one spelling. Two files that mean the same have the same list.
 *
 * Effects of the order of lists have paths that end with a label in parentheses, such as
 * "pools[web].check (VIP)". Entries of service files are not listed.
 */
#ifndef HF_CONFIG_EFFECTIVE_H
#define HF_CONFIG_EFFECTIVE_H

#include "lib/config/edit.h"
#include "lib/config/values.h"

/* If `edit` is not NULL, `config` is one of its two configurations, and the backends of pools that
 * it does not change are left out. The old configuration's pools and backends get the names that
 * they have after the edit, and those that it removes are left out. Returns 0 or -ENOMEM. The
 * caller frees the values in any case. */
int hf_config_effective_values(const struct hf_config *config, const struct hf_config_edit *edit,
			       struct hf_config_values *values);

#endif
