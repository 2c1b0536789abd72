// SPDX-License-Identifier: BSD-2-Clause
#include "bgp/core/look.h"

#include <stdio.h>
#include <stdlib.h>

#include "lib/base/format.h"
#include "lib/base/log.h"

#define LOOK	    HF_MS(1000)
#define SETTLE	    HF_MS(300) /* between a new text and the next look: BIRD tells its peers first */
#define FRESH	    HF_MS(900) /* after which exports must be complete */
#define TIME_JITTER 2	       /* ms by which BIRD's times may differ from look to look */

static void enter_look(struct hf_look *l, enum hf_look_step step)
{
	static const char *const names[] = { "rest",   "status", "trial",  "sessions",
					     "reload", "bfd",	 "exports" };

	hf_debug("looking at BIRD: %s -> %s", names[l->step], names[step]);
	l->step = step;
}

static bool is_bird2(const struct hf_look *l)
{
	return l->talk->version[0] == '2';
}

void hf_look_expect(struct hf_look *l, const char *in_force, int64_t configured, struct hf_ms now)
{
	l->own_at = l->seen_at = configured;
	l->in_force_at = now;
	l->at.ms = now.ms + SETTLE.ms;
	l->is_fresh = l->is_outdated = true;
	/* The exports that the last look showed were those of the former text. */
	for (uint32_t i = 0; i < l->sessions.count; i++)
		for (int f = HF_IPV4; f < HF_FAMILIES; f++)
			l->sessions.session[i].channel[f].told = false;
	/* If there is no memory, no VIP is expected, and none is missed. */
	hf_exports_expect(&l->exports, in_force);
}

void hf_look_free(struct hf_look *l)
{
	hf_exports_free(&l->exports);
	hf_other_routes_free(&l->others);
	hf_other_routes_free(&l->others_read);
}

void hf_look_begin(struct hf_look *l, struct hf_ms now)
{
	l->at.ms = now.ms + LOOK.ms;
	enter_look(l, HF_LOOK_STATUS);
	hf_talk_ask(l->talk, "show status\n", HF_MS(0), now);
}

void hf_look_break_off(struct hf_look *l)
{
	if (l->step != HF_LOOK_REST)
		enter_look(l, HF_LOOK_REST);
}

static void take_status(struct hf_look *l, const char *text)
{
	hf_bird_times_take(&l->times, text);
	sscanf(text, "Router ID is %15s", l->router_id);
}

static void take_protocol(struct hf_look *l, const struct hf_reply_line *line)
{
	hf_sessions_take(&l->reading, line);
	hf_kernel_routes_take(&l->kernel, line);
}

static void take_export(struct hf_look *l, const struct hf_reply_line *line)
{
	struct hf_exports *e = &l->exports;

	hf_exports_take(e, line, l->config ? l->config->device : HF_CONFIG_BGP_DEVICE);
	if (e->other_protocol[0] && l->reading.session[l->session].is_expected)
		hf_other_routes_add(&l->others_read, &e->prefix, e->other_protocol);
}

void hf_look_take(struct hf_look *l, const struct hf_reply_line *line)
{
	if (l->step == HF_LOOK_STATUS)
		take_status(l, line->text);
	else if (l->step == HF_LOOK_TRIAL)
		l->talk->trial |= line->code == HF_REPLY_UNCONFIRMED;
	else if (l->step == HF_LOOK_SESSIONS)
		take_protocol(l, line);
	else if (l->step == HF_LOOK_BFD)
		hf_sessions_take_bfd(&l->reading, line);
	else if (l->step == HF_LOOK_EXPORTS)
		take_export(l, line);
}

static bool differ(int64_t a, int64_t b)
{
	return llabs(a - b) > TIME_JITTER;
}

/* Finds out whether somebody else has configured BIRD since we did. */
static void judge_times(struct hf_look *l)
{
	int64_t configured = l->times.configured;

	l->is_suspect = configured >= 0 && l->own_at >= 0 && differ(configured, l->own_at);
	l->is_taken_back = l->is_suspect && configured < l->own_at;
	if (l->is_suspect && differ(configured, l->seen_at))
		l->talk->counters.reconfigured++;
	l->seen_at = configured;
	l->talk->trial = false;
}

/* BIRD 3.1 shows an empty export table for a session that has sent routes. */
static enum hf_export_query choose_first_query(const struct hf_look *l)
{
	return is_bird2(l) ? HF_QUERY_TABLE : HF_QUERY_EXPORTED;
}

static void end_exports(struct hf_look *l)
{
	struct hf_session *s = &l->reading.session[l->session];
	bool is_refused = l->talk->code >= HF_REPLY_ERROR;

	if (is_refused && l->query != HF_QUERY_FILTER) {
		l->query++;
		return;
	}
	hf_other_routes_sort(&l->others_read);
	if (!is_refused)
		hf_exports_tell(&l->exports, l->family, &s->channel[l->family]);
	if (s->is_expected && !is_refused)
		hf_exports_add_sent(&l->exports, l->family, true);
	l->query = choose_first_query(l);
	l->family++;
}

bool hf_look_end(struct hf_look *l)
{
	if (l->step == HF_LOOK_STATUS)
		judge_times(l);
	else if (l->step == HF_LOOK_EXPORTS)
		end_exports(l);
	else if (l->step == HF_LOOK_SESSIONS)
		return l->in_force_at.ms == HF_NEVER ||
		       (l->reading.ours[HF_IPV4] && l->reading.ours[HF_IPV6]);
	return true;
}

/* Whether there are sessions whose exports are known, and all of them have all VIPs and nothing
 * else. */
static bool is_as_it_should_be(const struct hf_look *l)
{
	bool any = false;

	for (uint32_t i = 0; i < l->reading.count; i++) {
		const struct hf_session *s = &l->reading.session[i];

		for (int f = HF_IPV4; f < HF_FAMILIES; f++) {
			uint32_t expected =
				hf_exports_expected(&l->exports, (enum hf_family_index)f);

			if (!s->channel[f].told)
				continue;
			any = true;
			if (s->channel[f].exported != expected || s->channel[f].surplus)
				return false;
		}
	}
	return any;
}

/* Without a reply, as during a router's graceful restart, nothing shows that a VIP is missing. */
static void add_untold_sessions(struct hf_look *l)
{
	for (uint32_t i = 0; i < l->reading.count; i++) {
		const struct hf_session *s = &l->reading.session[i];

		for (enum hf_family_index f = HF_IPV4; f < HF_FAMILIES; f++)
			if (hf_session_carries(s, f) && !s->channel[f].told)
				hf_exports_add_sent(&l->exports, f, false);
	}
}

static void finish(struct hf_look *l, struct hf_ms now)
{
	enter_look(l, HF_LOOK_REST);
	l->is_wrong =
		l->is_suspect && !l->talk->trial && (l->is_taken_back || !is_as_it_should_be(l));
	add_untold_sessions(l);
	hf_exports_end_look(&l->exports);
	hf_session_history_update(&l->reading, &l->sessions, now);
	l->sessions = l->reading;
	hf_other_routes_free(&l->others);
	l->others = l->others_read;
	l->others_read = (struct hf_other_routes){ .list = NULL };
	l->is_known = true;
	l->is_outdated = false;
	l->is_fresh = l->in_force_at.ms != HF_NEVER && now.ms < l->in_force_at.ms + FRESH.ms;
}

/* Finds the next session, from this one on, that can have routes. Returns false if there is none.
 */
static bool find_session(struct hf_look *l)
{
	for (; l->session < l->reading.count; l->session++, l->family = HF_IPV4) {
		const struct hf_session *s = &l->reading.session[l->session];

		for (; l->family < HF_FAMILIES; l->family++)
			if (s->established && s->channel[l->family].up)
				return true;
	}
	return false;
}

static void ask_exports(struct hf_look *l, struct hf_ms now)
{
	const char *name = l->reading.session[l->session].name;
	const int family = l->family == HF_IPV4 ? 4 : 6;
	char command[160];

	if (l->query == HF_QUERY_TABLE)
		snprintf(command, sizeof(command), "show route export table '%s'.ipv%d\n", name,
			 family);
	else
		snprintf(command, sizeof(command),
			 "show route %s '%s' where source != RTS_BGP && net.type = NET_IP%d\n",
			 l->query == HF_QUERY_EXPORTED ? "exported" : "export", name, family);
	hf_exports_begin(&l->exports);
	hf_talk_ask(l->talk, command, HF_MS(0), now);
}

/* Returns false if no protocol needs it. */
static bool ask_reload(struct hf_look *l, struct hf_ms now)
{
	const char *name = hf_kernel_routes_take_due(&l->kernel, now);
	const char *verb = is_bird2(l) ? "reload" : "reload filters";

	if (!name)
		return false;
	enter_look(l, HF_LOOK_RELOAD);
	hf_talk_ask(l->talk, HF_FORMAT("%s out '%s'\n", verb, name), HF_MS(0), now);
	return true;
}

bool hf_look_ask(struct hf_look *l, struct hf_ms now)
{
	const bool has_sessions = l->step == HF_LOOK_SESSIONS || l->step == HF_LOOK_RELOAD;

	if (l->step == HF_LOOK_STATUS && l->is_suspect) {
		enter_look(l, HF_LOOK_TRIAL);
		hf_talk_ask(l->talk, "configure status\n", HF_MS(0), now);
		return true;
	}
	if (l->step == HF_LOOK_STATUS || l->step == HF_LOOK_TRIAL) {
		enter_look(l, HF_LOOK_SESSIONS);
		hf_sessions_begin(&l->reading);
		hf_talk_ask(l->talk, "show protocols all\n", HF_MS(0), now);
		return true;
	}
	if (has_sessions && ask_reload(l, now))
		return true;
	if (has_sessions && l->reading.has_bfd) {
		enter_look(l, HF_LOOK_BFD);
		hf_talk_ask(l->talk, "show bfd sessions\n", HF_MS(0), now);
		return true;
	}
	if (l->step != HF_LOOK_EXPORTS) {
		enter_look(l, HF_LOOK_EXPORTS);
		hf_sessions_end(&l->reading, l->config);
		hf_exports_begin_look(&l->exports);
		l->others_read.count = 0;
		l->session = 0;
		l->family = HF_IPV4;
		l->query = choose_first_query(l);
	}
	if (find_session(l)) {
		ask_exports(l, now);
		return true;
	}
	finish(l, now);
	return false;
}
