/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The members (nodes) of the cluster as this node knows them, and which of two claims (statements
 * of a member's state) wins.
 *
 *                     accused               not refuted in time
 *          +-> ALIVE ----------> SUSPECT ----------------------> DEAD
 *          |     | ^                |                             |
 *          |     | +----------------+                             |
 *          |     |      refuted                                   |
 *          |     | says so                                        |
 *          |     +-----------------> LEFT                         |
 *          |                          |                           |
 *          +--------------------------+---------------------------+
 *             refuted, or restarted: with a higher incarnation
 *
 * A claim wins if its incarnation is higher than the one that is known. If they are equal, the
 * state further right wins: ALIVE, SUSPECT, DEAD, LEFT (SWIM, section 4.2). If the states are
 * equal, too, the greater boot id wins. So all nodes that have received the same claims, in any
 * order, come to the same state.
 *
 * Only the member itself raises its incarnation: to refute a claim, to report new facts, and after
 * a restart. A restart also changes its boot id. So other nodes can tell a member that has
 * restarted, and holds no records, from one that was only unreachable, and still holds them.
 */
#ifndef HF_SYNC_MEMBER_H
#define HF_SYNC_MEMBER_H

#include <stdbool.h>
#include <stdint.h>
#include <sys/queue.h>

#include "lib/base/hash_table.h"
#include "lib/cluster/member_id.h"
#include "lib/cluster/stamp.h"
#include "lib/net/address.h"
#include "proto/state.h"
#include "syncd/core/clock.h"
#include "syncd/core/replay.h"
#include "syncd/core/seal.h"

#define HF_MEMBERS_MAX	   4096
#define HF_MEMBER_NAME_MAX 63
#define HF_MEMBER_ACCUSERS 3

/* A member's highest protocol once its syncd has heard from an lbnode. Until then it is
 * HF_SYNC_PROTOCOL, which has the same wire format. */
#define HF_PROTOCOL_WITH_LBNODE 4

struct hf_gossip_address {
	struct hf_address address;
	uint16_t port;
};

/* What a member reports about itself. */
struct hf_member_facts {
	char name[HF_MEMBER_NAME_MAX + 1];
	char version[24]; /* truncated to fit, since receivers refuse a longer text */
	struct hf_gossip_address endpoint;
	uint32_t protocol_min, protocol_max;
	uint32_t weight;
	bool ready;	   /* the member has joined and serves, so it can own flow records */
	bool can_announce; /* the member can announce VIPs to a router */
	/* The VIPs that the member can't announce, as one hashed bit per VIP
	 * (lib/cluster/speakers.h). */
	uint64_t lacking_vips;
	/* Digests of its configuration, its Maglev tables, and its homes (the backends that hold
	 * each slot's existing flows). */
	uint64_t config, tables, homes;
};

/* A claim: a gossiped statement of a member's state. */
struct hf_member_claim {
	struct hf_identity identity;
	uint32_t incarnation;
	enum hf_member_state state;
	uint64_t accuser; /* the node that calls the member suspect or dead; 0: none */
	bool has_facts;
	struct hf_member_facts facts;
};

/* The state of the failure detector's probe of one member, until the member answers (probe.h). */
struct hf_probe {
	bool active;
	uint32_t first, last; /* sequence numbers of the first and last ping so far */
	struct hf_us began, sent, round_ends;
	uint32_t rounds; /* rounds that ended without an answer */
	/* Indirect pings requested in this round, and negative answers to them. */
	uint32_t relays, nacks;
	/* -log10 of the probability that a live member would have stayed this silent. */
	double evidence;
	uint64_t accusers[HF_MEMBER_ACCUSERS];
};

/* Anti-replay windows are kept for a member's last few runs (boot IDs). Gossip about a restart may
 * arrive out of order, so this node may briefly return to an earlier run, and must still reject its
 * replays. */
#define HF_MEMBER_RUNS 3
struct hf_member_run {
	uint64_t boot_id;
	struct hf_replay replay;
};

struct hf_member {
	struct hf_identity identity;
	uint32_t incarnation;
	enum hf_member_state state;
	uint64_t accuser;
	struct hf_member_facts facts;

	struct hf_us since;	    /* when the member last became live, restarted, died or left */
	struct hf_us last_received; /* when the member's last datagram arrived; HF_NEVER: never */
	struct hf_us last_ack; /* when the member last answered a ping of this node; 0: never */
	double loss;	       /* share of recent pings that the member did not answer in time */
	bool loses_large;      /* the path to the member loses large datagrams (large_ping.h) */
	/* Another endpoint from which the member has sent a hello, as through NAT; family 0:
	 * none. */
	struct hf_gossip_address alias;
	/* As the member last reported: the number and digest of its table of shard owners, and
	 * whether it has handed over its records (view.h). */
	uint32_t epoch;
	uint64_t view;
	bool settled;
	/* The member missed records while it was considered dead (view.c). */
	bool has_missed_records;

	/* Anti-replay windows of the member's recent boot IDs, the current one first. */
	struct hf_member_run *runs[HF_MEMBER_RUNS];
	struct hf_probe probe;
	struct hf_channel *channel;   /* NULL: there were no records for the member yet */
	struct hf_exchange *exchange; /* anti-entropy with the member; NULL: none */
	/* Another node that uses the member's name; family 0: none. */
	struct hf_gossip_address rival;
	struct hf_us rival_seen, rival_reported;
	struct hf_us last_state_pull; /* when the member last sent a StatePull; 0: never */
	struct hf_us last_kv_pull;    /* when the member last requested KV entries; 0: never */
	/* Leaky bucket that limits the member's digest comparisons (exchange.c). */
	struct hf_us compare_limit;
	struct hf_us clock_warned; /* when the member's clock was last found wrong; 0: never */
	struct hf_stamp clock;	   /* the latest cluster time that the member has reported */
	int64_t clock_ahead; /* how far `clock` was ahead of this node's, in tenths of a second */
	bool clock_known;
	struct hf_wall_reading wall; /* the member's wall clock */

	uint32_t index;	     /* index in hf_members.all */
	uint32_t live_index; /* index in hf_members.live */
	/* For timer_heap.h: when the member is due, its index in the heap plus 1, and the next
	 * member that is due in this tick. */
	struct hf_us due;
	uint32_t heap_position;
	struct hf_member *due_next;
	/* Gossip about the member: how many more times to send it, whether it is urgent, and its
	 * link in the queue (rumour.h). */
	uint32_t rumour_left;
	bool rumour_urgent;
	TAILQ_ENTRY(hf_member) rumour;
};

/* Members are hashed by ID into this many groups, each with its own digest. Two nodes then exchange
 * only the groups whose digests differ. */
#define HF_MEMBER_GROUPS 64

/* The table of all known members. Starts zeroed. */
struct hf_members {
	struct hf_member *all[HF_MEMBERS_MAX];
	uint32_t count;
	struct hf_member *live[HF_MEMBERS_MAX]; /* all other members that are alive or suspect */
	uint32_t live_count;
	struct hf_hash_table by_id;
	uint64_t digest; /* digest of all live members, including this node: the sum of `group` */
	uint64_t group[HF_MEMBER_GROUPS];
};

struct hf_member *hf_members_find(const struct hf_members *members, uint64_t id);

/* Adds a member with this id, which is otherwise zeroed, and not in the list of live members yet.
 * `members` owns it. Returns NULL if there is no memory, or there are too many. */
struct hf_member *hf_members_add(struct hf_members *members, uint64_t id);
void hf_members_remove(struct hf_members *members, struct hf_member *member);
void hf_members_clear(struct hf_members *members);

/* Adds a member to the list of live members, or removes it. */
void hf_members_set_live(struct hf_members *members, struct hf_member *member, bool live);

static inline bool hf_member_is_live(const struct hf_member *member)
{
	return member->state == HF_MEMBER_ALIVE || member->state == HF_MEMBER_SUSPECT;
}

static inline bool hf_member_may_own(const struct hf_member *member)
{
	return hf_member_is_live(member) && member->facts.ready;
}

/* For this long after it is declared dead, a member counts as *lost*: its syncd may only be stalled
 * or cut off, while its data plane still knows its flows. The time is longer than usual stalls, and
 * as long as connections can wait. */
#define HF_MEMBER_LOST_TIME HF_MILLISECONDS(2000)
static inline bool hf_member_is_lost(const struct hf_member *member, struct hf_us now)
{
	return member->state == HF_MEMBER_DEAD &&
	       now.us - member->since.us < HF_MEMBER_LOST_TIME.us;
}

/* Checks a datagram's counter against the anti-replay window of the member's current boot ID, and
 * marks it as seen. Returns false for a replay, or if there is no memory. */
bool hf_member_accept_counter(struct hf_member *member, uint64_t counter);

/* Returns whether a gossiped claim overrides the member's known state: by incarnation, then state,
 * then boot ID. */
bool hf_claim_supersedes(const struct hf_member_claim *claim, const struct hf_member *known);

/* Adds a member's share to the digests of the member table, or subtracts it. Does nothing unless
 * the member is live. */
void hf_members_update_digest(struct hf_members *members, const struct hf_member *member,
			      bool is_added);

static inline uint32_t hf_member_group(const struct hf_member *member)
{
	return member->identity.id % HF_MEMBER_GROUPS;
}

bool hf_endpoint_equal(const struct hf_gossip_address *a, const struct hf_gossip_address *b);

/* What all live members have in common. */
struct hf_common_facts {
	uint64_t tables, homes; /* the digests that all live members report; 0: they differ */
	bool have_lbnode;	/* each of them has heard from its lbnode since it started */
};

struct hf_common_facts hf_members_common(const struct hf_members *members);

#endif
