// SPDX-License-Identifier: BSD-2-Clause
#include "bgp/core/bird_poll.h"

#include <stdio.h>
#include <stdlib.h>

#include "lib/base/format.h"
#include "lib/base/log.h"

#define POLL_INTERVAL HF_MS(1000)
/* Delay from loading a new include file to the next poll, so that BIRD can update its peers
 * first. */
#define FIRST_POLL_DELAY HF_MS(300)
/* BIRD must have exported all routes this long after loading them. */
#define EXPORT_TIME HF_MS(900)
#define TIME_JITTER 2 /* ms by which BIRD's times may differ between polls */

static void set_poll_step(struct hf_bird_poll *l, enum hf_poll_step step)
{
	static const char *const names[] = { "rest",   "status", "trial",  "sessions",
					     "reload", "bfd",	 "exports" };

	hf_debug("looking at BIRD: %s -> %s", names[l->step], names[step]);
	l->step = step;
}

static bool is_bird2(const struct hf_bird_poll *l)
{
	return l->cli->version[0] == '2';
}

void hf_poll_expect(struct hf_bird_poll *l, const char *in_force, int64_t configured,
		    struct hf_ms now)
{
	l->own_config_time = l->seen_config_time = configured;
	l->in_force_at = now;
	l->next_at.ms = now.ms + FIRST_POLL_DELAY.ms;
	l->is_fresh = l->is_outdated = true;
	/* The exports that the last poll showed belong to the previous text. */
	for (uint32_t i = 0; i < l->sessions.count; i++)
		for (int f = HF_IPV4; f < HF_FAMILIES; f++)
			l->sessions.session[i].channel[f].has_counts = false;
	/* On -ENOMEM the list of expected VIPs is empty, so none is reported as missing. */
	hf_exports_expect(&l->exports, in_force);
}

void hf_poll_free(struct hf_bird_poll *l)
{
	hf_exports_free(&l->exports);
	hf_other_routes_free(&l->others);
	hf_other_routes_free(&l->next_others);
}

void hf_poll_start(struct hf_bird_poll *l, struct hf_ms now)
{
	l->next_at.ms = now.ms + POLL_INTERVAL.ms;
	set_poll_step(l, HF_POLL_STATUS);
	hf_bird_cli_send(l->cli, "show status\n", HF_MS(0), now);
}

void hf_poll_abort(struct hf_bird_poll *l)
{
	if (l->step != HF_POLL_IDLE)
		set_poll_step(l, HF_POLL_IDLE);
}

static void parse_status(struct hf_bird_poll *l, const char *text)
{
	hf_bird_times_parse(&l->times, text);
	sscanf(text, "Router ID is %15s", l->router_id);
}

static void parse_protocol(struct hf_bird_poll *l, const struct hf_reply_line *line)
{
	hf_sessions_parse_line(&l->next_sessions, line);
	hf_kernel_routes_parse_line(&l->kernel, line);
}

static void parse_export(struct hf_bird_poll *l, const struct hf_reply_line *line)
{
	struct hf_exports *e = &l->exports;

	hf_exports_parse_line(e, line, l->config ? l->config->device : HF_CONFIG_BGP_DEVICE);
	if (e->other_protocol[0] && l->next_sessions.session[l->session].is_expected)
		hf_other_routes_add(&l->next_others, &e->prefix, e->other_protocol);
}

void hf_poll_parse_line(struct hf_bird_poll *l, const struct hf_reply_line *line)
{
	if (l->step == HF_POLL_STATUS)
		parse_status(l, line->text);
	else if (l->step == HF_POLL_UNCONFIRMED)
		l->cli->is_unconfirmed |= line->code == HF_REPLY_UNCONFIRMED;
	else if (l->step == HF_POLL_SESSIONS)
		parse_protocol(l, line);
	else if (l->step == HF_POLL_BFD)
		hf_sessions_parse_bfd(&l->next_sessions, line);
	else if (l->step == HF_POLL_EXPORTS)
		parse_export(l, line);
}

static bool times_differ(int64_t a, int64_t b)
{
	return llabs(a - b) > TIME_JITTER;
}

/* Finds out whether somebody else has configured BIRD since we did. */
static void detect_reconfiguration(struct hf_bird_poll *l)
{
	int64_t configured = l->times.configured;

	l->is_reconfigured = configured >= 0 && l->own_config_time >= 0 &&
			     times_differ(configured, l->own_config_time);
	l->is_undone = l->is_reconfigured && configured < l->own_config_time;
	if (l->is_reconfigured && times_differ(configured, l->seen_config_time))
		l->cli->counters.reconfigured++;
	l->seen_config_time = configured;
	l->cli->is_unconfirmed = false;
}

/* Uses the export table only with BIRD 2, because BIRD 3.1 shows it as empty even for a session
 * that has sent routes. */
static enum hf_export_query choose_first_query(const struct hf_bird_poll *l)
{
	return is_bird2(l) ? HF_QUERY_TABLE : HF_QUERY_EXPORTED;
}

static void end_exports(struct hf_bird_poll *l)
{
	struct hf_session *s = &l->next_sessions.session[l->session];
	bool is_refused = l->cli->code >= HF_REPLY_ERROR;

	if (is_refused && l->query != HF_QUERY_FILTER) {
		l->query++;
		return;
	}
	hf_other_routes_sort(&l->next_others);
	if (!is_refused)
		hf_exports_fill_channel(&l->exports, l->family, &s->channel[l->family]);
	if (s->is_expected && !is_refused)
		hf_exports_add_sent(&l->exports, l->family, true);
	l->query = choose_first_query(l);
	l->family++;
}

bool hf_poll_end_reply(struct hf_bird_poll *l)
{
	if (l->step == HF_POLL_STATUS)
		detect_reconfiguration(l);
	else if (l->step == HF_POLL_EXPORTS)
		end_exports(l);
	else if (l->step == HF_POLL_SESSIONS)
		return l->in_force_at.ms == HF_NEVER || (l->next_sessions.has_static[HF_IPV4] &&
							 l->next_sessions.has_static[HF_IPV6]);
	return true;
}

/* Returns true if the exports of at least one session are known, and each such session exports
 * exactly the expected VIPs. */
static bool are_exports_correct(const struct hf_bird_poll *l)
{
	bool any = false;

	for (uint32_t i = 0; i < l->next_sessions.count; i++) {
		const struct hf_session *s = &l->next_sessions.session[i];

		for (int f = HF_IPV4; f < HF_FAMILIES; f++) {
			uint32_t expected =
				hf_exports_expected(&l->exports, (enum hf_family_index)f);

			if (!s->channel[f].has_counts)
				continue;
			any = true;
			if (s->channel[f].exported != expected || s->channel[f].surplus)
				return false;
		}
	}
	return any;
}

/* Counts all VIPs as sent on sessions whose exports are unknown, as during a router's graceful
 * restart. */
static void add_unanswered_sessions(struct hf_bird_poll *l)
{
	for (uint32_t i = 0; i < l->next_sessions.count; i++) {
		const struct hf_session *s = &l->next_sessions.session[i];

		for (enum hf_family_index f = HF_IPV4; f < HF_FAMILIES; f++)
			if (hf_session_carries(s, f) && !s->channel[f].has_counts)
				hf_exports_add_sent(&l->exports, f, false);
	}
}

static void finish_poll(struct hf_bird_poll *l, struct hf_ms now)
{
	set_poll_step(l, HF_POLL_IDLE);
	l->needs_apply = l->is_reconfigured && !l->cli->is_unconfirmed &&
			 (l->is_undone || !are_exports_correct(l));
	add_unanswered_sessions(l);
	hf_exports_end_poll(&l->exports);
	hf_session_history_update(&l->next_sessions, &l->sessions, now);
	l->sessions = l->next_sessions;
	hf_other_routes_free(&l->others);
	l->others = l->next_others;
	l->next_others = (struct hf_other_routes){ .list = NULL };
	l->is_known = true;
	l->is_outdated = false;
	l->is_fresh = l->in_force_at.ms != HF_NEVER && now.ms < l->in_force_at.ms + EXPORT_TIME.ms;
}

/* Advances `session` and `family` to the next channel that is up in an established session. Returns
 * false if there is none. */
static bool find_session(struct hf_bird_poll *l)
{
	for (; l->session < l->next_sessions.count; l->session++, l->family = HF_IPV4) {
		const struct hf_session *s = &l->next_sessions.session[l->session];

		for (; l->family < HF_FAMILIES; l->family++)
			if (s->established && s->channel[l->family].up)
				return true;
	}
	return false;
}

static void query_exports(struct hf_bird_poll *l, struct hf_ms now)
{
	const char *name = l->next_sessions.session[l->session].name;
	const int family = l->family == HF_IPV4 ? 4 : 6;
	char command[160];

	if (l->query == HF_QUERY_TABLE)
		snprintf(command, sizeof(command), "show route export table '%s'.ipv%d\n", name,
			 family);
	else
		snprintf(command, sizeof(command),
			 "show route %s '%s' where source != RTS_BGP && net.type = NET_IP%d\n",
			 l->query == HF_QUERY_EXPORTED ? "exported" : "export", name, family);
	hf_exports_start_reply(&l->exports);
	hf_bird_cli_send(l->cli, command, HF_MS(0), now);
}

/* Sends `reload out` for the next kernel protocol that has lost routes. Returns false if there is
 * none. */
static bool send_reload(struct hf_bird_poll *l, struct hf_ms now)
{
	const char *name = hf_kernel_routes_next_reload(&l->kernel, now);
	const char *verb = is_bird2(l) ? "reload" : "reload filters";

	if (!name)
		return false;
	set_poll_step(l, HF_POLL_RELOAD);
	hf_bird_cli_send(l->cli, HF_FORMAT("%s out '%s'\n", verb, name), HF_MS(0), now);
	return true;
}

bool hf_poll_send_next(struct hf_bird_poll *l, struct hf_ms now)
{
	const bool has_sessions = l->step == HF_POLL_SESSIONS || l->step == HF_POLL_RELOAD;

	if (l->step == HF_POLL_STATUS && l->is_reconfigured) {
		set_poll_step(l, HF_POLL_UNCONFIRMED);
		hf_bird_cli_send(l->cli, "configure status\n", HF_MS(0), now);
		return true;
	}
	if (l->step == HF_POLL_STATUS || l->step == HF_POLL_UNCONFIRMED) {
		set_poll_step(l, HF_POLL_SESSIONS);
		hf_sessions_start_reply(&l->next_sessions);
		hf_bird_cli_send(l->cli, "show protocols all\n", HF_MS(0), now);
		return true;
	}
	if (has_sessions && send_reload(l, now))
		return true;
	if (has_sessions && l->next_sessions.has_bfd) {
		set_poll_step(l, HF_POLL_BFD);
		hf_bird_cli_send(l->cli, "show bfd sessions\n", HF_MS(0), now);
		return true;
	}
	if (l->step != HF_POLL_EXPORTS) {
		set_poll_step(l, HF_POLL_EXPORTS);
		hf_sessions_end_reply(&l->next_sessions, l->config);
		hf_exports_start_poll(&l->exports);
		l->next_others.count = 0;
		l->session = 0;
		l->family = HF_IPV4;
		l->query = choose_first_query(l);
	}
	if (find_session(l)) {
		query_exports(l, now);
		return true;
	}
	finish_poll(l, now);
	return false;
}
