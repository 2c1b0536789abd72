// SPDX-License-Identifier: BSD-2-Clause
/* Avoids failed uplinks (routers next to this node) by choosing another of a route's ECMP paths.
 * This is done for the data plane's next hops, and for the kernel's own traffic, such as gossip and
 * health checks. For the latter, the kernel gets host routes, called detours. */
#include <stdlib.h>
#include <string.h>

#include "lbnode/bpf/maps/backend_entry.h"
#include "lbnode/forwarding/internal.h"
#include "lib/base/log.h"
#include "lib/base/mix.h"
#include "lib/kernel/repairs.h"

static bool has_uplink_failed(const struct hf_forwarding *f, const struct hf_route *path,
			      uint32_t family)
{
	const struct hf_uplink *uplink = hf_uplinks_find(&f->uplinks, path, family);

	return uplink && uplink->has_failed;
}

/* Stores a working path to `to` in *path. Returns false unless the route has both a failed path and
 * a working one. */
static bool find_other_path(const struct hf_forwarding *f, const struct hf_address *to,
			    struct hf_route *path)
{
	const uint32_t hash = hf_hash_mix64(to->word[0] ^ to->word[1] ^ to->word[2] ^ to->word[3]);
	const struct hf_route *other = NULL;
	struct hf_fib_match match;

	if (hf_netlink_route_paths(f->netlink, to, &match) < 0)
		return false;
	for (uint32_t i = 0; i < match.path_count && !other; i++)
		if (has_uplink_failed(f, &match.path[i], to->family))
			other = hf_uplinks_choose(&f->uplinks, &match, to->family, hash);
	if (other)
		*path = *other;
	return other;
}

void hf_rerouting_avoid_failed(const struct hf_forwarding *f, const struct hf_address *to,
			       struct hf_route *route)
{
	if (has_uplink_failed(f, route, to->family))
		find_other_path(f, to, route);
}

/* Fills `detours` for the other nodes (peers) and backends that need one, and returns their number.
 * Peers come first, in case not all backends fit. `next` advances only if its entry is needed. */
static uint32_t build_detours(const struct hf_forwarding *f,
			      struct hf_detour detours[HF_DETOURS_MAX])
{
	struct hf_detour *next = detours;

	_Static_assert(HF_MAX_PEERS <= HF_DETOURS_MAX, "there is room for all nodes");
	for (uint32_t i = 1; i < HF_MAX_PEERS; i++) {
		next->to = hf_backend_entry_address(&f->cluster.peer[i]);
		next += f->cluster.peer[i].encapsulation != HF_ENCAP_NONE &&
			find_other_path(f, &next->to, &next->path);
	}
	for (uint32_t id = 1; id < f->backends->id_end && next < detours + HF_DETOURS_MAX; id++) {
		const struct hf_backend_info *info = hf_backends_get(f->backends, id);

		next->to = info->address;
		next += hf_backend_exists(info) && find_other_path(f, &next->to, &next->path);
	}
	return next - detours;
}

/* Updates the kernel's detours if routes may have changed. Does nothing while no uplink has failed
 * and no detour is left to remove. */
void hf_rerouting_update_detours(struct hf_forwarding *f)
{
	bool is_needed = f->detour_count;
	struct hf_detour *wanted;
	uint32_t count;
	int err = 0;

	for (uint32_t i = 0; i < HF_UPLINKS_MAX; i++)
		is_needed |= f->uplinks.uplink[i].has_failed;
	wanted = is_needed && f->are_detours_stale ? calloc(HF_DETOURS_MAX, sizeof(*wanted)) : NULL;
	if (!wanted)
		return;
	count = build_detours(f, wanted);
	/* Install the detours if they have changed. Otherwise only restore any that another program
	 * has deleted. */
	if (count != f->detour_count ||
	    (count && memcmp(wanted, f->detours, count * sizeof(*wanted)) != 0))
		err = hf_detours_set(wanted, count);
	else if (hf_detours_restore(wanted, count) &&
		 hf_repair_record("the routes around a failed uplink", HF_REPAIR_RESTORED,
				  hf_now()))
		hf_warning("another program had removed the routes around a failed uplink, or "
			   "their rule: they are back");
	if (err)
		hf_warning("can't lead gossip and checks around a failed uplink: %s; remove its "
			   "routes, as by `birdc disable SESSION`",
			   strerror(-err));
	free(f->detours);
	f->detours = wanted;
	f->detour_count = count;
	f->are_detours_stale = false;
}
