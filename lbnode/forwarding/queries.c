// SPDX-License-Identifier: BSD-2-Clause
/* Answers other parts' queries about the forwarding state: the backends' map entries, routes and
 * MTUs, the peers (other nodes), and the kernel's network. */
#include <string.h>

#include "lbnode/forwarding/internal.h"

struct hf_pools *hf_forwarding_pools(const struct hf_forwarding *f)
{
	return f->pools;
}

const struct hf_plan *hf_forwarding_plan(const struct hf_forwarding *f)
{
	return f->plan;
}

const struct hf_network *hf_forwarding_network(const struct hf_forwarding *f)
{
	return &f->network;
}

struct hf_uplinks *hf_forwarding_uplinks(struct hf_forwarding *f)
{
	return &f->uplinks;
}

const struct hf_cluster *hf_forwarding_peers(const struct hf_forwarding *f)
{
	return &f->cluster;
}

const struct hf_cluster *hf_forwarding_written_peers(const struct hf_forwarding *f)
{
	return &f->written_cluster;
}

uint32_t hf_forwarding_count_unresolved(const struct hf_forwarding *f)
{
	return hf_nexthops_count_unresolved(&f->nexthops);
}

bool hf_forwarding_has_own_backend(const struct hf_forwarding *f)
{
	return f->own_backend_ifindex;
}

uint16_t hf_forwarding_backend_id(const struct hf_forwarding *f, uint64_t identity)
{
	return hf_backends_id(f->backends, identity);
}

const struct hf_backend *hf_forwarding_entry(const struct hf_forwarding *f, uint16_t backend)
{
	return &f->written_backend[backend];
}

const struct hf_route *hf_forwarding_route(const struct hf_forwarding *f, uint16_t backend)
{
	return &f->route[backend];
}

uint16_t hf_forwarding_path_mtu(const struct hf_forwarding *f, uint16_t backend)
{
	return f->path[backend].mtu;
}

bool hf_forwarding_gets_returns(const struct hf_forwarding *f, uint16_t backend)
{
	return hf_backends_get(f->backends, backend)->lbhost.return_support;
}

bool hf_forwarding_is_own_backend(const struct hf_forwarding *f, uint16_t backend)
{
	return f->has_queried_route[backend] && f->route[backend].is_local;
}

uint32_t hf_forwarding_mtu(const struct hf_forwarding *f, uint16_t backend)
{
	return f->nexthops.entry[f->written_backend[backend].nexthop].written.mtu;
}

/* Returns whether the backend's next hop is resolved. An unresolved one has an MTU of 0. */
bool hf_forwarding_reaches(const struct hf_forwarding *f, uint16_t backend)
{
	return backend != HF_NO_BACKEND && hf_forwarding_mtu(f, backend);
}

/* Returns whether the backend uses direct routing (no tunnel), but is not a neighbour, so that
 * packets can't reach it. */
bool hf_forwarding_is_off_link(const struct hf_forwarding *f, uint16_t id)
{
	const struct hf_backend_info *info = hf_backends_get(f->backends, id);

	return info->encapsulation == HF_CONFIG_DIRECT &&
	       !hf_route_is_on_link(&f->route[id], &info->address);
}

const struct hf_uplink *hf_forwarding_uplink(const struct hf_forwarding *f, uint16_t id)
{
	return hf_uplinks_find(&f->uplinks, &f->route[id],
			       hf_backends_get(f->backends, id)->address.family);
}

bool hf_forwarding_accepts_mac(const struct hf_forwarding *f, const uint8_t mac[6])
{
	for (int i = 0; i < HF_MACS_MAX; i++)
		if (f->macs[i] == hf_read_mac(mac))
			return true;
	return false;
}

/* Returns the backend's next hop if the backend has direct routing, or else NULL. */
static const struct hf_nexthop *direct_nexthop_of(const struct hf_forwarding *f, uint16_t id)
{
	const struct hf_backend *entry = &f->written_backend[id];

	return hf_is_direct(entry->encapsulation) ? &f->dataplane->resender.nexthops[entry->nexthop]
						  : NULL;
}

const struct hf_nexthop *hf_forwarding_direct_nexthop(const struct hf_forwarding *f,
						      const struct hf_address *address)
{
	for (uint32_t id = 1; id < f->backends->id_end; id++) {
		const struct hf_nexthop *hop = direct_nexthop_of(f, id);

		if (hop && hf_address_equal(&hf_backends_get(f->backends, id)->address, address))
			return hop;
	}
	return NULL;
}

void hf_forwarding_find_direct_backend(const struct hf_forwarding *f, const uint8_t *frame,
				       struct hf_address *to)
{
	for (uint32_t id = 1; id < f->backends->id_end; id++) {
		const struct hf_nexthop *hop = direct_nexthop_of(f, id);

		if (hop && memcmp(hop->macs, frame, sizeof(hop->macs)) == 0)
			*to = hf_backends_get(f->backends, id)->address;
	}
}
