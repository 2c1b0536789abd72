/* SPDX-License-Identifier: BSD-2-Clause */
/* The state of a **target**: a backend in a pool, with a health check. A **probe** is a single
 * check of it. Its **verdict**, up or down, is the result on which the nodes that check it
 * agree. */
#ifndef HF_LBNODE_HEALTH_TARGET_H
#define HF_LBNODE_HEALTH_TARGET_H

#include "lbnode/health/core/backend_status.h"
#include "lbnode/health/core/failure.h"
#include "lbnode/health/core/rise_fall.h"

/* What the failures since a backend's last passed check have shown (failover_delay.c). A backend is
 * silent if its probes get no answer at all. */
struct hf_failover_delay {
	bool is_silent;
	struct hf_ms silent_since;
	/* The failure is certain enough for a failover: the backend has answered wrongly, or has
	 * been silent for `failover_delay`. */
	bool is_confirmed;
	struct hf_ms last_unanswered_probe; /* when the last unanswered probe started */
	/* The silence is not an outage of the whole pool, such as a failed switch
	 * (pool_silence.c). */
	bool is_pool_outage_ruled_out;
};

/* This node's contact with one pool (contact.h). */
struct hf_pool_contact {
	bool is_earned; /* for as long as lbnode runs */
	/* A backend that only other nodes reach; NULL: this node does not lack contact. */
	const struct hf_pool_member *unreached;
	bool is_check_unanswered; /* by that backend; otherwise its lbhost returns nothing */
	bool yields_vips;	  /* a node that already serves does so only after a while */
	bool is_known, is_serving;
	struct hf_ms lacking_since;
};

/* State that the targets of one pool share. */
struct hf_pool_health {
	const struct hf_pool_members *members;
	uint32_t index;
	uint64_t hash; /* of its name */
	struct hf_pool_contact contact;
	uint32_t overdue;	  /* targets that are not checked on time */
	uint32_t last_start_tick; /* the last tick that has started a probe */
	bool has_contacts;	  /* this node reaches some member */
	bool is_lacked_somewhere; /* some node lacks contact */
	/* The rest detects that all members are silent at once (pool_silence.c). */
	bool has_unchecked;	  /* the pool has members without a health check */
	struct hf_ms last_answer; /* when any member last answered this node */
	bool awaits_answer;	  /* a probe that started after `last_answer` has got no answer */
	/* The earliest time at which other members are probed again for comparison with a silent
	 * one. */
	struct hf_ms next_reference_probe;
};

/* A pending backend was just added or undrained. This node gives it no new clients until a new
 * check passes, even if its verdict is up (pending.c). */
struct hf_pending {
	enum hf_backend_reason reason; /* HF_REASON_NONE: the backend is not pending */
	/* A check must pass at this time or later to end the pending state. */
	struct hf_stamp since;
	/* When the next regular probe is due. Probes that start earlier are retries. */
	struct hf_ms regular_probe_at;
};

enum hf_verification_state {
	HF_VERIFICATION_NONE, /* no reload has added or changed the check */
	HF_VERIFICATION_PENDING,
	HF_VERIFICATION_FAILED, /* no probe has passed so far */
	HF_VERIFICATION_PASSED,
};

/* Whether a health check that a configuration reload has added or changed passes on this node. To
 * find that out soon, the node makes extra probes, which affect no vote (verification.c). */
struct hf_verification {
	enum hf_verification_state state;
	uint32_t failures;
	struct hf_cause cause; /* cause of the last failure */
	/* When the next extra probe is due, and until when failed ones are retried. */
	struct hf_ms next_probe, retry_until;
	bool is_extra_probe; /* the target's last probe counts only for this verification */
	bool is_stale_probe; /* the target's last probe was started with the old check */
};

struct hf_probe_run {
	uint32_t id; /* 0: no probe is running */
	uint32_t timeout_ms;
	struct hf_ms deadline;
	uint32_t extension_ms; /* added to the deadline because this node was busy */
};

/* A member of a pool, unless it has `check: false`. */
struct hf_health_target {
	/* Identifies the member on all nodes (hf_health_key()). */
	uint64_t key;
	const struct hf_config_pool *pool;
	const struct hf_pool_member *member;
	struct hf_pool_health *pool_health;
	struct hf_rise_fall_rules rules;
	struct hf_server_view server;
	bool is_checked_here;	/* this node checks the target */
	bool is_own_host;	/* the backend is this machine */
	bool has_passed;	/* a probe has passed since this node started checking it */
	bool has_answered;	/* any probe since lbnode started */
	bool is_answer_missing; /* this node lacks contact until the target has answered */
	/* The result predates a new "up" verdict, so this node does not vote until its next probe
	 * ends. */
	bool is_result_stale;
	/* The backend was just added to its pool, and must pass a check before it serves. */
	bool has_just_joined;
	/* A configuration edit has just changed `key`: the backend's address, or its pool's name or
	 * tunnel. */
	bool has_new_key;
	struct hf_probe_run probe;
	uint32_t lost_probes;	     /* since the last result, through this node's own fault */
	struct hf_ms probe_duration; /* how long the last probe took, until its answer or timeout */
	/* This node's own result, and the time of its next probe. */
	struct hf_rise_fall check;
	/* The `incarnation` (change counter) of the last verdict that this node has processed. */
	uint32_t incarnation;
	/* When this node's own result (up or down) last changed. It is moved later if the other
	 * checkers could not yet have voted then. */
	struct hf_stamp result_since;
	struct hf_cause cause; /* cause of the last failure */
	/* Until this time, one failed probe may mark the backend down, because the cluster has lost
	 * the node on the same machine (fast_fail.c). 0: that node is present, or there is none. */
	struct hf_ms fast_fail_until;
	/* The node on the backend's host has died, rather than left in an orderly way. */
	bool has_node_died;
	struct hf_failover_delay failover;
	/* Not 0: the failures so far may be due to this node's network or a partition. This node
	 * withholds its "down" vote until a probe fails at this time or later. */
	struct hf_ms recheck_at;
	/* This node withholds its "down" vote until clients arrive here, since the backend may
	 * still be serving them on the other side of a partition (cut_off.c). */
	bool awaits_clients;
	struct hf_pending pending;
	struct hf_verification verification;
	bool is_out_of_service; /* drained or disabled */
	struct hf_stamp out_of_service_since;
	/* Until this time, a probe that can't start is retried quickly, since its tunnel may still
	 * be being set up. */
	struct hf_ms fast_retry_until;
	/* Until this time, this node probes the backend even if it is not a checker, to learn
	 * whether a silent member of the pool is the only silent one. */
	struct hf_ms reference_until;
	/* One of the few targets that this node probes after it has lost other nodes, to test its
	 * own connectivity. */
	bool is_connectivity_target;
	bool awaits_slow_start; /* the backend's slow start begins once it is up (slow_start.c) */
	/* The remaining fields are about removal from the pool's list. A removed backend stays
	 * while it has flows, or may serve as a **fallback** if the list has no usable member left
	 * (fallback.h). */
	bool is_relisted; /* the backend was removed, and has just returned to the list */
	bool is_unneeded; /* the backend is removed, and no node needs it */
	/* When weights were last computed: whether the backend was available as a fallback, and
	 * whether it became one. */
	bool was_fallback_candidate, is_fallback;
	/* The time limit for serving as a fallback. */
	struct hf_ms fallback_until;
	/* When the backend last served although its discovery source did not list it; 0: never. */
	struct hf_ms last_unlisted_use;
	/* With `role: primary`: since when a listed backend has been the primary instead of this
	 * one; 0: none is. */
	struct hf_ms new_primary_since;
	/* Another backend has been the primary for so long that this one must never serve again. */
	bool is_replaced_primary;
};

/* Whether this node can test only that the target's kernel answers. With `through: local`, the real
 * check can run only on the backend's own machine. Other nodes probe that machine while it is not a
 * node of the cluster. */
static inline bool hf_health_probes_host_only(const struct hf_health_target *t)
{
	return t->pool->check.through == HF_CONFIG_THROUGH_LOCAL && !t->is_own_host;
}

/* Whether the target is this machine, and only this machine can run its check. */
static inline bool hf_health_is_self_checked(const struct hf_health_target *t)
{
	return t->pool->check.through == HF_CONFIG_THROUGH_LOCAL && t->is_own_host;
}

/* Whether the target's pool has failovers, and this node has not confirmed the target as down. */
static inline bool hf_failover_delay_is_unconfirmed(const struct hf_health_target *t)
{
	return hf_config_pool_fails_over(t->pool) && !t->failover.is_confirmed;
}

static inline bool hf_failover_delay_is_running(const struct hf_health_target *t)
{
	return t->failover.is_silent && hf_failover_delay_is_unconfirmed(t);
}

/* Whether the target is silent (gives no answer), and all other members of its pool may be silent
 * too (pool_silence.c). */
static inline bool hf_health_suspects_pool_outage(const struct hf_health_target *t)
{
	return hf_config_pool_fails_over(t->pool) && t->failover.is_silent &&
	       !t->failover.is_pool_outage_ruled_out;
}

#endif
