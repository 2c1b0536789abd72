/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * The programs to which the hot path (the fast path for plain packets) hands other packets by tail
 * call. They also tail-call each other. They can't be functions: they don't fit on the stack beside
 * the hot path, and the verifier would check them in every state in which the hot path calls them.
 * What is known of the packet is passed on in per-CPU metadata (packet_meta.h).
 */
#ifndef HF_LBNODE_BPF_TAIL_CALLS_H
#define HF_LBNODE_BPF_TAIL_CALLS_H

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
	__uint(max_entries, HF_PROG_COUNT);
	__uint(key_size, sizeof(__u32));
	__array(values, int(void *));
} uncommon SEC(".maps") = {
	.values = {
		[HF_PROG_GENERAL] = (void *)&holdfast_general,
		[HF_PROG_FRAGMENT] = (void *)&holdfast_fragment,
		[HF_PROG_TUNNEL] = (void *)&holdfast_tunnel,
		[HF_PROG_BARE] = (void *)&holdfast_bare,
		[HF_PROG_CLAIM] = (void *)&holdfast_claim,
		[HF_PROG_RETURNED] = (void *)&holdfast_returned,
		[HF_PROG_UNKNOWN] = (void *)&holdfast_unknown,
		[HF_PROG_QUIC] = (void *)&holdfast_named,
		[HF_PROG_SUBFLOW] = (void *)&holdfast_subflow,
		[HF_PROG_COOKIE] = (void *)&holdfast_cookie,
		[HF_PROG_REJECT] = (void *)&holdfast_reject,
		[HF_PROG_TOO_BIG] = (void *)&holdfast_too_big,
		[HF_PROG_RESTART] = (void *)&holdfast,
	},
};

/* One case per program, because the kernel turns a tail call with a constant index into a direct
 * jump. */
#define HF_TAIL_CALL_CASE(ctx, next)                        \
	case next:                                          \
		bpf_tail_call_static(ctx, &uncommon, next); \
		break

/* Increments the outcome's counter, tail-calls the tracer if `is_traced`, and returns the
 * verdict. */
HF_INLINE int hf_count_and_trace(hf_context *ctx, struct hf_outcome o, bool is_traced)
{
	struct hf_packet_meta *meta;

	hf_count(hf_outcome_counter(o));
	if (HF_UNLIKELY(is_traced) && (meta = hf_current_packet())) {
		meta->outcome = o.bits;
		bpf_tail_call_static(ctx, &uncommon, HF_PROG_TRACE);
	}
	return hf_verdict(ctx, hf_outcome_action(o));
}

/* Counts a packet that needs no further program. Returns the verdict that this program must
 * return. */
HF_INLINE int hf_count_and_return(hf_context *ctx, struct hf_outcome o)
{
	return hf_count_and_trace(ctx, o, tracing.is_on);
}

/* Whether the outcome is valid only for a packet in the form that it has on the wire
 * (hook/segmentation.h). Segments that GRO has merged look malformed if they exceed the length
 * field of an IP header. */
HF_INLINE bool hf_needs_wire_form(struct hf_outcome o)
{
	if (hf_next_program_of(o) == HF_FINAL)
		return hf_outcome_counter(o) == HF_COUNT_DROP_MALFORMED;
	return hf_next_program_of(o) != HF_PROG_GENERAL && hf_next_program_of(o) != HF_PROG_BARE;
}

/* The last step of each program: tail-calls the next program if the outcome names one. Otherwise
 * counts the packet and returns its verdict. */
HF_INLINE int hf_apply_outcome(hf_context *ctx, struct hf_outcome o)
{
	struct hf_packet_meta *meta;

	if (hf_next_program_of(o) != HF_FINAL || hf_needs_wire_form(o)) {
		const int verdict = hf_prepare_tail_call(ctx, hf_needs_wire_form(o));

		if (verdict)
			return verdict;
	}
	if (HF_LIKELY(hf_next_program_of(o) == HF_FINAL))
		return hf_count_and_return(ctx, o);
	if (hf_next_program_of(o) == HF_PROG_TOO_BIG && (meta = hf_current_packet()))
		meta->max_length = o.bits >> 16;
	switch (hf_next_program_of(o)) {
		HF_TAIL_CALL_CASE(ctx, HF_PROG_GENERAL);
		HF_TAIL_CALL_CASE(ctx, HF_PROG_FRAGMENT);
		HF_TAIL_CALL_CASE(ctx, HF_PROG_TUNNEL);
		HF_TAIL_CALL_CASE(ctx, HF_PROG_BARE);
		HF_TAIL_CALL_CASE(ctx, HF_PROG_CLAIM);
		HF_TAIL_CALL_CASE(ctx, HF_PROG_RETURNED);
		HF_TAIL_CALL_CASE(ctx, HF_PROG_UNKNOWN);
		HF_TAIL_CALL_CASE(ctx, HF_PROG_QUIC);
		HF_TAIL_CALL_CASE(ctx, HF_PROG_SUBFLOW);
		HF_TAIL_CALL_CASE(ctx, HF_PROG_COOKIE);
		HF_TAIL_CALL_CASE(ctx, HF_PROG_REJECT);
		HF_TAIL_CALL_CASE(ctx, HF_PROG_TOO_BIG);
	default:
		break;
	}
	return hf_count_and_return(ctx, o);
}

#endif
