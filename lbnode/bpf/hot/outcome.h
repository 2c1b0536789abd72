/* SPDX-License-Identifier: BSD-2-Clause OR GPL-2.0-only */
/*
 * The outcome of processing a packet: continue, return an XDP action, or tail-call another program.
 * Functions only return an outcome, and hf_apply_outcome() in tail_calls.h acts on it. The compiler
 * keeps an outcome in a register, since these functions are inlined.
 *
 * The hot path is the first program, which forwards ordinary TCP and UDP packets. The programs that
 * it tail-calls handle all others.
 */
#ifndef HF_LBNODE_BPF_OUTCOME_H
#define HF_LBNODE_BPF_OUTCOME_H

#include <linux/bpf.h>
#include "lbnode/bpf/maps/counters.h"
#include "lib/packet/base.h"

enum hf_next_program {
	HF_CONTINUE, /* not decided yet: all checks so far have passed */
	HF_FINAL,    /* the packet is forwarded, replied to, passed to the kernel or dropped */

	/* The other values are the indexes of the programs to tail-call. */
	HF_PROG_GENERAL, /* a packet that the hot path does not handle */
	HF_PROG_FRAGMENT,
	HF_PROG_TUNNEL,	  /* UDP to the GUE port, from another node or a backend */
	HF_PROG_CLAIM,	  /* a backend reports that it has a connection */
	HF_PROG_RETURNED, /* a backend has sent the packet back, since it lacks the connection */
	/* The next four are for packets whose backend is not clear from the flow table or the
	 * Maglev table. The first one searches for it among backends and other nodes. */
	HF_PROG_SEARCH,
	HF_PROG_QUIC,	 /* the QUIC connection ID may identify the backend */
	HF_PROG_SUBFLOW, /* the packet may start a subflow of an MPTCP connection */
	HF_PROG_COOKIE,	 /* the TCP timestamps may identify the backend */
	HF_PROG_REJECT,	 /* no backend can serve the packet, and its sender gets an error */
	HF_PROG_TOO_BIG, /* too big for the tunnel; the sender gets an error with the MTU */
	HF_PROG_TRACE, /* the outcome is final, and an operator is tracing packets (trace.bpf.c) */
	/* The headers have been pulled into the frame's first buffer, so the first program runs
	 * again. */
	HF_PROG_RESTART,
	/* A frame that is not IP. It may be a packet that another node passed on without a tunnel
	 * header. */
	HF_PROG_BARE,
	HF_PROG_COUNT,
};

/*
 * An outcome is one 32-bit word, so that it takes one register of the hot path:
 *
 *	 31            16 15   12 11    8 7        0
 *	|   max_length   | next  | action | counter |
 *
 * `next` is an enum hf_next_program. If it is HF_FINAL, or the tail call fails, the program returns
 * `action`, an enum xdp_action, and increments `counter`, an enum hf_counter. `max_length` is set
 * only for HF_PROG_TOO_BIG. In a packet that the hot path has forwarded, the same bits give the
 * tracer the state of the packet's Maglev table entry (enum hf_slot_state).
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

/* The action that the program returns if there is no tail call. */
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

/* Returns the outcome that tail-calls `next`. If the tail call fails, because the program is
 * missing from the program array, the packet is dropped. */
HF_INLINE struct hf_outcome hf_tail_call_or_drop(enum hf_next_program next)
{
	return (struct hf_outcome){ next << 12 | XDP_DROP << 8 | HF_COUNT_DROP_INTERNAL };
}

/* Returns the outcome that tail-calls `next`, for a packet that might be for the host itself and
 * not for a VIP. If the tail call fails, the packet is passed to the kernel. */
HF_INLINE struct hf_outcome hf_tail_call_or_pass(enum hf_next_program next)
{
	return (struct hf_outcome){ next << 12 | XDP_PASS << 8 | HF_COUNT_PASSED };
}

/* Returns the outcome for an oversized packet. `max_length` is the largest packet that fits the
 * tunnel, in bytes. */
HF_INLINE struct hf_outcome hf_too_big_outcome(__u16 max_length)
{
	return (struct hf_outcome){ (__u32)max_length << 16 |
				    hf_tail_call_or_drop(HF_PROG_TOO_BIG).bits };
}

#endif
