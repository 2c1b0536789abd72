/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The core's state. Each part of the core changes its own struct here, and reads the others'. The
 * daemon only reads it, and replaces the keys. While a part runs, s->now is the time that was
 * passed to the current entry (sync.h).
 */
#ifndef HF_SYNC_STATE_H
#define HF_SYNC_STATE_H

#include "lib/base/lateness.h"
#include "lib/packet/siphash.h"
#include "syncd/core/local_health.h"
#include "syncd/core/output.h"
#include "syncd/core/owners.h"
#include "syncd/core/random.h"
#include "syncd/core/settings.h"
#include "syncd/core/timer_heap.h"

#define HF_ARENA_BYTES 65536

/* A ping that this node sends for another one (probe.h). */
#define HF_RELAYED_PINGS 64
struct hf_relayed_ping {
	uint64_t requester, member;
	uint32_t request_sequence; /* the asker's sequence; 0: free */
	uint32_t sequence;
	struct hf_us until;
};

struct hf_prober {
	struct hf_us next;	/* when the next probe begins */
	struct hf_us pair_next; /* the same in a calm pair, */
	bool awaits_ping;	/* where the other node has the next turn */
	uint32_t position;	/* in members.live */
	uint32_t sequence;
	struct hf_member *active[64]; /* members that are being probed */
	uint32_t active_count;
	struct hf_relayed_ping relayed[HF_RELAYED_PINGS];
};

/* The test of the path to one member (large_ping.h). */
struct hf_large_ping {
	struct hf_us next;     /* when the round ends, or the next test begins */
	uint64_t member;       /* 0: no test runs */
	uint32_t large, small; /* the sequences of this round's pings */
	bool is_small_answered;
	uint32_t rounds;
	double evidence;
	uint32_t position, bad_position; /* in members.all: the last one tested, and of bad paths */
	uint32_t tests;
	uint32_t immediate_tests; /* so many tests follow without a pause */
};

/* Two queues of members with rumours about them. The first one has urgent rumours, such as deaths
 * and returns, and is sent first. */
struct hf_rumours {
	TAILQ_HEAD(hf_rumour_queue, hf_member) urgent, others;
	/* When urgent ones are sent on their own; HF_NEVER: there are none. */
	struct hf_us urgent_at;
};

struct hf_joiner {
	enum hf_readiness readiness;
	struct hf_us readiness_since;
	struct hf_gossip_address seeds[HF_SYNC_SEEDS_MAX];
	uint64_t at_seed[HF_SYNC_SEEDS_MAX]; /* the member that was last found there */
	uint32_t seed_count;
	struct hf_us began, next_hello, next_revival;
	struct hf_us first_contact; /* with the first member; HF_NEVER: none yet */
	struct hf_us leave_until;
};

/* Limits on the answers that datagrams of unknown senders can cause. */
#define HF_RECENT_SENDERS 256
struct hf_handshake_limits {
	uint32_t answers_left; /* in this second */
	struct hf_us answers_since;
	/* The last senders that were answered, by hash, and when. */
	struct {
		uint64_t sender_hash;
		struct hf_us when;
	} answered[HF_RECENT_SENDERS];
	/* When another version was last reported; HF_NEVER: never. */
	struct hf_us protocol_reported;
};

/* Whether this node knows as much about members as others do. */
struct hf_convergence {
	bool was_equal;		 /* at least once */
	struct hf_us equal_at;	 /* when another was last seen to know the same */
	struct hf_us changed_at; /* when this node last learned something */
	struct hf_us next_pull;	 /* at the earliest */
};

struct hf_cluster_clock {
	struct hf_stamp base; /* what it showed at `set_at` */
	struct hf_us set_at;
	bool known; /* it was set from another member's, or no other member was found */
	int64_t advanced_tenths; /* how far it was moved forward since advanced_since */
	struct hf_us advanced_since;
	struct hf_us next_wall_check; /* at the members' wall clocks */
	/* After a stall: until when datagrams may be old, and the earliest time in them. */
	struct hf_us backlog_until;
	struct hf_stamp backlog_from;
};

struct hf_kv_gossip {
	struct hf_kv_store *store;
	struct hf_us changed_at;
	struct hf_us changing_since; /* the first of the last changes in quick succession */
	struct hf_us next_pull;	     /* at the earliest */
	struct hf_us next_expiry;
};

struct hf_view {
	struct hf_owners current;
	struct hf_owners *previous; /* NULL: handed over */
	/* This view's number, and the highest that any node reported. */
	uint32_t epoch, highest_epoch;
	struct hf_us since;
	struct hf_us update_at;	      /* when to apply pending changes; HF_NEVER: there are none */
	struct hf_us last_delay;      /* how long the last change was delayed */
	struct hf_us changed_at;      /* when owners, or the records that they hold, last changed */
	bool has_lost;		      /* an owner of `previous` is lost */
	struct hf_us next_lost_check; /* when to check that again */
	bool settled;
	uint32_t awaited; /* index in members.live of a member that was not settled */
	bool gave_up;	  /* the last hand-over took too long, and was ended */
	struct hf_shard_set lost_shards; /* to be exported again */
	bool has_foreign; /* there are records of shards that this node does not own */
};

#define HF_LOOKUPS 64
struct hf_lookup {
	uint32_t index;	  /* in hf_sync.lookups */
	uint32_t ticket;  /* the caller's own */
	uint32_t left;	  /* digests without an answer */
	uint32_t attempt; /* which owners are being asked */
	uint32_t awaited; /* answers of this attempt */
	struct hf_us until;
	bool has_timed_out; /* a member has not answered */
	uint32_t count, found;
	uint64_t hashes[HF_SYNC_LOOKUP_MAX]; /* 0: answered */
	struct hf_record records[HF_SYNC_LOOKUP_MAX];
};

struct hf_fetch; /* fetch.c */
struct hf_record_store;

struct hf_sync {
	struct hf_sync_settings settings;
	struct hf_seal_keys keys;
	struct hf_sync_output output;
	struct hf_us now, deadline;
	struct hf_random random;
	struct hf_sip_key token_key;
	uint64_t counter; /* of datagrams that were sealed in this life */
	struct hf_cluster_clock clock;

	struct hf_member *self;
	bool serving;
	struct hf_members members;
	struct hf_timer_heap timers;
	uint32_t unconfirmed;	  /* exchanges */
	struct hf_us next_forget; /* of members */
	struct hf_convergence convergence;
	struct hf_local_health health;
	struct hf_rumours rumours;
	struct hf_prober prober;
	struct hf_large_ping large_ping;
	struct hf_joiner joiner;
	struct hf_handshake_limits handshake;
	struct hf_view view;
	struct hf_record_store *store;
	uint32_t expired_until; /* second of the cluster's clock up to which records were expired */
	struct hf_lookup *lookups[HF_LOOKUPS]; /* NULL: free */
	struct hf_fetch *fetch;		       /* NULL: none is under way */
	uint32_t snapshots;		       /* being served */
	struct hf_kv_gossip kv;
	struct hf_sync_counters counters;
	struct hf_refusal refused[HF_SEAL_FORGED + 1]; /* by enum hf_seal_fault */

	/* Buffers for one datagram at a time. */
	uint8_t plain[HF_SYNC_DATAGRAM_MAX];
	uint8_t sealed[2 + HF_SYNC_DATAGRAM_MAX + HF_SEAL_OVERHEAD];
	_Alignas(16) uint8_t arena[HF_ARENA_BYTES];
	size_t arena_used;
};

/* Lowers the deadline to `at`. Never to a time that has passed, or the timers would seem late. */
static inline void hf_wake_at(struct hf_sync *s, struct hf_us at)
{
	if (at.us < s->now.us)
		at = s->now;
	if (at.us < s->deadline.us)
		s->deadline = at;
}

/* Returns the deadline `until`, extended if the current turn, due at `due`, runs late
 * (lib/base/lateness.h). */
static inline struct hf_us hf_extend_if_late(const struct hf_sync *s, struct hf_us until,
					     struct hf_us due)
{
	struct hf_ms now = hf_us_to_ms(s->now);

	if (!hf_timer_is_late(hf_us_to_ms(due), now))
		return until;
	return hf_ms_to_us(hf_deadline_extend_if_late(hf_us_to_ms(until), hf_us_to_ms(due), now));
}

/* What the cluster's clock shows at `when`. */
static inline struct hf_stamp hf_stamp_at(const struct hf_sync *s, struct hf_us when)
{
	return HF_STAMP(s->clock.base.tenths + (when.us - s->clock.set_at.us) / HF_STAMP_US);
}

static inline struct hf_stamp hf_stamp_now(const struct hf_sync *s)
{
	return hf_stamp_at(s, s->now);
}

/* Returns the member with this id if it is another node, and lives. Else NULL, also for id 0. */
static inline struct hf_member *hf_find_live_peer(const struct hf_sync *s, uint64_t id)
{
	struct hf_member *m = hf_members_find(&s->members, id);

	return m && m != s->self && hf_member_is_live(m) ? m : NULL;
}

static inline void hf_report_event(struct hf_sync *s, const struct hf_event *event)
{
	s->output.event(s->output.node, event);
}

#endif
