// SPDX-License-Identifier: BSD-2-Clause
/* Sends records (replicated flow table entries) to the owners of their shards, stores received
 * ones, and expires old ones. A pin is a flow's entry in a node's own flow table. */
#include "syncd/core/records.h"

#include "syncd/core/channel.h"
#include "syncd/core/cluster_clock.h"
#include "syncd/core/exchange.h"
#include "syncd/core/record_store.h"
#include "syncd/core/state.h"
#include "syncd/core/sync.h"

/* A sixteenth of all shards is checked each second, so a record is removed at most 16 s after it
 * has expired. */
#define EXPIRY_GROUPS 16

/* How far a record's timestamp may be ahead of the cluster's clock, in tenths of a second. Later
 * ones are refused. */
#define STAMP_AHEAD_MAX (HF_CLOCK_SKEW_MAX + HF_STAMPS_PER_SECOND)

static bool has_valid_stamp(const struct hf_sync *s, const struct hf_record *r)
{
	uint32_t now = hf_stamp_now(s).tenths;

	return r->stamp.tenths <= now + STAMP_AHEAD_MAX &&
	       r->stamp.tenths + HF_RECORD_LIFETIME.tenths >= now;
}

static void send_to(struct hf_sync *s, uint64_t id, const struct hf_record *r)
{
	struct hf_member *m = hf_members_find(&s->members, id);

	if (!m || !hf_member_is_live(m) || !hf_channel_send(s, m, r))
		s->counters.records_overflowed++;
}

/* If this node owns the record's shard, forwards the record to all nodes that don't. This is for a
 * flow whose backend has changed because the client reused its port: any node may still have the
 * old connection in its flow table, and would not learn of the new one otherwise. */
static void send_to_non_owners(struct hf_sync *s, const struct hf_record *r)
{
	uint32_t shard = hf_shard_of(r->key);

	if (!hf_owners_owns(&s->view.current, shard, s->self->identity.id))
		return;
	for (uint32_t i = 0; i < s->members.live_count; i++)
		if (!hf_owners_owns(&s->view.current, shard, s->members.live[i]->identity.id))
			send_to(s, s->members.live[i]->identity.id, r);
}

/* If the stored record supersedes `r`, sends it back to the node that `r` came from, which may be
 * this node's own lbnode. */
static void correct_sender(struct hf_sync *s, struct hf_member *from, const struct hf_record *r)
{
	const struct hf_record *held = hf_record_store_find(s->store, r->key);

	if (!held || !hf_record_corrects(held, r))
		return;
	if (from != s->self)
		send_to(s, from->identity.id, held);
	else if (s->output.record)
		s->output.record(s->output.node, held);
}

/* Returns true if `r` resolves a conflict: the flow's records have named different backends, and
 * `r` is the first since then that is not silent (from an idle flow, lib/cluster/record.h). Nodes
 * don't change their flow table entries for silent records, so `r` must be forwarded to them. */
static bool end_dispute(struct hf_sync *s, const struct hf_record *r)
{
	return !hf_record_is_silent(r, hf_stamp_age(r->stamp, hf_stamp_now(s))) &&
	       hf_record_store_end_dispute(s->store, r->key);
}

static void apply_record(struct hf_sync *s, const struct hf_record *r)
{
	enum hf_merge merged =
		has_valid_stamp(s, r) ? hf_record_store_merge(s->store, r) : HF_MERGE_FULL;

	if (merged == HF_MERGE_FULL) {
		s->counters.records_refused++;
		return;
	}
	s->counters.records_applied++;
	if (merged == HF_MERGE_KNOWN)
		return;
	if (s->output.record)
		s->output.record(s->output.node, r);
	if (end_dispute(s, r) || merged == HF_MERGE_CHANGED)
		send_to_non_owners(s, r);
}

/* Schedules the hand-over of a shard to its owners, after this node has received records of it
 * without owning it. */
static void hand_over_foreign(struct hf_sync *s, uint32_t shard)
{
	const struct hf_owners *owners = &s->view.current;

	s->view.has_foreign = true;
	for (uint32_t rank = 0; rank < owners->replicas && owners->owner[shard][rank]; rank++)
		hf_exchange_schedule_soon(s,
					  hf_members_find(&s->members, owners->owner[shard][rank]));
}

void hf_records_apply(struct hf_sync *s, const struct hf_record *records, uint32_t count)
{
	for (uint32_t i = 0; i < count; i++) {
		uint32_t shard = hf_shard_of(records[i].key);

		apply_record(s, &records[i]);
		/* While a joining node fetches its snapshot, it keeps records of shards that it
		 * does not own yet. */
		if (!s->fetch && !hf_owners_owns(&s->view.current, shard, s->self->identity.id))
			hand_over_foreign(s, shard);
	}
}

void hf_sync_export(struct hf_sync *s, const struct hf_record *records, uint32_t count,
		    struct hf_us now)
{
	const struct hf_owners *owners = &s->view.current;

	s->now = now;
	s->counters.records_exported += count;
	for (uint32_t i = 0; i < count; i++) {
		const uint64_t *owner = owners->owner[hf_shard_of(records[i].key)];

		for (uint32_t rank = 0; rank < owners->replicas && owner[rank]; rank++) {
			if (owner[rank] == s->self->identity.id)
				apply_record(s, &records[i]);
			else
				send_to(s, owner[rank], &records[i]);
		}
		correct_sender(s, s->self, &records[i]);
	}
}

void hf_records_handle_batch(struct hf_sync *s, struct hf_member *from,
			     const Holdfast__Records *message)
{
	struct hf_record records[HF_CHANNEL_BATCH_MAX];
	int count = hf_records_unpack(message->packed.data, message->packed.len, records,
				      HF_CHANNEL_BATCH_MAX);

	if (count < 0) {
		s->counters.drop_undecodable++;
		return;
	}
	s->counters.records_received += count;
	hf_records_shift(records, count, -hf_clock_offset(from));
	hf_records_apply(s, records, count);
	for (int i = 0; i < count; i++)
		correct_sender(s, from, &records[i]);
	hf_channel_acknowledge(s, from, message->sequence);
}

/* Forgets old records. All owners use the cluster's clock, so they forget a record in the same
 * second, and don't get it back from each other. */
static void expire_records(struct hf_sync *s)
{
	uint32_t second = hf_stamp_now(s).tenths / HF_STAMPS_PER_SECOND;
	uint32_t late = second - s->expired_until;

	if (late > EXPIRY_GROUPS)
		late = EXPIRY_GROUPS;
	for (s->expired_until = second - late; s->expired_until != second;) {
		uint32_t first = ++s->expired_until % EXPIRY_GROUPS * (HF_SHARDS / EXPIRY_GROUPS);
		struct hf_stamp oldest = hf_stamp_before(
			HF_STAMP(s->expired_until * HF_STAMPS_PER_SECOND), HF_RECORD_LIFETIME);

		if (!oldest.tenths)
			continue;
		for (uint32_t i = 0; i < HF_SHARDS / EXPIRY_GROUPS; i++)
			s->counters.records_expired +=
				hf_record_store_expire(s->store, first + i, oldest);
	}
}

void hf_records_tick(struct hf_sync *s)
{
	uint32_t now = hf_stamp_now(s).tenths;

	expire_records(s);
	hf_wake_at(s, HF_US(s->now.us +
			    (HF_STAMPS_PER_SECOND - now % HF_STAMPS_PER_SECOND) * HF_STAMP_US));
}
