// SPDX-License-Identifier: BSD-2-Clause
#include "bgp/core/reply.h"

#include <ctype.h>
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <time.h>

#define CODE_DIGITS 4

void hf_reply_begin(struct hf_reply_reader *r)
{
	r->length = 0;
	r->code = -1;
}

/* Returns the number of four digits, or -1. */
static int read_code(const char *text)
{
	int code = 0;

	for (int i = 0; i < CODE_DIGITS; i++) {
		if (!isdigit((unsigned char)text[i]))
			return -1;
		code = code * 10 + text[i] - '0';
	}
	return code;
}

/* Returns 0 or -EPROTO. *more becomes false if the taker wants no more lines. */
static int take_line(struct hf_reply_reader *r, hf_reply_take take, void *context, bool *more)
{
	struct hf_reply_line line = { .code = r->code };
	int code;

	r->line[r->length] = '\0';
	if (r->line[0] == '+')
		return 0;
	if (r->line[0] == ' ') {
		if (r->code < 0)
			return -EPROTO;
		line.text = r->line + 1;
		*more = take(context, &line);
		return 0;
	}
	code = read_code(r->line);
	if (code < 0 || (r->line[CODE_DIGITS] != ' ' && r->line[CODE_DIGITS] != '-'))
		return -EPROTO;
	line.code = code;
	line.last = r->line[CODE_DIGITS] == ' ';
	line.text = r->line + CODE_DIGITS + 1;
	r->code = line.last ? -1 : code;
	*more = take(context, &line);
	return 0;
}

int hf_reply_read(struct hf_reply_reader *r, const char *bytes, size_t count, hf_reply_take take,
		  void *context)
{
	bool more = true;

	for (size_t i = 0; i < count && more; i++) {
		int err;

		if (!bytes[i])
			return -EPROTO;
		if (bytes[i] != '\n') {
			if (bytes[i] != '\r' && r->length < sizeof(r->line) - 1)
				r->line[r->length++] = bytes[i];
			continue;
		}
		err = take_line(r, take, context, &more);
		if (!more)
			return err;
		r->length = 0;
		if (err)
			return err;
	}
	return 0;
}

/* Returns "2026-11-26 16:32:01.256" in ms, or -1 for another format. */
static int64_t read_time(const char *text)
{
	struct tm tm = { 0 };
	unsigned int ms = 0;
	const char *rest = strptime(text, "%Y-%m-%d %H:%M:%S", &tm);

	if (!rest || sscanf(rest, ".%3u", &ms) != 1)
		return -1;
	return (int64_t)timegm(&tm) * 1000 + ms;
}

void hf_bird_times_take(struct hf_bird_times *t, const char *line)
{
	static const char started[] = "Last reboot on ";
	static const char configured[] = "Last reconfiguration on ";
	int64_t when;

	if (strncmp(line, started, strlen(started)) == 0) {
		t->started = read_time(line + strlen(started));
	} else if (strncmp(line, configured, strlen(configured)) == 0) {
		when = read_time(line + strlen(configured));
		t->configured = when < 0 || t->started < 0 ? -1 : when - t->started;
	}
}
