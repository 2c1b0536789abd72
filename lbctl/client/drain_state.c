// SPDX-License-Identifier: BSD-2-Clause
#include "lbctl/client/drain_state.h"

#include <stdio.h>

#include "lib/base/format.h"

/* A drained node must get no packets for this long: routers take a moment to move flows, and
 * clients retransmit. */
#define QUIET_MS 3000

const char *hf_drain_text(const Holdfast__NodeFacts *f, char text[HF_DRAIN_TEXT])
{
	const Holdfast__NodeDrain *d = f->drain;
	uint64_t set_s = d ? d->set_at / 1000 : 0;

	if (d)
		snprintf(text, HF_DRAIN_TEXT, "drained by %s %s ago%s%s",
			 d->author[0] ? d->author : "an operator",
			 HF_DURATION_STR(f->clock_s > set_s ? f->clock_s - set_s : 0),
			 d->reason[0] ? ": " : "", d->reason);
	else
		snprintf(text, HF_DRAIN_TEXT, "drained by an operator");
	return text;
}

const char *hf_vip_drain_text(const Holdfast__NodeDrain *d, char text[HF_DRAIN_TEXT])
{
	snprintf(text, HF_DRAIN_TEXT, "drained by %s%s%s",
		 d && d->author[0] ? d->author : "an operator", d && d->reason[0] ? ": " : "",
		 d ? d->reason : "");
	return text;
}

const char *hf_drain_pending_step(const Holdfast__NodeState *state)
{
	if (state->owner)
		return state->sharing ? "its records are being handed over"
				      : "it owns records, but its syncd does not run: start it, or "
					"they are lost";
	if (state->is_needed)
		return "it keeps announcing VIPs that no other node takes over (lbctl bgp); "
		       "`lbctl drain node` with --allow-outage withdraws them";
	if (state->announced)
		return "routers are moving to other paths; then lbbgp withdraws its VIPs";
	if (state->held && state->others)
		return "other nodes are taking over its VIPs and next hops";
	if (state->serves)
		return "it is a backend, too, and its connections have not ended yet";
	if (state->quiet_ms < QUIET_MS)
		return "packets still come: its VIPs must be withdrawn (by lbbgp, or in BIRD)";
	return NULL;
}

const char *hf_drain_risk(const Holdfast__NodeState *state)
{
	static char text[256];

	if (state->at_risk[0]) {
		snprintf(
			text, sizeof(text),
			"backend %.100s has connections that it can't list: if you stop this node, "
			"they may break; `lbctl flows` says why",
			state->at_risk);
		return text;
	}
	if (!state->sharing || (state->others && !state->gave_up))
		return NULL;
	return state->others ? "not all of its records were handed over in time: if you stop this "
			       "node, flows that only it knows may break"
			     : "no other node is ready to take its records: if you stop this node, "
			       "flows that only it knows may break";
}
