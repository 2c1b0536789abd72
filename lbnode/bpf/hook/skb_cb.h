/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/* What a tc program leaves in skb->cb, because BPF_PROG_TEST_RUN shows it nowhere else. */
#ifndef HF_LBNODE_BPF_HOOK_SKB_CB_H
#define HF_LBNODE_BPF_HOOK_SKB_CB_H

enum hf_skb_cb_index {
	HF_CB_ACTION,	/* of a redirected frame: XDP_TX or XDP_REDIRECT */
	HF_CB_VLAN_TAG, /* the outermost one, which the kernel keeps outside the frame */
};

#endif
