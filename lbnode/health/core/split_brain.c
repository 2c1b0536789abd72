// SPDX-License-Identifier: BSD-2-Clause
/*
 * Keeps a few standbys that are cut off together from deposing the active server.
 *
 * They are each other's witnesses (self_isolation.h). But a server that is a node may still have
 * the VIP and all clients, and their verdict would reset its connections when the partition heals.
 * So they find it down only for themselves, until clients come to one of them. They serve those at
 * once.
 *
 * With more nodes than checkers, clients may arrive at a node that needs the verdict to serve them.
 * So many nodes don't wait.
 */
#include <sys/param.h>

#include "lbnode/health/core/internal.h"

#define PARTITION_HEAL_MS 1000 /* in which hosts find each other again after a partition */

static bool may_serve_beyond_partition(const struct hf_health *h, const struct hf_health_target *t)
{
	return t->pool->has_one_active && t->failover.is_silent && t->fast_fail_until.ms &&
	       t->has_node_died && h->node_count <= HF_CHECKERS_MAX &&
	       h->last_client_traffic.ms <= t->check.failing_since.ms;
}

/* The partition may just have healed, so the server must fail once more. */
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
