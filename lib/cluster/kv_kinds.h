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
 *  w override             decision     an operator       by a tombstone         yes
 *    its automatic drain  observation  a node            by its node, or 60 s   yes
 *  h hold                 decision     an operator       by a tombstone         yes
 *  a preferred backend    decision     an operator, or   never                  yes; outranked if
 *                                      the next to serve                        `preempt: false`
 *  V drain of a VIP       decision     an operator       by its undrain         yes
 *  R revision             decision     an operator       64 revisions later     yes
 *  c order, for 0.4.0     decision     an operator       never                  yes
 *  e ruling, for 0.4.0    decision     an operator       when its key is reused yes
 *  m member               decision     that node, or     by a tombstone         yes
 *                                      an operator
 *  v verdict              observation  any checker       after 7 days           as a private guess
 *  o vote                 observation  a checker         after 30 s             no
 *  t half-open backend    observation  release c0cc5437  with its verdict       no
 *  s self-checker         observation  that backend      never                  outranked
 *  r reported weight      observation  a checker         after a day            outranked
 *  j slow start           observation  any node          10 minutes after it    outranked
 *  x removed backend      observation  any node          after 30 s             outranked
 *  q request for checkers observation  any node          after 30 s             no
 *  l lack of a backend    observation  each node         after 30 s             no
 *  d removed, draining    observation  any node          with the drain         outranked
 *    only on some nodes   observation  any node          after 2 minutes        outranked
 *  u UDP exceptions       observation  each node         after 2 minutes        outranked
 *  T digests of pools     observation  each node         after 2 minutes        no
 *  n a node's addresses   observation  that node         after a day            outranked
 *  P probes that arrive   observation  each node         after 30 s             no
 *  F filtered probes      observation  each node         after 30 s             no
 *
 * A kind that this release does not know is treated as a decision.
 */
#ifndef HF_CLUSTER_KV_KINDS_H
#define HF_CLUSTER_KV_KINDS_H

#include <stdint.h>

#include "lib/cluster/stamp.h"

/* The first byte of a KV entry's key. The file that is named has the rest of the entry's format. */
enum hf_kv_kind {
	HF_KV_OVERRIDE = 'w',	       /* lbnode/health/core/override.h */
	HF_KV_HOLD = 'h',	       /* lbnode/health/core/override.h */
	HF_KV_PREFERRED_BACKEND = 'a', /* lbnode/health/core/active.h */
	HF_KV_VIP_DRAIN = 'V',	       /* lbnode/announce/core/vip_drain.h */
	HF_KV_REVISION = 'R',	       /* lbnode/config/core/revisions.h */
	HF_KV_APPLIED = 'c',	       /* lbnode/config/core/compat.c */
	HF_KV_RULING = 'e',	       /* lbnode/config/core/compat.c */
	HF_KV_MEMBER = 'm',	       /* lbnode/config/core/node_membership.h */
	HF_KV_VERDICT = 'v',	       /* lbnode/health/core/verdict.h */
	HF_KV_VOTE = 'o',	       /* lbnode/health/core/verdict.h */
	HF_KV_HALF_OPEN = 't',	       /* lbnode/health/core/verdict.h */
	HF_KV_SELF_CHECKER = 's',      /* lbnode/health/core/verdict.h */
	HF_KV_WEIGHT = 'r',	       /* lbnode/health/core/reported_weight.h */
	HF_KV_SLOW_START = 'j',	       /* lbnode/health/core/slow_start.c */
	HF_KV_REMOVED_BACKEND = 'x',   /* lbnode/health/core/removed_kv.h */
	HF_KV_CHECKER_REQUEST = 'q',   /* lbnode/health/core/checkers.c */
	HF_KV_LACKS_BACKEND = 'l',     /* lbnode/health/core/checkers.c */
	HF_KV_DRAIN = 'd',	       /* lbnode/plan/core/drain_kv.h */
	HF_KV_UDP_SLOTS = 'u',	       /* lbnode/forwarding/pools_udp.c */
	HF_KV_POOL_DIGESTS = 'T',      /* lbnode/forwarding/table_digests.c */
	HF_KV_ADDRESSES = 'n',	       /* lbnode/plan/core/address_kv.h */
	HF_KV_PROBES_ARRIVED = 'P',    /* lbnode/reach/core/blackhole_detection.h */
	HF_KV_PROBES_FILTERED = 'F',   /* lbnode/reach/core/blackhole_detection.h */
};

enum hf_kv_class {
	HF_KV_DECISION,
	HF_KV_OBSERVATION,	     /* restored from disk into the KV store, but outranked */
	HF_KV_TRANSIENT_OBSERVATION, /* not restored from disk into the KV store */
};

static inline enum hf_kv_class hf_kv_class_of(uint8_t kind)
{
	switch (kind) {
	case HF_KV_VERDICT:
	case HF_KV_VOTE:
	case HF_KV_HALF_OPEN:
	case HF_KV_CHECKER_REQUEST:
	case HF_KV_LACKS_BACKEND:
	case HF_KV_POOL_DIGESTS:
	case HF_KV_PROBES_ARRIVED:
	case HF_KV_PROBES_FILTERED:
		return HF_KV_TRANSIENT_OBSERVATION;
	case HF_KV_SELF_CHECKER:
	case HF_KV_WEIGHT:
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

/*
 * Except for verdicts and revisions, a version is a time in ms since 1970, raised above that of the
 * entry which it replaces. A decision raises it by a whole step. What nodes do to a decision by
 * themselves, such as correcting its dates or ending it when its time is up, stays within that
 * step. So it never outranks the next decision.
 */
#define HF_KV_VERSION_STEP 16

/* Returns the version for an entry that is restored from disk. The version is moved to before the
 * cluster's clock began, so any live entry outranks it. Restored entries keep their order among
 * each other. */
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
