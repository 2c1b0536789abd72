/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * Watches a sample of new connections in both directions, until their first answer or, with TLS,
 * a little longer. A SYN takes
 * the cell that its hash selects, if that is free; the agent reads the cells, and frees them
 * (lbhost/report/results.h). Any other packet costs a hash and one comparison.
 */
#ifndef HF_LBHOST_BPF_WATCH_H
#define HF_LBHOST_BPF_WATCH_H

#include "lbhost/bpf/maps.h"
#include "lbhost/bpf/skb_parse.h"
#include "lib/packet/returns.h"

struct hf_watch watch;

/* Never 0. */
HF_INLINE __u32 hf_watch_tag(const __u32 client[4], __be16 client_port, __be16 port)
{
	const __u64 sum = ((__u64)client_port << 48 | (__u64)port << 32 | (client[0] ^ client[3])) +
			  ((__u64)client[2] << 24) + client[1];

	return (sum ^ sum >> 29) * 0x9e3779b97f4a7c15ULL >> 32 | 1;
}

HF_INLINE __u64 hf_watch_index(__u32 tag)
{
	__u64 index = tag >> 20;

	HF_OPAQUE(index); /* or the compiler omits the bound */
	return index % HF_WATCH_CELLS;
}

/* In ms, and never 0. */
HF_INLINE __u32 hf_watch_time(void)
{
	return bpf_ktime_get_coarse_ns() / 1000000 | 1;
}

HF_INLINE bool hf_has_payload(const struct hf_packet *p, void *data, void *end)
{
	const struct tcphdr *tcp = hf_bytes_at(hf_l4_header(p, data), sizeof(*tcp), end);

	return tcp && p->length != p->l4_offset + tcp->doff * 4;
}

/* Not static, so that the verifier checks it once. */
__attribute__((noinline)) int hf_begin_watch(hf_context *ctx, const struct hf_packet *p, __u32 tag)
{
	const __u64 i = hf_watch_index(tag);
	struct hf_watched *w = &watch.cell[i];
	const __u8 *ip;

	if (!p || watch.tag[i])
		return 0;
	ip = hf_bytes_at(hf_l3_header(p, (void *)(long)ctx->data), sizeof(struct iphdr),
			 (void *)(long)ctx->data_end);
	if (!ip)
		return 0;
	*w = (struct hf_watched){ .port = p->destination_port, .began = hf_watch_time() };
	w->client = hf_host_address(p->source, p->family);
	w->vip = hf_host_address(p->destination, p->family);
	w->is_check = (p->family == 4 ? ip[offsetof(struct iphdr, ttl)]
				      : ip[offsetof(struct ipv6hdr, hop_limit)]) == HF_CHECK_TTL;
	__sync_lock_test_and_set(&watch.tag[i], tag); /* after the cell, on any processor */
	return 0;
}

/* The same. */
__attribute__((noinline)) int hf_note_client(hf_context *ctx, const struct hf_packet *p, __u32 tag)
{
	struct hf_watched *w = &watch.cell[hf_watch_index(tag)];

	if (!p)
		return 0;
	if (p->tcp_flags & HF_TCP_SYN)
		w->is_repeated = true;
	else if (!(p->tcp_flags & HF_TCP_RST))
		w->is_confirmed = true;
	if (hf_has_payload(p, (void *)(long)ctx->data, (void *)(long)ctx->data_end) && !w->left) {
		if (!w->answered)
			w->asked = hf_watch_time();
		else if (!w->asked_again)
			w->asked_again = hf_watch_time();
	}
	if (p->tcp_flags & (HF_TCP_FIN | HF_TCP_RST) && !w->left && !w->is_closed)
		w->left = hf_watch_time();
	return 0;
}

/* Whether hf_note_client() may learn anything from a packet without SYN, FIN or RST. `follows`: the
 * flow's last packet came in the same jiffy, so the time has not changed. */
HF_INLINE bool hf_may_be_news(__u32 tag, bool follows)
{
	const __u64 i = hf_watch_index(tag);
	const struct hf_watched *w = &watch.cell[i];

	if (watch.tag[i] != tag)
		return false;
	return !w->is_confirmed || (w->answered ? !w->asked_again : !w->asked || !follows);
}

/* `p`: a client's TCP packet, still in its tunnel. */
HF_INLINE void hf_watch_inward(hf_context *ctx, const struct hf_packet *p)
{
	const __u32 tag = hf_watch_tag(p->source, p->source_port, p->destination_port);

	if (watch.tag[hf_watch_index(tag)] == tag)
		hf_note_client(ctx, p, tag);
	else if ((p->tcp_flags & (HF_TCP_SYN | HF_TCP_ACK)) == HF_TCP_SYN)
		hf_begin_watch(ctx, p, tag);
}

/* `offset`: where the packet's data begin. */
HF_INLINE void hf_note_data(struct __sk_buff *skb, struct hf_watched *w, __u32 offset)
{
	if (skb->len <= offset)
		return;
	if (!w->answered) {
		bpf_skb_load_bytes(skb, offset, &w->first_byte, 1);
		w->answered = hf_watch_time();
	} else if (w->asked_again && !w->left) {
		w->reply += skb->len - offset;
	}
}

/* `tcp` is at `offset` in a packet to `client`. Returns its flags. */
HF_INLINE __u8 hf_watch_segment(struct __sk_buff *skb, const __u32 client[4],
				const struct tcphdr *tcp, __u32 offset)
{
	const __u32 tag = hf_watch_tag(client, tcp->dest, tcp->source);
	const __u8 flags = ((const __u8 *)tcp)[13];
	struct hf_watched *w;

	if (watch.tag[hf_watch_index(tag)] != tag)
		return flags;
	w = &watch.cell[hf_watch_index(tag)];
	if (flags & HF_TCP_SYN)
		w->is_accepted = true;
	else if (!(flags & HF_TCP_RST))
		hf_note_data(skb, w, offset + tcp->doff * 4U);
	if (flags & (HF_TCP_FIN | HF_TCP_RST))
		w->is_closed = true;
	return flags;
}

/* Not static, as above. */
__attribute__((noinline)) int hf_watch_any_outward(struct __sk_buff *skb)
{
	const struct tcphdr *tcp;
	struct hf_packet p = {};

	if (!hf_parse_skb(skb, &p) || p.protocol != IPPROTO_TCP)
		return 0;
	tcp = hf_bytes_at(hf_l4_header(&p, (void *)(long)skb->data), sizeof(*tcp),
			  (void *)(long)skb->data_end);
	return tcp ? hf_watch_segment(skb, p.destination, tcp, p.l2_length + p.l4_offset) : 0;
}

/* Takes any packet that leaves the host. Returns its flags if it is TCP, or else 0. */
HF_INLINE int hf_watch_outward(struct __sk_buff *skb)
{
	void *data = (void *)(long)skb->data, *end = (void *)(long)skb->data_end;
	const struct iphdr *ip =
		hf_bytes_at(data + ETH_HLEN, sizeof(*ip) + sizeof(struct tcphdr), end);

	if (!HF_LIKELY(ip && hf_peek_at_protocol(data, end) == IPPROTO_TCP))
		return hf_watch_any_outward(skb);
	return hf_watch_segment(skb, (const __u32[4]){ ip->daddr }, (const void *)(ip + 1),
				ETH_HLEN + sizeof(*ip));
}

#endif
