/* SPDX-License-Identifier: BSD-2-Clause */
/* Finds and asks the neighbours that show whether this node hears (announce/core/rx_check.h), and
 * passes their answers on to health. */
#ifndef HF_LBNODE_ANNOUNCE_RX_PROBES_H
#define HF_LBNODE_ANNOUNCE_RX_PROBES_H

#include "lbnode/announce/l2_announcer.h"

void hf_rx_probes_init(struct hf_l2_announcer *announcer);

/* Looks the routers up, unless no route has changed since the last time. Call it before the first
 * address is asked for: without a router, a node assumes that it hears. */
void hf_rx_probes_find_routers(struct hf_l2_announcer *announcer);

/* To be called several times a second. `misses_node`: as in struct hf_rx_check. */
void hf_rx_probes_tick(struct hf_l2_announcer *announcer, bool is_node_missing);

#endif
