// SPDX-License-Identifier: BSD-2-Clause
/*
 * Guards an active/standby pool against a split brain, where the same machines are both balancer
 * nodes and backends.
 *
 * Suppose that a partition separates the active machine from a few standby machines. The standbys
 * still reach each other, so they assume that their own network works, and would vote that the
 * active backend is down. But the active machine may still have the VIP and all clients, and the
 * votes would reset its connections when the partition heals.
 *
 * So a standby withholds its "down" vote while `any_target_awaits_clients` is set for that target
 * (a backend with a health check). It only stops using the backend itself. If clients arrive at the
 * standby, they are served at once, and their arrival shows that the active machine has lost the
 * VIP.
 *
 * The guard applies only if every node checks the backend itself, which needs a cluster of at most
 * HF_CHECKERS_MAX nodes. In a larger one, clients may arrive at a node that does not check. That
 * node would go on sending them to the dead backend, because it depends on the withheld votes.
 */
#include <sys/param.h>

#include "lbnode/health/core/internal.h"

#define PARTITION_HEAL_MS 1000 /* time for hosts to find each other again after a partition */

/* Whether the target may still be serving on the other side of a partition: it gives no answer, the
 * node on its machine seems dead, and no client has come here since its checks began to fail. */
static bool may_serve_beyond_partition(const struct hf_health *h, const struct hf_health_target *t)
{
	/* has_node_died is valid only while fast_fail_until is not 0; the node's return clears that
	 * time. */
	return t->pool->has_one_active && t->failover.is_silent && t->fast_fail_until.ms &&
	       t->has_node_died && h->node_count <= HF_CHECKERS_MAX &&
	       h->last_client_traffic.ms <= t->check.failing_since.ms;
}

/* Stops waiting for clients. The partition may just have healed, so the backend must fail one more
 * health check before this node votes. */
static void stop_waiting_for_clients(struct hf_health *h, struct hf_health_target *t,
				     struct hf_ms now)
{
	t->awaits_clients = false;
	hf_voting_require_recheck(h, t, MIN(t->pool->failover_delay_ms, PARTITION_HEAL_MS), now);
}

/* Call it for each failed health check. */
void hf_split_brain_on_failure(struct hf_health *h, struct hf_health_target *t, struct hf_ms now)
{
	if (may_serve_beyond_partition(h, t))
		t->awaits_clients = h->any_target_awaits_clients = true;
	else if (t->awaits_clients)
		stop_waiting_for_clients(h, t, now);
}

void hf_split_brain_on_client_traffic(struct hf_health *h, struct hf_ms now)
{
	h->last_client_traffic = now;
	for (uint32_t i = 0; h->any_target_awaits_clients && i < h->target_count; i++)
		if (h->targets[i].awaits_clients)
			stop_waiting_for_clients(h, &h->targets[i], now);
	h->any_target_awaits_clients = false;
}
