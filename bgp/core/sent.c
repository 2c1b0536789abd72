// SPDX-License-Identifier: BSD-2-Clause
#include "bgp/core/sent.h"

#define SENT_WITHIN HF_MS(2000) /* for BIRD to load a new VIP, and for a look at it */

static bool has_router(const struct hf_look *look, enum hf_family_index family)
{
	for (uint32_t i = 0; look->is_known && i < look->sessions.count; i++)
		if (hf_session_carries(&look->sessions.session[i], family))
			return true;
	return false;
}

static bool has_stable_router(const struct hf_look *look, enum hf_family_index family)
{
	for (uint32_t i = 0; i < look->sessions.count; i++)
		if (hf_session_carries(&look->sessions.session[i], family) &&
		    look->sessions.session[i].history.is_stable)
			return true;
	return false;
}

void hf_sent_update(struct hf_announcer *a, const struct hf_look *look, struct hf_ms now)
{
	const bool is_heard[HF_FAMILIES] = { has_router(look, HF_IPV4), has_router(look, HF_IPV6) };
	const bool is_stable[HF_FAMILIES] = { has_stable_router(look, HF_IPV4),
					      has_stable_router(look, HF_IPV6) };

	for (int f = HF_IPV4; f < HF_FAMILIES; f++)
		a->is_disabled[f] = look->sessions.ours[f] && !look->sessions.ours_up[f];
	for (uint32_t i = 0; i < a->count; i++) {
		struct hf_vip *vip = &a->vips[i];
		const enum hf_family_index family = hf_family_index_of(&vip->facts.prefix);

		vip->has_no_router = !is_heard[family];
		/* Until a text of ours is in force, looks do not know which VIPs to expect. */
		if (vip->has_no_router || !hf_vip_is_advertised(vip) ||
		    !look->exports.is_complete || look->in_force_at.ms == HF_NEVER)
			continue;
		vip->was_accepted |= is_stable[family] && now.ms >= vip->since.ms + SENT_WITHIN.ms;
		if (hf_exports_was_sent(&look->exports, &vip->facts.prefix))
			vip->is_filtered = false;
		else if (!look->is_fresh && now.ms >= vip->since.ms + SENT_WITHIN.ms)
			vip->is_filtered = true;
	}
}

static bool is_at_limit(const struct hf_look *look, enum hf_family_index family)
{
	for (uint32_t i = 0; i < look->sessions.count; i++)
		if (look->sessions.session[i].history.hit_prefix_limit &&
		    look->sessions.session[i].channel[family].there)
			return true;
	return false;
}

static bool is_to_shed(const struct hf_announcer *a, const struct hf_look *look,
		       const struct hf_prefix *prefix)
{
	const struct hf_vip *vip = hf_announcer_find(a, prefix);

	if (!vip || !vip->is_in_lease)
		return a->is_shedding;
	return !vip->was_accepted && is_at_limit(look, hf_family_index_of(prefix));
}

uint32_t hf_sent_shed(struct hf_announcer *a, const struct hf_look *look, struct hf_lease_vip *vips,
		      uint32_t count)
{
	uint32_t kept = 0;

	for (uint32_t i = 0; i < count; i++)
		if (!vips[i].is_removed || !is_to_shed(a, look, &vips[i].prefix))
			vips[kept++] = vips[i];
	a->is_shedding = kept < count;
	return kept;
}

bool hf_is_heard(const struct hf_announcer *a, const struct hf_look *look)
{
	if (!look->is_known || look->in_force_at.ms == HF_NEVER)
		return false;
	for (uint32_t i = 0; i < a->count; i++)
		if (!a->vips[i].has_no_router)
			return true;
	return !a->count;
}

bool hf_is_unsent(const struct hf_vip *vip, const struct hf_look *look)
{
	return look->is_known && hf_vip_is_advertised(vip) &&
	       (vip->has_no_router || vip->is_filtered);
}

const struct hf_other_route *hf_find_other_route(const struct hf_vip *vip,
						 const struct hf_look *look)
{
	if (!look->is_known || hf_vip_is_advertised(vip))
		return NULL;
	return hf_other_routes_find(&look->others, &vip->facts.prefix);
}

bool hf_has_restarting_router(const struct hf_look *look)
{
	for (uint32_t i = 0; look->is_known && i < look->sessions.count; i++) {
		const struct hf_session *s = &look->sessions.session[i];

		if (s->is_expected && s->is_restarting && !s->established)
			return true;
	}
	return false;
}
