// SPDX-License-Identifier: BSD-2-Clause
/* The failure detector (SWIM with Lifeguard): pings members directly and through relays, and
 * declares one suspect or dead when there is enough evidence. */
#include "syncd/core/probe.h"

#include <string.h>
#include <sys/param.h>

#include "syncd/core/handshake.h"
#include "syncd/core/membership.h"
#include "syncd/core/message.h"
#include "syncd/core/state.h"

#define PROBE_INTERVAL HF_MILLISECONDS(50)
#define RELAY_COUNT    3
#define ROUNDS_SUSPECT 2
#define EVIDENCE_DEAD  12.0
#define SILENCE_DEAD   HF_MILLISECONDS(300)
/* In an idle two-node cluster the nodes take turns: each pings this long after receiving the
 * other's ping. Up to PAIR_JITTER is added, so that two pings that have crossed don't cross
 * again. */
#define PAIR_INTERVAL	   HF_MILLISECONDS(155)
#define PAIR_JITTER	   HF_MILLISECONDS(10)
#define MEMBER_LOSS_SMOOTH (1.0 / 32)
#define IDLE_AFTER	   HF_SECONDS(2)
/* If a tick is later than this, this node was stopped. All probes are then cancelled, because none
 * of their timeouts can be trusted. */
#define STALL_THRESHOLD HF_MILLISECONDS(100)
#define ACTIVE_MAX	(sizeof(((struct hf_prober *)0)->active) / sizeof(struct hf_member *))

static void send_ping(struct hf_sync *s, struct hf_member *m, uint32_t sequence)
{
	Holdfast__Ping ping = HOLDFAST__PING__INIT;

	ping.sequence = sequence;
	hf_send_to_member(s, m, &ping.base);
}

static void start_round(struct hf_sync *s, struct hf_member *m)
{
	m->probe.last = ++s->prober.sequence;
	m->probe.relays = m->probe.nacks = 0;
	m->probe.sent = s->now;
	m->probe.round_ends = hf_time_after(s->now, hf_local_health_timeout(&s->health));
	hf_wake_at(s, m->probe.round_ends);
	send_ping(s, m, m->probe.last);
}

void hf_probe_start(struct hf_sync *s, struct hf_member *m)
{
	if (m->probe.active || s->prober.active_count == ACTIVE_MAX)
		return;
	memset(&m->probe, 0, sizeof(m->probe));
	m->probe.active = true;
	m->probe.first = s->prober.sequence + 1;
	m->probe.began = s->now;
	s->prober.active[s->prober.active_count++] = m;
	s->counters.probes++;
	start_round(s, m);
}

void hf_probe_end(struct hf_sync *s, struct hf_member *m)
{
	uint32_t i = 0;

	if (!m->probe.active)
		return;
	m->probe.active = false;
	while (s->prober.active[i] != m)
		i++;
	s->prober.active[i] = s->prober.active[--s->prober.active_count];
}

/* Asks three random members, or all if there are fewer, to ping `m` for this node. */
static void request_relays(struct hf_sync *s, struct hf_member *m)
{
	uint32_t n = s->members.live_count, start = hf_random_below(&s->random, n);
	Holdfast__Relay request = HOLDFAST__RELAY__INIT;

	request.sequence = m->probe.last;
	request.member = m->identity.id;
	for (uint32_t i = 0; i < n && m->probe.relays < RELAY_COUNT; i++) {
		struct hf_member *relay = s->members.live[(start + i) % n];

		if (relay == m || (relay->probe.active && relay->probe.rounds))
			continue;
		hf_send_to_member(s, relay, &request.base);
		m->probe.relays++;
	}
}

static void count_ping(struct hf_sync *s, struct hf_member *m, bool is_answered)
{
	hf_local_health_count_ping(&s->health, is_answered);
	m->loss += (!is_answered - m->loss) * MEMBER_LOSS_SMOOTH;
}

static void round_failed(struct hf_sync *s, struct hf_member *m)
{
	int64_t min_silence = SILENCE_DEAD.us * (1 + s->health.awareness);

	m->probe.evidence += hf_local_health_evidence(&s->health) * (1 + m->probe.nacks);
	if (m->probe.relays && !m->probe.nacks)
		hf_local_health_worsen(&s->health, 1);
	if (m->probe.rounds++ == 0) {
		count_ping(s, m, false);
		s->counters.probes_failed++;
	}

	if (m->probe.evidence >= EVIDENCE_DEAD && s->now.us - m->probe.began.us >= min_silence) {
		hf_accuse(s, m, HF_MEMBER_DEAD, "it answered neither direct nor relayed pings");
		return;
	}
	if (m->probe.rounds == ROUNDS_SUSPECT && m->state == HF_MEMBER_ALIVE)
		hf_accuse(s, m, HF_MEMBER_SUSPECT, "it answered neither pings nor relays");
	/* Also sends a hello: a member that doesn't know this node's boot ID drops its pings until
	 * a handshake. */
	if (m->last_received.us == HF_NEVER || m->state == HF_MEMBER_SUSPECT)
		hf_handshake_send_hello(s, &m->facts.endpoint, NULL);
	start_round(s, m);
	request_relays(s, m);
}

void hf_probe_add_accuser(struct hf_sync *s, struct hf_member *m, uint64_t accuser)
{
	if (!m->probe.active || !m->probe.rounds || accuser == s->self->identity.id)
		return;
	for (int i = 0; i < HF_MEMBER_ACCUSERS; i++) {
		if (m->probe.accusers[i] == accuser)
			return;
		if (!m->probe.accusers[i]) {
			m->probe.accusers[i] = accuser;
			m->probe.evidence += hf_local_health_evidence(&s->health);
			return;
		}
	}
}

/* Returns true in a cluster of two nodes where nothing is changing. Pings also carry rumours and
 * digests, so they stay frequent while there is anything to spread. */
static bool is_idle_pair(const struct hf_sync *s)
{
	return s->members.live_count == 1 && !s->health.awareness && !s->view.previous &&
	       s->now.us - s->convergence.changed_at.us >= IDLE_AFTER.us;
}

/* In an idle two-node cluster, schedules this node's next ping relative to the one just received.
 * Further pings don't postpone it, or a peer that pings often would never be probed. */
static void schedule_pair_ping(struct hf_sync *s)
{
	struct hf_prober *p = &s->prober;

	if (!p->awaits_ping)
		return;
	p->awaits_ping = false;
	p->pair_next.us =
		s->now.us + PAIR_INTERVAL.us + hf_random_below(&s->random, PAIR_JITTER.us);
}

void hf_probe_handle_ping(struct hf_sync *s, struct hf_member *from, const Holdfast__Ping *ping)
{
	Holdfast__Ack ack = HOLDFAST__ACK__INIT;

	ack.sequence = ping->sequence;
	hf_send_to_member(s, from, &ack.base);
	if (is_idle_pair(s) && hf_member_is_live(from) && !ping->padding.len)
		schedule_pair_ping(s);
}

static void apply_ack(struct hf_sync *s, struct hf_member *m, uint32_t sequence)
{
	const struct hf_probe *p = &m->probe;

	if (!p->active || sequence < p->first || sequence > p->last)
		return;
	m->last_ack = s->now;
	if (sequence == p->last)
		hf_local_health_add_rtt(&s->health, hf_time_since(p->sent, s->now));
	if (p->rounds == 0) {
		count_ping(s, m, true);
		hf_local_health_improve(&s->health);
	}
	hf_probe_end(s, m);
}

/* Reports to the requester of a relayed ping whether the member answered. */
static void report_relayed_ping(struct hf_sync *s, const struct hf_relayed_ping *relay,
				bool is_answered)
{
	struct hf_member *requester = hf_members_find(&s->members, relay->requester);
	Holdfast__Ack ack = HOLDFAST__ACK__INIT;
	Holdfast__Nack nack = HOLDFAST__NACK__INIT;

	ack.sequence = nack.sequence = relay->request_sequence;
	ack.member = nack.member = relay->member;
	if (requester && hf_member_is_live(requester))
		hf_send_to_member(s, requester, is_answered ? &ack.base : &nack.base);
}

static void answer_relays(struct hf_sync *s, const struct hf_member *m, uint32_t sequence)
{
	for (int i = 0; i < HF_RELAYED_PINGS; i++) {
		struct hf_relayed_ping *relay = &s->prober.relayed[i];

		if (!relay->request_sequence || relay->sequence != sequence ||
		    relay->member != m->identity.id)
			continue;
		report_relayed_ping(s, relay, true);
		relay->request_sequence = 0;
	}
}

void hf_probe_handle_ack(struct hf_sync *s, struct hf_member *from, const Holdfast__Ack *ack)
{
	struct hf_member *m = from;

	if (ack->member)
		m = hf_members_find(&s->members, ack->member);
	else
		answer_relays(s, from, ack->sequence);
	if (m)
		apply_ack(s, m, ack->sequence);
}

void hf_probe_handle_relay(struct hf_sync *s, struct hf_member *from,
			   const Holdfast__Relay *request)
{
	struct hf_member *m = hf_members_find(&s->members, request->member);
	struct hf_relayed_ping *relay = s->prober.relayed;

	while (relay < s->prober.relayed + HF_RELAYED_PINGS && relay->request_sequence)
		relay++;
	if (!m || m == s->self || !request->sequence ||
	    relay == s->prober.relayed + HF_RELAYED_PINGS)
		return;
	*relay = (struct hf_relayed_ping){
		.requester = from->identity.id,
		.member = m->identity.id,
		.request_sequence = request->sequence,
		.sequence = ++s->prober.sequence,
		/* Time out early, so that a nack reaches the requester before its own timeout. */
		.until = HF_US(s->now.us + hf_local_health_timeout(&s->health).us * 3 / 4),
	};
	hf_wake_at(s, relay->until);
	send_ping(s, m, relay->sequence);
}

void hf_probe_handle_nack(struct hf_sync *s, const Holdfast__Nack *nack)
{
	struct hf_member *m = hf_members_find(&s->members, nack->member);

	/* Accepts a nack for any ping of this probe, and counts it in the current round. */
	if (m && m->probe.active && nack->sequence >= m->probe.first &&
	    nack->sequence <= m->probe.last && m->probe.nacks < m->probe.relays)
		m->probe.nacks++;
}

static void relays_tick(struct hf_sync *s)
{
	for (int i = 0; i < HF_RELAYED_PINGS; i++) {
		struct hf_relayed_ping *relay = &s->prober.relayed[i];

		if (!relay->request_sequence)
			continue;
		if (s->now.us >= relay->until.us) {
			report_relayed_ping(s, relay, false);
			relay->request_sequence = 0;
		} else {
			hf_wake_at(s, relay->until);
		}
	}
}

static void shuffle_members(struct hf_sync *s)
{
	struct hf_members *ms = &s->members;

	for (uint32_t i = ms->live_count; i > 1; i--) {
		uint32_t j = hf_random_below(&s->random, i);
		struct hf_member *m = ms->live[i - 1];

		ms->live[i - 1] = ms->live[j];
		ms->live[j] = m;
		ms->live[i - 1]->live_index = i - 1;
		m->live_index = j;
	}
}

/* Probes each member once a round, in an order that changes from round to round. */
static void probe_next(struct hf_sync *s)
{
	struct hf_prober *p = &s->prober;

	if (!s->members.live_count)
		return;
	if (p->position >= s->members.live_count) {
		shuffle_members(s);
		p->position = 0;
	}
	hf_probe_start(s, s->members.live[p->position++]);
}

static struct hf_us find_next_probe(const struct hf_sync *s)
{
	return is_idle_pair(s) ? s->prober.pair_next : s->prober.next;
}

void hf_prober_ping_soon(struct hf_sync *s, struct hf_us at)
{
	struct hf_prober *p = &s->prober;

	p->pair_next.us = MIN(p->pair_next.us, MAX(at.us, p->next.us));
	hf_wake_at(s, find_next_probe(s));
}

void hf_prober_tick(struct hf_sync *s)
{
	struct hf_prober *p = &s->prober;

	if (s->now.us >= find_next_probe(s).us) {
		probe_next(s);
		p->awaits_ping = true;
		p->pair_next.us = s->now.us + PAIR_INTERVAL.us + PROBE_INTERVAL.us;
		p->next = hf_time_after(p->next, PROBE_INTERVAL);
		if (p->next.us <= s->now.us)
			p->next = hf_time_after(s->now, PROBE_INTERVAL);
	}
	hf_wake_at(s, find_next_probe(s));
	/* Iterate backwards, since a probe that ends is replaced by the last one. */
	for (uint32_t i = p->active_count; i-- > 0;) {
		struct hf_member *m = p->active[i];

		if (s->now.us >= m->probe.round_ends.us)
			round_failed(s, m);
		else
			hf_wake_at(s, m->probe.round_ends);
	}
	relays_tick(s);
}

void hf_prober_extend_deadlines(struct hf_sync *s, struct hf_us due)
{
	struct hf_prober *p = &s->prober;

	if (due.us < s->now.us - STALL_THRESHOLD.us) {
		while (p->active_count)
			hf_probe_end(s, p->active[0]);
		memset(p->relayed, 0, sizeof(p->relayed));
		hf_local_health_worsen(&s->health, 1);
		return;
	}
	for (uint32_t i = 0; i < p->active_count; i++)
		p->active[i]->probe.round_ends =
			hf_extend_if_late(s, p->active[i]->probe.round_ends, due);
	for (int i = 0; i < HF_RELAYED_PINGS; i++)
		if (p->relayed[i].request_sequence)
			p->relayed[i].until = hf_extend_if_late(s, p->relayed[i].until, due);
}
