/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * Counts packets that the XDP program forwarded, but that a device did not send. XDP_TX and
 * redirects return no result to the program, and the kernel reports failures only through
 * tracepoints. The tracepoints cover the whole machine, so only devices in this node's network
 * namespace are counted.
 */
#ifndef HF_LBNODE_BPF_LOST_H
#define HF_LBNODE_BPF_LOST_H

#include <bpf/bpf_core_read.h>
#include "lbnode/bpf/maps/maps.h"

/* The kernel's structures, with only the fields that are read here. */
struct ns_common {
	unsigned int inum;
} __attribute__((preserve_access_index));

struct net {
	struct ns_common ns;
} __attribute__((preserve_access_index));

typedef struct {
	struct net *net;
} __attribute__((preserve_access_index)) possible_net_t;

struct net_device {
	possible_net_t nd_net;
} __attribute__((preserve_access_index));

/* Whether the device is in this node's network namespace. `device` is a tracepoint's argument, a
 * pointer to a struct net_device. */
HF_INLINE bool hf_is_own_device(__u64 device)
{
	return BPF_CORE_READ((struct net_device *)device, nd_net.net, ns.inum) == own_namespace;
}

HF_INLINE void hf_count_lost(__u32 packets)
{
	__u32 key = HF_COUNT_DROP_REDIRECT;
	__u64 *value = bpf_map_lookup_elem(&counters, &key);

	if (value)
		*value += packets;
}

#endif
