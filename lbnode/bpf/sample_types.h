/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/* Types shared by lbnode and the program that samples packets (sample.bpf.c). */
#ifndef HF_LBNODE_BPF_SAMPLE_TYPES_H
#define HF_LBNODE_BPF_SAMPLE_TYPES_H

#include "lib/packet/base.h"

/* Bytes sampled of each frame. Enough for two VLAN tags, GUE over IPv6 with the longest option,
 * IPv6 and TCP. */
#define HF_SAMPLE_HEAD 176

/* Every packet is sampled while fewer than this number of samples wait for lbnode. */
#define HF_SAMPLES_EXACT 4096

/* A packet that the node has forwarded. */
struct hf_sample {
	__u32 weight; /* number of packets that this sample represents */
	__u16 round;  /* number of times that lbnode had started to read the ring; wraps around */
	__u8 length;  /* number of bytes in `head` */
	bool is_new_flow;	   /* the packet incremented HF_COUNT_FLOWS_NEW */
	__u8 head[HF_SAMPLE_HEAD]; /* start of the outgoing frame */
};

#endif
