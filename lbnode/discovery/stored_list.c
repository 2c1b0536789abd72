// SPDX-License-Identifier: BSD-2-Clause
/*
 * A source's last list, in /var/lib/holdfast. The file is a member file that begins with comments:
 * the source, and what else is known of it (docs/internals/formats.md).
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lbnode/discovery/source.h"
#include "lbnode/keep/state_file.h"
#include "lib/base/format.h"

#define SOURCE	"# source: "
#define CARRIED "# carried\n"
#define EMPTY	"# empty\n"

#define STATE_NAME(source) HF_FORMAT("members-%s", (source)->pool->name)

/* The source's text, without the line's end. */
static const char *describe_source(const struct hf_config_discover *d, char text[HF_FORMAT_SIZE])
{
	hf_format(text, SOURCE "%s %s",
		  d->file			 ? "file"
		  : d->type == HF_CONFIG_DNS_SRV ? "srv"
						 : "dns",
		  d->file ?: d->dns);
	text[strcspn(text, "\n")] = '\0';
	return text;
}

void hf_stored_list_save(const struct hf_source *source, const char *instance)
{
	char *members = hf_found_format(source->list), *text, head[HF_FORMAT_SIZE];

	if (members && asprintf(&text, "%s\n%s%s%s", describe_source(&source->pool->discover, head),
				source->history.is_carried ? CARRIED : "",
				source->history.is_feed_empty ? EMPTY : "", members) >= 0) {
		hf_state_save(instance, STATE_NAME(source), text, strlen(text));
		free(text);
	}
	free(members);
}

static bool is_from(const char *text, const struct hf_config_discover *discover)
{
	char head[HF_FORMAT_SIZE];
	const size_t length = strlen(describe_source(discover, head));

	return strncmp(text, head, length) == 0 && text[length] == '\n';
}

void hf_stored_list_load(struct hf_source *source, const char *instance, bool trusts_unlabelled)
{
	struct hf_source_history *history = &source->history;
	size_t length;
	char *text = hf_state_load(instance, STATE_NAME(source), &length), why[128];

	if (!text)
		return;
	history->is_saved = is_from(text, &source->pool->discover);
	if (history->is_saved ||
	    (trusts_unlabelled && strncmp(text, SOURCE, strlen(SOURCE)) != 0)) {
		hf_found_parse(text, source->list, why, sizeof(why));
		history->is_carried = source->list->count && strstr(text, "\n" CARRIED);
		history->is_feed_empty = strstr(text, "\n" EMPTY);
	}
	free(text);
}
