// SPDX-License-Identifier: BSD-2-Clause
#include "bgp/core/cover.h"

static uint64_t bit_of(const struct hf_vip *vip)
{
	return hf_vip_hash_bit(hf_vip_hash(&vip->facts.prefix));
}

/* Returns whether this node can't attract or serve the VIP's traffic. An export filter does not
 * count with bgp.vip_nodes: the VIP would be reassigned to other nodes, and this node would never
 * see that the filter was fixed. */
static bool cannot_serve(const struct hf_announcer *a, const struct hf_vip *vip)
{
	return vip->drained || vip->reason == HF_VIP_REASON_UNREACHABLE || vip->has_no_router ||
	       (vip->is_filtered && !vip->facts.nodes) || a->has_unattached_link;
}

static bool is_lacking(const struct hf_announcer *a, const struct hf_vip *vip)
{
	return cannot_serve(a, vip) || vip->facts.is_cut_off || vip->state == HF_VIP_HELD ||
	       vip->is_early;
}

static uint64_t collect_bits(const struct hf_announcer *a,
			     bool (*matches)(const struct hf_announcer *, const struct hf_vip *))
{
	uint64_t bits = 0;

	for (uint32_t i = 0; i < a->count; i++)
		if (a->vips[i].is_in_lease && matches(a, &a->vips[i]))
			bits |= bit_of(&a->vips[i]);
	return bits;
}

uint64_t hf_cover_lacking_vips(const struct hf_announcer *a)
{
	return collect_bits(a, is_lacking);
}

void hf_cover_update(struct hf_announcer *a, const struct hf_speakers *speakers)
{
	const struct hf_speaker *self = hf_speakers_self(speakers);
	/* Several VIPs share each bit of `missing_vips`. If this node can't serve one of them,
	 * other nodes may have set the bit for the same VIP, so the bit proves nothing about the
	 * rest. */
	const uint64_t ambiguous = collect_bits(a, cannot_serve);
	uint64_t certain = 0, possible = 0;

	for (uint32_t i = 0; i < speakers->count; i++) {
		const struct hf_speaker *other = &speakers->speaker[i];

		if (other == self)
			continue;
		possible |= ~other->missing_vips | ambiguous;
		/* A node with another configuration may not know the VIP. */
		if (!self || other->config == self->config)
			certain |= ~other->missing_vips;
	}
	for (uint32_t i = 0; i < a->count; i++) {
		struct hf_vip *vip = &a->vips[i];

		vip->may_be_uncovered = !(certain & bit_of(vip));
		if (speakers->self)
			vip->is_uncovered = !(possible & bit_of(vip)) && !vip->has_no_router;
	}
}
