// SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only
/*
 * The flight recorder's part in the kernel. For each TCP and UDP packet and each ICMP error on a
 * lab's link, in both directions, it writes an entry into the link's ring
 * (lib/packet/packet_summary.h). It leaves the packet as it is.
 *
 * Packets are read by bpf_skb_load_bytes(): their headers need not lie in the linear part.
 */
#include <linux/bpf.h>
#include <linux/pkt_cls.h>
#include <bpf/bpf_helpers.h>

#include "integration/recorder/flow.h"
#include "lib/packet/summary_parse.h"

/* Routers' own packets are left out: a host that no longer answers would seem to have traffic. */
#define BGP_PORT 179
#define BFD_PORT 3784

const volatile __u32 ring_mask;

struct {
	__uint(type, BPF_MAP_TYPE_ARRAY);
	__uint(map_flags, BPF_F_MMAPABLE);
	__uint(max_entries, 1); /* the loader says how many: a power of 2 */
	__type(key, __u32);
	__type(value, struct hf_packet_summary);
} ring SEC(".maps");

/* How many entries have ever been written. */
struct {
	__uint(type, BPF_MAP_TYPE_ARRAY);
	__uint(map_flags, BPF_F_MMAPABLE);
	__uint(max_entries, 1);
	__type(key, __u32);
	__type(value, __u64);
} cursor SEC(".maps");

static const __u32 zero;

HF_INLINE bool hf_summary_load(const void *frame, __u32 at, void *to, __u32 length)
{
	return bpf_skb_load_bytes(frame, at, to, length) == 0;
}

HF_INLINE bool is_routing(const struct hf_packet *p)
{
	return p->source_port == bpf_htons(BGP_PORT) ||
	       p->destination_port == bpf_htons(BGP_PORT) ||
	       p->destination_port == bpf_htons(BFD_PORT);
}

HF_INLINE int record(struct __sk_buff *skb, __u8 bits)
{
	bool is_ipv6 = skb->protocol == bpf_htons(ETH_P_IPV6);
	struct hf_summary_parser r = { .at = ETH_HLEN };
	struct hf_packet_summary *cell;
	__u64 *written;
	__u32 place;

	if (!is_ipv6 && skb->protocol != bpf_htons(ETH_P_IP))
		return TC_ACT_UNSPEC;
	r.summary.bits = bits;
	if (!hf_summary_parse(skb, &r, is_ipv6) || is_routing(&r.packet))
		return TC_ACT_UNSPEC;
	if (hf_glance_normalise(&r.packet))
		r.summary.bits |= HF_SUMMARY_REVERSE;
	r.summary.flow = hf_glance_flow(&r.packet);
	written = bpf_map_lookup_elem(&cursor, &zero);
	if (!written)
		return TC_ACT_UNSPEC;
	place = __sync_fetch_and_add(written, 1) & ring_mask;
	cell = bpf_map_lookup_elem(&ring, &place);
	if (cell) {
		r.summary.time = bpf_ktime_get_ns();
		*cell = r.summary;
	}
	return TC_ACT_UNSPEC; /* on to the link's other programs */
}

SEC("tc")
int record_in(struct __sk_buff *skb)
{
	return record(skb, 0);
}

SEC("tc")
int record_out(struct __sk_buff *skb)
{
	return record(skb, HF_SUMMARY_OUT);
}

char LICENSE[] SEC("license") = "Dual BSD/GPL";
