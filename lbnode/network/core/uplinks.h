/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Decides which uplinks work: the gateways by which this node reaches its backends. BGP and BFD
 * only show that a router is alive, not that it forwards. No I/O.
 *
 * In each round, each uplink takes part in a *trial*: one backend is probed by all paths of its
 * route at once. A lost probe counts against an uplink only if another one's came back, so a dead
 * backend or a firewall is blamed on none.
 *
 * An uplink has *failed* if it has lost several trials in a row. It is *silent* if nothing comes
 * back by any path, from backends whose lbhost used to answer.
 */
#ifndef HF_LBNODE_UPLINKS_H
#define HF_LBNODE_UPLINKS_H

#include "lib/kernel/next_hop.h"

#define HF_UPLINKS_MAX	      32
#define HF_UPLINK_INTERVAL_MS 500

#define HF_UPLINK_FALL	 4  /* trials lost in a row */
#define HF_UPLINK_RISE	 14 /* trials won, of the last 16 */
#define HF_UPLINK_SILENT 10 /* trials in a row without an answer */

/* Probes in a tunnel say more than pings, but only lbhost answers them. */
enum hf_uplink_probe { HF_UPLINK_BY_TUNNEL, HF_UPLINK_BY_PING, HF_UPLINK_PROBES };

struct hf_uplink {
	uint32_t ifindex; /* 0: this entry is free */
	struct hf_address via;
	uint32_t family;       /* of the backends */
	uint16_t loss_history; /* a bit for each of its last trials; the lowest is the latest */
	uint32_t silent_rounds;
	uint32_t idle_intervals; /* since it was in a trial */
	bool is_in_round, has_failed;
	bool was_answered; /* its last trial, by any path */
};

struct hf_probe_round {
	uint16_t backend;
	bool expects_answer; /* its lbhost has answered at some time */
	uint32_t path_count;
	uint8_t uplink[HF_ROUTE_PATHS_MAX];  /* the index of each path's */
	uint32_t answered[HF_UPLINK_PROBES]; /* a bit for each path */
};

/* All zero at first. */
struct hf_uplinks {
	struct hf_uplink uplink[HF_UPLINKS_MAX];
	struct hf_probe_round rounds[HF_UPLINKS_MAX];
	uint32_t round_count;
};

/* Returns the uplink of a route to an address of this family; NULL: it is not known. */
const struct hf_uplink *hf_uplinks_find(const struct hf_uplinks *uplinks,
					const struct hf_route *route, uint32_t family);

/* Adds a trial to this round. Returns NULL if there is no room. */
struct hf_probe_round *hf_uplinks_add_round(struct hf_uplinks *uplinks,
					    const struct hf_fib_match *match, uint32_t family);

/* Whether the backend has answered by all paths, and so is a good one for the next trial. */
bool hf_probe_round_is_clean(const struct hf_probe_round *round);

/* Judges the trials, and removes them. Returns whether an uplink has failed, or no longer has. */
bool hf_uplinks_evaluate(struct hf_uplinks *uplinks);

/* Returns a path whose uplink works, or NULL. `hash` chooses among several. */
const struct hf_route *hf_uplinks_choose(const struct hf_uplinks *uplinks,
					 const struct hf_fib_match *match, uint32_t family,
					 uint32_t hash);

static inline bool hf_uplink_is_silent(const struct hf_uplink *uplink)
{
	return uplink && uplink->silent_rounds >= HF_UPLINK_SILENT;
}

#endif
