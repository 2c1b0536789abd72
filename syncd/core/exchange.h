/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Anti-entropy: makes two members hold the same records (replicated flow table entries) of a shard
 * (a fixed part of all flows). An exchange hands records over when ownership moves, and repairs
 * losses and partitions.
 *
 *        view changed, or 5 s have passed
 *   IDLE ---------------------------------> COMPARING
 *    ^                                       |     | all pages answered, some shards differ
 *    |     all pages answered, all equal     |     v
 *    +---------------------------------------+   PUSHING
 *    +---------------------------------------------+  all their records sent and acknowledged
 *
 * A node has exchanges with the other owners of its own shards, and with the owners of shards that
 * it no longer owns but still holds. With 1,000 members these are about eight.
 *
 * COMPARING sends digests of all shards that the other member owns and of which this node holds
 * records, in pages of
 *
 *      | shard (2) | digest (4) | ...
 *
 * until each page is answered by the list of shards that differ. If both own the shard, the other
 * member pushes its records, too: merging makes both equal.
 *
 * Owners learn of a new flow at different times, so some records are always in flight. New flows
 * are therefore not compared, except while a shard is being handed over: then the other member may
 * not get them in any other way.
 *
 * If a shard still differs after all its records were sent, sending them again will hardly help:
 * another version may compute other digests. So it is compared less and less often, down to once in
 * five minutes, until it is equal or the owners change. This is harmless, because data planes send
 * each flow's record once a minute anyway.
 */
#ifndef HF_SYNC_EXCHANGE_H
#define HF_SYNC_EXCHANGE_H

#include "proto/gossip.pb-c.h"
#include "syncd/core/channel.h"
#include "syncd/core/clock.h"
#include "lib/cluster/record.h"

/* Shard digests per datagram: 1,056 bytes, which fit the smallest one. */
#define HF_EXCHANGE_PAGE  176
#define HF_EXCHANGE_PAGES ((HF_SHARDS + HF_EXCHANGE_PAGE - 1) / HF_EXCHANGE_PAGE)

_Static_assert(HF_EXCHANGE_PAGES < 32, "unanswered has a bit for each");

enum hf_exchange_state { HF_EXCHANGE_IDLE, HF_EXCHANGE_COMPARING, HF_EXCHANGE_PUSHING };

struct hf_exchange {
	enum hf_exchange_state state;
	/* The member has confirmed, since the owners last changed, that it has all records that
	 * this node holds for it. */
	bool confirmed;
	/* Records for the member arrived after this round began, so another round must follow. */
	bool needs_next_round;
	struct hf_us next;     /* when to start a round, or to resend unanswered pages */
	struct hf_us earliest; /* earliest start of the next round, whatever the member sends */
	uint32_t round;
	struct hf_stamp before; /* flows that are newer than this are not compared in this round */
	uint32_t pages;		/* number of pages in this round */
	uint32_t unanswered;	/* a bit for each page that is not answered yet */
	uint32_t page;		/* next page to send; 0: all were sent */
	uint32_t tries;
	/* The shards compared in this round, in the order of the pages. */
	struct hf_shard_set shards;
	struct hf_shard_set push;
	/* For each shard: n means that it is compared only in every n-th interval, since it keeps
	 * differing; 0: it was equal. */
	uint8_t backoff[HF_SHARDS];
	bool is_pushed;		   /* all shards of `push` are queued */
	struct hf_queue_mark mark; /* end of the pushed records in the channel's queues */
};

/* Restarts anti-entropy after the owners of shards have changed: discards all exchanges, and starts
 * one with each member that owns a shard that this node owns or holds. */
void hf_exchanges_restart(struct hf_sync *s);
/* Starts an anti-entropy exchange with each member that owns a shard that this node owns or holds,
 * unless one exists. */
void hf_exchanges_start(struct hf_sync *s);
/* Ends and frees the anti-entropy exchange with the member, if there is one. */
void hf_exchange_end(struct hf_sync *s, struct hf_member *member);

/* Schedules an early anti-entropy round with `member`, because this node holds records of the
 * member's shards that it may lack. `member` may be NULL. */
void hf_exchange_schedule_soon(struct hf_sync *s, struct hf_member *member);

/* Returns whether the owners of all records held here have confirmed that they have them, since the
 * owners last changed. */
bool hf_exchanges_are_confirmed(const struct hf_sync *s);

void hf_exchange_handle_compare(struct hf_sync *s, struct hf_member *from,
				const Holdfast__Compare *compare);
void hf_exchange_handle_differ(struct hf_sync *s, struct hf_member *from,
			       const Holdfast__Differ *differ);
void hf_exchange_tick(struct hf_sync *s, struct hf_member *member);

#endif
