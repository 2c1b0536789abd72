/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * State and functions shared by the files that implement health.h. A **target** is a pool member
 * (backend) with a health check, and a **probe** is a single check of it. A few nodes, its
 * **checkers**, publish their votes in the key-value (KV) store that all nodes replicate. The
 * majority sets the **verdict**, up or down.
 *
 * Each file calls only files that are listed after it:
 *
 *   init.c                creates the state, and handles entries and the clock of the cluster
 *   pool_status.c         collects the inputs of a pool's weights
 *   preferred.c           publishes the preferred backend of an active/standby pool
 *   schedule.c            when probes start and time out, and how their results count
 *   targets.c             which backends have checks, and what they retain when members change
 *   outage_guard.c        which drains and disables are refused
 *   override_renames.c    how overrides move with servers that are renamed
 *   override_lifecycle.c  how overrides (drains, disables, weights) are created, merged and ended
 *   undrain.c             detects that a backend's drain has ended
 *   connectivity.c        which failures are discarded because this node was cut off
 *   split_brain.c         when a standby machine may declare the active one down
 *   pool_silence.c        why no failover happens while a whole pool gives no answer
 *   voting.c              when this node checks a backend, and publishes a vote or a verdict
 *   pending.c             when a backend that is new, or back from a drain, gets clients
 *   slow_start.c          when a discovered backend's slow start begins
 *   verification.c        whether a new or changed check passes on this node
 *   restore.c             the verdicts from before a restart
 *   removed_members.c     which removed backends are still needed
 *   stand_ins.c           which removed backends may stand in for new ones
 *   checkers.c            which nodes check a backend
 *   contact.c             which nodes have reached a pool
 *   internal.c            what all of them use
 */
#ifndef HF_LBNODE_HEALTH_INTERNAL_H
#define HF_LBNODE_HEALTH_INTERNAL_H

#include "lbnode/health/core/health.h"
#include "lbnode/health/core/member_kv.h"
#include "lbnode/health/core/override_index.h"
#include "lib/config/edit.h"

#define DEPARTURES_MAX 1024
/* How many targets this node probes to test its own connectivity, after it has lost other nodes. */
#define CONNECTIVITY_TARGETS_MAX 16

/* For KV entries that announce removed members or request checkers: their TTL in tenths of a
 * second, and the maximum number of each kind. */
#define MEMBER_ENTRY_TTL   (30 * HF_STAMPS_PER_SECOND)
#define MEMBER_ENTRIES_MAX 1024

/* In tenths of a second: how much earlier than this node another node may have loaded the same list
 * of backends. */
#define LIST_LOAD_SKEW (5 * HF_STAMPS_PER_SECOND)
/* For how long a first probe that can't start is retried quickly. The tunnel to the backend may not
 * be set up yet. */
#define FAST_RETRY_MS 3000

/* Records when a member left its pool. */
struct departure {
	uint64_t key;
	struct hf_stamp at;
};

/* The body of a node's HF_KV_CONTACTS entry: bitmaps by the hash of a member or pool. In a pool
 * with thousands of backends, a node therefore has to reach only a sample. */
struct hf_contacts {
	uint8_t answered[224], returning[224];
	uint8_t lacking[64];
};

struct hf_health {
	struct hf_health_callbacks callbacks;
	void *context;
	struct hf_shared_state *shared;
	const struct hf_kv_store *store; /* the store of `shared` */
	/* Verdicts loaded from disk; they are not shared with other nodes. */
	struct hf_kv_store *restored_verdicts;
	struct hf_override_index overrides;
	uint32_t ended_drains;	 /* tombstones of drains in the store, at the last count */
	uint64_t latest_version; /* highest version of all overrides */
	/* The IDs of all nodes that run checks. */
	uint64_t nodes[HF_HEALTH_NODES_MAX];
	uint32_t node_count;
	struct hf_self_isolation isolation;
	/* When to evaluate votes again that are withheld until this node's connectivity is
	 * confirmed; HF_NEVER: none is due. */
	struct hf_ms withheld_review_at;
	/* Some target gives no answer, and its `failover_delay` has not passed. */
	bool is_failover_delay_running;
	/* Some target may have any_target_awaits_clients set (split_brain.c). */
	bool any_target_awaits_clients;
	struct hf_ms last_client_traffic; /* when clients' packets last arrived */
	bool has_checker_requests;	  /* the store had requests for checkers at the last tick */
	bool is_syncd_connected;
	/* When this node will count as alone, unless syncd, the cluster daemon, reconnects;
	 * HF_NEVER: no such timeout is running. */
	struct hf_ms alone_at;
	const struct hf_all_members *members; /* NULL: no members have been set yet */
	struct hf_health_target *targets;     /* sorted by key */
	uint32_t target_count;
	struct hf_pool_health *pools;
	struct hf_contacts contacts;
	bool lacks_contact;   /* with some pool */
	bool is_configured;   /* hf_health_configure() has created the targets */
	uint32_t next_target; /* index of the target at which the next tick starts */
	struct departure departures[DEPARTURES_MAX]; /* ring of the most recent departures */
	uint32_t next_departure;
	struct hf_ms started_at; /* when this node started */
	/* When overrides were last checked for expiry and wrong dates. */
	struct hf_stamp overrides_reviewed_at;
	/* When a slow start next changes a weight; UINT32_MAX: never. */
	struct hf_stamp next_weight_change;
	struct hf_ms reloaded_at; /* when the configuration last changed; 0: never */
	/* `deadline` is when hf_health_tick() must run next. */
	struct hf_ms deadline, last_housekeeping, last_override_time;
	struct hf_override_conflict conflict;
	uint64_t rand_state;
	struct hf_health_counters counters;
};

/* internal.c */
uint32_t hf_health_random(struct hf_health *h);
/* Compares two targets by their keys, for qsort() and bsearch(). */
int hf_health_compare_targets(const void *a, const void *b);
struct hf_health_target *hf_health_lookup_target(const struct hf_health *h, uint64_t key);
/* Whether the pool's i-th member has a health check. */
bool hf_health_is_member_checked(const struct hf_pool_members *pool, uint32_t i);
/* Returns when the member with this key last left its pool; 0: not recently. */
struct hf_stamp hf_health_departure_time(const struct hf_health *h, uint64_t key);
void hf_health_cancel_probe(struct hf_health *h, struct hf_health_target *t);
void hf_health_wake_for_weights(struct hf_health *h, struct hf_stamp stamp, struct hf_ms now);
void hf_health_wake_at(struct hf_health *h, struct hf_ms at);
void hf_health_review_votes(struct hf_health *h, struct hf_ms now);
/* Publishes a KV entry about a member, which expires after `ttl` stamps. */
void hf_health_publish_member_entry(struct hf_health *h, struct hf_member_kv_key key,
				    const void *body, uint16_t length, uint32_t ttl,
				    struct hf_ms now);
/* Whether more than half of MEMBER_ENTRY_TTL is left, so that the entry needs no refresh. `entry`
 * may be NULL. */
bool hf_health_is_entry_fresh(const struct hf_kv_entry *entry, struct hf_stamp stamp);

/* contact.c */
bool hf_contact_is_lacking(const struct hf_health *h, uint64_t node,
			   const struct hf_pool_health *pool);

/* checkers.c */
uint32_t hf_checkers_select(const struct hf_health *h, uint64_t member_key,
			    const struct hf_pool_health *pool, uint64_t checkers[HF_CHECKERS_MAX]);
bool hf_checkers_are_requested(const struct hf_health *h, uint64_t member_key);
void hf_checkers_handle_entry(struct hf_health *h, const struct hf_kv_entry *entry,
			      struct hf_ms now);
/* Answers and publishes requests for checkers. Call it every second. */
void hf_checkers_tick(struct hf_health *h, struct hf_ms now);

/* override_lifecycle.c */
/* Publishes an override's KV entry, made of these parts, in place of the entry `old`, which may be
 * NULL. Returns 0 or a negative errno. */
int hf_overrides_publish(struct hf_health *h, const struct hf_override_parts *parts,
			 const struct hf_kv_entry *old, uint64_t author, struct hf_ms now);
/* Call it once after a start. Makes backends whose drain ended shortly before the start wait for a
 * new check, since this node has missed that event. */
void hf_overrides_replay_ended(struct hf_health *h, struct hf_ms now);
/* Merges a received override into the store. Returns whether it is new. */
bool hf_overrides_merge(struct hf_health *h, const struct hf_kv_entry *entry, struct hf_ms now);
/* Ends overrides that have expired, and corrects those with wrong dates. */
void hf_overrides_tick(struct hf_health *h, struct hf_ms now);
void hf_overrides_on_clock_jump(struct hf_health *h, struct hf_stamp from, struct hf_ms now);

/* split_brain.c */
void hf_split_brain_on_failure(struct hf_health *h, struct hf_health_target *t, struct hf_ms now);
void hf_split_brain_on_client_traffic(struct hf_health *h, struct hf_ms now);

/* pending.c */
/* Makes a target that was just added to its pool wait for its first passed check. A target that
 * waits like this is pending. */
void hf_pending_on_join(struct hf_health *h, struct hf_health_target *t, bool is_checker,
			struct hf_ms now);
/* Ends the target's pending state if another node has seen it pass, or if its verdict is down. */
void hf_pending_update(struct hf_health *h, struct hf_health_target *t, struct hf_ms now);
/* Handles a passed probe. Returns whether that ends the target's pending state. */
bool hf_pending_handle_pass(struct hf_health *h, struct hf_health_target *t, struct hf_ms now);
/* Returns whether the probe that has just failed was a retry, between two regular probes. */
bool hf_pending_is_failed_retry(const struct hf_health_target *t, const struct hf_cause *cause);
/* After a failed probe, brings the next one forward if the target is back from a drain. */
void hf_pending_schedule_retry(struct hf_health_target *t, const struct hf_cause *cause,
			       struct hf_ms now);

/* pool_silence.c */
/* If the target is silent, schedules probes of other members of its pool, to learn whether they
 * answer. Call it when a probe of the target starts. */
void hf_pool_silence_probe_references(struct hf_health *h, const struct hf_health_target *t,
				      struct hf_ms now);
/* Call it for each failed probe, after hf_failover_delay_on_failure(). */
void hf_pool_silence_handle_failure(struct hf_health *h, struct hf_health_target *t,
				    struct hf_ms now);
/* Call it for any answer from a backend, whether the check passes or not. `was_silent` says whether
 * that backend was silent until now. */
void hf_pool_silence_handle_answer(struct hf_health *h, const struct hf_health_target *answering,
				   bool was_silent, struct hf_ms now);

/* removed_members.c */
bool hf_removed_is_fallback_candidate(const struct hf_health_target *t, struct hf_ms now);
/* Call it when the pool's weights have been computed. */
void hf_removed_on_weights_computed(struct hf_health *h, const struct hf_pool_members *pool,
				    const struct hf_backend_status *statuses, struct hf_ms now);

/* pool_status.c */
/* Whether the verdict that this node acts on is "up". One that may be cut off withholds its own. */
bool hf_health_is_up_here(const struct hf_health *h, uint64_t key, struct hf_ms now);

/* stand_ins.c */
/* Call it with the next members, before they are set. */
void hf_stand_ins_mark(const struct hf_health *h, struct hf_all_members *members);
/* Call it every second for each pool. */
void hf_stand_ins_update(struct hf_health *h, struct hf_pool_members *pool);

/* override_renames.c */
/* Moves overrides to the new names of backends that a configuration edit has renamed. Returns 0,
 * -ENOMEM, or -ENOSPC if the KV store is full. */
int hf_override_renames_apply(struct hf_health *h, const struct hf_config_edit *edit,
			      struct hf_ms now);

/* slow_start.c */
/* Returns when the slow start of the member with this key began, or 0. */
struct hf_stamp hf_slow_start_read(const struct hf_health *h, const struct hf_config_pool *pool,
				   uint64_t member);
/* Call it for each pool when the members have been set. */
void hf_slow_start_on_members_set(struct hf_health *h, const struct hf_pool_members *pool,
				  struct hf_ms now);
void hf_slow_start_update(struct hf_health *h, struct hf_health_target *t, struct hf_ms now);

/* restore.c */
void hf_restore_add_verdict(struct hf_health *h, const struct hf_kv_entry *stored);
/* Whether the target was down before the restart, and the KV store has no verdict yet. If so, sets
 * *restored to the old verdict. */
bool hf_restore_was_down(const struct hf_health *h, const struct hf_health_target *t,
			 struct hf_verdict *restored);
void hf_restore_expire_verdicts(struct hf_health *h, struct hf_ms now);

/* verification.c */
/* Call it for each new target, after it has inherited the state of `old`, the same backend's
 * previous target. `old` may be NULL. */
void hf_verification_init(struct hf_health *h, struct hf_health_target *t,
			  struct hf_health_target *old, struct hf_ms now);
/* Returns when the next extra probe, which verifies a changed check, is due; or HF_NEVER. */
struct hf_ms hf_verification_next_probe(const struct hf_health_target *t);
void hf_verification_postpone(struct hf_health *h, struct hf_health_target *t, struct hf_ms now);
/* Call it with each probe's result. */
void hf_verification_handle_result(struct hf_health *h, struct hf_health_target *t, bool passed,
				   const struct hf_cause *cause, struct hf_ms now);

/* Why a node that has found a backend down does not report that to the other nodes yet. */
enum hf_withhold_reason {
	HF_NOT_WITHHELD,
	HF_WITHHELD_FOR_RECHECK,	/* this node was cut off, so the backend must fail again */
	HF_WITHHELD_FOR_FAILOVER_DELAY, /* `failover_delay` has not passed yet (failover_delay.h) */
	/* The backend may still be active on the other side of a partition (split_brain.c). */
	HF_WITHHELD_FOR_CLIENTS,
	HF_WITHHELD_FOR_CONNECTIVITY, /* this node may be cut off (self_isolation.h) */
	HF_WITHHELD_FOR_GOSSIP,	      /* syncd may be about to report that this node is cut off */
};

/* Whether this node already stops using the backend while it withholds its vote for this reason. */
static inline bool hf_withheld_is_down_locally(enum hf_withhold_reason withheld)
{
	return withheld != HF_NOT_WITHHELD && withheld != HF_WITHHELD_FOR_GOSSIP;
}

/* voting.c */
enum hf_withhold_reason hf_voting_withhold_reason(const struct hf_health *h,
						  const struct hf_health_target *t,
						  struct hf_ms now);
/* Withholds this node's "down" vote until a probe fails `wait_ms` from now, or later. */
void hf_voting_require_recheck(struct hf_health *h, struct hf_health_target *t, uint32_t wait_ms,
			       struct hf_ms now);
/* Starts or restarts checking a target, with a result that equals the verdict. */
void hf_voting_start_checking(struct hf_health *h, struct hf_health_target *t, struct hf_ms now);
void hf_voting_update(struct hf_health *h, struct hf_health_target *t, struct hf_ms now);
void hf_voting_update_all(struct hf_health *h, struct hf_ms now);
void hf_voting_on_clock_jump(struct hf_health *h, struct hf_stamp from, struct hf_ms now);

/* undrain.c */
/* Makes a backend pending if this override has ended its drain. `changed` is when the override was
 * set or ended. */
void hf_undrain_handle_override(struct hf_health *h, const struct hf_override *o,
				struct hf_stamp changed, struct hf_ms now);
/* Makes the target pending if a new list of members has ended its drain. Call it for each target
 * after the members have been set. */
void hf_undrain_on_members_set(struct hf_health *h, struct hf_health_target *t, struct hf_ms now);

/* connectivity.c */
/* Makes this node the only one that runs checks. */
void hf_connectivity_set_alone(struct hf_health *h, struct hf_ms now);
void hf_connectivity_confirm(struct hf_health *h, struct hf_ms now);

#endif
