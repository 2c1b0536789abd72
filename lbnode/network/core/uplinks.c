// SPDX-License-Identifier: BSD-2-Clause
/*
 * Tracks which uplinks (gateways towards backends) work, from the results of probe rounds. In a
 * round, one backend is probed over all ECMP paths of its route at once, by pings and through its
 * tunnel. Each path leads through one uplink. A lost probe counts against an uplink only if another
 * path was answered, so no uplink is blamed for a dead backend. The rounds are evaluated once per
 * interval.
 *
 * hf_uplinks_evaluate() updates the uplinks, and hf_uplinks_choose() then picks a working one.
 */
#include "lbnode/network/core/uplinks.h"

#include <stddef.h>

#define IDLE_INTERVALS_MAX 20 /* an uplink that no route has used for this long is forgotten */
#define FALL_MASK	   ((1U << HF_UPLINK_FALL) - 1)

const struct hf_uplink *hf_uplinks_find(const struct hf_uplinks *uplinks,
					const struct hf_route *route, uint32_t family)
{
	for (const struct hf_uplink *uplink = uplinks->uplink;
	     uplink < uplinks->uplink + HF_UPLINKS_MAX; uplink++)
		if (uplink->ifindex && uplink->ifindex == route->ifindex &&
		    uplink->family == family && hf_address_equal(&uplink->via, &route->via))
			return uplink;
	return NULL;
}

/* Returns the index of the path's uplink, or HF_UPLINKS_MAX if the table is full. */
static uint32_t find_or_add(struct hf_uplinks *uplinks, const struct hf_route *path,
			    uint32_t family)
{
	const struct hf_uplink *known = hf_uplinks_find(uplinks, path, family);
	uint32_t at = 0;

	if (known)
		return known - uplinks->uplink;
	while (at < HF_UPLINKS_MAX && uplinks->uplink[at].ifindex)
		at++;
	if (at < HF_UPLINKS_MAX)
		uplinks->uplink[at] =
			(struct hf_uplink){ path->ifindex, path->via, .family = family };
	return at;
}

struct hf_probe_round *hf_uplinks_add_round(struct hf_uplinks *uplinks,
					    const struct hf_fib_match *match, uint32_t family)
{
	struct hf_probe_round round = { .path_count = match->path_count };

	if (uplinks->round_count == HF_UPLINKS_MAX)
		return NULL;
	for (uint32_t i = 0; i < round.path_count; i++) {
		round.uplink[i] = find_or_add(uplinks, &match->path[i], family);
		if (round.uplink[i] == HF_UPLINKS_MAX)
			return NULL;
	}
	for (uint32_t i = 0; i < round.path_count; i++)
		uplinks->uplink[round.uplink[i]].is_in_round = true;
	uplinks->rounds[uplinks->round_count] = round;
	return &uplinks->rounds[uplinks->round_count++];
}

/* Returns a bitmap of the round's answered paths. Pings count only if no tunnel probe was answered,
 * since a path may carry pings and still drop tunnel packets. */
static uint32_t answered_paths(const struct hf_probe_round *round)
{
	return round->answered[HF_UPLINK_BY_TUNNEL] ?: round->answered[HF_UPLINK_BY_PING];
}

/* Whether the backend has answered on all paths. */
bool hf_probe_round_is_fully_answered(const struct hf_probe_round *round)
{
	return round->path_count && answered_paths(round) == (1U << round->path_count) - 1;
}

static void evaluate_round(struct hf_uplinks *uplinks, const struct hf_probe_round *round)
{
	const uint32_t answered = answered_paths(round);

	for (uint32_t i = 0; i < round->path_count; i++) {
		struct hf_uplink *uplink = &uplinks->uplink[round->uplink[i]];

		uplink->was_round_answered = answered;
		/* A reply is expected if the backend's agent, lbhost, has answered before. */
		uplink->silent_rounds =
			!answered && round->expects_answer ? uplink->silent_rounds + 1 : 0;
		/* Shift a bit into the history of the last 16 rounds: 1 if this uplink's probe was
		 * lost. A round without any reply says nothing about a single uplink. */
		if (answered)
			uplink->loss_history = uplink->loss_history << 1 | !(answered & 1U << i);
	}
}

/* Called once per interval. An uplink fails after HF_UPLINK_FALL losses in a row, and recovers when
 * HF_UPLINK_RISE of its last 16 probes were answered. */
static void update_uplink(struct hf_uplink *uplink)
{
	uplink->idle_intervals = uplink->is_in_round ? 0 : uplink->idle_intervals + 1;
	uplink->is_in_round = false;
	if (uplink->idle_intervals >= IDLE_INTERVALS_MAX)
		*uplink = (struct hf_uplink){ .ifindex = 0 };
	else if ((uplink->loss_history & FALL_MASK) == FALL_MASK)
		uplink->has_failed = true;
	else if (__builtin_popcount((uint16_t)~uplink->loss_history) >= HF_UPLINK_RISE)
		uplink->has_failed = false;
}

/* Evaluates and removes the interval's rounds. Returns whether any uplink has failed or
 * recovered. */
bool hf_uplinks_evaluate(struct hf_uplinks *uplinks)
{
	bool has_changed = false;

	for (uint32_t i = 0; i < uplinks->round_count; i++)
		evaluate_round(uplinks, &uplinks->rounds[i]);
	uplinks->round_count = 0;
	for (struct hf_uplink *uplink = uplinks->uplink; uplink < uplinks->uplink + HF_UPLINKS_MAX;
	     uplink++) {
		const bool had_failed = uplink->has_failed;

		update_uplink(uplink);
		has_changed |= uplink->has_failed != had_failed;
	}
	return has_changed;
}

/* Returns one of the route's paths whose uplink has not failed; `hash` chooses among several. If
 * all have failed, returns one whose latest probe was answered, or NULL. */
const struct hf_route *hf_uplinks_choose(const struct hf_uplinks *uplinks,
					 const struct hf_fib_match *match, uint32_t family,
					 uint32_t hash)
{
	const struct hf_route *good[HF_ROUTE_PATHS_MAX], *recovering = NULL;
	uint32_t count = 0;

	for (uint32_t i = 0; i < match->path_count; i++) {
		const struct hf_uplink *uplink = hf_uplinks_find(uplinks, &match->path[i], family);

		if (!uplink || !uplink->has_failed)
			good[count++] = &match->path[i];
		/* The lowest bit of the history is clear, so the latest probe was answered. */
		else if (!(uplink->loss_history & 1))
			recovering = &match->path[i];
	}
	return count ? good[hash % count] : recovering;
}
