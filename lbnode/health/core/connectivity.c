// SPDX-License-Identifier: BSD-2-Clause
/* Records what this node learns about its own network, for cut_off.c. Failed probes from a time in
 * which it was cut off or isolated are discarded, or must be repeated. */
#include <string.h>
#include <sys/param.h>

#include "lbnode/health/core/internal.h"

#define PARTITION_HEAL_MS 1000 /* time for hosts to find each other again after a partition */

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

/* Returns whether this node was isolated until now. */
static bool end_isolation(struct hf_own_network *n, struct hf_ms now)
{
	if (!n->is_isolated)
		return false;
	n->is_isolated = n->has_neighbour = false;
	n->connected_since = now;
	return true;
}

void hf_health_set_all_nodes_suspect(struct hf_health *h, bool are_suspect, struct hf_ms now)
{
	h->network.suspects_all_nodes = are_suspect;
	if (hf_cut_off_is_alone(h))
		return;
	end_isolation(&h->network, now);
	h->network.may_lack_neighbour = false;
}

void hf_health_set_nodes(struct hf_health *h, const uint64_t *nodes, uint32_t count,
			 struct hf_ms now)
{
	struct hf_own_network *n = &h->network;
	const uint32_t old_count = h->node_count;
	/* syncd repeats its list, and updating thousands of targets takes long. */
	const bool is_repetition = count == old_count && !n->nodes_before_loss &&
				   memcmp(h->nodes, nodes, count * sizeof(*nodes)) == 0;

	h->node_count = count ? MIN(count, HF_HEALTH_NODES_MAX) : 1;
	if (count) {
		memcpy(h->nodes, nodes, h->node_count * sizeof(*nodes));
	} else {
		h->nodes[0] = hf_shared_self_id(h->shared);
		h->alone_at.ms = HF_NEVER;
	}
	hf_health_set_all_nodes_suspect(h, n->suspects_all_nodes, now);
	n->is_isolated |= h->node_count == 1 && old_count > 1;
	if (h->node_count < old_count)
		n->nodes_before_loss = MAX(n->nodes_before_loss, old_count);
	if (n->nodes_before_loss && h->node_count >= n->nodes_before_loss) {
		n->nodes_before_loss = 0;
		discard_failures_since(h, n->last_backend_reply, now);
	}
	if (!is_repetition)
		hf_voting_update_all(h, now);
}

/* Restarts the check of a silent target when the node on the same machine is back, since the
 * silence may have been a partition. If this node was cut off itself, discard_failures_since()
 * handles all targets together instead. */
static void discard_silence(struct hf_health *h, struct hf_health_target *t, struct hf_ms now)
{
	if (!t->is_checked_here || !t->failover.is_silent || h->network.nodes_before_loss ||
	    hf_cut_off_doubt(h, t, now) < HF_DOUBT_CUT_OFF)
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
	const bool was_isolated = end_isolation(&h->network, now);

	h->network.last_received = now;
	h->network.has_neighbour |= is_neighbour;
	if (!was_isolated)
		return;
	for (struct hf_health_target *t = h->targets; t < h->targets + h->target_count; t++)
		if (t->failover.is_silent && !hf_rise_fall_is_up(&t->check) &&
		    fails_without_verdict(h, t))
			hf_voting_require_recheck(h, t, 0, now);
}

void hf_health_on_neighbour_reply(struct hf_health *h, struct hf_ms now)
{
	on_packet_from_host(h, true, now);
}

/* Records proof that this node's network works. Returns whether it was cut off until now. */
static bool confirm_network(struct hf_health *h, struct hf_ms now)
{
	const bool was_cut_off = h->network.nodes_before_loss;

	h->network.nodes_before_loss = 0;
	h->network.last_backend_reply = now;
	on_packet_from_host(h, false, now);
	return was_cut_off;
}

void hf_health_on_backend_answer(struct hf_health *h, struct hf_ms now)
{
	const struct hf_ms last_reply = h->network.last_backend_reply;

	if (!confirm_network(h, now))
		return;
	discard_failures_since(h, last_reply, now);
	hf_voting_update_all(h, now);
}

/* Withholds the vote while the cluster may be split. After that, the partition may just have
 * healed, so the backend must fail once more. */
void hf_connectivity_update_split(struct hf_health *h, struct hf_health_target *t,
				  bool may_be_split, struct hf_ms now)
{
	if (t->awaits_clients && !may_be_split)
		hf_voting_require_recheck(h, t, MIN(t->pool->failover_delay_ms, PARTITION_HEAL_MS),
					  now);
	t->awaits_clients = may_be_split;
	h->any_target_awaits_clients |= may_be_split;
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

	h->network.last_client_traffic = now;
	for (uint32_t i = 0; h->any_target_awaits_clients && i < h->target_count; i++)
		hf_connectivity_update_split(h, &h->targets[i], false, now);
	h->any_target_awaits_clients = false;
	if (!is_backend)
		return;
	was_cut_off = confirm_network(h, now);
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
