// SPDX-License-Identifier: BSD-2-Clause
#include "bgp/core/sessions.h"

#include <stdio.h>
#include <string.h>

#include "bgp/core/include.h"

void hf_sessions_begin(struct hf_sessions *s)
{
	*s = (struct hf_sessions){ .channel = -1 };
}

static void take_protocol(struct hf_sessions *s, const struct hf_reply_line *line)
{
	struct hf_protocol_row row;

	s->now = NULL;
	s->channel = -1;
	if (!hf_protocol_row_read(line, &row))
		return;
	for (int f = HF_IPV4; f < HF_FAMILIES && strcmp(row.kind, "Static") == 0; f++) {
		if (strcmp(row.name, f == HF_IPV4 ? HF_BIRD_STATIC "4" : HF_BIRD_STATIC "6") != 0)
			continue;
		/* BIRD still lists a protocol for a moment while it removes it. */
		s->ours[f] = row.state != HF_PROTOCOL_STOPPING;
		s->ours_up[f] = row.is_up;
	}
	if (strcmp(row.kind, "BGP") != 0 || s->count == HF_SESSIONS_MAX)
		return;
	s->now = &s->session[s->count++];
	*s->now = (struct hf_session){ .state = "down" };
	snprintf(s->now->name, sizeof(s->now->name), "%s", row.name);
}

/* Returns the text after "LABEL:" and blanks, or NULL if the line has another label. */
static const char *value_of(const char *text, const char *label)
{
	size_t length = strlen(label);

	text += strspn(text, " \t");
	if (strncmp(text, label, length) != 0 || text[length] != ':')
		return NULL;
	text += length + 1;
	return text + strspn(text, " \t");
}

static void take_detail(struct hf_sessions *s, const char *text)
{
	struct hf_session *now = s->now;
	const char *value;
	char name[16];

	if (!now)
		return;
	if (sscanf(text, " Channel %15s", name) == 1) {
		s->channel = strcmp(name, "ipv4") == 0	 ? HF_IPV4
			     : strcmp(name, "ipv6") == 0 ? HF_IPV6
							 : -1;
		if (s->channel >= 0)
			now->channel[s->channel].there = true;
	} else if ((value = value_of(text, "State")) && s->channel >= 0) {
		now->channel[s->channel].up = strcmp(value, "UP") == 0;
	} else if ((value = value_of(text, "BGP state"))) {
		snprintf(now->state, sizeof(now->state), "%s", value);
		now->established = strcmp(value, "Established") == 0;
	} else if ((value = value_of(text, "Last error"))) {
		snprintf(now->error, sizeof(now->error), "%.*s", (int)sizeof(now->error) - 1,
			 value);
	} else if ((value = value_of(text, "Neighbor address"))) {
		snprintf(now->neighbour, sizeof(now->neighbour), "%s", value);
	} else if (value_of(text, "Neighbor range")) {
		now->dynamic = true;
	}
}

void hf_sessions_take(struct hf_sessions *s, const struct hf_reply_line *line)
{
	if (line->code == HF_REPLY_PROTOCOL)
		take_protocol(s, line);
	else if (line->code == HF_REPLY_PROTOCOL_MORE)
		take_detail(s, line->text);
}
