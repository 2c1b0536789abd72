/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * The health of all backends, as this node and its cluster see it: which of them this node checks,
 * and when, its opinions on the notice board, and the verdicts that follow. No I/O: times, answers
 * and notices come in; requests for probes, notices and news of changes go out.
 *
 * After each call with `now` the caller asks hf_health_deadline() when to call hf_health_tick() at
 * the latest.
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
/* In ms. If syncd is away for so long, this node counts as alone in its cluster. */
#define HF_HEALTH_SYNCD_TIMEOUT_MS 10000
/* In stamps. If the cluster's clock is set by more than this, it has jumped. */
#define HF_HEALTH_CLOCK_JUMP (10 * HF_STAMPS_PER_SECOND)
/* In ms: for how long after a start or a jump the cluster's clock may still be corrected. */
#define HF_HEALTH_CLOCK_TRUST_MS 600000

struct hf_health;

/* What the failures since a backend's last passed check have shown (failover_delay.h). */
struct hf_failover_delay {
	bool is_silent;
	struct hf_ms silent_since;
	bool is_confirmed;
	struct hf_ms last_unanswered_probe; /* when the last probe without an answer began */
	/* The rest of the pool was not silent as well (pool_silence.c). */
	bool is_pool_outage_excluded;
};

/* What the targets of one pool have in common (pool_silence.c). */
struct hf_pool_health {
	const struct hf_pool_members *members;
	bool has_unchecked;	  /* members */
	struct hf_ms last_answer; /* when any member last answered this node */
	bool awaits_answer;	  /* a probe that began after that has got no answer */
	struct hf_ms next_reference_poll;
};

/* Why this node gives a backend no new clients yet, although its verdict is up (pending.c). */
struct hf_pending {
	enum hf_backend_reason reason; /* HF_REASON_NONE: it does */
	struct hf_stamp since;	       /* an older check does not count */
};

enum hf_verification_state {
	HF_VERIFICATION_NONE, /* no reload has added or changed the check */
	HF_VERIFICATION_PENDING,
	HF_VERIFICATION_FAILED, /* so far */
	HF_VERIFICATION_PASSED,
};

/* This node's results of a check since a reload has added or changed it (verification.c). */
struct hf_verification {
	enum hf_verification_state state;
	uint32_t failures;
	char cause[HF_CAUSE_MAX + 1];	      /* of the last failure */
	struct hf_ms next_probe, retry_until; /* the next extra probe, and the end of retries */
	bool is_extra_probe;		      /* the target's last probe counts only here */
	bool is_stale_probe; /* the target's last probe began with the former check */
};

/* A member of a pool whose backends are checked, by this node or others. */
struct hf_health_target {
	uint64_t key;
	const struct hf_config_pool *pool;
	const struct hf_pool_member *member;
	struct hf_pool_health *pool_health;
	struct hf_rise_fall_rules rules;
	bool is_checked_here; /* this node checks it */
	bool is_local;	      /* it is this machine */
	bool has_passed;      /* a probe since this node has begun to check it */
	bool is_result_stale; /* this node has no opinion until its next probe has ended */
	bool has_joined;      /* it has just joined a pool that has other live backends */
	bool has_new_key;  /* an edit has just changed its address, or its pool's name or tunnel */
	uint32_t probe_id; /* the number of the one that is under way; 0: none is */
	struct hf_ms probe_deadline; /* when it fails for lack of an answer, */
	uint32_t probe_timeout_ms;   /* so many ms after it began */
	struct hf_ms probe_duration; /* the last probe, until its answer or its end */
	struct hf_rise_fall check;
	uint32_t incarnation; /* of the last verdict that this node has followed */
	/* Since when other checkers have had the time to find the same as this node. */
	struct hf_stamp result_since;
	char cause[HF_CAUSE_MAX + 1]; /* of the last failure */
	struct hf_ms fast_fail_until; /* the node on its host has gone (fast_fail.h), */
	bool has_node_died;	      /* and not just left */
	struct hf_failover_delay failover;
	/* It was found down while this node may have been cut off. That holds for this node alone,
	 * until a probe fails after this time. 0: not so. */
	struct hf_ms recheck_until;
	bool awaits_clients; /* the same, until clients come (split_brain.c) */
	struct hf_pending pending;
	struct hf_verification verification;
	bool is_out_of_service; /* drained or disabled */
	struct hf_stamp out_of_service_since;
	struct hf_ms fast_retry_until; /* a probe that can't begin is tried again quickly */
	struct hf_ms reference_until;  /* it is probed because another member is silent */
	/* It is one of the few that are probed after nodes were lost. */
	bool is_reference_candidate;
	bool awaits_slow_start;		   /* which begins when it is up (slow_start.c) */
	bool is_relisted;		   /* it was removed until now */
	bool is_unneeded;		   /* it is removed, and no node needs it */
	bool can_be_fallback, is_fallback; /* as in the last plan (usable.h) */
	struct hf_ms fallback_until;
	struct hf_ms last_unlisted_use; /* when it last served without being reported; 0: never */
	struct hf_ms replaced_since; /* a listed server is the primary in its place; 0: none is */
	bool is_replaced_primary;    /* that has lasted */
};

/* Whether only the backend itself can run its check, and is another machine. If that is not among
 * the nodes, a probe only finds out whether its kernel answers. */
static inline bool hf_health_probes_host_only(const struct hf_health_target *t)
{
	return t->pool->check.through == HF_CONFIG_THROUGH_LOCAL && !t->is_local;
}

/* A digest of all that decides whether a probe of the target passes. It is never 0. */
uint64_t hf_health_check_digest(const struct hf_health_target *target);

/* Health calls these. They must not call health back. */
struct hf_health_callbacks {
	/* Begins a probe of the target; its answer goes to hf_health_on_probe_result(). Returns a
	 * number for it, or 0 if this node can't begin one, which is not the backend's fault. */
	uint32_t (*start_probe)(void *context, uint32_t target);
	/* Ends a probe that is under way. */
	struct hf_probe_progress (*cancel_probe)(void *context, uint32_t target);
	/* Sends a notice to all nodes. */
	void (*publish)(void *context, const struct hf_kv_entry *entry);
	/* A verdict, a weight or a decision has changed. */
	void (*on_change)(void *context);
};

struct hf_health_counters {
	uint64_t probes, failures, not_run, verdicts, votes;
};

/* `seed` is any random number, `stamp` is taken from the wall clock. The caller frees the result
 * with hf_health_delete(). Returns NULL without memory. */
struct hf_health *hf_health_new(const struct hf_health_callbacks *callbacks, void *context,
				uint64_t seed, struct hf_stamp stamp, struct hf_ms now);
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
bool hf_health_has_unknown_removed(const struct hf_health *health,
				   const struct hf_all_members *members, struct hf_ms now);

/* Whether a removed member has flows of this pool on this node. */
typedef bool (*hf_has_flows_fn)(void *context, const struct hf_config_pool *pool,
				const struct hf_pool_member *member);
/* Updates which removed members are needed, and posts them. To be called every second, with the
 * members that are set. */
void hf_health_update_removed(struct hf_health *health, struct hf_all_members *members,
			      hf_has_flows_fn has_flows, void *context, struct hf_ms now);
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
void hf_health_on_node_presence(struct hf_health *health, const struct hf_address *host,
				enum hf_presence presence, struct hf_ms now);
/* Sets whether gossip suspects all other nodes, or has lost them (self_isolation.h). */
void hf_health_set_all_nodes_suspect(struct hf_health *health, bool are_suspect, struct hf_ms now);
/* Sets whether a target is this machine. Its answers do not show that the network works. */
void hf_health_set_local(struct hf_health *health, uint32_t target, bool is_local,
			 struct hf_ms now);
/* Notes that clients' packets have just arrived. On a node that is a backend they show that, and
 * there may be no other backend left that could. */
void hf_health_on_client_traffic(struct hf_health *health, bool is_backend, struct hf_ms now);
/* Whether this node needs to know if it hears its neighbours. The caller then asks them several
 * times a second, and reports each answer. */
bool hf_health_needs_neighbour_probes(const struct hf_health *health);
void hf_health_on_neighbour_reply(struct hf_health *health, struct hf_ms now);
/* Sets whether syncd is connected. */
void hf_health_set_connected(struct hf_health *health, bool connected, struct hf_ms now);

/* Sets the cluster's clock, a stamp, by which notices expire and slow starts begin. 0 is ignored.
 */
void hf_health_set_clock(struct hf_health *health, struct hf_stamp clock, struct hf_ms now);

/* Takes notices from other nodes. */
void hf_health_merge_entries(struct hf_health *health, const struct hf_kv_entry *entries,
			     uint32_t count, struct hf_ms now);

/* Takes a notice that this node had stored before its start. */
void hf_health_restore_entry(struct hf_health *health, const struct hf_kv_entry *stored,
			     const struct hf_config *config, struct hf_ms now);

/* Takes the result of a probe. `cause` tells why it failed, and may be NULL if it is good. */
void hf_health_on_probe_result(struct hf_health *health, uint32_t target, bool passed,
			       const char *cause, struct hf_ms now);

/* Takes the weight in the answer to a good probe, before hf_health_on_probe_result(). It is ignored
 * unless the check asks for it. */
void hf_health_on_reported_weight(struct hf_health *health, uint32_t target,
				  struct hf_reported_weight weight, struct hf_ms now);

/* Notes that a probe was lost through this node's own fault. This says nothing about the backend,
 * and another probe follows. */
void hf_health_on_probe_lost(struct hf_health *health, uint32_t target, struct hf_ms now);

/* Whether this node, which checks it, finds the backend up. */
bool hf_health_is_locally_up(const struct hf_health_target *target);
/* Whether this node has lost all other nodes, and no backend has answered since
 * (self_isolation.h). */
bool hf_health_has_lost_cluster(const struct hf_health *health);
/* Whether this node's check fails although the backend is up, so that this node may not reach it.
 * This reads the verdict itself, because a plan follows it only a moment later. */
bool hf_health_fails_only_here(const struct hf_health *health,
			       const struct hf_health_target *target, struct hf_ms now);
/* Whether this node's result has differed from the verdict for so long that other checkers would
 * have found the same. */
bool hf_health_disagrees_with_verdict(const struct hf_health_target *target,
				      const struct hf_verdict *verdict, struct hf_stamp stamp);

/* Dates an operator's override or an automatic drain, and posts it to all nodes. Returns 0, -EINVAL
 * if it is not well formed, or -ENOSPC if the board has no room for it. */
int hf_health_set_override(struct hf_health *health, const struct hf_override *override,
			   struct hf_ms now);
/* Returns what counts for a pool's member: an operator's drain or disable, or else a hold, or else
 * any other override. Its action is HF_OVERRIDE_NONE if there is none. */
struct hf_override hf_health_find_override(const struct hf_health *health, const char *pool,
					   const struct hf_pool_member *member);
/* Returns a hold that drains the node of this name, or NULL. It is valid until the board changes.
 */
const struct hf_override *hf_health_find_node_hold(const struct hf_health *health,
						   const char *node);
/* The last override in force that gave way to one whose author did not know it. */
struct hf_override_conflict {
	uint64_t count; /* since the start */
	struct hf_override lost, winner;
};
const struct hf_override_conflict *hf_health_last_conflict(const struct hf_health *health);
/* Tells all nodes to prefer this backend as the pool's active one (active.h). */
void hf_health_set_preferred(struct hf_health *health, const char *pool,
			     const struct hf_pool_member *member, struct hf_ms now);
/* Without `preempt`, lets the pool's active backend stay active (active.h). `has_clients`: this
 * node has forwarded packets since its start. */
void hf_health_update_preferred(struct hf_health *health, const struct hf_config_pool *pool,
				const struct hf_usable *usable, uint32_t count, bool has_clients,
				struct hf_ms now);
/* Without `preempt`, names the pool's active backend on the board if that names none of its
 * members. To be called only while all nodes have the same members, since another may know the one
 * named. */
void hf_health_record_active(struct hf_health *health, const struct hf_config_pool *pool,
			     const struct hf_usable *usable, uint32_t count, struct hf_ms now);
/* When an override was last set or ended, on this node or by another's notice; 0: never. */
struct hf_ms hf_health_last_override_time(const struct hf_health *health);

/* Does what is due: begins probes, ends those that were not answered, repeats notices. */
void hf_health_tick(struct hf_health *health, struct hf_ms now);
struct hf_ms hf_health_deadline(const struct hf_health *health);

/* Puts another part's notice on the board. If it has no version, it becomes the newest of its key,
 * with this node as its author. */
void hf_health_publish(struct hf_health *health, struct hf_kv_entry entry, struct hf_ms now);
uint64_t hf_health_self_id(const struct hf_health *health);

/* For the plan, displays and tests. Targets are numbered from 0. */
const struct hf_kv_store *hf_health_kv_store(const struct hf_health *health);
struct hf_stamp hf_health_stamp(const struct hf_health *health, struct hf_ms now);
uint32_t hf_health_target_count(const struct hf_health *health);
const struct hf_health_target *hf_health_target(const struct hf_health *health, uint32_t target);
const struct hf_health_counters *hf_health_counters(const struct hf_health *health);
/* Returns the target of that key (hf_health_key()), or NULL if it is not checked. */
const struct hf_health_target *hf_health_find_target(const struct hf_health *health, uint64_t key);

/* Weighs the i-th pool's members as they are now (usable.h), with the removed ones.
 * When weights will change by time alone, output->changed() is called. */
enum hf_pool_state hf_health_compute_weights(struct hf_health *health,
					     const struct hf_all_members *members, uint32_t i,
					     struct hf_usable *usable, struct hf_ms now);

#endif
