/* SPDX-License-Identifier: BSD-2-Clause */
/* Finds and asks the neighbours that show whether this node hears (announce/core/hearing.h), and
 * passes their answers on to health. */
#ifndef HF_LBNODE_NEIGHBOURS_H
#define HF_LBNODE_NEIGHBOURS_H

#include "lbnode/announce/l2_announcer.h"

void hf_neighbours_start(struct hf_l2_announcer *steadying);

/* Looks the routers up, unless no route has changed since the last time. Call it before the first
 * address is asked for: without a router, a node assumes that it hears. */
void hf_neighbours_find_routers(struct hf_l2_announcer *steadying);

/* To be called several times a second. `misses_node`: as in struct hf_hearing. */
void hf_neighbours_turn(struct hf_l2_announcer *steadying, bool misses_node);

#endif
