// SPDX-License-Identifier: BSD-2-Clause
/* Detects MTU black holes between nodes, by comparing the answers to large and small pings. */
#include "syncd/core/large_ping.h"

#include <sys/param.h>

#include "syncd/core/message.h"
#include "syncd/core/state.h"

#define TEST_INTERVAL HF_SECONDS(5)
#define ROUND_MIN     HF_MILLISECONDS(250)
#define ROUNDS_MAX    40
/* To declare an MTU black hole: six lost large pings on an otherwise lossless path. */
#define EVIDENCE_NEEDED 9.0

void hf_large_ping_init(struct hf_sync *s)
{
	s->large_ping.next = hf_time_after(s->now, TEST_INTERVAL);
}

/* Returns the next live member after *position, or NULL. */
static struct hf_member *find_next(struct hf_sync *s, uint32_t *position, bool only_bad_paths)
{
	for (uint32_t i = 1; i <= s->members.count; i++) {
		struct hf_member *m = s->members.all[(*position + i) % s->members.count];

		if (m != s->self && hf_member_is_live(m) && (m->loses_large || !only_bad_paths)) {
			*position = m->index;
			return m;
		}
	}
	return NULL;
}

/* Chooses the member to test next. Every other test goes to a path that is known to lose large
 * datagrams, so that its repair is noticed soon even in a large cluster. */
static struct hf_member *choose_member(struct hf_sync *s)
{
	struct hf_large_ping *t = &s->large_ping;
	struct hf_member *m = t->tests++ % 2 ? find_next(s, &t->bad_position, true) : NULL;

	return m ?: find_next(s, &t->position, false);
}

/* Sends a large ping and, after the first round, a small one. The large ping goes first, so that
 * the small one's answer does not overtake its answer. */
static void send_round(struct hf_sync *s, struct hf_member *m)
{
	struct hf_large_ping *t = &s->large_ping;
	Holdfast__Ping ping = HOLDFAST__PING__INIT;

	ping.sequence = t->large = ++s->prober.sequence;
	hf_send_padded(s, m, ping);
	t->is_small_answered = false;
	if (t->rounds++) {
		ping.sequence = t->small = ++s->prober.sequence;
		hf_send_to_member(s, m, &ping.base);
	}
	t->next = hf_time_after(s->now,
				HF_US(MAX(ROUND_MIN.us, hf_local_health_timeout(&s->health).us)));
}

static void start_test(struct hf_sync *s)
{
	struct hf_large_ping *t = &s->large_ping;
	struct hf_member *m = choose_member(s);

	t->next = hf_time_after(s->now, TEST_INTERVAL);
	if (!m)
		return;
	t->member = m->identity.id;
	t->rounds = t->small = 0;
	t->evidence = 0;
	send_round(s, m);
}

/* Records whether the path to the member loses large datagrams. A change may affect other paths
 * too, so it triggers two more tests at once. */
static void set_result(struct hf_sync *s, struct hf_member *m, bool loses_large)
{
	if (m->loses_large == loses_large)
		return;
	m->loses_large = loses_large;
	s->large_ping.immediate_tests = 2;
	hf_report_event(s, &(struct hf_event){ .kind = HF_EVENT_PATH, .member = m });
}

static void end_test(struct hf_sync *s)
{
	struct hf_large_ping *t = &s->large_ping;

	t->member = 0;
	t->next = hf_time_after(s->now, t->immediate_tests ? ROUND_MIN : TEST_INTERVAL);
	t->immediate_tests -= t->immediate_tests > 0;
	hf_wake_at(s, t->next);
}

/* Ends a round in which the large ping was not answered. */
static void end_round(struct hf_sync *s)
{
	struct hf_large_ping *t = &s->large_ping;
	struct hf_member *m = hf_find_live_peer(s, t->member);

	if (t->is_small_answered)
		t->evidence += hf_local_health_evidence(&s->health);
	if (m && t->evidence >= EVIDENCE_NEEDED)
		set_result(s, m, true);
	if (!m || m->loses_large || t->rounds == ROUNDS_MAX)
		end_test(s);
	else
		send_round(s, m);
}

void hf_large_ping_tick(struct hf_sync *s)
{
	const struct hf_large_ping *t = &s->large_ping;

	if (s->now.us >= t->next.us && t->member)
		end_round(s);
	else if (s->now.us >= t->next.us)
		start_test(s);
	hf_wake_at(s, t->next);
}

void hf_large_ping_handle_ack(struct hf_sync *s, struct hf_member *from, const Holdfast__Ack *ack)
{
	struct hf_large_ping *t = &s->large_ping;

	if (from->identity.id != t->member || ack->member)
		return;
	t->is_small_answered |= ack->sequence == t->small;
	if (ack->sequence != t->large)
		return;
	set_result(s, from, false);
	end_test(s);
}
