/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Decides which VIPs this node announces, and how. Time is an argument; no I/O.
 *
 * lbnode keeps reporting what the node can serve. Each report is a **lease**, which is valid for
 * `lease_time`. A VIP can be served while the lease is valid, the node is ready, and each of the
 * VIP's services has a backend. Each VIP has its own state:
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
 * A VIP with fewer backends than `min_backends` stays ANNOUNCED, but its route is marked in the
 * same way, so that another node or site can win. With `on_all_down: withdraw`, it can't be served.
 *
 * A VIP that other nodes are chosen to announce (vip_sets.h) counts as drained here. This is not a
 * fault. It takes effect after HF_MOVE_GRACE, when the others certainly announce the VIP.
 *
 * HELD lasts `hold_down` after a fault of this node, and ends at once at the first start and after
 * a drain. If the node has repeatedly been unable to reach the backends, the VIP is held longer:
 * route flap damping (RFC 2439, section 4.2) with the figures below.
 *
 * An operator drains a VIP on this node, or on all. The latter is the cluster's **decision**, which
 * each lease repeats. It is acted on once, so that a later command for this node alone stays in
 * force.
 *
 * These precautions help only while another node takes over (cover.h). If none does, a held VIP is
 * announced early, and a drained node's VIP stays DRAINING, as a last resort.
 */
#ifndef HF_BGP_ANNOUNCE_H
#define HF_BGP_ANNOUNCE_H

#include <stdbool.h>
#include <stdint.h>

#include "lib/base/time.h"
#include "lib/config/config.h"
#include "lib/net/address.h"
#include "proto/state.h"

#define HF_VIPS_MAX 4096 /* equal to the limit on services */

/* Route flap damping. Each withdrawal for unreachable backends adds PENALTY to the VIP's penalty,
 * which decays with HALF_LIFE. Above SUPPRESS, the VIP is not announced until its penalty is below
 * REUSE, which takes at most 66 s. */
#define HF_DAMP_PENALTY	  1000
#define HF_DAMP_SUPPRESS  2500
#define HF_DAMP_REUSE	  750
#define HF_DAMP_HALF_LIFE HF_MS(30000)

/* A damped VIP is announced early if no other node seems to announce it, but this node may just
 * have missed their gossip. So during this grace period, the VIP is suppressed again if another
 * node turns out to announce it. Afterwards its penalty is cleared. Other nodes rely on this
 * announcement only after twice the period, because nodes that were damped together all return at
 * once. */
#define HF_EARLY_GRACE HF_MS(5000)

/* How long VIPs stay announced, marked as draining, after lbnode's lease has expired. */
#define HF_NO_LEASE_GRACE HF_MS(60000)

/* How long a VIP stays announced while its pool has no backends. A reload may have changed the
 * pool's discovery source, which needs time to find the backends, and existing flows must not break
 * meanwhile. */
#define HF_EMPTY_GRACE HF_MS(10000)

/* How long this node keeps announcing a VIP that has been reassigned to other nodes, before
 * draining it. The other nodes need a second or two; the rest of the time keeps a node's brief
 * absence from moving VIPs. */
#define HF_MOVE_GRACE HF_MS(10000)

/* Why a VIP is not announced, or its route is less preferred. */
enum hf_vip_reason {
	HF_VIP_REASON_NONE,	    /* the VIP is announced */
	HF_VIP_REASON_NO_LEASE,	    /* lbnode has been silent for too long */
	HF_VIP_REASON_NOT_READY,    /* lbnode says that the node is not ready */
	HF_VIP_REASON_NO_SERVICE,   /* no configured service has the VIP */
	HF_VIP_REASON_NO_BACKENDS,  /* a pool has no backends, or operators disabled them all */
	HF_VIP_REASON_FEW_BACKENDS, /* a pool has too few usable backends, as all nodes agree */
	HF_VIP_REASON_UNREACHABLE,  /* this node reaches too few backends */
	HF_VIP_REASON_CUT_OFF,	    /* see hf_lease_vip.is_cut_off */
	HF_VIP_REASON_ALONE,
	HF_VIP_REASON_NODE_DRAINED,
	HF_VIP_REASON_VIP_DRAINED,
	HF_VIP_REASON_ELSEWHERE, /* enough other nodes are chosen to announce the VIP */
	/* A BGP session attracts traffic to an interface that has no data plane attached. */
	HF_VIP_REASON_UNATTACHED_LINK,
	HF_VIP_REASON_HOLD_DOWN,
	HF_VIP_REASON_DAMPED,
};

#define HF_ORIGIN_TEXT_SIZE 121 /* fits the longest author or reason that lbctl accepts */

/* Who has asked for a drain, and why. */
struct hf_drain_origin {
	uint64_t set_at; /* in ms since 1970; 0: unknown, since the drain has come by a lease */
	char author[HF_ORIGIN_TEXT_SIZE], reason[HF_ORIGIN_TEXT_SIZE];
};

/* An operator's decision to drain or undrain a VIP on all nodes. */
struct hf_vip_decision {
	uint64_t version; /* 0: there was no decision */
	bool is_drained;
};

/* What lbnode reports about a VIP in a lease. If the VIP has several services, the counts are those
 * of the service that lacks the most backends. */
struct hf_lease_vip {
	struct hf_prefix prefix; /* the VIP: a single address or a prefix */
	uint32_t usable;    /* backends that are up, by the cluster's verdicts, and may serve */
	uint32_t reachable; /* usable backends that this node can forward to */
	uint32_t needed;
	uint32_t enabled;  /* backends that are not disabled, whether up or down */
	uint32_t routable; /* enabled backends for which this node has a next hop */
	uint32_t nodes;	   /* number of nodes that should announce the VIP; 0: all */
	bool is_removed;   /* the VIP has no service any more, but still has flows */
	bool elsewhere;	   /* other nodes are chosen to announce the VIP, and this one is not */
	bool is_cut_off;   /* no uplink to its backends works, or only other nodes reach them */
	struct hf_vip_decision decision;
	char service[24];
};

struct hf_vip {
	struct hf_lease_vip facts;
	enum hf_vip_state state;
	enum hf_vip_reason reason;
	struct hf_ms since;	  /* when the state was entered */
	struct hf_ms until;	  /* end of the state HELD or DRAINING */
	struct hf_ms empty_since; /* since when the VIP has had no backend; HF_NEVER: it has some */
	struct hf_ms moved_since; /* since when `elsewhere` has been set; HF_NEVER: it is not */
	bool is_in_lease;	  /* the last lease lists the VIP */
	bool drained;		  /* an operator has drained this VIP */
	struct hf_vip_decision decision; /* the last cluster-wide drain decision that was applied */
	struct hf_drain_origin origin;	 /* set by the caller */
	bool has_changed;     /* the state has changed since the caller cleared this flag */
	bool is_fault_logged; /* for the caller: its last message about the VIP was of a fault */
	bool damped;	      /* the VIP is held until its penalty is low enough */
	/* No router accepts routes of the VIP's family from this node (sent.h). */
	bool has_no_router;
	/* BIRD did not send the VIP to routers when it was last announced (sent.h). */
	bool is_filtered;
	bool was_accepted;     /* a router kept its session up after receiving this VIP (sent.h) */
	bool may_be_uncovered; /* no other node is known to announce the VIP (cover.h) */
	bool is_uncovered;     /* it is certain that no other node announces the VIP (cover.h) */
	/* The VIP was announced before its hold-down ended, because no other node is known to
	 * announce it. Cleared after 2 * HF_EARLY_GRACE at the latest. */
	bool is_early;
	bool is_last_resort;	/* the VIP stays DRAINING because no other node takes over */
	bool is_less_preferred; /* ANNOUNCED, but with too few backends; `reason` says why */
	/* The fault that last withdrew the VIP. If set, a hold-down precedes the next
	 * announcement. */
	enum hf_vip_reason fault;
	uint32_t penalty;
	struct hf_ms penalty_at;
};

struct hf_announcer {
	struct hf_config_bgp rules; /* a copy: only its times and on_all_down are valid */
	struct hf_vip *vips;	    /* sorted by prefix */
	uint32_t count;
	struct hf_ms lease_until;
	bool has_lease;		       /* a lease has arrived since the start */
	bool ready;		       /* the node is ready, according to the last lease */
	bool draining;		       /* lbnode is draining, according to the last lease */
	bool drained;		       /* an operator has drained all VIPs of this node */
	struct hf_drain_origin origin; /* of that drain; set by the caller */
	bool is_disabled[2]; /* an operator has disabled our protocol of IPv4, or IPv6, in BIRD */
	/* VIPs of removed services are being dropped, to get below a router's prefix limit
	 * (sent.h). */
	bool is_shedding;
	/* The caller sets the following fields. */
	bool is_alone;	/* the node has heard no peer since it started */
	bool is_forced; /* `draining` withdraws VIPs even if no other node takes over */
	bool has_unattached_link;
};

/* Initializes the announcer. VIPs adopted from a previous lbbgp keep their state until lbnode's
 * first lease arrives, or lease_time has passed. */
void hf_announcer_init(struct hf_announcer *announcer, const struct hf_config_bgp *rules,
		       struct hf_ms now);
void hf_announcer_free(struct hf_announcer *announcer);
/* Applies a reloaded configuration. Shortens the current lease if it would outlast the new
 * lease_time. */
void hf_announcer_set_rules(struct hf_announcer *announcer, const struct hf_config_bgp *rules,
			    struct hf_ms now);

/* Adopts a VIP that the previous lbbgp still announces, as draining or not. Returns 0, -ENOMEM or
 * -ENOSPC. */
int hf_announcer_adopt(struct hf_announcer *announcer, const struct hf_prefix *vip, bool draining,
		       struct hf_ms now);

/* Applies a new lease, which is valid for lease_time from when it was sent. Returns 0, -ENOMEM or
 * -ENOSPC. After an error, the previous lease stays valid. */
int hf_announcer_renew_lease(struct hf_announcer *announcer, bool ready, bool draining,
			     const struct hf_lease_vip *vips, uint32_t count, struct hf_ms sent);

/* Drains a VIP, or ends its drain, for an operator; NULL: all VIPs of the node. Returns 0, -ENOMEM
 * or -ENOSPC. */
int hf_announcer_drain(struct hf_announcer *announcer, const struct hf_prefix *vip, bool drained,
		       struct hf_ms now);

/* Records `decision` as the last cluster-wide drain decision applied to the VIP, so that it is not
 * applied again. Returns 0, -ENOMEM or -ENOSPC. */
int hf_announcer_set_decision(struct hf_announcer *announcer, const struct hf_prefix *vip,
			      struct hf_vip_decision decision, struct hf_ms now);

/* Drains or undrains VIPs according to new cluster-wide decisions in lbnode's last lease. Returns
 * true if the drains must be saved. */
bool hf_announcer_apply_decisions(struct hf_announcer *announcer);

/* Makes all state changes of VIPs that are due. Returns when to call it again. */
struct hf_ms hf_announcer_tick(struct hf_announcer *announcer, struct hf_ms now);

/* Call this before a tick at `now` that was due at `due`. If the tick is late, leases may have
 * arrived without being read yet, so deadlines are extended (lib/base/lateness.h). */
void hf_announcer_extend_deadlines(struct hf_announcer *announcer, struct hf_ms due,
				   struct hf_ms now);

/* Returns NULL if the VIP is not known. */
struct hf_vip *hf_announcer_find(const struct hf_announcer *announcer, const struct hf_prefix *vip);

/* Compares two structs that begin with a prefix, for sorting. A prefix sorts directly before the
 * prefixes that it contains. */
int hf_vips_compare(const void *first, const void *second);

/* Returns the state of an aggregate route. The aggregate is WITHDRAWN if all VIPs in it are. It is
 * DRAINING, so that routers prefer other nodes, if this node drains or lacks a VIP that other nodes
 * may have. */
enum hf_vip_state hf_announcer_aggregate_state(const struct hf_announcer *announcer,
					       const struct hf_prefix *aggregate);

static inline bool hf_vip_is_advertised(const struct hf_vip *vip)
{
	return vip->state == HF_VIP_ANNOUNCED || vip->state == HF_VIP_DRAINING;
}

/* Returns true if the VIP's last service has ended, so that the next lease removes the VIP. Its
 * route is not needed any more. */
static inline bool hf_vip_is_gone(const struct hf_vip *vip)
{
	return vip->reason == HF_VIP_REASON_NO_SERVICE && !vip->drained;
}

/* Returns the reason in words, or "" for HF_VIP_REASON_NONE. */
const char *hf_vip_reason_text(enum hf_vip_reason reason);

#endif
