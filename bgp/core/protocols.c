// SPDX-License-Identifier: BSD-2-Clause
#include "bgp/core/protocols.h"

#include <stdio.h>
#include <string.h>

/* Parses a time such as "19:47:44.838" into ms since midnight, or returns -1. Accepts a date before
 * it, and missing milliseconds, since BIRD's time format is configurable. */
static int32_t parse_time_of_day(const char *text)
{
	const char *colon = strchr(text, ':');
	unsigned int hour, minute, second, ms = 0;

	if (!colon || colon - text < 2 ||
	    sscanf(colon - 2, "%2u:%2u:%2u.%3u", &hour, &minute, &second, &ms) < 3 || hour > 23 ||
	    minute > 59 || second > 60 || ms > 999)
		return -1;
	return (int32_t)(((hour * 60 + minute) * 60 + second) * 1000 + ms);
}

/* A row looks like this: "spine1_v4  BGP  ---  up  19:47:44.838  Established" */
bool hf_protocol_row_parse(const struct hf_reply_line *line, struct hf_protocol_row *row)
{
	char state[16];
	int end;

	if (line->code != HF_REPLY_PROTOCOL ||
	    sscanf(line->text, "%64s %15s %*s %15s%n", row->name, row->kind, state, &end) < 3)
		return false;
	row->is_up = strcmp(state, "up") == 0;
	row->since_ms = parse_time_of_day(line->text + end);
	if (strcmp(state, "stop") == 0 || strcmp(state, "flush") == 0)
		row->state = HF_PROTOCOL_STOPPING;
	else if (strcmp(state, "down") != 0)
		row->state = HF_PROTOCOL_ENABLED;
	else if (strstr(line->text + end, "Error: No listening socket"))
		row->state = HF_PROTOCOL_FAILED;
	else
		row->state = HF_PROTOCOL_DISABLED;
	return true;
}

/* Returns false unless the line shows a protocol that is either enabled or disabled. */
static bool parse_stable_row(struct hf_protocols *all, const struct hf_reply_line *line,
			     struct hf_protocol_row *row)
{
	if (!hf_protocol_row_parse(line, row))
		return false;
	all->is_stopping |= row->state == HF_PROTOCOL_STOPPING;
	return row->state == HF_PROTOCOL_ENABLED || row->state == HF_PROTOCOL_DISABLED;
}

void hf_protocols_save(struct hf_protocols *all, const struct hf_reply_line *line)
{
	struct hf_saved_protocol *p;
	struct hf_protocol_row row;

	if (!parse_stable_row(all, line, &row) || all->count == HF_PROTOCOLS_MAX)
		return;
	p = &all->protocol[all->count++];
	*p = (struct hf_saved_protocol){ .is_disabled = row.state == HF_PROTOCOL_DISABLED };
	snprintf(p->name, sizeof(p->name), "%s", row.name);
}

void hf_protocols_reset(struct hf_protocols *all)
{
	for (uint32_t i = 0; i < all->count; i++)
		all->protocol[i].is_due = all->protocol[i].is_disabled;
}

void hf_protocols_compare(struct hf_protocols *all, const struct hf_reply_line *line)
{
	struct hf_protocol_row row;

	if (!parse_stable_row(all, line, &row))
		return;
	for (struct hf_saved_protocol *p = all->protocol; p < all->protocol + all->count; p++)
		if (strcmp(p->name, row.name) == 0)
			p->is_due = p->is_disabled != (row.state == HF_PROTOCOL_DISABLED);
}

const struct hf_saved_protocol *hf_protocols_next_due(struct hf_protocols *all)
{
	for (struct hf_saved_protocol *p = all->protocol; p < all->protocol + all->count; p++) {
		if (!p->is_due)
			continue;
		p->is_due = false;
		return p;
	}
	return NULL;
}
