/* SPDX-License-Identifier: BSD-2-Clause */
/* Does the I/O for the check that this node still receives frames (announce/core/rx_check.h). A
 * node that can't receive would wrongly conclude that other nodes and backends are dead. This file
 * finds the routers, probes them and other neighbours with ARP or neighbour discovery requests, and
 * reports received frames to the health module. */
#ifndef HF_LBNODE_ANNOUNCE_RX_PROBES_H
#define HF_LBNODE_ANNOUNCE_RX_PROBES_H

#include "lbnode/announce/l2_announcer.h"

/* Gives the announcer's receive check its functions for sending probes, and makes the announcer's
 * packet socket report each received frame to that check. */
void hf_rx_probes_init(struct hf_l2_announcer *announcer);

/* Looks up the routers to probe, unless no route has changed since the last lookup. Call it before
 * the node first tries to take over an address: a node that knows no router assumes that it can
 * receive. */
void hf_rx_probes_find_routers(struct hf_l2_announcer *announcer);

/* Probes neighbours while the health module needs to know whether this node is isolated. Call it
 * several times a second. `is_peer_unreachable`: another node is unreachable, or that is not known
 * yet. A node that has never received a frame then suspects its own reception. */
void hf_rx_probes_tick(struct hf_l2_announcer *announcer, bool is_peer_unreachable);

#endif
