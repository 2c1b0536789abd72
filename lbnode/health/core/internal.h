/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * What the files behind health.h share:
 *
 *   health.c    the clock, the notice board, and the weights that follow from it
 *   override_lifecycle.c how overrides are made, merged and ended
 *   override_renames.c   how they follow their servers through an edit
 *   restore.c    what becomes of the notices from before a start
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
#include "lbnode/health/core/member_kv.h"
#include "lib/config/edit.h"

#define STAMP_MS		 (1000 / HF_STAMPS_PER_SECOND)
#define DEPARTURES_MAX		 1024
#define REFERENCE_CANDIDATES_MAX 16

/* Of the notices about removed members, and of requests for checkers. */
#define MEMBER_ENTRY_TTL   (30 * HF_STAMPS_PER_SECOND)
#define MEMBER_ENTRIES_MAX 1024

/* When a member left its pool. */
struct departure {
	uint64_t key;
	struct hf_stamp at;
};

struct hf_health {
	struct hf_health_callbacks callbacks;
	void *context;
	struct hf_kv_store *store;
	struct hf_kv_store *restored_verdicts; /* the verdicts that were stored */
	struct hf_holds holds;
	uint32_t ended_holds;	 /* on the board, at the last review */
	uint64_t latest_version; /* of all overrides and holds */
	uint64_t self;
	uint64_t nodes[HF_HEALTH_NODES_MAX];
	uint32_t node_count;
	struct hf_self_isolation isolation;
	struct hf_ms withheld_deadline;	  /* when a failure may count that has no witness yet */
	bool has_failover_delay;	  /* for a silent target */
	bool awaits_clients;		  /* a target may (split_brain.c) */
	struct hf_ms last_client_traffic; /* last */
	bool has_requests;		  /* for checkers, on the board at the last tick */
	bool is_syncd_connected;
	struct hf_ms alone_at; /* when it counts as alone if syncd stays away; HF_NEVER: not due */
	const struct hf_all_members *members; /* NULL: none were set yet */
	struct hf_health_target *targets;     /* sorted by key */
	uint32_t target_count;
	struct hf_pool_health *pools;
	bool is_configured;   /* hf_health_configure() has made its targets */
	uint32_t next_target; /* where the next turn begins */
	struct departure departures[DEPARTURES_MAX]; /* the last ones, in a ring */
	uint32_t next_departure;
	struct hf_stamp stamp_base; /* the cluster's clock at stamp_at */
	struct hf_ms stamp_at;
	bool has_cluster_clock;			  /* until then it has its own wall clock */
	struct hf_ms started_at, clock_jumped_at; /* this node, and that clock */
	struct hf_stamp overrides_reviewed_at;	  /* when overrides were last looked through */
	struct hf_stamp next_weight_change; /* when time alone changes weights; UINT32_MAX: never */
	struct hf_ms reloaded_at;	    /* when the configuration last changed; 0: never */
	struct hf_ms deadline, last_housekeeping, last_override_time;
	struct hf_override_conflict conflict;
	uint64_t rand_state;
	struct hf_health_counters counters;
};

/* health.c */
uint32_t hf_health_random(struct hf_health *h);
uint64_t hf_health_version_now(const struct hf_health *h, struct hf_ms now);
enum hf_kv_put_result hf_health_put_and_send(struct hf_health *h, const struct hf_kv_entry *entry);
/* Posts a notice about a member, which expires after `life` stamps. */
void hf_health_publish_member_entry(struct hf_health *h, struct hf_member_key key, const void *body,
				    uint16_t length, uint32_t ttl, struct hf_ms now);
/* Whether half of MEMBER_ENTRY_TTL is left. `notice` may be NULL. */
bool hf_health_is_entry_fresh(const struct hf_kv_entry *entry, struct hf_stamp stamp);

/* checkers.c */
uint32_t hf_checkers_select(const struct hf_health *h, uint64_t key,
			    uint64_t checkers[HF_CHECKERS_MAX]);
bool hf_checkers_are_requested(const struct hf_health *h, uint64_t key);
void hf_checkers_handle_entry(struct hf_health *h, const struct hf_kv_entry *entry,
			      struct hf_ms now);
/* To be called every second. */
void hf_checkers_tick(struct hf_health *h, struct hf_ms now);

/* override_lifecycle.c */
/* Posts these parts in place of `former`, which may be NULL. Returns 0 or a negative errno. */
int hf_overrides_publish(struct hf_health *h, const struct hf_override_parts *parts,
			 const struct hf_kv_entry *old, uint64_t author, struct hf_ms now);
/* Tells the first targets of the overrides that have ended lately. */
void hf_overrides_replay_ended(struct hf_health *h, struct hf_ms now);
/* Takes the notice of an override. Returns whether it is new. */
bool hf_overrides_merge(struct hf_health *h, const struct hf_kv_entry *entry, struct hf_ms now);
void hf_overrides_tick(struct hf_health *h, struct hf_ms now);
void hf_overrides_on_clock_jump(struct hf_health *h, struct hf_stamp from, struct hf_ms now);

/* split_brain.c */
void hf_split_brain_on_failure(struct hf_health *h, struct hf_health_target *t, struct hf_ms now);
void hf_split_brain_on_client_traffic(struct hf_health *h, struct hf_ms now);

/* pending.c */
/* To be called for a target that has joined its pool. */
void hf_pending_on_join(struct hf_health *h, struct hf_health_target *t, bool is_checker,
			struct hf_ms now);
/* To be called when this override of a backend was set or ended, at `changed`. */
void hf_pending_handle_override(struct hf_health *h, const struct hf_override *o,
				struct hf_stamp changed, struct hf_ms now);
/* To be called for each target when the members have been set. */
void hf_pending_on_members_set(struct hf_health *h, struct hf_health_target *t, struct hf_ms now);
/* Ends the wait if the target's verdict has become recent enough. */
void hf_pending_update(struct hf_health *h, struct hf_health_target *t, struct hf_ms now);
/* Returns whether the probe that has just passed ends the wait. */
bool hf_pending_handle_pass(struct hf_health *h, struct hf_health_target *t, struct hf_ms now);

/* pool_silence.c */
/* Whether the target is silent, and all other servers of its pool may be, too. */
bool hf_pool_silence_is_suspected(const struct hf_health_target *t);
/* To be called when a probe of the target begins. Has other servers probed if it is silent. */
void hf_pool_silence_probe_references(struct hf_health *h, const struct hf_health_target *t,
				      struct hf_ms now);
/* To be called after hf_failover_delay_on_failure(). */
void hf_pool_silence_handle_failure(struct hf_health *h, struct hf_health_target *t,
				    struct hf_ms now);
/* To be called for any answer, whether it passes the check or not. */
void hf_pool_silence_handle_answer(struct hf_health *h, const struct hf_health_target *answering,
				   bool was_silent, struct hf_ms now);

/* removed_members.c */
bool hf_removed_can_be_fallback(const struct hf_health_target *t, struct hf_ms now);
/* To be called when the pool has been weighed. */
void hf_removed_on_weights_computed(struct hf_health *h, const struct hf_pool_members *pool,
				    const struct hf_usable *usable, struct hf_ms now);

/* override_renames.c */
/* Returns 0, -ENOMEM, or -ENOSPC if the board has no room. */
int hf_override_renames_apply(struct hf_health *h, const struct hf_config_edit *edit,
			      struct hf_ms now);

/* slow_start.c */
/* Returns when the member's slow start began, or 0. */
struct hf_stamp hf_slow_start_read(const struct hf_health *h, const struct hf_config_pool *pool,
				   uint64_t member);
/* To be called for each pool when the members have been set. */
void hf_slow_start_on_members_set(struct hf_health *h, const struct hf_pool_members *pool,
				  struct hf_ms now);
void hf_slow_start_update(struct hf_health *h, struct hf_health_target *t, struct hf_ms now);

/* restore.c */
/* Whether the target was down before the start, and the board has no verdict. Then it sets *guess.
 */
bool hf_restore_was_down(const struct hf_health *h, const struct hf_health_target *t,
			 struct hf_verdict *restored);
void hf_restore_expire_verdicts(struct hf_health *h, struct hf_ms now);

/* targets.c */
void hf_targets_cancel_probe(struct hf_health *h, struct hf_health_target *t);
struct hf_stamp hf_targets_departure_time(const struct hf_health *h, uint64_t key);
struct hf_health_target *hf_targets_find(const struct hf_health *h, uint64_t key);
bool hf_targets_is_checked(const struct hf_pool_members *pool, uint32_t i);

/* verification.c */
/* To be called for each new target, after it has inherited from `former`, which may be NULL. */
void hf_verification_init(struct hf_health *h, struct hf_health_target *t,
			  struct hf_health_target *old, struct hf_ms now);
/* Returns when the next extra probe is due, or HF_NEVER. */
struct hf_ms hf_verification_next_probe(const struct hf_health_target *t);
void hf_verification_postpone(struct hf_health *h, struct hf_health_target *t, struct hf_ms now);
/* To be called for each probe's result. */
void hf_verification_handle_result(struct hf_health *h, struct hf_health_target *t, bool passed,
				   const char *cause, struct hf_ms now);

/* Why a node that has found a backend down does not report that to the other nodes yet. */
enum hf_withhold_reason {
	HF_NOT_WITHHELD,
	HF_WITHHELD_FOR_RECHECK,	/* this node was cut off, so the backend must fail again */
	HF_WITHHELD_FOR_FAILOVER_DELAY, /* failover_delay has not passed (failover_delay.h) */
	/* The active server may serve beyond a partition (split_brain.c). */
	HF_WITHHELD_FOR_CLIENTS,
	HF_WITHHELD_FOR_CONNECTIVITY, /* this node may be cut off (self_isolation.h) */
	HF_WITHHELD_FOR_GOSSIP,	      /* syncd may be about to report that this node is cut off */
};

/* Whether the backend is down in this node's own plan meanwhile. */
static inline bool hf_withheld_is_down_locally(enum hf_withhold_reason withheld)
{
	return withheld != HF_NOT_WITHHELD && withheld != HF_WITHHELD_FOR_GOSSIP;
}

/* voting.c */
enum hf_withhold_reason hf_voting_withhold_reason(const struct hf_health *h,
						  const struct hf_health_target *t,
						  struct hf_ms now);
void hf_voting_require_recheck(struct hf_health *h, struct hf_health_target *t, uint32_t wait_ms,
			       struct hf_ms now);
void hf_voting_update(struct hf_health *h, struct hf_health_target *t, struct hf_ms now);
void hf_voting_update_all(struct hf_health *h, struct hf_ms now);
void hf_voting_on_clock_jump(struct hf_health *h, struct hf_stamp from, struct hf_ms now);
void hf_voting_set_alone(struct hf_health *h, struct hf_ms now);
void hf_voting_confirm_connectivity(struct hf_health *h, struct hf_ms now);

/* schedule.c */
void hf_schedule_wake_at(struct hf_health *h, struct hf_ms at);
void hf_schedule_wake_for_weights(struct hf_health *h, struct hf_stamp stamp, struct hf_ms now);

#endif
