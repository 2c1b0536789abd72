// SPDX-License-Identifier: BSD-2-Clause
/*
 * Derives a backend's state, and the reason for it, from three inputs: its entry in the pool's list
 * of members, an operator's override (drain or disable), and its verdict (the health check result
 * that the nodes agree on). The first rule that matches wins.
 *
 * A PENDING backend gets no new flows until a health check passes. A fallback is a removed backend
 * that serves again, because the list has no usable member left.
 */
#include "lbnode/health/core/backend_state.h"

#define STATE(state, reason) ((struct hf_state_and_reason){ HF_USABLE_##state, HF_REASON_##reason })

struct hf_state_and_reason hf_backend_derive_state(const struct hf_backend_state_inputs *in)
{
	if (in->override->action == HF_OVERRIDE_DISABLE)
		return STATE(DISABLED, OVERRIDE);
	if (in->member->is_removed && !in->is_fallback)
		return STATE(REMOVED, LIST);
	if (in->override->action == HF_OVERRIDE_DRAIN)
		return STATE(DRAINED, OVERRIDE);
	if (in->member->is_drained)
		return STATE(DRAINED, LIST);
	/* The backend is new, and has no check result yet. It waits as PENDING if another backend
	 * is up. Otherwise it counts as down, and the pool's `fail_open` setting decides whether it
	 * serves. */
	if (hf_verdict_awaits_first_result(in->verdict))
		return in->others_up != HF_OTHERS_NONE ? STATE(PENDING, ADDED) : STATE(DOWN, ADDED);
	if (!hf_verdict_is_up(in->verdict))
		return STATE(DOWN, CHECK);
	/* The backend was drained or disabled, so it waits for a new check, unless the pool
	 * needs it. */
	if (in->has_returned_from_drain && in->others_up == HF_OTHERS_ENOUGH)
		return STATE(PENDING, RETURNED);
	return STATE(UP, NONE);
}

bool hf_backend_is_drained_or_disabled(const struct hf_pool_member *member,
				       const struct hf_override *override)
{
	return member->is_drained || hf_override_is_drain_or_disable(override);
}
