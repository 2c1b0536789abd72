/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/* What differs between XDP and tc, for code that runs in either. It is built for XDP unless
 * HF_IN_TC is defined. */
#ifndef HF_PACKET_HOOK_H
#define HF_PACKET_HOOK_H

#include <linux/bpf.h>
#include <bpf/bpf_helpers.h>

#ifdef HF_IN_TC
typedef struct __sk_buff hf_context;
#define HF_HOOK_IS_TC			      true
#define HF_PROGRAM			      SEC("tc")
#define hf_ingress_ifindex(ctx)		      ((ctx)->ifindex)
#define hf_frame_length(ctx)		      ((ctx)->len)
#define hf_load_bytes			      bpf_skb_load_bytes
#define hf_store_bytes(ctx, at, from, length) bpf_skb_store_bytes(ctx, at, from, length, 0)
#define hf_set_length(ctx, length)	      bpf_skb_change_tail(ctx, length, 0)
/* In tc, bytes can only be added in front of a packet, so `by` must be negative. */
#define hf_adjust_head(ctx, by) bpf_skb_change_head(ctx, -(by), 0)
#else
typedef struct xdp_md hf_context;
#define HF_HOOK_IS_TC		   false
#define HF_PROGRAM		   SEC("xdp.frags")
#define hf_ingress_ifindex(ctx)	   ((ctx)->ingress_ifindex)
#define hf_frame_length		   bpf_xdp_get_buff_len
#define hf_load_bytes		   bpf_xdp_load_bytes
#define hf_store_bytes		   bpf_xdp_store_bytes
#define hf_set_length(ctx, length) bpf_xdp_adjust_tail(ctx, (length)-bpf_xdp_get_buff_len(ctx))
#define hf_adjust_head		   bpf_xdp_adjust_head
#endif

#endif
