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

	if (!config->bgp.local_as || config->by_arp || !speakers->self)
		return false;
	if (!speakers->count)
		return true;
	for (uint32_t i = 0; i < speakers->count; i++)
		announced_bits |= ~speakers->speaker[i].missing_vips;
	for (uint32_t i = 0; i < config->service_count; i++) {
		const struct hf_prefix *vips = &config->services[i].vips;

		if (vips->address.family == family)
			family_bits |= hf_vip_hash_bit(hf_vip_hash(vips));
		else
			other_family_bits |= hf_vip_hash_bit(hf_vip_hash(vips));
	}
	/* Each speaker reports the VIPs that it can't announce as a 64-bit bitmap of VIP hashes, in
	 * which many VIPs share a bit. So all of this family's bits must be missing, and the other
	 * family must not be able to explain that: either this family has a bit of its own, or some
	 * VIP of the other family is announced. */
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
