// SPDX-License-Identifier: BSD-2-Clause
#include "syncd/core/lookup.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "syncd/core/message.h"
#include "syncd/core/state.h"
#include "syncd/core/store.h"
#include "syncd/core/sync.h"
#include "syncd/core/view.h"

#define TIMEOUT	    HF_MILLISECONDS(50)
#define TICKET_MASK (UINT32_MAX / (HF_LOOKUPS * 8))
#define ATTEMPTS    8
_Static_assert(ATTEMPTS > 2 * HF_REPLICAS_MAX, "owners and previous owners are asked");

/* The member that is asked about a digest at an attempt; NULL: nobody. */
static struct hf_member *find_candidate(struct hf_sync *s, uint64_t digest, uint32_t attempt)
{
	const struct hf_owners *owners = &s->view.now;

	if (attempt >= owners->replicas) {
		attempt -= owners->replicas;
		owners = s->view.previous;
	}
	return owners ? hf_live_other(s, owners->owner[hf_shard_of(digest)][attempt]) : NULL;
}

static void take_found(struct hf_lookup *l, uint32_t i, const struct hf_record *record)
{
	l->records[l->found++] = *record;
	l->digests[i] = 0;
	l->left--;
}

static void finish_lookup(struct hf_sync *s, struct hf_lookup *l)
{
	s->counters.lookups_found += l->found;
	s->lookups[l->place] = NULL;
	s->output.told(s->output.node, l->ticket, l->records, l->found,
		       !l->silence && hf_view_is_sure(s));
	free(l);
}

/* The ticket on the wire: the low bits of the caller's ticket, the attempt, and the look-up's
 * place. */
static uint32_t wire_ticket(const struct hf_lookup *l)
{
	return ((l->ticket & TICKET_MASK) * ATTEMPTS + l->attempt) * HF_LOOKUPS + l->place;
}

static void send_lookup(struct hf_sync *s, struct hf_lookup *l, struct hf_member *m,
			const uint64_t *digests, uint32_t count)
{
	Holdfast__Lookup message = HOLDFAST__LOOKUP__INIT;
	uint8_t packed[HF_SYNC_LOOKUP_MAX * HF_PACKED_FLOW_HASH];

	message.ticket = wire_ticket(l);
	message.digests.data = packed;
	message.digests.len = hf_flow_hashes_pack(digests, count, packed);
	hf_send(s, m, &message.base);
}

/* Records that fit in an answer. */
static uint32_t answer_room(const struct hf_sync *s)
{
	return (hf_body_room(s) - 16) / HF_PACKED_RECORD;
}

/* Sends messages to all members that are to be asked at this attempt, each about no more digests
 * than an answer has room for; returns their number. */
static uint32_t ask_all(struct hf_sync *s, struct hf_lookup *l)
{
	struct hf_member *whom[HF_SYNC_LOOKUP_MAX] = { NULL };
	uint64_t digests[HF_SYNC_LOOKUP_MAX];
	uint32_t asked = 0;

	for (uint32_t i = 0; i < l->count; i++)
		whom[i] = l->digests[i] ? find_candidate(s, l->digests[i], l->attempt) : NULL;
	for (uint32_t i = 0; i < l->count; i++) {
		struct hf_member *m = whom[i];
		uint32_t count = 0;

		for (uint32_t j = i; m && j < l->count && count < answer_room(s); j++) {
			if (whom[j] != m)
				continue;
			digests[count++] = l->digests[j];
			whom[j] = NULL;
		}
		if (count)
			send_lookup(s, l, m, digests, count);
		asked += count > 0;
	}
	return asked;
}

/* Asks the next owners, or ends the look-up if there are none. */
static void ask_next(struct hf_sync *s, struct hf_lookup *l)
{
	uint32_t attempts = 2 * s->view.now.replicas;

	while (l->attempt < attempts && !(l->awaited = ask_all(s, l)))
		l->attempt++;
	if (l->attempt == attempts) {
		finish_lookup(s, l);
		return;
	}
	l->until = hf_time_after(s->now, TIMEOUT);
	hf_wake(s, l->until);
}

int hf_sync_lookup(struct hf_sync *s, const uint64_t *digests, uint32_t count, uint32_t ticket,
		   struct hf_us now)
{
	struct hf_lookup *l;
	uint32_t place = 0;

	s->now = now;
	while (place < HF_LOOKUPS && s->lookups[place])
		place++;
	if (place == HF_LOOKUPS || !count || count > HF_SYNC_LOOKUP_MAX)
		return -EAGAIN;
	l = malloc(sizeof(*l));
	if (!l)
		return -EAGAIN;
	s->counters.lookups += count;
	*l = (struct hf_lookup){ .place = place, .ticket = ticket, .count = count, .left = count };
	s->lookups[place] = l;
	memcpy(l->digests, digests, count * sizeof(*digests));
	for (uint32_t i = 0; i < count; i++) {
		const struct hf_record *record = hf_store_find(s->store, digests[i]);

		l->digests[i] &= HF_FLOW_HASH_MASK;
		if (record)
			take_found(l, i, record);
	}
	if (l->left)
		ask_next(s, l);
	else
		finish_lookup(s, l);
	return 0;
}

void hf_lookup_take(struct hf_sync *s, struct hf_member *from, const Holdfast__Lookup *lookup)
{
	Holdfast__Answer answer = HOLDFAST__ANSWER__INIT;
	uint64_t digests[HF_SYNC_LOOKUP_MAX];
	struct hf_record known[HF_SYNC_LOOKUP_MAX];
	uint8_t packed[HF_PACKED_SIZE(HF_SYNC_LOOKUP_MAX)];
	uint32_t count = 0, fits = answer_room(s);
	int asked = hf_flow_hashes_unpack(lookup->digests.data, lookup->digests.len, digests,
					  HF_SYNC_LOOKUP_MAX);

	if (asked < 0) {
		s->counters.drop_undecodable++;
		return;
	}
	for (int i = 0; i < asked && count < fits; i++) {
		const struct hf_record *record = hf_store_find(s->store, digests[i]);

		if (record)
			known[count++] = *record;
	}
	s->counters.lookups_answered += asked;
	answer.ticket = lookup->ticket;
	answer.packed.data = packed;
	answer.packed.len = hf_records_pack(known, count, hf_stamp_now(s), packed);
	hf_send(s, from, &answer.base);
}

static void add_found(struct hf_lookup *l, const struct hf_record *record)
{
	for (uint32_t i = 0; i < l->count; i++) {
		if (l->digests[i] == hf_record_flow_hash(record)) {
			take_found(l, i, record);
			return;
		}
	}
}

void hf_lookup_take_answer(struct hf_sync *s, const Holdfast__Answer *answer)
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
		ask_next(s, l);
	}
}

void hf_lookups_excuse(struct hf_sync *s, struct hf_us due)
{
	for (uint32_t i = 0; i < HF_LOOKUPS; i++)
		if (s->lookups[i])
			s->lookups[i]->until = hf_excused(s, s->lookups[i]->until, due);
}

void hf_lookups_turn(struct hf_sync *s)
{
	for (uint32_t i = 0; i < HF_LOOKUPS; i++) {
		struct hf_lookup *l = s->lookups[i];

		if (!l)
			continue;
		if (s->now.us < l->until.us) {
			hf_wake(s, l->until);
			continue;
		}
		s->counters.lookups_timed_out++;
		l->silence = true;
		l->attempt++;
		ask_next(s, l);
	}
}
