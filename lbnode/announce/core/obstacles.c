// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/announce/core/obstacles.h"

bool hf_obstacle_is_unannounced(const struct hf_config *c, const struct hf_speakers *speakers,
				uint32_t family)
{
	uint64_t own = 0, other = 0, announced = 0;

	if (!c->bgp.local_as || c->by_arp || !speakers->self)
		return false;
	if (!speakers->count)
		return true;
	for (uint32_t i = 0; i < speakers->count; i++)
		announced |= ~speakers->speaker[i].missing_vips;
	for (uint32_t i = 0; i < c->service_count; i++) {
		const struct hf_prefix *vips = &c->services[i].vips;

		if (vips->address.family == family)
			own |= hf_vip_hash_bit(hf_vip_hash(vips));
		else
			other |= hf_vip_hash_bit(hf_vip_hash(vips));
	}
	/* VIPs share their bits, so the other family might be the one that the nodes lack. */
	return !(own & announced) && ((own & ~other) || (other & announced));
}

bool hf_obstacle_is_down(const struct hf_plan_pool *pool)
{
	bool has_down = false;

	for (uint32_t i = 0; i < pool->backend_count; i++) {
		const struct hf_usable *backend = &pool->backends[i];

		if (backend->weight && hf_usable_is_up(backend))
			return false;
		has_down |= backend->state == HF_USABLE_DOWN;
	}
	return has_down;
}
