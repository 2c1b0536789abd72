/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * The format of a VIP probe (docs/operation/outages.md), for both BPF and user space. To test
 * whether a VIP's traffic reaches the cluster, a node sends a TCP reset or a UDP datagram to the
 * VIP by way of a router. The node to which the router delivers it reports it to its daemon,
 * lbnode, and does not forward it.
 */
#ifndef HF_LBNODE_BPF_VIP_PROBE_TYPES_H
#define HF_LBNODE_BPF_VIP_PROBE_TYPES_H

#include "lib/packet/parse.h"

/* The first source port of probes, and the number of such ports. They are an aligned block, so the
 * data plane needs only one comparison per packet to rule out a probe. There are several ports, so
 * that ECMP spreads the probes over the nodes. */
#define HF_VIP_PROBE_PORT  0xfe00
#define HF_VIP_PROBE_PORTS 64

#define HF_ROUTERS_MAX 4 /* maximum routers of a node, per address family */

enum hf_vip_probe_kind {
	HF_VIP_PROBE_ROUTINE,
	/* Sent to the node's own address instead of a VIP, to test the router itself. */
	HF_VIP_PROBE_CONTROL,
	/* Requested by an operator with lbctl. */
	HF_VIP_PROBE_MANUAL,
	/* A change hint, sent to another node. Only its data plane reads it. */
	HF_VIP_PROBE_HINT,
};

/* The payload, in little-endian order. */
struct hf_vip_probe {
	/* The lower half of the packet's keyed flow hash, which only nodes can compute. */
	__u32 tag;
	/* A random id of the sending lbnode; in a manual probe, lbctl's number for that node. */
	__u32 sender;
	/* Depends on `kind`. Routine: a digest of the sender's list of services. Control: the
	 * address family. Manual: a value that lbctl has chosen. Hint: a bit for each service, by
	 * hf_hint_index(). */
	__u32 session;
	__u16 service; /* index of the probed service in the sender's list of services */
	__u8 router;   /* index among the sender's routers */
	__u8 kind : 7; /* enum hf_vip_probe_kind */
	__u8 is_udp : 1;
};

_Static_assert(sizeof(struct hf_vip_probe) == 16, "lbnode tells records of a ring by their size");

HF_INLINE bool hf_is_vip_probe_port(__be16 port)
{
	return (port & bpf_htons((__u16)-HF_VIP_PROBE_PORTS)) == bpf_htons(HF_VIP_PROBE_PORT);
}

#endif
