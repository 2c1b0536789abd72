/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The health of all backends, as this node and its cluster see it: which of them this node checks,
 * and when, its opinions on the notice board, and the verdicts that follow. No I/O: times, answers
 * and notices come in; requests for probes, notices and news of changes go out.
 *
 * After each call with `now` the caller asks hf_health_deadline() when to call hf_health_turn() at
 * the latest.
 */
#ifndef HF_LBNODE_HEALTH_HEALTH_H
#define HF_LBNODE_HEALTH_HEALTH_H

#include "lbnode/health/core/agreement.h"
#include "lbnode/health/core/node_presence.h"
#include "lbnode/health/core/rise_fall.h"
#include "lbnode/health/core/self_isolation.h"
#include "lbnode/health/core/usable.h"
#include "lib/base/time.h"
#include "lib/cluster/board.h"

#define HF_HEALTH_NODES_MAX 256
/* In ms. If syncd is away for so long, this node counts as alone in its cluster. */
#define HF_HEALTH_ALONE_AFTER 10000
/* In stamps. If the cluster's clock is set by more than this, it has jumped. */
#define HF_HEALTH_LEAP (10 * HF_STAMPS_SECOND)
/* In ms: for how long after a start or a jump the cluster's clock may still be corrected. */
#define HF_HEALTH_CLOCK_SETTLES 600000

struct hf_health;

/* What the failures since a backend's last passed check have shown (failover_delay.h). */
struct hf_proof {
	bool is_silent;
	struct hf_ms silent_since;
	bool is_proven;
	struct hf_ms last_probe; /* when the last probe without an answer began */
	bool is_conclusive;	 /* the rest of the pool was not silent as well (pool_silence.c) */
};

/* What the targets of one pool have in common (pool_silence.c). */
struct hf_pool_health {
	const struct hf_pool_members *members;
	bool has_unchecked;    /* members */
	struct hf_ms answered; /* when any member last answered this node */
	bool awaits_answer;    /* a probe that began after that has got no answer */
	struct hf_ms next_poll;
};

/* Why this node gives a backend no new clients yet, although its verdict is up (pending.c). */
struct hf_pending {
	enum hf_backend_reason reason; /* HF_REASON_NONE: it does */
	struct hf_stamp since;	       /* an older check does not count */
};

enum hf_verification_state {
	HF_VERIFICATION_NONE, /* no reload has added or changed the check */
	HF_VERIFICATION_AWAITED,
	HF_VERIFICATION_FAILED, /* so far */
	HF_VERIFICATION_PASSED,
};

/* This node's results of a check since a reload has added or changed it (verification.c). */
struct hf_verification {
	enum hf_verification_state state;
	uint32_t failures;
	char cause[HF_CAUSE_MAX + 1]; /* of the last failure */
	struct hf_ms next, until;     /* the next extra probe, and the end of retries */
	bool is_extra_probe;	      /* the target's last probe counts only here */
	bool is_stale_probe;	      /* the target's last probe began with the former check */
};

/* A member of a pool whose backends are checked, by this node or others. */
struct hf_health_target {
	uint64_t key;
	const struct hf_config_pool *pool;
	const struct hf_pool_member *member;
	struct hf_pool_health *pool_health;
	struct hf_rise_fall_rules rules;
	bool mine;	    /* this node checks it */
	bool is_own;	    /* it is this machine */
	bool has_passed;    /* a probe since this node has begun to check it */
	bool is_outdated;   /* this node has no opinion until its next probe has ended */
	bool has_joined;    /* it has just joined a pool that has other live backends */
	bool has_new_key;   /* an edit has just changed its address, or its pool's name or tunnel */
	uint32_t probe;	    /* the number of the one that is under way; 0: none is */
	struct hf_ms until; /* when it fails for lack of an answer, */
	uint32_t patience;  /* so many ms after it began */
	struct hf_ms took;  /* the last probe, until its answer or its end */
	struct hf_rise_fall check;
	uint32_t incarnation; /* of the last verdict that this node has followed */
	/* Since when other checkers have had the time to find the same as this node. */
	struct hf_stamp turned;
	char cause[HF_CAUSE_MAX + 1]; /* of the last failure */
	struct hf_ms suspect_until;   /* the node on its host has gone (fast_fail.h), */
	bool has_node_died;	      /* and not just left */
	struct hf_proof proof;
	/* It was found down while this node may have been cut off. That holds for this node alone,
	 * until a probe fails after this time. 0: not so. */
	struct hf_ms doubted_until;
	bool awaits_clients; /* the same, until clients come (split_brain.c) */
	struct hf_pending pending;
	struct hf_verification verification;
	bool is_out; /* drained or disabled */
	struct hf_stamp out_since;
	struct hf_ms urgent_until;  /* a probe that can't begin is tried again quickly */
	struct hf_ms witness_until; /* it is probed because another member is silent */
	bool is_first_witness;	    /* it is one of the few that are probed after nodes were lost */
	bool awaits_slow_start;	    /* which begins when it is up (slow_start.c) */
	bool is_listed_again;	    /* it was removed until now */
	bool is_dormant;	    /* it is removed, and no node needs it */
	bool may_fall_back, is_fallback; /* as in the last plan (usable.h) */
	struct hf_ms fallback_until;
	struct hf_ms unlisted_use;   /* when it last served without being reported; 0: never */
	struct hf_ms replaced_since; /* a listed server is the primary in its place; 0: none is */
	bool is_former_primary;	     /* that has lasted */
};

/* Whether only the backend itself can run its check, and is another machine. If that is not among
 * the nodes, a probe only finds out whether its kernel answers. */
static inline bool hf_health_checks_only_host(const struct hf_health_target *t)
{
	return t->pool->check.through == HF_CONFIG_THROUGH_LOCAL && !t->is_own;
}

/* A digest of all that decides whether a probe of the target passes. It is never 0. */
uint64_t hf_health_check_digest(const struct hf_health_target *target);

/* Health calls these. They must not call health back. */
struct hf_health_output {
	/* Begins a probe of the target; its answer goes to hf_health_ended(). Returns a number for
	 * it, or 0 if this node can't begin one, which is not the backend's fault. */
	uint32_t (*probe)(void *context, uint32_t target);
	/* Ends a probe that is under way. */
	struct hf_probe_progress (*give_up)(void *context, uint32_t target);
	/* Sends a notice to all nodes. */
	void (*post)(void *context, const struct hf_notice *notice);
	/* A verdict, a weight or a decision has changed. */
	void (*changed)(void *context);
};

struct hf_health_counters {
	uint64_t probes, failures, unable, verdicts, opinions;
};

/* `seed` is any random number, `stamp` is taken from the wall clock. The caller frees the result
 * with hf_health_delete(). Returns NULL without memory. */
struct hf_health *hf_health_new(const struct hf_health_output *output, void *context, uint64_t seed,
				struct hf_stamp stamp, struct hf_ms now);
void hf_health_delete(struct hf_health *health);

/*
 * Sets the members to check, which must stay valid until the next call of this function has
 * returned. What is known of members that stay is kept, and their probes go on. All targets get
 * new numbers. If the configuration is another one, decisions follow their servers through that
 * edit. Returns 0, -ENOMEM, or -ENOSPC if the board has no room for those decisions. After an
 * error, the former members must be set again.
 */
int hf_health_configure(struct hf_health *health, const struct hf_all_members *members,
			struct hf_ms now);

/* Adds the removed members that only the board knows, before hf_health_configure(). Returns 0 or
 * -ENOMEM. */
int hf_health_add_removed(const struct hf_health *health, struct hf_all_members *members,
			  struct hf_ms now);
/* Whether that would add any to the members that are set. If so, output->changed() was called. */
bool hf_health_lacks_removed(const struct hf_health *health, const struct hf_all_members *members,
			     struct hf_ms now);

/* Whether a removed member has flows of this pool on this node. */
typedef bool (*hf_has_flows)(void *context, const struct hf_config_pool *pool,
			     const struct hf_pool_member *member);
/* Updates which removed members are needed, and posts them. To be called every second, with the
 * members that are set. */
void hf_health_review_removed(struct hf_health *health, struct hf_all_members *members,
			      hf_has_flows has_flows, void *context, struct hf_ms now);
/* Whether a removed member has flows on any node, or is a fallback. */
bool hf_health_needs_removed(const struct hf_health *health, const char *pool,
			     const struct hf_pool_member *member, struct hf_ms now);

/* Sets the members from before the start, so that hf_health_configure() sees an edit that was made
 * meanwhile. They must stay valid until that has returned. */
void hf_health_restore_members(struct hf_health *health, const struct hf_all_members *members);

/* Sets the ids of the nodes that check, this one (`self`) among them, as syncd reports them. */
void hf_health_set_nodes(struct hf_health *health, uint64_t self, const uint64_t *nodes,
			 uint32_t count, struct hf_ms now);
/* Takes a change in the presence of the node with this address (fast_fail.h). */
void hf_health_follow_node(struct hf_health *health, const struct hf_address *host,
			   enum hf_presence presence, struct hf_ms now);
/* Sets whether gossip suspects all other nodes, or has lost them (self_isolation.h). */
void hf_health_suspect_all_nodes(struct hf_health *health, bool are_suspect, struct hf_ms now);
/* Sets whether a target is this machine. Its answers do not show that the network works. */
void hf_health_set_own(struct hf_health *health, uint32_t target, bool is_own, struct hf_ms now);
/* Notes that clients' packets have just arrived. On a node that is a backend they show that, and
 * there may be no other backend left that could. */
void hf_health_hear_clients(struct hf_health *health, bool is_backend, struct hf_ms now);
/* Whether this node needs to know if it hears its neighbours. The caller then asks them several
 * times a second, and reports each answer. */
bool hf_health_needs_neighbours(const struct hf_health *health);
void hf_health_hear_neighbour(struct hf_health *health, struct hf_ms now);
/* Sets whether syncd is connected. */
void hf_health_set_connected(struct hf_health *health, bool connected, struct hf_ms now);

/* Sets the cluster's clock, a stamp, by which notices expire and slow starts begin. 0 is ignored.
 */
void hf_health_set_clock(struct hf_health *health, struct hf_stamp clock, struct hf_ms now);

/* Takes notices from other nodes. */
void hf_health_take(struct hf_health *health, const struct hf_notice *notices, uint32_t count,
		    struct hf_ms now);

/* Takes a notice that this node had stored before its start. */
void hf_health_restore(struct hf_health *health, const struct hf_notice *stored,
		       const struct hf_config *config, struct hf_ms now);

/* Takes the result of a probe. `cause` tells why it failed, and may be NULL if it is good. */
void hf_health_ended(struct hf_health *health, uint32_t target, bool good, const char *cause,
		     struct hf_ms now);

/* Takes the weight in the answer to a good probe, before hf_health_ended(). It is ignored unless
 * the check asks for it. */
void hf_health_take_weight(struct hf_health *health, uint32_t target,
			   struct hf_reported_weight weight, struct hf_ms now);

/* Notes that a probe was lost through this node's own fault. This says nothing about the backend,
 * and another probe follows. */
void hf_health_lost(struct hf_health *health, uint32_t target, struct hf_ms now);

/* Whether this node, which checks it, finds the backend up. */
bool hf_health_finds_up(const struct hf_health_target *target);
/* Whether this node has lost all other nodes, and no backend has answered since
 * (self_isolation.h). */
bool hf_health_is_isolated(const struct hf_health *health);
/* Whether this node's check fails although the backend is up, so that this node may not reach it.
 * This reads the verdict itself, because a plan follows it only a moment later. */
bool hf_health_fails_only_here(const struct hf_health *health,
			       const struct hf_health_target *target, struct hf_ms now);
/* Whether this node's result has differed from the verdict for so long that other checkers would
 * have found the same. */
bool hf_health_dissents(const struct hf_health_target *target, const struct hf_verdict *verdict,
			struct hf_stamp stamp);

/* Dates an operator's override or an automatic drain, and posts it to all nodes. Returns 0, -EINVAL
 * if it is not well formed, or -ENOSPC if the board has no room for it. */
int hf_health_override(struct hf_health *health, const struct hf_override *override,
		       struct hf_ms now);
/* Returns what counts for a pool's member: an operator's drain or disable, or else a hold, or else
 * any other override. Its action is HF_OVERRIDE_NONE if there is none. */
struct hf_override hf_health_find_override(const struct hf_health *health, const char *pool,
					   const struct hf_pool_member *member);
/* Returns a hold that drains the node of this name, or NULL. It is valid until the board changes.
 */
const struct hf_override *hf_health_node_hold(const struct hf_health *health, const char *node);
/* The last override in force that gave way to one whose author did not know it. */
struct hf_override_loss {
	uint64_t count; /* since the start */
	struct hf_override lost, winner;
};
const struct hf_override_loss *hf_health_last_loss(const struct hf_health *health);
/* Tells all nodes to prefer this backend as the pool's active one (active.h). */
void hf_health_prefer(struct hf_health *health, const char *pool,
		      const struct hf_pool_member *member, struct hf_ms now);
/* Without `preempt`, lets the pool's active backend stay active (active.h). `has_clients`: this
 * node has forwarded packets since its start. */
void hf_health_keep_active(struct hf_health *health, const struct hf_config_pool *pool,
			   const struct hf_usable *usable, uint32_t count, bool has_clients,
			   struct hf_ms now);
/* Without `preempt`, names the pool's active backend on the board if that names none of its
 * members. To be called only while all nodes have the same members, since another may know the one
 * named. */
void hf_health_record_active(struct hf_health *health, const struct hf_config_pool *pool,
			     const struct hf_usable *usable, uint32_t count, struct hf_ms now);
/* When an override was last set or ended, on this node or by another's notice; 0: never. */
struct hf_ms hf_health_last_override(const struct hf_health *health);

/* Does what is due: begins probes, ends those that were not answered, repeats notices. */
void hf_health_turn(struct hf_health *health, struct hf_ms now);
struct hf_ms hf_health_deadline(const struct hf_health *health);

/* Puts another part's notice on the board. If it has no version, it becomes the newest of its key,
 * with this node as its author. */
void hf_health_post(struct hf_health *health, struct hf_notice notice, struct hf_ms now);
uint64_t hf_health_self(const struct hf_health *health);

/* For the plan, displays and tests. Targets are numbered from 0. */
const struct hf_board *hf_health_board(const struct hf_health *health);
struct hf_stamp hf_health_stamp(const struct hf_health *health, struct hf_ms now);
uint32_t hf_health_target_count(const struct hf_health *health);
const struct hf_health_target *hf_health_target(const struct hf_health *health, uint32_t target);
const struct hf_health_counters *hf_health_counters(const struct hf_health *health);
/* Returns the target of that key (hf_health_key()), or NULL if it is not checked. */
const struct hf_health_target *hf_health_find(const struct hf_health *health, uint64_t key);

/* Weighs the i-th pool's members as they are now (usable.h), with the removed ones.
 * When weights will change by time alone, output->changed() is called. */
enum hf_pool_state hf_health_weigh(struct hf_health *health, const struct hf_all_members *members,
				   uint32_t i, struct hf_usable *usable, struct hf_ms now);

#endif
