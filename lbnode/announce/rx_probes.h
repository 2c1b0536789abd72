/* SPDX-License-Identifier: BSD-2-Clause */
/* Does the I/O for the check that this node still receives frames (announce/core/rx_check.h): finds
 * the routers, sends ARP or neighbour discovery requests to neighbours, and reports received frames
 * to the health module. */
#ifndef HF_LBNODE_ANNOUNCE_RX_PROBES_H
#define HF_LBNODE_ANNOUNCE_RX_PROBES_H

#include "lbnode/announce/l2_announcer.h"

/* Installs the callbacks. */
void hf_rx_probes_init(struct hf_l2_announcer *announcer);

/* Looks up the routers, unless no route has changed since the last lookup. Call it before the
 * election first queries an address: without a router, a node assumes that it can receive. */
void hf_rx_probes_find_routers(struct hf_l2_announcer *announcer);

/* Probes neighbours if the health module needs that. Call it several times a second.
 * `is_node_missing`: a node of the cluster, which may hold addresses, is missing. */
void hf_rx_probes_tick(struct hf_l2_announcer *announcer, bool is_node_missing);

#endif
