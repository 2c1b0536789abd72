// SPDX-License-Identifier: BSD-2-Clause
#include "lib/discovery/feed_status.h"

#include <string.h>

const char *hf_feed_status_write(const struct hf_feed_status *s, char text[HF_FEED_STATUS_TEXT])
{
	char *end = stpcpy(text, s->error[0] ? HF_FORMAT("trouble=%s\n", s->error) : "");

	for (const struct hf_unserved_service *u = s->listed; u < s->listed + s->listed_count; u++)
		end = stpcpy(end, HF_FORMAT("unserved=%u %s/%s %s\n", s->unserved, u->name_space,
					    u->name, u->reason));
	return text;
}

static void read_unserved(struct hf_feed_status *s, const char *line)
{
	struct hf_unserved_service *u = &s->listed[s->listed_count];
	uint32_t count;

	if (sscanf(line, "unserved=%9u %63[a-z0-9-]/%63[a-z0-9-] %399[^\n]", &count, u->name_space,
		   u->name, u->reason) != 4)
		return;
	hf_text_sanitize(u->reason);
	s->unserved = count;
	s->listed_count++;
}

void hf_feed_status_read(struct hf_feed_status *s, const char *text)
{
	*s = (struct hf_feed_status){ .unserved = 0 };
	for (; *text; text += *text == '\n') {
		sscanf(text, "trouble=%255[^\n]", s->error);
		if (s->listed_count < HF_FEED_STATUS_LISTED_MAX)
			read_unserved(s, text);
		text += strcspn(text, "\n");
	}
	hf_text_sanitize(s->error);
}

bool hf_feed_status_is_empty(const struct hf_feed_status *s)
{
	const size_t length = strlen(s->error), end = strlen(HF_FEED_NO_MEMBERS);

	return length >= end && strcmp(s->error + length - end, HF_FEED_NO_MEMBERS) == 0;
}
