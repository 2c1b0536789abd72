// SPDX-License-Identifier: BSD-2-Clause
/* Updates the view (the table of each shard's owners) when members change, and tracks the hand-over
 * of records (replicated flow table entries) from the previous owners to the new ones. */
#include "syncd/core/view.h"

#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "syncd/core/channel.h"
#include "syncd/core/exchange.h"
#include "syncd/core/probe.h"
#include "syncd/core/record_store.h"
#include "syncd/core/state.h"
#include "syncd/core/sync.h"

/* Changes often come together, as when two nodes crash or all nodes start, so they are delayed for
 * a moment and applied together. While they continue, as in the partition of a large cluster, the
 * delay doubles each time. Otherwise records would be handed to nodes that are owners only briefly.
 * OSPF delays its route computation in the same way (RFC 8405). */
#define COALESCE_MIN HF_MILLISECONDS(10)
/* The cap on the coalescing delay: COALESCE_PER_MEMBER for each live member, but at most
 * COALESCE_MAX. */
#define COALESCE_PER_MEMBER HF_MILLISECONDS(1)
#define COALESCE_MAX	    HF_MILLISECONDS(300)
#define QUIET_TIME	    HF_SECONDS(1)
/* For this long after the owners change, a missing record proves nothing. Nodes need up to two
 * sweeps of their flow tables to export their flows again. */
#define AUTHORITATIVE_AFTER HF_SECONDS(5)
#define HAND_OVER_TIMEOUT   HF_SECONDS(30)
/* How long the answer to a ping shows that a member is alive, in addition to a round trip. */
#define ACK_VALIDITY HF_MILLISECONDS(50)

static struct hf_us next_coalesce_delay(struct hf_sync *s)
{
	const int64_t max_delay =
		MIN(s->members.live_count * COALESCE_PER_MEMBER.us, COALESCE_MAX.us);
	const int64_t wait =
		s->now.us - s->view.since.us > QUIET_TIME.us ? 0 : 2 * s->view.last_delay.us;

	s->view.last_delay.us = MAX(MIN(wait, max_delay), COALESCE_MIN.us);
	return s->view.last_delay;
}

void hf_view_schedule_update(struct hf_sync *s)
{
	s->view.changed_at = s->view.next_lost_check = s->now;
	if (s->view.update_at.us == HF_NEVER)
		s->view.update_at = hf_time_after(s->now, next_coalesce_delay(s));
	hf_wake_at(s, s->view.update_at);
}

/* Returns whether all ready nodes have the same Maglev tables. Otherwise a node may have new flows
 * on backends that no other node would choose or has a record of. Also returns true if all nodes
 * have an lbnode, which then does this check for each pool. */
static bool have_same_tables(const struct hf_sync *s)
{
	if (hf_members_common(&s->members).have_lbnode)
		return true;
	for (uint32_t i = 0; i < s->members.live_count; i++) {
		const struct hf_member_facts *f = &s->members.live[i]->facts;

		if (f->ready && f->tables != s->self->facts.tables)
			return false;
	}
	return true;
}

bool hf_sync_knows_owners(const struct hf_sync *s)
{
	enum hf_readiness readiness = s->joiner.readiness;

	return readiness > HF_FETCHING || (readiness > HF_JOINING && s->view.current.count);
}

bool hf_view_is_authoritative(const struct hf_sync *s)
{
	return hf_sync_knows_owners(s) && s->view.current.count &&
	       s->now.us - s->view.changed_at.us >= AUTHORITATIVE_AFTER.us && have_same_tables(s);
}

/* Marks all shards that the member owned, so that this node exports its flows of them again. That
 * is cheaper than finding out whether another copy exists. Shards of the previous table count too,
 * since their hand-over may be unfinished. */
void hf_view_on_member_lost(struct hf_sync *s, const struct hf_member *owner)
{
	const struct hf_owners *previous = s->view.previous;
	uint64_t id = owner->identity.id;
	bool owned =
		hf_owners_has(&s->view.current, id) || (previous && hf_owners_has(previous, id));

	for (uint32_t shard = 0; owned && shard < HF_SHARDS; shard++)
		if (hf_owners_owns(&s->view.current, shard, id) ||
		    (previous && hf_owners_owns(previous, shard, id)))
			hf_shard_set_add(&s->view.lost_shards, shard);
	hf_view_schedule_update(s);
}

static void request_lost_shards(struct hf_sync *s)
{
	if (hf_shard_set_next(&s->view.lost_shards, 0) == HF_SHARDS)
		return;
	s->output.export_again(s->output.node, &s->view.lost_shards);
	memset(&s->view.lost_shards, 0, sizeof(s->view.lost_shards));
}

/* Marks shards for export again if a member gained and lost them within one hand-over. That member
 * is in neither the current nor the previous table, so if it died with the records,
 * hf_view_on_member_lost() would not notice. `old` is the table before the last change. */
static void mark_interim_shards(struct hf_view *v, const struct hf_owners *old)
{
	for (uint32_t shard = 0; shard < HF_SHARDS; shard++) {
		for (uint32_t rank = 0; rank < old->replicas; rank++) {
			uint64_t id = old->owner[shard][rank];

			if (id && !hf_owners_owns(&v->current, shard, id) &&
			    !hf_owners_owns(v->previous, shard, id))
				hf_shard_set_add(&v->lost_shards, shard);
		}
	}
}

/* Marks the shards of an owner that has returned from being declared dead, so that their flows are
 * exported again. It has missed refreshes, which anti-entropy does not repair, so its records would
 * expire. */
static void refresh_returned_owner(struct hf_view *v, struct hf_member *m)
{
	if (!m->has_missed_records || !hf_owners_has(&v->current, m->identity.id))
		return;
	m->has_missed_records = false;
	for (uint32_t shard = 0; shard < HF_SHARDS; shard++)
		if (hf_owners_owns(&v->current, shard, m->identity.id))
			hf_shard_set_add(&v->lost_shards, shard);
}

/* Computes the table of owners for the members `ids`. The current table becomes `previous`, unless
 * a hand-over from an older one is still running. Returns false, and changes nothing, if there is
 * no memory. */
static bool replace_table(struct hf_sync *s, uint64_t *ids, uint32_t count)
{
	struct hf_view *v = &s->view;
	struct hf_owners *old = malloc(sizeof(*old));

	if (!old)
		return false;
	*old = v->current;
	hf_owners_set(&v->current, ids, count);
	if (old->count && !v->previous) {
		v->previous = old;
		return true;
	}
	if (old->count)
		mark_interim_shards(v, old);
	else
		v->lost_shards = hf_all_shards;
	free(old);
	return true;
}

static void change_view(struct hf_sync *s)
{
	struct hf_view *v = &s->view;
	uint64_t ids[HF_MEMBERS_MAX],
		next = 0; /* the members that may own records now, and their digest */
	uint32_t count = 0;

	for (uint32_t i = 0; i < s->members.count; i++) {
		if (!hf_member_may_own(s->members.all[i]))
			continue;
		ids[count] = s->members.all[i]->identity.id;
		next += hf_hash_mix64(ids[count++]);
	}
	v->update_at.us = HF_NEVER;
	if (next == v->current.view) {
		hf_exchanges_start(s); /* start exchanges with members that have restarted */
		request_lost_shards(s);
		return;
	}
	if (!replace_table(s, ids, count)) {
		hf_view_schedule_update(s); /* try again later, when there may be memory */
		return;
	}
	for (uint32_t i = 0; i < s->members.live_count; i++)
		refresh_returned_owner(v, s->members.live[i]);
	request_lost_shards(s);
	v->epoch = v->highest_epoch = MAX(v->highest_epoch, v->epoch) + 1;
	v->since = s->now;
	v->gave_up = false;
	hf_exchanges_restart(s);
	hf_channels_flush_soon(s);
	s->output.owners_changed(s->output.node);
	hf_report_event(s, &(struct hf_event){ .kind = HF_EVENT_VIEW });
}

static bool is_settled(const struct hf_sync *s, const struct hf_member *m)
{
	/* A member is done if it reports that for the current owners, or has nothing to hand over.
	 * A previous owner is awaited even if it is not ready, because it may be leaving. */
	return (m->view == s->view.current.view && m->settled) ||
	       !(m->facts.ready || hf_owners_has(s->view.previous, m->identity.id));
}

/* Returns whether this node and all live members have handed their records over. Begins with the
 * member that was not settled at the last call. */
static bool all_are_settled(struct hf_sync *s)
{
	uint32_t count = s->members.live_count, first = s->view.awaited;

	for (uint32_t i = 0; s->view.settled && i < count; i++) {
		s->view.awaited = (first + i) % count;
		if (!is_settled(s, s->members.live[s->view.awaited]))
			return false;
	}
	return s->view.settled;
}

/* Returns whether the member has answered a ping within the last ACK_VALIDITY plus one round trip.
 * Pings it again when half of that time has passed. */
static bool confirm_alive(struct hf_sync *s, struct hf_member *m)
{
	const int64_t max_age = ACK_VALIDITY.us + s->health.round_trip.us;
	const int64_t age = s->now.us - m->last_ack.us;

	if (age > max_age / 2)
		hf_probe_start(s, m);
	hf_wake_at(s, hf_time_after(s->now, HF_US(max_age / 2)));
	return age <= max_age;
}

/* Whether all owners of the shard have what this node holds. They may have confirmed that seconds
 * ago and died since, so each must also answer a ping. */
static bool is_handed_over(struct hf_sync *s, uint32_t shard)
{
	const struct hf_owners *owners = &s->view.current;
	bool all_live = true;

	for (uint32_t rank = 0; rank < owners->replicas && owners->owner[shard][rank]; rank++) {
		struct hf_member *m = hf_members_find(&s->members, owners->owner[shard][rank]);

		if (!m || !m->exchange || !m->exchange->confirmed)
			return false;
		all_live &= confirm_alive(s, m);
	}
	return all_live && owners->owner[shard][0];
}

static void drop_foreign_shards(struct hf_sync *s)
{
	const struct hf_shard_set *held = &s->store->held;

	/* A joining node keeps its records: they belong to shards that it is about to own. */
	if (!hf_owners_has(&s->view.current, s->self->identity.id) &&
	    s->joiner.readiness < HF_LEAVING)
		return;
	s->view.has_foreign = false;
	for (uint32_t shard = hf_shard_set_next(held, 0); shard < HF_SHARDS;
	     shard = hf_shard_set_next(held, shard + 1)) {
		if (hf_owners_owns(&s->view.current, shard, s->self->identity.id))
			continue;
		if (is_handed_over(s, shard))
			hf_record_store_drop(s->store, shard);
		else
			s->view.has_foreign = true;
	}
}

static void end_hand_over(struct hf_sync *s, const char *reason)
{
	struct hf_view *v = &s->view;

	free(v->previous);
	v->previous = NULL;
	v->gave_up = reason != NULL;
	drop_foreign_shards(s);
	s->output.owners_changed(s->output.node);
	hf_report_event(s, &(struct hf_event){ .kind = HF_EVENT_SETTLED, .reason = reason });
}

/* Returns whether a previous owner was declared dead less than HF_MEMBER_LOST_TIME ago. The
 * previous table is kept that long, because that node's data plane may be the only one that still
 * knows its flows. */
static bool has_lost_owner(struct hf_sync *s)
{
	const struct hf_owners *previous = s->view.previous;

	s->view.next_lost_check.us = HF_NEVER;
	for (uint32_t i = 0; i < previous->count; i++) {
		const struct hf_member *m = hf_members_find(&s->members, previous->members[i]);

		if (m && hf_member_is_lost(m, s->now))
			s->view.next_lost_check.us = MIN(s->view.next_lost_check.us,
							 m->since.us + HF_MEMBER_LOST_TIME.us);
	}
	return s->view.next_lost_check.us != HF_NEVER;
}

static void update_lost_owners(struct hf_sync *s)
{
	bool had = s->view.has_lost;

	if (s->now.us >= s->view.next_lost_check.us)
		s->view.has_lost = has_lost_owner(s);
	hf_wake_at(s, s->view.next_lost_check);
	if (had && !s->view.has_lost)
		s->output.owners_changed(s->output.node);
}

void hf_view_tick(struct hf_sync *s)
{
	struct hf_view *v = &s->view;

	if (s->now.us >= v->update_at.us)
		change_view(s);
	hf_wake_at(s, v->update_at);
	v->settled = hf_exchanges_are_confirmed(s);
	if (!v->previous && v->has_foreign && v->settled)
		drop_foreign_shards(s);
	if (!v->previous)
		return;
	update_lost_owners(s);
	if (!v->has_lost && all_are_settled(s))
		end_hand_over(s, NULL);
	else if (s->now.us - v->since.us >= HAND_OVER_TIMEOUT.us)
		end_hand_over(s, "it timed out");
	else
		hf_wake_at(s, hf_time_after(v->since, HAND_OVER_TIMEOUT));
}
