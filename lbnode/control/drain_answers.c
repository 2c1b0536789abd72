// SPDX-License-Identifier: BSD-2-Clause
/* Drains and undrains this node at an operator's request, and reports the state from which lbctl
 * tells whether the drain is complete. */
#include "lbnode/control/drain_answers.h"

#include <stdio.h>
#include <time.h>

#include "lbnode/announce/core/l2_election.h"
#include "lbnode/announce/lease_client.h"
#include "lbnode/announce/readiness.h"
#include "lbnode/control/display_names.h"
#include "lbnode/homes/home_updater.h"
#include "lbnode/network/path_probes.h"
#include "lbnode/own_backend/own_backend.h"
#include "lbnode/plan/core/backends.h"
#include "lbnode/plan/planner.h"
#include "lbnode/sync/sync_client.h"

/* Returns the name of a backend whose connections are at risk (hf_home_updater_is_at_risk()), or ""
 * if there is none. */
static const char *find_backend_at_risk(const struct hf_drain_answers_deps *n,
					char name[HF_BACKEND_NAME_SIZE])
{
	for (uint32_t id = 1; id < n->backends->id_end; id++)
		if (hf_home_updater_is_at_risk(n->home_updater, id,
					       hf_path_probes_has_replied(n->path_probes, id)))
			return hf_backend_display_name(hf_planner_plan(n->planner), n->backends, id,
						       name);
	return "";
}

bool hf_answer_state(const struct hf_drain_answers_deps *n, struct hf_connection *to)
{
	const struct hf_sync_status *sync = n->sync;
	Holdfast__NodeState body = HOLDFAST__NODE_STATE__INIT;
	char name[HF_BACKEND_NAME_SIZE];

	if (hf_readiness_update_drain(n->readiness))
		hf_own_backend_tick(n->own_backend);
	body.draining = n->readiness->draining;
	body.sharing = sync->connected;
	body.owner = sync->is_owner;
	body.others = sync->has_other_owners;
	body.gave_up = sync->gave_up;
	body.announced = !hf_lease_client_is_withdrawn(n->lease);
	body.is_needed = n->lease->has_reply && n->lease->is_last_announcer;
	body.held = hf_l2_election_count_held(n->l2_election, true) +
		    hf_l2_election_count_held(n->l2_election, false);
	body.serves = body.draining && hf_own_backend_is_busy(n->own_backend);
	body.at_risk = (char *)find_backend_at_risk(n, name);
	body.quiet_ms = hf_readiness_idle_time(n->readiness).ms;
	return hf_connection_send(to, HF_ANSWER(STATE, state, &body)) == 0;
}

bool hf_answer_drain(const struct hf_drain_answers_deps *n, const Holdfast__Drain *request,
		     struct hf_connection *to)
{
	struct hf_node_drain drain = { .at_ms = (uint64_t)time(NULL) * 1000,
				       .is_leaving = request->is_leaving,
				       .is_forced = request->is_forced };

	snprintf(drain.author, sizeof(drain.author), "%s", request->author);
	snprintf(drain.reason, sizeof(drain.reason), "%s", request->reason);
	hf_readiness_drain(n->readiness, &drain);
	hf_own_backend_tick(n->own_backend);
	return hf_answer_state(n, to);
}

bool hf_answer_undrain(const struct hf_drain_answers_deps *n, const Holdfast__Undrain *request,
		       struct hf_connection *to)
{
	hf_readiness_undrain(n->readiness, request->author, request->reason);
	hf_own_backend_tick(n->own_backend);
	return hf_answer_state(n, to);
}
