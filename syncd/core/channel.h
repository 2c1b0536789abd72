/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Sends records to one member. They wait in two bounded queues, one of them for exceptions, which
 * go first, and are sent in batches. A batch is sent again until it is acknowledged, or the member
 * is dead. Merging is idempotent (lib/cluster/record.h), so the receiver need not recognise
 * duplicates.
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

#define HF_CHANNEL_QUEUE     (1U << 16) /* records in each queue: 1 MB */
#define HF_CHANNEL_WINDOW    512	/* batches */
#define HF_CHANNEL_BATCH_MAX 688	/* records: as many as fit a jumbo frame */
#define HF_CHANNEL_ACKS	     32

struct hf_sync;
struct hf_member;

struct hf_queue {
	struct hf_record *records; /* a ring of `size`, a power of two; NULL: never used */
	uint32_t size;
	uint64_t in, out; /* records put and taken since the beginning */
};

struct hf_batch {
	TAILQ_ENTRY(hf_batch) link;
	uint32_t sequence;
	uint32_t count;
	uint32_t tries;
	struct hf_us first_sent, sent;
	struct hf_record records[];
};

/* A position in a channel's stream of records. */
struct hf_queue_mark {
	uint64_t exceptions, others; /* number of records queued before it */
	bool is_batched;	     /* all of those have been put in batches, */
	uint32_t batch;		     /* with sequences below this one */
};

struct hf_channel {
	struct hf_queue exceptions, others;
	struct hf_us flush_at; /* when to send a batch that is not full; HF_NEVER: nothing waits */
	TAILQ_HEAD(, hf_batch) unacked; /* not acknowledged yet, by sequence */
	uint32_t oldest, next; /* sequences: the first that is not acknowledged, the first unused */
	uint32_t in_flight;
	double window, threshold; /* grows fast up to the threshold */
	struct hf_us round_trip, variation;
	bool measured;
	struct hf_us next_resend;
	struct hf_us round_ends; /* of the round trip in which losses are counted */
	uint32_t round_sent, round_lost;
	struct hf_us acked_until; /* all records queued up to then are acknowledged */
	struct hf_us marked_at;	  /* a later time, at which `mark` was set */
	struct hf_queue_mark mark;
	uint32_t acks[HF_CHANNEL_ACKS];
	uint32_t ack_count;
	struct hf_us ack_at;
};

/* Returns the member's channel, and creates it if there is none. It belongs to the member. NULL: no
 * memory, or the member is dead. */
struct hf_channel *hf_channel_get(struct hf_sync *s, struct hf_member *member);
void hf_channel_delete(struct hf_channel *channel);

/* Queues a record for sending: an exception goes out in the next turn, any other record when it
 * fills a batch or has waited long enough. False: the queue is full or the member is dead, and the
 * record is lost. */
bool hf_channel_send(struct hf_sync *s, struct hf_member *member, const struct hf_record *record);
/* How long a record that is not an exception may wait, in a cluster of this size. */
struct hf_us hf_channel_max_delay(const struct hf_sync *s);
/* Sends all records that wait for a fuller batch, to all members, within milliseconds. */
void hf_channels_flush_soon(struct hf_sync *s);

/* Queues a record, but does not schedule it for sending. False: there is no room. */
bool hf_channel_enqueue(struct hf_channel *channel, const struct hf_record *record);
uint32_t hf_channel_free_space(const struct hf_channel *channel); /* for non-exceptions */
uint32_t hf_channel_pending(const struct hf_channel *channel); /* not yet acknowledged; NULL: 0 */

/* Marks the end of what is queued now. hf_channel_is_acked() returns whether everything before the
 * mark has been acknowledged. */
void hf_channel_mark(const struct hf_channel *channel, struct hf_queue_mark *mark);
bool hf_channel_is_acked(const struct hf_channel *channel, struct hf_queue_mark *mark);

/* Adds the shards of all records that are queued or not yet acknowledged. False: `shards` is
 * empty. */
bool hf_channel_pending_shards(const struct hf_channel *channel, struct hf_shard_set *shards);

/* hf_records_shift() for all records that are queued or not yet acknowledged. `channel` may be
 * NULL. */
void hf_channel_shift_stamps(struct hf_channel *channel, int64_t tenths);

/* Sends everything that is queued, as far as the window allows. */
void hf_channel_flush(struct hf_sync *s, struct hf_member *member);
void hf_channel_tick(struct hf_sync *s, struct hf_member *member);

void hf_channel_handle_acks(struct hf_sync *s, struct hf_member *member,
			    const Holdfast__RecordsAck *acks);
/* Acknowledges a batch from the member, together with others that arrive soon after. */
void hf_channel_acknowledge(struct hf_sync *s, struct hf_member *member, uint32_t sequence);

#endif
