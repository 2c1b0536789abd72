/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The state of syncd's core. Each module of the core changes its own struct here, and reads the
 * others'. The daemon only reads the state, and replaces the keys. While a module runs, s->now is
 * the time that was passed to the current entry point (sync.h).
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

/* A ping that this node sends on behalf of another node (probe.h). */
#define HF_RELAYED_PINGS 64
struct hf_relayed_ping {
	uint64_t requester, member;
	uint32_t request_sequence; /* the requester's sequence number; 0: this entry is free */
	uint32_t sequence;
	struct hf_us until;
};

struct hf_prober {
	struct hf_us next;	/* when the next probe begins */
	struct hf_us pair_next; /* when the next probe begins in an idle cluster of two */
	bool awaits_ping;	/* in an idle cluster of two: it is the other node's turn to ping */
	uint32_t position;	/* index in members.live of the next member to probe */
	uint32_t sequence;
	struct hf_member *active[64]; /* members that are being probed */
	uint32_t active_count;
	struct hf_relayed_ping relayed[HF_RELAYED_PINGS];
};

/* The state of the test for MTU black holes, which checks the path to one member at a time
 * (large_ping.h). */
struct hf_large_ping {
	struct hf_us next;     /* when the round ends, or the next test begins */
	uint64_t member;       /* id of the member under test; 0: no test runs */
	uint32_t large, small; /* sequence numbers of this round's large and small ping */
	bool is_small_answered;
	uint32_t rounds;
	double evidence;
	/* Round-robin positions in members.all: of the last regular test, and of the last retest of
	 * a path that loses large datagrams. */
	uint32_t position, bad_position;
	uint32_t tests;
	uint32_t immediate_tests; /* number of tests that follow without a pause */
};

/* Two queues of members with rumours about them. The first one has urgent rumours, such as deaths
 * and returns, and is sent first. */
struct hf_rumours {
	TAILQ_HEAD(hf_rumour_queue, hf_member) urgent, others;
	/* When urgent rumours are sent on their own; HF_NEVER: there are none. */
	struct hf_us urgent_at;
};

struct hf_joiner {
	enum hf_readiness readiness;
	struct hf_us readiness_since;
	struct hf_gossip_address seeds[HF_SYNC_SEEDS_MAX];
	uint64_t at_seed[HF_SYNC_SEEDS_MAX]; /* id of the member last found at each seed */
	uint32_t seed_count;
	struct hf_us began, next_hello, next_revival;
	struct hf_us first_contact; /* when the first member was contacted; HF_NEVER: none yet */
	struct hf_us leave_until;
};

/* Rate limits for handshake answers to unverified senders: in total, and for each of the last
 * HF_RECENT_SENDERS senders. */
#define HF_RECENT_SENDERS 256
struct hf_handshake_limits {
	uint32_t answers_left; /* answers still allowed in this second */
	struct hf_us answers_since;
	/* The last senders that were answered, by hash, and when. */
	struct {
		uint64_t sender_hash;
		struct hf_us when;
	} answered[HF_RECENT_SENDERS];
	/* When a node with an incompatible protocol was last logged; HF_NEVER: never. */
	struct hf_us protocol_reported;
};

/* Tracks whether this node's table of members agrees with those of other nodes. */
struct hf_convergence {
	bool was_equal;		 /* another node's digest has been equal at least once */
	struct hf_us equal_at;	 /* when another node's digest was last equal */
	struct hf_us changed_at; /* when this node's table last changed */
	struct hf_us next_pull;	 /* earliest time of the next StatePull */
};

struct hf_cluster_clock {
	struct hf_stamp base; /* the clock's time at `set_at` */
	struct hf_us set_at;
	bool known; /* the clock was set from another member's, or no other member was found */
	int64_t advanced_tenths; /* how far the clock was moved forward since `advanced_since` */
	struct hf_us advanced_since;
	struct hf_us next_wall_check; /* when to compare with the members' wall clocks again */
	/* After a stall of this process, until `backlog_until`, clock readings between
	 * `backlog_from` and now are ignored: their datagrams may have waited in the socket. */
	struct hf_us backlog_until;
	struct hf_stamp backlog_from;
};

struct hf_kv_gossip {
	struct hf_kv_store *store;
	struct hf_us changed_at;
	struct hf_us changing_since; /* start of the latest run of changes in quick succession */
	struct hf_us next_pull;	     /* earliest time of the next request for entries */
	struct hf_us next_expiry;
};

struct hf_view {
	struct hf_owners current;
	struct hf_owners *previous; /* the owners before the change; NULL: the hand-over is done */
	/* The sequence number of the current table of owners, and the highest such number that any
	 * node has reported. */
	uint32_t epoch, highest_epoch;
	struct hf_us since;
	struct hf_us update_at; /* when to apply pending changes; HF_NEVER: there are none */
	/* The last delay for coalescing changes, which doubles while they continue. */
	struct hf_us last_delay;
	struct hf_us changed_at; /* when the owners, or the records that they hold, last changed */
	/* A previous owner has just died, but its data plane may still know its flows. */
	bool has_lost;
	struct hf_us next_lost_check; /* when to update `has_lost` again */
	bool settled;
	/* Index in members.live of the member last found still handing over records. */
	uint32_t awaited;
	bool gave_up;			 /* the last hand-over took too long, and was ended */
	struct hf_shard_set lost_shards; /* shards whose flows must be exported again */
	bool has_foreign; /* there are records of shards that this node does not own */
};

#define HF_LOOKUPS 64
struct hf_lookup {
	uint32_t index;	 /* index in hf_sync.lookups */
	uint32_t ticket; /* the caller's ID for this look-up */
	uint32_t left;	 /* number of flows without an answer */
	/* Rank of the owners being queried: current ones first, then previous ones. */
	uint32_t attempt;
	uint32_t awaited; /* answers still missing in this attempt */
	struct hf_us until;
	bool has_timed_out; /* a member did not answer in time */
	uint32_t count, found;
	uint64_t hashes[HF_SYNC_LOOKUP_MAX]; /* flow hashes; 0: answered */
	struct hf_record records[HF_SYNC_LOOKUP_MAX];
};

struct hf_fetch; /* defined in fetch.c */
struct hf_record_store;

struct hf_sync {
	struct hf_sync_settings settings;
	struct hf_seal_keys keys;
	struct hf_sync_output output;
	struct hf_us now, deadline;
	struct hf_random random;
	struct hf_sip_key token_key;
	uint64_t counter; /* number of datagrams sealed with the current boot id */
	struct hf_cluster_clock clock;

	struct hf_member *self;
	bool serving;
	struct hf_members members;
	struct hf_timer_heap timers;
	/* anti-entropy exchanges whose peer has not yet confirmed having our records. */
	uint32_t unconfirmed;
	struct hf_us next_forget; /* when to check for members to forget */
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
	struct hf_fetch *fetch;		       /* NULL: no snapshot is being fetched */
	uint32_t snapshots;		       /* number of snapshots being served */
	struct hf_kv_gossip kv;
	struct hf_sync_counters counters;
	struct hf_refusal refused[HF_SEAL_FORGED + 1]; /* indexed by enum hf_seal_fault */

	/* Buffers for one datagram at a time. */
	uint8_t plain[HF_SYNC_DATAGRAM_MAX];
	uint8_t sealed[2 + HF_SYNC_DATAGRAM_MAX + HF_SEAL_OVERHEAD];
	_Alignas(16) uint8_t arena[HF_ARENA_BYTES];
	size_t arena_used;
};

/* Requests a tick at `at` or earlier, by lowering the deadline. The deadline is never set to a time
 * that has passed, or the timers would seem late. */
static inline void hf_wake_at(struct hf_sync *s, struct hf_us at)
{
	if (at.us < s->now.us)
		at = s->now;
	if (at.us < s->deadline.us)
		s->deadline = at;
}

/* Returns the deadline `until`, extended if the current tick, due at `due`, runs late
 * (lib/base/lateness.h). */
static inline struct hf_us hf_extend_if_late(const struct hf_sync *s, struct hf_us until,
					     struct hf_us due)
{
	struct hf_ms now = hf_us_to_ms(s->now);

	if (!hf_timer_is_late(hf_us_to_ms(due), now))
		return until;
	return hf_ms_to_us(hf_deadline_extend_if_late(hf_us_to_ms(until), hf_us_to_ms(due), now));
}

/* Returns what the cluster's clock shows at `when`. */
static inline struct hf_stamp hf_stamp_at(const struct hf_sync *s, struct hf_us when)
{
	return HF_STAMP(s->clock.base.tenths + (when.us - s->clock.set_at.us) / HF_STAMP_US);
}

static inline struct hf_stamp hf_stamp_now(const struct hf_sync *s)
{
	return hf_stamp_at(s, s->now);
}

/* Returns the member with this id if it is another node and is live. Otherwise returns NULL, also
 * for id 0. */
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
