// SPDX-License-Identifier: BSD-2-Clause
/* SWIM membership: applies claims (gossiped statements of a member's state), refutes claims about
 * this node, and forgets members that have long been gone. */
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
#define GONE_RETENTION	 HF_SECONDS(24 * 3600)
#define SILENT_RETENTION HF_SECONDS(600)
#define FORGET_INTERVAL	 HF_SECONDS(10)

static void raise_incarnation(struct hf_sync *s, uint32_t above, bool urgent)
{
	hf_members_update_digest(&s->members, s->self, false);
	s->self->incarnation = above + 1;
	hf_members_update_digest(&s->members, s->self, true);
	s->convergence.changed_at = s->now;
	hf_rumour_start(s, s->self, urgent);
}

void hf_self_changed(struct hf_sync *s)
{
	raise_incarnation(s, s->self->incarnation, true);
}

/* A new boot ID is needed because a machine restored from a VM snapshot would repeat datagram
 * counters, and so nonces. The time is mixed in, since a snapshot that is started twice also
 * repeats its random numbers. */
void hf_self_renew_boot_id(struct hf_sync *s)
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

void hf_self_mark_left(struct hf_sync *s)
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

static void handle_claim_about_self(struct hf_sync *s, const struct hf_member_claim *claim)
{
	bool is_same_boot = claim->identity.boot_id == s->self->identity.boot_id;

	if (claim->incarnation < s->self->incarnation || s->self->state == HF_MEMBER_LEFT)
		return;
	if (is_same_boot && claim->state == HF_MEMBER_ALIVE)
		return;
	raise_incarnation(s, claim->incarnation, claim->state != HF_MEMBER_SUSPECT);
	if (!is_same_boot || claim->state == HF_MEMBER_ALIVE)
		return;
	s->counters.refutations++;
	hf_local_health_worsen(&s->health, 1);
	hf_report_event(s, &(struct hf_event){ .kind = HF_EVENT_REFUTED,
					       .old_state = claim->state,
					       .accuser = claim->accuser });
}

/* Frees the probe, send channel and anti-entropy state for a member. Records that it has not
 * acknowledged may exist on no other owner, so lbnode is asked to export their shards again. */
static void release_member_state(struct hf_sync *s, struct hf_member *m)
{
	struct hf_shard_set lost = { { 0 } };

	hf_probe_end(s, m);
	if (m->channel && hf_channel_pending_shards(m->channel, &lost))
		s->output.export_again(s->output.node, &lost);
	hf_channel_delete(m->channel);
	m->channel = NULL;
	hf_exchange_end(s, m);
	hf_timer_heap_remove(s, m);
}

static void reset_after_restart(struct hf_sync *s, struct hf_member *m)
{
	release_member_state(s, m);
	m->last_received.us = HF_NEVER;
	m->clock_known = false;
}

/* Emits the events for a change of a member's state. `old_state` is meaningless if `is_new` is
 * set. */
static void report_claim(struct hf_sync *s, const struct hf_member *m,
			 enum hf_member_state old_state, bool is_new, bool restarted,
			 const char *reason)
{
	struct hf_event event = {
		.member = m, .old_state = old_state, .accuser = m->accuser, .reason = reason
	};

	if (restarted) {
		event.kind = HF_EVENT_RESTART;
		hf_report_event(s, &event);
	}
	event.kind = is_new ? HF_EVENT_JOINED : HF_EVENT_MEMBER;
	if (is_new || old_state != m->state)
		hf_report_event(s, &event);
}

/* Updates the member from the claim. */
static void set_state(struct hf_sync *s, struct hf_member *m, const struct hf_member_claim *claim)
{
	bool was_live = hf_member_is_live(m),
	     has_restarted = m->identity.boot_id != claim->identity.boot_id;

	m->identity = claim->identity;
	m->incarnation = claim->incarnation;
	m->accuser = claim->accuser;
	if (claim->has_facts)
		m->facts = claim->facts;
	m->state = claim->state;
	/* Changes between ALIVE and SUSPECT don't reset `since`. */
	if (has_restarted || hf_member_is_live(m) != was_live)
		m->since = s->now;
	hf_members_update_digest(&s->members, m, true);
	hf_members_set_live(&s->members, m, hf_member_is_live(m));
	s->convergence.changed_at = s->now;
}

/* Returns whether two reports of a member agree in all fields that decide which nodes announce each
 * VIP. */
static bool has_same_announcing(const struct hf_member_facts *a, const struct hf_member_facts *b)
{
	return a->can_announce == b->can_announce && a->lacking_vips == b->lacking_vips &&
	       a->weight == b->weight && a->config == b->config;
}

static bool has_same_common_facts(const struct hf_sync *s, struct hf_common_facts before)
{
	const struct hf_common_facts now = hf_members_common(&s->members);

	return now.tables == before.tables && now.homes == before.homes &&
	       now.have_lbnode == before.have_lbnode;
}

/* Updates a member from a gossiped claim that overrides its known state, and spreads the claim. A
 * boot ID of 0 means that the member has only just been added. */
static void accept_claim(struct hf_sync *s, struct hf_member *m,
			 const struct hf_member_claim *claim, const char *reason)
{
	bool is_new = !m->identity.boot_id,
	     restarted = !is_new && claim->identity.boot_id != m->identity.boot_id;
	enum hf_member_state old_state = m->state;
	bool returned = !hf_member_is_live(m) && claim->state == HF_MEMBER_ALIVE;
	bool owned = !is_new && hf_member_may_own(m), changes_view;
	bool is_same_announcing =
		!claim->has_facts || has_same_announcing(&m->facts, &claim->facts);
	const struct hf_common_facts common = hf_members_common(&s->members);

	if (!is_new)
		hf_members_update_digest(&s->members, m, false);
	if (!is_new && (restarted || claim->state >= HF_MEMBER_DEAD))
		hf_view_on_member_lost(s, m);
	if (restarted)
		reset_after_restart(s, m);
	m->has_missed_records |= returned && !is_new && !restarted;
	set_state(s, m, claim);

	/* Only a refuted suspicion ends the probe: other claims don't prove that the member is
	 * alive now. */
	if (m->state == HF_MEMBER_ALIVE && old_state == HF_MEMBER_SUSPECT)
		hf_probe_end(s, m);
	if (!hf_member_is_live(m))
		release_member_state(s, m);
	changes_view = restarted || owned != hf_member_may_own(m);
	hf_rumour_start(s, m, !hf_member_is_live(m) || returned || changes_view);
	if (changes_view)
		hf_view_schedule_update(s);
	if ((!changes_view && (!is_same_announcing || !hf_member_is_live(m))) ||
	    !has_same_common_facts(s, common))
		s->output.owners_changed(s->output.node);
	report_claim(s, m, old_state, is_new, restarted, reason);
}

void hf_claim_apply(struct hf_sync *s, const struct hf_member_claim *claim, uint64_t sender)
{
	struct hf_member_claim c = *claim;
	struct hf_member *m;

	if (!is_credible(s, claim))
		return;
	if (c.identity.id == s->self->identity.id) {
		handle_claim_about_self(s, &c);
		return;
	}
	m = hf_members_find(&s->members, c.identity.id);
	if (!m) {
		/* Ignore unknown members that have left, or whose address is not known: they can't
		 * be contacted. */
		if (!c.has_facts || c.state == HF_MEMBER_LEFT)
			return;
		/* Members known only by hearsay may fill only half of the table. The rest is
		 * reserved for nodes that contact this one directly. */
		if (sender != c.identity.id && s->members.count >= HF_MEMBERS_MAX / 2)
			return;
		m = hf_members_add(&s->members, c.identity.id);
		if (m)
			accept_claim(s, m, &c, NULL);
		return;
	}
	/* A DEAD claim with facts is not a fresh rumour, but comes from the sender's member table,
	 * perhaps from across a healed partition. As the member is alive here, downgrade the claim
	 * to SUSPECT and probe the member, so that it can refute it. */
	if (c.state == HF_MEMBER_DEAD && c.has_facts && hf_member_is_live(m)) {
		c.state = HF_MEMBER_SUSPECT;
		c.accuser = sender;
		hf_probe_start(s, m);
	}
	if (hf_claim_supersedes(&c, m))
		accept_claim(s, m, &c, NULL);
	if (c.state == HF_MEMBER_SUSPECT && c.incarnation == m->incarnation)
		hf_probe_add_accuser(s, m, c.accuser);
}

void hf_accuse(struct hf_sync *s, struct hf_member *member, enum hf_member_state state,
	       const char *reason)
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
	accept_claim(s, member, &claim, reason);
}

/* A member that has never sent this node a datagram may not exist, so it is forgotten sooner. */
static bool should_forget(const struct hf_sync *s, const struct hf_member *m)
{
	struct hf_us retention =
		m->last_received.us == HF_NEVER ? SILENT_RETENTION : GONE_RETENTION;

	return !hf_member_is_live(m) && m != s->self && s->now.us - m->since.us > retention.us;
}

static void forget_member(struct hf_sync *s, struct hf_member *m)
{
	hf_rumour_stop(s, m);
	release_member_state(s, m);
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
	if (s->view.update_at.us != HF_NEVER ||
	    (s->view.previous && hf_owners_has(s->view.previous, id)))
		return -EAGAIN;
	forget_member(s, m);
	s->output.owners_changed(s->output.node);
	return 0;
}

void hf_membership_tick(struct hf_sync *s)
{
	if (s->now.us >= s->next_forget.us) {
		s->next_forget = hf_time_after(s->now, FORGET_INTERVAL);
		for (uint32_t i = 0; i < s->members.count;) {
			struct hf_member *m = s->members.all[i];

			if (should_forget(s, m))
				forget_member(s, m);
			else
				i++;
		}
	}
	hf_wake_at(s, s->next_forget);
}
