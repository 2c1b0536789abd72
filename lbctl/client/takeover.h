/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Finds out whether routers have moved a node's traffic to other nodes. No I/O.
 *
 * A node that announces a VIP and gets no packets may be a standby: the router uses one path at a
 * time. Or the router rejects its routes. Nodes can't ask routers, so only a drain tells which.
 */
#ifndef HF_LBCTL_CLIENT_TAKEOVER_H
#define HF_LBCTL_CLIENT_TAKEOVER_H

#include "lbctl/client/cluster.h"
#include "lib/base/time.h"

/* Of the VIPs that the node announced: */
struct hf_takeover {
	uint32_t moved;		  /* how many reach another node now */
	const char *unmoved;	  /* one that does not, or NULL */
	const char *unmoved_busy; /* one that does not, although it had steady traffic, or NULL */
};

/* Compares two looks at HF_PART_SERVICES. `before` is from before the drain of its `node`, and also
 * has HF_PART_BGP. The node went on announcing for the time `announced`. The result points into
 * `before`. */
struct hf_takeover hf_takeover_evaluate(const struct hf_cluster *before,
					const struct hf_cluster *now, const struct hf_node *node,
					struct hf_ms announced);

#endif
