// SPDX-License-Identifier: BSD-2-Clause
#include "syncd/core/membership.h"

#include <errno.h>

#include "syncd/core/channel.h"
#include "syncd/core/exchange.h"
#include "syncd/core/probe.h"
#include "syncd/core/rumour.h"
#include "syncd/core/state.h"
#include "syncd/core/sync.h"
#include "syncd/core/view.h"

/* How long members that are dead or have left are remembered. During this time a dead one may
 * return without a restart, and packets from a data plane without its syncd are still recognised as
 * a node's. */
#define GONE_KEPT    HF_SECONDS(24 * 3600)
#define UNHEARD_KEPT HF_SECONDS(600)
#define FORGET_EVERY HF_SECONDS(10)

static void raise_incarnation(struct hf_sync *s, uint32_t above, bool urgent)
{
	hf_members_update_digest(&s->members, s->self, false);
	s->self->incarnation = above + 1;
	hf_members_update_digest(&s->members, s->self, true);
	s->knowledge.changed_at = s->now;
	hf_rumour_start(s, s->self, urgent);
}

void hf_self_changed(struct hf_sync *s)
{
	raise_incarnation(s, s->self->incarnation, true);
}

/* The boot id must change, because others may have seen higher counters with the former one, and
 * nonces must not repeat. If a snapshot is started twice, it gets the same random numbers each
 * time, so the time goes into the id, too. */
void hf_self_begins_new_life(struct hf_sync *s)
{
	if (s->self->state == HF_MEMBER_LEFT)
		return;
	hf_members_update_digest(&s->members, s->self, false);
	s->self->identity.boot_id =
		hf_hash_mix64(hf_random_next(&s->random) ^ hf_hash_mix64(s->now.us) ^
			      hf_hash_mix64(hf_stamp_now(s).tenths)) |
		1;
	s->counter = 0;
	hf_members_update_digest(&s->members, s->self, true);
	hf_self_changed(s);
	s->output.export_again(s->output.node, &hf_all_shards);
}

void hf_self_leaves(struct hf_sync *s)
{
	hf_self_changed(s);
	hf_members_update_digest(&s->members, s->self, false);
	s->self->state = HF_MEMBER_LEFT;
	s->self->rumour_left = HF_FAREWELLS;
}

/* A member raises its incarnation a few times a second at most, so it never runs ahead of the
 * cluster's clock. A claim with a higher one is forged. If it were accepted, the member might have
 * no higher incarnation left to refute it. The check allows for clocks that are wrong by a day. */
static bool is_credible(const struct hf_sync *s, const struct hf_member_claim *claim)
{
	return claim->incarnation <=
	       (uint64_t)hf_stamp_now(s).tenths + 86400 * HF_STAMPS_PER_SECOND;
}

static void claim_about_self(struct hf_sync *s, const struct hf_member_claim *claim)
{
	bool same = claim->identity.boot_id == s->self->identity.boot_id;

	if (claim->incarnation < s->self->incarnation || s->self->state == HF_MEMBER_LEFT)
		return;
	if (same && claim->state == HF_MEMBER_ALIVE)
		return;
	raise_incarnation(s, claim->incarnation, claim->state != HF_MEMBER_SUSPECT);
	if (!same || claim->state == HF_MEMBER_ALIVE)
		return;
	s->counters.refutations++;
	hf_health_bad(&s->health, 1);
	hf_report(s, &(struct hf_event){ .kind = HF_EVENT_REFUTED,
					 .before = claim->state,
					 .accuser = claim->accuser });
}

/* Ends the probe of a member, its channel and its exchange. Records that it has not acknowledged
 * may be nowhere else, so they are exported again. */
static void end_dealings(struct hf_sync *s, struct hf_member *m)
{
	struct hf_shard_set lost = { { 0 } };

	hf_probe_end(s, m);
	if (m->channel && hf_channel_pending_shards(m->channel, &lost))
		s->output.export_again(s->output.node, &lost);
	hf_channel_delete(m->channel);
	m->channel = NULL;
	hf_exchange_end(s, m);
	hf_agenda_remove(s, m);
}

static void forget_life(struct hf_sync *s, struct hf_member *m)
{
	end_dealings(s, m);
	m->last_received.us = HF_NEVER;
	m->clock_known = false;
}

/* Reports a claim that was applied. `before`: the member's former state; `is_new`: it had none. */
static void report_claim(struct hf_sync *s, const struct hf_member *m, enum hf_member_state before,
			 bool is_new, bool restarted, const char *why)
{
	struct hf_event event = {
		.member = m, .before = before, .accuser = m->accuser, .why = why
	};

	if (restarted) {
		event.kind = HF_EVENT_RESTART;
		hf_report(s, &event);
	}
	event.kind = is_new ? HF_EVENT_JOINED : HF_EVENT_MEMBER;
	if (is_new || before != m->state)
		hf_report(s, &event);
}

/* Updates the member from the claim. */
static void set_state(struct hf_sync *s, struct hf_member *m, const struct hf_member_claim *claim)
{
	bool lived = hf_member_is_live(m), another = m->identity.boot_id != claim->identity.boot_id;

	m->identity = claim->identity;
	m->incarnation = claim->incarnation;
	m->accuser = claim->accuser;
	if (claim->has_facts)
		m->facts = claim->facts;
	m->state = claim->state;
	/* Suspecting a member does not end its life, and a refutation does not begin one. */
	if (another || hf_member_is_live(m) != lived)
		m->since = s->now;
	hf_members_update_digest(&s->members, m, true);
	hf_members_set_live(&s->members, m, hf_member_is_live(m));
	s->knowledge.changed_at = s->now;
}

/* Whether both lead to the same choice of the nodes that announce each VIP. */
static bool announce_alike(const struct hf_member_facts *a, const struct hf_member_facts *b)
{
	return a->can_announce == b->can_announce && a->lacking_vips == b->lacking_vips &&
	       a->weight == b->weight && a->config == b->config;
}

static bool has_in_common(const struct hf_sync *s, struct hf_common_facts before)
{
	const struct hf_common_facts now = hf_members_common(&s->members);

	return now.tables == before.tables && now.homes == before.homes &&
	       now.protocol == before.protocol;
}

/* Applies a claim that counts. A member that was just added has no boot id yet. */
static void take_claim(struct hf_sync *s, struct hf_member *m, const struct hf_member_claim *claim,
		       const char *why)
{
	bool is_new = !m->identity.boot_id,
	     restarted = !is_new && claim->identity.boot_id != m->identity.boot_id;
	enum hf_member_state before = m->state;
	bool returned = !hf_member_is_live(m) && claim->state == HF_MEMBER_ALIVE;
	bool owned = !is_new && hf_member_may_own(m), changes_view;
	bool announces_alike = !claim->has_facts || announce_alike(&m->facts, &claim->facts);
	const struct hf_common_facts common = hf_members_common(&s->members);

	if (!is_new)
		hf_members_update_digest(&s->members, m, false);
	if (!is_new && (restarted || claim->state >= HF_MEMBER_DEAD))
		hf_view_on_member_lost(s, m);
	if (restarted)
		forget_life(s, m);
	m->has_missed_records |= returned && !is_new && !restarted;
	set_state(s, m, claim);

	/* Only a refuted suspicion ends the probe: other news don't prove that the member is alive
	 * now. */
	if (m->state == HF_MEMBER_ALIVE && before == HF_MEMBER_SUSPECT)
		hf_probe_end(s, m);
	if (!hf_member_is_live(m))
		end_dealings(s, m);
	changes_view = restarted || owned != hf_member_may_own(m);
	hf_rumour_start(s, m, !hf_member_is_live(m) || returned || changes_view);
	if (changes_view)
		hf_view_schedule_update(s);
	if ((!changes_view && (!announces_alike || !hf_member_is_live(m))) ||
	    !has_in_common(s, common))
		s->output.owners(s->output.node);
	report_claim(s, m, before, is_new, restarted, why);
}

void hf_claim_apply(struct hf_sync *s, const struct hf_member_claim *claim, uint64_t teller)
{
	struct hf_member_claim c = *claim;
	struct hf_member *m;

	if (!is_credible(s, claim))
		return;
	if (c.identity.id == s->self->identity.id) {
		claim_about_self(s, &c);
		return;
	}
	m = hf_members_find(&s->members, c.identity.id);
	if (!m) {
		/* Ignore unknown members that have left, or whose address is not known: they can't
		 * be contacted. */
		if (!c.has_facts || c.state == HF_MEMBER_LEFT)
			return;
		/* Members known only from others must leave room for those that say hello
		 * themselves. */
		if (teller != c.identity.id && s->members.count >= HF_MEMBERS_MAX / 2)
			return;
		m = hf_members_add(&s->members, c.identity.id);
		if (m)
			take_claim(s, m, &c, NULL);
		return;
	}
	/* Rumours of a death have no facts. With facts, this is what the teller has known for a
	 * while, perhaps on the other side of a partition. Here the member is considered alive, so
	 * it is probed at once, and can refute the claim. */
	if (c.state == HF_MEMBER_DEAD && c.has_facts && hf_member_is_live(m)) {
		c.state = HF_MEMBER_SUSPECT;
		c.accuser = teller;
		hf_probe_start(s, m);
	}
	if (hf_claim_supersedes(&c, m))
		take_claim(s, m, &c, NULL);
	if (c.state == HF_MEMBER_SUSPECT && c.incarnation == m->incarnation)
		hf_probe_accused(s, m, c.accuser);
}

void hf_accuse(struct hf_sync *s, struct hf_member *member, enum hf_member_state state,
	       const char *why)
{
	struct hf_member_claim claim = {
		.identity = member->identity,
		.incarnation = member->incarnation,
		.state = state,
		.accuser = s->self->identity.id,
	};

	if (state == HF_MEMBER_SUSPECT)
		s->counters.suspicions++;
	else
		s->counters.deaths++;
	take_claim(s, member, &claim, why);
}

/* A member that has never sent this node a datagram may not exist, so it is forgotten sooner. */
static bool is_forgotten(const struct hf_sync *s, const struct hf_member *m)
{
	struct hf_us kept = m->last_received.us == HF_NEVER ? UNHEARD_KEPT : GONE_KEPT;

	return !hf_member_is_live(m) && m != s->self && s->now.us - m->since.us > kept.us;
}

static void forget(struct hf_sync *s, struct hf_member *m)
{
	hf_rumour_stop(s, m);
	end_dealings(s, m);
	hf_members_remove(&s->members, m);
}

int hf_sync_forget(struct hf_sync *s, const char *name, struct hf_us now)
{
	const uint64_t id = hf_member_id(name);
	struct hf_member *m = hf_members_find(&s->members, id);

	s->now = now;
	if (!m)
		return 0;
	if (m == s->self || hf_member_is_live(m))
		return -EBUSY;
	if (s->view.dirty.us != HF_NEVER ||
	    (s->view.previous && hf_owners_has(s->view.previous, id)))
		return -EAGAIN;
	forget(s, m);
	s->output.owners(s->output.node);
	return 0;
}

void hf_membership_turn(struct hf_sync *s)
{
	if (s->now.us >= s->next_forget.us) {
		s->next_forget = hf_time_after(s->now, FORGET_EVERY);
		for (uint32_t i = 0; i < s->members.count;) {
			struct hf_member *m = s->members.all[i];

			if (is_forgotten(s, m))
				forget(s, m);
			else
				i++;
		}
	}
	hf_wake(s, s->next_forget);
}
