// SPDX-License-Identifier: BSD-2-Clause
#include "lib/daemon/fixed_keys.h"

#include <errno.h>
#include <string.h>

#include "lib/base/log.h"

int hf_config_load_or_log(const char *path, const struct hf_config **config)
{
	struct hf_config_error error;

	if (!hf_config_load(path, config, &error))
		return 0;
	hf_error("%s", error.text);
	return -EINVAL;
}

static bool is_same_text(const char *a, const char *b)
{
	return (!a && !b) || (a && b && strcmp(a, b) == 0);
}

static bool has_changed(const struct hf_fixed_key *key, const struct hf_config *current,
			const struct hf_config *next)
{
	const char *a = (const char *)current + key->offset, *b = (const char *)next + key->offset;

	if (key->has_changed)
		return key->has_changed(current, next);
	if (key->is_text)
		return !is_same_text(*(const char *const *)a, *(const char *const *)b);
	return memcmp(a, b, key->size) != 0;
}

bool hf_config_may_reload(const char *path, const struct hf_fixed_key *keys,
			  const struct hf_config *current, const struct hf_config *next)
{
	for (const struct hf_fixed_key *key = keys; key->name; key++) {
		if (!has_changed(key, current, next))
			continue;
		hf_error("%s: %s has changed, which needs a restart", path, key->name);
		return false;
	}
	return true;
}
