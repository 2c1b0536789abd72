// SPDX-License-Identifier: BSD-2-Clause
#include "lbctl/client/exported_vips.h"

#include <string.h>

bool hf_session_flaps(const Holdfast__SessionState *s)
{
	return s->expected && s->resets > 1;
}

static bool carries_family_of(const Holdfast__SessionState *s, const Holdfast__VipState *v)
{
	if (!hf_session_is_established(s) && !s->restarting)
		return false;
	HF_EACH (family, s, families)
		if (strcmp(family, strchr(v->address, ':') ? "ipv6" : "ipv4") == 0)
			return true;
	return false;
}

bool hf_vip_has_session(const Holdfast__BgpState *b, const Holdfast__VipState *v)
{
	HF_EACH (s, b, sessions)
		if (carries_family_of(s, v))
			return true;
	return false;
}

bool hf_vip_has_stable_session(const Holdfast__BgpState *b, const Holdfast__VipState *v)
{
	HF_EACH (s, b, sessions)
		if (carries_family_of(s, v) && !hf_session_flaps(s))
			return true;
	return false;
}

bool hf_vip_has_other_route(const Holdfast__VipState *v)
{
	return v->other_route && !v->other_route->is_aggregate;
}

const Holdfast__VipState *hf_vips_find_other_route(const Holdfast__BgpState *b)
{
	HF_EACH (v, b, vips)
		if (hf_vip_has_other_route(v))
			return v;
	return NULL;
}

/* `unsent` stays false while lbbgp does not know what BIRD exports, so the sessions count, too. */
bool hf_vip_is_exported(const Holdfast__BgpState *b, const Holdfast__VipState *v)
{
	return (hf_vip_is(v, HF_VIP_ANNOUNCED) || hf_vip_is(v, HF_VIP_DRAINING)) && !v->unsent &&
	       hf_vip_has_session(b, v);
}

uint32_t hf_vips_count_exported(const Holdfast__BgpState *b)
{
	uint32_t count = 0;

	HF_EACH (v, b, vips)
		count += hf_vip_is_exported(b, v);
	return count;
}
