/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * The programs that take a packet over from the hot path, and from each other, by tail call. They
 * can't be functions: the stack has no room for them beside the hot path, and the verifier would
 * check them in every state in which the hot path calls them. What is known of the packet is passed
 * on in a record (packet_meta.h).
 */
#ifndef HF_LBNODE_BPF_UNCOMMON_H
#define HF_LBNODE_BPF_UNCOMMON_H

#include "lbnode/bpf/hook/frame.h"

int holdfast(hf_context *ctx);
int holdfast_general(hf_context *ctx);
int holdfast_fragment(hf_context *ctx);
int holdfast_tunnel(hf_context *ctx);
int holdfast_bare(hf_context *ctx);
int holdfast_claim(hf_context *ctx);
int holdfast_returned(hf_context *ctx);
int holdfast_unknown(hf_context *ctx);
int holdfast_named(hf_context *ctx);
int holdfast_subflow(hf_context *ctx);
int holdfast_cookie(hf_context *ctx);
int holdfast_reject(hf_context *ctx);
int holdfast_too_big(hf_context *ctx);

struct {
	__uint(type, BPF_MAP_TYPE_PROG_ARRAY);
	__uint(max_entries, HF_NEXT_PROGRAMS);
	__uint(key_size, sizeof(__u32));
	__array(values, int(void *));
} uncommon SEC(".maps") = {
	.values = {
		[HF_IS_NOT_HOT] = (void *)&holdfast_general,
		[HF_IS_FRAGMENT] = (void *)&holdfast_fragment,
		[HF_IS_TUNNEL] = (void *)&holdfast_tunnel,
		[HF_IS_BARE] = (void *)&holdfast_bare,
		[HF_IS_CLAIM] = (void *)&holdfast_claim,
		[HF_IS_RETURNED] = (void *)&holdfast_returned,
		[HF_IS_UNKNOWN] = (void *)&holdfast_unknown,
		[HF_IS_NAMED] = (void *)&holdfast_named,
		[HF_IS_SUBFLOW] = (void *)&holdfast_subflow,
		[HF_HAS_COOKIE] = (void *)&holdfast_cookie,
		[HF_IS_REJECTED] = (void *)&holdfast_reject,
		[HF_IS_TOO_BIG] = (void *)&holdfast_too_big,
		[HF_IS_PULLED] = (void *)&holdfast,
	},
};

/* With a constant index, the kernel makes the tail call a direct jump. */
#define HF_TAKE_OVER(ctx, next)                             \
	case next:                                          \
		bpf_tail_call_static(ctx, &uncommon, next); \
		break

HF_INLINE int hf_count_and_trace(hf_context *ctx, struct hf_outcome o, bool is_traced)
{
	struct hf_packet_meta *meta;

	hf_count(hf_counted_as(o));
	if (HF_UNLIKELY(is_traced) && (meta = hf_current_packet())) {
		meta->outcome = o.word;
		bpf_tail_call_static(ctx, &uncommon, HF_IS_TRACED);
	}
	return hf_verdict(ctx, hf_action(o));
}

/* Counts a packet that no other program takes over. Returns what this program must return. */
HF_INLINE int hf_finish(hf_context *ctx, struct hf_outcome o)
{
	return hf_count_and_trace(ctx, o, tracing.is_on);
}

/* Whether the outcome holds only for a packet as a wire carries it (hook/segmentation.h). Joined
 * segments look malformed if they are longer than an IP header can say. */
HF_INLINE bool hf_needs_wire_form(struct hf_outcome o)
{
	if (hf_next_program_of(o) == HF_ENDS)
		return hf_counted_as(o) == HF_COUNT_DROP_MALFORMED;
	return hf_next_program_of(o) != HF_IS_NOT_HOT && hf_next_program_of(o) != HF_IS_BARE;
}

/* Ends a program: another one takes the packet over, or it is counted. */
HF_INLINE int hf_end(hf_context *ctx, struct hf_outcome o)
{
	struct hf_packet_meta *meta;

	if (hf_next_program_of(o) != HF_ENDS || hf_needs_wire_form(o)) {
		const int verdict = hf_prepare_tail_call(ctx, hf_needs_wire_form(o));

		if (verdict)
			return verdict;
	}
	if (HF_LIKELY(hf_next_program_of(o) == HF_ENDS))
		return hf_finish(ctx, o);
	if (hf_next_program_of(o) == HF_IS_TOO_BIG && (meta = hf_current_packet()))
		meta->max_length = o.word >> 16;
	switch (hf_next_program_of(o)) {
		HF_TAKE_OVER(ctx, HF_IS_NOT_HOT);
		HF_TAKE_OVER(ctx, HF_IS_FRAGMENT);
		HF_TAKE_OVER(ctx, HF_IS_TUNNEL);
		HF_TAKE_OVER(ctx, HF_IS_BARE);
		HF_TAKE_OVER(ctx, HF_IS_CLAIM);
		HF_TAKE_OVER(ctx, HF_IS_RETURNED);
		HF_TAKE_OVER(ctx, HF_IS_UNKNOWN);
		HF_TAKE_OVER(ctx, HF_IS_NAMED);
		HF_TAKE_OVER(ctx, HF_IS_SUBFLOW);
		HF_TAKE_OVER(ctx, HF_HAS_COOKIE);
		HF_TAKE_OVER(ctx, HF_IS_REJECTED);
		HF_TAKE_OVER(ctx, HF_IS_TOO_BIG);
	default:
		break;
	}
	return hf_finish(ctx, o);
}

#endif
