// SPDX-License-Identifier: BSD-2-Clause
/* Reports VIPs that still have a service in a new configuration, but would no longer be announced,
 * or would lack usable backends. The rules for withdrawing a VIP are those of
 * lbnode/announce/core/lease.c and bgp/core/announce.c. */
#include "lbctl/config/diff_vips.h"

#include <string.h>

#include "lbctl/config/running_pool.h"
#include "lbctl/memory.h"
#include "lib/base/format.h"

#define VIPS_TEXT(prefix) hf_vips_format(prefix, (char[HF_ADDRESS_TEXT]){ "" })

enum announce_method { BY_BGP = 1 << 0, BY_ARP = 1 << 1, BY_NEXT_HOPS = 1 << 2 };

enum pool_shortage { SHORTAGE_NONE, SHORTAGE_TOO_FEW, SHORTAGE_NONE_USABLE, SHORTAGE_NONE_OPEN };

struct backend_counts {
	uint32_t open; /* backends that are not disabled */
	uint32_t usable, usable_backups;
};

static unsigned int find_methods(const struct hf_config *config, const struct hf_prefix *vips)
{
	const struct hf_config_steady *steady = &config->bgp.steady;
	const struct hf_prefix *hops =
		vips->address.family == 4 ? &steady->prefix_ipv4 : &steady->prefix_ipv6;
	const bool by_arp = config->by_arp && hf_prefix_is_host(vips) &&
			    hf_config_vip_range_of(config, &vips->address)->by_arp;

	return (config->bgp.local_as ? BY_BGP : 0) | (by_arp ? BY_ARP : 0) |
	       (hops->address.family && !config->bgp.local_as ? BY_NEXT_HOPS : 0);
}

static const char *name_methods(unsigned int methods)
{
	static const char *const names[] = {
		[BY_BGP] = "BGP",
		[BY_ARP] = "ARP",
		[BY_BGP | BY_ARP] = "BGP and ARP",
		[BY_NEXT_HOPS] = "next hops",
		[BY_NEXT_HOPS | BY_ARP] = "next hops and ARP",
	};

	return names[methods];
}

/* Returns the number of flows in all pools that serve the VIP. That may be too many, but nodes
 * count flows only by backend. */
static uint64_t count_vip_flows(const struct hf_comparison *c, const struct hf_prefix *vips)
{
	HF_SCOPED bool *is_counted = hf_allocate(c->old->pool_count, sizeof(*is_counted));
	uint64_t sum = 0;
	bool is_known = true;

	HF_EACH_IN (s, c->old->services, c->old->service_count) {
		uint64_t flows;

		if (is_counted[s->pool] || !hf_prefix_equal(&s->vips, vips))
			continue;
		is_counted[s->pool] = true;
		flows = hf_count_flows(c, c->old->pools[s->pool].name, NULL);
		is_known &= flows != HF_FLOWS_UNKNOWN;
		sum += flows == HF_FLOWS_UNKNOWN ? 0 : flows;
	}
	return sum || is_known ? sum : HF_FLOWS_UNKNOWN;
}

static void diff_methods(const struct hf_comparison *c, const struct hf_prefix *vips)
{
	const unsigned int now = find_methods(c->old, vips), next = find_methods(c->next, vips);

	if (now && !next)
		hf_change_add(c->changes, "vip", count_vip_flows(c, vips),
			      "- %s would be withdrawn: it is no longer announced by %s",
			      VIPS_TEXT(vips), name_methods(now));
	else if (now & ~next)
		hf_change_add(c->changes, "vip", HF_FLOWS_UNKNOWN,
			      "~ %s would be withdrawn from %s, and announced by %s",
			      VIPS_TEXT(vips), name_methods(now & ~next), name_methods(next));
}

static void count_backend(struct backend_counts *n, enum hf_usable_state state, bool is_backup)
{
	n->open += state != HF_USABLE_DISABLED;
	n->usable += state == HF_USABLE_UP;
	n->usable_backups += state == HF_USABLE_UP && is_backup;
}

static enum hf_usable_state state_of_member(const Holdfast__BackendState *b)
{
	if (hf_backend_is(b, HF_USABLE_DISABLED))
		return HF_USABLE_DISABLED;
	return hf_backend_is(b, HF_USABLE_UP) || hf_backend_is(b, HF_USABLE_STARTING)
		       ? HF_USABLE_UP
		       : HF_USABLE_DOWN;
}

/* Predicts whether the running pool `now` would have too few usable backends with the configuration
 * `pool`. Frees now.list. */
static enum pool_shortage find_shortage(struct hf_running_pool now,
					const struct hf_config_pool *pool)
{
	const bool is_unknown = hf_running_pool_gets_source(&now, pool);
	struct backend_counts n = { 0 };

	HF_EACH_IN (backend, pool->backends, pool->backend_count)
		count_backend(&n, hf_running_pool_predict(&now, pool, backend), backend->is_backup);
	for (uint32_t i = 0; i < now.count; i++)
		if (hf_running_pool_rediscovers(&now, pool, now.list[i]))
			count_backend(&n, state_of_member(now.list[i]), now.list[i]->backup);
	free(now.list);
	if (is_unknown || n.usable_backups || n.usable >= pool->min_backends)
		return SHORTAGE_NONE;
	return n.usable ? SHORTAGE_TOO_FEW : n.open ? SHORTAGE_NONE_USABLE : SHORTAGE_NONE_OPEN;
}

/* Only BGP withdraws a VIP for a lack of backends. */
static bool withdraws(const struct hf_config *config, enum pool_shortage shortage)
{
	return config->bgp.local_as && shortage != SHORTAGE_NONE &&
	       (shortage == SHORTAGE_NONE_OPEN ||
		config->bgp.on_all_down == HF_CONFIG_ON_ALL_DOWN_WITHDRAW);
}

/* The worst shortage of backends among a VIP's pools. A shortage that withdraws the VIP is worse
 * than any that does not. */
struct vip_shortage {
	const struct hf_config_pool *pool; /* NULL: no service has the VIP */
	enum pool_shortage kind;
	bool is_withdrawn;
};

static struct vip_shortage find_vip_shortage(const struct hf_config *config,
					     const enum pool_shortage *pool_shortages,
					     const struct hf_prefix *vips)
{
	struct vip_shortage worst = { .pool = NULL };

	HF_EACH_IN (s, config->services, config->service_count) {
		const struct vip_shortage found = { &config->pools[s->pool],
						    pool_shortages[s->pool],
						    withdraws(config, pool_shortages[s->pool]) };

		if (hf_prefix_equal(&s->vips, vips) &&
		    (!worst.pool || found.is_withdrawn > worst.is_withdrawn ||
		     (found.is_withdrawn == worst.is_withdrawn && found.kind > worst.kind)))
			worst = found;
	}
	return worst;
}

static void diff_shortage(const struct hf_comparison *c, const struct hf_prefix *vips,
			  const struct vip_shortage *now, const struct vip_shortage *next)
{
	const char *description =
		next->kind == SHORTAGE_TOO_FEW
			? HF_FORMAT("fewer usable backends than its min_backends of %u",
				    next->pool->min_backends)
			: "no usable backend";

	if (next->is_withdrawn && !now->is_withdrawn)
		hf_change_add(c->changes, "vip", count_vip_flows(c, vips),
			      "- %s would be withdrawn: pool %s would have %s", VIPS_TEXT(vips),
			      next->pool->name, description);
	else if (next->kind > now->kind && now->kind <= SHORTAGE_TOO_FEW)
		hf_change_add(c->changes, "vip", HF_FLOWS_UNKNOWN, "~ %s: pool %s would have %s",
			      VIPS_TEXT(vips), next->pool->name, description);
}

static bool is_first_of_vip(const struct hf_config *config, const struct hf_config_service *service)
{
	const struct hf_config_service *first = config->services;

	while (!hf_prefix_equal(&first->vips, &service->vips))
		first++;
	return first == service;
}

void hf_diff_vips(const struct hf_comparison *c)
{
	const struct hf_config *old = c->old, *next = c->next;
	HF_SCOPED enum pool_shortage *before = hf_allocate(old->pool_count, sizeof(*before));
	HF_SCOPED enum pool_shortage *after = hf_allocate(next->pool_count, sizeof(*after));

	for (uint32_t p = 0; p < old->pool_count; p++)
		before[p] = find_shortage(hf_running_pool_by_name(c, old->pools[p].name),
					  &old->pools[p]);
	for (uint32_t p = 0; p < next->pool_count; p++)
		after[p] = find_shortage(hf_running_pool_for_next(c, &next->pools[p]),
					 &next->pools[p]);
	HF_EACH_IN (s, old->services, old->service_count) {
		struct vip_shortage old_shortage, next_shortage;

		if (!is_first_of_vip(old, s))
			continue;
		old_shortage = find_vip_shortage(old, before, &s->vips);
		next_shortage = find_vip_shortage(next, after, &s->vips);
		if (!next_shortage.pool) /* the VIP is removed, which diff_services.c reports */
			continue;
		diff_methods(c, &s->vips);
		diff_shortage(c, &s->vips, &old_shortage, &next_shortage);
	}
}
