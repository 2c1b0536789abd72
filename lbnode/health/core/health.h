/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Decides which backends are healthy, together with the other nodes, and computes their weights. No
 * I/O: times and probe results come in; probe requests and change notifications go out. The nodes
 * exchange their results as entries of the key-value (KV) store that they all replicate
 * (cluster/core/shared_state.h).
 *
 * A **member** is a backend in a pool, and a **target** is a member that has a health check. Up to
 * three nodes, its **checkers**, send it **probes** (single checks) and publish their **votes**. A
 * majority sets the **verdict**, up or down, which all nodes use (verdict.h). Operators can add an
 * **override**: a drain, disable or weight (override.h).
 *
 * The caller sets the members with hf_health_configure(), and calls hf_health_tick() by
 * hf_health_deadline(), which any call with a `now` parameter may move, also one that merges
 * entries into the shared state. After each on_change(), it gets the new weights from
 * hf_health_compute_weights().
 */
#ifndef HF_LBNODE_HEALTH_HEALTH_H
#define HF_LBNODE_HEALTH_HEALTH_H

#include "lbnode/cluster/core/node_presence.h"
#include "lbnode/cluster/core/shared_state.h"
#include "lbnode/health/core/target.h"
#include "lbnode/health/core/verdict.h"
#include "lbnode/health/core/weights.h"
#include "lib/base/time.h"

#define HF_HEALTH_NODES_MAX 256
/* The time that syncd needs to report unreachable nodes, plus a margin. */
#define HF_NODE_LOSS_DETECTION_MS 2000
/* If syncd is disconnected for this long, this node counts as alone in its cluster. */
#define HF_HEALTH_SYNCD_TIMEOUT_MS 10000

struct hf_health;

/* Returns a digest of all settings that decide whether a probe of the target passes. It is never
 * 0. */
uint64_t hf_health_check_digest(const struct hf_health_target *target);

/* The module's outputs. These callbacks must not call back into the module. `target` is an index
 * for hf_health_target(). */
struct hf_health_callbacks {
	/* Starts a probe of the target, whose result goes to hf_health_on_probe_result(). Returns
	 * the probe's ID, or 0 if this node can't start one, which is not the backend's fault. */
	uint32_t (*start_probe)(void *context, uint32_t target);
	/* Cancels the target's running probe. */
	struct hf_probe_progress (*cancel_probe)(void *context, uint32_t target);
	/* Whether the target's running probe has had less than its timeout, because this node has
	 * kept it waiting. */
	bool (*is_probe_delayed)(void *context, uint32_t target);
	void *prober; /* the context of these three; the others get that of hf_health_new() */
	/* Returns what is known of the target's server. Evidence from before `since` is outdated.
	 */
	struct hf_server_view (*observe_server)(void *context,
						const struct hf_health_target *target,
						struct hf_ms since);
	/* Called when a verdict, a weight or an override has changed. */
	void (*on_change)(void *context);
};

/* The last conflict between two overrides: `winner` replaced `lost`, although the author of
 * `winner` did not know of `lost`. */
struct hf_override_conflict {
	uint64_t count; /* number of conflicts since this node started */
	struct hf_override lost, winner;
};

/* What the status and the metrics show. */
struct hf_health_summary {
	/* Totals since the start: probes started, failed and not run, and verdicts and votes
	 * published. */
	uint64_t probes, failures, not_run, verdicts, votes;
	uint32_t overdue;	    /* targets that this node fails to check at their interval */
	struct hf_ms overdue_since; /* from when there have always been some */
	/* When an override or a pool's preferred backend last changed, through any node; 0: never.
	 */
	struct hf_ms last_override_time;
	struct hf_override_conflict conflict;
	bool lacks_contact; /* with some pool (contact.h) */
};

/* Creates the state, and subscribes it to `shared`, which is borrowed. `seed` is any random number.
 * The caller frees the result with hf_health_delete(). Returns NULL if out of memory. */
struct hf_health *hf_health_new(struct hf_shared_state *shared,
				const struct hf_health_callbacks *callbacks, void *context,
				uint64_t seed, struct hf_ms now);
void hf_health_delete(struct hf_health *health);

/*
 * Sets the members to check. They must stay valid until the next call of this function has
 * returned. Members that remain keep their state and their running probes, but all targets get new
 * indexes. If a configuration edit has renamed a backend, its overrides move to the new name, and
 * it stays preferred if it was.
 *
 * Returns 0, -ENOMEM, or -ENOSPC if the KV store has no space for the moved entries. After an
 * error, the caller must set the previous members again.
 */
int hf_health_configure(struct hf_health *health, const struct hf_all_members *members,
			struct hf_ms now);

/* Adds to `members` the removed members that are known only from the KV store, and marks
 * the stand-ins (fallback.h). Call it before hf_health_configure(). Returns 0 or -ENOMEM. */
int hf_health_add_removed(const struct hf_health *health, struct hf_all_members *members,
			  struct hf_ms now);
/* Whether the KV store announces a removed member that `members` lacks, so that
 * hf_health_add_removed() would add it. The arrival of such an entry triggers on_change(). */
bool hf_health_has_unknown_removed(const struct hf_health *health,
				   const struct hf_all_members *members, struct hf_ms now);

/* Whether a removed member has flows of this pool on this node. */
typedef bool (*hf_has_flows_fn)(void *context, const struct hf_config_pool *pool,
				const struct hf_pool_member *member);
/* Updates which removed members are still needed, and announces those to other nodes. Call it every
 * second, with the members last passed to hf_health_configure(). */
void hf_health_update_removed(struct hf_health *health, struct hf_all_members *members,
			      hf_has_flows_fn has_flows, void *context, struct hf_ms now);
/* Whether a removed member has flows on any node, or can serve as a fallback. */
bool hf_health_needs_removed(const struct hf_health *health, const char *pool,
			     const struct hf_pool_member *member, struct hf_ms now);

/* Sets the members that this node had before it restarted, so that hf_health_configure() can detect
 * configuration edits made while it was stopped. They must stay valid until hf_health_configure()
 * has returned. */
void hf_health_restore_members(struct hf_health *health, const struct hf_all_members *members);

/* Sets the IDs of the nodes that run checks, including this one, as syncd reports them. With
 * none, this node is the only one. */
void hf_health_set_nodes(struct hf_health *health, const uint64_t *nodes, uint32_t count,
			 struct hf_ms now);
/* Handles the loss or return of the node with this address. A backend on the same machine is then
 * checked at once (fast_fail.c). */
void hf_health_on_node_presence(struct hf_health *health, const struct hf_address *host,
				enum hf_presence presence, struct hf_ms now);
/* Sets whether all other nodes have stopped answering syncd's membership protocol, whether or not
 * they are declared dead yet (cut_off.c). */
void hf_health_set_all_nodes_suspect(struct hf_health *health, bool are_suspect, struct hf_ms now);
/* Sets whether a target is this machine. Answers from such a target do not show that the network
 * works. */
void hf_health_set_own_host(struct hf_health *health, uint32_t target, bool is_own_host,
			    struct hf_ms now);
/* Records that packets from clients have just arrived. `is_backend` says whether this node is
 * itself a backend. If so, the packets count as proof that its network works, since no other
 * backend may be left to answer a probe. */
void hf_health_on_client_traffic(struct hf_health *health, bool is_backend, struct hf_ms now);
/* Whether this node must find out if it is isolated, by probing its neighbours on the link. If so,
 * the caller probes them several times a second, and reports each reply with
 * hf_health_on_neighbour_reply(). */
bool hf_health_needs_neighbour_probes(const struct hf_health *health);
void hf_health_on_neighbour_reply(struct hf_health *health, struct hf_ms now);
/* Records that a backend on another machine has just answered, and so that the network works. */
void hf_health_on_backend_answer(struct hf_health *health, struct hf_ms now);

/* Sets whether this node is connected to its syncd. */
void hf_health_set_syncd_connected(struct hf_health *health, bool connected, struct hf_ms now);

/* Handles the result of a probe. `cause` says why it failed, and may be NULL if it passed. */
void hf_health_on_probe_result(struct hf_health *health, uint32_t target, bool passed,
			       const struct hf_cause *cause, struct hf_ms now);

/* Handles the weight that a backend has reported in a passed probe. Call it before
 * hf_health_on_probe_result(). The weight is ignored unless the check is configured to read it. */
void hf_health_on_reported_weight(struct hf_health *health, uint32_t target,
				  struct hf_reported_weight weight, struct hf_ms now);

/* Handles a probe that was lost through this node's own fault. That says nothing about the backend,
 * so the probe is repeated. */
void hf_health_on_probe_lost(struct hf_health *health, uint32_t target, struct hf_ms now);

/* Whether this node has lost all other nodes, and no backend has answered since
 * (cut_off.c). */
bool hf_health_has_lost_cluster(const struct hf_health *health);
/* Whether this node's check has been failing for more than an interval although the verdict is up.
 * This node may then be unable to reach the backend. Reads the latest verdict from the KV store. */
bool hf_health_keeps_failing_here(const struct hf_health *health,
				  const struct hf_health_target *target, struct hf_ms now);
/* Whether this node's result has differed from the verdict for so long that the other checkers
 * would have reached the same result by now. */
bool hf_health_disagrees_with_verdict(const struct hf_health_target *target,
				      const struct hf_verdict *verdict, struct hf_stamp stamp);

/* Set or end the override with this action, target and name on all nodes, and no other. Both return
 * 0, -EINVAL if it is malformed, or -ENOSPC if the KV store is full. */
int hf_health_set_override(struct hf_health *health, const struct hf_override *override,
			   struct hf_ms now);
int hf_health_end_override(struct hf_health *health, const struct hf_override *override,
			   struct hf_ms now);
/* Returns the member's strongest override. Its action is HF_OVERRIDE_NONE if there is none. */
struct hf_override hf_health_find_override(const struct hf_health *health, const char *pool,
					   const struct hf_pool_member *member);
/* Returns a drain of the node, or NULL. The pointer is valid until the KV store changes. */
const struct hf_override *hf_health_find_node_drain(const struct hf_health *health,
						    const char *node);
/* Publishes that this backend should be the active one of its active/standby pool whenever it can
 * serve (active.h). */
void hf_health_set_preferred(struct hf_health *health, const char *pool,
			     const struct hf_pool_member *member, struct hf_ms now);
/* In an active/standby pool without preemption, makes a backend that has taken over the preferred
 * one, so that it stays active when the old one recovers (active.h). `has_clients` says whether
 * this node has forwarded packets since it started. */
void hf_health_update_preferred(struct hf_health *health, const struct hf_config_pool *pool,
				const struct hf_backend_status *statuses, uint32_t count,
				bool has_clients, struct hf_ms now);
/* In an active/standby pool without preemption, publishes the active backend as preferred if the KV
 * store names none of the pool's members. Call it only while all nodes have the same members;
 * otherwise the store may name a backend that only this node lacks. */
void hf_health_record_active(struct hf_health *health, const struct hf_config_pool *pool,
			     const struct hf_backend_status *statuses, uint32_t count,
			     struct hf_ms now);

/* Does the work that is due: starts probes, times out unanswered ones, and refreshes KV entries. */
void hf_health_tick(struct hf_health *health, struct hf_ms now);
struct hf_ms hf_health_deadline(const struct hf_health *health);

/* Accessors. Targets are indexed from 0. */
uint32_t hf_health_target_count(const struct hf_health *health);
const struct hf_health_target *hf_health_target(const struct hf_health *health, uint32_t target);
const struct hf_health_summary *hf_health_summary(const struct hf_health *health);
/* Returns the target with this key (hf_health_key()), or NULL if no member with a health check has
 * that key. */
const struct hf_health_target *hf_health_find_target(const struct hf_health *health, uint64_t key);

/* Fills `statuses` with the current states and weights of the i-th pool's members, including
 * removed ones (weights.h). Returns whether the pool is normal, fails open or panics. If a slow
 * start will change the weights later, on_change() is called at that time. */
enum hf_pool_state hf_health_compute_weights(struct hf_health *health,
					     const struct hf_all_members *members, uint32_t i,
					     struct hf_backend_status *statuses, struct hf_ms now);

#endif
