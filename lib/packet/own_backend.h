/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * For a machine that is both a node and a backend. lbnode has the interface's XDP hook, so lbhost
 * runs in tc. The XDP program puts a packet for its own backend in a tunnel like any other, and
 * passes it to the kernel. To send a packet back to the XDP program, which tc can't run, lbhost
 * uses a veth pair. For BPF and C alike. A node in tc does the same, from a filter that runs before
 * lbhost's (lib/bpf/tc_node.h).
 *
 *	wire --> eth0: XDP --> tc: lbhost --> service
 *	                       ^     |
 *	        holdfast-node: XDP <-' holdfast-host <-- lbnode's probes
 */
#ifndef HF_PACKET_OWN_BACKEND_H
#define HF_PACKET_OWN_BACKEND_H

#include "lib/packet/parse.h"

#define HF_NODE_LINK "holdfast-node"
#define HF_HOST_LINK "holdfast-host"

/* The MAC address of the veth HF_NODE_LINK. It is also the source address of frames that a node
 * passes to the backend on its own machine. */
#define HF_NODE_LINK_MAC "\x02hf\0\0\x01"

/* Whether one of the frame's MAC addresses is HF_NODE_LINK_MAC. `at` is 0 for the destination, and
 * ETH_ALEN for the source. */
HF_INLINE bool hf_has_node_link_mac(const void *frame, __u32 at, void *end)
{
	const __u8 *macs = hf_bytes_at(frame, 2 * ETH_ALEN, end);
	bool same = macs;

	for (int i = 0; i < ETH_ALEN && same; i++)
		same = macs[at + i] == (__u8)HF_NODE_LINK_MAC[i];
	return same;
}

#endif
