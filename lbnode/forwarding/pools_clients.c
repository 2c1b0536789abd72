// SPDX-License-Identifier: BSD-2-Clause
/* What the pools know about sticky clients: which pins are theirs (bpf/maps/client_pin.h), which
 * backends keep them, and how many each has. */
#include "lbnode/forwarding/pools_clients.h"

#include <sys/param.h>

#include "lbnode/bpf/maps/client_pin.h"
#include "lbnode/forwarding/pools_internal.h"

void hf_pools_configure_clients(struct hf_pools *p, uint16_t id, const struct hf_config_pool *pool)
{
	struct hf_pool_homes *homes = &p->homes->pool[id];

	p->sticky_pool_count -= homes->client_tag != 0;
	homes->client_tag = p->dataplane->client_tags[id] = pool ? hf_client_tag_of_pool(pool) : 0;
	p->sticky_pool_count += homes->client_tag != 0;
	p->pool[id].client_timeout.ms =
		homes->client_tag ? MAX(pool->affinity_timeout_ms, HF_CLIENT_TIMEOUT_MIN_MS) : 0;
}

bool hf_pools_has_sticky(const struct hf_pools *p)
{
	return p->sticky_pool_count;
}

struct hf_ms hf_pools_client_timeout(const struct hf_pools *p, uint16_t pool)
{
	return pool < HF_MAX_POOLS ? p->pool[pool].client_timeout : HF_MS(0);
}

uint32_t hf_pools_client_tag(const struct hf_pools *p, uint16_t pool)
{
	return pool < HF_MAX_POOLS ? p->homes->pool[pool].client_tag : 0;
}

const struct hf_membership *hf_pools_find_client(const struct hf_pools *p, uint64_t key,
						 uint16_t backend)
{
	const uint32_t tag = hf_tag_of_client_key(key);
	const struct hf_membership *member =
		tag && p->sticky_pool_count ? hf_memberships_first(&p->memberships, backend) : NULL;

	while (member && p->homes->pool[member->pool].client_tag != tag)
		member = hf_memberships_next(&p->memberships, member);
	return member;
}

struct hf_ms hf_pools_shortest_client_timeout(const struct hf_pools *p, uint16_t backend)
{
	int64_t shortest = 0;

	for (const struct hf_membership *member = hf_memberships_first(&p->memberships, backend);
	     member; member = hf_memberships_next(&p->memberships, member)) {
		const int64_t timeout = p->pool[member->pool].client_timeout.ms;

		if (timeout && (!shortest || timeout < shortest))
			shortest = timeout;
	}
	return HF_MS(shortest);
}

bool hf_pools_keeps_clients(const struct hf_pools *p, uint16_t pool, uint16_t backend)
{
	const struct hf_membership *member = hf_memberships_find(&p->memberships, pool, backend);

	return member && !hf_membership_releases_clients(member);
}

uint32_t hf_pools_member_entry(const struct hf_pools *p, const struct hf_membership *member)
{
	return hf_membership_dataplane_entry(member, p->homes->pool[member->pool].client_tag);
}

bool hf_pools_flags_release(const struct hf_pools *p, uint16_t backend)
{
	const struct hf_membership *member =
		p->sticky_pool_count ? hf_memberships_first(&p->memberships, backend) : NULL;

	while (member && !(hf_pools_member_entry(p, member) & HF_RELEASES_CLIENTS))
		member = hf_memberships_next(&p->memberships, member);
	return member;
}

void hf_pools_count_client(struct hf_pools *p, const struct hf_membership *member,
			   bool is_counted_here)
{
	struct hf_client_count *count =
		&p->memberships.all[member - p->memberships.all].running_clients;

	count->pins++;
	count->counted += is_counted_here;
}

void hf_pools_finish_client_counts(struct hf_pools *p)
{
	for (uint32_t i = 1; i <= p->memberships.count; i++) {
		struct hf_membership *member = &p->memberships.all[i];

		member->clients = member->running_clients;
		member->running_clients = (struct hf_client_count){ 0 };
	}
}

uint32_t hf_pools_client_share(const struct hf_pools *p, const struct hf_config_pool *pool,
			       uint16_t backend)
{
	const struct hf_membership *member =
		hf_config_client_timeout_ms(pool)
			? hf_memberships_find(&p->memberships, hf_pools_find_id(p, pool), backend)
			: NULL;

	if (!member || hf_membership_releases_clients(member))
		return 0;
	return member->clients.counted ?: member->clients.pins > 0;
}
