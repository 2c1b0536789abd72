/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Decides which VIPs this node announces, and how. Time is an argument; no I/O.
 *
 * lbnode keeps reporting what the node can serve. Each report is a **lease**, which is valid for
 * `lease_time`. A VIP can be served while the lease is valid, the node is ready, and each of the
 * VIP's services has enough backends. Each VIP has its own state:
 *
 *	                 can be served              held for long enough
 *	    WITHDRAWN ------------------> HELD -----------------------> ANNOUNCED
 *	      ^  ^  ^                      |                             |  |  ^
 *	      |  |  `----------------------'                             |  |  |
 *	      |  |   can't be served, or is drained                      |  |  |
 *	      |  |                                                       |  |  |
 *	      |  `-------------- can't be served ------------------------'  |  | not drained
 *	      |                                                     drained |  | any more
 *	      |                                                             v  |
 *	      `---- can't be served, or drain_time or the grace is over -- DRAINING
 *
 * DRAINING: the VIP is still announced, but marked so that routers move to other paths if they have
 * any (RFC 8326). A VIP whose lease has expired is in this state for a minute, too: lbnode may only
 * be late, and its data plane keeps forwarding. On overloaded machines all leases may expire at
 * once, and withdrawing all VIPs would do more harm than a late node.
 *
 * A VIP that other nodes are to announce (vip_sets.h) counts as drained here. This is not a fault.
 * It takes effect after HF_MOVE_GRACE, when the others certainly announce the VIP.
 *
 * HELD lasts `hold_down` after a fault of this node, and ends at once at the first start and after
 * a drain. If the node has lost its way to the backends repeatedly, the VIP is held longer: route
 * flap damping (RFC 2439, section 4.2) with the figures below.
 *
 * An operator drains a VIP on this node, or on all. The latter is the cluster's **decision**, which
 * each lease repeats. It is acted on once, so that a later command for this node alone stays in
 * force.
 *
 * These precautions help only while another node takes over (cover.h). If none does, a held VIP is
 * announced early, and that of a drained node is DRAINING, as a last resort.
 */
#ifndef HF_BGP_ANNOUNCE_H
#define HF_BGP_ANNOUNCE_H

#include <stdbool.h>
#include <stdint.h>

#include "lib/base/time.h"
#include "lib/config/config.h"
#include "lib/net/address.h"
#include "proto/state.h"

#define HF_VIPS_MAX 4096 /* as many as services */

/* Each withdrawal for unreachable backends adds a penalty, which halves with time. Above SUPPRESS
 * the VIP is held until the penalty is below REUSE. That takes 66 s at most, since a held VIP gets
 * no penalties. */
#define HF_DAMP_PENALTY	  1000
#define HF_DAMP_SUPPRESS  2500
#define HF_DAMP_REUSE	  750
#define HF_DAMP_HALF_LIFE HF_MS(30000)

/* A node that was cut off needs a moment to hear the others again. So for this long, a VIP that was
 * announced early is held again if another node turns out to have it. Then its penalty is forgiven.
 * Others count on it only after twice that time: nodes that were damped together all return. */
#define HF_EARLY_GRACE HF_MS(5000)

/* For this long, a VIP without a lease is still announced, as a last resort. */
#define HF_NO_LEASE_GRACE HF_MS(60000)

/* For this long, a VIP whose pool has no backend is still announced. After a reload with another
 * source of members, the pool may not have found them yet, and draining flows must not break. */
#define HF_EMPTY_GRACE HF_MS(10000)

/* For this long, a VIP that has moved to other nodes stays announced here before it is drained.
 * They learn of it within a second or two. The rest is there so that a member that is gone for a
 * moment does not move VIPs. */
#define HF_MOVE_GRACE HF_MS(10000)

/* Why a VIP is not announced, or is announced as draining. */
enum hf_vip_reason {
	HF_VIP_REASON_NONE,	    /* it is announced */
	HF_VIP_REASON_NO_LEASE,	    /* lbnode has been silent for too long */
	HF_VIP_REASON_NOT_READY,    /* lbnode says that the node is not ready */
	HF_VIP_REASON_NO_SERVICE,   /* no service of the configuration has it */
	HF_VIP_REASON_NO_BACKENDS,  /* a pool has none, or operators disabled them all */
	HF_VIP_REASON_FEW_BACKENDS, /* a pool has too few usable ones, as all nodes agree */
	HF_VIP_REASON_UNREACHABLE,  /* this node reaches too few */
	HF_VIP_REASON_CUT_OFF,	    /* no uplink passes its probes */
	HF_VIP_REASON_NODE_DRAINED,
	HF_VIP_REASON_VIP_DRAINED,
	HF_VIP_REASON_ELSEWHERE, /* enough other nodes are to announce it */
	/* A session announces VIPs on a link without the data plane. */
	HF_VIP_REASON_UNATTACHED_LINK,
	HF_VIP_REASON_HOLD_DOWN,
	HF_VIP_REASON_DAMPED,
};

/* A drain or an undrain for all nodes. */
struct hf_vip_decision {
	uint64_t version; /* 0: there was none */
	bool is_drained;
};

/* What lbnode reports about a VIP. The numbers are those of its service that lacks the most
 * backends. */
struct hf_lease_vip {
	struct hf_prefix prefix; /* a single address, or several at once */
	uint32_t usable;    /* backends that are up, by the cluster's verdicts, and may serve */
	uint32_t reachable; /* those of `usable` that this node can forward to */
	uint32_t needed;
	uint32_t enabled;  /* backends that are not disabled, whether up or down */
	uint32_t routable; /* those of `open` that this node has a next hop for */
	uint32_t nodes;	   /* how many are to announce it; 0: all */
	bool is_removed;   /* it has no service any more, but still has flows */
	bool elsewhere;	   /* this node is not one of them */
	bool is_cut_off;   /* no uplink to its backends passes its probes */
	struct hf_vip_decision decision;
	char service[24];
};

struct hf_vip {
	struct hf_lease_vip facts;
	enum hf_vip_state state;
	enum hf_vip_reason reason;
	struct hf_ms since;	  /* of the state */
	struct hf_ms until;	  /* HELD, DRAINING */
	struct hf_ms empty_since; /* since when it has had no backend; HF_NEVER: it has some */
	struct hf_ms moved_since; /* since when `elsewhere` has been set; HF_NEVER: it is not */
	bool is_in_lease;	  /* the lease names it */
	bool drained;		  /* an operator has drained this VIP */
	struct hf_vip_decision decision; /* the last one that was acted on */
	bool has_changed;		 /* its state has changed since this was cleared */
	bool damped;			 /* it is held until its penalty is low enough */
	bool has_no_router;    /* no router takes routes of its family from this node (sent.h) */
	bool is_filtered;      /* routers were not sent it when it was last announced (sent.h) */
	bool was_accepted;     /* a router has kept its session with this VIP (sent.h) */
	bool may_be_uncovered; /* no other node is known to announce it (cover.h) */
	bool is_uncovered;     /* it is known that no other node does (cover.h) */
	bool is_early; /* ANNOUNCED: before the end of HELD, less than 2 * HF_EARLY_GRACE ago */
	bool is_last_resort;	  /* DRAINING: it stays so, because no other node takes over */
	enum hf_vip_reason fault; /* why it was withdrawn: after a fault it returns later */
	uint32_t penalty;
	struct hf_ms penalty_at;
};

struct hf_announcer {
	struct hf_config_bgp rules; /* a copy: only its times and on_all_down are valid */
	struct hf_vip *vips;	    /* in the order of their prefixes */
	uint32_t count;
	struct hf_ms lease_until;
	bool has_lease;	     /* a lease was taken since the start */
	bool ready;	     /* the last lease says so */
	bool draining;	     /* the last lease says that lbnode is */
	bool drained;	     /* an operator has drained all VIPs of this node */
	bool is_disabled[2]; /* an operator has disabled our protocol of IPv4, or IPv6, in BIRD */
	bool is_shedding;    /* removed VIPs are left out of leases (sent.h) */
	/* Set by the caller: */
	/* The stored drains are those of a release that ignores decisions, and may be newer. */
	bool has_older_drains;
	bool is_forced; /* `draining` withdraws VIPs even if no other node takes over */
	bool has_unattached_link;
};

/* Until the first lease comes, for lease_time at most, adopted VIPs stay as they are. */
void hf_announcer_init(struct hf_announcer *announcer, const struct hf_config_bgp *rules,
		       struct hf_ms now);
void hf_announcer_free(struct hf_announcer *announcer);
/* If the current lease lasts longer than the new rules allow, it is shortened. */
void hf_announcer_set_rules(struct hf_announcer *announcer, const struct hf_config_bgp *rules,
			    struct hf_ms now);

/* Takes over a VIP that a former lbbgp announces, marked as draining or not. Returns 0, -ENOMEM or
 * -ENOSPC. */
int hf_announcer_adopt(struct hf_announcer *announcer, const struct hf_prefix *vip, bool draining,
		       struct hf_ms now);

/* Takes a lease, which is valid for lease_time from when it was sent. Returns 0, or -ENOMEM or
 * -ENOSPC: then the former one stays valid. */
int hf_announcer_renew_lease(struct hf_announcer *announcer, bool ready, bool draining,
			     const struct hf_lease_vip *vips, uint32_t count, struct hf_ms sent);

/* Drains a VIP, or ends its drain, for an operator; NULL: all VIPs of the node. Returns 0, -ENOMEM
 * or -ENOSPC. */
int hf_announcer_drain(struct hf_announcer *announcer, const struct hf_prefix *vip, bool drained,
		       struct hf_ms now);

/* Notes that the VIP's drain, or lack of one, results from this decision. Returns as above. */
int hf_announcer_set_decision(struct hf_announcer *announcer, const struct hf_prefix *vip,
			      struct hf_vip_decision decision, struct hf_ms now);

/* Acts on the decisions of the last lease. Returns whether there is anything new to store. */
bool hf_announcer_apply_decisions(struct hf_announcer *announcer);

/* Lets every VIP change its state where that is due. Returns when to call it again. */
struct hf_ms hf_announcer_tick(struct hf_announcer *announcer, struct hf_ms now);

/* To be called before a turn at `now` that was due at `due`. If the turn is late, leases may have
 * arrived, but not been read yet, so deadlines are extended (lib/base/lateness.h). */
void hf_announcer_extend_deadlines(struct hf_announcer *announcer, struct hf_ms due,
				   struct hf_ms now);

/* Returns NULL if the VIP is not known. */
struct hf_vip *hf_announcer_find(const struct hf_announcer *announcer, const struct hf_prefix *vip);

/* Compares two structs that begin with a prefix. Those within a prefix directly follow it. */
int hf_vips_compare(const void *first, const void *second);

/* Returns the state of an aggregate. It is WITHDRAWN if all VIPs in it are. It is DRAINING, so that
 * routers prefer other nodes, if this node drains or lacks one that they may have. */
enum hf_vip_state hf_announcer_aggregate_state(const struct hf_announcer *announcer,
					       const struct hf_prefix *aggregate);

static inline bool hf_vip_is_advertised(const struct hf_vip *vip)
{
	return vip->state == HF_VIP_ANNOUNCED || vip->state == HF_VIP_DRAINING;
}

/* Its last service has ended, and the next lease removes it. Nobody misses its route. */
static inline bool hf_vip_is_gone(const struct hf_vip *vip)
{
	return vip->reason == HF_VIP_REASON_NO_SERVICE && !vip->drained;
}

/* Returns the reason in words, or "" for HF_VIP_REASON_NONE. */
const char *hf_vip_reason_text(enum hf_vip_reason reason);

#endif
