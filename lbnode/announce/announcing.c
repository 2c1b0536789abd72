// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/announce/announcing.h"

#include <errno.h>
#include <stdlib.h>

#include "lbnode/announce/l2_announcer.h"
#include "lbnode/announce/lease_client.h"
#include "lbnode/announce/readiness.h"
#include "lbnode/forwarding/forwarding.h"
#include "lbnode/lbnode.h"
#include "lbnode/network/auto_interfaces.h"
#include "lbnode/network/interfaces.h"
#include "lbnode/network/path_probes.h"
#include "lbnode/plan/planner.h"
#include "lbnode/sync/sync_client.h"
#include "lib/config/config.h"
#include "lib/kernel/ask_kernel.h"

/* If a check fails, the other nodes tell whose fault that is. Without them, the check may still be
 * wrong, so the backend must be silent altogether. */
static bool is_way_silent(const struct hf_announcing_needs *n, uint16_t id,
			  const struct hf_health_target *check)
{
	const struct hf_uplink *uplink = hf_forwarding_uplink(n->forwarding, id);

	if (!check)
		return hf_uplink_is_silent(uplink);
	if (hf_health_is_locally_up(check) || !n->lbnode->config->cluster.seed_count ||
	    !hf_health_has_lost_cluster(n->health))
		return false;
	return uplink ? !uplink->was_answered : !hf_path_probes_heard(n->path_probes, id);
}

static struct hf_lease_way check_backend(void *context, const struct hf_config_pool *pool,
					 const struct hf_pool_member *member)
{
	const struct hf_announcing_needs *n = context;
	const uint64_t key = hf_health_key(pool->name, member->identity);
	const struct hf_health_target *t = hf_health_find_target(n->health, key);
	const uint16_t id = hf_backends_id(n->backends, member->identity);
	const bool is_checked = t && t->is_checked_here;

	return (struct hf_lease_way){
		.is_reached = hf_forwarding_reaches(n->forwarding, id),
		.is_good = !is_checked || !hf_health_fails_only_here(n->health, t, hf_now()),
		.is_silent = is_way_silent(n, id, is_checked ? t : NULL),
		.node = pool->has_one_active ? hf_self_checker_read(hf_health_board(n->health), key)
					     : 0,
	};
}

static bool fill_lease(void *context, struct hf_lease *lease)
{
	const struct hf_announcing_needs *n = context;
	const struct hf_plan *plan = hf_planner_plan(n->planner);
	const struct hf_leaving *leaving = &n->forwarding->pools->leaving;
	uint32_t most = plan->config->service_count + leaving->count;
	struct hf_lease_vip *vips = calloc(most + 1, sizeof(*vips));
	int count = vips ? hf_lease_fill(plan, check_backend, context, vips) : -ENOMEM;
	const char *why_not = hf_readiness_why_not(n->readiness);

	if (count < 0) {
		free(vips);
		return false;
	}
	hf_readiness_update_drain(n->readiness); /* a hold may have come with the last notices */
	hf_l2_announcer_set_cut_off(n->steadying, hf_lease_is_cut_off(vips, (uint32_t)count));
	*lease = (struct hf_lease){
		.ready = !why_not,
		.draining = n->readiness->draining,
		.is_forced = n->readiness->drain.is_forced,
		.why_not = why_not ? why_not : "",
		.interfaces = n->interfaces->names,
		.interface_count = n->interfaces->own_count,
		.vips = vips,
		.count = hf_lease_add_leaving(vips, count, leaving, plan->config->bgp.vip_nodes),
	};
	for (uint32_t i = 0; i < lease->count; i++)
		vips[i].drain = hf_vip_drain_read(hf_health_board(n->health), &vips[i].vips);
	hf_l2_announcer_set_vips(n->steadying, vips,
				 hf_readiness_stands_aside(n->readiness) ? 0 : lease->count);
	return true;
}

static void hear_lbbgp(void *context, struct hf_lease_answer answer)
{
	const struct hf_announcing_needs *n = context;

	for (size_t i = 0; i < answer.open_link_count; i++)
		hf_auto_interfaces_offer(n->interfaces, hf_ask_ifindex(answer.open_links[i]));
	hf_sync_client_set_can_announce(
		n->sync, answer.can_announce && !hf_l2_announcer_should_yield(n->steadying),
		answer.lacks);
	hf_l2_announcer_reassign(n->steadying);
}

void hf_announcing_configure(struct hf_announcing *a)
{
	const struct hf_config_bgp *bgp = &a->needs.lbnode->config->bgp;

	hf_lease_client_set_life(a->needs.lease, HF_MS(bgp->lease_time_ms), bgp->local_as);
	if (!bgp->lease_time_ms)
		hear_lbbgp(&a->needs, (struct hf_lease_answer){ .can_announce = false });
}

void hf_announcing_start(struct hf_announcing *a, const struct hf_announcing_needs *needs)
{
	a->needs = *needs;
	hf_lease_client_start(needs->lease, needs->lbnode->loop, needs->lbnode->instance,
			      fill_lease, hear_lbbgp, &a->needs);
	hf_announcing_configure(a);
}

void hf_announcing_stop(struct hf_announcing *a)
{
	hf_lease_client_stop(a->needs.lease);
}
