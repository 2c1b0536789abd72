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
 *   schedule.c            when probes start and time out, and how their results count
 *   targets.c             which backends have checks, and what they retain when members change
 *   active.c              which backend of an active/standby pool is preferred
 *   outage_guard.c        which drains and disables are refused
 *   override_renames.c    how overrides move with servers that are renamed
 *   override_pruning.c    which overrides are forgotten
 *   override_lifecycle.c  how overrides (drains, disables, weights) are created, merged and ended
 *   undrain.c             detects that a backend's drain has ended
 *   connectivity.c        which failures are discarded because this node was cut off
 *   pool_silence.c        why no failover happens while a whole pool gives no answer
 *   voting.c              when this node checks a backend, and publishes a vote or a verdict
 *   probe_plan.c          the results of probes that need not be sent
 *   pending.c             when a backend that is new, or back from a drain, gets clients
 *   slow_start.c          when a discovered backend's slow start begins
 *   verification.c        whether a new or changed check passes on this node
 *   restore.c             the verdicts from before a restart
 *   removed_members.c     which removed backends are still needed
 *   stand_ins.c           which removed backends may stand in for new ones
 *   fast_fail.c           how the loss of a node speeds up the check of its machine
 *   failover_delay.c      when failures justify a failover
 *   cut_off.c             whether this node is at fault, or the backend
 *   checkers.c            which nodes check a backend
 *   contact.c             which nodes have reached a pool
 *   internal.c            what all of them use
 */
#ifndef HF_LBNODE_HEALTH_INTERNAL_H
#define HF_LBNODE_HEALTH_INTERNAL_H

#include "lbnode/health/core/health.h"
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

/* How much a node raises an override's version when it corrects its dates, or marks it as expired.
 * An operator's next decision raises it by HF_KV_VERSION_STEP, which is more, and so always
 * wins. */
#define HF_VERSION_BUMP_REDATED 1
#define HF_VERSION_BUMP_EXPIRED (HF_KV_VERSION_STEP / 2)

/* What the last review of all overrides has found (override_lifecycle.c). */
struct hf_override_review {
	uint64_t digest;     /* of their entries */
	struct hf_stamp due; /* when the first one expires */
	bool was_clock_trusted;
};

/* The evidence about this node's own network (cut_off.c). */
struct hf_own_network {
	uint32_t nodes_before_loss; /* 0: this node is not cut off */
	struct hf_ms last_backend_reply, last_client_traffic;
	struct hf_ms last_received; /* from any host other than a node */
	bool is_isolated;
	struct hf_ms connected_since; /* when this node last stopped being isolated */
	bool has_neighbour;	      /* a neighbour has answered since then */
	/* Neighbours have already failed to answer once while this node was alone, so there may be
	 * none that answers probes. */
	bool may_lack_neighbour;
	bool suspects_all_nodes; /* no other node answers, although not all are declared dead yet */
};

struct hf_health {
	struct hf_health_callbacks callbacks;
	void *context;
	struct hf_shared_state *shared;
	const struct hf_kv_store *store; /* the store of `shared` */
	/* Verdicts loaded from disk; they are not shared with other nodes. */
	struct hf_kv_store *restored_verdicts;
	struct hf_override_index overrides;
	struct hf_override_review review;
	struct hf_ms next_pruning;
	uint64_t latest_version; /* highest version of all overrides */
	/* The IDs of all nodes that run checks. */
	uint64_t nodes[HF_HEALTH_NODES_MAX];
	uint32_t node_count;
	struct hf_own_network network;
	/* When to evaluate votes again that are withheld until this node's connectivity is
	 * confirmed; HF_NEVER: none is due. */
	struct hf_ms withheld_review_at;
	/* Some target gives no answer, and its `failover_delay` has not passed. */
	bool is_failover_delay_running;
	bool any_target_awaits_clients; /* false: none does */
	bool has_checker_requests;	/* the store had requests for checkers at the last tick */
	bool is_syncd_connected;
	/* When this node will count as alone, unless syncd, the cluster daemon, reconnects;
	 * HF_NEVER: no such timeout is running. */
	struct hf_ms alone_at;
	const struct hf_all_members *members; /* NULL: no members have been set yet */
	struct hf_health_target *targets;     /* sorted by key */
	uint32_t target_count;
	struct hf_pool_health *pools;
	struct hf_contacts contacts;
	bool is_configured;	/* hf_health_configure() has created the targets */
	bool has_verifications; /* false: no extra probe runs or is due */
	uint32_t next_target;	/* index of the target at which the next tick starts */
	uint32_t ticks;
	struct departure departures[DEPARTURES_MAX]; /* ring of the most recent departures */
	uint32_t next_departure;
	struct hf_ms started_at; /* when this node started */
	/* When overrides were last checked for expiry and wrong dates. */
	struct hf_stamp overrides_reviewed_at;
	/* When a slow start next changes a weight; UINT32_MAX: never. */
	struct hf_stamp next_weight_change;
	struct hf_ms reloaded_at; /* when the configuration last changed; 0: never */
	/* `deadline` is when hf_health_tick() must run next. */
	struct hf_ms deadline, last_housekeeping;
	uint64_t rand_state;
	struct hf_health_summary summary;
};

/* internal.c */
uint32_t hf_health_random(struct hf_health *h);
/* Compares two targets by their keys, for qsort() and bsearch(). */
int hf_health_compare_targets(const void *a, const void *b);
struct hf_health_target *hf_health_lookup_target(const struct hf_health *h, uint64_t key);
/* Returns when the member with this key last left its pool; 0: not recently. */
struct hf_stamp hf_health_departure_time(const struct hf_health *h, uint64_t key);
void hf_health_cancel_probe(struct hf_health *h, struct hf_health_target *t);
void hf_health_wake_for_weights(struct hf_health *h, struct hf_stamp stamp, struct hf_ms now);
void hf_health_wake_at(struct hf_health *h, struct hf_ms at);
/* Publishes a KV entry about a member, which expires after `ttl` stamps. */
void hf_health_publish_member_entry(struct hf_health *h, struct hf_member_kv_key key,
				    const void *body, uint16_t length, uint32_t ttl,
				    struct hf_ms now);
void hf_health_publish_verdict(struct hf_health *h, uint64_t key, const struct hf_verdict *verdict,
			       struct hf_stamp stamp);
/* Whether more than half of MEMBER_ENTRY_TTL is left, so that the entry needs no refresh. `entry`
 * may be NULL. */
bool hf_health_is_entry_fresh(const struct hf_kv_entry *entry, struct hf_stamp stamp);

/* active.c */
/* Keeps the same backend preferred after an edit has changed the pool from `old` to `next`. */
void hf_active_apply_edit(struct hf_health *h, const struct hf_pool_members *old,
			  const struct hf_pool_members *next, struct hf_ms now);

/* contact.c */
bool hf_contact_is_lacking(const struct hf_health *h, uint64_t node,
			   const struct hf_pool_health *pool);

/* checkers.c */
uint32_t hf_checkers_find(const struct hf_health *h, const struct hf_health_target *t,
			  uint64_t checkers[HF_CHECKERS_MAX]);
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
struct hf_stamp hf_overrides_last_change(const struct hf_override *o, struct hf_stamp stamp);
/* Call it once after a start. Makes backends whose drain ended shortly before the start wait for a
 * new check, since this node has missed that event. */
void hf_overrides_replay_ended(struct hf_health *h, struct hf_ms now);
/* Merges a received override into the store. Returns whether it is new. */
bool hf_overrides_merge(struct hf_health *h, const struct hf_kv_entry *entry, struct hf_ms now);
/* Ends overrides that have expired, and corrects those with wrong dates. */
void hf_overrides_tick(struct hf_health *h, struct hf_ms now);
void hf_overrides_on_clock_jump(struct hf_health *h, struct hf_stamp from, struct hf_ms now);

/* override_pruning.c */
/* Call it after hf_overrides_tick(). */
void hf_overrides_prune(struct hf_health *h, struct hf_ms now);

/* probe_plan.c */

enum hf_probe_plan { HF_PROBE_IS_SENT, HF_PROBE_WAITS, HF_PROBE_PASSES, HF_PROBE_FAILS };

void hf_server_observe(struct hf_health *h, struct hf_health_target *t, struct hf_ms now);
/* Whether the target has no check, and nothing speaks against it. It then needs no probes. */
bool hf_server_is_at_rest(const struct hf_health *h, const struct hf_health_target *t,
			  struct hf_ms now);
/* Decides about a probe that is due. Sets *cause for HF_PROBE_FAILS. */
enum hf_probe_plan hf_server_plan_probe(const struct hf_health *h, const struct hf_health_target *t,
					struct hf_cause *cause, struct hf_ms now);

/* cut_off.c */

/* Why a node that finds a backend down does not tell the others yet. From HF_DOUBT_CUT_OFF on, it
 * already stops using the backend itself. */
enum hf_doubt {
	HF_DOUBT_NONE,
	HF_DOUBT_GOSSIP, /* syncd may be about to report that this node is cut off */
	HF_DOUBT_CUT_OFF,
	/* The backend must fail again, or for `failover_delay`, or clients must arrive here. */
	HF_DOUBT_UNCONFIRMED,
};

enum hf_doubt hf_cut_off_doubt(const struct hf_health *h, const struct hf_health_target *t,
			       struct hf_ms now);
/* Whether no other node answers. */
bool hf_cut_off_is_alone(const struct hf_health *h);
void hf_cut_off_on_silence(struct hf_health *h, const struct hf_health_target *t, struct hf_ms now);
bool hf_cut_off_may_be_isolated(const struct hf_health *h, const struct hf_health_target *t);
bool hf_cut_off_may_be_split(const struct hf_health *h, const struct hf_health_target *t);

/* failover_delay.c. Each of these is about the probe that has just failed. */
void hf_failover_delay_on_failure(struct hf_health *h, struct hf_health_target *t,
				  struct hf_ms now);
bool hf_failover_delay_is_silent_for(const struct hf_health *h, const struct hf_health_target *t,
				     uint32_t ms, struct hf_ms now);
bool hf_failover_delay_must_stay_up(const struct hf_health *h, const struct hf_health_target *t,
				    struct hf_ms now);
void hf_failover_delay_schedule_probe(const struct hf_health *h, struct hf_health_target *t,
				      struct hf_ms now);

/* fast_fail.c */
void hf_fast_fail_on_node_presence(struct hf_health_target *t, enum hf_presence presence,
				   struct hf_ms now);
uint32_t hf_fast_fail_probe_timeout(const struct hf_health_target *t, struct hf_ms now);
struct hf_rise_fall_rules hf_fast_fail_rules(const struct hf_health_target *t, struct hf_ms now);
bool hf_fast_fail_discard_short_probe(struct hf_health_target *t, struct hf_ms now);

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

/* voting.c */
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
void hf_connectivity_update_split(struct hf_health *h, struct hf_health_target *t,
				  bool may_be_split, struct hf_ms now);

#endif
