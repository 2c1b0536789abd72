/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * The answer to a packet that, with its outer header, exceeds the path's MTU: ICMP "fragmentation
 * needed" (RFC 1191) or ICMPv6 "packet too big" (RFC 8201), with the size that fits. It comes from
 * the VIP, which every return path lets pass, and quotes as much of the packet as is allowed: 576
 * bytes in all (RFC 1812 section 4.3.2.3), or 1,280 (RFC 4443 section 3.2).
 *
 * Packets without "don't fragment" are answered, too, although RFC 791 asks for fragments. But an
 * XDP program can't make two packets out of one, nothing on the way to the backend could put the
 * fragments together, and most senders heed the answer.
 */
#ifndef HF_LBNODE_BPF_TOO_BIG_H
#define HF_LBNODE_BPF_TOO_BIG_H

#include "lbnode/bpf/answer.h"
#include "lbnode/bpf/limit.h"

#define HF_IPV6_MTU_MIN 1280
#define HF_QUOTE4	548  /* + 20 + 8 = 576 */
#define HF_QUOTE6	1232 /* + 40 + 8 = 1280 */

struct hf_too_big4 {
	struct iphdr ip;
	struct hf_icmp icmp;
	__u8 quote[HF_QUOTE4];
};

struct hf_too_big6 {
	struct ipv6hdr ip;
	struct hf_icmp icmp;
	__u8 quote[HF_QUOTE6];
};

HF_INLINE void hf_write_too_big4(struct hf_too_big4 *answer, const struct hf_packet *p, __u16 mtu)
{
	hf_write_answer4(&answer->ip, p, IPPROTO_ICMP, sizeof(*answer));
	hf_write_error(&answer->icmp, HF_ICMP4_UNREACHABLE, HF_ICMP4_TOO_BIG_CODE, mtu);
	answer->icmp.checksum =
		hf_sum(&answer->icmp, sizeof(answer->icmp) + sizeof(answer->quote), 0);
}

HF_INLINE void hf_write_too_big6(struct hf_too_big6 *answer, const struct hf_packet *p, __u16 mtu)
{
	const __u32 length = sizeof(answer->icmp) + sizeof(answer->quote);
	__u64 sum = hf_write_answer6(&answer->ip, p, IPPROTO_ICMPV6, length);

	hf_write_error(&answer->icmp, HF_ICMP6_TOO_BIG, 0, mtu);
	answer->icmp.checksum = hf_sum(&answer->icmp, length, sum);
}

HF_INLINE bool hf_write_too_big(hf_context *ctx, const struct hf_packet *p, __u16 mtu)
{
	void *answer;

	if (p->family == 4) {
		answer = hf_make_answer(ctx, p, HF_QUOTE4, sizeof(struct hf_too_big4) - HF_QUOTE4);
		if (answer)
			hf_write_too_big4(answer, p, mtu);
	} else {
		answer = hf_make_answer(ctx, p, HF_QUOTE6, sizeof(struct hf_too_big6) - HF_QUOTE6);
		if (answer)
			hf_write_too_big6(answer, p, mtu);
	}
	return answer != NULL;
}

/* An IPv6 host can't be asked for packets smaller than those that every link must carry (RFC 8200
 * section 5). Callers make sure that ICMP errors and later fragments are not answered
 * (hf_tell_nobody). */
HF_INLINE bool hf_is_worth_an_answer(const struct hf_packet *p, __u16 mtu)
{
	return p->family == 4 ? p->length >= HF_QUOTE4 : mtu >= HF_IPV6_MTU_MIN;
}

/* Answers a packet that is larger than s->fits. */
HF_INLINE struct hf_outcome hf_answer_too_big(hf_context *ctx)
{
	const struct hf_seen *s = hf_recall();

	if (!s)
		return hf_drop(HF_COUNT_DROP_INTERNAL);
	if (s->packet.length > longest_too_big)
		longest_too_big = s->packet.length;
	if (!hf_is_worth_an_answer(&s->packet, s->fits) ||
	    hf_limit(s->packet.source, s->packet.family, HF_LIMITED_ANSWERS))
		return hf_drop(HF_COUNT_DROP_TOO_BIG);
	return hf_write_too_big(ctx, &s->packet, s->fits) ? hf_end_by(XDP_TX, HF_COUNT_TOO_BIG_TOLD)
							  : hf_drop(HF_COUNT_DROP_INTERNAL);
}

#endif
