// SPDX-License-Identifier: BSD-2-Clause
/*
 * Decides whether failed probes are the fault of a backend, or of this node's own network. A node
 * that has lost its network must not report that all backends are down, neither now nor when it
 * returns. connectivity.c records the evidence.
 *
 * A node is **cut off** if it has lost other nodes, and no backend has answered since. A failure
 * counts for the cluster only if another backend has answered since it began, or all other nodes
 * are still present.
 *
 * A node is **isolated** if it receives nothing at all: from no node, backend, client or
 * **neighbour** (a host on its link, such as the router). Failures during that time are never
 * evidence. A neighbour's reply ends isolation, but the neighbour may be cut off, too.
 */
#include "lbnode/health/core/internal.h"

#define NEIGHBOUR_TIMEOUT_MS 1000 /* neighbours are probed several times within this time */

bool hf_cut_off_is_alone(const struct hf_health *h)
{
	return h->node_count == 1 || h->network.suspects_all_nodes;
}

bool hf_health_has_lost_cluster(const struct hf_health *h)
{
	return h->network.nodes_before_loss && h->node_count == 1;
}

bool hf_health_needs_neighbour_probes(const struct hf_health *h)
{
	return h->is_failover_delay_running && hf_cut_off_is_alone(h);
}

/* A node that is alone is isolated if it has received nothing since the target fell silent, or if
 * its neighbours have stopped replying. */
void hf_cut_off_on_silence(struct hf_health *h, const struct hf_health_target *t, struct hf_ms now)
{
	struct hf_own_network *n = &h->network;
	/* Missing replies from neighbours are evidence if one has replied before. Otherwise they
	 * count only once, since some nodes have no neighbour that ever replies. */
	const bool misses_neighbour = hf_failover_delay_is_running(t) &&
				      (n->has_neighbour || !n->may_lack_neighbour) &&
				      now.ms - n->last_received.ms > NEIGHBOUR_TIMEOUT_MS;

	if (!hf_cut_off_is_alone(h))
		return;
	n->is_isolated |= n->last_received.ms < t->failover.silent_since.ms || misses_neighbour;
	n->may_lack_neighbour |= misses_neighbour;
}

/* Whether this node may be isolated without knowing it yet. The membership protocol detects lost
 * nodes one by one, which can take longer than `failover_delay`. */
bool hf_cut_off_may_be_isolated(const struct hf_health *h, const struct hf_health_target *t)
{
	return hf_config_pool_fails_over(t->pool) && t->failover.is_silent && h->node_count > 1 &&
	       h->network.last_received.ms < t->failover.silent_since.ms;
}

/*
 * Whether the target may still be the active backend on the other side of a partition, where the
 * same machines are nodes and backends. The standbys still reach each other, but the active machine
 * may have the VIP and all clients, and their votes would reset its connections when the partition
 * heals. Clients that arrive here show that it has lost the VIP.
 *
 * This needs a cluster in which every node checks. In a larger one, clients may arrive at a node
 * that depends on the withheld votes.
 */
bool hf_cut_off_may_be_split(const struct hf_health *h, const struct hf_health_target *t)
{
	return t->pool->has_one_active && t->failover.is_silent && t->fast_fail_until.ms &&
	       t->has_node_died && h->node_count <= HF_CHECKERS_MAX &&
	       h->network.last_client_traffic.ms <= t->check.failing_since.ms;
}

/* Whether this node has confirmed the target as down, and another checker already votes "down".
 * That checker was sure of its own network, so this node need not be. A standby may have no other
 * way to know: no other backend is left to answer, and clients arrive at a third node. */
static bool is_confirmed_by_other_checker(const struct hf_health *h,
					  const struct hf_health_target *t)
{
	uint64_t checkers[HF_CHECKERS_MAX];

	if (!hf_config_pool_fails_over(t->pool) || !t->failover.is_confirmed)
		return false;
	for (uint32_t i = hf_checkers_find(h, t, checkers); i-- > 0;) {
		const struct hf_vote vote = hf_vote_read(h->store, t->key, checkers[i]);

		if (checkers[i] != hf_shared_self_id(h->shared) && vote.exists && !vote.up)
			return true;
	}
	return false;
}

enum hf_doubt hf_cut_off_doubt(const struct hf_health *h, const struct hf_health_target *t,
			       struct hf_ms now)
{
	const bool has_other_answered =
		h->network.last_backend_reply.ms > t->check.failing_since.ms;

	if (hf_rise_fall_is_up(&t->check))
		return HF_DOUBT_NONE;
	if (t->recheck_at.ms || (t->pool->has_one_active && hf_failover_delay_is_running(t)))
		return HF_DOUBT_UNCONFIRMED;
	if (is_confirmed_by_other_checker(h, t))
		return HF_DOUBT_NONE;
	if (t->awaits_clients)
		return HF_DOUBT_UNCONFIRMED;
	if (hf_health_is_self_checked(t))
		return HF_DOUBT_NONE;
	if (h->network.nodes_before_loss || (h->node_count == 1 && !has_other_answered))
		return HF_DOUBT_CUT_OFF;
	if (!has_other_answered && now.ms - t->check.failing_since.ms < HF_NODE_LOSS_DETECTION_MS)
		return HF_DOUBT_GOSSIP;
	return HF_DOUBT_NONE;
}
