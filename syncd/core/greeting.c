// SPDX-License-Identifier: BSD-2-Clause
#include "syncd/core/greeting.h"

#include "syncd/core/membership.h"
#include "syncd/core/message.h"
#include "syncd/core/rumour.h"
#include "syncd/core/state.h"

#define TOKEN_LIFE     HF_SECONDS(10)
#define ANSWERS_SECOND 1000
#define ANSWER_EVERY   HF_MILLISECONDS(20) /* to one sender's life */
#define REPORT_EVERY   HF_SECONDS(60)

static uint64_t token_at(const struct hf_sync *s, struct hf_us when)
{
	struct hf_sip sip;
	uint64_t token;

	hf_sip_init(&sip, s->token_key);
	hf_sip_update(&sip, when.us / TOKEN_LIFE.us);
	hf_sip_update(&sip, s->self->party.boot);
	token = hf_sip_final(&sip);
	return token ? token : 1;
}

static bool is_my_token(const struct hf_sync *s, uint64_t token)
{
	return token == token_at(s, s->now) ||
	       token == token_at(s, HF_US(s->now.us - TOKEN_LIFE.us));
}

/* A datagram from an unknown sender may be a replay. So answers are limited, both in total and for
 * each life of a sender. Then replayed datagrams neither use up the answers for other senders nor
 * turn this node into an amplifier. */
static bool may_answer(struct hf_sync *s, const struct hf_party *party)
{
	struct hf_greeter *g = &s->greeter;
	uint64_t who = hf_hash_mix64(party->id ^ hf_hash_mix64(party->boot)) | 1;
	uint32_t slot = who / 2 % HF_ANSWERED;

	if (s->now.us - g->answers_since.us >= HF_SECONDS(1).us) {
		g->answers_since = s->now;
		g->answers_left = ANSWERS_SECOND;
	}
	if (!g->answers_left || (g->answered[slot].who == who &&
				 s->now.us - g->answered[slot].when.us < ANSWER_EVERY.us)) {
		s->counters.drop_limited++;
		return false;
	}
	g->answered[slot].who = who;
	g->answered[slot].when = s->now;
	g->answers_left--;
	return true;
}

/* `hello` has the token, the echo and the conflict. `about`: the receiver, or NULL. */
static void send_greeting(struct hf_sync *s, const struct hf_gossip_address *to,
			  const struct hf_party *party, Holdfast__Hello hello,
			  const struct hf_member *about)
{
	Holdfast__Member self, receiver;

	hello.base = (ProtobufCMessage)PROTOBUF_C_MESSAGE_INIT(&holdfast__hello__descriptor);
	hf_claim_write(s->self, &self, true);
	hello.self = &self;
	if (about) {
		hf_claim_write(about, &receiver, true);
		hello.receiver = &receiver;
	}
	hf_send_hello(s, to, party, &hello);
}

void hf_greeting_send(struct hf_sync *s, const struct hf_gossip_address *to,
		      const struct hf_member *about)
{
	send_greeting(s, to, NULL, (Holdfast__Hello){ .token = token_at(s, s->now) }, about);
}

/* Whether a member, of any state, is known to be at that endpoint. */
static bool is_known_place(const struct hf_sync *s, const struct hf_gossip_address *endpoint)
{
	for (uint32_t i = 0; i < s->members.count; i++)
		if (hf_endpoint_equal(&s->members.all[i]->facts.endpoint, endpoint))
			return true;
	return false;
}

/* The answer is longer than many datagrams, so replays with a forged source address could use this
 * node as an amplifier. So only endpoints of members are answered. A node that is not a member yet
 * says hello without being asked. */
void hf_greeting_challenge(struct hf_sync *s, const struct hf_gossip_address *from,
			   const struct hf_party *party)
{
	if (!is_known_place(s, from))
		s->counters.drop_limited++;
	else if (may_answer(s, party))
		send_greeting(s, from, party, (Holdfast__Hello){ .token = token_at(s, s->now) },
			      NULL);
}

static void note_rival(struct hf_sync *s, struct hf_member *m,
		       const struct hf_gossip_address *rival)
{
	bool news = !m->rival.address.family || s->now.us - m->rival_told.us > REPORT_EVERY.us;

	m->rival = *rival;
	m->rival_seen = s->now;
	s->counters.conflicts++;
	if (!news)
		return;
	m->rival_told = s->now;
	hf_report(s, &(struct hf_event){ .kind = HF_EVENT_CONFLICT,
					 .member = m == s->self ? NULL : m });
}

static void refuse_protocol(struct hf_sync *s)
{
	struct hf_greeter *g = &s->greeter;

	s->counters.drop_protocol++;
	if (g->protocol_told.us != HF_NEVER && s->now.us - g->protocol_told.us < REPORT_EVERY.us)
		return;
	g->protocol_told = s->now;
	hf_report(s, &(struct hf_event){ .kind = HF_EVENT_PROTOCOL });
}

/* Whether the sender claims the name of a member that lives elsewhere. */
static bool is_rival(const struct hf_sync *s, const struct hf_member *m,
		     const struct hf_member_claim *claim)
{
	if (m == s->self)
		return true;
	return m && m->party.boot != claim->party.boot && hf_member_lives(m) &&
	       !hf_endpoint_equal(&m->facts.endpoint, &claim->facts.endpoint);
}

static void admit_member(struct hf_sync *s, const struct hf_member_claim *claim)
{
	struct hf_member *m;

	hf_claim_apply(s, claim, claim->party.id);
	m = hf_members_find(&s->members, claim->party.id);
	if (!m || m->party.boot != claim->party.boot)
		return;
	if (s->joiner.contact.us == HF_NEVER) {
		s->joiner.contact = s->now;
		s->knowledge.next_pull = s->now;
		hf_wake(s, s->now);
	}
	hf_pull_ask(s, m);
}

/* Returns the sender as this node knows it, if that is not alive or has another boot id, so that
 * the sender can refute it. NULL: there is nothing to refute. */
static const struct hf_member *worth_telling(const struct hf_member *m,
					     const struct hf_party *party)
{
	return m && (m->state != HF_MEMBER_ALIVE || m->party.boot != party->boot) ? m : NULL;
}

/* A hello that was received. */
struct visit {
	const struct hf_gossip_address *from;
	const struct hf_sealed *sealed;
	const Holdfast__Hello *hello;
	struct hf_member_claim claim;
	struct hf_member *m; /* the member with the sender's id; NULL: none */
	bool fresh;	     /* it echoes a token of this node: the sender is alive now */
	bool known;	     /* the sender is a member, and this is its current boot id */
};

static void look_up(struct hf_sync *s, struct visit *v)
{
	v->m = hf_members_find(&s->members, v->sealed->sender.id);
	v->known = v->m && v->m != s->self && v->m->party.boot == v->sealed->sender.boot;
}

static bool read_visit(struct hf_sync *s, struct visit *v)
{
	if (!v->hello->self || !hf_claim_read(v->hello->self, &v->claim) || !v->claim.has_facts ||
	    v->claim.party.id != v->sealed->sender.id ||
	    v->claim.party.boot != v->sealed->sender.boot) {
		s->counters.drop_undecodable++;
		return false;
	}
	if (v->claim.facts.protocol_least > HF_SYNC_PROTOCOL ||
	    v->claim.facts.protocol_most < HF_SYNC_PROTOCOL) {
		refuse_protocol(s);
		return false;
	}
	v->fresh = v->hello->echo && is_my_token(s, v->hello->echo);
	look_up(s, v);
	return true;
}

/* Another live node has this node's name, so this node must not join. hello->receiver describes the
 * other one. The answer proves that this node is alive, so that the other side reports the
 * conflict, too. */
static void hear_conflict(struct hf_sync *s, const struct visit *v)
{
	struct hf_member_claim holder;

	if (v->hello->receiver && hf_claim_read(v->hello->receiver, &holder) && holder.has_facts)
		note_rival(s, s->self, &holder.facts.endpoint);
	if (v->hello->token)
		send_greeting(s, v->from, &v->sealed->sender,
			      (Holdfast__Hello){ .echo = v->hello->token }, NULL);
}

/* Refuses a sender whose name is taken: first tells it about the conflict, and reports that when
 * the sender has proved that it is alive. */
static void refuse_rival(struct hf_sync *s, const struct visit *v)
{
	if (v->fresh)
		note_rival(s, v->m, &v->claim.facts.endpoint);
	else if (may_answer(s, &v->sealed->sender))
		send_greeting(s, v->from, &v->sealed->sender,
			      (Holdfast__Hello){ .token = token_at(s, s->now),
						 .echo = v->hello->token,
						 .conflict = true },
			      v->m);
}

/* Applies the sender's claim about this node, if the hello has one (worth_telling()). An open hello
 * may be a recording from before this life, unless its claim is about this life. */
static void hear_of_self(struct hf_sync *s, const struct visit *v)
{
	struct hf_member_claim claim;

	if (!v->hello->receiver || !hf_claim_read(v->hello->receiver, &claim) ||
	    claim.party.id != s->self->party.id)
		return;
	if (v->fresh || (v->known && (!v->sealed->open || claim.party.boot == s->self->party.boot)))
		hf_claim_apply(s, &claim, v->sealed->sender.id);
}

/* Sends no answer when both sides know everything, or the handshake would never end. */
static void answer_greeting(struct hf_sync *s, const struct visit *v, bool refuted)
{
	const Holdfast__Hello hello = { .token = v->known ? 0 : token_at(s, s->now),
					.echo = v->hello->token };
	const struct hf_member *about = worth_telling(v->m, &v->sealed->sender);

	if (!hello.echo && !about && (v->fresh || v->known) && !refuted)
		return;
	if (v->fresh || may_answer(s, &v->sealed->sender))
		send_greeting(s, v->from, &v->sealed->sender, hello, about);
}

bool hf_greeting_take(struct hf_sync *s, const struct hf_gossip_address *from,
		      const struct hf_sealed *sealed, const Holdfast__Hello *hello)
{
	struct visit v = { .from = from, .sealed = sealed, .hello = hello };
	uint32_t incarnation = s->self->incarnation;

	if (!read_visit(s, &v))
		return false;
	if (v.fresh && hello->conflict) {
		hear_conflict(s, &v);
		return false;
	}
	if (is_rival(s, v.m, &v.claim)) {
		refuse_rival(s, &v);
		return false;
	}
	hear_of_self(s, &v);
	if (v.fresh)
		admit_member(s, &v.claim);
	look_up(s, &v);
	if (v.fresh && v.known && !hf_endpoint_equal(from, &v.m->facts.endpoint))
		v.m->alias = *from;
	answer_greeting(s, &v, incarnation != s->self->incarnation);
	return v.fresh && v.known;
}
