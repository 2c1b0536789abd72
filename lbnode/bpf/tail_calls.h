/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * The data plane consists of several BPF programs. The first one has the hot path, which forwards
 * ordinary TCP and UDP packets. It hands all other packets on by tail call, and the programs that
 * it calls also tail-call each other. This file lists the programs and makes the calls.
 *
 * They can't be functions: they don't fit on the stack beside the hot path, and the verifier would
 * check them in every state in which the hot path calls them. What is known of the packet is passed
 * on in per-CPU metadata (packet_meta.h).
 *
 * Each program ends with a struct hf_outcome. An outcome has an XDP action, a counter to increment,
 * and either the next program or HF_FINAL. If it has a next program, its action and counter apply
 * only if the tail call fails.
 */
#ifndef HF_LBNODE_BPF_TAIL_CALLS_H
#define HF_LBNODE_BPF_TAIL_CALLS_H

#include "lbnode/bpf/hook/frame.h"

/* The first program, which is attached to the interface. */
int holdfast(hf_context *ctx);
/* Parses and dispatches any packet that the hot path does not handle. */
int holdfast_general(hf_context *ctx);
/* Forwards IP fragments. */
int holdfast_fragment(hf_context *ctx);
/* Handles UDP to the GUE port, which comes from other nodes or from backends. */
int holdfast_tunnel(hf_context *ctx);
/* Handles a packet that another node has passed on without a tunnel header. */
int holdfast_bare(hf_context *ctx);
/* Handles a claim: a backend's report that it has a certain connection. */
int holdfast_claim(hf_context *ctx);
/* Handles a packet that a backend has sent back, because it has no such connection. */
int holdfast_returned(hf_context *ctx);
/* Searches for the backend of a flow that this node does not know. */
int holdfast_unknown(hf_context *ctx);
/* Routes a QUIC packet to the backend that is named in its connection ID. */
int holdfast_named(hf_context *ctx);
/* Routes an MPTCP subflow to the backend of its connection. */
int holdfast_subflow(hf_context *ctx);
/* Routes a TCP packet to the backend whose ID is encoded in its timestamp option. */
int holdfast_cookie(hf_context *ctx);
/* Replies with a TCP reset or an ICMP error, because no backend can serve the packet. */
int holdfast_reject(hf_context *ctx);
/* Handles a packet that exceeds the tunnel's MTU. */
int holdfast_too_big(hf_context *ctx);

/* The program array, indexed by enum hf_next_program. It is called `uncommon` since only uncommon
 * packets need a tail call. The entry HF_PROG_TRACE stays empty until an operator traces or samples
 * packets; lbnode then stores that program there. */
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
		[HF_PROG_SEARCH] = (void *)&holdfast_unknown,
		[HF_PROG_QUIC] = (void *)&holdfast_named,
		[HF_PROG_SUBFLOW] = (void *)&holdfast_subflow,
		[HF_PROG_COOKIE] = (void *)&holdfast_cookie,
		[HF_PROG_REJECT] = (void *)&holdfast_reject,
		[HF_PROG_TOO_BIG] = (void *)&holdfast_too_big,
		[HF_PROG_RESTART] = (void *)&holdfast,
	},
};

/* A `case` that tail-calls one program. hf_apply_outcome() has one for each program, because the
 * kernel turns a tail call into a direct jump only if its index is a constant. */
#define HF_TAIL_CALL_CASE(ctx, next)                        \
	case next:                                          \
		bpf_tail_call_static(ctx, &uncommon, next); \
		break

/* Increments the outcome's counter, and returns its verdict. If `is_traced`, tail-calls the packet
 * tracer instead, which returns the same verdict. */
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

/* Counts a packet that needs no further program, and traces it if tracing is on. Returns the
 * verdict that this program must return. */
HF_INLINE int hf_count_and_return(hf_context *ctx, struct hf_outcome o)
{
	return hf_count_and_trace(ctx, o, tracing.is_on);
}

/* In tc, a packet may be several segments that GRO has merged, or lack its checksum. Returns true
 * if the kernel must first restore the packets as they were on the wire (hook/segmentation.h). All
 * programs need that, except the general path and the one for packets without a tunnel header. */
HF_INLINE bool hf_needs_wire_form(struct hf_outcome o)
{
	/* Merged segments seem malformed if their total length overflows the IP header's length
	 * field. So split them before dropping anything for that reason. */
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
		/* In tc, the packet may be redirected to be segmented. It then arrives again, and
		 * this program is done. In XDP, `verdict` is always 0. */
		const int verdict = hf_prepare_tail_call(ctx, hf_needs_wire_form(o));

		if (verdict)
			return verdict;
	}
	if (HF_LIKELY(hf_next_program_of(o) == HF_FINAL))
		return hf_count_and_return(ctx, o);
	/* The outcome's upper 16 bits hold the largest packet length that fits the tunnel. */
	if (hf_next_program_of(o) == HF_PROG_TOO_BIG && (meta = hf_current_packet()))
		meta->max_length = o.bits >> 16;
	/* No outcome names HF_PROG_TRACE or HF_PROG_RESTART. hf_count_and_trace() calls the first
	 * directly, and the entry points in lb.bpf.c call the second. */
	switch (hf_next_program_of(o)) {
		HF_TAIL_CALL_CASE(ctx, HF_PROG_GENERAL);
		HF_TAIL_CALL_CASE(ctx, HF_PROG_FRAGMENT);
		HF_TAIL_CALL_CASE(ctx, HF_PROG_TUNNEL);
		HF_TAIL_CALL_CASE(ctx, HF_PROG_BARE);
		HF_TAIL_CALL_CASE(ctx, HF_PROG_CLAIM);
		HF_TAIL_CALL_CASE(ctx, HF_PROG_RETURNED);
		HF_TAIL_CALL_CASE(ctx, HF_PROG_SEARCH);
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
