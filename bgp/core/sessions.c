// SPDX-License-Identifier: BSD-2-Clause
#include "bgp/core/sessions.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "bgp/core/include.h"
#include "lib/base/format.h"

#define WITHOUT_SCOPE(address) HF_FORMAT("%.*s", (int)strcspn(address, "%"), address)

void hf_sessions_start_reply(struct hf_sessions *s)
{
	*s = (struct hf_sessions){ .channel = -1 };
}

static void parse_protocol(struct hf_sessions *s, const struct hf_reply_line *line)
{
	struct hf_protocol_row row;

	s->current = NULL;
	s->channel = -1;
	if (!hf_protocol_row_parse(line, &row))
		return;
	for (int f = HF_IPV4; f < HF_FAMILIES && strcmp(row.kind, "Static") == 0; f++) {
		if (strcmp(row.name, f == HF_IPV4 ? HF_BIRD_STATIC "4" : HF_BIRD_STATIC "6") != 0)
			continue;
		/* BIRD still lists a protocol for a moment while it removes it. */
		s->has_static[f] = row.state != HF_PROTOCOL_STOPPING;
		s->is_static_up[f] = row.is_up;
	}
	s->has_bfd |= strcmp(row.kind, "BFD") == 0;
	if (strcmp(row.kind, "BGP") != 0 || s->count == HF_SESSIONS_MAX)
		return;
	s->current = &s->session[s->count++];
	*s->current = (struct hf_session){ .state = "down",
					   .is_disabled = row.state == HF_PROTOCOL_DISABLED,
					   .since_ms = row.since_ms };
	snprintf(s->current->name, sizeof(s->current->name), "%s", row.name);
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

static void parse_restart_detail(struct hf_sessions *s, const char *text)
{
	text += strspn(text, " \t");
	if (strcmp(text, "Neighbor graceful restart active") == 0) {
		s->current->is_restarting = true;
	} else if (strcmp(text, "Local capabilities") == 0) {
		s->in_own_capabilities = true;
		s->current->restart_mode = HF_RESTART_OFF;
	} else if (strcmp(text, "Neighbor capabilities") == 0) {
		s->in_own_capabilities = false;
	} else if (s->in_own_capabilities && strcmp(text, "Graceful restart") == 0) {
		s->current->restart_mode = HF_RESTART_AWARE;
	} else if (s->in_own_capabilities && value_of(text, "Restart time")) {
		s->current->restart_mode = HF_RESTART_ON;
	}
}

/* Parses a detail line of a channel. Compares the exported routes with the export limit itself,
 * because BIRD clears its own "limit hit" mark at each `configure`. */
static void parse_channel_detail(struct hf_channel *channel, const char *text)
{
	const char *value, *count;

	if ((value = value_of(text, "State"))) {
		channel->up = strcmp(value, "UP") == 0;
	} else if ((value = value_of(text, "Export limit"))) {
		channel->limit = strtoul(value, NULL, 10);
	} else if ((value = value_of(text, "Routes")) && (count = strstr(value, " exported"))) {
		while (count > value && count[-1] != ' ')
			count--;
		channel->is_limited = channel->limit && strtoul(count, NULL, 10) >= channel->limit;
	}
}

static void parse_detail(struct hf_sessions *s, const char *text)
{
	struct hf_session *session = s->current;
	const char *value;
	char name[16];

	if (!session)
		return;
	if (sscanf(text, " Channel %15s", name) == 1) {
		s->channel = strcmp(name, "ipv4") == 0	 ? HF_IPV4
			     : strcmp(name, "ipv6") == 0 ? HF_IPV6
							 : -1;
		if (s->channel >= 0)
			session->channel[s->channel].exists = true;
	} else if (s->channel >= 0) {
		parse_channel_detail(&session->channel[s->channel], text);
	} else if ((value = value_of(text, "BGP state"))) {
		snprintf(session->state, sizeof(session->state), "%s", value);
		session->established = strcmp(value, "Established") == 0;
	} else if ((value = value_of(text, "Last error"))) {
		snprintf(session->error, sizeof(session->error), "%.*s",
			 (int)sizeof(session->error) - 1, value);
	} else if ((value = value_of(text, "Neighbor address"))) {
		snprintf(session->neighbour, sizeof(session->neighbour), "%s", value);
	} else if ((value = value_of(text, "Neighbor range"))) {
		session->dynamic = true;
		hf_prefix_parse(WITHOUT_SCOPE(value), &session->range);
	} else if ((value = value_of(text, "Session"))) {
		session->is_internal = strstr(value, "internal");
	} else {
		parse_restart_detail(s, text);
	}
}

void hf_sessions_parse_line(struct hf_sessions *s, const struct hf_reply_line *line)
{
	if (line->code == HF_REPLY_PROTOCOL)
		parse_protocol(s, line);
	else if (line->code == HF_REPLY_PROTOCOL_MORE)
		parse_detail(s, line->text);
}

static bool is_named_in(const struct hf_config_bgp *config, const char *name)
{
	for (uint32_t i = 0; i < config->peer_count; i++)
		if (strcmp(config->peers[i], name) == 0)
			return true;
	return false;
}

/* Returns whether the child's name is the parent's name, "_" and a suffix. BIRD names the children
 * of a dynamic session by its `dynamic name` and a number. */
static bool is_named_after(const struct hf_session *child, const struct hf_session *parent)
{
	const size_t length = strlen(parent->name);

	return strncmp(child->name, parent->name, length) == 0 && child->name[length] == '_';
}

/* Assigns child sessions to a dynamic session, since BIRD does not show that relation. With
 * `by_name`, takes all that are named after the parent. Otherwise a parent without children takes
 * one unassigned session in its neighbour range. */
static void find_children(struct hf_sessions *all, struct hf_session *parent, bool by_name)
{
	for (struct hf_session *s = all->session; s < all->session + all->count; s++) {
		struct hf_address address;

		if (s->is_child || (by_name ? !is_named_after(s, parent) : parent->has_child) ||
		    hf_address_parse(WITHOUT_SCOPE(s->neighbour), &address) < 0 ||
		    !hf_prefix_contains(&parent->range, &address))
			continue;
		s->is_child = parent->has_child = true;
		s->is_expected |= parent->is_expected;
	}
}

void hf_sessions_end_reply(struct hf_sessions *all, const struct hf_config_bgp *config)
{
	struct hf_session *const end = all->session + all->count;

	for (struct hf_session *s = all->session; s < end; s++)
		s->is_expected = !config || !config->peer_count || is_named_in(config, s->name);
	for (struct hf_session *s = all->session; s < end; s++)
		if (s->dynamic)
			find_children(all, s, true);
	for (struct hf_session *s = all->session; s < end; s++)
		if (s->dynamic)
			find_children(all, s, false);
}

/* A row looks like this: "192.0.2.1   eth0   Up   19:47:41.339   0.100   0.300" */
void hf_sessions_parse_bfd(struct hf_sessions *all, const struct hf_reply_line *line)
{
	char address[48], interface[16], state[16];

	if (line->code != HF_REPLY_BFD ||
	    sscanf(line->text, "%47s %15s %15s", address, interface, state) < 3)
		return;
	for (struct hf_session *s = all->session; s < all->session + all->count; s++)
		if (strcmp(s->neighbour, address) == 0 ||
		    strcmp(s->neighbour, HF_FORMAT("%s%%%s", address, interface)) == 0)
			s->bfd = strcmp(state, "Up") == 0 ? HF_BFD_UP : HF_BFD_DOWN;
}

bool hf_session_carries(const struct hf_session *s, enum hf_family_index family)
{
	const struct hf_channel *channel = &s->channel[family];

	return s->is_expected &&
	       (s->established ? channel->up : s->is_restarting && channel->exists);
}
