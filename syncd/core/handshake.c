// SPDX-License-Identifier: BSD-2-Clause
/* The three-step handshake by which two nodes learn each other's boot ids (new with each start of
 * syncd), and prove that they are alive. A rival is a second node that uses a member's name. */
#include "syncd/core/handshake.h"

#include "syncd/core/membership.h"
#include "syncd/core/message.h"
#include "syncd/core/rumour.h"
#include "syncd/core/state.h"

#define TOKEN_LIFETIME	   HF_SECONDS(10)
#define ANSWERS_PER_SECOND 1000
#define ANSWER_INTERVAL	   HF_MILLISECONDS(20) /* between answers to one sender and boot id */
#define REPORT_INTERVAL	   HF_SECONDS(60)

static uint64_t token_at(const struct hf_sync *s, struct hf_us when)
{
	struct hf_sip sip;
	uint64_t token;

	hf_sip_init(&sip, s->token_key);
	hf_sip_update(&sip, when.us / TOKEN_LIFETIME.us);
	hf_sip_update(&sip, s->self->identity.boot_id);
	token = hf_sip_final(&sip);
	return token ? token : 1;
}

static bool is_my_token(const struct hf_sync *s, uint64_t token)
{
	return token == token_at(s, s->now) ||
	       token == token_at(s, HF_US(s->now.us - TOKEN_LIFETIME.us));
}

/* A datagram from an unknown sender may be a replay. So answers are limited, both in total and for
 * each sender and boot id. Then replayed datagrams neither use up the answers for other senders nor
 * turn this node into an amplifier. */
static bool may_answer(struct hf_sync *s, const struct hf_identity *identity)
{
	struct hf_handshake_limits *g = &s->handshake;
	uint64_t sender_hash = hf_hash_mix64(identity->id ^ hf_hash_mix64(identity->boot_id)) | 1;
	uint32_t slot = sender_hash / 2 % HF_RECENT_SENDERS;

	if (s->now.us - g->answers_since.us >= HF_SECONDS(1).us) {
		g->answers_since = s->now;
		g->answers_left = ANSWERS_PER_SECOND;
	}
	if (!g->answers_left || (g->answered[slot].sender_hash == sender_hash &&
				 s->now.us - g->answered[slot].when.us < ANSWER_INTERVAL.us)) {
		s->counters.drop_limited++;
		return false;
	}
	g->answered[slot].sender_hash = sender_hash;
	g->answered[slot].when = s->now;
	g->answers_left--;
	return true;
}

/* Adds this node's own state to a hello, and sends it. The caller has set token, echo and conflict.
 * If `about` is not NULL, also adds this node's view of that member, the receiver. */
static void send_hello(struct hf_sync *s, const struct hf_gossip_address *to,
		       const struct hf_identity *identity, Holdfast__Hello hello,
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
	hf_send_hello(s, to, identity, &hello);
}

void hf_handshake_send_hello(struct hf_sync *s, const struct hf_gossip_address *to,
			     const struct hf_member *about)
{
	send_hello(s, to, NULL, (Holdfast__Hello){ .token = token_at(s, s->now) }, about);
}

/* Whether a member, of any state, is known to be at that endpoint. */
static bool is_member_endpoint(const struct hf_sync *s, const struct hf_gossip_address *endpoint)
{
	for (uint32_t i = 0; i < s->members.count; i++)
		if (hf_endpoint_equal(&s->members.all[i]->facts.endpoint, endpoint))
			return true;
	return false;
}

/* Answers only endpoints of known members. A hello is longer than many datagrams, so replays with a
 * forged source address could otherwise use this node as an amplifier. New nodes need no challenge,
 * since they send a hello first. */
void hf_handshake_challenge(struct hf_sync *s, const struct hf_gossip_address *from,
			    const struct hf_identity *identity)
{
	if (!is_member_endpoint(s, from))
		s->counters.drop_limited++;
	else if (may_answer(s, identity))
		send_hello(s, from, identity, (Holdfast__Hello){ .token = token_at(s, s->now) },
			   NULL);
}

static void record_rival(struct hf_sync *s, struct hf_member *m,
			 const struct hf_gossip_address *rival)
{
	bool should_report =
		!m->rival.address.family || s->now.us - m->rival_reported.us > REPORT_INTERVAL.us;

	m->rival = *rival;
	m->rival_seen = s->now;
	s->counters.conflicts++;
	if (!should_report)
		return;
	m->rival_reported = s->now;
	hf_report_event(s, &(struct hf_event){ .kind = HF_EVENT_CONFLICT,
					       .member = m == s->self ? NULL : m });
}

static void refuse_protocol(struct hf_sync *s)
{
	struct hf_handshake_limits *g = &s->handshake;

	s->counters.drop_protocol++;
	if (g->protocol_reported.us != HF_NEVER &&
	    s->now.us - g->protocol_reported.us < REPORT_INTERVAL.us)
		return;
	g->protocol_reported = s->now;
	hf_report_event(s, &(struct hf_event){ .kind = HF_EVENT_PROTOCOL });
}

/* Whether the sender claims the name of a member that is live at another address. */
static bool is_rival(const struct hf_sync *s, const struct hf_member *m,
		     const struct hf_member_claim *claim)
{
	if (m == s->self)
		return true;
	return m && m->identity.boot_id != claim->identity.boot_id && hf_member_is_live(m) &&
	       !hf_endpoint_equal(&m->facts.endpoint, &claim->facts.endpoint);
}

static void admit_member(struct hf_sync *s, const struct hf_member_claim *claim)
{
	struct hf_member *m;

	hf_claim_apply(s, claim, claim->identity.id);
	m = hf_members_find(&s->members, claim->identity.id);
	if (!m || m->identity.boot_id != claim->identity.boot_id)
		return;
	if (s->joiner.first_contact.us == HF_NEVER) {
		s->joiner.first_contact = s->now;
		s->convergence.next_pull = s->now;
		hf_wake_at(s, s->now);
	}
	hf_state_pull_send(s, m);
}

/* Returns `m` if this node's view of it is outdated: it counts as not alive, or has another boot ID
 * than the sender's. The answer then carries that view, for the sender to refute. Otherwise returns
 * NULL. */
static const struct hf_member *find_claim_to_refute(const struct hf_member *m,
						    const struct hf_identity *identity)
{
	return m && (m->state != HF_MEMBER_ALIVE || m->identity.boot_id != identity->boot_id)
		       ? m
		       : NULL;
}

/* A hello that was received. */
struct received_hello {
	const struct hf_gossip_address *from;
	const struct hf_seal_header *sealed;
	const Holdfast__Hello *hello;
	struct hf_member_claim claim;
	struct hf_member *m; /* the member with the sender's id; NULL: none */
	bool is_fresh;	     /* the hello echoes a token of this node, so the sender is alive now */
	bool is_known;	     /* the sender is a member, and this is its current boot id */
};

static void find_sender(struct hf_sync *s, struct received_hello *v)
{
	v->m = hf_members_find(&s->members, v->sealed->sender.id);
	v->is_known =
		v->m && v->m != s->self && v->m->identity.boot_id == v->sealed->sender.boot_id;
}

static bool parse_hello(struct hf_sync *s, struct received_hello *v)
{
	if (!v->hello->self || !hf_claim_read(v->hello->self, &v->claim) || !v->claim.has_facts ||
	    v->claim.identity.id != v->sealed->sender.id ||
	    v->claim.identity.boot_id != v->sealed->sender.boot_id) {
		s->counters.drop_undecodable++;
		return false;
	}
	if (v->claim.facts.protocol_min > HF_SYNC_PROTOCOL ||
	    v->claim.facts.protocol_max < HF_SYNC_PROTOCOL) {
		refuse_protocol(s);
		return false;
	}
	v->is_fresh = v->hello->echo && is_my_token(s, v->hello->echo);
	find_sender(s, v);
	return true;
}

/* Handles a hello which says that another live node already has this node's name. hello->receiver
 * describes that node. Echoes the token, so that the sender knows the conflict is real and logs it
 * too. */
static void handle_name_conflict(struct hf_sync *s, const struct received_hello *v)
{
	struct hf_member_claim holder;

	if (v->hello->receiver && hf_claim_read(v->hello->receiver, &holder) && holder.has_facts)
		record_rival(s, s->self, &holder.facts.endpoint);
	if (v->hello->token)
		send_hello(s, v->from, &v->sealed->sender,
			   (Holdfast__Hello){ .echo = v->hello->token }, NULL);
}

/* Refuses a sender whose name a live member already has. The first hello is answered with
 * `conflict` and a token. The conflict is logged only when the sender echoes that token, which
 * rules out a replay. */
static void refuse_rival(struct hf_sync *s, const struct received_hello *v)
{
	if (v->is_fresh)
		record_rival(s, v->m, &v->claim.facts.endpoint);
	else if (may_answer(s, &v->sealed->sender))
		send_hello(s, v->from, &v->sealed->sender,
			   (Holdfast__Hello){ .token = token_at(s, s->now),
					      .echo = v->hello->token,
					      .conflict = true },
			   v->m);
}

/* Applies the sender's view of this node, if the hello has one, so that this node can refute being
 * suspect or dead. Ignores it if the hello may be a replay from before this node started. */
static void apply_claim_about_self(struct hf_sync *s, const struct received_hello *v)
{
	struct hf_member_claim claim;

	if (!v->hello->receiver || !hf_claim_read(v->hello->receiver, &claim) ||
	    claim.identity.id != s->self->identity.id)
		return;
	if (v->is_fresh || (v->is_known && (!v->sealed->is_unaddressed ||
					    claim.identity.boot_id == s->self->identity.boot_id)))
		hf_claim_apply(s, &claim, v->sealed->sender.id);
}

/* Answers a hello, unless there is no token to echo and nothing to tell the sender. That ends the
 * handshake. */
static void answer_hello(struct hf_sync *s, const struct received_hello *v, bool refuted)
{
	const Holdfast__Hello hello = { .token = v->is_known ? 0 : token_at(s, s->now),
					.echo = v->hello->token };
	const struct hf_member *about = find_claim_to_refute(v->m, &v->sealed->sender);

	if (!hello.echo && !about && (v->is_fresh || v->is_known) && !refuted)
		return;
	if (v->is_fresh || may_answer(s, &v->sealed->sender))
		send_hello(s, v->from, &v->sealed->sender, hello, about);
}

bool hf_handshake_handle_hello(struct hf_sync *s, const struct hf_gossip_address *from,
			       const struct hf_seal_header *sealed, const Holdfast__Hello *hello)
{
	struct received_hello v = { .from = from, .sealed = sealed, .hello = hello };
	uint32_t incarnation = s->self->incarnation;

	if (!parse_hello(s, &v))
		return false;
	if (v.is_fresh && hello->conflict) {
		handle_name_conflict(s, &v);
		return false;
	}
	if (is_rival(s, v.m, &v.claim)) {
		refuse_rival(s, &v);
		return false;
	}
	apply_claim_about_self(s, &v);
	if (v.is_fresh)
		admit_member(s, &v.claim);
	find_sender(s, &v);
	if (v.is_fresh && v.is_known && !hf_endpoint_equal(from, &v.m->facts.endpoint))
		v.m->alias = *from;
	answer_hello(s, &v, incarnation != s->self->incarnation);
	return v.is_fresh && v.is_known;
}
