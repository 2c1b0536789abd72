// SPDX-License-Identifier: BSD-2-Clause
/*
 * Counts the backends of each VIP for the lease: lbnode's periodic message from which lbbgp, the
 * daemon that controls BIRD, decides which VIPs this node announces. No I/O.
 *
 * lbbgp must tell a service that is down everywhere from one that only this node can't serve. So
 * hf_lease_fill() counts both the **usable** backends, which the cluster's health checks find up,
 * and the **reachable** ones among them, which this node can get to.
 */
#include "lbnode/announce/core/lease.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "lbnode/bpf/maps/service_key.h"

static void count_pool_backends(const struct hf_plan *plan, uint32_t pool_index,
				hf_lease_path_fn get_path, void *context,
				struct hf_lease_vip *counts)
{
	const struct hf_plan_pool *pool = &plan->pools[pool_index];
	bool has_silent_path = false, has_live_path = false;

	*counts = (struct hf_lease_vip){ .needed = pool->config->min_backends };
	/* If backup backends are serving (the argument `true` counts only those), one backend is
	 * enough: backups exist to keep the service going below min_backends. */
	if (hf_pool_count_serving(pool->backends, pool->backend_count, true))
		counts->needed = 1;
	for (uint32_t b = 0; b < pool->backend_count; b++) {
		enum hf_usable_state state = pool->backends[b].state;
		struct hf_lease_path path;

		if (state == HF_USABLE_DISABLED)
			continue;
		path = get_path(context, pool->config, &pool->backends[b].member);
		/* In an active/standby pool only the active backend has a weight. If that backend
		 * is also a load balancer node, it should get the VIP. */
		if (pool->config->has_one_active && pool->backends[b].weight)
			counts->active_node = path.node_id;
		counts->enabled++;
		counts->resolved += path.is_resolved;
		counts->lacks_contact |= path.lacks_contact;
		has_silent_path |= path.is_silent;
		if (state != HF_USABLE_UP && state != HF_USABLE_STARTING)
			continue;
		/* A backup on standby has no slots in the Maglev table, so reaching it does not let
		 * the node serve. */
		if (pool->backends[b].member.is_backup && !pool->backends[b].weight)
			continue;
		counts->usable++;
		counts->reachable += path.is_resolved && path.passes_checks;
		has_live_path |= path.is_resolved && path.passes_checks && !path.is_silent;
	}
	/* A path is silent if no reply comes back, and this node seems to be at fault. */
	counts->is_cut_off = has_silent_path && !has_live_path;
}

/*
 * Returns how many backends a service has beyond those that it needs. Of the services that share a
 * VIP, the one with the lowest result represents the VIP in the lease.
 */
static int64_t count_spare_backends(const struct hf_lease_vip *vip, bool announce_all_down)
{
	/* A service without any enabled backend is the worst case. */
	if (!vip->enabled)
		return INT64_MIN;
	/* Next comes one that this node can't serve at all, since only that withdraws the VIP. */
	if (announce_all_down && !(vip->usable ? vip->reachable : vip->resolved))
		return INT64_MIN + 1;
	/* All backends seem dead, but the service is announced as usual. Rank it last, so that it
	 * does not hide another service that really lacks backends. */
	if (announce_all_down && !vip->usable && vip->needed <= 1)
		return INT64_MAX;
	return (int64_t)MIN(vip->usable, vip->reachable) - vip->needed;
}

/* Sorts by address, and then by spare backends, fewest first. */
static int compare_lease_vips(const void *a, const void *b)
{
	const struct hf_lease_vip *left = a, *right = b;
	int64_t l = left->spare, r = right->spare;
	int by_address = memcmp(&left->prefix, &right->prefix, sizeof(left->prefix));

	if (by_address)
		return by_address;
	return (l > r) - (l < r);
}

static void format_service_name(const struct hf_config_service *service, char *text, size_t size)
{
	char protocol[HF_PROTOCOL_TEXT], ports[HF_PORTS_TEXT];

	snprintf(text, size, "%s/%s", hf_protocol_format(service->protocol, protocol),
		 hf_ports_format(service->port, service->last_port, ports));
}

/* Returns the greater of two node counts, where 0 means all nodes. */
static uint32_t max_node_count(uint32_t a, uint32_t b)
{
	return a && b ? MAX(a, b) : 0;
}

int hf_lease_fill(const struct hf_plan *plan, hf_lease_path_fn get_path, void *context,
		  struct hf_lease_vip *vips)
{
	const struct hf_config *config = plan->config;
	struct hf_lease_vip *counts = calloc(config->pool_count + 1, sizeof(*counts));
	int count = 0;

	if (!counts)
		return -ENOMEM;
	for (uint32_t p = 0; p < config->pool_count; p++)
		count_pool_backends(plan, p, get_path, context, &counts[p]);
	for (uint32_t i = 0; i < config->service_count; i++) {
		vips[i] = counts[config->services[i].pool];
		vips[i].prefix = config->services[i].vips;
		vips[i].node_count = config->services[i].vip_nodes;
		vips[i].spare = count_spare_backends(
			&vips[i], config->bgp.on_all_down == HF_CONFIG_ON_ALL_DOWN_ANNOUNCE);
		format_service_name(&config->services[i], vips[i].service, sizeof(vips[i].service));
	}
	free(counts);
	/* Merge the services of each VIP. After sorting, the first one has the fewest spare
	 * backends, and its counts are kept. */
	qsort(vips, config->service_count, sizeof(*vips), compare_lease_vips);
	for (uint32_t i = 0; i < config->service_count; i++) {
		if (!count || !hf_prefix_equal(&vips[i].prefix, &vips[count - 1].prefix))
			vips[count++] = vips[i];
		vips[count - 1].node_count =
			max_node_count(vips[count - 1].node_count, vips[i].node_count);
		vips[count - 1].is_cut_off |= vips[i].is_cut_off;
		vips[count - 1].lacks_contact |= vips[i].lacks_contact;
		/* The VIP's services may have different active nodes. Use the highest id, so that
		 * all nodes choose the same one. */
		vips[count - 1].active_node = MAX(vips[count - 1].active_node, vips[i].active_node);
	}
	return count;
}

bool hf_lease_lacks_backends(const struct hf_lease_vip *vips, uint32_t count, bool has_next_hops)
{
	uint32_t without_contact = 0;

	for (uint32_t i = 0; i < count; i++) {
		if (vips[i].reachable < MIN(vips[i].usable, vips[i].needed))
			return true;
		without_contact += vips[i].lacks_contact;
	}
	return without_contact && (has_next_hops || without_contact == count);
}

uint64_t hf_lease_missing_vips(const struct hf_lease_vip *vips, uint32_t count)
{
	uint64_t bits = 0;

	for (uint32_t i = 0; i < count; i++)
		if (vips[i].lacks_contact)
			bits |= hf_vip_hash_bit(hf_vip_hash(&vips[i].prefix));
	return bits;
}

static bool contains_vip(const struct hf_lease_vip *vips, int count, const struct hf_prefix *prefix)
{
	for (int i = 0; i < count; i++)
		if (hf_prefix_equal(&vips[i].prefix, prefix))
			return true;
	return false;
}

/* Adds the VIPs of removed services whose flows still drain. Returns the new number of VIPs. */
int hf_lease_add_draining(struct hf_lease_vip *vips, int count,
			  const struct hf_service_drains *draining, uint32_t node_count)
{
	for (uint32_t i = 0; i < draining->count; i++) {
		const struct hf_service *s = &draining->all[i].service;
		/* The counts are dummies that keep the VIP announced. A draining VIP gets no new
		 * connections, so the health of its backends does not matter. */
		struct hf_lease_vip vip = {
			.prefix = hf_service_vips(s),
			.usable = 1,
			.reachable = 1,
			.enabled = 1,
			.resolved = 1,
			.node_count = node_count,
			.is_removed = true,
			.service = "draining",
		};

		if (!contains_vip(vips, count, &vip.prefix))
			vips[count++] = vip;
	}
	qsort(vips, count, sizeof(*vips), compare_lease_vips);
	return count;
}

/* Sets the speakers, the nodes that can announce VIPs, from the report of the gossip daemon.
 * `report` is NULL if that daemon is down. */
int hf_lease_update_speakers(struct hf_speakers *speakers, const struct hf_cluster_report *report)
{
	struct hf_speaker speaker[HF_MAX_PEERS];
	uint32_t count = 0;

	for (uint32_t i = 0; report && i < report->node_count; i++) {
		const struct hf_reported_node *m = &report->node[i];

		if (m->can_announce)
			speaker[count++] = (struct hf_speaker){ m->id, m->weight, m->config_digest,
								m->missing_vips };
	}
	return hf_speakers_set(speakers, report ? report->self : 0, speaker, count);
}
