/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Finds out whether routers have moved a node's traffic to other nodes. No I/O.
 *
 * A node that announces a VIP and gets no packets may be a standby: the router uses one path at a
 * time. Or the router rejects its routes. Nodes can't query routers, so only a drain shows which is
 * the case.
 */
#ifndef HF_LBCTL_CLIENT_TAKEOVER_H
#define HF_LBCTL_CLIENT_TAKEOVER_H

#include "lbctl/client/cluster.h"
#include "lib/base/time.h"

/* What became of the VIPs that the drained node announced. */
struct hf_takeover {
	uint32_t moved;	     /* number of VIPs that now reach another node */
	const char *unmoved; /* a VIP that reaches no other node, or NULL */
	/* A VIP that had steady traffic but reaches no other node, or NULL. */
	const char *unmoved_busy;
};

/* Finds out which VIPs of the drained `node` now reach other nodes, by comparing the packet
 * counters of two snapshots of the cluster. Both need HF_PART_SERVICES. `before` was gathered
 * before the drain, also needs HF_PART_BGP, and contains `node`. `announced` is how long the node
 * kept announcing after the drain began. The result points into `before`. */
struct hf_takeover hf_takeover_evaluate(const struct hf_cluster *before,
					const struct hf_cluster *now, const struct hf_node *node,
					struct hf_ms announced);

#endif
