/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * What happens to a packet. All functions that may decide this return it, and only
 * hf_apply_outcome() in tail_calls.h acts on it. The compiler keeps it in registers, since all of
 * these functions are inlined.
 */
#ifndef HF_LBNODE_BPF_OUTCOME_H
#define HF_LBNODE_BPF_OUTCOME_H

#include <linux/bpf.h>
#include "lbnode/bpf/maps/counters.h"
#include "lib/packet/base.h"

enum hf_next_program {
	HF_CONTINUE, /* not decided yet: all checks so far have passed */
	HF_FINAL,    /* forwarded, answered, passed to the kernel or dropped */

	/* Another program takes it over: they are tail-called by these numbers. */
	HF_PROG_GENERAL, /* the hot path has left it to the general one */
	HF_PROG_FRAGMENT,
	HF_PROG_TUNNEL,	  /* UDP to the tunnels' port */
	HF_PROG_CLAIM,	  /* from a backend */
	HF_PROG_RETURNED, /* by a backend */
	/* It belongs to a flow without a pin: */
	HF_PROG_UNKNOWN,
	HF_PROG_QUIC,	 /* and its connection ID may name the backend */
	HF_PROG_SUBFLOW, /* it may begin one of an MPTCP connection's subflows */
	HF_PROG_COOKIE,	 /* and its timestamps may name the backend */
	HF_PROG_REJECT,	 /* no backend takes it, and its sender is told so */
	HF_PROG_TOO_BIG, /* for the tunnel, and its sender is told the size that fits */
	HF_PROG_TRACE,	 /* decided, and an operator traces packets (trace.bpf.c) */
	HF_PROG_RESTART, /* its headers are now in the first buffer, so the hot path starts again */
	HF_PROG_BARE,	 /* not IP, but perhaps a second chance without an envelope */
	HF_PROG_COUNT,
};

/*
 * One word, so that it takes one register of the hot path:
 *
 *	 31            16 15   12 11    8 7        0
 *	| size that fits | next  | action | counter |
 *
 * If no other program takes over, the program returns the action, an enum xdp_action, and raises
 * the counter, an enum hf_counter. The size belongs to HF_PROG_TOO_BIG. A packet that the hot
 * path sends to its slot's home has an enum hf_slot_state there, for tracing.
 */
struct hf_outcome {
	__u32 bits;
};

_Static_assert(HF_COUNTER_END <= 1 << 8 && HF_PROG_COUNT <= 1 << 4, "they fit their bits");

HF_INLINE enum hf_next_program hf_next_program_of(struct hf_outcome o)
{
	return o.bits >> 12 & 15;
}

HF_INLINE struct hf_outcome hf_continue(void)
{
	return (struct hf_outcome){ HF_CONTINUE };
}

/* What the program returns if no other one takes the packet over. */
HF_INLINE enum xdp_action hf_outcome_action(struct hf_outcome o)
{
	return o.bits >> 8 & 15;
}

HF_INLINE enum hf_counter hf_outcome_counter(struct hf_outcome o)
{
	return o.bits & 255;
}

HF_INLINE bool hf_should_continue(struct hf_outcome o)
{
	return hf_next_program_of(o) == HF_CONTINUE;
}

HF_INLINE struct hf_outcome hf_final_outcome(enum xdp_action action, enum hf_counter counter)
{
	return (struct hf_outcome){ HF_FINAL << 12 | action << 8 | counter };
}

HF_INLINE struct hf_outcome hf_drop(enum hf_counter reason)
{
	return hf_final_outcome(XDP_DROP, reason);
}

HF_INLINE struct hf_outcome hf_pass(void)
{
	return hf_final_outcome(XDP_PASS, HF_COUNT_PASSED);
}

/* Another program takes the packet over. If an operator has removed that program, the packet is
 * dropped. */
HF_INLINE struct hf_outcome hf_tail_call_or_drop(enum hf_next_program next)
{
	return (struct hf_outcome){ next << 12 | XDP_DROP << 8 | HF_COUNT_DROP_INTERNAL };
}

/* The same for packets that may not be ours: without that program they are passed to the kernel. */
HF_INLINE struct hf_outcome hf_tail_call_or_pass(enum hf_next_program next)
{
	return (struct hf_outcome){ next << 12 | XDP_PASS << 8 | HF_COUNT_PASSED };
}

/* `fits`: the largest packet that the tunnel takes, in bytes. */
HF_INLINE struct hf_outcome hf_too_big_outcome(__u16 max_length)
{
	return (struct hf_outcome){ (__u32)max_length << 16 |
				    hf_tail_call_or_drop(HF_PROG_TOO_BIG).bits };
}

#endif
