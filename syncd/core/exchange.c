// SPDX-License-Identifier: BSD-2-Clause
/* Anti-entropy between the owners of a shard (a fixed part of all flows): compares digests of their
 * records, and pushes the records of shards that differ. */
#include "syncd/core/exchange.h"

#include <stdlib.h>
#include <string.h>

#include "syncd/core/message.h"
#include "syncd/core/record_store.h"
#include "syncd/core/state.h"

#define EXCHANGE_INTERVAL HF_SECONDS(5)
#define RESEND_INTERVAL	  HF_MILLISECONDS(100)
#define TRIES_MAX	  50 /* requests without an answer, after which the round is given up */
#define ENTRY_SIZE	  6
#define SPREAD		  HF_MILLISECONDS(20) /* so that exchanges do not all start at once */
#define PUSH_BATCH	  64
#define SOON		  HF_MILLISECONDS(50)
/* Computing shard digests reads every record. READS_PER_TICK limits how long that blocks the event
 * loop. Each READS_PER_SECOND records in the store add a second between rounds. */
#define READS_PER_TICK	 1000000
#define READS_PER_SECOND 4000000
/* Rate limit for answering one member's digest comparisons: records read per microsecond. */
#define PEER_READS_PER_US 32
/* How much later a new record may reach one owner than another, not counting the wait for its batch
 * to fill. */
#define TRANSIT_TIME HF_SECONDS(3)

/* The longest backoff of a shard that keeps differing, in units of EXCHANGE_INTERVAL: about five
 * minutes. */
#define BACKOFF_MAX 64

/* Whether this node holds records of the shard that its owner `peer` should have, too. */
static bool has_records_for(const struct hf_sync *s, uint32_t shard, uint64_t peer)
{
	return s->store->shards[shard].count && hf_owners_owns(&s->view.current, shard, peer);
}

static void set_confirmed(struct hf_sync *s, struct hf_exchange *x, bool confirmed)
{
	s->unconfirmed += x->confirmed - confirmed;
	x->confirmed = confirmed;
}

/* Returns the exchange with a member, and creates one that starts soon if there is none. NULL: no
 * memory. */
static struct hf_exchange *get_exchange(struct hf_sync *s, struct hf_member *m)
{
	struct hf_exchange *x = m->exchange;

	if (x)
		return x;
	x = m->exchange = calloc(1, sizeof(*x));
	if (!x)
		return NULL;
	s->unconfirmed++;
	/* Start at a random round number, so that late answers to a previous exchange don't match
	 * these rounds. */
	x->round = (uint32_t)hf_random_next(&s->random);
	x->next = hf_time_after(s->now, HF_US(hf_random_below(&s->random, SPREAD.us)));
	hf_timer_heap_schedule(s, m, x->next);
	return x;
}

void hf_exchange_end(struct hf_sync *s, struct hf_member *m)
{
	if (!m->exchange)
		return;
	set_confirmed(s, m->exchange, true);
	free(m->exchange);
	m->exchange = NULL;
}

/* Whether the member has just become an owner of the shard, or this node no longer owns it. */
static bool is_handed_over(const struct hf_sync *s, uint32_t shard, const struct hf_member *m)
{
	const struct hf_owners *previous = s->view.previous;

	return !hf_owners_owns(&s->view.current, shard, s->self->identity.id) || !previous ||
	       !hf_owners_owns(previous, shard, m->identity.id);
}

/* Returns whether to skip comparing the shard in this interval, because it keeps differing
 * (exponential backoff). Intervals are counted by the cluster's clock, so both members skip the
 * same ones. A shard that this node does not own is never skipped, because it must be handed
 * over. */
static bool is_backed_off(const struct hf_sync *s, const struct hf_exchange *x, uint32_t shard)
{
	uint32_t period = hf_stamp_now(s).tenths / (EXCHANGE_INTERVAL.us / HF_STAMP_US);

	return x->backoff[shard] && period % x->backoff[shard] &&
	       hf_owners_owns(&s->view.current, shard, s->self->identity.id);
}

/* After a comparison, doubles the backoff of each shard that differed, and clears that of each
 * equal one. */
static void update_backoffs(struct hf_exchange *x)
{
	for (uint32_t shard = hf_shard_set_next(&x->shards, 0); shard < HF_SHARDS;
	     shard = hf_shard_set_next(&x->shards, shard + 1)) {
		uint8_t *backoff = &x->backoff[shard];

		if (!hf_shard_set_has(&x->push, shard))
			*backoff = 0;
		else if (*backoff < BACKOFF_MAX)
			*backoff = *backoff ? 2 * *backoff : 1;
	}
}

/* Returns a time such that older records have reached all their owners, unless they were lost. */
static struct hf_stamp arrived_before(const struct hf_sync *s)
{
	int64_t transit_time = TRANSIT_TIME.us + hf_channel_max_delay(s).us;

	return hf_stamp_before(hf_stamp_now(s),
			       HF_AGE(transit_time * HF_STAMPS_PER_SECOND / HF_SECONDS(1).us));
}

/* Chooses the shards to compare in this round: those that are being handed over, or all. Returns
 * their number. */
static uint32_t choose_shards(const struct hf_sync *s, const struct hf_member *m, bool all)
{
	const struct hf_shard_set *held = &s->store->held;
	struct hf_exchange *x = m->exchange;
	uint32_t count = 0;

	memset(&x->shards, 0, sizeof(x->shards));
	for (uint32_t shard = hf_shard_set_next(held, 0); shard < HF_SHARDS;
	     shard = hf_shard_set_next(held, shard + 1)) {
		if (!hf_owners_owns(&s->view.current, shard, m->identity.id) ||
		    !(all || is_handed_over(s, shard, m)) || is_backed_off(s, x, shard))
			continue;
		hf_shard_set_add(&x->shards, shard);
		count++;
	}
	return count;
}

static void start_round(struct hf_sync *s, struct hf_member *m)
{
	struct hf_exchange *x = m->exchange;
	uint32_t count = x->confirmed ? 0 : choose_shards(s, m, false);

	x->before = HF_STAMP(UINT32_MAX);
	if (!count) {
		count = choose_shards(s, m, true);
		x->before = arrived_before(s);
	}
	x->round++;
	x->needs_next_round = false;
	x->tries = x->page = 0;
	x->pages = (count + HF_EXCHANGE_PAGE - 1) / HF_EXCHANGE_PAGE;
	x->unanswered = (1U << x->pages) - 1;
	x->state = HF_EXCHANGE_COMPARING;
	x->next = s->now;
	x->is_pushed = false;
	s->counters.exchanges++;
}

void hf_exchanges_start(struct hf_sync *s)
{
	const struct hf_owners *owners = &s->view.current;
	uint64_t self = s->self->identity.id;

	for (uint32_t shard = 0; shard < HF_SHARDS; shard++) {
		if (!s->store->shards[shard].count && !hf_owners_owns(owners, shard, self))
			continue;
		for (uint32_t rank = 0; rank < owners->replicas; rank++) {
			struct hf_member *m = hf_find_live_peer(s, owners->owner[shard][rank]);

			if (m)
				get_exchange(s, m);
		}
	}
}

void hf_exchanges_restart(struct hf_sync *s)
{
	for (uint32_t i = 0; i < s->members.live_count; i++)
		hf_exchange_end(s, s->members.live[i]);
	hf_exchanges_start(s);
}

void hf_exchange_schedule_soon(struct hf_sync *s, struct hf_member *member)
{
	struct hf_exchange *x =
		member && hf_member_is_live(member) ? get_exchange(s, member) : NULL;

	if (!x)
		return;
	set_confirmed(s, x, false);
	/* The current round may not include the new records. */
	x->needs_next_round = true;
	if (x->state == HF_EXCHANGE_IDLE && x->next.us > s->now.us + SOON.us)
		x->next = hf_time_after(s->now, SOON);
	hf_timer_heap_schedule(s, member, x->next);
}

bool hf_exchanges_are_confirmed(const struct hf_sync *s)
{
	return !s->store->count || (s->view.update_at.us == HF_NEVER && !s->unconfirmed);
}

/* Sends one page of shard digests. Returns the number of records that were read for it. */
static uint64_t send_digests(struct hf_sync *s, struct hf_member *m, uint32_t page)
{
	Holdfast__Compare compare = HOLDFAST__COMPARE__INIT;
	struct hf_exchange *x = m->exchange;
	uint8_t entries[HF_EXCHANGE_PAGE * ENTRY_SIZE], *p = entries;
	uint32_t shard = hf_shard_set_next(&x->shards, 0);
	uint64_t records = 0;

	for (uint32_t i = 0; i < (page + 1) * HF_EXCHANGE_PAGE && shard < HF_SHARDS;
	     i++, shard = hf_shard_set_next(&x->shards, shard + 1)) {
		uint32_t digest;

		if (i < page * HF_EXCHANGE_PAGE)
			continue;
		digest = hf_record_store_digest(s->store, shard, x->before);
		records += s->store->shards[shard].count;
		memcpy(p, &(uint16_t){ shard }, 2);
		memcpy(p + 2, &digest, 4);
		p += ENTRY_SIZE;
	}
	compare.round = x->round;
	compare.page = page;
	compare.before = x->before.tenths;
	compare.shards.data = entries;
	compare.shards.len = p - entries;
	hf_send_to_member(s, m, &compare.base);
	return records;
}

static struct hf_us choose_pause(struct hf_sync *s)
{
	int64_t every =
		EXCHANGE_INTERVAL.us + s->store->count / READS_PER_SECOND * HF_SECONDS(1).us;

	return HF_US(every / 2 + hf_random_below(&s->random, every));
}

static void confirm_exchange(struct hf_sync *s, struct hf_exchange *x)
{
	x->state = HF_EXCHANGE_IDLE;
	set_confirmed(s, x, !x->needs_next_round);
	x->next = hf_time_after(s->now, x->needs_next_round ? SOON : choose_pause(s));
	x->earliest = hf_time_after(s->now, HF_SECONDS(1));
	hf_wake_at(s, s->now); /* lets hf_view_tick() check whether the hand-over is complete */
}

/* Ends the comparison: all pages are answered. */
static void end_comparing(struct hf_sync *s, struct hf_exchange *x)
{
	update_backoffs(x);
	if (hf_shard_set_next(&x->push, 0) == HF_SHARDS) {
		confirm_exchange(s, x);
		return;
	}
	s->counters.exchanges_differing++;
	x->state = HF_EXCHANGE_PUSHING;
}

/* Sends the pages that are not answered yet, or only some of them if they cover very many
 * records. */
static void send_pages(struct hf_sync *s, struct hf_member *m)
{
	struct hf_exchange *x = m->exchange;
	uint64_t records = 0;

	for (; x->page < x->pages && records < READS_PER_TICK; x->page++)
		if (x->unanswered >> x->page & 1)
			records += send_digests(s, m, x->page);
	x->next = s->now;
	if (x->page < x->pages)
		return;
	x->page = 0;
	x->next = hf_time_after(s->now, RESEND_INTERVAL);
}

static void comparing_tick(struct hf_sync *s, struct hf_member *m)
{
	struct hf_exchange *x = m->exchange;

	if (!x->unanswered) {
		end_comparing(s, x);
		return;
	}
	if (s->now.us < x->next.us)
		return;
	if (!x->page && x->tries++ == TRIES_MAX) {
		x->state = HF_EXCHANGE_IDLE;
		return;
	}
	send_pages(s, m);
}

/* Queues all records of a shard in one call: if the shard grew between two calls, some records
 * might be missed. Returns false if they did not fit: then all of them must be queued again. */
static bool push_shard(struct hf_sync *s, uint32_t shard, struct hf_channel *channel)
{
	struct hf_record records[PUSH_BATCH];
	uint32_t cursor = 0, count;

	while ((count = hf_record_store_read(s->store, shard, &cursor, records, PUSH_BATCH))) {
		for (uint32_t i = 0; i < count; i++)
			if (!hf_channel_enqueue(channel, &records[i]))
				return false;
		s->counters.records_handed_on += count;
	}
	return true;
}

/* Returns whether the channel has room for repair traffic, which may fill only half of each queue.
 * The other half is reserved for new records. */
static bool can_push(const struct hf_channel *channel)
{
	return hf_channel_free_space(channel) > HF_CHANNEL_QUEUE / 2 &&
	       channel->exceptions.in - channel->exceptions.out < HF_CHANNEL_QUEUE / 2;
}

/* Queues the records of the shards that differ, as far as the channel has room. When all are
 * queued, marks the queue position, to wait for their acknowledgement. */
static void push_shards(struct hf_sync *s, struct hf_member *m)
{
	struct hf_channel *channel = hf_channel_get(s, m);
	struct hf_exchange *x = m->exchange;

	while (channel && can_push(channel)) {
		uint32_t shard = hf_shard_set_next(&x->push, 0);

		if (shard == HF_SHARDS) {
			x->is_pushed = true;
			hf_channel_mark(channel, &x->mark);
			break;
		}
		if (!push_shard(s, shard, channel))
			break;
		hf_shard_set_remove(&x->push, shard);
	}
	if (channel)
		hf_channel_flush(s, m);
}

void hf_exchange_tick(struct hf_sync *s, struct hf_member *m)
{
	struct hf_exchange *x = m->exchange;

	/* A node that is still joining holds nothing that others lack. */
	if (!x || s->joiner.readiness < HF_READY_FIRST)
		return;
	if (x->state == HF_EXCHANGE_IDLE && s->now.us >= x->next.us)
		start_round(s, m);
	if (x->state == HF_EXCHANGE_COMPARING)
		comparing_tick(s, m);
	if (x->state == HF_EXCHANGE_PUSHING && !x->is_pushed)
		push_shards(s, m);
	if (x->state == HF_EXCHANGE_PUSHING && x->is_pushed && m->channel &&
	    hf_channel_is_acked(m->channel, &x->mark))
		confirm_exchange(s, x);
	/* While records are being pushed, acknowledgements schedule the next tick. The timer is for
	 * the case that there was no memory to send any. */
	hf_timer_heap_schedule(
		s, m,
		x->state == HF_EXCHANGE_PUSHING ? hf_time_after(s->now, RESEND_INTERVAL) : x->next);
}

/* Schedules a push of a shard that differs. The member owns the shard too, and may lack records
 * that this node holds. */
static void schedule_push(struct hf_sync *s, struct hf_member *m, uint32_t shard)
{
	struct hf_exchange *x = get_exchange(s, m);

	if (!x || x->state == HF_EXCHANGE_PUSHING)
		return;
	hf_shard_set_add(&x->push, shard);
	/* Brings the next round forward, but not before `earliest`, so that a member can't keep
	 * this node comparing without a pause. */
	if (x->state == HF_EXCHANGE_IDLE && x->earliest.us < x->next.us && !x->backoff[shard])
		x->next = x->earliest;
	hf_timer_heap_schedule(s, m, x->next);
}

/* Returns the shard of entry `i`. An invalid number, which no syncd sends, is mapped to some valid
 * shard. */
static uint16_t shard_of(const Holdfast__Compare *compare, size_t i)
{
	uint16_t shard;

	memcpy(&shard, compare->shards.data + i * ENTRY_SIZE, sizeof(shard));
	return shard % HF_SHARDS;
}

/* Rate-limits the records that this node reads for the member's comparisons. Returns false if the
 * limit is reached; the member will then repeat its request. */
static bool may_compare(const struct hf_sync *s, struct hf_member *m,
			const Holdfast__Compare *compare, size_t count)
{
	uint64_t records = 0;

	if (m->compare_limit.us > s->now.us + HF_SECONDS(1).us)
		return false;
	for (size_t i = 0; i < count; i++)
		records += s->store->shards[shard_of(compare, i)].count;
	if (m->compare_limit.us < s->now.us)
		m->compare_limit = s->now;
	m->compare_limit.us += records / PEER_READS_PER_US;
	return true;
}

void hf_exchange_handle_compare(struct hf_sync *s, struct hf_member *from,
				const Holdfast__Compare *compare)
{
	Holdfast__Differ differ = HOLDFAST__DIFFER__INIT;
	uint8_t shards[HF_EXCHANGE_PAGE * 2];
	size_t count = compare->shards.len / ENTRY_SIZE, differing = 0;
	/* before == UINT32_MAX means that the sender is handing records over. It must then learn of
	 * every difference, so x is NULL and no shard is skipped for backoff. */
	const struct hf_exchange *x = compare->before == UINT32_MAX ? NULL : from->exchange;

	if (compare->shards.len != count * ENTRY_SIZE || count > HF_EXCHANGE_PAGE) {
		s->counters.drop_undecodable++;
		return;
	}
	if (!may_compare(s, from, compare, count)) {
		s->counters.drop_limited++;
		return;
	}
	for (size_t i = 0; i < count; i++) {
		uint16_t shard = shard_of(compare, i);
		uint32_t digest;

		memcpy(&digest, compare->shards.data + i * ENTRY_SIZE + 2, 4);
		if (x && is_backed_off(s, x, shard))
			continue;
		if (hf_record_store_digest(s->store, shard, HF_STAMP(compare->before)) == digest)
			continue;
		memcpy(shards + 2 * differing++, &shard, 2);
		if (has_records_for(s, shard, from->identity.id))
			schedule_push(s, from, shard);
	}
	differ.round = compare->round;
	differ.page = compare->page;
	differ.full = s->store->count >= s->store->capacity;
	differ.shards.data = shards;
	differ.shards.len = 2 * differing;
	hf_send_to_member(s, from, &differ.base);
}

void hf_exchange_handle_differ(struct hf_sync *s, struct hf_member *from,
			       const Holdfast__Differ *differ)
{
	struct hf_exchange *x = from->exchange;
	size_t count = differ->shards.len / 2;

	if (!x || x->state != HF_EXCHANGE_COMPARING || differ->round != x->round ||
	    differ->page >= x->pages || !(x->unanswered >> differ->page & 1))
		return;
	if (differ->shards.len != 2 * count || count > HF_EXCHANGE_PAGE) {
		s->counters.drop_undecodable++;
		return;
	}
	/* The member has no room for more records now. Try again later. */
	if (differ->full && count) {
		x->state = HF_EXCHANGE_IDLE;
		x->next = hf_time_after(s->now, EXCHANGE_INTERVAL);
		hf_timer_heap_schedule(s, from, x->next);
		return;
	}
	for (size_t i = 0; i < count; i++) {
		uint16_t shard;

		memcpy(&shard, differ->shards.data + 2 * i, 2);
		if (shard < HF_SHARDS && has_records_for(s, shard, from->identity.id))
			hf_shard_set_add(&x->push, shard);
	}
	x->unanswered &= ~(1U << differ->page);
	if (!x->unanswered)
		hf_timer_heap_schedule(s, from, s->now);
}
