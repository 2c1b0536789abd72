/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/* The data plane expresses its decisions as XDP actions. hf_verdict() converts an action into the
 * return value of an XDP or tc program. */
#ifndef HF_LBNODE_BPF_HOOK_VERDICT_H
#define HF_LBNODE_BPF_HOOK_VERDICT_H

#include <linux/pkt_cls.h>
#include "lbnode/bpf/hook/skb_cb.h"
#include "lib/packet/base.h"
#include "lib/packet/hook.h"

#ifdef HF_IN_TC
HF_INLINE int hf_verdict(struct __sk_buff *skb, enum xdp_action action)
{
	if (action == XDP_PASS)
		return TC_ACT_UNSPEC; /* lets other tc programs run, too */
	if (action != XDP_TX && action != XDP_REDIRECT)
		return TC_ACT_SHOT;
	/* Both actions are a redirect in tc, so store which one it was for callers of
	 * BPF_PROG_TEST_RUN. For XDP_REDIRECT, the caller has already called bpf_redirect(). */
	skb->cb[HF_CB_ACTION] = action;
	return action == XDP_TX ? bpf_redirect(skb->ifindex, 0) : TC_ACT_REDIRECT;
}
#else
#define hf_verdict(ctx, action) (action)
#endif

#endif
