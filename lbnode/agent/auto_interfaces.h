/* SPDX-License-Identifier: BSD-2-Clause */
/*
 * Chooses the interfaces if node.interfaces is not given: those with a default route or a BGP
 * session. An uplink may be down at any time, so interfaces are added while the agent runs, and
 * none is given up, not even by the next agent.
 */
#ifndef HF_LBNODE_AUTO_INTERFACES_H
#define HF_LBNODE_AUTO_INTERFACES_H

#include <stdint.h>

struct hf_parts;

/* At the start: sets `text` and `count` of the interfaces. */
void hf_auto_interfaces_find(struct hf_parts *parts);

/* To be called when routes have changed. */
void hf_auto_interfaces_follow(struct hf_parts *parts);

/* Takes an interface on which a router may send packets for VIPs. */
void hf_auto_interfaces_offer(struct hf_parts *parts, uint32_t ifindex);

#endif
