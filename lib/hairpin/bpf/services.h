/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/* What the hairpin knows of VIPs and services (lib/hairpin/hairpin.h). */
#ifndef HF_HAIRPIN_BPF_SERVICES_H
#define HF_HAIRPIN_BPF_SERVICES_H

#include "lib/hairpin/types.h"
#include "lib/packet/tuple.h"

#define HF_HAIRPIN_VIPS_MAX   8192
#define HF_HAIRPIN_BLOCKS_MAX 262144
#define HF_NESTED_VIPS_MAX    4 /* prefixes of VIPs within each other */

/* A function with a stack frame of its own. It is static, since Linux 6.1 lets no other use an
 * argument as a map's key. */
#define HF_SUBPROGRAM static __attribute__((noinline, unused))

#define HF_TRIE(index, element, count)                \
	struct {                                      \
		__uint(type, BPF_MAP_TYPE_LPM_TRIE);  \
		__uint(map_flags, BPF_F_NO_PREALLOC); \
		__uint(max_entries, count);           \
		__type(key, index);                   \
		__type(value, element);               \
	}

HF_TRIE(struct hf_hairpin_prefix, struct hf_hairpin_vip, HF_HAIRPIN_VIPS_MAX)
hairpin_vips SEC(".maps");
HF_TRIE(struct hf_hairpin_ports, struct hf_hairpin_service, HF_HAIRPIN_BLOCKS_MAX)
hairpin_roles SEC(".maps");
HF_MAP(ARRAY, struct hf_hairpin_filter, 1) hairpin_filter SEC(".maps");
HF_MAP(ARRAY, struct hf_hairpin_lease, 1) hairpin_lease SEC(".maps");
HF_MAP(ARRAY, __u64, 1) hairpin_netns SEC(".maps"); /* the cookie of the host's namespace */
HF_MAP(ARRAY, struct hf_hairpin_undo, HF_HAIRPIN_SYSCTLS) hairpin_undo SEC(".maps");

HF_INLINE __u8 hf_filter_bits(__be16 index)
{
	const struct hf_hairpin_filter *filter =
		bpf_map_lookup_elem(&hairpin_filter, &(__u32){ 0 });

	return filter ? filter->bits[hf_ntohs(index)] : 0;
}

/* The filter's bits for a packet's addresses, and its protocol. */
struct hf_filter_match {
	__u8 source, destination, protocol;
};

/* If a driver has left the IP header outside the skb's linear part, the source matches. */
HF_INLINE struct hf_filter_match hf_match_filter(struct __sk_buff *skb)
{
	void *l3 = (void *)(long)skb->data + ETH_HLEN, *end = (void *)(long)skb->data_end;
	const __be16 ethertype = skb->protocol;
	const struct ipv6hdr *ip6;
	const struct iphdr *ip;

	if (ethertype == bpf_htons(ETH_P_IP) && (ip = hf_bytes_at(l3, sizeof(*ip), end)))
		return (struct hf_filter_match){ hf_filter_bits(ip->saddr >> 16),
						 hf_filter_bits(ip->daddr >> 16), ip->protocol };
	if (ethertype == bpf_htons(ETH_P_IPV6) && (ip6 = hf_bytes_at(l3, sizeof(*ip6), end)))
		return (struct hf_filter_match){ hf_filter_bits(ip6->saddr.s6_addr16[7]),
						 hf_filter_bits(ip6->daddr.s6_addr16[7]),
						 ip6->nexthdr };
	return (struct hf_filter_match){ .source = l3 + sizeof(*ip6) > end ? HF_FILTER_VIP : 0 };
}

/* Returns the longest prefix of VIPs that has the address, and a length of at most `length`. */
HF_INLINE const struct hf_hairpin_vip *hf_find_vip_within(const __u32 *address, __u8 family,
							  __u32 length)
{
	const struct hf_hairpin_prefix key = { length,
					       family,
					       { address[0], address[1], address[2], address[3] } };

	return bpf_map_lookup_elem(&hairpin_vips, &key);
}

HF_INLINE const struct hf_hairpin_vip *hf_find_vip(const __u32 *address, __u8 family)
{
	return hf_find_vip_within(address, family, HF_HAIRPIN_FAMILY_BITS + 128);
}

/* Finds the service that a packet with this tuple is for. Returns false if there is none. */
HF_SUBPROGRAM bool hf_find_role(const struct hf_tuple *t, struct hf_hairpin_service *out)
{
	struct hf_hairpin_ports key = { .length = HF_HAIRPIN_PORTS_BITS };
	__u32 length = HF_HAIRPIN_FAMILY_BITS + 128;

	key.protocol = t->protocol;
	key.port = t->destination_port;
	for (int i = 0; i < HF_NESTED_VIPS_MAX; i++) {
		const struct hf_hairpin_vip *vip =
			hf_find_vip_within(t->destination, t->family, length);
		const struct hf_hairpin_service *service;

		if (!vip)
			break;
		key.prefix = vip->prefix;
		service = bpf_map_lookup_elem(&hairpin_roles, &key);
		if (service) {
			*out = *service;
			return true;
		}
		length = vip->prefix.length - 1;
	}
	return false;
}

HF_INLINE __u32 hf_seconds(void)
{
	return bpf_ktime_get_coarse_ns() / 1000000000;
}

/* Records evidence that a node works. */
HF_INLINE void hf_renew_lease(void)
{
	struct hf_hairpin_lease *lease = bpf_map_lookup_elem(&hairpin_lease, &(__u32){ 0 });
	const __u32 now = hf_seconds();

	if (lease && lease->renewed_at_s < now)
		lease->renewed_at_s = now;
}

HF_INLINE bool hf_reaches_node(void)
{
	const struct hf_hairpin_lease *lease = bpf_map_lookup_elem(&hairpin_lease, &(__u32){ 0 });

	return lease && hf_seconds() < (__u64)lease->renewed_at_s + lease->lifetime_s;
}

#endif
