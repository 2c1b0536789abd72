// SPDX-License-Identifier: BSD-2-Clause
/* Looks flows up by their hashes: first in this node's own records (replicated flow table entries),
 * then at each owner of the flow's shard, and then at each previous owner. */
#include "syncd/core/lookup.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "syncd/core/message.h"
#include "syncd/core/record_store.h"
#include "syncd/core/state.h"
#include "syncd/core/sync.h"
#include "syncd/core/view.h"

#define TIMEOUT	    HF_MILLISECONDS(50)
#define TICKET_MASK (UINT32_MAX / (HF_LOOKUPS * 8))
#define ATTEMPTS    8
_Static_assert(ATTEMPTS > 2 * HF_REPLICAS_MAX, "owners and previous owners are asked");

/* Returns the member to query about a flow: the first attempts go to the current owners of its
 * shard, by rank, and later ones to the previous owners. NULL: that one is not a live peer. */
static struct hf_member *find_candidate(struct hf_sync *s, uint64_t flow_hash, uint32_t attempt)
{
	const struct hf_owners *owners = &s->view.current;

	if (attempt >= owners->replicas) {
		attempt -= owners->replicas;
		owners = s->view.previous;
	}
	return owners ? hf_find_live_peer(s, owners->owner[hf_shard_of(flow_hash)][attempt]) : NULL;
}

static void store_result(struct hf_lookup *l, uint32_t i, const struct hf_record *record)
{
	l->records[l->found++] = *record;
	l->hashes[i] = 0;
	l->left--;
}

static void finish_lookup(struct hf_sync *s, struct hf_lookup *l)
{
	s->counters.lookups_found += l->found;
	s->lookups[l->index] = NULL;
	s->output.lookup_done(s->output.node, l->ticket, l->records, l->found,
			      !l->has_timed_out && hf_view_is_authoritative(s));
	free(l);
}

/* Returns the ticket (request ID) on the wire: the low bits of the caller's ticket, the attempt,
 * and the look-up's index. */
static uint32_t wire_ticket(const struct hf_lookup *l)
{
	return ((l->ticket & TICKET_MASK) * ATTEMPTS + l->attempt) * HF_LOOKUPS + l->index;
}

static void send_lookup(struct hf_sync *s, struct hf_lookup *l, struct hf_member *m,
			const uint64_t *hashes, uint32_t count)
{
	Holdfast__Lookup message = HOLDFAST__LOOKUP__INIT;
	uint8_t packed[HF_SYNC_LOOKUP_MAX * HF_PACKED_FLOW_HASH];

	message.ticket = wire_ticket(l);
	message.digests.data = packed;
	message.digests.len = hf_flow_hashes_pack(hashes, count, packed);
	hf_send_to_member(s, m, &message.base);
}

/* Returns how many records fit in an answer. */
static uint32_t answer_capacity(const struct hf_sync *s)
{
	return (hf_body_capacity(s) - 16) / HF_PACKED_RECORD;
}

/* Sends the queries of this attempt, each about no more flows than fit in an answer. Returns the
 * number of messages. */
static uint32_t send_queries(struct hf_sync *s, struct hf_lookup *l)
{
	struct hf_member *target[HF_SYNC_LOOKUP_MAX] = { NULL };
	uint64_t hashes[HF_SYNC_LOOKUP_MAX];
	uint32_t sent = 0;

	for (uint32_t i = 0; i < l->count; i++)
		target[i] = l->hashes[i] ? find_candidate(s, l->hashes[i], l->attempt) : NULL;
	for (uint32_t i = 0; i < l->count; i++) {
		struct hf_member *m = target[i];
		uint32_t count = 0;

		for (uint32_t j = i; m && j < l->count && count < answer_capacity(s); j++) {
			if (target[j] != m)
				continue;
			hashes[count++] = l->hashes[j];
			target[j] = NULL;
		}
		if (count)
			send_lookup(s, l, m, hashes, count);
		sent += count > 0;
	}
	return sent;
}

/* Asks the next owners, or ends the look-up if there are none. */
static void query_next_owners(struct hf_sync *s, struct hf_lookup *l)
{
	uint32_t attempts = 2 * s->view.current.replicas;

	while (l->attempt < attempts && !(l->awaited = send_queries(s, l)))
		l->attempt++;
	if (l->attempt == attempts) {
		finish_lookup(s, l);
		return;
	}
	l->until = hf_time_after(s->now, TIMEOUT);
	hf_wake_at(s, l->until);
}

int hf_sync_lookup(struct hf_sync *s, const uint64_t *hashes, uint32_t count, uint32_t ticket,
		   struct hf_us now)
{
	struct hf_lookup *l;
	uint32_t index = 0;

	s->now = now;
	while (index < HF_LOOKUPS && s->lookups[index])
		index++;
	if (index == HF_LOOKUPS || !count || count > HF_SYNC_LOOKUP_MAX)
		return -EAGAIN;
	l = malloc(sizeof(*l));
	if (!l)
		return -EAGAIN;
	s->counters.lookups += count;
	*l = (struct hf_lookup){ .index = index, .ticket = ticket, .count = count, .left = count };
	s->lookups[index] = l;
	memcpy(l->hashes, hashes, count * sizeof(*hashes));
	for (uint32_t i = 0; i < count; i++) {
		const struct hf_record *record = hf_record_store_find(s->store, hashes[i]);

		l->hashes[i] &= HF_FLOW_HASH_MASK;
		if (record)
			store_result(l, i, record);
	}
	if (l->left)
		query_next_owners(s, l);
	else
		finish_lookup(s, l);
	return 0;
}

void hf_lookup_handle_request(struct hf_sync *s, struct hf_member *from,
			      const Holdfast__Lookup *lookup)
{
	Holdfast__Answer answer = HOLDFAST__ANSWER__INIT;
	uint64_t hashes[HF_SYNC_LOOKUP_MAX];
	struct hf_record known[HF_SYNC_LOOKUP_MAX];
	uint8_t packed[HF_PACKED_SIZE(HF_SYNC_LOOKUP_MAX)];
	uint32_t count = 0, capacity = answer_capacity(s);
	int requested = hf_flow_hashes_unpack(lookup->digests.data, lookup->digests.len, hashes,
					      HF_SYNC_LOOKUP_MAX);

	if (requested < 0) {
		s->counters.drop_undecodable++;
		return;
	}
	for (int i = 0; i < requested && count < capacity; i++) {
		const struct hf_record *record = hf_record_store_find(s->store, hashes[i]);

		if (record)
			known[count++] = *record;
	}
	s->counters.lookups_answered += requested;
	answer.ticket = lookup->ticket;
	answer.packed.data = packed;
	answer.packed.len = hf_records_pack(known, count, hf_stamp_now(s), packed);
	hf_send_to_member(s, from, &answer.base);
}

static void add_found(struct hf_lookup *l, const struct hf_record *record)
{
	for (uint32_t i = 0; i < l->count; i++) {
		if (l->hashes[i] == hf_record_flow_hash(record)) {
			store_result(l, i, record);
			return;
		}
	}
}

void hf_lookup_handle_answer(struct hf_sync *s, const Holdfast__Answer *answer)
{
	struct hf_lookup *l = s->lookups[answer->ticket % HF_LOOKUPS];
	uint32_t attempt;
	struct hf_record records[HF_SYNC_LOOKUP_MAX];
	int count = hf_records_unpack(answer->packed.data, answer->packed.len, records,
				      HF_SYNC_LOOKUP_MAX);

	if (count < 0) {
		s->counters.drop_undecodable++;
		return;
	}
	if (!l)
		return;
	attempt = answer->ticket / HF_LOOKUPS - (l->ticket & TICKET_MASK) * ATTEMPTS;
	if (attempt > l->attempt)
		return;
	for (int i = 0; i < count; i++)
		add_found(l, &records[i]);
	if (!l->left) {
		finish_lookup(s, l);
	} else if (attempt == l->attempt && --l->awaited == 0) {
		l->attempt++;
		query_next_owners(s, l);
	}
}

void hf_lookups_extend_deadlines(struct hf_sync *s, struct hf_us due)
{
	for (uint32_t i = 0; i < HF_LOOKUPS; i++)
		if (s->lookups[i])
			s->lookups[i]->until = hf_extend_if_late(s, s->lookups[i]->until, due);
}

void hf_lookups_tick(struct hf_sync *s)
{
	for (uint32_t i = 0; i < HF_LOOKUPS; i++) {
		struct hf_lookup *l = s->lookups[i];

		if (!l)
			continue;
		if (s->now.us < l->until.us) {
			hf_wake_at(s, l->until);
			continue;
		}
		s->counters.lookups_timed_out++;
		l->has_timed_out = true;
		l->attempt++;
		query_next_owners(s, l);
	}
}
