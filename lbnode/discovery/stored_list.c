// SPDX-License-Identifier: BSD-2-Clause
/*
 * Saves the last list of backends from a pool's discovery source (a member file or a DNS name) in
 * /var/lib/holdfast, and loads it after a restart. The stored file has the format of a member file.
 * Comment lines at its top name the source and give two flags (docs/internals/formats.md).
 */
#include <glob.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>

#include "lbnode/discovery/discovery.h"
#include "lbnode/discovery/source.h"
#include "lbnode/persist/state_file.h"
#include "lib/base/format.h"

/* The list holds the backends from before the pool got this source, which has not answered yet. */
#define INHERITED_LINE "# carried\n"
/* holdfast-feed, which writes the member file, has last found no members, so the list is stale. */
#define FEED_EMPTY_LINE "# empty\n"

#define STATE_PREFIX	   "members-"
#define STATE_NAME(source) HF_FORMAT(STATE_PREFIX "%s", (source)->pool->name)

/* A removed pool's list stays for a rollback, unless there are very many, and it is old. */
#define UNUSED_LISTS_MAX 1024
#define UNUSED_LIST_S	 (7 * 86400)

const char *hf_stored_list_source_line(const struct hf_config_discover *d,
				       char text[HF_FORMAT_SIZE])
{
	hf_format(text, HF_STORED_LIST_SOURCE "%s %s",
		  d->file			 ? "file"
		  : d->type == HF_CONFIG_DNS_SRV ? "srv"
						 : "dns",
		  d->file ?: d->dns);
	text[strcspn(text, "\n")] = '\0';
	return text;
}

void hf_stored_list_save(const struct hf_source *source, const char *instance)
{
	char *members = hf_endpoint_list_format(source->list), *text, header[HF_FORMAT_SIZE];

	if (members && asprintf(&text, "%s\n%s%s%s",
				hf_stored_list_source_line(&source->pool->discover, header),
				source->info.is_inherited ? INHERITED_LINE : "",
				source->info.is_feed_empty ? FEED_EMPTY_LINE : "", members) >= 0) {
		hf_state_save(instance, STATE_NAME(source), text, strlen(text));
		free(text);
	}
	free(members);
}

static bool is_from_source(const char *text, const struct hf_config_discover *discover)
{
	char header[HF_FORMAT_SIZE];
	const size_t length = strlen(hf_stored_list_source_line(discover, header));

	return strncmp(text, header, length) == 0 && text[length] == '\n';
}

void hf_stored_list_load(struct hf_source *source, const char *instance)
{
	struct hf_source_info *info = &source->info;
	size_t length;
	char *text = hf_state_load(instance, STATE_NAME(source), &length), reason[128];

	if (!text)
		return;
	info->is_saved = is_from_source(text, &source->pool->discover);
	if (info->is_saved) {
		hf_endpoint_list_parse(text, source->list, reason, sizeof(reason));
		info->is_inherited = source->list->count && strstr(text, "\n" INHERITED_LINE);
		info->is_feed_empty = strstr(text, "\n" FEED_EMPTY_LINE);
	}
	free(text);
}

static bool has_pool(const struct hf_config *config, const char *name)
{
	for (uint32_t i = 0; i < config->pool_count; i++)
		if (strcmp(config->pools[i].name, name) == 0)
			return true;
	return false;
}

void hf_stored_lists_prune(const struct hf_config *config, const char *directory,
			   const char *instance)
{
	const char *pattern = HF_FORMAT("%s/%s." STATE_PREFIX "*", directory, instance);
	struct stat status;
	glob_t all;

	if (glob(pattern, GLOB_NOSORT, NULL, &all) != 0)
		return;
	for (size_t i = 0; all.gl_pathc > config->pool_count + UNUSED_LISTS_MAX && i < all.gl_pathc;
	     i++) {
		const char *pool = all.gl_pathv[i] + strlen(pattern) - 1;

		if (stat(all.gl_pathv[i], &status) == 0 &&
		    time(NULL) - status.st_mtime > UNUSED_LIST_S && !has_pool(config, pool))
			hf_state_remove(instance, HF_FORMAT(STATE_PREFIX "%s", pool));
	}
	globfree(&all);
}
