/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/* Finds connections that the host's NAT forwards elsewhere, such as to a container. No local socket
 * has their addresses, but conntrack knows them. */
#ifndef HF_LBHOST_BPF_CONNTRACK_H
#define HF_LBHOST_BPF_CONNTRACK_H

#include "lbhost/bpf/socket.h"
#include "lbhost/bpf/conntrack_state.h"
#include <bpf/bpf_core_read.h>

/* The kernel's own types, reduced to the fields that are needed here (CO-RE). */
struct ip_ct_tcp_state {
	__u32 td_end, td_maxwin;
	__u8 flags;
} __attribute__((preserve_access_index));
struct ip_ct_tcp {
	struct ip_ct_tcp_state seen[2]; /* 0: the client's side; 1: the server's */
	__u8 state;
} __attribute__((preserve_access_index));
union nf_conntrack_proto {
	struct ip_ct_tcp tcp;
} __attribute__((preserve_access_index));
union nf_inet_addr {
	__u32 all[4];
} __attribute__((preserve_access_index));
struct nf_conntrack_man {
	union nf_inet_addr u3;
} __attribute__((preserve_access_index));
struct nf_conntrack_tuple {
	struct nf_conntrack_man src;
} __attribute__((preserve_access_index));
struct nf_conntrack_tuple_hash {
	struct nf_conntrack_tuple tuple;
} __attribute__((preserve_access_index));
struct nf_conn {
	struct nf_conntrack_tuple_hash tuplehash[2]; /* 0: original direction; 1: reply direction */
	unsigned long status;
	union nf_conntrack_proto proto;
} __attribute__((preserve_access_index));

struct bpf_ct_opts {
	__s32 netns_id, error;
	__u8 l4proto, dir, reserved[2];
};

extern struct nf_conn *bpf_xdp_ct_lookup(struct xdp_md *ctx, struct bpf_sock_tuple *tuple,
					 __u32 size, struct bpf_ct_opts *options,
					 __u32 options_size) __ksym __weak;
extern struct nf_conn *bpf_skb_ct_lookup(struct __sk_buff *ctx, struct bpf_sock_tuple *tuple,
					 __u32 size, struct bpf_ct_opts *options,
					 __u32 options_size) __ksym __weak;
extern void bpf_ct_release(struct nf_conn *ct) __ksym __weak;

/* Whether the conntrack entry applies DNAT to the packet. IPVS translates without setting
 * IPS_DST_NAT, so it also counts if replies come from another address than the packet's
 * destination. */
HF_INLINE bool hf_is_translated(const struct nf_conn *ct, const struct hf_packet *p)
{
	return ct->status & IPS_DST_NAT ||
	       !hf_address_words_equal(ct->tuplehash[1].tuple.src.u3.all, p->destination);
}

/* Returns the conntrack entry of a client's packet if NAT translates it, or else NULL. The caller
 * releases the entry. `is_tc` must be a compile-time constant. */
HF_INLINE struct nf_conn *hf_lookup_nat_entry(void *ctx, bool is_tc, const struct hf_packet *p)
{
	struct bpf_ct_opts options = { .netns_id = BPF_F_CURRENT_NETNS, .l4proto = IPPROTO_TCP };
	struct bpf_sock_tuple tuple = {};
	struct nf_conn *ct;

	if (!has_conntrack)
		return NULL;
	if (p->family == 4) {
		tuple.ipv4.saddr = p->source[0];
		tuple.ipv4.daddr = p->destination[0];
		tuple.ipv4.sport = p->source_port;
		tuple.ipv4.dport = p->destination_port;
	} else {
		/* struct hf_packet begins with the same fields as the IPv6 form of struct
		 * bpf_sock_tuple, so one copy fills the tuple. */
		__builtin_memcpy(&tuple, p, sizeof(tuple));
	}
	ct = is_tc ? bpf_skb_ct_lookup(ctx, &tuple, hf_tuple_size(p), &options, sizeof(options))
		   : bpf_xdp_ct_lookup(ctx, &tuple, hf_tuple_size(p), &options, sizeof(options));
	if (!ct || (!options.dir && hf_is_translated(ct, p)))
		return ct;
	bpf_ct_release(ct);
	return NULL;
}

#define HF_CT_TCP_BYTES 48 /* leading bytes of the kernel's struct ip_ct_tcp that are read */

/* Reads the TCP state of a conntrack entry. The verifier of Linux 6.1 knows only the first member
 * of a union, so the TCP member is copied out first. */
HF_INLINE struct hf_ct_state hf_read_ct_state(const struct nf_conn *ct)
{
	__u64 copy[HF_CT_TCP_BYTES / sizeof(__u64)];
	const struct ip_ct_tcp *tcp = (const void *)copy;

	bpf_core_read(copy, sizeof(copy), &ct->proto.tcp);
	return (struct hf_ct_state){
		.client = { tcp->seen[0].td_end, tcp->seen[0].td_maxwin, tcp->seen[0].flags },
		.server = { tcp->seen[1].td_end, tcp->seen[1].td_maxwin, tcp->seen[1].flags },
		.status = ct->status,
		.state = tcp->state,
	};
}

#endif
