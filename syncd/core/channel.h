/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Sends records (replicated flow table entries) reliably to one member of the cluster. Records wait
 * in two bounded queues, and are sent in batches. One queue is for exceptions (flows whose backend
 * differs from their Maglev slot's), which go first. A batch is sent again until it is
 * acknowledged, or the member is dead. Merging is idempotent (lib/cluster/record.h), so the
 * receiver need not recognise duplicates.
 *
 * The window, in batches, grows by slow start, and then by one per round trip. It shrinks when more
 * than one batch in eight is lost. RFC 5681 shrinks it on every loss, but on a link that always
 * loses 5 %, a lost datagram is not a sign of congestion.
 */
#ifndef HF_SYNC_CHANNEL_H
#define HF_SYNC_CHANNEL_H

#include <sys/queue.h>

#include "proto/gossip.pb-c.h"
#include "syncd/core/clock.h"
#include "lib/cluster/record.h"

#define HF_CHANNEL_QUEUE     (1U << 16) /* maximum records in each queue (1 MB) */
#define HF_CHANNEL_WINDOW    512	/* maximum batches in flight */
#define HF_CHANNEL_BATCH_MAX 688	/* maximum records in a batch: a full jumbo frame */
#define HF_CHANNEL_ACKS	     32

struct hf_sync;
struct hf_member;

struct hf_queue {
	/* Ring buffer of `size` records, a power of two; NULL: not allocated. */
	struct hf_record *records;
	uint32_t size;
	uint64_t in, out; /* numbers of records enqueued and dequeued so far */
};

struct hf_batch {
	TAILQ_ENTRY(hf_batch) link;
	uint32_t sequence;
	uint32_t count;
	uint32_t tries;
	struct hf_us first_sent, sent;
	struct hf_record records[];
};

/* A position in a channel's two send queues, to find out later whether all records before it have
 * been acknowledged. */
struct hf_queue_mark {
	/* Records that each queue had taken in when the mark was set. */
	uint64_t exceptions, others;
	bool is_batched; /* all records before the mark have been put in batches */
	uint32_t batch;	 /* once `is_batched`: the first sequence number after those batches */
};

struct hf_channel {
	struct hf_queue exceptions, others;
	struct hf_us flush_at; /* when to send a batch that is not full; HF_NEVER: nothing waits */
	TAILQ_HEAD(, hf_batch) unacked; /* batches in flight, sorted by sequence number */
	uint32_t oldest, next; /* sequence numbers: the first unacknowledged, the first unused */
	uint32_t in_flight;
	double window, threshold; /* congestion window and slow-start threshold, in batches */
	struct hf_us round_trip, variation;
	bool measured;
	struct hf_us next_resend;
	struct hf_us round_ends; /* end of the round trip in which losses are counted */
	uint32_t round_sent, round_lost;
	struct hf_us acked_until; /* all records queued up to this time are acknowledged */
	/* When `mark` was set; becomes `acked_until` once the mark is acknowledged. */
	struct hf_us marked_at;
	struct hf_queue_mark mark;
	uint32_t acks[HF_CHANNEL_ACKS];
	uint32_t ack_count;
	struct hf_us ack_at;
};

/* Returns the reliable send channel to a member, and creates it if needed. The member owns the
 * channel. Returns NULL if there is no memory, or the member is dead. */
struct hf_channel *hf_channel_get(struct hf_sync *s, struct hf_member *member);
void hf_channel_delete(struct hf_channel *channel);

/* Queues a flow record for the member. An exception (a flow whose backend differs from the Maglev
 * table's) is sent in the next tick. Other records wait until a batch is full or its delay is over.
 * Returns false, and drops the record, if the queue is full or the member is dead. */
bool hf_channel_send(struct hf_sync *s, struct hf_member *member, const struct hf_record *record);
/* Returns the longest time that an ordinary record waits for its batch to fill. It grows with the
 * size of the cluster. */
struct hf_us hf_channel_max_delay(const struct hf_sync *s);
/* Schedules the partial batches of all members to be sent within 20 ms, instead of waiting for them
 * to fill. */
void hf_channels_flush_soon(struct hf_sync *s);

/* Queues a record, but does not schedule it for sending. Returns false if the queue is full. */
bool hf_channel_enqueue(struct hf_channel *channel, const struct hf_record *record);
/* Returns how many more records fit in the queue of ordinary records (`others`). */
uint32_t hf_channel_free_space(const struct hf_channel *channel);
/* Returns the number of records that are queued or unacknowledged; 0 if `channel` is NULL. */
uint32_t hf_channel_pending(const struct hf_channel *channel);

/* Marks the end of what is queued now. hf_channel_is_acked() returns whether everything before the
 * mark has been acknowledged. */
void hf_channel_mark(const struct hf_channel *channel, struct hf_queue_mark *mark);
bool hf_channel_is_acked(const struct hf_channel *channel, struct hf_queue_mark *mark);

/* Adds the shards of all records that are queued or not yet acknowledged to `shards`. Returns false
 * if the set is empty afterwards. */
bool hf_channel_pending_shards(const struct hf_channel *channel, struct hf_shard_set *shards);

/* Adds `tenths` of a second to the timestamps of all queued and unacknowledged records, after the
 * cluster's clock has jumped. `channel` may be NULL. */
void hf_channel_shift_stamps(struct hf_channel *channel, int64_t tenths);

/* Sends everything that is queued, as far as the window allows. */
void hf_channel_flush(struct hf_sync *s, struct hf_member *member);
void hf_channel_tick(struct hf_sync *s, struct hf_member *member);

void hf_channel_handle_acks(struct hf_sync *s, struct hf_member *member,
			    const Holdfast__RecordsAck *acks);
/* Schedules a delayed acknowledgement of a batch received from the member, so that one datagram
 * acknowledges several batches. */
void hf_channel_acknowledge(struct hf_sync *s, struct hf_member *member, uint32_t sequence);

#endif
