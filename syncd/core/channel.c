// SPDX-License-Identifier: BSD-2-Clause
/* Reliable delivery of records (replicated flow table entries) to one cluster member: queues,
 * batches, acknowledgements, retransmission and a congestion window. */
#include "syncd/core/channel.h"

#include <stdlib.h>
#include <sys/param.h>

#include "syncd/core/exchange.h"
#include "syncd/core/message.h"
#include "syncd/core/record_store.h"
#include "syncd/core/state.h"

#define QUEUE_INITIAL 16 /* records; doubles up to HF_CHANNEL_QUEUE */
/* An empty queue's buffer is freed if it has room for more records than this. */
#define QUEUE_KEPT     64
#define WINDOW_INITIAL 32.0
#define WINDOW_MIN     4.0
/* How long a partial batch of flow records waits to fill up. In a large cluster each member gets
 * few records, so the delay grows by 7 ms for each member beyond ten, which keeps the datagram rate
 * constant. The delay is harmless, because the Maglev table gives an ordinary flow the same backend
 * without its record. Records of flows that deviate from the table never wait, and all batches are
 * flushed when tables or owners change. */
#define FLUSH_AFTER	 HF_MILLISECONDS(5)
#define FLUSH_PER_MEMBER HF_MILLISECONDS(7)
#define FLUSH_MAX	 HF_SECONDS(7)
#define MEMBERS_FEW	 10
/* hf_channels_flush_soon() spreads its batches over this time, to avoid a burst. */
#define FLUSH_SPREAD	 HF_MILLISECONDS(20)
#define ACK_AFTER	 HF_MILLISECONDS(2)
#define RESEND_MIN	 HF_MILLISECONDS(20)
#define RESEND_MAX	 HF_SECONDS(1)
#define ROUND_MIN	 HF_MILLISECONDS(5) /* shortest period in which losses are counted */
#define ROUND_TRIP_MAX	 HF_MILLISECONDS(250)
#define LOSS_TOLERATED	 8 /* the window shrinks if more than one batch in this many is lost */
#define MESSAGE_OVERHEAD 16

struct hf_channel *hf_channel_get(struct hf_sync *s, struct hf_member *member)
{
	struct hf_channel *c = member->channel;

	if (c || !hf_member_is_live(member))
		return c;
	c = calloc(1, sizeof(*c));
	if (!c)
		return NULL;
	/* Start at a random sequence number, so that late acknowledgements for a previous channel
	 * don't match these batches. */
	c->oldest = c->next = (uint32_t)hf_random_next(&s->random);
	TAILQ_INIT(&c->unacked);
	c->threshold = HF_CHANNEL_WINDOW;
	c->window = WINDOW_INITIAL;
	c->variation.us = RESEND_MIN.us / 4;
	c->flush_at.us = c->next_resend.us = c->ack_at.us = HF_NEVER;
	c->acked_until = c->marked_at = s->now;
	member->channel = c;
	return c;
}

void hf_channel_delete(struct hf_channel *c)
{
	if (!c)
		return;
	for (struct hf_batch *b = TAILQ_FIRST(&c->unacked), *next; b; b = next) {
		next = TAILQ_NEXT(b, link);
		free(b);
	}
	free(c->exceptions.records);
	free(c->others.records);
	free(c);
}

static uint32_t count_queued(const struct hf_queue *q)
{
	return q->in - q->out;
}

static bool grow_queue(struct hf_queue *q)
{
	uint32_t size = q->size ? 2 * q->size : QUEUE_INITIAL;
	struct hf_record *records =
		size > HF_CHANNEL_QUEUE ? NULL : malloc(size * sizeof(*records));

	if (!records)
		return false;
	for (uint64_t i = q->out; q->size && i < q->in; i++)
		records[i % size] = q->records[i % q->size];
	free(q->records);
	q->records = records;
	q->size = size;
	return true;
}

bool hf_channel_enqueue(struct hf_channel *c, const struct hf_record *record)
{
	struct hf_queue *q = record->key & HF_RECORD_EXCEPTION ? &c->exceptions : &c->others;

	if (count_queued(q) == q->size && !grow_queue(q))
		return false;
	q->records[q->in++ % q->size] = *record;
	return true;
}

uint32_t hf_channel_free_space(const struct hf_channel *c)
{
	return HF_CHANNEL_QUEUE - count_queued(&c->others);
}

uint32_t hf_channel_pending(const struct hf_channel *c)
{
	uint32_t count;

	if (!c)
		return 0;
	count = count_queued(&c->exceptions) + count_queued(&c->others);
	for (const struct hf_batch *b = TAILQ_FIRST(&c->unacked); b; b = TAILQ_NEXT(b, link))
		count += b->count;
	return count;
}

void hf_channel_mark(const struct hf_channel *c, struct hf_queue_mark *mark)
{
	*mark = (struct hf_queue_mark){ .exceptions = c->exceptions.in, .others = c->others.in };
}

bool hf_channel_is_acked(const struct hf_channel *c, struct hf_queue_mark *mark)
{
	if (!mark->is_batched && c->exceptions.out >= mark->exceptions &&
	    c->others.out >= mark->others) {
		mark->is_batched = true;
		mark->batch = c->next;
	}
	return mark->is_batched && (int32_t)(c->oldest - mark->batch) >= 0;
}

static void update_acked_until(const struct hf_sync *s, struct hf_channel *c)
{
	if (!hf_channel_is_acked(c, &c->mark))
		return;
	c->acked_until = c->marked_at;
	c->marked_at = s->now;
	hf_channel_mark(c, &c->mark);
}

static void add_shards(const struct hf_queue *q, struct hf_shard_set *shards)
{
	for (uint64_t i = q->out; i < q->in; i++)
		hf_shard_set_add(shards, hf_shard_of(q->records[i % q->size].key));
}

bool hf_channel_pending_shards(const struct hf_channel *c, struct hf_shard_set *shards)
{
	add_shards(&c->exceptions, shards);
	add_shards(&c->others, shards);
	for (const struct hf_batch *b = TAILQ_FIRST(&c->unacked); b; b = TAILQ_NEXT(b, link))
		for (uint32_t i = 0; i < b->count; i++)
			hf_shard_set_add(shards, hf_shard_of(b->records[i].key));
	return hf_shard_set_next(shards, 0) < HF_SHARDS;
}

static void shift_queue(struct hf_queue *q, int64_t tenths)
{
	for (uint64_t i = q->out; i < q->in; i++)
		hf_records_shift(&q->records[i % q->size], 1, tenths);
}

void hf_channel_shift_stamps(struct hf_channel *c, int64_t tenths)
{
	if (!c)
		return;
	shift_queue(&c->exceptions, tenths);
	shift_queue(&c->others, tenths);
	for (struct hf_batch *b = TAILQ_FIRST(&c->unacked); b; b = TAILQ_NEXT(b, link))
		hf_records_shift(b->records, b->count, tenths);
}

static uint32_t batch_size(const struct hf_sync *s)
{
	uint32_t size =
		(hf_body_capacity(s) - MESSAGE_OVERHEAD - HF_PACKED_HEADER) / HF_PACKED_RECORD;

	return size < HF_CHANNEL_BATCH_MAX ? size : HF_CHANNEL_BATCH_MAX;
}

static void fill_batch(struct hf_queue *q, struct hf_batch *batch, uint32_t max_count)
{
	while (batch->count < max_count && count_queued(q))
		batch->records[batch->count++] = q->records[q->out++ % q->size];
	if (q->size <= QUEUE_KEPT || count_queued(q))
		return;
	free(q->records);
	q->records = NULL;
	q->size = 0;
}

static struct hf_us resend_timeout(const struct hf_channel *c, const struct hf_batch *batch)
{
	int64_t wait = MAX(c->round_trip.us + 4 * c->variation.us, RESEND_MIN.us);

	for (uint32_t i = 1; i < batch->tries && wait < RESEND_MAX.us; i++)
		wait *= 2;
	return HF_US(MIN(wait, RESEND_MAX.us));
}

static void send_batch(struct hf_sync *s, struct hf_member *member, struct hf_batch *batch)
{
	Holdfast__Records message = HOLDFAST__RECORDS__INIT;
	uint8_t packed[HF_PACKED_SIZE(HF_CHANNEL_BATCH_MAX)];
	struct hf_channel *c = member->channel;
	struct hf_us due;

	if (batch->tries++ == 0)
		batch->first_sent = s->now;
	batch->sent = s->now;
	c->round_sent++;
	message.sequence = batch->sequence;
	message.packed.data = packed;
	message.packed.len = hf_records_pack(batch->records, batch->count, hf_stamp_now(s), packed);
	hf_send_to_member(s, member, &message.base);
	due = hf_time_after(s->now, resend_timeout(c, batch));
	c->next_resend.us = MIN(c->next_resend.us, due.us);
	hf_timer_heap_schedule(s, member, c->next_resend);
}

static bool has_window(const struct hf_channel *c)
{
	return c->in_flight < c->window && c->next - c->oldest < HF_CHANNEL_WINDOW;
}

static bool send_new_batch(struct hf_sync *s, struct hf_member *member, uint32_t size)
{
	struct hf_channel *c = member->channel;
	struct hf_batch *batch = malloc(sizeof(*batch) + size * sizeof(batch->records[0]));

	if (!batch)
		return false;
	*batch = (struct hf_batch){ .sequence = c->next++ };
	fill_batch(&c->exceptions, batch, size);
	fill_batch(&c->others, batch, size);
	TAILQ_INSERT_TAIL(&c->unacked, batch, link);
	c->in_flight++;
	s->counters.records_sent += batch->count;
	send_batch(s, member, batch);
	return true;
}

struct hf_us hf_channel_max_delay(const struct hf_sync *s)
{
	uint32_t members = s->members.live_count;
	int64_t wait = FLUSH_AFTER.us;

	if (members > MEMBERS_FEW)
		wait += (members - MEMBERS_FEW) * FLUSH_PER_MEMBER.us;
	return wait < FLUSH_MAX.us ? HF_US(wait) : FLUSH_MAX;
}

/* Returns when to send a partial batch. The time is random, so that batches to different members
 * don't go out in bursts. */
static struct hf_us choose_flush_time(struct hf_sync *s)
{
	int64_t max_delay = hf_channel_max_delay(s).us;

	return hf_time_after(s->now,
			     HF_US(max_delay / 2 + hf_random_below(&s->random, max_delay / 2)));
}

/* Sends queued records as far as the congestion window allows. A partial batch waits until
 * `flush_at`, unless the urgent queue (`exceptions`) has records. */
static void send_queued(struct hf_sync *s, struct hf_member *member)
{
	struct hf_channel *c = member->channel;
	uint32_t size = batch_size(s), left;

	while ((left = count_queued(&c->exceptions) + count_queued(&c->others)) && has_window(c)) {
		if (left < size && !count_queued(&c->exceptions) && s->now.us < c->flush_at.us) {
			if (c->flush_at.us == HF_NEVER)
				c->flush_at = choose_flush_time(s);
			hf_timer_heap_schedule(s, member, c->flush_at);
			return;
		}
		if (!send_new_batch(s, member, MIN(size, left)))
			return;
	}
	if (!left)
		c->flush_at.us = HF_NEVER;
}

void hf_channel_flush(struct hf_sync *s, struct hf_member *member)
{
	member->channel->flush_at = s->now;
	send_queued(s, member);
}

bool hf_channel_send(struct hf_sync *s, struct hf_member *member, const struct hf_record *record)
{
	struct hf_channel *c = hf_channel_get(s, member);

	if (!c || !hf_channel_enqueue(c, record))
		return false;
	if (c->flush_at.us == HF_NEVER)
		c->flush_at = choose_flush_time(s);
	if (count_queued(&c->exceptions) || count_queued(&c->others) >= batch_size(s))
		hf_timer_heap_schedule(s, member, s->now);
	else
		hf_timer_heap_schedule(s, member, c->flush_at);
	return true;
}

void hf_channels_flush_soon(struct hf_sync *s)
{
	for (uint32_t i = 0; i < s->members.live_count; i++) {
		struct hf_member *m = s->members.live[i];
		struct hf_us at =
			hf_time_after(s->now, HF_US(hf_random_below(&s->random, FLUSH_SPREAD.us)));

		if (!m->channel || m->channel->flush_at.us == HF_NEVER ||
		    m->channel->flush_at.us < at.us)
			continue;
		m->channel->flush_at = at;
		hf_timer_heap_schedule(s, m, at);
	}
}

/* Estimates the round-trip time by RFC 6298, section 2. */
static void update_round_trip(struct hf_channel *c, struct hf_us elapsed)
{
	int64_t deviation = elapsed.us - c->round_trip.us;

	if (!c->measured) {
		c->measured = true;
		c->round_trip = elapsed;
		c->variation.us = elapsed.us / 2;
		return;
	}
	c->round_trip.us += deviation / 8;
	c->variation.us += ((deviation < 0 ? -deviation : deviation) - c->variation.us) / 4;
}

/* Updates the round-trip time after a batch that was resent. It is ambiguous which transmission was
 * acknowledged, so Karn's algorithm takes no sample here. But if the round trip is longer than the
 * estimate, every batch is sent twice, and there would never be a sample. So the estimate grows
 * instead. Very long times are ignored: they mean that the member was stopped, not that the path is
 * slow. */
static void update_round_trip_resent(struct hf_channel *c, struct hf_us elapsed)
{
	if (elapsed.us > c->round_trip.us && elapsed.us < ROUND_TRIP_MAX.us)
		c->round_trip.us += (elapsed.us - c->round_trip.us) / 8;
}

/* Once per round trip, halves the window if too many batches were lost. */
static void count_losses(struct hf_sync *s, struct hf_channel *c)
{
	if (s->now.us < c->round_ends.us)
		return;
	if (c->round_lost * LOSS_TOLERATED > c->round_sent && c->round_lost > 1)
		c->threshold = c->window = MAX(c->window / 2, WINDOW_MIN);
	c->round_sent = c->round_lost = 0;
	c->round_ends = hf_time_after(s->now, HF_US(MAX(c->round_trip.us, ROUND_MIN.us)));
}

static void remove_acked_batch(struct hf_sync *s, struct hf_channel *c, uint32_t sequence)
{
	struct hf_batch *batch = TAILQ_FIRST(&c->unacked);

	/* Acknowledgements mostly come in order, so this loop skips only batches that were lost. */
	/* NOLINTNEXTLINE(clang-analyzer-unix.Malloc): it can't follow TAILQ_REMOVE() to the head */
	while (batch && (int32_t)(batch->sequence - sequence) < 0)
		batch = TAILQ_NEXT(batch, link);
	if (!batch || batch->sequence != sequence)
		return;
	if (batch->tries == 1)
		update_round_trip(c, hf_time_since(batch->sent, s->now));
	else
		update_round_trip_resent(c, hf_time_since(batch->first_sent, s->now));
	TAILQ_REMOVE(&c->unacked, batch, link);
	c->oldest = TAILQ_EMPTY(&c->unacked) ? c->next : TAILQ_FIRST(&c->unacked)->sequence;
	free(batch);
	c->in_flight--;
	if (c->window < HF_CHANNEL_WINDOW)
		c->window += c->window < c->threshold ? 1 : 1 / c->window;
}

void hf_channel_handle_acks(struct hf_sync *s, struct hf_member *member,
			    const Holdfast__RecordsAck *acks)
{
	struct hf_channel *c = member->channel;

	if (!c || acks->n_sequence > HF_CHANNEL_ACKS)
		return;
	for (size_t i = 0; i < acks->n_sequence; i++)
		remove_acked_batch(s, c, acks->sequence[i]);
	update_acked_until(s, c);
	count_losses(s, c);
	send_queued(s, member);
	/* Wakes up what waits for acknowledgements or queue space: an anti-entropy push to this
	 * member, and this node's departure from the cluster. */
	if (member->exchange && member->exchange->state == HF_EXCHANGE_PUSHING)
		hf_timer_heap_schedule(s, member, s->now);
	if (s->joiner.readiness == HF_LEAVING)
		hf_wake_at(s, s->now);
}

static void send_acks(struct hf_sync *s, struct hf_member *member)
{
	Holdfast__RecordsAck acks = HOLDFAST__RECORDS_ACK__INIT;
	struct hf_channel *c = member->channel;

	acks.sequence = c->acks;
	acks.n_sequence = c->ack_count;
	hf_send_to_member(s, member, &acks.base);
	c->ack_count = 0;
	c->ack_at.us = HF_NEVER;
}

void hf_channel_acknowledge(struct hf_sync *s, struct hf_member *member, uint32_t sequence)
{
	struct hf_channel *c = hf_channel_get(s, member);

	if (!c)
		return;
	c->acks[c->ack_count++] = sequence;
	if (c->ack_count == HF_CHANNEL_ACKS) {
		send_acks(s, member);
		return;
	}
	if (c->ack_at.us == HF_NEVER)
		c->ack_at = hf_time_after(s->now, ACK_AFTER);
	hf_timer_heap_schedule(s, member, c->ack_at);
}

static void resend_overdue(struct hf_sync *s, struct hf_member *member)
{
	struct hf_channel *c = member->channel;

	c->next_resend.us = HF_NEVER;
	for (struct hf_batch *batch = TAILQ_FIRST(&c->unacked); batch;
	     batch = TAILQ_NEXT(batch, link)) {
		const struct hf_us due = hf_time_after(batch->sent, resend_timeout(c, batch));

		if (s->now.us >= due.us) {
			c->round_lost++;
			s->counters.records_resent += batch->count;
			send_batch(s, member, batch);
		} else if (due.us < c->next_resend.us) {
			c->next_resend = due;
		}
	}
	count_losses(s, c);
}

void hf_channel_tick(struct hf_sync *s, struct hf_member *member)
{
	struct hf_channel *c = member->channel;

	if (!c)
		return;
	if (s->now.us >= c->ack_at.us)
		send_acks(s, member);
	if (s->now.us >= c->next_resend.us)
		resend_overdue(s, member);
	send_queued(s, member);
	hf_timer_heap_schedule(s, member, c->ack_at);
	hf_timer_heap_schedule(s, member, c->next_resend);
}
