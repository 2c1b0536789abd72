// SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only
/*
 * Sends this node's probes (health checks) to a VIP through one backend's tunnel. The VIP may be
 * this node's own address, so a socket can't connect to it. Instead, a probe's socket connects to a
 * placeholder address, and its SO_MARK selects the backend and the VIP.
 *
 * On egress, the destination is rewritten to the VIP, and the tunnel header is added. The backend
 * replies directly, and on ingress the reply's source is rewritten to the placeholder.
 *
 * Programs on this node connect to the VIP from the same address. Their kernel does not see the
 * probes' real tuples, so the source port is rewritten, too.
 */
#include <linux/bpf.h>
#include <linux/pkt_cls.h>
#include <bpf/bpf_helpers.h>
#include "lib/packet/growing.h"
#include "lib/packet/tuple.h"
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

/* Whether a VIP that ends with this byte has been probed. It spares other traffic the lookup. */
bool is_probed[256];

#define L2_LENGTH  sizeof(struct ethhdr)
#define PORT_TRIES 8

static __always_inline bool parse_flow(struct __sk_buff *skb, struct hf_headers *h)
{
	return hf_load_headers(skb, L2_LENGTH, h) && h->fragment == HF_UNFRAGMENTED &&
	       hf_has_ports(h);
}

/* Gives the tuple of a probe's replies a port that no client on this node has. A probe with a
 * client's tuple would reset its connection. connect(2) prefers even ports, so probes get odd
 * ones. */
static __always_inline void avoid_clients(struct __sk_buff *skb, struct hf_tuple *reply)
{
	reply->destination_port |= bpf_htons(1);
	for (int i = 1; i <= PORT_TRIES && hf_match_socket(skb, reply) >= HF_CONNECTED_SOCKET; i++)
		reply->destination_port ^= bpf_htons(2 * i);
}

static __always_inline struct hf_probe_reply_key reply_key_of(const struct hf_tuple *reply)
{
	return (struct hf_probe_reply_key){
		.vip = { reply->source[0], reply->source[1], reply->source[2], reply->source[3] },
		.vip_port = reply->source_port,
		.own_port = reply->destination_port,
		.family = reply->family,
		.protocol = reply->protocol,
	};
}

/* Rewrites the destination to the VIP, and stores the placeholder for the reply. Returns false on
 * failure. */
static __always_inline bool address_to_vip(struct __sk_buff *skb, const struct hf_headers *h,
					   const __u32 *vip)
{
	struct hf_probe_placeholder placeholder = { .port = h->tuple.source_port };
	struct hf_probe_reply_key key;
	struct hf_tuple reply, to;

	__builtin_memcpy(placeholder.address, h->tuple.destination, sizeof(placeholder.address));
	hf_tuple_reverse(&reply, &h->tuple);
	__builtin_memcpy(reply.source, vip, sizeof(reply.source));
	avoid_clients(skb, &reply);
	key = reply_key_of(&reply);
	is_probed[vip[reply.family == 4 ? 0 : 3] >> 24] = true;
	hf_tuple_reverse(&to, &reply);
	return !hf_store_tuple(skb, h, &to) && !hf_growing_update(answers, &key, &placeholder);
}

static __always_inline __u8 read_tos(struct __sk_buff *skb, __u8 family)
{
	__u8 tos = 0;

	if (family == 4)
		bpf_skb_load_bytes(skb, L2_LENGTH + offsetof(struct iphdr, tos), &tos, 1);
	return tos;
}

/* Adds the backend's tunnel header and the next hop's Ethernet header, and redirects the packet.
 * Returns a tc action. */
static __always_inline int encapsulate(struct __sk_buff *skb, const struct hf_tuple *p,
				       const struct hf_backend *backend,
				       const struct hf_nexthop *nexthop)
{
	__u8 encapsulation = backend->encapsulation;
	__u32 outer_len = hf_outer_length(encapsulation);
	const struct hf_inner_info in = {
		.entropy = bpf_ntohs(p->source_port),
		.length = skb->len - L2_LENGTH,
		.tos = read_tos(skb, p->family),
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
	const struct hf_tunnel_target *target;
	const struct hf_backend *backend;
	const struct hf_nexthop *nexthop;
	struct hf_headers h = {};

	if (skb->mark >> 16 != HF_PROBE_MARK)
		return TC_ACT_UNSPEC;
	target = bpf_map_lookup_elem(&targets, &key);
	if (!target || !parse_flow(skb, &h) || h.tuple.family != target->family)
		return TC_ACT_SHOT;
	key = target->backend;
	backend = bpf_map_lookup_elem(&backends, &key);
	if (!backend || backend->encapsulation == HF_ENCAP_NONE)
		return TC_ACT_SHOT;
	key = backend->nexthop;
	nexthop = bpf_map_lookup_elem(&nexthops, &key);
	if (!nexthop || !nexthop->ifindex || !address_to_vip(skb, &h, target->vip))
		return TC_ACT_SHOT;
	return encapsulate(skb, &h.tuple, backend, nexthop);
}

static __always_inline bool may_be_reply(struct __sk_buff *skb)
{
	const __u32 last_byte = skb->protocol == bpf_htons(ETH_P_IP)
					? offsetof(struct iphdr, daddr) - 1
					: offsetof(struct ipv6hdr, daddr) - 1;
	const __u8 *source = hf_bytes_at((void *)(long)skb->data + L2_LENGTH + last_byte, 1,
					 (void *)(long)skb->data_end);

	return !source || is_probed[*source];
}

/* Ingress: rewrites a probe's reply, so that the probe's socket accepts it. */
SEC("tc")
int holdfast_probe_in(struct __sk_buff *skb)
{
	const struct hf_probe_placeholder *placeholder;
	struct hf_probe_reply_key key;
	struct hf_headers h = {};
	struct hf_tuple to;

	if (!may_be_reply(skb) || !parse_flow(skb, &h))
		return TC_ACT_UNSPEC;
	key = reply_key_of(&h.tuple);
	placeholder = hf_growing_lookup(answers, &key);
	if (!placeholder)
		return TC_ACT_UNSPEC;
	to = h.tuple;
	__builtin_memcpy(to.source, placeholder->address, sizeof(to.source));
	to.destination_port = placeholder->port;
	/* The entry outlives its probe, and a client may have the port now. */
	if (hf_match_socket(skb, &h.tuple) >= HF_CONNECTED_SOCKET ||
	    hf_match_socket(skb, &to) < HF_CONNECTED_SOCKET)
		return TC_ACT_UNSPEC;
	return hf_store_tuple(skb, &h, &to) ? TC_ACT_SHOT : TC_ACT_UNSPEC;
}
