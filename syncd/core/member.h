/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The members of the cluster as this node knows them, and which of two claims about a member
 * counts.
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
 * A claim counts if its incarnation is higher than the one that is known. If they are equal, the
 * state further right counts: ALIVE, SUSPECT, DEAD, LEFT (SWIM, section 4.2). If the states are
 * equal, too, the greater boot id counts. So all nodes that have received the same claims, in any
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

/* The same gossip as in version 1, of a node whose lbnode knows settled slots. */
#define HF_PROTOCOL_SETTLES 2
/* The same, and it exports the ends of connections (lbnode/flows/core/sharing.h). */
#define HF_PROTOCOL_SHARES_ENDS 3
/* The same, and it compares tables pool by pool (lbnode/forwarding/table_digests.c). */
#define HF_PROTOCOL_COMPARES_POOLS 4

struct hf_gossip_address {
	struct hf_address address;
	uint16_t port;
};

/* What a member reports about itself. */
struct hf_member_facts {
	char name[HF_MEMBER_NAME_MAX + 1];
	char version[24]; /* truncated: a longer one would be refused */
	struct hf_gossip_address endpoint;
	uint32_t protocol_min, protocol_max;
	uint32_t weight;
	bool ready;			/* to own records */
	bool can_announce;		/* it can announce VIPs to a router */
	uint64_t lacking_vips;		/* but not these VIPs (lib/cluster/speakers.h) */
	uint64_t config, tables, homes; /* digests */
};

/* A claim about a member. */
struct hf_member_claim {
	struct hf_identity identity;
	uint32_t incarnation;
	enum hf_member_state state;
	uint64_t accuser; /* the member that calls it suspect or dead; 0: none */
	bool has_facts;
	struct hf_member_facts facts;
};

/* A member that is being probed and has not answered yet (probe.h). */
struct hf_probe {
	bool active;
	uint32_t first, last; /* sequences of the pings so far */
	struct hf_us began, sent, round_ends;
	uint32_t rounds;	/* rounds that ended without an answer */
	uint32_t relays, nacks; /* of this round */
	double evidence;	/* against it, in powers of ten */
	uint64_t accusers[HF_MEMBER_ACCUSERS];
};

/* Which counters have been accepted in one life of a member. They are kept after a restart: if news
 * of two lives arrive out of order, this node may take the former life for the current one for a
 * while. */
#define HF_MEMBER_RUNS 3
struct hf_member_run {
	uint64_t boot_id;
	struct hf_replay replay;
};

struct hf_member {
	struct hf_identity identity;
	struct hf_member *next_by_id; /* in its chain of hf_members.by_id */
	uint32_t incarnation;
	enum hf_member_state state;
	uint64_t accuser;
	struct hf_member_facts facts;

	struct hf_us since;	    /* when its current life began, or ended */
	struct hf_us last_received; /* when its last datagram arrived; HF_NEVER: never */
	struct hf_us last_ack;	    /* when it last answered a ping of this node; 0: never */
	double loss;		    /* the share of recent pings that it has not answered in time */
	bool loses_large;	    /* the path to it does (large_ping.h) */
	/* Another endpoint from which it has greeted this node, as through NAT; family 0: none. */
	struct hf_gossip_address alias;
	/* What it last reported. */
	uint32_t epoch;
	uint64_t view;
	bool settled;
	bool has_missed_records; /* while it was taken for dead (view.c) */

	struct hf_member_run
		*runs[HF_MEMBER_RUNS]; /* the lives in which it was heard, the present one first */
	struct hf_probe probe;
	struct hf_channel *channel;	/* NULL: no records for it yet */
	struct hf_exchange *exchange;	/* the same */
	struct hf_gossip_address rival; /* another node that uses its name; family 0: none */
	struct hf_us rival_seen, rival_reported;
	struct hf_us last_state_pull; /* when it last sent a StatePull; 0: never */
	struct hf_us last_kv_pull;    /* the same for a NoticesPull */
	struct hf_us compare_limit;   /* limits its comparisons (exchange.c) */
	struct hf_us clock_warned;    /* when its clock was last found wrong; 0: never */
	struct hf_stamp clock;	      /* the latest time that it has reported */
	int64_t clock_ahead; /* how far it was ahead of this node's, in tenths of a second */
	bool clock_known;
	struct hf_wall_reading wall; /* its own clock, which older releases don't report */

	uint32_t index;	     /* in hf_members.all */
	uint32_t live_index; /* in hf_members.live */
	/* For timer_heap.h: when it is due, its index in the heap plus 1, and the next member in
	 * this turn. */
	struct hf_us due;
	uint32_t heap_position;
	struct hf_member *due_next;
	/* Rumours about it (rumour.h). */
	uint32_t rumour_left;
	bool rumour_urgent;
	TAILQ_ENTRY(hf_member) rumour;
};

/* Members are divided into groups by id, so that nodes can find out which ones they disagree on. */
#define HF_MEMBER_GROUPS 64

/* All zero at first. */
struct hf_members {
	struct hf_member *all[HF_MEMBERS_MAX];
	uint32_t count;
	struct hf_member *live[HF_MEMBERS_MAX]; /* all others that are alive or suspect */
	uint32_t live_count;
	struct hf_member *by_id[HF_MEMBERS_MAX]; /* chains, by a hash of the id */
	uint64_t digest; /* of all live members, this node included: the sum of the groups' */
	uint64_t group[HF_MEMBER_GROUPS];
};

struct hf_member *hf_members_find(const struct hf_members *members, uint64_t id);

/* Adds a member with this id, which is otherwise zeroed, and not in the list of live members yet.
 * It belongs to `members`. NULL: no memory, or too many. */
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

/* A dead member is *lost* for this long: perhaps its syncd was only not scheduled, or the network
 * was partitioned. Its data plane keeps forwarding, and still knows its flows. Stalls of machines
 * are shorter than this, and connections can't wait any longer. */
#define HF_MEMBER_LOST_TIME HF_MILLISECONDS(2000)
static inline bool hf_member_is_lost(const struct hf_member *member, struct hf_us now)
{
	return member->state == HF_MEMBER_DEAD &&
	       now.us - member->since.us < HF_MEMBER_LOST_TIME.us;
}

/* hf_replay_accept() for the member's current life. Also false if there is no memory. */
bool hf_member_accept_counter(struct hf_member *member, uint64_t counter);

/* Whether the claim replaces what is known of the member. */
bool hf_claim_supersedes(const struct hf_member_claim *claim, const struct hf_member *known);

/* Adds a member to the digests, or removes it from them. Only live members count. */
void hf_members_update_digest(struct hf_members *members, const struct hf_member *member,
			      bool is_added);

static inline uint32_t hf_member_group(const struct hf_member *member)
{
	return member->identity.id % HF_MEMBER_GROUPS;
}

bool hf_endpoint_equal(const struct hf_gossip_address *a, const struct hf_gossip_address *b);

/* What all living members have in common. */
struct hf_common_facts {
	uint64_t tables, homes; /* 0: they differ */
	uint32_t protocol;	/* the highest */
};

struct hf_common_facts hf_members_common(const struct hf_members *members);

#endif
