// SPDX-License-Identifier: BSD-2-Clause
#include "lib/feed_status.h"

#include <string.h>

const char *hf_feed_status_write(const struct hf_feed_status *s, char text[HF_FORMAT_SIZE])
{
	return hf_format(text, "%s%s", s->trouble[0] ? HF_FORMAT("trouble=%s\n", s->trouble) : "",
			 s->unserved ? HF_FORMAT("unserved=%u %s/%s %s\n", s->unserved,
						 s->name_space, s->name, s->why)
				     : "");
}

void hf_feed_status_read(struct hf_feed_status *s, const char *text)
{
	*s = (struct hf_feed_status){ .unserved = 0 };
	for (; *text; text += *text == '\n') {
		uint32_t count;

		sscanf(text, "trouble=%255[^\n]", s->trouble);
		if (sscanf(text, "unserved=%9u %63[a-z0-9-]/%63[a-z0-9-] %255[^\n]", &count,
			   s->name_space, s->name, s->why) == 4)
			s->unserved = count;
		text += strcspn(text, "\n");
	}
	hf_text_calm(s->trouble);
	hf_text_calm(s->why);
}
