/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * All kinds of KV entries (kv_store.h), and the rule that they follow. tests/sim/state checks it.
 *
 * A **decision** holds until a later decision replaces it. It is later if its author knew the other
 * one; a clock decides only between authors who did not know of each other. It is on disk before
 * its command succeeds, its end leaves a tombstone, and no node refuses it because of its date.
 *
 * An **observation** holds while its observer renews it. It never replaces a decision. One that was
 * read from disk is only a first guess after a start, and any live one outranks it.
 *
 *    kind                 class        author            ends                   on disk
 *  w disable              decision     an operator       by a tombstone         yes
 *    automatic drain      observation  a node            by its node, or 60 s   yes
 *  h drain                decision     an operator       by a tombstone         yes
 *  W operator's weight    decision     an operator       by a tombstone         yes
 *  a preferred backend    decision     an operator, or   never                  yes; outranked if
 *                                      the next to serve                        `preempt: false`
 *  V drain of a VIP       decision     an operator       by its undrain         yes
 *  R revision             decision     an operator       64 revisions later     yes
 *  m member               decision     that node, or     by a tombstone         yes
 *                                      an operator
 *  v verdict              observation  any checker       after 7 days           as a private guess
 *  o vote                 observation  a checker         after 30 s             no
 *  s self-checker         observation  that backend      never                  outranked
 *  r reported weight      observation  a checker         after a day            outranked
 *  b balance factor     observation  a pool's leader   after 2 minutes        outranked
 *  B balance leader     observation  that node         after 20 s             outranked
 *  j slow start           observation  any node          10 minutes after it    outranked
 *  x removed backend      observation  any node          after 30 s             outranked
 *  q request for checkers observation  any node          after 30 s             no
 *  l lack of a backend    observation  each node         after 30 s             no
 *  C contacts             observation  each node         after 2 minutes        no
 *  d removed, draining    observation  any node          with the drain         outranked
 *    only on some nodes   observation  any node          after 2 minutes        outranked
 *  u UDP exceptions       observation  each node         after 2 minutes        outranked
 *  T digests of pools     observation  each node         after 2 minutes        no
 *  n a node's addresses   observation  that node         after a day            outranked
 *  P probes that arrive   observation  each node         after 30 s             no
 *  F filtered probes      observation  each node         after 30 s             no
 *
 * A kind that this release does not know is treated as a decision. The kinds c, e and t are
 * retired (lbnode/migration/core/entries.h), and must not be used again.
 */
#ifndef HF_CLUSTER_KV_KINDS_H
#define HF_CLUSTER_KV_KINDS_H

#include <stdbool.h>
#include <stdint.h>

#include "lib/cluster/stamp.h"

/* The kind of a KV entry, which is the first byte of its key. The file named beside each kind
 * describes the rest of its format. */
enum hf_kv_kind {
	/* A backend's disable and automatic drain: lbnode/health/core/override.h. */
	HF_KV_OVERRIDE = 'w',
	/* An operator's drain of a backend or node: lbnode/health/core/override.h. */
	HF_KV_DRAIN_OVERRIDE = 'h',
	/* An operator's weight of a backend: lbnode/health/core/override.h. */
	HF_KV_WEIGHT_OVERRIDE = 'W',
	/* Which backend of a pool is to be the active one: lbnode/health/core/active.h. */
	HF_KV_PREFERRED_BACKEND = 'a',
	/* An operator's request to drain one VIP: lbnode/announce/core/vip_drain.h. */
	HF_KV_VIP_DRAIN = 'V',
	/* One revision in the history of the configuration: lbnode/config/core/revisions.h. */
	HF_KV_REVISION = 'R',
	/* A node's membership in the cluster: lbnode/config/core/node_membership.h. */
	HF_KV_MEMBER = 'm',
	/* The cluster's verdict on whether a backend is up: lbnode/health/core/verdict.h. */
	HF_KV_VERDICT = 'v',
	/* One node's health check result for a backend: lbnode/health/core/verdict.h. */
	HF_KV_VOTE = 'o',
	/* A backend that is a node, and checks itself: lbnode/health/core/verdict.h. */
	HF_KV_SELF_CHECKER = 's',
	/* The weight that a backend reports: lbnode/health/core/reported_weight.h. */
	HF_KV_WEIGHT = 'r',
	/* The factor by which `balance` scales a weight: lbnode/health/core/factor_kv.h. */
	HF_KV_FACTOR = 'b',
	/* The node that publishes a pool's factors: lbnode/health/core/factor_kv.h. */
	HF_KV_FACTOR_LEADER = 'B',
	/* A backend whose weight is being ramped up: lbnode/health/core/slow_start.c. */
	HF_KV_SLOW_START = 'j',
	/* A backend that was removed from its pool: lbnode/health/core/removed_kv.h. */
	HF_KV_REMOVED_BACKEND = 'x',
	/* A request that more nodes check a backend: lbnode/health/core/checkers.c. */
	HF_KV_CHECKER_REQUEST = 'q',
	/* A node does not have a backend: lbnode/health/core/checkers.c. */
	HF_KV_LACKS_BACKEND = 'l',
	/* The backends that a node has reached: lbnode/health/core/contact.c. */
	HF_KV_CONTACTS = 'C',
	/* The drain of something removed from the configuration: lbnode/plan/core/drain_kv.h. */
	HF_KV_DRAIN = 'd',
	/* Slots with UDP flows on another backend than the table's:
	 * lbnode/forwarding/pools_udp.c. */
	HF_KV_UDP_SLOTS = 'u',
	/* Digests of a node's pools, for comparison: lbnode/forwarding/table_digests.c. */
	HF_KV_POOL_DIGESTS = 'T',
	/* The IP addresses that a node reports as its own: lbnode/plan/core/address_kv.h. */
	HF_KV_ADDRESSES = 'n',
	/* Probes that have reached a node: lbnode/reach/core/blackhole_detection.h. */
	HF_KV_PROBES_ARRIVED = 'P',
	/* Probes that are filtered on their way: lbnode/reach/core/blackhole_detection.h. */
	HF_KV_PROBES_FILTERED = 'F',
};

static inline bool hf_kv_is_override(uint8_t kind)
{
	return kind == HF_KV_OVERRIDE || kind == HF_KV_DRAIN_OVERRIDE ||
	       kind == HF_KV_WEIGHT_OVERRIDE;
}

enum hf_kv_class {
	HF_KV_DECISION,
	/* Restored from disk after a restart, but with so low a version that any live entry
	 * replaces it. */
	HF_KV_OBSERVATION,
	HF_KV_TRANSIENT_OBSERVATION, /* not restored from disk after a restart */
};

static inline enum hf_kv_class hf_kv_class_of(uint8_t kind)
{
	switch (kind) {
	case HF_KV_VERDICT:
	case HF_KV_VOTE:
	case HF_KV_CHECKER_REQUEST:
	case HF_KV_LACKS_BACKEND:
	case HF_KV_CONTACTS:
	case HF_KV_POOL_DIGESTS:
	case HF_KV_PROBES_ARRIVED:
	case HF_KV_PROBES_FILTERED:
		return HF_KV_TRANSIENT_OBSERVATION;
	case HF_KV_SELF_CHECKER:
	case HF_KV_WEIGHT:
	case HF_KV_FACTOR:
	case HF_KV_FACTOR_LEADER:
	case HF_KV_SLOW_START:
	case HF_KV_REMOVED_BACKEND:
	case HF_KV_DRAIN:
	case HF_KV_UDP_SLOTS:
	case HF_KV_ADDRESSES:
		return HF_KV_OBSERVATION;
	default:
		return HF_KV_DECISION;
	}
}

#define HF_KV_QUOTA 65536
/* For the kinds of which each backend may need an entry from each of its checkers. */
#define HF_KV_BACKENDS_QUOTA 262144

/* Returns how many entries of this kind a store takes, or 0 if the kind is unknown. All unknown
 * kinds share one HF_KV_QUOTA. */
static inline uint32_t hf_kv_quota_of(enum hf_kv_kind kind)
{
	switch (kind) {
	case HF_KV_OVERRIDE:
	case HF_KV_DRAIN_OVERRIDE:
	case HF_KV_WEIGHT_OVERRIDE:
	case HF_KV_VERDICT:
	case HF_KV_VOTE:
	case HF_KV_WEIGHT:
		return HF_KV_BACKENDS_QUOTA;
	case HF_KV_PREFERRED_BACKEND:
	case HF_KV_VIP_DRAIN:
	case HF_KV_REVISION:
	case HF_KV_MEMBER:
	case HF_KV_SELF_CHECKER:
	case HF_KV_FACTOR:
	case HF_KV_FACTOR_LEADER:
	case HF_KV_SLOW_START:
	case HF_KV_REMOVED_BACKEND:
	case HF_KV_CHECKER_REQUEST:
	case HF_KV_LACKS_BACKEND:
	case HF_KV_CONTACTS:
	case HF_KV_DRAIN:
	case HF_KV_UDP_SLOTS:
	case HF_KV_POOL_DIGESTS:
	case HF_KV_ADDRESSES:
	case HF_KV_PROBES_ARRIVED:
	case HF_KV_PROBES_FILTERED:
		return HF_KV_QUOTA;
	}
	return 0;
}

/*
 * The minimum by which a new decision, such as an operator's override, raises the version of the KV
 * entry that it replaces. Automatic updates of a decision, such as ending it when its time is up,
 * raise the version by less. So they never win over the next decision. Versions are times in ms
 * since 1970, except those of verdicts and revisions.
 */
#define HF_KV_VERSION_STEP 16

/* Returns the version for an entry that is restored from disk. Versions are times in ms, and this
 * one is moved back to before 2026, when the cluster's clock begins. So any live entry wins over
 * it, and restored entries keep their order among each other. */
static inline uint64_t hf_kv_version_outranked(uint64_t version)
{
	return version >= HF_STAMP_EPOCH_MS ? version - HF_STAMP_EPOCH_MS : version;
}

/* Returns the version of an entry that is made at `now_ms`. `previous` is the version of the entry
 * that it replaces, or 0. */
static inline uint64_t hf_kv_version_after(uint64_t previous, uint64_t now_ms)
{
	if (previous < HF_STAMP_EPOCH_MS)
		previous += HF_STAMP_EPOCH_MS;
	return previous + HF_KV_VERSION_STEP > now_ms ? previous + HF_KV_VERSION_STEP : now_ms;
}

#endif
