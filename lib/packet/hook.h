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
#define hf_frame_length(ctx)		      ((ctx)->len)
#define hf_load_bytes			      bpf_skb_load_bytes
#define hf_store_bytes(ctx, at, from, length) bpf_skb_store_bytes(ctx, at, from, length, 0)
#else
typedef struct xdp_md hf_context;
#define HF_HOOK_IS_TC	false
#define hf_frame_length bpf_xdp_get_buff_len
#define hf_load_bytes	bpf_xdp_load_bytes
#define hf_store_bytes	bpf_xdp_store_bytes
#endif

#endif
