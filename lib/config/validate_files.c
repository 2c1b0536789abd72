// SPDX-License-Identifier: BSD-2-Clause
/* Checks the limits that holdfast.yaml sets for service files. */
#include <string.h>

#include "lib/config/internal.h"

static bool is_service_file(const struct hf_config *config, const char *path)
{
	for (uint32_t i = 0; i < config->service_file_count; i++)
		if (strcmp(config->service_files[i], path) == 0)
			return true;
	return false;
}

const struct hf_config_file_limit *hf_config_find_file_limit(const struct hf_config *config,
							     const char *path)
{
	for (uint32_t i = 0; i < config->file_limit_count; i++)
		if (strcmp(config->file_limits[i].file, path) == 0)
			return &config->file_limits[i];
	return NULL;
}

static int validate_file_limit(const struct hf_yaml_node *w, struct hf_config *config,
			       struct hf_config_file_limit *limit)
{
	if (!is_service_file(config, limit->file))
		return hf_config_fault(w, "file", "\"%.200s\" is not in service_files",
				       limit->file);
	if (hf_config_find_file_limit(config, limit->file) != limit)
		return hf_config_fault(w, "file",
				       "this file has limits already; merge the entries");
	limit->ranges = hf_config_allocate(config, limit->range_count * sizeof(*limit->ranges));
	if (!limit->ranges)
		return hf_config_fault(w, "", "out of memory");
	for (uint32_t i = 0; i < limit->range_count; i++)
		if (!hf_address_range_parse(limit->addresses[i], &limit->ranges[i]))
			return hf_config_fault(
				hf_yaml_get_entry(w, "addresses", i), "",
				"\"%.80s\" is not a prefix, an address or FIRST-LAST",
				limit->addresses[i]);
	return 0;
}

int hf_config_validate_files(const struct hf_yaml_node *root, struct hf_config *config)
{
	int err = 0;

	for (uint32_t i = 0; i < config->file_limit_count && !err; i++)
		err = validate_file_limit(hf_yaml_get_entry(root, "service_file_limits", i), config,
					  &config->file_limits[i]);
	return err;
}
