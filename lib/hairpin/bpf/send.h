/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * Decides whether a flow from this host to a VIP stays here, or leaves for a node. It sees the
 * packets that the loopback device sends, those that containers send to the host, and those that
 * the host's NAT has led to a container.
 *
 * The file that includes this one defines hf_find_own_server().
 */
#ifndef HF_HAIRPIN_BPF_SEND_H
#define HF_HAIRPIN_BPF_SEND_H

#include "lib/hairpin/bpf/errors.h"
#include "lib/packet/source.h"

#define HF_UDP_IDLE_S 30 /* after this time, a tuple's next datagram begins a new flow */
#define HF_PORT_TRIES 16
#define HF_PORT_STEP  7919
/* Ports that the hairpin chooses lie below those that Linux gives to the host's own sockets. */
#define HF_FIRST_PORT 1024
#define HF_PORT_COUNT (32768 - HF_FIRST_PORT)

struct hf_own_server {
	__be16 port;	/* on which this host's server gets the flow */
	bool is_absent; /* certainly nothing listens there */
};

HF_INLINE struct hf_own_server hf_find_own_server(struct __sk_buff *skb, const struct hf_tuple *t);

/* Whether a container's packet would miss the nodes, now or after a failover. Other packets are for
 * the host to route, and so are all if it routes none. */
HF_SUBPROGRAM bool hf_needs_hairpin(struct __sk_buff *skb, const struct hf_tuple *t,
				    __u32 may_be_local)
{
	struct bpf_fib_lookup route = { .ifindex = skb->ifindex };
	long result;

	route.family = t->family == 4 ? HF_AF_INET : HF_AF_INET6;
	__builtin_memcpy(route.ipv6_src, t->source, sizeof(route.ipv6_src));
	__builtin_memcpy(route.ipv6_dst, t->destination, sizeof(route.ipv6_dst));
	result = bpf_fib_lookup(skb, &route, sizeof(route), 0);
	return result == BPF_FIB_LKUP_RET_NOT_FWDED ||
	       (may_be_local && result != BPF_FIB_LKUP_RET_FWD_DISABLED);
}

/* Whether the packet is from the middle of a TCP connection that has not left this host. */
HF_INLINE bool hf_has_stayed(struct __sk_buff *skb, const struct hf_headers *h)
{
	return skb->ifindex != HF_LOOPBACK_IFINDEX ||
	       hf_find_vip(h->tuple.source, h->tuple.family) ||
	       hf_match_socket(skb, &h->tuple) >= HF_CONNECTED_SOCKET;
}

HF_INLINE bool hf_opens_connection(const struct hf_headers *h)
{
	return (h->tcp_flags & (HF_TCP_SYN | HF_TCP_ACK)) == HF_TCP_SYN;
}

/* Reads the socket's mark, since firewalls change those of packets. */
HF_INLINE bool hf_is_own_probe(const struct __sk_buff *skb)
{
	struct bpf_sock *sk = skb->sk;

	sk = sk ? bpf_sk_fullsock(sk) : NULL;
	return sk && sk->mark == HF_OWN_PROBE_MARK;
}

/* The rule. `ongoing` is the entry of a UDP flow that is still active, or NULL. */
HF_INLINE bool hf_should_leave(enum hf_service_role role, bool lacks_server,
			       const struct hf_hairpin_flow *ongoing)
{
	if (lacks_server)
		return true;
	if (!hf_reaches_node())
		return false;
	if (ongoing)
		return ongoing->action == HF_ACTION_LEAVE || role < HF_ROLE_DRAINING;
	return role != HF_ROLE_SERVING;
}

/* Whether a flow of the client `t` may use the tuple `reply` for its replies. */
HF_SUBPROGRAM bool hf_is_reply_free(struct __sk_buff *skb, const struct hf_tuple *reply,
				    const struct hf_tuple *t)
{
	const struct hf_hairpin_flow *other = bpf_map_lookup_elem(&hairpin_conns, reply);
	const bool is_open = other;

	if (!other)
		other = bpf_map_lookup_elem(&hairpin_recent, reply);
	if (other && other->to.destination_port == t->source_port &&
	    hf_address_words_equal(other->to.destination, t->source))
		return true;
	if (other && (is_open || hf_seconds() - other->used_at_s <= HF_UDP_IDLE_S))
		return false;
	/* The client's own socket is no obstacle. */
	return (reply->destination_port == t->source_port &&
		hf_address_words_equal(reply->destination, t->source)) ||
	       hf_match_socket(skb, reply) < HF_CONNECTED_SOCKET;
}

HF_INLINE __be16 hf_next_port(__be16 port)
{
	return bpf_htons(HF_FIRST_PORT + (bpf_ntohs(port) + HF_PORT_STEP) % HF_PORT_COUNT);
}

/* Chooses the port to which the replies of `flow` go. Returns false if none is free. */
HF_INLINE bool hf_choose_port(struct __sk_buff *skb, const struct hf_tuple *t,
			      const struct hf_hairpin_flow *flow, struct hf_tuple *reply)
{
	const struct hf_hairpin_flow *unanswered = bpf_map_lookup_elem(&hairpin_conns, t);
	const struct hf_hairpin_flow *former =
		unanswered ?: bpf_map_lookup_elem(&hairpin_recent, t);

	if (former && former->action == flow->action) {
		reply->destination_port = former->to.source_port;
		/* A repeated SYN tries another backend. The node may have sent the first one back
		 * here, to a server that only the NICs lead to. */
		if (unanswered) {
			bpf_map_delete_elem(&hairpin_conns, reply);
			reply->destination_port = hf_next_port(reply->destination_port);
		}
	}

	HF_UNROLL
	for (int i = 0; i < HF_PORT_TRIES; i++) {
		if (hf_is_reply_free(skb, reply, t))
			return true;
		reply->destination_port = hf_next_port(reply->destination_port);
	}
	return false;
}

/* Sets the source port of flow->to, and stores the entries for both directions. Returns false on
 * failure. */
HF_SUBPROGRAM bool hf_store_flow(struct __sk_buff *skb, const struct hf_tuple *t,
				 struct hf_hairpin_flow *flow, __u32 server_port)
{
	struct hf_hairpin_flow back = { .ifindex = skb->ifindex,
					.action = HF_ACTION_DELIVER,
					.redirect_flags = hf_flags_to_sender(skb) };
	struct hf_tuple reply;
	bool is_translated;
	void *map;

	hf_tuple_reverse(&reply, &flow->to);
	if (!hf_choose_port(skb, t, flow, &reply))
		return false;
	flow->to.source_port = reply.destination_port;
	hf_tuple_reverse(&back.to, t);
	back.used_at_s = flow->used_at_s;
	bpf_skb_load_bytes(skb, ETH_ALEN, back.macs, ETH_ALEN);
	bpf_skb_load_bytes(skb, 0, back.macs + ETH_ALEN, ETH_ALEN);
	is_translated = skb->ifindex != HF_LOOPBACK_IFINDEX || flow->to.ports != t->ports ||
			!hf_address_words_equal(flow->to.source, t->source);
	map = t->protocol == IPPROTO_TCP && is_translated ? (void *)&hairpin_conns
							  : &hairpin_recent;
	bpf_map_update_elem(map, &reply, &back, BPF_ANY);
	bpf_map_update_elem(map, t, flow, BPF_ANY);
	/* A node may send the flow back here, where the server replies from its own port. */
	if (reply.source_port != server_port) {
		reply.source_port = server_port;
		bpf_map_update_elem(&hairpin_recent, &reply, &back, BPF_ANY);
	}
	return true;
}

/* Gives a flow the host's own address, unless its source is as good. Returns false on failure. */
HF_INLINE bool hf_choose_source(struct __sk_buff *skb, struct hf_hairpin_flow *flow)
{
	struct hf_tuple *t = &flow->to;
	const struct hf_hairpin_vip *vip;

	if (!hf_is_from_container(skb) &&
	    (flow->action == HF_ACTION_MAP || !hf_find_vip(t->source, t->family)))
		return true;
	vip = hf_find_vip(t->destination, t->family);
	if (vip)
		__builtin_memcpy(t->source, vip->source, sizeof(t->source));
	return vip;
}

/* Returns the entry of the packet's flow, if that is UDP and still active. */
HF_INLINE const struct hf_hairpin_flow *hf_find_ongoing(const struct hf_headers *h)
{
	const struct hf_hairpin_flow *flow =
		h->tuple.protocol == IPPROTO_UDP ? hf_find_flow(&h->tuple) : NULL;

	return flow && hf_seconds() - flow->used_at_s <= HF_UDP_IDLE_S ? flow : NULL;
}

/* Sets flow->action, and the ports of flow->to, which is what the client has asked for. Returns the
 * port of the host's own server, or 0 if the packet is none of the hairpin's business. */
HF_SUBPROGRAM int hf_choose_action(struct __sk_buff *skb, const struct hf_headers *h,
				   struct hf_hairpin_flow *flow)
{
	struct hf_hairpin_service service = { .role = HF_ROLE_SERVING };
	const struct hf_hairpin_flow *ongoing = hf_find_ongoing(h);
	struct hf_tuple *t = &flow->to;
	const bool is_service = hf_find_role(t, &service);
	const struct hf_own_server server =
		hf_is_after_nat(skb) ? (struct hf_own_server){ .port = t->destination_port }
				     : hf_find_own_server(skb, t);
	bool leaves = true;

	if ((!is_service && !ongoing && server.port == t->destination_port) ||
	    (hf_is_from_container(skb) && !hf_needs_hairpin(skb, t, service.may_be_local)))
		return 0;
	if (hf_is_own_probe(skb))
		leaves = false;
	else if (t->protocol == IPPROTO_UDP || hf_opens_connection(h))
		leaves = hf_should_leave(service.role, is_service && server.is_absent, ongoing);
	else if (hf_has_stayed(skb, h))
		return 0;
	if (leaves) {
		flow->action = HF_ACTION_LEAVE;
	} else if (server.port != t->destination_port) {
		flow->action = HF_ACTION_MAP;
		t->destination_port = server.port;
	}
	/* While the VIP is not local, the host's sockets take their ports unseen. */
	if (service.may_be_local && hf_is_from_container(skb))
		t->source_port = hf_next_port(t->source_port);
	return server.port;
}

/* Sets the destination to that of the packet's socket. Returns false if it has none. */
HF_INLINE bool hf_undo_nat(const struct __sk_buff *skb, struct hf_tuple *t)
{
	const struct bpf_sock *sk = skb->sk;

	if (!sk)
		return false;
	t->destination_port = sk->dst_port;
	if (t->family == 4) {
		t->destination[0] = hf_opaque_word(sk->dst_ip4);
		return true;
	}
	t->destination[0] = hf_opaque_word(sk->dst_ip6[0]);
	t->destination[1] = hf_opaque_word(sk->dst_ip6[1]);
	t->destination[2] = hf_opaque_word(sk->dst_ip6[2]);
	t->destination[3] = hf_opaque_word(sk->dst_ip6[3]);
	return true;
}

/* Decides a packet's flow, fills *flow, and stores it. Returns false if the packet must be
 * dropped. */
HF_INLINE bool hf_decide_flow(struct __sk_buff *skb, const struct hf_headers *h,
			      struct hf_hairpin_flow *flow)
{
	const struct hf_hairpin_flow *opposite;
	__be16 server_port;

	/* A server's answer to a client here has a VIP as its destination, too. */
	hf_tuple_reverse(&flow->to, &h->tuple);
	opposite = bpf_map_lookup_elem(&hairpin_recent, &flow->to);
	flow->to = h->tuple;
	if ((opposite && opposite->action == HF_ACTION_STAY) ||
	    !hf_is_host_address(h->tuple.source, h->tuple.family) ||
	    (hf_is_after_nat(skb) && !hf_undo_nat(skb, &flow->to)))
		return true;
	server_port = hf_choose_action(skb, h, flow);
	if (!server_port)
		return true;
	if (flow->action != HF_ACTION_STAY)
		return hf_choose_source(skb, flow) &&
		       hf_store_flow(skb, &h->tuple, flow, server_port);
	/* An earlier flow's entries must not catch this one. */
	hf_tuple_reverse(&flow->to, &h->tuple);
	bpf_map_delete_elem(&hairpin_recent, &flow->to);
	bpf_map_delete_elem(&hairpin_conns, &h->tuple);
	bpf_map_update_elem(&hairpin_recent, &h->tuple, flow, BPF_ANY);
	return true;
}

/* Whether an entry still holds. A UDP flow is decided again each second, so that it leaves a server
 * that has failed. */
HF_INLINE bool hf_is_decided(const struct hf_hairpin_flow *flow, const struct hf_headers *h)
{
	if (flow->action == HF_ACTION_DELIVER || h->fragment == HF_LATER_FRAGMENT)
		return true;
	return h->tuple.protocol == IPPROTO_UDP ? flow->used_at_s == hf_seconds()
						: !hf_opens_connection(h);
}

HF_INLINE int hf_send_by_flow(struct __sk_buff *skb, const struct hf_headers *h,
			      const struct hf_hairpin_flow *flow)
{
	const struct hf_hairpin_vip *vip =
		flow->action == HF_ACTION_LEAVE ? hf_find_vip(flow->to.destination, flow->to.family)
						: NULL;

	if (vip && hf_segment_size(skb, h) > vip->mtu)
		return hf_reply_too_big(skb, h, vip->mtu);
	return hf_apply_flow(skb, h, flow);
}

__attribute__((noinline)) int hf_send_candidate(struct __sk_buff *skb)
{
	struct hf_hairpin_flow decided = { .action = HF_ACTION_STAY };
	const struct hf_hairpin_flow *flow;
	struct hf_headers h = {};

	if (skb->tc_index == HF_TC_TRANSLATED || !hf_load_headers(skb, ETH_HLEN, &h))
		return TC_ACT_UNSPEC;
	if (hf_is_icmp_protocol(h.tuple.protocol))
		return skb->ifindex == HF_LOOPBACK_IFINDEX ? hf_deliver_error(skb, &h)
							   : TC_ACT_UNSPEC;
	flow = hf_find_flow_of(&h);
	if (flow && hf_is_decided(flow, &h))
		return hf_send_by_flow(skb, &h, flow);
	if (!hf_has_ports(&h))
		return TC_ACT_UNSPEC;
	decided.used_at_s = hf_seconds();
	return hf_decide_flow(skb, &h, &decided) ? hf_send_by_flow(skb, &h, &decided) : TC_ACT_SHOT;
}

/* Returns tc's verdict for any packet of this host or a container. Packets from a VIP are looked
 * at, too: the host's own server may reply to a flow that is translated. */
HF_INLINE int hf_hairpin_send(struct __sk_buff *skb, struct hf_filter_match match)
{
	return (match.source | match.destination) & HF_FILTER_VIP ? hf_send_candidate(skb)
								  : TC_ACT_UNSPEC;
}

/* Runs where the host sends to containers. Its NAT may have led there what a socket has sent to a
 * VIP, as Docker's does for a published port. */
SEC("tc")
int holdfast_nat(struct __sk_buff *skb)
{
	const struct bpf_sock *sk = skb->sk;
	__u32 last_word;

	if (skb->ingress_ifindex)
		return TC_ACT_UNSPEC;
	/* The last segments of a connection come from the kernel's own socket, or from none. */
	if (!sk || !sk->dst_port)
		return hf_match_filter(skb).protocol == IPPROTO_TCP ? hf_send_candidate(skb)
								    : TC_ACT_UNSPEC;
	last_word = skb->protocol == bpf_htons(ETH_P_IP) ? hf_opaque_word(sk->dst_ip4)
							 : hf_opaque_word(sk->dst_ip6[3]);
	return hf_filter_bits(last_word >> 16) & HF_FILTER_VIP ? hf_send_candidate(skb)
							       : TC_ACT_UNSPEC;
}

#endif
