// SPDX-License-Identifier: BSD-2-Clause
#include "lbnode/health/core/backend_state.h"

#define STATE(state, reason) ((struct hf_backend_status){ HF_USABLE_##state, HF_REASON_##reason })

struct hf_backend_status hf_backend_state_of(const struct hf_backend_facts *f)
{
	if (f->override->action == HF_OVERRIDE_DISABLE)
		return STATE(DISABLED, OVERRIDE);
	if (f->member->is_removed && !f->is_fallback)
		return STATE(REMOVED, LIST);
	if (f->override->action == HF_OVERRIDE_DRAIN)
		return STATE(DRAINED, OVERRIDE);
	if (f->member->is_drained)
		return STATE(DRAINED, LIST);
	/* Without an alternative, `fail_open` decides whether a new backend serves. */
	if (hf_verdict_is_unchecked(f->verdict))
		return f->has_alternative ? STATE(PENDING, ADDED) : STATE(DOWN, ADDED);
	if (!hf_verdict_is_up(f->verdict))
		return STATE(DOWN, CHECK);
	if (f->has_returned && f->has_alternative)
		return STATE(PENDING, RETURNED);
	return STATE(UP, NONE);
}

bool hf_backend_is_taken_out(const struct hf_pool_member *member,
			     const struct hf_override *override)
{
	return member->is_drained || hf_override_is_drain_or_disable(override);
}
