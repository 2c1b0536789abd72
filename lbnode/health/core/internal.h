/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * What the files behind health.h share:
 *
 *   health.c    the clock, the notice board, and the weights that follow from it
 *   override_lifecycle.c how overrides are made, merged and ended
 *   override_renames.c   how they follow their servers through an edit
 *   stored.c    what becomes of the notices from before a start
 *   targets.c   which backends have checks, and what they keep when the members change
 *   checkers.c  which nodes check a backend
 *   voting.c    when this node checks one, and when it posts an opinion or a verdict
 *   pending.c   when a backend that is new, or back from a drain, gets clients
 *   removed_members.c  which removed backends are still needed
 *   slow_start.c       when a discovered backend's slow start begins
 *   verification.c     whether a new or changed check passes on this node
 *   schedule.c  when probes begin and time out, and what their results count for
 */
#ifndef HF_LBNODE_HEALTH_INTERNAL_H
#define HF_LBNODE_HEALTH_INTERNAL_H

#include "lbnode/health/core/health.h"
#include "lbnode/health/core/holds.h"
#include "lbnode/health/core/member_notice.h"
#include "lib/config/edit.h"

#define STAMP_MS  (1000 / HF_STAMPS_SECOND)
#define LEFT_MAX  1024
#define WITNESSES 16

/* Of the notices about removed members, and of requests for checkers. */
#define MEMBER_NOTICE_LIFE (30 * HF_STAMPS_SECOND)
#define MEMBER_NOTICES_MAX 1024

/* When a member left its pool. */
struct left {
	uint64_t key;
	struct hf_stamp at;
};

struct hf_health {
	struct hf_health_output output;
	void *context;
	struct hf_board *board;
	struct hf_board *guesses; /* the verdicts that were stored */
	struct hf_holds holds;
	uint32_t ended_holds;	 /* on the board, at the last review */
	uint64_t latest_version; /* of all overrides and holds */
	uint64_t self;
	uint64_t nodes[HF_HEALTH_NODES_MAX];
	uint32_t node_count;
	struct hf_self_isolation sight;
	struct hf_ms clearer;	  /* when a failure may count that has no witness yet */
	bool awaits_proof;	  /* for a silent target */
	bool awaits_clients;	  /* a target may (split_brain.c) */
	struct hf_ms had_clients; /* last */
	bool has_requests;	  /* for checkers, on the board at the last tick */
	bool connected;
	struct hf_ms alone_at; /* when it counts as alone if syncd stays away; HF_NEVER: not due */
	const struct hf_all_members *members; /* NULL: none were set yet */
	struct hf_health_target *targets;     /* sorted by key */
	uint32_t count;
	struct hf_pool_health *pools;
	bool is_configured;	    /* hf_health_configure() has made its targets */
	uint32_t next_target;	    /* where the next turn begins */
	struct left left[LEFT_MAX]; /* the last ones, in a ring */
	uint32_t next_left;
	struct hf_stamp stamp_base; /* the cluster's clock at stamp_at */
	struct hf_ms stamp_at;
	bool has_cluster_clock;	      /* until then it has its own wall clock */
	struct hf_ms started, leaped; /* this node, and that clock */
	struct hf_stamp reviewed;     /* when overrides were last looked through */
	struct hf_stamp again;	      /* when time alone changes weights; UINT32_MAX: never */
	struct hf_ms reloaded;	      /* when the configuration last changed; 0: never */
	struct hf_ms deadline, tidied, overridden;
	struct hf_override_loss loss;
	uint64_t chance;
	struct hf_health_counters counters;
};

/* health.c */
uint32_t hf_health_chance(struct hf_health *h);
uint64_t hf_health_version_now(const struct hf_health *h, struct hf_ms now);
enum hf_posted hf_health_emit(struct hf_health *h, const struct hf_notice *notice);
/* Posts a notice about a member, which expires after `life` stamps. */
void hf_health_post_about(struct hf_health *h, struct hf_member_key key, const void *body,
			  uint16_t length, uint32_t life, struct hf_ms now);
/* Whether half of MEMBER_NOTICE_LIFE is left. `notice` may be NULL. */
bool hf_health_notice_lasts(const struct hf_notice *notice, struct hf_stamp stamp);

/* checkers.c */
uint32_t hf_checkers_choose(const struct hf_health *h, uint64_t key,
			    uint64_t checkers[HF_CHECKERS]);
bool hf_checkers_are_requested(const struct hf_health *h, uint64_t key);
void hf_checkers_handle_notice(struct hf_health *h, const struct hf_notice *notice,
			       struct hf_ms now);
/* To be called every second. */
void hf_checkers_tick(struct hf_health *h, struct hf_ms now);

/* override_lifecycle.c */
/* Posts these parts in place of `former`, which may be NULL. Returns 0 or a negative errno. */
int hf_overrides_publish(struct hf_health *h, const struct hf_override_parts *parts,
			 const struct hf_notice *former, uint64_t author, struct hf_ms now);
/* Tells the first targets of the overrides that have ended lately. */
void hf_overrides_replay_ended(struct hf_health *h, struct hf_ms now);
/* Takes the notice of an override. Returns whether it is new. */
bool hf_overrides_merge(struct hf_health *h, const struct hf_notice *notice, struct hf_ms now);
void hf_overrides_tick(struct hf_health *h, struct hf_ms now);
void hf_overrides_on_clock_jump(struct hf_health *h, struct hf_stamp from, struct hf_ms now);

/* split_brain.c */
void hf_island_take_failure(struct hf_health *h, struct hf_health_target *t, struct hf_ms now);
void hf_island_hear_clients(struct hf_health *h, struct hf_ms now);

/* pending.c */
/* To be called for a target that has joined its pool. */
void hf_pending_add(struct hf_health *h, struct hf_health_target *t, bool is_checker,
		    struct hf_ms now);
/* To be called when this override of a backend was set or ended, at `changed`. */
void hf_pending_handle_override(struct hf_health *h, const struct hf_override *o,
				struct hf_stamp changed, struct hf_ms now);
/* To be called for each target when the members have been set. */
void hf_pending_handle_list(struct hf_health *h, struct hf_health_target *t, struct hf_ms now);
/* Ends the wait if the target's verdict has become recent enough. */
void hf_pending_update(struct hf_health *h, struct hf_health_target *t, struct hf_ms now);
/* Returns whether the probe that has just passed ends the wait. */
bool hf_pending_handle_pass(struct hf_health *h, struct hf_health_target *t, struct hf_ms now);

/* pool_silence.c */
/* Whether the target is silent, and all other servers of its pool may be, too. */
bool hf_pool_silence_covers(const struct hf_health_target *t);
/* To be called when a probe of the target begins. Has other servers probed if it is silent. */
void hf_pool_silence_poll(struct hf_health *h, const struct hf_health_target *t, struct hf_ms now);
/* To be called after hf_failover_delay_on_failure(). */
void hf_pool_silence_handle_failure(struct hf_health *h, struct hf_health_target *t,
				    struct hf_ms now);
/* To be called for any answer, whether it passes the check or not. */
void hf_pool_silence_handle_answer(struct hf_health *h, const struct hf_health_target *answering,
				   bool was_silent, struct hf_ms now);

/* removed_members.c */
bool hf_removed_may_fall_back(const struct hf_health_target *t, struct hf_ms now);
/* To be called when the pool has been weighed. */
void hf_removed_handle_plan(struct hf_health *h, const struct hf_pool_members *pool,
			    const struct hf_usable *usable, struct hf_ms now);

/* override_renames.c */
/* Returns 0, -ENOMEM, or -ENOSPC if the board has no room. */
int hf_renames_apply(struct hf_health *h, const struct hf_config_edit *edit, struct hf_ms now);

/* slow_start.c */
/* Returns when the member's slow start began, or 0. */
struct hf_stamp hf_slow_start_read(const struct hf_health *h, const struct hf_config_pool *pool,
				   uint64_t member);
/* To be called for each pool when the members have been set. */
void hf_slow_start_handle_list(struct hf_health *h, const struct hf_pool_members *pool,
			       struct hf_ms now);
void hf_slow_start_update(struct hf_health *h, struct hf_health_target *t, struct hf_ms now);

/* stored.c */
/* Whether the target was down before the start, and the board has no verdict. Then it sets *guess.
 */
bool hf_stored_guess_down(const struct hf_health *h, const struct hf_health_target *t,
			  struct hf_verdict *guess);
void hf_stored_end_guesses(struct hf_health *h, struct hf_ms now);

/* targets.c */
void hf_targets_cancel_probe(struct hf_health *h, struct hf_health_target *t);
struct hf_stamp hf_targets_left_at(const struct hf_health *h, uint64_t key);
struct hf_health_target *hf_targets_find(const struct hf_health *h, uint64_t key);
bool hf_targets_is_checked(const struct hf_pool_members *pool, uint32_t i);

/* verification.c */
/* To be called for each new target, after it has inherited from `former`, which may be NULL. */
void hf_verification_init(struct hf_health *h, struct hf_health_target *t,
			  struct hf_health_target *former, struct hf_ms now);
/* Returns when the next extra probe is due, or HF_NEVER. */
struct hf_ms hf_verification_next_probe(const struct hf_health_target *t);
void hf_verification_postpone(struct hf_health *h, struct hf_health_target *t, struct hf_ms now);
/* To be called for each probe's result. */
void hf_verification_handle_result(struct hf_health *h, struct hf_health_target *t, bool good,
				   const char *cause, struct hf_ms now);

/* Why a node that has found a backend down does not report that to the other nodes yet. */
enum hf_withheld {
	HF_NOT_WITHHELD,
	HF_WITHHELD_FOR_RECHECK, /* this node was cut off, so the backend must fail again */
	HF_WITHHELD_FOR_PROOF,	 /* failover_delay has not passed (failover_delay.h) */
	/* The active server may serve beyond a partition (split_brain.c). */
	HF_WITHHELD_FOR_CLIENTS,
	HF_WITHHELD_FOR_WITNESS, /* this node may be cut off (self_isolation.h) */
	HF_WITHHELD_FOR_GOSSIP,	 /* syncd may be about to report that this node is cut off */
};

/* Whether the backend is down in this node's own plan meanwhile. */
static inline bool hf_withheld_counts_here(enum hf_withheld withheld)
{
	return withheld != HF_NOT_WITHHELD && withheld != HF_WITHHELD_FOR_GOSSIP;
}

/* voting.c */
enum hf_withheld hf_voting_withheld(const struct hf_health *h, const struct hf_health_target *t,
				    struct hf_ms now);
void hf_voting_probe_again(struct hf_health *h, struct hf_health_target *t, uint32_t wait_ms,
			   struct hf_ms now);
void hf_voting_consider(struct hf_health *h, struct hf_health_target *t, struct hf_ms now);
void hf_voting_consider_all(struct hf_health *h, struct hf_ms now);
void hf_voting_follow_leap(struct hf_health *h, struct hf_stamp from, struct hf_ms now);
void hf_voting_be_alone(struct hf_health *h, struct hf_ms now);
void hf_voting_take_witness(struct hf_health *h, struct hf_ms now);

/* schedule.c */
void hf_schedule_wake(struct hf_health *h, struct hf_ms at);
void hf_schedule_wake_again(struct hf_health *h, struct hf_stamp stamp, struct hf_ms now);

#endif
