/* SPDX-License-Identifier: BSD-2-Clause */
/* The state of another node according to gossip, the cluster's membership protocol: whether the
 * node is present and, if not, how it went away. */
#ifndef HF_LBNODE_NODE_PRESENCE_H
#define HF_LBNODE_NODE_PRESENCE_H

#include <stdbool.h>

enum hf_presence {
	HF_PRESENCE_UNKNOWN,
	HF_PRESENCE_ALIVE,
	HF_PRESENCE_SUSPECT, /* the node has not answered for a moment */
	/* The node's cluster daemon (syncd) was stopped, or the node was already gone when this
	 * process first learned of it. */
	HF_PRESENCE_LEFT,
	HF_PRESENCE_DEAD, /* the node stopped answering without warning */
};

static inline bool hf_presence_is_absent(enum hf_presence presence)
{
	return presence != HF_PRESENCE_UNKNOWN && presence != HF_PRESENCE_ALIVE;
}

#endif
