// SPDX-License-Identifier: BSD-2-Clause
/*
 * Handles what this node learns about its own connectivity: the list of nodes, the loss and return
 * of single nodes, answers from backends and neighbours, and clients' packets.
 *
 * A node is **cut off** if it has lost other nodes and no backend has answered since
 * (self_isolation.h). Failed checks from that time say nothing about the **targets** (backends with
 * a health check). So when the node is connected again, they are discarded or must be repeated. A
 * target is **silent** if it gives no answer at all.
 */
#include <string.h>

#include "lbnode/health/core/fast_fail.h"
#include "lbnode/health/core/internal.h"

/* Restarts the checks that began to fail at `since` or later. This node was cut off then, so those
 * failures say nothing about backends. */
static void discard_failures_since(struct hf_health *h, struct hf_ms since, struct hf_ms now)
{
	for (uint32_t i = 0; i < h->target_count; i++) {
		struct hf_health_target *t = &h->targets[i];

		if (!t->is_checked_here || t->check.state == HF_RISE_FALL_UP ||
		    t->check.failing_since.ms < since.ms)
			continue;
		hf_health_cancel_probe(h, t);
		hf_voting_start_checking(h, t, now);
	}
	h->callbacks.on_change(h->context);
}

static void on_node_count_change(struct hf_health *h, struct hf_ms now)
{
	if (hf_self_isolation_set_node_count(&h->isolation, h->node_count, now))
		discard_failures_since(h, h->isolation.last_backend_reply, now);
	hf_voting_update_all(h, now);
}

/* Makes this node the only checker of all targets, because syncd is away or reports no nodes. */
void hf_connectivity_set_alone(struct hf_health *h, struct hf_ms now)
{
	h->alone_at.ms = HF_NEVER;
	h->nodes[0] = hf_shared_self_id(h->shared);
	h->node_count = 1;
	on_node_count_change(h, now);
}

void hf_health_set_nodes(struct hf_health *h, const uint64_t *nodes, uint32_t count,
			 struct hf_ms now)
{
	h->node_count = count < HF_HEALTH_NODES_MAX ? count : HF_HEALTH_NODES_MAX;
	memcpy(h->nodes, nodes, h->node_count * sizeof(*nodes));
	if (h->node_count)
		on_node_count_change(h, now);
	else
		hf_connectivity_set_alone(h, now);
}

/* Restarts the check of a silent target when the node on the same machine is back, since the
 * silence may have been a partition. If this node was cut off itself, discard_failures_since()
 * handles all targets together instead. */
static void discard_silence(struct hf_health *h, struct hf_health_target *t, struct hf_ms now)
{
	if (!t->is_checked_here || !t->failover.is_silent || h->isolation.nodes_before_loss ||
	    !hf_withheld_is_down_locally(hf_voting_withhold_reason(h, t, now)))
		return;
	hf_health_cancel_probe(h, t);
	hf_voting_start_checking(h, t, now);
	t->check.next_probe = now;
}

/* Handles the loss or return of the node at `host`, for backends on the same machine. After a loss,
 * the connectivity targets are probed at once too: the backend's failure counts only when another
 * answer has confirmed this node's connectivity. */
void hf_health_on_node_presence(struct hf_health *h, const struct hf_address *host,
				enum hf_presence presence, struct hf_ms now)
{
	bool needs_connectivity_test = false;

	for (struct hf_health_target *t = h->targets; t < h->targets + h->target_count; t++) {
		if (!hf_address_equal(&t->member->address, host))
			continue;
		if (presence == HF_PRESENCE_ALIVE)
			discard_silence(h, t, now);
		hf_fast_fail_on_node_presence(t, presence, now);
		needs_connectivity_test =
			presence == HF_PRESENCE_LEFT || presence == HF_PRESENCE_DEAD;
		hf_health_wake_at(h, now);
	}
	for (uint32_t i = 0; needs_connectivity_test && i < h->target_count; i++)
		if (h->targets[i].is_connectivity_target)
			h->targets[i].check.next_probe = now;
}

/* Whether this node's probes of the target fail, while the cluster has no final "down" verdict. */
static bool fails_without_verdict(const struct hf_health *h, const struct hf_health_target *t)
{
	struct hf_verdict verdict;

	if (!t->is_checked_here || !t->check.failures)
		return false;
	verdict = hf_verdict_read(h->store, t->key);
	return hf_verdict_is_up(&verdict) || verdict.is_tentative;
}

/* Records a packet from another host; `is_neighbour` means a reply to a probe of a host on this
 * link. If this node has received nothing at all until now, silent targets must fail again before
 * they count. */
static void on_packet_from_host(struct hf_health *h, bool is_neighbour, struct hf_ms now)
{
	if (!hf_self_isolation_on_receive(&h->isolation, is_neighbour, now))
		return;
	for (struct hf_health_target *t = h->targets; t < h->targets + h->target_count; t++)
		if (t->failover.is_silent && !hf_rise_fall_is_up(&t->check) &&
		    fails_without_verdict(h, t))
			hf_voting_require_recheck(h, t, 0, now);
}

bool hf_health_needs_neighbour_probes(const struct hf_health *h)
{
	return h->is_failover_delay_running && hf_self_isolation_is_alone(&h->isolation);
}

void hf_health_set_all_nodes_suspect(struct hf_health *h, bool are_suspect, struct hf_ms now)
{
	hf_self_isolation_set_all_suspect(&h->isolation, are_suspect, now);
}

void hf_health_on_neighbour_reply(struct hf_health *h, struct hf_ms now)
{
	on_packet_from_host(h, true, now);
}

/* Records that this node's network works. If the node was cut off until now, discards the failures
 * from that time. */
void hf_connectivity_confirm(struct hf_health *h, struct hf_ms now)
{
	const struct hf_ms last_reply = h->isolation.last_backend_reply;

	on_packet_from_host(h, false, now);
	if (!hf_self_isolation_on_backend_reply(&h->isolation, now))
		return;
	discard_failures_since(h, last_reply, now);
	hf_voting_update_all(h, now);
}

/* Requires a recheck of all failing targets, once clients' packets show that this node is no longer
 * cut off. Unlike discard_failures_since(), this does not reset the targets to up. A node that
 * takes over the VIP from a dead peer gets clients at once, and must not send them to the backend
 * on that peer. */
static void recheck_failures(struct hf_health *h, struct hf_ms now)
{
	for (struct hf_health_target *t = h->targets; t < h->targets + h->target_count; t++) {
		if (t->is_own_host || !fails_without_verdict(h, t))
			continue;
		t->check.streak = 0;
		hf_voting_require_recheck(
			h, t, hf_config_pool_fails_over(t->pool) ? t->pool->failover_delay_ms : 0,
			now);
	}
}

/* Records that clients' packets have arrived. If this node is itself a backend, they confirm its
 * connectivity as a backend's answer would, since no other backend may be left. */
void hf_health_on_client_traffic(struct hf_health *h, bool is_backend, struct hf_ms now)
{
	bool was_cut_off;

	hf_split_brain_on_client_traffic(h, now);
	if (!is_backend)
		return;
	was_cut_off = hf_self_isolation_on_backend_reply(&h->isolation, now);
	on_packet_from_host(h, false, now);
	if (was_cut_off) {
		recheck_failures(h, now);
		h->callbacks.on_change(h->context);
	}
	if (was_cut_off || h->withheld_review_at.ms != HF_NEVER)
		hf_voting_update_all(h, now);
}

void hf_health_set_syncd_connected(struct hf_health *h, bool connected, struct hf_ms now)
{
	if (connected == h->is_syncd_connected)
		return;
	h->is_syncd_connected = connected;
	h->alone_at.ms = connected ? HF_NEVER : now.ms + HF_HEALTH_SYNCD_TIMEOUT_MS;
	hf_health_wake_at(h, h->alone_at);
}
