/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The health of all backends, as this node and its cluster see it. This module decides which
 * backends this node checks, and when. No I/O: times, probe results and KV entries come in; probe
 * requests, KV entries and change notifications go out.
 *
 * A **target** is a pool member that has a health check, and a **probe** is a single check of it.
 * Up to three nodes, its **checkers**, probe a target and publish their **votes** in the cluster's
 * KV store. A majority sets the **verdict**, which all nodes use (verdict.h). A **stamp** is a
 * time on the cluster's clock, in tenths of a second.
 *
 * After each call with a `now` parameter, hf_health_deadline() gives the latest time at which the
 * caller must call hf_health_tick().
 */
#ifndef HF_LBNODE_HEALTH_HEALTH_H
#define HF_LBNODE_HEALTH_HEALTH_H

#include "lbnode/health/core/node_presence.h"
#include "lbnode/health/core/rise_fall.h"
#include "lbnode/health/core/self_isolation.h"
#include "lbnode/health/core/usable.h"
#include "lbnode/health/core/verdict.h"
#include "lib/base/time.h"
#include "lib/cluster/kv_store.h"

#define HF_HEALTH_NODES_MAX 256
/* If syncd is disconnected for this long, this node counts as alone in its cluster. */
#define HF_HEALTH_SYNCD_TIMEOUT_MS 10000
/* In stamps. A greater adjustment of the cluster's clock counts as a jump. */
#define HF_HEALTH_CLOCK_JUMP (10 * HF_STAMPS_PER_SECOND)
/* For this long after a start or a jump, the cluster's clock may still be corrected. */
#define HF_HEALTH_CLOCK_TRUST_MS 600000

struct hf_health;

/* What the failures since a backend's last passed check have shown (failover_delay.h). A backend is
 * silent if its probes get no answer at all. */
struct hf_failover_delay {
	bool is_silent;
	struct hf_ms silent_since;
	/* The failure is certain enough for a failover. */
	bool is_confirmed;
	struct hf_ms last_unanswered_probe; /* when the last unanswered probe started */
	/* The rest of the pool was not silent at the same time (pool_silence.c). */
	bool is_pool_outage_excluded;
};

/* State that the targets of one pool share (pool_silence.c). */
struct hf_pool_health {
	const struct hf_pool_members *members;
	bool has_unchecked;	  /* the pool has members without a health check */
	struct hf_ms last_answer; /* when any member last answered this node */
	bool awaits_answer;	  /* a probe that started after `last_answer` has got no answer */
	struct hf_ms next_reference_probe;
};

/* Why this node gives a backend no new clients yet, although its verdict is up (pending.c). */
struct hf_pending {
	enum hf_backend_reason reason; /* HF_REASON_NONE: the backend is not pending */
	struct hf_stamp since;	       /* only a check from this time on ends the wait */
};

enum hf_verification_state {
	HF_VERIFICATION_NONE, /* no reload has added or changed the check */
	HF_VERIFICATION_PENDING,
	HF_VERIFICATION_FAILED, /* no probe has passed so far */
	HF_VERIFICATION_PASSED,
};

/* This node's results of a check since a reload has added or changed it (verification.c). */
struct hf_verification {
	enum hf_verification_state state;
	uint32_t failures;
	char cause[HF_CAUSE_MAX + 1]; /* cause of the last failure */
	/* When the next extra probe is due, and when retries end. */
	struct hf_ms next_probe, retry_until;
	bool is_extra_probe; /* the target's last probe counts only for this verification */
	bool is_stale_probe; /* the target's last probe was started with the old check */
};

/* A member of a pool whose backends are checked, by this node or others. */
struct hf_health_target {
	uint64_t key;
	const struct hf_config_pool *pool;
	const struct hf_pool_member *member;
	struct hf_pool_health *pool_health;
	struct hf_rise_fall_rules rules;
	bool is_checked_here; /* this node checks the target */
	bool is_local;	      /* the backend is this machine */
	bool has_passed;      /* a probe has passed since this node started checking it */
	bool is_result_stale; /* this node does not vote until its next probe has finished */
	bool has_just_joined; /* the backend has just joined a pool that has other live backends */
	/* An edit has just changed the backend's address, or its pool's name or tunnel. */
	bool has_new_key;
	uint32_t probe_id;	     /* ID of the running probe; 0: none is running */
	struct hf_ms probe_deadline; /* when the running probe times out */
	uint32_t probe_timeout_ms;   /* the timeout of the running probe */
	struct hf_ms probe_duration; /* how long the last probe took, until its answer or timeout */
	struct hf_rise_fall check;
	uint32_t incarnation; /* incarnation of the last verdict that this node has processed */
	/* Since when this node's result has stood, and other checkers have had time to reach the
	 * same one. */
	struct hf_stamp result_since;
	char cause[HF_CAUSE_MAX + 1]; /* cause of the last failure */
	/* The end of fast failing, which starts when the node on the backend's host goes
	 * (fast_fail.h). */
	struct hf_ms fast_fail_until;
	/* The node on the backend's host has died, rather than left in an orderly way. */
	bool has_node_died;
	struct hf_failover_delay failover;
	/* Set if the target was found down while this node may have been cut off. The result counts
	 * only on this node, until a probe fails after this time. 0: no recheck is needed. */
	struct hf_ms recheck_until;
	/* The backend counts as down only on this node, until clients arrive (split_brain.c). */
	bool awaits_clients;
	struct hf_pending pending;
	struct hf_verification verification;
	bool is_out_of_service; /* drained or disabled */
	struct hf_stamp out_of_service_since;
	/* Until this time, a probe that can't start is retried quickly. */
	struct hf_ms fast_retry_until;
	/* Until this time, the backend is probed for comparison with a silent member. */
	struct hf_ms reference_until;
	/* One of the few targets that are probed to test connectivity after nodes were lost. */
	bool is_reference_candidate;
	bool awaits_slow_start; /* the backend's slow start begins once it is up (slow_start.c) */
	bool is_relisted;	/* the backend was removed, and has just returned to the list */
	bool is_unneeded;	/* the backend is removed, and no node needs it */
	/* Copies of these fields of struct hf_usable, from the last plan. */
	bool can_be_fallback, is_fallback;
	struct hf_ms fallback_until;
	/* When the backend last served although its source did not list it; 0: never. */
	struct hf_ms last_unlisted_use;
	/* Since when a listed server has been the primary instead of this one; 0: none is. */
	struct hf_ms replaced_since;
	/* The replacement as primary has lasted long enough to be final. */
	bool is_replaced_primary;
};

/* Whether the target is another machine, and only that machine can run its check (`through:
 * local`). While that machine is not among the nodes, a probe tests only whether its kernel
 * answers. */
static inline bool hf_health_probes_host_only(const struct hf_health_target *t)
{
	return t->pool->check.through == HF_CONFIG_THROUGH_LOCAL && !t->is_local;
}

/* Returns a digest of all settings that decide whether a probe of the target passes. It is never
 * 0. */
uint64_t hf_health_check_digest(const struct hf_health_target *target);

/* The module's outputs. These callbacks must not call back into the module. */
struct hf_health_callbacks {
	/* Starts a probe of the target, whose result goes to hf_health_on_probe_result(). Returns
	 * the probe's ID, or 0 if this node can't start one, which is not the backend's fault. */
	uint32_t (*start_probe)(void *context, uint32_t target);
	/* Cancels the target's running probe. */
	struct hf_probe_progress (*cancel_probe)(void *context, uint32_t target);
	/* Sends a KV entry to all nodes. */
	void (*publish)(void *context, const struct hf_kv_entry *entry);
	/* Called when a verdict, a weight or an operator's decision has changed. */
	void (*on_change)(void *context);
};

struct hf_health_counters {
	uint64_t probes, failures, not_run, verdicts, votes;
};

/* Creates the state. `seed` is any random number, and `stamp` comes from the wall clock. The caller
 * frees the result with hf_health_delete(). Returns NULL if out of memory. */
struct hf_health *hf_health_new(const struct hf_health_callbacks *callbacks, void *context,
				uint64_t seed, struct hf_stamp stamp, struct hf_ms now);
void hf_health_delete(struct hf_health *health);

/*
 * Sets the members to check, which must stay valid until the next call of this function has
 * returned. Members that remain keep their state and their running probes. All targets get new
 * indexes. If the configuration has changed, overrides and preferred backends move with servers
 * that were renamed. Returns 0, -ENOMEM, or -ENOSPC if the KV store has no space for those entries.
 * After an error, the previous members must be set again.
 */
int hf_health_configure(struct hf_health *health, const struct hf_all_members *members,
			struct hf_ms now);

/* Adds to `members` the removed members that are known only from the KV store. Call it before
 * hf_health_configure(). Returns 0 or -ENOMEM. */
int hf_health_add_removed(const struct hf_health *health, struct hf_all_members *members,
			  struct hf_ms now);
/* Whether hf_health_add_removed() would add any member to those that are set. If so, on_change()
 * has been called. */
bool hf_health_has_unknown_removed(const struct hf_health *health,
				   const struct hf_all_members *members, struct hf_ms now);

/* Whether a removed member has flows of this pool on this node. */
typedef bool (*hf_has_flows_fn)(void *context, const struct hf_config_pool *pool,
				const struct hf_pool_member *member);
/* Updates which removed members are still needed, and publishes them. Call it every second, with
 * the members that are set. */
void hf_health_update_removed(struct hf_health *health, struct hf_all_members *members,
			      hf_has_flows_fn has_flows, void *context, struct hf_ms now);
/* Whether a removed member has flows on any node, or is a fallback. */
bool hf_health_needs_removed(const struct hf_health *health, const char *pool,
			     const struct hf_pool_member *member, struct hf_ms now);

/* Sets the members from before the restart, so that hf_health_configure() sees an edit that was
 * made meanwhile. They must stay valid until hf_health_configure() has returned. */
void hf_health_restore_members(struct hf_health *health, const struct hf_all_members *members);

/* Sets the IDs of the nodes that run checks, including this one (`self`), as syncd reports them. */
void hf_health_set_nodes(struct hf_health *health, uint64_t self, const uint64_t *nodes,
			 uint32_t count, struct hf_ms now);
/* Handles a change in the presence of the node with this address (fast_fail.h). */
void hf_health_on_node_presence(struct hf_health *health, const struct hf_address *host,
				enum hf_presence presence, struct hf_ms now);
/* Sets whether gossip suspects all other nodes, or has lost them (self_isolation.h). */
void hf_health_set_all_nodes_suspect(struct hf_health *health, bool are_suspect, struct hf_ms now);
/* Sets whether a target is this machine. Answers from such a target do not show that the network
 * works. */
void hf_health_set_local(struct hf_health *health, uint32_t target, bool is_local,
			 struct hf_ms now);
/* Records that clients' packets have just arrived. On a node that is itself a backend, they confirm
 * that its network works, since no other backend may be left to confirm it. */
void hf_health_on_client_traffic(struct hf_health *health, bool is_backend, struct hf_ms now);
/* Whether this node needs to know if its neighbours on the link still answer. If so, the caller
 * probes them several times a second, and reports each reply with
 * hf_health_on_neighbour_reply(). */
bool hf_health_needs_neighbour_probes(const struct hf_health *health);
void hf_health_on_neighbour_reply(struct hf_health *health, struct hf_ms now);
/* Sets whether syncd is connected. */
void hf_health_set_syncd_connected(struct hf_health *health, bool connected, struct hf_ms now);

/* Sets the cluster's clock, by which KV entries expire and slow starts begin. 0 is ignored. */
void hf_health_set_clock(struct hf_health *health, struct hf_stamp clock, struct hf_ms now);

/* Merges KV entries from other nodes. */
void hf_health_merge_entries(struct hf_health *health, const struct hf_kv_entry *entries,
			     uint32_t count, struct hf_ms now);

/* Restores a KV entry that this node had stored on disk before it started. */
void hf_health_restore_entry(struct hf_health *health, const struct hf_kv_entry *stored,
			     const struct hf_config *config, struct hf_ms now);

/* Handles the result of a probe. `cause` says why it failed, and may be NULL if it passed. */
void hf_health_on_probe_result(struct hf_health *health, uint32_t target, bool passed,
			       const char *cause, struct hf_ms now);

/* Handles the weight that a backend has reported in a passed probe. Call it before
 * hf_health_on_probe_result(). The weight is ignored unless the check is configured to read it. */
void hf_health_on_reported_weight(struct hf_health *health, uint32_t target,
				  struct hf_reported_weight weight, struct hf_ms now);

/* Handles a probe that was lost through this node's own fault. That says nothing about the backend,
 * so the probe is repeated. */
void hf_health_on_probe_lost(struct hf_health *health, uint32_t target, struct hf_ms now);

/* Whether the backend is up by this node's own checks. Applies to targets that this node checks. */
bool hf_health_is_locally_up(const struct hf_health_target *target);
/* Whether this node has lost all other nodes, and no backend has answered since
 * (self_isolation.h). */
bool hf_health_has_lost_cluster(const struct hf_health *health);
/* Whether this node's check fails although the verdict is up, which means that this node may be
 * unable to reach the backend. Reads the verdict from the KV store, because the plan lags slightly
 * behind it. */
bool hf_health_fails_only_here(const struct hf_health *health,
			       const struct hf_health_target *target, struct hf_ms now);
/* Whether this node's result has differed from the verdict for so long that the other checkers
 * would have reached the same result by now. */
bool hf_health_disagrees_with_verdict(const struct hf_health_target *target,
				      const struct hf_verdict *verdict, struct hf_stamp stamp);

/* Timestamps an operator's override or an automatic drain, and publishes it to all nodes. Returns
 * 0, -EINVAL if it is malformed, or -ENOSPC if the KV store is full. */
int hf_health_set_override(struct hf_health *health, const struct hf_override *override,
			   struct hf_ms now);
/* Returns the override that applies to a pool member. An operator's drain or disable comes first,
 * then a hold (named drain), then any other override. The action is HF_OVERRIDE_NONE if there is
 * none. */
struct hf_override hf_health_find_override(const struct hf_health *health, const char *pool,
					   const struct hf_pool_member *member);
/* Returns a hold that drains the node of this name, or NULL. The pointer is valid until the KV
 * store changes. */
const struct hf_override *hf_health_find_node_hold(const struct hf_health *health,
						   const char *node);
/* The last conflict: an override in force was replaced by one whose author did not know it. */
struct hf_override_conflict {
	uint64_t count; /* number of conflicts since this node started */
	struct hf_override lost, winner;
};
const struct hf_override_conflict *hf_health_last_conflict(const struct hf_health *health);
/* Publishes that all nodes should prefer this backend as the pool's active one (active.h). */
void hf_health_set_preferred(struct hf_health *health, const char *pool,
			     const struct hf_pool_member *member, struct hf_ms now);
/* Without `preempt`, makes the pool's active backend the preferred one, so that it stays active
 * (active.h). `has_clients` says whether this node has forwarded packets since it started. */
void hf_health_update_preferred(struct hf_health *health, const struct hf_config_pool *pool,
				const struct hf_usable *usable, uint32_t count, bool has_clients,
				struct hf_ms now);
/* Without `preempt`, publishes the pool's active backend if the KV store names none of its members.
 * Call it only while all nodes have the same members, since another node may know the backend that
 * is named. */
void hf_health_record_active(struct hf_health *health, const struct hf_config_pool *pool,
			     const struct hf_usable *usable, uint32_t count, struct hf_ms now);
/* Returns when an override was last set or ended, on this node or by another node's entry; 0:
 * never. */
struct hf_ms hf_health_last_override_time(const struct hf_health *health);

/* Does the work that is due: starts probes, times out unanswered ones, and refreshes KV entries. */
void hf_health_tick(struct hf_health *health, struct hf_ms now);
struct hf_ms hf_health_deadline(const struct hf_health *health);

/* Publishes a KV entry for another part of lbnode. An entry without a version becomes the newest
 * one of its key, with this node as its author. */
void hf_health_publish(struct hf_health *health, struct hf_kv_entry entry, struct hf_ms now);
uint64_t hf_health_self_id(const struct hf_health *health);

/* Accessors for the plan, displays and tests. Targets are indexed from 0. */
const struct hf_kv_store *hf_health_kv_store(const struct hf_health *health);
struct hf_stamp hf_health_stamp(const struct hf_health *health, struct hf_ms now);
uint32_t hf_health_target_count(const struct hf_health *health);
const struct hf_health_target *hf_health_target(const struct hf_health *health, uint32_t target);
const struct hf_health_counters *hf_health_counters(const struct hf_health *health);
/* Returns the target of that key (hf_health_key()), or NULL if it is not checked. */
const struct hf_health_target *hf_health_find_target(const struct hf_health *health, uint64_t key);

/* Computes the current states and weights of the i-th pool's members, including removed ones
 * (usable.h). If weights are due to change with time alone, on_change() is called at that time. */
enum hf_pool_state hf_health_compute_weights(struct hf_health *health,
					     const struct hf_all_members *members, uint32_t i,
					     struct hf_usable *usable, struct hf_ms now);

#endif
