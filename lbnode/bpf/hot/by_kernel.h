/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * Sends frames to devices to which XDP can't redirect: bridges, macvlans, and NICs without an XDP
 * program of their own. The XDP program passes these frames to the kernel, complete except for
 * their MAC addresses. That field carries the next hop's index and a secret of lbnode instead, so
 * that nobody on the wire can make this node send a frame. The code here runs at tc ingress, writes
 * the real MAC addresses, and redirects the frame to its device.
 */
#ifndef HF_LBNODE_BPF_BY_KERNEL_H
#define HF_LBNODE_BPF_BY_KERNEL_H

#include <linux/pkt_cls.h>
#include "lbnode/bpf/maps/maps.h"
#include "lib/packet/own_backend.h"

HF_INLINE bool hf_macs_equal(const __u8 *a, const __u8 *b)
{
	bool same = true;

	HF_UNROLL
	for (int i = 0; i < 12; i++)
		same &= a[i] == b[i];
	return same;
}

/* Redirects a frame for the backend on this machine from the node's veth device
 * (`node_link_ifindex`) to the interface where lbhost's program runs. Ignores frames on other
 * devices. */
HF_INLINE int hf_send_to_own_backend(struct __sk_buff *skb)
{
	if (skb->ifindex != node_link_ifindex)
		return TC_ACT_UNSPEC;
	return hf_has_node_link_mac((void *)(long)skb->data, ETH_ALEN, (void *)(long)skb->data_end)
		       ? bpf_redirect(backend_interface, BPF_F_INGRESS)
		       : TC_ACT_SHOT;
}

HF_INLINE int hf_send_by_kernel(struct __sk_buff *skb)
{
	const struct hf_nexthop *nexthop;
	struct hf_kernel_mark mark;
	__u32 key;

	if (bpf_skb_load_bytes(skb, 0, &mark, sizeof(mark)))
		return TC_ACT_UNSPEC;
	key = mark.nexthop[0] | mark.nexthop[1] << 8;
	nexthop = bpf_map_lookup_elem(&nexthops, &key);
	if (!nexthop || !(nexthop->ifindex & HF_BY_KERNEL) ||
	    !hf_macs_equal(nexthop->macs, (const __u8 *)&mark))
		return hf_send_to_own_backend(skb);
	if (bpf_skb_store_bytes(skb, 0, nexthop->real_macs, sizeof(nexthop->real_macs), 0))
		return TC_ACT_SHOT;
	return bpf_redirect(nexthop->ifindex & ~HF_BY_KERNEL, 0);
}

#endif
