/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Decides which uplinks work. An uplink is a gateway through which this node reaches its backends.
 * BGP and BFD only show that a router is alive, not that it forwards. No I/O.
 *
 * In each interval, each uplink takes part in a *probe round*: one backend is probed over all paths
 * of its route at once. A lost probe counts against an uplink only if another uplink's probe was
 * answered, so no uplink is blamed for a dead backend or a firewall.
 *
 * An uplink has *failed* if it has lost several rounds in a row. That test is blind if all paths
 * fail together. So an uplink is *silent* if its rounds get no reply on any path, although they
 * probe backends whose agent, lbhost, used to answer.
 */
#ifndef HF_LBNODE_UPLINKS_H
#define HF_LBNODE_UPLINKS_H

#include "lib/kernel/next_hop.h"

#define HF_UPLINKS_MAX	      32
#define HF_UPLINK_INTERVAL_MS 500

#define HF_UPLINK_FALL		4  /* rounds lost in a row, for an uplink to fail */
#define HF_UPLINK_RISE		14 /* rounds answered out of the last 16, for it to recover */
#define HF_UPLINK_SILENT_ROUNDS 10 /* rounds in a row without any reply, for it to be silent */

/* The kinds of probe. A probe through the backend's tunnel proves more than a ping, but only
 * backends with lbhost answer it. */
enum hf_uplink_probe { HF_UPLINK_BY_TUNNEL, HF_UPLINK_BY_PING, HF_UPLINK_PROBE_KINDS };

struct hf_uplink {
	uint32_t ifindex; /* 0: this entry is free */
	struct hf_address via;
	uint32_t family; /* address family of the backends behind it */
	/* A bit for each recent round, set if it was lost; the lowest is the latest. */
	uint16_t loss_history;
	/* Consecutive rounds in which an expected reply came on no path. */
	uint32_t silent_rounds;
	uint32_t idle_intervals; /* intervals since the uplink was last in a round */
	bool is_in_round, has_failed;
	bool was_round_answered; /* the uplink's last round got a reply, on any path */
};

struct hf_probe_round {
	uint16_t backend;
	bool expects_answer; /* the backend's lbhost has answered at some time */
	uint32_t path_count;
	uint8_t uplink[HF_ROUTE_PATHS_MAX]; /* index of each path's uplink */
	/* For each kind of probe, a bitmap of the answered paths. */
	uint32_t answered[HF_UPLINK_PROBE_KINDS];
};

/* Zero-initialize before use. */
struct hf_uplinks {
	struct hf_uplink uplink[HF_UPLINKS_MAX];
	struct hf_probe_round rounds[HF_UPLINKS_MAX];
	uint32_t round_count;
};

/* Returns the uplink of a route to an address of this family, or NULL if it is not known. */
const struct hf_uplink *hf_uplinks_find(const struct hf_uplinks *uplinks,
					const struct hf_route *route, uint32_t family);

/* Adds a probe round over the route's paths to the current interval. Returns NULL if a table is
 * full. */
struct hf_probe_round *hf_uplinks_add_round(struct hf_uplinks *uplinks,
					    const struct hf_fib_match *match, uint32_t family);

/* Whether the backend has answered on all paths, and so is a good one for the next round. */
bool hf_probe_round_is_fully_answered(const struct hf_probe_round *round);

/* Evaluates the interval's probe rounds, and removes them. Returns whether any uplink has failed or
 * recovered. */
bool hf_uplinks_evaluate(struct hf_uplinks *uplinks);

/* Returns one of the route's paths whose uplink has not failed; `hash` chooses among several. If
 * all have failed, returns one whose latest probe was answered, or NULL. */
const struct hf_route *hf_uplinks_choose(const struct hf_uplinks *uplinks,
					 const struct hf_fib_match *match, uint32_t family,
					 uint32_t hash);

static inline bool hf_uplink_is_silent(const struct hf_uplink *uplink)
{
	return uplink && uplink->silent_rounds >= HF_UPLINK_SILENT_ROUNDS;
}

#endif
