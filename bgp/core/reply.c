// SPDX-License-Identifier: BSD-2-Clause
#include "bgp/core/reply.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#define CODE_DIGITS 4

void hf_reply_reader_init(struct hf_reply_reader *r)
{
	r->length = 0;
	r->code = -1;
}

/* Parses the line that is complete in the reader. Returns false if it is invalid. */
static bool parse_reply_line(struct hf_reply_reader *r, struct hf_reply_line *line)
{
	if (r->line[0] == ' ') {
		*line = (struct hf_reply_line){ .code = r->code, .text = r->line + 1 };
		return r->code >= 0;
	}
	if (strspn(r->line, "0123456789") != CODE_DIGITS ||
	    (r->line[CODE_DIGITS] != ' ' && r->line[CODE_DIGITS] != '-'))
		return false;
	line->code = (int)strtol(r->line, NULL, 10);
	line->last = r->line[CODE_DIGITS] == ' ';
	line->text = r->line + CODE_DIGITS + 1;
	r->code = line->last ? -1 : line->code;
	return true;
}

int hf_reply_read(struct hf_reply_reader *r, const char *bytes, size_t count,
		  hf_reply_handler on_line, void *context)
{
	struct hf_reply_line line;

	for (size_t i = 0; i < count; i++) {
		if (!bytes[i])
			return -EPROTO;
		if (bytes[i] != '\n') {
			if (bytes[i] != '\r' && r->length < sizeof(r->line) - 1)
				r->line[r->length++] = bytes[i];
			continue;
		}
		r->line[r->length] = '\0';
		r->length = 0;
		if (r->line[0] == '+')
			continue;
		if (!parse_reply_line(r, &line))
			return -EPROTO;
		if (!on_line(context, &line))
			break;
	}
	return 0;
}

/* Parses a time such as "2026-11-26 16:32:01.256". Returns it in ms, or -1 for another format. */
static int64_t parse_time(const char *text)
{
	struct tm tm = { 0 };
	unsigned int ms = 0;
	const char *rest = strptime(text, "%Y-%m-%d %H:%M:%S", &tm);

	if (!rest || sscanf(rest, ".%3u", &ms) != 1)
		return -1;
	return (int64_t)timegm(&tm) * 1000 + ms;
}

void hf_bird_times_parse(struct hf_bird_times *t, const char *line)
{
	static const char started[] = "Last reboot on ";
	static const char configured[] = "Last reconfiguration on ";
	int64_t when;

	if (strncmp(line, started, strlen(started)) == 0) {
		t->started = parse_time(line + strlen(started));
	} else if (strncmp(line, configured, strlen(configured)) == 0) {
		when = parse_time(line + strlen(configured));
		t->configured = when < 0 || t->started < 0 ? -1 : when - t->started;
	}
}
