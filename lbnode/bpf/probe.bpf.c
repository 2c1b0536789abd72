// SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only
/*
 * Sends this node's probes (health checks) to a VIP through one backend's tunnel. The VIP may be
 * this node's own address, so a socket can't connect to it. Instead, a probe's socket connects to a
 * placeholder address, and its SO_MARK selects the backend and the VIP.
 *
 * On egress, the destination is rewritten to the VIP, and the tunnel header is added. The backend
 * replies directly, and on ingress the reply's source is rewritten to the placeholder.
 */
#include <linux/bpf.h>
#include <linux/pkt_cls.h>
#include <bpf/bpf_helpers.h>
#include "lib/packet/growing.h"
#include "lib/packet/parse.h"
#include "lbnode/bpf/hook/offloads.h"
#include "lbnode/bpf/hot/outer.h"
#include "lbnode/bpf/probe_types.h"

char LICENSE[] SEC("license") = "Dual BSD/GPL";

/* `backends` and `nexthops` are the data plane's own maps. */
HF_MAP(ARRAY, struct hf_backend, HF_MAX_BACKENDS) backends SEC(".maps");

HF_MAP(ARRAY, struct hf_nexthop, HF_MAX_BACKENDS) nexthops SEC(".maps");

/* By the lower half of a socket's mark: the backend and the VIP to probe. */
HF_MAP(ARRAY, struct hf_tunnel_target, HF_PROBE_TARGETS) targets SEC(".maps");

/* The replies that are expected. The value is the placeholder address of the probe's socket. */
HF_GROWING_MAP(answers, LRU_HASH, 0, struct hf_probe_reply_key, struct hf_probe_placeholder,
	       HF_PROBES_INITIAL);

#define L2_LENGTH sizeof(struct ethhdr)

/* Header offsets and fields of a probe or its reply. Neither has IP options or extension
 * headers. */
struct packet_layout {
	__u32 source_offset, destination_offset; /* offsets of the two IP addresses */
	__u32 l4_offset;
	__u8 family, protocol, tos;
	__be16 source_port, destination_port;
};

static __always_inline bool parse_ports(void *data, void *end, struct packet_layout *p)
{
	const __be16 *ports = hf_bytes_at(data + p->l4_offset, 2 * sizeof(*ports), end);

	if (!ports)
		return false;
	p->source_port = ports[0];
	p->destination_port = ports[1];
	return p->protocol == IPPROTO_TCP || p->protocol == IPPROTO_UDP;
}

/* Fills *p. Returns false unless the packet is unfragmented TCP or UDP. */
static __always_inline bool parse_layout(struct __sk_buff *skb, struct packet_layout *p)
{
	/* Read the field only once: clang 19 would otherwise keep its address, which the verifier
	 * refuses. */
	const __be16 protocol = skb->protocol;
	void *data = (void *)(long)skb->data, *end = (void *)(long)skb->data_end;
	const struct iphdr *ip = hf_bytes_at(data + L2_LENGTH, sizeof(*ip), end);
	const struct ipv6hdr *ip6;

	if (protocol == bpf_htons(ETH_P_IP)) {
		/* 0x3fff covers the "more fragments" flag and the fragment offset. */
		if (!ip || ip->ihl != 5 || ip->frag_off & bpf_htons(0x3fff))
			return false;
		p->family = 4;
		p->protocol = ip->protocol;
		p->tos = ip->tos;
		p->source_offset = L2_LENGTH + offsetof(struct iphdr, saddr);
		p->destination_offset = L2_LENGTH + offsetof(struct iphdr, daddr);
		p->l4_offset = L2_LENGTH + sizeof(*ip);
		return parse_ports(data, end, p);
	}
	ip6 = hf_bytes_at(data + L2_LENGTH, sizeof(*ip6), end);
	if (protocol != bpf_htons(ETH_P_IPV6) || !ip6)
		return false;
	p->family = 6;
	p->protocol = ip6->nexthdr;
	p->tos = 0;
	p->source_offset = L2_LENGTH + offsetof(struct ipv6hdr, saddr);
	p->destination_offset = L2_LENGTH + offsetof(struct ipv6hdr, daddr);
	p->l4_offset = L2_LENGTH + sizeof(*ip6);
	return parse_ports(data, end, p);
}

/* Replaces the IP address at offset `at` by `new`, and updates the checksums. Stores the old
 * address in `old`. Returns 0 on success. */
static __always_inline int rewrite_address(struct __sk_buff *skb, const struct packet_layout *p,
					   __u32 at, __u32 *old, const __u32 *new)
{
	__u32 length = p->family == 4 ? 4 : 16;
	__u32 checksum_offset = p->l4_offset + (p->protocol == IPPROTO_TCP ? 16 : 6);
	__u64 flags = BPF_F_PSEUDO_HDR | (p->protocol == IPPROTO_UDP ? BPF_F_MARK_MANGLED_0 : 0);
	__s64 difference;

	if (p->family == 4) {
		if (bpf_skb_load_bytes(skb, at, old, 4) ||
		    bpf_l3_csum_replace(skb, L2_LENGTH + offsetof(struct iphdr, check), old[0],
					new[0], 4))
			return -1;
		difference = bpf_csum_diff(old, 4, (__be32 *)new, 4, 0);
	} else {
		if (bpf_skb_load_bytes(skb, at, old, 16))
			return -1;
		difference = bpf_csum_diff(old, 16, (__be32 *)new, 16, 0);
	}
	if (bpf_l4_csum_replace(skb, checksum_offset, 0, difference, flags))
		return -1;
	/* bpf_l4_csum_replace() assumes that the packet checksum reported by the NIC changes, as it
	 * does with IPv4's header checksum. IPv6 has no header checksum, so storing the new address
	 * must compensate. */
	return length == 4 ? bpf_skb_store_bytes(skb, at, new, 4, 0)
			   : bpf_skb_store_bytes(skb, at, new, 16, BPF_F_RECOMPUTE_CSUM);
}

/* Adds the backend's tunnel header and the next hop's Ethernet header, and redirects the packet.
 * Returns a tc action. */
static __always_inline int encapsulate(struct __sk_buff *skb, const struct packet_layout *p,
				       const struct hf_backend *backend,
				       const struct hf_nexthop *nexthop)
{
	__u8 encapsulation = backend->encapsulation;
	__u32 outer_len = hf_outer_length(encapsulation);
	const struct hf_inner_info in = {
		.entropy = bpf_ntohs(p->source_port),
		.length = skb->len - L2_LENGTH,
		.tos = p->tos,
		.family = p->family,
	};
	struct ethhdr *eth;
	void *data, *end;

	if (outer_len && bpf_skb_adjust_room(skb, outer_len, BPF_ADJ_ROOM_MAC,
					     hf_adjust_room_flags(encapsulation)))
		return TC_ACT_SHOT;
	data = (void *)(long)skb->data;
	end = (void *)(long)skb->data_end;
	eth = hf_bytes_at(data, sizeof(*eth), end);
	if (!eth || !hf_write_outer(data + L2_LENGTH, end, backend, encapsulation, &in, outer_len))
		return TC_ACT_SHOT;
	/* HF_BY_KERNEL flags a device to which XDP can't redirect. tc can, but must use
	 * `real_macs`, since `macs` then holds no addresses. */
	if (nexthop->ifindex & HF_BY_KERNEL) {
		__builtin_memcpy(eth, nexthop->real_macs, sizeof(nexthop->real_macs));
		skb->mark = 0;
		return bpf_redirect(nexthop->ifindex & ~HF_BY_KERNEL, 0);
	}
	__builtin_memcpy(eth, nexthop->macs, sizeof(nexthop->macs));
	eth->h_proto = hf_ethertype_of(encapsulation, &in);
	if (!hf_push_vlan_tags(skb, nexthop))
		return TC_ACT_SHOT;
	skb->mark = 0; /* otherwise this program would process the packet again */
	return bpf_redirect(nexthop->ifindex, 0);
}

/* Egress: sends a packet that has the probe mark through the backend's tunnel. If that is
 * impossible, the packet is dropped, since a probe that took another path would not test the
 * tunnel. */
SEC("tc")
int holdfast_probe_out(struct __sk_buff *skb)
{
	__u32 key = skb->mark & 0xffff;
	struct hf_probe_reply_key reply_key = { 0 };
	struct hf_probe_placeholder placeholder = { 0 };
	const struct hf_tunnel_target *target;
	const struct hf_backend *backend;
	const struct hf_nexthop *nexthop;
	struct packet_layout p;

	if (skb->mark >> 16 != HF_PROBE_MARK)
		return TC_ACT_UNSPEC;
	target = bpf_map_lookup_elem(&targets, &key);
	if (!target || !parse_layout(skb, &p) || p.family != target->family)
		return TC_ACT_SHOT;
	key = target->backend;
	backend = bpf_map_lookup_elem(&backends, &key);
	if (!backend || backend->encapsulation == HF_ENCAP_NONE)
		return TC_ACT_SHOT;
	key = backend->nexthop;
	nexthop = bpf_map_lookup_elem(&nexthops, &key);
	if (!nexthop || !nexthop->ifindex)
		return TC_ACT_SHOT;
	__builtin_memcpy(reply_key.vip, target->vip, sizeof(reply_key.vip));
	reply_key.vip_port = p.destination_port;
	reply_key.own_port = p.source_port;
	reply_key.family = p.family;
	reply_key.protocol = p.protocol;
	/* Rewrite the destination to the VIP, and store the placeholder for the reply. */
	if (rewrite_address(skb, &p, p.destination_offset, placeholder.address, reply_key.vip) ||
	    hf_growing_update(answers, &reply_key, &placeholder))
		return TC_ACT_SHOT;
	return encapsulate(skb, &p, backend, nexthop);
}

/* Ingress: rewrites the source of a probe's reply, so that the probe's socket accepts it. */
SEC("tc")
int holdfast_probe_in(struct __sk_buff *skb)
{
	struct hf_probe_reply_key reply_key = { 0 };
	const struct hf_probe_placeholder *found;
	struct hf_probe_placeholder placeholder;
	__u32 vip[4];
	struct packet_layout p;

	if (!parse_layout(skb, &p))
		return TC_ACT_UNSPEC;
	if (p.family == 4 ? bpf_skb_load_bytes(skb, p.source_offset, reply_key.vip, 4)
			  : bpf_skb_load_bytes(skb, p.source_offset, reply_key.vip, 16))
		return TC_ACT_UNSPEC;
	reply_key.vip_port = p.source_port;
	reply_key.own_port = p.destination_port;
	reply_key.family = p.family;
	reply_key.protocol = p.protocol;
	found = hf_growing_lookup(answers, &reply_key);
	if (!found)
		return TC_ACT_UNSPEC;
	placeholder = *found;
	return rewrite_address(skb, &p, p.source_offset, vip, placeholder.address) ? TC_ACT_SHOT
										   : TC_ACT_UNSPEC;
}
