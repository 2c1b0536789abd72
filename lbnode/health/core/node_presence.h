/* SPDX-License-Identifier: BSD-2-Clause */
/* What gossip says about another node: whether it is there and, if not, how it went. */
#ifndef HF_LBNODE_NODE_PRESENCE_H
#define HF_LBNODE_NODE_PRESENCE_H

#include <stdbool.h>

enum hf_presence {
	HF_PRESENCE_UNKNOWN,
	HF_PRESENCE_ALIVE,
	HF_PRESENCE_SUSPECT, /* it has not answered for a moment */
	HF_PRESENCE_LEFT,    /* its syncd was stopped, or it went before this lbnode knew it */
	HF_PRESENCE_DEAD,    /* it fell silent */
};

static inline bool hf_presence_is_absent(enum hf_presence presence)
{
	return presence != HF_PRESENCE_UNKNOWN && presence != HF_PRESENCE_ALIVE;
}

#endif
