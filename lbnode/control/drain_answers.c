// SPDX-License-Identifier: BSD-2-Clause
/* Drains and undrains this node at an operator's request, and reports the state that lbctl polls
 * until the drain is complete. A draining node keeps forwarding. But it withdraws its VIPs, and has
 * syncd hand its records (replicated flow table entries) over to other nodes. If the machine is
 * also a backend (`own_backend`), that backend is drained, too. */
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

/* Returns the name of a backend whose connections this node can route, but a new node might not.
 * Returns "" if there is none. Such connections could break if this node lost its tables. */
static const char *find_backend_at_risk(const struct hf_drain_answers_deps *deps,
					char name[HF_BACKEND_NAME_SIZE])
{
	for (uint32_t id = 1; id < deps->backends->id_end; id++)
		if (hf_home_updater_is_at_risk(deps->home_updater, id,
					       hf_path_probes_has_replied(deps->path_probes, id)))
			return hf_backend_display_name(hf_planner_plan(deps->planner),
						       deps->backends, id, name);
	return "";
}

bool hf_answer_state(const struct hf_drain_answers_deps *deps, struct hf_connection *to)
{
	const struct hf_sync_status *sync = deps->sync;
	Holdfast__NodeState body = HOLDFAST__NODE_STATE__INIT;
	char name[HF_BACKEND_NAME_SIZE];

	/* A drain may also have begun or ended by gossip. Apply that before reporting. */
	if (hf_readiness_update_drain(deps->readiness))
		hf_own_backend_tick(deps->own_backend);
	body.draining = deps->readiness->draining;
	/* The handover of flow records: whether syncd is connected, whether this node still stores
	 * records, whether other nodes do, and whether the handover has timed out. */
	body.sharing = sync->connected;
	body.owner = sync->is_owner;
	body.others = sync->has_other_owners;
	body.gave_up = sync->gave_up;
	/* `lease_client` is the connection to lbbgp, the BGP daemon. A draining node is still
	 * needed while it is the last one that announces some VIP. */
	body.announced = !hf_lease_client_is_withdrawn(deps->lease_client);
	body.is_needed = deps->lease_client->has_reply && deps->lease_client->is_last_announcer;
	/* The VIPs (true) and virtual next hops (false) for which this node answers ARP or ND. */
	body.held = hf_l2_election_count_held(deps->l2_election, true) +
		    hf_l2_election_count_held(deps->l2_election, false);
	body.serves = body.draining && hf_own_backend_is_in_use(deps->own_backend);
	body.at_risk = (char *)find_backend_at_risk(deps, name);
	body.quiet_ms = hf_readiness_idle_time(deps->readiness).ms;
	return hf_connection_send(to, HF_ANSWER(STATE, state, &body)) == 0;
}

bool hf_answer_drain(const struct hf_drain_answers_deps *deps, const Holdfast__Drain *request,
		     struct hf_connection *to)
{
	struct hf_node_drain drain = { .at_ms = (uint64_t)time(NULL) * 1000,
				       .is_leaving = request->is_leaving,
				       .is_forced = request->is_forced };

	snprintf(drain.author, sizeof(drain.author), "%s", request->author);
	snprintf(drain.reason, sizeof(drain.reason), "%s", request->reason);
	hf_readiness_drain(deps->readiness, &drain);
	hf_own_backend_tick(deps->own_backend);
	return hf_answer_state(deps, to);
}

bool hf_answer_undrain(const struct hf_drain_answers_deps *deps, const Holdfast__Undrain *request,
		       struct hf_connection *to)
{
	hf_readiness_undrain(deps->readiness, request->author, request->reason);
	hf_own_backend_tick(deps->own_backend);
	return hf_answer_state(deps, to);
}
