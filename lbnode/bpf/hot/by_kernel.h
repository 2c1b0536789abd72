/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * Sends frames to devices to which XDP can't redirect: bridges, macvlans, and NICs without an XDP
 * program of their own. The next hops on such devices have the flag HF_BY_KERNEL.
 *
 * The XDP program passes these frames to the kernel, complete except for their MAC addresses. In
 * their place it writes a struct hf_kernel_mark: the next hop's index, and a secret, so that nobody
 * on the wire can make this node send a frame. The code here runs at tc ingress, checks the mark,
 * writes the real MAC addresses, and redirects the frame to its device.
 */
#ifndef HF_LBNODE_BPF_BY_KERNEL_H
#define HF_LBNODE_BPF_BY_KERNEL_H

#include <linux/pkt_cls.h>
#include "lbnode/bpf/maps/maps.h"
#include "lib/packet/own_backend.h"

/* Compares two pairs of MAC addresses (destination and source), in constant time. */
HF_INLINE bool hf_macs_equal(const __u8 *a, const __u8 *b)
{
	bool same = true;

	HF_UNROLL
	for (int i = 0; i < 12; i++)
		same &= a[i] == b[i];
	return same;
}

/* This machine may be a backend, too. Some frames for that backend arrive on the data plane's veth
 * device (`node_link_ifindex`), with a special source MAC address. Redirects them to
 * `backend_interface`, where they are decapsulated. Drops other frames on the veth device, and
 * ignores those on other devices. */
HF_INLINE int hf_send_to_own_backend(struct __sk_buff *skb)
{
	if (skb->ifindex != node_link_ifindex)
		return TC_ACT_UNSPEC;
	return hf_has_node_link_mac((void *)(long)skb->data, ETH_ALEN, (void *)(long)skb->data_end)
		       ? bpf_redirect(backend_interface, BPF_F_INGRESS)
		       : TC_ACT_SHOT;
}

/* Sends the frame if it has a valid mark. Returns a tc action. */
HF_INLINE int hf_send_by_kernel(struct __sk_buff *skb)
{
	const struct hf_nexthop *nexthop;
	struct hf_kernel_mark mark;
	__u32 key;

	if (bpf_skb_load_bytes(skb, 0, &mark, sizeof(mark)))
		return TC_ACT_UNSPEC;
	key = mark.nexthop[0] | mark.nexthop[1] << 8;
	nexthop = bpf_map_lookup_elem(&nexthops, &key);
	/* With HF_BY_KERNEL, nexthop->macs holds the expected mark. A frame without that mark may
	 * still be for this machine's own backend. */
	if (!nexthop || !(nexthop->ifindex & HF_BY_KERNEL) ||
	    !hf_macs_equal(nexthop->macs, (const __u8 *)&mark))
		return hf_send_to_own_backend(skb);
	if (bpf_skb_store_bytes(skb, 0, nexthop->real_macs, sizeof(nexthop->real_macs), 0))
		return TC_ACT_SHOT;
	return bpf_redirect(nexthop->ifindex & ~HF_BY_KERNEL, 0);
}

#endif
