// SPDX-License-Identifier: BSD-2-Clause
/*
 * Tracks whether this node itself has lost its network, so that its failed health checks are not
 * blamed on backends. There are two degrees:
 *
 * The node is **cut off** if it has lost other nodes, and no backend has answered since.
 * `nodes_before_loss` then holds the earlier number of nodes; otherwise it is 0.
 *
 * The node is **isolated** if it receives nothing at all: from no node, backend, client or
 * neighbour. A neighbour is a host on the same link, such as the router, which the caller probes
 * while this node is alone.
 */
#include "lbnode/health/core/self_isolation.h"

#define NEIGHBOUR_TIMEOUT_MS 1000 /* neighbours are probed several times within this time */

/* A starting node counts as cut off, as if it had lost a second node, until a node or a backend
 * answers. */
struct hf_self_isolation hf_self_isolation_init(struct hf_ms now)
{
	return (struct hf_self_isolation){ .node_count = 1,
					   .nodes_before_loss = 2,
					   .last_backend_reply = now };
}

/* Returns whether this node was cut off until now. */
static bool clear_cut_off(struct hf_self_isolation *s)
{
	bool was_cut_off = s->nodes_before_loss;

	s->nodes_before_loss = 0;
	return was_cut_off;
}

/* Returns whether this node was isolated until now. */
static bool clear_isolated(struct hf_self_isolation *s, struct hf_ms now)
{
	if (!s->is_isolated)
		return false;
	s->is_isolated = s->has_neighbour = false;
	s->connected_since = now;
	return true;
}

/* Records a packet from another host. Returns whether this node was isolated until now. */
bool hf_self_isolation_on_receive(struct hf_self_isolation *s, bool is_neighbour, struct hf_ms now)
{
	const bool was_isolated = clear_isolated(s, now);

	s->last_received = now;
	s->has_neighbour |= is_neighbour;
	return was_isolated;
}

bool hf_self_isolation_is_alone(const struct hf_self_isolation *s)
{
	return s->node_count == 1 || s->suspects_all_nodes;
}

/* Records an unanswered check of a backend that has been silent `since` that time. A node that is
 * alone is isolated if it has received nothing since then, or if its neighbours have stopped
 * replying. */
void hf_self_isolation_on_no_answer(struct hf_self_isolation *s, struct hf_ms since,
				    bool probes_neighbours, struct hf_ms now)
{
	/* Missing replies from neighbours are evidence if one has replied before. Otherwise they
	 * count only once, since some nodes have no neighbour that ever replies. */
	const bool misses_neighbour = probes_neighbours &&
				      (s->has_neighbour || !s->may_lack_neighbour) &&
				      now.ms - s->last_received.ms > NEIGHBOUR_TIMEOUT_MS;

	if (!hf_self_isolation_is_alone(s))
		return;
	s->is_isolated |= s->last_received.ms < since.ms || misses_neighbour;
	s->may_lack_neighbour |= misses_neighbour;
}

static void clear_isolated_if_nodes_answer(struct hf_self_isolation *s, struct hf_ms now)
{
	if (hf_self_isolation_is_alone(s))
		return;
	clear_isolated(s, now);
	s->may_lack_neighbour = false;
}

void hf_self_isolation_set_all_suspect(struct hf_self_isolation *s, bool suspects_all_nodes,
				       struct hf_ms now)
{
	s->suspects_all_nodes = suspects_all_nodes;
	clear_isolated_if_nodes_answer(s, now);
}

/* Sets the number of nodes. Returns true if the lost nodes are back, so that this node is no longer
 * cut off. */
bool hf_self_isolation_set_node_count(struct hf_self_isolation *s, uint32_t node_count,
				      struct hf_ms now)
{
	uint32_t old_count = s->node_count;

	s->node_count = node_count;
	clear_isolated_if_nodes_answer(s, now);
	if (node_count == 1 && old_count > 1)
		s->is_isolated = true;
	if (node_count < old_count && s->nodes_before_loss < old_count)
		s->nodes_before_loss = old_count;
	return node_count >= s->nodes_before_loss && clear_cut_off(s);
}

/* Records a backend's answer. Returns whether this node was cut off until now. */
bool hf_self_isolation_on_backend_reply(struct hf_self_isolation *s, struct hf_ms now)
{
	s->last_backend_reply = now;
	return clear_cut_off(s);
}

/* Whether this node is cut off, or is the only node and has had no backend's answer since the
 * failure began. */
bool hf_self_isolation_may_be_cut_off(const struct hf_self_isolation *s, struct hf_ms failing_since)
{
	return s->nodes_before_loss ||
	       (s->node_count == 1 && s->last_backend_reply.ms <= failing_since.ms);
}

/* Whether it is too early to blame the backend. Unless another backend has answered since the
 * failure began, this node waits until a loss of nodes would have been reported. */
bool hf_self_isolation_must_wait(const struct hf_self_isolation *s, struct hf_ms failing_since,
				 struct hf_ms now)
{
	return hf_self_isolation_may_be_cut_off(s, failing_since) ||
	       (s->last_backend_reply.ms <= failing_since.ms &&
		now.ms - failing_since.ms < HF_NODE_LOSS_DETECTION_MS);
}
