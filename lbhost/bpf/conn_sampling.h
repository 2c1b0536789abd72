/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * Observes a sample of new connections in both directions, until the server's first answer or, with
 * TLS, a little longer. A SYN occupies the cell that its hash selects, if that cell is free. The
 * agent (lbhost's daemon) reads the cells to learn whether services answer, and frees them
 * (lbhost/report/results.h). Any other packet costs a hash and one comparison.
 */
#ifndef HF_LBHOST_BPF_CONN_SAMPLING_H
#define HF_LBHOST_BPF_CONN_SAMPLING_H

#include "lbhost/bpf/maps.h"
#include "lbhost/bpf/skb_parse.h"
#include "lib/packet/returns.h"

struct hf_sample_table samples;

/* Returns a connection's tag: the hash that identifies it in the table of sampled connections. A
 * tag is never 0, which marks a free cell. */
HF_INLINE __u32 hf_sample_tag(const __u32 client[4], __be16 client_port, __be16 port)
{
	const __u64 sum = ((__u64)client_port << 48 | (__u64)port << 32 | (client[0] ^ client[3])) +
			  ((__u64)client[2] << 24) + client[1];

	return (sum ^ sum >> 29) * 0x9e3779b97f4a7c15ULL >> 32 | 1;
}

HF_INLINE __u64 hf_sample_index(__u32 tag)
{
	__u64 index = tag >> 20;

	HF_OPAQUE(index); /* else the compiler omits the bound that the verifier needs */
	return index % HF_SAMPLE_CELLS;
}

/* Returns the current time in ms. It is never 0, which in a sample means "has not happened yet". */
HF_INLINE __u32 hf_sample_time(void)
{
	return bpf_ktime_get_coarse_ns() / 1000000 | 1;
}

HF_INLINE bool hf_has_payload(const struct hf_packet *p, void *data, void *end)
{
	const struct tcphdr *tcp = hf_bytes_at(hf_l4_header(p, data), sizeof(*tcp), end);

	return tcp && p->length != p->l4_offset + tcp->doff * 4;
}

/* Starts to sample the connection of the SYN `p`, unless another connection occupies the table cell
 * that `tag` selects. Not static, so that the verifier checks it once. */
__attribute__((noinline)) int hf_start_sample(hf_context *ctx, const struct hf_packet *p, __u32 tag)
{
	const __u64 i = hf_sample_index(tag);
	struct hf_conn_sample *sample = &samples.cell[i];
	const __u8 *ip;

	if (!p || samples.tag[i])
		return 0;
	ip = hf_bytes_at(hf_l3_header(p, (void *)(long)ctx->data), sizeof(struct iphdr),
			 (void *)(long)ctx->data_end);
	if (!ip)
		return 0;
	*sample =
		(struct hf_conn_sample){ .port = p->destination_port, .syn_at = hf_sample_time() };
	sample->client = hf_host_address(p->source, p->family);
	sample->vip = hf_host_address(p->destination, p->family);
	sample->is_health_check =
		(p->family == 4 ? ip[offsetof(struct iphdr, ttl)]
				: ip[offsetof(struct ipv6hdr, hop_limit)]) == HF_CHECK_TTL;
	/* The atomic exchange is a memory barrier: whoever sees the new tag also sees the sample
	 * that was written above. */
	__sync_lock_test_and_set(&samples.tag[i], tag);
	return 0;
}

/* Updates a sampled connection with a packet from its client. Not static, so that the verifier
 * checks it once. */
__attribute__((noinline)) int hf_sample_client_packet(hf_context *ctx, const struct hf_packet *p,
						      __u32 tag)
{
	struct hf_conn_sample *sample = &samples.cell[hf_sample_index(tag)];

	if (!p)
		return 0;
	if (p->tcp_flags & HF_TCP_SYN)
		sample->is_syn_repeated = true;
	else if (!(p->tcp_flags & HF_TCP_RST))
		sample->is_confirmed = true;
	if (hf_has_payload(p, (void *)(long)ctx->data, (void *)(long)ctx->data_end) &&
	    !sample->client_closed_at) {
		if (!sample->answered_at)
			sample->request_at = hf_sample_time();
		else if (!sample->second_request_at)
			sample->second_request_at = hf_sample_time();
	}
	if (p->tcp_flags & (HF_TCP_FIN | HF_TCP_RST) && !sample->client_closed_at &&
	    !sample->is_closed)
		sample->client_closed_at = hf_sample_time();
	return 0;
}

/* Whether a client's packet without SYN, FIN or RST could change the sample of the connection with
 * this `tag`. If not, hf_sample_client_packet() can be skipped. `is_same_jiffy` is true if the
 * flow's previous packet came in the same jiffy, so that the stored time is still current. */
HF_INLINE bool hf_sample_needs_update(__u32 tag, bool is_same_jiffy)
{
	const __u64 i = hf_sample_index(tag);
	const struct hf_conn_sample *sample = &samples.cell[i];

	if (samples.tag[i] != tag)
		return false;
	return !sample->is_confirmed ||
	       (sample->answered_at ? !sample->second_request_at
				    : !sample->request_at || !is_same_jiffy);
}

/* Starts or updates the sample (the record of a connection's first exchanges) for `p`, a client's
 * TCP packet that is still in its tunnel. */
HF_INLINE void hf_sample_incoming(hf_context *ctx, const struct hf_packet *p)
{
	const __u32 tag = hf_sample_tag(p->source, p->source_port, p->destination_port);

	if (samples.tag[hf_sample_index(tag)] == tag)
		hf_sample_client_packet(ctx, p, tag);
	else if ((p->tcp_flags & (HF_TCP_SYN | HF_TCP_ACK)) == HF_TCP_SYN)
		hf_start_sample(ctx, p, tag);
}

/* Records in a connection's sample that the server has sent data: the time and first byte of its
 * first answer, or later the size of its second one. The segment's payload begins at `offset`. */
HF_INLINE void hf_sample_server_data(struct __sk_buff *skb, struct hf_conn_sample *sample,
				     __u32 offset)
{
	if (skb->len <= offset)
		return;
	if (!sample->answered_at) {
		bpf_skb_load_bytes(skb, offset, &sample->first_byte, 1);
		sample->answered_at = hf_sample_time();
	} else if (sample->second_request_at && !sample->client_closed_at) {
		sample->reply_bytes += skb->len - offset;
	}
}

/* If the connection to `client` is being sampled, updates its sample with this outgoing segment,
 * whose header `tcp` is at `offset`. Returns the segment's TCP flags. */
HF_INLINE __u8 hf_sample_server_segment(struct __sk_buff *skb, const __u32 client[4],
					const struct tcphdr *tcp, __u32 offset)
{
	const __u32 tag = hf_sample_tag(client, tcp->dest, tcp->source);
	const __u8 flags = ((const __u8 *)tcp)[13];
	struct hf_conn_sample *sample;

	if (samples.tag[hf_sample_index(tag)] != tag)
		return flags;
	sample = &samples.cell[hf_sample_index(tag)];
	if (flags & HF_TCP_SYN)
		sample->is_accepted = true;
	else if (!(flags & HF_TCP_RST))
		hf_sample_server_data(skb, sample, offset + tcp->doff * 4U);
	if (flags & (HF_TCP_FIN | HF_TCP_RST))
		sample->is_closed = true;
	return flags;
}

/* The slow path of hf_sample_outgoing(), for packets other than plain TCP over IPv4. Not static, so
 * that the verifier checks it once. */
__attribute__((noinline)) int hf_sample_outgoing_generic(struct __sk_buff *skb)
{
	const struct tcphdr *tcp;
	struct hf_packet p = {};

	if (!hf_parse_skb(skb, &p) || p.protocol != IPPROTO_TCP)
		return 0;
	tcp = hf_bytes_at(hf_l4_header(&p, (void *)(long)skb->data), sizeof(*tcp),
			  (void *)(long)skb->data_end);
	return tcp ? hf_sample_server_segment(skb, p.destination, tcp, p.l2_length + p.l4_offset)
		   : 0;
}

/* If an outgoing packet belongs to a sampled connection, updates that sample. Returns the packet's
 * TCP flags, or 0 if it is not TCP. */
HF_INLINE int hf_sample_outgoing(struct __sk_buff *skb)
{
	void *data = (void *)(long)skb->data, *end = (void *)(long)skb->data_end;
	const struct iphdr *ip =
		hf_bytes_at(data + ETH_HLEN, sizeof(*ip) + sizeof(struct tcphdr), end);

	if (!HF_LIKELY(ip && hf_peek_at_protocol(data, end) == IPPROTO_TCP))
		return hf_sample_outgoing_generic(skb);
	return hf_sample_server_segment(skb, (const __u32[4]){ ip->daddr }, (const void *)(ip + 1),
					ETH_HLEN + sizeof(*ip));
}

#endif
