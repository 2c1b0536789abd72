/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * A node that is a backend, too. lbnode has the interface's XDP hook, and lbhost works from tc. The
 * XDP program puts a packet for its own backend in a tunnel like any other, and passes it to the
 * kernel. tc can't run an XDP program, so lbhost returns it through a veth pair. For BPF and C
 * alike. A node in tc does the same, from a filter that runs before lbhost's (lib/bpf/tc_node.h).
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

/* The MAC address of HF_NODE_LINK, and the source of frames for the node's own backend. */
#define HF_NODE_LINK_MAC "\x02hf\0\0\x01"

/* `at`: 0 for the frame's destination, ETH_ALEN for its source. */
HF_INLINE bool hf_has_node_link_mac(const void *frame, __u32 at, void *end)
{
	const __u8 *macs = hf_bytes_at(frame, 2 * ETH_ALEN, end);
	bool same = macs;

	for (int i = 0; i < ETH_ALEN && same; i++)
		same = macs[at + i] == (__u8)HF_NODE_LINK_MAC[i];
	return same;
}

#endif
