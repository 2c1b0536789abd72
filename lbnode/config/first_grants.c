// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/config/first_grants.h"

#include <pwd.h>
#include <string.h>
#include <sys/stat.h>

#include "lib/base/array.h"
#include "lib/base/log.h"
#include "lib/config/address_grant.h"

/* A feed's file gets its grant from the feed, which knows the addresses that are still free. */
static bool needs_grant(const char *path)
{
	const struct passwd *feed;
	struct stat info;

	if (stat(path, &info) < 0 || (!info.st_uid && !(info.st_mode & (S_IWGRP | S_IWOTH))))
		return false;
	feed = getpwnam("holdfast-feed");
	return !feed || feed->pw_uid != info.st_uid;
}

/* `file` counts from 1, as in struct hf_config_pool. */
static void grant_present_vips(const struct hf_config *c, uint32_t file)
{
	const char *path = c->service_files[file - 1];
	struct hf_address_grant grant = { .count = 0 };
	int err;

	if (!HF_ARRAY_RESERVE(grant.ranges, c->service_count))
		return;
	for (const struct hf_config_service *s = c->services; s < c->services + c->service_count;
	     s++)
		if (c->pools[s->pool].file == file)
			grant.ranges[grant.count++] =
				(struct hf_address_range){ s->vips.address, s->vips.address };
	err = grant.count ? hf_address_grant_write(path, &grant) : 0;
	if (err)
		hf_error("can't limit %s to its present addresses: %s; name them in "
			 "service_file_limits",
			 path, strerror(-err));
	else if (grant.count)
		hf_notice("%s is limited to its present addresses; service_file_limits can allow "
			  "others",
			  path);
	free(grant.ranges);
}

void hf_first_grants_write(const struct hf_config *config)
{
	for (uint32_t i = 0; i < config->service_file_count; i++)
		if (config->learned.is_unlimited[i] && needs_grant(config->service_files[i]))
			grant_present_vips(config, i + 1);
}
