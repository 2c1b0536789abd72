/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * A probe for a VIP (docs/operation/outages.md): a TCP reset or a UDP datagram that a node sends to
 * a router, and that ends in the data plane of the node that gets it. For both BPF and user space.
 */
#ifndef HF_LBNODE_BPF_VIP_PROBE_TYPES_H
#define HF_LBNODE_BPF_VIP_PROBE_TYPES_H

#include "lib/packet/parse.h"

/* Probes come from these ports, so the hot path needs only one comparison to leave them to the
 * general path. There are several, so that routers spread probes over the nodes. */
#define HF_VIP_PROBE_PORT  0xfe00
#define HF_VIP_PROBE_PORTS 64

#define HF_ROUTERS_MAX 4 /* maximum routers of a node, per address family */

enum hf_vip_probe_kind {
	HF_VIP_PROBE_ROUTINE,
	HF_VIP_PROBE_CONTROL, /* a probe to the sender's own address instead of a VIP */
	HF_VIP_PROBE_MANUAL,
};

/* The payload, in little-endian order. */
struct hf_vip_probe {
	__u32 tag;    /* the lower half of the probe's flow hash, which only nodes can compute */
	__u32 sender; /* random for each lbnode; in a manual probe, lbctl's number for the node */
	/* Digest of the services; in a control probe, its family; in a manual probe, set by
	 * lbctl. */
	__u32 session;
	__u16 service; /* index of the probed service among those in the digest */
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
