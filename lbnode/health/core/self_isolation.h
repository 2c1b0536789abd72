/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Decides whether failed health checks are the fault of backends or of this node's own network. A
 * node that has lost its network must not report to the other nodes that all backends are down,
 * neither now nor when it returns. No I/O. There are two degrees of doubt:
 *
 * A node is **cut off** if it has lost other nodes, and no backend has answered since. A failure
 * counts for the cluster only if this node's connectivity is **confirmed**: another backend has
 * answered since the failure began, or all other nodes are still present.
 *
 * A node is **isolated** if it receives nothing at all: from no node, backend, client or neighbour
 * (a host on its link, such as the router). Failures during that time are not evidence, even if
 * connectivity is confirmed later. A neighbour's reply ends isolation, but does not confirm
 * connectivity, because the neighbour may be cut off together with this node.
 */
#ifndef HF_LBNODE_HEALTH_SELF_ISOLATION_H
#define HF_LBNODE_HEALTH_SELF_ISOLATION_H

#include <stdbool.h>
#include <stdint.h>

#include "lib/base/time.h"

/* The time that syncd, the cluster daemon, needs to report unreachable nodes, plus a margin. */
#define HF_NODE_LOSS_DETECTION_MS 2000

struct hf_self_isolation {
	uint32_t node_count; /* number of nodes that run checks, including this one */
	/* While this node is cut off: the number of nodes before the loss. 0: it is not cut off. */
	uint32_t nodes_before_loss;
	struct hf_ms last_backend_reply; /* when a backend last answered a check */
	bool is_isolated;
	struct hf_ms connected_since; /* when this node last stopped being isolated */
	struct hf_ms last_received;   /* when anything last arrived from a host other than a node */
	bool has_neighbour;	      /* a neighbour has answered since `connected_since` */
	/* Neighbours have already failed to answer once while this node was alone, so there may be
	 * none that answers probes. */
	bool may_lack_neighbour;
	bool suspects_all_nodes; /* no other node answers, although not all are declared dead yet */
};

/* Returns the initial state. A starting node counts as cut off until a node or a backend
 * answers. */
struct hf_self_isolation hf_self_isolation_init(struct hf_ms now);

/* Sets the number of nodes. Returns true if the lost nodes are back, so that this node is no longer
 * cut off. The caller must then discard the failures since `last_backend_reply`. */
bool hf_self_isolation_set_node_count(struct hf_self_isolation *isolation, uint32_t node_count,
				      struct hf_ms now);
/* Records a backend's answer. Returns true if this node was cut off until now. The caller must then
 * discard the failures since the previous answer. */
bool hf_self_isolation_on_backend_reply(struct hf_self_isolation *isolation, struct hf_ms now);

/* Sets whether all other nodes have stopped answering. The membership protocol may take seconds
 * more to declare them dead. */
void hf_self_isolation_set_all_suspect(struct hf_self_isolation *isolation, bool suspects_all_nodes,
				       struct hf_ms now);
/* Whether no other node answers. */
bool hf_self_isolation_is_alone(const struct hf_self_isolation *isolation);

/* Records any packet from another host. Returns true if this node was isolated until now. */
bool hf_self_isolation_on_receive(struct hf_self_isolation *isolation, bool is_neighbour,
				  struct hf_ms now);
/* Records an unanswered health check, which may show that this node is isolated. `since` is when
 * the backend stopped answering. `probes_neighbours` says that the caller is probing neighbours, so
 * that their missing replies are evidence too. */
void hf_self_isolation_on_no_answer(struct hf_self_isolation *isolation, struct hf_ms since,
				    bool probes_neighbours, struct hf_ms now);

/* Whether this node's connectivity is unconfirmed, for a backend that has failed since
 * `failing_since`. If so, the backend counts as down only on this node. */
bool hf_self_isolation_may_be_cut_off(const struct hf_self_isolation *isolation,
				      struct hf_ms failing_since);
/* Whether it is too early to blame a backend that has failed since `failing_since`: this node may
 * be cut off, or may be about to learn that it is. */
bool hf_self_isolation_must_wait(const struct hf_self_isolation *isolation,
				 struct hf_ms failing_since, struct hf_ms now);

#endif
