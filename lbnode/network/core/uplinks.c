// SPDX-License-Identifier: BSD-2-Clause
/* Tracks which uplinks (gateways towards backends) work, from the results of probe rounds. In a
 * round, one backend is probed over all paths of its route at once. A lost probe counts against an
 * uplink only if another path was answered. */
#include "lbnode/network/core/uplinks.h"

#include <stddef.h>

#define IDLE_INTERVALS_MAX 20 /* an uplink that no route has used for this long is forgotten */
#define FALL_MASK	   ((1U << HF_UPLINK_FALL) - 1)

const struct hf_uplink *hf_uplinks_find(const struct hf_uplinks *uplinks,
					const struct hf_route *route, uint32_t family)
{
	for (const struct hf_uplink *u = uplinks->uplink; u < uplinks->uplink + HF_UPLINKS_MAX; u++)
		if (u->ifindex && u->ifindex == route->ifindex && u->family == family &&
		    hf_address_equal(&u->via, &route->via))
			return u;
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

static uint32_t answered_paths(const struct hf_probe_round *round)
{
	return round->answered[HF_UPLINK_BY_TUNNEL] ?: round->answered[HF_UPLINK_BY_PING];
}

bool hf_probe_round_is_clean(const struct hf_probe_round *round)
{
	return round->path_count && answered_paths(round) == (1U << round->path_count) - 1;
}

static void evaluate_round(struct hf_uplinks *uplinks, const struct hf_probe_round *round)
{
	const uint32_t answered = answered_paths(round);

	for (uint32_t i = 0; i < round->path_count; i++) {
		struct hf_uplink *u = &uplinks->uplink[round->uplink[i]];

		u->was_answered = answered;
		u->silent_rounds = !answered && round->expects_answer ? u->silent_rounds + 1 : 0;
		if (answered)
			u->loss_history = u->loss_history << 1 | !(answered & 1U << i);
	}
}

static void update_uplink(struct hf_uplink *u)
{
	u->idle_intervals = u->is_in_round ? 0 : u->idle_intervals + 1;
	u->is_in_round = false;
	if (u->idle_intervals >= IDLE_INTERVALS_MAX)
		*u = (struct hf_uplink){ .ifindex = 0 };
	else if ((u->loss_history & FALL_MASK) == FALL_MASK)
		u->has_failed = true;
	else if (__builtin_popcount((uint16_t)~u->loss_history) >= HF_UPLINK_RISE)
		u->has_failed = false;
}

bool hf_uplinks_evaluate(struct hf_uplinks *uplinks)
{
	bool has_changed = false;

	for (uint32_t i = 0; i < uplinks->round_count; i++)
		evaluate_round(uplinks, &uplinks->rounds[i]);
	uplinks->round_count = 0;
	for (struct hf_uplink *u = uplinks->uplink; u < uplinks->uplink + HF_UPLINKS_MAX; u++) {
		const bool had_failed = u->has_failed;

		update_uplink(u);
		has_changed |= u->has_failed != had_failed;
	}
	return has_changed;
}

/* If all uplinks have failed, prefers one whose latest probe was answered. */
const struct hf_route *hf_uplinks_choose(const struct hf_uplinks *uplinks,
					 const struct hf_fib_match *match, uint32_t family,
					 uint32_t hash)
{
	const struct hf_route *good[HF_ROUTE_PATHS_MAX], *recovering = NULL;
	uint32_t count = 0;

	for (uint32_t i = 0; i < match->path_count; i++) {
		const struct hf_uplink *u = hf_uplinks_find(uplinks, &match->path[i], family);

		if (!u || !u->has_failed)
			good[count++] = &match->path[i];
		else if (!(u->loss_history & 1))
			recovering = &match->path[i];
	}
	return count ? good[hash % count] : recovering;
}
