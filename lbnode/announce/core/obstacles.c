// SPDX-License-Identifier: BSD-2-Clause
/* Tests for two reasons why the whole cluster can't serve a service: no node announces its address
 * family by BGP, or its backends are down. No I/O. */
#include "lbnode/announce/core/obstacles.h"

/* Returns true only if it is certain that no node announces any VIP of this family (4 or 6).
 * `speakers` are the nodes that can announce VIPs; `speakers->self` is 0 if nothing is known about
 * them. */
bool hf_obstacle_is_unannounced(const struct hf_config *config, const struct hf_speakers *speakers,
				uint32_t family)
{
	uint64_t family_bits = 0, other_family_bits = 0, announced_bits = 0;

	/* Without BGP, or with ARP as a second method, missing routes prove nothing. Nor does an
	 * unknown list of speakers. */
	if (!config->bgp.local_as || config->by_arp || !speakers->self)
		return false;
	if (!speakers->count)
		return true;
	/* Each speaker reports the VIPs that it can't announce as a 64-bit bitmap of VIP hashes, in
	 * which many VIPs share a bit. */
	for (uint32_t i = 0; i < speakers->count; i++)
		announced_bits |= ~speakers->speaker[i].missing_vips;
	for (uint32_t i = 0; i < config->service_count; i++) {
		const struct hf_prefix *vips = &config->services[i].vips;

		if (vips->address.family == family)
			family_bits |= hf_vip_hash_bit(hf_vip_hash(vips));
		else
			other_family_bits |= hf_vip_hash_bit(hf_vip_hash(vips));
	}
	/* All of this family's bits must be missing. Shared bits could be missing for the other
	 * family's sake, so rule that out: either this family has a bit of its own, or the other
	 * family is announced. */
	return !(family_bits & announced_bits) &&
	       ((family_bits & ~other_family_bits) || (other_family_bits & announced_bits));
}

bool hf_obstacle_is_pool_down(const struct hf_plan_pool *pool)
{
	bool has_down = false;

	for (uint32_t i = 0; i < pool->backend_count; i++) {
		const struct hf_backend_status *backend = &pool->backends[i];

		if (backend->weight && hf_backend_is_up(backend))
			return false;
		has_down |= backend->state == HF_USABLE_DOWN;
	}
	return has_down;
}
