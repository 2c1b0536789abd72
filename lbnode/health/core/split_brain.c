// SPDX-License-Identifier: BSD-2-Clause
/*
 * Guards an active/standby pool against a split brain: a few standby nodes that are cut off
 * together must not declare the active server down.
 *
 * Such nodes still reach each other, so none of them finds itself isolated (self_isolation.h). But
 * an active server that is a node may still have the VIP and all clients, and a "down" verdict
 * would reset its connections when the partition heals. So the standbys treat it as down only
 * locally, until clients arrive at one of them. Those clients are served at once.
 *
 * The guard applies only if there are no more nodes than a backend has checkers (HF_CHECKERS_MAX).
 * With more, clients may arrive at a node that needs the verdict in order to serve them.
 */
#include <sys/param.h>

#include "lbnode/health/core/internal.h"

#define PARTITION_HEAL_MS 1000 /* time for hosts to find each other again after a partition */

/* Whether the target may still be serving: it is silent, its node seems dead, and no client has
 * come here since its checks began to fail. */
static bool may_serve_beyond_partition(const struct hf_health *h, const struct hf_health_target *t)
{
	return t->pool->has_one_active && t->failover.is_silent && t->fast_fail_until.ms &&
	       t->has_node_died && h->node_count <= HF_CHECKERS_MAX &&
	       h->last_client_traffic.ms <= t->check.failing_since.ms;
}

/* Stops waiting for clients. The partition may just have healed, so the server must fail one more
 * probe before this node votes. */
static void stop_waiting_for_clients(struct hf_health *h, struct hf_health_target *t,
				     struct hf_ms now)
{
	t->awaits_clients = false;
	hf_voting_require_recheck(h, t, MIN(t->pool->failover_delay_ms, PARTITION_HEAL_MS), now);
}

void hf_split_brain_on_failure(struct hf_health *h, struct hf_health_target *t, struct hf_ms now)
{
	if (may_serve_beyond_partition(h, t))
		t->awaits_clients = h->awaits_clients = true;
	else if (t->awaits_clients)
		stop_waiting_for_clients(h, t, now);
}

void hf_split_brain_on_client_traffic(struct hf_health *h, struct hf_ms now)
{
	h->last_client_traffic = now;
	for (uint32_t i = 0; h->awaits_clients && i < h->target_count; i++)
		if (h->targets[i].awaits_clients)
			stop_waiting_for_clients(h, &h->targets[i], now);
	h->awaits_clients = false;
}
