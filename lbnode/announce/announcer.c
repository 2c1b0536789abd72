// SPDX-License-Identifier: BSD-2-Clause
/*
 * Builds the lease: the list of VIPs that this node can serve, which lbbgp (the daemon that
 * controls BIRD) is then allowed to announce by BGP. The inputs are the plan (the pools' backends
 * and their states), the health checks, and the routes to the backends.
 *
 * The same VIPs go to the L2 announcer, which announces them by ARP. lbbgp's reply goes on to
 * syncd, the gossip daemon, so that the other nodes learn whether this node can announce VIPs.
 */
#include "lbnode/announce/announcer.h"

#include <errno.h>
#include <stdlib.h>

#include "lbnode/announce/l2_announcer.h"
#include "lbnode/announce/lease_client.h"
#include "lbnode/announce/readiness.h"
#include "lbnode/dataplane/dataplane.h"
#include "lbnode/forwarding/forwarding.h"
#include "lbnode/health/core/contact.h"
#include "lbnode/health/runner.h"
#include "lbnode/lbnode.h"
#include "lbnode/network/auto_interfaces.h"
#include "lbnode/network/interfaces.h"
#include "lbnode/network/path_probes.h"
#include "lbnode/plan/planner.h"
#include "lbnode/sync/sync_client.h"
#include "lib/config/config.h"
#include "lib/kernel/netlink.h"

/* How often contacts are compared, and how often while this node lacks one. */
#define CONTACTS_MS	    1000
#define LACKING_CONTACTS_MS 200

static bool returns_probes(void *context, const struct hf_pool_member *member, bool is_expected)
{
	const struct hf_announcer_deps *deps = context;
	const uint16_t id = hf_backends_id(deps->backends, member->identity);

	if (id && is_expected)
		deps->expect_returns(deps->context, id);
	return id && hf_forwarding_gets_returns(deps->forwarding, id);
}

static void update_contacts(struct hf_announcer *a)
{
	const struct hf_sync_status *sync = &a->deps.sync->status;
	const struct hf_contact_inputs inputs = {
		.peers = sync->live_peers,
		.peer_count = sync->live_peer_count,
		.has_fetched = sync->ready,
		.is_ready = a->has_sent_ready || a->deps.readiness->deps.dataplane->took_over ||
			    !a->deps.lbnode->config->bgp.lease_time_ms,
		.returns_probes = returns_probes,
		.context = &a->deps,
	};

	a->contacts_updated_at = hf_now();
	if (hf_health_update_contacts(a->deps.health, &inputs, hf_now()))
		hf_lease_client_renew_soon(a->deps.lease_client);
	hf_check_runner_reschedule(a->deps.check_runner);
}

void hf_announcer_tick(struct hf_announcer *a)
{
	if (hf_now().ms - a->contacts_updated_at.ms >=
	    (hf_health_summary(a->deps.health)->lacks_contact ? LACKING_CONTACTS_MS : CONTACTS_MS))
		update_contacts(a);
}

/* Returns whether no reply comes back from the backend `id`, and the fault seems to be on this
 * node's side. `check` is this node's health check of the backend, or NULL. */
static bool is_path_silent_here(const struct hf_announcer_deps *deps, uint16_t id,
				const struct hf_health_target *check)
{
	/* The router that leads to the backend; NULL if the backend is on-link, or the router is
	 * not known. */
	const struct hf_uplink *uplink = hf_forwarding_uplink(deps->forwarding, id);

	if (!check)
		return hf_uplink_is_silent(uplink);
	/* If the check fails, the other nodes' checks normally show whose fault that is. Only a
	 * node that has lost contact with its cluster must decide alone. */
	if (hf_rise_fall_is_up(&check->check) || !deps->lbnode->config->cluster.seed_count ||
	    !hf_health_has_lost_cluster(deps->health))
		return false;
	/* Even then, the node blames itself only if its probes of the path are unanswered, too. */
	return uplink ? !uplink->was_round_answered
		      : !hf_path_probes_has_replied(deps->path_probes, id);
}

/* Callback of hf_lease_fill(): returns what this node knows of its path to one backend. */
static struct hf_lease_path get_backend_path(void *context, const struct hf_config_pool *pool,
					     const struct hf_pool_member *member)
{
	const struct hf_announcer_deps *deps = context;
	const uint64_t key = hf_health_key(pool->name, member->identity);
	const struct hf_health_target *target = hf_health_find_target(deps->health, key);
	const uint16_t id = hf_backends_id(deps->backends, member->identity);
	const bool is_checked = target && target->is_checked_here;

	/* A backend can itself be a load balancer node, which then publishes its id in the gossiped
	 * KV store. If the pool has only one active backend, the VIP should go to that node. */
	return (struct hf_lease_path){
		.is_resolved = hf_forwarding_reaches(deps->forwarding, id),
		.passes_checks = !is_checked ||
				 !hf_health_keeps_failing_here(deps->health, target, hf_now()),
		.is_silent = is_path_silent_here(deps, id,
						 is_checked && pool->check.type ? target : NULL),
		.lacks_contact = hf_health_pool_contact(deps->health, pool).yields_vips,
		.node_id = pool->has_one_active
				   ? hf_self_checker_read(hf_shared_store(deps->shared), key)
				   : 0,
	};
}

/* Builds the lease, and updates the L2 announcer from it. Returns false if out of memory. */
static bool fill_lease(struct hf_announcer_deps *deps, const char *not_ready_reason,
		       struct hf_lease *lease)
{
	const struct hf_plan *plan = hf_planner_plan(deps->planner);
	const struct hf_service_drains *service_drains =
		hf_pools_service_drains(hf_forwarding_pools(deps->forwarding));
	uint32_t capacity = plan->config->service_count + service_drains->count;
	struct hf_lease_vip *vips = calloc(capacity + 1, sizeof(*vips));
	int count = vips ? hf_lease_fill(plan, get_backend_path, deps, vips) : -ENOMEM;

	if (count < 0) {
		free(vips);
		return false;
	}
	/* The latest gossip may have brought an operator's drain of this node. */
	hf_readiness_update_drain(deps->readiness);
	hf_l2_announcer_set_lacks_backends(
		deps->l2_announcer,
		hf_lease_lacks_backends(vips, (uint32_t)count, plan->config->bgp.steady.next_hops));
	*lease = (struct hf_lease){
		.ready = !not_ready_reason,
		.draining = deps->readiness->draining,
		.is_forced = deps->readiness->drain.is_forced,
		.is_alone = hf_readiness_is_alone(deps->readiness),
		.not_ready_reason = not_ready_reason ? not_ready_reason : "",
		.interfaces = deps->interfaces->names,
		.interface_count = deps->interfaces->nic_count,
		.vips = vips,
		.count = hf_lease_add_draining(vips, count, service_drains,
					       plan->config->bgp.vip_nodes),
	};
	/* Whether an operator has drained the VIP on all nodes. */
	for (uint32_t i = 0; i < lease->count; i++)
		vips[i].operator_drain =
			hf_vip_drain_read(hf_shared_store(deps->shared), &vips[i].prefix);
	/* In shadow mode the node runs beside keepalived, and must not answer ARP requests for any
	 * VIP. */
	hf_l2_announcer_set_vips(deps->l2_announcer, vips,
				 hf_readiness_is_shadow_mode(deps->readiness) ? 0 : lease->count);
	return true;
}

static bool build_lease(void *context, struct hf_lease *lease)
{
	struct hf_announcer *a = context;
	const char *not_ready_reason = hf_readiness_not_ready_reason(a->deps.readiness);

	/* The first VIPs must not be announced by outdated contacts. */
	if (!not_ready_reason && !a->has_sent_ready)
		update_contacts(a);
	a->has_sent_ready |= !not_ready_reason;
	return fill_lease(&a->deps, not_ready_reason, lease);
}

static void on_lbbgp_reply(void *context, struct hf_lease_reply reply)
{
	const struct hf_announcer_deps *deps = &((const struct hf_announcer *)context)->deps;

	/* Routers may send VIP traffic on any link with a BGP session, so propose those links for
	 * the data plane. */
	for (size_t i = 0; i < reply.unattached_link_count; i++)
		hf_auto_interfaces_add_uplink(deps->interfaces,
					      hf_netlink_get_ifindex(reply.unattached_links[i]));
	/* Report to the other nodes whether this one is a candidate for holding addresses. A node
	 * that yields its addresses is not, or it would be elected again. */
	hf_sync_client_set_can_announce(
		deps->sync, reply.can_announce && !hf_l2_announcer_should_yield(deps->l2_announcer),
		reply.missing_vips);
	hf_l2_announcer_reassign(deps->l2_announcer);
}

void hf_announcer_configure(struct hf_announcer *a)
{
	const struct hf_config_bgp *bgp = &a->deps.lbnode->config->bgp;

	/* The node runs lbbgp only if it has an AS number. */
	hf_lease_client_configure(a->deps.lease_client, HF_MS(bgp->lease_time_ms), bgp->local_as);
	/* Without a lease time no lease is sent and no reply comes, so report here that nothing can
	 * be announced. */
	if (!bgp->lease_time_ms)
		on_lbbgp_reply(a, (struct hf_lease_reply){ .can_announce = false });
}

void hf_announcer_start(struct hf_announcer *a, const struct hf_announcer_deps *deps)
{
	a->deps = *deps;
	hf_lease_client_init(deps->lease_client, deps->lbnode->loop, deps->lbnode->instance,
			     build_lease, on_lbbgp_reply, a);
	hf_announcer_configure(a);
}

void hf_announcer_stop(struct hf_announcer *a)
{
	hf_lease_client_stop(a->deps.lease_client);
}
