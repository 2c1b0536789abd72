/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Decides whether failed health checks are the fault of backends or of this node's own network. No
 * I/O.
 *
 * A node that is **cut off** from its network reaches neither other nodes nor backends. It must not
 * report to the others that all backends are down, neither now nor when it returns. So a failure
 * counts for the cluster only if this node's connectivity is **confirmed**: another backend has
 * answered since, or all other nodes are still present.
 *
 * A node is **isolated** if it receives nothing at all: from no node, backend, client or neighbour
 * on its link. Failures during that time are not evidence, even if connectivity is confirmed later.
 * A neighbour's reply ends isolation, but does not confirm connectivity, because the neighbour may
 * be cut off together with this node.
 */
#ifndef HF_LBNODE_HEALTH_SELF_ISOLATION_H
#define HF_LBNODE_HEALTH_SELF_ISOLATION_H

#include <stdbool.h>
#include <stdint.h>

#include "lib/base/time.h"

/* The time that syncd needs to report unreachable nodes, plus a margin. */
#define HF_NODE_LOSS_DETECTION_MS 2000

struct hf_self_isolation {
	uint32_t node_count; /* number of nodes that run checks, including this one */
	/* The node count before some nodes were lost, as long as no backend has answered since. 0:
	 * this node is not cut off. */
	uint32_t nodes_before_loss;
	struct hf_ms last_backend_reply; /* when a backend last answered a check */
	bool is_isolated;
	struct hf_ms connected_since; /* when this node last stopped being isolated */
	struct hf_ms last_received;   /* when anything last arrived from a host other than a node */
	bool has_neighbour;	      /* a neighbour has answered since `connected_since` */
	/* No neighbour has answered since this node last found itself isolated. */
	bool may_lack_neighbour;
	bool suspects_all_nodes; /* no other node answers, although not all are declared dead yet */
};

/* Returns the initial state. A starting node counts as cut off until a node or a backend
 * answers. */
struct hf_self_isolation hf_self_isolation_init(struct hf_ms now);

/* Sets the number of nodes. Returns true if this node was cut off until now; then failures since
 * `last_backend_reply` do not count. */
bool hf_self_isolation_set_node_count(struct hf_self_isolation *isolation, uint32_t node_count,
				      struct hf_ms now);
/* Records a backend's answer. Returns true if this node was cut off until now; then failures since
 * the previous answer do not count. */
bool hf_self_isolation_on_backend_reply(struct hf_self_isolation *isolation, struct hf_ms now);

/* Sets whether gossip suspects all other nodes. It may take seconds until they are declared
 * dead. */
void hf_self_isolation_set_all_suspect(struct hf_self_isolation *isolation, bool suspects_all_nodes,
				       struct hf_ms now);
/* Whether no other node answers. */
bool hf_self_isolation_is_alone(const struct hf_self_isolation *isolation);

/* Records any packet from another host. Returns true if this node was isolated until now. */
bool hf_self_isolation_on_receive(struct hf_self_isolation *isolation, bool is_neighbour,
				  struct hf_ms now);
/* Records an unanswered probe of a backend that has been silent `since` that time. If
 * `probes_neighbours` is set, missing replies from neighbours also count as a sign of isolation. */
void hf_self_isolation_on_no_answer(struct hf_self_isolation *isolation, struct hf_ms since,
				    bool probes_neighbours, struct hf_ms now);

/* Whether this node's connectivity is unconfirmed, for a backend that has failed since
 * `failing_since`. If so, the backend counts as down only on this node. */
bool hf_self_isolation_may_be_cut_off(const struct hf_self_isolation *isolation,
				      struct hf_ms failing_since);
/* Whether it is too early to decide whose fault the failure is. */
bool hf_self_isolation_must_wait(const struct hf_self_isolation *isolation,
				 struct hf_ms failing_since, struct hf_ms now);

#endif
