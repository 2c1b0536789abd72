// SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only
/*
 * The ECMP hash of a router in the lab. With fib_multipath_hash_policy=1, Linux chooses a next hop
 * by the layer-4 hash that a packet already carries, such as a network card's. This program sets
 * that hash from a seed, because the kernel's own hash has no seed to set before Linux 6.11.
 *
 * It covers the addresses, the protocol and the ports. As in the kernel, ICMP and all fragments
 * have no ports, so they may reach another node than their flow. Here that also holds for other
 * IPv6 extension headers.
 */
#include <linux/bpf.h>
#include <linux/if_ether.h>
#include <linux/in.h>
#include <linux/ip.h>
#include <linux/ipv6.h>
#include <linux/pkt_cls.h>
#include <bpf/bpf_endian.h>
#include <bpf/bpf_helpers.h>

#define FRAGMENT_BITS 0x3fff /* "more fragments" and the offset */

struct {
	__uint(type, BPF_MAP_TYPE_ARRAY);
	__uint(max_entries, 1);
	__type(key, __u32);
	__type(value, __u32);
} seed SEC(".maps");

/* Adds a word to a hash, by the finaliser of SplitMix64. */
static __u64 mix(__u64 hash, __u32 word)
{
	hash ^= word;
	hash = (hash ^ hash >> 30) * 0xbf58476d1ce4e5b9ULL;
	hash = (hash ^ hash >> 27) * 0x94d049bb133111ebULL;
	return hash ^ hash >> 31;
}

static __u32 load_ports(struct __sk_buff *skb, __u8 protocol, __u32 ip_length)
{
	__u32 ports = 0;

	if (protocol == IPPROTO_TCP || protocol == IPPROTO_UDP)
		bpf_skb_load_bytes(skb, ETH_HLEN + ip_length, &ports, sizeof(ports));
	return ports;
}

static __u64 hash_ipv4(struct __sk_buff *skb, __u64 hash)
{
	struct iphdr ip;

	if (bpf_skb_load_bytes(skb, ETH_HLEN, &ip, sizeof(ip)))
		return hash;
	hash = mix(hash, ip.protocol);
	hash = mix(hash, ip.saddr);
	hash = mix(hash, ip.daddr);
	if (ip.frag_off & bpf_htons(FRAGMENT_BITS))
		return hash;
	return mix(hash, load_ports(skb, ip.protocol, ip.ihl * 4));
}

static __u64 hash_ipv6(struct __sk_buff *skb, __u64 hash)
{
	struct ipv6hdr ip;

	if (bpf_skb_load_bytes(skb, ETH_HLEN, &ip, sizeof(ip)))
		return hash;
	hash = mix(hash, ip.nexthdr);
	for (int i = 0; i < 4; i++) {
		hash = mix(hash, ip.saddr.in6_u.u6_addr32[i]);
		hash = mix(hash, ip.daddr.in6_u.u6_addr32[i]);
	}
	return mix(hash, load_ports(skb, ip.nexthdr, sizeof(ip)));
}

SEC("tc")
int set_ecmp_hash(struct __sk_buff *skb)
{
	const __u32 key = 0;
	const __u32 *value = bpf_map_lookup_elem(&seed, &key);

	if (!value)
		return TC_ACT_UNSPEC;
	if (skb->protocol == bpf_htons(ETH_P_IP))
		bpf_set_hash(skb, hash_ipv4(skb, *value));
	else if (skb->protocol == bpf_htons(ETH_P_IPV6))
		bpf_set_hash(skb, hash_ipv6(skb, *value));
	return TC_ACT_UNSPEC; /* on to the link's other programs */
}

char LICENSE[] SEC("license") = "Dual BSD/GPL";
