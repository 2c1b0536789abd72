// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/hairpin/core/host_roles.h"

#include <stdlib.h>

#include "lib/base/mix.h"

_Static_assert(HF_CONFIG_SERVICES_MAX <= HF_ROLES_MAX, "lbhost accepts all services");

enum hf_service_role hf_role_of_backend(const struct hf_backend_status *b)
{
	if (b->weight)
		return HF_ROLE_SERVING;
	if (hf_backend_is_terminated(b))
		return HF_ROLE_TERMINATED;
	return b->state == HF_USABLE_DOWN || b->has_stopped ? HF_ROLE_NONE : HF_ROLE_DRAINING;
}

static int compare_hosts(const void *left, const void *right)
{
	const struct hf_host_member *a = left, *b = right;

	return a->host == b->host ? a->backend - b->backend : a->host < b->host ? -1 : 1;
}

void hf_host_members_sort(struct hf_host_member *members, uint32_t count)
{
	if (count)
		qsort(members, count, sizeof(*members), compare_hosts);
}

struct hf_host_members hf_host_members_at(const struct hf_host_member *first,
					  const struct hf_host_member *end)
{
	struct hf_host_members host = { first, 0 };

	while (first + host.count < end && first[host.count].host == first->host)
		host.count++;
	return host;
}

uint64_t hf_host_roles_digest(const struct hf_plan *plan, struct hf_host_members host)
{
	uint64_t digest = plan->config_digest ^ plan->services_digest;

	for (const struct hf_host_member *m = host.first; m < host.first + host.count; m++)
		digest += hf_hash_mix64((uint64_t)m->host << 32 | m->pool << 16 | m->role << 8 |
					m->is_unlisted << 1 | 1);
	return digest;
}

struct hf_service_roles *hf_host_roles_new(const struct hf_plan *plan, struct hf_host_members host,
					   uint32_t lifetime_s)
{
	const struct hf_config *c = plan->config;
	struct hf_service_roles *roles = hf_service_roles_new(c->service_count);
	uint8_t role_in_pool[HF_CONFIG_POOLS_MAX] = { HF_ROLE_NONE };

	if (!roles)
		return NULL;
	roles->lifetime_s = HF_HAIRPIN_FOREVER;
	for (uint32_t i = 0; i < host.count; i++) {
		const struct hf_host_member *m = &host.first[i];

		if (m->role > role_in_pool[m->pool])
			role_in_pool[m->pool] = m->role;
		if (!m->is_unlisted)
			roles->lifetime_s = lifetime_s;
	}
	for (uint32_t i = 0; i < c->service_count; i++) {
		const struct hf_config_service *s = &c->services[i];

		roles->entry[i] = (struct hf_role_entry){
			.vips = s->vips,
			.port = s->port,
			.last_port = s->last_port,
			.protocol = s->protocol,
			.role = role_in_pool[s->pool],
			.may_be_local = hf_config_vip_range_of(c, &s->vips.address)->by_arp &&
					c->by_arp && hf_prefix_is_host(&s->vips),
		};
	}
	return roles;
}
