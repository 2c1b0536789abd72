// SPDX-License-Identifier: BSD-2-Clause
#include "bgp/core/sent.h"

#define SENT_WITHIN HF_MS(2000) /* for BIRD to load a new VIP, and for a poll to see it */

static bool has_router(const struct hf_bird_poll *poll, enum hf_family_index family)
{
	for (uint32_t i = 0; poll->is_known && i < poll->sessions.count; i++)
		if (hf_session_carries(&poll->sessions.session[i], family))
			return true;
	return false;
}

static bool has_stable_router(const struct hf_bird_poll *poll, enum hf_family_index family)
{
	for (uint32_t i = 0; i < poll->sessions.count; i++)
		if (hf_session_carries(&poll->sessions.session[i], family) &&
		    poll->sessions.session[i].history.is_stable)
			return true;
	return false;
}

void hf_sent_update(struct hf_announcer *a, const struct hf_bird_poll *poll, struct hf_ms now)
{
	const bool has_any_router[HF_FAMILIES] = { has_router(poll, HF_IPV4),
						   has_router(poll, HF_IPV6) };
	const bool is_stable[HF_FAMILIES] = { has_stable_router(poll, HF_IPV4),
					      has_stable_router(poll, HF_IPV6) };

	for (int f = HF_IPV4; f < HF_FAMILIES; f++)
		a->is_disabled[f] = poll->sessions.has_static[f] && !poll->sessions.is_static_up[f];
	for (uint32_t i = 0; i < a->count; i++) {
		struct hf_vip *vip = &a->vips[i];
		const enum hf_family_index family = hf_family_index_of(&vip->facts.prefix);

		vip->has_no_router = !has_any_router[family];
		/* Skips the VIP if its exports can't be evaluated. Until BIRD has loaded our
		 * include file, polls don't know which VIPs to expect. */
		if (vip->has_no_router || !hf_vip_is_advertised(vip) ||
		    !poll->exports.is_complete || poll->in_force_at.ms == HF_NEVER)
			continue;
		vip->was_accepted |= is_stable[family] && now.ms >= vip->since.ms + SENT_WITHIN.ms;
		if (hf_exports_was_sent(&poll->exports, &vip->facts.prefix))
			vip->is_filtered = false;
		else if (!poll->is_fresh && now.ms >= vip->since.ms + SENT_WITHIN.ms)
			vip->is_filtered = true;
	}
}

static bool is_at_limit(const struct hf_bird_poll *poll, enum hf_family_index family)
{
	for (uint32_t i = 0; i < poll->sessions.count; i++)
		if (poll->sessions.session[i].history.hit_prefix_limit &&
		    poll->sessions.session[i].channel[family].exists)
			return true;
	return false;
}

static bool should_shed(const struct hf_announcer *a, const struct hf_bird_poll *poll,
			const struct hf_prefix *prefix)
{
	const struct hf_vip *vip = hf_announcer_find(a, prefix);

	if (!vip || !vip->is_in_lease)
		return a->is_shedding;
	return !vip->was_accepted && is_at_limit(poll, hf_family_index_of(prefix));
}

uint32_t hf_sent_shed(struct hf_announcer *a, const struct hf_bird_poll *poll,
		      struct hf_lease_vip *vips, uint32_t count)
{
	uint32_t kept = 0;

	for (uint32_t i = 0; i < count; i++)
		if (!vips[i].is_removed || !should_shed(a, poll, &vips[i].prefix))
			vips[kept++] = vips[i];
	a->is_shedding = kept < count;
	return kept;
}

bool hf_has_accepting_router(const struct hf_announcer *a, const struct hf_bird_poll *poll)
{
	if (!poll->is_known || poll->in_force_at.ms == HF_NEVER)
		return false;
	for (uint32_t i = 0; i < a->count; i++)
		if (!a->vips[i].has_no_router)
			return true;
	return !a->count;
}

bool hf_vip_is_unsent(const struct hf_vip *vip, const struct hf_bird_poll *poll)
{
	return poll->is_known && hf_vip_is_advertised(vip) &&
	       (vip->has_no_router || vip->is_filtered);
}

const struct hf_other_route *hf_find_other_route(const struct hf_vip *vip,
						 const struct hf_bird_poll *poll)
{
	if (!poll->is_known || hf_vip_is_advertised(vip))
		return NULL;
	return hf_other_routes_find(&poll->others, &vip->facts.prefix);
}

bool hf_has_restarting_router(const struct hf_bird_poll *poll)
{
	for (uint32_t i = 0; poll->is_known && i < poll->sessions.count; i++) {
		const struct hf_session *s = &poll->sessions.session[i];

		if (s->is_expected && s->is_restarting && !s->established)
			return true;
	}
	return false;
}
