/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/* Indexes into skb->cb. The data plane's tc programs store these results there for callers of
 * BPF_PROG_TEST_RUN, which has no other means to report them. */
#ifndef HF_LBNODE_BPF_HOOK_SKB_CB_H
#define HF_LBNODE_BPF_HOOK_SKB_CB_H

enum hf_skb_cb_index {
	HF_CB_ACTION,	/* how a redirected frame is sent: XDP_TX or XDP_REDIRECT */
	HF_CB_VLAN_TAG, /* the outermost VLAN tag, which the kernel stores outside the frame */
};

#endif
