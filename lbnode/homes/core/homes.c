// SPDX-License-Identifier: BSD-2-Clause
/*
 * Moves the homes of one pool's slots (Maglev buckets). No I/O.
 *
 * Most TCP connections have no pin (flow table entry). Their packets go to `slot->home`, while new
 * connections go to `slot->backend`. Normally the two are the same, and the slot is settled. A home
 * of 0 means that all the slot's connections have pins.
 *
 * When `slot->backend` changes, moving the home at once would break the old connections. So the
 * home stays until it is reconciled: its agent, lbhost, has listed its connections, and they have
 * pins. That list must be made after the pool became stable (unchanged for a moment, and equal on
 * all nodes), or it could miss some.
 */
#include "lbnode/homes/core/homes.h"

#include <errno.h>

#include "lbnode/homes/core/summary.h"
#include "lib/base/mix.h"

bool hf_homes_is_reconciled(const struct hf_pool_homes *pool, const struct hf_agents *agents,
			    uint16_t backend)
{
	return pool->is_stable && hf_agents_is_reconciled_since(agents, backend, pool->stable_at);
}

/* Returns the home that the slot should have now, or HF_NO_BACKEND for none. */
static uint16_t next_home(struct hf_pool_homes *pool, const struct hf_slot *slot,
			  struct hf_agents *agents)
{
	/* The old home matters unless it has been silent for so long that it is given up. */
	if (slot->home && !agents->by_backend[slot->home].is_given_up) {
		if (slot->home == slot->backend && pool->can_have_homes)
			return slot->home;
		/* Connections may still depend on the old home. Keep it, and have its list fetched
		 * soon. */
		if (!hf_homes_is_reconciled(pool, agents, slot->home)) {
			pool->has_pending_move = agents->by_backend[slot->home].blocks_home_move =
				true;
			return slot->home;
		}
	}
	/* Only a backend that has sent a list can become a home, since it must be reconciled one
	 * day. */
	return pool->can_have_homes && pool->agreement == HF_TABLES_AGREE &&
			       agents->by_backend[slot->backend].has_ever_sent_list
		       ? slot->backend
		       : HF_NO_BACKEND;
}

/* Moves the homes that can move. Returns whether it visited the slots. */
bool hf_homes_move(struct hf_pool_homes *pool, struct hf_agents *agents)
{
	/* Skip the visit unless the pool has changed, a backend was given up, or a move is pending
	 * and some backend's state has changed. */
	if (!pool->slots ||
	    (pool->are_homes_current && pool->seen_given_up_count == agents->given_up_count &&
	     (!pool->has_pending_move || pool->seen_change_count == agents->change_count)))
		return false;
	pool->are_homes_current = true;
	pool->seen_change_count = agents->change_count;
	pool->seen_given_up_count = agents->given_up_count;
	pool->has_pending_move = false;
	pool->pending_digest = 0;
	if (!pool->has_any_home && !pool->can_have_homes)
		return false;
	pool->has_any_home = false;
	for (uint32_t i = 0; i < pool->size; i++) {
		struct hf_slot *slot = &pool->slots[i];
		const uint16_t home = next_home(pool, slot, agents);

		/* Write only changes, since packets read the table on other CPUs. */
		if (slot->home != home)
			slot->home = home;
		pool->has_any_home |= home != HF_NO_BACKEND;
		/* Nodes compare the slots that wait. A home that can't be reconciled is left out,
		 * or it would force pins for the whole pool indefinitely. Instead, the data plane
		 * tries that backend for packets of unknown connections. */
		if (home && home != slot->backend && !hf_agents_cannot_reconcile(agents, home))
			pool->pending_digest += hf_hash_mix64(i + 1);
	}
	/* The summary is the fast path's compact copy of the settled slots. */
	hf_summary_update(pool->summary, pool->slots, pool->size);
	return true;
}

/* Returns which connections the data plane must pin. */
enum hf_pool_mode hf_homes_mode(const struct hf_pool_homes *pool)
{
	if (!pool->has_any_home)
		return HF_POOL_PINS_ALL;
	/* New connections can skip pins only if all nodes have the same table and the same pending
	 * moves. Suppose that a slot goes from backend A to B to C. A node that lags behind could
	 * move the home straight from A to C, and miss the unpinned connections that other nodes
	 * sent to B. */
	return pool->can_have_homes && pool->agreement == HF_TABLES_AGREE &&
			       pool->do_pending_moves_agree
		       ? HF_POOL_SKIPS_PINS
		       : HF_POOL_PINS_NEW;
}

/* Returns a hash of the slots whose home waits to move, which nodes compare. */
uint64_t hf_homes_pending_digest(const struct hf_pool_homes *pool)
{
	/* A node that gets no lists has no homes, and needs the others to pin and replicate all new
	 * connections. Adding 1 makes its digest differ from theirs, which has that effect. */
	return pool->can_have_homes ? pool->pending_digest + !pool->has_any_home : 0;
}

/* Returns a text for operators that says why new TCP connections to the backend get pins; "" if
 * they get none in settled slots. */
const char *hf_homes_pin_reason(const struct hf_pool_homes *pool, const struct hf_agents *agents,
				uint16_t backend)
{
	const struct hf_agent_state *agent = &agents->by_backend[backend];

	if (!pool->can_have_homes)
		return "the pool has settle: false, cookies, MPTCP, or no TCP service";
	if (pool->agreement == HF_TABLES_DIFFER)
		return "nodes have different tables, or syncd does not run";
	if (!agent->list_port)
		return agent->return_support ? "its lbhost does not run"
					     : "no lbhost returns this node's probes";
	if (!agent->sends_lists)
		return agent->list_error == -EDQUOT ? "its list of connections exceeds its quota"
						    : "its list of connections does not arrive";
	if (agent->hidden_services)
		return "a service has its sockets in a container, behind NAT, or bound to a device";
	if (pool->pending_digest || !pool->has_any_home)
		return "the pool has changed, and some slots wait for a list";
	return pool->do_pending_moves_agree ? "" : "another node waits for a list";
}
