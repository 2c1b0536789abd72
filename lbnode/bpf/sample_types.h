/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/* Types shared by lbnode and the BPF program that samples forwarded packets (sample.bpf.c). The
 * program writes samples into a ring buffer, and samples fewer packets as the ring fills. */
#ifndef HF_LBNODE_BPF_SAMPLE_TYPES_H
#define HF_LBNODE_BPF_SAMPLE_TYPES_H

#include "lib/packet/base.h"

/* Bytes sampled of each frame. Enough for two VLAN tags, the longest tunnel header (GUE over IPv6
 * with private data), and the inner IPv6 and TCP headers. */
#define HF_SAMPLE_HEAD 176

/* Every packet is sampled while fewer than this number of samples wait for lbnode. */
#define HF_SAMPLES_EXACT 4096

/* A packet that the node has forwarded. */
struct hf_sample {
	__u32 weight; /* number of packets that this sample represents */
	__u16 round;  /* how often lbnode had started to read the ring at that time; wraps around */
	__u8 length;  /* number of bytes in `head` */
	bool is_new_flow;	   /* the packet was counted as the start of a new flow */
	__u8 head[HF_SAMPLE_HEAD]; /* start of the outgoing frame */
};

#endif
